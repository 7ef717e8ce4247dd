"""The entry point of the scheduler, which runs all phases of a decision in order.

Corresponds to `pcmk__schedule_actions` in Pacemaker.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, tzinfo

from hasim.cib.document import Cib
from hasim.pacemaker.scheduler.actions.action import Action
from hasim.pacemaker.scheduler.actions.collective import create_actions
from hasim.pacemaker.scheduler.actions.config_changes import clear_removed_failcounts, handle_changes, handle_deferred
from hasim.pacemaker.scheduler.actions.fencing import fence_and_shut_down
from hasim.pacemaker.scheduler.actions.plan import ActionPlan
from hasim.pacemaker.scheduler.actions.probes import create_probes
from hasim.pacemaker.scheduler.actions.requested import create_requested_actions
from hasim.pacemaker.scheduler.constraints import Colocation
from hasim.pacemaker.scheduler.graph import build_transition
from hasim.pacemaker.scheduler.ordering.apply import apply_orderings
from hasim.pacemaker.scheduler.ordering.configured import order_anti_colocated, order_configured
from hasim.pacemaker.scheduler.ordering.implicit import order_internally
from hasim.pacemaker.scheduler.ordering.interleave import adapt_to_no_node
from hasim.pacemaker.scheduler.ordering.remote import order_remote_actions
from hasim.pacemaker.scheduler.placement.assign_all import assign_all, prepare
from hasim.pacemaker.scheduler.roles import Role
from hasim.pacemaker.scheduler.scores import ScoreRecord
from hasim.pacemaker.scheduler.summary import TransitionSummary, summarize
from hasim.pacemaker.scheduler.transition import Transition
from hasim.pacemaker.scheduler.unpack.cib import unpack_cluster
from hasim.pacemaker.scheduler.version_policy import PACEMAKER_3_0, VersionPolicy
from hasim.pacemaker.scheduler.working_set import RequestedAction, WorkingSet

_DEEP = 20_000
"""The recursion limit during a decision: edges between actions are followed recursively, and chains can be long."""


@dataclass(frozen=True, slots=True)
class Decision:
    """The result of the scheduler for one CIB.

    `cluster` is the working set after the decision (roles and nodes that resources are to have), `scores` the lines
    of ``crm_simulate -s`` in order, `actions` all actions with their edges (also those that are not needed or cannot
    be carried out, with their reasons), `graph` the transition to carry out.
    """

    cluster: WorkingSet
    scores: tuple[ScoreRecord, ...]
    actions: tuple[Action, ...]
    graph: Transition
    summary: TransitionSummary

    @property
    def recheck_by(self) -> int | None:
        """The next time (epoch seconds) at which the decision may change although the CIB does not; None for never."""
        return self.cluster.recheck_by


def schedule(
    cib: Cib,
    now: int,
    *,
    explain: bool = False,
    policy: VersionPolicy = PACEMAKER_3_0,
    zone: tzinfo = UTC,
    sanitized: bool = False,
) -> Decision:
    """Decide what the cluster in `cib` has to do at `now` (epoch seconds).

    With `explain`, scores keep their causes. `policy` says how the CIB is read where releases differ. `zone` is the
    time zone of dates in rules that have no offset. With `sanitized`, changes of private parameters are ignored (as in
    ``crm_simulate``). The function is pure: the same arguments always give an equal decision.
    """
    cluster = unpack_cluster(cib, now, explain=explain, policy=policy, zone=zone)
    return decide(cluster, sanitized=sanitized)


def decide(cluster: WorkingSet, *, sanitized: bool = False) -> Decision:
    """Run all phases on a working set that was just unpacked; it is changed in place."""
    plan = ActionPlan(cluster, sanitized=sanitized)
    create_requested_actions(plan, list(cluster.early))
    known = len(cluster.early)
    prepare(cluster)
    for entry in cluster.constraint_log:
        if isinstance(entry, RequestedAction):
            create_requested_actions(plan, [entry])
        elif isinstance(entry, Colocation):
            if entry.score <= -1_000_000:
                order_anti_colocated(plan, entry)
        else:
            order_configured(plan, entry.element)
    create_requested_actions(plan, cluster.early[known:])
    for resource in cluster.resources:
        order_internally(plan, resource)
    handle_changes(plan)
    with _deep_recursion():
        assign_all(cluster)
        for leaf in cluster.leaves():
            if leaf.assigned is None and leaf.next_role is Role.STOPPED:
                adapt_to_no_node(leaf)
        _plan_actions(plan)
        apply_orderings(plan)
        summary = summarize(plan)
        graph = build_transition(plan)
    return Decision(cluster, tuple(cluster.records), tuple(plan.actions), graph, summary)


def _plan_actions(plan: ActionPlan) -> None:
    handle_deferred(plan)
    create_probes(plan)
    clear_removed_failcounts(plan)
    for resource in plan.cluster.resources:
        create_actions(plan, resource)
    order_remote_actions(plan)
    fence_and_shut_down(plan)


@contextmanager
def _deep_recursion() -> Iterator[None]:
    before = sys.getrecursionlimit()
    sys.setrecursionlimit(max(before, _DEEP))
    try:
        yield
    finally:
        sys.setrecursionlimit(before)
