"""The scheduler inputs that the DC saves."""

import re
from functools import cache

import pytest

from hasim import Session
from hasim.core.cib import Cib
from hasim.replay.sandbox import Sandbox

pytestmark = pytest.mark.slow

FOLDER = "/var/lib/pacemaker/pengine"


@cache
def create_session() -> Session:
    """Return a cluster in which each node has been the DC and has rebooted."""
    session = Session()
    for node in ("node1", "node2"):
        session.run(node, "pkill -9 httpd; reboot -f")
        session.settle()
        session.wait(60)
    return session


def run(line: str, node: str = "node1") -> tuple[str, int]:
    result = Sandbox(create_session().world).run(node, f"cd {FOLDER}; {line}")
    return result.stdout + result.stderr, result.exit


@pytest.mark.parametrize("node", ["node1", "node2"])
def test_each_logged_input_exists_and_replays_its_transition(node: str) -> None:
    transitions = re.findall(r"(?s)(.*?)saving inputs in \S+/(\S+)", run("journalctl", node)[0])
    assert {name for _, name in transitions} == set(run("ls *.bz2", node)[0].split())
    for log, name in transitions:
        summary = run(f"crm_simulate -Ssx {name}", node)[0].partition("Transition Summary:")[2]
        replayed = re.findall(r"\* (.*)", summary.partition("Executing")[0])
        assert [line.split() for line in replayed] == [line.split() for line in re.findall("Actions: (.*)", log)]


def test_inputs_are_not_serialized_until_they_are_read(monkeypatch: pytest.MonkeyPatch) -> None:
    session = Session()
    monkeypatch.delattr(Cib, "text")
    session.kill("httpd")
    session.settle()
    assert session.run("node1", f"ls {FOLDER}; grep -r x {FOLDER}").stderr == ""


@pytest.mark.parametrize(
    ("line", "expected", "status"),
    [
        ("bzcat pe-input-0.bz2 | head -1", 'execution-date="', 0),
        ("scp pe-input-0.bz2 node2:/tmp; ssh node2 crm_simulate -Sx /tmp/pe-input-0.bz2", "original execution date", 0),
        ("CIB_file=pe-input-0.bz2 cibadmin -Q", "<status>", 0),
        ("ls -l pe-input-0.bz2", "-rw-r----- 1 hacluster haclient", 0),
        ("cat pe-input-0.bz2", "use bzcat", 3),
        ("grep cib pe-input-0.bz2", "use bzcat", 3),
        ("cp pe-input-0.bz2 /tmp/a; crm_simulate -Sx /tmp/a", "FILE.bz2", 78),
        ("tar -cf /tmp/a.tar .", "use cp or scp", 3),
        ("bzcat pe-input.last", "is not a bzip2 file", 2),
        ("bzcat nosuch", "Can't open input file nosuch", 1),
    ],
)
def test_other_programs(line: str, expected: str, status: int) -> None:
    output, actual = run(line)
    assert expected in output
    assert actual == status
