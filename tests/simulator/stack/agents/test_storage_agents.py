"""Tests for the file system, DRBD, and PostgreSQL agents under partitions and crashes."""

import pytest

from hasim import Session
from hasim.simulator.linux.storage.mount_table import list_mounts
from hasim.simulator.stack import Simulation, World, find_running, read_statuses
from tests.support.clusters import after, commit, fault, kill_daemon, servers, wait
from tests.support.storage import BASE, FS, format_shared_disk

PG = """\
primitive pg ocf:heartbeat:pgsql params rep_mode=sync node_list="node1 node2" master_ip=192.168.0.203 \\
    op monitor interval=10s role=Master op monitor interval=11s role=Slave
clone c pg meta promotable=true notify=true
"""
DRBD = """\
primitive drbd ocf:linbit:drbd params drbd_resource=r0 \\
    op monitor interval=10s role=Master op monitor interval=20s role=Slave
clone ms drbd meta promotable=true notify=true
"""
RESOURCE = "resource r0 {\n device /dev/drbd0;\n disk /dev/sdb1;\n}\n"


def create_data_directories(sim: Simulation) -> None:
    for node in sim.nodes:
        sim.machines[node] = sim.machines[node].with_file("/var/lib/pgsql/data/PG_VERSION", "15\n")


def create_drbd_files(sim: Simulation) -> None:
    for node in sim.nodes:
        machine = sim.machines[node].with_file("/etc/drbd.d/r0.res", RESOURCE)
        sim.machines[node] = machine.with_file("/usr/lib/ocf/resource.d/linbit/drbd", "", mode=0o755)


def get_roles(world: World, resource: str) -> dict[str, str]:
    return dict(next(iter(read_statuses(world).values())).resources[resource])


def test_filesystem_fails_over() -> None:
    world = after(servers(), format_shared_disk, commit(BASE + FS))
    assert find_running(world) == {"fs": ["node1"]}
    assert [one.directory for one in list_mounts(world.machines["node1"])] == ["/mnt"]
    world = after(world, fault("power-off", node="node1"))
    assert find_running(world) == {"fs": ["node2"]}


def test_filesystem_start_fails_without_device() -> None:
    world = after(servers(), commit(BASE + FS.replace("/dev/sdb1", "/dev/sdx1")))
    assert find_running(world) == {"fs": []}
    assert read_statuses(world)["node1"].failcounts["fs"] == {"node1": 1_000_000, "node2": 1_000_000}


def test_split_brain_causes_double_mount() -> None:
    world = after(servers(), format_shared_disk, commit(BASE + FS), fault("cut", between=["node1", "node2"]))
    assert find_running(world) == {"fs": ["node1", "node2"]}
    assert [record.kind for record in world.records].count("double-mount") == 1


@pytest.mark.slow
def test_crashed_postgres_primary_fails_to_restart() -> None:
    world = after(servers(), create_data_directories, commit(BASE + PG), wait(30))
    assert sorted(get_roles(world, "pg").values()) == ["Promoted", "Unpromoted"]
    first = next(node for node, role in get_roles(world, "pg").items() if role == "Promoted")
    other = next(node for node in world.nodes if node != first)
    world = after(world, fault("power-off", node=first), wait(30))
    assert get_roles(world, "pg") == {other: "Promoted"}
    world = after(world, fault("power-on", node=first), wait(60))
    assert get_roles(world, "pg") == {other: "Promoted"}
    assert next(iter(read_statuses(world).values())).failcounts["pg"] == {first: 1_000_000}


def test_killed_postgres_standby_is_restarted() -> None:
    world = after(servers(), create_data_directories, commit(BASE + PG), wait(30))
    standby = next(node for node, role in get_roles(world, "pg").items() if role == "Unpromoted")
    world = after(world, kill_daemon(standby, "postgres"), wait(20))
    assert get_roles(world, "pg")[standby] == "Unpromoted"


@pytest.mark.slow
def test_drbd_secondary_is_promoted_after_primary_loss() -> None:
    world = after(servers(), create_drbd_files, commit(BASE + DRBD), wait(30))
    assert sorted(get_roles(world, "drbd").values()) == ["Promoted", "Unpromoted"]
    first = next(node for node, role in get_roles(world, "drbd").items() if role == "Promoted")
    other = next(node for node in world.nodes if node != first)
    world = after(world, fault("power-off", node=first), wait(30))
    assert get_roles(world, "drbd") == {other: "Promoted"}
    world = after(world, fault("power-on", node=first), wait(60))
    assert get_roles(world, "drbd") == {first: "Unpromoted", other: "Promoted"}


def test_cloned_non_cluster_filesystem_does_not_start() -> None:
    world = after(servers(), format_shared_disk, commit(f"{BASE}{FS}\nclone c fs"))
    assert find_running(world) == {"fs": []}


def test_monitor_detects_lost_disk_at_check_level_10() -> None:
    """Without OCF_CHECK_LEVEL, a mount appears healthy after the path to its disk is lost."""
    for level, where in (("", "node1"), (" OCF_CHECK_LEVEL=10", "node2")):
        world = after(servers(), format_shared_disk, commit(f"{BASE}{FS}{level}"))
        world = after(world, fault("disk-lost", node="node1", disk="/dev/sdb"), wait(40))
        assert find_running(world) == {"fs": [where]}


@pytest.mark.parametrize(("mount", "status"), [("true", 1), ("mount /dev/data/web /mnt", 0)])
def test_volume_group_monitor_misses_lost_disk_while_mounted(mount: str, status: int) -> None:
    """On a real node, the agent's read of a mounted volume kept succeeding after the disk had gone."""
    session = Session("two-servers")
    session.run("node1", "vgcreate data /dev/sdb1; lvcreate -L 400 -n web data; mkfs.xfs /dev/data/web")
    assert session.run("node1", mount).exit == 0
    session.fault("disk-lost", node="node1", disk="/dev/sdb")
    variables = "OCF_ROOT=/usr/lib/ocf OCF_CHECK_LEVEL=10 OCF_RESKEY_vgname=data OCF_RESKEY_vg_access_mode=system_id"
    assert session.run("node1", f"{variables} /usr/lib/ocf/resource.d/heartbeat/LVM-activate monitor").exit == status
