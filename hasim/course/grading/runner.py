"""Grade a class's submissions, and say what became of each learner's files."""

import os
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from hashlib import sha256
from itertools import combinations
from threading import Event

from hasim.course.grading.assignment import GradingOptions
from hasim.course.grading.autograde import MAX_REMARK_CHARACTERS, GradeStatus, SessionGrade, shorten
from hasim.course.grading.autosaves import NOTEBOOK_SUFFIX
from hasim.course.grading.exercise_file import list_exam_ids, list_lessons_beside
from hasim.course.grading.file_names import LESSONS_FOLDER
from hasim.course.grading.former_tasks import FormerTasks
from hasim.course.grading.gradebook import LearnerGrades, is_in_total, list_slips
from hasim.course.grading.shared_work import find_shared_work
from hasim.course.grading.similarity import CommonStart
from hasim.course.grading.submitted_files import LearnerSubmission, SubmittedSession, get_file_kind, read_exercise_name
from hasim.course.grading.workers import WorkerPool, create_aborted_grade
from hasim.course.learner.spaced_repetition import LOG_FILE
from hasim.course.lessons.compiled import Lesson, load_builtin
from hasim.course.lessons.progress import count_started
from hasim.i18n import translate

MAX_WORKERS = 8
MAX_LISTED_FILES = 3
MAX_REMARKS = 20
MAX_ABORTED_SESSIONS = 3
"""How many of a learner's sessions may time out or crash when graded alone before the rest are skipped."""


class SessionGrader:
    """A grader that replays each session in a subprocess and caches the grade."""

    def __init__(self, options: GradingOptions) -> None:
        self._options = options
        self._workers = WorkerPool(options)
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
        worker_count = min(os.process_cpu_count() or 1, MAX_WORKERS)
        texts = {session.text for submission in submissions for session in submission.sessions}
        counts = Counter(map(read_exercise_name, texts))
        self._workers.common_tasks = {name for name, count in counts.items() if name and count > worker_count}
        pool = ThreadPoolExecutor(worker_count)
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
            self._workers.close()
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
                grade = create_aborted_grade(translate("grade.skipped", self._options.lang))
            else:
                grade = self._grade_text(session.text, is_retry=is_retry)
            grades[session] = replace(grade, exercise=grade.exercise or shorten(name or ""))
        return grades

    def _grade_text(self, text: str, *, is_retry: bool) -> SessionGrade:
        """Return the grade of a session file. It is cached, unless it was aborted and is still to be retried."""
        key = sha256(text.encode(errors="surrogatepass")).digest()
        grade = self._cache.get(key) or self._workers.grade(text)
        if is_retry or grade.status is not GradeStatus.ABORTED:
            self._cache[key] = grade
        return grade


def grade_class(
    submissions: Sequence[LearnerSubmission], options: GradingOptions, progress: Callable[[int, int], None]
) -> list[LearnerGrades]:
    """Grade the assignment or, if it is not named, everything but the exam.

    ``progress(done, total)`` is called after each learner.
    """
    own_lessons = list_lessons_beside(options.exercise_files)
    former = FormerTasks(options)
    tasks = [*options.list_tasks(), *former.renamed]
    exam_ids = list_exam_ids(options.load_own_lessons())
    is_exam = options.exam is not None
    if options.is_named:
        missing_key = "grade.no-exam" if is_exam else "grade.no-assigned"
        assigned = [_remove_other_work(submission, tasks, is_exam=is_exam) for submission in submissions]
    else:
        missing_key = "grade.no-homework"
        assigned = [_remove_exam(submission, exam_ids) for submission in submissions]
    grader = SessionGrader(options)
    results = grader.grade_all(assigned, tasks, progress)
    common_starts = _grade_shared_work(grader, assigned, tasks)
    learners = []
    for whole, submission, graded, starts in zip(submissions, assigned, results, common_starts, strict=True):
        missing = former.grade_missing(whole.sessions)
        learner = _collect_grades(submission, graded | missing, own_lessons, options.lang)
        withdrawn = former.list_withdrawn(whole.sessions)
        remarks = [translate("grade.withdrawn", options.lang, exercise=name) for name in withdrawn]
        learner = replace(learner, remarks=(*learner.remarks, *remarks), work_ids=starts)
        learner = _account_for_missing_work(learner, whole, missing_key, options.lang)
        omitted = set() if is_exam else _list_exercises(whole.sessions) - _list_exercises(submission.sessions)
        other_work = {shorten(name) for name in omitted.difference(exam_ids, _list_exercises(missing))}
        learners.append(replace(learner, has_omitted_exam=not omitted.isdisjoint(exam_ids), other_work=other_work))
    return learners


def _grade_shared_work(
    grader: SessionGrader, submissions: Sequence[LearnerSubmission], tasks: Collection[str]
) -> list[set[tuple[str, CommonStart]]]:
    """Return what each learner's work has from the same notebook as another's, with its task."""
    shared = find_shared_work(submissions)
    texts = list({work.text for works in shared for work in works})
    results = grader.grade_all([LearnerSubmission("", sessions=[SubmittedSession("", text)]) for text in texts], tasks)
    grades = {session.text: grade for result in results for session, grade in result.items()}
    starts: list[set[tuple[str, CommonStart]]] = [set() for _ in submissions]
    for own, works in zip(starts, shared, strict=True):
        for work in works:
            if grade := grades.get(work.text):
                own.add((grade.exercise, CommonStart(work.origin, grade.actions, earns_points=grade.points > 0)))
    return starts


def _list_exercises(sessions: Iterable[SubmittedSession]) -> set[str]:
    return {name for session in sessions if (name := read_exercise_name(session.text))}


def _remove_exam(submission: LearnerSubmission, exam_ids: Collection[str]) -> LearnerSubmission:
    """Return a submission without its work on the exam, under any number."""
    sessions = [session for session in submission.sessions if read_exercise_name(session.text) not in exam_ids]
    return replace(submission, sessions=sessions)


def _remove_other_work(submission: LearnerSubmission, tasks: Collection[str], *, is_exam: bool) -> LearnerSubmission:
    """Return a submission with only the `tasks`. One that lacks them keeps its unused files, so they are named."""
    sessions = [session for session in submission.sessions if read_exercise_name(session.text) in (None, *tasks)]
    # A download also has the lesson that was open, even without work.
    lessons = submission.used_notebooks | {name + NOTEBOOK_SUFFIX for name in load_builtin()}
    unused = [name for name in submission.unused if name not in lessons or not sessions]
    return replace(submission, sessions=sessions, unused=unused, done_keys=set() if is_exam else submission.done_keys)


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

    problems = list(submission.remarks)  # These remarks are about files that could not be read.
    if rivals := _find_rival_sources(submission):
        problems.append(translate("grade.rivals", lang, files=_format_file_names(sorted(map(shorten, rivals)))))
    remarks = list(problems)
    remarks += [f"{session.name}: {grade.remark}" for session, grade in graded.items() if grade.remark]
    # In a learner's own lesson folder, it is normal that most files have nothing to grade.
    unused = set() if submission.is_workspace else set(submission.unused)
    if grades:
        unused.discard(LOG_FILE)  # hasim itself writes the practice log beside the learner's work.
    found = {"grade.no-work": unused, "grade.merged": set() if rivals else _find_merged_files(submission)}
    files_by_message = {key: sorted(map(shorten, names)) for key, names in found.items() if names}
    remarks += [translate(key, lang, files=_format_file_names(names)) for key, names in files_by_message.items()]
    notices = tuple(translate(key, lang, files=", ".join(names)) for key, names in files_by_message.items())
    notices += tuple(grade.remark for grade in list_slips(grades))
    learner = LearnerGrades(name, grades, _limit_remarks(remarks, lang), predictions, bool(problems), started, notices)
    return replace(learner, group=submission.group)


def _account_for_missing_work(learner: LearnerGrades, whole: LearnerSubmission, key: str, lang: str) -> LearnerGrades:
    """Add a remark that says why a learner has no attempt that counts.

    `whole` is everything that the learner has submitted. It may be the wrong file, such as only the exam.
    `key` is the message that says so.
    """
    if any(is_in_total(grade.exercise) and grade.status is not GradeStatus.UNANSWERED for grade in learner.grades):
        return learner
    if whole.is_empty:
        return replace(learner, remarks=(*learner.remarks, translate("grade.nothing", lang)))
    names = sorted({shorten(session.name) for session in whole.sessions if read_exercise_name(session.text)})
    if whole.is_workspace and not names:  # Its unused files are not listed.
        names = [LESSONS_FOLDER]
    if not names:
        return learner
    remark = translate(key, lang, files=_format_file_names(names))
    return replace(learner, remarks=(*learner.remarks, remark), notices=(*learner.notices, remark))


def _find_rival_sources(submission: LearnerSubmission) -> set[str]:
    """Return the sources that have different attempts at one task, and so may belong to different learners."""
    attempts: dict[str, dict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
    for session in submission.sessions:
        text = session.text.strip()
        if session.has_work and (exercise := read_exercise_name(text)):
            attempts[exercise][session.source].add(text)
    rivals = set()
    for by_source in attempts.values():
        for (source, texts), (other_source, other_texts) in combinations(by_source.items(), 2):
            if not (texts <= other_texts or other_texts <= texts):
                rivals |= {source, other_source}
    return rivals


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


def _count_aborted(grades: Mapping[SubmittedSession, SessionGrade]) -> int:
    return sum(grade.status is GradeStatus.ABORTED for grade in grades.values())


def _should_grade(exercise: str | None, tasks: Collection[str]) -> bool:
    """Return whether a session belongs to a requested exercise, or is corrupt and needs a remark."""
    if exercise is None:
        return True
    return exercise in tasks if tasks else exercise != ""
