"""Repeat what the user did in a session on a cluster with other settings."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import combinations, count
from typing import Any, Final, Generic, NamedTuple

from hasim.cib import Cib
from hasim.cib.edits.nvpairs import find_pairs
from hasim.cluster import Simulation, World
from hasim.cluster.faults.kill_commands import build_kill_command, find_kill_targets
from hasim.cluster.settle import SETTLE_TIMEOUT_MS, is_busy, is_only_monitoring
from hasim.cluster.status.records import OperationResultRecord
from hasim.cluster.status.viewpoint import find_viewpoint
from hasim.core.errors import SessionError, VerbError, check_name
from hasim.i18n import translate
from hasim.replay.action_markers import ActionMarker, mark_action, read_skipped
from hasim.replay.admin_node import read_resources
from hasim.replay.config_editor import ConfigEditor
from hasim.replay.inputs import INITIAL_KEY, INSTANT_KEY, JOINED_KEY, PATH_FAULTS, SKIPPED_KEY, RunAction
from hasim.replay.replay import Replay
from hasim.replay.scenarios.header_validation import MAX_NODES
from hasim.replay.serialization import ReplayT
from hasim.replay.settings import Setting, get_settings, read_setting
from hasim.replay.state_sampling import StateSampler
from hasim.replay.steps import Step, count_initial

NODE_COUNT: Final = Setting("node_count", "property", "nodelist", "nodes", 1, MAX_NODES, typical=(2, 3, 4, 5))
"""The setting that only an alternative has, because a session cannot gain machines."""
_CLUSTER_COMMAND: Final = re.compile(r"\s*(crm|pcs) (configure|resource|constraint|property|stonith|node \w+ \w)")
"""The commands that mean the same on every node."""


class SettingChange(NamedTuple):
    """A new value of a setting for one resource, or for all if `resource` is None."""

    name: str
    value: Any
    resource: str | None = None


class SkippedAction(NamedTuple):
    """An action of the original session that was not possible in the alternative, and the translated reason."""

    action: ActionMarker
    reason: str


class AlignedAction(NamedTuple):
    """An action of the original session, with the states of both sessions just before it."""

    action: ActionMarker
    original: World
    alternative: World


def get_alternative_settings() -> dict[str, Setting]:
    """Return the settings that an alternative can change, by name."""
    return {**get_settings(), NODE_COUNT.name: NODE_COUNT}


def choose_nodes(nodes: Sequence[str], total: int) -> list[str]:
    """Return the first `total` nodes, adding new names if there are fewer.

    >>> choose_nodes(["web1", "web2"], 3), choose_nodes(["ash", "elm"], 3)
    (['web1', 'web2', 'web3'], ['ash', 'elm', 'node3'])
    """
    prefix = nodes[-1].rstrip("0123456789") if nodes[-1][-1].isdigit() else "node"
    names, numbers = list(nodes[:total]), count(len(nodes) + 1)
    while len(names) < total:
        if (name := f"{prefix}{next(numbers)}") not in names:
            names.append(name)
    return names


def read_first_values(session: Replay, name: str, resource: str | None = None) -> dict[str, Any]:
    """Return the values that an alternative replaces: those of `read_setting` at the start or at each creation."""
    if name == NODE_COUNT.name:
        return {"": len(session.nodes)}
    worlds = [session.initial_world, *(step.world for step in session.history)]
    values: dict[str, Any] = {}
    previous = None
    for index in range(count_initial(session.history), len(worlds)):
        is_incomplete = index < len(session.history) and session.history[index].input.is_instant
        viewpoint = find_viewpoint(worlds[index])
        if viewpoint and not is_incomplete and viewpoint.cib.configuration is not previous:
            previous = viewpoint.cib.configuration
            values = read_setting(worlds[index], name, resource) | values
    return values


class AlternativeBuilder(Generic[ReplayT]):
    """Build the alternative one input at a time, so that a caller can show progress, cancel, and continue.

    Parameters
    ----------
    original : Session
        The session to repeat. It is not changed.
    changes : sequence of SettingChange
        The settings that are in force from the start, or from the creation of their resource.
    enforce : bool, default False
        Whether to restore a setting after one of the user's commands has overridden it.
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
        The first command of the user that overrode each change.

    Raises
    ------
    SessionError
        If a change is invalid or cannot be applied to this cluster.
    """

    def __init__(
        self, original: ReplayT, changes: Sequence[SettingChange], *, enforce: bool = False, logs: bool = True
    ) -> None:
        self.original, self.enforce, self._lang = original, enforce, original.lang
        settings, nodes = get_alternative_settings(), list(original.nodes)
        for change in changes:
            check_name("setting", change.name, settings, self._lang)
            if change.resource is not None:
                check_name("resource", change.resource, original.timeline().resources, self._lang)
            if change.name == NODE_COUNT.name:
                nodes = choose_nodes(original.nodes, NODE_COUNT.convert(change.value, (), self._lang))
        self.changes = [
            each._replace(value=settings[each.name].convert(each.value, nodes, self._lang)) for each in changes
        ]
        self.commands: list[str] = []
        self.actions: list[AlignedAction] = []
        self.skipped: list[SkippedAction] = []
        self.overrides: dict[SettingChange, str] = {}
        self._added_nodes, self._removed_nodes = nodes[len(original.nodes) :], original.nodes[len(nodes) :]
        # The primitives, or "" for a property, for which each change has come into force.
        self._covered: dict[SettingChange, set[str]] = {
            each: set() for each in self.changes if each.name != NODE_COUNT.name
        }
        self._checked_configuration: object = None
        self._failure = ""
        self._sampler = StateSampler(logs=logs)
        self._repeated: list[Step] = []
        self._initial_count = count_initial(original.history)
        self.alternative = self._create_start(nodes)
        self.alternative._sampler = self._sampler

    @property
    def can_continue(self) -> bool:
        """Whether `build` can catch up with the original, because none of the repeated inputs has been undone."""
        history, done = self.original.history, len(self._repeated)
        if len(history) < done or count_initial(history) != self._initial_count:
            return False
        return not done or history[done - 1] is self._repeated[-1]

    def build(self) -> Iterator[tuple[int, int]]:
        """Repeat the remaining inputs, yielding the number done and the total after each. Raises SessionError."""
        history = self.original.history
        if len(self._repeated) == self._initial_count:
            self._apply_changes(None)
        for index in range(len(self._repeated), len(history)):
            step = history[index]
            self._repeat(history[index - 1].world if index else self.original.initial_world, step)
            self._repeated.append(step)
            if _is_path_fault(step) and not any(map(_is_path_fault, history[index + 1 : index + 2])):
                self._connect_added_nodes(step.world)
            if len(self._repeated) >= self._initial_count:
                self._apply_changes(step if index >= self._initial_count else None)
            yield index + 1, len(history)
        for change, covered in self._covered.items():
            if not covered:
                key = "what_if.no_resource" if self.alternative.cib() else "session.cluster_down"
                raise self._refuse(change.name, self._failure or translate(key, self._lang))

    def _refuse(self, name: str, reason: str) -> SessionError:
        label = translate(f"setting.name.{name}", self._lang)
        return SessionError(translate("what_if.not_applicable", self._lang, setting=label, reason=reason))

    def _create_start(self, nodes: list[str]) -> ReplayT:
        original = self.original
        if tuple(nodes) == original.nodes:
            start = original.fork()
            start.seek(self._initial_count)
            self._repeated = list(start.history)
            return start.fork()
        if original.scenario == "bare":
            raise self._refuse(NODE_COUNT.name, translate("what_if.nodes_by_hand", self._lang))
        if any(original.header.get(key) for key in ("cib", "remotes", "addresses", "power_switch", "domains")):
            raise self._refuse(NODE_COUNT.name, translate("what_if.nodes_fixed", self._lang))
        try:
            start = original.from_header({**original.header, "nodes": nodes})
        except ValueError as error:
            raise self._refuse(NODE_COUNT.name, str(error)) from None
        start.tools = original.tools
        return start

    # Settings

    def _apply_changes(self, step: Step | None) -> None:
        """Bring the changes into force for what `step` has created or, without a step, for the initial cluster."""
        session, cib = self.alternative, self.alternative.cib()
        if cib is None or not cib.root.get("dc-uuid") or cib.configuration is self._checked_configuration:
            return
        start = len(session.history)
        editor = ConfigEditor(session, {INSTANT_KEY: True, JOINED_KEY: True} | ({} if step else {INITIAL_KEY: True}))
        try:
            editor.commit(self._extend_host_map(cib))
            for change in self._covered:
                self._apply_change(editor, change, step)
            self._checked_configuration = editor.cib.configuration
        except VerbError as error:  # A cluster that is still forming may accept the command later.
            session.seek(len(session.history) - 1)
            self._failure = str(error)
        actions = [each.input.action for each in session.history[start:]]
        self.commands += [action.line for action in actions if isinstance(action, RunAction)]
        if step is None and actions and (seconds := _measure_reaction(session.world)):
            session.apply({"wait": seconds, INITIAL_KEY: True, JOINED_KEY: True})

    def _apply_change(self, editor: ConfigEditor, change: SettingChange, step: Step | None) -> None:
        values = read_setting(self.alternative.world, change.name, change.resource)
        differing = {name for name, value in values.items() if value != change.value}
        # An instant command comes from an earlier alternative, not from the user.
        if step and not step.input.is_instant and differing & self._covered[change]:
            commands = (each.input.action for each in reversed(self._repeated))
            line = next((each.line for each in commands if isinstance(each, RunAction)), "")
            if re.search(r"\b(crm|pcs|cibadmin)", line):  # Otherwise, another node's CIB has replaced the changed one.
                self.overrides.setdefault(change, line)
        if differing and (self.enforce or change not in self.overrides):
            editor.configure(change.resource, {change.name: change.value})
        self._covered[change] = set(values) or self._covered[change]

    def _extend_host_map(self, cib: Cib) -> Cib:
        """Connect the added nodes to the power switch, because the cluster would otherwise wait for them forever."""
        devices = [each for each in cib.resources.all("primitive") if each.get("type") == "fence_apc"]
        for device in devices[:1]:
            for match in find_pairs(device, "instance_attributes", "pcmk_host_map"):
                missing = [node for node in self._added_nodes if f"{node}:" not in match.value]
                outlets = [f"{node}:{self.alternative.nodes.index(node) + 1}" for node in missing]
                cib = cib.edit(match.pair, match.pair.with_attributes({"value": ";".join([match.value, *outlets])}))
        return cib

    # Actions

    def _describe(self, before: World, step: Step) -> ActionMarker | None:
        """Return what a step did, or None if it only waited or looked."""
        if step.input.is_initial:
            return None
        samples, has_intervened = self._sampler.sample_step(before, step)
        if not isinstance(step.input.action, RunAction):
            return mark_action(before, step, samples[0], samples)
        return mark_action(before, step, self._sampler.sample_start(before, step), samples) if has_intervened else None

    def _repeat(self, before: World, step: Step) -> None:
        session, data, action = self.alternative, step.input.to_json(), self._describe(before, step)
        if read_skipped(step.input, 0):  # It may be possible again.
            data = dict(data[SKIPPED_KEY]["input"])
        continues_partition = _is_path_fault(step) and any(map(_is_path_fault, self._repeated[-1:]))
        if action and not continues_partition:
            self.actions.append(AlignedAction(action, before, session.world))
        start = len(session.history)
        try:
            if action and self._is_kill(before, step, action):
                self._repeat_kill(data, action)
            else:
                self._repeat_input(data, before, must_succeed=action is not None and not step.result.exit)
        except SessionError as error:
            session.seek(start)
            placeholder: dict[str, Any] = {"wait": (step.world.time - before.time) / 1000, **step.input.metadata}
            if action and not self._is_part_of_remaining_partition(before, step):
                placeholder[SKIPPED_KEY] = {"name": action.name, "targets": list(action.targets), "input": data}
                self.skipped.append(SkippedAction(action, str(error)))
            session.apply(placeholder)

    def _is_part_of_remaining_partition(self, before: World, step: Step) -> bool:
        """Return whether a step is one of several simultaneous link faults, some of which concern remaining nodes."""
        faults = [each for each in self.original.history if each.world.time == before.time and _is_path_fault(each)]
        pairs = (set(each.input.to_json()["between"]) for each in faults)
        return _is_path_fault(step) and any(pair.isdisjoint(self._removed_nodes) for pair in pairs)

    def _is_kill(self, before: World, step: Step, action: ActionMarker) -> bool:
        """Return whether a step killed or froze resources, as opposed to a daemon of the cluster or a whole machine."""
        if action.is_skipped:
            return action.name == "kill" and set(action.targets) <= read_resources(before).keys()
        if not isinstance(step.input.action, RunAction) or action.name not in (
            "kill",
            "freeze",
            "force-stop",
            "debug-stop",
        ):
            return False
        has_lost_machine = any(
            machine.on and not step.world.machines[name].on for name, machine in before.machines.items()
        )
        return bool(action.targets) and set(action.targets) <= read_resources(before).keys() and not has_lost_machine

    def _repeat_kill(self, data: Mapping[str, Any], action: ActionMarker) -> None:
        """Kill the same resources wherever they now run, with the user's own command if it has that effect there."""
        session, world = self.alternative, self.alternative.world
        known = read_resources(world)
        resources = [known[name] for name in action.targets if name in known]
        targets = [target for resource in resources for target in find_kill_targets(world, resource)]
        if not targets:
            raise VerbError(translate("session.not_running", self._lang, resource=action.targets[0]))
        node = data["at"] if any(target.node == data.get("at") for target in targets) else targets[0].node
        for candidate in dict.fromkeys([data.get("at"), node]):  # The command may reach its node through ssh.
            if candidate in world.machines:
                step = session.apply({**data, "at": candidate})
                effect = self._describe(world, step)
                if effect and (effect.name, effect.targets) == (action.name, action.targets):
                    if candidate == node or "ssh " in data["run"]:
                        return
                session.seek(len(session.history) - 1)
        if action.name == "freeze":
            raise VerbError(translate("what_if.no_effect", self._lang))
        # For example, the command has a process ID that is not valid here.
        commands = [build_kill_command(world, target) for target in targets if target.node == node]
        pauses = re.findall(r"\bsleep [\d.]+[smh]?", data.get("run", ""))
        session.apply({**data, "at": commands[0][0], "run": "; ".join([*(line for _, line in commands), *pauses])})

    def _repeat_input(self, data: dict[str, Any], before: World, *, must_succeed: bool) -> None:
        session = self.alternative
        if _CLUSTER_COMMAND.match(data.get("run", "")) and find_viewpoint(before, data["at"]):
            if not find_viewpoint(session.world, data["at"]) and (viewpoint := find_viewpoint(session.world)):
                data = {**data, "at": viewpoint.node}
        for node in self._removed_nodes:
            if node in (data.get("at"), data.get("node"), *data.get("between", ())):
                raise VerbError(translate("what_if.no_node", self._lang, node=node))
        result = session.apply(data).result
        if must_succeed and result.exit:
            raise VerbError((result.stderr or result.stdout or str(result)).strip().splitlines()[-1])

    def _connect_added_nodes(self, original: World) -> None:
        """Put the added nodes on the largest side of the original's partition, or on the last of equal sides."""
        session = self.alternative
        for number, link in enumerate(original.network.links):
            cut_counts = {node: sum(node in pair for pair in link.cuts) for node in reversed(original.nodes)}
            model = min(cut_counts, key=cut_counts.__getitem__)
            for old, new in combinations(session.nodes, 2):
                is_apart = frozenset((old, model)) in link.cuts
                is_cut = frozenset((old, new)) in session.world.network.links[number].cuts
                if new in self._added_nodes and is_apart != is_cut:
                    fault = {"fault": "cut" if is_apart else "heal", "between": [old, new], JOINED_KEY: True}
                    session.apply(fault | ({"link": number} if number else {}))


def _is_path_fault(step: Step) -> bool:
    return getattr(step.input.action, "kind", "") in PATH_FAULTS


def _measure_reaction(world: World) -> float:
    """Return the seconds that the cluster needs for the operations that a new configuration requires, or 0 for none.

    Settling would also wait for every monitor. That would shift the failures in relation to the monitors, and change
    the downtime for a reason that has nothing to do with the setting.
    """
    sim = Simulation(world)
    while is_busy(sim) and not is_only_monitoring(sim) and sim.time < world.time + SETTLE_TIMEOUT_MS:
        sim.step()
    has_operations = any(isinstance(record, OperationResultRecord) for record in sim.records)
    return (sim.time - world.time) / 1000 if has_operations else 0
