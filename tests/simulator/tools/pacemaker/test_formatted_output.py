"""Tests that the XML output of the tools conforms to Pacemaker's API schema."""

import json
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from hasim import Session
from tests.simulator.tools.pacemaker.fenced_cluster import create_fenced_cluster
from tests.support import require_program

SCHEMA = Path("/usr/share/pacemaker/api/api-result-2.25.rng")
CHECKER = """\
import json, sys, lxml.etree as etree
schema = etree.RelaxNG(etree.parse(sys.argv[1]))
said = [str(schema.error_log) if not schema.validate(etree.fromstring(text)) else "" for text in json.load(sys.stdin)]
json.dump(said, sys.stdout)
"""
FENCING = (
    *("stonith_admin -L", "stonith_admin -l node2", "stonith_admin -s apc", "stonith_admin -s nope"),
    *("stonith_admin -I", "stonith_admin -H '*'", "stonith_admin -h node2", "stonith_admin -B nodeX -t 5"),
    *("stonith_admin -B node2", "stonith_admin -H '*' -V", "stonith_admin -H node2", "stonith_admin -h node2"),
    *("crm_mon -1 -m3", "stonith_admin -Q apc", "stonith_admin -C node2", "stonith_admin -H '*' -c"),
)
LINES = (
    *("crm_attribute -n default_ping_set -l reboot -N node1 -G", "crm_attribute -n nosuch -G"),
    *("crm_verify -L", "crm_mon -1A"),
)


def validate_documents(texts: list[str]) -> list[str]:
    """Return the schema errors of each document."""
    if not SCHEMA.exists():
        pytest.skip("the schema of formatted output is absent")
    require_program("crm")  # crm depends on lxml, which does the validation.
    command = ["/usr/bin/python3", "-c", CHECKER, str(SCHEMA)]
    done = subprocess.run(command, input=json.dumps(texts), capture_output=True, text=True, check=True)
    errors = json.loads(done.stdout)
    assert isinstance(errors, list)
    return errors


def collect_xml_output(session: Session, *lines: str) -> list[str]:
    """Run the command lines on a node and return the output of each."""
    return [session.run("node1", f"{line} --output-as=xml").stdout for line in lines]


@pytest.mark.differential
@pytest.mark.parametrize(("make", "lines"), [(lambda: Session("tutorial"), LINES), (create_fenced_cluster, FENCING)])
def test_xml_output_conforms_to_schema(make: Callable[[], Session], lines: tuple[str, ...]) -> None:
    errors = validate_documents(collect_xml_output(make(), *lines))
    assert [(line, fault) for line, fault in zip(lines, errors, strict=True) if fault] == []


@pytest.mark.slow
def test_fencing_history_xml_lists_events_and_devices() -> None:
    session = create_fenced_cluster()
    session.run("node1", "stonith_admin -B node2")
    past, last, devices = collect_xml_output(
        session, "stonith_admin -H '*'", "stonith_admin -h node2", "stonith_admin -L"
    )
    assert 'target="node2"' in past
    assert 'origin="node1" status="success" delegate="node1" completed="2026-11-23 02:00:' in past
    assert '<last-fenced target="node2" when="2026-11-23 02:00:' in last
    assert '<item name="device">apc</item>' in devices
