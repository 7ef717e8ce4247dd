"""Tests for SBD self-fencing with and without shared disks."""

import pytest

from hasim import Session
from hasim.importers import parse_config
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.sbd.state import list_sbd_storage
from tests.support.commands import run_command
from tests.support.sbd import create_sbd_cluster

pytestmark = pytest.mark.slow

DUMMY = "primitive d ocf:pacemaker:Dummy op monitor interval=10s"
ON_3 = f"crm configure {DUMMY}; crm configure location l d 100: node3"


def filter_records(session: Session, *kinds: str) -> list[EventRecord]:
    return [record for record in session.records() if record.kind in kinds]


def test_diskless_node_resets_on_quorum_loss_before_fencing_ends() -> None:
    session = create_sbd_cluster(properties="stonith-watchdog-timeout=10")
    assert "have-watchdog=true" in run_command(session, "crm configure show")
    run_command(session, ON_3)
    session.settle()
    session.fault("unplug", node="node3")
    session.settle()
    [reset] = filter_records(session, "watchdog")
    [fenced] = filter_records(session, "fenced")
    assert (reset.node, reset.details["why"]) == ("node3", "quorum")
    assert reset.time < fenced.time
    started = [record for record in filter_records(session, "operation") if record.details["operation"] == "start"][-1]
    assert started.node != "node3"
    assert started.time > fenced.time
    assert session.running()["d"] == [started.node]


DISK = "/dev/sde"
STABLE_NAME = "/dev/disk/by-id/scsi-36001405000000000000000000000000e"
ALL = "/dev/sde;/dev/sdf;/dev/sdg"


def test_reset_message_on_disk_resets_node() -> None:
    session = create_sbd_cluster(2, DISK)
    assert run_command(session, f"sbd -d {DISK} list") == "0\tnode1\tclear\t\n1\tnode2\tclear\t\n"
    started_at = session.world.time
    run_command(session, f"sbd -d {DISK} message node2 reset")
    assert session.world.time - started_at >= 10_000
    [panic] = filter_records(session, "panic")
    assert panic.node == "node2"
    assert panic.time - started_at <= 1100
    assert run_command(session, f"sbd -d {DISK} list").splitlines()[1] == "1\tnode2\treset\tnode1"
    session.settle()
    assert run_command(session, f"sbd -d {DISK} list").splitlines()[1] == "1\tnode2\tclear\t"


def test_disk_can_be_lost_and_found_by_one_node() -> None:
    session = Session("two-servers")
    session.run("node1", "sbd -d /dev/sde create")
    session.fault("disk-lost", node="node1", disk="/dev/sde")
    assert [session.run(node, "sbd -d /dev/sde list").exit for node in session.nodes] == [1, 0]
    session.fault("disk-found", node="node1", disk="/dev/sde")
    assert session.run("node1", "sbd -d /dev/sde list").exit == 0


def test_stable_name_refers_to_the_same_disk() -> None:
    session = create_sbd_cluster(2, STABLE_NAME)
    assert run_command(session, f"readlink {STABLE_NAME}", "node2") == "../../sde\n"
    assert "node2" in run_command(session, f"sbd -d {DISK} list")
    assert list_sbd_storage(session.world) == {DISK: "192.168.0.241"}


def test_imported_cluster_can_use_a_stable_name() -> None:
    device = f"primitive fence stonith:fence_sbd params devices={STABLE_NAME}"
    session = Session._from_header(parse_config(f"node 1: a\nnode 2: b\n{device}").build_header("en"))
    session.settle()
    assert "\tb\t" in run_command(session, f"sbd -d {STABLE_NAME} list", "a")


def test_node_survives_loss_of_disk_majority_only_with_quorum() -> None:
    session = create_sbd_cluster(3, ALL, properties="stonith-enabled=false")
    for host in ("192.168.0.241", "192.168.0.242"):
        session.fault("host-down", host=host)
        session.settle()
        assert filter_records(session, "watchdog") == []
    assert "surviving on pacemaker" in run_command(session, "journalctl -u sbd", "node3")
    session.fault("unplug", node="node3")
    session.settle()
    assert [(one.node, one.details["why"]) for one in filter_records(session, "watchdog")] == [("node3", "disks")]


def test_frozen_corosync_resets_diskless_node() -> None:
    session = create_sbd_cluster(3, properties="stonith-watchdog-timeout=10")
    run_command(session, ON_3)
    session.settle()
    assert session.run("node3", "kill -STOP $(pidof pacemaker-based)").exit == 3
    run_command(session, "pkill -STOP corosync", "node3")
    session.settle()
    [reset], [fenced] = filter_records(session, "watchdog"), filter_records(session, "fenced")
    assert (reset.node, reset.details["why"]) == ("node3", "corosync")
    assert reset.time < fenced.time


def test_suicide_policy_resets_inquorate_node_despite_disk_access() -> None:
    session = create_sbd_cluster(3, DISK, properties="stonith-watchdog-timeout=10 no-quorum-policy=suicide")
    session.fault("cut", between=["node3", "node1"])
    session.fault("cut", between=["node3", "node2"])
    session.wait(6)
    assert [(one.node, one.details["why"]) for one in filter_records(session, "watchdog")] == [("node3", "quorum")]


def test_frozen_or_killed_sbd_triggers_watchdog() -> None:
    session = create_sbd_cluster(3, properties="stonith-watchdog-timeout=10")
    run_command(session, "pkill -STOP sbd", "node3")
    started_at = session.world.time
    session.settle()
    [reset] = filter_records(session, "watchdog")
    assert reset.time - started_at <= 6000
    run_command(session, "pkill -9 sbd", "node2")
    session.settle()
    assert len(filter_records(session, "watchdog")) == 1, "systemd has started it again in time"
    disks = create_sbd_cluster(2, DISK, properties="stonith-enabled=false")
    run_command(disks, "kill -9 $(cat /run/sbd.pid)", "node2")
    disks.settle()
    assert [one.node for one in filter_records(disks, "watchdog")] == ["node2"]


def test_pacemaker_exits_on_invalid_stonith_watchdog_timeout() -> None:
    session = Session("two-servers")
    run_command(session, "crm configure property stonith-watchdog-timeout=10")
    session.settle()
    assert [one.node for one in filter_records(session, "fatal")] == ["node1", "node2"]
    assert session.view("node1") is None
    short = create_sbd_cluster(3, settings="SBD_WATCHDOG_TIMEOUT=15", properties="stonith-watchdog-timeout=10")
    assert "too short (must be >15000ms)" in filter_records(short, "fatal")[0].text


def test_startmode_clean_prevents_start_after_fencing() -> None:
    session = create_sbd_cluster(2, DISK, "SBD_STARTMODE=clean", "stonith-enabled=false")
    run_command(session, f"sbd -d {DISK} message node2 reset")
    session.settle()
    assert run_command(session, "systemctl is-active sbd pacemaker", "node2", status=3) == "failed\ninactive\n"
    run_command(session, f"sbd -d {DISK} message node2 clear")
    run_command(session, "systemctl start pacemaker", "node2")
    session.settle()
    assert run_command(session, "systemctl is-active sbd pacemaker", "node2") == "active\nactive\n"


def test_external_sbd_increases_short_stonith_timeout_and_fences() -> None:
    session = create_sbd_cluster(2, DISK, properties="stonith-timeout=5")
    run_command(session, "crm configure primitive s stonith:external/sbd")
    session.settle()
    assert "stonith-timeout=24" in run_command(session, "crm configure show")
    run_command(session, "stonith_admin -B node2")
    assert [one.node for one in filter_records(session, "panic")] == ["node2"]


def test_sbd_starts_and_stops_only_with_cluster() -> None:
    session = create_sbd_cluster(2, DISK, properties="stonith-enabled=false")
    assert "may be requested by dependency only" in run_command(session, "systemctl stop sbd", status=4)
    run_command(session, "crm cluster stop")
    assert run_command(session, "systemctl is-active sbd", status=3) == "inactive\n"
    session.settle()
    assert filter_records(session, "watchdog") == []


def test_crm_cluster_init_enables_sbd() -> None:
    session = Session("two-servers")
    assert "should specify sbd device" in run_command(session, "crm cluster init sbd", status=1)
    run_command(session, "crm cluster init sbd -s /dev/sde -y")
    session.settle()
    assert session.running()["stonith-sbd"] != []
    assert all(stack.sbd is not None for stack in session.world.stacks.values())


def test_pcs_enables_sbd_with_tie_breaker() -> None:
    session = Session("two-servers")
    run_command(session, "pcs cluster stop --all")
    assert "does not exist on node 'node2'" in run_command(session, "pcs stonith sbd enable", status=1)
    for node in session.nodes:
        run_command(session, "echo softdog > /etc/modules-load.d/watchdog.conf; modprobe softdog", node)
    run_command(session, "pcs stonith sbd enable; pcs cluster start --all")
    session.settle()
    assert run_command(session, "pcs stonith sbd status", "node2").splitlines()[2:] == [
        "node1: YES | YES | YES",
        "node2: YES | YES | YES",
    ]
    run_command(session, "pcs property set stonith-watchdog-timeout=5", status=1)
    run_command(session, "pcs property set stonith-watchdog-timeout=10")
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    assert [one.node for one in filter_records(session, "watchdog")] == ["node2"]
