"""Recomputes the digests in a status section after passwords in the parameters were replaced.

Somebody could find a password by trying many against the digest of a resource's parameters. Also, the scheduler
compares the digests with the configuration: the old ones would look like changed parameters, and the resource would be
restarted.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Final

from hasim.cib import Cib, Element
from hasim.cib.status import HistoryEntry
from hasim.cib.timestamp import read_timestamp
from hasim.pacemaker.scheduler.cluster import ResourceHistory, WorkingSet
from hasim.pacemaker.scheduler.history.device_digests import device_digests
from hasim.pacemaker.scheduler.history.digest import parameter_digest
from hasim.pacemaker.scheduler.history.parameter_changes import operation_parameters
from hasim.pacemaker.scheduler.unpack.cib import unpack_cluster

DIGESTS: Final = ("op-digest", "op-restart-digest", "op-secure-digest")
PLACEHOLDER_DIGEST: Final = "0" * 32
"""Replaces the digest of parameters that a resource no longer has; it is equal to no real digest."""


def recompute_digests(before: Cib, after: Cib) -> Cib:
    """Return `after` with new digests; `after` is `before` without passwords.

    A new digest matches the parameters in `after` if the old one matched those in `before`.
    """
    old, new = (unpack_cluster(cib, read_timestamp(before)) for cib in (before, after))
    made: dict[str, str] = {}
    for recorded, renewed in (*_iter_operation_digests(old, new), *_iter_device_digests(old, new)):
        if renewed != PLACEHOLDER_DIGEST or recorded not in made:
            made[recorded] = renewed

    def renew(element: Element) -> Element:
        changes = {
            name: made.get(text, PLACEHOLDER_DIGEST) for name, text in element.attributes.items() if name in DIGESTS
        }
        if element.tag == "nvpair" and (element.get("name") or "").startswith("#digests-"):
            entries = (element.get("value") or "").split(",")
            changes["value"] = ",".join(
                made.get(one, one and f"{one.rpartition(':')[0]}:{PLACEHOLDER_DIGEST}") for one in entries
            )
        return element.with_attributes(changes).with_children(map(renew, element.children))

    return after.with_section(renew(after.status))


def _iter_operation_digests(old: WorkingSet, new: WorkingSet) -> Iterator[tuple[str, str]]:
    for was, now in zip(old.histories, new.histories, strict=True):
        for operation in was.operations:
            before, after = _resolve_parameters(was, operation), _resolve_parameters(now, operation)
            if before is None or after is None:
                continue
            for name, chosen in _select_digest_options(operation).items():
                recorded = operation.other.get(name)
                digests = [parameter_digest(values, **chosen) for values in (before, after)]
                if recorded is not None:
                    known = digests[0] == digests[1]  # the parameters of this digest have no password
                    yield recorded, recorded if known else digests[1] if recorded == digests[0] else PLACEHOLDER_DIGEST


def _select_digest_options(operation: HistoryEntry) -> dict[str, dict[str, Any]]:
    """The arguments that select the parameters of each digest."""
    recurring = {"recurring": operation.interval_ms > 0}
    fixed, private = (operation.other.get(name) for name in ("op-force-restart", "op-secure-params"))
    only, without = fixed.split() if fixed is not None else None, (private or "").split()
    return dict(zip(DIGESTS, (recurring, {**recurring, "only": only}, {**recurring, "without": without}), strict=True))


def _resolve_parameters(history: ResourceHistory, operation: HistoryEntry) -> dict[str, str] | None:
    """The parameters that the operation would have now; None for a resource that is no longer configured."""
    if history.resource is None or history.resource.removed:
        return None
    return operation_parameters(history.resource, history.node, operation.operation, operation.interval_ms)


def _iter_device_digests(old: WorkingSet, new: WorkingSet) -> Iterator[tuple[str, str]]:
    """The old and new digests of the devices with which nodes were unfenced, one pair for each entry."""
    for was, now in zip(old.nodes, new.nodes, strict=True):
        before, after = device_digests(old, was), device_digests(new, now)
        for one, other in ((before.everything, after.everything), (before.public, after.public)):
            yield from zip(one.split(","), other.split(","), strict=True)
