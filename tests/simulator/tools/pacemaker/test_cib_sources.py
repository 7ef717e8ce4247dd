"""Tests for node tags, reading a CIB from standard input, and simulating on a shadow CIB."""

import subprocess
from pathlib import Path

import pytest

from hasim import Session
from hasim.core.cib import Cib
from tests.support import require_program

CIB = (
    Cib.empty("3.16.1", "pacemaker-3.9")
    .text()
    .replace(
        "<crm_config/>",
        '<crm_config><cluster_property_set id="options">'
        '<nvpair id="fencing" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>',
    )
    .replace(
        "<nodes/>",
        '<nodes><node id="1" uname="ash"/><node id="2" uname="elm"/><node id="3" uname="oak"/></nodes>'
        '<tags><tag id="odd"><obj_ref id="1"/><obj_ref id="3"/></tag></tags>',
    )
)
SHADOW = "export CIB_shadow_dir=$PWD; cp cib.xml shadow.s; export CIB_shadow=s"
CASES = [
    ("CIB_file=cib.xml crm_mon -1 --node=odd | grep OFFLINE", "  * OFFLINE: [ ash oak ]\n"),
    ("CIB_file=cib.xml crm_mon -1 '--node=*' | grep OFFLINE", "  * OFFLINE: [ ash elm oak ]\n"),
    ("sed s/elm/fir/ cib.xml | CIB_file=- crm_mon -1 | grep OFFLINE", "  * OFFLINE: [ ash fir oak ]\n"),
    ("crm_mon -1 --xml-file=- --node=elm < cib.xml | grep OFFLINE", "  * OFFLINE: [ elm ]\n"),
    (
        f"{SHADOW}; crm_simulate --live-check --in-place --node-up=elm > /dev/null; crm_mon -1 | grep Online",
        "  * Online: [ elm ]\n",
    ),
    ("CIB_file=cib.xml crm_simulate -L -X --node-up=elm > /dev/null; grep -c node_state cib.xml", "0\n"),
]


@pytest.mark.parametrize(("line", "expected"), CASES)
def test_simulated_tools_print_expected_output(line: str, expected: str) -> None:
    session = Session("two-servers")
    session.write("node1", "/root/cib.xml", CIB)
    assert session.run("node1", line).stdout == expected


@pytest.mark.differential
@pytest.mark.parametrize(("line", "expected"), CASES)
def test_real_tools_print_expected_output(line: str, expected: str, tmp_path: Path) -> None:
    require_program("crm_mon")
    (tmp_path / "cib.xml").write_text(CIB, encoding="utf-8")
    done = subprocess.run(["bash", "-c", line], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.stdout == expected


@pytest.mark.parametrize(
    ("line", "status"),
    [
        ("CIB_file=typo.xml crm_attribute -n maintenance-mode -v true", 105),
        ("CIB_file=typo.xml crm_resource -r vip -m -p target-role -v Stopped", 105),
        ("CIB_file=typo.xml cibadmin --erase --force", 105),
        ("CIB_file=typo.xml crm resource param vip set ip 192.168.0.204", 1),
        ("CIB_file=typo.xml crm configure property maintenance-mode=true", 1),
        ("pcs -f typo.xml resource disable vip", 1),
    ],
)
def test_a_missing_cib_file_never_changes_the_running_cluster(line: str, status: int) -> None:
    session = Session("tutorial")
    before = session.run("node1", "cibadmin --query --scope configuration").stdout
    assert session.run("node1", line).exit == status
    assert session.run("node1", "cibadmin --query --scope configuration").stdout == before
