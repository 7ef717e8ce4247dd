"""Stand-ins need what other resources of the configuration bring to their machine, as the real agents do."""

from __future__ import annotations

import pytest

from hasim.importers import parse_config
from hasim.session import Session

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


def settled(text: str) -> Session:
    session = parse_config(NODES + text).create_session()
    session.settle()
    return session


def where(session: Session, name: str) -> dict[str, str]:
    view = session.view()
    assert view is not None
    return dict(view.resources[name])


def database(agent: str = "pgsql params pgdata=/srv/db/data", device: str = "/dev/vg-pg/data") -> str:
    return DATABASE.format(agent=agent, device=device)


@pytest.mark.parametrize("device", ["/dev/vg-pg/data", "/dev/mapper/vg--pg-data"])
def test_without_an_order_a_mount_comes_before_its_volume_and_a_database_before_its_mount(device: str) -> None:
    session = settled(database(device=device))
    assert where(session, "lvm")
    assert not where(session, "fs")
    assert not where(session, "db")
    failures = session.run("a", "crm_mon -1").stdout
    assert f"Couldn't find device [{device}]" in failures
    assert "/srv/db/data does not exist" in failures


def test_with_orders_everything_runs_and_moves() -> None:
    session = settled(database() + ORDERS)
    first = where(session, "db")
    assert first == where(session, "fs") == where(session, "lvm") != {}
    session.run(next(iter(first)), f"crm node standby {next(iter(first))}")
    session.settle()
    assert where(session, "db") == where(session, "lvm") not in ({}, first)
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
def test_files_that_are_not_on_the_mount_or_that_the_agent_makes_are_not_missed(agent: str) -> None:
    assert where(settled(database(agent) + VOLUME_FIRST), "db")


def test_the_usual_place_of_a_database_counts_too() -> None:
    text = database("mysql").replace("/srv/db", "/var/lib/mysql")
    assert not where(settled(text), "db")
    assert where(settled(text + ORDERS), "db")


def test_a_volume_group_cannot_be_stopped_under_a_busy_mount() -> None:
    """Without orders everything stops at once: the database still has files open, so LVM does not let go."""
    session = settled(database() + ORDERS)
    (node,) = where(session, "lvm")
    session.run(node, "crm configure delete lvm-first fs-first")
    session.run(node, f"crm node standby {node}")
    session.settle()
    assert "lvm stop on" in session.run(node, "crm_mon -1").stdout


def test_a_mount_that_moves_away_alone_ends_what_uses_it() -> None:
    session = settled(database() + ORDERS)
    (node,) = where(session, "fs")
    session.run(node, "crm configure delete db-with-fs fs-first")
    session.run(node, f"crm resource move lvm {'b' if node == 'a' else 'a'}")
    session.settle()
    assert set(where(session, "fs")) != {node}
    assert f"db start on {node} returned 'not installed'" in session.run(node, "crm_mon -1").stdout


def test_drbd_is_mounted_where_it_is_promoted_only() -> None:
    wrong = settled(MIRROR.format(meta="") + "colocation fs-with-disk inf: fs ms-disk\nlocation home fs 50: a\n"
                    "location main ms-disk rule $role=Master 100: #uname eq b\n")  # fmt: skip
    assert where(wrong, "disk")["b"] == "Promoted"
    assert set(where(wrong, "fs")) == {"b"}
    assert "Couldn't mount device [/dev/drbd0]" in wrong.run("a", "crm_mon -1").stdout
    right = settled(MIRROR.format(meta="") + "colocation fs-with-disk inf: fs ms-disk:Master\n")
    assert "Failed" not in right.run("a", "crm_mon -1").stdout


@pytest.mark.parametrize(("meta", "promoted"), [("", 1), ("master-max=2", 2)])
def test_drbd_has_one_primary_unless_it_is_to_have_two(meta: str, promoted: int) -> None:
    session = settled(MIRROR.format(meta=meta))
    assert list(where(session, "disk").values()).count("Promoted") == promoted
    (node,) = [name for name, role in where(session, "disk").items() if role == "Promoted"][:1]
    session.run(node, "killall -9 corosync")
    session.settle()
    holders = [name for name, one in session.world.machines.items()
               if any(each.data.get("promoted") for each in one.processes.find_by_name("drbd"))]  # fmt: skip
    assert len(holders) == promoted


@pytest.mark.parametrize(
    "unmanaged",
    [
        "primitive fs Filesystem params device=/dev/sdz1 directory=/srv/db meta is-managed=false\n",
        "primitive fs Filesystem params device=/dev/sdz1 directory=/srv/db\ngroup g fs meta is-managed=false\n",
        "primitive fs Filesystem params device=/dev/sdz1 directory=/srv/db\nrsc_defaults is-managed=false\n",
    ],
)
def test_what_the_cluster_does_not_manage_is_mounted_by_somebody_else(unmanaged: str) -> None:
    database = "primitive db pgsql params pgdata=/srv/db/data op monitor interval=30s meta is-managed=true\n"
    assert where(settled(unmanaged + database), "db")


@pytest.mark.parametrize(
    ("device", "mounted"),
    [("/dev/drbd1", True), ("/dev/drbd/by-res/r1/0", True), ("/dev/drbd/by-res/r0/0", False)],
)
def test_of_two_drbd_resources_the_one_counts_that_the_device_names(device: str, mounted: bool) -> None:
    text = MIRROR.format(meta="target-role=Stopped").replace("/dev/drbd0", device).replace("order", "# order")
    other = "primitive more ocf:linbit:drbd params drbd_resource=r1\nms ms-more more meta notify=true\n"
    beside = "colocation fs-with-more inf: fs ms-more:Master\norder more-first Mandatory: ms-more:promote fs:start\n"
    assert bool(where(settled(text + other + beside), "fs")) is mounted
