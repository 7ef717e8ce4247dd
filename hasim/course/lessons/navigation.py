"""Course navigation in Markdown: lesson tables, links between lessons, and the progress summary."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from itertools import pairwise
from typing import Final

from hasim.course.activities.factory import Activity, classify_table
from hasim.course.activities.incidents import INCIDENT_PREFIX
from hasim.course.learner.record import PREDICTION_PREFIX, STEP_PREFIX, NotebookRecord
from hasim.course.learner.spaced_repetition import PracticeAttempt
from hasim.course.lessons.compiled import LESSONS, Lesson
from hasim.course.lessons.registry import STEP_SUFFIX
from hasim.course.questions.quiz import Question
from hasim.i18n import format_list, translate

INDEX_NOTEBOOK: Final = "00-index.ipynb"
EXAM_NOTEBOOK: Final = "23-exam.ipynb"


def format_title(lesson: Lesson, lang: str) -> str:
    """Return the full title, such as "Lesson 8: Fencing"."""
    return translate("course.lesson", lang, number=lesson.number, title=lesson.title.render(lang))


def format_header(course: Sequence[Lesson], lesson: Lesson, lang: str) -> str:
    """Return the line below a lesson's title, with its duration, its prerequisite and a link to the index."""
    parts = [
        translate("course.core" if lesson.is_core else "course.optional", lang),
        translate("course.minutes", lang, count=lesson.minutes),
    ]
    if lesson.prerequisite:
        parts.append(translate("course.prerequisite", lang, lesson=_link_prerequisite(course, lesson, lang)))
    return " · ".join([*parts, f"[{translate('course.index', lang)}]({INDEX_NOTEBOOK})"])


def format_next_steps(course: Sequence[Lesson], lesson: Lesson, lang: str) -> str:
    """Return the last section of a lesson, which links to the next one. The optional lessons follow the core path."""
    path = sorted(course, key=lambda other: (not other.is_core, other.number))
    following = next((after for before, after in pairwise(path) if before.number == lesson.number), None)
    items = []
    if lesson.is_core and not (following and following.is_core):
        items.append(translate("course.next.core_complete", lang))
    if following is None:
        items.append(translate("course.next.last", lang, exam=EXAM_NOTEBOOK))
    else:
        key = "course.next.core" if following.is_core else "course.next.optional"
        items.append(translate(key, lang, lesson=f'<span class="hasim-next">{_link(following, lang)}</span>'))
    items.append(translate("course.next.index", lang, index=INDEX_NOTEBOOK))
    return "\n\n".join([f"## {translate('course.next', lang, number=lesson.number)}", *items])


def format_lesson_table(course: Sequence[Lesson], is_core: bool, lang: str) -> str:
    """Return a table of the core or the optional lessons, with their durations and prerequisites."""
    rows = [
        (
            _link(lesson, lang),
            translate("course.minutes", lang, count=lesson.minutes),
            _link_prerequisite(course, lesson, lang),
        )
        for lesson in course
        if lesson.is_core == is_core
    ]
    return _format_table(("lesson", "duration", "prerequisite"), rows, lang)


def format_progress(
    exercises: Mapping[str, Activity],
    attempts: Sequence[PracticeAttempt],
    records: Mapping[str, NotebookRecord],
    lang: str,
) -> str:
    """Summarize the learner's steps, predictions and exercises, and recommend a lesson.

    A lesson is complete when each of its exercises has been solved at least once. Quizzes and predictions are graded
    by their first answer. `exercises` is keyed by id, and `records` by lesson name, with the most recent one last.
    """
    questions = {name for name, exercise in exercises.items() if isinstance(exercise, Question)}
    attempted = {attempt.exercise for attempt in attempts}
    solved = {attempt.exercise for attempt in attempts if attempt.solved}
    first_results = {attempt.exercise: attempt.solved for attempt in reversed(attempts)}
    rows, started, complete, at_exercises = [], [], [], []
    for lesson in LESSONS:
        own = {name for name in exercises if name.partition("/")[0] in lesson.topics}
        own |= {INCIDENT_PREFIX + name for name in lesson.incidents}
        record = records.get(lesson.name, NotebookRecord())
        steps = [
            STEP_PREFIX + name.removesuffix(STEP_SUFFIX) in record.answers
            for name, table in lesson.activities.items()
            if classify_table(table) == "step"
        ]
        if own <= solved:
            complete.append(lesson)
        elif steps and steps[-1]:
            at_exercises.append(lesson)
        answers = record.select(PREDICTION_PREFIX).answers.values()
        predictions = [answer.get("correct") is True for answer in answers if isinstance(answer, dict)]
        if own & attempted or predictions or any(steps):
            started.append(lesson)
            quizzes = [first_results[name] for name in own & attempted & questions]
            tally = f"{len(own & solved)} / {len(own)}{' ✔' if own <= solved else ''}"
            rows.append(
                {
                    "lesson": _link(lesson, lang),
                    "steps": f"{sum(steps)} / {len(steps)}" if any(steps) else "",
                    "predictions": _format_answers(predictions, lang),
                    "solved": tally,
                    "quizzes": _format_answers(quizzes, lang),
                }
            )
    if not rows:
        return translate("course.progress.none", lang, lesson=_link(LESSONS[0], lang))
    columns = [column for column in rows[0] if any(row[column] for row in rows)]
    core_total, core = (sum(lesson.is_core for lesson in group) for group in (LESSONS, complete))
    paragraphs = [
        translate(
            "course.progress.summary",
            lang,
            core=core,
            core_total=core_total,
            optional=len(complete) - core,
            optional_total=len(LESSONS) - core_total,
        ),
        _format_table(columns, ([row[column] for column in columns] for row in rows), lang),
    ]
    if at_exercises:
        links = format_list([f"[{each.number}]({each.name}.ipynb)" for each in at_exercises], lang)
        paragraphs.insert(1, translate("course.progress.exercises", lang, lessons=links))
    latest = next((each for name in reversed(list(records)) for each in started if each.name == name), None)
    if lesson_to_take := _recommend_lesson(latest, started, [*complete, *at_exercises]):
        key = "course.progress.finish" if lesson_to_take in started else "course.progress.next"
        paragraphs.append(translate(key, lang, lesson=_link(lesson_to_take, lang)))
    return "\n\n".join(paragraphs)


def _recommend_lesson(latest: Lesson | None, started: Sequence[Lesson], finished: Sequence[Lesson]) -> Lesson | None:
    """Choose the lesson that the learner worked on last if it is unfinished, or else the next one.

    Unsolved exercises do not hold back a learner who has done a lesson's last step, or finished a later core lesson.
    """
    remaining = [lesson for lesson in LESSONS if lesson not in finished]
    if latest in remaining:
        return latest
    reached = max((lesson.number for lesson in finished if lesson.is_core), default=0)
    return min(
        remaining,
        key=lambda each: (not each.is_core, each.number < reached if each.is_core else each not in started),
        default=None,
    )


def _format_answers(results: Sequence[bool], lang: str) -> str:
    return translate("course.progress.answers", lang, total=len(results), correct=sum(results)) if results else ""


def _link(lesson: Lesson, lang: str) -> str:
    return f"[{format_title(lesson, lang)}]({lesson.name}.ipynb)"


def _link_prerequisite(course: Sequence[Lesson], lesson: Lesson, lang: str) -> str:
    for other in course:
        if other.number == lesson.prerequisite:
            return f"[{translate('course.number', lang, number=other.number)}]({other.name}.ipynb)"
    return ""


def _format_table(columns: Sequence[str], rows: Iterable[Sequence[str]], lang: str) -> str:
    header = [translate(f"course.column.{column}", lang) for column in columns]
    return "\n".join(f"| {' | '.join(row)} |" for row in (header, [":--"] * len(columns), *rows))
