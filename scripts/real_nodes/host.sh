#!/bin/bash
# The init process of a test host. It mounts an overlay of the root file system and then reaps orphaned processes.
# Arguments: the host name, and a directory on a file system that can be an overlay's upper layer, such as tmpfs.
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
# A node that fences itself writes to this file, which would reboot the real machine.
[ ! -e "$root/proc/sysrq-trigger" ] || mount --bind /dev/null "$root/proc/sysrq-trigger"
# Pacemaker throttles actions under high load. Report a low load, because the real value includes unrelated processes.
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
