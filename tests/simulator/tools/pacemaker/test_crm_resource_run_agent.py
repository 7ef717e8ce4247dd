"""Tests for running agents directly with crm_resource --validate and --force-*."""

import shlex
import subprocess
from pathlib import Path

import pytest

from hasim import Session
from tests.simulator.tools.runner import ENVIRONMENT
from tests.support import require_program

CIB = """\
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
  <configuration><crm_config/><nodes/><resources>
    <primitive id="one" class="ocf" provider="pacemaker" type="Dummy"><instance_attributes id="one-ia">
      <nvpair id="one-state" name="state" value="{folder}/one"/></instance_attributes></primitive>
    <clone id="many"><primitive id="each" class="ocf" provider="pacemaker" type="Dummy"><instance_attributes id="e-ia">
      <nvpair id="each-state" name="state" value="{folder}/each"/></instance_attributes></primitive></clone>
    <primitive id="unit" class="systemd" type="chronyd"/>
  </resources><constraints/></configuration><status/></cib>
"""
LINES = (
    *("--force-check -r one", "--validate -r one", "--validate=5 -r one", "--validate -r one op_sleep=x", "--validate"),
    *("--force-start -r one", "--force-check -r one", "--force-start -r one", "--force-stop -r one"),
    *("--force-check -r one b=2 fake=1", "--force-check -r each"),
    *(
        "--force-start -r many",
        "--force-check -r many",
        "--force-stop -r many",
        "--force-check -r unit",
    ),
    *("--force-check -r one op_sleep=3 -T 1", "--validate --class ocf --provider pacemaker --agent Dummy"),
    *("--validate --class ocf --provider pacemaker --agent Dummy a=b", "--validate --class ocf --agent Dummy"),
    *("--validate --class ocf --provider pacemaker --agent Dummy --option op_sleep=x",),
    *("--validate --class ocf --provider pacemaker --agent nosuch", "--force-check --class ocf"),
)


@pytest.mark.differential
def test_agent_output_matches_real_tool(tmp_path: Path) -> None:
    """The real Dummy agent keeps its state file in the temporary directory."""
    text = CIB.format(folder=tmp_path)
    (tmp_path / "cib.xml").write_text(text, encoding="utf-8")
    session = Session("two-servers", dialect="2.1", cib=text)  # The cluster starts nothing without a fence device.
    session.run("node1", f"mkdir -p {tmp_path}")
    for line in LINES:
        done = subprocess.run(
            ["crm_resource", *shlex.split(line)],
            executable=require_program("crm_resource"),
            env={**ENVIRONMENT, "CIB_file": str(tmp_path / "cib.xml"), "PATH": "/usr/sbin:/usr/bin:/sbin:/bin"},
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
        ours = session.run("node1", f"crm_resource {line}")
        assert (line, ours.exit, ours.stdout, ours.stderr) == (line, done.returncode, done.stdout, done.stderr)


@pytest.mark.slow
def test_cluster_detects_force_stop_as_failure() -> None:
    session = Session("tutorial")
    assert session.run("node1", "crm_resource --force-stop -r httpd").exit == 0
    assert session.run("node1", "crm_resource --force-check -r httpd").exit == 7
    session.settle()
    assert "fail-count=1" in session.run("node1", "crm_mon -1f").stdout
    assert session.run("node1", "crm_resource --force-check -r httpd").exit == 0


def test_force_start_ignores_active_instance_elsewhere() -> None:
    session = Session("tutorial")
    result = session.run("node2", "crm_resource --force-start -r httpd").stdout
    assert result == "Operation force-start for httpd (ocf:heartbeat:apache) returned 0 (ok)\n"
    assert session.world.machines["node2"].processes.find_by_name("httpd")


def test_force_check_uses_legacy_message_in_1_1() -> None:
    session = Session("tutorial", dialect="1.1")
    result = session.run("node2", "crm_resource --force-check -r httpd")
    assert result.stdout == "Operation monitor for httpd (ocf:heartbeat:apache) returned: 'not running' (7)\n"
    assert (result.exit, result.stderr) == (7, "")


def test_validate_accepts_correct_parameters() -> None:
    result = Session("tutorial").run("node1", "crm_resource --validate -r httpd")
    assert (result.exit, result.stderr) == (0, "")


def test_unsupported_error_names_the_feature() -> None:
    result = Session("tutorial").run("node1", "crm_resource --show-metadata ocf:heartbeat:apache")
    assert (result.exit, "ocf:heartbeat:apache" in result.stderr) == (3, True)
