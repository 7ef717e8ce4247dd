"""Tests for event ordering, cancellation, and dormant recurring events."""

from dataclasses import replace
from typing import NamedTuple

import pytest

from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.stack import Simulation
from tests.support.clusters import fault, servers, tutorial

seen: list[tuple[int, str]] = []


class Note(NamedTuple):
    word: str


class RecurringEvent(NamedTuple):
    pass


@on(Note)
def note(sim: Simulation, event: ScheduledEvent[Note]) -> None:
    seen.append((sim.time, event.data.word))


@on(RecurringEvent)
def handle_recurring_event(sim: Simulation, event: ScheduledEvent[RecurringEvent]) -> None:
    seen.append((sim.time, "routine"))
    sim.schedule_dormant(1000, RecurringEvent(), event.node, first=1000)


def bare_sim() -> Simulation:
    seen.clear()
    from hasim.replay.scenarios import build_initial_world

    return Simulation(build_initial_world({"scenario": "bare"}))


def test_events_are_ordered_by_time_then_insertion() -> None:
    sim = bare_sim()
    sim.schedule(20, Note(word="c"))
    sim.schedule(10, Note(word="a"))
    sim.schedule(10, Note(word="b"))
    sim.wait(30)
    assert seen == [(10, "a"), (10, "b"), (20, "c")]
    assert sim.time == 30


def test_canceled_event_is_not_dispatched() -> None:
    sim = bare_sim()
    number = sim.schedule(10, Note(word="a"))
    sim.cancel(number)
    sim.wait(30)
    assert seen == []


def test_frozen_world_keeps_scheduled_events() -> None:
    sim = bare_sim()
    sim.schedule(10, Note(word="a"))
    world = sim.freeze()
    Simulation(world).wait(30)
    Simulation(world).wait(30)
    assert seen == [(10, "a"), (10, "a")]


def test_dormant_event_wakes_on_node_change_and_keeps_phase() -> None:
    sim = bare_sim()
    sim.schedule_dormant(1000, RecurringEvent(), "node1", first=1000)
    sim.wait(3_600_000)
    assert seen == []
    sim.wait(300)
    sim.machines["node1"] = sim.machines["node1"].with_file("/tmp/x", "")
    sim.wait(2000)
    assert seen == [(3_601_000, "routine")]


def test_change_on_other_node_wakes_only_cluster_wide_events() -> None:
    sim = bare_sim()
    sim.schedule_dormant(1000, RecurringEvent(), "node1", first=1000)
    sim.machines["node2"] = sim.machines["node2"].with_file("/tmp/x", "")
    sim.wait(5000)
    assert seen == []
    sim.schedule_dormant(1000, Note(word="wide"), "node1", first=1000, wide=True)
    sim.machines["node2"] = replace(sim.machines["node2"], gateway="10.0.0.1")
    sim.wait(1000)
    assert [word for _, word in seen] == ["wide"]


@pytest.mark.slow
def test_dormant_monitors_give_same_state_as_active_monitors() -> None:
    """Compare ten idle minutes with dormant monitors and with monitors that are woken every second."""
    dormant, active = Simulation(tutorial()), Simulation(tutorial())
    dormant.wait(600_000)
    for _ in range(600):
        active.wake_dormant()
        active.wait(1000)
    assert dormant.freeze().stacks == {
        **active.freeze().stacks,
        **{name: _replace_executor(dormant, active, name) for name in dormant.nodes},
    }


def _replace_executor(dormant: Simulation, active: Simulation, name: str) -> object:
    """Assert that both runs have the same monitor results on a node.

    Return the node's stack from the active run, with its executor replaced by the dormant run's executor.
    """
    executor = dormant.stacks[name].executor
    assert executor is not None
    other = active.stacks[name].executor
    assert other is not None
    assert {key: (r.rc, r.status) for key, r in executor.recurring.items()} == {
        key: (r.rc, r.status) for key, r in other.recurring.items()
    }
    return replace(active.stacks[name], executor=executor)


def test_simulation_is_deterministic() -> None:
    worlds = []
    for _ in range(2):
        sim = Simulation(servers())
        fault("power-off", node="node2")(sim)
        sim.wait(60_000)
        worlds.append(sim.freeze())
    assert worlds[0] == worlds[1]
