"""The attempts that the notebook's record keeps for grading, and the revisions that they belong to."""

import json
import re
from collections.abc import Mapping
from typing import Any

from hasim.core.errors import SessionError
from hasim.course import ExerciseResult, Question
from hasim.course.activities.factory import Activity, build_activity
from hasim.course.activities.task import Task
from hasim.course.lessons.notebooks import detect_command_language
from hasim.course.lessons.registry import find_revisions
from hasim.lab.autosave_folder import hash_text
from hasim.lab.record import RECORD
from hasim.replay.files.autosave_journal import EDITION_KEY, FIRST_ANSWER_KEY, REVISION_KEY
from hasim.replay.log.inputs import format_session_file, parse_session_file
from hasim.session import Session

_PARTIAL_INFIX = "/partial-"


def identify_attempt(exercise: Activity) -> str:
    """Return the key of an exercise in the notebook's record. Each initial state, as in an exam, has its own."""
    setup = exercise.setup
    start = json.dumps([setup.scenario, setup.inputs, setup.settings, setup.metadata], sort_keys=True, default=dict)
    return f"{exercise.name}#{hash_text(start)}"


def list_revisions[ActivityT: Activity](activity: ActivityT) -> list[ActivityT]:
    """Build an activity from each version of its definition, oldest first, with the same seed."""
    tools = detect_command_language()
    revisions: list[ActivityT] = []
    for table in find_revisions(activity.name).values():
        revision = activity if table is activity.table else build_activity(activity.name, table, activity.seed, tools)
        # Skip a version in which a task was a quiz, or the reverse.
        if isinstance(revision, type(activity)):
            revisions.append(revision)
    return revisions or [activity]


def find_saved_revision[ActivityT: Activity](activity: ActivityT, header: Mapping[str, Any]) -> ActivityT | None:
    """Return the revision in which a saved session continues, or None. A task gets its latest goals."""
    matches = [each for each in list_revisions(activity) if each.setup.matches_header(header, each.name)]
    if isinstance(activity, Question):
        return next((each for each in matches if header.get(REVISION_KEY) in (None, each.setup.revision)), None)
    return matches[-1] if matches else None


def find_answered_revision(quiz: Question) -> Question:
    """Return the revision of a quiz to which the first answer belongs, or else `quiz`."""
    for revision in list_revisions(quiz):
        header = read_frozen_header(revision)
        if header and (answered := find_saved_revision(quiz, header)):
            return answered
    return quiz


def read_frozen_header(activity: Activity) -> Mapping[str, Any]:
    """Return the session header of the attempt in the notebook's record, or an empty mapping."""
    try:
        return parse_session_file(RECORD.get_attempt(identify_attempt(activity)))[0]
    except SessionError:
        return {}


def find_passed_attempt(task: Task) -> str:
    """Return the session file of an attempt that has passed any revision of a task, or ""."""
    for revision in list_revisions(task):
        if attempt := RECORD.get_attempt(identify_attempt(revision)):
            return attempt
    return ""


def find_kept_percentage(task: Task) -> int:
    """Return the percentage of the points that the unsolved attempt in the record earns, or 0."""
    prefix = identify_attempt(task) + _PARTIAL_INFIX
    endings = [key.removeprefix(prefix) for key in RECORD.list_attempts(prefix)]
    return max((int(ending) for ending in endings if re.fullmatch("[0-9]{2}", ending)), default=0)


def keep_best_attempt(task: Task, session: Session, result: ExerciseResult) -> None:
    """Freeze a checked attempt if it earns more than the one in the record, and discard that one.

    The key of an unsolved attempt ends with its percentage. An entry thus never changes, and merging the copies of a
    record cannot replace a better attempt with a worse one.
    """
    key = identify_attempt(task)
    partial_prefix = key + _PARTIAL_INFIX
    has_passed = bool(RECORD.get_attempt(key))
    partial_keys = RECORD.list_attempts(partial_prefix)
    text = session.dumps()
    if not result:
        if has_passed or not session.history:
            return
        key = f"{partial_prefix}{task.compute_partial_percentage(session, result):02d}"
        if any(other >= key for other in partial_keys):
            return
    elif has_passed:
        # A second pass can earn more only if the goals have changed, or if Check cannot test for harm.
        is_same_test = task.has_solution and read_frozen_header(task).get(REVISION_KEY) == task.setup.revision
        if is_same_test or text == RECORD.get_attempt(key):
            return
        key += f"/{hash_text(text)}"
    with RECORD.batch():
        RECORD.keep_attempt(key, text)
        for other in partial_keys:
            RECORD.discard_attempt(other)


def get_first_answer(quiz: Activity) -> str:
    """Return the answer to a quiz that counts, or "" if there is none yet."""
    return str(read_frozen_header(quiz).get(FIRST_ANSWER_KEY, ""))


def keep_first_answer(quiz: Activity, header: Mapping[str, Any], answer: str) -> None:
    """Freeze an answer unless the quiz already has one. `header` is that of a session of the quiz."""
    frozen = {**header, FIRST_ANSWER_KEY: answer}
    if quiz.text.tools != "crm":  # The feedback page quotes the question.
        frozen[EDITION_KEY] = quiz.text.tools
    RECORD.keep_attempt(identify_attempt(quiz), format_session_file(frozen, ()))
