"""The sentences of an explanation, as values that can be compared before they become text."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import IntEnum

from hasim.explain.cause import Cause
from hasim.i18n import format_list, translate

StatementRole = IntEnum(
    "StatementRole", "SYMPTOM GROUP_STATE HIDDEN_CAUSE AGENT_ERROR MISTAKE SITUATION ACTUAL_STATE WARNING NOTE"
)
"""The parts of an explanation, in reading order. The attributes of `Explanation` with these names describe them."""
SYMPTOM, GROUP_STATE, HIDDEN_CAUSE, AGENT_ERROR, MISTAKE, SITUATION, ACTUAL_STATE, WARNING, NOTE = StatementRole


@dataclass(frozen=True, slots=True)
class Statement:
    """A message key with its fields. Statements that say the same are equal, whatever their roles.

    A field is a plain value, a list of names, a `Cause`, or another statement.
    """

    role: StatementRole = field(compare=False)
    key: str
    fields: Mapping[str, object] = field(default_factory=dict, hash=False)

    def describe(self, lang: str) -> str:
        """Return the text."""
        fields = dict(self.fields)
        for name, value in fields.items():
            if isinstance(value, Cause | Statement):
                fields[name] = value.describe(lang)
            elif isinstance(value, list):
                fields[name] = format_list(value, lang)
        return translate(self.key, lang, **fields)
