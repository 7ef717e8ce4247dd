"""Prepared lectures: `demo("05-scores")` shows a Board whose Next button explains and plays the next scene.

The scripts are package data, `hasim/course/demos/NN-name.jsonl`, one for each lesson, in the format of
`hasim.lab.model.lecture`. Inputs before the first note are done before the lecture begins. Two more keys of a line
are only read by the tests: `running`, where resources must run after it, and `fails`, that the command is expected to
fail.
"""

from __future__ import annotations

import json
from importlib.resources import files

from hasim.course.notebooks import language
from hasim.i18n import translate
from hasim.lab.board import Board
from hasim.session import Session
from hasim.session.inputs import parse_session_file

_FOLDER = files("hasim.course") / "demos"


def list_demos() -> list[str]:
    """The names of the prepared lectures, in the order of the lessons."""
    return sorted(each.name.removesuffix(".jsonl") for each in _FOLDER.iterdir() if each.name.endswith(".jsonl"))


def demo(name: str, *, lang: str | None = None) -> Board:
    """A Board at the start of a lesson's lecture. Raises KeyError for an unknown name, with the known ones."""
    spoken = lang or language()
    if name not in list_demos():
        raise KeyError(translate("teach.no_demo", spoken, name=name, names=", ".join(list_demos())))
    text = (_FOLDER / f"{name}.jsonl").read_text(encoding="utf-8")
    head, rows = parse_session_file(text)
    session = Session.loads(json.dumps({**head, "lang": spoken}) + "\n")
    script = [row for _, row in rows]
    while script and "note" not in script[0]:
        session.apply(script.pop(0))
    board = Board(session, lang=spoken, script=script)
    board.large = True
    return board
