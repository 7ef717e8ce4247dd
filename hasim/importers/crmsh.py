"""Converts crm configure statements to a CIB; nodes are added if only constraints name them."""

from __future__ import annotations

import re
from itertools import count
from typing import Final

from hasim.cib import Cib, Element
from hasim.cib.ids import is_id, sanitize_id
from hasim.cib.secrets import mask_text
from hasim.importers.errors import ConfigImportError
from hasim.tools.crmsh.draft_cib import DraftCib
from hasim.tools.crmsh.load import load_statements
from hasim.tools.crmsh.message import Severity

BUILTIN_ATTRIBUTE: Final = re.compile(r"#[\w.-]+")
"""The name of a node attribute that Pacemaker itself evaluates."""
DEFAULT_NODES: Final = ("node1", "node2")
MAX_ERRORS: Final = 3
UNKNOWN_AGENT_MESSAGE: Final = "got no meta-data, does this RA exist?"
"""crm's message about an agent that is not installed; it is ignored, because a stand-in replaces the agent."""


def parse_statements(text: str) -> tuple[Cib, tuple[str, ...]]:
    """Return the CIB that the statements describe, and the nodes that had to be guessed (none if they are given).

    Raises IntakeError with the first errors and their line numbers.
    """
    draft = DraftCib(Cib.empty())
    loaded = load_statements(draft, text)
    errors = [
        each
        for each in draft.messages
        if each.level is Severity.ERROR and not each.text.endswith(UNKNOWN_AGENT_MESSAGE)
    ]
    if errors or not loaded:
        said = "; ".join(f"{each.line}: {each.text}" if each.line else each.text for each in errors[:MAX_ERRORS])
        raise ConfigImportError("crm", error=mask_text(said) or "?")
    return add_guessed_nodes(_fix_nvpair_ids(draft.cib))


def add_guessed_nodes(cib: Cib) -> tuple[Cib, tuple[str, ...]]:
    """A CIB without nodes with those that it mentions, and these nodes."""
    if cib.nodes.all("node"):
        return cib, ()
    names = find_mentioned_nodes(cib) or DEFAULT_NODES
    return add_nodes(cib, names), names


def _fix_nvpair_ids(cib: Cib) -> Cib:
    """Give name-value pairs valid ids: crm makes these from the names, which may be such as `#health-disk`."""
    pairs = [each for each in cib.configuration.walk() if each.tag == "nvpair" and not is_id(each.id)]
    for pair in (each for each in pairs if BUILTIN_ATTRIBUTE.fullmatch(each.get("name") or "")):
        cib = cib.edit(pair, pair.with_attributes({"id": sanitize_id(pair.id)}))
    return cib


def add_nodes(cib: Cib, names: tuple[str, ...]) -> Cib:
    """Add nodes to a CIB."""
    nodes = cib.nodes
    for name in names:
        used = {node.id for node in nodes.children}
        free = next(text for text in map(str, count(len(nodes.children) + 1)) if text not in used)
        nodes = nodes.with_child(Element("node", {"id": free, "uname": name}))
    return cib.with_section(nodes)


def find_mentioned_nodes(cib: Cib) -> tuple[str, ...]:
    """The nodes that constraints and fence devices name, in that order."""
    found: list[str] = []
    for element in cib.configuration.walk():
        if element.tag == "rsc_location" and element.get("node"):
            found.append(element.get("node") or "")
        elif element.tag == "expression" and element.get("attribute") == "#uname":
            found.append(element.get("value") or "")
        elif element.tag == "nvpair" and element.get("name") == "pcmk_host_list":
            found += re.split(r"[\s,;]+", (element.get("value") or "").strip())
    return tuple(dict.fromkeys(name for name in found if name))
