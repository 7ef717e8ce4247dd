"""Common administration mistakes, each a function that injects it into a base cluster."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Final

from hasim.course.exam.variants import choose_variant
from hasim.course.exercise import Inputs
from hasim.course.generated.base_cluster import BaseCluster


@dataclass(frozen=True, slots=True)
class GeneratedConfig:
    """A crmsh configuration and the inputs to apply once it is running."""

    text: str
    inputs: Inputs = ()


def _with_command(cluster: BaseCluster, line: str) -> GeneratedConfig:
    return GeneratedConfig(cluster.text, ({"at": cluster.home, "run": line}, {"settle": True}))


def _leave_ban(cluster: BaseCluster) -> GeneratedConfig:
    return _with_command(cluster, f"crm_resource --ban -r {cluster.service} -N {cluster.peer}")


def _leave_standby(cluster: BaseCluster) -> GeneratedConfig:
    return _with_command(cluster, f"crm node standby {cluster.peer}")


def _leave_maintenance(cluster: BaseCluster) -> GeneratedConfig:
    return _with_command(cluster, "crm configure property maintenance-mode=true")


def _leave_fail_count(cluster: BaseCluster) -> GeneratedConfig:
    """Leave a fail count at the migration threshold on the peer."""
    fail = {"at": cluster.home, "run": f"crm_resource --fail -r {cluster.program} -N {cluster.peer}"}
    standby = ({"at": cluster.home, "run": f"crm node standby {cluster.home}"}, {"settle": True})
    online = ({"at": cluster.home, "run": f"crm node online {cluster.home}"}, {"settle": True})
    return GeneratedConfig(cluster.text, (*standby, *online, *(fail, {"settle": True}) * 3))


def _disable_fencing(cluster: BaseCluster) -> GeneratedConfig:
    return GeneratedConfig(cluster.text.replace("stonith-enabled=true", "stonith-enabled=false"))


def _swap_fence_target(cluster: BaseCluster) -> GeneratedConfig:
    return GeneratedConfig(replace(cluster, fence_target=cluster.peer).text)


def _remove_monitor(cluster: BaseCluster) -> GeneratedConfig:
    return GeneratedConfig(replace(cluster, monitor="").text)


def _block_on_failure(cluster: BaseCluster) -> GeneratedConfig:
    return GeneratedConfig(replace(cluster, monitor=f"{cluster.monitor} on-fail=block").text)


def _add_anti_colocation(cluster: BaseCluster) -> GeneratedConfig:
    """Add a second service with an unnecessary mandatory anti-colocation."""
    extra = f"primitive backup ocf:pacemaker:Dummy op monitor interval=60s\ncolocation apart -inf: backup {cluster.service}\n"
    return GeneratedConfig(cluster.text + extra)


def _require_gateway(cluster: BaseCluster) -> GeneratedConfig:
    """Ban the service from nodes without connectivity, even if no node has any."""
    extra = (
        "primitive ping ocf:pacemaker:ping params host_list=10.1.0.1 op monitor interval=10s\nclone pings ping\n"
        f"location connected {cluster.service} rule -inf: not_defined pingd or pingd lte 0\n"
    )
    return GeneratedConfig(cluster.text + extra)


def _ignore_quorum(cluster: BaseCluster) -> GeneratedConfig:
    return GeneratedConfig(cluster.text.replace("stonith-enabled=true", "stonith-enabled=true no-quorum-policy=ignore"))


DEFECTS: Final[tuple[Callable[[BaseCluster], GeneratedConfig], ...]] = (
    _leave_ban,
    _disable_fencing,
    _remove_monitor,
    _leave_standby,
    _swap_fence_target,
    _require_gateway,
    _block_on_failure,
    _leave_fail_count,
    _add_anti_colocation,
    _leave_maintenance,
    _ignore_quorum,
)


def choose_defect(number: int) -> Callable[[BaseCluster], GeneratedConfig]:
    """Choose the defect for a number. Each cycle uses every defect once; cycles after the first are shuffled."""
    cycle, position = divmod(number - 1, len(DEFECTS))
    order = sorted(
        range(len(DEFECTS)), key=lambda index: cycle and choose_variant(cycle, f"weak spot: {index}", range(10**6))
    )
    return DEFECTS[order[position]]
