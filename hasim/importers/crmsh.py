"""Converts crm configure statements to a CIB; nodes are added if only constraints name them."""

from __future__ import annotations

import re
from itertools import count
from typing import Final

from hasim.cib import Cib, Element
from hasim.cib.ids import is_id, made_id
from hasim.cib.secrets import without_secrets
from hasim.importers.errors import IntakeError
from hasim.tools.crmsh.draft_cib import Draft
from hasim.tools.crmsh.load import load_statements
from hasim.tools.crmsh.message import Level

SIGNED: Final = re.compile(r"#[\w.-]+")
"""The name of a node attribute that Pacemaker itself evaluates."""
USUAL_NODES: Final = ("node1", "node2")
MOST_ERRORS: Final = 3
NOT_KNOWN: Final = "got no meta-data, does this RA exist?"
"""crm's message about an agent that is not installed; it is ignored, because a stand-in replaces the agent."""


def cib_of(text: str) -> tuple[Cib, tuple[str, ...]]:
    """Return the CIB that the statements describe, and the nodes that had to be guessed (none if they are given).

    Raises IntakeError with the first errors and their line numbers.
    """
    draft = Draft(Cib.empty())
    loaded = load_statements(draft, text)
    errors = [each for each in draft.messages if each.level is Level.ERROR and not each.text.endswith(NOT_KNOWN)]
    if errors or not loaded:
        said = "; ".join(f"{each.line}: {each.text}" if each.line else each.text for each in errors[:MOST_ERRORS])
        raise IntakeError("crm", error=without_secrets(said) or "?")
    return with_guessed_nodes(_with_valid_pairs(draft.cib))


def with_guessed_nodes(cib: Cib) -> tuple[Cib, tuple[str, ...]]:
    """A CIB without nodes with those that it mentions, and these nodes."""
    if cib.nodes.all("node"):
        return cib, ()
    names = mentioned(cib) or USUAL_NODES
    return with_nodes(cib, names), names


def _with_valid_pairs(cib: Cib) -> Cib:
    """Give name-value pairs valid ids: crm makes these from the names, which may be such as `#health-disk`."""
    pairs = [each for each in cib.configuration.walk() if each.tag == "nvpair" and not is_id(each.id)]
    for pair in (each for each in pairs if SIGNED.fullmatch(each.get("name") or "")):
        cib = cib.edit(pair, pair.with_attributes({"id": made_id(pair.id)}))
    return cib


def with_nodes(cib: Cib, names: tuple[str, ...]) -> Cib:
    """Add nodes to a CIB."""
    nodes = cib.nodes
    for name in names:
        used = {node.id for node in nodes.children}
        free = next(text for text in map(str, count(len(nodes.children) + 1)) if text not in used)
        nodes = nodes.with_child(Element("node", {"id": free, "uname": name}))
    return cib.with_section(nodes)


def mentioned(cib: Cib) -> tuple[str, ...]:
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
