"""Identify the revisions of graded activities, and archive the superseded ones.

The archive is the ``revisions`` entry of a compiled lesson. ``changes[id][revision]`` lists the keys in which an old
table differs from the current one. Their values are stored in ``parts`` by hash, so that a part that many activities
share, such as the base of the incidents, is stored once.

Each build of an instructor's lesson archives what it replaces. A built-in revision is archived only at a release.
"""

import json
from collections.abc import Mapping
from hashlib import blake2b
from typing import Any, Final

from hasim.course.variants import Table, omit_keys

GOAL_TEXT_KEYS: Final = {"text", "hint", "hint_if", "hints", "skip_hint_if", "prefer_hint", "is_opaque", "trial_names"}
"""The keys of a goal that affect only what the learner reads."""
_UNGRADED_KEYS: Final = {
    *("title", "text", "question", "hint", "hints", "notes", "labels", "misconceptions", "live", "points"),
    *("solution", "alternatives", "wrong", "symptom", "evidence", "level", "topic", "kind", "lesson", "causes"),
    *("explanation", "cautions", "forbids", "repairs"),
}
"""The keys of an activity that affect neither its initial cluster nor whether an attempt is correct."""


def compute_revision(table: Table) -> str:
    """Hash the parts of a compiled activity that determine its grades.

    >>> compute_revision({"setup": "bare", "text": "Begin."}) == compute_revision({"setup": "bare", "text": "Start."})
    True
    """
    return blake2b(json.dumps(_select_graded_parts(table), sort_keys=True).encode(), digest_size=4).hexdigest()


def _select_graded_parts(table: Table) -> Table:
    """Return a table without the keys that do not affect a grade, at every level."""
    parts = omit_keys(table, *_UNGRADED_KEYS)
    if goals := parts.get("goals"):
        goals = goals if isinstance(goals, list) else [goals]
        parts["goals"] = [omit_keys(goal, *GOAL_TEXT_KEYS) for goal in goals]
    if "base" in parts:
        parts["base"] = _select_graded_parts(parts["base"])
    if "one_of" in parts:
        parts["one_of"] = [(name, _select_graded_parts(each)) for name, each in parts["one_of"].items()]
    if "values" in parts:
        parts["values"] = json.dumps(parts["values"])  # The order of these keys affects the variants.
    return parts


def list_graded_ids(compiled: Table) -> list[str]:
    """List the graded activities of a compiled lesson, followed by those that have been removed from it."""
    current = (name for name, table in compiled.get("activities", {}).items() if _is_graded(table))
    return list(dict.fromkeys([*current, *_get_archived_changes(compiled)]))


def _is_graded(table: Table) -> bool:
    return bool(table.keys() & {"setup", "trigger", "one_of", "ask"})


def _get_archived_changes(compiled: Table) -> Any:
    return compiled.get("revisions", {}).get("changes", {})


def read_revisions(compiled: Table, name: str) -> dict[str, Table]:
    """Return the tables of a graded activity by revision, oldest first. The result is empty for any other id."""
    archive = compiled.get("revisions", {})
    current = compiled.get("activities", {}).get(name, {})
    tables: dict[str, Table] = {}
    # An old table is stored as {key: hash of its old value}, for the keys in which it differs from the current one.
    for revision, changes in archive.get("changes", {}).get(name, {}).items():
        unchanged = omit_keys(current, *changes)
        # A key without a digest did not exist in that revision.
        changed = {key: archive["parts"][digest] for key, digest in changes.items() if digest}
        tables[revision] = unchanged | changed
    if _is_graded(current):
        revision = compute_revision(current)
        tables.pop(revision, None)  # The current one comes last, even if it is also in the archive.
        tables[revision] = current
    return tables


def update_archive(previous: Table, activities: Mapping[str, Table], *, is_draft: bool = False) -> dict[str, Any]:
    """Return the archive for a new build. It has each revision of the `previous` build that is no longer current.

    If that build `is_draft`, the result has only the revisions that were already in its archive.
    """
    changes: dict[str, dict[str, Table]] = {}
    parts: dict[str, Any] = {}

    for name in sorted(list_graded_ids(previous)):
        current = activities.get(name, {})
        tables = read_revisions(previous, name)
        current_revision = compute_revision(current)
        if is_draft:
            tables[current_revision] = current  # A rewording is not a revision, so the old wording is not kept.
            archived = _get_archived_changes(previous).get(name, {})
            tables = {revision: tables[revision] for revision in archived}
        else:
            tables.pop(current_revision, None)
        for revision, table in tables.items():
            changes.setdefault(name, {})[revision] = _store_differences(table, current, parts)
    return {"changes": changes, "parts": parts} if changes else {}


def _store_differences(old: Table, current: Table, parts: dict[str, Any]) -> Table:
    """Add the values in which an old table differs from the current one to `parts`, and return their hashes by key.

    A key that the old table lacks has None instead of a hash.
    """
    digests: dict[str, str | None] = {}
    for key in sorted({*old, *current}):
        # The JSON texts are compared, because the order of `values` matters.
        old_json = json.dumps(old.get(key))
        if old_json == json.dumps(current.get(key)):
            continue
        if key in old:
            digest = blake2b(old_json.encode(), digest_size=8).hexdigest()
            parts[digest] = old[key]
            digests[key] = digest
        else:
            digests[key] = None
    return digests


def archive_release(compiled: Table) -> dict[str, Any]:
    """Return the archive of a built-in lesson with its current revisions added, so that later builds keep them."""
    everything = {"revisions": update_archive(compiled, {})}
    return update_archive(everything, compiled["activities"], is_draft=True)
