"""A generated two-node cluster that tolerates any single fault."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from itertools import combinations
from typing import Final

from hasim.course.exam.variants import choose_variant

NODES: Final = ("alpha", "beta", "delta", "gamma", "omega", "sigma")
"""Sorted in the scheduler's tie-break order."""
SERVICES: Final = (
    ("shop", "tomcat"),
    ("ledger", "pgsql"),
    ("wiki", "nginx"),
    ("tickets", "mysql"),
    ("people", "slapd"),
)
"""Pairs of group name and resource agent."""
CONFIGURATION: Final = """\
node 1: {home}
node 2: {peer}
primitive fence-{home} stonith:fence_apc params ip=10.1.0.11 username=admin password=x pcmk_host_list={fence_target} \
op monitor interval=60s
primitive fence-{peer} stonith:fence_apc params ip=10.1.0.12 username=admin password=x pcmk_host_list={peer} \
op monitor interval=60s
primitive disk ocf:heartbeat:Filesystem params device=/dev/sdb1 directory=/srv fstype=xfs op monitor interval=20s
primitive vip ocf:heartbeat:IPaddr2 params ip=10.1.0.50 cidr_netmask=24 op monitor interval=10s
primitive {program} ocf:heartbeat:{program} {monitor}
group {service} disk vip {program}
property stonith-enabled=true
rsc_defaults resource-stickiness=100 migration-threshold=3
"""


@dataclass(frozen=True, slots=True)
class BaseCluster:
    """Two nodes with one fence device each, and a service that starts on `home`.

    `fence_target` is the host list of the device meant for `home`, and `monitor` is the program's monitor
    operation.
    """

    home: str
    peer: str
    service: str
    program: str
    fence_target: str
    monitor: str = "op monitor interval=30s"

    @property
    def text(self) -> str:
        """The configuration in crmsh syntax."""
        return CONFIGURATION.format(**asdict(self))


def choose_cluster(number: int) -> BaseCluster:
    """Choose the node and service names for a number."""
    home, peer = choose_variant(number, "weak spot: nodes", tuple(combinations(NODES, 2)))
    service, program = choose_variant(number, "weak spot: service", SERVICES)
    return BaseCluster(home, peer, service, program, fence_target=home)
