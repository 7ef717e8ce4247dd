"""Parse CIB XML, complete fragments and upgrade old fail counts."""

from typing import Final

from hasim.core.cib import Cib, CibError, Element, parse_xml
from hasim.core.failcount import parse_name
from hasim.importers.errors import ConfigImportError
from hasim.simulator.tools.common.working_set import has_legacy_failures

_SECTIONS: Final = ("resources", "nodes", "constraints", "crm_config")


def parse_cib(text: str) -> tuple[Cib, bool]:
    """Return the CIB and whether the text was only a fragment. Raise ConfigImportError if it is invalid."""
    try:
        root = parse_xml(text)
    except CibError as error:
        raise ConfigImportError("xml", error=error) from None
    if root.tag == "cib":
        return Cib(root), False
    if root.tag == "configuration":
        return Cib(Cib.empty().root).with_section(root), True
    if root.tag in _SECTIONS:
        return Cib.empty().with_section(root), True
    raise ConfigImportError("root", tag=root.tag[:60])


def add_status_nodes(cib: Cib) -> tuple[Cib, tuple[str, ...]]:
    """Fill an empty nodes section from the status section. Return the CIB and the added names."""
    if any(element.get("type") not in ("remote", "ping") for element in cib.nodes.all("node")):
        return cib, ()
    states = [
        element
        for element in cib.status.all("node_state")
        if element.get("uname") and element.get("remote_node") is None
    ]
    added = [Element("node", {"id": element.id, "uname": element.get("uname") or ""}) for element in states]
    nodes = cib.nodes.with_children((*cib.nodes.children, *added))
    return cib.with_section(nodes) if added else cib, tuple(element.get("uname") or "" for element in added)


def upgrade_failcounts(cib: Cib) -> Cib:
    """Convert fail counts to the per-operation names of feature set 3.0.13, such as ``fail-count-web#start_0``.

    The operation is taken from the last recorded failure, and defaults to a monitor.
    """
    if not has_legacy_failures(cib):
        return cib
    status = cib.status
    for state in status.all("node_state"):
        failures = {entry.id: entry for entry in state.walk() if entry.tag == "lrm_rsc_op"}

        def rename(element: Element, failures: dict[str, Element] = failures) -> Element:
            name = element.get("name") or ""
            if element.tag != "nvpair" or (attribute := parse_name(name)) is None:
                return element.with_children(rename(child) for child in element.children)
            last = failures.get(f"{attribute.resource}_last_failure_0")
            task, interval = (last.get("operation"), last.get("interval")) if last is not None else ("monitor", "0")
            return element.with_attributes({"name": f"{name}#{task}_{interval or 0}"})

        status = status.with_children(rename(entry) if entry is state else entry for entry in status.children)
    return cib.with_section(status)
