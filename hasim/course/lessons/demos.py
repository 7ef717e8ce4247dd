"""Convert the ``{demo}`` table of a lesson to a cluster and a lecture script, and verify it."""

import re
from collections.abc import Mapping, Sequence
from itertools import groupby
from typing import Any

from hasim.course.errors import ExerciseError, KeyPath, TableError
from hasim.course.exercise import ExerciseSetup
from hasim.course.goals.conditions import ConditionChecker
from hasim.course.lessons.setup_errors import create_session, quote_input
from hasim.course.solutions import parse_script
from hasim.course.variants import resolve_tools
from hasim.replay.sandbox import resolve_inputs
from hasim.session import Session, SessionError
from hasim.views.timeline_series import build_states

Row = dict[str, Any]

SCENE_MINUTES = 1
QUESTION_MINUTES = 1
"""The additional time that a class needs to vote on a hidden result."""


def estimate_minutes(table: Mapping[str, Any]) -> int:
    """Estimate how long it takes to present a demo.

    >>> estimate_minutes({"scenes": [{"note": "A cluster."}, {"note": "What now?", "hide": True}]})
    3
    """
    return sum(SCENE_MINUTES + (QUESTION_MINUTES if scene.get("hide") else 0) for scene in table["scenes"])


def build_demo(table: Mapping[str, Any], lang: str, tools: str) -> tuple[Session, list[Row]]:
    """Return a demo's initial cluster and its script, in which a row with a ``note`` starts a scene."""
    table = resolve_tools(table, tools)
    session = ExerciseSetup.from_table(table["setup"]).create_session(lang)
    rows = _list_inputs(table, session.nodes)
    for scene in table["scenes"]:
        first, *others = _list_inputs(scene, session.nodes) or [{}]
        rows += [first | {"note": scene["note"], "hide": scene.get("hide", False)}, *others]
    return session, resolve_inputs(session.world, rows, tools)


def _list_inputs(scene: Mapping[str, Any], nodes: Sequence[str]) -> list[Row]:
    """Return the inputs of a scene, after which the cluster settles unless the scene says otherwise."""
    rows = list(parse_script(scene.get("inputs", []), nodes))
    if rows[-1:] == [{"settle": True}]:  # Whether it is there depends on how the inputs are written.
        rows = rows[:-1]
    if scene.get("settle", "inputs" in scene):
        rows += [{"settle": True}]
    return rows


def verify_demo(table: Mapping[str, Any], tools: Sequence[str]) -> None:
    """Play a demo with each tool, and raise TableError if an input is invalid or has an unexpected result."""
    versions = [resolve_tools(table, name) for name in tools]
    for version, _ in groupby(versions):  # Most demos are the same with both tools.
        session = create_session(ExerciseSetup.from_table(version["setup"]), ("setup",))
        _verify_scene(version, session, ())  # The demo's own inputs precede its first scene.
        for index, scene in enumerate(version["scenes"]):
            _verify_scene(scene, session, ("scenes", index))


def _verify_scene(scene: Mapping[str, Any], session: Session, path: KeyPath) -> None:
    """Play the scene at `path` of a demo on a session, and raise TableError if it goes wrong."""
    for row in _list_inputs(scene, session.nodes):
        try:
            _verify_input(row, session)
        except (ExerciseError, SessionError) as error:
            raise TableError((*path, "inputs"), str(error), quote_input(row)) from None

    checks = ("running", _verify_placement), ("states", _verify_states), ("expect", _verify_condition)
    try:
        for key, verify in checks:
            if key in scene:
                verify(scene[key], session)
    except (ExerciseError, SessionError) as error:
        raise TableError(path, str(error)) from None


def _verify_placement(running: Mapping[str, Any], session: Session) -> None:
    for resource, expected in running.items():
        nodes = session.running().get(resource, [])
        if nodes != expected:
            raise ExerciseError(f"{resource} runs on {nodes}, not on {expected}")


def _verify_states(states: Mapping[str, Any], session: Session) -> None:
    """Raise ExerciseError unless the timeline shows each node in its state, or online if it has none."""
    timeline = session.replay.timeline()
    drawn = {node: build_states(timeline, node).current for node in timeline.nodes}
    if drawn != {**dict.fromkeys(drawn, "online"), **states}:
        raise ExerciseError(f"`states` is not met: the nodes are {drawn}")


def _verify_condition(condition: Mapping[str, Any], session: Session) -> None:
    finding = ConditionChecker(session, "en").evaluate(condition)
    if not finding.met:
        raise ExerciseError(f"`expect` is not met: {finding.text}")


def _verify_input(row: Row, session: Session) -> None:
    """Apply an input, and raise ExerciseError unless it fails and prints as the row says."""
    result = session.apply(row).result
    if bool(result.exit) != row.get("fails", False):
        first_line, _, _ = (result.stderr or result.stdout).strip().partition("\n")
        output = first_line or "no output"
        raise ExerciseError(f"{row.get('run')!r} exits with {result.exit} ({output}); if that is intended, set `fails`")
    if not re.search(row.get("prints", ""), result.stdout + result.stderr):
        raise ExerciseError(f"{row.get('run')!r} does not print {row['prints']!r}")
