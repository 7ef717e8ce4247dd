"""Prepares a CIB from somewhere else: completes parts of a CIB, and adds missing node names."""

from __future__ import annotations

from typing import Final

from hasim.cib import Cib, CibError, Dialect, Element, parse_xml
from hasim.importers.errors import ConfigImportError
from hasim.pacemaker.scheduler.history.failcount import LAST_PREFIX, PREFIX
from hasim.tools.working_set import has_legacy_failures

_SECTIONS: Final = ("resources", "nodes", "constraints", "crm_config")


def parse_cib(text: str) -> tuple[Cib, bool]:
    """Parse an XML text; return the CIB, and whether the text was only a part of one. Raises IntakeError."""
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
    """Add the nodes of the status section if the nodes section has no members; return the CIB and their names."""
    if any(one.get("type") not in ("remote", "ping") for one in cib.nodes.all("node")):
        return cib, ()
    states = [one for one in cib.status.all("node_state") if one.get("uname") and one.get("remote_node") is None]
    added = [Element("node", {"id": one.id, "uname": one.get("uname") or ""}) for one in states]
    nodes = cib.nodes.with_children((*cib.nodes.children, *added))
    return cib.with_section(nodes) if added else cib, tuple(one.get("uname") or "" for one in added)


def upgrade_failcounts(cib: Cib) -> Cib:
    """Rename old fail counts to names with the operation, as since feature set 3.0.13: `fail-count-web#start_0`.

    In an older CIB only the last failure in the history tells the operation; without one, a monitor is assumed.
    """
    if not has_legacy_failures(cib):
        return cib
    status = cib.status
    for state in status.all("node_state"):
        failures = {one.id: one for one in state.walk() if one.tag == "lrm_rsc_op"}

        def renamed(element: Element, failures: dict[str, Element] = failures) -> Element:
            name = element.get("name") or ""
            prefix = next((each for each in (PREFIX, LAST_PREFIX) if name.startswith(each)), "")
            if element.tag != "nvpair" or not prefix:
                return element.with_children(renamed(child) for child in element.children)
            last = failures.get(f"{name.removeprefix(prefix)}_last_failure_0")
            task, interval = (last.get("operation"), last.get("interval")) if last is not None else ("monitor", "0")
            return element.with_attributes({"name": f"{name}#{task}_{interval or 0}"})

        status = status.with_children(renamed(one) if one is state else one for one in status.children)
    return cib.with_section(status)


def infer_dialect(cib: Cib) -> Dialect:
    """The generation of software that a CIB was used with, by its dc-version, else its feature set, else 2.1."""
    version = next((one.get("value") or "" for one in _list_properties(cib) if one.get("name") == "dc-version"), "")
    named = {"1": Dialect.V1_1, "2": Dialect.V2_1, "3": Dialect.V3_0}.get(version[:1])
    if named is not None or not cib.feature_set:
        return named or Dialect.V2_1
    if cib.feature_set < (3, 1):
        return Dialect.V1_1
    return Dialect.V2_1 if cib.feature_set < (3, 20) else Dialect.V3_0


def _list_properties(cib: Cib) -> list[Element]:
    return [pair for block in cib.crm_config.all("cluster_property_set") for pair in block.all("nvpair")]
