"""What may keep a cluster from an outage, as changes of a world: each is tried before anybody is told of it."""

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
    """The world after these command lines; None where one of them is refused."""
    sandbox, member = Sandbox(world), next(iter(read_statuses(world)), "")
    for node, line in lines:
        if not (node or member) or not sandbox.apply({"at": node or member, "run": line}):
            return None
        sandbox.settle()
    return sandbox.world


def add_fencing(world: World) -> World | None:
    """With a device that can switch off every machine, and that is used."""
    device = f"crm configure primitive {FENCE_DEVICE_ID} stonith:fence_apc params ip={POWER_SWITCH} username=check"
    return run_commands(world, [("", device), ("", "crm configure property stonith-enabled=true")])


def add_fencing_and_quorum_policy(world: World) -> World | None:
    """The same, where a machine that has just booted alone does not fence the others."""
    fenced = add_fencing(world)
    return run_commands(fenced, [("", STOP_WITHOUT_QUORUM)]) if fenced is not None else None


def add_quorum_device(world: World) -> World | None:
    """With one more vote, from a host outside the cluster, for the half that it still hears; None if not all run."""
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
