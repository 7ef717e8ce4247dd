"""Simulated block storage: local and shared disks, LVM, mounts, NFS and iSCSI exports."""
