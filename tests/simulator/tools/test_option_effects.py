"""Tests that each option has an effect, is documented as having none, or is rejected."""

import re
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest

from docs.generators.option_specs import (
    IGNORED_PCS_OPTIONS,
    OptionSummary,
    find_unread_pcs_options,
    list_option_summaries,
)
from hasim.replay.scenarios import build_initial_world
from hasim.session import Session
from hasim.simulator.linux.os_profile import PROFILES
from hasim.simulator.linux.shell.tty import FollowRequest, Tty
from hasim.simulator.stack import Simulation, World, settle
from hasim.simulator.tools.runtime.shell_runner import render_live_output, run_line
from tests.support.clusters import tutorial
from tests.support.machines import bare_world

FILES = {
    "a.txt": "one two\nthree\n\n\nTHREE\none two\n",
    "b.txt": "one two\nthree\n\n\nthree\none  two\nfour\n",
    "tabs.txt": "a\tb\tc\n1\t2\t3\nno tabs\n",
    "numbers.txt": "10\n9\n9\n1K\n 2\nb:1\na:2\n",
    "script.sed": "s/one/1/\n",
    "script.awk": "{ print $2 }\n",
    "script.sh": "echo $0 $1\nfalse\necho $HOME $NOSUCH\n",
    "sub/inner.txt": "inner\n",
    ".hidden": "hidden\n",
}
PREPARE = "cd /root/work; ln -s a.txt link; chmod 600 a.txt; sleep 100; touch b.txt"
"""Setup commands that make the effects of options observable."""


@cache
def world() -> World:
    """Return the tutorial's cluster, with some files to work on."""
    sim = Simulation(tutorial(timezone="Asia/Tokyo"))
    run_line(sim, "node1", "mkdir -p /root/work/sub")
    machine = sim.machines["node1"]
    for name, text in FILES.items():
        machine = machine.with_file(f"/root/work/{name}", text)
    sim.machines["node1"] = machine
    run_line(sim, "node1", PREPARE)
    run_line(sim, "node1", "killall -9 httpd")
    settle(sim)
    run_line(sim, "node2", "reboot")
    settle(sim)
    return sim.freeze()


@cache
def compute_outcome(line: str) -> object:
    """Run a line and return its output, its exit status, and the resulting machine states without their shells.

    A line with the prefix ``bare:`` runs on a server without cluster software, and a line with ``tty:`` runs on a
    terminal. The name of an OS profile as the prefix selects a bare server with that profile.
    """
    prefix, _, rest = line.partition(":")
    if prefix in PROFILES:
        first, line = build_initial_world({"scenario": "bare", "os": prefix}), rest
    else:
        first = bare_world() if line.startswith("bare:") else world()
    sim = Simulation(first)
    tty = Tty() if line.startswith("tty:") else None
    result = run_line(sim, "node1", line.removeprefix("bare:").removeprefix("tty:"), tty)
    if tty and tty.wait and isinstance(tty.wait.request, FollowRequest):
        return render_live_output(sim.freeze(), tty.wait)
    ended = sim.time
    sim.run_until(ended + BOOT_TIME_MS)
    shell = first.machines["node1"].shell
    machines = {name: replace(machine, shell=shell) for name, machine in sim.machines.items()}
    return result, machines, ended


BOOT_TIME_MS = 20_000
"""The time that a machine needs to boot, in milliseconds."""


@cache
def list_option_lines(program: str) -> list[str]:
    """Return the command lines that exercise a program's options. The default is the program name alone."""
    text = Path(__file__).with_name("option_lines.txt").read_text(encoding="utf-8")
    rows = (line.partition(": ") for line in text.splitlines() if not line.startswith("#"))
    return [line for name, _, line in rows if name == program] or [f"{program} %"]


VALUES = {
    ("awk", "F"): ":", ("awk", "v"): "v=1", ("awk", "f"): "script.awk", ("bash", "c"): "'echo $0'", ("cut", "d"): "b",
    ("cut", "delimiter"): "b", ("date", "d"): "@0", ("date", "date"): "@0", ("grep", "f"): "a.txt",
    ("grep", "e"): "one", ("grep", "regexp"): "one", ("mkdir", "m"): "700",
    ("journalctl", "u"): "httpd", ("journalctl", "unit"): "corosync",
    ("journalctl", "g"): "corosync", ("journalctl", "grep"): "corosync",
    ("journalctl", "S"): "now", ("journalctl", "since"): "now", ("journalctl", "U"): "yesterday",
    ("journalctl", "until"): "-1d", ("mkdir", "mode"): "700", ("nl", "b"): "a", ("pgrep", "u"): "apache",
    ("pgrep", "d"): ",",
    **{(name, option): "/etc/httpd/run/httpd.pid" for name in ("pgrep", "pkill") for option in ("F", "pidfile")},
    ("pkill", "u"): "apache", ("ping", "c"): "2", ("ping", "i"): "2", ("ping", "s"): "100",
    ("sed", "f"): "script.sed", ("sed", "file"): "script.sed", ("sed", "e"): "2d", ("sed", "expression"): "2d",
    ("sort", "t"): ":", ("sort", "k"): "2", ("sort", "key"): "2", ("sort", "o"): "out", ("stat", "c"): "%n",
    ("stat", "format"): "%n", ("systemctl", "t"): "timer", ("systemctl", "type"): "timer",
    ("systemctl", "state"): "failed", ("systemctl", "property"): "Id", ("systemctl", "p"): "Id",
    ("systemctl", "s"): "KILL", ("systemctl", "signal"): "KILL", ("curl", "w"): "%{http_code}",
    ("curl", "write-out"): "%{http_code}", ("curl", "o"): "page", ("curl", "output"): "page", ("wget", "O"): "-",
    ("wget", "output-document"): "-", ("xargs", "I"): "X", ("cp", "t"): "sub", ("mv", "t"): "sub", ("xargs", "n"): "1",
    ("pidof", "o"): "$(pidof -s httpd)", ("pkill", "P"): "$(pidof pacemakerd)", ("ping", "W"): "2",
    ("attrd_updater", "n"): "default_ping_set", ("attrd_updater", "d"): "30s", ("attrd_updater", "N"): "node2",
    ("cibadmin", "o"): "constraints", ("cibadmin", "A"): "//primitive", ("cibadmin", "x"): "l.xml",
    ("cibadmin", "X"): "'<rsc_location id=\"l\" rsc=\"web\" node=\"node1\" score=\"1\"/>'", ("cibadmin", "N"): "node2",
    ("crm_attribute", "n"): "stonith-enabled", ("crm_attribute", "P"): "ping", ("crm_attribute", "N"): "node2",
    ("crm_attribute", "t"): "rsc_defaults", ("crm_attribute", "l"): "reboot",
    ("crm_master", "N"): "node2", ("crm_master", "U"): "node2", ("crm_master", "l"): "reboot",
    ("crm_master", "r"): "httpd",

    ("crm_failcount", "r"): "httpd", ("crm_failcount", "N"): "node2",
    ("crm_failcount", "n"): "start", ("crm_failcount", "I"): "10s", ("crm_failcount", "v"): "0",
    ("crm_mon", "I"): "all", ("crm_mon", "U"): "all", ("crm_mon", "node"): "node2", ("crm_mon", "resource"): "ping",
    ("crm_mon", "output-as"): "xml", ("crm_node", "N"): "2", ("crm_node", "R"): "node2",
    ("crm_resource", "list-agents"): "ocf", ("crm_resource", "list-ocf-alternatives"): "Dummy",
    ("crm_resource", "g"): "ip", ("crm_resource", "p"): "x",
    ("crm_resource", "d"): "ip", ("crm_resource", "r"): "vip",
    ("crm_resource", "N"): "node2", ("crm_resource", "H"): "node2", ("crm_resource", "t"): "primitive",
    ("crm_resource", "n"): "start", ("crm_resource", "I"): "10s", ("crm_resource", "u"): "P1D",
    ("crm_shadow", "v"): "pacemaker-3.0",
    ("crm_simulate", "u"): "node9",
    ("crm_simulate", "d"): "node1", ("crm_simulate", "f"): "node1",
    ("crm_simulate", "i"): "httpd_monitor_10000@node1=7", ("crm_simulate", "F"): "httpd_start_0@node2=1",
    ("crm_simulate", "t"): "2030-01-01", ("crm_simulate", "q"): "false", ("crm_simulate", "w"): "true",
    ("crm_simulate", "g"): "T", ("crm_simulate", "r"): "T", ("crm_simulate", "b"): "T", ("crm_simulate", "e"): "T",
    ("crm_simulate", "x"): "all.xml", ("crm_standby", "v"): "on", ("crm_standby", "N"): "node2",
    ("crm_standby", "l"): "reboot",
    ("install", "m"): "700", ("install", "mode"): "700", ("mount", "o"): "ro", ("mount", "options"): "ro",
    ("mount", "t"): "xfs", ("mount", "types"): "xfs", ("su", "c"): "pwd", ("su", "command"): "pwd",
    ("crm_ticket", "t"): "T", ("crm_verify", "x"): "all.xml", ("crm_verify", "X"): "'<cib/>'",
    ("crm_verify", "S"): "out", ("crmadmin", "S"): "node1", ("crmadmin", "N"): "node1",
    ("stonith_admin", "l"): "node2", ("stonith_admin", "s"): "apc", ("stonith_admin", "Q"): "apc",
    ("stonith_admin", "H"): "node2", ("stonith_admin", "h"): "node2", ("stonith_admin", "F"): "node2",
    ("stonith_admin", "U"): "node2", ("stonith_admin", "B"): "node2", ("stonith_admin", "C"): "node2",
    ("stonith_admin", "y"): "5", ("stonith_admin", "tolerance"): "1000", ("grep", "include"): "'*.txt'",
    ("grep", "exclude"): "'*.txt'", ("yum", "x"): "sbd", ("yum", "exclude"): "sbd", ("yum", "enablerepo"): "base",
    ("yum", "disablerepo"): "base", ("zypper", "t"): "pattern", ("zypper", "type"): "pattern",
    ("mktemp", "p"): "sub", ("tar", "C"): "sub",
}  # fmt: skip
"""Sample values for the options that do not accept the default value "1"."""


def format_option(option: str, value: str = "1") -> str:
    """Format an option and its value for the command line."""
    name = option.rstrip("=")
    value = "xml" if name == "output-as" else value
    if len(name) == 1:
        return f"-{name} {value}" if option.endswith("=") else f"-{name}"
    return f"--{name}={value}" if option.endswith("=") else f"--{name}"


def has_effect(spec: OptionSummary, option: str) -> bool:
    """Return whether the option changes the outcome of any of the program's lines."""
    typed = format_option(option, VALUES.get((spec.program, option.rstrip("=")), "1"))
    lines = [(line.replace("%", "", 1), line.replace("%", typed, 1)) for line in list_option_lines(spec.program)]
    return any(compute_outcome(without) != compute_outcome(with_it) for without, with_it in lines)


PREPARED = frozenset(
    {
        *("drbdadm", "exportfs", "initdb", "mkfs.ext4", "mkfs.gfs2", "mkfs.xfs", "pg_basebackup", "pg_controldata"),
        *("pg_ctl", "psql", "showmount", "virsh", "wipefs", "iscsiadm", "nc"),
    }
)
"""Programs that are skipped because they need a disk, server, or virtual machine.

`tests/data/guides` and dedicated tests cover these programs.
"""
CASES = [(spec, option) for spec in list_option_summaries() if spec.program not in PREPARED for option in spec.options]


@pytest.mark.slow
@pytest.mark.exhaustive(sample=200)
@pytest.mark.parametrize(("spec", "option"), CASES, ids=[f"{spec.program} {option}" for spec, option in CASES])
def test_option_has_effect(spec: OptionSummary, option: str) -> None:
    assert has_effect(spec, option)


@pytest.mark.slow
def test_pcs_reads_every_accepted_option() -> None:
    assert find_unread_pcs_options() <= set(IGNORED_PCS_OPTIONS)


@pytest.mark.parametrize(
    "line",
    [
        *("corosync-cfgtool -b", "corosync-cfgtool -s -i 0", "corosync-cmapctl -b", "corosync-cmapctl -t totem"),
        *("corosync-keygen -s 512", "corosync-quorumtool -a", "corosync-quorumtool -V", "uptime -p"),
        *(
            "hostname new",
            "ls -i",
            "journalctl -k",
            "last root",
            "ssh -p 23 node2 true",
            "cp -u a.txt b.txt",
        ),
        "pcs acl role create r",
        "pcs tag update t add vip",
        "pcs resource bundle update b meta a=1",
        "pcs resource bundle reset b",
        "pcs resource relations vip --full",
        "pcs resource config --output-format=cmd",
        "pcs stonith config --output-format=json",
        "pcs cluster config --output-format=json",
        "crm history info",
        "crm site ticket show T",
        "crm cibstatus node node1 unclean",
        "crm cib cibstatus show",
        "crm configure cibstatus show",
        "crm configure history",
        "crm configure assist template vip",
        "crm configure graph dot",
        "crm configure default-timeouts vip",
        "crm resource trace vip monitor",
        "crm resource untrace vip",
        "crm cluster health",
        "crm corosync add-node node3",
        "crm corosync del-node node2",
        "crm_rule -c -r r",
        "crm_diff -o a.txt -n b.txt",
        "cibadmin --patch -x a.txt",
        "cibadmin --md5-sum -x a.txt",
        "crm_resource --digests -r vip -N node1",
        "crm_resource --get-property class -r vip",
        "crm_resource --list --output-as=xml",
        "crm_simulate -L --output-as=xml",
        "crm_ticket -t T --get-attr granted",
        "crm_ticket -t T --cleanup",
        "crm configure filter cat",
        "crm configure schema",
        "crm configure rsctest vip",
        "crm configure validate-all vip",
        "crm maintenance action vip start",
        "crm resource secret vip show ip",
        "crm_simulate --profile sub",
        "crmadmin -P",
        "crmadmin -N -B",
        "crmadmin -D --output-as=xml",
        "crm_error 1 --output-as=xml",
        "attrd_updater -n x -Q --output-as=xml",
        "cibadmin -Q -n",
        "cibadmin -Q -A //primitive -e",
        "stonith_admin -h 1 -n",
        "pcs pcsd deauth",
        "pcs client local-auth",
        "sed ':a; ba' a.txt",
        "sed G a.txt",
        "sed 1~2d a.txt",
        "sed 's/o/x/w out' a.txt",
        "sed 's/o/\\U&/' a.txt",
        "sed 'a x\\x41' a.txt",
    ],
)
def test_unsupported_features_are_rejected(line: str) -> None:
    """The error names the feature, the exit status is 3, and nothing changes."""
    result = run_line(Simulation(world()), "node1", line)
    assert (result.stdout, result.exit) == ("", 3)
    assert "not simulated by hasim" in result.stderr


def test_journalctl_filters_by_time_range() -> None:
    """--since and --until accept the common time formats."""
    sim = Simulation(world())
    full = run_line(sim, "node1", "journalctl").stdout.splitlines()
    first, last = full[0][7:15], full[-1][7:15]
    assert run_line(sim, "node1", f"journalctl --since {first} --until {last}").stdout.splitlines() == full
    assert run_line(sim, "node1", "journalctl -S yesterday -U tomorrow").stdout.splitlines() == full
    assert run_line(sim, "node1", "journalctl -S @0").stdout.splitlines() == full
    before = [line for line in full if line[7:15] < last]
    partial = run_line(sim, "node1", f'journalctl -U "$(date +%F) {before[-1][7:15]}"').stdout.splitlines()
    assert partial == before
    assert run_line(sim, "node1", "journalctl -S 'last week'").stderr == "Failed to parse timestamp: last week\n"


def test_timeout_command_is_unsupported_if_it_would_expire() -> None:
    sim = Simulation(world())
    assert run_line(sim, "node1", "timeout 5 sleep 2").exit == 0
    assert run_line(sim, "node1", "timeout 5 sleep 8").exit == 3


def test_invalid_xml_is_not_an_internal_error() -> None:
    result = run_line(Simulation(world()), "node1", "crm_simulate -R -x a.txt")
    assert (result.exit, result.stderr[:30]) == (78, "crm_simulate: XML is not well-")


@pytest.mark.parametrize(
    ("line", "supported", "unsupported"),
    [("crm resource help", "cleanup", "trace"), ("pcs tag --help", "create", "update")],
)
def test_help_marks_commands_that_are_not_simulated(line: str, supported: str, unsupported: str) -> None:
    output = Session("tutorial").run("node1", line).stdout
    entries = [entry.split() for entry in re.split(r"\n {4}(?=\w)", output.lower())]
    is_marked = {words[0]: "not simulated" in " ".join(words) for words in entries}
    assert is_marked[unsupported]
    assert not is_marked[supported]


def test_unsupported_option_is_named_without_a_cib_element() -> None:
    error = Session("tutorial").run("node1", "crm_resource --digests -r httpd").stderr
    assert "--digests" in error
    assert "<" not in error
