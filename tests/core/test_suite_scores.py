"""Tests that scores match every supported case of Pacemaker's regression suite."""

import json
from pathlib import Path

import pytest

from hasim.core.cib import Cib
from hasim.core.cib.dates import parse_date
from hasim.core.scheduler.placement.assign_all import assign_all, prepare
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import sum_causes
from tests.support import list_recordings, require_shared
from tests.support.scheduler_inputs import NOW

CASES = list_recordings("pacemaker-cts/xml", "*.xml")


def assign_case(case: Path) -> WorkingSet:
    """Return the working set of a case after all resources are assigned."""
    cib = Cib.parse(case.read_bytes())
    arguments = json.loads(require_shared("pacemaker-cts", "args.json").read_text(encoding="utf-8")).get(case.stem, [])
    moment = parse_date(arguments[1]) if arguments else None
    now = int(moment.timestamp()) if moment else int(cib.root.get("execution-date") or NOW)
    cluster = unpack_cluster(cib, now, explain=True)
    prepare(cluster)
    assign_all(cluster)
    return cluster


@pytest.mark.conformance
def test_regression_suite_is_available() -> None:
    assert require_shared("pacemaker-cts", "xml").is_dir()


@pytest.mark.conformance
@pytest.mark.exhaustive(sample=48)
@pytest.mark.parametrize("case", CASES, ids=lambda case: case.stem)
def test_scores_match_suite_and_equal_sum_of_causes(case: Path) -> None:
    cluster = assign_case(case)
    recorded = require_shared("pacemaker-cts", "scores", f"{case.stem}.scores").read_text(encoding="utf-8").splitlines()
    expected = sorted(" ".join(line.split()) for line in recorded if line.strip())
    assert sorted(record.text() for record in cluster.records) == expected
    assert [sum_causes(record.causes) for record in cluster.records] == [record.score for record in cluster.records]
