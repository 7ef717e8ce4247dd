"""`start_lesson` and `show_progress`: the first cell of a lesson and of the course index."""

from __future__ import annotations

from hasim.course.lessons import get_lesson
from hasim.course.navigation import format_progress
from hasim.course.notebooks import detect_command_language, language
from hasim.course.spaced_repetition import read_attempts
from hasim.i18n import translate
from hasim.lab.autosave_folder import get_autosave_folder
from hasim.lab.board import Board
from hasim.lab.notebook import display_output
from hasim.session import Session
from hasim.tools.equivalents.verbs import PCS


def start_lesson(number: int, *, lang: str | None = None) -> tuple[Session, Board]:
    """Create the initial cluster of a lesson and display it on a Board.

    This also registers the cell magics ``%%on``, ``%%write``, and ``%%predict``, which then act on the new cluster.

    Parameters
    ----------
    number : int
        The lesson number, as shown in the course index.
    lang : str, optional
        The interface language. Defaults to the notebook's language.

    Returns
    -------
    session : Session
        The simulated cluster.
    board : Board
        The Board that displays it.

    Raises
    ------
    ValueError
        If there is no such lesson, or if the lesson has no initial cluster.

    Examples
    --------
    >>> session, board = start_lesson(1, lang="en")
    {...}
    >>> session.running()["httpd"]
    ['node1']
    """
    lesson = get_lesson(number)
    setup = (lesson.pcs_setup if detect_command_language() == PCS else None) or lesson.setup
    if setup is None:
        raise ValueError(f"Lesson {number} has no initial cluster. Open it with `hasim lab {number}`.")
    board = Board(setup.create_session(lang or language()), title="session")
    board._ipython_display_()
    return board.session, board


def show_progress(*, lang: str | None = None) -> None:
    """Display the number of solved exercises in each lesson, and a link to the next lesson.

    Progress is read from the autosave folder, so it covers the notebooks in the same folder as the current one.

    Parameters
    ----------
    lang : str, optional
        The interface language. Defaults to the notebook's language.

    Examples
    --------
    >>> show_progress(lang="en")
    {...'Your progress is not recorded because autosave is turned off.'}
    """
    from hasim.course import load_exercises  # Slow to import, and `start_lesson` does not need it.

    lang, folder = lang or language(), get_autosave_folder()
    if folder is None:
        text = translate("course.progress.off", lang)
    else:
        text = format_progress(load_exercises(), read_attempts(folder), lang)
    display_output({"text/markdown": text, "text/plain": text})
