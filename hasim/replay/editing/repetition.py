"""Repeat the actions of a session on a cluster on which they may need another node, time, or command."""

from collections import Counter
from collections.abc import Mapping, Sequence
from itertools import combinations
from typing import Any, Final, NamedTuple

from hasim.core.errors import SessionError, VerbError
from hasim.core.resource import Bundle, Clone
from hasim.i18n import translate
from hasim.replay.editing.config_editor import ConfigEditor
from hasim.replay.editing.enforcement import ChangeEnforcer, list_command_lines
from hasim.replay.editing.settings import read_setting
from hasim.replay.history.actions import HistoryAction, describe_action, find_action_steps, read_skipped
from hasim.replay.history.record_fields import strip_instance_number
from hasim.replay.log.admin_node import read_resources
from hasim.replay.log.inputs import (
    CALL_KEY,
    DEFAULTS_KEY,
    JOINED_KEY,
    PAUSE_KEY,
    SKIPPED_KEY,
    SessionInput,
    SettleAction,
    WaitAction,
    parse_input,
)
from hasim.replay.log.partitions import is_link_fault
from hasim.replay.log.steps import Step, run_step
from hasim.replay.log.verbs import get_verb_specs
from hasim.replay.replay import Replay
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.faults.kill_commands import (
    RunningPrimitive,
    build_kill_command,
    find_kill_targets,
    measure_time_to_mid_interval,
)
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status.cluster_status import compute_fingerprint
from hasim.simulator.stack.status.records import FailCountRecord
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.tools.runtime.program_runs import ProgramRun

_CLUSTER_LEVELS: Final = ("configure", "constraint", "property", "resource", "stonith")
"""The subcommands of crm and pcs that mean the same on every node."""
_NEGLIGIBLE_SECONDS: Final = 0.01
"""A kill that is this much too late is not delayed by a whole interval."""


class SkippedAction(NamedTuple):
    """An action of the original session that was not possible in the alternative, and the translated reason."""

    action: HistoryAction
    reason: str


class AlignedAction(NamedTuple):
    """An action of the original session, with the state and the number of inputs of both sessions before it."""

    action: HistoryAction
    original: World
    alternative: World
    positions: tuple[int, int]


class ActionRepeater:
    """Repeats the actions of a session in its alternative, adapted to that cluster.

    `actions`, `skipped`, `added_kills`, and `joined_sides` are those of `AlternativeBuilder`.
    """

    def __init__(self, original: Replay, enforcer: ChangeEnforcer) -> None:
        self.original = original
        self.alternative = enforcer.alternative
        self.actions: list[AlignedAction] = []
        self.skipped: list[SkippedAction] = []
        self.added_kills: list[tuple[str, str]] = []
        self.joined_sides: list[str] = []
        self._enforcer = enforcer
        self._lang = original.lang
        self._removed_nodes = original.nodes[len(self.alternative.nodes) :]
        self._stand_ins: dict[tuple[str, str], set[str]] = {}
        """For a primitive that was killed on a removed node, the nodes on which those kills have hit it instead."""

    def repeat(self, index: int, before: World, steps: Sequence[Step], action: HistoryAction | None) -> None:
        """Repeat the steps of one action. If that is not possible, let their time pass instead.

        `index` is the position of the steps in the original, and `before` is its world before them. `action` is None if
        they only waited, looked, or built the cluster.
        """
        session = self.alternative
        first = steps[0]
        inputs = [step.input.to_json() for step in steps]
        skipped = read_skipped(first.input)
        if skipped:  # An earlier what-if run had to skip the action, but it may be possible in this cluster.
            inputs = [skipped["input"], *skipped.get("more", ())]
        if action:
            if _is_resource_kill(before, action):
                self._align_with_monitor(before, action.targets[0])
            positions = index, len(session.history)
            self.actions.append(AlignedAction(action, before, session.world, positions))

        start = len(session.history)
        try:
            if not self._repeat_cleanup(steps):
                self._repeat_inputs(inputs, before, steps, action)
            self._note_stand_ins(steps, session.history[start:])
            if not action and not first.input.is_initial and not first.input.is_instant:
                self.added_kills += _list_victims(session.history[start:])
        except SessionError as error:
            # Undo the partial attempt, and record a wait that remembers the action.
            session.replay.seek(start)
            duration_ms = steps[-1].world.time - before.time
            if action:
                duration_ms += self._measure_settling(index + len(steps))
            placeholder: dict[str, Any] = {"wait": duration_ms / 1000, **first.input.metadata}
            if action:
                placeholder[SKIPPED_KEY] = _serialize_skipped(action, inputs)
                self.skipped.append(SkippedAction(action, str(error)))
            session.apply(placeholder)

    def _note_stand_ins(self, steps: Sequence[Step], repeated: Sequence[Step]) -> None:
        """Remember where the kills of some original steps have hit, if their own node has been removed."""
        for name, node in _list_victims(steps):
            if node in self._removed_nodes:
                hosts = {host for victim, host in _list_victims(repeated) if victim == name}
                self._stand_ins.setdefault((name, node), set()).update(hosts)

    def _repeat_cleanup(self, steps: Sequence[Step]) -> bool:
        """Let the cleanup of a removed node follow its kills to other nodes. Return False for any other steps."""
        if not self._stand_ins:
            return False
        counts = (record for step in steps for record in step.records if isinstance(record, FailCountRecord))
        cleaned = {(strip_instance_number(each.resource), each.node) for each in counts if each.cause == "cleanup"}
        words = {word for step in steps for program in step.programs for word in (program.node, *program.arguments)}
        named = {word.rpartition("=")[2] for word in words}
        # A cleanup of all nodes needs no help.
        if not cleaned or not all(node in self._removed_nodes and node in named for _, node in cleaned):
            return False
        targets = sorted({(name, host) for name, node in cleaned for host in self._stand_ins.get((name, node), ())})
        metadata = {key: value for key, value in steps[0].input.metadata.items() if key != CALL_KEY}
        for name, host in targets:
            ConfigEditor(self.alternative, metadata).perform({"verb": "cleanup", "target": name, "node": host})
        return bool(targets)

    def _measure_settling(self, start: int) -> int:
        """Return the milliseconds for which the original waited for the cluster, from an input until the next action.

        The alternative has nothing to wait for after a skipped action. Without this time, an outage that made the
        action impossible would end sooner, and look like a gain.
        """
        history = self.original.history
        total_ms = 0
        while start < len(history):
            before, step = history[start - 1].world, history[start]
            positions = find_action_steps(history, start)
            if describe_action(before, history, positions):
                break
            if _is_full_settle(step):  # `_repeat_settle` repeats the pause that follows the reaction.
                total_ms += _find_reaction_end(before, step) - before.time
            elif isinstance(step.input.action, SettleAction):
                total_ms += step.world.time - before.time
            start = positions.stop
        return total_ms

    def _repeat_inputs(
        self, inputs: list[dict[str, Any]], before: World, steps: Sequence[Step], action: HistoryAction | None
    ) -> None:
        """Apply the inputs of one action, adapted to the alternative. Raises SessionError if that is not possible.

        `steps` are the original's steps for the action, and `before` is its world before them.
        """
        if self._repeat_call(inputs[0], steps):
            return
        has_other_nodes = self.alternative.nodes != self.original.nodes
        has_changes = self._enforcer.commands or has_other_nodes
        if has_changes and _is_full_settle(steps[0]):
            self._repeat_settle(before, steps[0])
        elif is_link_fault(steps[0]) and has_other_nodes:
            self._repeat_partition(steps)
        elif action and _is_resource_kill(before, action):
            self._repeat_kill(inputs[0], steps[0], action)
        else:
            # A command that failed in the original may fail here, too.
            has_succeeded = action is not None and not steps[0].result.exit
            for data in inputs:
                self._repeat_input(data, before, must_succeed=has_succeeded)

    def _repeat_settle(self, before: World, step: Step) -> None:
        """Let the cluster react, and then pause for as long as the original did after its own reaction.

        The original went on to wait for every monitor. Doing that again would make the user seem to hesitate for as
        long as the slowest monitor takes, even if that is one of a fence device.
        """
        session = self.alternative
        quick_settle = SessionInput(SettleAction(is_quick=True), step.input.metadata)
        pause_ms = step.world.time - _find_reaction_end(before, step)

        start = session.world
        reaction = session.apply(quick_settle.to_json())
        remaining_ms = _find_last_event(start, reaction) + pause_ms - session.world.time
        if remaining_ms > 0:
            session.apply({"wait": remaining_ms / 1000, PAUSE_KEY: True, JOINED_KEY: True})

    def _align_with_monitor(self, before: World, resource: str) -> None:
        """Move a kill to the point of its monitor's interval that it has in the original, whose world is `before`.

        It is then detected equally fast in both sessions. Once a change has made them differ, the user's pauses count.
        """
        session = self.alternative
        world = session.world
        is_shifted, self._enforcer.is_shifted = self._enforcer.is_shifted, False
        is_same = compute_fingerprint(world) == compute_fingerprint(before) and is_only_monitoring(Simulation(world))
        if not is_shifted and not is_same:
            return
        if read_setting(before, "monitor_interval", resource) != read_setting(world, "monitor_interval", resource):
            return
        original_victim = _find_victim(before, resource)
        victim = _find_victim(world, resource)
        if original_victim is None or victim is None:
            return
        # The middle of the interval must be as many seconds away as it is in the original.
        original_offset = measure_time_to_mid_interval(before, original_victim)
        offset = measure_time_to_mid_interval(world, victim)
        later = measure_time_to_mid_interval(world, victim, after=original_offset)
        earlier = measure_time_to_mid_interval(before, original_victim, after=offset)
        last = session.history[-1] if session.history else None
        if earlier < later and last and _can_shorten(last, earlier):
            data = last.input.to_json()
            session.replay.seek(len(session.history) - 1)
            session.apply({**data, "wait": round(data["wait"] - earlier, 3)})
        elif later and (is_shifted or earlier > _NEGLIGIBLE_SECONDS):
            session.apply({"wait": later, PAUSE_KEY: True, JOINED_KEY: True})

    def _repeat_call(self, data: dict[str, Any], steps: Sequence[Step]) -> bool:
        """Repeat the click or method call that recorded an input. Return False if there is none to repeat.

        `data` is the first input of the original `steps`. Its call looks like ``{"verb": "kill", "target": "httpd"}``.
        """
        session = self.alternative
        if CALL_KEY not in data:
            return False
        recorded = parse_input(data, [*steps[0].world.machines, data.get("at", "")])
        call = dict(recorded.call)
        verb = call.get("verb", "")
        spec = get_verb_specs().get(verb)
        is_repeatable = verb == "pause" or (spec is not None and spec.is_repeatable)
        if not is_repeatable or steps[0].result.exit:
            return False

        # Adapt the node and the settings of the call to this cluster.
        if verb in ("kill", "pause"):
            self._follow_resource(call)
        else:
            self._check_not_removed([call["target"], call.get("node")])
        is_fencing_replaced = False
        if "settings" in call:
            call["settings"] = self._enforcer.replace_settings(call, steps)
            is_fencing_replaced = call["settings"].get("fencing") != recorded.call["settings"].get("fencing")

        # The editor writes these two keys anew.
        metadata = {key: value for key, value in recorded.metadata.items() if key not in (CALL_KEY, DEFAULTS_KEY)}
        editor = ConfigEditor(session, metadata, places_device_last=is_fencing_replaced)
        start = len(session.history)
        if verb == "pause":
            editor.pause(call)
        else:
            editor.perform(call)
        has_replaced_settings = call.get("settings") != recorded.call.get("settings")
        if has_replaced_settings:  # Report these commands among those that made the changes.
            self._enforcer.commands += list_command_lines(session.history[start:])
        return True

    def _check_not_removed(self, names: Sequence[str | None]) -> None:
        """Raise VerbError if one of the names is a node that only the original has."""
        for node in self._removed_nodes:
            if node in names:
                raise VerbError(translate("what_if.no_node", self._lang, node=node))

    def _follow_resource(self, call: dict[str, Any]) -> None:
        """Change the node of a kill to the one that runs the resource in the alternative, unless it is a clone."""
        resource = read_resources(self.alternative.world).get(call["target"])
        if resource is None or isinstance(resource.top, Clone | Bundle) or not call.get("node"):
            return
        nodes = [target.node for target in find_kill_targets(self.alternative.world, resource)]
        if nodes and call["node"] not in nodes:
            call["node"] = nodes[0]

    def _repeat_kill(self, data: Mapping[str, Any], step: Step, action: HistoryAction) -> None:
        """Kill the same resources wherever they now run, with the user's own command if it has that effect there.

        `data` is the original input, such as ``{"at": "node1", "run": "pkill httpd"}``.
        """
        world = self.alternative.world
        known = read_resources(world)
        targets: list[RunningPrimitive] = []
        for name in action.targets:
            if name in known:
                targets += find_kill_targets(world, known[name])
        if not targets:
            raise VerbError(translate("session.not_running", self._lang, resource=action.targets[0]))
        hosts = [target.node for target in targets]
        host = data["at"] if data.get("at") in hosts else hosts[0]
        if self._try_own_command(data, action, host):
            return
        if action.verb == "freeze":  # The fallback below can only kill.
            raise VerbError(translate("what_if.no_effect", self._lang))

        # Fall back on a generated command. The user's own may have a process ID that is not valid here.
        commands = [build_kill_command(world, target) for target in targets if target.node == host]
        nodes, lines = zip(*commands, strict=True)
        # Keep the pauses of the user's command, so that the same time passes.
        pauses = [program.format_line() for program in step.programs if program.name == "sleep"]
        self.alternative.apply({**data, "at": nodes[0], "run": "; ".join([*lines, *pauses])})

    def _try_own_command(self, data: Mapping[str, Any], action: HistoryAction, host: str) -> bool:
        """Run the user's command on its own node or on `host`. Keep it and return True if it has the same effect.

        `data` is the original input, whose node is under "at". `host` runs the resource in the alternative.
        """
        session = self.alternative
        before = session.world
        for node in dict.fromkeys([data.get("at"), host]):
            if node not in before.machines:
                continue
            step = session.apply({**data, "at": node})
            repeated = describe_action(before, history=[step], steps=range(1))
            has_same_effect = repeated and (repeated.verb, repeated.targets) == (action.verb, action.targets)
            if has_same_effect and any(program.node == host for program in step.programs):
                return True
            session.replay.seek(len(session.history) - 1)  # Undo the attempt.
        return False

    def _repeat_input(self, data: dict[str, Any], before: World, *, must_succeed: bool) -> None:
        """Apply an input again. Raises VerbError if its node is missing, or if it must succeed but fails.

        `data` is a line of a session file, such as ``{"at": "node1", "run": "crm resource stop web"}``.
        """
        if DEFAULTS_KEY in data:
            # The defaults that the input keeps for later resources must reflect the changes, too.
            changed = self._enforcer.defaults
            defaults = {name: changed.get(name, value) for name, value in data[DEFAULTS_KEY].items()}
            data = {**data, DEFAULTS_KEY: defaults}
        session = self.alternative
        # A cluster-wide command can run on another node if Pacemaker is down on its own.
        node = data["at"] if "run" in data else None
        has_lost_node = node and find_viewpoint(before, node) and not find_viewpoint(session.world, node)
        viewpoint = find_viewpoint(session.world) if has_lost_node else None
        if viewpoint and _means_same_everywhere(session.fork().run(viewpoint.node, data["run"]).programs):
            data = {**data, "at": viewpoint.node}
        self._check_not_removed([data.get("at"), data.get("node"), *data.get("between", ())])
        result = session.apply(data).result
        if must_succeed and result.exit:
            output = result.stderr or result.stdout or str(result)
            raise VerbError(output.strip().splitlines()[-1])

    def _repeat_partition(self, steps: Sequence[Step]) -> None:
        """Repeat the link faults between the remaining nodes, and give the added nodes a side."""
        original = steps[-1].world
        faults = [step.input.to_json() for step in steps]
        possible = [fault for fault in faults if set(fault["between"]).isdisjoint(self._removed_nodes)]
        if not possible:
            self._check_not_removed(faults[0]["between"])  # This raises, so the action is reported as skipped.
        for fault in possible:
            self._repeat_input(fault, original, must_succeed=False)
        for link_number in range(len(original.network.links)):
            self._connect_added_nodes(original, link_number)

    def _connect_added_nodes(self, original: World, link_number: int) -> None:
        """Cut or heal the added nodes' connections on one link, so that they join the largest partition."""
        session = self.alternative
        original_cuts = original.network.links[link_number].cuts
        cut_counts = Counter(node for pair in original_cuts for node in pair)
        # Each added node gets the same cuts as this one, which has the fewest.
        best_connected = min(reversed(original.nodes), key=lambda node: cut_counts[node])
        if original_cuts and self._enforcer.added_nodes and best_connected not in self.joined_sides:
            self.joined_sides.append(best_connected)
        for other, node in combinations(session.nodes, 2):
            if node not in self._enforcer.added_nodes:
                continue
            must_be_cut = frozenset((other, best_connected)) in original_cuts
            is_cut = frozenset((other, node)) in session.world.network.links[link_number].cuts
            if must_be_cut == is_cut:
                continue
            kind = "cut" if must_be_cut else "heal"
            fault: dict[str, Any] = {"fault": kind, "between": [other, node], JOINED_KEY: True}
            if link_number:
                fault["link"] = link_number
            session.apply(fault)


def _list_victims(steps: Sequence[Step]) -> list[tuple[str, str]]:
    """Return the primitives that the commands of some steps took down, each with its node."""
    return [victim for step in steps for program in step.programs for victim in program.victims]


def _serialize_skipped(action: HistoryAction, inputs: list[dict[str, Any]]) -> dict[str, Any]:
    """Return the JSON data from which a skipped action can be shown and tried again; see `read_skipped`."""
    return {
        "name": action.verb,
        "targets": list(action.targets),
        "is_kill": action.is_kill,
        "input": inputs[0],
        "more": inputs[1:],
    }


def _means_same_everywhere(programs: Sequence[ProgramRun]) -> bool:
    """Return whether a command line changes only what is the same on every node, such as a resource or a named node."""
    changes = [program.resolved for program in programs if program.has_intervened or program.is_cluster_wide]
    for path, operands, _ in changes:
        level = path[1] if path[0] in ("crm", "pcs") and path[1:] else ""
        if level not in _CLUSTER_LEVELS and not (level == "node" and operands):
            return False
    return bool(changes)


def _can_shorten(step: Step, seconds: float) -> bool:
    """Return whether a step is a pause that hasim has added, and in whose last seconds nothing happened."""
    action = step.input.action
    if not step.input.is_pause or not isinstance(action, WaitAction) or action.seconds < seconds:
        return False
    return all(record.time < step.world.time - 1000 * seconds for record in step.records)


def _is_full_settle(step: Step) -> bool:
    """Return whether a step after the initial cluster has waited until every monitor had run."""
    return step.input.action == SettleAction() and step.settled and not step.input.is_initial


def _find_last_event(before: World, step: Step) -> int:
    """Return the milliseconds at which a step recorded its last event or, if it has none, at which it began."""
    return step.records[-1].time if step.records else before.time


def _find_reaction_end(before: World, step: Step) -> int:
    """Return the milliseconds at which the cluster had reacted, in a step that went on to wait for every monitor."""
    if not step.records:
        return before.time
    quick_settle = SessionInput(SettleAction(is_quick=True), step.input.metadata)
    return _find_last_event(before, run_step(before, quick_settle))


def _is_resource_kill(before: World, action: HistoryAction) -> bool:
    """Return whether an action killed or froze resources, as opposed to a daemon of the cluster."""
    if not action.is_kill or not action.targets:
        return False
    return set(action.targets) <= read_resources(before).keys()


def _find_victim(world: World, name: str) -> RunningPrimitive | None:
    """Return the first primitive that killing a resource would hit, or None if it does not run."""
    resource = read_resources(world).get(name)
    return next(find_kill_targets(world, resource), None) if resource else None
