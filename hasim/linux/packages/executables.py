"""The programs, daemons and resource agents that each package installs.

A program that is not listed here is an unknown command on a simulated machine. A listed program that is not
simulated is reported as such.
"""

from __future__ import annotations

from hasim.cib import Dialect


def _in(directory: str, names: str) -> tuple[str, ...]:
    return tuple(f"{directory}/{name}" for name in names.split())


POSTGRES_VERSIONS = ("9.3", "9.4", "9.5", "9.6", *map(str, range(10, 19)))
"""The major versions of PostgreSQL that have packages with versioned names."""
POSTGRES_SETUP_PROGRAMS = {
    major: f"postgresql{major.replace('.', '') if '.' in major else f'-{major}'}-setup" for major in POSTGRES_VERSIONS
}
"""The setup script of each major version, such as postgresql96-setup and postgresql-15-setup."""

NO_EFFECT_PROGRAMS: dict[str, tuple[str, ...]] = {
    "policycoreutils": _in("/usr/sbin", "fixfiles restorecon semanage semodule setsebool")
    + _in("/usr/bin", "audit2allow audit2why chcon checkmodule sealert semodule_package"),
    "libselinux-utils": _in("/usr/sbin", "getsebool"),
    "apparmor-utils": _in("/usr/sbin", "aa-complain aa-disable aa-enforce aa-status aa-teardown apparmor_parser")
    + _in("/usr/sbin", "apparmor_status"),
    "grubby": _in("/usr/sbin", "grubby grub2-editenv grub2-mkconfig grub2-set-default update-grub"),
    "openssh-clients": _in("/usr/bin", "ssh-add ssh-agent ssh-keyscan"),
    "ntpdate": _in("/usr/sbin", "ntpdate ntpq sntp") + _in("/usr/bin", "chronyc ntpstat"),
    "systemd": _in("/usr/bin", "localectl loginctl resolvectl systemd-detect-virt systemd-machine-id-setup"),
    "util-linux": _in("/usr/sbin", "fstrim hwclock swapoff swapon")
    + _in("/usr/bin", "chfn chsh last lastb lscpu lsmem mesg renice wall"),
    "procps-ng": _in("/usr/bin", "vmstat w"),
    "sysstat": _in("/usr/bin", "iostat mpstat pidstat sar"),
    "pciutils": _in("/usr/sbin", "lspci"),
    "dmidecode": _in("/usr/sbin", "dmidecode"),
    "lshw": _in("/usr/sbin", "lshw"),
    "virt-what": _in("/usr/sbin", "virt-what"),
    "acl": _in("/usr/bin", "setfacl"),
    "libcap": _in("/usr/sbin", "setcap"),
    "audit": _in("/usr/sbin", "auditctl aureport ausearch"),
    "authselect": _in("/usr/bin", "authconfig authselect faillock"),
    "ca-certificates": _in("/usr/sbin", "update-ca-certificates update-ca-trust update-crypto-policies"),
    "chkconfig": _in("/usr/sbin", "alternatives update-alternatives"),
    "dbus": _in("/usr/bin", "dbus-uuidgen"),
    "dkms": _in("/usr/sbin", "dkms"),
    "glibc-common": _in("/usr/sbin", "ldconfig") + _in("/usr/bin", "localedef"),
    "logrotate": _in("/usr/sbin", "logrotate"),
    "man-db": _in("/usr/bin", "mandb updatedb"),
    "mokutil": _in("/usr/bin", "mokutil"),
    "yum": _in("/usr/bin", "insights-client needs-restarting package-cleanup"),
    "zypper": _in("/usr/sbin", "registercloudguest saptune"),
    "iputils": _in("/usr/bin", "arping"),
    "iptables": _in("/usr/sbin", "ip6tables ip6tables-save"),
    "kmod": _in("/usr/sbin", "depmod"),
    "shadow-utils": _in("/usr/bin", "chage gpasswd lastlog"),
    "debconf": _in("/usr/sbin", "dpkg-reconfigure locale-gen update-locale")
    + _in("/usr/bin", "debconf-set-selections"),
    "tuned": _in("/usr/sbin", "tuned-adm"),
}
"""Installed programs that only report that they have no effect, by package."""

BASE_PROGRAMS: dict[str, tuple[str, ...]] = {
    "bash": _in("/usr/bin", "bash sh"),
    "coreutils": _in(
        "/usr/bin",
        "ls cat cp mv rm mkdir rmdir touch ln echo printf head tail wc sort uniq tr cut tee date whoami id uname pwd"
        " sleep true false test [ env basename dirname chmod chown readlink stat seq tac nl md5sum yes timeout df du"
        " base64 chgrp cksum comm csplit dd dir expand expr factor fmt fold groups hostid install join link logname"
        " mkfifo mknod mktemp nice nohup nproc numfmt od paste pr printenv realpath sha1sum sha256sum sha512sum shred"
        " shuf split stdbuf stty sum sync truncate tty unexpand unlink users vdir who",
    ),
    "grep": _in("/usr/bin", "grep egrep fgrep"),
    "sed": _in("/usr/bin", "sed"),
    "gawk": _in("/usr/bin", "awk gawk"),
    "findutils": _in("/usr/bin", "find xargs"),
    "diffutils": _in("/usr/bin", "diff cmp"),
    "hostname": _in("/usr/bin", "hostname"),
    "procps-ng": _in("/usr/bin", "ps pgrep pkill kill uptime free watch top pmap") + _in("/usr/sbin", "sysctl"),
    "sysvinit-tools": _in("/usr/sbin", "pidof"),
    "psmisc": _in("/usr/bin", "killall") + _in("/usr/sbin", "fuser"),
    "systemd": _in("/usr/bin", "systemctl journalctl hostnamectl timedatectl systemd-analyze systemd-run")
    + _in("/usr/sbin", "reboot poweroff shutdown halt init telinit")
    + _in("/usr/lib/systemd", "systemd-modules-load"),
    "libselinux-utils": _in("/usr/sbin", "getenforce setenforce"),
    "policycoreutils": _in("/usr/sbin", "sestatus"),
    "initscripts": _in("/usr/sbin", "service chkconfig update-rc.d ifdown ifup"),
    "sudo": _in("/usr/bin", "sudo sudoedit"),
    "iproute": _in("/usr/sbin", "ip ss tc bridge"),
    "iptables": _in("/usr/sbin", "iptables iptables-save iptables-restore"),
    "nftables": _in("/usr/sbin", "nft"),
    "ufw": _in("/usr/sbin", "ufw"),
    "ethtool": _in("/usr/sbin", "ethtool"),
    "iputils": _in("/usr/bin", "ping tracepath"),
    "openssh": _in("/usr/bin", "ssh-keygen"),
    "openssl": _in("/usr/bin", "openssl"),
    "python": _in("/usr/bin", "python python3"),
    "tar": _in("/usr/bin", "tar"),
    "gzip": _in("/usr/bin", "gzip gunzip zcat"),
    "shadow-utils": _in("/usr/sbin", "adduser useradd userdel usermod groupadd chpasswd"),
    "passwd": _in("/usr/bin", "passwd"),
    "xfsprogs": _in("/usr/sbin", "mkfs.xfs xfs_repair xfs_info"),
    "e2fsprogs": _in("/usr/sbin", "mke2fs mkfs.ext3 mkfs.ext4 fsck.ext4 e2fsck tune2fs"),
    "lvm2": _in(
        "/usr/sbin",
        "lvm lvs vgs pvs lvcreate vgcreate pvcreate vgchange lvchange lvdisplay lvextend lvmconfig lvmdevices lvremove"
        " pvremove pvscan vgdisplay vgextend vgremove vgscan lvmconf lvscan pvdisplay vgimportdevices",
    ),
    "gdisk": _in("/usr/sbin", "gdisk sgdisk"),
    "parted": _in("/usr/sbin", "parted partprobe partx"),
    "dracut": _in("/usr/sbin", "dracut mkinitrd update-initramfs"),
    "systemd-udev": _in("/usr/sbin", "udevadm"),
    "sg3_utils": _in("/usr/bin", "rescan-scsi-bus.sh"),
    "mailx": _in("/usr/bin", "mail mailx"),
    "curl": _in("/usr/bin", "curl"),
    "wget": _in("/usr/bin", "wget"),
    "openssh-clients": _in("/usr/bin", "ssh scp ssh-copy-id"),
    "sshpass": _in("/usr/bin", "sshpass"),
    "rsync": _in("/usr/bin", "rsync"),
    "nmap-ncat": _in("/usr/bin", "nc ncat"),
    "lsof": _in("/usr/bin", "lsof"),
    "net-tools": _in("/usr/bin", "netstat") + _in("/usr/sbin", "ifconfig"),
    "glibc-common": _in("/usr/bin", "getent"),
    "yum": _in("/usr/bin", "yum repoquery yum-config-manager amazon-linux-extras")
    + _in("/usr/sbin", "subscription-manager"),
    "dnf": _in("/usr/bin", "dnf crb"),
    "rpm": _in("/usr/bin", "rpm"),
    "apt": _in("/usr/bin", "apt apt-get apt-cache apt-key apt-mark"),
    "dpkg": _in("/usr/bin", "dpkg dpkg-query lsb_release"),
    "software-properties-common": _in("/usr/bin", "add-apt-repository apt-add-repository"),
    "netplan.io": _in("/usr/sbin", "netplan"),
    "gnupg": _in("/usr/bin", "gpg"),
    "zypper": _in("/usr/bin", "zypper") + _in("/usr/sbin", "SUSEConnect"),
    "kmod": _in("/usr/sbin", "modprobe lsmod rmmod"),
    "vim-minimal": _in("/usr/bin", "vi view vim"),
    "ncurses": _in("/usr/bin", "reset"),
    "nano": _in("/usr/bin", "nano"),
    "less": _in("/usr/bin", "less"),
    "util-linux": _in("/usr/bin", "more logger clear mount umount findmnt lsblk dmesg su kill")
    + _in("/usr/bin", "flock mountpoint setsid tailf")
    + _in("/usr/sbin", "runuser")
    + _in("/usr/sbin", "blkid cfdisk fdisk fsck mkfs sfdisk wipefs wdctl"),
    "man-db": _in("/usr/bin", "man"),
    "which": _in("/usr/bin", "which"),
}
BASE_PROGRAMS |= {name: BASE_PROGRAMS.get(name, ()) + paths for name, paths in NO_EFFECT_PROGRAMS.items()}

CLUSTER_PROGRAMS: dict[str, tuple[str, ...]] = {
    "pacemaker": _in("/usr/sbin", "crm_attribute crm_master crm_node stonith_admin"),
    "pacemaker-cli": _in(
        "/usr/sbin",
        "attrd_updater cibadmin crm_diff crm_error crm_failcount crm_mon crm_report crm_resource crm_rule crm_shadow"
        " crm_simulate crm_standby crm_ticket crm_verify crmadmin iso8601",
    ),
    "corosync": _in(
        "/usr/sbin",
        "corosync corosync-cfgtool corosync-cmapctl corosync-cpgtool corosync-keygen corosync-quorumtool",
    ),
}

DAEMONS: dict[Dialect, tuple[str, ...]] = {
    Dialect.V1_1: ("attrd", "cib", "crmd", "lrmd", "pengine", "stonithd"),
    Dialect.V2_1: tuple(f"pacemaker-{n}" for n in ("attrd", "based", "controld", "execd", "fenced", "schedulerd")),
    Dialect.V3_0: tuple(f"pacemaker-{n}" for n in ("attrd", "based", "controld", "execd", "fenced", "schedulerd")),
}

_AGENT_NAMES = {
    "heartbeat": """
        AoEtarget AudibleAlarm CTDB ClusterMon Delay Dummy EvmsSCC Evmsd Filesystem ICP IPaddr IPaddr2 IPsrcaddr
        IPv6addr LVM LVM-activate LinuxSCSI MailTo ManageRAID ManageVE NodeUtilization Pure-FTPd Raid1 Route
        SAPDatabase SAPInstance SendArp ServeRAID SphinxSearchDaemon Squid Stateful SysInfo VIPArip VirtualDomain WAS
        WAS6 WinPopup Xen Xinetd ZFS aliyun-vpc-move-ip anything apache asterisk aws-vpc-move-ip aws-vpc-route53
        awseip awsvip azure-events azure-events-az azure-lb clvm conntrackd corosync-qnetd crypt db2 dhcpd dnsupdate
        docker docker-compose dovecot dummypy eDir88 ethmonitor exportfs fio galera garbd gcp-ilb gcp-pd-move
        gcp-vpc-move-ip gcp-vpc-move-route gcp-vpc-move-vip iSCSILogicalUnit iSCSITarget ids iface-bridge
        iface-macvlan iface-vlan ipsec iscsi jboss jira kamailio ldirectord lvmlockd lxc lxd-info machine-info mariadb
        mdraid minio mpathpersist mysql mysql-proxy nagios named nfsnotify nfsserver nginx nvmet-namespace nvmet-port
        nvmet-subsystem ocivip openstack-cinder-volume openstack-floating-ip openstack-info openstack-virtual-ip
        oraasm oracle oralsnr ovsmonitor pgagent pgsql pingd podman portblock postfix pound proftpd rabbitmq-cluster
        rabbitmq-server-ha redis rkt rsyncd rsyslog scsi2reservation sfex sg_persist slapd smb-share storage-mon
        sybaseASE symlink syslog-ng tomcat varnish vdo-vol vmware vsftpd zabbixserver
    """,
    "linbit": "drbd",
    "pacemaker": """
        ClusterMon Dummy HealthCPU HealthIOWait HealthSMART Stateful SysInfo attribute controld ifspeed o2cb ping
    """,
}
AGENTS: dict[str, tuple[str, ...]] = {provider: tuple(names.split()) for provider, names in _AGENT_NAMES.items()}
"""The agents of the packages resource-agents, drbd-utils and pacemaker, by provider."""

BOOTSTRAP_SCRIPTS = tuple(
    f"{name}-{action}" for name in ("ha-cluster", "sleha") for action in ("init", "join", "remove")
)
"""The former names of ``crm cluster init``, ``join`` and ``remove``."""
