"""What the user did. A click or a method call says so itself, and a typed command is classified by its effect."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any, Final, NamedTuple

from hasim.core.settings import get_settings
from hasim.replay.history.effects import Effect, list_effects
from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.log.inputs import CALL_KEY, SKIPPED_KEY, FaultAction, RunAction, SessionInput, WriteAction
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


class Action(NamedTuple):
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


def find_action_steps(history: Sequence[Step], start: int) -> range:
    """Return the positions of the steps of one call, or of simultaneous link faults, that begin at `start`."""
    for end in range(start + 1, len(history)):
        is_same_partition = is_link_fault(history[start]) and is_link_fault(history[end])
        if not is_same_partition and history[end].input.metadata.get(CALL_KEY) is not True:
            return range(start, end)
    return range(start, len(history))


def describe_action(before: World, history: Sequence[Step], steps: range, sampler: StateSampler) -> Action | None:
    """Return the action that some steps carried out, or None if they only waited, looked, or built the cluster."""
    step, time = history[steps.start], before.time / 1000
    given = step.input.action
    if step.input.is_initial or step.input.is_instant:
        return None
    if skipped := read_skipped(step.input):
        return Action(time, skipped["name"], tuple(map(str, skipped["targets"])), is_skipped=True, steps=steps)
    if isinstance(given, FaultAction):
        verb, *targets = _name_fault(given, history[steps[-1]].world, is_single=len(steps) == 1)
    elif isinstance(given, WriteAction) and not step.result.exit:
        verb, targets = "edit", []
    elif not isinstance(given, RunAction):
        return None
    elif step.input.call.get("verb") in _CALL_VERBS and not step.result.exit:
        verb, *targets = _name_call(step.input.call)
    elif sampler.sample_step(before, step)[1]:
        verb, *targets = _name_command(before, step, given, sampler)
    else:
        return None
    return Action(time, verb, tuple(targets), steps=steps)


def read_skipped(session_input: SessionInput) -> Mapping[str, Any]:
    """Return the record of the impossible action that an input stands for, or an empty mapping."""
    skipped: Mapping[str, Any] = session_input.metadata.get(SKIPPED_KEY, {})
    match skipped:
        case {"name": str(), "targets": list(), "input": dict()}:
            return skipped
    return {}


# Each of the following functions returns a verb, followed by its targets.


def _name_fault(fault: FaultAction, after: World, *, is_single: bool) -> Sequence[str]:
    """Name a partition by the node that it isolates, or else by the sizes of its sides, which fit on an axis."""
    if is_single or not (sides := read_sides(after)):
        where = fault.where
        return fault.kind, *(where.get("between") or [where.get("node") or where["host"]])
    if len(sides) == 1:
        return ["heal-all"]
    smallest = min(sides, key=len)
    if len(sides) == 2 and len(smallest) == 1:
        return "partition", *smallest
    return "partition", " + ".join(map(str, sorted(map(len, sides))))


def _name_call(call: Mapping[str, Any]) -> Sequence[str]:
    verb, target = call["verb"], call["target"]
    if verb == "kill" and target:
        return verb, target
    if verb == "configure" and target is None:
        options = [setting.option for name, setting in get_settings().items() if name in call["settings"]]
        return verb, *options[:1]
    names = [target, call.get("node"), call.get("other"), call.get("force") and "force"]
    return verb, *(name for name in names if isinstance(name, str))


def _name_command(before: World, step: Step, command: RunAction, sampler: StateSampler) -> Sequence[str]:
    after, start = step.world, sampler.sample_start(before, step)
    samples, _ = sampler.sample_step(before, step)
    # Killing a volume also takes down its file system, and the order does not tell which one was meant.
    killed = [name for name, node in start.roles if (name, node) not in samples[0].roles and after.machines[node].on]
    signal = _find_signal(before, step)
    if killed and not (signal and signal[0] == "freeze"):
        return "kill", *list(dict.fromkeys(killed))[:3]
    if signal:
        is_resource = signal[1] in start.catalog.members
        return signal[:2] if is_resource else signal
    (effects,) = list_effects(before, [step])
    if named := _name_effects(effects) or _name_configuration(effects, after) or _name_records(step):
        return named
    pairs = ((machine.files, after.machines[name].files) for name, machine in before.machines.items())
    if not all(old.has_same_entries(new, *_DAEMON_DIRECTORIES) for old, new in pairs):
        return ["edit"]
    programs = set(list_programs()) - {"sleep", "ssh", "sudo"}
    return "run", *[word for word in re.split(r"[\s;&|]", command.line) if word in programs][:1]


def _find_signal(before: World, step: Step) -> tuple[str, str, str] | None:
    """Return the verb, the process, and the node if a daemon was killed, or a process was frozen or resumed."""
    for record in step.records:
        if isinstance(record, records.KillRecord):
            return "kill", record.process, record.node
    for node, machine in before.machines.items():
        for pid, old in machine.processes.by_pid.items():
            new = step.world.machines[node].processes.by_pid.get(pid, old)
            if new.stopped != old.stopped:
                return "freeze" if new.stopped else "resume", new.name, node
    return None


def _name_effects(effects: Sequence[Effect]) -> Sequence[str]:
    for kind, verb in _EFFECT_VERBS.items():
        effect = next((each for each in effects if each.kind == kind), None)
        if effect is None:
            continue
        if kind.startswith("software."):
            nodes = [each.nodes[0] for each in effects if each.kind == kind]
            return verb, "cluster", *(nodes if len(nodes) == 1 else ())
        if kind.startswith("service."):
            return verb, effect.values["service"], *effect.nodes
        if verb in ("move", "ban"):
            return verb, *effect.resources, *effect.nodes
        return verb, *(effect.resources[:2] or effect.nodes)
    return ()


def _name_configuration(effects: Sequence[Effect], after: World) -> Sequence[str]:
    for effect in effects:
        if effect.kind == "constraint.added":
            cib = get_current_cib(after)
            constraint = cib.by_id(effect.values["id"]) if cib else None
            names = [constraint.get(key) for key in _CONSTRAINT_ENDS] if constraint is not None else []
            return effect.values["kind"], *filter(None, names)
        if effect.kind == "constraint.removed":
            return ["delete"]
        if effect.kind.startswith("maintenance."):
            return "configure", "maintenance-mode=true" if effect.kind.endswith(".on") else "maintenance-mode=false"
        if not effect.kind.startswith(("interface.", "quorum.")):
            subject = effect.values.get("id") or next(iter(effect.resources), "") or effect.values.get("name")
            return ("configure", subject) if subject else ("configure", *effect.nodes)
    return ()


def _name_records(step: Step) -> Sequence[str]:
    for record in step.records:
        match record:
            case records.FaultRecord(fault="crash"):
                return "crash", record.node
            case records.FenceRequestRecord() if not record.client.startswith(("pacemaker-controld", "crmd")):
                return "fence", record.target
            case records.FailCountRecord(cause="cleanup"):
                return "cleanup", record.resource.partition(":")[0]
    return ["cleanup"] if any(isinstance(record, records.CleanupRecord) for record in step.records) else ()
