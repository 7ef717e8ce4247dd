"""What is told of so many faults that nobody would read them all."""

from __future__ import annotations

import json
from itertools import combinations
from xml.etree import ElementTree

from hasim.analysis.failover_table import MOST_LINES, Row, lines, shortened
from hasim.analysis.fault_injection import Outcome, Verdict
from hasim.analysis.faults import Event
from hasim.analysis.formatters.outages_json_junit import as_json, as_junit
from hasim.analysis.formatters.outages_text import MOST_ALIKE, text
from hasim.analysis.outage_report import MOST_SINGLE, result_of
from hasim.analysis.outage_search import Check
from hasim.importers import take
from hasim.pacemaker.services import Kind

NODES = "abcdefg"
"""So many that there are more pairs of them than findings that are told one by one."""
UNFENCED = "\n".join(
    [
        *(f"node {number}: {name}" for number, name in enumerate(NODES, 1)),
        *(f"primitive on-{name} Dummy op monitor interval=10s" for name in NODES[:2]),
        *(f"location likes-{name} on-{name} 100: {name}" for name in NODES[:2]),
        "property stonith-enabled=false no-quorum-policy=ignore",
    ]
)


def test_faults_that_are_alike_are_explained_once_and_each_has_to_be_accepted() -> None:
    check = Check(take(UNFENCED).session())
    assert list(check.run(lambda: False, 1))
    found = result_of(check, "en", lambda: True, lambda words: None)
    pairs = {f"cut:{one}:{other}" for one, other in combinations(NODES, 2)}
    cuts = [each for each in found.told if each.finding.way.events[0].kind == "cut"]
    assert len(cuts) > MOST_SINGLE
    explained = [each for each in cuts if each.why]
    assert [each.like for each in explained] == [""] * len(explained)
    assert {each.like for each in found.told} - {""} <= {each.finding.key for each in found.told if not each.like}
    assert len(explained) < len(cuts) / 2
    told = text(found, "en")
    others = [each for each in cuts if each.like]
    assert f"(and {len(others) - MOST_ALIKE} more like this)" in told
    assert "findings are in the output of" not in told
    known = json.loads(as_json(found, "en"))
    assert {key.partition(" ")[0] for key in known["accepted"]} >= pairs
    failures = list(ElementTree.fromstring(as_junit(found, "en", None)).iter("failure"))
    assert all(each.text for each in failures)


def test_a_long_table_is_shortened_and_leaves_out_no_fault() -> None:
    def row(event: Event, verdict: Verdict, waited: float = 0, kind: Kind | None = None) -> Row:
        return Row(event, (Outcome(f"on-{event.node}", verdict, ("a",), waited, kind),))

    cuts = [row(Event("cut", *pair), Verdict.TWICE, kind=Kind.ADDRESS) for pair in combinations(NODES, 2)]
    boots = [row(Event("reboot", name), Verdict.BACK, waited) for waited, name in enumerate(NODES, 1)]
    losses = [row(Event("power-off", name), Verdict.MOVES, 3) for name in NODES]
    down = [row(Event("unplug", name), Verdict.DOWN) for name in NODES]
    table = lines([*cuts, *boots, *losses, *down])
    told = shortened(table)
    assert sum(len(line.rows) + line.like for line in told) == len(table)
    assert [line.rows[0].event.key for line in told[:2]] == ["cut:a:b", "reboot:g"]
    assert [line.rows[0] for line in told[2:]] == [*losses, *down]
    assert shortened(table[:MOST_LINES]) == table[:MOST_LINES]
