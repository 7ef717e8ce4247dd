"""Helpers that create a cluster with a fence device."""

from hasim.session import Session

CONF = """\
property no-quorum-policy=ignore stonith-enabled=true stonith-timeout=20s
primitive apc stonith:fence_apc params ip=192.168.0.250 login=apc passwd=apc pcmk_host_map="node1:1;node2:2" \\
  op monitor interval=60s
primitive d ocf:pacemaker:Dummy op monitor interval=10s
location l d 100: node2
location la apc 50: node1
"""


def create_fenced_cluster(dialect: str = "2.1") -> Session:
    """Return a settled two-node cluster with a power switch."""
    session = Session("two-servers", dialect=dialect, start="2026-11-23T02:00:00+00:00")
    session.write("node1", "/root/conf.crm", CONF)
    session.run("node1", "crm configure load update /root/conf.crm")
    session.settle()
    return session
