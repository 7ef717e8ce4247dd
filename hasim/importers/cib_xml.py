"""Parse CIB XML, complete fragments, upgrade old fail counts, and recompute digests after masking passwords."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Final

from hasim.cib import Cib, CibError, Dialect, Element, parse_xml
from hasim.cib.status import HistoryEntry
from hasim.cib.timestamp import read_timestamp
from hasim.importers.errors import ConfigImportError
from hasim.pacemaker.scheduler.history.digest import parameter_digest
from hasim.pacemaker.scheduler.history.failcount import LAST_PREFIX, PREFIX
from hasim.pacemaker.scheduler.history.parameter_changes import device_digests, operation_parameters
from hasim.pacemaker.scheduler.unpack.cib import unpack_cluster
from hasim.pacemaker.scheduler.working_set import ResourceHistory, WorkingSet
from hasim.tools.working_set import has_legacy_failures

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
            prefix = next((candidate for candidate in (PREFIX, LAST_PREFIX) if name.startswith(candidate)), "")
            if element.tag != "nvpair" or not prefix:
                return element.with_children(rename(child) for child in element.children)
            last = failures.get(f"{name.removeprefix(prefix)}_last_failure_0")
            task, interval = (last.get("operation"), last.get("interval")) if last is not None else ("monitor", "0")
            return element.with_attributes({"name": f"{name}#{task}_{interval or 0}"})

        status = status.with_children(rename(entry) if entry is state else entry for entry in status.children)
    return cib.with_section(status)


def infer_dialect(cib: Cib) -> Dialect:
    """Infer the Pacemaker version from dc-version or the feature set, defaulting to 2.1."""
    version = next((pair.get("value") or "" for pair in _list_properties(cib) if pair.get("name") == "dc-version"), "")
    named = {"1": Dialect.V1_1, "2": Dialect.V2_1, "3": Dialect.V3_0}.get(version[:1])
    if named is not None or not cib.feature_set:
        return named or Dialect.V2_1
    if cib.feature_set < (3, 1):
        return Dialect.V1_1
    return Dialect.V2_1 if cib.feature_set < (3, 20) else Dialect.V3_0


def _list_properties(cib: Cib) -> list[Element]:
    return [pair for block in cib.crm_config.all("cluster_property_set") for pair in block.all("nvpair")]


DIGESTS: Final = ("op-digest", "op-restart-digest", "op-secure-digest")
PLACEHOLDER_DIGEST: Final = "0" * 32
"""Replaces the digest of outdated parameters; it matches no real digest."""


def recompute_digests(before: Cib, after: Cib) -> Cib:
    """Update the digests in `after`, the masked copy of `before`, so that exactly the same ones match."""
    old, new = (unpack_cluster(cib, read_timestamp(before)) for cib in (before, after))
    replacements: dict[str, str] = {}
    for recorded, renewed in (*_iter_operation_digests(old, new), *_iter_device_digests(old, new)):
        if renewed != PLACEHOLDER_DIGEST or recorded not in replacements:
            replacements[recorded] = renewed

    def renew(element: Element) -> Element:
        changes = {
            name: replacements.get(text, PLACEHOLDER_DIGEST)
            for name, text in element.attributes.items()
            if name in DIGESTS
        }
        if element.tag == "nvpair" and (element.get("name") or "").startswith("#digests-"):
            entries = (element.get("value") or "").split(",")
            changes["value"] = ",".join(
                replacements.get(entry, entry and f"{entry.rpartition(':')[0]}:{PLACEHOLDER_DIGEST}")
                for entry in entries
            )
        return element.with_attributes(changes).with_children(map(renew, element.children))

    return after.with_section(renew(after.status))


def _iter_operation_digests(old: WorkingSet, new: WorkingSet) -> Iterator[tuple[str, str]]:
    for old_history, new_history in zip(old.histories, new.histories, strict=True):
        for operation in old_history.operations:
            before, after = _resolve_parameters(old_history, operation), _resolve_parameters(new_history, operation)
            if before is None or after is None:
                continue
            for name, options in _select_digest_options(operation).items():
                recorded = operation.other.get(name)
                digests = [parameter_digest(values, **options) for values in (before, after)]
                if recorded is not None:
                    unchanged = digests[0] == digests[1]  # This digest covers no password.
                    yield (
                        recorded,
                        recorded if unchanged else digests[1] if recorded == digests[0] else PLACEHOLDER_DIGEST,
                    )


def _select_digest_options(operation: HistoryEntry) -> dict[str, dict[str, Any]]:
    """Return the arguments that select the parameters of each digest."""
    recurring = {"recurring": operation.interval_ms > 0}
    fixed, private = (operation.other.get(name) for name in ("op-force-restart", "op-secure-params"))
    only, without = fixed.split() if fixed is not None else None, (private or "").split()
    return dict(zip(DIGESTS, (recurring, {**recurring, "only": only}, {**recurring, "without": without}), strict=True))


def _resolve_parameters(history: ResourceHistory, operation: HistoryEntry) -> dict[str, str] | None:
    """Return the current parameters of an operation, or None for a removed resource."""
    if history.resource is None or history.resource.removed:
        return None
    return operation_parameters(history.resource, history.node, operation.operation, operation.interval_ms)


def _iter_device_digests(old: WorkingSet, new: WorkingSet) -> Iterator[tuple[str, str]]:
    """Yield (old, new) digests of the devices that unfenced each node."""
    for old_node, new_node in zip(old.nodes, new.nodes, strict=True):
        before, after = device_digests(old, old_node), device_digests(new, new_node)
        for old_entries, new_entries in ((before.everything, after.everything), (before.public, after.public)):
            yield from zip(old_entries.split(","), new_entries.split(","), strict=True)
