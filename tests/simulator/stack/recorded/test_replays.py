"""Tests that simulated states and output match sessions recorded on real nodes.

The sessions are random, derived from predicted outages, or handwritten (remote nodes and settings).
"""

from pathlib import Path

import pytest

from scripts.real_nodes.compare import find_differences
from tests.support import ROOT

FOLDERS = ("random-sessions", "predicted-outages", "remote-sessions", "script-sessions", "setting-sessions")
RECORDINGS = [path for name in FOLDERS for path in sorted((ROOT / "tests" / "data" / name).glob("*.session.jsonl"))]


@pytest.mark.slow
@pytest.mark.exhaustive(sample=5)
@pytest.mark.parametrize("recording", RECORDINGS, ids=lambda path: path.name.partition(".")[0])
def test_session_matches_real_nodes(recording: Path) -> None:
    assert list(find_differences(recording)) == []
