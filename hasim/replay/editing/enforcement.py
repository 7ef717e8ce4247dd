"""Keep the changes of an alternative in force."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any, Final

from hasim.core.cib import Cib
from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.core.errors import SessionError, VerbError
from hasim.core.settings import get_settings
from hasim.i18n import translate
from hasim.replay.editing.config_editor import ConfigEditor, MissingAgentError
from hasim.replay.editing.setting_changes import COMMAND, RefusedChangeError, SettingChange, build_setting_error
from hasim.replay.editing.settings import SWITCH_AGENT, has_fence_device, list_agent_installations, read_setting
from hasim.replay.log.inputs import (
    INITIAL_KEY,
    INSTANT_KEY,
    JOINED_KEY,
    RunAction,
    WriteAction,
)
from hasim.replay.log.steps import Step
from hasim.replay.replay import Replay
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.settle import SETTLE_TIMEOUT_MS, is_busy, is_only_monitoring
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.status.records import OperationResultRecord
from hasim.simulator.stack.status.service_availability import IGNORED_DIRECTORIES
from hasim.simulator.stack.status.viewpoint import find_viewpoint

_DAEMON_STARTS: Final = (
    "crm cluster restart",
    "crm cluster start",
    "pcs cluster start",
    "systemctl restart",
    "systemctl start",
)
"""The commands after which a node can take over the CIB of another one."""


class ChangeEnforcer:
    """Keeps changes in force in an alternative, whatever the repeated actions do.

    `commands` and `overrides` are those of `AlternativeBuilder`. `is_shifted` is whether the reaction to the changes
    has shifted the actions against the monitors.
    """

    def __init__(self, alternative: Replay, changes: Sequence[SettingChange], added_nodes: Sequence[str]) -> None:
        self.alternative = alternative
        self.added_nodes = added_nodes
        self.commands: list[str] = []
        self.overrides: dict[SettingChange, str] = {}
        self.is_shifted = False
        self._lang = alternative.lang
        # The primitives, or "" for a property, for which each change has come into force.
        self._in_force_for: dict[SettingChange, set[str]] = {
            change: set() for change in changes if change.name in get_settings()
        }
        self._command = next((change for change in changes if change.name == COMMAND), None)
        self._has_run_command = False
        self._failures: dict[SettingChange, VerbError] = {}
        """The error of each change whose last attempt failed."""
        self._enables_fencing = any(change.name == "fencing" and change.value for change in changes)
        self._has_had_device = False
        self._up_to_date_configuration: object = None
        self._last_edit = ""
        """The user's last command line if it edited the CIB. Otherwise, an override comes from another node's CIB."""

    @property
    def defaults(self) -> dict[str, Any]:
        """The changed settings that concern all resources."""
        return {change.name: change.value for change in self._in_force_for if change.resource is None}

    def check_all_applied(self) -> None:
        """Raise SessionError unless the command has run, and the alternative has the chosen values."""
        if self._command and not self._has_run_command:
            raise self._failures[self._command]
        # The scheduler can ignore a value that is configured, as it does a failure timeout after on-fail=block.
        cib = get_current_cib(self.alternative.world)
        is_configured = cib is not None and cib.configuration == self._up_to_date_configuration
        for change, in_force_for in self._in_force_for.items():
            values = read_setting(self.alternative.world, change.name, change.resource).values()
            is_missing = not is_configured and any(value != change.value for value in values)
            if not in_force_for or is_missing:
                self._check_not_refused(change)
                if self.alternative.cib() and not values:
                    raise build_setting_error(change.name, translate("what_if.no_resource", self._lang), self._lang)
                label = translate(f"setting.name.{change.name}", self._lang)
                raise SessionError(translate("what_if.no_cluster", self._lang, setting=label))

    def check_in_force(self) -> None:
        """Raise SessionError if the cluster has refused a setting so far. A fault would then not test it."""
        for change in self._in_force_for:
            self._check_not_refused(change)

    def _check_not_refused(self, change: SettingChange) -> None:
        """Raise SessionError if the last attempt to make a change has failed."""
        error = self._failures.get(change)
        if error is None:
            return
        if not error.output:  # hasim has refused it, in a sentence of its own.
            raise build_setting_error(change.name, str(error), self._lang)
        label = translate(f"setting.name.{change.name}", self._lang)
        if isinstance(error, MissingAgentError):
            message = translate("what_if.refused.package", self._lang, setting=label, node=error.node)
        else:
            message = translate("what_if.refused", self._lang, setting=label)
        raise RefusedChangeError(message, details=str(error))

    def enforce_after(self, steps: Sequence[Step], start: int) -> None:
        """Bring the changes into force after an action.

        `steps` are those of the action in the original, and `start` is the alternative's number of inputs before it.
        """
        edits = [program for step in steps for program in step.programs if program.has_intervened]
        may_override = all(program.command not in _DAEMON_STARTS for program in edits)
        lines = list_command_lines(steps)
        if edits:
            self._last_edit = lines[-1] if may_override and any(program.is_cluster_wide for program in edits) else ""
        self._enforce_settings(steps)

        # The action may have created what the command needs, or have undone it.
        action = steps[0].input.action
        text = f"edit {action.path}" if isinstance(action, WriteAction) else "; ".join(lines)
        if not self._command or not text:
            return
        if self._has_run_command and _is_undone(self.alternative, self._command.value, start):
            if may_override:
                self.overrides.setdefault(self._command, text)
            self._has_run_command = False
        self._run_pending_command(is_initial=False)

    def finish_start(self) -> None:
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
            self.is_shifted = True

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
            self._failures[self._command] = error
            return
        self._has_run_command = True
        self.commands.append(self._command.value)
        # The command may have created a resource or overwritten a setting.
        self._enforce_settings(() if is_initial else session.history[start:])

    def _enforce_settings(self, steps: Sequence[Step]) -> None:
        """Run the commands that give the changed settings their new values, wherever they have other ones.

        This is repeated after each action, which may have created a resource or overwritten a setting. `steps` are the
        steps of that action, or empty for the initial cluster.
        """
        session = self.alternative
        cib = session.cib()
        if cib is None or not cib.root.get("dc-uuid"):  # The cluster has not elected a DC yet.
            return
        # A node that was off, or not installed yet, needs the fence agent too.
        lacks_agent = self._enables_fencing and list_agent_installations(session.world, cib)
        if cib.configuration is self._up_to_date_configuration and not lacks_agent:
            return  # Nothing was configured since the last successful call.

        history_length = len(session.history)
        editor = _create_editor(session, is_initial=not steps)
        # Fencing comes first, because the quorum policy "suicide" depends on it.
        changes = sorted(self._in_force_for, key=lambda each: each.name != "fencing")
        with suppress(VerbError):  # A cluster that is still forming may accept a command later.
            editor.commit(self._extend_host_map(cib))  # Lets the power switch fence any added nodes.
            successes = [self._enforce_setting(editor, change, steps) for change in changes]
            if all(successes):
                self._up_to_date_configuration = editor.cib.configuration
        self.commands += list_command_lines(session.history[history_length:])

    def _enforce_setting(self, editor: ConfigEditor, change: SettingChange, steps: Sequence[Step]) -> bool:
        """Configure a change where it is not in force, and note the user's command if that has overridden it.

        `steps` are those of the last action, or empty for the initial cluster. Return False if the change was refused.
        """
        values_by_primitive = read_setting(self.alternative.world, change.name, change.resource)
        differing = {name for name, value in values_by_primitive.items() if value != change.value}
        was_in_force = not differing.isdisjoint(self._in_force_for[change])
        # An instant command comes from an earlier alternative, not from the user.
        is_users_action = bool(steps) and not steps[0].input.is_instant
        # The value was in force and no longer is, so something has overridden it.
        if is_users_action and was_in_force and self._last_edit:
            self.overrides.setdefault(change, self._last_edit)
        start = len(self.alternative.history)
        try:
            if differing:
                editor.configure(change.resource, {change.name: change.value})
            if change.name == "fencing" and change.value:
                self._keep_device(editor)
        except VerbError as error:
            self.alternative.replay.seek(start)  # Half of a change, such as a device without the setting, is no use.
            self._failures[change] = error
            return False
        self._failures.pop(change, None)
        # Remember for which primitives the change is now in force.
        if values_by_primitive:
            self._in_force_for[change] = set(values_by_primitive)
        return True

    def _keep_device(self, editor: ConfigEditor) -> None:
        """Keep fencing possible: replace a device that the user has deleted, and install the agents that nodes lack."""
        if self._has_had_device and not has_fence_device(editor.cib):
            editor.configure(None, {"fencing": True})
        editor.install_fence_agents(editor.cib)
        self._has_had_device = has_fence_device(editor.cib)

    def replace_settings(self, call: Mapping[str, Any], steps: Sequence[Step]) -> dict[str, Any]:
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
                    self.overrides.setdefault(change, "; ".join(list_command_lines(steps)))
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


def _list_edited_nodes(before: World, after: World) -> list[str]:
    """Return the machines whose files differ between two worlds."""
    return [
        name
        for name, machine in before.machines.items()
        if not machine.files.has_same_entries(after.machines[name].files, *IGNORED_DIRECTORIES)
    ]


def list_command_lines(steps: Sequence[Step]) -> list[str]:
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
