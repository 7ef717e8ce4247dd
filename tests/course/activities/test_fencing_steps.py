"""Tests that the steps of the fencing lesson reject plausible mistakes."""

from functools import cache

import pytest

from hasim import Session
from hasim.course import load_task
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.registry import load_step

DEVICE = (
    "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc {} op monitor interval=60s"
)
DELAY = 'crm resource param switch set pcmk_delay_base "{}"'
MISTAKES = {
    "wrong password": ("device", DEVICE.format('password=secret pcmk_host_map="node1:1;node2:2"'), "password"),
    "swapped outlets": ("device", DEVICE.format('password=apc pcmk_host_map="node1:2;node2:1"'), "pcmk_host_map"),
    "missing node": ("device", DEVICE.format('password=apc pcmk_host_map="node1:1"'), "pcmk_host_map"),
    "delay for the other node": ("delay", DELAY.format("node1:0s;node2:15s"), "Delay only"),
    "same delay for both nodes": ("delay", DELAY.format("15s"), "Delay only"),
}
"""The cell, the command, and a part of the expected hint."""


@cache
def replay_until(cell_id: str, key: str = "run") -> Session:
    """Return the cluster just before the first input of a cell that has a key, by default a command."""
    cells = parse_cells(get_builtin_path("08-fencing", "crm").read_text(encoding="utf-8"))
    session = Session._from_header(cells[0].header)
    for cell in cells:
        for data in cell.inputs:
            if cell.id == cell_id and key in data:
                return session
            session.apply(data)
    raise KeyError(cell_id)


@pytest.mark.slow
@pytest.mark.exhaustive
@pytest.mark.parametrize(("cell", "command", "hint"), MISTAKES.values(), ids=list(MISTAKES))
def test_mistake_is_rejected_with_a_hint(cell: str, command: str, hint: str) -> None:
    session = replay_until(cell).fork()
    since = len(session.history)
    assert session.run("node1", command).exit == 0
    session.settle()
    result = load_step(f"fencing/{cell}").evaluate_since(session, since)
    assert not result.done
    assert hint in result.hint


@pytest.mark.slow
@pytest.mark.exhaustive
def test_unquoted_host_map_is_explained() -> None:
    session = replay_until("device").fork()
    session.run("node1", DEVICE.format("password=apc pcmk_host_map=node1:1;node2:2"))
    assert "quotes around the host map" in load_step("fencing/device").evaluate(session).hint


@pytest.mark.slow
def test_node2_wins_the_race_by_less_than_a_second() -> None:
    race = replay_until("delay").events().query("kind in ['fencing', 'fenced']").tail(3)
    assert list(race["node"] + " " + race["kind"]) == ["node1 fencing", "node2 fencing", "node1 fenced"]
    assert race["time"].iloc[1] - race["time"].iloc[0] < 1


@pytest.mark.slow
@pytest.mark.parametrize("node", ["node1", "node2"])
def test_race_counts_only_after_a_pulled_cable_is_back(node: str) -> None:
    session = replay_until("race-cut", "fault").fork()
    since = len(session.history)
    faults = [{"fault": "unplug", "node": node}, {"fault": "plug", "node": node}]
    verdicts = []
    for fault in (*faults, {"fault": "cut", "between": ["node1", "node2"]}):
        session.apply(fault)
        session.wait(300)
        verdicts.append(load_step("fencing/race").evaluate_since(session, since).done)
    assert verdicts == [False, False, True]


@pytest.mark.slow
def test_race_that_the_other_node_wins_gets_no_warning() -> None:
    attempt = load_task("fencing/race")
    attempt.session.run("node2", "pkill -9 corosync")  # node2 is fenced, and node1 becomes the DC.
    attempt.session.wait(300)
    attempt.session.partition(["node1"], ["node2"])
    assert attempt.session.has_quorum("node1")
    result = attempt.check()
    assert result.done
    assert not result.warnings
