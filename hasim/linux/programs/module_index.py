"""An index of the modules that implement the base system's programs. Importing it registers them."""

from __future__ import annotations

from hasim.linux.packages.executables import NO_EFFECT_PROGRAMS, POSTGRES_SETUP_PROGRAMS
from hasim.linux.programs.registry import register_module

_MODULES = {
    "text.awk": "awk gawk",
    "basic": "bash clear echo env false man nano nohup printenv pwd seq sh sleep timeout true"
    " reset sudoedit vi view vim watch xargs yes",
    "expr": "expr",
    "text.diff": "cmp diff",
    "system.nmcli": "ifdown ifup nmcli",
    "file_operations": "chgrp chmod chown cp install ln mkdir mv rm rmdir touch",
    "text.grep": "egrep fgrep grep",
    "system.journalctl": "journalctl tailf",
    "file_listing": "basename dirname find ls readlink realpath stat",
    "raw_data": "base64 dd md5sum mktemp sha1sum sha256sum sha512sum sync truncate",
    "tar": "tar",
    "system.modprobe": "lsmod modprobe rmmod systemd-modules-load wdctl",
    "storage.administration": "dlm_tool dracut iscsiadm lvmconf lvmconfig mkinitrd partprobe partx rescan-scsi-bus.sh"
    " tune2fs udevadm update-initramfs vgimportdevices",
    "storage.block_devices": "blkid df findmnt lsblk mountpoint",
    "storage.drbd": "drbd-overview drbdadm drbdmon drbdsetup",
    "storage.filesystems": "mke2fs mkfs mkfs.ext3 mkfs.ext4 mkfs.gfs2 mkfs.xfs mount umount wipefs",
    "storage.lvm": "lvchange lvcreate lvextend lvm lvmdevices lvremove pvcreate pvremove vgchange vgcreate vgextend"
    " vgremove",
    "storage.lvm_reports": "lvdisplay lvs lvscan pvdisplay pvs pvscan vgdisplay vgs vgscan",
    "storage.partitions": "cfdisk fdisk gdisk parted sfdisk sgdisk",
    "storage.nfs": "exportfs showmount",
    "system.mail": "mail mailx",
    "system.network": "ifconfig ip netplan ping",
    "printf": "printf",
    "system.mysql": "mariadb mariadb-admin mariadb-install-db mariadb-secure-installation mariadbd mariadbd-safe mysql"
    " mysql_install_db mysql_secure_installation mysqladmin mysqld mysqld_safe galera_new_cluster",
    "system.proxies": "haproxy nginx",
    "system.postgres": "createdb createuser initdb pg_basebackup pg_controldata pg_ctl postgresql-setup psql "
    + " ".join(POSTGRES_SETUP_PROGRAMS.values()),
    "system.processes": "kill killall pgrep pidof pkill ps",
    "system.ssh": "rsync scp ssh",
    "system.ssh_keys": "ssh-copy-id ssh-keygen sshpass",
    "system.service": "chkconfig service update-rc.d",
    "system.sockets": "lsof nc ncat netstat ss",
    "system.no_effect": "openssl targetcli",
    "system.sysctl": "sysctl",
    "system.firewall_cmd": "firewall-cmd",
    "system.iptables": "iptables iptables-restore iptables-save netfilter-persistent nft ufw",
    "system.security": "getenforce sestatus setenforce",
    "text.sed": "sed",
    "system.apachectl": "a2disconf a2dismod a2dissite a2enconf a2enmod a2ensite apache2 apache2ctl apachectl httpd",
    "system.system_info": "date free hostname hostnamectl logger timedatectl uname uptime which",
    "system.systemctl": "halt init poweroff reboot shutdown systemctl telinit",
    "conditions": "[ test",
    "text.filters": "cat cut head less more nl sort tac tail tee tr uniq wc",
    "system.users": "adduser chpasswd getent groupadd id passwd runuser su sudo useradd userdel usermod whoami",
    "system.virsh": "virsh",
    "system.http_clients": "curl wget",
    "installers.apt": "apt apt-cache apt-get dpkg dpkg-query lsb_release",
    "installers.repositories": "add-apt-repository amazon-linux-extras apt-add-repository apt-key apt-mark crb gpg"
    " subscription-manager SUSEConnect yum-config-manager",
    "installers.rpm": "rpm",
    "installers.yum": "dnf repoquery yum",
    "installers.zypper": "zypper",
}

for _module, _names in _MODULES.items():
    register_module(f"hasim.linux.programs.{_module}", _names.split())
for _paths in NO_EFFECT_PROGRAMS.values():
    register_module("hasim.linux.programs.system.no_effect", [path.rpartition("/")[2] for path in _paths])
