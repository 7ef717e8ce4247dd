"""Convert a lesson notebook to a session file with the inputs of its cells."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from hasim.course.lessons import get_lesson
from hasim.replay.terminal.shell_input import split_commands


def convert_lesson(notebook: Path) -> str:
    """Return the session file's text. Raises ValueError if the lesson has no initial cluster."""
    cells = json.loads(notebook.read_text(encoding="utf-8"))["cells"]
    sources = ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"]
    setup = get_lesson(int(notebook.name.partition("-")[0])).setup
    if setup is None:
        raise ValueError(f"{notebook} has no initial cluster")
    header = {"hasim": 1, "scenario": setup.scenario, **setup.settings}
    rows = [header, *setup.inputs, *(row for source in sources for row in parse_inputs(source))]
    return "".join(json.dumps(row, ensure_ascii=False) + "\n" for row in rows)


def parse_inputs(source: str) -> Iterator[dict[str, Any]]:
    """Yield the inputs of a ``%%on`` or ``%%write`` cell and a final settle, skipping a ``%%predict`` line."""
    first, _, body = source.partition("\n")
    if first.startswith("%%predict"):
        yield from parse_inputs(body)
        return
    magic, *words = first.split() or [""]
    if magic == "%%on":
        yield from ({"at": node, "run": command} for node in words for command in split_commands(body))
    elif magic == "%%write":
        yield from ({"at": node, "write": words[-1], "text": body} for node in words[:-1])
    if magic in ("%%on", "%%write"):
        yield {"settle": True}
