"""The state of the What if panel: the changed settings, and the comparison that they lead to."""

import time
from math import inf
from typing import Any, Final, NamedTuple

from hasim.comparison import Comparison
from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.editing.observation import observe_runs
from hasim.replay.editing.setting_changes import (
    COMMAND,
    RefusedChangeError,
    SettingChange,
    get_alternative_settings,
    list_actual_values,
    list_possible_values,
)
from hasim.replay.editing.settings import read_setting
from hasim.replay.log.verbs import get_verb_specs
from hasim.session import Session, SessionError
from hasim.views.captions.headline import describe_adoption
from hasim.views.comparison import ENFORCE_QUORUM, create_quorum_trial, format_change, format_setting, format_value

RECENT_ACTIONS: Final = 10
"""The number of actions that `suggest_setting` considers."""
MAX_PREVIEW_INPUTS: Final = 60
"""Up to this length, an alternative is previewed without logs, because building it again to adopt it is quick."""


class Choice(NamedTuple):
    """A position of the slider. The one without a `change` stands for what actually happened."""

    label: str
    change: SettingChange | None


def suggest_setting(session: Session) -> str:
    """Return the setting that governs the cluster's reaction to the user's last fault or move."""
    timeline = session.replay.timeline(actions=RECENT_ACTIONS)
    for action in reversed(timeline.actions):
        is_resource_kill = action.is_kill and set(action.targets) <= set(timeline.resources)
        if action.verb == "crash-loop" or is_resource_kill:
            break  # A resource failure gets the default below.
        verb = get_verb_specs().get(action.verb)
        if verb is None or not verb.setting:
            continue
        has_lost_quorum = any(row.state == "inquorate" and row.start >= action.time for row in timeline.node_states)
        if verb.setting == "fencing" and has_lost_quorum and not timeline.fencings:
            return "no_quorum_policy"
        return verb.setting
    return "migration_threshold"


class WhatIfModel:
    """The changes that the user is trying out on a snapshot of the Board's session.

    Editing the changes only discards the result. The work is done by `advance`, so a value that the slider merely
    passes costs nothing. Only one alternative is kept.

    Attributes
    ----------
    setting, resource : str
        What the slider changes. `resource` is None for all resources.
    changes : dict of str to SettingChange
        The changes, by the name of their setting.
    version : int
        Incremented whenever the result is discarded.
    comparison : Comparison or None
        The result, once it is complete.
    error, error_details : str
        The reason why there is no result, and the output of the command that has failed. Both can be "".
    progress : tuple of int
        The number of inputs repeated so far, and their total.
    """

    def __init__(self, controller: BoardController) -> None:
        self._controller = controller
        self._lang = controller.lang
        self._builder: AlternativeBuilder[Session] | None = None
        self._quorum_trial: AlternativeBuilder[Session] | None = None
        self._has_logs = False
        self._actual_values: dict[tuple[str, str | None], list[Any]] = {}
        self._session = self._take_snapshot()
        self.setting = suggest_setting(self._session)
        self.resource: str | None = None
        self.changes: dict[str, SettingChange] = {}
        self.comparison: Comparison[Session] | None = None
        self.is_canceled = False
        self.version = 0
        self.error = self.error_details = ""
        self.progress = (0, 0)

    def _take_snapshot(self) -> Session:
        session = self._controller.session
        session.replay.timeline(actions=RECENT_ACTIONS)  # Later snapshots inherit the samples.
        snapshot = session.fork()
        snapshot.replay.tools = session.replay.tools or self._controller.tools
        return snapshot

    def follow_session(self) -> None:
        """Catch up with the Board. If inputs were only added, just those will be repeated."""
        if self._controller.session.world is self._session.world:
            return
        previous = self._session
        self._session = self._take_snapshot()
        self._actual_values.clear()

        # `restart` discards the builder. Put it back if the inputs that it has repeated are still valid.
        builder = self._builder
        self.restart()
        if builder and previous.replay.initial_world is self._session.replay.initial_world:
            builder.original = self._session
            self._builder = builder if builder.can_continue else None

    # Choices

    def list_settings(self) -> list[str]:
        """Return the settings that have another value to try, and those that are in use."""
        in_use = {self.setting, *self.changes}
        names = get_alternative_settings()
        return [name for name in names if name in in_use or len(list_possible_values(self._session, name)) > 1]

    def list_resources(self) -> list[str]:
        """Return the resources to which the selected setting can be limited."""
        if get_alternative_settings()[self.setting].scope == "property":
            return []
        names = [*read_setting(self._session.world, self.setting), self.resource]
        return list(dict.fromkeys(filter(None, names)))

    def _read_actual_values(self, name: str, resource: str | None) -> list[Any]:
        """Return the distinct values that the resources have had."""
        if (name, resource) not in self._actual_values:
            self._actual_values[name, resource] = list_actual_values(self._session, name, resource)
        return self._actual_values[name, resource]

    def list_choices(self) -> list[Choice]:
        """Return the positions of the slider. If there was no single actual value, the first one changes nothing."""
        name, lang = self.setting, self._lang
        setting = get_alternative_settings()[name]
        actual = self._read_actual_values(name, self.resource)
        chosen = [self.changes[name].value] if name in self.changes else []
        has_single_value = len(actual) == 1
        # Holds the actual value if its position can mean "no change". Otherwise, an "as is" position is added.
        unchanged = actual if has_single_value and actual != chosen else []
        values = list(dict.fromkeys([*list_possible_values(self._session, name), *unchanged, *chosen]))
        if setting.unit == "score":
            values.sort()
        elif setting.unit:
            values.sort(key=lambda value: value or inf)  # 0 means "never".
        choices = [] if unchanged else [Choice(translate("what_if.panel.as_is", lang), None)]
        for value in values:
            change = None if value in unchanged else SettingChange(name, value, self.resource)
            choices.append(Choice(format_value(name, value, lang), change))
        return choices

    def describe_change(self, change: SettingChange) -> str:
        """Return a label such as "Migration threshold: 3 → 1"."""
        if change.name == COMMAND:
            return format_change(change, self._lang)
        actual = self._read_actual_values(change.name, change.resource) or [None]
        old = " / ".join(format_value(change.name, value, self._lang) for value in actual)
        return f"{format_setting(change, self._lang)}: {old} → {format_value(change.name, change.value, self._lang)}"

    # Commands

    def select_setting(self, name: str) -> None:
        """Put a setting on the slider, and keep the changes to the others."""
        self.setting = name
        self.resource = self.changes[name].resource if name in self.changes else None

    def select_resource(self, resource: str | None) -> None:
        """Limit the selected setting to one resource, or apply it to all."""
        self.resource = resource
        if change := self.changes.get(self.setting):
            self.changes[self.setting] = change._replace(resource=resource)
            self.restart()

    def choose(self, choice: Choice) -> None:
        """Move the slider to one of `list_choices`."""
        if choice.change is None:
            self.remove(self.setting)
        else:
            self.changes[self.setting] = choice.change
            self.restart()

    def remove(self, name: str) -> None:
        """Remove the change to a setting, if there is one."""
        self.changes.pop(name, None)
        self.restart()

    def clear(self) -> None:
        """Remove all changes."""
        self.changes.clear()
        self.restart()

    def enforce_quorum(self) -> None:
        """Add the change that a comparison with `needs_quorum` suggests, and put it on the slider."""
        self.changes[ENFORCE_QUORUM.name] = ENFORCE_QUORUM
        self.select_setting(ENFORCE_QUORUM.name)
        self.restart()

    def set_command(self, line: str) -> None:
        """Set the command that runs before the user's first action. A blank line removes it."""
        self.remove(COMMAND)
        if line.strip():
            self.changes[COMMAND] = SettingChange(COMMAND, line.strip())

    def restart(self) -> None:
        """Discard the result and any unfinished work."""
        self._builder = self._quorum_trial = self.comparison = None
        self.error = self.error_details = ""
        self.progress = (0, 0)
        self.is_canceled = False
        self.version += 1

    def cancel(self) -> None:
        """Stop working until the next change or `restart`."""
        self.restart()
        self.error = translate("what_if.panel.canceled", self._lang)
        self.is_canceled = True

    def adopt(self) -> None:
        """Close the panel, and make the finished alternative the Board's session."""
        if self.comparison is None or not self.changes or self._controller.what_if_obstacle:
            return
        alternative = self.comparison.alternative
        if not self._has_logs:  # The preview omitted the nodes' logs, so build it again with them.
            builder = self._create_builder(logs=True)
            for _ in builder.build():
                pass
            _, alternative = observe_runs(builder)
        changes = translate("list.separator", self._lang).join(map(self.describe_change, self.changes.values()))
        self.clear()
        self._controller.close_what_if()
        note = translate("what_if.adopted_changes", self._lang, changes=changes)
        self._controller.adopt(alternative, note, caption=describe_adoption(alternative.world, self._lang))

    # Work

    def _create_builder(self, *, logs: bool) -> AlternativeBuilder[Session]:
        self._has_logs = logs
        return AlternativeBuilder(self._session, list(self.changes.values()), logs=logs)

    @property
    def is_pending(self) -> bool:
        """Whether `advance` has work to do."""
        return self.comparison is None and not self.error

    def advance(self, seconds: float = inf) -> None:
        """Repeat inputs for about `seconds` of real time, and at least one. Set `comparison` or `error` at the end."""
        if not self.is_pending:
            return
        deadline = time.monotonic() + seconds
        try:
            # A preview omits the logs, unless building it again for `adopt` would be slow.
            is_long = len(self._session.history) > MAX_PREVIEW_INPUTS
            builder = self._builder or self._create_builder(logs=is_long)
            self._builder = builder
            if not self._build_until(builder, deadline):
                return
            # If a cluster with more nodes has ignored a loss of quorum, also try it with quorum enforced.
            self._quorum_trial = self._quorum_trial or create_quorum_trial(builder)
            if self._quorum_trial and not self._build_until(self._quorum_trial, deadline):
                return
            self.comparison = Comparison(builder, self._quorum_trial, lang=self._lang, is_on_board=True)
        except Exception as error:
            self._builder = None
            self.error = str(error) if isinstance(error, SessionError) else self._controller.handle_error(error)
            self.error_details = error.details if isinstance(error, RefusedChangeError) else ""

    def _build_until(self, builder: AlternativeBuilder[Session], deadline: float) -> bool:
        """Repeat inputs until `time.monotonic` reaches the deadline, and return whether none are left."""
        for done, total in builder.build():
            self.progress = done, total
            if done < total and time.monotonic() >= deadline:
                builder.alternative.replay.timeline(actions=1)  # Sampling all steps at the end would block the kernel.
                return False
        return True
