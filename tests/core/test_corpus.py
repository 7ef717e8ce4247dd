"""Tests on small CIBs, each covering one rule, with recorded output of the real ``crm_simulate -S`` (2.1.5)."""

from pathlib import Path

import pytest

from hasim.core.cib import Cib
from hasim.core.scheduler import schedule
from tests.support import ROOT, require_program
from tests.support.scheduler_inputs import NOW
from tests.support.scheduler_oracle import parse, run_real, run_simulated

CORPUS = sorted((ROOT / "tests" / "corpus").glob("*.xml"))


@pytest.mark.parametrize("case", CORPUS, ids=lambda case: case.stem)
def test_decision_matches_recording(case: Path) -> None:
    recorded = parse(case.with_suffix(".txt").read_text(encoding="utf-8"), "")
    run = run_simulated(["crm_simulate", "-S", "-x", str(case)])
    assert run.exit == 0, run.stderr
    assert parse(run.stdout, "").differences(recorded) == {}


@pytest.mark.exhaustive(sample=12)
@pytest.mark.differential
@pytest.mark.parametrize("case", CORPUS, ids=lambda case: case.stem)
def test_recording_matches_real_crm_simulate(case: Path) -> None:
    run = run_real(require_program("crm_simulate"), ["-S", "-x", str(case)])
    assert parse(run.stdout, "").differences(parse(case.with_suffix(".txt").read_text(encoding="utf-8"), "")) == {}


def test_corpus_is_not_empty() -> None:
    assert len(CORPUS) > 40


def test_settled_cluster_has_empty_transition() -> None:
    cib = Cib.parse((ROOT / "tests" / "corpus" / "settled.xml").read_text(encoding="utf-8"))
    decision = schedule(cib, NOW)
    assert decision.graph.synapses == ()
    assert decision.summary.resources == ()
