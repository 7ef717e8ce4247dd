"""Memoize the simulation, because the course tests replay the same inputs many times.

This is safe because the simulation is deterministic, which the state machine tests verify without memoization.
"""

import json
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

import pytest

from hasim.replay import sandbox, state, step_log
from hasim.replay.log.inputs import SessionInput
from hasim.replay.log.steps import Step
from hasim.simulator.stack import World

_world_cache: dict[str, World] = {}
_setup_cache: dict[str, tuple[Step, ...]] = {}
_step_cache: dict[tuple[int, str, bool], tuple[World, Step]] = {}
_play, _start_world, _prepare = step_log.run_step, state.build_initial_world, state.run_setup_steps


def run_step_cached(world: World, entry: SessionInput) -> Step:
    """Return a memoized step. The cache keeps a reference to the world so that the world's ID is not reused."""
    key = id(world), repr(entry.action), entry.is_instant
    if key not in _step_cache:
        _step_cache[key] = world, _play(world, entry)
    return replace(_step_cache[key][1], input=entry)


def build_world_cached(header: Mapping[str, Any]) -> World:
    """Memoize the initial world by header."""
    key = json.dumps(header, sort_keys=True)
    if key not in _world_cache:
        _world_cache[key] = _start_world(header)
    return _world_cache[key]


def run_setup_cached(world: World, header: Mapping[str, Any]) -> tuple[Step, ...]:
    """Memoize the setup steps by header."""
    key = json.dumps(header, sort_keys=True)
    if key not in _setup_cache:
        _setup_cache[key] = _prepare(world, header)
    return _setup_cache[key]


@pytest.fixture(autouse=True)
def _memoize(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(step_log, "run_step", run_step_cached)
    monkeypatch.setattr(state, "build_initial_world", build_world_cached)
    monkeypatch.setattr(state, "run_setup_steps", run_setup_cached)


@pytest.fixture(autouse=True, scope="module")
def _release_steps() -> Iterator[None]:
    """Free the steps of a module, which would slow every later garbage collection."""
    yield
    _step_cache.clear()


@pytest.fixture
def memoized_trials(monkeypatch: pytest.MonkeyPatch) -> None:
    """Also memoize the steps of a `Sandbox`, for a test that evaluates one cluster once per answer or language."""

    def run_step(world: World, entry: SessionInput, observer: sandbox.Observer | None) -> Step:
        return run_step_cached(world, entry) if observer is None else _play(world, entry, observer)

    monkeypatch.setattr(sandbox, "run_step", run_step)
