"""Replay sessions recorded on two or three real nodes (Pacemaker 2.1.5, Corosync 3.1.7) and compare each state.

Each line in `tests/data/real-sessions` contains an input and the settled state of the real cluster: node states,
resource locations and roles, fail counts, and failed actions. DC election is not deterministic on real nodes, so
sessions that depend on it were either repeated until node1 won or omitted.
"""

import json
from pathlib import Path
from typing import Any

import pytest

from hasim.replay.log.inputs import parse_input
from hasim.replay.log.steps import Step, run_step
from hasim.session import Session
from tests.support import ROOT

FILES = sorted((ROOT / "tests" / "data" / "real-sessions").glob("*.session.jsonl"))


def list_failed_actions(step: Step) -> list[str]:
    """Return the failed actions that crm_mon lists on node1, without timestamps."""
    asked = parse_input({"at": "node1", "run": "crm_mon -1rAf"}, step.world.nodes)
    listed = run_step(step.world, asked).result.stdout.partition("Failed Resource Actions:\n")[2]
    return sorted(line[4:].partition(" at ")[0] for line in listed.splitlines() if line)


def read_state(step: Step, wanted: dict[str, Any]) -> dict[str, Any]:
    """Return the simulated state in the format of the recorded state."""
    output = step.to_json()
    roles = {name: places for name, places in output["resources"].items() if places}
    found: dict[str, Any] = {"nodes": output["nodes"], "resources": roles, "failcounts": output["failcounts"]}
    if "running" in wanted:
        found["running"] = {name: output["running"].get(name, []) for name in wanted["running"]}
    return found | ({"failed": list_failed_actions(step)} if "failed" in wanted else {})


def test_recordings_exist() -> None:
    assert len(FILES) > 20


@pytest.mark.exhaustive(sample=5)
@pytest.mark.slow
@pytest.mark.parametrize("file", FILES, ids=lambda path: path.name.partition(".")[0])
def test_session_states_match_real_nodes(file: Path) -> None:
    head, *lines = map(json.loads, file.read_text(encoding="utf-8").splitlines())
    world = Session._from_header(head).world
    for number, line in enumerate(lines, 2):
        expected = line.pop("state", None)
        step = run_step(world, parse_input(line, world.nodes))
        world = step.world
        if expected is not None:
            assert (number, expected) == (number, read_state(step, expected))
