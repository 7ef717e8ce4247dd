"""Tests for alert agents and event selection."""

import re

import pytest

from hasim import Session
from tests.support.commands import run_command

SCRIPT = """\
#!/bin/sh
what="$CRM_alert_task$CRM_alert_attribute_name"
echo "$CRM_alert_kind $CRM_alert_node $what $CRM_alert_desc $extra" >> /var/log/events
"""
DUMMY = "crm configure primitive d ocf:pacemaker:Dummy op monitor interval=10s"


def create_alert_cluster(
    *commands: str, prepare: str = "touch /var/log/events; chown hacluster /var/log/events"
) -> Session:
    session = Session("two-servers", configure="property stonith-enabled=false")
    for node in session.nodes:
        session.write(node, "/usr/local/bin/tell", SCRIPT)
        session.run(node, f"chmod +x /usr/local/bin/tell; {prepare}")
    for line in commands:
        assert session.run("node1", line).exit == 0, line
    session.settle()
    return session


def test_alerts_report_local_operations_and_lost_nodes() -> None:
    session = create_alert_cluster("pcs alert create path=/usr/local/bin/tell id=tell options extra=more", DUMMY)
    assert (
        run_command(session, "cat /var/log/events") == "resource node1 start ok more\nresource node1 monitor ok more\n"
    )
    assert run_command(session, "cat /var/log/events", "node2") == ""
    session.fault("power-off", node="node1")
    session.settle()
    assert run_command(session, "cat /var/log/events", "node2").startswith(
        "node node1  lost more\nresource node2 start ok more\n"
    )


# As on real nodes with Pacemaker 2.1.5. Without a pause, it is a race, and three of four starts reported the peer.
@pytest.mark.parametrize(("pause", "own_alerts"), [(0, ["node node1 member"]), (10, [])])
def test_starting_node_reports_only_peers_that_join_after_its_controller_started(
    pause: int, own_alerts: list[str]
) -> None:
    session = create_alert_cluster("pcs alert create path=/usr/local/bin/tell")
    session.run("node2", "systemctl stop pacemaker corosync")
    session.settle()
    session.run("node2", f"systemctl start corosync; sleep {pause}; systemctl start pacemaker")
    session.settle()
    first, second = (run_command(session, "cat /var/log/events", node).splitlines() for node in session.nodes)
    assert [" ".join(line.split()) for line in first] == ["node node2 lost", "node node2 member"]
    assert [" ".join(line.split()) for line in second] == own_alerts


def test_select_filters_alerts() -> None:
    select = "select attributes { color }"
    session = create_alert_cluster(f'crm configure alert a "/usr/local/bin/tell" {select}', DUMMY)
    session.run("node1", "attrd_updater -n color -U red && attrd_updater -n size -U big")
    session.settle()
    output = "".join(session.run(node, "cat /var/log/events").stdout for node in session.nodes)
    assert "attribute node1 color" in output
    assert "size" not in output
    assert "resource" not in output


def test_sample_agent_writes_to_recipient() -> None:
    """The commands follow Red Hat's manual ("Using the sample alert agents")."""
    session = create_alert_cluster()
    for node in session.nodes:
        source = "/usr/share/pacemaker/alerts/alert_file.sh.sample"
        session.run(node, f"install --mode=0755 {source} /var/lib/pacemaker/alert_file.sh")
        session.run(node, "touch /var/log/pcmk_alert_file.log; chown hacluster:haclient /var/log/pcmk_alert_file.log")
    session.run("node1", "pcs alert create id=alert_file path=/var/lib/pacemaker/alert_file.sh")
    session.run("node1", "pcs alert recipient add alert_file id=my-alert_logfile value=/var/log/pcmk_alert_file.log")
    session.run("node1", DUMMY)
    session.settle()
    assert "Resource operation 'start' for 'd' on 'node1': ok" in run_command(
        session, "cat /var/log/pcmk_alert_file.log"
    )


@pytest.mark.parametrize(
    ("prepare", "is_written"),
    [
        ("true", False),
        ("touch /var/log/events", False),
        ("touch /var/log/events; chgrp haclient /var/log/events", False),
        ("touch /var/log/events; chgrp haclient /var/log/events; chmod g+w /var/log/events", True),
        ("touch /var/log/events; chmod 666 /var/log/events", True),
        ("sed -i s,/var/log/,/var/log/pacemaker/, /usr/local/bin/tell", True),
    ],
)
def test_agent_writes_only_where_hacluster_can(prepare: str, is_written: bool) -> None:
    session = create_alert_cluster("pcs alert create path=/usr/local/bin/tell", DUMMY, prepare=prepare)
    log = session.run("node1", "cat /var/log/events /var/log/pacemaker/events").stdout
    assert log.count("resource node1") == (2 if is_written else 0)


# The messages are those of real nodes with Pacemaker 2.1.5. Their shell, dash, words its own errors differently.
@pytest.mark.parametrize(
    ("prepare", "journal", "log_file"),
    [
        (
            "rm /usr/local/bin/tell",
            [r"notice: Could not send alert: Not installed \(/usr/local/bin/tell: No such file or directory\)$"],
            ["Could not send alert"],
        ),
        (
            "chmod -x /usr/local/bin/tell",
            ["error: Unable to execute a: Permission denied$", "completed but exited with status 4$"],
            ["exited with status 4$"],
        ),
        *(
            (f"chmod {mode} /usr/local/bin/tell", ["Permission denied$", "status 4$"], ["exited with status 4$"])
            for mode in (700, 744)
        ),
        (
            "true",
            [r"notice: Alert \[\d+\] completed but exited with status [12]$"],
            [r"info: a\[\d+\] error output \[ .*/var/log/events: Permission denied \]$", "exited with status"],
        ),
        ("echo 'exit 3' > /usr/local/bin/tell", ["exited with status 3$"], ["exited with status 3$"]),
        ("echo 'echo oops >&2' > /usr/local/bin/tell", [], [r"error output \[ oops \]$"]),
        ("echo 'echo hello' > /usr/local/bin/tell", [], []),
    ],
)
def test_failed_agent_is_only_logged(prepare: str, journal: list[str], log_file: list[str]) -> None:
    session = create_alert_cluster("pcs alert create path=/usr/local/bin/tell id=a", DUMMY, prepare=prepare)
    assert session.running() == {"d": ["node1"]}
    for command, patterns in (("journalctl -u pacemaker", journal), ("cat /var/log/pacemaker/pacemaker.log", log_file)):
        output = run_command(session, command)
        lines = re.findall(r"(?im)^.*pacemaker-execd.*(?:alert|error).*$", output)
        # One alert is sent for the start, and one for the first monitor operation.
        assert len(lines) == 2 * len(patterns), lines
        assert all(map(re.search, patterns * 2, lines, strict=False)), lines


@pytest.mark.parametrize(("mode", "runs"), [(700, False), (711, False), (755, True)])
def test_agent_can_be_tested_as_hacluster(mode: int, runs: bool) -> None:
    session = Session("tutorial")
    session.run("node1", f"echo 'echo hello' > /usr/local/bin/tell; chmod {mode} /usr/local/bin/tell")
    assert (session.run("node1", "sudo -u hacluster /usr/local/bin/tell").stdout == "hello\n") == runs
