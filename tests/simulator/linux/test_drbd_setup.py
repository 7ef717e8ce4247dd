"""Tests for the DRBD setups in tutorials, including dual-primary mode, firewalls, and stacked storage."""

import pytest

from hasim import Session
from hasim.simulator.linux.storage.drbd_config import DrbdConfigError, parse_config
from tests.support.guides import parse_guide, play_guide

HOSTS = "on a.example { address 192.168.0.201:7790; } on b { address ipv4 192.168.0.202:7790; }"
SIMPLE = "device /dev/drbd0 minor 0; disk /dev/sdb1; meta-disk internal;"
START = "all$ drbdadm create-md all && drbdadm up all\na$ drbdadm -- --overwrite-data-of-peer primary all"
TWO_PRIMARIES = "all$ sed -i 's/net {/net { allow-two-primaries;/' /etc/drbd.d/global_common.conf"


def play(steps: str, body: str = SIMPLE, os: str = "el9", scenario: str = "two-servers") -> Session:
    lines = [
        f"head: scenario={scenario} os={os} nodes=a,b",
        "all$ yum install -y drbd-utils",
        f"all$ echo 'resource r0 {{ {body} {HOSTS} }}' > /etc/drbd.d/r0.res",
        *map(str.strip, steps.splitlines()),
    ]
    return play_guide(parse_guide("\n".join(lines)))


@pytest.mark.parametrize("text", ["resource r0 { protocol C }", "resource r0 {", "}", 'include "a;', "protocol C"])
def test_syntax_error_includes_line_number(text: str) -> None:
    with pytest.raises(DrbdConfigError, match=r"r0\.res:2: Parse error"):
        parse_config(f"# a comment with {{ and ;\n{text}", "r0.res")


@pytest.mark.slow
def test_second_primary_requires_allow_two_primaries_on_both_nodes() -> None:
    play(f"""{START}
        {TWO_PRIMARIES}
        b$ drbdadm adjust r0
        b?$ drbdadm primary r0
        = Multiple primaries not allowed
        a$ drbdadm adjust r0
        b$ drbdadm primary r0
        all$ drbdadm role r0
        = Primary""")


@pytest.mark.slow
def test_agent_rejects_dual_promotion_without_allow_two_primaries() -> None:
    play(f"""{START}
        a$ pcs property set stonith-enabled=false
        all$ drbdadm down r0
        a$ pcs resource create copy ocf:linbit:drbd drbd_resource=r0 promotable promoted-max=2 notify=true
        runs copy
        a$ pcs status
        = does not allow-two-primaries
        {TWO_PRIMARIES}
        a$ pcs resource cleanup
        runs copy a b
        a$ pcs status; pcs resource config
        = Promoted: [ a b ]
        = role=Unpromoted""")


@pytest.mark.slow
def test_agent_starts_but_does_not_promote_without_initial_sync() -> None:
    play("""a$ pcs property set stonith-enabled=false; drbdadm create-md r0
        a$ pcs resource create copy ocf:linbit:drbd drbd_resource=r0 promotable notify=true
        runs copy a
        a$ pcs status
        = Unpromoted: [ a ]""")


def test_drbd_8_starts_from_unit_and_reports_both_roles() -> None:
    steps = """all$ drbdadm create-md r0; systemctl stop firewalld
        a$ systemctl start drbd; cat /proc/drbd
        = 0: cs:WFConnection ro:Secondary/Unknown ds:Inconsistent/DUnknown
        b$ systemctl start drbd; drbdsetup /dev/drbd0 primary -o; grep cs: /proc/drbd
        = cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate
        b$ systemctl stop drbd
        a$ drbdadm role r0; drbd-overview; drbdadm dump
        = Secondary/Unknown 0:r0/0 WFConnection
        = disk /dev/sdb1;
        a?$ mkfs.xfs /dev/drbd0"""
    play(steps, os="el7", scenario="bare")


def test_replication_is_blocked_until_one_firewall_opens_port() -> None:
    steps = f"""all$ systemctl start firewalld
        {START}
        a$ drbdadm cstate r0
        = Connecting
        b$ firewall-cmd --add-port=7790/tcp; drbdadm dstate r0
        = UpToDate/UpToDate"""
    play(steps, scenario="bare")


@pytest.mark.slow
def test_volumes_are_independent_and_mount_promotes_automatically() -> None:
    steps = f"""{START}
        a$ mkfs.xfs /dev/drbd4; mkfs.ext4 /dev/drbd/by-res/r0/1; mount /dev/drbd5 /mnt; touch /mnt/kept
        b?$ mount /dev/drbd5 /mnt
        fault power-off a
        b$ mount /dev/drbd5 /mnt; ls /mnt; drbdadm role r0; blkid -s TYPE -o value /dev/drbd4
        = kept Primary xfs
        b$ umount /mnt; drbdadm role r0
        = Secondary"""
    play(steps, "volume 0 { device minor 4; disk /dev/sdc; } volume 1 { device /dev/drbd5; disk /dev/sdd; }")


@pytest.mark.slow
def test_volume_group_is_available_only_on_primary() -> None:
    play(f"""{START}
        a$ vgcreate vg /dev/drbd0; lvcreate -n x -L 1G vg; mkfs.xfs /dev/vg/x
        b?$ vgs vg
        a?$ drbdadm secondary r0
        a$ vgchange -an vg; drbdadm secondary r0
        b$ drbdadm primary r0; vgchange -ay vg; mount /dev/vg/x /mnt""")


def test_implicit_volume_symlink_depends_on_global_section() -> None:
    steps = """b$ rm /etc/drbd.d/global_common.conf
        all$ drbdadm create-md r0; drbdadm up r0
        a$ readlink /dev/drbd/by-res/r0/0
        b$ readlink /dev/drbd/by-res/r0"""
    play(steps, scenario="bare")


def test_missing_backing_device_is_an_error() -> None:
    play("a?$ drbdadm create-md r0\n= open(/dev/vg/none) failed", "device minor 0; disk /dev/vg/none;", scenario="bare")


@pytest.mark.slow
def test_pushing_old_status_section_does_not_change_primary() -> None:
    play(f"""{START}
        a$ drbdadm secondary r0; mkfs.xfs /dev/drbd0; pcs property set stonith-enabled=false; pcs cluster cib old
        a$ pcs -f old resource create copy ocf:linbit:drbd drbd_resource=r0 promotable notify=true
        a$ pcs cluster cib-push old
        wait
        a$ pcs -f old resource create files Filesystem device=/dev/drbd0 directory=/new/data fstype=xfs
        a$ pcs -f old constraint colocation add files with Promoted copy-clone
        a$ pcs -f old constraint order promote copy-clone then files
        a$ pcs -f old constraint location files prefers b; pcs cluster cib-push old
        runs files b""")


@pytest.mark.slow
@pytest.mark.parametrize("os", ["el7", "el9"])
def test_vendor_mysql_supports_symlinked_data_directory(os: str) -> None:
    steps = f"""{START}
        all$ yum install -y mysql-community-server
        a$ mkfs.ext4 /dev/drbd0; mount /dev/drbd0 /mnt; mv /var/lib/mysql /mnt/db
        all$ rm -rf /var/lib/mysql; ln -s /mnt/db /var/lib/mysql
        a$ systemctl start mysqld && mysql -e 'create database shop' && grep 'temporary password' /var/log/mysqld.log
        a$ systemctl stop mysqld; umount /mnt; drbdadm secondary r0
        b?$ systemctl start mysqld
        b$ drbdadm primary r0; mount /dev/drbd0 /mnt; systemctl start mysqld; mysql -e 'show databases'
        = shop"""
    play(steps, os=os)


@pytest.mark.slow
def test_gfs2_mount_requires_matching_cluster_name() -> None:
    play(f"""{START}
        all$ dnf install -y dlm gfs2-utils
        a$ pcs property set stonith-enabled=false
        a$ pcs resource create dlm ocf:pacemaker:controld allow_stonith_disabled=true clone
        runs dlm a b
        a?$ mkfs.gfs2 -O -j 2 -t other:web /dev/drbd0; mount /dev/drbd0 /mnt
        = Invalid request descriptor
        a$ journalctl | grep "application cluster name 'other'"
        a$ name=$(awk '/cluster_name/ {{print $2}}' /etc/corosync/corosync.conf)
        a$ mkfs.gfs2 -O -j 2 -t $name:web /dev/drbd0; mount /dev/drbd0 /mnt""")


def test_filesystem_agent_creates_its_mount_point_on_el7() -> None:
    steps = """a$ mkfs.xfs /dev/sdc; pcs property set stonith-enabled=false; touch /file
        a$ pcs resource create files Filesystem device=/dev/sdc directory=/file/data fstype=xfs
        runs files b
        a$ pcs status
        = Couldn't find directory"""
    play(steps, os="el7")
