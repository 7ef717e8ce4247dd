"""The graded work of a compiled lesson, and what has become of the work that it no longer has."""

import re
from hashlib import sha256
from typing import Final

from hasim.course.activities.factory import classify_table
from hasim.course.activities.incidents import INCIDENT_PREFIX
from hasim.course.activities.revisions import list_graded_ids, read_revisions
from hasim.course.variants import Table

RENAMED_KEY: Final = "renamed"
"""The key of the present id for each earlier one."""
WITHDRAWN_KEY: Final = "withdrawn"
"""The key of the ids that no longer earn points."""
REUSED_KEY: Final = "reused_earlier"
"""The key of the built-in activities that only earlier builds had. The archive has the lesson's own."""
SOURCE_KEY: Final = "source_digest"
"""The key of the result of `hash_source` for the source that was built."""
_EXERCISE_CALL: Final = re.compile(r'^[^#\n]*?\bexercise\("([\w-]+/[\w-]+)"', re.MULTILINE)


def hash_source(text: str) -> str:
    """Return a digest of a lesson source that does not depend on its line endings."""
    return sha256("\n".join(text.splitlines()).encode(errors="replace")).hexdigest()[:16]


def list_present_ids(compiled: Table) -> list[str]:
    """List the graded activities that a lesson has now, including the built-in ones that an instructor reuses."""
    activities = compiled.get("activities", {})
    own = [name for name, table in activities.items() if classify_table(table) != "step"]
    cells = [cell for notebook in compiled.get("notebooks", {}).values() for cell in notebook["cells"]]
    code = "\n".join("".join(cell["source"]) for cell in cells if cell["cell_type"] == "code")
    reused = [name for name in _EXERCISE_CALL.findall(code) if name not in activities]
    incidents = [INCIDENT_PREFIX + name for name in compiled.get("lesson", {}).get("incidents", ())]
    return list(dict.fromkeys([*own, *reused, *incidents]))


def list_former_ids(compiled: Table) -> list[str]:
    """List the graded activities that a lesson is known to have had, and no longer has."""
    declared = [*compiled.get(RENAMED_KEY, ()), *compiled.get(WITHDRAWN_KEY, ())]
    known = dict.fromkeys([*list_graded_ids(compiled), *compiled.get(REUSED_KEY, ()), *declared])
    present = list_present_ids(compiled)
    return [name for name in known if name not in present]


def get_present_id(compiled: Table, name: str) -> str:
    """Return the id under which work on an activity counts."""
    return str(compiled.get(RENAMED_KEY, {}).get(name, name))


def continue_revisions(compiled: Table, name: str, revisions: dict[str, Table]) -> dict[str, Table]:
    """Return the `revisions` of an activity, followed by those that it has had since it was renamed."""
    present_id = get_present_id(compiled, name)
    later = read_revisions(compiled, present_id) if present_id != name else {}
    return {revision: table for revision, table in revisions.items() if revision not in later} | later
