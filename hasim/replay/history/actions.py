"""What the user did. A click or a method call records its own verb, and `command_names` finds that of a command."""

from collections.abc import Mapping, Sequence
from typing import Any, Final, NamedTuple

from hasim.core.settings import get_settings
from hasim.replay.history.command_names import list_victims, name_command
from hasim.replay.history.record_fields import strip_instance_number
from hasim.replay.log.inputs import (
    CALL_KEY,
    SKIPPED_KEY,
    FaultAction,
    RunAction,
    SessionInput,
    WriteAction,
)
from hasim.replay.log.partitions import Sides, is_link_fault, read_sides
from hasim.replay.log.steps import Step
from hasim.replay.log.verbs import get_verb_specs
from hasim.simulator.stack import World
from hasim.simulator.tools.runtime.program_runs import ProgramRun

_KILL_VERBS: Final = ("kill", "freeze")


class HistoryAction(NamedTuple):
    """A click, a method call, a fault, or a typed command that changed something.

    Attributes
    ----------
    time : float
        Simulated seconds.
    verb : str
        A fault kind, a short word such as "kill" or "configure", a chore such as "install", or a command.
    targets : tuple of str
        The resources, nodes, programs, or options concerned. Other arguments could be passwords, and are left out.
    is_skipped : bool
        Whether the action was repeated from another session, and was not possible in this one.
    steps : range
        The positions in the session's history of the steps that carried it out.
    is_kill : bool
        Whether the action killed or froze its targets, whatever its verb.
    unmonitored : tuple of str
        The primitives that it took down while no monitor was running for them, as in maintenance mode.
    """

    time: float
    verb: str
    targets: tuple[str, ...] = ()
    is_skipped: bool = False
    steps: range = range(0)
    is_kill: bool = False
    unmonitored: tuple[str, ...] = ()

    @property
    def is_fault(self) -> bool:
        """Whether it takes something away from the cluster, such as a process, a node, a link, or a disk."""
        verb = get_verb_specs().get(self.verb)
        stops_cluster = self.verb in ("stop", "restart") and self.targets[:1] == ("cluster",)
        return self.is_kill or stops_cluster or (verb is not None and verb.is_fault)


def find_action_steps(history: Sequence[Step], start: int) -> range:
    """Return the positions of the steps of one call, or of simultaneous link faults, that begin at `start`."""
    for end in range(start + 1, len(history)):
        step = history[end]
        # The first input of a click or method call stores that call. Its later inputs store True instead.
        continues_partition = is_link_fault(history[start]) and is_link_fault(step) and not step.input.call
        continues_call = step.input.metadata.get(CALL_KEY) is True
        if not continues_partition and not continues_call:
            return range(start, end)
    return range(start, len(history))


def describe_action(before: World, history: Sequence[Step], steps: range) -> HistoryAction | None:
    """Return the action that some steps carried out, or None if they only waited, looked, or built the cluster.

    A fault, a written file, and a successful call are always actions. Any other command is an action only if it
    changed something.
    """
    step = history[steps.start]
    time = before.time / 1000
    action = step.input.action
    if step.input.is_initial or step.input.is_instant:
        return None
    skipped = read_skipped(step.input)
    if skipped:
        return _describe_skipped(skipped, time, steps)
    has_succeeded = not step.result.exit
    victims: list[str] = []
    if isinstance(action, FaultAction):
        is_single = len(steps) == 1 and not step.input.call
        verb, *targets = _name_fault(action, history[steps[-1]].world, is_single=is_single)
    elif isinstance(action, WriteAction) and has_succeeded:
        # The configuration panel saves a file only in order to load it.
        loading = describe_action(step.world, history, steps[1:]) if len(steps) > 1 else None
        if loading:
            return loading._replace(steps=steps)
        verb, targets = "edit", []
    elif not isinstance(action, RunAction):
        return None
    elif step.input.call.get("verb") in get_verb_specs() and has_succeeded:
        verb, *targets = _name_call(step.input.call)
    elif programs := [program for program in step.programs if program.has_intervened]:
        victims = list_victims(programs)
        verb, *targets = name_command(before, step, programs, victims)
    else:
        return None
    took_down_targets = bool(victims) and targets == victims
    is_kill = verb in _KILL_VERBS or took_down_targets
    unmonitored = _list_unmonitored(before, step.programs)
    return HistoryAction(time, verb, tuple(targets), steps=steps, is_kill=is_kill, unmonitored=unmonitored)


def _list_unmonitored(before: World, programs: Sequence[ProgramRun]) -> tuple[str, ...]:
    """Return the primitives that programs took down on a node whose executor was not monitoring them."""
    names = []
    for name, node in (victim for program in programs for victim in program.victims):
        executor = before.stacks[node].executor if node in before.stacks else None
        if executor is None:
            continue
        monitored = {strip_instance_number(key.partition("_monitor_")[0]) for key in executor.recurring}
        if name not in monitored:
            names.append(name)
    return tuple(names)


def _describe_skipped(skipped: Mapping[str, Any], time: float, steps: range) -> HistoryAction:
    """Convert the result of `read_skipped` to an action."""
    verb = skipped["name"]
    targets = tuple(map(str, skipped["targets"]))
    is_kill = verb in _KILL_VERBS or skipped.get("is_kill") is True
    return HistoryAction(time, verb, targets, is_skipped=True, steps=steps, is_kill=is_kill)


def read_skipped(session_input: SessionInput) -> Mapping[str, Any]:
    """Return the data of the action that a what-if run had to replace with this input, or an empty mapping."""
    skipped: Mapping[str, Any] = session_input.metadata.get(SKIPPED_KEY, {})
    match skipped:
        case {"name": str(), "targets": list(), "input": dict()}:
            return skipped
    return {}


# Each `_name_*` function returns the label of an action: a verb followed by its targets, or () if it does not apply.


def _name_fault(fault: FaultAction, after: World, *, is_single: bool) -> Sequence[str]:
    """Return the verb and targets of a fault, or of the partition that it creates together with other faults.

    An example is ``("power-off", "node1")``. `is_single` is False if the fault is part of a call or of a series.
    """
    sides = () if is_single else read_sides(after)
    if sides:
        return _name_partition(sides, after)
    where = fault.where
    if where.get("between"):
        return fault.kind, *where["between"]
    if "resource" in where:
        return fault.kind, where["resource"], where["node"]
    return fault.kind, where.get("node") or where["host"]


def _name_partition(sides: Sides, after: World) -> Sequence[str]:
    """Return the verb and targets of a partition: the isolated node, or else the sizes of the sides, as in "2 + 3"."""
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
    """Return the verb and targets of a click or a method call.

    For example, ``{"verb": "move", "target": "web", "node": "node2"}`` gives ``("move", "web", "node2")``.
    """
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
