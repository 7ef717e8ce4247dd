"""Convert ``crm configure`` statements to a CIB."""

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
"""The name of a node attribute that Pacemaker evaluates itself."""
DEFAULT_NODES: Final = ("node1", "node2")
MAX_ERRORS: Final = 3
UNKNOWN_AGENT_MESSAGE: Final = "got no meta-data, does this RA exist?"
"""crm's error for an agent that is not installed; ignored, because a stub replaces the agent."""


def parse_statements(text: str) -> tuple[Cib, tuple[str, ...]]:
    """Return the CIB and the names of any guessed nodes. Raise ConfigImportError with the first errors."""
    draft = DraftCib(Cib.empty())
    loaded = load_statements(draft, text)
    errors = [
        message
        for message in draft.messages
        if message.level is Severity.ERROR and not message.text.endswith(UNKNOWN_AGENT_MESSAGE)
    ]
    if errors or not loaded:
        details = "; ".join(
            f"{message.line}: {message.text}" if message.line else message.text for message in errors[:MAX_ERRORS]
        )
        raise ConfigImportError("crm", error=mask_text(details) or "?")
    return add_guessed_nodes(_fix_nvpair_ids(draft.cib))


def add_guessed_nodes(cib: Cib) -> tuple[Cib, tuple[str, ...]]:
    """Add the mentioned or default nodes to a CIB that has none. Return the CIB and the added names."""
    if cib.nodes.all("node"):
        return cib, ()
    names = find_mentioned_nodes(cib) or DEFAULT_NODES
    return add_nodes(cib, names), names


def _fix_nvpair_ids(cib: Cib) -> Cib:
    """Repair the ids that crm derives from names such as ``#health-disk``."""
    pairs = [element for element in cib.configuration.walk() if element.tag == "nvpair" and not is_id(element.id)]
    for pair in (element for element in pairs if BUILTIN_ATTRIBUTE.fullmatch(element.get("name") or "")):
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
    """Return the nodes named by constraints and fence devices, in document order."""
    names: list[str] = []
    for element in cib.configuration.walk():
        if element.tag == "rsc_location" and element.get("node"):
            names.append(element.get("node") or "")
        elif element.tag == "expression" and element.get("attribute") == "#uname":
            names.append(element.get("value") or "")
        elif element.tag == "nvpair" and element.get("name") == "pcmk_host_list":
            names += re.split(r"[\s,;]+", (element.get("value") or "").strip())
    return tuple(dict.fromkeys(name for name in names if name))
