"""Tests for the order of findings."""

import pytest

from hasim.analysis.outage_search import OutageSearch, rank_findings
from hasim.importers import parse_config
from hasim.session import Session
from tests.analysis.configurations import SHARED_DISK_CONFIG

pytestmark = pytest.mark.slow

ALONE = """\
node 1: a
node 2: b
node 3: c
primitive app Dummy op monitor interval=10s
location only app -inf: b
location never app -inf: c
property stonith-enabled=false
"""


def summarize_ranking(text: str, max_depth: int) -> list[tuple[str, int]]:
    """Return the event kinds and the number of similar traces for each finding."""
    search = OutageSearch(Session._from_header(parse_config(text).build_header()))
    for _ in search.run(lambda: search.trace_search.injection_count < 60, max_depth):
        pass
    return [
        ("+".join(event.kind for event in finding.trace.events), len(finding.similar))
        for finding in rank_findings(search.list_findings())
    ]


def test_data_corruption_ranks_first() -> None:
    search = OutageSearch(Session._from_header(parse_config(SHARED_DISK_CONFIG).build_header()))
    for _ in search.run(lambda: search.trace_search.injection_count < 60, 2):
        pass
    corrupts_data = [
        any(outcome.conflict == "data" for outcome in finding.trace.outcomes)
        for finding in rank_findings(search.list_findings())
    ]
    assert corrupts_data[0]
    assert corrupts_data == sorted(corrupts_data, reverse=True)


def test_single_faults_are_merged_and_precede_sequences() -> None:
    ranking = summarize_ranking(ALONE, 2)
    kinds = [kind for kind, _ in ranking]
    assert len(set(kinds)) >= 2
    assert len([kind for kind in kinds if "+" not in kind]) == len({kind for kind in kinds if "+" not in kind})
    assert kinds == sorted(kinds, key=lambda kind: kind.count("+"))
