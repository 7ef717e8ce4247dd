"""What a Board can do: one method for each verb, without widgets. `Board` adds the buttons and the pictures.

Every verb goes through `step`, which shows errors, makes each click one Undo, and refreshes the Board.
"""

from collections.abc import Callable, Iterable
from contextlib import nullcontext, suppress
from typing import Any

from hasim.cib import Unsupported
from hasim.course.notebooks import detect_command_language
from hasim.i18n import format_list, translate
from hasim.lab.model.branches import BranchError, BranchSet
from hasim.lab.model.history import NotableEventIndex, can_split_wait, split_wait
from hasim.lab.model.user_actions import StepOutcome, UserAction, create_power_action
from hasim.pacemaker.event_text import describe_record
from hasim.session import CommandResult, Session, SessionError, VerbError
from hasim.session.autosave_journal import has_same_start
from hasim.session.inputs import FaultAction, SessionInput


class BoardController:
    """The verbs on a session. `session` is the branch that is shown, `outcome` the log of the last step."""

    def __init__(self, session: Session, lang: str) -> None:
        self.session = session
        self.lang = lang
        self.outcome = StepOutcome()
        self.branches = BranchSet(session, lang)
        self.notable_events = NotableEventIndex(lang)
        self.tools = detect_command_language()
        """The family of tools whose commands a click types."""
        self.auto = True
        """Whether the cluster settles after each step."""

    def show_progress(self) -> None:
        """Show the first frame of a step that is still being computed; `Board` implements this."""

    def refresh(self) -> None:
        """Show the present state of the session; `Board` implements this."""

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

        def do() -> None:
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
                action = step.input.action
                note = self._describe_fault(action) if isinstance(action, FaultAction) else ""
                self._log_input(UserAction(step.input.to_json(), note))
                self._log_result(step.result)
            if self.auto:
                self._settle()

        self.run_step("", do, unit=True)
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

        def do() -> None:
            step = self.session.step()
            seen = (
                [describe_record(record, self.lang) for record in step.records]
                if step
                else [translate("board.quiet", self.lang)]
            )
            self.outcome.printed = "\n".join(seen)

        self.run_step(translate("board.next.command", self.lang), do, unit=True)

    def settle(self) -> None:
        """Let time pass until nothing is under way."""
        self.run_step(translate("board.settle.command", self.lang), self._settle, unit=True)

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
        self.run_step("", lambda: self._jump(forth, kind))

    def _jump(self, forth: bool, kind: str) -> None:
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

    # -- branches ---------------------------------------------------------------------------------------------------

    def fork_branch(self, name: str) -> None:
        """Start a branch here and switch to it, which replaces `session`. The original keeps its undone inputs."""
        self.run_step(
            translate("panel.travel.forked", self.lang, name=name), lambda: self._take(self.branches.fork(name))
        )

    def split_last_wait(self) -> None:
        """Start a branch in which the last input is split into one wait for each event."""

        def do() -> None:
            if not can_split_wait(self.session):
                self.outcome = StepOutcome([translate("panel.travel.folded", self.lang)])
                return
            branch = self.branches.fork(name)
            split_wait(branch)
            self._take(branch)

        name = translate("panel.travel.unfolded.name", self.lang, moment=len(self.session.history))
        self.run_step(translate("panel.travel.unfolded", self.lang, name=name), do)

    def replay_on_branch(self, name: str, branch: Session, inputs: Iterable[SessionInput], note: str) -> None:
        """Add a branch that was forked elsewhere, switch to it, and show these inputs as one film."""
        self.run_step("", lambda: self._take(self.branches.add(name, branch)))

        def do() -> None:
            for each in inputs:
                self.session.apply(each.action)
                self.show_progress()

        self.run_step(note, do, unit=True)

    def discard_branch(self, name: str, home: str) -> None:
        """Switch to the branch `home` and delete the branch `name`, as far as they still exist."""

        def do() -> None:
            if name == self.branches.name and home in self.branches.names:
                self.branches.delete()
            if home in self.branches.names:
                self._take(self.branches.switch(home))

        self.run_step(translate("panel.travel.switched", self.lang, name=home), do)

    def switch_branch(self, name: str) -> None:
        """Switch to another branch, at the moment where it was left."""
        self.run_step(
            translate("panel.travel.switched", self.lang, name=name), lambda: self._take(self.branches.switch(name))
        )

    def replace_branches(self, branches: BranchSet, note: str = "") -> None:
        """Replace all branches, by restored ones or by those of another session; `note` is for the log."""

        def do() -> None:
            moves = not has_same_start(self.session.header, branches.current.header)
            self.branches = branches
            self._take(branches.current)
            if moves:
                self._moved_in()

        self.run_step(note or translate("keep.resumed", self.lang), do)

    def _moved_in(self) -> None:
        """Called when the new session may have other machines; `Board` implements this."""

    def rename_branch(self, name: str) -> None:
        """Rename the present branch."""
        note = translate("panel.travel.renamed", self.lang, old=self.branches.name, new=name.strip())
        self.run_step(note, lambda: self._take(self.branches.rename(name)))

    def delete_branch(self) -> None:
        """Delete the present branch and switch to the oldest other one."""
        note = translate("panel.travel.deleted", self.lang, name=self.branches.name)
        self.run_step(note, lambda: self._take(self.branches.delete()))

    def _take(self, branch: Session) -> None:
        self.session = branch

    # -- how a step is done -----------------------------------------------------------------------------------------

    def run_actions(self, find: Callable[[], UserAction | None]) -> None:
        """Do the deed that `find` returns, let the cluster settle if `auto` is set, and show the outcome or error."""

        def do() -> None:
            deed = find()
            if deed is None:
                return
            for each in (*deed.first, deed):
                if not self._do(each) and not deed.always:
                    break
            if self.auto:
                self._settle()

        self.run_step("", do, unit=True)

    def _do(self, deed: UserAction) -> bool:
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

    def run_step(self, note: str, do: Callable[[], Any], *, unit: bool = False) -> None:
        """Call `do`, and show its outcome or its error.

        `note` stands in the log in place of a command; with `unit`, one Undo takes back all inputs that were added.
        """
        self.outcome = StepOutcome([note] if note else [])
        try:
            with self.session.undo_group() if unit else nullcontext():
                do()
        except Unsupported as error:
            self.outcome.error = translate("board.unsupported", self.lang, error=error)
        except BranchError as error:
            self.outcome = StepOutcome(error=str(error))
        except VerbError as error:
            self.outcome.error = str(error)
        except Exception as error:
            self.outcome.error = self.fault_of_ours(error)
        self.refresh()

    def show_error(self, error: Exception) -> None:
        """Show an error that was raised outside of `step`."""
        self.outcome = StepOutcome(error=self.fault_of_ours(error))
        self.refresh()

    def fault_of_ours(self, error: Exception) -> str:
        """The message for an internal error of hasim."""
        return translate("board.error", self.lang, error=f"{type(error).__name__}: {error}")

    def show_outcome(self, outcome: StepOutcome) -> None:
        """Show the outcome of inputs that were done elsewhere, as by a cell."""
        self.outcome = outcome
        self.refresh()

    def _settle(self) -> None:
        if not self.session.settle():
            self.outcome.error = translate("board.unsettled", self.lang, count=600)
