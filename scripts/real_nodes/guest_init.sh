#!/bin/busybox sh
# shellcheck shell=dash
# The init process of a virtual machine. Like host.sh, it mounts an overlay and then becomes systemd.
# The kernel's command line sets `name` to the host name and `lost` to the disconnected disks, separated by commas.
set -e
/bin/busybox --install -s /bin
mount -t devtmpfs dev /dev
mount -t proc proc /proc
mount -t sysfs sysfs /sys
while read -r module; do
    case $module in */scsi_mod.ko) insmod "$module" scan=manual ;; *) insmod "$module" ;; esac
done </modules

# Detect one disk at a time, so that they get the same names as in the simulation.
target=0
for disk in sda sdb sdc sdd sde sdf sdg; do
    echo "0 $target 0" >/sys/class/scsi_host/host0/scan
    until [ -e /sys/block/$disk/device/state ]; do sleep 0.05; done
    case ${lost:-} in *$disk*) echo offline >/sys/block/$disk/device/state ;; esac
    target=$((target + 1))
done

mkdir /lower /upper /new
mount -t 9p -o ro,trans=virtio,cache=loose,msize=512000 root /lower
mount --bind /dev /lower/dev
mount -t ext4 /dev/sda /upper 2>/dev/null || {
    chroot /lower /usr/sbin/mke2fs -q -t ext4 /dev/sda 1G
    mount -t ext4 /dev/sda /upper
}
mkdir -p /upper/changed /upper/work
mount -t overlay -o lowerdir=/lower,upperdir=/upper/changed,workdir=/upper/work root /new
mount -t tmpfs -o mode=755 run /new/run
cp -a /lower/run/* /new/run
cat /lower/proc/loadavg >/new/run/loadavg
for place in dev proc sys; do mount --move /$place /new/$place; done
mount --bind /new/run/loadavg /new/proc/loadavg
hostname "${name:?}"
# Wait until the network has been set up through the guest agent.
exec switch_root /new /bin/sh -c 'rm -f /run/boot; mkfifo /run/boot; ip link set lo up; qemu-ga -d -p /dev/vport?p1 -t /run
    read -r _ </run/boot; exec env -i /lib/systemd/systemd --unit=multi-user.target'
