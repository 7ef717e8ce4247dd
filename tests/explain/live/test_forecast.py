"""Tests that an explanation announces an action only if it happens when the simulation continues."""

import re
from importlib.resources import files

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from hasim import Cluster, Session
from hasim.explain.live.plan_verification import PLANS
from hasim.simulator.stack.status.records import FenceSuccessRecord, OperationRecord
from tests.support.cib_strategies import make_settings

pytestmark = pytest.mark.slow

CONFIGURATION = """
primitive db ocf:pacemaker:Dummy op monitor interval=10s
primitive web ocf:pacemaker:Dummy op monitor interval=10s
primitive job ocf:pacemaker:Dummy op monitor interval=10s meta maintenance=false
group both web job
order db-first db both
location db-home db 100: n1
location web-home both 100: n2
"""
DISTURBANCES = (
    *(("power-off", node) for node in ("n1", "n2", "n3")),
    ("unplug", "n2"),
    ("run", "crm resource stop db"),
    ("run", "crm resource move db n3"),
    ("run", "crm resource maintenance both"),
    ("run", "crm resource unmanage web"),
    ("run", "crm node standby n2"),
    ("run", "crm resource param db set state /missing/db"),
    ("kill", "job"),
    ("kill", "db"),
)
OPERATIONS = {"be stopped": "stop", "start": "start", "move": "start", "be restarted": "start"}


@pytest.fixture(scope="module")
def saved() -> str:
    cluster = Session(
        "two-servers", nodes=["n1", "n2", "n3"], configure=f"property stonith-enabled=false{CONFIGURATION}"
    )
    cluster.configure(fencing=True)
    return cluster.dumps()


def disturb(session: Session, kind: str, target: str) -> None:
    if kind == "run":
        session.run("n1", target)
    elif kind != "kill":
        session.fault(kind, node=target)
    elif hosts := session.running().get(target):
        session.run(hosts[0], f"rm -f /run/Dummy-{target}.state")


@make_settings(40)
@given(st.lists(st.tuples(st.sampled_from(DISTURBANCES), st.sampled_from([0, 0.1, 5, 60])), min_size=1, max_size=3))
@example([(("power-off", "n3"), 60), (("power-off", "n2"), 60)])
@example([(("run", "crm resource maintenance both"), 5), (("kill", "job"), 60)])
@example([(("run", "crm resource move db n3"), 0.1)])
def test_announced_action_happens(saved: str, story: list[tuple[tuple[str, str], float]]) -> None:
    session = Session.loads(saved)
    for (kind, target), seconds in story:
        disturb(session, kind, target)
        session.wait(seconds)
    answers = {name: session.why(name).cause for name in ("db", "web", "job")}
    count = len(session.records())
    session.wait(600)
    later = session.records()[count:]
    done = {(item.resource, item.operation) for item in later if isinstance(item, OperationRecord) and not item.failed}
    is_fenced = any(isinstance(item, FenceSuccessRecord) for item in later)
    for name, answer in answers.items():
        if promise := re.search(rf"\b{name} will ({'|'.join(OPERATIONS)})", answer):
            operation = OPERATIONS[promise[1]]
            assert (name, operation) in done or (operation == "stop" and is_fenced), answer
        if denial := re.search(rf"plans to (stop|restart) {name} on", answer):
            assert (name, denial[1].removeprefix("re")) not in done, answer


def test_every_situation_that_announces_an_action_is_verified() -> None:
    catalog = files("hasim.i18n").joinpath("locale/en/LC_MESSAGES/hasim.po").read_text(encoding="utf-8")
    assert set(re.findall(r'msgid "situation\.(\S+)"\nmsgstr .* will ', catalog)) == set(PLANS)


def test_blocked_stop_names_what_it_waits_for() -> None:
    cluster = Cluster(["n1", "n2", "n3"], fencing=True)
    cluster.add_resource("db", preferred_node="n1")
    cluster.add_resource("web", preferred_node="n2")
    cluster.add_order("db", "web")
    cluster.power("n3", on=False)
    cluster.power("n2", on=False)
    assert cluster.why("db").cause.startswith(
        "The cluster plans to stop db on n1, but cannot: db waits for web; n2 is UNCLEAN"
    )
    assert "停止する予定ですが" in cluster.why("db", lang="ja").cause


def test_start_that_is_going_to_fail_is_not_promised() -> None:
    session = Session("tutorial")
    session.run("node2", "echo Broken >> /etc/httpd/conf/httpd.conf")
    session.run("node1", "crm node standby node1")
    assert "the start operation of httpd fails on node2" in session.why("httpd").cause
    assert session.why("vip").situation in ("moves", "starts")
