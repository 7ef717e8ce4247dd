"""Recompute the parameter digests in a CIB's status after values have been masked."""

from collections.abc import Iterator
from typing import Any, Final, NamedTuple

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


class _RecordedDigest(NamedTuple):
    """A digest in an entry of a node's operation history."""

    node: str
    entry_id: str
    attribute: str
    value: str


def recompute_digests(before: Cib, after: Cib) -> Cib:
    """Update the digests in `after`, a masked copy of `before`, so that masking is not seen as a parameter change.

    A digest that matched the original parameters gets the value for the masked ones. An outdated digest of an
    operation is kept if masking does not affect it. Any other becomes `PLACEHOLDER_DIGEST`,
    so that it still does not match.
    """
    now = read_timestamp(before)
    old = unpack_cluster(before, now)
    new = unpack_cluster(after, now)
    operation_digests: dict[_RecordedDigest, str] = {}
    for recorded, digest in _iter_operation_digests(old, new):
        # A digest can be computed in several ways. Prefer one that changes it.
        if recorded not in operation_digests or digest != recorded.value:
            operation_digests[recorded] = digest
    device_digests = dict(_iter_device_digests(old, new))
    return after.with_section(_replace_digests(after.status, operation_digests, device_digests))


def _replace_digests(
    element: Element, operation_digests: dict[_RecordedDigest, str], device_digests: dict[str, str], node: str = ""
) -> Element:
    """Return a status element with new digests in it and its descendants.

    Both dictionaries map old digests to new ones. `node` is the name in the enclosing ``node_state`` element.
    """
    if element.tag == "node_state":
        node = element.get("uname") or element.id
    changes = {}
    for attribute, value in element.attributes.items():
        if attribute in DIGESTS:
            recorded = _RecordedDigest(node, element.id, attribute, value)
            changes[attribute] = operation_digests.get(recorded, PLACEHOLDER_DIGEST)

    # The node attributes "#digests-all" and "#digests-secure" list "DEVICE:AGENT:DIGEST" for each unfencing device.
    name = element.get("name") or ""
    if element.tag == "nvpair" and name.startswith("#digests-"):
        entries = (element.get("value") or "").split(",")
        changes["value"] = ",".join(_replace_device_digest(entry, device_digests) for entry in entries)
    children = [_replace_digests(child, operation_digests, device_digests, node) for child in element.children]
    return element.with_attributes(changes).with_children(children)


def _replace_device_digest(entry: str, device_digests: dict[str, str]) -> str:
    """Return a "DEVICE:AGENT:DIGEST" entry with its new digest, or with a placeholder if it has none."""
    if entry in device_digests:
        return device_digests[entry]
    if not entry:
        return ""
    device, _, _ = entry.rpartition(":")
    return f"{device}:{PLACEHOLDER_DIGEST}"


def _iter_operation_digests(old: WorkingSet, new: WorkingSet) -> Iterator[tuple[_RecordedDigest, str]]:
    """Yield each recorded digest that remains valid, with its value after masking.

    A digest is a hash of an operation's parameters. `old` and `new` are the cluster before and after masking.
    """
    for old_history, new_history in zip(old.histories, new.histories, strict=True):
        for operation in old_history.operations:
            before = _resolve_parameters(old_history, operation)
            after = _resolve_parameters(new_history, operation)
            if before is None or after is None:
                continue
            for name, options in _list_digest_options(operation, before):
                recorded = operation.other.get(name)
                original = compute_parameter_digest(before, **options)
                masked = compute_parameter_digest(after, **options)
                if recorded is None:
                    continue
                key = _RecordedDigest(old_history.node.name, operation.id, name, recorded)
                if original == recorded:  # It was up to date, and must stay so.
                    yield key, masked
                elif original == masked:  # Masking does not affect it.
                    yield key, recorded


def _list_digest_options(operation: HistoryEntry, parameters: dict[str, str]) -> list[tuple[str, dict[str, Any]]]:
    """Return pairs of a digest attribute name and the keyword arguments for computing that digest.

    "op-digest" covers all parameters, "op-restart-digest" those whose change forces a restart, and "op-secure-digest"
    those that are not private. The last can be computed in several ways, so each variant is listed.
    """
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
        before = compute_device_digests(old, old_node)
        after = compute_device_digests(new, new_node)
        for old_entries, new_entries in ((before.everything, after.everything), (before.public, after.public)):
            yield from zip(old_entries.split(","), new_entries.split(","), strict=True)
