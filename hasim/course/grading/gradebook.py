"""The CSV gradebook, with one row per learner and one column per exercise."""

import csv
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from io import StringIO
from statistics import fmean
from unicodedata import category, normalize

from hasim.course.grading.autograde import GradeStatus, SessionGrade
from hasim.course.grading.similarity import CommonStart, SimilarPair, find_similar_work
from hasim.course.grading.submitted_files import SubmittedAnswer
from hasim.course.lessons.progress import Progress
from hasim.course.lessons.selections import AFTER, BEFORE, build_test, list_test_ids
from hasim.i18n import format_list, translate

BOM = "\ufeff"
"""The byte order mark, which some spreadsheets need to detect UTF-8."""
MAX_LISTED_EXERCISES = 10


@dataclass(frozen=True, slots=True)
class LearnerGrades:
    """The grades and remarks for everything that a learner submitted.

    `has_unread_work` says that a file could not be read, or may be another learner's.
    `notices` repeats the remarks on files that were not counted or may be someone else's, with all of their names.
    `has_omitted_exam` says that there is work on the exam, which was not to be graded. `other_work` has the ids of
    the other exercises that were left out because they are not assigned. `work_ids` has what the work on each
    task has from the same notebook as another learner's. `group` is that of the `LearnerSubmission`.
    """

    name: str
    grades: tuple[SessionGrade, ...] = ()
    remarks: tuple[str, ...] = ()
    predictions: tuple[SubmittedAnswer, ...] = ()
    has_unread_work: bool = False
    progress: Mapping[str, Progress] = field(default_factory=dict)
    notices: tuple[str, ...] = ()
    has_omitted_exam: bool = False
    other_work: Collection[str] = ()
    work_ids: Collection[tuple[str, CommonStart]] = ()
    group: str = ""


def format_gradebook(learners: Sequence[LearnerGrades], max_points: Mapping[str, int], lang: str = "en") -> str:
    """Format the gradebook as CSV, with a column for each key of `max_points`. A cell is empty without a grade."""
    counted = [list_counted_grades(learner, max_points) for learner in learners]
    similar = defaultdict(list)
    for pair in list_similar_pairs(learners, counted):
        similar[pair.learner, pair.task].append(pair.other)
        similar[pair.other, pair.task].append(pair.learner)
    out = StringIO()
    headings = _build_row(LearnerGrades(""), {}, max_points, {}, lang)
    writer = csv.DictWriter(out, list(headings), lineterminator="\n")
    writer.writeheader()
    for learner, grades in zip(learners, counted, strict=True):
        writer.writerow(_build_row(learner, grades, max_points, similar, lang))
    return BOM + out.getvalue()


def _build_row(
    learner: LearnerGrades,
    counted: Mapping[str, SessionGrade],
    max_points: Mapping[str, int],
    similar: Mapping[tuple[str, str], list[str]],
    lang: str,
) -> dict[str, object]:
    """Return a learner's cell in each column, by heading. `similar` has who has similar work, by learner and task."""
    misconceptions = [f"{name}: {grade.misconception}" for name, grade in counted.items() if grade.misconception]
    duplicates = []
    for name in max_points:
        if others := similar.get((learner.name, name)):
            duplicates.append(f"{name}: {format_list(others, lang)}")
    remarks = list_remarks(learner, counted, lang)
    if not any(grade.points for grade in counted.values()):  # The row would look like that of an absent learner.
        remarks += [f"{lesson}: {progress.render(lang)}" for lesson, progress in learner.progress.items()]
    return {
        translate("grade.learner", lang): sanitize_cell(learner.name),
        **{name: f"{counted[name].points:g}" if name in counted else "" for name in max_points},
        translate("grade.total", lang): format_total(learner, counted),
        translate("grade.maximum", lang): sum_points(max_points),
        translate("grade.misconceptions", lang): sanitize_cell("; ".join(misconceptions)),
        translate("grade.same", lang): sanitize_cell("; ".join(duplicates)),
        translate("grade.remarks", lang): sanitize_cell("; ".join(remarks)),
    }


def list_similar_pairs(
    learners: Sequence[LearnerGrades], counted: Sequence[Mapping[str, SessionGrade]]
) -> list[SimilarPair]:
    """Compare the learners' `counted` attempts. The members of a group are meant to have the same work."""
    ids = defaultdict(set)
    for learner in learners:
        for task, work_id in learner.work_ids:
            ids[learner.name, task].add(work_id)
    groups = {learner.name: learner.group for learner in learners}
    pairs = find_similar_work((grade for grades in counted for grade in grades.values()), ids)
    return [pair for pair in pairs if not groups[pair.learner] or groups[pair.learner] != groups[pair.other]]


def is_in_total(exercise: str) -> bool:
    """Return whether an exercise's points are part of the total. The short test only measures the learning gain."""
    return exercise not in list_test_ids()


def sum_points(points: Mapping[str, float]) -> float:
    """Add up the points, given by exercise, that are part of the total."""
    return sum(value for exercise, value in points.items() if is_in_total(exercise))


def compute_total(learner: LearnerGrades, counted: Mapping[str, SessionGrade]) -> float | None:
    """Return the sum of the points, or None if it is unknown or the learner has no graded work."""
    has_work = any(grade.status is GradeStatus.GRADED and is_in_total(grade.exercise) for grade in learner.grades)
    if not (has_work and is_total_known(learner)):
        return None
    return sum_points({name: grade.points for name, grade in counted.items()})


def format_total(learner: LearnerGrades, counted: Mapping[str, SessionGrade]) -> str:
    """Format the result of `compute_total`, or return "" if there is none."""
    total = compute_total(learner, counted)
    return "" if total is None else f"{total:.10g}"


def is_total_known(learner: LearnerGrades) -> bool:
    """Return whether all the work that could change a learner's total was graded."""
    grades = [grade for grade in learner.grades if is_in_total(grade.exercise)]
    statuses = {grade.status for grade in grades}
    # If everything was rejected, the instructor may have given the wrong exam number.
    is_all_rejected = GradeStatus.REJECTED in statuses and GradeStatus.GRADED not in statuses
    if learner.has_unread_work or is_all_rejected or _find_other_exam_tasks(learner):
        return False
    # An attempt that could not be graded does not matter if another one has settled the grade of its exercise.
    return all(select_grade(learner, grade.exercise) for grade in grades if grade.status.is_inconclusive)


def has_ungraded_work(learner: LearnerGrades, task: str) -> bool:
    """Return whether work that could not be graded belongs to a task, or may belong to it."""
    exercises = {grade.exercise for grade in learner.grades if grade.status.is_inconclusive}
    exercises |= _find_other_exam_tasks(learner)
    return learner.has_unread_work or task in exercises or "" in exercises


def _find_other_exam_tasks(learner: LearnerGrades) -> set[str]:
    """Return the exam tasks on which a learner has worked only under another exam number, except by a slip."""
    slips = list_slips(learner.grades)
    return {grade.exercise for grade in _list_misnumbered(learner.grades) if grade not in slips}


def list_slips(grades: Sequence[SessionGrade]) -> list[SessionGrade]:
    """Return the work that is only under the practice number, if the learner has other work under the right one."""
    if not any(grade.inputs and grade.status is GradeStatus.GRADED for grade in grades):
        return []
    return [grade for grade in _list_misnumbered(grades) if grade.is_practice_exam]


def _list_misnumbered(grades: Sequence[SessionGrade]) -> list[SessionGrade]:
    """Return the work under another exam number on the tasks that have none under the right one."""
    worked = [grade for grade in grades if grade.inputs]
    graded = {grade.exercise for grade in worked if grade.status is GradeStatus.GRADED}
    return [grade for grade in worked if grade.is_other_exam and grade.exercise not in graded]


def list_notices(learners: Sequence[LearnerGrades], lang: str) -> list[str]:
    """Return the learners' `notices`, and a line each for an omitted exam and for other work that was left out."""
    lines = [f"{learner.name}: {notice}" for learner in learners for notice in dict.fromkeys(learner.notices)]
    if any(learner.has_omitted_exam for learner in learners):
        lines.append(translate("grade.exam-omitted", lang))
    if names := sorted({name for learner in learners for name in learner.other_work}):
        listed = ", ".join(names[:MAX_LISTED_EXERCISES]) + (", …" if names[MAX_LISTED_EXERCISES:] else "")
        lines.append(translate("grade.not-assigned", lang, exercises=listed))
    return lines


def list_warnings(learners: Iterable[LearnerGrades], lang: str) -> list[str]:
    """Return a warning for each learner whose total is unknown."""
    return [
        translate("grade.incomplete", lang, learner=learner.name, remarks="; ".join(learner.remarks))
        for learner in learners
        if not is_total_known(learner)
    ]


def list_remarks(learner: LearnerGrades, counted: Mapping[str, SessionGrade], lang: str) -> list[str]:
    """List the remarks on a learner's files and on the attempts that count. Every output shows all of them."""
    remarks = list(learner.remarks)
    for name, grade in counted.items():
        scores = sorted({answer.points for answer in _list_quiz_answers(learner, name)})
        if len(scores) > 1:  # The learner has submitted both a right and a wrong answer to this question.
            remarks.append(translate("grade.conflict", lang, exercise=name, points=", ".join(map(str, scores))))
        if grade.uses_solution:
            remarks.append(translate("grade.assisted", lang, exercise=name))
        if grade.revision_remark:
            remarks.append(f"{name}: {grade.revision_remark}")
    return remarks


def summarize_learning_gain(learners: Sequence[LearnerGrades], lang: str = "en") -> str:
    """Summarize the mean pre- and post-test scores of learners who took both, or return ""."""
    paired = []
    for learner in learners:
        before_score = score_test(learner, BEFORE)
        after_score = score_test(learner, AFTER)
        if before_score is not None and after_score is not None:
            paired.append((before_score, after_score))
    if not paired:
        return ""
    before_scores, after_scores = zip(*paired, strict=True)
    before = round(100 * fmean(before_scores))
    after = round(100 * fmean(after_scores))
    return translate("quiz.summary", lang, before=before, after=after, count=len(paired))


def score_test(learner: LearnerGrades, phase: str) -> float | None:
    """Return the fraction of correct answers in a test phase, or None if it is incomplete."""
    names = [item.name for item in build_test(phase)]
    grades = list_counted_grades(learner, names)
    if len(grades) < len(names):
        return None
    return fmean(grade.done for grade in grades.values())


def list_counted_grades(learner: LearnerGrades, tasks: Iterable[str]) -> dict[str, SessionGrade]:
    """Return the result of `select_grade` for each task that has one."""
    return {name: replace(grade, learner=learner.name) for name in tasks if (grade := select_grade(learner, name))}


def select_grade(learner: LearnerGrades, task: str) -> SessionGrade | None:
    """Return the best attempt at a task, or the worst at a quiz, so that submitting every answer gains nothing.

    Return None if there is no graded attempt, or if work that could not be graded may be better.
    """
    answers = _list_quiz_answers(learner, task)
    attempts = _list_graded_attempts(learner, task)
    if answers:
        selected = min(answers, key=lambda grade: grade.done)
    elif attempts:
        # Of attempts with equal points, prefer a solved one, then one with actions, then one without Show me.
        # Of the rest, prefer the last, because a notebook lists its present sessions after the checked attempts.
        selected = max(
            reversed(attempts), key=lambda each: (each.points, each.done, bool(each.actions), not each.uses_solution)
        )
    else:
        return None
    is_final = selected.done or selected.is_first_answer or not has_ungraded_work(learner, task)
    return selected if is_final else None


def _list_graded_attempts(learner: LearnerGrades, task: str) -> list[SessionGrade]:
    return [grade for grade in learner.grades if grade.exercise == task and not grade.remark]


def _list_quiz_answers(learner: LearnerGrades, task: str) -> list[SessionGrade]:
    """Return the first answers to a quiz or, if there are none, the unchecked ones."""
    grades = [grade for grade in _list_graded_attempts(learner, task) if grade.is_quiz]
    return [grade for grade in grades if grade.is_first_answer] or grades


def sanitize_cell(text: str) -> str:
    """Make untrusted text a single line that spreadsheets do not evaluate as a formula.

    NFKC normalization catches full-width signs, which Japanese spreadsheets also accept.
    """
    line = "".join(char if char.isprintable() or category(char) == "Zs" else "\ufffd" for char in text)
    is_formula = normalize("NFKC", line).lstrip().startswith(("=", "+", "-", "@"))
    return f"'{line}" if is_formula else line
