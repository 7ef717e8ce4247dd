"""Tests for the high-level actions of Session, such as kill, move, and cleanup."""

from collections.abc import Callable

import pytest

from hasim import Session
from hasim.course.lessons.compiled import LESSONS
from hasim.course.lessons.demos import build_demo
from hasim.replay.log.admin_node import read_resources
from hasim.session import SessionError, VerbError
from tests.support.client_outages import find_client_outages

pytestmark = pytest.mark.slow

CONFIG = """
primitive app ocf:pacemaker:Dummy op monitor interval=5
primitive unit systemd:chronyd op monitor interval=5
group stack app unit
primitive db ocf:pacemaker:Stateful op monitor interval=5 op monitor interval=4 role=Master
ms dbs db
property stonith-enabled=false
"""
BUNDLE = """
pcs property set stonith-enabled=false
pcs resource bundle create box container podman image=web replicas=2 network ip-range-start=192.168.0.50
pcs resource create app ocf:pacemaker:Dummy op monitor interval=5 bundle box
"""
DEMOS = {name: table for lesson in LESSONS for name, table in lesson.demos.items()}


def get_failcounts(session: Session) -> dict[str, dict[str, int]]:
    view = session.view()
    assert view is not None
    return view.failcounts


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("tools", ["crm", "pcs"])
@pytest.mark.parametrize("dialect", ["1.1", "2.1", "3.0"])
def test_actions_apply_to_groups_and_promotable_clones(dialect: str, tools: str) -> None:
    session = Session("two-servers", dialect=dialect, configure=CONFIG)
    session.kill("stack", settle=False)
    assert session.running() == {"app": [], "unit": [], "db": ["node1", "node2"]}
    session.kill("dbs")
    remaining = get_failcounts(session)["db"]["node2"]
    session.cleanup("stack", tools=tools)
    assert session.history[-2].input.to_json()["run"].split()[0] == tools
    session.cleanup("db", "node1", tools=tools)
    assert get_failcounts(session) == {"db": {"node2": remaining}}
    for force in (False, True):
        roles = session.history[-1].to_json()["resources"]["db"]
        source, target = sorted(roles, key=roles.get)
        session.move("db", target, force, tools=tools)
        assert session.history[-1].to_json()["resources"]["db"] == {target: "Promoted", source: "Unpromoted"}
        session.unmove("db", tools=tools)
        assert "cli-" not in session.fork().run("node1", "cibadmin -Q -o constraints").stdout
    session.standby("node1", tools=tools)
    assert session.running()["db"] == ["node2"]
    session.online("node1", tools=tools)
    assert session.running()["db"] == ["node1", "node2"]


@pytest.mark.parametrize("name", ["box", "app"])
def test_kill_in_bundle_affects_one_replica(name: str) -> None:
    session = Session.from_config(BUNDLE)
    session.kill(name, "node1", settle=False)
    assert len(session.running()["app"]) == 1
    session.wait(120)
    assert get_failcounts(session)
    session.cleanup("box")
    assert (len(session.running()["app"]), get_failcounts(session)) == (2, {})


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("demo", DEMOS)
def test_kill_stops_every_demo_resource(demo: str) -> None:
    session, rows = build_demo(DEMOS[demo], "en", "crm")
    tested = set()
    for row in (row for row in rows if row.keys() & {"at", "fault", "wait", "settle"}):
        session.apply(row)
        for name, nodes in session.running().items():
            for node in (node for node in nodes if (name, node) not in tested):
                tested.add((name, node))
                trial, primitive = session.fork(), next(read_resources(session.world)[name].leaves())
                if primitive.is_fence_device:
                    with pytest.raises(VerbError, match="fence device"):
                        trial.kill(name)
                elif primitive.is_remote_connection:
                    trial.kill(name, node)
                    assert get_failcounts(trial)[name][node]
                else:
                    trial.kill(name, node, settle=False)
                    assert trial.running()[name] == [other for other in nodes if other != node], name


def test_outage_depends_on_monitor_interval() -> None:
    seconds = []
    for interval in (10, 60):
        session = Session("tutorial")
        assert session.run("node1", f"pcs resource update httpd op monitor interval={interval}s").exit == 0
        session.settle()
        session.kill("httpd")
        outage = list(find_client_outages(session.records()))[-1]
        assert outage.end is not None
        seconds.append(outage.end - outage.start)
    assert seconds[1] - seconds[0] > 30


def test_kill_ignores_unrelated_apache_process() -> None:
    session = Session("tutorial")
    own = {process.pid for process in session.world.machines["node1"].processes.find_by_name("httpd")}
    edit = "sed -e 's/^Listen 80/Listen 81/' -e '/PidFile/d' /etc/httpd/conf/httpd.conf > /tmp/b.conf"
    session.run("node1", f"{edit}; httpd -f /tmp/b.conf -c 'PidFile /run/b.pid'; sleep 2")
    others = {process.pid for process in session.world.machines["node1"].processes.find_by_name("httpd")} - own
    assert others
    session.kill("httpd", settle=False)
    assert {process.pid for process in session.world.machines["node1"].processes.find_by_name("httpd")} == others


@pytest.mark.parametrize(("fault", "seconds"), [("power-off", 30), ("unplug", 30), ("unplug", 0)])
def test_commands_run_in_quorate_partition(fault: str, seconds: int) -> None:
    session = Session("two-servers", nodes=["a", "b", "c"], configure=CONFIG)
    session.fault(fault, node="a")
    session.wait(seconds)
    session.standby("b")
    assert session.running()["db"] == ["c"]


def test_undo_reverts_entire_action() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    world = session.world
    session.kill("web")
    assert Session.loads(session.dumps()).replay.mismatch is None
    session.undo()
    assert session.world is world


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda session: session.kill("wbe"), "Did you mean 'web'"),
        (lambda session: session.kill("httpd", "node2"), "not running on node2"),
        (lambda session: session.cleanup("httpd", "Node1"), "Did you mean 'node1'"),
        (lambda session: session.move("web", "node1"), "web is already running on node1"),
        (lambda session: session.unmove("x"), "Unknown resource"),
        (lambda session: session.standby("node9"), "Unknown node"),
        (lambda session: session.online("node1", tools="psc"), "Did you mean 'pcs'"),
        (lambda session: session.power("node1", "off"), "True or False"),
        (lambda session: session.view("node9"), "Unknown node"),
        (lambda session: session.cib("node9"), "Unknown node"),
        (lambda session: session.scores("node9"), "Unknown node"),
        (lambda session: session.run("nod1", "ls"), "Did you mean 'node1'"),
        (lambda session: session.kill("node1"), r"call power\('node1', on=False\)"),
        (lambda session: session.why("htpd"), "Did you mean 'httpd'"),
        (lambda session: session.why("httpd", "nod2"), "Did you mean 'node2'"),
        (lambda session: session.why("httpd", lang="jp"), "Unknown language"),
        (lambda session: session.why("httpd", moment=5), "moment=5 is out of range"),
        (lambda session: session.remedies("httpd", "node9"), "Unknown node"),
        (lambda session: session.fault("poweroff", node="node1"), "Did you mean 'power-off'"),
        (lambda session: session.fault("unplug"), "needs the keyword 'node'"),
        (lambda session: session.fault("unplug", node="node1", lnk=1), "Did you mean 'link'"),
        (lambda session: session.fault("unplug", node="node1", link=1), "links=2"),
        (lambda session: session.fault("cut", between=session.nodes, link=2), "Unknown link"),
        (lambda session: session.fault("cut", between=["node1", "node1"]), "different"),
        (lambda session: session.fault("host-down", host="192.168.1.1"), "Unknown host"),
        (lambda session: session.fault("disk-lost", node="node1", disk="sdb"), "Unknown shared disk"),
        (lambda session: session.apply({"fault": "unplug", "node": "node1", "link": 2}), "expected 0 or 1"),
        (lambda session: Session("tutorail"), "Did you mean 'tutorial'"),
    ],
)
def test_rejected_call_changes_nothing(call: Callable[[Session], object], message: str) -> None:
    session = Session("tutorial")
    step = session.wait(1)
    session.undo()
    session.replay.add_listener(lambda: pytest.fail("listeners must not be notified"))
    with pytest.raises(SessionError, match=message):
        call(session)
    assert (session.history, session.replay.redo_stack) == ((), (step,))


def test_errors_use_session_language() -> None:
    with pytest.raises(ValueError, match=r"^リソース 'wbe' はありません。'web'"):
        Session("tutorial", lang="ja").kill("wbe")


@pytest.mark.slow
@pytest.mark.parametrize(
    "fault",
    [
        {"kill": "httpd"},
        {"kill": "vip"},
        {"fault": "unreachable", "node": "node1", "host": "192.168.0.1"},
        {"fault": "power-off", "node": "node1"},
        {"fault": "cut", "between": ["node1", "node2"]},
    ],
    ids=str,
)
def test_quick_settle_misses_no_event_and_skips_unrelated_monitor(fault: dict[str, object]) -> None:
    session = Session("tutorial")
    session.add_resource("idle", monitor_interval=300)
    session.add_location("idle", "node2", 1000)
    session.apply(fault)
    full = session.fork().apply({"settle": True})
    quick = session.apply({"settle": True, "quick": True})
    assert [(each.time, each.text) for each in quick.records] == [(each.time, each.text) for each in full.records]
    assert quick.records
    assert quick.world.time < full.world.time - 100_000
