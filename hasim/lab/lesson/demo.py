"""`demo`: the scripted lecture of a lesson, or an instructor's own."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Mapping, Sequence
from os import PathLike
from typing import Any

import ipywidgets as widgets
from IPython.display import display

from hasim.course.demos import build_demo
from hasim.course.lessons import LESSONS, list_own_lessons
from hasim.course.navigation import format_title
from hasim.course.notebooks import detect_command_language, language
from hasim.host_files import read_text
from hasim.i18n import translate
from hasim.lab.autosave_folder import get_notebook_folder
from hasim.lab.board import Board
from hasim.lab.model.lecture import ScriptRows, parse_scenes
from hasim.lab.widgets.base import create_button
from hasim.replay.inputs import parse_session_file
from hasim.session import Session


def list_demos() -> list[str]:
    """List the names of the built-in demos in lesson order."""
    return [name for lesson in LESSONS for name in lesson.demos]


def demo(
    source: str | PathLike[str] | ScriptRows | None = None, *, session: Session | None = None, lang: str | None = None
) -> Board:
    """Open a scripted lecture: the demo of a lesson, or your own.

    Parameters
    ----------
    source : str, pathlib.Path or list of dict, optional
        A lesson name such as ``"07-quorum"``, the path of a session file (``.jsonl``), or a list of steps. A step is a
        session input such as ``{"at": "node1", "run": "crm_mon -1"}``. The key ``note`` starts a new scene with that
        text, and ``"hide": True`` conceals its outcome until you reveal it. In a list, the cluster settles after each
        step unless the next one is a ``wait``. By default, start the first demo and display a list of the others.
        A name can also refer to your own lesson, if it has been built in the notebook's folder.
    session : Session, optional
        The initial cluster for a list of steps. It is not modified. Defaults to the tutorial scenario.
    lang : str, optional
        The language of the interface, and of notes that have several. Defaults to the notebook's language.

    Returns
    -------
    Board
        A Board in large type, whose Next button plays the demo scene by scene.

    Raises
    ------
    KeyError
        If the lesson name is unknown. The message lists the valid names.
    OSError
        If the file cannot be read.
    ValueError
        If a step is invalid, or if `session` is combined with a lesson name or a file.

    Examples
    --------
    >>> demo("01-failover", lang="en").session.running()["httpd"]
    ['node1']
    >>> board = demo([{"note": "node1 loses power.", "fault": "power-off", "node": "node1"}])
    """
    demo_lang = lang or language()
    start, script = _load_demo(list_demos()[0] if source is None else source, session, demo_lang)
    # A saved session could belong to any demo in the list.
    board = Board(start, lang=demo_lang, script=script, autosave=False if source is None else None)
    board.large = True
    if source is None:
        board.controller.lecture.next_scene()
        display(_create_chooser(board))  # type: ignore[no-untyped-call]
    return board


def _create_chooser(board: Board) -> widgets.HBox:
    """Create a list of the built-in demos, and a button that starts the selected one on the Board."""
    lang, options = board.lang, []
    for lesson in LESSONS:
        title = format_title(lesson, lang)
        second_title = translate("lecture.second_part", lang, title=title)
        options += [(title if name == lesson.name else second_title, name) for name in lesson.demos]
    choice = widgets.Dropdown(
        options=options,
        description=translate("lecture.choose", lang),
        layout={"width": "auto"},
        style={"description_width": "initial"},
    )

    def present() -> None:
        start, script = _load_demo(choice.value, None, lang)
        board.hidden = False
        board.open(start, note=choice.label)
        board.controller.lecture.load(script)
        board.large = True
        board.controller.lecture.next_scene()

    button = create_button(translate("lecture.present", lang), present, icon="play")
    return widgets.HBox([choice, button], layout={"flex_flow": "row wrap"})


def _load_demo(
    source: str | PathLike[str] | ScriptRows, session: Session | None, lang: str
) -> tuple[Session, ScriptRows]:
    """Return the cluster before the first scene, and the rest of the script."""
    if not isinstance(source, str | PathLike):
        start = session.fork() if session is not None else Session("tutorial", lang=lang)
        entries = tuple(source) if isinstance(source, Iterable) and not isinstance(source, dict) else (source,)
        if invalid := [entry for entry in entries if not isinstance(entry, dict)]:
            raise TypeError(f"source must be a list of dict objects, but contains {invalid[0]!r}")
        script = _add_settle_steps(entries, start)
    elif session is not None:
        raise ValueError("session applies only to a list of steps; a lesson or a file has its own initial cluster")
    elif not os.path.splitext(source)[1]:
        start, script = _build_lesson_demo(os.fspath(source), lang)
    else:
        header, rows = parse_session_file(read_text(os.fspath(source)))
        start = Session.loads(json.dumps({**header, "lang": lang}) + "\n")
        script = [row for _, row in rows]
        parse_scenes(script, start.nodes)
    if any("note" in row for row in script):
        while "note" not in script[0]:
            start.apply(script.pop(0))
    return start, script


def _build_lesson_demo(name: str, lang: str) -> tuple[Session, list[Any]]:
    lessons = {key: lesson for lesson in (*LESSONS, *list_own_lessons(get_notebook_folder())) for key in lesson.demos}
    if name not in lessons:
        raise KeyError(translate("lecture.no_demo", lang, name=name, names=", ".join(lessons)))
    return build_demo(lessons[name].demos[name], lang, detect_command_language())


def _add_settle_steps(steps: Sequence[Mapping[str, Any]], session: Session) -> list[Any]:
    parse_scenes(steps, session.nodes)  # Report an invalid step under the number that it has in the caller's list.
    script: list[Mapping[str, Any]] = []
    for step, following in zip(steps, [*steps[1:], {}], strict=False):
        script.append(step)
        if step.keys() & {"run", "write", "fault"} and not following.keys() & {"wait", "settle"}:
            script.append({"settle": True})
    return script
