"""Tests for reading an incident from scheduler input files."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

import pytest

from hasim.importers.pe_inputs import RecordedIncident, is_pe_input, read_incident
from hasim.session import Session
from hasim.views.animation.incident import animate_incident
from tests.support.pe_inputs import export_pe_inputs

ROW = re.compile(r"\s*(\* )?(Start|Stop|Move|Migrate|Recover|Restart|Reload|Promote|Re-promote|Demote|Fence)\b.*\(")


@pytest.fixture(scope="module")
def failover() -> RecordedIncident:
    """The web server dies three times on node1, as its DC has recorded it."""
    session = Session("tutorial")
    for _ in range(3):
        session.run("node1", "pkill -9 httpd")
        session.settle()
    return read_incident(reversed(export_pe_inputs(session)))


@pytest.mark.conformance
@pytest.mark.unpublished
def test_transitions_match_recordings(shared: Callable[..., Path]) -> None:
    root = shared("real-cluster")
    paths = [path for path in sorted(root.rglob("*")) if is_pe_input(path.name)]
    incident = read_incident((str(path), path.read_bytes) for path in paths)
    assert () == incident.skipped
    assert len({path.read_bytes() for path in paths}) == len(incident.transitions) > 50
    for transition in incident.transitions:
        recorded = Path(transition.file).with_suffix(".simulate.txt").read_text(encoding="utf-8").splitlines()
        assert tuple(" ".join(line.split()) for line in recorded if ROW.match(line)) == transition.forecast.actions


def test_transitions_are_sorted_and_deduplicated(failover: RecordedIncident) -> None:
    times = [transition.now for transition in failover.transitions]
    assert times == sorted(times)
    first = failover.transitions[0]
    again = read_incident(
        [("a/pe-input-1.xml", first.cib.text().encode), ("b/pe-input-1.xml", first.cib.text().encode)]
    )
    assert 1 == len(again.transitions)


def test_unusable_files_are_skipped_with_reason() -> None:
    def gone() -> bytes:
        raise FileNotFoundError(2, "No such file or directory")

    incident = read_incident([("pe-input-1.bz2", lambda: b"hello"), ("pe-input-2.bz2", gone)])
    assert () == incident.transitions
    (_, first), second = incident.skipped
    assert "CIB" in first
    assert ("pe-input-2.bz2", "No such file or directory") == second


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_animation_explains_failover(failover: RecordedIncident, lang: str) -> None:
    output = list(animate_incident(failover, lang))
    assert len(failover.transitions) == len(output)
    moved = [item for item in output if any("Move" in action for action in item.transition.forecast.actions)]
    assert 1 == len(moved)
    before, after = moved[0].frames
    where = [
        {instance.resource.id: instance.node.name for instance in frame.view.instances} for frame in (before, after)
    ]
    assert ("node1", "node2") == (where[0]["vip"], where[1]["vip"])
    assert {"httpd", "3"} <= set(re.findall(r"[a-z]+|\d", before.text))
    assert "migration-threshold 3" in after.text


def test_animation_reports_config_changes() -> None:
    session = Session("tutorial")
    for line in ("pkill -9 httpd", "crm node standby node1"):
        session.run("node1", line)
        session.settle()
    output = [
        frame.text for item in animate_incident(read_incident(export_pe_inputs(session)), "en") for frame in item.frames
    ]
    assert "node1 was put in standby mode." in output
