"""The results of a class as DataFrames, and as one HTML page."""

from __future__ import annotations

import warnings
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from os import PathLike, fspath
from pathlib import PurePath
from statistics import mode
from typing import TYPE_CHECKING

from hasim.course.activities.factory import get_max_points
from hasim.course.activities.revisions import list_graded_ids
from hasim.course.grading.exercise_file import find_newest_table, list_exam_ids, load_exercise_file
from hasim.course.grading.feedback_pages import create_attempt_context
from hasim.course.grading.gradebook import (
    LearnerGrades,
    format_total,
    has_ungraded_work,
    list_counted_grades,
    list_file_notices,
    list_remarks,
    list_warnings,
    sum_points,
)
from hasim.course.grading.runner import GradingOptions, grade_class
from hasim.course.grading.similarity import find_similar_work
from hasim.course.grading.submissions import find_submissions, flag_missing_submissions
from hasim.course.grading.submitted_files import SubmittedAnswer
from hasim.course.lessons.registry import PRACTICE_EXAM, list_gradable_ids
from hasim.course.lessons.selections import build_exam
from hasim.course.variants import Table, select_variant
from hasim.export.templating import render_template
from hasim.i18n import translate
from hasim.replay.dataframes import build_frame

if TYPE_CHECKING:
    import pandas as pd


class ClassReport:
    """What a class has achieved and misunderstood. `grade_submissions` creates it.

    Each table uses the attempt that counts: the best one at a task, and the first answer to a question.

    Attributes
    ----------
    tasks : list of str
        The ids of the graded tasks and questions, in course order.
    max_points : dict of str to int
        The points that each of them is worth.
    """

    def __init__(self, learners: Sequence[LearnerGrades], options: GradingOptions, tasks: Iterable[str] = ()) -> None:
        own_lesson = load_exercise_file(options.exercise_file) if options.exercise_file else {}
        names = list(tasks)
        if not names:
            # By default, report the built-in activities that anyone has attempted, and all of the instructor's.
            attempted = {grade.exercise for learner in learners for grade in learner.grades if grade.is_attempt}
            names = [name for name in list_gradable_ids() if name in attempted] + list_graded_ids(own_lesson)
            exam_ids = list_exam_ids(own_lesson)
            names = [name for name in names if name not in exam_ids]
        self.tasks = list(dict.fromkeys(names))
        self._tables = {task: find_newest_table(own_lesson, task) for task in self.tasks}
        self.max_points = {task: get_max_points(table) for task, table in self._tables.items()}
        self._learners = learners
        self._lang = options.lang
        self._rows = [list_counted_grades(learner, self.tasks) for learner in learners]
        self._grades = [grade for row in self._rows for grade in row.values()]

    def __repr__(self) -> str:
        return f"<ClassReport: {len(self._learners)} learners, {len(self.tasks)} tasks>"

    def points(self) -> pd.DataFrame:
        """Return the points, from 0 to `max_points`.

        Returns
        -------
        pandas.DataFrame
            One row per learner and one Float64 column per task. A value is missing if there is no graded attempt,
            or if work that could not be graded may be better.
        """
        rows = []
        for learner, grades in zip(self._learners, self._rows, strict=True):
            points = [grades[task].points if task in grades else None for task in self.tasks]
            rows.append((learner.name, *points))
        dtypes = {"learner": str} | dict.fromkeys(self.tasks, "Float64")
        return build_frame(rows, dtypes).set_index("learner")

    def remarks(self) -> pd.DataFrame:
        """Return the remarks of the gradebook, such as files that could not be graded and earlier revisions.

        Returns
        -------
        pandas.DataFrame
            The columns are ``learner`` and ``remark``.
        """
        rows = [
            (learner.name, remark)
            for learner, row in zip(self._learners, self._rows, strict=True)
            for remark in list_remarks(learner, row, self._lang)
        ]
        return build_frame(rows, {"learner": str, "remark": str})

    def unmet_goals(self) -> pd.DataFrame:
        """Return the goals that learners did not meet, most frequent first. Tasks that were only opened are ignored.

        Returns
        -------
        pandas.DataFrame
            The columns are ``task``, ``goal``, ``learners`` (who did not meet it), ``attempted`` (who worked on the
            task), and ``misconception`` (the id that explains this goal in most of these learners' work, or "").
        """
        worked = [grade for grade in self._grades if grade.actions and not grade.is_quiz]
        attempted = Counter(grade.exercise for grade in worked)
        groups = defaultdict(list)
        for grade in worked:
            for number, text in grade.unmet_goals:  # Group by number, because the text depends on the variant.
                # An attempt has one misconception, which may not explain all of its unmet goals.
                explained = self._get_misconception(grade.exercise, grade.misconception).get("unmet", ())
                is_explained = len(grade.unmet_goals) == 1 or number in explained
                mistake = grade.misconception if is_explained else ""
                groups[grade.exercise, grade.revision, number].append((text, mistake))

        def rank(key: tuple[str, str, int]) -> tuple[int, int]:
            # Of equally frequent goals, the one whose task had fewer attempts comes first.
            task, _, _ = key
            return -len(groups[key]), attempted[task]

        rows = []
        for task, revision, number in sorted(groups, key=rank):
            group = groups[task, revision, number]
            texts, mistakes = zip(*group, strict=True)
            commonest = mode(mistakes)
            is_majority = mistakes.count(commonest) > len(group) / 2
            rows.append((task, mode(texts), len(group), attempted[task], commonest if is_majority else ""))
        dtypes = {"task": str, "goal": str, "learners": int, "attempted": int, "misconception": str}
        return build_frame(rows, dtypes)

    def wrong_answers(self) -> pd.DataFrame:
        """Return the wrong first answers to predictions and graded questions, most frequent first.

        Returns
        -------
        pandas.DataFrame
            The columns are ``context`` (a prediction's commands, or the id of a question), ``question``, ``answer``,
            ``correct_answer``, ``learners`` (who gave the answer), and ``answered`` (who answered the question).
            Predictions and their results are taken from the notebooks without being verified.
        """
        answers = [answer for learner in self._learners for answer in learner.predictions]
        answers += [
            SubmittedAnswer(
                key=grade.exercise,
                context=grade.exercise,
                question=grade.title,
                value=grade.answer,
                label=grade.answer_label,
                is_correct=grade.done,
                correct_label=grade.correct_answer,
            )
            for grade in self._grades
            if grade.is_quiz
        ]
        answered = Counter(answer.key for answer in answers)
        groups = defaultdict(list)
        for answer in answers:
            if not answer.is_correct:
                groups[answer.key, answer.value].append(answer)
        # Of equally frequent answers, the one whose question had fewer answers comes first.
        ranked = sorted(groups.values(), key=lambda group: (-len(group), answered[group[0].key]))
        rows = []
        for group in ranked:
            # The texts depend on the learner's language, so use the most common ones.
            texts = mode((each.context, each.question, each.label, each.correct_label) for each in group)
            rows.append((*texts, len(group), answered[group[0].key]))
        dtypes = dict.fromkeys(("context", "question", "answer", "correct_answer"), str)
        return build_frame(rows, dtypes | {"learners": int, "answered": int})

    def hints(self) -> pd.DataFrame:
        """Return the attempts in which a learner used a hint or Show me. Neither costs points.

        Returns
        -------
        pandas.DataFrame
            The columns are ``task``, ``learner``, ``hints`` (int), and ``saw_solution`` (bool).
        """
        helped = [grade for grade in self._grades if grade.hints or grade.uses_solution]
        rows = [(grade.exercise, grade.learner, grade.hints, grade.uses_solution) for grade in helped]
        return build_frame(rows, {"task": str, "learner": str, "hints": int, "saw_solution": bool})

    def similar_work(self) -> pd.DataFrame:
        """Return the pairs of attempts that share a random variant or an unusual sequence of commands.

        Returns
        -------
        pandas.DataFrame
            The columns are ``task``, ``learner``, ``other``, ``same_seed`` (bool), and ``shared_actions`` (int).
            A pair is a reason to ask the learners, not proof of copying.
        """
        dtypes = {"task": str, "learner": str, "other": str, "same_seed": bool, "shared_actions": int}
        return build_frame(find_similar_work(self._grades), dtypes)

    def to_html(self) -> str:
        """Return the report as a page that needs no other file and contains no scripts.

        Returns
        -------
        str
            An HTML document.
        """
        learners = [
            {
                "name": learner.name,
                "grades": row,
                "progress": learner.progress,
                "total": format_total(learner, row),
                "remarks": list_remarks(learner, row, self._lang),
                "ungraded": {task for task in self.tasks if has_ungraded_work(learner, task)},
            }
            for learner, row in zip(self._learners, self._rows, strict=True)
        ]
        tables = ("unmet_goals", "wrong_answers", "hints", "similar_work")
        return render_template(
            "class_report.html",
            lang=self._lang,
            say=lambda key, **fields: translate(f"class_report.{key}", self._lang, **fields),
            **create_attempt_context(self._lang),
            get_hint=self._get_hint,
            titles={task: self._get_title(task) for task in self.tasks},
            max_points=self.max_points,
            maximum=sum_points(self.max_points),
            learners=learners,
            **{name: getattr(self, name)().to_dict("records") for name in tables},
        )

    def _get_title(self, task: str) -> str:
        return self._select_text(self._tables.get(task, {}).get("title", "")) or task

    def _get_hint(self, task: str, mistake: str) -> str:
        return self._select_text(self._get_misconception(task, mistake).get("hint", ""))

    def _get_misconception(self, task: str, mistake: str) -> Table:
        misconceptions: dict[str, Table] = self._tables.get(task, {}).get("misconceptions", {})
        return misconceptions.get(mistake, {})

    def _select_text(self, versions: object) -> str:
        text = str(select_variant(versions, self._lang, "crm"))
        return "" if "{" in text else text  # A placeholder differs between learners.


def list_exam_tasks(exam: int | None, own: Iterable[str]) -> list[str]:
    """Return the ids that are graded for an exam number, or [] to grade everything but the exam."""
    if exam is None:
        return []
    return [*(task.name for task in build_exam(exam or PRACTICE_EXAM)), *own]


def grade_submissions(
    path: str | PathLike[str], *, exercises: str | PathLike[str] = "", exam: int | None = None, lang: str = "en"
) -> ClassReport:
    """Grade a class as ``hasim grade`` does, replaying each session in a subprocess with resource limits.

    Parameters
    ----------
    path : str or pathlib.Path
        A folder or zip archive with one file or subfolder per learner.
    exercises : str or pathlib.Path, optional
        Your own built lesson, as its ``.md`` or ``.lesson.json`` file.
    exam : int, optional
        Grade the exam with this number instead of the built-in exercises. By default, the exam is left out.
    lang : {"en", "ja"}, default "en"
        The language of goals, remarks, and the page.

    Returns
    -------
    ClassReport

    Raises
    ------
    OSError
        If `path` or `exercises` cannot be read.
    ExerciseError
        If `exercises` is not a built lesson.

    Warns
    -----
    UserWarning
        For each learner whose points are incomplete because work could not be graded, for files that were not
        counted or may belong to different learners, and if work on the exam was left out.

    Examples
    --------
    >>> from pathlib import Path
    >>> from hasim.course import load_task
    >>> attempt = load_task("failover/bring-back")
    >>> attempt.session.cleanup("httpd")
    >>> Path("class").mkdir()
    >>> _ = attempt.session.save("class/ann.jsonl")
    >>> grade_submissions("class").unmet_goals()[["goal", "learners"]]
                            goal  learners
    0  the website runs on node1         1
    """
    options = GradingOptions(exam or PRACTICE_EXAM, lang, exercise_file=fspath(exercises))
    own_ids = list_graded_ids(load_exercise_file(exercises)) if exercises else []
    tasks = list_exam_tasks(exam, own_ids)
    skipped: list[PurePath] = []
    submissions = find_submissions([fspath(path)], lang, exclude=options.exercise_file, on_skip=skipped.append)
    flag_missing_submissions(submissions, skipped, lang)
    learners = grade_class(submissions, options, tasks, lambda done, total: None)
    for message in (*list_file_notices(learners, skipped, lang), *list_warnings(learners, lang)):
        warnings.warn("".join(filter(str.isprintable, message)), stacklevel=2)
    return ClassReport(learners, options, tasks)
