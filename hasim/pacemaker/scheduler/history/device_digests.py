"""Digests of the parameters of fence devices, which show whether a node must be unfenced again.

Corresponds to `fencing_action_digest_cmp` in Pacemaker.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.pacemaker.scheduler.history.digest import parameter_digest
from hasim.pacemaker.scheduler.parameters import parameters

if TYPE_CHECKING:
    from hasim.pacemaker.scheduler.cluster import WorkingSet
    from hasim.pacemaker.scheduler.node import Node

_NODE_ALL, _NODE_SECURE = "#digests-all", "#digests-secure"
_PRIVATE = frozenset({"passwd", "password", "user"})
_FENCER_COUNTS_SINCE = (3, 16, 0)
"""The first feature set whose public digest includes the ``pcmk_`` parameters, which only the fencer uses."""


@dataclass(frozen=True, slots=True)
class DeviceDigests:
    """The digests of all devices that unfence, as one text each (``device:agent:digest,`` ...)."""

    everything: str
    public: str
    """Without user and password, which are private; in older feature sets also without ``pcmk_`` parameters."""
    changed: bool
    """The node was unfenced with other parameters."""


def device_digests(cluster: WorkingSet, node: Node) -> DeviceDigests:
    """Return the digests of the unfencing devices for a node, and whether they differ from those it was unfenced with.

    A device has not changed if either of its two digests is known (`pe__compare_fencing_digest` in
    lib/pengine/pe_digest.c).
    """
    everything, public = [], []
    changed = False
    features = cluster.cib.feature_set
    old = bool(features) and features < _FENCER_COUNTS_SINCE
    known = node.attributes.get(_NODE_ALL)
    known_public = node.attributes.get(_NODE_SECURE) or ""
    devices = [leaf for leaf in cluster.leaves() if leaf.is_fence_device and leaf.meta.get("provides") == "unfencing"]
    for device in reversed(devices):
        values = parameters(device, node)
        hidden = [name for name in values if name in _PRIVATE or (old and name.startswith("pcmk_"))]
        head = f"{device.id}:{device.type}:"
        everything.append(f"{head}{parameter_digest(values)}")
        public.append(f"{head}{parameter_digest(values, without=hidden)}")
        if known is not None and everything[-1] not in known and public[-1] not in known_public:
            changed = True
    return DeviceDigests(
        "".join(f"{digest}," for digest in everything), "".join(f"{digest}," for digest in public), changed
    )
