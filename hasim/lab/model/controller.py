"""The commands of a Board. Widgets call them and observe the resulting state."""

from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Any
from weakref import WeakSet

from hasim.core.configuration import MONITOR_SECONDS
from hasim.core.errors import VerbError
from hasim.course.lessons.notebooks import detect_command_language
from hasim.course.questions.predictions import PredictionLog
from hasim.i18n import format_list, translate
from hasim.i18n.display import format_duration
from hasim.i18n.notices import translate_notices
from hasim.lab.model.autosave import Autosave
from hasim.lab.model.branches import BranchSet
from hasim.lab.model.clock import RealTimeClock
from hasim.lab.model.kill_and_move_targets import list_movable
from hasim.lab.model.lecture import Lecture
from hasim.lab.model.state import ObservableBoardState
from hasim.lab.model.user_actions import StepOutcome, UserAction, create_power_action
from hasim.replay.editing.config_editor import pause_before_kill
from hasim.replay.log.admin_node import read_resources
from hasim.replay.log.board_actions import build_admin_command, choose_installed_tools
from hasim.replay.log.inputs import CALL_KEY, CLUSTER_KEY, PAUSE_KEY, FaultAction, RunAction, SessionInput, SettleAction
from hasim.replay.log.partitions import find_partition_changes
from hasim.replay.log.verbs import get_action
from hasim.session import CommandResult, Session, SessionError, Step
from hasim.simulator.stack import Simulation
from hasim.simulator.stack.settle import is_busy
from hasim.simulator.stack.status.event_text import describe_record
from hasim.simulator.stack.status.records import CleanupRecord, FailCountRecord
from hasim.simulator.tools.equivalents.verbs import CRM, LOW, get_verb
from hasim.views.labels import format_sides

if TYPE_CHECKING:
    from hasim.replay.terminal import Terminal


class BoardController(ObservableBoardState):
    """The controller that applies commands as undoable steps and owns the lecture, predictions, and autosave."""

    def __init__(self, session: Session, lang: str) -> None:
        super().__init__(session, lang)
        self.tools = detect_command_language()
        """The command syntax that clicks use: crm or pcs."""
        # By default, only a session created as a `Cluster` pauses before an action.
        self.pause_seconds = MONITOR_SECONDS / 2 if session.replay.header.get(CLUSTER_KEY) else 0.0
        """The simulated time that `pause` lets pass."""
        self.has_quick_clicks = True
        """Whether a click waits only for the cluster's reaction. In a lesson, it takes as long as a typed command."""
        self.trial_note = ""
        """The text above the diagram of a test copy, in place of the warning that changes are discarded."""
        self.clock = RealTimeClock(self)
        self.lecture = Lecture(self)
        self.prediction_log = PredictionLog(self._save_predictions)
        self.task_terminals: dict[str, Terminal] = {}
        """The terminal of each node that the task cards of this cluster share."""
        self.terminals: WeakSet[Terminal] = WeakSet()
        """All terminals on this cluster, including those of the Board."""
        self.autosave: Autosave | None = None

    def enable_autosave(self, path: str) -> None:
        """Save the branches and predictions to a file after each change."""
        self.autosave = Autosave(self, path, self.prediction_log)

    def _save_predictions(self) -> None:
        if self.autosave:
            self.autosave.save()

    def open(self, session: Session, *, note: str = "") -> None:
        """Switch to an unrelated session, after archiving the autosave file of the current one."""
        if self.autosave:
            self.autosave.archive()
        self.prediction_log.graded.clear()
        note = note or translate("save.opened", self.lang, count=len(session.history))
        self.replace_branches(BranchSet(session, self.lang), note)
        self.select("")  # The toolbar and the timeline choose again, even if the old name also exists here.

    def explain(self, name: str) -> None:
        """Request the explanation of a resource or node, unless results are hidden."""
        if not self.hidden:
            if name in list_movable(self.session):
                self.select(name)
            self.explained = name
            self.panel = "why"

    def toggle_scores(self, resource: str) -> None:
        """Show or hide the scores of a resource in the diagram."""
        self.scored = "" if self.scored == resource else resource

    def dismiss(self) -> None:
        """Close the open panel or, if there is none, leave large mode."""
        if not self.panel:
            self.large = False
        self.panel = ""

    def toggle_what_if(self) -> None:
        """Open or close the What if panel. If it is unavailable, show the reason."""
        if self.what_if_obstacle:
            self.show_outcome(StepOutcome(warning=self.what_if_obstacle))
        else:
            self.panel = "" if self.what_if_open else "what_if"

    def close_terminal(self) -> None:
        """Hide the terminal. Its shells and their scrollback are kept."""
        if self.terminal_open:
            self.panel = ""

    def pause(self, *, keep_undone: bool = True) -> None:
        """Let `pause_seconds` pass before an action if every resource runs, as it would while a person types.

        Like any input, a pause clears the redo stack. With `keep_undone`, it is skipped if there is anything to redo.
        """
        session = self.session
        would_discard_undone = keep_undone and session.replay.can_redo
        if not self.pause_seconds or not self.should_settle or would_discard_undone:
            return
        has_paused = bool(session.history) and session.history[-1].input.is_pause
        if not has_paused and all(session.running().values()) and not is_busy(Simulation(session.world)):
            session.apply({"wait": self.pause_seconds, PAUSE_KEY: True})

    def kill(self, resource: str, node: str | None = None) -> None:
        """Call `Session.kill` and show the result."""
        note = translate("board.kill.command", self.lang, resource=resource)
        pause = None
        if self.session.replay.header.get(CLUSTER_KEY) and self.should_settle:
            # In a `Cluster`, strike halfway between two monitors, so that the downtime is typical.
            pause = partial(pause_before_kill, self.session, resource, node)
        self._apply(lambda: self.session.kill(resource, node, settle=False), attempt=note, pause=pause)

    def perform(self, name: str, target: str, **arguments: Any) -> None:
        """Apply a verb of the table with the Board's commands, and show the result."""
        verb = get_action(name, self.lang)
        if verb.line:
            self._run_click(target, verb.line, name, target)
        else:
            self._apply(lambda: getattr(self.session, name)(target, **arguments, settle=False, tools=self.tools))

    def freeze(self, node: str, program: str, resource: str | None = None) -> None:
        """Make the processes of a program hang, by sending them SIGSTOP. They may belong to a `resource`."""
        targets = [resource] if resource else [program, node]
        self._run_click(node, f"pkill -STOP -x {program}", "freeze", *targets)

    def resume(self, node: str, program: str, resource: str | None = None) -> None:
        """Let the frozen processes of a program continue. They may belong to a `resource`."""
        targets = [resource] if resource else [program, node]
        self._run_click(node, f"pkill -CONT -x {program}", "resume", *targets)

    def confirm_fenced(self, node: str, peer: str) -> None:
        """Tell the partition of `peer` that a node is off. The cluster does not check this."""
        world = self.session.world
        tools = choose_installed_tools(world, peer, self.tools)
        if tools == CRM:  # crmsh does not confirm a node that is still a member, as it is after a failed stop.
            tools = LOW
        line = get_verb("node.clearstate").format(tools, {"target": node}, str(world.dialect))
        self._run_click(peer, line, verb="confirm-fenced", target=node)

    def _run_click(self, at: str, line: str, verb: str, target: str, node: str | None = None) -> None:
        """Run the command of a menu item on the node `at`, and record the verb and the targets of its label."""
        call = {"verb": verb, "target": target, "node": node}
        self._apply(lambda: self.session.apply({"at": at, "run": line, CALL_KEY: call}))

    def power(self, node: str, on: bool) -> None:
        """Call `Session.power` and show the result."""
        self._apply(lambda: self.session.power(node, on, settle=False))

    def fault(self, kind: str, **where: Any) -> None:
        """Call `Session.fault` and show the result."""
        self._apply(lambda: self.session.fault(kind, **where))

    def partition(self, *groups: Iterable[str]) -> None:
        """Call `Session.partition` and show the result."""
        self._apply(lambda: self.session.partition(*groups, settle=False))

    def heal(self) -> None:
        """Call `Session.heal` and show the result."""
        self._apply(lambda: self.session.heal(settle=False))

    def cleanup(self, resource: str | None = None, node: str | None = None) -> None:
        """Call `Session.cleanup` and show the result."""

        def clean_up() -> None:
            self.session.cleanup(resource, node, settle=False, tools=self.tools)
            # An unmanaged resource keeps its history, and loses only its fail count.
            records = self.session.history[-1].records
            if not any(isinstance(record, CleanupRecord | FailCountRecord) for record in records):
                key = "board.cleanup.nothing" if resource else "board.cleanup.nothing.all"
                self.outcome.reply = translate(key, self.lang, resource=resource)

        self._apply(clean_up)

    def move(self, resource: str, node: str, force: bool = False) -> None:
        """Call `Session.move` and show the result."""
        note = f"({translate('menu.move', self.lang, resource=resource, node=node)})"
        definition = read_resources(self.session.world).get(resource)
        obstacle = ""
        if definition and not any(leaf.managed for leaf in definition.leaves()):
            # crm_resource rejects the move of an unmanaged group with an error that does not say so.
            obstacle = translate("board.move.unmanaged", self.lang, resource=resource)
        self._apply(
            lambda: self.session.move(resource, node, force, settle=False, tools=self.tools),
            attempt=note,
            obstacle=obstacle,
        )

    def set_maintenance_mode(self, on: bool) -> None:
        """Set the cluster property ``maintenance-mode`` and show the result."""
        option = {"name": "maintenance-mode", "value": str(on).lower()}
        node, line = build_admin_command(self.session.world, "cluster.property", self.tools, self.lang, **option)
        self._apply(lambda: self.session.run(node, line))

    def edit_configuration(self, change: Callable[[Session], None]) -> None:
        """Call a building method such as `Session.add_resource`, and log its commands. The open panel stays open."""

        def action() -> None:
            session = self.session
            start = len(session.history)
            # Use the Board's syntax (crm or pcs) for this change, unless the session has its own.
            previous_tools = session.replay.tools
            session.replay.tools = previous_tools or self.tools
            try:
                change(session)
            finally:
                session.replay.tools = previous_tools
            for step in session.history[start:]:
                if isinstance(step.input.action, RunAction):
                    self._log_input(UserAction(step.input.to_json()))

        self.run_step("", action, grouped=True, keep_panel=True)

    def call_from_widget(self, verb: Callable[..., None], *arguments: object) -> None:
        """Call a session method and suppress its SessionError, which the log already shows."""
        with suppress(SessionError):
            verb(*arguments)

    def _apply(
        self, verb: Callable[[], object], attempt: str = "", pause: Callable[[], None] | None = None, obstacle: str = ""
    ) -> None:
        """Call a session method, log its inputs, show the first frame, and let the cluster settle.

        `verb` calls the method, and `pause` replaces the default pause before it. A SessionError is logged and
        reraised. `attempt` is a log line that describes the call. If it is given, the error is logged as its output, so
        it stays concealed while results are hidden. The caption then gives the `obstacle`, if one is known.
        """
        rejection: SessionError | None = None
        let_time_pass = pause or self.pause

        def action() -> None:
            nonlocal rejection
            let_time_pass()
            start = len(self.session.history)
            try:
                verb()
            except SessionError as error:
                rejection = error  # Raised below, because `run_step` catches all exceptions.
                self._log_rejection(error, attempt, obstacle)
                return
            self.show_progress()
            self._log_steps(self.session.history[start:])
            if self.should_settle:
                self._settle(is_quick=self.has_quick_clicks)

        self.run_step("", action, grouped=True)
        if rejection is not None:
            raise rejection

    def _log_rejection(self, error: SessionError, attempt: str, obstacle: str) -> None:
        """Log an error message as the output of the line `attempt`, if any, and use `obstacle` as the caption."""
        if attempt:
            output = error.output if isinstance(error, VerbError) else ""
            self.outcome = StepOutcome([attempt], output or str(error), failed=True)
        else:
            self.outcome = StepOutcome(error=str(error))
        self.outcome.reply = obstacle or translate("board.rejected", self.lang)

    def _log_steps(self, steps: Sequence[Step]) -> None:
        """Log the inputs of one command. The link faults of a partition share a line."""
        if change := next(find_partition_changes(steps), None):
            key = "board.partition.command" if len(change.sides) > 1 else "board.heal.command"
            self.outcome.lines.append(translate(key, self.lang, sides=format_sides(change.sides, self.lang)))
            return
        for step in steps:
            applied = step.input.action
            note = self._describe_fault(applied) if isinstance(applied, FaultAction) else ""
            self._log_input(UserAction(step.input.to_json(), note))
            self._log_result(step.result)

    def _describe_fault(self, fault: FaultAction) -> str:
        """Return the log line for a fault, which names its kind and its targets."""
        if fault.kind in ("power-on", "power-off"):
            return create_power_action(fault.where["node"], fault.kind == "power-on", self.lang).note
        # `where` is, for example, {"between": ["node1", "node2"], "link": 1}. Link 1 is the second network.
        names = []
        for key, value in fault.where.items():
            if key != "link":
                names += value if isinstance(value, list) else [value]
        if fault.where.get("link"):
            names.append(translate("panel.faults.link", self.lang))
        verb = translate(f"panel.faults.{fault.kind}", self.lang)
        return translate("panel.faults.command", self.lang, verb=verb, where=format_list(names, self.lang))

    def step(self) -> None:
        """Advance to the next event."""

        def action() -> None:
            step = self.session.step()
            if step:
                self.outcome.printed = "\n".join(describe_record(record, self.lang) for record in step.records)
            else:
                self.outcome.printed = translate("board.no_events", self.lang)

        self.run_step(translate("board.next.command", self.lang), action, grouped=True)

    def settle(self) -> None:
        """Advance until the cluster is idle."""
        self.run_step(translate("board.settle.command", self.lang), self._settle, grouped=True)

    def wait(self, seconds: float) -> None:
        """Let simulated time pass."""
        note = translate("panel.history.wait", self.lang, seconds=f"{seconds:g}")

        def wait() -> None:
            start = self.session.time
            if self.session.apply({"wait": seconds}).result.exit:
                duration = format_duration(self.session.time - start, self.lang)
                self.outcome.error = translate("session.wait_interrupted", self.lang, duration=duration)

        self.run_step(note, wait, grouped=True)

    def undo(self) -> None:
        """Revert the last click or cell."""
        self.run_step(translate("board.undo.command", self.lang), self.session.undo)

    def redo(self) -> None:
        """Reapply the last undone click or cell."""
        self.run_step(translate("board.redo.command", self.lang), self.session.redo)

    def seek(self, position: int, *, is_logged: bool = True) -> None:
        """Go to the state after `position` inputs. Later inputs can be redone until a new one is applied."""
        last = len(self.session.history) + len(self.session.replay.redo_stack)
        position = min(max(position, 0), last)
        note = translate("panel.history.to", self.lang, moment=position, last=last) if is_logged else ""
        self.run_step(note, lambda: self.session.replay.seek(position), keep_panel=True)

    def toggle_clock(self) -> None:
        """Start or pause the simulated clock. Like any input, starting it discards the undone inputs."""
        if not self.clock_running and self.session.replay.can_redo:
            self.session.replay.tick(0)
        self.clock_running = not self.clock_running
        self.show_outcome(StepOutcome())

    def fork_branch(self, name: str) -> None:
        """Create a branch at the current state and switch to it. The original keeps its redo stack."""
        self.run_step(
            translate("panel.history.forked", self.lang, name=name), lambda: self._activate(self.branches.fork(name))
        )

    def keep_branch(self, name: str, branch: Session) -> None:
        """Add a branch without switching to it."""
        self.branches.add(name, branch, switch=False)
        if self.autosave:
            self.autosave.watch_branches()

    def restore(self, checkpoint: Session) -> None:
        """Replace the history of the current branch with that of a checkpoint."""
        self.run_step("", lambda: self.session.replay.restore(checkpoint))

    def adopt(self, alternative: Session, note: str = "", caption: str = "") -> None:
        """Continue with an alternative in place of the current branch. `undo` reverts this."""
        if self.autosave and len(self.branches.names) > 1 and alternative.nodes != self.session.nodes:
            self.autosave.archive()  # The file has one header, so it cannot keep the other branches.

        def action() -> None:
            self.session.replay.adopt(alternative)
            self.outcome.reply = caption

        self.run_step(note or translate("what_if.adopted", self.lang), action)

    def replay_on_branch(self, name: str, branch: Session, inputs: Iterable[SessionInput], note: str) -> None:
        """Add a branch, switch to it and apply `inputs` as one animation."""
        self.run_step("", lambda: self._activate(self.branches.add(name, branch)), keep_panel=True)

        def action() -> None:
            for session_input in inputs:
                self.session.apply(session_input.action)
                self.show_progress()

        self.run_step(note, action, grouped=True, keep_panel=True)

    def discard_branch(self, name: str, previous: str) -> None:
        """Delete the branch `name` and switch to `previous`, ignoring branches that no longer exist."""

        def action() -> None:
            if name == self.branches.name and previous in self.branches.names:
                self.branches.delete()
            if previous in self.branches.names:
                self._activate(self.branches.switch(previous))

        self.run_step("", action, keep_panel=True)

    def switch_branch(self, name: str) -> None:
        """Switch to another branch."""
        self.run_step(
            translate("panel.history.switched", self.lang, name=name),
            lambda: self._activate(self.branches.switch(name)),
            keep_panel=True,
        )

    def delete_branch(self) -> None:
        """Delete the current branch and switch to the oldest remaining one."""
        note = translate("panel.history.deleted", self.lang, name=self.branches.name)
        self.run_step(note, lambda: self._activate(self.branches.delete()), keep_panel=True)

    def _activate(self, branch: Session) -> None:
        super()._activate(branch)
        if self.autosave:
            self.autosave.watch_branches()

    def run_actions(self, *user_actions: UserAction) -> None:
        """Apply actions as one step, up to the first that fails. Settle if `should_settle` is set."""

        def action() -> None:
            self.pause()
            for user_action in user_actions:
                self._log_input(user_action)
                result = self.session.apply(user_action.data).result
                self.show_progress()
                self._log_result(result)
                if result.exit:
                    break
            if self.should_settle:
                self._settle()

        self.run_step("", action, grouped=True)

    def run_in_terminal(self, call: Callable[[], None]) -> None:
        """Call a `Terminal` method as one step, and let the cluster settle if the call applied an input."""

        def action() -> None:
            self.pause()
            world = self.session.world
            call()
            if self.session.world is not world:  # Each input produces a new world.
                self.show_progress()
                if self.should_settle:
                    self._settle()

        self.run_step("", action, grouped=True)

    def _log_input(self, action: UserAction) -> None:
        self.outcome.lines += self.outcome.printed.splitlines()
        self.outcome.lines.append(action.describe(self.session.world))

    def _log_result(self, result: CommandResult) -> None:
        self.outcome.printed = translate_notices(result.stdout + result.stderr, self.lang)
        self.outcome.failed = bool(result.exit)
        if result.exit:
            self.outcome.printed += "# " + translate("board.exit", self.lang, status=result.exit)

    def _settle(self, *, is_quick: bool = False) -> None:
        with self.session._sample_inputs():  # The caption and the plots need the samples.
            step = self.session.apply(SettleAction(is_quick))
        if not step.settled:
            self.outcome.warning = translate("board.unsettled", self.lang, count=600)
