"""A world is the same whether it was kept or is played again."""

from __future__ import annotations

import pytest

from hasim import Session
from hasim.analysis import state_space
from hasim.analysis.faults import Event
from hasim.analysis.state_key import essence


@pytest.mark.parametrize("most", [1, state_space.MOST_KEPT])
def test_each_of_two_ways_to_equal_worlds_has_its_own_world(most: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(state_space, "MOST_KEPT", most)
    known = state_space.Worlds(Session("tutorial").world)
    one, other = Event("power-off", "node1"), Event("power-off", "node2")
    first, second = known.reached((one,), other), known.reached((other,), one)
    assert first is not None
    assert second is not None
    assert first.essence == second.essence
    ends = known.along((one, other))[-1], known.along((other, one))[-1]
    assert {essence(each) for each in ends} == {first.essence}
    assert ends[0] != ends[1]
