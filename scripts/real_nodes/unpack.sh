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
if ! dpkg-query --status "${required[@]}" >/dev/null; then
    echo "First run: apt-get install --no-install-recommends ${required[*]}" >&2
    exit 1
fi

downloads=$(mktemp -d)
trap 'rm -r "$downloads"' EXIT
apt-get install -qq --download-only --no-install-recommends --no-upgrade \
    -o Dir::Cache::Archives="$downloads" -o APT::Sandbox::User=root "${packages[@]}" "$@"

# On Debian 12, /bin, /lib, and /sbin are links into /usr, which folders of the same names would hide.
mkdir -p "$folder"/usr/{bin,lib,sbin}
chmod 755 "$folder"
ln -sf usr/{bin,lib,sbin} "$folder"
shopt -s nullglob
for package in "$downloads"/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C "$folder" --exclude=./usr/share/{doc,locale,man}
done

# Only some hosts install these packages: Apache with the Debian profile, and the daemon of Pacemaker Remote nodes.
mkdir -p "$folder/var/cache/real-nodes"
cd "$folder/var/cache/real-nodes"
apt-get download -qq -o APT::Sandbox::User=root apache2 apache2-data pacemaker-remote
