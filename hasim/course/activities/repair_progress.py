"""How far a learner has come with the repair of an incident.

The learner's changes are compared with those of the sample solution. A cause counts as touched once a setting on its
topic has changed, and only then may it be named.
"""

from collections.abc import Iterator, Sequence
from functools import cached_property
from typing import Any, Final

from hasim.core.cib.secrets import mask_text
from hasim.course.activities import loose_ends, slips
from hasim.course.activities.diagnosis import MAX_COMMANDS
from hasim.course.activities.interventions import is_file_edit, is_local_edit
from hasim.course.activities.loose_ends import LooseEnd
from hasim.course.activities.sample_repair import RepairStep, SampleRepair
from hasim.course.activities.site_settings import (
    FileVersion,
    SiteSetting,
    is_on_other_primitive,
    is_same_kind_of_constraint,
    list_changed_settings,
    read_site_settings,
)
from hasim.explain.live.attempts import Attempt, PastCommand, classify_attempts
from hasim.explain.live.changing_commands import find_change
from hasim.explain.live.refusals import list_names
from hasim.replay.log.inputs import RunAction
from hasim.replay.log.steps import Step
from hasim.replay.sandbox import Sandbox, simulate
from hasim.session import Session
from hasim.simulator.stack.status.records import OperationRecord
from hasim.simulator.stack.world import World

MAX_AIMED_REMOVALS: Final = 3
"""Whoever removes more files than this has not singled one of them out."""


class RepairProgress:
    """The changes in the attempt `session`, in relation to the solution `sample`.

    With `has_one_cause`, all the steps of the solution belong together.

    Attributes
    ----------
    now : dict
        The settings of the attempt.
    changed, edits, deviations : list of SiteSetting
        The settings that differ from the start, the lasting ones of those, and of those the ones that the solution
        does not change in the same way.
    named, hidden : list of SiteSetting
        The settings of the solution that belong to the touched causes, and to the others.
    has_begun : bool
        Whether a lasting setting of the solution has been touched.
    """

    def __init__(self, session: Session, sample: SampleRepair, *, has_one_cause: bool) -> None:
        self.session = session
        self.sample = sample
        self.now = read_site_settings(session.world)
        self.changed = list_changed_settings(sample.start, self.now)
        self.edits = [setting for setting in self.changed if setting.is_lasting]
        self.deviations = [own for own in self.edits if not self._is_like_sample(own)]
        touched = [setting for setting in sample.settings if self._is_touched(setting)]
        touched += [setting for _, _, settings in self._misplaced for setting in settings]
        touched += self._stray_files
        topics = {setting.topic for setting in touched if setting.is_lasting}
        self.named = [setting for setting in sample.settings if setting in touched or setting.topic in topics]
        self.has_begun = bool(topics)
        if self.has_begun and has_one_cause:
            self.named = sample.settings
        self.hidden = [setting for setting in sample.settings if setting not in self.named]

    # What the learner has touched

    def list_relatives(self, setting: SiteSetting) -> list[SiteSetting]:
        """List the learner's changes on the topic of a setting of the sample solution."""
        sample = setting, self.sample.solved.get(setting)
        relatives = []
        for own in self.changed:
            if is_on_other_primitive(own, setting, self.sample.start):
                continue
            is_new = own not in self.sample.start
            is_variant = is_new and is_same_kind_of_constraint(sample, (own, self.now[own]))
            is_misnamed = is_new and slips.is_misnamed(own, setting, has_same_value=self.now[own] == sample[1])
            if own.topic == setting.topic or is_variant or is_misnamed or slips.is_misspelling(own, setting):
                relatives.append(own)
        return relatives

    def _is_like_sample(self, own: SiteSetting) -> bool:
        """Return whether the solution makes the same change. One fresh copy of a database is like another."""
        if own.kind == "data":
            return own in self.sample.settings
        return self.now.get(own) == self.sample.solved.get(own)

    def _is_touched(self, setting: SiteSetting) -> bool:
        """Return whether the learner has worked on a setting of the solution, if only until the next reboot."""
        for own in self.list_relatives(setting):
            if own.is_lasting or own.kind == "open":
                is_attempt = self._is_aimed_at(own, setting)
            elif own.kind == "resumed":
                is_attempt = own in self.now
            else:  # Stopping something, or a standby, is no attempt at a repair.
                is_attempt = own in self.sample.settings and self._is_like_sample(own) and own.place == setting.place
            if is_attempt:
                return True
        return False

    def _is_aimed_at(self, own: SiteSetting, setting: SiteSetting) -> bool:
        """Return whether a change is about a setting of the solution, and does not only share its file or firewall."""
        start = self.sample.start
        if own.kind == "file" and own not in self.now:
            removed = [each for each in self.edits if each.kind == "file" and each not in self.now]
            return len(removed) <= MAX_AIMED_REMOVALS
        if own.place == setting.place or own.kind not in ("file", "firewall", "open"):
            return True
        wanted = _list_changed_items(start.get(setting), self.sample.solved.get(setting))
        return not wanted.isdisjoint(_list_changed_items(start.get(own), self.now.get(own)))

    def _is_edited(self, setting: SiteSetting) -> bool:
        """Return whether the learner has a version of their own of a lasting setting of the sample solution."""
        if setting.kind in ("constraint", "data") and setting in self.sample.solved:  # Removing it is not enough.
            return any(own.kind == setting.kind and own in self.now for own in self.list_relatives(setting))
        if setting.kind == "file" and setting not in self.sample.start:  # The learner may choose another name.
            return any(own.kind == "file" and own.place == setting.place for own in self.list_relatives(setting))
        if setting in self.edits or setting.is_local:
            return setting in self.edits
        # On a group or its member, or as a default, the solution's value is only misplaced. Any other one is tried.
        deviations = (own for own in self.list_relatives(setting) if own in self.deviations)
        versions = (own for own in deviations if own.name == setting.name and own.kind in (setting.kind, "option"))
        return any(self.now.get(own) not in (None, self.sample.solved.get(setting)) for own in versions)

    @cached_property
    def _commands(self) -> list[tuple[World, RunAction, Step]]:
        """The learner's commands, each with the world before it and its step."""
        history = self.session.history
        worlds = [self.session.replay.initial_world, *(step.world for step in history)]
        pairs = zip(worlds, history, strict=False)
        return [(world, step.input.action, step) for world, step in pairs if isinstance(step.input.action, RunAction)]

    @cached_property
    def _idle_edits(self) -> list[RunAction]:
        """The latest commands that were meant to change something on their machine, but did not."""
        edits = [command for command in self._commands if any(map(is_local_edit, command[2].programs))]
        return [action for before, action, step in edits[-MAX_COMMANDS:] if not self._has_edited(before, step.world)]

    @cached_property
    def _misplaced(self) -> list[tuple[RunAction, str, list[SiteSetting]]]:
        """The commands that changed nothing, each with another node and what they would repair there."""
        local = (setting for setting in self.sample.settings if setting.is_local and setting.is_lasting)
        waiting = [setting for setting in local if not self._is_edited(setting)]
        if not waiting:
            return []
        found = []
        for action in self._idle_edits:
            for node in sorted({setting.place for setting in waiting} - {action.node}):
                if self.session.world.machines[node].on:
                    sandbox = Sandbox(self.session.world)
                    sandbox.run(node, action.line)
                    changed = list_changed_settings(self.now, read_site_settings(sandbox.world))
                    if settings := [setting for setting in waiting if setting in changed]:
                        found.append((action, node, settings))
        return found

    @cached_property
    def _stray_files(self) -> dict[SiteSetting, str]:
        """The files of the solution that the learner has put at another path, each with that path."""
        waiting = (each for each in self.sample.settings if each.kind == "file" and not self._is_edited(each))
        return {each: path for each in waiting if (path := slips.find_stray_file(self.session, self.sample, each))}

    def find_missed_command(self) -> LooseEnd | None:
        """Return a clear or a cleanup that was given the wrong resource."""
        return slips.find_missed_command(self._commands, self.session.world, self.sample.solved)

    def _has_edited(self, before: World, after: World) -> bool:
        changed = list_changed_settings(read_site_settings(before), read_site_settings(after))
        return any(setting.is_lasting for setting in changed)

    def find_refusal(self) -> Attempt | None:
        """Return the last change that was refused, unless a setting has been changed since."""
        commands = [PastCommand(action.node, action.line, step.result, world) for world, action, step in self._commands]
        refused, _ = classify_attempts(commands, list_names(self.session.world))
        if not refused:
            return None
        after = next(step.world for _, _, step in self._commands if step.result is refused[-1].command.result)
        return None if self._has_edited(after, self.session.world) else refused[-1]

    def find_idle_edit(self) -> RunAction | None:
        """Return the latest edit of a file, if it has changed nothing, as when a pattern does not match."""
        edits = [action for _, action, step in self._commands if any(map(is_file_edit, step.programs))]
        if not edits or self._misplaced:
            return None
        # The same line may have been right for another node.
        is_idle = all(action in self._idle_edits for action in edits if action.line == edits[-1].line)
        return edits[-1] if is_idle else None

    def find_relapse(self) -> str:
        """Return a resource that has failed again since the learner's last cleanup, or ""."""
        failed = {end.name for end in loose_ends.find_failures(self.session.world)}
        relapses: list[str] = []
        for step in reversed(self.session.history):
            operations = (record for record in step.records if isinstance(record, OperationRecord) and record.failed)
            relapses += (record.resource for record in operations if record.resource in failed)
            if any(change.topic == "cleanup" for change in filter(None, map(find_change, step.programs))):
                return relapses[0] if relapses else ""
        return ""

    # What is missing

    def list_loose_ends(self) -> list[LooseEnd]:
        """List the steps that are missing from the repair that the learner has begun, in their order."""
        ends = [LooseEnd("misplaced", mask_text(action.line), node, action.node) for action, node, _ in self._misplaced]
        misplaced = {setting.name for _, _, settings in self._misplaced for setting in settings}
        ends += [end for end in self.list_unedited() if end.name not in misplaced]
        return [*ends, *self.find_follow_ups(self.session, self.named)]

    def list_unedited(self) -> list[LooseEnd]:
        """List the lasting settings of the touched causes that are as they were."""
        ends = []
        for setting in self.named:
            kind, name, place = setting
            if not setting.is_lasting or self._is_edited(setting) or (kind, name) == ("boot", "corosync"):
                continue
            # Two copies of a file agree just as well if the other one has been changed.
            if kind == "file" and any(self._is_copy_of(own, setting) for own in self.edits):
                continue
            key: str = kind if setting in self.sample.start else f"no_{kind}"
            if setting in self._stray_files:
                ends.append(LooseEnd("stray_file", self._stray_files[setting], place))
            if kind == "firewall" and SiteSetting("open", name, place) in self.changed:
                key = "unsaved"
            elif setting in self.edits:
                key = "unreplaced" if kind == "constraint" else kind
            elif not setting.is_local:
                typos = (own for own in self.edits if slips.is_misspelling(own, setting))
                ends += [LooseEnd("misspelled", own.name) for own in typos]
                key = "value" if setting in self.sample.start else "no_value"
            ends.append(LooseEnd(key, name, place, setting=setting))
        return ends

    def _is_copy_of(self, own: SiteSetting, setting: SiteSetting) -> bool:
        return own.name == setting.name and own in self.now and self.now[own] == self.now.get(setting)

    def find_follow_ups(self, session: Session, named: Sequence[SiteSetting]) -> Iterator[LooseEnd]:
        """Yield the steps that would put the changes of a session into effect, unless the solution omits them too."""
        sample = self.sample
        now = read_site_settings(session.world)
        changed = list_changed_settings(sample.start, now)
        omitted = [end[:3] for end in self._omitted_by_sample]
        found: list[LooseEnd] = []
        if not self.has_begun:  # The solution says which nodes need the files that it changes.
            found += loose_ends.find_uneven_files(session, sample.start, now)
        found += loose_ends.find_foreign_data(session.world, changed)
        found += loose_ends.find_unread_changes(session, changed)
        states = [setting for setting in dict.fromkeys([*changed, *named]) if not setting.is_lasting]
        for setting in sorted(states, key=lambda setting: setting.kind in ("active", "switch")):
            if end := loose_ends.find_temporary_state(setting, session.world, now, sample.solved):
                found.append(end)
        if self.edits or self.named:
            found += loose_ends.find_failures(session.world)
        return (end for end in found if end[:3] not in omitted)

    @cached_property
    def _omitted_by_sample(self) -> list[LooseEnd]:
        solved = self.sample.session
        return [*loose_ends.find_unread_changes(solved, self.sample.settings), *loose_ends.find_failures(solved.world)]

    # The trials on a copy

    def finish(
        self, session: Session, settings: Sequence[SiteSetting], done: Sequence[SiteSetting] | None = None
    ) -> Session:
        """Return a copy with the solution's steps for some settings, and with the steps that put changes into effect.

        `done` has the settings of an earlier call, if this one continues it.
        """
        is_first = done is None
        if settings or not is_first:
            for end in self.find_follow_ups(session, ()):  # The solution's commands need the cluster.
                if end.key in ("active", "power"):
                    session = simulate(session, *end.inputs)
            for step in self.sample.steps:
                if self._is_due(step, settings, (done or ()) if self.has_begun else ()):
                    session = _apply_inputs(session, step.inputs)
        if not is_first:
            session = self._power_on(session)
        return self._take_follow_ups(session, settings, may_copy=is_first)

    def _power_on(self, session: Session) -> Session:
        """Return a copy with the nodes on that the solution reboots by a fencing, which the learner may avert."""
        for node in session.nodes:
            if not session.world.machines[node].on and self.sample.session.world.machines[node].on:
                session = simulate(session, {"fault": "power-on", "node": node})
        return session

    def _take_follow_ups(self, session: Session, settings: Sequence[SiteSetting], *, may_copy: bool) -> Session:
        """Return a copy on which the changes are in effect and, with `may_copy`, the files are on every node."""
        applied = []
        for _ in range(2):  # A copied file has to be read, too.
            for end in self.find_follow_ups(session, settings):
                is_copy = end.key in ("file", "no_file")
                if end.inputs and end.inputs not in applied and (may_copy or not is_copy):
                    applied.append(end.inputs)
                    session = simulate(session, *end.inputs)
        return session

    def _is_due(self, step: RepairStep, settings: Sequence[SiteSetting], done: Sequence[SiteSetting]) -> bool:
        """Return whether a step of the solution concerns only `settings`, and replaces no work of the learner."""
        own = [setting for setting in step.settings if setting in self.sample.settings]
        if any(setting not in settings for setting in own):
            return False
        return not any(setting in done or self._is_edited(setting) for setting in own if setting.is_lasting)

    def has_deviations_on(self, copy: Session) -> bool:
        """Return whether one of the `deviations` remains on a copy. A step of the solution may have replaced it."""
        settings = read_site_settings(copy.world)
        return any(settings.get(own) != self.sample.solved.get(own) for own in self.deviations)

    def is_repaired(self, copy: Session) -> bool:
        """Return whether the solution's commands for the untouched causes have worked on a copy."""
        settings = read_site_settings(copy.world)
        return all(settings.get(setting) != self.sample.start.get(setting) for setting in self.hidden)


def _list_changed_items(before: object, after: object) -> set[object]:
    """Return the firewall rules that differ, or the first words of the lines of a file that do."""
    if isinstance(before, frozenset) and isinstance(after, frozenset):
        return set(before ^ after)
    old, new = (set(each.text.splitlines()) if isinstance(each, FileVersion) else set() for each in (before, after))
    return {words[0] for line in old ^ new if (words := line.strip(" \t#").split())}


def _apply_inputs(session: Session, inputs: Sequence[dict[str, Any]]) -> Session:
    """Apply inputs to a copy, without the commands for a node that is off."""
    usable = [data for data in inputs if "at" not in data or session.world.machines[data["at"]].on]
    return simulate(session, *usable, settle=False)
