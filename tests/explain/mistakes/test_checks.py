"""Tests for the checks that `Session.why` and ``hasim check`` share."""

import pytest

from hasim import Session
from hasim.analysis import Disturbance, OutageSearch, ServiceVerdict
from hasim.analysis.fault_injection import inject_disturbance
from hasim.core.scheduler import schedule
from hasim.explain.mistakes.checks import find_config_errors
from hasim.importers import parse_config
from hasim.importers.scheduler_forecast import simulate_startup
from hasim.simulator.stack.status.service_availability import find_services

OP = "op monitor interval=10"
BASE = "node 1: a\nnode 2: b\nproperty stonith-enabled=false\n"
APP = f"primitive app ocf:pacemaker:Dummy {OP}\n"
VIP = f"primitive vip IPaddr2 params ip=10.0.0.50 cidr_netmask=24 {OP}\n"
WEB = f"primitive web apache {OP}\n"
MOUNTS = "".join(f"primitive fs{n} Filesystem params device=/dev/sdb directory=/{n} fstype=xfs {OP}\n" for n in "12")


@pytest.mark.exhaustive(sample=5)
@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (APP + "property migration-threshold=1", "Set migration-threshold as a resource meta-attribute"),
        (APP + "property resource_stickiness=1", "Set resource-stickiness as a resource meta-attribute"),
        (APP + "property stonith-enabld=false", "Did you mean stonith-enabled?"),
        (APP + "property no-quorum-policy=ignor", "no-quorum-policy=ignor is ignored"),
        (APP + "rsc_defaults migration-treshold=1", "Did you mean migration-threshold?"),
        (APP + "rsc_defaults stickiness=1", "Did you mean resource-stickiness?"),
        (APP + "rsc_defaults is-managed=ture", "true, false"),
        (APP + "rsc_defaults no-quorum-policy=ignore", "Set no-quorum-policy as a cluster property"),
        (f"primitive app Dummy params failure-timeout=5 {OP}", "Set failure-timeout as a meta-attribute"),
        (f"primitive app Dummy meta on-fail=block {OP}", "Set on-fail in an operation"),
        (f"primitive app Dummy {OP} migration-threshold=1", "in an operation of app"),
        (VIP.replace("cidr_netmask", "cidr_netmsk"), "Did you mean cidr_netmask?"),
        (f"primitive app Dummy meta clone-max=1 {OP}\nclone apps app", "of the clone"),
        (VIP + WEB + "order o Mandatory: vip web", "No colocation keeps web with vip"),
        (VIP + WEB + "order o Mandatory: web vip", "No colocation keeps vip with web"),
        (VIP + WEB, "Clients cannot reach web through vip"),
        (APP + "location cli-prefer-app app role=Started inf: b", "crm resource clear app"),
        ("primitive app Dummy", "No recurring monitor"),
        (f"primitive db ocf:pacemaker:Stateful {OP}\nms dbs db", "promoted role"),
        (MOUNTS, "the same device, /dev/sdb"),
    ],
)
def test_mistake_is_described(text: str, expected: str) -> None:
    (error,) = find_config_errors(schedule(simulate_startup(parse_config(BASE + text).cib), 0))
    assert expected in error.describe("en")
    assert error.subject in error.describe("ja")


@pytest.mark.parametrize(
    "text",
    [
        VIP + WEB + "order o Mandatory: vip web\ncolocation c inf: web vip",
        VIP + WEB + APP + "group g vip web\norder o Mandatory: g app",
        WEB + APP + "clone webs web\nclone apps app\norder o Mandatory: webs apps",
        APP + "primitive f stonith:fence_apc params ip=h priority=1 pcmk_host_list=a\norder o Mandatory: f app",
        MOUNTS + "group g fs1 fs2",
        MOUNTS + "location l1 fs1 -inf: a\nlocation l2 fs2 -inf: b",
        MOUNTS.replace("xfs", "gfs2"),
        f"primitive app ocf:acme:app params priority=1 timeout=5 meta owner=me {OP}",
    ],
)
def test_correct_configuration_has_no_findings(text: str) -> None:
    assert find_config_errors(schedule(simulate_startup(parse_config(BASE + text).cib), 0)) == ()


def start_cluster(text: str) -> Session:
    session = Session._from_header(parse_config(text).build_header())
    session.settle()
    return session


@pytest.mark.slow
def test_deciding_mistake_comes_first() -> None:
    session = start_cluster(BASE.replace("enabled", "enabld") + APP)
    assert session.why("app").cause.startswith("stonith-enabld=false is ignored")


@pytest.mark.slow
def test_irrelevant_mistake_follows_the_cause() -> None:
    session = start_cluster(BASE + APP + "rsc_defaults target-role=Stopped migration-treshold=1")
    first, _, second, *_ = str(session.why("app")).splitlines()
    assert "target-role" in first
    assert "treshold" not in first
    assert "treshold" in second


@pytest.mark.exhaustive
def test_misspelled_stickiness_explains_a_failback() -> None:
    session = start_cluster(BASE + APP + "location home app 50: a\nrsc_defaults resource-stickyness=100")
    session.standby("a")
    session.online("a")
    assert session.why("app").cause.startswith("resource-stickyness=100 is ignored")


@pytest.mark.exhaustive
def test_failed_stop_without_fencing_fails_the_check() -> None:
    session = start_cluster(BASE + "primitive app ocf:pacemaker:Dummy " + OP)
    session.run("a", "rm /run/Dummy-app.state; rm /usr/lib/ocf/resource.d/pacemaker/Dummy; crm resource stop app")
    session.settle()
    assert "resource:app blocked" in [error.key for error in OutageSearch(session).config_errors]


def test_unmonitored_apache_stays_down_after_its_failure(monkeypatch: pytest.MonkeyPatch) -> None:
    world, event = start_cluster(BASE + "primitive web apache").world, Disturbance("fails", "a", "web")
    result = inject_disturbance(world, event, find_services(world))
    assert result is not None
    assert [outcome.verdict for outcome in result.outcomes] == [ServiceVerdict.DOWN]
    monkeypatch.setattr("hasim.analysis.faults.build_break_command", lambda *args: "true")
    assert inject_disturbance(world, event, find_services(world)) is None


@pytest.mark.slow
def test_address_without_its_server_is_down() -> None:
    world = start_cluster(BASE + VIP + WEB + "clone webs web\nrsc_defaults migration-threshold=1").world
    result = inject_disturbance(world, Disturbance("fails", "a", "web"), find_services(world))
    assert result is not None
    assert [outcome.service for outcome in result.outages] == ["vip"]
