"""The cells that start a lesson and switch its cluster."""

import sys
from contextlib import suppress

from IPython.core.error import UsageError

from hasim.course.errors import ExerciseError
from hasim.course.lessons.checkpoints import RecordedCell, parse_cells
from hasim.course.lessons.compiled import COMPILED_SUFFIX, Edition, Lesson, get_lesson, read_lesson
from hasim.course.lessons.notebooks import OPEN_NOTEBOOK, detect_command_language, language
from hasim.course.lessons.registry import register_activities
from hasim.i18n import translate
from hasim.lab import kernel
from hasim.lab.autosave_folder import get_notebook_folder
from hasim.lab.board import Board
from hasim.lab.lesson.follower import LessonFollower, register_cell_hook
from hasim.lab.model.score_subject import follow_constraints
from hasim.lab.model.state import pause_garbage_collection
from hasim.lab.notebook import find_variable_name
from hasim.replay.files.autosave_journal import has_same_start
from hasim.session import Session, SessionError


def start_lesson(lesson: int | str, *, lang: str | None = None, tools: str | None = None) -> tuple[Session, Board]:
    """Display the cluster of a lesson on a Board, and continue where the learner left off.

    Assign the result to ``session, board``. From then on, each unedited cell of the lesson starts from its checkpoint,
    the state that the cells before it produce. If the cluster differs from that state, the learner's changes are kept
    as a branch. Edited and added cells run on the cluster as it is.

    Parameters
    ----------
    lesson : int or str
        The lesson number, as shown in the course index, or the name of your own lesson. The files that ``hasim build``
        writes for your lesson must be in the notebook's folder.
    lang : str, optional
        The interface language. Defaults to the notebook's language.
    tools : {"crm", "pcs"}, optional
        The commands that the lesson and the buttons use. Defaults to those of the notebook's edition.

    Returns
    -------
    session : Session
        The simulated cluster.
    board : Board
        The Board that displays it.

    Raises
    ------
    ValueError
        If there is no such lesson, if the lesson has no initial cluster, or if `tools` is invalid.
    IPython.core.error.UsageError
        If the compiled file of your own lesson is missing or damaged.

    Examples
    --------
    >>> session, board = start_lesson(1, lang="en")
    {...}
    >>> session.running()["httpd"]
    ['node1']
    """
    edition = Edition(lang or language(), tools or detect_command_language())
    entry = _read_own_lesson(lesson, edition.lang) if isinstance(lesson, str) else get_lesson(lesson)
    if edition.tools not in entry.tools:
        raise ValueError(f"tools must be {' or '.join(map(repr, entry.tools))}, not {edition.tools!r}")
    if not entry.setups:
        raise ValueError(f"Lesson {lesson} has no initial cluster. Add `setup` to its lesson block.")
    if entry.folder:
        register_activities(entry.activities, entry.revisions)
    return _display(open_lesson(entry, edition))


@pause_garbage_collection()
def open_lesson(lesson: Lesson, edition: Edition, *, has_checkpoints: bool = True) -> Board:
    """Make a lesson the kernel's current one, and return the Board of its initial cluster."""
    OPEN_NOTEBOOK.edition = edition
    session = lesson.setups[edition.tools].create_session(edition.lang)
    cells = _read_checkpoints(lesson, edition.tools, session) if has_checkpoints else []
    kernel.CURRENT.lesson = follower = LessonFollower(lesson, cells, session.lang)
    register_cell_hook()
    board = follower.open_board(session, title="session")
    if "scores" in lesson.topics:
        follow_constraints(board.controller)
    return board


def _read_own_lesson(name: str, lang: str) -> Lesson:
    try:
        return read_lesson(get_notebook_folder(), name)
    except (OSError, ExerciseError) as error:
        raise UsageError(translate("lesson.not_built", lang, file=name + COMPILED_SUFFIX)) from error


def switch_cluster(session: Session | str) -> tuple[Session, Board]:
    """Continue a lesson on another cluster, with a Board of its own.

    Assign the result to ``session, board``. The cells below belong to the new cluster, and the cells above still
    belong to the previous one.

    Parameters
    ----------
    session : Session or str
        The new cluster, or its name in the ``clusters`` setting of the lesson. The Board's tab shows that name, or the
        name of the variable that holds the cluster.

    Returns
    -------
    session : Session
        The simulated cluster.
    board : Board
        The Board that displays it.

    Raises
    ------
    IPython.core.error.UsageError
        If `start_lesson` has not been called.
    hasim.course.ExerciseError
        If the lesson has no cluster of that name.

    Examples
    --------
    >>> session, board = start_lesson(7, lang="en")
    {...}
    >>> session, board = switch_cluster("three")
    {...}
    >>> session.nodes
    ('node1', 'node2', 'node3')
    """
    follower = kernel.CURRENT.lesson
    lang = language() if isinstance(session, str) else session.lang
    if not isinstance(follower, LessonFollower):
        raise kernel.NoSessionError(translate("magic.no_session", lang))
    if isinstance(session, str):
        title = session
        cluster = follower.lesson.create_cluster(title, lang)
    else:
        title = find_variable_name(session, session.name or session.replay.scenario)
        cluster = session
    return _display(follower.open_board(cluster, title))


def _display(board: Board) -> tuple[Session, Board]:
    board._ipython_display_()
    return board.session, board


def _read_checkpoints(lesson: Lesson, tools: str, session: Session) -> list[RecordedCell]:
    """Read a checkpoint file, or print a warning if it does not belong to a lesson that starts with this session."""
    with suppress(OSError, SessionError):
        cells = parse_cells(lesson.read_checkpoints(tools))
        if has_same_start(cells[0].header, session.replay.header):
            return cells
    file_name = lesson.get_checkpoints_path(tools).name
    print(translate("lesson.no_checkpoints", session.lang, file=file_name), file=sys.stderr)
    return []
