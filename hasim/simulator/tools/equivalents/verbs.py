"""The crm, pcs, and low-level command templates for Session actions and suggested remedies.

In a template, ``{target}`` is the node or resource and other placeholders are further arguments. A part in brackets is
omitted if one of its arguments is empty.
"""

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from functools import cache

from hasim.core.cib import Dialect
from hasim.data import load_table, split_toml
from hasim.simulator.linux.shell.quoting import quote_command
from hasim.simulator.tools.equivalents.pcs_releases import adapt_pcs_command

CRM, PCS, LOW = "crm", "pcs", "low"
PLACEHOLDER = re.compile(r"\{(\w+)\}")
_OPTIONAL = re.compile(r"\[([^\]]*)\]")


@dataclass(frozen=True, slots=True)
class Verb:
    """An administrative action with one command template per tool family (empty if the family has no command).

    `legacy_forms` overrides templates for dialect 1.1. The pcs template has the syntax of pcs 0.11.
    """

    key: str
    crm: str = ""
    low: str = ""
    pcs: str = ""
    legacy_forms: Mapping[str, str] = field(default_factory=dict)

    def get_templates(self, dialect: str = "") -> dict[str, str]:
        """Return the non-empty templates, keyed by tool family."""
        templates = {CRM: self.crm, PCS: self.pcs, LOW: self.low, **(self.legacy_forms if dialect == "1.1" else {})}
        if dialect:
            templates[PCS] = adapt_pcs_command(templates[PCS], Dialect(dialect))
        return {tools: template for tools, template in templates.items() if template}

    def format(self, tools: str, arguments: Mapping[str, str], dialect: str = "") -> str:
        """Return the command line for a family of tools, falling back to the low-level tools."""
        templates = self.get_templates(dialect)
        return _fill(templates.get(tools) or templates[LOW], arguments)


def select_optional_parts(template: str, given: Collection[str]) -> str:
    """Keep the bracketed parts whose arguments are all given, and remove the others."""
    return _OPTIONAL.sub(lambda part: part[1] if set(PLACEHOLDER.findall(part[1])) <= set(given) else "", template)


def _fill(template: str, arguments: Mapping[str, str]) -> str:
    """Substitute the arguments, quoting each as one shell word."""
    quoted = {name: quote_command(value) for name, value in arguments.items()}
    return select_optional_parts(template, [name for name in arguments if arguments[name]]).format_map(quoted)


def has_verb(name: str) -> bool:
    """Return whether there are command templates with this qualified name."""
    return name in split_toml("verbs")


@cache
def get_verb(name: str) -> Verb:
    """Return a verb of ``data/verbs.toml`` by its qualified name, such as ``"node.standby"``."""
    templates = dict(load_table("verbs", name))
    base = get_verb(templates.pop("like")) if "like" in templates else Verb(name.partition(".")[2])
    return replace(base, **templates)
