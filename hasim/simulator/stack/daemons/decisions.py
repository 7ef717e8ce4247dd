"""What the controller needs from a scheduler run, and a cache of the recent runs.

The scheduler often runs twice on the same CIB in the same second, as in a replay or an outage search. The working set
is not kept, because it is large and full of cycles that would slow down the garbage collector.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from hasim.core.cib import Cib, Dialect
from hasim.core.failcount import list_reached_thresholds
from hasim.core.roles import MultipleActive
from hasim.core.scheduler.decision import schedule
from hasim.core.scheduler.summary import TransitionSummary
from hasim.core.scheduler.transition import Transition
from hasim.core.scheduler.unpack.cib import charge_run, measure_cluster
from hasim.core.scheduler.working_set import WorkingSet
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.daemons.scheduler_log import DecisionLog, choose_input_series, format_decision
from hasim.simulator.stack.world import Simulation
from hasim.util.caching import CACHES_ARE_ON

MAX_ENTRIES: Final = 64
"""The maximum number of cached decisions."""
MAX_CACHED_ACTIONS: Final = 4000
"""The maximum number of actions in the transitions of all cached decisions."""


@dataclass(frozen=True, slots=True)
class DecisionReport:
    """The result of a scheduler run, as plain values.

    Attributes
    ----------
    graph, summary, recheck_by
        As in `hasim.core.scheduler.decision.Decision`.
    series : str
        The series of files in which the input is saved, such as ``pe-input``.
    bans : mapping
        The fail count of each (resource, node) that has reached its migration threshold.
    has_stop_only_recovery : bool
        Whether a resource with multiple-active=stop_only is active on several nodes.
    log : DecisionLog or None
        What the scheduler logs, or None if the simulation writes no logs.
    cluster_size : int
        The size that the work of the run depends on.
    """

    graph: Transition
    summary: TransitionSummary
    recheck_by: int | None
    series: str
    bans: Mapping[tuple[str, str], int]
    has_stop_only_recovery: bool
    log: DecisionLog | None
    cluster_size: int


_cache: dict[tuple[tuple[int, int, int], int, str, Dialect], tuple[Cib, DecisionReport]] = {}


def schedule_cached(sim: Simulation, cib: Cib, now: int) -> DecisionReport:
    """Run the scheduler for a time in epoch seconds, unless a recent run had the same input."""
    key = cib.version, now, sim.timezone, sim.dialect
    if CACHES_ARE_ON and (cached := _cache.get(key)):
        cached_cib, report = cached
        if (report.log is not None or not sim.logs) and cached_cib == cib:  # Different CIBs can have the same version.
            charge_run(report.cluster_size)  # The work that is counted must not depend on earlier sessions.
            return report
    decision = schedule(cib, now, zone=get_timezone(sim.timezone), keep_scores=False)
    cluster = decision.cluster
    report = DecisionReport(
        graph=decision.graph,
        summary=decision.summary,
        recheck_by=decision.recheck_by,
        series=choose_input_series(decision),
        bans={(leaf.name, node.name): count for leaf, node, count in list_reached_thresholds(cluster)},
        has_stop_only_recovery=_has_stop_only_recovery(cluster),
        log=format_decision(sim, decision) if sim.logs else None,
        cluster_size=measure_cluster(cluster),
    )
    _cache[key] = cib, report
    _forget_old_decisions()
    return report


def _has_stop_only_recovery(cluster: WorkingSet) -> bool:
    return any(
        leaf.multiple_active is MultipleActive.STOP_ONLY and len(leaf.active_on) > 1 for leaf in cluster.leaves()
    )


def _forget_old_decisions() -> None:
    actions = 0
    for count, (key, (_, report)) in enumerate(reversed(_cache.copy().items()), 1):
        actions += len(report.graph.synapses)
        if count > MAX_ENTRIES or actions > MAX_CACHED_ACTIONS:
            _cache.pop(key, None)
