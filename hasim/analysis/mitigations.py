"""Configuration changes that may prevent an outage, applied to a copy of the world."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from hasim.pacemaker.cluster_status import read_statuses
from hasim.pacemaker.corosync.conf import PATH
from hasim.pacemaker.fencing.hardware import POWER_SWITCH
from hasim.pacemaker.world import World
from hasim.session.sandbox import Sandbox
from hasim.session.scenarios.options import QNETD_ADDRESS

FENCE_DEVICE_ID: Final = "check-fencing"
STOP_WITHOUT_QUORUM: Final = "crm configure property no-quorum-policy=stop"
QUORUM_DEVICE: Final = f"""\
quorum {{
        provider: corosync_votequorum
        device {{
                model: net
                votes: 1
                net {{
                        host: {QNETD_ADDRESS}
                        algorithm: ffsplit
                }}
        }}
}}
"""


def run_commands(world: World, lines: Sequence[tuple[str, str]]) -> World | None:
    """Run (node, command) pairs, settling after each; "" stands for any member. Return None if one fails."""
    sandbox, member = Sandbox(world), next(iter(read_statuses(world)), "")
    for node, line in lines:
        if not (node or member) or not sandbox.apply({"at": node or member, "run": line}):
            return None
        sandbox.settle()
    return sandbox.world


def add_fencing(world: World) -> World | None:
    """Enable fencing with a power switch that controls every node."""
    device = f"crm configure primitive {FENCE_DEVICE_ID} stonith:fence_apc params ip={POWER_SWITCH} username=check"
    return run_commands(world, [("", device), ("", "crm configure property stonith-enabled=true")])


def add_fencing_and_quorum_policy(world: World) -> World | None:
    """Enable fencing, and keep a node that boots without quorum from fencing the others."""
    fenced = add_fencing(world)
    return run_commands(fenced, [("", STOP_WITHOUT_QUORUM)]) if fenced is not None else None


def add_quorum_device(world: World) -> World | None:
    """Add a quorum device. Return None unless the cluster is running on all nodes."""
    if len(read_statuses(world)) < len(world.nodes):
        return None
    files = {name: world.machines[name].files.read(PATH).partition("quorum {")[0] for name in world.nodes}
    sandbox = Sandbox(world)
    succeeded = sandbox.apply(
        *({"at": name, "run": "systemctl stop pacemaker corosync"} for name in world.nodes),
        *({"at": name, "write": PATH, "text": text + QUORUM_DEVICE} for name, text in files.items()),
        *({"at": name, "run": "systemctl start corosync pacemaker"} for name in world.nodes),
        {"settle": True},
    )
    return sandbox.world if succeeded else None
