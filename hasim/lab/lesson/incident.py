"""`incident`: a panel with a ticket, staged hints, and a debrief."""

from collections.abc import Mapping
from dataclasses import replace
from difflib import get_close_matches
from secrets import randbelow
from typing import Any, Final
from uuid import uuid4

from hasim.course.activities.factory import build_task
from hasim.course.activities.incidents import INCIDENT_PREFIX, Incident
from hasim.course.activities.task import Task
from hasim.course.exercise import ExerciseResult, ExerciseSetup
from hasim.course.lessons.compiled import get_lesson
from hasim.course.lessons.navigation import format_title
from hasim.course.lessons.notebooks import detect_command_language, language
from hasim.course.lessons.registry import expand_id, get_table, list_ids
from hasim.course.lessons.selections import select_incidents
from hasim.export.markdown import render_markdown
from hasim.i18n import translate
from hasim.i18n.display import format_downtime_parts, format_duration
from hasim.lab.board import Board
from hasim.lab.lesson.exercise_controller import FeedbackLevel
from hasim.lab.lesson.exercise_panel import ExercisePanel
from hasim.lab.lesson.recorded_attempts import find_saved_revision
from hasim.lab.lesson.task_card import format_inputs, render_inputs
from hasim.lab.notebook import display_markdown, is_unattended
from hasim.lab.record import RECORD
from hasim.lab.widgets.card import CardAction, render_note
from hasim.replay.files.autosave_journal import ATTEMPT_KEY
from hasim.replay.log.inputs import SOLUTION_KEY

MAX_EVIDENCE_LINES: Final = 5


def incident(name: str, *, seed: int | None = None, hints: bool = True, lang: str | None = None) -> IncidentPanel:
    """Show the ticket of an incident, and terminals on its cluster.

    The Board's diagram and explanations appear when the learner asks for the cause or passes Check. Running the cell
    again resumes the attempt. As with `exercise`, the best checked attempt is saved for ``hasim grade``.

    Parameters
    ----------
    name : str
        An id from `hasim.course.list_incidents`, or that of an incident in the current lesson.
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

    Examples
    --------
    >>> incident("no-failover", seed=3, lang="en").check().done
    False
    """
    lang = lang or language()
    full_id = expand_id(name)
    known = list_ids("incident")
    if full_id not in known:
        short_names = [each.removeprefix(INCIDENT_PREFIX) for each in known]
        (similar,) = get_close_matches(name, short_names, n=1, cutoff=0)
        raise KeyError(translate("incident.unknown", lang, name=name, similar=similar))
    return IncidentPanel(full_id, lang, seed=seed, hints=hints)


def _build_incident(name: str, seed: int) -> Task:
    return build_task(name, get_table(name), seed, detect_command_language())


def _choose_seed() -> int:
    return 0 if is_unattended() else randbelow(100_000)


class IncidentPanel(ExercisePanel):
    """An exercise panel for an incident. With `resumes_any`, the cell's saved incident replaces `name`."""

    exercise: Task
    _TRIAL_BRANCH_KEY = "incident.trial_branch"

    def __init__(
        self,
        name: str,
        lang: str,
        *,
        seed: int | None = None,
        hints: bool = True,
        is_graded: bool = True,
        resumes_any: bool = False,
        title: str = "",
    ) -> None:
        self.lang = lang
        self._seed = seed
        self._has_hints = hints
        self._resumes_any = resumes_any
        self.hint_count = 0
        self._debrief = ""
        self._display_id = ""
        self._title = title
        task = _build_incident(name, _choose_seed() if seed is None else seed)
        super().__init__(task, lang, feedback=FeedbackLevel.ALL if hints else FeedbackLevel.GOALS, is_graded=is_graded)

    @property
    def _incident(self) -> Incident:
        assert self.exercise.incident is not None
        return self.exercise.incident

    def _create_board(self) -> Board:
        """Create a Board on empty servers, because the variant is unknown until its autosave file has been read."""
        title = self._title or _build_incident(self.exercise.name, 0).title.render(self.lang)
        return Board(ExerciseSetup("two-servers").create_session(self.lang, title), title=title)

    def _resume(self) -> bool:
        has_work = super()._resume()
        if self._find_variant(self.session.replay.header):
            self.hint_count = self._help_used.get("hints", 0)
            return has_work
        self._start_attempt()
        return False

    def _find_variant(self, header: Mapping[str, Any]) -> Task | None:
        """Rebuild the incident of a saved session, or return None if the cell asks for another incident or seed."""
        name = str(header.get("exercise"))
        seed = header.get("seed")
        names = list_ids("incident") if self._resumes_any else [self.exercise.name]
        if name not in names or not isinstance(seed, int) or self._seed not in (None, seed):
            return None
        return find_saved_revision(_build_incident(name, seed), header)

    def _start_attempt(self) -> None:
        """Open a new session for the current variant, with no hints shown and the diagram hidden."""
        self._set_result(None)
        self.hint_count = 0
        self.board.controller.investigating = True
        note = translate("incident.variant", self.lang, seed=str(self.exercise.seed))
        self.board.open(self.exercise.setup.create_session(self.lang, self.exercise.name), note=note)
        # This also saves the variant before the first command.
        self.session.replay.set_metadata(ATTEMPT_KEY, {"hints": 0})
        if autosave := self.board.controller.autosave:
            autosave.message = ""  # The learner expects the previous attempt to be archived.
            self.board.controller.refresh()

    def open_new_session(self, name: str = "") -> None:
        """Start a new variant of this incident, or of the built-in incident `name`."""
        seed = self.exercise.seed
        if self._seed is None:  # The cell does not ask for a particular variant.
            seed += 1
        self.exercise = _build_incident(expand_id(name or self.exercise.name), seed)
        self._start_attempt()
        self._show()

    @property
    def was_helped(self) -> bool:
        """Whether the cause or the solution has been shown."""
        return super().was_helped or "cause" in self._incident.hint_stages[: self.hint_count]

    def show_hint(self) -> None:
        """Show the next hint. Asking for the cause counts as a miss, even if the learner never clicks Check."""
        self.leave_trial()
        if self._has_hints and self.hint_count < len(self._incident.hint_stages):
            was_helped = self.was_helped
            self.hint_count += 1
            self._record_help("hints", self.hint_count)
            # The stages are "look", "notice", "cause", and "fix". The last two count as help.
            if self._incident.hint_stages[self.hint_count - 1] == "fix":
                self._record_help(SOLUTION_KEY, True)
            if self.was_helped and not was_helped:
                self._log_attempt(solved=False)
            self._show()

    def _evaluate(self) -> ExerciseResult:
        self._debrief = ""
        return super()._evaluate()

    def replay_history(self) -> None:
        """Show the healthy cluster on a temporary branch, from which `replay_next_step` leads to the incident."""
        if self.result and self._has_hints:
            setup = replace(self.exercise.setup, inputs=self.exercise.setup.inputs[: self._incident.history_index])
            self._open_trial(setup.create_session(self.lang), (), translate("incident.replay.start", self.lang))

    def replay_next_step(self) -> None:
        """Apply the next command or fault of the incident's history, and the waits around it."""
        start = self._find_replay_position()
        inputs = [step.input.to_json() for step in self._incident.start.replay.setup_steps]
        # The setup inputs plant the cause from `history_index` on, and expose it from `trigger_index` on.
        replayed_count = start - self._incident.history_index
        if len(self.session.history) > replayed_count:
            # Discard the commands that the learner has typed since the last step.
            self.board.controller.seek(replayed_count, is_logged=False)

        # Replay up to, but not including, the action after the next one.
        action_indexes = (index for index in range(start, len(inputs)) if not inputs[index].keys() & {"wait", "settle"})
        action_index = next(action_indexes, len(inputs))
        end = next(action_indexes, len(inputs))
        key = "incident.replay.history" if action_index < self._incident.trigger_index else "incident.replay.trigger"
        self._trial_html = render_note(translate(key, self.lang)) + render_inputs(inputs[start:end], self.lang)

        def apply_inputs() -> None:
            for data in inputs[start:end]:
                self.session.apply(data)

        self.board.controller.run_step("", apply_inputs, grouped=True)

    def _find_replay_position(self) -> int:
        """Return the index of the first setup input that has not been replayed."""
        # The replay starts from the healthy cluster, which the inputs before this index build.
        position = self._incident.history_index
        originals = self._incident.start.replay.setup_steps[position:]
        for step, original in zip(self.session.history, originals, strict=False):
            if step.input.action != original.input.action:
                break
            position += 1
        return position

    def _render(self, remark: str = "") -> None:
        is_revealed = self._has_hints and (self.result or self.was_helped or self._is_showing_trial)
        self.board.controller.investigating = not is_revealed
        super()._render(remark)

    def _render_hints(self) -> str:
        if not (self._has_hints and self.hint_count):
            return ""
        note = render_note(translate("incident.hints_describe_start", self.lang))
        hints = (render_markdown(self._format_hint(stage)) for stage in self._incident.hint_stages[: self.hint_count])
        return note + "".join(f'<div class="hasim-card-hint">{hint}</div>' for hint in hints)

    def _create_hint_action(self) -> CardAction:
        """Return the Hint button. After the first hint, its label says what the next one reveals."""
        stages = self._incident.hint_stages[self.hint_count :]
        action = self._create_action("next_hint", self.show_hint, enabled=stages)
        if not (stages and self.hint_count):
            return action
        stage = translate(f"incident.hint.{stages[0]}", self.lang)
        return action._replace(label=translate("exercise.hint", self.lang, hint=stage))

    def _list_actions(self) -> list[CardAction]:
        actions = [self._create_action("replay", self.replay_history)] if self.result and self._has_hints else []
        if self._seed is None and (self.result or self.was_helped):
            actions.append(self._create_action("variant", self.open_new_session))
        return super()._list_actions() + actions

    def _list_trial_actions(self) -> list[CardAction]:
        has_more = self._find_replay_position() < len(self.exercise.setup.inputs)
        step = [self._create_action("next_step", self.replay_next_step, enabled=has_more)] if self.result else []
        return step + super()._list_trial_actions()

    def get_debrief(self) -> str:
        """Return the debrief as Markdown after a pass, or else an empty string."""
        if not (self._has_hints and self.result):
            return ""
        self._debrief = self._debrief or self._format_debrief()
        return self._debrief

    def _format_hint(self, stage: str) -> str:
        text = f"**{translate(f'incident.hint.{stage}', self.lang)}**: {self._incident.format_hint(stage, self.lang)}"
        if stage == "fix":
            text += f"\n\n```\n{format_inputs(self._resolve_solution(), self.lang)}\n```"
        return text

    def _format_evidence(self) -> str:
        """Return the commands that reveal the cause, each with the first lines of its output."""
        lines: list[str] = []
        for node, command, output in self._incident.collect_evidence(self.board.controller.tools):
            lines += [f"{node}# {command}", *output[:MAX_EVIDENCE_LINES]]
            if output[MAX_EVIDENCE_LINES:]:
                lines.append("...")
        return "\n".join(lines)

    def _format_debrief(self) -> str:
        """Return the cause, the evidence, the fix, the added downtime, and a link to the lesson, as Markdown."""
        lang = self.lang
        parts = [translate("incident.debrief", lang)]
        if "cause" in self._incident.hint_stages:
            parts.append(self._format_hint("cause"))
        if evidence := self._format_evidence():
            parts.append(translate("incident.debrief.evidence", lang, evidence=evidence))
        if "fix" in self._incident.hint_stages:
            parts.append(self._format_hint("fix"))
        seconds, duplicated = self._incident.measure_added_downtime(self._checked_session)
        downtime = format_downtime_parts(seconds, duplicated, lang) if duplicated else format_duration(seconds, lang)
        parts.append(translate("incident.debrief.downtime", lang, downtime=downtime))
        # A link would break in an instructor's folder, which does not have the built-in notebooks.
        if self.exercise.name in select_incidents():
            lesson = get_lesson(self.exercise.table["lesson"])
            link = f"[{format_title(lesson, lang)}]({lesson.name}.ipynb)"
            parts.append(translate("incident.debrief.lesson", lang, lesson=link))
        return "\n\n".join(parts)

    def _show(self, remark: str = "") -> None:
        super()._show(remark)
        if self._display_id:
            display_markdown(self.get_debrief(), display_id=self._display_id, update=True)

    def _display_panel(self) -> None:
        self._display_id = self._display_id or uuid4().hex
        super()._display_panel()
        # Jupyter resolves the link to the lesson only in an ordinary output.
        display_markdown(self.get_debrief(), display_id=self._display_id)
        if self._resumes_any:
            RECORD.attach(INCIDENT_PREFIX)
