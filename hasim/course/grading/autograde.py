"""Grade a saved session by replaying it. Results stored in the file are not trusted."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum, auto
from itertools import islice
from os import PathLike

from hasim._version import __version__
from hasim.course.activity import Activity, build_activity
from hasim.course.errors import ExerciseError
from hasim.course.exercise import ExerciseResult
from hasim.course.grading.exercise_file import load_exercise_file
from hasim.course.quiz import Question
from hasim.course.registry import PRACTICE_EXAM, find_revisions
from hasim.course.revisions import read_revisions
from hasim.course.variants import Table
from hasim.i18n import translate
from hasim.replay.autosave_journal import (
    ATTEMPT_KEY,
    FIRST_ANSWER_KEY,
    RESULT_KEY,
    REVISION_KEY,
    VERSION_KEY,
    drop_partial_line,
)
from hasim.replay.inputs import (
    CHECKSUM_KEY,
    SOLUTION_KEY,
    RunAction,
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
MAX_ID_CHARACTERS, MAX_ACTION_CHARACTERS, MAX_REMARK_CHARACTERS = 100, 200, 300
MAX_ACTIONS, MAX_HINTS, MAX_SEED_BITS = 500, 99, 63
"""The limits on what a grade repeats from a submission."""


class GradeStatus(StrEnum):
    """Whether a session was graded, or why it was not."""

    GRADED = auto()
    UNANSWERED = auto()
    OTHER_VERSION = auto()
    REJECTED = auto()
    EXERCISE_ERROR = auto()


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
        100 if solved, or else the percentage of the initially unmet goals that are now met. If they all are, but
        something else is broken, one of them counts half. Meaningful only if `status` is ``"graded"``.
    misconception : str
        The id of the detected misconception, or ``""``.
    inputs : int
        The number of inputs that the learner made.
    seconds : float
        The simulated time that those inputs took.
    remark : str
        Why the session could not be graded, or ``""``.
    is_quiz : bool
        Whether the exercise is a question rather than a task.
    status : str
        ``"graded"``, ``"unanswered"``, ``"other_version"`` (made with a version that this one cannot grade),
        ``"rejected"`` (invalid, altered, or too large), or ``"exercise_error"`` (the exercise is defined incorrectly).
    is_first_answer : bool
        Whether the session holds the first answer that the learner checked. Later answers are then ignored.
    uses_solution : bool
        Whether Show me did part of the work. This does not affect `points`.
    hints : int
        The number of hints that the learner asked for. This does not affect `points`.
    unmet_goals : tuple of (int, str)
        The number, counted from 1, and the description of each unmet goal of a task.
    answer, answer_label : str
        The answer to a question, and the label of that choice.
    seed : int or None
        The variant of the task. None in the exam and if the task has no variants.
    actions : tuple of str
        The learner's commands, written files, and faults, for finding similar work. Long ones are shortened.
    version : str
        The version of hasim that saved the session, or ``""`` if it is unknown.
    revision : str
        The revision of the exercise that was used for grading, or else the one that the session names.
    is_superseded : bool
        Whether the exercise has changed since that revision.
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
    remark: str = ""
    is_quiz: bool = False
    status: GradeStatus = GradeStatus.GRADED
    is_first_answer: bool = False
    uses_solution: bool = False
    hints: int = 0
    unmet_goals: tuple[tuple[int, str], ...] = ()
    answer: str = ""
    answer_label: str = ""
    seed: int | None = None
    actions: tuple[str, ...] = ()
    version: str = ""
    revision: str = ""
    is_superseded: bool = False


def shorten(text: str, limit: int = MAX_ID_CHARACTERS) -> str:
    """Return at most `limit` characters of untrusted text, replacing those that cannot be encoded."""
    return (text if len(text) <= limit else text[: limit - 1] + "…").encode(errors="replace").decode()


def mark_ungraded(grade: SessionGrade, remark: str, status: GradeStatus = GradeStatus.REJECTED) -> SessionGrade:
    """Return a copy of `grade` that says why the session has no points."""
    return replace(grade, status=status, remark=shorten(remark, MAX_REMARK_CHARACTERS))


def grade_session(
    learner: str, text: str, *, exercises: str | PathLike[str] = "", exam: int = PRACTICE_EXAM, lang: str = "en"
) -> SessionGrade:
    """Replay a saved session and grade its exercise.

    The replay runs in the calling process without resource limits. Use ``hasim grade`` for untrusted files.

    Parameters
    ----------
    learner : str
        The name to put in the result.
    text : str
        The content of a session file.
    exercises : str or pathlib.Path, optional
        Your own lesson, as its source or its compiled file. Its last build is used.
    exam : int, default 1
        The exam number chosen by the instructor. Exam sessions with another number are rejected.
    lang : str, default "en"
        The language of the remark.

    Returns
    -------
    SessionGrade
        If the session cannot be graded, `status` and `remark` say why.

    Raises
    ------
    ExerciseError
        If `exercises` is not a valid lesson.
    OSError
        If `exercises` cannot be read or has not been built.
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
    grade, lesson = SessionGrade(learner), load_exercise_file(exercises) if exercises else {}
    if text.count("\n") > MAX_INPUTS:
        return mark_ungraded(grade, translate("grade.too-many-steps", lang, count=MAX_INPUTS))
    try:
        text = drop_partial_line(text)
        grade = _identify_attempt(grade, text)
        if revisions := read_revisions(lesson, grade.exercise) or find_revisions(grade.exercise):
            return _grade_attempt(grade, text, revisions, exam, lang)
        problem = translate("grade.unknown" if grade.exercise else "grade.no-exercise", lang)
    except SessionError as error:
        problem = translate("grade.no-session", lang, reason=error)
    except (MemoryError, ExerciseError):
        raise
    except Exception as error:  # Submitted files are untrusted.
        problem = translate("grade.error", lang, reason=f"{type(error).__name__}: {error}")
    return _mark_other_version(grade, lang, problem) if _has_other_version(grade) else mark_ungraded(grade, problem)


def _identify_attempt(grade: SessionGrade, text: str) -> SessionGrade:
    """Add what a session claims to be. This also works for a newer file format, which cannot be loaded."""
    lines = text.strip().split("\n")
    header, last_input = _parse_object(lines[0]), _parse_object(lines[-1])
    if "exercise" not in header:
        parse_session_file(text)  # Report a damaged file as such.
    version = header.get(VERSION_KEY) or str(last_input.get(CHECKSUM_KEY, "")).rpartition(" ")[0]
    return replace(
        grade,
        exercise=shorten(str(header.get("exercise", ""))),
        version=shorten(str(version)),
        revision=shorten(str(header.get(REVISION_KEY, ""))),
    )


def _parse_object(line: str) -> Table:
    try:
        return dict(json.loads(line))
    except (ValueError, TypeError, RecursionError):
        return {}


def _has_other_version(grade: SessionGrade) -> bool:
    return grade.version not in ("", __version__)


def _mark_other_version(grade: SessionGrade, lang: str, problem: str = "") -> SessionGrade:
    version, revision = (text or translate("grade.not-recorded", lang) for text in (grade.version, grade.revision))
    remark = translate("grade.other-version", lang, version=version, revision=revision)
    return mark_ungraded(grade, f"{remark}: {problem}" if problem else remark, GradeStatus.OTHER_VERSION)


def _grade_attempt(
    claim: SessionGrade, text: str, revisions: Mapping[str, Table], exam: int, lang: str
) -> SessionGrade:
    """Grade a session by the trusted `revisions`. Its header only selects among them and their variants."""
    header, _ = parse_session_file(text)
    seed = header.get("seed", 0)
    if not isinstance(seed, int) or seed.bit_length() > MAX_SEED_BITS:
        raise SessionError("seed must be a 64-bit integer")
    names = list(revisions)
    is_known = claim.revision in ("", *names)
    if claim.revision:
        names = names[names.index(claim.revision) if is_known else -1 :]
    tables = (revisions[name] for name in names)
    activities = [build_activity(claim.exercise, table, exam if table.get("exam") else seed) for table in tables]
    if activities[0].table.get("exam") and header.get("exam") != exam:
        return mark_ungraded(claim, translate("grade.other-exam", lang, number=exam))

    session = Session.loads(format_session_file({**header, "lang": lang}, ()) + text.lstrip().partition("\n")[2])
    origins = activities[:1] if claim.revision else activities
    origin = next((each for each in origins if each.setup.is_origin_of(session)), None)
    if origin is None and claim.revision in revisions and not _has_other_version(claim):
        return mark_ungraded(claim, translate("grade.wrong-initial-state", lang))
    if origin is None or (isinstance(origin, Question) and not is_known):
        return _mark_other_version(claim, lang)

    grade = _evaluate_revisions(claim, origin, activities, session, lang)
    if not grade.done and (not is_known or (_has_other_version(claim) and _has_diverged(session, grade))):
        return _mark_other_version(claim, lang)
    return replace(grade, is_superseded=grade.revision != activities[-1].setup.revision)


def _evaluate_revisions(
    claim: SessionGrade, origin: Activity, activities: Iterable[Activity], session: Session, lang: str
) -> SessionGrade:
    """Return the best grade among the revisions of a task with the same setup, whose goals may be corrections."""
    best = _evaluate_session(claim, origin, session, lang)
    for other in activities:
        if not (best.done or best.is_quiz or other is origin) and other.setup == origin.setup:
            best = max(best, _evaluate_session(claim, other, session, lang), key=lambda grade: grade.points)
    return best


def _has_diverged(session: Session, grade: SessionGrade) -> bool:
    """Return whether the learner saw another cluster than the replay does, or saw the work pass Check."""
    match session.header.get(RESULT_KEY):
        case {"done": True} if not grade.is_quiz or grade.answer == session.header.get("answer"):
            return True
    return session.replay_mismatch is not None


def _evaluate_session(grade: SessionGrade, exercise: Activity, session: Session, lang: str) -> SessionGrade:
    first_answer, help_used = session.header.get(FIRST_ANSWER_KEY), session.header.get(ATTEMPT_KEY, {})
    answer = str(first_answer or session.header.get("answer", ""))
    result = exercise.evaluate(session, answer, lang)
    grade = replace(
        grade,
        done=bool(result.done),
        goals_met=result.goals_met,
        goals=len(result.goals),
        points=100 if result.done else 0,
        misconception=result.misconception,
        inputs=len(session.history),
        seconds=(session.world.time - session.initial_world.time) / 1000,
        uses_solution=SOLUTION_KEY in help_used or any(SOLUTION_KEY in step.input.metadata for step in session.history),
        hints=min(max(int(help_used.get("hints", 0)), 0), MAX_HINTS),
        revision=exercise.setup.revision,
        seed=exercise.setup.metadata.get("seed"),
    )
    if isinstance(exercise, Question):
        grade = replace(grade, is_quiz=True, is_first_answer=bool(first_answer))
        if not answer:
            return mark_ungraded(grade, translate("grade.no-answer", lang), GradeStatus.UNANSWERED)
        return replace(grade, answer=shorten(answer), answer_label=shorten(exercise.format_choice(answer, lang)))
    if not result.done and session.history:
        start = session.fork()
        start.reset()
        grade = replace(grade, points=compute_partial_points(exercise.evaluate(start), result))
    return replace(
        grade,
        unmet_goals=tuple((number, text) for number, (text, met) in enumerate(result.goals, 1) if not met),
        actions=tuple(islice(_describe_actions(session.history), MAX_ACTIONS)),
    )


def compute_partial_points(initial: ExerciseResult, final: ExerciseResult) -> int:
    """Return the points for an unsolved task, as described in `SessionGrade`."""
    outcomes = [is_met for (_, was_met), (_, is_met) in zip(initial.goals, final.goals, strict=False) if not was_met]
    return (100 * sum(outcomes) - 50 * all(outcomes)) // len(outcomes) if outcomes else 0


def _describe_actions(steps: Iterable[Step]) -> Iterator[str]:
    for step in steps:
        match action := step.input.action:
            case WaitAction() | SettleAction():
                continue
            case RunAction(node, line, typed):
                words = [f"{node}#", line, *(typed or ())]
            case _:
                words = list(SessionInput(action).to_json().values())
        yield shorten(" ".join(" ".join(map(str, words)).split()), MAX_ACTION_CHARACTERS)
