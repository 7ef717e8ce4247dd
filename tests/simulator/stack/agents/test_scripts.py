"""Tests for OCF shell script agents. See `tests/data/script-sessions` for recordings from real nodes."""

import pickle

import pytest

from hasim import Session
from hasim.analysis import OutageSearch
from hasim.simulator.stack.status.cluster_status import find_running

pytestmark = pytest.mark.slow

DIRECTORY = "/usr/lib/ocf/resource.d"
AGENT = f"{DIRECTORY}/local/Mine"
TEMPLATE = """\
#!/bin/bash
. "$OCF_ROOT/lib/heartbeat/ocf-shellfuncs"
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE
case $1 in
meta-data) echo '<resource-agent name="Mine"><parameters><parameter name="color"/></parameters></resource-agent>' ;;
start) {start} ;;
stop) {stop} ;;
monitor) {monitor} ;;
*) exit $OCF_ERR_UNIMPLEMENTED ;;
esac
"""


def create_session(
    start: str = "touch $state", stop: str = "rm -f $state", monitor: str = "[ -f $state ] || exit 7", options: str = ""
) -> Session:
    """Return a cluster with a newly added resource `m` that prefers node1."""
    session = Session("two-servers", configure="property stonith-enabled=false\n")
    for node in ("node1", "node2"):
        session.write(node, AGENT, TEMPLATE.format(start=start, stop=stop, monitor=monitor))
        session.run(node, f"chmod +x {AGENT}")
    session.write(
        "node1",
        "/root/m.crm",
        f"primitive m ocf:local:Mine op monitor interval=10s {options}\nlocation l m 100: node1\n",
    )
    result = session.run("node1", "crm configure load update /root/m.crm")
    assert result.exit == 0, result
    return session


def read_status(session: Session) -> str:
    return session.run("node1", "crm_mon -1").stdout


def read_file(session: Session, path: str) -> str:
    return session.run("node1", f"cat {path}").stdout


def test_script_resumes_after_sleep_without_repeating_commands() -> None:
    session = create_session(
        start='for i in 1 2; do echo $i >> /root/log; sh -c "sleep 4; echo slept >> /root/log"; done; touch $state'
    )
    session.wait(5)
    assert (read_file(session, "/root/log"), find_running(session.world)) == ("1\nslept\n2\n", {"m": []})
    assert pickle.loads(pickle.dumps(session.world.stacks["node1"].executor.in_flight["m"].progress.continuation))
    session.settle()
    assert (read_file(session, "/root/log"), find_running(session.world)) == ("1\nslept\n2\nslept\n", {"m": ["node1"]})


def test_polling_loop_sees_later_changes() -> None:
    session = create_session(start="until [ -f /root/go ]; do sleep 1; done; touch $state")
    session.wait(8)
    assert find_running(session.world) == {"m": []}
    session.run("node1", "touch /root/go")
    session.wait(2)
    assert find_running(session.world) == {"m": ["node1"]}


def test_timeout_kills_script() -> None:
    session = create_session(start="sleep 30; touch /root/late")
    session.wait(60)
    assert "did not complete within 20s" in read_status(session)
    assert session.run("node1", "test -e /root/late").exit == 1


def test_endless_loop_times_out_with_message() -> None:
    session = create_session(start="while :; do :; done")
    assert session.settle()
    assert "Timed Out: not simulated by hasim: a script that runs this many commands" in read_status(session)


@pytest.mark.parametrize(
    ("command", "named"),
    [
        ("python3 -c pass", "the program /usr/bin/python3"),
        ("sh -c 'echo $RANDOM' 2> /dev/null", "the shell variable $RANDOM"),
        ("ocf_take_lock /run/lock", "ocf_take_lock"),
        (". $OCF_FUNCTIONS_DIR/findif.sh", "findif.sh"),
        ("ssh node2 sleep 5", "waiting for ssh"),
        ("f() { f; }; f", "commands nested this deeply"),
    ],
)
def test_unsupported_command_fails_action_with_message(command: str, named: str) -> None:
    session = create_session(start=f"{command}; touch $state")
    session.settle()
    assert find_running(session.world) == {"m": []}
    assert f"not simulated by hasim: {named}" in read_status(session)


def test_script_controls_systemd_unit() -> None:
    session = create_session(
        start="echo start >> /root/log; systemctl restart httpd && curl -sf localhost/server-status > /dev/null",
        stop="systemctl stop httpd; systemctl is-active httpd >> /root/log; true",
        monitor="systemctl -q is-active httpd || exit 7",
    )
    session.settle()
    assert find_running(session.world) == {"m": ["node1"]}
    session.standby("node1")
    assert find_running(session.world) == {"m": ["node2"]}
    assert read_file(session, "/root/log") == "start\ninactive\n"
    assert "Failed" not in read_status(session)


def test_monitor_with_side_effects_is_never_skipped() -> None:
    session = create_session(monitor="[ -f $state ] || exit 7; ocf_log info checked")
    session.wait(105)
    assert session.run("node1", "journalctl | grep -c 'Mine(m).*INFO: checked'").stdout == "11\n"


def test_monitor_that_reads_clock_is_never_skipped() -> None:
    session = create_session(
        start="date +%s > $state", monitor="[ -f $state ] && (( $(date +%s) < $(< $state) + 95 )) || exit 7"
    )
    session.wait(90)
    assert "Failed" not in read_status(session)
    session.wait(20)
    assert "m 10s-interval monitor on node1 returned 'not running'" in read_status(session)


def test_healthy_monitor_is_skipped_while_idle() -> None:
    session = create_session()
    session.wait(60)
    before = session.world.number
    assert session.wait(600).settled
    assert session.world.number - before < 20


def test_killed_resource_stops_immediately_and_recovers() -> None:
    session = create_session()
    session.settle()
    session.kill("m", settle=False)
    assert find_running(session.world) == {"m": []}
    session.settle()
    assert find_running(session.world) == {"m": ["node1"]}
    assert 0 < session.downtime("m")["seconds"].sum() <= 11


def test_script_that_monitors_node_attribute_fails_over() -> None:
    session = create_session(
        start="attrd_updater -n up -U 1",
        stop="attrd_updater -n up -U 0",
        monitor="attrd_updater -n up -Q | grep -q 'value=\"1\"' || exit 7",
    )
    session.settle()
    assert find_running(session.world) == {"m": ["node1"]}
    session.power("node1", on=False)
    assert find_running(session.world) == {"m": ["node2"]}


def test_crm_validates_parameters_against_metadata() -> None:
    session = create_session()
    assert "color" in session.run("node1", "crm ra info ocf:local:Mine").stdout
    assert "local" in session.run("node1", "crm ra classes").stdout
    assert "colour" in str(session.run("node1", "crm configure primitive n ocf:local:Mine params colour=red"))
    session.run("node1", f"sed -i 's/<parameters>//' {AGENT}")
    assert "got no meta-data" in str(session.run("node1", "crm ra info ocf:local:Mine"))
    assert "color" in session.run("node1", "ssh node2 crm ra info ocf:local:Mine").stdout


def test_forced_action_requires_executable_file() -> None:
    assert create_session().run("node1", f"chmod -x {AGENT}; crm_resource --force-check -r m").exit == 4


def test_outage_search_runs_script() -> None:
    session = create_session(start='[ "$(uname -n)" = node1 ] && touch $state')
    session.settle()
    summary = next(OutageSearch(session).run(lambda: True))
    assert (summary.event.key, summary.outcomes[0].nodes) == ("power-off:node1", ())


def test_packaged_agent_runs_from_shell() -> None:
    session = Session("two-servers")
    agent = f"OCF_ROOT=/usr/lib/ocf OCF_RESKEY_ip=192.168.0.77 {DIRECTORY}/heartbeat/IPaddr2"
    line = f"for action in monitor start monitor nosuch; do {agent} $action > /dev/null; echo $?; done"
    assert session.run("node1", line).stdout == "7\n0\n0\n3\n"
    assert "192.168.0.77" in session.world.machines["node1"].addresses


def test_copy_of_packaged_agent_runs() -> None:
    session = Session("two-servers", configure="property stonith-enabled=false\n")
    session.run("node1", f"mkdir {DIRECTORY}/local; cp {DIRECTORY}/pacemaker/Dummy {AGENT}")
    session.run("node1", "pcs resource create m ocf:local:Mine op_sleep=2")
    session.settle()
    assert find_running(session.world) == {"m": ["node1"]}


def test_script_replaces_stub_in_imported_cluster() -> None:
    session = Session.from_config("primitive m ocf:local:Mine op monitor interval=10s\nproperty stonith-enabled=false")
    for node in session.world.nodes:
        session.write(node, AGENT, TEMPLATE.format(start="touch $state", stop=":", monitor="[ -f $state ] || exit 7"))
    session.settle()
    [node] = find_running(session.world)["m"]
    assert session.run(node, "test -f /run/resource-agents/m").exit == 0
