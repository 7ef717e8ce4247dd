"""The simulator's record of each program that a command line ran."""

import pytest

from hasim import Cluster, Session
from hasim.simulator.linux.process import CONT, STOP, TERM
from hasim.simulator.linux.program_notes import Refusal
from hasim.simulator.tools.runtime.shell_runner import has_line_failed, has_lost_connection


def run(line, node="node1"):
    return Session("tutorial").run(node, line)


@pytest.mark.parametrize(
    "line",
    [
        "crm resource stop nosuch",
        "crm res stop nosuch 2>&1",
        "sudo /usr/sbin/crm -w resource stop nosuch 2>/dev/null",
        "ssh node1 \"sh -c 'crm res stop nosuch'\"",
        "f() { crm resource stop $1; }; f nosuch",
    ],
)
def test_spellings_have_one_record(line):
    result = run(line, "node2" if "ssh" in line else "node1")
    (program,) = result.programs
    assert (program.node, program.command, program.resolved.operands) == ("node1", "crm resource stop", ("nosuch",))
    assert (program.status, program.refusal, program.has_intervened) == (1, Refusal.OTHER, False)
    assert "nosuch" in program.errors
    assert has_line_failed(result)


@pytest.mark.parametrize(
    ("line", "refusal", "names"),
    [
        ("systemctl start nosuch | cat", Refusal.UNKNOWN_UNIT, ("nosuch.service",)),
        ("crm configure group g nosuch", Refusal.MISSING_MEMBER, ("nosuch",)),
        ("crm resource move web node1", Refusal.ALREADY_EXISTS, ()),
        ("sytemctl start httpd", Refusal.UNKNOWN_PROGRAM, ("sytemctl",)),
        ("systemctl isolate rescue", Refusal.NOT_SIMULATED, ()),
        ("CIB_file=copy.xml cibadmin -Q", Refusal.MISSING_CIB_FILE, ("copy.xml",)),
        ("echo x > /no/such", Refusal.OTHER, ()),
        ("grep nosuch /etc/hosts", None, ()),
    ],
)
def test_refusals_have_reasons(line, refusal, names):
    program = run(line).programs[0]
    assert (program.refusal, program.refused_names) == (refusal, names)


def test_only_own_changes_count():
    programs = run("pkill -9 httpd; sleep 30; crm_mon -1; echo x > /tmp/x").programs
    assert [program.has_intervened for program in programs] == [True, False, False, True]
    assert [program.victims for program in programs] == [(("httpd", "node1"),), (), (), ()]
    assert programs[-1].format_line() == "echo x > /tmp/x"


def test_what_the_cluster_stops_is_no_victim():
    assert run("systemctl stop pacemaker").programs[0].victims == ()


def test_signals_are_recorded_by_number():
    programs = run("pkill -19 httpd; killall -s SIGCONT httpd").programs
    assert [{signal.number for signal in program.signals} for program in programs] == [{STOP}, {CONT}]


def test_skipped_commands_are_recorded():
    (program,) = run("crm resource stop nosuch && crm res start web").programs
    assert [skipped.command for skipped in program.skipped] == ["crm resource start"]


def test_only_a_machine_that_goes_down_loses_the_connection():
    assert has_lost_connection(run("ssh node2 reboot -f 2>&1"))
    assert not has_lost_connection(run("echo closed by remote host >&2"))


def test_takedown_of_any_resource_is_an_event():
    cluster = Cluster(3)
    cluster.add_resource("web")
    known, time = len(cluster.records()), cluster.time
    cluster.kill("web")
    record = cluster.records()[known]
    assert (record.kind, record.resource, record.node) == ("takedown", "web", "node1")
    assert time < record.time / 1000 == cluster.downtime("web")["start"].iloc[-1]


def test_takedown_names_its_command_and_signal():
    session = Session("tutorial")
    session.run("node2", "sleep 3; ssh node1 pkill httpd")
    (record,) = (record for record in session.records() if record.kind == "takedown")
    assert (record.resource, record.node, record.command, record.signal) == ("httpd", "node1", "pkill", TERM)
    assert record.time == 3200
    assert record.text == "httpd on node1 was taken down by the pkill command"


@pytest.mark.parametrize(
    "data",
    [
        {"run": "crm res migrate web node2; crm resource stop nosuch"},
        {"run": "crm", "typed": ["resource", "move web node2", "stop nosuch", "\x04"]},
        {"run": "crm resource", "typed": ["move web node2", "stop nosuch", "\x04"]},
        {"run": "printf 'resource\\nmove web node2\\nstop nosuch\\n' | crm"},
        {"run": "echo 'crm resource move web node2; crm resource stop nosuch' > s; chmod +x s; ./s"},
    ],
)
def test_crm_records_each_subcommand_with_its_level_and_status(data):
    session = Session("tutorial")
    session.apply({"at": "node1", **data})
    recorded = [each[:3] for program in session.history[-1].programs for each in program.subcommands]
    assert recorded == [
        (("crm", "resource", "move"), ("web", "node2"), 0),
        (("crm", "resource", "stop"), ("nosuch",), 1),
    ]
