"""Memoize the simulation, because the course tests replay the same inputs many times.

This is safe because the simulation is deterministic, which the state machine tests verify without memoization.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

import pytest

from hasim import session
from hasim.cluster import World
from hasim.replay.inputs import SessionInput
from hasim.replay.steps import Step

_begun: dict[str, World] = {}
_prepared: dict[str, tuple[Step, ...]] = {}
_played: dict[tuple[int, str], tuple[World, Step]] = {}
_play, _start_world, _prepare = session.run_step, session.build_initial_world, session.run_setup_steps


def play_once(world: World, entry: SessionInput) -> Step:
    """Memoize a step. The cache holds a reference to the world so that its id is not reused."""
    key = id(world), repr(entry.action)
    if key not in _played:
        _played[key] = world, _play(world, entry)
    return replace(_played[key][1], input=entry)


def start_once(header: Mapping[str, Any]) -> World:
    """Memoize the initial world by header."""
    key = json.dumps(header, sort_keys=True)
    if key not in _begun:
        _begun[key] = _start_world(header)
    return _begun[key]


def prepare_once(world: World, header: Mapping[str, Any]) -> tuple[Step, ...]:
    """Memoize the setup steps by header."""
    key = json.dumps(header, sort_keys=True)
    if key not in _prepared:
        _prepared[key] = _prepare(world, header)
    return _prepared[key]


@pytest.fixture(autouse=True)
def _once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(session, "run_step", play_once)
    monkeypatch.setattr(session, "build_initial_world", start_once)
    monkeypatch.setattr(session, "run_setup_steps", prepare_once)
