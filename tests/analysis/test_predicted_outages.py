"""What `hasim check` foretells of events that take a cluster down is what became of it on real nodes."""

from __future__ import annotations

import json
from typing import Any

import pytest

from scripts.real_nodes.compare import REMARKS
from tests.analysis.predicted_outages import PLAYS, played
from tests.support import ROOT

RECORDED = {path.name.partition(".")[0]: path for path in sorted((ROOT / "tests" / "data" / "foretold").iterdir())}


def _inputs(lines: list[dict[str, Any]]) -> list[dict[str, Any]]:
    return [{name: value for name, value in line.items() if name not in REMARKS} for line in lines]


def test_all_of_them_were_played() -> None:
    assert set(RECORDED) == set(PLAYS)


@pytest.mark.parametrize("name", RECORDED)
def test_it_ends_as_foretold(name: str) -> None:
    foretold = [json.loads(line) for line in played(*PLAYS[name]).splitlines()]
    recorded = [json.loads(line) for line in RECORDED[name].read_text(encoding="utf-8").splitlines()]
    assert _inputs(recorded) == _inputs(foretold)
    assert foretold[-1]["state"]["running"].items() <= recorded[-1]["state"]["running"].items()
