"""What the user did. A click or a method call says so itself, and a typed command is classified by its effect."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any, Final, NamedTuple

from hasim.core.settings import get_settings
from hasim.replay.history.effects import Effect, list_effects
from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.log.inputs import (
    CALL_KEY,
    NEXT_EVENT_KEY,
    SKIPPED_KEY,
    FaultAction,
    RunAction,
    SessionInput,
    WaitAction,
    WriteAction,
)
from hasim.replay.log.partitions import is_link_fault, read_sides
from hasim.replay.log.steps import Step
from hasim.simulator.linux.programs.registry import list_programs
from hasim.simulator.stack import World
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import get_current_cib

_CALL_VERBS: Final = frozenset({
    "kill", "cleanup", "move", "unmove", "standby", "online",
    "create", "configure", "group", "location", "colocation", "order", "delete",
})  # fmt: skip
_EFFECT_VERBS: Final = {
    "machine.off": "power-off",
    "machine.restarted": "reboot",
    "software.started": "start",
    "software.stopped": "stop",
    "software.restarted": "restart",
    "added": "create",
    "removed": "delete",
    "node.standby.on": "standby",
    "node.standby.off": "online",
    "move_requested": "move",
    "ban": "ban",
    "cleared": "unmove",
    "ban_removed": "unmove",
    "restart_requested": "restart",
    "role.stopped": "stop",
    "role.started": "start",
    "unmanaged.enabled": "unmanage",
    "managed": "manage",
    "killed.resource": "kill",
    "packages": "install",
    "service.started": "start",
    "service.stopped": "stop",
}
"""The verb for each kind of effect. Of several effects, the first in this table names the command."""
_CONSTRAINT_ENDS: Final = ("rsc", "with-rsc", "first", "then", "node")
_DAEMON_DIRECTORIES: Final = ("/var/log/", "/var/lib/", "/var/run/", "/run/")


class HistoryAction(NamedTuple):
    """A click, a method call, a fault, or a typed command that changed something.

    Attributes
    ----------
    time : float
        Simulated seconds.
    verb : str
        A fault kind, or a short word such as "kill", "partition", "configure", "edit", or "run".
    targets : tuple of str
        The resources, nodes, programs, or options concerned. Other arguments could be passwords, and are left out.
    is_skipped : bool
        Whether the action was repeated from another session, and was not possible in this one.
    steps : range
        The positions in the session's history of the steps that carried it out.
    """

    time: float
    verb: str
    targets: tuple[str, ...] = ()
    is_skipped: bool = False
    steps: range = range(0)


class WaitInterval(NamedTuple):
    """A period, in simulated seconds, that the user chose to wait."""

    start: float
    end: float


def list_waits(before: World, step: Step, sampler: StateSampler) -> list[WaitInterval]:
    """Return the periods of a step that the user chose to wait, with a call, a click, or a typed ``sleep``."""
    recorded = step.input
    if recorded.is_initial or recorded.is_tick or recorded.is_pause:
        return []
    if SKIPPED_KEY in recorded.metadata or NEXT_EVENT_KEY in recorded.metadata:
        return []
    waits = []
    if isinstance(recorded.action, WaitAction):
        waits.append(WaitInterval(before.time / 1000, step.world.time / 1000))
    for program in sampler.list_programs(before, step):
        if program.name == "sleep":
            waits.append(WaitInterval(program.start, program.end))
    return [wait for wait in waits if wait.start < wait.end]


def find_action_steps(history: Sequence[Step], start: int) -> range:
    """Return the positions of the steps of one call, or of simultaneous link faults, that begin at `start`."""
    for end in range(start + 1, len(history)):
        is_same_partition = is_link_fault(history[start]) and is_link_fault(history[end])
        if not is_same_partition and history[end].input.metadata.get(CALL_KEY) is not True:
            return range(start, end)
    return range(start, len(history))


def describe_action(
    before: World, history: Sequence[Step], steps: range, sampler: StateSampler
) -> HistoryAction | None:
    """Return the action that some steps carried out, or None if they only waited, looked, or built the cluster.

    A fault, a written file, and a successful call name themselves. Any other command is an action only if it changed
    something, and is then named by what it changed.
    """
    step, time = history[steps.start], before.time / 1000
    action = step.input.action
    if step.input.is_initial or step.input.is_instant:
        return None
    if skipped := read_skipped(step.input):
        return HistoryAction(time, skipped["name"], tuple(map(str, skipped["targets"])), is_skipped=True, steps=steps)
    has_succeeded = not step.result.exit
    if isinstance(action, FaultAction):
        verb, *targets = _name_fault(action, history[steps[-1]].world, is_single=len(steps) == 1)
    elif isinstance(action, WriteAction) and has_succeeded:
        verb, targets = "edit", []
    elif not isinstance(action, RunAction):
        return None
    elif step.input.call.get("verb") in _CALL_VERBS and has_succeeded:
        verb, *targets = _name_call(step.input.call)
    else:
        _, has_intervened = sampler.sample_step(before, step)
        if not has_intervened:
            return None
        verb, *targets = _name_command(before, step, action, sampler)
    return HistoryAction(time, verb, tuple(targets), steps=steps)


def read_skipped(session_input: SessionInput) -> Mapping[str, Any]:
    """Return the record of the impossible action that an input stands for, or an empty mapping."""
    skipped: Mapping[str, Any] = session_input.metadata.get(SKIPPED_KEY, {})
    match skipped:
        case {"name": str(), "targets": list(), "input": dict()}:
            return skipped
    return {}


def _list_constraint_ends(world: World, id: str) -> list[str]:
    """Return the resources and the node that a constraint names."""
    cib = get_current_cib(world)
    constraint = cib.by_id(id) if cib else None
    if constraint is None:
        return []
    return [name for key in _CONSTRAINT_ENDS if (name := constraint.get(key))]


# Each of the following functions returns a verb, followed by its targets.


def _name_fault(fault: FaultAction, after: World, *, is_single: bool) -> Sequence[str]:
    """Name a partition by the node that it isolates, or else by the sizes of its sides, which fit on an axis."""
    sides = () if is_single else read_sides(after)
    if not sides:  # It is a single fault, or the links form no clear partition.
        where = fault.where
        if where.get("between"):
            return fault.kind, *where["between"]
        return fault.kind, where.get("node") or where["host"]
    if len(sides) == 1:  # The network is intact again.
        return ["heal-all"]
    smallest = min(sides, key=len)
    if len(sides) == 2 and len(smallest) == 1:
        return "partition", *smallest
    sizes = sorted(len(side) for side in sides)
    return "partition", " + ".join(map(str, sizes))


def _name_call(call: Mapping[str, Any]) -> Sequence[str]:
    """Name a click or a method call by its own verb and arguments."""
    verb, target = call["verb"], call["target"]
    if verb == "kill" and target:
        return verb, target
    if verb == "configure" and target is None:
        # Settings without a resource are named by the Pacemaker option of the first one.
        options = [setting.option for name, setting in get_settings().items() if name in call["settings"]]
        return verb, *options[:1]
    names = [name for name in (target, call.get("node"), call.get("other")) if isinstance(name, str)]
    if call.get("force"):
        names.append("force")
    return verb, *names


def _name_command(before: World, step: Step, command: RunAction, sampler: StateSampler) -> Sequence[str]:
    """Name a typed command by its most important effect, or else by its program.

    In order of importance: a kill or a signal, an effect with its own verb, a change of the configuration, an event
    that only the records show, and an edited file.
    """
    after = step.world
    if named := _name_disruption(before, step, sampler):
        return named
    (effects,) = list_effects(before, [step])
    if named := _name_effects(effects) or _name_configuration(effects, after) or _name_records(step):
        return named
    for name, machine in before.machines.items():
        if not machine.files.has_same_entries(after.machines[name].files, *_DAEMON_DIRECTORIES):
            return ["edit"]
    programs = set(list_programs()) - {"sleep", "ssh", "sudo"}
    used = [word for word in re.split(r"[\s;&|]", command.line) if word in programs]
    return "run", *used[:1]


def _name_disruption(before: World, step: Step, sampler: StateSampler) -> Sequence[str]:
    """Name a command that took down resources or sent a signal to a process."""
    start = sampler.sample_start(before, step)
    samples, _ = sampler.sample_step(before, step)
    # Killing a volume also takes down its file system, and the order does not tell which one was meant.
    gone = [(name, node) for name, node in start.roles if (name, node) not in samples[0].roles]
    killed = list(dict.fromkeys(name for name, node in gone if step.world.machines[node].on))
    signal = _find_signal(before, step)
    is_freeze = signal is not None and signal.verb == "freeze"
    if killed and not is_freeze:
        return "kill", *killed[:3]
    if signal is None:
        return ()
    if signal.process in start.catalog.members:  # The process has the name of a resource.
        return signal.verb, signal.process
    return signal.verb, signal.process, signal.node


class _Signal(NamedTuple):
    verb: str
    process: str
    node: str


def _find_signal(before: World, step: Step) -> _Signal | None:
    """Return the signal with which a daemon was killed, or a process was frozen or resumed."""
    for record in step.records:
        if isinstance(record, records.KillRecord):
            return _Signal("kill", record.process, record.node)
    for node, machine in before.machines.items():
        for pid, old in machine.processes.by_pid.items():
            new = step.world.machines[node].processes.by_pid.get(pid, old)
            if new.stopped != old.stopped:
                return _Signal("freeze" if new.stopped else "resume", new.name, node)
    return None


def _name_effects(effects: Sequence[Effect]) -> Sequence[str]:
    """Name the first effect that `_EFFECT_VERBS` lists.

    Its targets are the cluster, a service, or up to two resources. Nodes are named where they matter, or if there is no
    other target.
    """
    for kind, verb in _EFFECT_VERBS.items():
        matching = [effect for effect in effects if effect.kind == kind]
        if not matching:
            continue
        effect = matching[0]
        if kind.startswith("software."):
            if len(matching) > 1:  # It concerns several nodes, so none is named.
                return verb, "cluster"
            return verb, "cluster", effect.nodes[0]
        if kind.startswith("service."):
            return verb, effect.values["service"], *effect.nodes
        if verb in ("move", "ban"):
            return verb, *effect.resources, *effect.nodes
        return verb, *(effect.resources[:2] or effect.nodes)
    return ()


def _name_configuration(effects: Sequence[Effect], after: World) -> Sequence[str]:
    """Name the first effect that concerns a constraint or an option."""
    for effect in effects:
        if effect.kind == "constraint.added":
            return effect.values["kind"], *_list_constraint_ends(after, effect.values["id"])
        if effect.kind == "constraint.removed":
            return ["delete"]
        if effect.kind == "maintenance.on":
            return "configure", "maintenance-mode=true"
        if effect.kind == "maintenance.off":
            return "configure", "maintenance-mode=false"
        if not effect.kind.startswith(("interface.", "quorum.")):
            resource = next(iter(effect.resources), "")
            if subject := effect.values.get("id") or resource or effect.values.get("name"):
                return "configure", subject
            return "configure", *effect.nodes
    return ()


def _name_records(step: Step) -> Sequence[str]:
    """Name a crash, a manual fencing, or a cleanup, which only the records of a step show."""
    for record in step.records:
        match record:
            case records.FaultRecord(fault="crash"):
                return "crash", record.node
            case records.FenceRequestRecord() if not record.client.startswith(("pacemaker-controld", "crmd")):
                return "fence", record.target
            case records.AttributeRecord(name="terminate", value="true"):  # crmsh has the scheduler fence the node.
                return "fence", record.node
            case records.FailCountRecord(cause="cleanup"):
                return "cleanup", record.resource.partition(":")[0]
    if any(isinstance(record, records.CleanupRecord) for record in step.records):
        return ["cleanup"]
    return ()
