"""Course navigation in Markdown: the links between lessons, and the table of the course index."""

from collections.abc import Mapping, Sequence
from itertools import pairwise
from pathlib import PurePosixPath
from typing import Final
from urllib.parse import quote

from hasim.course.lessons.compiled import EXAM, GUIDED_NOTEBOOKS, Lesson
from hasim.course.lessons.progress import count_progress, list_cards
from hasim.i18n import translate

INDEX_NOTEBOOK: Final = "00-index.ipynb"
EXAM_NOTEBOOK: Final = f"{EXAM.name}.ipynb"


def format_title(lesson: Lesson, lang: str) -> str:
    """Return the full title, such as "Lesson 8: Fencing"."""
    title = lesson.title.render(lang)
    return translate("course.lesson", lang, number=lesson.number, title=title) if lesson.minutes else title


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
    successors = (after for before, after in pairwise(path) if before.number == lesson.number)
    following = next(successors, None)
    items = []
    continues_core = following and following.is_core
    if lesson.is_core and not continues_core:
        items.append(translate("course.next.core_complete", lang))
    if following is None:
        items.append(translate("course.next.last", lang, exam=EXAM_NOTEBOOK))
    else:
        key = "course.next.core" if following.is_core else "course.next.optional"
        items.append(translate(key, lang, lesson=f'<span class="hasim-next">{_link(following, lang)}</span>'))
    items.append(translate("course.next.index", lang, index=INDEX_NOTEBOOK))
    return "\n\n".join([f"## {translate('course.next', lang, number=lesson.number)}", *items])


def format_index(
    course: Sequence[Lesson],
    lang: str,
    done_keys: Sequence[str] | None = None,
    files: Mapping[str, str] | None = None,
    unfinished: tuple[Lesson, str] | None = None,
) -> str:
    """Return a Continue button and the table of lessons.

    `done_keys` has the record keys of the finished cards, oldest first. With None, the table shows no progress.
    `files` has the relative path of the learner's notebook, by lesson name, if it has another name or folder.
    `unfinished` has the lesson or exam that the learner has left halfway, and the relative path of its notebook.
    """
    files = files or {}
    columns = ["lesson", "path", "duration", "prerequisite"]
    if done_keys is not None:
        columns.append("progress")
    headings = [translate(f"course.column.{column}", lang) for column in columns]
    rows = [headings, [":--"] * len(columns)]
    # The titles stay in this edition, so that the learner can still begin it.
    renamed = {name: path for name, path in files.items() if "/" not in path}
    for lesson in _add_workshops(course, done_keys or ()):
        path = translate("course.core" if lesson.is_core else "course.optional", lang)
        duration = translate("course.minutes", lang, count=lesson.minutes) if lesson.minutes else ""
        row = [_link(lesson, lang, renamed), path, duration, _link_prerequisite(course, lesson, lang, renamed)]
        if done_keys is not None:
            row.append(_format_progress(lesson, lang, done_keys, files))
        rows.append(row)
    table = "\n".join(f"| {' | '.join(row)} |" for row in rows)
    following = recommend_lesson(course, done_keys or ())
    if unfinished:
        following, path = unfinished
        files = {following.name: path}
    if following is None:
        return table
    key = "course.continue" if done_keys or unfinished else "course.start"
    label = translate(key, lang, lesson=format_title(following, lang))
    return f"[{label}]({_format_url(following, files)})\n\n{table}"


def _format_progress(lesson: Lesson, lang: str, done_keys: Sequence[str], files: Mapping[str, str]) -> str:
    """Return the count of finished cards, which links to the learner's notebook if that is in another folder."""
    progress = count_progress(lesson, done_keys)
    text = progress.render(lang)
    if not progress.done:
        return text
    folder = PurePosixPath(files.get(lesson.name, "")).parent.name
    return f"**[{text} ({folder})]({_format_url(lesson, files)})**" if folder else f"**{text}**"


def _add_workshops(course: Sequence[Lesson], done_keys: Sequence[str]) -> list[Lesson]:
    """Return the lessons, and the workshops (guided notebooks without a duration) that the learner has started."""
    workshops = [each for each in GUIDED_NOTEBOOKS if not each.minutes and count_progress(each, done_keys).done]
    return [*course, *workshops]


def recommend_lesson(course: Sequence[Lesson], done_keys: Sequence[str]) -> Lesson | None:
    """Return the lesson to continue with, or None if all are finished. A lesson is finished once its last card is.

    The lesson that was worked on last is preferred, then a core lesson, and then one that was not skipped.
    """
    if not done_keys:
        return course[0]
    course = _add_workshops(course, done_keys)
    cards = {lesson.name: list(list_cards(lesson).values()) for lesson in course}
    remaining = [lesson for lesson in course if cards[lesson.name][-1] not in done_keys]
    finished_core = [lesson.number for lesson in course if lesson.is_core and lesson not in remaining]
    reached = max(finished_core, default=0)

    def rank(lesson: Lesson) -> tuple[bool, bool, bool]:
        is_latest = done_keys[-1] in cards[lesson.name]
        was_skipped = lesson.number < reached
        return is_latest, lesson.is_core, not was_skipped

    return max(remaining, key=rank, default=None)


def _format_url(lesson: Lesson, files: Mapping[str, str]) -> str:
    return quote(files.get(lesson.name, f"{lesson.name}.ipynb"), errors="replace")


def _link(lesson: Lesson, lang: str, files: Mapping[str, str] | None = None) -> str:
    return f"[{format_title(lesson, lang)}]({_format_url(lesson, files or {})})"


def _link_prerequisite(
    course: Sequence[Lesson], lesson: Lesson, lang: str, files: Mapping[str, str] | None = None
) -> str:
    for other in course:
        if other.number == lesson.prerequisite:
            return f"[{translate('course.number', lang, number=other.number)}]({_format_url(other, files or {})})"
    return ""
