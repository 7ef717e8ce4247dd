"""Tests for the diagnostics and exit statuses of crm_verify."""

import subprocess

import pytest

from hasim.core.cib import Cib, Dialect
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.cib_file import CibFile, MemoryFiles
from hasim.simulator.tools.pacemaker.crm_verify import crm_verify
from hasim.simulator.tools.pacemaker.verify_config import verify_configuration
from tests.support import list_recordings, require_program

PLAIN = """\
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config><cluster_property_set id="o">{options}</cluster_property_set></crm_config>
    <nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
    <resources>{resources}</resources>
    <constraints>{constraints}</constraints>
  </configuration>
</cib>
"""
DUMMY = '<primitive id="d" class="ocf" provider="heartbeat" type="Dummy"/>'


def options(**values: str) -> str:
    return "".join(
        f'<nvpair id="o-{name}" name="{name.replace("_", "-")}" value="{value}"/>' for name, value in values.items()
    )


def run_crm_verify(text: str, *arguments: str) -> tuple[int, str, str]:
    out: list[str] = []
    err: list[str] = []
    context = ProgramContext(
        out=out.append, err=err.append, files=MemoryFiles(), cluster=CibFile(text), clock=lambda: 0.0, stdin=text
    )
    return crm_verify(context, list(arguments)), "".join(out), "".join(err)


CASES = {
    "valid": PLAIN.format(options=options(stonith_enabled="false"), resources=DUMMY, constraints=""),
    "no fencing": PLAIN.format(options="", resources=DUMMY, constraints=""),
    "watchdog": PLAIN.format(options=options(have_watchdog="true"), resources=DUMMY, constraints=""),
    "bad option": PLAIN.format(
        options=options(stonith_enabled="false", no_quorum_policy="bogus", batch_limit="x"),
        resources=DUMMY,
        constraints="",
    ),
    "unknown resource": PLAIN.format(
        options=options(stonith_enabled="false"),
        resources=DUMMY,
        constraints='<rsc_order id="l" kind="Mandatory" first="d" then="nosuch"/>',
    ),
    "not a resource": PLAIN.format(
        options=options(stonith_enabled="false"),
        resources=DUMMY,
        constraints='<rsc_location id="l" rsc="o" score="1" node="node1"/>',
    ),
    "ticket": PLAIN.format(
        options=options(stonith_enabled="false"),
        resources=DUMMY,
        constraints='<rsc_ticket id="t" ticket="T" rsc="d" loss-policy="fence"/>',
    ),
}


@pytest.mark.differential
@pytest.mark.parametrize("name", CASES)
@pytest.mark.parametrize("arguments", [("-p",), ("-V", "-p"), ("-VV", "-p")])
def test_output_matches_real_crm_verify(name, arguments):
    program = require_program("crm_verify")
    done = subprocess.run([program, *arguments], input=CASES[name], capture_output=True, text=True, check=False)
    assert run_crm_verify(CASES[name], *arguments) == (done.returncode, done.stdout, done.stderr)


def test_valid_configuration_prints_nothing():
    assert run_crm_verify(CASES["valid"], "-L") == (0, "", "")


def test_non_cib_input_is_rejected():
    status, _, err = run_crm_verify(CASES["valid"], "-X", "<foo/>")
    assert status == 76
    assert err.startswith("crm_verify: This tool can only check complete configurations")


@pytest.mark.conformance
@pytest.mark.unpublished
def test_regression_suite_configurations_pass_validation():
    """The real program accepts all of these configurations."""
    mismatches = []
    for path in list_recordings("peer", "xml/*.xml")[::5]:
        lines, _ = verify_configuration(Cib.parse(path.read_text(encoding="utf-8")), Dialect.V2_1)
        if any("did not pass schema" in line for line in lines):
            mismatches.append((path.stem, lines))
    assert mismatches == []
