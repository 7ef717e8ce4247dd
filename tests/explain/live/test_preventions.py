"""Tests that the first remedy removes the reason for a problem, so that the problem does not return."""

import pytest

from hasim import Session
from hasim.explain.live.fence_race import find_fence_race
from tests.explain.live.test_remedy_trials import NO_FENCING, play, type_remedy

pytestmark = pytest.mark.slow

ADDRESS = "pcs resource create vip IPaddr2 ip=192.168.0.77 cidr_netmask=24"
DEVICE = "pcs stonith create pdu fence_apc ip=192.168.0.250 username=apc password=apc 'pcmk_host_map=node1:1;node2:2'"
each_tool = pytest.mark.parametrize("tools", ["crm", "pcs"])


def build(*steps: str, unit: str = "", **arguments: object) -> Session:
    """Run steps on two servers that have the systemd unit "app" with the given settings."""
    session = Session("two-servers", **arguments)  # type: ignore[arg-type]
    for node in session.nodes:
        session.write(node, "/etc/systemd/system/app.service", f"[Service]\nExecStart=/bin/sleep infinity\n{unit}\n")
    return play(session, list(steps))


def count_fencings(session: Session) -> int:
    return sum(record.kind == "fenced" for record in session.records())


@each_tool
def test_dead_resource_gets_a_monitor(tools: str) -> None:
    session = build(NO_FENCING, "crm configure primitive job Dummy")
    session.kill("job")
    (remedy,) = session.remedies("job")
    assert remedy.changes[0].get_command(tools).startswith(tools)
    fixed = type_remedy(session, remedy, tools)
    fixed.kill("job")
    assert fixed.running()["job"]


def test_promoted_instance_gets_a_monitor_for_its_role() -> None:
    primitive = "crm configure primitive db ocf:pacemaker:Stateful op monitor interval=10s"
    session = build(NO_FENCING, primitive, "crm configure clone dbs db meta promotable=true")
    (promoted,) = (node for node, role in session.view().resources["db"].items() if role == "Promoted")
    session.kill("db", promoted)
    assert session.remedies("db")[0].commands == ("crm configure monitor db:Promoted 11s:20s",)


@each_tool
def test_slow_start_gets_a_timeout_on_all_nodes(tools: str) -> None:
    session = build(NO_FENCING, "crm configure primitive app systemd:app", unit="ExecStartPre=/bin/sleep 40")
    (remedy,) = session.remedies("app")
    fixed = type_remedy(session, remedy, tools)
    fixed.standby(fixed.running()["app"][0])
    assert fixed.running()["app"]


def test_timeout_of_a_unit_is_named() -> None:
    session = build(NO_FENCING, "pcs resource create app systemd:app", unit="ExecStartPre=/bin/sleep 95")
    assert "TimeoutStartSec" in session.why("app").cause
    assert "TimeoutStartSec" in str(session.remedies("app")[0])


def test_node_that_was_fenced_for_a_slow_stop_is_not_fenced_again() -> None:
    resource = "pcs resource create app systemd:app op stop timeout=20s"
    session = build(f"{DEVICE} pcmk_reboot_action=off", resource, unit="ExecStop=/bin/sleep 45")
    (host,) = session.running()["app"]
    session.standby(host)
    assert count_fencings(session) == 1
    assert "stop timeout" in str(session.remedies("app")[0])
    fixed = type_remedy(session, session.remedies(host)[0], "pcs")
    assert not any("timeout" in str(remedy) for remedy in fixed.remedies("app"))
    fixed.online(host)
    fixed.standby(fixed.running()["app"][0])
    assert fixed.running()["app"]
    assert count_fencings(fixed) == 1


@pytest.mark.parametrize(("dialect", "name"), [("1.1", "pcmk_delay_max"), ("2.1", "pcmk_delay_base")])
def test_fence_race_gets_a_delay(dialect: str, name: str) -> None:
    session = build(DEVICE, ADDRESS, dialect=dialect)
    session.partition(["node1"], ["node2"])
    (loser,) = (record.node for record in session.records() if record.kind == "fenced")
    remedy = session.remedies(loser)[-1]
    assert remedy.is_prevention
    assert name in str(remedy)
    fixed = type_remedy(session, remedy, "pcs")
    assert not any(name in str(remedy) for remedy in fixed.remedies(loser))
    fixed.heal()
    assert find_fence_race(fixed.world) is None


def test_node_that_cannot_reach_the_fence_device_has_lost_no_race() -> None:
    session = build(DEVICE, ADDRESS, "!unplug node1")
    assert count_fencings(session) == 1
    text = str(session.why("node1"))
    assert "asked to fence" not in text
    assert "pcmk_delay" not in text


@pytest.mark.parametrize("subject", ["node2", "job"])
def test_link_is_repaired_before_a_fenced_node_is_powered_on(subject: str) -> None:
    session = play(Session("tutorial"), ["crm configure primitive job Dummy", "crm resource ban job node1"])
    session.configure(fencing=True)
    session.partition(["node1"], ["node2"])
    session.wait(60)
    offers = [[change.key for change in remedy.changes] for remedy in session.remedies(subject)]
    assert [keys for keys in offers if "power-on" in keys] == [["reconnect", "power-on"]]
    session.heal()
    session.power("node2", on=True)
    assert session.running()["job"] == ["node2"]
    assert count_fencings(session) == 1


@pytest.mark.exhaustive(sample=1)
@each_tool
@pytest.mark.parametrize("option", [" --group stack", ""])
def test_database_is_started_after_its_address(option: str, tools: str) -> None:
    bind = r"@all printf '[mysqld]\nbind-address=192.168.0.77\n' > /etc/my.cnf.d/listen.cnf"
    other = "pcs resource create other IPaddr2 ip=192.168.0.78 cidr_netmask=24"
    database = "pcs resource create db systemd:mariadb"
    session = build("@all dnf install -y mariadb-server", bind, NO_FENCING, other, database + option, ADDRESS + option)
    remedy = session.remedies("db")[0]
    assert "vip" in str(remedy)
    fixed = type_remedy(session, remedy, tools)
    fixed.standby(fixed.running()["db"][0])
    assert fixed.running()["db"] == fixed.running()["vip"] != []


def test_lost_client_network_gets_a_ping_resource() -> None:
    session = build(NO_FENCING, ADDRESS, "!unplug node1", links=2)
    assert type_remedy(session, session.remedies("vip")[0], "pcs").running()["vip"] == ["node2"]


def test_split_brain_gets_fencing() -> None:
    session = build(NO_FENCING, ADDRESS)
    session.partition(["node1"], ["node2"])
    (remedy,) = session.remedies("vip")
    assert [change.key for change in remedy.changes] == ["reconnect", "prevent.fencing"]


def test_abandoned_copy_is_taken_back() -> None:
    session = build(NO_FENCING, ADDRESS, "killall -9 corosync")
    assert len(session.running()["vip"]) == 2
    assert len(type_remedy(session, session.remedies("vip")[0], "pcs").running()["vip"]) == 1


def test_fence_device_is_repaired_before_fencing_is_confirmed() -> None:
    session = build(DEVICE, ADDRESS, "pcs constraint location vip prefers node1")
    session.fault("host-down", host="192.168.0.250")
    session.power("node1", on=False)
    first, last = session.remedies("vip")
    assert "pdu" in str(first)
    assert (first.is_destructive, last.is_destructive) == (False, True)
