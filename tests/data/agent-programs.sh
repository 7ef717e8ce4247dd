# Creates stand-ins in /run/bin for the programs that resource agents call while they check their parameters.

write() {
  printf '#!/bin/sh\n%s\n' "$2" >"/run/bin/$1"
  chmod +x "/run/bin/$1"
}

for name in attrd_updater docker exportfs fuser lvm mail pvscan tgtadm virsh; do write $name true; done
for name in modprobe pgrep systemctl; do write $name false; done
write crm_node 'echo node1'
write pacemakerd 'echo Pacemaker 2.1.5'

# Every command runs as root, because a user namespace has no other users.
for name in runuser su; do write $name 'for command; do :; done; exec sh -c "$command"'; done

# The volume group "data" belongs to node1 and contains the inactive volume "web".
write dmsetup 'echo No devices found'
write lvs 'case "$*" in *data/web*) ;; *) exit 5 ;; esac'
write vgs 'case "$*" in
  *nameprefixes*) echo LVM2_VG_SYSTEMID=node1 ;;
  *lv_count*) echo 1 ;;
  *" data") ;;
  *) exit 5 ;;
esac'
