"""Digests of hasim's results for the inputs that the differential tier compares with real programs.

They let the default tier detect a change in behavior without those programs. After an intended change, run the
affected module with ``--tier differential``, and then regenerate the digests::

    pytest -k snapshot --update-snapshots
"""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass, fields
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest

from hasim.cib import Element


def _serialize(value: Any) -> object:
    if isinstance(value, Element):
        return [value.tag, dict(value.attributes), value.text, value.children]
    return [getattr(value, field.name) for field in fields(value)]


@dataclass(frozen=True)
class DigestFile:
    """A file with one line per command: the digest of its result and the beginning of the command."""

    path: Path
    update: bool = False

    def check(self, results: Iterable[tuple[str, object]]) -> None:
        """Compare pairs of a command and its result (JSON values, dataclasses or XML elements) with the file."""
        expected = [] if self.update else self.path.read_text(encoding="utf-8").splitlines()
        lines: list[str] = []
        for number, (command, result) in enumerate(results):
            text = json.dumps(result, default=_serialize, sort_keys=True)
            lines.append(f"{sha256(text.encode()).hexdigest()[:8]} {' '.join(command.split())[:48]}".rstrip())
            if not self.update and lines[number:] != expected[number : number + 1]:
                pytest.fail(f"{self.path.name}:{number + 1}: {command!r} now gives\n{text[:2000]}\n\n{__doc__}")
        if self.update:
            self.path.write_text("\n".join(lines) + "\n", encoding="utf-8", newline="\n")
        elif len(lines) != len(expected):
            pytest.fail(f"{self.path.name} has {len(expected)} results, but the test gives {len(lines)}\n\n{__doc__}")
