"""Tests that stub agents, like real ones, depend on the volumes and mounts that other resources provide."""

import pytest

from hasim.importers import parse_config
from hasim.session import Session

pytestmark = pytest.mark.slow

NODES = "node 1: a\nnode 2: b\nproperty stonith-enabled=false no-quorum-policy=ignore\n"
DATABASE = """\
primitive lvm LVM-activate params vgname=vg-pg vg_access_mode=system_id op monitor interval=30s
primitive fs Filesystem params device={device} directory=/srv/db fstype=xfs op monitor interval=20s
primitive db {agent} op monitor interval=30s
colocation db-with-fs inf: db fs
colocation fs-with-lvm inf: fs lvm
"""
VOLUME_FIRST = "order lvm-first Mandatory: lvm fs\n"
ORDERS = VOLUME_FIRST + "order fs-first Mandatory: fs db\n"
MIRROR = """\
primitive disk ocf:linbit:drbd params drbd_resource=r0 op monitor interval=15s role=Master op monitor interval=16s
ms ms-disk disk meta notify=true {meta}
primitive fs Filesystem params device=/dev/drbd0 directory=/srv/db fstype=xfs op monitor interval=20s
order disk-first Mandatory: ms-disk:promote fs:start
"""


def create_settled_session(text: str) -> Session:
    session = Session._from_header(parse_config(NODES + text).build_header())
    session.settle()
    return session


def get_roles(session: Session, name: str) -> dict[str, str]:
    view = session.view()
    assert view is not None
    return dict(view.resources[name])


def format_database(agent: str = "pgsql params pgdata=/srv/db/data", device: str = "/dev/vg-pg/data") -> str:
    return DATABASE.format(agent=agent, device=device)


@pytest.mark.parametrize("device", ["/dev/vg-pg/data", "/dev/mapper/vg--pg-data"])
def test_dependent_resources_fail_without_order_constraints(device: str) -> None:
    session = create_settled_session(format_database(device=device))
    assert get_roles(session, "lvm")
    assert not get_roles(session, "fs")
    assert not get_roles(session, "db")
    failures = session.run("a", "crm_mon -1").stdout
    assert f"Couldn't find device [{device}]" in failures
    assert "/srv/db/data does not exist" in failures


def test_ordered_resources_start_and_move() -> None:
    session = create_settled_session(format_database() + ORDERS)
    first = get_roles(session, "db")
    assert first == get_roles(session, "fs") == get_roles(session, "lvm") != {}
    session.run(next(iter(first)), f"crm node standby {next(iter(first))}")
    session.settle()
    assert get_roles(session, "db") == get_roles(session, "lvm") not in ({}, first)
    assert "Failed" not in session.run("a", "crm_mon -1").stdout


@pytest.mark.parametrize(
    "agent",
    [
        "pgsql params pgdata=/srv/database",
        "pgsql",
        "exportfs params directory=/srv/db clientspec=* fsid=1",
        "tomcat params pidfile=/srv/db/pid",
        "nfsserver params nfs_shared_infodir=/srv/db/state",
    ],
)
def test_paths_outside_mount_or_created_by_agent_are_not_required(agent: str) -> None:
    assert get_roles(create_settled_session(format_database(agent) + VOLUME_FIRST), "db")


def test_default_data_directory_requires_mount() -> None:
    text = format_database("mysql").replace("/srv/db", "/var/lib/mysql")
    assert not get_roles(create_settled_session(text), "db")
    assert get_roles(create_settled_session(text + ORDERS), "db")


def test_volume_group_stop_fails_with_busy_mount() -> None:
    """Without order constraints, all stops run in parallel, so the database still has open files when LVM stops."""
    session = create_settled_session(format_database() + ORDERS)
    (node,) = get_roles(session, "lvm")
    session.run(node, "crm configure delete lvm-first fs-first")
    session.run(node, f"crm node standby {node}")
    session.settle()
    assert "lvm stop on" in session.run(node, "crm_mon -1").stdout


def test_database_fails_when_mount_moves_away() -> None:
    session = create_settled_session(format_database() + ORDERS)
    (node,) = get_roles(session, "fs")
    session.run(node, "crm configure delete db-with-fs fs-first")
    session.run(node, f"crm resource move lvm {'b' if node == 'a' else 'a'}")
    session.settle()
    assert set(get_roles(session, "fs")) != {node}
    assert f"db start on {node} returned 'not installed'" in session.run(node, "crm_mon -1").stdout


def test_drbd_mounts_only_on_promoted_node() -> None:
    wrong = create_settled_session(
        MIRROR.format(meta="") + "colocation fs-with-disk inf: fs ms-disk\nlocation home fs 50: a\n"
        "location main ms-disk rule $role=Master 100: #uname eq b\n"
    )
    assert get_roles(wrong, "disk")["b"] == "Promoted"
    assert set(get_roles(wrong, "fs")) == {"b"}
    assert "Couldn't mount device [/dev/drbd0]" in wrong.run("a", "crm_mon -1").stdout
    right = create_settled_session(MIRROR.format(meta="") + "colocation fs-with-disk inf: fs ms-disk:Master\n")
    assert "Failed" not in right.run("a", "crm_mon -1").stdout


@pytest.mark.parametrize(("meta", "promoted"), [("", 1), ("master-max=2", 2)])
def test_drbd_primary_count_follows_master_max(meta: str, promoted: int) -> None:
    session = create_settled_session(MIRROR.format(meta=meta))
    assert list(get_roles(session, "disk").values()).count("Promoted") == promoted
    (node,) = [name for name, role in get_roles(session, "disk").items() if role == "Promoted"][:1]
    session.run(node, "killall -9 corosync")
    session.settle()
    holders = [
        name
        for name, one in session.world.machines.items()
        if any(each.data.get("promoted") for each in one.processes.find_by_name("drbd"))
    ]
    assert len(holders) == promoted


@pytest.mark.parametrize(
    "unmanaged",
    [
        "primitive fs Filesystem params device=/dev/sdz1 directory=/srv/db meta is-managed=false\n",
        "primitive fs Filesystem params device=/dev/sdz1 directory=/srv/db\ngroup g fs meta is-managed=false\n",
        "primitive fs Filesystem params device=/dev/sdz1 directory=/srv/db\nrsc_defaults is-managed=false\n",
    ],
)
def test_unmanaged_filesystem_is_assumed_mounted(unmanaged: str) -> None:
    database = "primitive db pgsql params pgdata=/srv/db/data op monitor interval=30s meta is-managed=true\n"
    assert get_roles(create_settled_session(unmanaged + database), "db")


@pytest.mark.parametrize(
    ("device", "mounted"),
    [("/dev/drbd1", True), ("/dev/drbd/by-res/r1/0", True), ("/dev/drbd/by-res/r0/0", False)],
)
def test_mount_requires_drbd_resource_named_in_device_path(device: str, mounted: bool) -> None:
    text = MIRROR.format(meta="target-role=Stopped").replace("/dev/drbd0", device).replace("order", "# order")
    other = "primitive more ocf:linbit:drbd params drbd_resource=r1\nms ms-more more meta notify=true\n"
    beside = "colocation fs-with-more inf: fs ms-more:Master\norder more-first Mandatory: ms-more:promote fs:start\n"
    assert bool(get_roles(create_settled_session(text + other + beside), "fs")) is mounted
