"""The card of a project, which plays the acceptance test and shows its results."""

from hasim.course import ExerciseResult
from hasim.course.activities.acceptance import AcceptanceCase, list_cases
from hasim.course.activities.task import Task
from hasim.i18n import translate
from hasim.lab.board import Board
from hasim.lab.lesson.acceptance import AcceptancePlayer, render_conclusion, render_results, summarize_results
from hasim.lab.lesson.exercise_panel import ExercisePanel
from hasim.lab.lesson.recorded_attempts import identify_attempt
from hasim.lab.lesson.saved_result import hash_attempts
from hasim.lab.notebook import wait_for_delivery
from hasim.lab.record import RECORD
from hasim.lab.widgets.card import (
    CardAction,
    CardStatus,
    render_checklist,
    render_instruction,
    render_note,
    render_verdict,
    render_warnings,
)
from hasim.lab.widgets.html_fragments import render_download_link
from hasim.session import Session, SessionError


class ProjectPanel(ExercisePanel):
    """The card of a project, whose Check button plays the acceptance test on a copy of the learner's cluster."""

    def __init__(self, task: Task, lang: str, board: Board) -> None:
        self._task = task
        self._report_link = ""
        self._conclusion_html = ""
        self._cases: list[AcceptanceCase] = []
        self._player: AcceptancePlayer | None = None
        super().__init__(task, lang, board=board)
        if self.result:
            self._report_errors(self._restore_results)

    def _restore_results(self) -> None:
        """Recompute the results of a passed test after a kernel restart."""
        if hash_attempts(self._checked_session) != self._checked_hash:
            # The inputs that passed are no longer in the history, so test the copy that was saved for grading.
            attempt = RECORD.get_attempt(identify_attempt(self._task))
            if not attempt:
                return
            self._checked_session = Session.loads(attempt)
        self._update_cases(is_passed=True)
        self._render()

    def _update_cases(self, *, is_passed: bool) -> None:
        self._cases = list_cases(self._task, self._checked_session, self.lang)
        self._report_link = ""
        if is_passed and self._cases:
            self._conclusion_html = render_conclusion(self._cases, self.lang)
            self.board.view.animator.announce(self._checked_session.world, summarize_results(self._cases, self.lang))

    def _record_result(self, result: ExerciseResult) -> None:
        super()._record_result(result)
        self._update_cases(is_passed=bool(result))

    def run_test(self) -> None:
        """Check the cluster, and play the test unless it has failed for another reason than a fault."""
        self.leave_trial()
        self._show_busy("open", "acceptance.preparing")
        result = self._update_result()
        if not result:  # `_update_result` records only a pass.
            self._record_result(result)
        # If the last fault was survived but the check failed, the playback would not show why.
        trials_explain_result = self._cases and self._cases[-1].trial.is_survived == bool(result)
        if trials_explain_result:
            self.replay_test()
        else:
            self._render()

    def replay_test(self) -> None:
        """Play the trials of the last check."""
        self.leave_trial()
        self.board.controller.panel = ""
        self._open_trial(self._cases[0].origin.fork(), inputs=(), note="")
        self._player = AcceptancePlayer(self.board.view, self._cases, self._follow_player)
        self._player.advance()

    def _follow_player(self) -> None:
        """Update the card after a change of the player. When a passed test ends, return to the learner's cluster."""
        if self._player and self._player.is_finished:
            self.board.controller.trial_note = ""
            if self.result:
                self.leave_trial()
            else:
                self.board.controller.refresh()
        self._render()

    def leave_trial(self) -> None:
        """End the playback, and return to the learner's cluster."""
        self._player = None
        self.board.controller.trial_note = ""
        super().leave_trial()

    def create_report(self) -> None:
        """Offer a page with the results of the test and the history of the cluster that passed it."""
        from hasim.export.report import render_report  # It loads matplotlib.

        self._show_busy("done", "acceptance.reporting", self._render_results())
        goals = render_checklist([(goal.text.render(self.lang), True) for goal in self._task.goals], (), self.lang)
        try:
            page = render_report(self._checked_session, self.lang, acceptance_html=self._render_results() + goals)
        except SessionError:
            self._render(translate("save.report.cannot_mask", self.lang))
            return
        label = translate("save.report.download", self.lang)
        self._report_link = render_download_link(page, "acceptance-test.html", "text/html", label, "save-report-file")
        self._render()

    def _render_title(self) -> str:
        return render_instruction(self._task.title.render(self.lang))

    def _show_busy(self, status: CardStatus, key: str, feedback: str = "") -> None:
        self.card.show(status, self._render_title(), feedback=feedback, verdict=render_note(translate(key, self.lang)))
        wait_for_delivery()

    def _render_results(self) -> str:
        verdict = render_verdict(translate("acceptance.passed", self.lang), True)
        warnings = render_warnings(self.result.warnings, self.lang) if self.result else ""
        return f"<p>{verdict}</p>{self._conclusion_html}{warnings}{render_results(self._cases, self.lang)}"

    def _list_actions(self) -> list[CardAction]:
        """Return the usual buttons, where Check runs the test. After a pass, offer a retest, replay, and report."""
        if not self.result:
            check = self._create_action("check", self.run_test)
            return [check if action.key == "check" else action for action in super()._list_actions()]
        actions = [self._create_action("retest", self.run_test)]
        if self._cases:
            actions.append(self._create_action("replay_test", self.replay_test))
        if not self._report_link:
            actions.append(self._create_action("report", self.create_report))
        return actions

    def _render(self, remark: str = "") -> None:
        """Show the playback of the test, the results of a passed test, or else the ordinary task card."""
        if self._player and self.board.controller.branches.name == self._trial_branch:
            self._render_playback(self._player, remark)
        elif self.result and not self._is_showing_trial:
            feedback = self._render_results() + render_note(remark or translate("acceptance.saved", self.lang))
            actions = self._list_actions()
            self.card.show("done", self._render_title(), feedback=feedback, actions=actions, unsaved=self._report_link)
        else:
            super()._render(remark)

    def _render_playback(self, player: AcceptancePlayer, remark: str) -> None:
        """Show the results of the faults that have been played, and the player's buttons."""
        table = render_results(self._cases[: player.index + 1], self.lang, is_last_running=not player.is_revealed)
        if player.is_finished:
            # By default, show the first observation about a goal.
            remark = remark or next(filter(None, self._observations), "")
            actions = [*self._list_trial_actions(), self._create_action("replay_test", self.replay_test)]
        else:
            if player.is_paused:
                toggle = self._create_action("resume", player.advance)
            else:
                toggle = self._create_action("pause", player.pause)
            actions = [self._create_action("skip_test", player.skip), toggle]
        feedback = table + render_note(remark)
        self.card.show("open", self._render_title(), feedback=feedback, actions=actions)
