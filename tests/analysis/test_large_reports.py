"""Tests for the grouping of findings and table rows in large clusters."""

from __future__ import annotations

import json
from itertools import combinations
from xml.etree import ElementTree

from hasim.analysis.failover_table import MAX_GROUPS, FailoverRow, condense_groups, group_rows
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.faults import Disturbance
from hasim.analysis.formatters.outages_json_junit import format_json, format_junit
from hasim.analysis.formatters.outages_text import MAX_GROUPED_FINDINGS, format_text
from hasim.analysis.outage_report import MAX_UNGROUPED_FINDINGS, build_report
from hasim.analysis.outage_search import OutageSearch
from hasim.importers import parse_config
from hasim.pacemaker.service_availability import ServicePartKind

NODES = "abcdefg"
"""Enough nodes for their pairs to exceed the limit on ungrouped findings."""
UNFENCED = "\n".join(
    [
        *(f"node {number}: {name}" for number, name in enumerate(NODES, 1)),
        *(f"primitive on-{name} Dummy op monitor interval=10s" for name in NODES[:2]),
        *(f"location likes-{name} on-{name} 100: {name}" for name in NODES[:2]),
        "property stonith-enabled=false no-quorum-policy=ignore",
    ]
)


def test_similar_faults_share_diagnosis_but_not_baseline_key() -> None:
    search = OutageSearch(parse_config(UNFENCED).create_session())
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
    others = [item for item in cuts if item.grouped_under]
    assert f"(and {len(others) - MAX_GROUPED_FINDINGS} more like this)" in output
    assert "findings are in the output of" not in output
    data = json.loads(format_json(report, "en"))
    assert {key.partition(" ")[0] for key in data["accepted"]} >= pairs
    failures = list(ElementTree.fromstring(format_junit(report, "en", None)).iter("failure"))
    assert all(item.text for item in failures)


def test_condensed_table_accounts_for_all_faults() -> None:
    def row(
        event: Disturbance, verdict: ServiceVerdict, waited: float = 0, kind: ServicePartKind | None = None
    ) -> FailoverRow:
        return FailoverRow(event, (ServiceOutcome(f"on-{event.node}", verdict, ("a",), waited, kind),))

    cuts = [
        row(Disturbance("cut", *pair), ServiceVerdict.MULTIPLE_ACTIVE, kind=ServicePartKind.ADDRESS)
        for pair in combinations(NODES, 2)
    ]
    boots = [row(Disturbance("reboot", name), ServiceVerdict.RECOVERS, waited) for waited, name in enumerate(NODES, 1)]
    losses = [row(Disturbance("power-off", name), ServiceVerdict.MOVES, 3) for name in NODES]
    down = [row(Disturbance("unplug", name), ServiceVerdict.DOWN) for name in NODES]
    table = group_rows([*cuts, *boots, *losses, *down])
    output = condense_groups(table)
    assert sum(len(line.rows) + line.similar_count for line in output) == len(table)
    assert [line.rows[0].event.key for line in output[:2]] == ["cut:a:b", "reboot:g"]
    assert [line.rows[0] for line in output[2:]] == [*losses, *down]
    assert condense_groups(table[:MAX_GROUPS]) == table[:MAX_GROUPS]
