"""Grade a saved session by replaying it. Results stored in the file are not trusted."""

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum, auto
from itertools import islice
from os import PathLike

from hasim._version import __version__
from hasim.course.activities.factory import TASK_POINTS, Activity, build_activity, get_max_points
from hasim.course.activities.revisions import read_revisions
from hasim.course.activities.task import Task
from hasim.course.errors import ExerciseError
from hasim.course.exercise import ExerciseResult, ExerciseSetup
from hasim.course.grading.exercise_file import load_exercise_file
from hasim.course.grading.purposes import describe_purpose
from hasim.course.lessons.graded_work import continue_revisions, get_present_id
from hasim.course.lessons.registry import PRACTICE_EXAM, find_revisions
from hasim.course.questions.quiz import Question
from hasim.course.variants import TOOLS, Table
from hasim.i18n import translate
from hasim.i18n.display import truncate
from hasim.replay.editions import parse_checksum
from hasim.replay.files.autosave_journal import (
    ATTEMPT_KEY,
    EDITION_KEY,
    FIRST_ANSWER_KEY,
    RESULT_KEY,
    REVISION_KEY,
    VERSION_KEY,
    drop_partial_line,
)
from hasim.replay.log.inputs import (
    CHECKSUM_KEY,
    SOLUTION_KEY,
    RunAction,
    SessionInput,
    SettleAction,
    WaitAction,
    format_session_file,
    parse_session_file,
)
from hasim.replay.log.steps import Step
from hasim.session import Session, SessionError
from hasim.simulator.stack import World

MAX_INPUTS = 5_000
"""The maximum number of inputs. Longer sessions are not replayed."""
MAX_ID_CHARACTERS, MAX_ACTION_CHARACTERS, MAX_REMARK_CHARACTERS = 100, 200, 300
MAX_ADVICE_CHARACTERS = 1_000
MAX_ACTIONS, MAX_HINTS, MAX_SEED_BITS = 500, 99, 63
"""The limits on what a grade repeats from a submission."""
_preloaded: dict[tuple[str, int, str], Task] = {}
_preloaded_starts: list[tuple[ExerciseSetup, World]] = []
"""The setup and the initial cluster of each of those tasks."""


class GradeStatus(StrEnum):
    """Whether a session was graded, or why it was not."""

    GRADED = auto()
    UNANSWERED = auto()
    OTHER_VERSION = auto()
    REJECTED = auto()
    EXERCISE_ERROR = auto()
    FAILED = auto()
    ABORTED = auto()

    @property
    def is_inconclusive(self) -> bool:
        """Whether the session may deserve points that could not be determined."""
        return self not in (GradeStatus.GRADED, GradeStatus.UNANSWERED, GradeStatus.REJECTED)


@dataclass(frozen=True, slots=True)
class SessionGrade:
    """The grade of one saved session, as returned by `grade_session`.

    Attributes
    ----------
    learner : str
        The learner's name.
    exercise : str
        The exercise id from the session header, or ``""``. If you have renamed the exercise, it is the present id.
    done : bool
        Whether the exercise is solved.
    goals_met, goals : int
        The number of goals met and the total number of goals.
    points : float
        `max_points` if solved, or else its share for the initially unmet goals that are now met. If they all are, but
        something else is broken, one of them counts half. Meaningful only if `status` is ``"graded"``.
    max_points : int
        The points that the exercise is worth.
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
        ``"rejected"`` (altered, a practice answer, or another exam), ``"exercise_error"`` (the exercise is defined
        incorrectly), ``"failed"`` (invalid, unknown, or too large), or ``"aborted"`` (the grading process ended early).
    is_first_answer : bool
        Whether the session holds the first answer that the learner checked. Later answers are then ignored.
    uses_solution : bool
        Whether Show me did part of the work. This does not affect `points`.
    hints : int
        The number of hints that the learner asked for. This does not affect `points`.
    unmet_goals : tuple of (int, str)
        The number, counted from 1, and the description of each unmet goal of a task.
    untested_goals : tuple of int
        The numbers of the unmet goals that were not tested, because they depend on an earlier one.
    answer, answer_label : str
        The answer to a question, and the label of that choice.
    title, question : str
        The title of the exercise and, if it is a question, its text as Markdown.
    correct_answer : str
        The label of the correct choice, if the learner's is wrong.
    explanation : str
        The author's reason for the correct answer to a question, or ``""``.
    advice : tuple of str
        The hints for an unsolved task or a wrong answer.
    seed : int or None
        The variant of the task. None in the exam and if the task has no variants.
    actions : tuple of str
        The learner's commands, written files, and faults. Long ones are shortened.
    purposes : tuple of str
        What each of the `actions` does, in words that are the same for crmsh and pcs, or ``""``.
    sample_actions : tuple of str
        The `actions` that the sample solution has too, for either tool.
    version : str
        The version of hasim that saved the session, or ``""`` if it is unknown.
    revision : str
        The revision of the exercise that was used for grading, or else the one that the session names.
    is_superseded : bool
        Whether the exercise has changed since the revision that the session names.
    revision_remark : str
        How the session was graded if it does not name the current revision, or ``""``.
    is_other_exam : bool
        Whether the session was rejected because it has another exam number.
    is_practice_exam : bool
        Whether that other number is the one with which learners practice.
    """

    learner: str
    exercise: str = ""
    done: bool = False
    goals_met: int = 0
    goals: int = 0
    points: float = 0
    max_points: int = TASK_POINTS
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
    untested_goals: tuple[int, ...] = ()
    answer: str = ""
    answer_label: str = ""
    title: str = ""
    question: str = ""
    correct_answer: str = ""
    advice: tuple[str, ...] = ()
    seed: int | None = None
    actions: tuple[str, ...] = ()
    version: str = ""
    revision: str = ""
    is_superseded: bool = False
    revision_remark: str = ""
    is_other_exam: bool = False
    is_practice_exam: bool = False
    purposes: tuple[str, ...] = ()
    sample_actions: tuple[str, ...] = ()
    explanation: str = ""

    @property
    def is_attempt(self) -> bool:
        """Whether the learner may have done more than open the exercise."""
        if self.status is GradeStatus.GRADED:
            return bool(self.is_quiz or self.inputs or self.points)
        return self.status is not GradeStatus.UNANSWERED


def shorten(text: str, limit: int = MAX_ID_CHARACTERS) -> str:
    """Return at most `limit` characters of untrusted text, replacing those that cannot be encoded."""
    return truncate(text, limit).encode(errors="replace").decode()


def mark_ungraded(grade: SessionGrade, remark: str, status: GradeStatus = GradeStatus.FAILED) -> SessionGrade:
    """Return a copy of `grade` that says why the session has no points."""
    return replace(grade, done=False, points=0, status=status, remark=shorten(remark, MAX_REMARK_CHARACTERS))


def grade_session(
    learner: str, text: str, *, exercises: str | PathLike[str] = "", exam: int | None = PRACTICE_EXAM, lang: str = "en"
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
    exam : int or None, default 1
        The exam number chosen by the instructor. Exam sessions with another number are rejected. None accepts any.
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
    lesson = load_exercise_file(exercises) if exercises else {}
    grade = _grade_text(SessionGrade(learner), text, lesson, exam, lang)
    return replace(grade, exercise=get_present_id(lesson, grade.exercise))


def _grade_text(grade: SessionGrade, text: str, lesson: Table, exam: int | None, lang: str) -> SessionGrade:
    """Grade a session file under the id that it names, on which its variant depends."""
    if text.count("\n") > MAX_INPUTS:
        return mark_ungraded(grade, translate("grade.too-many-steps", lang, count=MAX_INPUTS))
    try:
        text = drop_partial_line(text)
        grade = _identify_attempt(grade, text)
        revisions = read_revisions(lesson, grade.exercise) or find_revisions(grade.exercise)
        if revisions := continue_revisions(lesson, grade.exercise, revisions):
            return _grade_attempt(grade, text, revisions, exam, lang)
        problem = translate("grade.unknown" if grade.exercise else "grade.no-exercise", lang)
    except SessionError as error:
        problem = translate("grade.no-session", lang, reason=error)
    except MemoryError, ExerciseError:
        raise
    except Exception as error:  # Submitted files are untrusted.
        problem = translate("grade.error", lang, reason=f"{type(error).__name__}: {error}")
    # Grading has failed. If another version of hasim saved the session, that may be the reason.
    if _has_other_version(grade):
        return _mark_other_version(grade, lang, problem)
    return mark_ungraded(grade, problem)


def _identify_attempt(grade: SessionGrade, text: str) -> SessionGrade:
    """Return `grade` with the exercise, version, and revision that a session file names.

    This also works for a newer file format, which cannot be loaded.
    """
    lines = text.strip().split("\n")
    header = _parse_object(lines[0])
    last_input = _parse_object(lines[-1])
    if "exercise" not in header:
        parse_session_file(text)  # Report a damaged file as such.
    checksum_version, _ = parse_checksum(str(last_input.get(CHECKSUM_KEY, "")))
    version = header.get(VERSION_KEY) or checksum_version
    return replace(
        grade,
        exercise=shorten(str(header.get("exercise", ""))),
        version=shorten(str(version)),
        revision=shorten(str(header.get(REVISION_KEY, ""))),
    )


def _parse_object(line: str) -> Table:
    try:
        return dict(json.loads(line))
    except ValueError, TypeError, RecursionError:
        return {}


def _has_other_version(grade: SessionGrade) -> bool:
    return grade.version not in ("", __version__)


def _mark_other_version(grade: SessionGrade, lang: str, problem: str = "") -> SessionGrade:
    version, revision = (text or translate("grade.not-recorded", lang) for text in (grade.version, grade.revision))
    remark = translate("grade.other-version", lang, version=version, revision=revision)
    return mark_ungraded(grade, f"{remark}: {problem}" if problem else remark, GradeStatus.OTHER_VERSION)


def _grade_attempt(
    grade: SessionGrade, text: str, revisions: Mapping[str, Table], exam: int | None, lang: str
) -> SessionGrade:
    """Replay the session file `text`, check that it starts from the exercise's cluster, and grade it.

    `revisions` has the instructor's definitions of the exercise, oldest first. The file's header is untrusted, so it
    only selects a revision and a variant.
    """
    header, inputs = parse_session_file(text)
    seed = header.get("seed", 0)
    if not isinstance(seed, int) or seed.bit_length() > MAX_SEED_BITS:
        raise SessionError("seed must be a 64-bit integer")
    # The first table is the revision that the learner saw. The later ones may have corrected its goals.
    tables = _select_tables(revisions, grade.revision)
    is_exam_task = tables[0].get("exam")
    claimed_exam = header.get("exam", "?")
    if exam is None:
        is_valid = isinstance(claimed_exam, int) and claimed_exam.bit_length() <= MAX_SEED_BITS
        exam = claimed_exam if is_valid else PRACTICE_EXAM
    if is_exam_task and claimed_exam != exam:
        other = shorten(str(claimed_exam))
        remark = translate("grade.other-exam", lang, exercise=grade.exercise, other=other, number=exam)
        grade = replace(grade, inputs=len(inputs), is_other_exam=True, is_practice_exam=claimed_exam == PRACTICE_EXAM)
        return mark_ungraded(grade, remark, GradeStatus.REJECTED)

    # Replay the inputs under a header with the grader's language.
    _, _, input_lines = text.lstrip().partition("\n")
    session = Session.loads(format_session_file({**header, "lang": lang}, ()) + input_lines)
    tools = _detect_tools(session)
    activities = []
    for table in tables:
        variant = exam if table.get("exam") else seed
        activities.append(_get_activity(grade.exercise, table, variant, tools))
    if not _has_started_from(session, activities[0].setup):
        # With a known revision and the same version of hasim, nothing excuses a different initial state.
        if grade.revision in revisions and not _has_other_version(grade):
            return mark_ungraded(grade, translate("grade.wrong-initial-state", lang), GradeStatus.REJECTED)
        return _mark_other_version(grade, lang)
    return _grade_replay(grade, session, activities, revisions, lang)


def preload_activity(name: str, table: Table, seed: int) -> None:
    """Check the sample solution of an activity, so that the attempts that follow reuse its reference clusters."""
    activity = build_activity(name, table, seed)
    session = activity.setup.create_session()
    if isinstance(activity, Task):
        for entry in activity.list_solution(nodes=session.nodes):
            session.apply(entry)
        activity.evaluate(session, warn=False)
        _preloaded_starts.append((activity.setup, session.replay.initial_world))
        _preloaded[name, seed, "crm"] = activity


def _has_started_from(session: Session, setup: ExerciseSetup) -> bool:
    """Return whether `setup` is the origin of a session, without simulating a preloaded setup again."""
    return (setup, session.replay.initial_world) in _preloaded_starts or setup.is_origin_of(session)


def _get_activity(name: str, table: Table, seed: int, tools: str) -> Activity:
    task = _preloaded.get((name, seed, tools))
    return task if task and task.table == table else build_activity(name, table, seed, tools)


def _select_tables(revisions: Mapping[str, Table], claimed: str) -> list[Table]:
    """Return the table of the claimed revision and all later ones, or only the current one if it is unknown."""
    tables = list(revisions.values())
    if claimed not in revisions:
        return tables[-1:]
    return tables[list(revisions).index(claimed) :]


def _grade_replay(
    grade: SessionGrade, session: Session, activities: Sequence[Activity], revisions: Mapping[str, Table], lang: str
) -> SessionGrade:
    """Grade a session that has started from the first of `activities`. The others are its later revisions.

    `revisions` has every definition of the exercise, oldest first. ``grade.revision`` is the one that the session file
    names, or "" if it names none.
    """
    origin, *later = activities
    current = list(revisions)[-1]
    is_known = grade.revision in revisions
    names_unknown_revision = bool(grade.revision) and not is_known
    # An unknown revision may have asked something else, so its answer cannot be judged.
    if isinstance(origin, Question) and names_unknown_revision:
        return _mark_other_version(grade, lang)

    # The later goals of a task with the same setup may be corrections, so the best result counts.
    candidates = [origin]
    if isinstance(origin, Task):
        candidates += [each for each in later if each.setup == origin.setup]
    grade = replace(grade, max_points=get_max_points(revisions[current]))
    grades = [_evaluate_session(grade, each, session, lang) for each in candidates]
    best = max(reversed(grades), key=lambda each: (each.points, each.done))  # Of equal grades, the newest counts.
    # A failure is not graded if another revision or another version of hasim may have caused it.
    if not best.done:
        if names_unknown_revision or (_has_other_version(grade) and _has_diverged(session, best)):
            return _mark_other_version(grade, lang)
    if grade.revision == current:
        return best

    # The session is not from the current revision, so add a remark that says how it was graded.
    newest = grades[-1]
    if not is_known:
        key = "unknown"
    elif newest.revision == current:  # The current goals were evaluated, too.
        key = "compared"
    else:
        key = "earlier"
    remark = translate(f"grade.revision.{key}", lang, revision=grade.revision, points=f"{newest.points:g}")
    return replace(best, is_superseded=is_known, revision_remark=remark)


def _detect_tools(session: Session) -> str:
    """Return the tool in whose terms the hints are worded. Only the answer to a quiz names the lesson's edition."""
    if session.replay.header.get(EDITION_KEY) == "pcs":
        return "pcs"
    uses_pcs = any(program.name == "pcs" for step in session.history for program in step.programs)
    return "pcs" if uses_pcs else "crm"


def _has_diverged(session: Session, grade: SessionGrade) -> bool:
    """Return whether the learner saw another cluster than the replay does, or saw the work pass Check."""
    match session.replay.header.get(RESULT_KEY):
        case {"done": True} if not grade.is_quiz or grade.answer == session.replay.header.get("answer"):
            return True
    return session.replay.mismatch is not None


def _evaluate_session(grade: SessionGrade, exercise: Activity, session: Session, lang: str) -> SessionGrade:
    """Return a copy of `grade` with the result of one revision of the exercise."""
    header = session.replay.header
    help_used = header.get(ATTEMPT_KEY, {})
    answer = str(header.get(FIRST_ANSWER_KEY) or header.get("answer", ""))
    if isinstance(exercise, Task):
        result = exercise.evaluate(session, lang=lang, warn=False)  # Warnings change neither points nor feedback.
    else:
        result = exercise.evaluate(session, answer, lang)
    grade = replace(
        grade,
        done=bool(result.done),
        goals_met=result.goals_met,
        goals=len(result.goals),
        points=grade.max_points if result.done else 0,
        title=shorten(exercise.title.render(lang)),
        advice=() if result.done else _list_advice(exercise, session, result, lang),
        misconception=result.misconception,
        inputs=len(session.history),
        seconds=(session.world.time - session.replay.initial_world.time) / 1000,
        uses_solution=SOLUTION_KEY in help_used or any(SOLUTION_KEY in step.input.metadata for step in session.history),
        hints=min(max(int(help_used.get("hints", 0)), 0), MAX_HINTS),
        revision=exercise.setup.revision,
        seed=exercise.setup.metadata.get("seed"),
    )
    if isinstance(exercise, Question):
        return _add_answer(grade, exercise, answer, header, lang)
    # The rest applies to tasks, which can earn partial points.
    if not result.done and session.history:
        grade = replace(grade, points=_compute_partial_points(exercise, session, result, grade.max_points))
    return replace(
        _add_actions(grade, exercise, session),
        unmet_goals=tuple((number, text) for number, (text, met) in enumerate(result.goals, 1) if not met),
        untested_goals=result.untested,
    )


def _add_answer(grade: SessionGrade, quiz: Question, answer: str, header: Table, lang: str) -> SessionGrade:
    """Return a copy of `grade` with the answer to a question, or with the reason why that answer does not count."""
    grade = replace(grade, is_quiz=True, is_first_answer=bool(header.get(FIRST_ANSWER_KEY)))
    if not answer:
        return mark_ungraded(grade, translate("grade.no-answer", lang), GradeStatus.UNANSWERED)
    # Only the first checked answer counts. Any other may have been chosen after seeing the result.
    was_checked = RESULT_KEY in header
    if was_checked and not grade.is_first_answer:
        return mark_ungraded(grade, translate("grade.no-first-answer", lang), GradeStatus.REJECTED)
    return replace(
        grade,
        question=quiz.text.render(lang),
        explanation=quiz.explanation.render(lang),
        answer=shorten(answer),
        answer_label=shorten(quiz.format_choice(answer, lang)),
        correct_answer="" if grade.done else quiz.format_choice(quiz.solve(), lang),
    )


def _list_advice(exercise: Activity, session: Session, result: ExerciseResult, lang: str) -> tuple[str, ...]:
    """Return what Check says, followed by the hints that stop short of the solution."""
    texts = exercise.list_advice(session, result, lang) if isinstance(exercise, Task) else [result.hint]
    return tuple(shorten(text, MAX_ADVICE_CHARACTERS) for text in texts if text)


def _compute_partial_points(task: Task, session: Session, result: ExerciseResult, max_points: int) -> float:
    """Return the points for an unsolved task, as described in `SessionGrade`. A whole number is an int."""
    hundredths = max_points * task.compute_partial_percentage(session, result)
    has_fraction = hundredths % 100
    return hundredths / 100 if has_fraction else hundredths // 100


def _add_actions(grade: SessionGrade, task: Task, session: Session) -> SessionGrade:
    """Return a copy of `grade` with the inputs of a session, except for waiting and settling."""
    solutions = [task.list_solution(tools, session.nodes) for tools in TOOLS]
    sample_lines = {entry.get("run") for solution in solutions for entry in solution}
    actions, purposes, sample_actions = [], [], []
    for before, step in islice(_list_acting_steps(session), MAX_ACTIONS):
        action = step.input.action
        actions.append(_describe_action(step))
        purposes.append(shorten(describe_purpose(before, step), MAX_ACTION_CHARACTERS))
        if isinstance(action, RunAction) and action.line in sample_lines:
            sample_actions.append(actions[-1])
    return replace(grade, actions=tuple(actions), purposes=tuple(purposes), sample_actions=tuple(sample_actions))


def _list_acting_steps(session: Session) -> Iterator[tuple[World, Step]]:
    """Yield each step that does more than let time pass, with the state before it."""
    before = session.replay.initial_world
    for step in session.history:
        if not isinstance(step.input.action, WaitAction | SettleAction):
            yield before, step
        before = step.world


def _describe_action(step: Step) -> str:
    """Return a short line for an input."""
    match step.input.action:
        case RunAction(node, line, typed):
            words = [f"{node}#", line, *(typed or ())]
        case action:
            words = list(SessionInput(action).to_json().values())
    text = " ".join(map(str, words))
    return shorten(" ".join(text.split()), MAX_ACTION_CHARACTERS)
