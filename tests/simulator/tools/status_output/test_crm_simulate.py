"""Tests for the options, output formats, files, and exit statuses of ``crm_simulate``."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from hasim.core.cib import Cib
from hasim.simulator.tools.common.options import UsageError, parse_args
from hasim.simulator.tools.pacemaker.crm_simulate.options import TOOL, SimulateOptions
from tests.support import ROOT, list_recordings
from tests.support.scheduler_oracle import run_simulated

CORPUS = ROOT / "tests" / "corpus"
CASE = str(CORPUS / "failed-monitor-recovers.xml")
DATE = "Using the original execution date of: 2023-11-14 22:13:20Z"

STATUS = """\
Current cluster status:
  * Node List:
    * Online: [ n1 n2 ]

  * Full List of Resources:
    * a\t(ocf:pacemaker:Dummy):\t FAILED n1
"""

REPORT = f"""\
{DATE}
{STATUS}
Transition Summary:
  * Recover    a       (    n1 )

Executing Cluster Transition:
  * Resource action: a               stop on n1
  * Resource action: a               start on n1
  * Resource action: a               monitor=10000 on n1
{DATE}

Revised Cluster Status:
  * Node List:
    * Online: [ n1 n2 ]

  * Full List of Resources:
    * a\t(ocf:pacemaker:Dummy):\t Started n1
"""


def _options(arguments: list[str]) -> SimulateOptions:
    return SimulateOptions.from_parsed(parse_args(TOOL.options, arguments))


def simulate(*arguments: str) -> str:
    """Run the simulated crm_simulate, assert that it succeeds, and return its output."""
    run = run_simulated(["crm_simulate", *arguments])
    assert run.exit == 0, run.stderr
    return run.stdout


def test_simulate_prints_full_report() -> None:
    assert simulate("-x", CASE, "-S") == REPORT


def test_default_output_is_status_only() -> None:
    assert simulate("-x", CASE) == f"{DATE}\n{STATUS}"


def test_quiet_mode_prints_plain_score_lines() -> None:
    lines = simulate("-x", CASE, "-sSQ").splitlines()
    assert lines == [
        "",
        "pcmk__primitive_assign: a allocation score on n1: 0",
        "pcmk__primitive_assign: a allocation score on n2: 0",
    ]


def test_set_datetime_overrides_execution_date() -> None:
    assert simulate("-x", CASE, "-t", "2005-020").splitlines()[0] == "Setting effective cluster time: 2005-020"


def test_injected_start_failure_moves_resource(tmp_path: Path) -> None:
    report = simulate("-x", CASE, "-S", "-F", "a_start_0@n1=1", "-O", str(tmp_path / "out.xml"))
    assert "  * Resource action: a               start on n1\nPretending action 3 failed with rc=1\n" in report
    assert "  * Injecting attribute fail-count-a#start_0=INFINITY into /node_state '1'\n" in report
    again = simulate("-x", str(tmp_path / "out.xml"), "-R")
    assert "  * Recover    a       ( n1 -> n2 )\n" in again


def test_in_place_updates_input_file(tmp_path: Path) -> None:
    copy = tmp_path / "cib.xml"
    copy.write_text(Path(CASE).read_text(encoding="utf-8"), encoding="utf-8")
    simulate("-X", "-x", str(copy))
    entries = [entry for entry in Cib.parse(copy.read_text(encoding="utf-8")).status.walk() if entry.id == "a_last_0"]
    assert [entry.get("operation") for entry in entries] == ["start"]


def test_graph_and_dot_files_are_saved(tmp_path: Path) -> None:
    simulate("-x", CASE, "-R", "-G", str(tmp_path / "g.xml"), "-D", str(tmp_path / "g.dot"))
    assert (tmp_path / "g.dot").read_text(encoding="utf-8") == (
        ' digraph "g" {\n'
        '"a_start_0 n1" [ style=bold color="green" fontcolor="black"]\n'
        '"a_stop_0 n1" [ style=bold color="green" fontcolor="black"]\n'
        '"a_monitor_10000 n1" [ style=bold color="green" fontcolor="black"]\n'
        '"a_stop_0 n1" -> "a_start_0 n1" [ style = bold]\n'
        '"a_start_0 n1" -> "a_monitor_10000 n1" [ style = bold]\n'
        "}\n"
    )
    assert (
        (tmp_path / "g.xml")
        .read_text(encoding="utf-8")
        .startswith('<transition_graph cluster-delay="60s" fencing-timeout="60s"')
    )


@pytest.mark.parametrize(
    ("arguments", "message", "exit"),
    [
        (["--foo"], "crm_simulate: Unknown option --foo\n", 64),
        (["-z"], "crm_simulate: Unknown option -z\n", 64),
        (["-x"], "crm_simulate: Missing argument for -x\n", 64),
        (["-x", "/nonexistent.xml"], "crm_simulate: Could not read input: /nonexistent.xml\n", 66),
        (["-x", CASE, "-d", "nope"], "crm_simulate: Unknown node: nope\n", 105),
    ],
)
def test_errors_are_reported(arguments: list[str], message: str, exit: int) -> None:
    run = run_simulated(["crm_simulate", *arguments])
    assert (run.stderr, run.exit) == (message, exit)


def test_combined_short_and_long_options_are_parsed() -> None:
    options = _options(["-SQx", "file", "--node-up=n3", "--node-up", "n4", "-Fa_b_0@n=1"])
    assert options.flags == {"simulate", "quiet"}
    assert options.values == {"xml-file": ["file"], "node-up": ["n3", "n4"], "op-fail": ["a_b_0@n=1"]}
    with pytest.raises(UsageError):
        _options(["-x"])


@pytest.mark.slow
def test_output_is_independent_of_hash_seed() -> None:
    outputs = set()
    for seed in ("1", "2"):
        code = "import sys; from hasim.cli import main; sys.exit(main(sys.argv[1:]))"
        command = [sys.executable, "-c", code, "crm_simulate", "-Ss", "-x", str(CORPUS / "clone-notifies.xml")]
        done = subprocess.run(
            command, capture_output=True, text=True, check=True, env={**os.environ, "PYTHONHASHSEED": seed}, cwd=ROOT
        )
        outputs.add(done.stdout)
    assert len(outputs) == 1


@pytest.mark.conformance
@pytest.mark.unpublished
@pytest.mark.parametrize("case", list_recordings("real-cluster", "*/pe/*.xml"), ids=lambda case: case.stem)
def test_actions_match_real_cluster_recordings(case: Path) -> None:
    recorded = case.with_name(case.stem + ".simulate.txt").read_text(encoding="utf-8").splitlines()
    words = ("Resource action:", "Pseudo action:", "Cluster action:", "Fencing ")
    expected = [" ".join(line.split()) for line in recorded if line.strip().startswith(words)]
    lines = (line.strip().removeprefix("* ") for line in simulate("-x", str(case), "-S").splitlines())
    assert [" ".join(line.split()) for line in lines if line.startswith(words)] == expected
