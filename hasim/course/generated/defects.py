"""What people believe of clusters, or forget in them, each as a change to a cluster that was sound before."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Final

from hasim.course.exam.variants import choose_variant
from hasim.course.exercise import Inputs
from hasim.course.generated.base_cluster import BaseCluster


@dataclass(frozen=True, slots=True)
class GeneratedConfig:
    """A configuration, and what was done to the cluster since it runs."""

    text: str
    inputs: Inputs = ()


def _with_command(one: BaseCluster, line: str) -> GeneratedConfig:
    return GeneratedConfig(one.text, ({"at": one.home, "run": line}, {"settle": True}))


def _forgotten_ban(one: BaseCluster) -> GeneratedConfig:
    return _with_command(one, f"crm_resource --ban -r {one.service} -N {one.peer}")


def _standby_left_on(one: BaseCluster) -> GeneratedConfig:
    return _with_command(one, f"crm node standby {one.peer}")


def _maintenance_left_on(one: BaseCluster) -> GeneratedConfig:
    return _with_command(one, "crm configure property maintenance-mode=true")


def _not_cleaned_up(one: BaseCluster) -> GeneratedConfig:
    """The service has failed too often on the other machine, long ago."""
    fail = {"at": one.home, "run": f"crm_resource --fail -r {one.program} -N {one.peer}"}
    there = ({"at": one.home, "run": f"crm node standby {one.home}"}, {"settle": True})
    back = ({"at": one.home, "run": f"crm node online {one.home}"}, {"settle": True})
    return GeneratedConfig(one.text, (*there, *back, *(fail, {"settle": True}) * 3))


def _no_fencing(one: BaseCluster) -> GeneratedConfig:
    return GeneratedConfig(one.text.replace("stonith-enabled=true", "stonith-enabled=false"))


def _fences_the_wrong_one(one: BaseCluster) -> GeneratedConfig:
    return GeneratedConfig(replace(one, fence_target=one.peer).text)


def _nobody_looks(one: BaseCluster) -> GeneratedConfig:
    return GeneratedConfig(replace(one, monitor="").text)


def _blocked_after_a_failure(one: BaseCluster) -> GeneratedConfig:
    return GeneratedConfig(replace(one, monitor=f"{one.monitor} on-fail=block").text)


def _never_together(one: BaseCluster) -> GeneratedConfig:
    """A second service that may never be where the first one is, although it could."""
    more = (
        f"primitive backup ocf:pacemaker:Dummy op monitor interval=60s\ncolocation apart -inf: backup {one.service}\n"
    )
    return GeneratedConfig(one.text + more)


def _gateway_or_nothing(one: BaseCluster) -> GeneratedConfig:
    """Nothing may run where the gateway does not answer: not even if it answers nowhere."""
    more = (
        "primitive ping ocf:pacemaker:ping params host_list=10.1.0.1 op monitor interval=10s\nclone pings ping\n"
        f"location connected {one.service} rule -inf: not_defined pingd or pingd lte 0\n"
    )
    return GeneratedConfig(one.text + more)


def _quorum_ignored(one: BaseCluster) -> GeneratedConfig:
    return GeneratedConfig(one.text.replace("stonith-enabled=true", "stonith-enabled=true no-quorum-policy=ignore"))


DEFECTS: Final[tuple[Callable[[BaseCluster], GeneratedConfig], ...]] = (
    _forgotten_ban,
    _no_fencing,
    _nobody_looks,
    _standby_left_on,
    _fences_the_wrong_one,
    _gateway_or_nothing,
    _blocked_after_a_failure,
    _not_cleaned_up,
    _never_together,
    _maintenance_left_on,
    _quorum_ignored,
)


def choose_defect(number: int) -> Callable[[BaseCluster], GeneratedConfig]:
    """The one that is built into the cluster of that number.

    All of them come before one comes again: from 1 on in the order above, then in another order each time.
    """
    turn, place = divmod(number - 1, len(DEFECTS))
    order = sorted(
        range(len(DEFECTS)), key=lambda index: turn and choose_variant(turn, f"weak spot: {index}", range(10**6))
    )
    return DEFECTS[order[place]]
