"""Tests for the cache of reachable worlds."""

from __future__ import annotations

import pytest

from hasim import Session
from hasim.analysis import state_space
from hasim.analysis.faults import Disturbance
from hasim.analysis.state_key import compute_state_key


@pytest.mark.parametrize("most", [1, state_space.MAX_CACHED_WORLDS])
def test_equivalent_paths_keep_distinct_worlds(most: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(state_space, "MAX_CACHED_WORLDS", most)
    known = state_space.StateSpace(Session("tutorial").world)
    one, other = Disturbance("power-off", "node1"), Disturbance("power-off", "node2")
    first, second = known.inject((one,), other), known.inject((other,), one)
    assert first is not None
    assert second is not None
    assert first.state_key == second.state_key
    ends = known.list_worlds((one, other))[-1], known.list_worlds((other, one))[-1]
    assert {compute_state_key(item) for item in ends} == {first.state_key}
    assert ends[0] != ends[1]
