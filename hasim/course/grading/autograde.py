"""Grade a saved session by replaying it. Results stored in the file are not trusted."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass, replace
from hashlib import blake2b

from hasim.course.exam import PRACTICE_EXAM
from hasim.course.exercise import Exercise, ExerciseError, ExerciseResult, TaskExercise
from hasim.course.registry import add_exercises, find_attempted_exercise
from hasim.i18n import translate
from hasim.replay.autosave_journal import ATTEMPT_KEY, FIRST_ANSWER_KEY, drop_partial_line
from hasim.replay.inputs import (
    SOLUTION_KEY,
    SessionInput,
    SettleAction,
    WaitAction,
    format_session_file,
    parse_session_file,
)
from hasim.replay.steps import Step
from hasim.session import Session, SessionError

MAX_INPUTS = 5_000
"""The maximum number of inputs. Longer sessions are rejected without being replayed."""


@dataclass(frozen=True, slots=True)
class SessionGrade:
    """The grade of one saved session, as returned by `grade_session`.

    Attributes
    ----------
    learner : str
        The learner's name.
    exercise : str
        The exercise id from the session header, or ``""``.
    done : bool
        Whether the exercise is solved.
    goals_met, goals : int
        The number of goals met and the total number of goals.
    points : int
        100 if solved. Otherwise the net number of goals gained, as a percentage of those initially unmet.
    misconception : str
        The id of the detected misconception, or ``""``.
    inputs : int
        The number of inputs that the learner made.
    seconds : float
        The simulated time that those inputs took.
    fingerprint : str
        A hash of the learner's actions, for detecting identical work. Empty for quizzes and if there are no
        actions.
    remark : str
        Why the session could not be graded, or ``""``.
    is_quiz : bool
        Whether the exercise is a question rather than a task.
    has_exercise_error : bool
        Whether ``hasim grade`` could not grade the session because the exercise is defined incorrectly.
    is_first_answer : bool
        Whether the session holds the first answer that the learner checked. Later answers are then ignored.
    uses_solution : bool
        Whether Show me did part of the work. This does not affect `points`.
    """

    learner: str
    exercise: str = ""
    done: bool = False
    goals_met: int = 0
    goals: int = 0
    points: int = 0
    misconception: str = ""
    inputs: int = 0
    seconds: float = 0.0
    fingerprint: str = ""
    remark: str = ""
    is_quiz: bool = False
    has_exercise_error: bool = False
    is_first_answer: bool = False
    uses_solution: bool = False


def grade_session(
    learner: str, text: str, *, exercises: Iterable[Exercise] = (), exam: int = PRACTICE_EXAM, lang: str = "en"
) -> SessionGrade:
    """Replay a saved session and grade its exercise.

    The replay runs in the calling process without resource limits. Use ``hasim grade`` for untrusted files.

    Parameters
    ----------
    learner : str
        The name to put in the result.
    text : str
        The content of a session file.
    exercises : list of Exercise, optional
        Your own exercises, which are graded in addition to the built-in ones.
    exam : int, default 1
        The exam number chosen by the instructor. Exam sessions with another number are rejected.
    lang : str, default "en"
        The language of the remark.

    Returns
    -------
    SessionGrade
        An invalid session gets 0 points and an explanation in `remark`.

    Raises
    ------
    ExerciseError
        If the exercise is one of `exercises` and is defined incorrectly, or if an id is already in use.
    MemoryError
        If the replay runs out of memory. All other errors are reported in `remark`.

    Examples
    --------
    >>> from hasim.course import get_exercise
    >>> task = get_exercise("failover/bring-back")
    >>> session = task.setup.create_session(name=task.name)
    >>> session.cleanup("httpd")
    >>> grade = grade_session("hanako", session.dumps())
    >>> grade.points, grade.misconception
    (50, 'cleanup-moves-back')
    """
    grade, own = SessionGrade(learner), list(exercises)
    by_name = add_exercises(own, exam, lang)
    try:
        if text.count("\n") > MAX_INPUTS:
            return replace(grade, remark=translate("grade.too-many-steps", lang, count=MAX_INPUTS))
        text = drop_partial_line(text)
        header, _ = parse_session_file(text)
        grade = replace(grade, exercise=str(header.get("exercise", "")))
        exercise = find_attempted_exercise(header, by_name)
        if exercise is None:
            return replace(grade, remark=translate("grade.unknown" if grade.exercise else "grade.no-exercise", lang))
        if exercise in own:
            exercise.validate(lang)
        if any(header.get(name) != value for name, value in exercise.setup.metadata.items()):
            return replace(grade, remark=translate("grade.other-exam", lang, number=exam))
        localized = format_session_file({**header, "lang": lang}, ()) + text.lstrip().partition("\n")[2]
        session = Session.loads(localized)
        if not exercise.setup.is_origin_of(session):
            return replace(grade, remark=translate("grade.wrong-initial-state", lang))
        return _evaluate_session(grade, exercise, session, lang)
    except SessionError as error:
        return replace(grade, remark=translate("grade.no-session", lang, reason=error))
    except (MemoryError, ExerciseError):
        raise
    except Exception as error:  # Submitted files are untrusted.
        return replace(grade, remark=translate("grade.error", lang, reason=f"{type(error).__name__}: {error}"))


def _evaluate_session(grade: SessionGrade, exercise: Exercise, session: Session, lang: str) -> SessionGrade:
    first_answer = session.header.get(FIRST_ANSWER_KEY)
    result = exercise.evaluate(session, str(first_answer or session.header.get("answer", "")), lang)
    return replace(
        grade,
        done=bool(result.done),
        goals_met=result.goals_met,
        goals=len(result.goals),
        points=_compute_points(result, exercise),
        misconception=result.misconception,
        inputs=len(session.history),
        seconds=(session.world.time - session.initial_world.time) / 1000,
        fingerprint=_hash_actions(session.history) if isinstance(exercise, TaskExercise) else "",
        remark=translate("grade.no-answer", lang) if result.done is None else "",
        is_quiz=not isinstance(exercise, TaskExercise),
        is_first_answer=bool(first_answer),
        uses_solution=SOLUTION_KEY in session.header.get(ATTEMPT_KEY, {})
        or any(SOLUTION_KEY in step.input.metadata for step in session.history),
    )


def _compute_points(result: ExerciseResult, exercise: Exercise) -> int:
    """Score the net goals gained as a percentage of the goals initially unmet."""
    if result.done or not isinstance(exercise, TaskExercise):
        return 100 if result.done else 0
    initial = exercise.evaluate(exercise.setup.create_session())
    remaining = len(initial.goals) - initial.goals_met  # 0 if the task is to keep all goals met.
    return max(0, 100 * (result.goals_met - initial.goals_met) // remaining) if remaining else 0


def _hash_actions(steps: Iterable[Step]) -> str:
    """Hash the sequence of actions, ignoring waits."""
    actions = (step.input.action for step in steps)
    serialized = [
        SessionInput(action).to_json() for action in actions if not isinstance(action, WaitAction | SettleAction)
    ]
    return blake2b(json.dumps(serialized, sort_keys=True).encode(), digest_size=8).hexdigest() if serialized else ""
