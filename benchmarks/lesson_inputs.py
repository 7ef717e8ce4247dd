"""Convert a lesson notebook to a session file with the inputs of its cells."""

import ast
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from hasim.session.terminal.shell_input import split_commands


def convert_lesson(notebook: Path) -> str:
    """Return the session file's text. Raises ValueError if no cell creates a session."""
    cells = json.loads(notebook.read_text(encoding="utf-8"))["cells"]
    sources = ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"]
    header = next((header for source in sources if (header := parse_header(source))), None)
    if header is None:
        raise ValueError(f"no cell of {notebook} makes a session")
    rows = [{"hasim": 1, **header}, *(row for source in sources for row in parse_inputs(source))]
    return "".join(json.dumps(row, ensure_ascii=False) + "\n" for row in rows)


def parse_header(source: str) -> dict[str, Any] | None:
    """Return the constant arguments of a cell's ``Session(...)`` call, or None."""
    if source.startswith("%") or "Session(" not in source:
        return None
    for call in ast.walk(ast.parse(source)):
        if isinstance(call, ast.Call) and isinstance(call.func, ast.Name) and call.func.id == "Session":
            constants = {
                keyword.arg: keyword.value.value for keyword in call.keywords if isinstance(keyword.value, ast.Constant)
            }
            named = {name: value for name, value in constants.items() if name is not None}
            first = call.args[0] if call.args else None
            return {"scenario": first.value, **named} if isinstance(first, ast.Constant) else named
    return None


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
