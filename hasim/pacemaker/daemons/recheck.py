"""Schedules the next run of the scheduler if time alone changes its result: expiring failures, rules with dates."""

from __future__ import annotations

from hasim.cib.duration import parse_duration
from hasim.pacemaker.daemon_state import controller_of, set_controller
from hasim.pacemaker.daemons.controller import option
from hasim.pacemaker.scheduler.cluster import Cluster
from hasim.pacemaker.world import Stage

MARGIN = 150
"""Ms from the time that the scheduler gave to the recheck, as measured."""


def plan_recheck(stage: Stage, dc: str, cluster: Cluster) -> None:
    """Schedule the next recheck if the last decision will change by the passing of time alone.

    Pacemaker also runs the scheduler after every cluster-recheck-interval. That is left out here if nothing depends on
    time, since it changes nothing. In dialect 1.1 the interval is all that counts; since 2.0 the scheduler gives the
    exact time.
    """
    stage.cancel(controller_of(stage, dc).recheck)
    set_controller(stage, dc, recheck=0)
    by = cluster.recheck_by
    if by is None:
        return
    wait = parse_duration(option(stage, dc, "cluster-recheck-interval", "15min")) or 900_000
    if stage.dialect.rechecks_in_time:
        wait = min(wait, max(0, int((by - stage.now) * 1000)) + MARGIN)
    set_controller(stage, dc, recheck=stage.after(wait, "recheck", dc))
