"""Tests for the order of findings."""

import pytest

from hasim.analysis.outage_search import OutageSearch, compute_severity_key
from hasim.importers import parse_config
from hasim.session import Session
from tests.analysis.configurations import SHARED_DISK_CONFIG

pytestmark = pytest.mark.slow


def test_data_corruption_ranks_first() -> None:
    search = OutageSearch(Session._from_header(parse_config(SHARED_DISK_CONFIG).build_header()))
    for _ in search.run(lambda: search.trace_search.injection_count < 60, 2):
        pass
    corrupts_data = [
        any(outcome.conflict == "data" for outcome in finding.trace.outcomes)
        for finding in sorted(search.list_findings(), key=compute_severity_key)
    ]
    assert corrupts_data[0]
    assert corrupts_data == sorted(corrupts_data, reverse=True)
