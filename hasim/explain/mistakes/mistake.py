"""The data model of configuration mistakes."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import Enum, auto

from hasim.explain.remedies import Remedy, RemedyChange
from hasim.explain.remedies.changes import assess_command_risk
from hasim.explain.scheduling.what_if import CibEdit
from hasim.explain.statement import MISTAKE, WARNING, Statement, StatementRole
from hasim.i18n import has_message


class Symptom(Enum):
    """What a mistake explains about the resources that it affects."""

    PLACEMENT = auto()
    FAILURE = auto()


@dataclass(frozen=True, slots=True)
class Mistake:
    """A mistake in a configuration.

    Attributes
    ----------
    key : str
        The identifier in a baseline.
    subject : str
        The misconfigured constraint, resource, option or node.
    related : frozenset of str
        Ids of the affected top-level resources.
    message : str
        The key of the message.
    fields : mapping
        Values for the message.
    symptom : Symptom, optional
        What the mistake explains about the current state.
    is_certain : bool
        False if the configuration may be intended. Such a mistake does not fail a check.
    correction : callable, optional
        Returns a CIB without the mistake, so that the scheduler can test whether it matters.
    fix : RemedyChange, optional
        The change that corrects the mistake.
    is_default : bool
        Whether the setting is in ``rsc_defaults``.
    """

    key: str
    subject: str
    related: frozenset[str]
    message: str
    fields: Mapping[str, str] = field(default_factory=dict)
    symptom: Symptom | None = None
    is_certain: bool = True
    correction: CibEdit | None = field(default=None, repr=False, compare=False)
    fix: RemedyChange | None = None
    is_default: bool = False

    def list_remedies(self, lang: str) -> list[Remedy]:
        """Return the remedy that consists of `fix`, if there is one."""
        return [Remedy((self.fix,), risk=assess_command_risk(self.fix.crm), lang=lang)] if self.fix else []

    def describe_briefly(self, lang: str) -> str:
        """Describe the mistake without commands, which its remedy provides."""
        return self.to_statement(WARNING).describe(lang)

    def describe(self, lang: str) -> str:
        """Describe the mistake, its effect and the correction."""
        return self.to_statement().describe(lang)

    def to_statement(self, role: StatementRole = MISTAKE) -> Statement:
        """Return the mistake as a statement. A warning has the brief wording, if there is one."""
        brief = f"{self.message}.brief"
        key = brief if role is WARNING and has_message(brief) else self.message
        fields: dict[str, object] = {"id": self.subject, **self.fields}
        # These fields say where an option is and where it belongs, such as "meta". Each place has its own message.
        for name in fields.keys() & {"where", "instead"}:
            fields[name] = Statement(role, f"check.option.{name}.{fields[name]}", {"owner": fields["owner"]})
        return Statement(role, key, fields)
