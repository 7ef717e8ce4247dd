"""The gradebook: a row for each learner and a column for each task, as CSV for a spreadsheet."""

from __future__ import annotations

import csv
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from io import StringIO
from unicodedata import category, normalize

from hasim.course.grading.autograde import SessionGrade
from hasim.course.pre_post_test import PHASES, build_test
from hasim.i18n import format_list, translate

BOM = "\ufeff"
"""The byte order mark, without which some spreadsheets do not recognise UTF-8."""


@dataclass(frozen=True, slots=True)
class LearnerGrades:
    """The grades of everything that a learner has handed in, and remarks about it."""

    name: str
    grades: tuple[SessionGrade, ...] = ()
    remarks: tuple[str, ...] = ()


def format_gradebook(learners: Sequence[LearnerGrades], tasks: Iterable[str], lang: str = "en") -> str:
    """The table as CSV. Each task gives 0 to 100 points, by the best session; without one, the cell is empty."""
    names = list(tasks)
    out = StringIO()
    writer = csv.writer(out, lineterminator="\n")
    ends = ("total", "misconceptions", "same", "remarks")
    writer.writerow([translate("grade.learner", lang), *names, *(translate(f"grade.{end}", lang) for end in ends)])
    same = _find_identical_work(learners)
    for one in learners:
        best = {
            name: max(found, key=lambda each: each.points) for name in names if (found := _list_valid_grades(one, name))
        }
        points = [best[name].points if name in best else "" for name in names]
        wrong = [f"{name}: {each.misconception}" for name, each in best.items() if each.misconception]
        alike = [f"{name}: {format_list(others, lang)}" for name in names if (others := same.get((one.name, name)))]
        texts = ["; ".join(each) for each in (wrong, alike, one.remarks)]
        total = sum(each.points for each in best.values())
        writer.writerow([_sanitize_cell(one.name), *points, total, *map(_sanitize_cell, texts)])
    return BOM + out.getvalue()


def summarize_learning_gain(learners: Sequence[LearnerGrades], lang: str = "en") -> str:
    """What share of the short test was right before and after the course, of those who took both; "" if nobody did."""
    scores = [[_score_test(one, moment) for moment in PHASES] for one in learners]
    both = [(before, after) for before, after in scores if before is not None and after is not None]
    if not both:
        return ""
    before, after = (round(100 * sum(column) / len(both)) for column in zip(*both, strict=True))
    return translate("test.summary", lang, before=before, after=after, count=len(both))


def _score_test(learner: LearnerGrades, moment: str) -> float | None:
    """The share of right answers in the short test of that moment; None if it was not taken to its end."""
    names = [each.name for each in build_test(moment)]
    right = [any(each.done for each in found) for name in names if (found := _list_valid_grades(learner, name))]
    return sum(right) / len(names) if len(right) == len(names) else None


def _list_valid_grades(learner: LearnerGrades, task: str) -> list[SessionGrade]:
    return [each for each in learner.grades if each.exercise == task and not each.remark]


def _find_identical_work(learners: Iterable[LearnerGrades]) -> dict[tuple[str, str], list[str]]:
    """For each learner and task, the other learners who have done exactly the same."""
    who: dict[tuple[str, str], dict[str, None]] = defaultdict(dict)
    for one in learners:
        for each in one.grades:
            if each.fingerprint:
                who[each.exercise, each.fingerprint][one.name] = None
    found: dict[tuple[str, str], dict[str, None]] = defaultdict(dict)
    for (task, _), names in who.items():
        for name in names:
            found[name, task].update(dict.fromkeys(other for other in names if other != name))
    return {key: list(others) for key, others in found.items()}


def _sanitize_cell(text: str) -> str:
    """A text on one line that no spreadsheet takes for a formula: what is in it comes from learners.

    A Japanese spreadsheet takes a full-width sign for its ordinary one, so the text is asked for both.
    """
    line = "".join(letter if letter.isprintable() or category(letter) == "Zs" else "\ufffd" for letter in text)
    return f"'{line}" if normalize("NFKC", line).lstrip().startswith(("=", "+", "-", "@")) else line
