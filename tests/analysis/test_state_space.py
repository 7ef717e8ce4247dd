"""Tests for the cache of reachable simulation states."""

import pytest

from hasim import Session
from hasim.analysis import state_space, workers
from hasim.analysis.faults import Disturbance
from hasim.analysis.state_key import compute_state_key


@pytest.mark.parametrize("most", [1, workers.MAX_CACHED_WORLDS])
def test_equivalent_paths_share_state_key_but_not_world(most: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(workers, "MAX_CACHED_WORLDS", most)
    space = state_space.StateSpace(Session("tutorial").world)
    off1, off2 = Disturbance("power-off", "node1"), Disturbance("power-off", "node2")
    first, second = space.inject((off1,), off2), space.inject((off2,), off1)
    assert first is not None
    assert second is not None
    assert first.state_key == second.state_key
    ends = space.list_worlds((off1, off2))[-1], space.list_worlds((off2, off1))[-1]
    assert {compute_state_key(item) for item in ends} == {first.state_key}
    assert ends[0] != ends[1]
