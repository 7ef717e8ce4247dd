"""Tests for the shell commands that Board actions run."""

from collections.abc import Callable
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest

from hasim.core.cib import Cib, Element
from hasim.lab.model.controller import BoardController
from hasim.lab.model.history import describe_input
from hasim.lab.model.user_actions import create_power_action, create_run_action
from hasim.replay.log.inputs import RunAction
from hasim.replay.terminal.shell_input import split_commands
from hasim.session import Session
from hasim.simulator.stack.faults.targets import build_break_command, build_signal_command
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.tools.equivalents.verbs import CRM, get_verb


@pytest.mark.parametrize(
    ("do", "line"),
    [
        (lambda board: board.perform("standby", "node1"), "crm node standby node1"),
        (lambda board: board.perform("online", "node1"), "crm node online node1"),
        (lambda board: board.cleanup("httpd"), "crm resource cleanup httpd"),
        (lambda board: board.move("web", "node2"), "crm resource move web node2"),
        (lambda board: board.move("web", "node2", force=True), "crm resource move web node2 force"),
        (lambda board: board.perform("unmove", "web"), "crm resource clear web"),
    ],
)
def test_actions_run_crm_commands_on_available_node(do: Callable[[BoardController], None], line: str) -> None:
    board = BoardController(Session("tutorial"), "en")
    do(board)
    assert board.session.history[0].input.action == RunAction("node1", line)


def test_command_depends_on_crmsh_version() -> None:
    assert get_verb("resource.clear").format(CRM, {"target": "web"}, "1.1") == "crm resource unmove web"


@pytest.mark.slow
def test_actions_use_pcs_when_configured(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HASIM_TOOLS", "pcs")
    board = BoardController(Session("tutorial"), "en")
    board.perform("standby", "node2")
    board.move("web", "node2", force=True)
    typed = [str(step.input.to_json()["run"]) for step in board.session.history if "run" in step.input.to_json()]
    assert [each.split()[0] for each in typed] == ["pcs", "crm_resource"]


@pytest.mark.parametrize(("cwd", "shown"), [("/root", "~"), ("/etc/httpd", "httpd"), ("/", "/")])
def test_command_description_includes_shell_prompt(cwd: str, shown: str) -> None:
    here: Any = SimpleNamespace(machines={"node1": SimpleNamespace(shell=SimpleNamespace(cwd=cwd))})
    assert (
        create_run_action("node1", "crm resource cleanup web").describe(here)
        == f"[root@node1 {shown}]# crm resource cleanup web"
    )


def test_power_action_injects_fault_with_translated_note() -> None:
    assert create_power_action("node1", False, "en").data == {"fault": "power-off", "node": "node1"}
    assert create_power_action("node1", True, "ja").note == "（node1 の電源を入れる）"


def element(session: Session, name: str) -> Element:
    return next(each for each in list_primitives(session.cib() or empty()) if each.id == name)


def empty() -> Cib:
    raise LookupError("no node has a CIB")


DAEMONS = """
primitive state ocf:pacemaker:Dummy
primitive program ocf:heartbeat:anything params binfile=/usr/sbin/crond
primitive unit systemd:chronyd
primitive address ocf:heartbeat:IPaddr2 params ip=192.168.0.210
property stonith-enabled=false no-quorum-policy=ignore
"""
"""Resources that are backed by a state file, a PID file, a systemd unit, and an IP address."""


@pytest.fixture(scope="module")
def daemons() -> Session:
    session = Session("two-servers", configure=DAEMONS)
    session.settle()
    return session


def test_break_command_depends_on_resource_type(daemons: Session) -> None:
    node = {name: nodes[0] for name, nodes in daemons.running().items()}
    lines = {name: build_break_command(element(daemons, name), node[name], daemons.world) for name in node}
    assert lines == {
        "state": "rm -f /run/Dummy-state.state",
        "program": "kill -9 $(cat /run/anything_program.pid)",
        "unit": "kill -9 $(pidof chronyd)",
        "address": "ip addr del 192.168.0.210/24 dev ens33",
    }


def test_break_command_stops_each_resource_type(daemons: Session) -> None:
    for name, nodes in daemons.running().items():
        session = daemons.fork(name)
        line = build_break_command(element(session, name), nodes[0], session.world)
        assert line is not None
        assert session.run(nodes[0], line).exit == 0, line
        assert session.running()[name] == [], line
        assert build_break_command(element(session, name), nodes[0], session.world) is None


@pytest.mark.slow
@pytest.mark.parametrize("dialect", ["1.1", "2.1", "3.0"])
def test_apache_is_killed_with_its_workers(dialect: str) -> None:
    session = Session("tutorial", dialect=dialect)
    line = build_break_command(element(session, "httpd"), "node1", session.world)
    assert line == "pkill -9 -x httpd"
    assert build_break_command(element(session, "httpd"), "node2", session.world) is None


def test_signal_command_disambiguates_processes_with_same_name() -> None:
    session = Session("two-servers")
    machine = session.world.machines["node1"]
    assert (
        build_signal_command(machine.processes.find_by_name("corosync")[0], machine, "STOP")
        == "kill -STOP $(pidof corosync)"
    )
    second = replace(machine.processes.find_by_name("corosync")[0], pid=4000, command="corosync -f -x")
    machine = replace(machine, processes=machine.processes.add(second))
    assert build_signal_command(second, machine, "9") == "pkill -9 -f -x 'corosync -f -x'"
    third = replace(second, pid=4001)
    assert build_signal_command(third, replace(machine, processes=machine.processes.add(third)), "9") == "kill -9 4001"


@pytest.mark.parametrize(
    ("cell", "expected"),
    [
        ("ls\n\n# a note\ncat a\n", ["ls", "cat a"]),
        ("echo a \\\n  b\nls", ["echo a \\\n  b", "ls"]),
        (
            "crm configure <<EOF\nprimitive a b\n# kept\nEOF\nls",
            ["crm configure <<EOF\nprimitive a b\n# kept\nEOF", "ls"],
        ),
        ("echo 'one\ntwo'\nls", ["echo 'one\ntwo'", "ls"]),
        ("ls |\nsort\n", ["ls |\nsort"]),
        ("for i in 1 2\ndo\necho $i\ndone\nls", ["for i in 1 2\ndo\necho $i\ndone", "ls"]),
        ("if true; then\nls\nfi", ["if true; then\nls\nfi"]),
        ("echo it\\'s done\nls", ["echo it\\'s done", "ls"]),
        ("a $(cat <<< x)\nls", ["a $(cat <<< x)", "ls"]),
        ("", []),
    ],
)
def test_split_commands_follows_shell_syntax(cell: str, expected: list[str]) -> None:
    assert split_commands(cell) == expected


@pytest.mark.slow
def test_history_lists_the_lines_typed_in_the_crm_shell() -> None:
    session = Session("tutorial")
    step = session.apply({"at": "node1", "run": "crm configure", "typed": ["primitive db Dummy", "commit", "\x04"]})
    assert describe_input(step, session.replay.initial_world, "en").endswith(
        "# crm configure ⏎ primitive db Dummy ⏎ commit"
    )
