"""`crm history` reports the same as the real crm does from the simulated cluster's logs."""

from __future__ import annotations

import bz2
import re
from functools import cache
from pathlib import Path

import pytest

from hasim.cli import main
from hasim.linux.shell.tty import TERMINAL_HINT
from hasim.session import Session
from tests.support import require_program
from tests.support.crm_oracle import get_real_crm

LINES = """\
history info
history events
history transitions
history transition
history transition nograph
history transition 2
history transition 2 nograph scores
history transition 0 nograph
history transition -1 nograph utilization scores
history transition -9
history transition 99
history transition pe-input-2.bz2
history transition pe-input
history transition pe-nosuch
history transition 1 2
history transition log
history transition log 3
history transition tags
history transition tags 2
history peinputs
history peinputs 2
history peinputs 1:2 3
history peinputs v
history peinputs 2 v
history peinputs 2:1
history peinputs 99
history peinputs foo
history resource httpd
history resource web
history resource clone_ping nosuch
history resource
history node node1
history node node2
history node
history log
history log node2
history log node1 node2
history detail 1
history detail 2
history exclude
history exclude foo[
history source
history refresh nosuch
history show 2
history show 0
history show 99
history show 2 foo
history diff 1 2
history diff 2 -1
history diff 1 1
history diff 1 99
history limit 09:00 09:00
history nosuch
history""".split("\n")  # noqa: SIM905
TOGETHER = """\
history
exclude httpd
events
exclude
exclude clear
transitions
limit '2026-05-03 09:00'
events
transitions
limit '2026-05-03 08:50' '2026-05-03 08:51'
events
peinputs
up
history events
"""


@cache
def session(dialect: str) -> Session:
    """Return a session with a killed web server and a rebooted node, so that both nodes have been DC."""
    cluster = Session("tutorial", dialect=dialect, timezone="UTC")
    for line in ("killall -9 httpd", "crm configure primitive d ocf:pacemaker:Dummy", "crm node standby node2"):
        cluster.run("node1", line)
        cluster.settle()
    cluster.fault("power-off", node="node1")
    cluster.settle()
    cluster.fault("power-on", node="node1")
    cluster.settle()
    return cluster


def report(dialect: str, folder: Path) -> None:
    """Write what `crm report` collects: logs, the CIB and the scheduler inputs."""
    cluster = session(dialect)
    (folder / "description.txt").write_text("")
    for node in ("node1", "node2"):
        (folder / node / "pengine").mkdir(parents=True)
        log = cluster.run(node, "cat /var/log/messages" if dialect == "1.1" else "journalctl").stdout
        if dialect == "1.1":
            (folder / node / "ha-log.txt").write_text(log, encoding="utf-8")
        else:
            log = re.sub(r"(?m)^May (\d\d) (\S+)", r"2026-05-\1T\2+0000", log)
            (folder / node / "journal.log").write_text(log, encoding="utf-8")
        (folder / node / "cib.xml").write_text(cluster.run(node, "cibadmin -Q").stdout, encoding="utf-8")
        for series, inputs in cluster.world.stacks[node].inputs.items():
            for number, cib in enumerate(inputs):
                (folder / node / "pengine" / f"{series}-{number}.bz2").write_bytes(bz2.compress(cib.text().encode()))


def level(text: str, folder: Path) -> str:
    """Strip colours and the report's origin and time, and use the folder of a live report."""
    text = re.sub(r"\x1b\[\d+m", "", text).replace(str(folder), "/var/cache/crm/history-root/live")
    text = text.replace("INFO: Retrieving information from cluster nodes, please wait...\n", "")
    text = re.sub(r"(?m)^INFO: install graphviz to see a transition graph\n", "", text)
    return re.sub(r"(?m)^(Source|Created on|By|Period|Current source): .*\n", "", text)


def real(folder: Path, home: Path, words: list[str], stdin: str = "") -> tuple[str, str, int]:
    require_program("crm")
    result = get_real_crm().run(("-H", str(folder), *words), stdin, home)
    return level(result.stdout, folder), level(result.stderr, folder), result.exit


def ours(dialect: str, line: str, folder: Path) -> tuple[str, str, int]:
    cluster = session(dialect).fork("tried")
    result = cluster.run("node2", f"crm {line}")
    stderr = result.stderr.removesuffix(f"hasim: crm has no commands to read. {TERMINAL_HINT}\n")
    return level(result.stdout, folder), level(stderr, folder), result.exit


@pytest.fixture(scope="module", params=["1.1", "2.1"])
def made(request, tmp_path_factory):
    """Create a report for each dialect, and a home directory for the real crm."""
    folder, home = tmp_path_factory.mktemp("report"), tmp_path_factory.mktemp("home")
    report(request.param, folder)
    (home / "cib.xml").write_text(session(request.param).run("node2", "cibadmin -Q").stdout, encoding="utf-8")
    return request.param, folder, home


@pytest.mark.differential
@pytest.mark.parametrize("line", LINES)
def test_history_matches_real_crm(line, made):
    dialect, folder, home = made
    simulated, theirs = ours(dialect, line, folder), real(folder, home, line.split())
    assert _simulations_apart(simulated) == _simulations_apart(theirs)


@pytest.mark.differential
def test_settings_last_as_long_as_a_run(made):
    dialect, folder, home = made
    (tmp := home / "lines.crm").write_text(TOGETHER, encoding="utf-8")
    cluster = session(dialect).fork("lines")
    cluster.write("node2", "/root/lines.crm", TOGETHER)
    result = cluster.run("node2", "crm -f /root/lines.crm")
    assert (level(result.stdout, folder), level(result.stderr, folder), result.exit) == real(
        folder, home, ["-f", str(tmp)]
    )


def _simulations_apart(result: tuple[str, str, int]) -> tuple[str, str, int]:
    """Strip the output of crm_simulate, which hasim prints in the format of Pacemaker 3.0."""
    marker = "INFO: running ptest with "
    if marker not in result[0] + result[1]:
        return result
    out, err = (re.sub(f"(?m)^{marker}.*\n", "", text) for text in result[:2])
    return out[out.index("Transition node") :], err, result[2]


def test_a_newer_crm_knows_the_newer_daemons() -> None:
    """In the generation of Pacemaker 3.0 transitions are found; the times are as the journal has them."""
    result = session("3.0").fork("seen").run("node2", "crm history transitions").stdout.splitlines()
    assert len(result) > 4
    assert any(line.endswith(" vip") for line in result)


def test_a_file_has_no_history(tmp_path, monkeypatch) -> None:
    (tmp_path / "x.xml").write_text(session("2.1").run("node2", "cibadmin -Q").stdout, encoding="utf-8")
    monkeypatch.setenv("CIB_file", str(tmp_path / "x.xml"))
    assert main(["crm", "history", "events"]) == 3
