"""The count of finished cards in the corner of each card of a lesson."""

from hasim.course.learner.record import DONE_PREFIX
from hasim.course.lessons.progress import count_progress, list_cards
from hasim.lab import kernel
from hasim.lab.record import RECORD


class CardProgress:
    """The share of the running cell in its lesson's progress. A cell that is not one of its cards has none."""

    def __init__(self) -> None:
        follower = kernel.CURRENT.lesson
        self._lesson = follower.lesson if follower else None
        key = list_cards(follower.lesson).get(follower.running_cell_id) if follower else None
        self.keys = [key] if key else []
        """The card's key in the notebook's record, if it has one."""

    def mark_done(self) -> None:
        """Count the card as done from now on."""
        for key in self.keys:
            RECORD.keep_answer(key, True)

    def render(self, lang: str) -> str:
        """Return the current progress of the lesson, or ""."""
        if not (self._lesson and self.keys):
            return ""
        return count_progress(self._lesson, RECORD.list_answered(DONE_PREFIX)).render(lang)
