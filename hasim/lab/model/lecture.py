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
from typing import TYPE_CHECKING, Any

from hasim.i18n import LANGUAGES, say
from hasim.lab.widgets.history_list import in_words
from hasim.session.inputs import Fault, SessionError, Settle, Wait, read_input, read_lines
from hasim.session.steps import Step

if TYPE_CHECKING:
    from hasim.lab.board import Board

ABOUT = ("note", "hide")
START = ("scenario", "dialect", "nodes", "remotes", "cib", "configure")
"""The keys of a session file's head that must agree with the Board's session for the inputs to fit."""

Rows = Iterable[Mapping[str, Any]]
History = tuple[Step, ...]


@dataclass(frozen=True, slots=True)
class Scene:
    """A scene: its note, its inputs, and whether their outcome is hidden at first."""

    note: str | Mapping[str, str] = ""
    inputs: tuple[Mapping[str, Any], ...] = ()
    hide: bool = False

    def text(self, lang: str) -> str:
        """The note in that language, or else in the first one that it has."""
        if isinstance(self.note, str):
            return self.note
        return self.note.get(lang) or next(iter(self.note.values()), "")


def scenes(rows: Rows, nodes: Sequence[str]) -> list[Scene]:
    """Divide a script into scenes. Raises SessionError for an invalid input, with its number."""
    found: list[Scene] = []
    rows = [dict(row) for row in rows]
    told = any("note" in row for row in rows)
    for number, row in enumerate(rows, 1):
        inputs = _inputs(row, number, nodes)
        waits = bool(inputs) and isinstance(read_input(inputs[0], nodes).action, Wait | Settle)
        if found and ("note" not in row if told else waits):
            found[-1] = Scene(found[-1].note, (*found[-1].inputs, *inputs), found[-1].hide or bool(row.get("hide")))
        else:
            found.append(Scene(_note(row, number), inputs, bool(row.get("hide"))))
    return found


def _inputs(row: Mapping[str, Any], number: int, nodes: Sequence[str]) -> tuple[Mapping[str, Any], ...]:
    given = {key: value for key, value in row.items() if key not in ABOUT}
    if not given and "note" in row:
        return ()
    try:
        read_input(given, nodes)
    except SessionError as error:
        raise SessionError(f"{number}: {error}") from None
    return (given,)


def _note(row: Mapping[str, Any], number: int) -> str | Mapping[str, str]:
    note = row.get("note", "")
    if isinstance(note, str) or (isinstance(note, Mapping) and all(isinstance(each, str) for each in note.values())):
        return note
    raise SessionError(f'{number}: "note" is {note!r}, not a text or texts by language')


class Lecture:
    """The script of a Board, and how much of it has been shown."""

    def __init__(self, board: "Board") -> None:
        self._board = board
        self.scenes: list[Scene] = []
        self.both = False
        """Whether notes are shown in all their languages at once."""
        self._after: list[History] = [()]
        """The session's history before the first scene, and after each one that was shown."""

    def load(self, script: Rows | str | Path) -> None:
        """Load another script: rows, or the path of a session file. Raises OSError or SessionError."""
        if isinstance(script, str | Path):
            self.read(Path(script).read_text(encoding="utf-8"))
        else:
            session = self._board.session
            self.scenes, self._after = scenes(script, session.nodes), [session.history]

    def read(self, text: str) -> None:
        """Load the script from a session file's text. Raises SessionError if it is invalid or has another start."""
        head, rows = read_lines(text)
        own = self._board.session.head
        for key in START:
            default = {"scenario": "tutorial", "dialect": "2.1"}.get(key)
            if head.get(key, default) != own.get(key, default):
                raise SessionError(say("teach.other_start", self._board.lang, part=key))
        self.load([row for _, row in rows])

    @property
    def position(self) -> int:
        """The number of scenes that were shown and not undone."""
        now = self._board.session.history
        return max(0, sum(1 for _ in takewhile(lambda then: _begins(now, then), self._after)) - 1)

    @property
    def astray(self) -> bool:
        """Whether inputs that are not in the script were done after the last scene."""
        return bool(self.scenes) and len(self._board.session.history) > len(self._after[self.position])

    @property
    def note(self) -> Mapping[str, str]:
        """The note of the last scene, by language; empty before the first scene."""
        position, lang = self.position, self._board.lang
        if not position:
            return {}
        note = self.scenes[position - 1].note
        if self.both and isinstance(note, Mapping):
            return note
        return {lang: text} if (text := self.scenes[position - 1].text(lang)) else {}

    def speak_both(self) -> None:
        """Switch between one and both languages for the notes and the sentences of films."""
        self.both = not self.both
        self._board.reel.also = next(each for each in LANGUAGES if each != self._board.lang) if self.both else ""
        self._board.refresh()

    def go_on(self) -> None:
        """Do what Next stands for: reveal the hidden outcome, else return to the script, else show the next scene."""
        if self._board.hidden:
            self._board.hidden = False
        elif self.astray:
            self.resume()
        else:
            self.next()

    def next(self) -> None:
        """Show the next scene; one Undo takes all its inputs back."""
        board, position = self._board, self.position
        if position == len(self.scenes):
            board.step(say("teach.end", board.lang), lambda: None)
            return
        board.step("", lambda: self._do(self.scenes[position]), unit=True)

    def _do(self, scene: Scene) -> None:
        board, position = self._board, self.position
        if scene.hide:
            board.veil(True)
        for given in scene.inputs:
            before = board.session.world
            step = board.session.input(given)
            if not isinstance(step.input.action, Settle | Fault):  # the film shows those
                board.outcome.lines.append(in_words(step, before, board.lang))
            board.outcome.printed += step.result.stdout + step.result.stderr
        self._after[position + 1 :] = [board.session.history]

    def resume(self) -> None:
        """Undo the inputs that are not in the script."""
        self._travel(self._after[self.position])

    def back(self) -> None:
        """Undo the last scene, or only the inputs that were done after it outside of the script."""
        position = self.position
        if position and not self.astray:
            del self._after[position:]
            position -= 1
        self._travel(self._after[position])

    def _travel(self, then: History) -> None:
        board = self._board
        board.veil(False)
        board.step(say("teach.back.command", board.lang), lambda: board.session.travel(len(then)))


def _begins(now: History, then: History) -> bool:
    """Whether the history `now` continues the history `then`."""
    return not then or (len(now) >= len(then) and now[len(then) - 1] is then[-1])
