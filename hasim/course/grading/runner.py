"""Grade a class's submissions, one subprocess per session.

Submitted sessions are untrusted. CPU and memory limits keep a runaway session from affecting other grades.
"""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from collections import defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import asdict, dataclass, replace
from hashlib import sha256
from pathlib import Path
from threading import Event

from hasim.course.errors import ExerciseError
from hasim.course.grading.autograde import (
    MAX_REMARK_CHARACTERS,
    GradeStatus,
    SessionGrade,
    grade_session,
    mark_ungraded,
    shorten,
)
from hasim.course.grading.autosaves import NOTEBOOK_SUFFIX
from hasim.course.grading.exercise_file import list_exam_ids, list_lessons_beside, load_exercise_file
from hasim.course.grading.gradebook import LearnerGrades, is_in_total
from hasim.course.grading.submissions import LESSONS_FOLDER
from hasim.course.grading.submitted_files import LearnerSubmission, SubmittedSession, get_file_kind, read_exercise_name
from hasim.course.learner.spaced_repetition import LOG_FILE
from hasim.course.lessons.compiled import Lesson, load_builtin
from hasim.course.lessons.progress import count_started
from hasim.i18n import translate

try:
    import resource
except ModuleNotFoundError:  # Windows has no resource limits; only the timeout applies.
    resource = None  # type: ignore[assignment]

CPU_SECONDS = 10
"""The CPU time limit per session. A long real session takes one or two seconds."""
MEMORY_LIMIT_MB = 384
"""The memory limit per session. A real session takes about 50 MB."""
TIMEOUT_FACTOR = 20
"""The wall-clock timeout as a multiple of the CPU time limit, which allows for a busy machine."""
MAX_WORKERS = 8
MAX_LISTED_FILES = 3
MAX_REMARKS = 20
MAX_ABORTED_SESSIONS = 3
"""How many of a learner's sessions may time out or crash when graded alone before the rest are skipped."""
CHILD = (
    "import sys; sys.path.append(sys.argv.pop(1)); from hasim.course.grading.runner import main; main(*sys.argv[1:])"
)


@dataclass(frozen=True, slots=True)
class GradingOptions:
    """The grading settings: exam number, remark language, CPU limit per session, and instructor's exercise file."""

    exam: int
    lang: str = "en"
    seconds: int = CPU_SECONDS
    exercise_file: str = ""


class SessionGrader:
    """A grader that replays each session in a subprocess and caches the grade."""

    def __init__(self, options: GradingOptions) -> None:
        self._options = options
        self._cache: dict[bytes, SessionGrade] = {}

    def grade_all(
        self,
        submissions: Sequence[LearnerSubmission],
        tasks: Collection[str] = (),
        progress: Callable[[int, int], None] = lambda done, total: None,
    ) -> list[dict[SubmittedSession, SessionGrade]]:
        """Return each learner's grades by session, for the given exercises (all if `tasks` is empty).

        The other workers can cause a timeout or a crash, so such a session is retried after they have finished.
        """
        results: dict[int, dict[SubmittedSession, SessionGrade]] = {}
        pool = ThreadPoolExecutor(min(_count_cpus(), MAX_WORKERS))
        canceled = Event()
        try:
            # First, grade in parallel, and keep the results of the learners without an aborted session.
            first_pass = pool.map(lambda item: self._grade_sessions(item, tasks, canceled, is_retry=False), submissions)
            for index, grades in enumerate(first_pass):
                if not _count_aborted(grades):
                    results[index] = grades
                    progress(len(results), len(submissions))
            # Then grade the others one at a time.
            for index, submission in enumerate(submissions):
                if index not in results:
                    results[index] = self._grade_sessions(submission, tasks, canceled, is_retry=True)
                    progress(len(results), len(submissions))
        finally:
            canceled.set()
            pool.shutdown(cancel_futures=True)
        return [results[index] for index in sorted(results)]

    def _grade_sessions(
        self, submission: LearnerSubmission, tasks: Collection[str], canceled: Event, *, is_retry: bool
    ) -> dict[SubmittedSession, SessionGrade]:
        """Grade one learner's sessions, skipping the rest once too many have been aborted."""
        grades: dict[SubmittedSession, SessionGrade] = {}
        for session in submission.sessions:
            name = read_exercise_name(session.text)
            # The best attempt at a task counts, so one pass is enough. For a quiz, every answer must be seen.
            has_passed = any(grade.exercise == name and grade.done and not grade.is_quiz for grade in grades.values())
            if canceled.is_set() or has_passed or not _should_grade(name, tasks):
                continue
            max_aborted = MAX_ABORTED_SESSIONS if is_retry else 1  # In the first pass, one already means a retry.
            if _count_aborted(grades) >= max_aborted:
                grade = _create_aborted_grade(translate("grade.skipped", self._options.lang))
            else:
                grade = self._grade_text(session.text, is_retry=is_retry)
            grades[session] = replace(grade, exercise=grade.exercise or shorten(name or ""))
        return grades

    def _grade_text(self, text: str, *, is_retry: bool) -> SessionGrade:
        """Return the grade of a session file. It is cached, unless it was aborted and is still to be retried."""
        data = text.encode(errors="surrogatepass")
        key = sha256(data).digest()
        grade = self._cache.get(key) or _grade_in_subprocess(data, self._options)
        if is_retry or grade.status is not GradeStatus.ABORTED:
            self._cache[key] = grade
        return grade


def grade_class(
    submissions: Sequence[LearnerSubmission],
    options: GradingOptions,
    tasks: Collection[str],
    progress: Callable[[int, int], None],
) -> list[LearnerGrades]:
    """Grade the `tasks` of an exam or, if there are none, everything but the exam.

    ``progress(done, total)`` is called after each learner.
    """
    own_lessons = list_lessons_beside(options.exercise_file)
    if tasks:
        missing_key = "grade.no-exam"
        assigned = [_remove_homework(submission, tasks) for submission in submissions]
    else:
        missing_key = "grade.no-homework"
        exam_ids = list_exam_ids(load_exercise_file(options.exercise_file) if options.exercise_file else {})
        assigned = [_remove_exam(submission, exam_ids) for submission in submissions]
    results = SessionGrader(options).grade_all(assigned, tasks, progress)
    learners = []
    for whole, submission, graded in zip(submissions, assigned, results, strict=True):
        learner = _collect_grades(submission, graded, own_lessons, options.lang)
        learner = _account_for_missing_work(learner, whole, missing_key, options.lang)
        has_omitted_exam = not tasks and submission.sessions != whole.sessions
        learners.append(replace(learner, has_omitted_exam=has_omitted_exam))
    return learners


def _remove_exam(submission: LearnerSubmission, exam_ids: Collection[str]) -> LearnerSubmission:
    """Return a submission without its work on the exam, under any number."""
    sessions = [session for session in submission.sessions if read_exercise_name(session.text) not in exam_ids]
    return replace(submission, sessions=sessions)


def _remove_homework(submission: LearnerSubmission, tasks: Collection[str]) -> LearnerSubmission:
    """Return a submission without its lessons. One that lacks the exam keeps its unused files, so they are named."""
    sessions = [session for session in submission.sessions if _should_grade(read_exercise_name(session.text), tasks)]
    # A download also has the lesson that was open, even without work.
    lessons = submission.used_notebooks | {name + NOTEBOOK_SUFFIX for name in load_builtin()}
    unused = [name for name in submission.unused if name not in lessons or not sessions]
    return replace(submission, sessions=sessions, unused=unused, done_keys=set())


def _collect_grades(
    submission: LearnerSubmission,
    graded: Mapping[SubmittedSession, SessionGrade],
    own_lessons: Sequence[Lesson],
    lang: str,
) -> LearnerGrades:
    """Combine the grades of one learner's sessions with their progress and the remarks on their files."""
    name = shorten(submission.learner, MAX_REMARK_CHARACTERS)  # A name in a zip archive can have 64 KiB.
    grades = tuple(replace(grade, learner=name) for grade in graded.values())
    predictions = tuple(submission.predictions.values())
    # The progress of each lesson in which the learner has finished a card.
    started = count_started(submission.done_keys, own_lessons)

    roster_remarks = [] if submission.is_on_roster else [translate("grade.not-on-roster", lang)]
    remarks = roster_remarks + submission.remarks
    remarks += [f"{session.name}: {grade.remark}" for session, grade in graded.items() if grade.remark]
    # In a learner's own lesson folder, it is normal that most files have nothing to grade.
    unused = set() if submission.is_workspace else set(submission.unused)
    if grades:
        unused.discard(LOG_FILE)  # hasim itself writes the practice log beside the learner's work.
    found = {"grade.no-work": unused, "grade.merged": _find_merged_files(submission)}
    files_by_message = {key: sorted(map(shorten, names)) for key, names in found.items() if names}
    remarks += [translate(key, lang, files=_format_file_names(names)) for key, names in files_by_message.items()]
    notices = tuple(translate(key, lang, files=", ".join(names)) for key, names in files_by_message.items())
    if not submission.is_empty:
        notices = (*notices, *roster_remarks)
    has_unread_work = bool(submission.remarks)  # These remarks are about files that could not be read.
    return LearnerGrades(name, grades, _limit_remarks(remarks, lang), predictions, has_unread_work, started, notices)


def _account_for_missing_work(learner: LearnerGrades, whole: LearnerSubmission, key: str, lang: str) -> LearnerGrades:
    """Give a learner without an attempt that counts a total of 0 if there is no file, and otherwise a blank one.

    `whole` is everything that the learner has submitted. It may be the wrong file, such as only the exam.
    `key` is the message that says so.
    """
    if any(is_in_total(grade.exercise) and grade.status is not GradeStatus.UNANSWERED for grade in learner.grades):
        return learner
    if whole.is_empty:
        return replace(learner, remarks=(*learner.remarks, translate("grade.nothing", lang)))
    remarks = learner.remarks
    names = sorted({shorten(session.name) for session in whole.sessions if read_exercise_name(session.text)})
    if whole.is_workspace and not names:  # Its unused files are not listed.
        names = [LESSONS_FOLDER]
    if names:
        remarks += (translate(key, lang, files=_format_file_names(names)),)
    return replace(learner, remarks=remarks, has_unread_work=True)


def _find_merged_files(submission: LearnerSubmission) -> set[str]:
    """Return the names of the files that could belong to different learners.

    They were assigned to one learner by their names, or are notebooks with the same exercise.
    """
    notebooks_by_exercise = defaultdict(set)
    for session in submission.sessions:
        if get_file_kind(session.name) == NOTEBOOK_SUFFIX and (exercise := read_exercise_name(session.text)):
            notebooks_by_exercise[exercise].add(session.name)
    groups = (submission.sources, *notebooks_by_exercise.values())
    return {name for group in groups if len(group) > 1 for name in group}


def _format_file_names(names: Sequence[str]) -> str:
    text = ", ".join(names[:MAX_LISTED_FILES])
    return f"{text}, …" if len(names) > MAX_LISTED_FILES else text


def _limit_remarks(remarks: Sequence[str], lang: str) -> tuple[str, ...]:
    """Shorten remarks and drop duplicates. Those beyond `MAX_REMARKS` are replaced with their number."""
    unique = tuple(dict.fromkeys(shorten(remark, MAX_REMARK_CHARACTERS) for remark in remarks))
    omitted = len(unique) - MAX_REMARKS
    if omitted <= 0:
        return unique
    return (*unique[:MAX_REMARKS], translate("explanation.more", lang, count=omitted))


def _create_aborted_grade(remark: str) -> SessionGrade:
    return mark_ungraded(SessionGrade(""), remark, GradeStatus.ABORTED)


def _parse_grade(output: bytes) -> SessionGrade:
    """Parse the JSON output of the subprocess, restoring the tuples and the enum."""
    grade = SessionGrade(**json.loads(output))
    unmet_goals = tuple((number, text) for number, text in grade.unmet_goals)
    actions = tuple(grade.actions)
    advice = tuple(grade.advice)
    return replace(grade, status=GradeStatus(grade.status), unmet_goals=unmet_goals, actions=actions, advice=advice)


def _count_aborted(grades: Mapping[SubmittedSession, SessionGrade]) -> int:
    return sum(grade.status is GradeStatus.ABORTED for grade in grades.values())


def _should_grade(exercise: str | None, tasks: Collection[str]) -> bool:
    """Return whether a session belongs to a requested exercise, or is corrupt and needs a remark."""
    if exercise is None:
        return True
    return exercise in tasks if tasks else exercise != ""


def _count_cpus() -> int:
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


def _grade_in_subprocess(data: bytes, options: GradingOptions) -> SessionGrade:
    """Grade a session file in a subprocess. Failures are reported in the remark."""
    # CHILD is a script that adds `root` to sys.path and calls `main`. -P keeps the current folder off that path.
    root = str(Path(__file__).parents[3])
    command = [sys.executable, "-P", "-c", CHILD, root, json.dumps(asdict(options))]
    timeout = options.seconds * TIMEOUT_FACTOR
    try:
        process = subprocess.run(command, input=data, capture_output=True, timeout=timeout, check=False)
    except subprocess.TimeoutExpired:
        return _create_aborted_grade(translate("grade.timeout", options.lang, seconds=timeout))
    except OSError as error:  # A busy machine may be unable to start a process.
        return _create_aborted_grade(translate("grade.error", options.lang, reason=error.strerror or error))
    # SIGXCPU means that the CPU limit was reached. Windows has neither that signal nor the `resource` module.
    if resource and process.returncode == -signal.SIGXCPU:
        return _create_aborted_grade(translate("grade.time-limit", options.lang, count=options.seconds))
    try:
        return _parse_grade(process.stdout)
    except ValueError:
        last_line = process.stderr.decode(errors="replace").strip().rpartition("\n")[2]
        reason = last_line or translate("grade.crashed", options.lang, status=process.returncode)
        return _create_aborted_grade(translate("grade.error", options.lang, reason=reason))


def main(options_json: str) -> None:
    """Print the grade of the session on standard input as JSON. This is the subprocess entry point."""
    text = sys.stdin.buffer.read().decode(errors="surrogatepass")
    options = GradingOptions(**json.loads(options_json))
    _set_resource_limits(options.seconds)
    try:
        grade = grade_session("", text, exercises=options.exercise_file, exam=options.exam, lang=options.lang)
    except ExerciseError as error:
        grade = mark_ungraded(SessionGrade(""), str(error), GradeStatus.EXERCISE_ERROR)
    except MemoryError:
        grade = _create_aborted_grade(translate("grade.out-of-memory", options.lang))
    print(json.dumps(asdict(grade)))


def _set_resource_limits(seconds: int) -> None:
    """Limit the CPU time and the memory of this process, and disable core dumps, where the system allows it."""
    if resource is None:
        return
    limits = {
        resource.RLIMIT_CORE: 0,
        resource.RLIMIT_CPU: seconds,
        resource.RLIMIT_AS: MEMORY_LIMIT_MB * 2**20,
    }
    for kind, limit in limits.items():
        with suppress(ValueError, OSError):  # The limit may be unsupported or already lower.
            _, hard_limit = resource.getrlimit(kind)
            resource.setrlimit(kind, (limit, hard_limit))
