"""`demo`: the prepared lecture for each lesson.

The scripts are ``hasim/course/demos/NN-name.jsonl``. Inputs before the first note are applied before the lecture
starts. Only the tests read the keys ``running`` (expected placement) and ``fails`` (expected command failure).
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
    """List the lecture names in lesson order."""
    return sorted(file.name.removesuffix(".jsonl") for file in _FOLDER.iterdir() if file.name.endswith(".jsonl"))


def demo(name: str, *, lang: str | None = None) -> Board:
    """Open a lesson's prepared lecture.

    Parameters
    ----------
    name : str
        The lesson name, such as ``"05-scores"``.
    lang : str, optional
        The language of the notes and the interface. Defaults to the notebook's language.

    Returns
    -------
    Board
        A Board in large type, whose Next button plays the lecture scene by scene.

    Raises
    ------
    KeyError
        If the name is unknown. The message lists the valid names.

    Examples
    --------
    >>> demo("01-failover", lang="en").session.running()["httpd"]
    ['node1']
    """
    demo_lang = lang or language()
    if name not in list_demos():
        raise KeyError(translate("teach.no_demo", demo_lang, name=name, names=", ".join(list_demos())))
    text = (_FOLDER / f"{name}.jsonl").read_text(encoding="utf-8")
    header, rows = parse_session_file(text)
    session = Session.loads(json.dumps({**header, "lang": demo_lang}) + "\n")
    script = [row for _, row in rows]
    while script and "note" not in script[0]:
        session.apply(script.pop(0))
    board = Board(session, lang=demo_lang, script=script)
    board.large = True
    return board
