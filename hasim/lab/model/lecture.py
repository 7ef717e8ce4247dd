"""Lecture scripts, which consist of scenes. Each scene has a note and the inputs that one click on Next applies.

A script has the format of a session file's inputs. An input with a `note` begins a scene, which includes the following
inputs without one. If no input has a note, every input except a wait begins a scene. A note is a string or a mapping
from language to string:

    {"note": {"en": "A crash", "ja": "異常終了"}, "hide": true, "at": "node1", "run": "pkill -9 httpd"}
    {"settle": true}

With `hide`, the outcome is hidden until the teacher reveals it, so that the class can predict it. A line with only a
note is a scene without inputs. The output of a command that changes the CIB is shown only if its line has `prints`.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from hasim.core.errors import SessionError
from hasim.host_files import read_saved
from hasim.i18n import LANGUAGES, translate
from hasim.i18n.notices import translate_notices
from hasim.lab.model.history import describe_input
from hasim.lab.model.state import ObservableBoardState
from hasim.lab.model.user_actions import StepOutcome
from hasim.replay.files.autosave_journal import has_same_start
from hasim.replay.log.inputs import FaultAction, SettleAction, WaitAction, parse_input, parse_session_file
from hasim.session import Session
from hasim.simulator.stack.status.cluster_status import get_current_cib

SCENE_KEYS = ("note", "hide")
START_KEYS = (
    "scenario",
    "dialect",
    "nodes",
    "remotes",
    "cib",
    "configure",
    "os",
    "addresses",
    "interface",
    "system_vg",
    "domains",
    "power_switch",
)
"""The session header keys that must match the Board's session for the script to apply."""

ScriptRows = Iterable[Mapping[str, Any]]


@dataclass(frozen=True, slots=True)
class LectureScene:
    """A scene: its note, its inputs, and whether their outcome is hidden at first."""

    note: str | Mapping[str, str] = ""
    inputs: tuple[Mapping[str, Any], ...] = ()
    hide: bool = False

    def get_note(self, lang: str) -> str:
        """Return the note in `lang`, falling back to its first language."""
        if isinstance(self.note, str):
            return self.note
        return self.note.get(lang) or next(iter(self.note.values()), "")


def parse_scenes(rows: ScriptRows, nodes: Sequence[str]) -> list[LectureScene]:
    """Split a script into scenes. Raises SessionError with the number of an invalid input."""
    scenes: list[LectureScene] = []
    rows = list(rows)
    for number, row in enumerate(rows, 1):
        if not isinstance(row, Mapping):
            raise SessionError(f'step {number}: a step must be an object such as {{"settle": true}}')
    has_notes = any("note" in row for row in rows)
    for number, row in enumerate(rows, 1):
        inputs = _parse_inputs(row, number, nodes)
        hide = bool(row.get("hide"))
        is_wait = bool(inputs) and isinstance(parse_input(inputs[0], nodes).action, WaitAction | SettleAction)
        # Each note begins a scene. In a script without notes, each input other than a wait does.
        begins_scene = "note" in row if has_notes else not is_wait
        if begins_scene or not scenes:
            scenes.append(LectureScene(_parse_note(row, number), inputs, hide))
        else:
            last = scenes[-1]
            scenes[-1] = LectureScene(last.note, last.inputs + inputs, last.hide or hide)
    return scenes


def _parse_inputs(row: Mapping[str, Any], number: int, nodes: Sequence[str]) -> tuple[Mapping[str, Any], ...]:
    """Return the validated input of a row, or no input if the row has only a note."""
    data = {key: value for key, value in row.items() if key not in SCENE_KEYS}
    if "note" in row and not data:
        return ()
    try:
        parse_input(data, nodes)
    except SessionError as error:
        raise SessionError(f"step {number}: {error}") from None
    return (data,)


def _parse_note(row: Mapping[str, Any], number: int) -> str | Mapping[str, str]:
    note = row.get("note", "")
    if isinstance(note, str) or (isinstance(note, Mapping) and all(isinstance(text, str) for text in note.values())):
        return note
    raise SessionError(f'step {number}: "note" must be a string or a mapping from language to string, not {note!r}')


class Lecture:
    """A lecture script and the current position in it."""

    def __init__(self, state: ObservableBoardState) -> None:
        self._state = state
        self.scenes: list[LectureScene] = []
        self.bilingual = False
        """Whether notes are shown in all their languages at once."""
        self.position = 0
        """The number of scenes that were shown and not undone. It does not change during a detour."""
        self._checkpoints: list[Session] = []
        """A copy of the session before the first scene and after each scene shown so far."""
        self._outcomes: dict[int, StepOutcome] = {}
        """The commands and the output of each scene shown so far, by position."""
        state.observe(lambda _: self._update_position(), "revision")

    def load(self, script: ScriptRows | str | Path) -> None:
        """Load a script from rows or from the path of a session file. Raises OSError or SessionError."""
        if isinstance(script, str | Path):
            self.loads(read_saved(str(script)))
        else:
            session = self._state.session
            self.scenes = parse_scenes(script, session.nodes)
            self._checkpoints = [session.fork()]
            self.position = 0

    def loads(self, text: str) -> None:
        """Load a script from session file text. Raise SessionError if it is invalid or its initial state differs."""
        header, rows = parse_session_file(text)
        session_header = self._state.session.replay.header
        for key in START_KEYS:
            default = {"scenario": "tutorial", "dialect": "2.1"}.get(key)
            if header.get(key, default) != session_header.get(key, default):
                raise SessionError(translate("lecture.header_mismatch", self._state.lang, part=key))
        self.load([row for _, row in rows])

    def _update_position(self) -> None:
        """Follow undo and redo along the script."""
        session = self._state.session
        if any(_starts_with(checkpoint, session) for checkpoint in self._checkpoints):
            reached = (index for index, checkpoint in enumerate(self._checkpoints) if _starts_with(session, checkpoint))
            self.position = max(reached, default=0)

    @property
    def is_off_script(self) -> bool:
        """Whether inputs were added, undone or replaced since the current scene ended."""
        if not self.scenes:
            return False
        session = self._state.session
        checkpoint = self._checkpoints[self.position]
        return not (_starts_with(session, checkpoint) and _starts_with(checkpoint, session))

    @property
    def scene_starts(self) -> list[int]:
        """The index in the session's history at which each scene shown so far starts; empty while off the script."""
        return [] if self.is_off_script else [len(each.history) for each in self._checkpoints[: self.position]]

    @property
    def note(self) -> Mapping[str, str]:
        """The note of the last scene, by language. There is none off the script, where it may be false."""
        position, lang = self.position, self._state.lang
        if self.is_off_script or not position:
            return {}
        scene = self.scenes[position - 1]
        if self.bilingual and isinstance(scene.note, Mapping):
            return scene.note
        text = scene.get_note(lang)
        return {lang: text} if text else {}

    @property
    def second_language(self) -> str:
        """The additional language of captions in bilingual mode, or ""."""
        return next(lang for lang in LANGUAGES if lang != self._state.lang) if self.bilingual else ""

    def toggle_bilingual(self) -> None:
        """Switch between one and two languages for notes and captions."""
        self.bilingual = not self.bilingual
        self._state.refresh()

    def advance(self) -> None:
        """Do the first action that applies: reveal a hidden result, return to the script, or show the next scene."""
        if self._state.hidden:
            self._state.hidden = False
        elif self.is_off_script:
            self.resume()
        else:
            self.next_scene()

    def next_scene(self) -> None:
        """Apply the inputs of the next scene as one undoable step."""
        state, position = self._state, self.position
        if position == len(self.scenes):
            state.run_step(translate("lecture.end", state.lang), lambda: None)
            return
        state.run_step("", lambda: self._apply_scene(self.scenes[position]), grouped=True)

    def _apply_scene(self, scene: LectureScene) -> None:
        """Apply and log the inputs of a scene, and keep its end as a checkpoint."""
        state, position = self._state, self.position
        state.reset_what_if()
        if scene.hide:
            state.hidden = True
        for data in scene.inputs:
            before = state.session.world
            step = state.session.apply(data)
            # The animation already shows settling and faults.
            if not isinstance(step.input.action, SettleAction | FaultAction):
                state.outcome.add_command(describe_input(step, before, state.lang))
            # The diagram shows what a change did, so its output is routine unless the script expects it.
            is_change = get_current_cib(step.world) != get_current_cib(before)
            is_routine = is_change and not step.result.exit and "prints" not in data
            output = step.result.stderr if is_routine else step.result.stdout + step.result.stderr
            state.outcome.printed += translate_notices(output, state.lang)

        # Checkpoint N is the state after N scenes. Those of later scenes are now obsolete.
        self._checkpoints[position + 1 :] = [state.session.fork()]
        self._outcomes[position + 1] = state.outcome

    def resume(self) -> None:
        """Return to the end of the current scene."""
        self._rewind(self.position)

    def previous_scene(self) -> None:
        """Undo the off-script inputs since the last scene or, if there are none, undo that scene."""
        position = self.position
        if position and not self.is_off_script:
            del self._checkpoints[position:]
            position -= 1
        self._rewind(position)

    def _rewind(self, position: int) -> None:
        """Return to the cluster and the log as they were after `position` scenes."""
        if not self.scenes:
            return
        session = self._state.session
        checkpoint = self._checkpoints[position]
        self.position = position

        def rewind() -> None:
            self._state.hidden = False
            if _starts_with(session, checkpoint):
                session.replay.seek(len(checkpoint.history))
            else:  # The history no longer contains the checkpoint.
                session.replay.adopt(checkpoint)
            self._state.outcome = self._outcomes.get(position, StepOutcome())

        self._state.reset_what_if()
        self._state.run_step("", rewind)


def _starts_with(session: Session, earlier: Session) -> bool:
    """Return whether `session` has the initial state and all steps of `earlier`."""
    history, prefix = session.history, earlier.history
    if not prefix:
        return has_same_start(session.replay.header, earlier.replay.header)
    return len(history) >= len(prefix) and history[len(prefix) - 1] is prefix[-1]
