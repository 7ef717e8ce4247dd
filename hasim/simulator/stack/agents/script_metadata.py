"""Parser for the XML that an OCF agent prints for the ``meta-data`` action."""

import re

from hasim.core.cib import CibError, Element
from hasim.core.cib.value_parsing import is_true
from hasim.core.cib.xml import parse_xml

_DOCTYPE = re.compile(r"<!DOCTYPE[^>\[]*>")


def parse_metadata(text: str) -> Element | None:
    """Return the ``resource-agent`` element of an agent's output, or None if the output is not valid."""
    try:
        root = parse_xml(_DOCTYPE.sub("", text, count=1))
    except CibError:
        return None
    return root if root.tag == "resource-agent" else None


def list_entries(metadata: Element | None, tag: str) -> list[Element]:
    """Return the named ``parameter`` or ``action`` elements."""
    section = metadata.first(f"{tag}s") if metadata is not None else None
    return [entry for entry in section.all(tag) if entry.get("name")] if section is not None else []


def has_legacy_reload(metadata: Element | None) -> bool:
    """Return whether an agent reloads its parameters with ``reload``, as before OCF 1.1."""
    version = metadata.first("version") if metadata is not None else None
    actions = {action.get("name") for action in list_entries(metadata, "action")}
    declares_ocf_1_1 = version is not None and re.match(r"1\.[1-9]", version.text.strip()) is not None
    return "reload" in actions and not declares_ocf_1_1 and "reload-agent" not in actions


def find_reloadable(metadata: Element | None) -> frozenset[str] | None:
    """Return the parameters that can change without a restart, or None if the agent cannot reload.

    See "Reloading an Agent After a Definition Change" in Pacemaker Explained.
    """
    parameters = list_entries(metadata, "parameter")
    if has_legacy_reload(metadata):
        return frozenset(entry.get("name") or "" for entry in parameters if not is_true(entry.get("unique")))
    if any(action.get("name") == "reload-agent" for action in list_entries(metadata, "action")):
        return frozenset(entry.get("name") or "" for entry in parameters if is_true(entry.get("reloadable")))
    return None
