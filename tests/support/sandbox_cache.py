"""Memoize the trials of a test that evaluates one cluster several times, such as once per answer or language."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from unittest.mock import patch

from hasim.replay.log.inputs import SessionInput
from hasim.replay.log.steps import Step, run_step
from hasim.replay.sandbox import Observer
from hasim.simulator.stack import World


@contextmanager
def cache_sandbox_steps() -> Iterator[None]:
    """Simulate each unobserved input of a `Sandbox` once per world. Use this as a decorator of a test."""
    results: dict[tuple[int, str, bool], tuple[World, Step]] = {}

    def run_cached(world: World, given: SessionInput, observer: Observer | None) -> Step:
        if observer is not None:
            return run_step(world, given, observer)
        key = id(world), repr(given.action), given.is_instant
        if key not in results:
            results[key] = world, run_step(world, given)  # The reference keeps the world's ID from being reused.
        return replace(results[key][1], input=given)

    with patch("hasim.replay.sandbox.run_step", run_cached):
        yield
