"""Tests for replaying an input to obtain the world at each of its events."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from hasim.replay.log.steps import replay_snapshots
from hasim.session import Session

INPUTS = (
    {"at": "node1", "run": "pkill -9 httpd"},
    {"at": "node2", "run": "pkill -9 httpd"},
    {"at": "node1", "run": "crm node standby node1"},
    {"at": "node2", "run": "crm node online node1; sleep 3"},
    {"fault": "power-off", "node": "node2"},
    {"fault": "power-on", "node": "node2"},
    {"fault": "cut", "between": ["node1", "node2"]},
    {"fault": "heal", "between": ["node1", "node2"]},
    {"wait": 7},
    {"settle": True},
)


@pytest.mark.slow
@settings(max_examples=25)
@given(st.lists(st.sampled_from(INPUTS), max_size=8), st.integers(1, 5))
def test_snapshots_match_their_events(inputs: list[dict[str, object]], every: int) -> None:
    session = Session("tutorial")
    for data in inputs:
        before = session.world
        step = session.apply(data)
        counts = range(1, len(step.records) + 1, every)
        snapshots = replay_snapshots(before, step.input, counts)
        assert list(snapshots) == list(counts)
        for count, world in snapshots.items():
            assert world.records == step.records[: len(world.records)]
            assert len(world.records) >= count
            assert world.time == step.records[count - 1].time


def test_replay_stops_at_last_requested_event() -> None:
    session = Session("tutorial")
    before = session.world
    step = session.apply({"at": "node1", "run": "pkill -9 httpd; sleep 60 || sleep 60; crm_mon -1"})
    (world,) = replay_snapshots(before, step.input, [1]).values()
    assert world.time < before.time + 1000
