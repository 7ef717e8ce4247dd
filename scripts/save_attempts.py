"""Save a passed attempt at each revision of a graded activity that has none, for the tests of later versions.

The attempts at drafts that no longer exist are removed. ``--release`` also archives the current built-in revisions.
"""

import argparse
import json
from pathlib import Path

from hasim.course.activities.factory import Activity, build_activity
from hasim.course.activities.revisions import archive_release
from hasim.course.lessons.compiled import COMPILED_FOLDER, COMPILED_SUFFIX
from hasim.course.lessons.registry import PRACTICE_EXAM, find_revisions, list_gradable_ids
from hasim.course.questions.question import is_correct
from hasim.course.questions.quiz import Question
from hasim.replay.files.autosave_journal import FIRST_ANSWER_KEY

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
        session.replay.set_metadata(FIRST_ANSWER_KEY, next(choice for choice in choices if is_correct(choice, truth)))
    else:
        for entry in activity.list_solution():
            session.apply(entry)
    return session.dumps()


def archive_builtin_revisions() -> None:
    """Add the current revisions to the archive of each built-in lesson."""
    for path in COMPILED_FOLDER.glob(f"*{COMPILED_SUFFIX}"):
        compiled = json.loads(path.read_bytes())
        compiled["revisions"] = archive_release(compiled)
        path.write_text(json.dumps(compiled, ensure_ascii=False, indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--release", action="store_true", help="archive the current built-in revisions")
    if parser.parse_args().release:
        archive_builtin_revisions()
    known = {f"{name}@{revision}" for name in list_gradable_ids() for revision in find_revisions(name)}
    kept = {key: text for key, text in read_attempts().items() if key in known}
    added = {key: solve_activity(activity) for key, activity in find_missing().items()}
    PATH.write_text(json.dumps(kept | added, indent=2) + "\n", encoding="utf-8")
