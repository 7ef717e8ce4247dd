"""Tests for the grouping of findings and table rows in large clusters."""

import json
from itertools import combinations
from xml.etree import ElementTree

import pytest

from hasim.analysis.failover_table import FailoverRow
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.faults import Disturbance
from hasim.analysis.formatters.fault_matrix import MAX_COLUMNS, MAX_ROWS, format_fault_matrix
from hasim.analysis.formatters.outages_json_junit import format_json, format_junit
from hasim.analysis.formatters.outages_text import format_text
from hasim.analysis.outage_report import MAX_UNGROUPED_FINDINGS, build_report
from hasim.analysis.outage_search import OutageSearch
from hasim.importers import parse_config
from hasim.session import Session

NODES = "abcdefg"
"""Enough nodes that the number of node pairs exceeds the limit for ungrouped findings."""
UNFENCED = "\n".join(
    [
        *(f"node {number}: {name}" for number, name in enumerate(NODES, 1)),
        *(f"primitive on-{name} Dummy op monitor interval=10s" for name in NODES[:2]),
        *(f"location likes-{name} on-{name} 100: {name}" for name in NODES[:2]),
        "property stonith-enabled=false no-quorum-policy=ignore",
    ]
)


@pytest.mark.exhaustive
@pytest.mark.slow
def test_similar_faults_share_diagnosis_but_not_baseline_key() -> None:
    search = OutageSearch(Session._from_header(parse_config(UNFENCED).build_header()))
    assert list(search.run(lambda: False, 1))
    report = build_report(search, "en", lambda: True, lambda words: None)
    pairs = {f"cut:{node}:{peer}" for node, peer in combinations(NODES, 2)}
    cuts = [item for item in report.findings if item.finding.trace.events[0].kind == "cut"]
    assert len(cuts) > MAX_UNGROUPED_FINDINGS
    explained = [item for item in cuts if item.cause]
    assert [item.grouped_under for item in explained] == [""] * len(explained)
    assert {item.grouped_under for item in report.findings} - {""} <= {
        item.finding.key for item in report.findings if not item.grouped_under
    }
    assert len(explained) < len(cuts) / 2
    output = format_text(report, "en")
    assert f"(and {len(report.findings) - 1} similar cases)" in " ".join(output.split())
    assert output.count("Cause:") == 1
    assert len(output.splitlines()) <= 40
    assert format_text(report, "en", verbose=True).count("Same cause:") == len(report.findings) - 1
    data = json.loads(format_json(report, "en"))
    assert {key.partition(" ")[0] for key in data["accepted"]} >= pairs
    failures = list(ElementTree.fromstring(format_junit(report, "en")).iter("failure"))
    assert all(item.text for item in failures)


def build_row(event: Disturbance, verdict: ServiceVerdict, seconds: float = 0, service: str = "app") -> FailoverRow:
    return FailoverRow(event, (ServiceOutcome(service, verdict, ("a",), seconds),))


def test_truncated_table_lists_outages_and_counts_omitted_faults() -> None:
    moves = [build_row(Disturbance("cut", *pair), ServiceVerdict.MOVES, 3) for pair in combinations(NODES, 2)]
    harmless = [build_row(Disturbance("reboot", name), ServiceVerdict.STAYS) for name in NODES]
    down = [build_row(Disturbance("unplug", name), ServiceVerdict.DOWN) for name in NODES]
    rows = [*moves, *harmless, *down]
    _, *table, more, quiet = format_fault_matrix(rows, ["app"], "en", verbose=False)
    assert len(table) == MAX_ROWS
    assert sum(line.endswith("STAYS DOWN") for line in table) == len(down)
    assert more.startswith(f"{len(moves) + len(down) - MAX_ROWS} more faults")
    assert quiet.startswith(f"{len(harmless)} of {len(rows)} ")
    verbose = "\n".join(format_fault_matrix(rows, ["app"], "en", verbose=True))
    assert all(row.event.describe("en") in verbose for row in rows)


def test_truncated_table_keeps_most_affected_services() -> None:
    rows = [build_row(Disturbance("reboot", name), ServiceVerdict.MOVES, 3, name) for name in NODES[:-1]]
    rows.append(build_row(Disturbance("reboot", "g"), ServiceVerdict.DOWN, service="g"))
    lines = format_fault_matrix(rows, NODES, "en", verbose=False)
    assert lines[0].split() == ["Fault", "a", "b", "g"]
    assert f"{len(NODES) - MAX_COLUMNS} more services" in lines[-2]


def test_merged_rows_show_downtime_range() -> None:
    rows = [
        build_row(Disturbance("fails", "a", name), ServiceVerdict.RECOVERS, seconds)
        for name, seconds in (("x", 33), ("y", 2), ("z", 9))
    ]
    assert format_fault_matrix(rows, ["app"], "en", verbose=False)[1] == "x, y, or z fails on a  down 2-33 s"
