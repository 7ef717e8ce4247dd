"""Replay recordings from real nodes in the simulation and report the differences."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from hasim.pacemaker import World
from hasim.session import Session
from hasim.session.inputs import parse_input
from hasim.session.steps import run_step
from scripts.real_nodes.cluster_state import read_cluster_state

REPLIES = re.compile(r"^(\.\.\. got reply.*|Waiting for \d+ repl.*)\n", re.MULTILINE)
"""The number of replies that a cleanup is still waiting for, which is nondeterministic."""
REMARKS = ("state", "answer", "time")


def read_state(world: World) -> dict[str, Any]:
    """Read the state of a simulated world without advancing its time."""

    def ask(at: str, line: str) -> str:
        return run_step(world, parse_input({"at": at, "run": line}, world.nodes)).result.stdout

    return read_cluster_state(ask, world.nodes)


def find_differences(recording: Path) -> Iterator[tuple[int, str, Any, Any]]:
    """Return the differences as (line, field, real value, simulated value)."""
    head, *lines = (json.loads(line) for line in recording.read_text().splitlines() if line)
    world = Session.from_header(head).world
    for number, line in enumerate(lines, 2):
        given = {name: value for name, value in line.items() if name not in REMARKS}
        step = run_step(world, parse_input(given, world.nodes))
        world = step.world
        if "answer" in line:
            actual = {"stdout": step.result.stdout, "exit": step.result.exit}
            for name, value in actual.items():
                if _told(line["answer"][name]) != _told(value):
                    yield number, name, line["answer"][name], value
        if "state" in line:
            late = line.get("time", 0) - world.time / 1000
            if late > 0:  # what expires has expired on both
                world = run_step(world, parse_input({"wait": late}, world.nodes)).world
            ours = read_state(world)
            for name in sorted({*ours, *line["state"]}):
                if ours.get(name) != line["state"].get(name):
                    yield number, name, line["state"].get(name), ours.get(name)


def _told(answer: Any) -> Any:
    return REPLIES.sub("", answer) if isinstance(answer, str) else answer


def find_last_line(recording: Path) -> int:
    """Return the number of the line with the final state."""
    return len(recording.read_text().splitlines())
