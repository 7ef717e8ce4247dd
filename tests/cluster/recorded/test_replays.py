"""Sessions that real nodes have played go the same way in the simulation, state by state and word by word.

Some are random, some were predicted by `hasim check`; those about remote nodes and settings were written.
"""

from __future__ import annotations

from pathlib import Path

import pytest

from scripts.real_nodes.compare import find_differences
from tests.support import ROOT

FOLDERS = ("random-sessions", "predicted-outages", "remote-sessions", "script-sessions", "setting-sessions")
RECORDINGS = [path for name in FOLDERS for path in sorted((ROOT / "tests" / "data" / name).glob("*.session.jsonl"))]


@pytest.mark.parametrize("recording", RECORDINGS, ids=lambda path: path.name.partition(".")[0])
def test_a_session_goes_as_it_went_on_real_nodes(recording: Path) -> None:
    assert list(find_differences(recording)) == []
