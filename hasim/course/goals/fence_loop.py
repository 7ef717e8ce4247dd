"""Cut and restore a link on a copy of a cluster, to see whether a fenced node comes back and fences another."""

from typing import Final, NamedTuple

from hasim.course.exercise import Inputs
from hasim.course.goals.queries import iter_records, list_inputs
from hasim.replay.sandbox import Sandbox
from hasim.simulator.linux.power import BOOT_MS
from hasim.simulator.stack.status.records import FenceRequestRecord, FenceSuccessRecord
from hasim.simulator.stack.world import World

_CUT_SECONDS: Final = 180
"""Enough for a delayed fencing, a reboot, and the wait for the other nodes."""
_RESTORED_SECONDS: Final = 60


class FenceLoop(NamedTuple):
    """After `inputs` had cut off `isolated`, the node `returned` was fenced, booted, and had `victim` fenced."""

    isolated: str
    returned: str
    victim: str
    inputs: Inputs


def find_fence_loop(world: World) -> FenceLoop | None:
    """Isolate the last node from the others for a while, and return the first loop that follows, if any."""
    *others, node = world.nodes
    links: list[dict[str, object]] = [{"between": [node, other]} for other in others]
    if world.network.second is not None:
        links += [{**link, "link": 1} for link in links]
    sandbox = Sandbox(world)
    sandbox.apply(*({"fault": "cut", **link} for link in links), {"wait": _CUT_SECONDS})
    restored_ms = sandbox.world.time
    sandbox.apply(*({"fault": "heal", **link} for link in links), {"wait": _RESTORED_SECONDS})

    fenced_ms: dict[str, int] = {}
    askers: dict[str, str] = {}  # By target.
    for record in iter_records(sandbox.steps):
        # A later request has another reason, such as a failed stop during a failback.
        if isinstance(record, FenceRequestRecord) and record.time <= restored_ms:
            has_returned = record.time - fenced_ms.get(record.asker, record.time) >= BOOT_MS
            if has_returned:
                askers[record.target] = record.asker
        elif isinstance(record, FenceSuccessRecord):
            if record.target in askers:
                return FenceLoop(node, askers[record.target], record.target, tuple(list_inputs(sandbox.steps)))
            fenced_ms.setdefault(record.target, record.time)
    return None
