"""The card of a task or a quiz, with its goals, verdict, and buttons."""

from collections.abc import Callable
from contextlib import suppress
from functools import partial

from hasim.core.errors import SessionError
from hasim.course import ExerciseError, Question
from hasim.course.activities.factory import Activity
from hasim.course.activities.task import Task, list_basic_observations
from hasim.i18n import translate
from hasim.lab.board import Board
from hasim.lab.dock import DOCK
from hasim.lab.lesson.exercise_controller import ExerciseController, FeedbackLevel
from hasim.lab.lesson.recorded_attempts import find_kept_percentage, find_passed_attempt, get_first_answer
from hasim.lab.lesson.task_card import TaskCard, mark_goals, render_inputs
from hasim.lab.record import RECORD
from hasim.lab.widgets.card import (
    CardAction,
    render_checklist,
    render_exam_number,
    render_hint,
    render_instruction,
    render_note,
    render_verdict,
    render_warnings,
)
from hasim.replay.log.inputs import parse_session_file


class ExercisePanel(ExerciseController):
    """The card and the Board of a task or a quiz."""

    def __init__(
        self,
        exercise: Activity,
        lang: str,
        *,
        feedback: FeedbackLevel = FeedbackLevel.ALL,
        is_graded: bool = True,
        board: Board | None = None,
        investigating: bool = False,
    ) -> None:
        super().__init__(
            exercise, lang, feedback=feedback, is_graded=is_graded, board=board, investigating=investigating
        )
        self.card = TaskCard("exercise", self.board.view, lang)
        self.board.controller.observe(lambda _: self._report_errors(self._follow_cluster), "revision")
        if self._needs_auto_check and (self.session.history or self.result is not None):
            self._update_result()
        remark = ""
        if self._is_resumed:
            remark = translate("exercise.revised" if self._is_superseded else "exercise.restored", lang)
        self._show(remark)
        if self.board.controller.investigating:  # The resource is chosen when the diagram appears.
            self.board.controller.selected = ""

    def _follow_cluster(self) -> None:
        if self._needs_auto_check and self.session.world is not self._checked_session.world:
            self._update_result()
        self._render()

    def _create_action(self, key: str, callback: Callable[[], object], *, enabled: object = True) -> CardAction:
        label = translate(f"exercise.{key}", self.lang)
        return CardAction(key, label, partial(self._handle_click, callback) if enabled else None)

    def _handle_click(self, callback: Callable[[], object]) -> None:
        DOCK.activate(self.board.view)
        self._report_errors(callback)

    def _report_errors(self, callback: Callable[[], object]) -> None:
        """Run `callback`, displaying errors that ipywidgets would swallow."""
        try:
            callback()
        except ExerciseError as error:
            self._show(translate("author.for_instructor", self.lang, reason=error))
        except Exception as error:
            self._show(self.board.controller.handle_error(error))

    def _render(self, remark: str = "") -> None:
        if self._is_showing_trial:
            self.card.show(
                "done" if self.result else "open",
                self._render_heading(),
                feedback=self._trial_html + render_note(remark),
                actions=self._list_trial_actions(),
                has_terminal=True,
            )
        elif isinstance(self.exercise, Question):
            self._render_quiz(self.exercise, remark)
        else:
            self._render_task(self.exercise, remark)

    def _render_heading(self, text: str = "", progress: str = "") -> str:
        """Render the title and the instruction, below the exam number if there is one."""
        instruction = render_instruction(self.exercise.title.render(self.lang), text, progress)
        number = self.exercise.setup.metadata.get("exam")
        return instruction if number is None else render_exam_number(number, self.lang) + instruction

    def _render_task(self, task: Task, remark: str) -> None:
        """Show the transcript of a passed task, or else its instruction, goals, and terminal."""
        attempt = find_passed_attempt(task) if self.is_graded else ""
        notes = self._render_grading_notes(task, has_passed=bool(attempt)) + render_note(remark)
        progress = self._progress.render(self.lang)
        verdict = self._render_verdict()
        actions = self._list_actions()
        if self.result:  # A result is true only if the task is solved.
            instruction = self._render_heading("", progress)
            transcript = self.card.render_transcript(self._checked_session.history)
            self.card.show("done", instruction, feedback=notes, details=transcript, verdict=verdict, actions=actions)
            return
        self.card.show(
            "open",
            self._render_heading(task.text.render(self.lang), progress),
            feedback=self._render_goals() + notes,
            details=self._render_hints(),
            verdict=verdict,
            actions=actions,
            has_terminal=True,
            form=self.card.form.build(task, needs_check=self.result is None or self._is_outdated),
            saved=_render_attempt(attempt, self.lang),
        )

    def _render_grading_notes(self, task: Task, *, has_passed: bool) -> str:
        """Render the notes that say how the attempt counts for a grade."""
        keys = []
        kept_percentage = find_kept_percentage(task) if self.is_graded else 0
        if has_passed:
            keys.append("exercise.passed")
        elif kept_percentage and kept_percentage > self._compute_checked_percentage(task):
            keys.append("exercise.better_kept")
        if self.is_graded and self._was_solution_shown:
            keys.append("exercise.assisted")
        if self.result and not task.has_solution:
            keys.append("exercise.student_copy")
        return "".join(render_note(translate(key, self.lang, percentage=kept_percentage)) for key in keys)

    def _compute_checked_percentage(self, task: Task) -> int:
        """Return the percentage of the points for the result that the card shows, or 0 if it shows none."""
        if self.result is None:
            return 0
        return 100 if self.result else task.compute_partial_percentage(self._checked_session, self.result)

    def _render_goals(self) -> str:
        """Render the checklist of goals, with the marks of the last check if they still apply."""
        # In an incident, an old mark would seem to judge a new answer.
        keeps_marks = self._has_full_feedback and not self._is_incident
        shows_goals = self.feedback != FeedbackLevel.NONE
        if self.result is not None and shows_goals and (keeps_marks or not self._is_outdated):
            # Without a Check button, the learner has not claimed to be done, so an unmet goal is neutral.
            goals = mark_goals(self.result, has_failed=not self._is_auto_checked)
            observations = self._observations
            if not self._has_full_feedback and isinstance(self.exercise, Task):
                observations = list_basic_observations(self.exercise, self.result, self.lang)
            checklist = render_checklist(goals, observations, self.lang)
            return checklist + render_warnings(self.result.warnings, self.lang)
        if self._has_full_feedback and isinstance(self.exercise, Task):
            unchecked = [(goal.text.render(self.lang), None) for goal in self.exercise.goals]
            return render_checklist(unchecked, (), self.lang)
        return ""  # An exam task states its own requirements.

    def _render_hints(self) -> str:
        """Render the hint if the learner has asked for it or there is no other feedback, unless a goal shows it."""
        result = self.result
        if result is None or not self._has_full_feedback or result.hint in ("", *self._observations):
            return ""
        is_only_feedback = not (self._is_auto_checked or any(self._observations))
        return render_hint(result.hint, self.lang) if self._shows_hint or is_only_feedback else ""

    def _render_verdict(self) -> str:
        """Render the line that says whether the task is done, or how many of its goals are met."""
        result = self.result
        if result is None:
            return ""
        if not result and self._is_outdated:
            return render_note(translate("exercise.outdated", self.lang, met=result.goals_met, total=len(result.goals)))
        key = "exercise.done" if result else "exercise.incomplete"
        text = translate(key, self.lang, met=result.goals_met, count=len(result.goals))
        # The learner has not asked for this check, so unfinished work is not shown as a failure.
        if self._is_auto_checked and not result:
            return render_note(text)
        return render_verdict(text, is_success=bool(result))

    def _list_actions(self) -> list[CardAction]:
        """Return the buttons of a task's card."""
        result = self.result  # None before the first check, and true only if the task is solved.
        actions: list[CardAction] = []
        # On the lesson's Board, work can continue after a pass, so Check remains.
        is_finished = result and self._has_own_board
        if not self._is_auto_checked and not is_finished:
            actions.append(self._create_action("check", self.check))
        if self._has_full_feedback and not result:
            actions.append(self._create_hint_action())
            if self._has_own_board and self._list_solution():
                tip = translate("exercise.show.tip", self.lang) if self.is_graded else ""
                actions.append(self._create_action("show", self.show_solution)._replace(tip=tip))
            if result is not None and result.trial:  # A failed test can be replayed.
                actions.append(self._create_action("watch", self.watch_trial))
        if self._has_own_board:
            actions.append(self._create_action("restart", self.restart))
        return actions

    def _create_hint_action(self) -> CardAction:
        is_current = self.session.world is self._checked_session.world and not self._is_outdated
        result = self.result if is_current else None
        is_shown = result is not None and (self._render_hints() or result.hint in self._observations)
        return self._create_action("next_hint", self.show_hint, enabled=not is_shown)

    def _list_trial_actions(self) -> list[CardAction]:
        return [self._create_action("return", self.leave_trial)]

    def _render_quiz(self, quiz: Question, remark: str) -> None:
        """Show a question with a button for each choice and, once it is checked, the verdict."""
        lang, result = self.lang, self.result
        chosen = ""
        if self.answer:
            chosen = translate("exercise.answer", lang, answer=quiz.format_choice(self.answer, lang))
        feedback = verdict = ""
        if result is not None and result.done is not None:
            key = "exercise.correct" if result else "exercise.incorrect"
            verdict = render_verdict(translate(key, lang), result.done)
            if result and self._has_full_feedback:
                feedback = render_note(quiz.explanation.render(lang))
            # The goal of a quiz repeats the answer, so show it only if it says more, as for a tie.
            feedback += "".join(render_note(text) for text, _ in result.goals if text != chosen)
        if self.is_graded:
            feedback += render_note(_describe_first_answer(quiz, lang))
        actions = [self._create_choice_action(quiz, choice) for choice in self._choices]
        actions.append(self._create_action("check", self._check_and_play, enabled=self.answer and not verdict))
        self.card.show(
            "done" if verdict else "open",
            self._render_heading(quiz.text.render(lang), self._progress.render(lang)),
            feedback=feedback + render_note(remark),
            details=self._render_hints(),
            verdict=verdict,
            actions=actions,
            saved=render_note(chosen),
        )

    def _create_choice_action(self, quiz: Question, choice: str) -> CardAction:
        label = quiz.format_choice(choice, self.lang)
        return CardAction(f"choice:{choice}", label, partial(self.select, choice), is_selected=choice == self.answer)

    def _display_panel(self) -> None:
        self.card.display()

    def _ipython_display_(self) -> None:
        self._display_panel()
        if self._has_own_board:
            self.board._ipython_display_()
        autosave = self.board.controller.autosave
        session_keys = [autosave.record_key] if autosave else []
        RECORD.attach(f"{self.exercise.name}#", *self._progress.keys, *session_keys)


def _describe_first_answer(quiz: Question, lang: str) -> str:
    """Return a sentence that names the answer that counts, or says that the first one will."""
    if answer := get_first_answer(quiz):
        return translate("exercise.first_answer", lang, answer=quiz.format_choice(answer, lang))
    return translate("exercise.first_counts", lang)


def _render_attempt(attempt: str, lang: str) -> str:
    """Render the transcript of a frozen attempt as HTML."""
    with suppress(SessionError, KeyError, TypeError):  # The notebook may have been edited by hand.
        _, rows = parse_session_file(attempt)
        return render_inputs((data for _, data in rows), lang)
    return ""
