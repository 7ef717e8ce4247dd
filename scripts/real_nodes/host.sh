#!/bin/bash
# First process of a host: its own file system over that of the machine, then the reaping of what others leave.
# Arguments: the host's name, a folder on a file system that may lie on top of others (tmpfs).
set -e
name=$1 folder=$2
root=$folder/root
mount --make-rprivate /
mkdir -p "$root" "$folder/changed" "$folder/work"
mount -t overlay "$name" -o "lowerdir=/,upperdir=$folder/changed,workdir=$folder/work" "$root"
for place in run tmp; do mount -t tmpfs "$place" "$root/$place"; done
mkdir -p "$root"/run/{lock,crm,httpd,heartbeat,corosync,resource-agents}
chown hacluster:haclient "$root/run/crm" "$root/run/heartbeat"
chmod 1777 "$root/tmp"
mount --rbind /dev "$root/dev"
mount -t tmpfs shm "$root/dev/shm"
mount -t proc proc "$root/proc"
mount -t sysfs -o ro sysfs "$root/sys"
# A node that gives up resets its machine through this file, which is that of the real machine.
[ ! -e "$root/proc/sysrq-trigger" ] || mount --bind /dev/null "$root/proc/sysrq-trigger"
# Pacemaker does one thing at a time on a machine under load. This one's load comes from others, so hosts do not see it.
echo '0.10 0.10 0.10 1/100 100' >"$folder/loadavg"
mount --bind "$folder/loadavg" "$root/proc/loadavg"
hostname "$name"
ip link set lo up
mkdir -p "$root/run/machine"
cd "$root"
pivot_root . run/machine
umount -l /run/machine
exec python3 -c '
import signal
signal.signal(signal.SIGCHLD, signal.SIG_IGN)
while True:
    signal.pause()'
