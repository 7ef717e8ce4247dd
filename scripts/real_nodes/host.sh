#!/bin/bash
# The init process of a test host. It mounts an overlay of the root file system and then becomes systemd.
# Arguments: the host name, a directory on a file system that can be an overlay's upper layer, such as tmpfs, a
# directory of files to add to the root file system, and the capabilities to drop.
set -e
name=$1 folder=$2 extra=$3 dropped=$4
root=$folder/root
mount --make-rprivate /
mkdir -p "$root" "$folder/changed" "$folder/work" "$folder/home"
mount -t overlay "$name" -o "lowerdir=$extra:/,upperdir=$folder/changed,workdir=$folder/work" "$root"
for place in run tmp dev; do mount -t tmpfs -o mode=755 "$place" "$root/$place"; done
mount --bind "$folder/home" "$root/root"
mkdir -p "$root"/run/{lock,crm,httpd,heartbeat,corosync,resource-agents} "$root"/dev/{shm,pts}
mkdir -m 1777 "$root/run/postgresql"
chown hacluster:haclient "$root/run/crm" "$root/run/heartbeat"
touch "$root/run/utmp"
chmod 1777 "$root/tmp"
# The host must not see this machine's disks, console, or watchdog, or change its kernel settings.
cp -a /dev/{null,zero,full,random,urandom,tty,fd,stdin,stdout,stderr} "$root/dev"
mount -t devpts -o newinstance,ptmxmode=666 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
mount -t tmpfs shm "$root/dev/shm"
mount -t proc proc "$root/proc"
mount --bind -o ro "$root/proc/sys" "$root/proc/sys"
mount -t sysfs -o ro sysfs "$root/sys"
mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
# A node that fences itself writes to this file, which would reboot the real machine.
[ ! -e "$root/proc/sysrq-trigger" ] || mount --bind /dev/null "$root/proc/sysrq-trigger"
# Pacemaker throttles actions under high load. Report a low load, because the real value includes unrelated processes.
echo '0.10 0.10 0.10 1/100 100' >"$folder/loadavg"
mount --bind "$folder/loadavg" "$root/proc/loadavg"
# The journal tells boots apart by this ID.
cat /proc/sys/kernel/random/uuid >"$folder/boot_id"
mount --bind "$folder/boot_id" "$root/proc/sys/kernel/random/boot_id"
hostname "$name"
ip link set lo up
mkdir -p "$root/run/machine"
cd "$root"
pivot_root . run/machine
umount -l /run/machine
# Wait until the network and the files have been set up from outside.
mkfifo /run/boot
read -r </run/boot
# A host that runs a virtual machine has the command in this file.
[ ! -e /run/init ] || exec setpriv --bounding-set "$dropped" sh /run/init
exec setpriv --bounding-set "$dropped" env -i container=hasim /lib/systemd/systemd --unit=multi-user.target
