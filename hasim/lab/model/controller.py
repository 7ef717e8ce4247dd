"""The commands of a Board. Widgets call them and observe the resulting state."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from hasim.course.notebooks import detect_command_language
from hasim.course.predictions import PredictionLog
from hasim.i18n import format_list, translate
from hasim.lab.model.autosave import Autosave
from hasim.lab.model.branches import BranchSet
from hasim.lab.model.history import NotableEventIndex, can_split_wait, split_wait
from hasim.lab.model.lecture import Lecture
from hasim.lab.model.playback import PlaybackLoop, Tick
from hasim.lab.model.state import BoardState
from hasim.lab.model.user_actions import StepOutcome, UserAction, create_power_action
from hasim.pacemaker.event_text import describe_record
from hasim.session import CommandResult, Session, SessionError
from hasim.session.inputs import FaultAction, SessionInput

if TYPE_CHECKING:
    from hasim.importers import ImportedConfig


class BoardController(BoardState):
    """Applies commands to the session, one undoable step each, and owns the lecture, predictions and autosave."""

    def __init__(self, session: Session, lang: str) -> None:
        super().__init__(session, lang)
        self.tools = detect_command_language()
        """The command syntax that clicks use: crm or pcs."""
        self.notable_events = NotableEventIndex(lang)
        self.player = PlaybackLoop()
        self.lecture = Lecture(self)
        self.prediction_log = PredictionLog(self._save_predictions)
        self.autosave: Autosave | None = None
        self.imported_config: ImportedConfig | None = None
        """The configuration that the session was imported from, if any."""
        self.observe(lambda _: self.player.interrupt(), "revision")

    def enable_autosave(self, path: str) -> None:
        """Save the branches and predictions to a file after each change."""
        self.autosave = Autosave(self, path, self.prediction_log)

    def _save_predictions(self) -> None:
        if self.autosave:
            self.autosave.save()

    def open(self, session: Session, *, imported_config: ImportedConfig | None = None, note: str = "") -> None:
        """Switch to an unrelated session, after archiving the autosave file of the current one."""
        if self.autosave:
            self.autosave.archive()
        self.prediction_log.reset()
        self.imported_config = imported_config
        note = note or translate("keep.opened", self.lang, count=len(session.history))
        self.replace_branches(BranchSet(session, self.lang), note)

    def explain(self, name: str) -> None:
        """Request the explanation of a resource or node, unless results are hidden."""
        if not self.hidden:
            self.explained = ""  # Notify the observers even if the name is unchanged.
            self.explained = name

    def dismiss(self) -> None:
        """Close the open panel. In large mode, also close the advanced controls or, if they are closed, the mode."""
        if self.large and not self.expanded:
            self.large = False
            return
        self.panel = ""
        if self.large:
            self.expanded = False

    # -- nodes and resources ----------------------------------------------------------------------------------------

    def kill(self, resource: str, node: str | None = None) -> None:
        """Call `Session.kill` and show the result."""
        note = translate("board.kill.command", self.lang, resource=resource)
        self._apply(lambda: self.session.kill(resource, node, settle=False), attempt=note)

    def freeze_sbd(self, node: str) -> None:
        """Freeze sbd on the node, so that nothing feeds its watchdog; systemd would start a killed one again."""
        self._apply(lambda: self.session.run(node, "pkill -STOP sbd"))

    def power(self, node: str, on: bool) -> None:
        """Call `Session.power` and show the result."""
        self._apply(lambda: self.session.power(node, on, settle=False))

    def fault(self, kind: str, **where: Any) -> None:
        """Call `Session.fault` and show the result."""
        self._apply(lambda: self.session.fault(kind, **where))

    def standby(self, node: str) -> None:
        """Call `Session.standby` and show the result."""
        self._apply(lambda: self.session.standby(node, settle=False, tools=self.tools))

    def online(self, node: str) -> None:
        """Call `Session.online` and show the result."""
        self._apply(lambda: self.session.online(node, settle=False, tools=self.tools))

    def cleanup(self, resource: str, node: str | None = None) -> None:
        """Call `Session.cleanup` and show the result."""
        self._apply(lambda: self.session.cleanup(resource, node, settle=False, tools=self.tools))

    def move(self, resource: str, node: str, force: bool = False) -> None:
        """Call `Session.move` and show the result."""
        note = f"({translate('offer.move', self.lang, resource=resource, node=node)})"
        self._apply(lambda: self.session.move(resource, node, force, settle=False, tools=self.tools), attempt=note)

    def unmove(self, resource: str) -> None:
        """Call `Session.unmove` and show the result."""
        self._apply(lambda: self.session.unmove(resource, settle=False, tools=self.tools))

    def call_from_widget(self, verb: Callable[..., None], *arguments: object) -> None:
        """Call a verb from a widget callback, where a rejection is logged but cannot be raised to anyone."""
        with suppress(SessionError):
            verb(*arguments)

    def _apply(self, verb: Callable[[], object], attempt: str = "") -> None:
        """Call a session verb, log its inputs, show the first frame and settle; a SessionError is logged and raised.

        With `attempt`, the error is logged as the output of that line, which a hidden Board does not reveal.
        """
        rejection: SessionError | None = None

        def action() -> None:
            nonlocal rejection
            start = len(self.session.history)
            try:
                verb()
            except SessionError as error:
                rejection = error
                self.outcome = StepOutcome([attempt], str(error)) if attempt else StepOutcome(error=str(error))
                return
            self.show_progress()
            for step in self.session.history[start:]:
                applied = step.input.action
                note = self._describe_fault(applied) if isinstance(applied, FaultAction) else ""
                self._log_input(UserAction(step.input.to_json(), note))
                self._log_result(step.result)
            if self.auto:
                self._settle()

        self.run_step("", action, grouped=True)
        if rejection is not None:
            raise rejection

    def _describe_fault(self, fault: FaultAction) -> str:
        if fault.kind in ("power-on", "power-off"):
            return create_power_action(fault.where["node"], fault.kind == "power-on", self.lang).note
        values = (value for key, value in fault.where.items() if key != "link")
        names = [name for value in values for name in (value if isinstance(value, list) else [value])]
        if fault.where.get("link"):
            names.append(translate("panel.faults.link", self.lang))
        verb = translate(f"panel.faults.{fault.kind}", self.lang)
        return translate("panel.faults.command", self.lang, verb=verb, where=format_list(names, self.lang))

    # -- time -------------------------------------------------------------------------------------------------------

    def step(self) -> None:
        """Advance to the next event."""

        def action() -> None:
            step = self.session.step()
            seen = (
                [describe_record(record, self.lang) for record in step.records]
                if step
                else [translate("board.quiet", self.lang)]
            )
            self.outcome.printed = "\n".join(seen)

        self.run_step(translate("board.next.command", self.lang), action, grouped=True)

    def settle(self) -> None:
        """Let time pass until nothing is under way."""
        self.run_step(translate("board.settle.command", self.lang), self._settle, grouped=True)

    def undo(self) -> None:
        """Undo the last click, or the last cell that did something."""
        self.run_step(translate("board.undo.command", self.lang), self.session.undo)

    def redo(self) -> None:
        """Redo what was undone last."""
        self.run_step(translate("board.redo.command", self.lang), self.session.redo)

    def reset(self) -> None:
        """Go back to the beginning."""
        self.run_step(translate("board.reset.command", self.lang), self.session.reset)

    def seek(self, moment: int) -> None:
        """Go to the moment after that number of inputs; later ones can be redone until something new is done."""
        last = len(self.session.history) + len(self.session.redo_stack)
        moment = min(max(moment, 0), last)
        note = translate("panel.travel.to", self.lang, moment=moment, last=last)
        self.run_step(note, lambda: self.session.seek(moment))

    def seek_by(self, by: int) -> None:
        """Go forward by that number of inputs, or back if it is negative."""
        self.seek(len(self.session.history) + by)

    def seek_notable(self, forth: bool, kind: str = "") -> None:
        """Go to the nearest later (or earlier) notable moment; `kind` is one of `moments.KINDS`, "" for any."""
        self.run_step("", lambda: self._seek_notable(forth, kind))

    def _seek_notable(self, forth: bool, kind: str) -> None:
        moment = self.notable_events.find_nearest(self.session, forth, kind)
        if moment is None:
            self.outcome.lines = [translate("moment.none", self.lang)]
            return
        last = len(self.session.history) + len(self.session.redo_stack)
        self.session.seek(moment)
        before = self.session.history[-2].world if moment > 1 else self.session.initial_world
        found = self.notable_events.get_events(before, self.session.history[-1])
        self.outcome.lines = [translate("panel.travel.to", self.lang, moment=moment, last=last)]
        self.outcome.printed = "\n".join(
            f"{translate(f'moment.{each}', self.lang)}: {'; '.join(texts)}" for each, texts in found.items()
        )

    def toggle_replay(self) -> None:
        """Start or stop redoing the undone inputs one by one."""

        def redo_input() -> bool:
            self.seek_by(1)
            return self.session.can_redo

        self._toggle_playback("play", redo_input)

    def toggle_live(self) -> None:
        """Start or stop advancing from event to event."""

        def advance() -> bool:
            length = len(self.session.history)
            self.step()
            return len(self.session.history) > length

        self._toggle_playback("live", advance)

    def _toggle_playback(self, name: str, tick: Tick) -> None:
        if self.player.playing == name:
            self.player.stop()
        else:
            self.player.play(name, tick)

    # -- branches ---------------------------------------------------------------------------------------------------

    def fork_branch(self, name: str) -> None:
        """Start a branch here and switch to it, which replaces `session`. The original keeps its undone inputs."""
        self.run_step(
            translate("panel.travel.forked", self.lang, name=name), lambda: self._activate(self.branches.fork(name))
        )

    def split_last_wait(self) -> None:
        """Start a branch in which the last input is split into one wait for each event."""

        def action() -> None:
            if not can_split_wait(self.session):
                self.outcome = StepOutcome([translate("panel.travel.folded", self.lang)])
                return
            branch = self.branches.fork(name)
            split_wait(branch)
            self._activate(branch)

        name = translate("panel.travel.unfolded.name", self.lang, moment=len(self.session.history))
        self.run_step(translate("panel.travel.unfolded", self.lang, name=name), action)

    def replay_on_branch(self, name: str, branch: Session, inputs: Iterable[SessionInput], note: str) -> None:
        """Add a branch that was forked elsewhere, switch to it, and show these inputs as one film."""
        self.run_step("", lambda: self._activate(self.branches.add(name, branch)))

        def action() -> None:
            for each in inputs:
                self.session.apply(each.action)
                self.show_progress()

        self.run_step(note, action, grouped=True)

    def discard_branch(self, name: str, home: str) -> None:
        """Switch to the branch `home` and delete the branch `name`, as far as they still exist."""

        def action() -> None:
            if name == self.branches.name and home in self.branches.names:
                self.branches.delete()
            if home in self.branches.names:
                self._activate(self.branches.switch(home))

        self.run_step(translate("panel.travel.switched", self.lang, name=home), action)

    def switch_branch(self, name: str) -> None:
        """Switch to another branch, at the moment where it was left."""
        self.run_step(
            translate("panel.travel.switched", self.lang, name=name), lambda: self._activate(self.branches.switch(name))
        )

    def rename_branch(self, name: str) -> None:
        """Rename the present branch."""
        note = translate("panel.travel.renamed", self.lang, old=self.branches.name, new=name.strip())
        self.run_step(note, lambda: self._activate(self.branches.rename(name)))

    def delete_branch(self) -> None:
        """Delete the present branch and switch to the oldest other one."""
        note = translate("panel.travel.deleted", self.lang, name=self.branches.name)
        self.run_step(note, lambda: self._activate(self.branches.delete()))

    def _activate(self, branch: Session) -> None:
        super()._activate(branch)
        if self.autosave:
            self.autosave.watch_branches()

    # -- how a step is done -----------------------------------------------------------------------------------------

    def run_actions(self, find: Callable[[], UserAction | None]) -> None:
        """Do the deed that `find` returns, let the cluster settle if `auto` is set, and show the outcome or error."""

        def action() -> None:
            deed = find()
            if deed is None:
                return
            for each in (*deed.first, deed):
                if not self._run_action(each) and not deed.always:
                    break
            if self.auto:
                self._settle()

        self.run_step("", action, grouped=True)

    def _run_action(self, deed: UserAction) -> bool:
        """Do one deed; returns False if its command failed."""
        self._log_input(deed)
        result = self.session.apply(deed.data).result
        self.show_progress()
        self._log_result(result)
        return not result.exit

    def _log_input(self, deed: UserAction) -> None:
        self.outcome.lines += self.outcome.printed.splitlines()
        self.outcome.lines.append(deed.describe(self.session.world))

    def _log_result(self, result: CommandResult) -> None:
        self.outcome.printed = result.stdout + result.stderr
        if result.exit:
            self.outcome.printed += "# " + translate("board.exit", self.lang, status=result.exit)

    def _settle(self) -> None:
        if not self.session.settle():
            self.outcome.error = translate("board.unsettled", self.lang, count=600)
