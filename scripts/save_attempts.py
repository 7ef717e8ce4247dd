"""Save a passed attempt at each revision of a graded activity that has none, for the tests of later versions."""

import json
from pathlib import Path

from hasim.course.activity import Activity, build_activity
from hasim.course.question import is_correct
from hasim.course.quiz import Question
from hasim.course.registry import PRACTICE_EXAM, find_revisions, list_gradable_ids
from hasim.replay.autosave_journal import FIRST_ANSWER_KEY

PATH = Path(__file__).parents[1] / "tests" / "course" / "grading" / "saved_attempts.json"


def read_attempts() -> dict[str, str]:
    """Return the saved session files by ``ID@REVISION``."""
    return dict(json.loads(PATH.read_bytes()))


def find_missing() -> dict[str, Activity]:
    """Return the revisions that have no saved attempt."""
    saved = read_attempts()
    return {
        key: build_activity(name, table, PRACTICE_EXAM)
        for name in list_gradable_ids()
        for revision, table in find_revisions(name).items()
        if (key := f"{name}@{revision}") not in saved
    }


def solve_activity(activity: Activity) -> str:
    """Return the session file of a passed attempt."""
    session = activity.setup.create_session(name=activity.name)
    if isinstance(activity, Question):
        truth, choices = activity.solve(), activity.list_choices(session)
        session.set_metadata(FIRST_ANSWER_KEY, next(choice for choice in choices if is_correct(choice, truth)))
    else:
        for entry in activity.list_solution():
            session.apply(entry)
    return session.dumps()


if __name__ == "__main__":
    added = {key: solve_activity(activity) for key, activity in find_missing().items()}
    PATH.write_text(json.dumps(read_attempts() | added, indent=2) + "\n", encoding="utf-8")
