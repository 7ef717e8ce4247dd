"""Schedules the next run of the scheduler if time alone changes its result: expiring failures, rules with dates."""

from __future__ import annotations

from hasim.cib.duration import parse_duration
from hasim.pacemaker import events
from hasim.pacemaker.daemon_state import get_controller, set_controller
from hasim.pacemaker.daemons.controller import get_cluster_option
from hasim.pacemaker.scheduler.cluster import WorkingSet
from hasim.pacemaker.world import MutableCluster

MARGIN = 150
"""Time in ms from the time that the scheduler gave to the recheck, as measured."""


def plan_recheck(stage: MutableCluster, dc: str, cluster: WorkingSet) -> None:
    """Schedule the next recheck if the last decision will change by the passing of time alone.

    Pacemaker also runs the scheduler after every cluster-recheck-interval. That is left out here if nothing depends on
    time, since it changes nothing. In dialect 1.1 the interval is all that counts; since 2.0 the scheduler gives the
    exact time.
    """
    stage.cancel(get_controller(stage, dc).recheck)
    set_controller(stage, dc, recheck=0)
    by = cluster.recheck_by
    if by is None:
        return
    wait = parse_duration(get_cluster_option(stage, dc, "cluster-recheck-interval", "15min")) or 900_000
    if stage.dialect.rechecks_in_time:
        wait = min(wait, max(0, int((by - stage.now) * 1000)) + MARGIN)
    set_controller(stage, dc, recheck=stage.schedule(wait, events.RecheckDue(), dc))
