"""Propose fencing, quorum, and other safeguards for a whole cluster, which Why? and ``hasim check`` share.

These are candidates. A caller applies one to a copy of the world and repeats the fault before it offers the change.
"""

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Final, NamedTuple

from hasim.explain.live.fence_race import find_fence_race, has_fencing, select_racing_devices
from hasim.explain.remedies import RemedyChange, changes
from hasim.explain.scheduling.what_if import keep_cib
from hasim.replay.editing.settings import choose_fence_delay
from hasim.replay.sandbox import Sandbox
from hasim.replay.scenarios.site_network import QNETD_ADDRESS
from hasim.simulator.stack.corosync.conf import PATH
from hasim.simulator.stack.corosync.qdevice import QDEVICE
from hasim.simulator.stack.sbd.state import PATH as SBD_PATH
from hasim.simulator.stack.status.cluster_status import read_statuses
from hasim.simulator.stack.world import Simulation, World

FENCE_DEVICE_ID: Final = "check-fencing"
STOP_WITHOUT_QUORUM: Final = "crm configure property no-quorum-policy=stop"
QDEVICE_SYNC_SECONDS: Final = 30
QDEVICE_WATCHDOG_SECONDS: Final = 35
"""A watchdog timeout above the default ``sync_timeout`` of a quorum device, as diskless SBD requires."""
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


class Prevention(NamedTuple):
    """A change, and a function that applies it to a world or returns None.

    The change has no commands if they depend on the site, such as on the model and address of a fence device.
    """

    change: RemedyChange
    apply: Callable[[World], World | None]


def run_commands(world: World, lines: Sequence[tuple[str, str]]) -> World | None:
    """Run (node, command) pairs, settling the cluster after each. Return None if a command fails.

    An empty node name selects any member.
    """
    sandbox = Sandbox(world)
    any_member = next(iter(read_statuses(world)), "")
    for node, line in lines:
        target = node or any_member
        if not target or not sandbox.apply({"at": target, "run": line}):
            return None
        sandbox.settle()
    return sandbox.world


def prevent_with(change: RemedyChange) -> Prevention:
    """Return the prevention that runs the commands of a change."""
    lines = [(change.node, line) for line in change.low.split(" && ")]
    return Prevention(change, partial(run_commands, lines=lines))


def _advise(key: str, *lines: str) -> Prevention:
    """Return a prevention that is only described, and that `lines` apply to a simulated cluster."""
    change = changes.advise(f"prevent.{key}", {}, keep_cib)
    return Prevention(change, partial(run_commands, lines=[("", line) for line in lines]))


def prevent_split_brain(world: World) -> Iterator[Prevention]:
    """Yield the changes that may keep both sides of a partition from running a resource, simplest first."""
    if any(stack.sbd is not None for stack in world.stacks.values()):
        yield _advise("quorum-sbd", STOP_WITHOUT_QUORUM)
    if not has_fencing(world):
        yield _advise("fencing", *_list_fencing_commands(world))
        yield _advise("fencing-and-quorum", *_list_fencing_commands(world), STOP_WITHOUT_QUORUM)


def prevent_fencing_loop() -> Prevention:
    """Keep a node that boots without quorum from fencing the others."""
    return _advise("quorum", STOP_WITHOUT_QUORUM)


def prevent_failed_fencing(world: World) -> Prevention:
    """Add a fence device that does not fail together with its node."""
    return _advise("independent-fencing", *_list_fencing_commands(world))


def _list_fencing_commands(world: World) -> list[str]:
    """Return the commands that enable fencing with a power switch that controls every node."""
    outlets = ";".join(f"{node}:{number}" for number, node in enumerate(world.nodes, 1))
    parameters = f"ip={world.network.power_switch} username=apc pcmk_host_map='{outlets}'"
    device = f"crm configure primitive {FENCE_DEVICE_ID} stonith:fence_apc params {parameters}"
    return [device, "crm configure property stonith-enabled=true"]


def prevent_fence_race(world: World) -> Iterator[Prevention]:
    """Yield a fencing delay if two nodes could fence each other at the same time."""
    race = find_fence_race(world)
    if race:
        first, second = race
        device = select_racing_devices(Simulation(world), node=second, target=first)[0]
        yield prevent_with(changes.delay_fencing(device.id, *choose_fence_delay(world, first, second)))


def prevent_quorum_loss(world: World) -> Prevention:
    """Add a quorum device."""
    key = "prevent.quorum-device.sbd" if _has_fast_watchdog(world) else "prevent.quorum-device"
    fields = {"watchdog": str(QDEVICE_WATCHDOG_SECONDS), "timeout": str(2 * QDEVICE_WATCHDOG_SECONDS)}
    return Prevention(changes.advise(key, fields, keep_cib), _add_quorum_device)


def _add_quorum_device(world: World) -> World | None:
    """Add a quorum device and raise the watchdog timeout of diskless SBD to match.

    Return None unless the cluster is running on all nodes.
    """
    if len(read_statuses(world)) < len(world.nodes):
        return None

    # In each corosync.conf, replace everything from the quorum section onward.
    confs = {}
    for name in world.nodes:
        before_quorum, _, _ = world.machines[name].files.read(PATH).partition("quorum {")
        confs[name] = before_quorum + QUORUM_DEVICE
    sandbox = Sandbox(world)
    if _has_fast_watchdog(world):
        sandbox.run(world.nodes[0], f"crm_attribute -n stonith-watchdog-timeout -v {2 * QDEVICE_WATCHDOG_SECONDS}")
        for name in world.nodes:
            sandbox.run(name, f"echo SBD_WATCHDOG_TIMEOUT={QDEVICE_WATCHDOG_SECONDS} >> {SBD_PATH}")

    # Restart the whole cluster with the new configuration.
    installers = {name: world.machines[name].os.installer for name in world.nodes}
    install = [{"at": name, "run": f"{installers[name]} install -y {QDEVICE}"} for name in world.nodes]
    stop = [{"at": name, "run": "systemctl stop pacemaker corosync"} for name in world.nodes]
    configure = [{"at": name, "write": PATH, "text": confs[name]} for name in world.nodes]
    start = [{"at": name, "run": f"systemctl enable --now {QDEVICE} pacemaker"} for name in world.nodes]
    succeeded = sandbox.apply(*install, *stop, *configure, *start, {"settle": True})
    return sandbox.world if succeeded else None


def _has_fast_watchdog(world: World) -> bool:
    """Return whether SBD runs without a disk, and with a watchdog timeout that is too short for a quorum device."""
    daemons = (stack.sbd for stack in world.stacks.values() if stack.sbd is not None)
    return any(not sbd.settings.devices and sbd.timeout < 1000 * QDEVICE_SYNC_SECONDS for sbd in daemons)
