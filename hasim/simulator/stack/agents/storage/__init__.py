"""Agents for shared storage: volume groups, NFS and iSCSI servers, cluster locks."""
