"""Prepared lectures: `demo("05-scores")` shows a Board whose Next button explains and plays the next scene.

The scripts are package data, `hasim/course/demos/NN-name.jsonl`, one for each lesson, in the format of
`hasim.lab.model.lecture`. Inputs before the first note are done before the lecture begins. Two more keys of a line
are only read by the tests: `running`, where resources must run after it, and `fails`, that the command is expected to
fail.
"""

from __future__ import annotations

import json
from importlib.resources import files

from hasim.i18n import say
from hasim.lab.board import Board
from hasim.lab.lesson.lesson_language import language
from hasim.session import Session
from hasim.session.inputs import read_lines

_FOLDER = files("hasim.course") / "demos"


def names() -> list[str]:
    """The names of the prepared lectures, in the order of the lessons."""
    return sorted(each.name.removesuffix(".jsonl") for each in _FOLDER.iterdir() if each.name.endswith(".jsonl"))


def demo(name: str, *, lang: str | None = None) -> Board:
    """A Board at the start of a lesson's lecture. Raises KeyError for an unknown name, with the known ones."""
    spoken = lang or language()
    if name not in names():
        raise KeyError(say("teach.no_demo", spoken, name=name, names=", ".join(names())))
    text = (_FOLDER / f"{name}.jsonl").read_text(encoding="utf-8")
    head, rows = read_lines(text)
    session = Session.loads(json.dumps({**head, "lang": spoken}) + "\n")
    script = [row for _, row in rows]
    while script and "note" not in script[0]:
        session.input(script.pop(0))
    board = Board(session, lang=spoken, script=script)
    board.large = True
    return board
