#!/bin/bash
# Prepare a test host to boot as a virtual machine. This runs once in its namespaces, after provision.sh.
set -e
[ -p /run/boot ] || { echo "This script runs only on a test host." >&2; exit 1; }

units=/lib/systemd/system
ln -s ../systemd-{udevd,udev-trigger,modules-load}.service $units/sysinit.target.wants
ln -s ../systemd-udevd-{control,kernel}.socket $units/sockets.target.wants
rm -f /.dockerenv /lib/udev/rules.d/60-qemu-guest-agent.rules
useradd --system statd
useradd --system _rpc
install -d -o statd /var/lib/nfs/{,sm,sm.bak}
touch /var/lib/nfs/{etab,rmtab} /etc/exports
echo 'server { root /usr/share/nginx/html; }' >/etc/nginx/conf.d/site.conf
python3 -m compileall -q /usr/share/fence /usr/lib/python3/dist-packages/{pexpect,ptyprocess} >/dev/null || true

# Emulation is too slow for the default timeout of 20 seconds. The comparison ignores this set of defaults.
timeout='<meta_attributes id="emulation"><nvpair id="emulation-timeout" name="timeout" value="90s"/></meta_attributes>'
sed -i "s|</configuration>|<op_defaults>$timeout</op_defaults>&|" /etc/initial.xml

# Provide the path of sbd's settings and the LVM devices file that Enterprise Linux 9 has.
if [ "$OS_PROFILE" != debian12 ]; then
    mkdir -p /etc/sysconfig /etc/lvm/devices
    mv /etc/default/sbd /etc/sysconfig/sbd
    ln -s ../sysconfig/sbd /etc/default/sbd
    sed -i 's/# use_devicesfile = 0/use_devicesfile = 1/' /etc/lvm/lvm.conf
    echo VERSION=1.1.1 >/etc/lvm/devices/system.devices
    ln -s lvm /usr/sbin/lvmdevices
fi

# Build an initial RAM disk around /initrd/init. modules.dep lists the dependencies of a module in reverse order.
modules=$(echo /lib/modules/*)
depmod "${modules##*/}"
cp /boot/vmlinuz-* /root/.machine/kernel
cd /initrd
mkdir bin dev proc sys
cp /bin/busybox bin
chmod 755 init
for module in virtio_{pci,net,scsi,console} sd_mod 9pnet_virtio 9p crc32c_generic ext4 overlay; do
    grep "/$module.ko:" "$modules/modules.dep" | tr -d : | tr ' ' '\n' | tac
done | awk '!seen[$0]++' >modules
(cd "$modules" && xargs cp --parents -t /initrd) <modules
find . | busybox cpio -o -H newc >/root/.machine/initrd
cd /
