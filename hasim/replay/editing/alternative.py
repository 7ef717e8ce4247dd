"""Repeat what the user did in a session on a cluster with other settings."""

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from math import inf

from hasim.core.errors import SessionError, UnknownNameError, check_name
from hasim.core.settings import check_setting_name, get_settings
from hasim.i18n import translate
from hasim.replay.editing.enforcement import ChangeEnforcer
from hasim.replay.editing.repetition import ActionRepeater
from hasim.replay.editing.setting_changes import (
    COMMAND,
    NODE_COUNT,
    SettingChange,
    build_setting_error,
    choose_nodes,
    find_node_count_obstacle,
    get_alternative_settings,
)
from hasim.replay.editing.settings import read_setting
from hasim.replay.history.actions import describe_action, find_action_steps
from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.log.inputs import (
    repair_surrogates,
)
from hasim.replay.log.steps import Step, count_initial
from hasim.replay.replay import Replay
from hasim.simulator.stack import World


class AlternativeBuilder[ReplayT: Replay]:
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
    added_kills : list of (str, str)
        The primitives, each with its node, that were taken down by a command that had no effect in the original.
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

        self.added_nodes = nodes[len(original.nodes) :]
        self._repeated_steps: list[Step] = []
        self._initial_count = count_initial(original.history)
        self.alternative = self._create_start(nodes)
        self.alternative._sampler = StateSampler(logs=logs)
        self._enforcer = enforcer = ChangeEnforcer(self.alternative, self.changes, self.added_nodes)
        self._repeater = repeater = ActionRepeater(original, enforcer)
        self.commands, self.overrides = enforcer.commands, enforcer.overrides
        self.actions, self.skipped, self.joined_sides = repeater.actions, repeater.skipped, repeater.joined_sides
        self.added_kills = repeater.added_kills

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
            self._enforcer.finish_start()
        while len(self._repeated_steps) < len(history):
            index = len(self._repeated_steps)
            positions = find_action_steps(history, index)
            before = history[index - 1].world if index else self.original.replay.initial_world
            steps = history[index : positions.stop]
            action = describe_action(before, history, positions)
            if action and action.is_fault:
                self._enforcer.check_in_force()
            start = len(self.alternative.history)
            self._repeater.repeat(index, before, steps, action)
            self._repeated_steps += steps
            if index >= self._initial_count:
                self._enforcer.enforce_after(steps, start)
            elif len(self._repeated_steps) >= self._initial_count:  # These were the last steps of the initial cluster.
                self._enforcer.finish_start()
            yield len(self._repeated_steps), len(history)
        self._enforcer.check_all_applied()

    def _create_start(self, nodes: list[str]) -> ReplayT:
        """Return the session to build on, which shares the original's initial steps if no change affects them."""
        original = self.original
        if tuple(nodes) == original.nodes:
            # With the same nodes, go back to the initial cluster, or to before it if it must be built again.
            start = original.fork()
            start.replay.seek(self._initial_count)
            settings = (change for change in self.changes if change.name in get_settings())
            if any(self._affects_first_placement(change, start.world) for change in settings):
                start.replay.seek(0)
            self._repeated_steps = list(start.history)
            return start.fork()  # A fork has no undone inputs.
        # Other nodes need a new session.
        obstacle = find_node_count_obstacle(original, len(nodes))
        if obstacle:
            raise build_setting_error(NODE_COUNT.name, obstacle, self._lang)
        try:
            start = original._derive({**original.replay.header, "nodes": nodes})
        except ValueError:
            reason = translate("what_if.nodes_fixed", self._lang)
            raise build_setting_error(NODE_COUNT.name, reason, self._lang) from None
        start.replay.tools = original.replay.tools
        return start

    @staticmethod
    def _affects_first_placement(change: SettingChange, world: World) -> bool:
        """Return whether the cluster must be built again, because its resources could have started elsewhere."""
        values = read_setting(world, change.name, change.resource).values()
        is_about_placement = get_settings()[change.name].topic == "placement"
        return is_about_placement and any(value != change.value for value in values)
