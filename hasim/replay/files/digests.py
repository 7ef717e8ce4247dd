"""Recompute the parameter digests in a CIB's status after values have been masked."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.status import HistoryEntry
from hasim.core.cib.timestamp import read_timestamp
from hasim.core.scheduler.history.digest import compute_parameter_digest
from hasim.core.scheduler.history.parameter_changes import compute_device_digests, merge_operation_parameters
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.working_set import ResourceHistory, WorkingSet

DIGESTS: Final = ("op-digest", "op-restart-digest", "op-secure-digest")
PLACEHOLDER_DIGEST: Final = "0" * 32
"""A value that never matches a real digest, used in place of the digest of outdated parameters."""


def recompute_digests(before: Cib, after: Cib) -> Cib:
    """Update the digests in `after`, a masked copy of `before`, so that masking is not seen as a parameter change.

    A digest that matched the original parameters gets the value for the masked ones. An outdated digest of an
    operation is kept if masking does not affect it. Any other becomes `PLACEHOLDER_DIGEST`,
    so that it still does not match.
    """
    old, new = (unpack_cluster(cib, read_timestamp(before)) for cib in (before, after))
    operation_digests: dict[tuple[str, ...], str] = {}
    for key, digest in _iter_operation_digests(old, new):
        *_, recorded = key
        # A digest can be computed in several ways. Prefer one that changes it.
        if key not in operation_digests or digest != recorded:
            operation_digests[key] = digest
    device_digests = dict(_iter_device_digests(old, new))

    def renew_device(entry: str) -> str:
        """Return the new form of a "DEVICE:DIGEST" entry."""
        if entry in device_digests:
            return device_digests[entry]
        if not entry:
            return ""
        device, _, _ = entry.rpartition(":")
        return f"{device}:{PLACEHOLDER_DIGEST}"

    def renew(element: Element, node: str) -> Element:
        """Return a status element with new digests. `node` is the node whose state contains it."""
        if element.tag == "node_state":
            node = element.get("uname") or element.id
        changes = {
            name: operation_digests.get((node, element.id, name, text), PLACEHOLDER_DIGEST)
            for name, text in element.attributes.items()
            if name in DIGESTS
        }
        if element.tag == "nvpair" and (element.get("name") or "").startswith("#digests-"):
            entries = (element.get("value") or "").split(",")
            changes["value"] = ",".join(map(renew_device, entries))
        return element.with_attributes(changes).with_children(renew(child, node) for child in element.children)

    return after.with_section(renew(after.status, ""))


def _iter_operation_digests(old: WorkingSet, new: WorkingSet) -> Iterator[tuple[tuple[str, ...], str]]:
    """Yield ((node, entry id, attribute, recorded digest), new digest) for the digests that remain valid."""
    for old_history, new_history in zip(old.histories, new.histories, strict=True):
        for operation in old_history.operations:
            before, after = _resolve_parameters(old_history, operation), _resolve_parameters(new_history, operation)
            if before is None or after is None:
                continue
            for name, options in _list_digest_options(operation, before):
                recorded = operation.other.get(name)
                original, masked = (compute_parameter_digest(values, **options) for values in (before, after))
                if recorded is None:
                    continue
                key = old_history.node.name, operation.id, name, recorded
                if original == recorded:  # It was up to date, and must stay so.
                    yield key, masked
                elif original == masked:  # Masking does not affect it.
                    yield key, recorded


def _list_digest_options(operation: HistoryEntry, parameters: dict[str, str]) -> list[tuple[str, dict[str, Any]]]:
    """Return pairs of a digest attribute name and the keyword arguments for computing that digest."""
    recurring = {"recurring": operation.interval_ms > 0}
    restart_names = operation.other.get("op-force-restart")
    only = None if restart_names is None else restart_names.split()
    private = (operation.other.get("op-secure-params") or "").split()
    fencer_only = [name for name in parameters if name.startswith("pcmk_")]
    return [
        ("op-digest", recurring),
        ("op-restart-digest", {**recurring, "only": only}),
        ("op-secure-digest", {**recurring, "without": private}),
        ("op-secure-digest", {**recurring, "without": private + fencer_only}),
        ("op-secure-digest", {"without": private}),
        ("op-secure-digest", {"without": private + fencer_only}),
    ]


def _resolve_parameters(history: ResourceHistory, operation: HistoryEntry) -> dict[str, str] | None:
    """Return the current parameters of an operation, or None for a removed resource."""
    if history.resource is None or (history.resource.removed and history.resource.parent is None):
        return None
    return merge_operation_parameters(history.resource, history.node, operation.operation, operation.interval_ms)


def _iter_device_digests(old: WorkingSet, new: WorkingSet) -> Iterator[tuple[str, str]]:
    """Yield (old, new) digests of the devices that unfenced each node."""
    for old_node, new_node in zip(old.nodes, new.nodes, strict=True):
        before, after = compute_device_digests(old, old_node), compute_device_digests(new, new_node)
        for old_entries, new_entries in ((before.everything, after.everything), (before.public, after.public)):
            yield from zip(old_entries.split(","), new_entries.split(","), strict=True)
