"""Random sessions for real nodes: the same for the same seed, and the simulation plays every one of them."""

from __future__ import annotations

import pytest

from hasim.session import Session
from hasim.session.inputs import read_input
from hasim.session.steps import play
from scripts.real_nodes.compare import state_of
from scripts.real_nodes.session_generator import make
from tests.support import seeds

NOT_MODELLED = 3


def test_a_seed_makes_one_session() -> None:
    assert make(5) == make(5)
    assert make(5)[1:] != make(7)[1:]
    assert [len(make(seed)[0]["nodes"]) for seed in (1, 2)] == [3, 2]


@pytest.mark.slow
def test_the_simulation_plays_random_sessions_to_their_end() -> None:
    for seed in seeds(8, first=1):
        head, *lines = make(seed)
        world = Session.start(head).world
        for line in lines:
            step = play(world, read_input(line, world.nodes))
            assert step.result.exit != NOT_MODELLED, (seed, line, step.result.stderr)
            world = step.world
        assert {"nodes", "resources", "running"} <= set(state_of(world)), seed
