"""The course's tests play the same inputs again and again: each is played once.

What comes of an input follows from the world and the input alone, so nothing is lost by remembering it. That this is so
is tested elsewhere (`tests/pacemaker/test_state_machine.py`), where nothing is remembered.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

import pytest

from hasim.pacemaker import World
from hasim.session import session
from hasim.session.inputs import SessionInput
from hasim.session.steps import Step

_begun: dict[str, World] = {}
_prepared: dict[str, tuple[Step, ...]] = {}
_played: dict[tuple[int, str], tuple[World, Step]] = {}
_play, _start_world, _prepare = session.run_step, session.build_initial_world, session.run_setup_steps


def play_once(world: World, given: SessionInput) -> Step:
    """`play`; the world is kept beside the answer, so that its id stays its own."""
    key = id(world), repr(given.action)
    if key not in _played:
        _played[key] = world, _play(world, given)
    return replace(_played[key][1], input=given)


def start_once(head: Mapping[str, Any]) -> World:
    """`start_world`."""
    key = json.dumps(head, sort_keys=True)
    if key not in _begun:
        _begun[key] = _start_world(head)
    return _begun[key]


def prepare_once(world: World, head: Mapping[str, Any]) -> tuple[Step, ...]:
    """`prepared`; the head says which world it is."""
    key = json.dumps(head, sort_keys=True)
    if key not in _prepared:
        _prepared[key] = _prepare(world, head)
    return _prepared[key]


@pytest.fixture(autouse=True)
def _once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(session, "run_step", play_once)
    monkeypatch.setattr(session, "build_initial_world", start_once)
    monkeypatch.setattr(session, "run_setup_steps", prepare_once)
