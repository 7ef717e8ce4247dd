"""Compare transcripts of simulated commands with the files in ``tests/data/snapshots``."""

from dataclasses import dataclass
from difflib import unified_diff

import pytest

from tests.support import DATA


@dataclass(frozen=True)
class Snapshots:
    """A store of expected transcripts. If `update` is true, the files are rewritten instead of compared."""

    update: bool = False

    def check(self, name: str, actual: str) -> None:
        """Assert that `actual` matches the snapshot `name`, and show a unified diff if it does not."""
        path = DATA / "snapshots" / f"{name}.txt"
        if self.update:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(actual, encoding="utf-8", newline="\n")
        expected = path.read_text(encoding="utf-8") if path.exists() else ""
        if actual != expected:
            lines = expected.split("\n"), actual.split("\n")
            diff = "\n".join(unified_diff(*lines, f"expected ({name}.txt)", "actual", lineterm=""))
            pytest.fail(f"{diff}\n\nIf the change is intended, run this test with --update-snapshots.", pytrace=False)
