"""The entry point of the scheduler, which runs all scheduling phases in order.

Corresponds to `pcmk__schedule_actions` in Pacemaker.
"""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, tzinfo

from hasim.core.cib.document import Cib
from hasim.core.cib.score import INFINITY
from hasim.core.constraints import Colocation
from hasim.core.roles import Role
from hasim.core.scheduler.actions.action import Action
from hasim.core.scheduler.actions.collective import create_actions
from hasim.core.scheduler.actions.config_changes import clear_removed_failcounts, handle_changes, handle_deferred
from hasim.core.scheduler.actions.fencing import fence_and_shut_down
from hasim.core.scheduler.actions.plan import ActionPlan
from hasim.core.scheduler.actions.probes import create_probes
from hasim.core.scheduler.actions.requested import create_requested_actions
from hasim.core.scheduler.graph import build_transition
from hasim.core.scheduler.ordering.apply import apply_orderings
from hasim.core.scheduler.ordering.configured import order_anti_colocated, order_configured
from hasim.core.scheduler.ordering.implicit import order_internally
from hasim.core.scheduler.ordering.interleave import adapt_to_no_node
from hasim.core.scheduler.ordering.remote import order_remote_actions
from hasim.core.scheduler.placement.assign_all import assign_all, prepare
from hasim.core.scheduler.summary import TransitionSummary, summarize
from hasim.core.scheduler.transition import Transition
from hasim.core.scheduler.unpack.cib import charge_cluster, unpack_cluster
from hasim.core.scheduler.version_policy import PACEMAKER_3_0, VersionPolicy
from hasim.core.scheduler.working_set import RequestedAction, WorkingSet
from hasim.core.scores import ScoreRecord

_RECURSION_LIMIT = 20_000
"""The recursion limit during scheduling. Ordering edges are followed recursively, and chains can be long."""


@dataclass(frozen=True, slots=True)
class Decision:
    """The result of running the scheduler on one CIB.

    Attributes
    ----------
    cluster : WorkingSet
        The nodes and resources, including the node and role assigned to each resource.
    scores : tuple of ScoreRecord
        The scores, in the order in which ``crm_simulate -s`` prints them.
    actions : tuple of Action
        All actions with their reasons, including those that are optional or cannot run.
    graph : Transition
        The transition to execute.
    summary : TransitionSummary
        The transition summary.
    """

    cluster: WorkingSet
    scores: tuple[ScoreRecord, ...]
    actions: tuple[Action, ...]
    graph: Transition
    summary: TransitionSummary

    @property
    def recheck_by(self) -> int | None:
        """The next Unix time at which the decision can change without a change to the CIB, or None."""
        return self.cluster.recheck_by


def schedule(
    cib: Cib,
    now: int,
    *,
    explain: bool = False,
    policy: VersionPolicy = PACEMAKER_3_0,
    zone: tzinfo = UTC,
    sanitized: bool = False,
    keep_scores: bool = True,
) -> Decision:
    """Compute the placement of all resources and the transition that achieves it.

    The function is pure, so the same arguments always produce an equal decision.

    Parameters
    ----------
    cib : Cib
        The configuration and status.
    now : int
        The current time, in seconds since the Unix epoch.
    explain : bool, default False
        Whether to record the causes of each score.
    policy : VersionPolicy, optional
        How to interpret the CIB where Pacemaker releases differ. Defaults to the behavior of Pacemaker 3.0.
    zone : datetime.tzinfo, default UTC
        The time zone of rule dates that have no offset.
    sanitized : bool, default False
        Whether to ignore changes to private parameters, as ``crm_simulate`` does.
    keep_scores : bool, default True
        Whether to list the allocation scores in `Decision.scores`.

    Returns
    -------
    Decision
        The scores, actions, and transition graph.
    """
    cluster = unpack_cluster(cib, now, explain=explain, policy=policy, zone=zone)
    cluster.keeps_scores = keep_scores
    return decide(cluster, sanitized=sanitized)


def decide(cluster: WorkingSet, *, sanitized: bool = False) -> Decision:
    """Run all scheduling phases on a freshly unpacked working set, modifying it in place."""
    charge_cluster(cluster)
    plan = ActionPlan(cluster, sanitized=sanitized)
    _apply_constraints(plan)
    handle_changes(plan)  # Restart or reload the resources whose definition has changed.
    with _allow_deep_recursion():
        assign_all(cluster)  # Choose a node for each resource.
        for leaf in cluster.leaves():
            if leaf.assigned is None and leaf.next_role is Role.STOPPED:
                adapt_to_no_node(leaf)
        _plan_actions(plan)
        apply_orderings(plan)  # Link the actions, and find those that cannot run.
        summary = summarize(plan)
        graph = build_transition(plan)
    return Decision(cluster, tuple(cluster.records), tuple(plan.actions), graph, summary)


def _apply_constraints(plan: ActionPlan) -> None:
    """Compute the initial scores, and collect the configured and implicit orderings.

    Actions that unpacking requested, such as fencing, are created in between so that their IDs match Pacemaker's.
    """
    cluster = plan.cluster
    create_requested_actions(plan, list(cluster.requested_actions))
    already_created = len(cluster.requested_actions)
    prepare(cluster)
    for entry in cluster.constraint_log:
        if isinstance(entry, RequestedAction):
            create_requested_actions(plan, [entry])
        elif isinstance(entry, Colocation):
            if entry.score <= -INFINITY:
                order_anti_colocated(plan, entry)
        else:
            order_configured(plan, entry.element)
    create_requested_actions(plan, cluster.requested_actions[already_created:])
    for resource in cluster.resources:
        order_internally(plan, resource)


def _plan_actions(plan: ActionPlan) -> None:
    """Create the actions that take each resource and node from its current state to its assigned state."""
    handle_deferred(plan)
    create_probes(plan)
    clear_removed_failcounts(plan)
    for resource in plan.cluster.resources:
        create_actions(plan, resource)
    order_remote_actions(plan)
    fence_and_shut_down(plan)


@contextmanager
def _allow_deep_recursion() -> Iterator[None]:
    before = sys.getrecursionlimit()
    sys.setrecursionlimit(max(before, _RECURSION_LIMIT))
    try:
        yield
    finally:
        sys.setrecursionlimit(before)
