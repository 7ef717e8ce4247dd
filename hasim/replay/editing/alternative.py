"""Repeat what the user did in a session on a cluster with other settings."""

from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import combinations, count
from math import inf
from typing import Any, Final, Generic, NamedTuple

from hasim.core.cib import Cib
from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.core.errors import SessionError, UnknownNameError, VerbError, check_name
from hasim.core.resource import Bundle, Clone
from hasim.core.settings import SettingSpec, check_setting_name, get_settings
from hasim.i18n import translate
from hasim.replay.editing.config_editor import ConfigEditor
from hasim.replay.editing.settings import SWITCH_AGENT, read_setting
from hasim.replay.history.actions import HistoryAction, describe_action, find_action_steps, read_skipped
from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.log.admin_node import read_resources
from hasim.replay.log.inputs import (
    CALL_KEY,
    DEFAULTS_KEY,
    INITIAL_KEY,
    INSTANT_KEY,
    JOINED_KEY,
    PAUSE_KEY,
    SKIPPED_KEY,
    RunAction,
    SessionInput,
    SettleAction,
    WriteAction,
    parse_input,
    repair_surrogates,
)
from hasim.replay.log.partitions import is_link_fault
from hasim.replay.log.steps import SETUP_KEY, Step, count_initial, run_step
from hasim.replay.log.verbs import get_verb_specs
from hasim.replay.replay import Replay
from hasim.replay.scenarios.header_validation import MAX_NODES
from hasim.replay.serialization import ReplayT
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.faults.kill_commands import (
    RunningPrimitive,
    build_kill_command,
    find_kill_targets,
    measure_time_to_mid_interval,
)
from hasim.simulator.stack.settle import SETTLE_TIMEOUT_MS, is_busy, is_only_monitoring
from hasim.simulator.stack.status.records import OperationResultRecord
from hasim.simulator.stack.status.service_availability import IGNORED_DIRECTORIES
from hasim.simulator.stack.status.viewpoint import find_viewpoint

NODE_COUNT: Final = SettingSpec("node_count", "property", "nodelist", "nodes", 1, MAX_NODES, typical=(2, 3, 4, 5))
"""The setting that only an alternative has, because a session cannot gain machines."""
COMMAND: Final = "command"
"""The name of the change whose value is a shell line, which runs as early as it succeeds, and again if it is undone."""
_CLUSTER_COMMAND: Final = re.compile(r"\s*(crm|pcs) (configure|resource|constraint|property|stonith|node \w+ \w)")
"""The commands that mean the same on every node."""
_SERVICE_START: Final = re.compile(r"\s*systemctl (re)?start ")


class SettingChange(NamedTuple):
    """A new value of a setting for one resource, or for all if `resource` is None."""

    name: str
    value: Any
    resource: str | None = None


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


def get_alternative_settings() -> dict[str, SettingSpec]:
    """Return the settings that an alternative can change, by name."""
    return {**get_settings(), NODE_COUNT.name: NODE_COUNT}


def choose_nodes(nodes: Sequence[str], total: int) -> list[str]:
    """Return the first `total` nodes, adding new names if there are fewer.

    >>> choose_nodes(["web1", "web2"], 3), choose_nodes(["ash", "elm"], 3)
    (['web1', 'web2', 'web3'], ['ash', 'elm', 'node3'])
    """
    last = nodes[-1]
    prefix = last.rstrip("0123456789") if last[-1].isdigit() else "node"
    names = list(nodes[:total])
    numbers = count(len(nodes) + 1)
    while len(names) < total:
        name = f"{prefix}{next(numbers)}"
        if name not in names:
            names.append(name)
    return names


def list_possible_values(session: Replay, name: str) -> list[Any]:
    """Return the typical values of a setting that can apply to a session, without simulating anything."""
    values = get_alternative_settings()[name].typical or (None, *session.nodes)
    if name == NODE_COUNT.name:
        return [total for total in values if not _find_node_count_obstacle(session, total)]
    return list(values)


def _find_node_count_obstacle(session: Replay, total: int) -> str:
    """Return the translated reason why a session cannot start with this many nodes, or "" if it can."""
    if total == len(session.nodes):
        return ""
    if session.replay.scenario == "bare":
        return translate("what_if.nodes_by_hand", session.lang)
    header = session.replay.header
    # These settings of the header are written for particular machines.
    names_machines = any(header.get(key) for key in ("cib", "remotes", "addresses", "power_switch", "domains"))
    # An added node would lack whatever was installed on each of the others.
    setup_actions = [step.input.action for step in session.replay.setup_steps]
    prepared_nodes = {action.node for action in setup_actions if isinstance(action, RunAction | WriteAction)}
    setup_text = f"{header.get('configure', '')} {json.dumps(header.get(SETUP_KEY))}"
    setup_words = set(re.findall(r"[\w.-]+", setup_text))
    names_removed_node = not setup_words.isdisjoint(session.nodes[total:])
    if names_machines or len(prepared_nodes) > 1 or names_removed_node:
        return translate("what_if.nodes_fixed", session.lang)
    return ""


def list_actual_values(session: Replay, name: str, resource: str | None = None) -> list[Any]:
    """Return the distinct values that a setting has had in a session, oldest first."""
    if name == NODE_COUNT.name:
        return [len(session.nodes)]
    history = session.history
    # worlds[index] is the world before history[index].
    worlds = [session.replay.initial_world, *(step.world for step in history)]
    values: list[Any] = []
    last_configuration = None
    for index in range(count_initial(history), len(worlds)):
        if index < len(history) and history[index].input.is_instant:
            continue  # An earlier alternative is about to change this configuration.
        viewpoint = find_viewpoint(worlds[index])
        if viewpoint and viewpoint.cib.configuration is not last_configuration:
            last_configuration = viewpoint.cib.configuration
            values += read_setting(worlds[index], name, resource).values()
    return list(dict.fromkeys(values))


class AlternativeBuilder(Generic[ReplayT]):
    """Build the alternative one input at a time, so that a caller can show progress, cancel, and continue.

    Parameters
    ----------
    original : Session
        The session to repeat. It is not changed.
    changes : sequence of SettingChange
        The settings that are in force from the start, or from the creation of their resource, even if a later
        command changes them. One of them can be a `COMMAND`.
    logs : bool, default True
        Whether the machines write logs. Without them, the alternative is built faster, but must only be plotted.

    Attributes
    ----------
    alternative : Session
        The inputs repeated so far.
    commands : list of str
        The commands that made the changes.
    actions : list of AlignedAction
        The user's actions. Simultaneous cuts and repairs count as one.
    skipped : list of SkippedAction
        The actions that were not possible.
    overrides : dict of SettingChange to str
        The first command of the user that would have overridden each change.
    added_nodes : list of str
        The nodes that only the alternative has.
    joined_sides : list of str
        The original nodes whose side the added ones took when a link was cut.

    Raises
    ------
    SessionError
        If a change is invalid or cannot be applied to this cluster.
    """

    def __init__(self, original: ReplayT, changes: Sequence[SettingChange], *, logs: bool = True) -> None:
        self.original = original
        self._lang = original.lang
        # Choose the nodes first, because the value of another change can name one.
        nodes = list(original.nodes)
        for change in changes:
            self._check_names(change)
            self._check_single_value(change)
            if change.name == NODE_COUNT.name:
                total = NODE_COUNT.convert(change.value, (), self._lang)
                nodes = choose_nodes(original.nodes, total)
        self.changes = [self._convert(change, nodes) for change in changes]

        self.commands: list[str] = []
        self.actions: list[AlignedAction] = []
        self.skipped: list[SkippedAction] = []
        self.overrides: dict[SettingChange, str] = {}
        self.joined_sides: list[str] = []
        self.added_nodes = nodes[len(original.nodes) :]
        self._removed_nodes = original.nodes[len(nodes) :]
        # The primitives, or "" for a property, for which each change has come into force.
        self._in_force_for: dict[SettingChange, set[str]] = {
            change: set() for change in self.changes if change.name in get_settings()
        }
        self._command = next((change for change in self.changes if change.name == COMMAND), None)
        self._has_run_command = False
        self._command_failure = ""
        # Whether the reaction to the changes has shifted the actions against the monitors.
        self._is_shifted = False
        self._up_to_date_configuration: object = None
        self._setting_failure = ""
        self._sampler = StateSampler(logs=logs)
        self._repeated_steps: list[Step] = []
        self._initial_count = count_initial(original.history)
        self.alternative = self._create_start(nodes)
        self.alternative._sampler = self._sampler

    def _check_names(self, change: SettingChange) -> None:
        """Raise UnknownNameError unless the setting and the resource of a change exist."""
        try:
            check_setting_name(change.name, [*get_alternative_settings(), COMMAND], self._lang)
        except UnknownNameError as error:
            raise UnknownNameError(translate("what_if.use_command", self._lang, error=error)) from None
        if change.resource is not None:
            check_name("resource", change.resource, self.original.replay.timeline().resources, self._lang)

    def _check_single_value(self, change: SettingChange) -> None:
        """Raise SessionError if a change has several values, as `expected_downtime` would accept."""
        if isinstance(change.value, Iterable) and not isinstance(change.value, str | bytes):
            raise SessionError(translate("what_if.several_values", self._lang, name=change.name, value=change.value))

    def _convert(self, change: SettingChange, nodes: Sequence[str]) -> SettingChange:
        """Return a change with its value as a built-in type. Raises SessionError if the value is invalid."""
        if change.name != COMMAND:
            setting = get_alternative_settings()[change.name]
            return change._replace(value=setting.convert(change.value, nodes, self._lang))
        if not isinstance(change.value, str) or not change.value.strip():
            raise SessionError(translate("what_if.invalid_command", self._lang, value=change.value))
        return SettingChange(COMMAND, repair_surrogates(change.value))

    @cached_property
    def skips_failures(self) -> bool:
        """Whether something failed before the user's first action, as in an exercise, and so without the changes."""
        if [change.name for change in self.changes] == [NODE_COUNT.name]:
            return False  # The setup is run again on the other nodes.
        start = self.original.fork()
        start.replay.seek(0)
        start._state.hides_setup = False  # The original may itself come from a comparison.
        timeline = start.replay.timeline()
        # Until the first resource starts, the nodes change their states only because the cluster is forming.
        first_start = min((row.start for row in timeline.placement), default=inf)
        has_node_changed = any(row.start > first_start for row in timeline.node_states)
        has_resource_stopped = any(row.end is not None for row in timeline.placement)
        return has_node_changed or has_resource_stopped or bool(timeline.fail_counts or timeline.fencings)

    @property
    def can_continue(self) -> bool:
        """Whether `build` can catch up with the original, because none of the repeated inputs has been undone."""
        history = self.original.history
        done = len(self._repeated_steps)
        if len(history) < done or count_initial(history) != self._initial_count:
            return False
        if self.skipped and self.skipped[-1].action is self.actions[-1].action:
            return False  # New inputs may belong to the original's reaction, whose time the skipped action takes.
        return not done or history[done - 1] is self._repeated_steps[-1]

    def build(self) -> Iterator[tuple[int, int]]:
        """Repeat the remaining actions, yielding (inputs done, total inputs) after each. Raises SessionError."""
        history = self.original.history
        # The initial cluster may be complete already, because it is shared with the original.
        if len(self._repeated_steps) == self._initial_count:
            self._finish_start()
        while len(self._repeated_steps) < len(history):
            index = len(self._repeated_steps)
            positions = find_action_steps(history, index)
            before = history[index - 1].world if index else self.original.replay.initial_world
            steps = history[index : positions.stop]
            action = describe_action(before, history, positions)
            start = len(self.alternative.history)
            self._repeat(before, steps, action)
            self._repeated_steps += steps
            if index >= self._initial_count:
                self._enforce_settings(steps)
                self._enforce_command(steps, start)
            elif len(self._repeated_steps) >= self._initial_count:  # These were the last steps of the initial cluster.
                self._finish_start()
            yield len(self._repeated_steps), len(history)
        self._check_all_applied()

    def _check_all_applied(self) -> None:
        """Raise SessionError if a change has never come into force."""
        if self._command and not self._has_run_command:
            raise VerbError(self._command_failure)
        for change, in_force_for in self._in_force_for.items():
            if not in_force_for:
                key = "what_if.no_resource" if self.alternative.cib() else "session.cluster_down"
                raise self._build_setting_error(change.name, self._setting_failure or translate(key, self._lang))

    def _build_setting_error(self, name: str, reason: str) -> SessionError:
        """Return the error that says why a setting cannot be changed in this cluster."""
        label = translate(f"setting.name.{name}", self._lang)
        return SessionError(translate("what_if.not_applicable", self._lang, setting=label, reason=reason))

    def _create_start(self, nodes: list[str]) -> ReplayT:
        """Return the session to build on, which shares the original's initial steps if no change affects them."""
        original = self.original
        if tuple(nodes) == original.nodes:
            # With the same nodes, go back to the initial cluster, or to before it if it must be built again.
            start = original.fork()
            start.replay.seek(self._initial_count)
            if any(self._affects_first_placement(change, start.world) for change in self._in_force_for):
                start.replay.seek(0)
            self._repeated_steps = list(start.history)
            return start.fork()  # A fork has no undone inputs.
        # Other nodes need a new session.
        obstacle = _find_node_count_obstacle(original, len(nodes))
        if obstacle:
            raise self._build_setting_error(NODE_COUNT.name, obstacle)
        try:
            start = original._derive({**original.replay.header, "nodes": nodes})
        except ValueError:
            raise self._build_setting_error(NODE_COUNT.name, translate("what_if.nodes_fixed", self._lang)) from None
        start.replay.tools = original.replay.tools
        return start

    @staticmethod
    def _affects_first_placement(change: SettingChange, world: World) -> bool:
        """Return whether the cluster must be built again, because its resources could have started elsewhere."""
        values = read_setting(world, change.name, change.resource).values()
        is_about_placement = get_settings()[change.name].topic == "placement"
        return is_about_placement and any(value != change.value for value in values)

    # Settings

    def _finish_start(self) -> None:
        """Make the changes to the initial cluster, and let it react."""
        session = self.alternative
        start = len(session.history)
        self._enforce_settings(steps=())
        self._run_pending_command(is_initial=True)
        if len(session.history) == start:  # Nothing had to be changed.
            return
        seconds = _measure_reaction(session)
        if seconds:
            # The wait is part of the initial cluster, and is undone together with the changes.
            session.apply({"wait": seconds, INITIAL_KEY: True, JOINED_KEY: True})
            self._is_shifted = True  # Later actions now fall at another point of the monitor interval.

    def _run_pending_command(self, *, is_initial: bool) -> None:
        """Run the command if it has not succeeded yet. If it fails, it leaves no trace, and stays pending."""
        if not self._command or self._has_run_command:
            return
        session = self.alternative
        start = len(session.history)
        try:
            _run_command(session, self._command.value, is_initial=is_initial)
        except VerbError as error:
            session.replay.seek(start)
            self._command_failure = str(error)
            return
        self._has_run_command = True
        self.commands.append(self._command.value)
        # The command may have created a resource or overwritten a setting.
        self._enforce_settings(() if is_initial else session.history[start:])

    def _enforce_command(self, steps: Sequence[Step], start: int) -> None:
        """Run the command if an action may have created what it needs, or has undone it.

        `steps` are those of the action in the original, and `start` is the alternative's number of inputs before it.
        """
        action = steps[0].input.action
        text = f"edit {action.path}" if isinstance(action, WriteAction) else "; ".join(_list_command_lines(steps))
        if not self._command or not text:
            return
        if self._has_run_command and _is_undone(self.alternative, self._command.value, start):
            if not _SERVICE_START.match(text):  # Otherwise the cause is another node's CIB, not the user.
                self.overrides.setdefault(self._command, text)
            self._has_run_command = False
        self._run_pending_command(is_initial=False)

    def _enforce_settings(self, steps: Sequence[Step]) -> None:
        """Run the commands that give the changed settings their new values, wherever they have other ones.

        This is repeated after each action, which may have created a resource or overwritten a setting. `steps` are the
        steps of that action, or empty for the initial cluster.
        """
        session = self.alternative
        cib = session.cib()
        if cib is None or not cib.root.get("dc-uuid"):  # The cluster has not elected a DC yet.
            return
        if cib.configuration is self._up_to_date_configuration:
            return  # Nothing was configured since the last successful call.

        history_length = len(session.history)
        editor = _create_editor(session, is_initial=not steps)
        # Fencing comes first, because the quorum policy "suicide" depends on it.
        changes = sorted(self._in_force_for, key=lambda each: each.name != "fencing")
        try:
            editor.commit(self._extend_host_map(cib))  # Lets the power switch fence any added nodes.
            for change in changes:
                self._enforce_setting(editor, change, steps)
            self._up_to_date_configuration = editor.cib.configuration
        except VerbError as error:  # A cluster that is still forming may accept the command later.
            self._setting_failure = str(error)
        self.commands += _list_command_lines(session.history[history_length:])

    def _enforce_setting(self, editor: ConfigEditor, change: SettingChange, steps: Sequence[Step]) -> None:
        """Configure a change where it is not in force, and note the user's command if that has overridden it.

        `steps` are those of the last action, or empty for the initial cluster.
        """
        values_by_primitive = read_setting(self.alternative.world, change.name, change.resource)
        differing = {name for name, value in values_by_primitive.items() if value != change.value}
        was_in_force = not differing.isdisjoint(self._in_force_for[change])
        # An instant command comes from an earlier alternative, not from the user.
        is_users_action = bool(steps) and not steps[0].input.is_instant
        # The value was in force and no longer is, so something has overridden it.
        if is_users_action and was_in_force:
            lines = _list_command_lines(self._repeated_steps)
            # If the last command used no cluster tool, the cause is another node's CIB, not the user.
            if lines and re.search(r"\b(crm|pcs|cibadmin)", lines[-1]):
                self.overrides.setdefault(change, lines[-1])
        if differing:
            editor.configure(change.resource, {change.name: change.value})
        # Remember for which primitives the change is now in force.
        if values_by_primitive:
            self._in_force_for[change] = set(values_by_primitive)

    def _replace_settings(self, call: Mapping[str, Any], steps: Sequence[Step]) -> dict[str, Any]:
        """Return the settings of a call that creates or configures a resource, with the changes in their place.

        A resource that is created gets each change that is not a cluster property. Otherwise, a change only replaces a
        value that the call itself sets, which is noted in `overrides`.
        """
        settings = dict(call["settings"])
        target = call["target"]
        for change in self._in_force_for:
            is_property = get_settings()[change.name].scope == "property"
            if not is_property and change.resource not in (None, target):
                continue  # The change is for another resource.
            actual = read_setting(steps[-1].world, change.name, target).values()
            if all(value == change.value for value in actual):
                continue  # The original call already leads to the wanted value.
            if call["verb"] == "create" and not is_property:
                settings[change.name] = change.value
            elif change.name in settings:
                settings[change.name] = change.value
                if not steps[0].input.is_initial:
                    self.overrides.setdefault(change, "; ".join(_list_command_lines(steps)))
        return settings

    def _extend_host_map(self, cib: Cib) -> Cib:
        """Return the CIB with the added nodes in the host map of the power switch, so that they can be fenced.

        The map gives each node its outlet. For example, "node1:1;node2:2" becomes "node1:1;node2:2;node3:3".
        """
        switches = [primitive for primitive in cib.resources.all("primitive") if primitive.get("type") == SWITCH_AGENT]
        if not switches:
            return cib
        for match in find_pairs(switches[0], "instance_attributes", "pcmk_host_map"):
            missing = [node for node in self.added_nodes if f"{node}:" not in match.value]
            outlets = [f"{node}:{self.alternative.nodes.index(node) + 1}" for node in missing]
            host_map = ";".join([match.value, *outlets])
            cib = cib.edit(match.pair, match.pair.with_attributes({"value": host_map}))
        return cib

    # Actions

    def _repeat(self, before: World, steps: Sequence[Step], action: HistoryAction | None) -> None:
        """Repeat the steps of one action. If that is not possible, let their time pass instead.

        `before` is the original's world before the steps. `action` is None if they only waited, looked, or built the
        cluster.
        """
        session = self.alternative
        first = steps[0]
        inputs = [step.input.to_json() for step in steps]
        skipped = read_skipped(first.input)
        if skipped:  # An earlier what-if run had to skip the action, but it may be possible in this cluster.
            inputs = [skipped["input"], *skipped.get("more", ())]
        if action:
            if self._is_shifted and _is_resource_kill(before, action):
                self._align_with_monitor(before, action.targets[0])
            positions = len(self._repeated_steps), len(session.history)
            self.actions.append(AlignedAction(action, before, session.world, positions))

        start = len(session.history)
        try:
            self._repeat_inputs(inputs, before, steps, action)
        except SessionError as error:
            # Undo the partial attempt, and record a wait that remembers the action.
            session.replay.seek(start)
            duration_ms = steps[-1].world.time - before.time
            if action:
                duration_ms += self._measure_settling(len(self._repeated_steps) + len(steps))
            placeholder: dict[str, Any] = {"wait": duration_ms / 1000, **first.input.metadata}
            if action:
                placeholder[SKIPPED_KEY] = _serialize_skipped(action, inputs)
                self.skipped.append(SkippedAction(action, str(error)))
            session.apply(placeholder)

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
        has_changes = self.commands or has_other_nodes
        if has_changes and _is_full_settle(steps[0]):
            self._repeat_settle(before, steps[0])
        elif is_link_fault(steps[0]) and has_other_nodes:
            self._repeat_partition(steps)
        elif action and _is_resource_kill(before, action):
            self._repeat_kill(inputs[0], action)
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
        """Wait until a resource's next monitor is as far away as in the original, if it has the same interval.

        A kill is then detected equally fast in both sessions. `before` is the original's world before the kill.
        """
        self._is_shifted = False
        world = self.alternative.world
        if read_setting(before, "monitor_interval", resource) != read_setting(world, "monitor_interval", resource):
            return
        original_victim = _find_victim(before, resource)
        alternative_victim = _find_victim(world, resource)
        if original_victim is None or alternative_victim is None:
            return
        # Wait until the middle of the interval is as many seconds away as it is in the original.
        offset = measure_time_to_mid_interval(before, original_victim)
        seconds = measure_time_to_mid_interval(world, alternative_victim, after=offset)
        if seconds:
            self.alternative.apply({"wait": seconds, PAUSE_KEY: True, JOINED_KEY: True})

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
            call["settings"] = self._replace_settings(call, steps)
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
            self.commands += _list_command_lines(session.history[start:])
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

    def _repeat_kill(self, data: Mapping[str, Any], action: HistoryAction) -> None:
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
        pauses = re.findall(r"\bsleep [\d.]+[smh]?", data.get("run", ""))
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
            # From another node, the command can reach the host only through ssh.
            if has_same_effect and (node == host or "ssh " in data["run"]):
                return True
            session.replay.seek(len(session.history) - 1)  # Undo the attempt.
        return False

    def _choose_node(self, node: str, before: World) -> str:
        """Return the node on which to repeat a cluster command: `node`, unless Pacemaker no longer runs there."""
        world = self.alternative.world
        if not find_viewpoint(before, node) or find_viewpoint(world, node):
            return node
        viewpoint = find_viewpoint(world)
        return viewpoint.node if viewpoint else node

    def _repeat_input(self, data: dict[str, Any], before: World, *, must_succeed: bool) -> None:
        """Apply an input again. Raises VerbError if its node is missing, or if it must succeed but fails.

        `data` is a line of a session file, such as ``{"at": "node1", "run": "crm resource stop web"}``.
        """
        # A cluster-wide command can run on another node if Pacemaker is down on its own.
        if _CLUSTER_COMMAND.match(data.get("run", "")):
            data = {**data, "at": self._choose_node(data["at"], before)}
        self._check_not_removed([data.get("at"), data.get("node"), *data.get("between", ())])
        if DEFAULTS_KEY in data:
            # The defaults that the input keeps for later resources must reflect the changes, too.
            changed = {change.name: change.value for change in self._in_force_for if change.resource is None}
            defaults = {name: changed.get(name, value) for name, value in data[DEFAULTS_KEY].items()}
            data = {**data, DEFAULTS_KEY: defaults}
        result = self.alternative.apply(data).result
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
        if original_cuts and self.added_nodes and best_connected not in self.joined_sides:
            self.joined_sides.append(best_connected)
        for other, node in combinations(session.nodes, 2):
            if node not in self.added_nodes:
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


def _create_editor(session: Replay, *, is_initial: bool) -> ConfigEditor:
    """Return an editor whose commands take no simulated time, and are undone with the previous input."""
    metadata = {INSTANT_KEY: True, JOINED_KEY: True}
    if is_initial:
        metadata[INITIAL_KEY] = True
    return ConfigEditor(session, metadata, places_device_last=True)


def _run_command(session: Replay, line: str, *, is_initial: bool = False) -> None:
    """Run a line on one node. If it edits only that node's files, such as corosync.conf, run it on every node."""
    before = session.world
    editor = _create_editor(session, is_initial=is_initial)
    viewpoint = find_viewpoint(before)
    node = viewpoint.node if viewpoint else session.nodes[0]
    editor.run(node, line)
    machines = session.world.machines
    edited_nodes = _list_edited_nodes(before, session.world)
    cib = session.cib(node)
    has_changed_cib = viewpoint and cib and cib.configuration != viewpoint.cib.configuration
    if edited_nodes == [node] and not has_changed_cib:
        for other in session.nodes:
            if other != node and machines[other].on:
                editor.run(other, line)


def _is_undone(session: Replay, line: str, start: int) -> bool:
    """Return whether the inputs from `start` on have undone a command: only after them does it change anything."""
    earlier = session.fork()
    earlier.replay.seek(start)
    if _read_configuration(earlier) == _read_configuration(session):
        return False
    # A command that has an effect every time, such as one that appends to a file, must not run twice.
    return _has_effect(session, line) and not _has_effect(earlier, line)


def _has_effect(session: Replay, line: str) -> bool:
    """Return whether a command would succeed and change the configuration."""
    trial = session.fork()
    try:
        _run_command(trial, line)
    except VerbError:
        return False
    return _read_configuration(trial) != _read_configuration(session)


def _read_configuration(session: Replay) -> tuple[object, ...]:
    """Return the configuration in the CIB, the nodes' files, and the timeouts on the SBD disks."""
    files = {}
    for node, machine in session.world.machines.items():
        for path, entry in machine.files.entries.items():
            if not path.startswith(IGNORED_DIRECTORIES):
                files[node, path] = entry.content, entry.mode  # Writing the same text again changes only the time.
    timeouts = [disk.times for disk in session.world.disks.values()]
    cib = session.cib()
    return cib and cib.configuration, files, timeouts


def _serialize_skipped(action: HistoryAction, inputs: list[dict[str, Any]]) -> dict[str, Any]:
    """Return the JSON data from which a skipped action can be shown and tried again; see `read_skipped`."""
    return {
        "name": action.verb,
        "targets": list(action.targets),
        "is_kill": action.is_kill,
        "input": inputs[0],
        "more": inputs[1:],
    }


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


def _list_edited_nodes(before: World, after: World) -> list[str]:
    """Return the machines whose files differ between two worlds."""
    return [
        name
        for name, machine in before.machines.items()
        if not machine.files.has_same_entries(after.machines[name].files, *IGNORED_DIRECTORIES)
    ]


def _list_command_lines(steps: Sequence[Step]) -> list[str]:
    """Return the shell lines that the steps ran."""
    return [step.input.action.line for step in steps if isinstance(step.input.action, RunAction)]


def _measure_reaction(session: Replay) -> float:
    """Return the seconds that the cluster needs for the operations that a new configuration requires, or 0 for none.

    A needless wait would shift the failures in relation to the monitors, and change the downtime for a reason that has
    nothing to do with the setting. If a resource is down from the start, however, any reaction would prolong its outage
    unless it is over before the timeline begins. That of a session with setup steps has already begun.
    """
    world = session.world
    sim = Simulation(world)
    while is_busy(sim) and not is_only_monitoring(sim) and sim.time < world.time + SETTLE_TIMEOUT_MS:
        sim.step()
    has_operations = any(isinstance(record, OperationResultRecord) for record in sim.records)
    starts_down = not session.replay.setup_steps and session.replay.timeline().outages
    return (sim.time - world.time) / 1000 if has_operations or starts_down else 0
