"""What the user did.

A click or a method call says so itself. A typed command gets a verb if its program and its effect agree on one, and is
otherwise named by its program and subcommand.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any, Final, NamedTuple

from hasim.core.settings import get_settings
from hasim.replay.history.effects import Effect, list_effects
from hasim.replay.history.state_sampling import ProgramRun, StateSampler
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
from hasim.simulator.stack import World
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.tools.subcommands import format_command_name

_CALL_VERBS: Final = frozenset({
    "kill", "cleanup", "move", "unmove", "standby", "online",
    "create", "configure", "group", "location", "colocation", "order", "delete", "delete-constraint",
    "kill_corosync", "freeze_sbd", "freeze", "resume", "reboot", "confirm-fenced",
})  # fmt: skip
_EFFECT_VERBS: Final = {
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
}
"""The verb for each change of the CIB. Of several effects, the first in this table names the command."""
_COMMAND_VERBS: Final = {
    "halt": "power-off",
    "poweroff": "power-off",
    "systemctl halt": "power-off",
    "systemctl poweroff": "power-off",
    "systemctl reboot": "reboot",
    "crm node clearstate": "confirm-fenced",
    "pcs stonith confirm": "confirm-fenced",
    "stonith_admin --confirm": "confirm-fenced",
    "stonith_admin -C": "confirm-fenced",
    "crm resource cleanup": "cleanup",
    "pcs resource cleanup": "cleanup",
    "crm resource refresh": "refresh",
    "pcs resource refresh": "refresh",
    "pcs resource move": "move",
}
"""The commands that always mean the same. None takes a password."""
_SIGNAL_COMMANDS: Final = frozenset({"kill", "killall", "pkill", "systemctl kill"})
_KILL_COMMANDS: Final = _SIGNAL_COMMANDS | {"rm", "ip address", "ip addr", "ip a"}
"""The commands that are called a kill if they take down a resource."""
_EDITORS: Final = frozenset({"cat", "echo", "nano", "printf", "sudoedit", "tee", "vi", "vim"})
_CLUSTER_TOOLS: Final = frozenset({
    "attrd_updater", "cibadmin", "crm", "crm_attribute", "crm_failcount", "crm_master", "crm_node", "crm_resource",
    "crm_shadow", "crm_standby", "crm_ticket", "pcs", "stonith_admin",
})  # fmt: skip
"""The programs whose effect is not limited to the node on which they run."""
_MACHINE_EFFECTS: Final = ("interface", "killed", "machine", "packages", "quorum", "service", "software")
_MAX_COMMAND_CHARACTERS: Final = 20
"""The length above which a label omits the second word of a subcommand."""
_CONSTRAINT_ENDS: Final = ("rsc", "with-rsc", "first", "then", "node")


class HistoryAction(NamedTuple):
    """A click, a method call, a fault, or a typed command that changed something.

    Attributes
    ----------
    time : float
        Simulated seconds.
    verb : str
        A fault kind, a short word such as "kill" or "configure", or a command such as "systemctl disable".
    targets : tuple of str
        The resources, nodes, programs, or options concerned. Other arguments could be passwords, and are left out.
    is_skipped : bool
        Whether the action was repeated from another session, and was not possible in this one.
    steps : range
        The positions in the session's history of the steps that carried it out.
    is_kill : bool
        Whether the action killed or froze its targets, whatever its verb.
    """

    time: float
    verb: str
    targets: tuple[str, ...] = ()
    is_skipped: bool = False
    steps: range = range(0)
    is_kill: bool = False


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
        are_link_faults = is_link_fault(history[start]) and is_link_fault(history[end])
        is_same_partition = are_link_faults and not history[end].input.call
        if not is_same_partition and history[end].input.metadata.get(CALL_KEY) is not True:
            return range(start, end)
    return range(start, len(history))


def describe_action(
    before: World, history: Sequence[Step], steps: range, sampler: StateSampler
) -> HistoryAction | None:
    """Return the action that some steps carried out, or None if they only waited, looked, or built the cluster.

    A fault, a written file, and a successful call name themselves. Any other command is an action only if it changed
    something.
    """
    step, time = history[steps.start], before.time / 1000
    action = step.input.action
    if step.input.is_initial or step.input.is_instant:
        return None
    if skipped := read_skipped(step.input):
        names = tuple(map(str, skipped["targets"]))
        is_kill = skipped["name"] in ("kill", "freeze") or skipped.get("is_kill") is True
        return HistoryAction(time, skipped["name"], names, is_skipped=True, steps=steps, is_kill=is_kill)
    has_succeeded = not step.result.exit
    victims: list[str] = []
    if isinstance(action, FaultAction):
        is_single = len(steps) == 1 and not step.input.call
        verb, *targets = _name_fault(action, history[steps[-1]].world, is_single=is_single)
    elif isinstance(action, WriteAction) and has_succeeded:
        # The configuration panel saves a file only in order to load it.
        if len(steps) > 1 and (loading := describe_action(step.world, history, steps[1:], sampler)):
            return loading._replace(steps=steps)
        verb, targets = "edit", []
    elif not isinstance(action, RunAction):
        return None
    elif step.input.call.get("verb") in _CALL_VERBS and has_succeeded:
        verb, *targets = _name_call(step.input.call)
    else:
        _, has_intervened = sampler.sample_step(before, step)
        if not has_intervened:
            return None
        victims = _list_victims(before, step, sampler)
        verb, *targets = _name_command(before, step, victims, sampler)
    is_kill = verb in ("kill", "freeze") or (bool(victims) and targets == victims)
    return HistoryAction(time, verb, tuple(targets), steps=steps, is_kill=is_kill)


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


def _list_victims(before: World, step: Step, sampler: StateSampler) -> list[str]:
    """Return up to three resources that a command took down without the cluster's knowledge."""
    start = sampler.sample_start(before, step)
    samples, _ = sampler.sample_step(before, step)
    # Killing a volume also takes down its file system, and the order does not tell which one was meant.
    gone = [(name, node) for name, node in start.roles if (name, node) not in samples[0].roles]
    names = [name for name, node in gone if step.world.machines[node].on]
    if not names:  # The kill may have followed a pause.
        (effects,) = list_effects(before, [step])
        names = [effect.resources[0] for effect in effects if effect.kind == "killed.resource"]
    # A fence device has no process, and disappears only together with Pacemaker.
    return [name for name in dict.fromkeys(names) if name not in start.catalog.fence_devices][:3]


# Each of the following functions returns a verb, followed by its targets.


def _name_fault(fault: FaultAction, after: World, *, is_single: bool) -> Sequence[str]:
    """Name a partition by the node that it isolates, or else by the sizes of its sides, which fit on an axis."""
    sides = () if is_single else read_sides(after)
    if not sides:  # It is a single fault, or the links form no clear partition.
        where = fault.where
        if where.get("between"):
            return fault.kind, *where["between"]
        if "resource" in where:
            return fault.kind, where["resource"], where["node"]
        return fault.kind, where.get("node") or where["host"]
    if len(sides) == 1:  # The network is intact again.
        return ["heal-all"]
    smallest = min(sides, key=len)
    if len(after.nodes) == 2:  # Neither node is more isolated than the other.
        return "partition", *after.nodes
    if len(sides) == 2 and len(smallest) == 1:
        return "partition", *smallest
    sizes = sorted(len(side) for side in sides)
    return "partition", " + ".join(map(str, sizes))


def _name_call(call: Mapping[str, Any]) -> Sequence[str]:
    """Name a click or a method call by its own verb and arguments."""
    verb, target = call["verb"], call["target"]
    if verb == "kill" and target:
        return verb, target
    if verb == "kill_corosync" and target:
        return "kill", "corosync", target
    if verb == "freeze_sbd" and target:
        return "freeze", "sbd", target
    if verb == "configure" and target is None:
        # Settings without a resource are named by the Pacemaker option of the first one.
        options = [setting.option for name, setting in get_settings().items() if name in call["settings"]]
        return verb, *options[:1]
    names = [name for name in (target, call.get("node"), call.get("other")) if isinstance(name, str)]
    if call.get("force"):
        return "force-move", *names
    return verb, *names


def _name_command(before: World, step: Step, victims: Sequence[str], sampler: StateSampler) -> Sequence[str]:
    """Name a typed line by a kill, by its effect on the cluster, or else by the last program that changed something."""
    programs = [program for program in sampler.list_programs(before, step) if program.has_intervened]
    commands = [format_command_name(program.name, program.arguments, before.dialect) for program in programs]
    resources = sampler.sample_start(before, step).catalog.members
    if _SIGNAL_COMMANDS.intersection(commands) and (named := _name_signal(before, step, victims, resources)):
        return named
    if victims and _KILL_COMMANDS.intersection(commands):
        return "kill", *victims
    if named := _name_node_loss(step):
        return named
    if all(command in _EDITORS for command in commands):  # The shell itself only writes files.
        return "edit", *victims
    program, command = programs[-1], commands[-1]
    (effects,) = list_effects(before, [step])
    if command in _COMMAND_VERBS:
        return _COMMAND_VERBS[command], *_list_operands(program, [*resources, *before.machines])
    if named := _name_cluster_control(command, effects):
        return named
    if any(each.name in _CLUSTER_TOOLS for each in programs):
        named = _name_effects(effects) or _name_configuration(effects, before, step.world) or _name_cleanup(step)
        if named:
            return named
    return _name_program(program, command, victims)


def _name_program(program: ProgramRun, command: str, victims: Sequence[str]) -> Sequence[str]:
    """Name a command by its program and subcommand, and by what it took down or else where it ran."""
    if len(command) > _MAX_COMMAND_CHARACTERS:
        command = " ".join(command.split()[:2])
    if victims or program.name in _CLUSTER_TOOLS:
        return command, *victims
    return command, program.node


def _list_operands(program: ProgramRun, names: Collection[str]) -> list[str]:
    """Return the `names` that a cluster tool was given, or the node of any other program."""
    if program.name not in _CLUSTER_TOOLS:
        return [program.node]
    values = [argument.removeprefix("node=") for argument in program.arguments]
    return [value for value in values if value in names]


def _name_signal(before: World, step: Step, victims: Sequence[str], resources: Collection[str]) -> Sequence[str]:
    """Name a signal by its process, unless it killed resources, which are better known by their own names."""
    signal = _find_signal(before, step)
    if signal is None or (victims and signal.verb == "kill" and not signal.is_cluster_daemon):
        return ()
    if signal.process in resources:
        return signal.verb, signal.process
    return signal.verb, signal.process, signal.node


class _Signal(NamedTuple):
    verb: str
    process: str
    node: str
    is_cluster_daemon: bool = False


def _find_signal(before: World, step: Step) -> _Signal | None:
    """Return the signal with which a daemon was killed, or a process was frozen or resumed."""
    for record in step.records:
        if isinstance(record, records.KillRecord):
            return _Signal("kill", record.process, record.node, is_cluster_daemon=record.pid is None)
    for node, machine in before.machines.items():
        for pid, old in machine.processes.by_pid.items():
            new = step.world.machines[node].processes.by_pid.get(pid, old)
            if new.stopped != old.stopped:
                return _Signal("freeze" if new.stopped else "resume", new.name, node)
    return None


def _name_cluster_control(command: str, effects: Sequence[Effect]) -> Sequence[str]:
    """Name a command that was meant to start, stop, or restart the cluster software, and did so."""
    verb = command.split()[-1]
    kinds = ("software.started", "software.stopped", "software.restarted")
    nodes = [effect.nodes[0] for effect in effects if effect.kind in kinds]
    if not nodes or verb not in ("start", "stop", "restart"):
        return ()
    if len(nodes) > 1:
        return verb, "cluster"
    return verb, "cluster", nodes[0]


def _name_effects(effects: Sequence[Effect]) -> Sequence[str]:
    """Name the first effect that `_EFFECT_VERBS` lists.

    Its targets are up to two resources. Nodes are named where they matter, or if there is no other target.
    """
    for kind, verb in _EFFECT_VERBS.items():
        matching = [effect for effect in effects if effect.kind == kind]
        if not matching:
            continue
        effect = matching[0]
        if verb == "move" and any(each.kind == "ban" and each.resources == effect.resources for each in effects):
            return "force-move", *effect.resources, *effect.nodes
        if verb in ("move", "ban"):
            return verb, *effect.resources, *effect.nodes
        return verb, *(effect.resources[:2] or effect.nodes)
    return ()


def _name_configuration(effects: Sequence[Effect], before: World, after: World) -> Sequence[str]:
    """Name a new constraint, which may have replaced another, or else the first change of the configuration."""
    for effect in effects:
        if effect.kind == "constraint.added":
            return effect.values["kind"], *_list_constraint_ends(after, effect.values["id"])
    for effect in effects:
        if effect.kind == "constraint.removed":
            return "delete-constraint", *_list_constraint_ends(before, effect.values["id"])
        if effect.kind == "maintenance.on":
            return ["maintenance-on"]
        if effect.kind == "maintenance.off":
            return ["maintenance-off"]
        if effect.kind.partition(".")[0] not in _MACHINE_EFFECTS:
            resource = next(iter(effect.resources), "")
            if subject := effect.values.get("id") or resource or effect.values.get("name"):
                return "configure", subject
            return "configure", *effect.nodes
    return ()


def _name_node_loss(step: Step) -> Sequence[str]:
    """Name a crash or a manual fencing, which only the records of a step show."""
    for record in step.records:
        match record:
            case records.FaultRecord(fault="crash"):
                return "crash", record.node
            case records.FenceRequestRecord() if not record.client.startswith(("pacemaker-controld", "crmd")):
                return "fence", record.target
            case records.AttributeRecord(name="terminate", value="true"):  # crmsh has the scheduler fence the node.
                return "fence", record.node
    return ()


def _name_cleanup(step: Step) -> Sequence[str]:
    """Name a cleanup with a low-level tool, or in an interactive crm shell."""
    for record in step.records:
        if isinstance(record, records.FailCountRecord) and record.cause == "cleanup":
            return "cleanup", record.resource.partition(":")[0]
    if any(isinstance(record, records.CleanupRecord) for record in step.records):
        return ["cleanup"]
    return ()
