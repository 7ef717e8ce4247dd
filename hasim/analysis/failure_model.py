"""What fails and how it is repaired, for both the expected downtime and a random history."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, fields
from enum import StrEnum
from typing import Any, Final, NamedTuple

from hasim.core.errors import SessionError
from hasim.i18n import translate
from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.editing.setting_changes import SettingChange
from hasim.replay.history.state_sampling import SampledConfiguration, StateSample
from hasim.replay.log.admin_node import read_resources
from hasim.replay.log.board_actions import build_command
from hasim.replay.log.inputs import CALL_KEY, INITIAL_KEY, SessionInput
from hasim.replay.log.steps import SETUP_KEY
from hasim.replay.replay import Replay
from hasim.simulator.linux.services.unitfile import list_boot_units
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.faults.kill_commands import RunningPrimitive, build_kill_command, find_kill_targets
from hasim.simulator.stack.status.cluster_status import read_fail_counts
from hasim.simulator.stack.status.viewpoint import find_viewpoint

InputData = dict[str, Any]
"""An input in the format of a session file."""
MeanSeconds = float | Mapping[str, float] | None
"""A mean time, one for each of some primitives, or None for never."""

_WARMUP_SECONDS: Final = 60
"""Time for a freshly imported or repaired cluster to set its node attributes."""


class EventKind(StrEnum):
    """What can happen to a cluster."""

    FAIL = "node failure"
    REPAIR = "node repair"
    ISOLATE = "partition"
    RECONNECT = "partition repair"
    KILL = "process failure"
    CRASH_LOOP = "crash loop"
    VISIT = "administrator"
    EXPIRE = "failure timeout"

    @property
    def is_failure(self) -> bool:
        """Whether the event breaks something."""
        return self in (EventKind.FAIL, EventKind.ISOLATE, EventKind.KILL, EventKind.CRASH_LOOP)


class FailureEvent(NamedTuple):
    """A failure or repair. `reaches_threshold` selects one of the two outcomes of a kill in the Markov chain."""

    kind: EventKind
    node: str = ""
    resource: str = ""
    reaches_threshold: bool = False


@dataclass(frozen=True, slots=True)
class FailureModel:
    """The mean times between events in seconds, or None for never. `Session.expected_downtime` has the details."""

    node_mttf: float | None = None
    node_mttr: float | None = None
    partition_mttf: float | None = None
    partition_mttr: float | None = None
    resource_mttf: MeanSeconds = None
    crash_loop_mttf: MeanSeconds = None
    response_time: float | None = None

    def get_mean_seconds(self, event: FailureEvent) -> float | None:
        """Return the mean time until an event. The time until a failure expires is a setting of the cluster."""
        means = {
            EventKind.FAIL: self.node_mttf,
            EventKind.REPAIR: self.node_mttr,
            EventKind.ISOLATE: self.partition_mttf,
            EventKind.RECONNECT: self.partition_mttr,
            EventKind.KILL: self.resource_mttf,
            EventKind.CRASH_LOOP: self.crash_loop_mttf,
            EventKind.VISIT: self.response_time,
        }
        mean = means[event.kind]
        return mean.get(event.resource) if isinstance(mean, Mapping) else mean


RATE_NAMES: Final = tuple(field.name for field in fields(FailureModel))
PROCESS_RATES: Final = {"resource_mttf": EventKind.KILL, "crash_loop_mttf": EventKind.CRASH_LOOP}
FAILURE_RATES: Final = ("node_mttf", "partition_mttf", *PROCESS_RATES)


# The healthy cluster at the start


def prepare_cluster[ReplayT: Replay](original: ReplayT, settings: Mapping[str, Any]) -> ReplayT:
    """Return a healthy copy of a session with other settings. Raises SessionError if they cannot be applied."""
    session = original.fork()
    if settings:
        builder = AlternativeBuilder(session, [SettingChange(name, value) for name, value in settings.items()])
        for _ in builder.build():
            pass
        session = builder.alternative.fork()

    world = session.world
    if repairs := [*_list_network_repairs(world), *_list_loop_repairs(world), *_list_power_inputs(world, world.nodes)]:
        _apply_all(session, [*repairs, {"settle": True}])
    _apply_all(session, list(_list_boot_inputs(session.world)))
    _apply_all(
        session, [*_list_cleanup_inputs(session.world), {"wait": _WARMUP_SECONDS}, {"settle": True, "quick": True}]
    )
    if find_viewpoint(session.world) is None:
        raise SessionError(translate("session.cluster_down", session.lang))
    return session


def restart_history[ReplayT: Replay](session: ReplayT) -> ReplayT:
    """Return a copy whose inputs all count as building the cluster, so that its plots and tables start now."""
    header = {key: value for key, value in session.replay.header.items() if key != SETUP_KEY}
    copy = session._derive(header)
    copy.replay.tools = session.replay.tools
    for step in (*session.replay.setup_steps, *session.history):
        copy.apply(SessionInput(step.input.action, {**step.input.metadata, INITIAL_KEY: True}).to_json())
    return copy


def _apply_all(session: Replay, inputs: Sequence[InputData]) -> None:
    for data in inputs:
        session.apply(data)


def _list_network_repairs(world: World) -> Iterator[InputData]:
    for number, link in enumerate(world.network.links):
        repairs: list[InputData] = [{"fault": "plug", "node": node} for node in sorted(link.unplugged)]
        repairs += [{"fault": "heal", "between": pair} for pair in sorted(map(sorted, link.cuts))]
        repairs += [{"fault": "reachable", "node": node, "host": host} for node, host in sorted(link.unreachable)]
        repairs += [{"fault": "host-up", "host": host} for host in sorted(link.down)]
        yield from (_select_link(repair, number) for repair in repairs)


def _list_boot_inputs(world: World) -> Iterator[InputData]:
    """Yield the commands that start the cluster software now and after each boot."""
    for node in world.nodes:
        machine, stack = world.machines[node], world.stacks[node]
        needed = {
            "pacemaker": stack.disk is not None,
            "pacemaker_remote": stack.remoted is not None,
            "corosync-qdevice": stack.disk is not None and machine.is_active("corosync-qdevice.service"),
        }
        enabled = list_boot_units(machine.files)
        for name in (name for name in needed if needed[name]):
            unit = f"{name}.service"
            if not (unit in enabled and machine.is_active(unit)):
                yield {"at": node, "run": f"systemctl enable --now {name}"}


# What can fail


def list_failing_nodes(world: World) -> tuple[str, ...]:
    """Return the cluster nodes and remote nodes of a healthy cluster. Other machines, such as qnetd's, never fail."""
    viewpoint = find_viewpoint(world)
    members = viewpoint.members if viewpoint else ()
    return tuple(node for node in world.nodes if node in members or world.stacks[node].remoted)


def list_enabled_services(configuration: SampledConfiguration) -> tuple[str, ...]:
    """Return the services that should be running."""
    return tuple(name for name in configuration.services if name not in configuration.disabled)


def list_failing_primitives(configuration: SampledConfiguration) -> list[str]:
    """Return the primitives that have process failures."""
    return [name for service in list_enabled_services(configuration) for name in configuration.members[service]]


def list_process_failures(configuration: SampledConfiguration, nodes: Sequence[str]) -> Iterator[FailureEvent]:
    """Yield the process failures that are independent of each other. Only those of a clone's instances have a node."""
    for primitive in list_failing_primitives(configuration):
        hosts = nodes if configuration.resources[primitive].clone else [""]
        for node in hosts:
            yield from (FailureEvent(kind, node, primitive) for kind in PROCESS_RATES.values())


def find_instances(world: World, primitive: str) -> dict[str, RunningPrimitive]:
    """Return the running instances of a primitive by node."""
    resource = read_resources(world).get(primitive)
    return {target.node: target for target in find_kill_targets(world, resource)} if resource else {}


# The inputs of each event


def build_event_inputs(
    world: World, event: FailureEvent, nodes: Sequence[str], isolated: Collection[str]
) -> list[InputData]:
    """Return the inputs of an event that has a node. `isolated` are those of `nodes` that are cut off before it."""
    match event.kind:
        case EventKind.FAIL:
            return [{"fault": "broken", "node": event.node, "keep_bmc": True}]
        case EventKind.REPAIR:
            return [{"fault": "power-on", "node": event.node}]
        case EventKind.KILL:
            node, line = build_kill_command(world, find_instances(world, event.resource)[event.node])
            # The call marks the command as a kill, even if it deletes a file or an address.
            call = {"verb": "kill", "target": event.resource, "node": event.node}
            return [{"at": node, "run": line, CALL_KEY: call}]
        case EventKind.CRASH_LOOP:
            return [{"fault": "crash-loop", "node": event.node, "resource": event.resource}]
    # The links to another isolated node are already cut, and stay so.
    peers = [node for node in nodes if node != event.node and node not in isolated]
    fault = "cut" if event.kind is EventKind.ISOLATE else "heal"
    links = range(len(world.network.links))
    return [_select_link({"fault": fault, "between": [event.node, peer]}, link) for peer in peers for link in links]


def build_visit_inputs(world: World, sample: StateSample) -> list[InputData]:
    """Return what the administrator does: end crash loops, power on fenced nodes, and clean up if a service is down."""
    intact = [node for node in world.nodes if not world.machines[node].broken]
    inputs = _list_loop_repairs(world) + _list_power_inputs(world, intact)
    if needs_cleanup(sample):
        inputs += _list_cleanup_inputs(world)
    return inputs


def needs_cleanup(sample: StateSample) -> bool:
    """Return whether the administrator would clean up, because a service is down."""
    return bool(sample.select_unavailable(list_enabled_services(sample.catalog)))


def list_crash_loops(world: World | Simulation) -> list[tuple[str, str]]:
    """Return each primitive that crashes after every start on a node, with that node."""
    return [(name, node) for node, machine in world.machines.items() for name in sorted(machine.crash_loops)]


def _list_loop_repairs(world: World) -> list[InputData]:
    return [{"fault": "crash-loop-end", "node": node, "resource": name} for name, node in list_crash_loops(world)]


def _select_link(fault: InputData, number: int) -> InputData:
    return {**fault, "link": number} if number else fault


def _list_power_inputs(world: World, nodes: Collection[str]) -> list[InputData]:
    return [{"fault": "power-on", "node": node} for node in nodes if world.machines[node].power == "off"]


def _list_cleanup_inputs(world: World) -> list[InputData]:
    """Return the commands that clear all fail counts, in every partition."""
    viewpoint = find_viewpoint(world)
    if viewpoint is None:
        return []
    commands = []
    for name, host in (*read_fail_counts(world), *list_crash_loops(world)):  # The latter may have no fail count.
        if name in read_resources(world):
            node, line = build_command(world, {"verb": "cleanup", "target": name}, "en")
            is_apart = host not in viewpoint.members and host in world.stacks and world.stacks[host].cib is not None
            commands.append((host if is_apart else node, line))
    return [{"at": node, "run": line} for node, line in dict.fromkeys(commands)]
