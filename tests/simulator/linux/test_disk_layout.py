"""Tests for disks on servers with an OS profile: the system volume group, partitioning, sharing, and NFS clients."""

import pytest

from hasim import Session
from hasim.replay.terminal.terminal import Terminal
from tests.support.guides import parse_guide, play_guide

CASES = {
    "system group": """
        all$ lvs --noheadings -o lv_name,vg_name,lv_attr
        = root almalinux -wi-ao---- swap almalinux -wi-ao----
        a$ lvcreate -n x -L 1G almalinux; df /
        = /dev/mapper/almalinux-root
        b?$ lvs almalinux/x
        a?$ mkfs.xfs -f /dev/almalinux/root
        a?$ vgextend almalinux /dev/almalinux/x
        a?$ lvremove -y almalinux/swap
    """,
    "boot": """
        a$ lvcreate -n x -L 1G almalinux; mkfs.xfs -L pages /dev/almalinux/x
        a$ echo 'LABEL=pages /srv xfs defaults 0 0' >> /etc/fstab; mount -a; touch /srv/kept
        a$ vgcreate other /dev/sdd; lvcreate -n y -l 10 other
        a$ echo 'activation { volume_list = [ "almalinux" ] }' >> /etc/lvm/lvm.conf; reboot
        b$ sleep 90
        a$ ls /srv; lvscan
        = kept
        = inactive '/dev/other/y'
        a$ vgchange -ay other
        = 0 logical volume(s)
    """,
    "partitions of a shared disk": """
        a$ parted -s /dev/vdc mklabel gpt mkpart one 0% 1GiB "mkpart two xfs 1GiB 100%" set 2 lvm on print
        = 1 1049kB 1074MB 1073MB 2 1074MB 10.7GB 9664MB lvm
        a$ mkfs.ext3 /dev/vdc1; mount /dev/vdc1 /mnt; touch /mnt/seen
        a?$ parted -s /dev/vdc rm 1
        a?$ parted -s /dev/vdc mkpart three 2GiB 3GiB
        a$ umount /dev/sdc1; vgcreate vg /dev/sdc2
        b$ mount -t ext3 /dev/disk/by-id/wwn-*c-part1 /mnt; ls /mnt; vgs vg
        = seen
        = <9.00g
    """,
    "NVMe and multipath names": r"""
        a$ printf 'n\n1\n2048\n+1G\n8e00\nw\nn\nq\n' | gdisk /dev/nvme2n1
        a?$ ls /dev/sdc1
        a$ printf 'n\n1\n2048\n+1G\n8e00\np\nw\ny\n' | gdisk /dev/nvme2n1
        = Disklabel type: gpt
        = 2048 2099199 2097152 1G Linux LVM
        a$ mkfs.xfs /dev/nvme2n1p1; mount /dev/nvme0n3p1 /mnt; touch /mnt/seen; umount /mnt; reboot
        b$ sleep 90; mount /dev/mapper/mpathb1 /mnt; ls /mnt
        = seen
        a$ ls /dev/mapper/mpathbp1
    """,
    "missing hardware": """
        a?$ pvcreate /dev/nvme7n1p1
        = the simulated hardware has no /dev/nvme7n1.
        a?$ mkfs.xfs /dev/disk/by-id/scsi-36001
        = ln -s /dev/sdc /dev/disk/by-id/scsi-36001
        a$ ln -s /dev/sdc /dev/disk/by-id/scsi-36001; mkfs.xfs /dev/disk/by-id/scsi-36001
        a?$ mount /dev/sdk1 /mnt
        = has no /dev/sdk.
        a?$ mount /dev/sdd2 /mnt; pvcreate /dev/nvme3n1p2; mkfs.xfs /dev/drbd0
        ! hasim
    """,
    "scripted partitioning": r"""
        a$ sgdisk -Z -n 0:0:+512M -n 0:0:0 -t 0:8e00 -p /dev/sdd
        = 2048 1050623 1048576 512M Linux /dev/sdd2 1050624 20971519 19920896 9.5G Linux LVM
        a?$ sgdisk -n 3:0:+1G /dev/sdd
        a$ sgdisk -d 1 /dev/sdd; ls /dev/sdd?
        ! sdd1
        a$ printf 'label: gpt\nsize=2GiB, type=lvm\n,,L\n' | sfdisk /dev/sdc
        = 2G Linux LVM /dev/sdc2 4196352 20971519
    """,
    "dialogs in a cell": """
        all$ fdisk /dev/sdb
        = created one partition
        all$ vgcreate vg /dev/sdb1
        a$ cfdisk /dev/sdd; gdisk /dev/sdc; ls /dev/sdd1 /dev/sdc1
    """,
    "partitioning on every node": r"""
        all$ printf 'n\np\n1\n\n+2G\nw\n' | fdisk /dev/sdb
        all$ vgcreate vg /dev/sdb1 && lvcreate -n $(hostname) -l 100%FREE vg
        a$ lvs --noheadings -o lv_name,lv_size vg
        = a <2.00g
        ! b
        a$ printf 'd\nq\n' | fdisk /dev/sdb; lsblk -n -o NAME /dev/sdb
        = sdb └─sdb1 └─vg-a
    """,
    "the first node keeps its data": """
        a$ pvcreate /dev/sdb; vgcreate vg /dev/sdb; lvcreate -n x -L 1G vg; mkfs.xfs /dev/vg/x
        b$ pvcreate /dev/sdb; vgs
        = each node has its own
        ! vg
        a$ mount /dev/vg/x /mnt
    """,
    "a cluster's volume group stays shared": """
        a$ vgcreate --systemid a vg /dev/sdb1
        b?$ pvcreate /dev/sdb1
        = of volume group "vg"
    """,
    "an iSCSI disk stays shared": """
        all$ dnf install -y iscsi-initiator-utils
        all?$ iscsiadm -m session
        all$ iscsiadm -m discovery -t st -p 10.0.0.9 && iscsiadm -m node --login
        = /dev/sdb and /dev/sdc
        a$ vgcreate vg /dev/sdb1
        b?$ vgcreate vg /dev/sdb1
    """,
    "SBD on a data disk": """
        all$ dnf config-manager --set-enabled highavailability; dnf install -y sbd
        a$ sbd -d /dev/sdb -1 7 create
        b$ sbd -d /dev/vdb dump
        = Timeout (watchdog) : 7
        b?$ sbd -d /dev/sdd create
    """,
    "NFS client": """
        a$ mkdir -p /srv/out /srv/ro; touch /srv/out/first; exportfs -o ro '*:/srv/ro'
        a$ echo '/srv 192.168.0.0/24(rw,fsid=0)' > /etc/exports; systemctl start nfs-server firewalld
        b?$ mount a:/out /mnt
        a$ firewall-cmd --add-service=nfs
        b?$ mount a:/etc /mnt
        = access denied
        b$ mount -t nfs4 a:/out /mnt; touch /mnt/second; mount a:/srv/ro /opt
        b?$ touch /opt/file
        a$ touch /srv/out/third; ls /srv/out /srv/ro
        = first second third
        ! file
        b$ ls /mnt
        = third
    """,
}


@pytest.mark.parametrize("steps", CASES.values(), ids=CASES)
def test_storage_commands_produce_expected_output(steps: str) -> None:
    lines = ["head: scenario=bare os=el9 nodes=a,b", *map(str.strip, steps.splitlines())]
    play_guide(parse_guide("\n".join(lines)))


def test_fdisk_prompts_in_terminal() -> None:
    session = Session("bare", os="el9")
    for node, size in zip(session.nodes, ("+1G", "+3G"), strict=True):
        terminal = Terminal(session, node)
        for line in ("fdisk /dev/sdb", "n", "p", "1", "", size, "w"):
            terminal.submit(line)
    assert [session.run(node, "lsblk -n -o SIZE /dev/sdb1").stdout for node in session.nodes] == ["1G\n", "3G\n"]


@pytest.mark.parametrize("first", ["fdisk /dev/sdd", "mkfs.xfs /dev/sdd"])
def test_fdisk_in_cell_does_not_modify_used_disk(first: str) -> None:
    session = Session("bare", os="el9")
    assert session.run("node1", first).exit == 0
    before = session.world.storage
    assert session.run("node1", "fdisk /dev/sdd").exit == 3
    assert session.world.storage == before
