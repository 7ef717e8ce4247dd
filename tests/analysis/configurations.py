"""A configuration shared by the outage analysis tests."""

SHARED_DISK_CONFIG = """\
node 1: a
node 2: b
primitive disk Filesystem params device=/dev/sdb1 directory=/srv fstype=xfs op monitor interval=20s
property stonith-enabled=false no-quorum-policy=ignore
"""
