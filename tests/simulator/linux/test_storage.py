"""Tests for LVM and file systems on shared disks, including path and power failures."""

from functools import cache

import pytest

from hasim import Session

GROUP = """\
pvcreate /dev/sdb1
vgcreate --setautoactivation n my_vg /dev/sdb1
lvcreate -L450 -n my_lv my_vg
mkfs.xfs /dev/my_vg/my_lv
mkdir -p /data
"""


@cache
def prepared() -> Session:
    """Return two servers with LVM system IDs and a formatted logical volume created by node1."""
    session = Session("bare")
    for node in session.nodes:
        session.run(node, "sed -i 's/# system_id_source = .*/system_id_source = \"uname\"/' /etc/lvm/lvm.conf")
        session.run(node, "mkdir /data")
    for line in GROUP.splitlines():
        assert session.run("node1", line).exit == 0, line
    return session


def run_output(session: Session, node: str, line: str) -> str:
    result = session.run(node, line)
    return f"{result.stdout}{result.stderr}{result.exit or ''}"


@pytest.mark.parametrize(
    ("line", "answer"),
    [
        ("pvcreate /dev/sdc", '  Physical volume "/dev/sdc" successfully created.\n'),
        ("pvcreate /dev/sdx", "  No device found for /dev/sdx.\n5"),
        ("vgcreate my_vg /dev/sdc", "  A volume group called my_vg already exists.\n5"),
        ("vgs nope", '  Volume group "nope" not found\n  Cannot process volume group nope\n5'),
        (
            "lvcreate -L 10M -n my_lv my_vg",
            (
                "  Rounding up size to full physical extent 12.00 MiB\n"
                '  Logical Volume "my_lv" already exists in volume group "my_vg"\n5'
            ),
        ),
        ("lvs my_vg/nope", '  Failed to find logical volume "my_vg/nope"\n5'),
        (
            "vgremove my_vg",
            (
                'Do you really want to remove volume group "my_vg" containing 1 logical volumes? [y/n]: [n]\n'
                '  Volume group "my_vg" not removed\n5'
            ),
        ),
        ("vgs --noheadings -o vg_name,systemid", "  my_vg node1\n"),
        (
            "vgcreate --shared new /dev/sdc",
            (
                "  Using a shared lock type requires lvmlockd (lvm.conf use_lvmlockd.)\n"
                "  Run `vgcreate --help' for more information.\n3"
            ),
        ),
    ],
)
def test_lvm_output_matches_version_2_03_16(line: str, answer: str) -> None:
    """The expected output was recorded from the real programs on a loop device."""
    assert run_output(prepared().fork("x"), "node1", line) == answer


def test_vgs_and_lvs_print_default_columns() -> None:
    session = prepared().fork("x")
    assert run_output(session, "node1", "vgs").splitlines() == [
        "  VG    #PV #LV #SN Attr   VSize   VFree",
        "  my_vg   1   1   0 wz--n- <10.00g 9.55g",
    ]
    heading, line = run_output(session, "node1", "lvs").splitlines()
    assert heading == "  LV    VG    Attr       LSize   Pool Origin Data%  Meta%  Move Log Cpy%Sync Convert"
    assert line.rstrip() == "  my_lv my_vg -wi-a----- 452.00m"


def test_volume_group_with_system_id_is_hidden_from_other_nodes() -> None:
    session = prepared().fork("x")
    assert run_output(session, "node2", "vgs") == ""
    assert run_output(session, "node2", "vgs my_vg") == (
        "  Cannot access VG my_vg with system ID node1 with local system ID node2.\n5"
    )


def test_files_move_with_logical_volume() -> None:
    session = prepared().fork("x")
    session.run("node1", "mount /dev/my_vg/my_lv /data && echo kept > /data/file")
    assert run_output(session, "node1", "umount /data && ls /data") == ""
    session.run("node1", "vgchange -an my_vg")
    taken = "vgchange -y --config 'local/extra_system_ids=[\"node1\"]' --systemid node2 my_vg && vgchange -ay my_vg"
    assert session.run("node2", taken).exit == 0
    assert run_output(session, "node2", "mount /dev/my_vg/my_lv /data && cat /data/file") == "kept\n"


def test_power_loss_keeps_data_and_deactivates_volume() -> None:
    session = prepared().fork("x")
    session.run("node1", "mount /dev/my_vg/my_lv /data && echo kept > /data/file")
    session.fault("power-off", node="node1")
    session.fault("power-on", node="node1")
    session.wait(60)
    assert run_output(session, "node1", "ls /data; lvs --noheadings -o lv_name,lv_active").split() == ["my_lv"]
    assert (
        run_output(session, "node1", "lvchange -ay my_vg/my_lv; mount /dev/my_vg/my_lv /data; cat /data/file")
        == "kept\n"
    )


def test_volume_group_is_not_found_without_disk_path() -> None:
    session = prepared().fork("x")
    session.run("node1", "mount /dev/my_vg/my_lv /data")
    session.fault("disk-lost", node="node1", disk="/dev/sdb")
    assert "not found" in run_output(session, "node1", "vgs my_vg")
    session.fault("disk-found", node="node1", disk="/dev/sdb")
    assert "my_vg" in run_output(session, "node1", "vgs")


def test_busy_volume_cannot_be_deactivated_or_unmounted() -> None:
    session = prepared().fork("x")
    session.run("node1", "mount /dev/my_vg/my_lv /data")
    assert "contains a filesystem in use" in run_output(session, "node1", "vgchange -an my_vg")
    assert run_output(session, "node1", "cd /data && umount /data") == "umount: /data: target is busy.\n32"


@pytest.mark.parametrize(
    ("line", "status"),
    [
        ("pvs -o +vg_size", 0),
        ("vgs -o +lv_size", 0),
        ("lvextend -L +100 my_vg", 3),
        ("install -m u=rwx /etc/hosts /tmp/hosts", 0),
        ("mkfs.xfs /dev/random", 1),
    ],
)
def test_unusual_arguments_return_expected_status(line: str, status: int) -> None:
    """Cover empty columns, a group in place of a volume, a symbolic mode, and a non-disk device."""
    session = prepared()
    assert session.run("node1", "pvcreate -y /dev/sdd").exit == 0
    assert session.run("node1", line).exit == status
