"""A small cluster that survives every single fault, drawn from a number."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from itertools import combinations
from typing import Final

from hasim.course.exam.variants import choose_variant

NODES: Final = ("alpha", "beta", "delta", "gamma", "omega", "sigma")
"""In the order in which the scheduler prefers machines that are equal."""
SERVICES: Final = (
    ("shop", "tomcat"),
    ("ledger", "pgsql"),
    ("wiki", "nginx"),
    ("tickets", "mysql"),
    ("people", "slapd"),
)
"""Names of a service, and of the program that it is about."""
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
    """Two machines with a power switch each, and a service that begins on `home`.

    `fenced` is the machine that the fence device of `home` is told to switch off, `monitor` how the program is watched.
    """

    home: str
    peer: str
    service: str
    program: str
    fence_target: str
    monitor: str = "op monitor interval=30s"

    @property
    def text(self) -> str:
        """Its configuration, as `crm configure show` prints one."""
        return CONFIGURATION.format(**asdict(self))


def choose_cluster(number: int) -> BaseCluster:
    """The cluster of that number."""
    home, away = choose_variant(number, "weak spot: nodes", tuple(combinations(NODES, 2)))
    service, program = choose_variant(number, "weak spot: service", SERVICES)
    return BaseCluster(home, away, service, program, fence_target=home)
