"""The count of finished cards, which a lesson, the course index, and the instructor's reports all show."""

from collections.abc import Collection, Iterable
from contextlib import suppress
from typing import NamedTuple

from hasim.course.learner.record import DONE_PREFIX
from hasim.course.lessons.cell_kinds import CARD_KINDS
from hasim.course.lessons.checkpoints import parse_cells
from hasim.course.lessons.compiled import GUIDED_NOTEBOOKS, Lesson
from hasim.i18n import translate
from hasim.session import SessionError


class Progress(NamedTuple):
    """How many of a lesson's cards are done."""

    done: int
    total: int

    def render(self, lang: str) -> str:
        """Return a text such as "3 of 12 done"."""
        text = translate("course.progress", lang, done=self.done, total=self.total)
        return f"{text} ✔" if self.done == self.total else text


def list_cards(lesson: Lesson) -> dict[str, str]:
    """Return the record key of each step, question, exercise, and incident, by cell id."""
    with suppress(OSError, SessionError):  # An instructor's lesson may lack its checkpoint file.
        cells = parse_cells(lesson.read_checkpoints())
        cards = (cell.id for cell in cells if cell.kind in (*CARD_KINDS, "exercise"))
        return {card: f"{DONE_PREFIX}{lesson.name}:{card}" for card in cards}
    return {}


def count_progress(lesson: Lesson, done_keys: Collection[str]) -> Progress:
    """Count the cards of a lesson, and those whose record keys are in `done_keys`."""
    keys = list_cards(lesson).values()
    return Progress(sum(key in done_keys for key in keys), len(keys))


def count_started(done_keys: Collection[str], own: Iterable[Lesson] = ()) -> dict[str, Progress]:
    """Return the progress of each built-in or `own` lesson that has a finished card, by name."""
    if not done_keys:
        return {}
    counts = {lesson.name: count_progress(lesson, done_keys) for lesson in (*GUIDED_NOTEBOOKS, *own)}
    return {name: progress for name, progress in counts.items() if progress.done}
