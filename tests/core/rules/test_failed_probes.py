"""Tests of the note that the status shows beside a resource whose probe found no agent."""

from pathlib import Path

import pytest

from tests.support import require_program
from tests.support.scheduler_inputs import cib, history, operation, primitive
from tests.support.scheduler_oracle import run_real, run_simulated

NOTE = "stopped (not installed)"


@pytest.fixture(params=["with operation_key", "with only an id"])
def arguments(request: pytest.FixtureRequest, tmp_path: Path) -> list[str]:
    probe = operation("a", "monitor", rc=5).replace("/>", ' on_node="n1"/>')
    if request.param == "with only an id":
        probe = probe.replace(' operation_key="a_monitor_0"', "")
    document = cib(primitive("a"), histories={"n1": history("a", probe)})
    path = tmp_path / "cib.xml"
    # The real program validates its input.
    required = '<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" '
    path.write_text(document.text().replace("<cib ", required), encoding="utf-8")
    return ["--xml-file", str(path), "--run"]


def test_status_says_why_probe_failed(arguments: list[str]) -> None:
    assert NOTE in run_simulated(["crm_simulate", *arguments]).stdout.lower()


@pytest.mark.differential
def test_real_status_says_why_probe_failed(arguments: list[str]) -> None:
    assert NOTE in run_real(require_program("crm_simulate"), arguments).stdout.lower()
