"""`incident`: a panel with a ticket, staged hints, and a debrief."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import replace
from secrets import randbelow
from typing import Any, Final
from uuid import uuid4

import ipywidgets as widgets

from hasim.course.conditions import Table
from hasim.course.exercise import ExerciseResult, ExerciseSetup
from hasim.course.incidents.definition import HINT_STAGES, ID_PREFIX, list_incident_ids, read_definition
from hasim.course.incidents.exercise import IncidentExercise
from hasim.course.incidents.library import Incident
from hasim.course.lessons import get_lesson
from hasim.course.navigation import format_title
from hasim.course.notebooks import language
from hasim.i18n import translate
from hasim.lab.board import Board
from hasim.lab.lesson.exercise import HINT, ExercisePanel, FeedbackLevel, format_inputs, render_line
from hasim.lab.magics.predict import PREDICT_ENV_VAR
from hasim.lab.notebook import display_markdown
from hasim.lab.record import RECORD
from hasim.lab.widgets.base import update_traits
from hasim.replay.inputs import parse_input
from hasim.replay.steps import SETUP_KEY

ATTEMPT_KEY: Final = "attempt"
"""The session header key that stores the number of hints shown."""
MAX_EVIDENCE_LINES: Final = 5


def incident(
    id_or_path: str | os.PathLike[str], *, seed: int | None = None, hints: bool = True, lang: str | None = None
) -> IncidentPanel:
    """Show the ticket of an incident, and terminals on its cluster.

    The Board's diagram and explanations appear when the learner asks for the cause or passes Check. Running the cell
    again resumes the attempt. As with `exercise`, each attempt that passes is saved for ``hasim grade``.

    Parameters
    ----------
    id_or_path : str or pathlib.Path
        An id from `hasim.course.list_incidents`, or the path of your own ``.toml`` file.
    seed : int, optional
        The variant. By default, each attempt gets a new one, starting from 0 if ``HASIM_PREDICT=off`` is set.
    hints : bool, default True
        If False, there are no hints and no debrief, and the Board never shows more than the terminals.
    lang : str, optional
        The interface language. Defaults to the notebook's language.

    Returns
    -------
    ExercisePanel
        A displayable panel with the attributes `session` and `board` and the method `check`.

    Raises
    ------
    KeyError
        If the id is unknown.
    hasim.course.ExerciseError
        If the file is not a valid incident.

    Examples
    --------
    >>> incident("no-failover", seed=3, lang="en").check().done
    False
    """
    lang = lang or language()
    return IncidentPanel(read_definition(id_or_path, lang), lang, seed=seed, hints=hints)


def _choose_seed() -> int:
    return 0 if os.environ.get(PREDICT_ENV_VAR) == "off" else randbelow(100_000)


class IncidentPanel(ExercisePanel):
    """An exercise panel for an incident. With `resumes_any`, the cell's saved incident replaces `definition`."""

    exercise: IncidentExercise
    _TRIAL_BRANCH_KEY = "incident.trial_branch"

    def __init__(
        self,
        definition: Table,
        lang: str,
        *,
        seed: int | None = None,
        hints: bool = True,
        is_graded: bool = True,
        resumes_any: bool = False,
        title: str = "",
    ) -> None:
        self.lang, self._seed, self._has_hints, self._resumes_any = lang, seed, hints, resumes_any
        self.hint_count, self._debrief, self._display_id, self._title = 0, "", "", title
        self._hint = self._create_button("next_hint", self.show_hint, "lightbulb-o")
        self._replay = self._create_button("replay", self.replay_history, "history")
        self._step = self._create_button("next_step", self.replay_next_step, "step-forward")
        task = IncidentExercise(definition, _choose_seed() if seed is None else seed)
        super().__init__(task, lang, feedback=FeedbackLevel.ALL if hints else FeedbackLevel.GOALS, is_graded=is_graded)
        check, restart = self.buttons.children
        variant = [self._create_button("variant", self.open_new_session, "random")] if seed is None else []
        self.buttons.children = (check, self._hint, self._replay, restart, *variant)
        self._watching.children = (widgets.HBox([self._step, self._return]), self._watching_note)

    def _create_board(self) -> Board:
        """Create a Board on empty servers, because the variant is unknown until its autosave file has been read."""
        title = self._title or IncidentExercise(self.exercise.definition, 0).title.render(self.lang)
        return Board(ExerciseSetup("two-servers").create_session(self.lang, title), title=title)

    def _resume(self) -> bool:
        has_work = super()._resume()
        if saved := self._find_variant(self.session.header):
            self.exercise, self.hint_count = saved, self.session.header.get(ATTEMPT_KEY, {}).get("hints", 0)
            return has_work
        self._start_attempt()
        return False

    def _is_same_exercise(self, header: Mapping[str, Any]) -> bool:
        return self._find_variant(header) is not None

    def _find_variant(self, header: Mapping[str, Any]) -> IncidentExercise | None:
        """Return the variant of a saved session, unless the cell or the incident's file has changed since."""
        name, seed = str(header.get("exercise")).removeprefix(ID_PREFIX), header.get("seed")
        is_other = self._resumes_any and name in list_incident_ids()
        definition = read_definition(name) if is_other else self.exercise.definition
        if name != definition["id"] or not isinstance(seed, int) or self._seed not in (None, seed):
            return None
        task = IncidentExercise(definition, seed)
        start = {**task.setup.settings, SETUP_KEY: list(task.setup.inputs)}
        return task if start.items() <= header.items() else None

    def _start_attempt(self) -> None:
        self.result, self.hint_count, self.board.controller.investigating = None, 0, True
        note = translate("incident.variant", self.lang, seed=str(self.exercise.seed))
        self.board.open(self.exercise.setup.create_session(self.lang, self.exercise.name), note=note)
        self.session.set_metadata(ATTEMPT_KEY, {"hints": 0})  # This also saves the variant before the first command.
        if autosave := self.board.controller.autosave:
            autosave.messages.clear()  # The learner expects the previous attempt to be archived.
            self.board.controller.refresh()

    def open_new_session(self, name: str = "") -> None:
        """Start a new variant of this incident, or of the built-in incident `name`."""
        definition = read_definition(name, self.lang) if name else self.exercise.definition
        self.exercise = IncidentExercise(definition, self.exercise.seed + 1)
        self._start_attempt()
        self._show()

    @property
    def was_helped(self) -> bool:
        """Whether a hint has revealed the cause."""
        return "cause" in HINT_STAGES[: self.hint_count]

    def show_hint(self) -> None:
        """Show the next hint. Asking for the cause counts as a miss, even if the learner never clicks Check."""
        self.leave_trial()
        if self._has_hints and self.hint_count < len(HINT_STAGES):
            self.hint_count += 1
            self.session.set_metadata(ATTEMPT_KEY, {"hints": self.hint_count})
            if HINT_STAGES[self.hint_count - 1] == "cause":
                self._log_attempt(solved=False)
            self._show()

    def _evaluate(self) -> ExerciseResult:
        result, self._debrief = super()._evaluate(), ""
        if result and self._has_hints:
            self.board.controller.investigating = False
            self.board.controller.close_terminal()  # It would cover the debrief.
        return result

    def replay_history(self) -> None:
        """Show the healthy cluster on a temporary branch, from which `replay_next_step` leads to the incident."""
        if self.result and self._has_hints:
            setup = replace(self.exercise.setup, inputs=self.exercise.setup.inputs[: self.exercise.history_index])
            self._open_trial(setup.create_session(self.lang), (), translate("incident.replay.start", self.lang))

    def replay_next_step(self) -> None:
        """Apply the next command or fault of the incident's history, and the waits around it."""
        start, inputs = self._find_replay_position(), self.exercise.setup.inputs
        if len(self.session.history) > (count := start - self.exercise.history_index):
            self.board.controller.seek(count)  # Discard the commands that the learner has typed since the last step.
        actions = [index for index in range(start, len(inputs)) if not inputs[index].keys() & {"wait", "settle"}]
        first, end, *_ = *actions, len(inputs), len(inputs)
        key = "incident.replay.history" if first < self.exercise.trigger_index else "incident.replay.trigger"
        note = f"{translate(key, self.lang)}\n{format_inputs(inputs[start:end])}"
        self._watching_note.value = render_line(note, HINT)
        self.board.controller.run_step("", lambda: list(map(self.session.apply, inputs[start:end])), grouped=True)

    def _find_replay_position(self) -> int:
        """Return the index of the first setup input that has not been replayed."""
        position = self.exercise.history_index
        for step, entry in zip(self.session.history, self.exercise.setup.inputs[position:], strict=False):
            if step.input.action != parse_input(dict(entry), self.session.machines).action:
                break
            position += 1
        return position

    def leave_trial(self) -> None:
        """Return to the learner's cluster, even from a renamed or forked replay."""
        super().leave_trial()
        if "exercise" not in self.session.header:
            self.board.controller.switch_branch(self.board.controller.branches.names[0])

    def _show_buttons(self) -> None:
        controller, stages = self.board.controller, HINT_STAGES[self.hint_count :]
        is_watching = controller.branches.name == self._trial_branch
        controller.investigating = not (self._has_hints and (self.result or self.was_helped or is_watching))
        super()._show_buttons()
        shown = {self._hint: stages and not self.result, self._replay: self.result, self._step: self.result}
        for button, is_shown in shown.items():
            update_traits(button.layout, display=None if is_shown and self._has_hints else "none")
        self._step.disabled = self._find_replay_position() >= len(self.exercise.setup.inputs)
        if stages:
            label = translate(f"incident.hint.{stages[0]}", self.lang)
            self._hint.description = translate("exercise.hint", self.lang, hint=label)

    def format_help(self) -> str:
        """Return the debrief after a pass, or else the hints shown so far (latest first), as Markdown."""
        if not self._has_hints:
            return ""
        if self.result:
            self._debrief = self._debrief or self._format_debrief()
            return self._debrief
        return "\n\n".join(map(self._format_hint, reversed(HINT_STAGES[: self.hint_count])))

    def _format_hint(self, stage: str) -> str:
        text = f"**{translate(f'incident.hint.{stage}', self.lang)}**: {self.exercise.format_text(stage, self.lang)}"
        if stage == "fix":
            text += f"\n\n```\n{format_inputs(self.exercise.get_solution(self.board.controller.tools))}\n```"
        return text

    def _format_debrief(self) -> str:
        lesson, lines = get_lesson(self.exercise.definition["lesson"]), []
        for node, command, output in self.exercise.collect_evidence(self.board.controller.tools):
            lines += [
                f"{node}# {command}",
                *output[:MAX_EVIDENCE_LINES],
                *(["..."] if output[MAX_EVIDENCE_LINES:] else []),
            ]
        return translate(
            "incident.debrief",
            self.lang,
            cause=self._format_hint("cause"),
            evidence="\n".join(lines),
            fix=self._format_hint("fix"),
            seconds=f"{round(Incident(self.exercise, self._checked).measure_added_downtime(), 1):g}",
            lesson=f"[{format_title(lesson, self.lang)}]({lesson.name}.ipynb)",
        )

    def _show(self, remark: str = "") -> None:
        super()._show(remark)
        if self._display_id:
            self._display_markdown("ticket", self._format_description(), update=True)
            self._display_markdown("help", self.format_help(), update=True)

    def _display_markdown(self, part: str, text: str, *, update: bool = False) -> None:
        display_markdown(text, display_id=self._display_id + part, update=update)

    def _display_panel(self) -> None:
        self._display_id = self._display_id or uuid4().hex
        self._display_markdown("ticket", self._format_description())
        self._copy.display(self.widget)
        self._display_markdown("help", self.format_help())
        if self._resumes_any:
            RECORD.attach(ID_PREFIX)
