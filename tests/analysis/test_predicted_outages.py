"""Compare predicted outages with recordings from real nodes."""

import json
from typing import Any

import pytest

from scripts.real_nodes.compare import RESULT_KEYS
from tests.analysis.predicted_outages import OUTAGE_SCENARIOS, build_session_file
from tests.support import ROOT

RECORDED = {
    path.name.partition(".")[0]: path for path in sorted((ROOT / "tests" / "data" / "predicted-outages").iterdir())
}


def _strip_metadata(lines: list[dict[str, Any]]) -> list[dict[str, Any]]:
    return [{name: value for name, value in line.items() if name not in RESULT_KEYS} for line in lines]


def test_every_scenario_is_recorded() -> None:
    assert set(RECORDED) == set(OUTAGE_SCENARIOS)


@pytest.mark.parametrize("name", RECORDED)
def test_prediction_matches_recording(name: str) -> None:
    # The recordings kill only Apache's parent. The agent then stops the workers, so the placement is the same.
    text = build_session_file(*OUTAGE_SCENARIOS[name])
    text = text.replace("pkill -9 -x httpd", "kill -9 $(cat /var/run/httpd/httpd.pid)")
    predicted = [json.loads(line) for line in text.splitlines()]
    recorded = [json.loads(line) for line in RECORDED[name].read_text(encoding="utf-8").splitlines()]
    assert _strip_metadata(recorded) == _strip_metadata(predicted)
    assert predicted[-1]["state"]["running"].items() <= recorded[-1]["state"]["running"].items()
