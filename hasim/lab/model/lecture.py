"""Lectures: a script of prepared scenes for a class, each a note and the inputs that one press of Next carries out.

A script has the format of a session file's inputs. An input with a `note` begins a scene, those without one belong to
it; if no input has a note, each one that is not a mere wait begins a scene. A note is a text, or texts by language:

    {"note": {"en": "httpd dies.", "ja": "httpd が落ちます。"}, "hide": true, "at": "node1", "run": "pkill -9 httpd"}
    {"settle": true}

With `hide`, the outcome is hidden until the teacher reveals it, so that the class can predict it. A line with only a
note is a scene without inputs.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import takewhile
from pathlib import Path
from typing import Any

from hasim.i18n import LANGUAGES, translate
from hasim.lab.model.history import describe_input
from hasim.lab.model.state import BoardState
from hasim.session.inputs import FaultAction, SessionError, SettleAction, WaitAction, parse_input, parse_session_file
from hasim.session.steps import Step

SCENE_KEYS = ("note", "hide")
START_KEYS = ("scenario", "dialect", "nodes", "remotes", "cib", "configure")
"""The keys of a session file's head that must agree with the Board's session for the inputs to fit."""

ScriptRows = Iterable[Mapping[str, Any]]
History = tuple[Step, ...]


@dataclass(frozen=True, slots=True)
class LectureScene:
    """A scene: its note, its inputs, and whether their outcome is hidden at first."""

    note: str | Mapping[str, str] = ""
    inputs: tuple[Mapping[str, Any], ...] = ()
    hide: bool = False

    def get_note(self, lang: str) -> str:
        """The note in that language, or else in the first one that it has."""
        if isinstance(self.note, str):
            return self.note
        return self.note.get(lang) or next(iter(self.note.values()), "")


def parse_scenes(rows: ScriptRows, nodes: Sequence[str]) -> list[LectureScene]:
    """Divide a script into scenes. Raises SessionError for an invalid input, with its number."""
    found: list[LectureScene] = []
    rows = [dict(row) for row in rows]
    told = any("note" in row for row in rows)
    for number, row in enumerate(rows, 1):
        inputs = _parse_inputs(row, number, nodes)
        waits = bool(inputs) and isinstance(parse_input(inputs[0], nodes).action, WaitAction | SettleAction)
        if found and ("note" not in row if told else waits):
            found[-1] = LectureScene(
                found[-1].note, (*found[-1].inputs, *inputs), found[-1].hide or bool(row.get("hide"))
            )
        else:
            found.append(LectureScene(_parse_note(row, number), inputs, bool(row.get("hide"))))
    return found


def _parse_inputs(row: Mapping[str, Any], number: int, nodes: Sequence[str]) -> tuple[Mapping[str, Any], ...]:
    given = {key: value for key, value in row.items() if key not in SCENE_KEYS}
    if not given and "note" in row:
        return ()
    try:
        parse_input(given, nodes)
    except SessionError as error:
        raise SessionError(f"{number}: {error}") from None
    return (given,)


def _parse_note(row: Mapping[str, Any], number: int) -> str | Mapping[str, str]:
    note = row.get("note", "")
    if isinstance(note, str) or (isinstance(note, Mapping) and all(isinstance(each, str) for each in note.values())):
        return note
    raise SessionError(f'{number}: "note" is {note!r}, not a text or texts by language')


class Lecture:
    """The script of a Board, and how much of it has been shown."""

    def __init__(self, state: BoardState) -> None:
        self._state = state
        self.scenes: list[LectureScene] = []
        self.bilingual = False
        """Whether notes are shown in all their languages at once."""
        self._checkpoints: list[History] = [()]
        """The session's history before the first scene, and after each one that was shown."""

    def load(self, script: ScriptRows | str | Path) -> None:
        """Load another script: rows, or the path of a session file. Raises OSError or SessionError."""
        if isinstance(script, str | Path):
            self.loads(Path(script).read_text(encoding="utf-8"))
        else:
            session = self._state.session
            self.scenes, self._checkpoints = parse_scenes(script, session.nodes), [session.history]

    def loads(self, text: str) -> None:
        """Load the script from a session file's text. Raises SessionError if it is invalid or has another start."""
        head, rows = parse_session_file(text)
        own = self._state.session.header
        for key in START_KEYS:
            default = {"scenario": "tutorial", "dialect": "2.1"}.get(key)
            if head.get(key, default) != own.get(key, default):
                raise SessionError(translate("teach.other_start", self._state.lang, part=key))
        self.load([row for _, row in rows])

    @property
    def position(self) -> int:
        """The number of scenes that were shown and not undone."""
        now = self._state.session.history
        return max(0, sum(1 for _ in takewhile(lambda then: _starts_with(now, then), self._checkpoints)) - 1)

    @property
    def is_off_script(self) -> bool:
        """Whether inputs that are not in the script were done after the last scene."""
        return bool(self.scenes) and len(self._state.session.history) > len(self._checkpoints[self.position])

    @property
    def note(self) -> Mapping[str, str]:
        """The note of the last scene, by language; empty before the first scene."""
        position, lang = self.position, self._state.lang
        if not position:
            return {}
        note = self.scenes[position - 1].note
        if self.bilingual and isinstance(note, Mapping):
            return note
        return {lang: text} if (text := self.scenes[position - 1].get_note(lang)) else {}

    @property
    def second_language(self) -> str:
        """The additional language of captions in bilingual mode, or ""."""
        return next(lang for lang in LANGUAGES if lang != self._state.lang) if self.bilingual else ""

    def toggle_bilingual(self) -> None:
        """Switch between one and both languages for the notes and the sentences of films."""
        self.bilingual = not self.bilingual
        self._state.refresh()

    def advance(self) -> None:
        """Do what Next stands for: reveal the hidden outcome, else return to the script, else show the next scene."""
        if self._state.hidden:
            self._state.hidden = False
        elif self.is_off_script:
            self.resume()
        else:
            self.next_scene()

    def next_scene(self) -> None:
        """Show the next scene; one Undo takes all its inputs back."""
        state, position = self._state, self.position
        if position == len(self.scenes):
            state.run_step(translate("teach.end", state.lang), lambda: None)
            return
        state.run_step("", lambda: self._apply_scene(self.scenes[position]), grouped=True)

    def _apply_scene(self, scene: LectureScene) -> None:
        state, position = self._state, self.position
        if scene.hide:
            state.hidden = True
        for given in scene.inputs:
            before = state.session.world
            step = state.session.apply(given)
            if not isinstance(step.input.action, SettleAction | FaultAction):  # the film shows those
                state.outcome.lines.append(describe_input(step, before, state.lang))
            state.outcome.printed += step.result.stdout + step.result.stderr
        self._checkpoints[position + 1 :] = [state.session.history]

    def resume(self) -> None:
        """Undo the inputs that are not in the script."""
        self._rewind(self._checkpoints[self.position])

    def previous_scene(self) -> None:
        """Undo the last scene, or only the inputs that were done after it outside of the script."""
        position = self.position
        if position and not self.is_off_script:
            del self._checkpoints[position:]
            position -= 1
        self._rewind(self._checkpoints[position])

    def _rewind(self, then: History) -> None:
        def rewind() -> None:
            self._state.hidden = False
            self._state.session.seek(len(then))

        self._state.run_step(translate("teach.back.command", self._state.lang), rewind)


def _starts_with(now: History, then: History) -> bool:
    """Whether the history `now` continues the history `then`."""
    return not then or (len(now) >= len(then) and now[len(then) - 1] is then[-1])
