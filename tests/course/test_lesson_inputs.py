"""Converting a lesson notebook to a session file."""

import json
from pathlib import Path

from benchmarks.lesson_inputs import convert_lesson, parse_inputs
from hasim.course.notebooks import find_lessons_folder


def test_cells_become_inputs() -> None:
    assert list(parse_inputs("%%on node1 node2\nls\n# note\ndate\n")) == [
        {"at": "node1", "run": "ls"},
        {"at": "node1", "run": "date"},
        {"at": "node2", "run": "ls"},
        {"at": "node2", "run": "date"},
        {"settle": True},
    ]
    assert list(parse_inputs("%%write node1 /etc/a\none\ntwo\n")) == [
        {"at": "node1", "write": "/etc/a", "text": "one\ntwo\n"},
        {"settle": True},
    ]
    assert list(parse_inputs("session.why('httpd')")) == []


def test_convert_lesson(tmp_path: Path) -> None:
    rows = [
        json.loads(line) for line in convert_lesson(find_lessons_folder() / "en" / "02-building.ipynb").splitlines()
    ]
    assert rows[0]["scenario"] == "bare"
    assert {"at": "node1", "run": "crm configure group web vip httpd"} in rows
    assert sum("crm configure" in row.get("run", "") for row in rows) > 8
