"""The results of a class as DataFrames, and as one HTML page."""

from __future__ import annotations

import warnings
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import replace
from os import PathLike, fspath
from statistics import mode
from typing import TYPE_CHECKING

from hasim.course.activities.factory import get_max_points
from hasim.course.grading.assignment import GradingOptions, check_lessons, parse_lessons
from hasim.course.grading.exercise_file import find_newest_table, list_exam_ids, list_unbuilt_changes
from hasim.course.grading.feedback_pages import create_attempt_context
from hasim.course.grading.gradebook import (
    LearnerGrades,
    format_total,
    has_ungraded_work,
    is_in_total,
    is_total_known,
    list_counted_grades,
    list_notices,
    list_remarks,
    list_similar_pairs,
    list_warnings,
    score_test,
    sum_points,
    summarize_learning_gain,
)
from hasim.course.grading.roster import read_roster
from hasim.course.grading.runner import grade_class
from hasim.course.grading.submissions import find_submissions
from hasim.course.grading.submitted_files import SubmittedAnswer
from hasim.course.lessons.registry import PRACTICE_EXAM, list_gradable_ids
from hasim.course.lessons.selections import AFTER, BEFORE, PHASES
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

    def __init__(self, learners: Sequence[LearnerGrades], options: GradingOptions) -> None:
        own_lessons = options.load_own_lessons()
        names = options.list_tasks()
        if not options.is_named:
            attempted = {grade.exercise for learner in learners for grade in learner.grades if grade.is_attempt}
            homework = attempted.difference(list_exam_ids([]))
            names = [name for name in list_gradable_ids() if name in homework]
        self.tasks = list(dict.fromkeys(names))
        self._tables = {task: find_newest_table(own_lessons, task) for task in self.tasks}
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
            Predictions and their results are taken from the notebooks without being verified. For the short test,
            see `short_test`.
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
            if grade.is_quiz and is_in_total(grade.exercise)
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

    def short_test(self) -> pd.DataFrame:
        """Return how many learners answered each question of the short test correctly, before and after the course.

        Returns
        -------
        pandas.DataFrame
            One row per concept on which anyone gave an answer. The columns are ``question`` (its title),
            ``correct_before``, ``answered_before``, ``correct_after``, and ``answered_after``.
        """
        results: dict[str, dict[str, list[bool]]] = defaultdict(lambda: {phase: [] for phase in PHASES})
        titles: dict[str, str] = {}
        for task in self.tasks:
            phase, _, concept = task.partition("/")
            if not is_in_total(task) and (marks := [row[task].done for row in self._rows if task in row]):
                results[concept][phase] = marks
                titles.setdefault(concept, self._get_title(task))
        rows = [
            (titles[concept], sum(marks[BEFORE]), len(marks[BEFORE]), sum(marks[AFTER]), len(marks[AFTER]))
            for concept, marks in results.items()
        ]
        counts = ("correct_before", "answered_before", "correct_after", "answered_after")
        return build_frame(rows, {"question": str} | dict.fromkeys(counts, int))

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
        """Return the pairs of attempts that share an origin, a random variant, or an unusual sequence of commands.

        Returns
        -------
        pandas.DataFrame
            The columns are ``task``, ``learner``, ``other``, ``same_seed`` (bool), ``shared_actions`` (int), and
            ``same_id`` (bool: both come from one notebook). A pair is a reason to ask the learners, not proof of
            copying.
        """
        dtypes = {"task": str, "learner": str, "other": str, "same_seed": bool, "shared_actions": int}
        return build_frame(list_similar_pairs(self._learners, self._rows), dtypes | {"same_id": bool})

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
                "total": format_total(learner, row) or ("–" if is_total_known(learner) else "?"),
                "test_scores": [score_test(learner, phase) for phase in PHASES],
                "remarks": list_remarks(learner, row, self._lang),
                "ungraded": {task for task in self.tasks if has_ungraded_work(learner, task)},
            }
            for learner, row in zip(self._learners, self._rows, strict=True)
        ]
        tables = ("unmet_goals", "wrong_answers", "short_test", "hints", "similar_work")
        return render_template(
            "class_report.html",
            lang=self._lang,
            say=lambda key, **fields: translate(f"class_report.{key}", self._lang, **fields),
            **create_attempt_context(self._lang),
            get_hint=self._get_hint,
            titles={task: self._get_title(task) for task in self.tasks if is_in_total(task)},
            learning_gain=summarize_learning_gain(self._learners, self._lang),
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


def grade_submissions(
    path: str | PathLike[str],
    *,
    roster: str | PathLike[str] = "",
    lessons: str | Iterable[int] | None = None,
    exercises: str | PathLike[str] | Iterable[str | PathLike[str]] = "",
    exam: int | None = None,
    lang: str = "en",
) -> ClassReport:
    """Grade a class as ``hasim grade`` does, replaying each session in a subprocess with resource limits.

    Parameters
    ----------
    path : str or pathlib.Path
        A folder or zip archive with one file or subfolder per learner.
    roster : str or pathlib.Path, optional
        A list, CSV file, or ``.xlsx`` file of the learners. Each file then belongs to the learner whom its path names.
    lessons : str or iterable of int, optional
        The assigned lessons, such as ``"1-4,7"`` or ``[1, 2]``. Other work is left out.
    exercises : str or pathlib.Path, or an iterable of them, optional
        Your own built lessons, as their ``.md`` or ``.lesson.json`` files. Built-in lessons are then graded only
        if `lessons` names them.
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
        If `path`, `roster`, or `exercises` cannot be read.
    ExerciseError
        If `exercises` is not a built lesson.
    ValueError
        If `roster` has no learners or an unclear row, if `lessons` names no homework, or if it is given together
        with `exam`.

    Warns
    -----
    UserWarning
        For each learner whose points are incomplete because work could not be graded, for files that were not
        counted or may belong to different learners, if work was left out, and if a source has changed since its build.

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
    paths = [exercises] if isinstance(exercises, str | PathLike) else exercises
    files = [fspath(each) for each in paths]
    options = GradingOptions(exam, lang, exercise_files=tuple(filter(None, files)))
    if exam == 0:
        options = replace(options, exam=PRACTICE_EXAM)
    if lessons is not None:
        numbers = parse_lessons(lessons) if isinstance(lessons, str) else check_lessons(lessons)
        options = replace(options, lessons=numbers)
    options.check()
    table = read_roster(fspath(roster)) if roster else None
    own_files = (*options.exercise_files, fspath(roster))
    found = find_submissions([fspath(path)], lang, roster=table.entries if table else (), exclude=own_files)
    learners = grade_class(found.submissions, options, lambda done, total: None)
    messages = [table.describe(lang)] if table and table.legacy_encoding else []
    for message in (
        *messages,
        *list_unbuilt_changes(options.exercise_files, lang),
        *found.list_notices(lang),
        *list_notices(learners, lang),
        *list_warnings(learners, lang),
    ):
        warnings.warn("".join(filter(str.isprintable, message)), stacklevel=2)
    return ClassReport(learners, options)
