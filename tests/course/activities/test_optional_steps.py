"""Tests that the steps of the optional lessons accept equivalent solutions and reject typical mistakes."""

from functools import cache

import pytest

from hasim import Session
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.compiled import LESSONS
from hasim.course.lessons.registry import load_step
from hasim.course.solutions import Solution, parse_solution

VIP = "pcs resource create vip ocf:heartbeat:IPaddr2 ip=192.168.0.203"
HELPER = "crm configure primitive helper ocf:local:Worker"
AGENT = "/usr/lib/ocf/resource.d/local/Worker"
CLEANUP = "crm resource cleanup httpd"
EXPIRE = "crm resource meta web1 set failure-timeout 60s"
THRESHOLD = "crm resource meta httpd set migration-threshold"
STABLE_NAME = "/dev/disk/by-id/wwn-0x6001405000000000000000000000000"


def set_sbd_device(path: str, nodes: str = "all") -> Solution:
    return [{"at": nodes, "run": f"echo SBD_DEVICE={path} >> /etc/sysconfig/sbd"}]


def write_link_check(line: str) -> str:
    return f"echo '{line}' > /root/check-links"


ATTEMPTS = [
    ("clones/limit", "crm resource meta worker set clone-max 2", True),  # The tool updates the parent clone.
    ("clones/limit", "crm node standby node1", False),
    ("clones/limit", "crm resource meta workers set clone-node-max 2", False),
    ("clones/reports", "crm configure colocation c 50: reports pgs:Unpromoted", True),
    ("clones/reports", "crm configure colocation c -50: reports vip", True),
    ("clones/reports", "crm configure colocation c -inf: reports pgs:Promoted", False),
    ("clones/reports", "crm configure colocation c -inf: vip reports", False),
    ("clones/reports", "crm configure location l reports 100: node2", False),
    ("clones/unlock", "ssh node2 rm /var/lib/pgsql/tmp/PGSQL.lock", False),
    ("network/stickiness", "crm resource meta httpd set resource-stickiness 100", False),
    ("network/stickiness", "crm configure rsc_defaults resource-stickiness=499", True),
    ("network/stickiness", "crm configure rsc_defaults resource-stickiness=500", False),
    ("network/stickiness", "crm configure rsc_defaults resource-stickiness=0", False),
    ("network/stickiness", "crm resource meta web set resource-stickiness 200", True),
    ("network/refresh", "crm_attribute -N node1 -n default_ping_set -v 1000", False),
    ("network/refresh", "crm configure delete web_location", False),
    ("network/refresh", "attrd_updater --refresh", True),
    ("own/export", "pcs cluster cib", True),
    ("own/fail-back", "crm resource ban erp beta", False),
    ("own/fail-back", ["crm resource ban erp beta", "crm resource clear erp"], False),
    ("own/fail-back", "pcs constraint location erp prefers alpha=6000", True),
    ("own/weak-point", [{"fault": "host-down", "host": "10.1.0.12"}, {"fault": "power-off", "node": "alpha"}], False),
    ("own/weak-point", "crm resource stop erp", False),
    ("storage/address", f"{VIP} --group store --before fs", False),
    ("storage/address", VIP, False),
    ("storage/address", [VIP, "pcs constraint colocation add vip with store"], False),
    ("storage/address", [VIP, "pcs constraint colocation add vip with fs", "pcs constraint order fs then vip"], True),
    ("storage/address", [VIP, "crm configure colocation c inf: vip store", "crm configure order o store vip"], True),
    ("storage/write", "crm resource move store node1", False),
    ("storage/write", "ssh node2 'echo Open > /srv/web/news'", False),
    ("storage/write", "ssh node2 'echo Open > /srv/web/news'; rm /srv/web/news", True),
    ("watchdog/prepare", "ssh node3 'modprobe softdog; systemctl enable sbd; systemctl stop corosync'", False),
    ("remote/votes", "cat /etc/corosync/corosync.conf", True),
    ("watchdog/timeout", "crm configure property stonith-watchdog-timeout=-1", True),
    ("watchdog/timeout", "crm configure property stonith-enabled=false", False),
    ("watchdog/timeout", "crm configure property stonith-watchdog-timeout=10", False),
    ("watchdog/timeout", "crm_attribute -n stonith-watchdog-timeout -v 5", False),
    ("watchdog/timeout", "crm configure property stonith-watchdog-timeout=16s", True),
    ("watchdog/device", set_sbd_device("/dev/sde"), False),
    ("watchdog/device", set_sbd_device(f"{STABLE_NAME}f"), False),
    ("watchdog/device", set_sbd_device(f"{STABLE_NAME}e", "node1"), False),
    ("watchdog/device", set_sbd_device(f"{STABLE_NAME}e"), True),
    ("links/check", write_link_check("corosync-cfgtool -s"), False),
    ("links/check", write_link_check("corosync-cfgtool -s | grep -w connected"), False),
    ("links/check", write_link_check("corosync-cfgtool -s | grep disconnected"), False),
    ("links/check", write_link_check("! corosync-cfgtool -s | grep disconnected"), True),
    ("links/prepare", [{"at": "all", "run": "touch /var/log/told"}], False),
    ("links/prepare", [{"at": "all", "run": "chmod 777 /var/log"}], False),
    ("links/prepare", "touch /var/log/told; chown hacluster /var/log/told", False),
    ("links/prepare", [{"at": "all", "run": "touch /var/log/told; chmod 666 /var/log/told"}], True),
    ("remote/reconnect", "crm resource cleanup app", False),
    ("remote/retry", [{"at": "node2", "run": "crm resource param web1 set reconnect_interval 90"}], True),
    ("remote/retry", [{"at": "node2", "run": "crm resource param web1 set reconnect_interval 10min"}], False),
    ("remote/retry", [{"at": "node2", "run": EXPIRE}], True),
    (
        "remote/retry",
        [{"at": "node2", "run": f"crm resource param web1 set reconnect_interval 10min; {EXPIRE}"}],
        False,
    ),
    ("tuning/threshold-one", [f"{THRESHOLD} 1", CLEANUP], False),
    ("tuning/threshold-one", [CLEANUP, f"{THRESHOLD} 2"], False),
    ("tuning/expire", CLEANUP, False),
    ("tuning/expire", ["crm resource meta httpd set failure-timeout 30", CLEANUP], False),
    ("tuning/expire", ["crm configure rsc_defaults failure-timeout=12h", CLEANUP], True),
    ("agents/executable", f"chmod +x {AGENT}", False),
    ("agents/repair", "rm /run/worker.pid; crm resource cleanup worker", False),
    ("agents/repair", f"sed -i 's/stop) kill.*/stop) true ;;/' {AGENT}; crm resource cleanup worker", False),
    ("agents/second", f"{HELPER} op monitor interval=10s", False),
    ("agents/second", f"{HELPER} params pidfile=/run/2.pid op monitor interval=30s", True),
]


@cache
def replay_lesson(topic: str) -> dict[str, Session]:
    """Return the cluster at the start of each step of a topic's lesson, by step id."""
    lesson = next(lesson for lesson in LESSONS if topic in lesson.topics)
    starts = {}
    for cell in parse_cells(get_builtin_path(lesson.name, "crm").read_text("utf-8")):
        if cell.header:
            session = Session._from_header(cell.header)
        if cell.source.startswith("your_turn"):
            starts[cell.source.split('"')[1]] = session.fork(cell.id)
        for data in cell.inputs:
            session.apply(data)
    return starts


@pytest.mark.slow
@pytest.mark.exhaustive
@pytest.mark.parametrize(("step_id", "attempt", "is_accepted"), ATTEMPTS)
def test_step_judges_attempt(step_id: str, attempt: Solution, is_accepted: bool) -> None:
    step, session = load_step(step_id), replay_lesson(step_id.partition("/")[0])[step_id].fork("attempt")
    since = len(session.history)
    assert not step.evaluate_since(session, since).done
    for data in parse_solution(attempt, session.nodes):
        assert session.apply(data).result.exit == 0
        session.settle()
    result = step.evaluate_since(session, since)
    assert result.done == is_accepted, result.hint
    assert is_accepted or result.hint
