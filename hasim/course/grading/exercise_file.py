"""Load an instructor's activities from a compiled lesson."""

import json

from hasim.course.activity import Activity, build_activity, classify_table
from hasim.host_files import read_text


def load_exercise_file(path: str, lang: str = "en") -> list[Activity]:
    """Return the graded activities of a compiled lesson."""
    tables = json.loads(read_text(path))["activities"]
    return [build_activity(name, table) for name, table in tables.items() if classify_table(table) != "step"]
