"""Tests for mount and umount with a cluster-managed file system."""

import pytest

from hasim.simulator.linux.storage.mount_table import MountEntry, add_mount, list_mounts
from hasim.simulator.stack import Simulation, World
from hasim.simulator.tools.runtime.shell_runner import CommandResult, run_line
from tests.support.clusters import after, commit, servers
from tests.support.storage import BASE, FS, format_shared_disk

SYSTEM_MOUNTS = "/dev/sda2 on / type xfs (rw)\n/dev/sda1 on /boot type xfs (rw)\n"


@pytest.fixture(scope="module")
def world() -> World:
    """Two servers that share a disk, with its file system mounted on node1."""
    return after(servers(), format_shared_disk, commit(BASE + FS))


def run_and_list_mounts(world: World, line: str, seconds: int = 0) -> CommandResult:
    """Run a command on node1 and return its result.

    If `seconds` is given, wait that long and return a listing of the mounts and fail counts instead.
    """
    sim = Simulation(world)
    result = run_line(sim, "node1", line)
    if not seconds:
        return result
    sim.wait(seconds * 1000)
    return run_line(sim, "node1", "mount | grep /mnt; crm_mon -1f | grep fail-count")


def test_mount_lists_cluster_file_system(world: World) -> None:
    assert run_and_list_mounts(world, "mount").stdout == f"{SYSTEM_MOUNTS}/dev/sdb1 on /mnt type xfs (rw)\n"


@pytest.mark.parametrize("what", ["/mnt", "/dev/sdb1", "-l /mnt"])
def test_cluster_remounts_unmounted_file_system(world: World, what: str) -> None:
    assert run_and_list_mounts(world, f"umount {what} && mount") == CommandResult(SYSTEM_MOUNTS, "", 0)
    later = run_and_list_mounts(world, f"umount {what}", 40).stdout
    assert "/dev/sdb1 on /mnt" in later
    assert "fail-count=1" in later


@pytest.mark.parametrize(
    ("line", "left"),
    [
        ("umount /mnt", ["/dev/sdb1 /mnt", "/dev/sdc /srv", "/dev/sdd /srv/a"]),
        ("umount /dev/sdb1", ["/dev/sdb1 /mnt", "/dev/sdc /srv", "/dev/sdd /srv/a"]),
        ("umount /srv", ["/dev/sdb1 /mnt", "/dev/sdc /srv", "/dev/sdd /srv/a", "/dev/sdb1 /mnt"]),
        ("umount -l /srv", ["/dev/sdb1 /mnt", "/dev/sdb1 /mnt"]),
    ],
)
def test_umount_removes_only_most_recent_mount(world: World, line: str, left: list[str]) -> None:
    """A directory with a nested mount is busy, unless a lazy umount detaches both."""
    sim = Simulation(world)
    for mount in (
        MountEntry("/dev/sdc", "/srv", "xfs"),
        MountEntry("/dev/sdd", "/srv/a", "xfs"),
        MountEntry("/dev/sdb1", "/mnt", "xfs"),
    ):
        sim.machines["node1"] = add_mount(sim.machines["node1"], mount)
    assert (run_line(sim, "node1", line).exit == 0) == (len(left) < 4)
    assert left == [f"{one.device} {one.directory}" for one in list_mounts(sim.machines["node1"])]


@pytest.mark.parametrize(
    ("what", "message"),
    [("/tmp", "umount: /tmp: not mounted.\n"), ("/nosuch", "umount: /nosuch: no mount point specified.\n")],
)
def test_umount_fails_for_unmounted_path(world: World, what: str, message: str) -> None:
    assert run_and_list_mounts(world, f"umount {what}") == CommandResult("", message, 32)


@pytest.mark.parametrize(
    "line", ["mount --bind /srv /mnt", "mount -t glusterfs node2:/srv /mnt", "findmnt -J", "lsblk -J"]
)
def test_unsupported_mount_features_are_reported(world: World, line: str) -> None:
    result = run_and_list_mounts(world, line)
    assert (result.exit, result.stderr.startswith("not simulated by hasim")) == (3, True)
