"""`exercise`, which opens a task or a quiz in the panel that suits it."""

from hasim.course import Question
from hasim.course.activities.factory import build_activity, classify_table
from hasim.course.activities.task import Task
from hasim.course.lessons.notebooks import detect_command_language, language
from hasim.course.lessons.registry import PRACTICE_EXAM, find_revisions, get_table, list_ids
from hasim.course.variants import Table
from hasim.i18n import translate
from hasim.lab.board import Board
from hasim.lab.lesson.exercise_controller import FeedbackLevel
from hasim.lab.lesson.exercise_panel import ExercisePanel
from hasim.lab.lesson.recorded_attempts import find_answered_revision


def exercise(
    name: str,
    *,
    lang: str | None = None,
    hints: bool = True,
    exam: int = PRACTICE_EXAM,
    board: Board | None = None,
) -> ExercisePanel:
    """Show an exercise with its own cluster.

    Later ``%%on`` and ``%%write`` cells act on this cluster. Running the cell again restores the cluster, the
    answer, and the result from the autosave. The best checked attempt at a task, or the first answer to a quiz, is
    saved in the notebook for ``hasim grade``. Nothing that the learner does later lowers its points.

    Parameters
    ----------
    name : str
        The id of a task or a question of the current lesson or the built-in course, such as ``"scores/home"``.
    lang : str, optional
        The interface language. Defaults to the notebook's language.
    hints : bool, default True
        Whether to offer hints and the solution. If False, the Board has terminals but no diagram, plots, or
        explanations. The goals are listed either way.
    exam : int, default 1
        The seed for exam tasks.
    board : Board, optional
        A Board on which the learner has already worked on this task, as in the final project. It is used instead of a
        new one if its session was created with ``task.setup.create_session(name=task.name)``. With `hints`,
        **Check** then plays the trials of the goals on it.

    Returns
    -------
    ExercisePanel
        A displayable panel with the attributes `session` and `board` and the method `check`.

    Raises
    ------
    KeyError
        If the id is unknown. The message lists the valid ids.

    Examples
    --------
    >>> panel = exercise("failover/bring-back", lang="en")
    >>> panel.session.cleanup("httpd")
    >>> panel.check().misconception
    'cleanup-moves-back'
    """
    panel_lang = lang or language()
    activity = build_activity(name, _find_table(name, panel_lang), exam, detect_command_language())
    if isinstance(activity, Question):
        activity = find_answered_revision(activity)
    feedback = FeedbackLevel.ALL if hints else FeedbackLevel.GOALS
    # A given Board is used only if one of its branches was created for this task.
    sessions = board.controller.branches.sessions.values() if board else ()
    is_board_for_task = any(session.replay.header.get("exercise") == name for session in sessions)
    if not is_board_for_task:
        board = None
    elif board and hints and isinstance(activity, Task):
        from hasim.lab.lesson.project_panel import ProjectPanel  # Not needed for the first cluster view.

        return ProjectPanel(activity, panel_lang, board)
    return ExercisePanel(activity, panel_lang, feedback=feedback, board=board, investigating=not hints)


def _find_table(name: str, lang: str) -> Table:
    """Return the table of an exercise, even if it has been removed, because a saved notebook may still show it."""
    known = list_ids("exercise", "quiz")
    if name in known:
        return get_table(name)
    for table in reversed(find_revisions(name).values()):
        if classify_table(table) in ("exercise", "quiz"):
            return table
    raise KeyError(translate("exercise.unknown", lang, name=name, names=", ".join(known)))
