#!/bin/bash
# Unpack the packages that the test hosts need into a folder for REAL_NODES_OVERLAY, without installing them.
# Usage: unpack.sh FOLDER [PACKAGE...]
# Run this as root on Debian 12, after `apt-get update`. Packages that are already installed are skipped.
set -euo pipefail
folder=${1:?Usage: unpack.sh FOLDER [PACKAGE...]}
shift

# These packages must be installed, because their installation scripts create users and folders.
required=(pacemaker pacemaker-cli-utils crmsh pcs resource-agents iproute2 iputils-ping openssh-client)
packages=(
    apache2-bin corosync-qdevice corosync-qnetd csync2 curl dbus fence-agents firewalld inetutils-telnet iptables
    openssh-server postgresql rsyslog sudo systemd systemd-sysv
)
# Only virtual machines get these packages.
guest_packages=(busybox-static drbd-utils kmod linux-image-amd64 lvm2 nfs-kernel-server nginx qemu-guest-agent sbd udev xfsprogs)
if ! dpkg-query --status "${required[@]}" >/dev/null; then
    echo "First run: apt-get install --no-install-recommends ${required[*]}" >&2
    exit 1
fi

downloads=$(mktemp -d)
trap 'rm -r "$downloads"' EXIT
shopt -s nullglob

# Usage: unpack FOLDER PACKAGE...
unpack() {
    local target=$1 package
    shift
    apt-get install -qq --download-only --no-install-recommends --no-upgrade \
        -o Dir::Cache::Archives="$downloads" -o APT::Sandbox::User=root "$@"
    # On Debian 12, /bin, /lib, and /sbin are links into /usr, which folders of the same names would hide.
    mkdir -p "$target"/usr/{bin,lib,sbin}
    chmod 755 "$target"
    ln -sf usr/{bin,lib,sbin} "$target"
    for package in "$downloads"/*.deb; do
        [ ! -e "$package.done" ] || continue
        dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C "$target" \
            --exclude=./usr/share/{doc,locale,man} --exclude='*/kernel/'{sound,drivers/{gpu,media,net/*/*}}
        touch "$package.done"
    done
}
unpack "$folder" "${packages[@]}" "$@"
unpack "$folder/.guest" "${guest_packages[@]}"

# Only some hosts install these packages: Apache with the Debian profile, and the daemon of Pacemaker Remote nodes.
mkdir -p "$folder/var/cache/real-nodes"
cd "$folder/var/cache/real-nodes"
apt-get download -qq -o APT::Sandbox::User=root apache2 apache2-data pacemaker-remote
