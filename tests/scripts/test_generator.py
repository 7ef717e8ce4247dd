"""Tests for the generator of random sessions for real nodes."""

import pytest

from hasim.replay.log.inputs import parse_input
from hasim.replay.log.steps import run_step
from hasim.session import Session
from scripts.real_nodes.compare import read_state
from scripts.real_nodes.session_generator import generate_session
from tests.support import generate_seeds

UNSUPPORTED_STATUS = 3


def test_session_is_determined_by_seed() -> None:
    assert generate_session(5) == generate_session(5)
    assert generate_session(5)[1:] != generate_session(7)[1:]
    assert [len(generate_session(seed)[0]["nodes"]) for seed in (1, 2)] == [3, 2]


@pytest.mark.slow
def test_random_sessions_use_only_simulated_features() -> None:
    for seed in generate_seeds(8, first=1):
        head, *lines = generate_session(seed)
        world = Session._from_header(head).world
        for line in lines:
            step = run_step(world, parse_input(line, world.nodes))
            assert step.result.exit != UNSUPPORTED_STATUS, (seed, line, step.result.stderr)
            world = step.world
        assert {"nodes", "resources", "running"} <= set(read_state(world)), seed
