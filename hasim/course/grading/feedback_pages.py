"""The page of feedback that each learner gets back."""

import json
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from statistics import mode
from unicodedata import normalize

from hasim.course.grading.assignment import GradingOptions
from hasim.course.grading.gradebook import (
    LearnerGrades,
    format_total,
    is_in_total,
    list_counted_grades,
    list_remarks,
    sum_points,
)
from hasim.course.grading.runner import grade_class
from hasim.course.grading.submitted_files import LearnerSubmission
from hasim.export.markdown import render_code_spans, render_markdown
from hasim.export.templating import SafeHtml, render_template
from hasim.i18n import LANGUAGES, translate

MAX_NAME_CHARACTERS = 50
"""The limit on the stem of a file name. A name may have 255 bytes, and a character up to four."""


def create_attempt_context(lang: str) -> dict[str, Callable[..., object]]:
    """Return the functions that the templates call to describe an attempt."""
    return {
        "label": lambda key, **fields: translate(f"feedback_page.{key}", lang, **fields),
        "is_in_total": is_in_total,
        "code_spans": lambda text: SafeHtml(render_code_spans(text)),
        "markdown": lambda text: SafeHtml(render_markdown(text)),
    }


def detect_language(submission: LearnerSubmission, default: str) -> str:
    """Return the language of most of a learner's sessions."""
    languages = []
    for session in submission.sessions:
        # The first line of a session file is its JSON header. A damaged one is skipped.
        with suppress(ValueError, TypeError, KeyError, RecursionError):
            header = json.loads(session.text.lstrip().partition("\n")[0])
            if header["lang"] in LANGUAGES:
                languages.append(header["lang"])
    return str(mode(languages)) if languages else default


def translate_grades(
    submissions: Sequence[LearnerSubmission],
    learners: Sequence[LearnerGrades],
    options: GradingOptions,
    progress: Callable[[int, int], None],
) -> list[tuple[LearnerGrades, str]]:
    """Return a (grades, language) pair for each learner, with the texts in the learner's own language if possible.

    `learners` has the grades of `submissions` in the instructor's language. Hints are worded during grading, so the
    learners with another language are graded again.
    """
    languages = [detect_language(submission, options.lang) for submission in submissions]
    translated = [(learner, options.lang) for learner in learners]
    for lang in set(languages) - {options.lang}:
        group = {index: submissions[index] for index, own in enumerate(languages) if own == lang}
        grades = grade_class(list(group.values()), replace(options, lang=lang), progress)
        for index, learner in zip(group, grades, strict=True):
            # Either replay can time out, and the feedback must agree with the gradebook.
            statuses = [grade.status for grade in learner.grades]
            gradebook_statuses = [grade.status for grade in learners[index].grades]
            if statuses == gradebook_statuses:
                translated[index] = learner, lang
    return translated


def render_feedback(learner: LearnerGrades, max_points: Mapping[str, int], lang: str) -> str:
    """Return a learner's feedback as an HTML document. It says nothing about other learners."""
    counted = list_counted_grades(learner, max_points)
    return render_template(
        "feedback.html",
        lang=lang,
        name=learner.name,
        grades=counted,
        progress=learner.progress,
        max_points=max_points,
        maximum=sum_points(max_points),
        total=format_total(learner, counted),
        remarks=list_remarks(learner, counted, lang),
        **create_attempt_context(lang),
    )


def format_page_mark(name: str) -> str:
    """Return the last line of the page with this file name, by which a later run knows that it may remove it."""
    return f"<!-- hasim feedback: {name} -->\n"


def name_pages(learners: Iterable[str]) -> Iterator[str]:
    """Yield a distinct file name for each untrusted name, even on a file system that ignores case."""
    used: set[str] = set()
    for learner in learners:
        safe_name = re.sub(r"[^\w.@-]+", "_", normalize("NFC", learner))
        stem = safe_name[:MAX_NAME_CHARACTERS].strip("._-") or "_"
        name = f"{stem}.html"
        number = 1
        while name.casefold() in used:
            number += 1
            name = f"{stem}-{number}.html"
        used.add(name.casefold())
        yield name
