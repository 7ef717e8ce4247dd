"""`demo` and `demo_notes`: the scripted lecture of a lesson, or an instructor's own, and its presenter notes."""

import json
import os
from collections.abc import Iterable, Mapping, Sequence
from html import escape
from os import PathLike
from typing import Any

import ipywidgets as widgets
from IPython.display import HTML, display

from hasim.course.lessons.compiled import LESSONS, Lesson, list_own_lessons
from hasim.course.lessons.demos import build_demo, estimate_minutes
from hasim.course.lessons.navigation import format_title
from hasim.course.lessons.notebooks import detect_command_language, language
from hasim.course.variants import select_variant
from hasim.host_files import read_saved
from hasim.i18n import translate
from hasim.lab.autosave_folder import get_notebook_folder
from hasim.lab.board import Board
from hasim.lab.model.lecture import ScriptRows, parse_scenes
from hasim.lab.widgets.base import create_button
from hasim.lab.widgets.html_fragments import render_download_link
from hasim.replay.log.inputs import parse_session_file
from hasim.session import Session

_PAGE_HEAD = (
    '<!DOCTYPE html><meta charset="utf-8"><meta name="viewport" content="width=device-width">'
    "<style>body { font: 16px/1.5 sans-serif; max-width: 50em; margin: 1em auto; padding: 0 1em }"
    " section { break-inside: avoid } li { margin: .4em 0 }</style>"
)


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


def demo_notes(name: str | None = None, *, lang: str | None = None) -> HTML:
    """Return the presenter notes of a demo: its estimated duration, its scenes, and the answer to each question.

    Call this function in a window that the class cannot see.

    Parameters
    ----------
    name : str, optional
        A lesson name, as for `demo`. By default, return the notes of all built-in demos.
    lang : str, optional
        The language of the notes. Defaults to the notebook's language.

    Returns
    -------
    IPython.display.HTML
        The notes, which a notebook displays if they are the last expression of a cell.

    Raises
    ------
    KeyError
        If the lesson name is unknown. The message lists the valid names.

    Examples
    --------
    >>> "This is a split brain." in demo_notes("08-fencing", lang="en").data
    True
    """
    lang = lang or language()
    names = [name] if name else list_demos()
    lessons = {each: _find_lesson(each, lang) for each in names}
    return HTML(_render_notes(lessons, lang))  # type: ignore[no-untyped-call]


def _format_label(name: str, lesson: Lesson, lang: str) -> str:
    """Return the title and the duration of one of a lesson's demos."""
    title = format_title(lesson, lang)
    if name != next(iter(lesson.demos)):
        title = translate("lecture.second_part", lang, title=title) if lesson.folder is None else name
    return translate("lecture.duration", lang, title=title, minutes=estimate_minutes(lesson.demos[name]))


def _render_notes(lessons: Mapping[str, Lesson], lang: str) -> str:
    """Render the presenter notes of demos. `lessons` maps the name of each demo to its lesson."""
    sections = []
    tools = detect_command_language()
    for name, lesson in lessons.items():
        items = ""
        for scene in lesson.demos[name]["scenes"]:
            note = escape(select_variant(scene.get("note", ""), lang, tools))
            answer = escape(select_variant(scene.get("answer", ""), lang, tools))
            items += f"<li>{note}<br><strong>{answer}</strong></li>" if answer else f"<li>{note}</li>"
        title = escape(_format_label(name, lesson, lang))
        sections.append(f'<section lang="{escape(lang)}"><h2>{title}</h2><ol>{items}</ol></section>')
    return "\n".join(sections)


def _create_chooser(board: Board) -> widgets.HBox:
    """Create a list of the built-in demos, a button that starts the selected one, and a link to their notes."""
    lang = board.lang
    lessons = {name: lesson for lesson in LESSONS for name in lesson.demos}
    options = [(_format_label(name, lesson, lang), name) for name, lesson in lessons.items()]
    choice = widgets.Dropdown(
        options=options,
        description=translate("lecture.choose", lang),
        layout={"width": "auto", "max_width": "99%"},
        style={"description_width": "initial"},
    )

    def present() -> None:
        start, script = _load_demo(choice.value, session=None, lang=lang)
        board.hidden = False
        board.open(start, note=choice.label)
        board.controller.lecture.load(script)
        board.large = True
        board.controller.lecture.next_scene()

    button = create_button(translate("lecture.present", lang), present, icon="play")
    label = translate("lecture.notes", lang)
    page = f"{_PAGE_HEAD}<title>{label}</title><h1>{label}</h1>{_render_notes(lessons, lang)}"
    link = render_download_link(page, f"demo-notes-{lang}.html", "text/html", label, "demo-notes")
    return widgets.HBox([choice, button, widgets.HTML(link)], layout={"flex_flow": "row wrap", "align_items": "center"})


def _load_demo(
    source: str | PathLike[str] | ScriptRows, session: Session | None, lang: str
) -> tuple[Session, ScriptRows]:
    """Return the cluster before the first scene, and the rest of the script.

    `source` is a list of steps, a lesson name such as "07-quorum", or the path of a session file.
    """
    if not isinstance(source, str | PathLike):
        start = session.fork() if session is not None else Session("tutorial", lang=lang)
        script = _add_settle_steps(_validate_steps(source), start)
    elif session is not None:
        raise ValueError("session applies only to a list of steps; a lesson or a file has its own initial cluster")
    elif not os.path.splitext(source)[1]:  # A lesson name has no file extension.
        name = os.fspath(source)
        start, script = build_demo(_find_lesson(name, lang).demos[name], lang, detect_command_language())
    else:
        header, rows = parse_session_file(read_saved(os.fspath(source)))
        # A session file with only its header gives the initial cluster.
        start = Session.loads(json.dumps({**header, "lang": lang}) + "\n")
        script = [row for _, row in rows]
        parse_scenes(script, start.nodes)  # Raises for an invalid step.
    if any("note" in row for row in script):
        while "note" not in script[0]:  # The inputs before the first note set the cluster up.
            start.apply(script.pop(0))
    return start, script


def _validate_steps(source: object) -> Sequence[Mapping[str, Any]]:
    """Return a single step or an iterable of steps as a list. Raises TypeError unless each step is a dict."""
    steps: list[Any] = [source]
    if isinstance(source, Iterable) and not isinstance(source, dict):
        steps = list(source)
    for step in steps:
        if not isinstance(step, dict):
            raise TypeError(f"source must be a list of dict objects, but contains {step!r}")
    return steps


def _find_lesson(name: str, lang: str) -> Lesson:
    """Return the lesson that has the demo `name`."""
    lessons = {key: lesson for lesson in (*LESSONS, *list_own_lessons(get_notebook_folder())) for key in lesson.demos}
    if name not in lessons:
        raise KeyError(translate("lecture.no_demo", lang, name=name, names=", ".join(lessons)))
    return lessons[name]


def _add_settle_steps(steps: Sequence[Mapping[str, Any]], session: Session) -> list[Any]:
    """Return the steps with a settle step after each command, write, or fault that is not followed by a wait."""
    parse_scenes(steps, session.nodes)  # Report an invalid step under the number that it has in the caller's list.
    script: list[Mapping[str, Any]] = []
    for step, following in zip(steps, [*steps[1:], {}], strict=False):
        script.append(step)
        is_action = step.keys() & {"run", "write", "fault"}
        is_followed_by_wait = following.keys() & {"wait", "settle"}
        if is_action and not is_followed_by_wait:
            script.append({"settle": True})
    return script
