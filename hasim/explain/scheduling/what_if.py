"""Scheduler runs on edited copies of a CIB, shared by explanations, remedies and forecasts."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, tzinfo

from hasim.core.cib import Cib, CibError
from hasim.core.scheduler import Decision, schedule
from hasim.core.scheduler.unpack.cib import charge_cluster
from hasim.core.scheduler.version_policy import PACEMAKER_3_0, VersionPolicy
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.simulate.transition import simulate_transition
from hasim.util.caching import cache_by_identity

CibEdit = Callable[[Cib], Cib]

EDIT_ERRORS = (CibError, KeyError)
"""The exceptions raised when an edit does not apply or makes the CIB invalid."""


def keep_cib(cib: Cib) -> Cib:
    """Return a CIB unchanged. This is the edit of a cause or a change that the scheduler cannot test."""
    return cib


def compose_edits(*edits: CibEdit) -> CibEdit:
    """Return an edit that applies these edits in order."""

    def apply_all(cib: Cib) -> Cib:
        for edit in edits:
            cib = edit(cib)
        return cib

    return apply_all


def apply_decision(decision: Decision, now: int) -> Cib:
    """Return the CIB after a transition in which all actions succeed."""
    cib = decision.cluster.cib
    known = {name for leaf in decision.cluster.leaves() for name in (leaf.id, leaf.history_name) if name is not None}
    feature_set = cib.root.get("crm_feature_set") or ""
    return simulate_transition(cib, decision.graph, known=known, now=now, feature_set=feature_set).cib


def count_affordable_runs(cluster: WorkingSet, work: int, minimum: int, maximum: int) -> int:
    """Return the number of scheduler runs that a work limit allows for a cluster of this size.

    Limiting runs rather than time keeps results deterministic.
    """
    return max(minimum, min(maximum, work // max(measure_size(cluster), 1)))


def measure_size(cluster: WorkingSet) -> int:
    """Return the number of nodes times the number of primitives."""
    return len(cluster.nodes) * sum(1 for _ in cluster.leaves())


@cache_by_identity(4)
def _get_decisions(_cib: Cib) -> dict[object, Decision]:
    return {}


@dataclass(frozen=True, slots=True)
class WhatIfScheduler:
    """A scheduler for evaluating hypothetical edits to a CIB. `now` is in epoch seconds."""

    cib: Cib
    now: int
    zone: tzinfo = UTC
    policy: VersionPolicy = PACEMAKER_3_0
    sanitized: bool = False

    def schedule(self, *edits: CibEdit, explain: bool = False) -> Decision:
        """Apply the edits and run the scheduler. The edited CIB is the decision's ``cluster.cib``.

        The decision without edits is shared by the explanations of all resources, and must not be modified.
        """
        if edits:
            return self._decide(compose_edits(*edits)(self.cib), explain=explain)
        decisions = _get_decisions(self.cib)
        key = self.now, self.zone, self.policy, self.sanitized, explain
        if key in decisions:
            charge_cluster(decisions[key].cluster)  # The work that is counted must not depend on earlier questions.
        else:
            decisions.clear()  # The CIB of an idle cluster lasts while the time passes.
            decisions[key] = self._decide(self.cib, explain=explain)
        return decisions[key]

    def _decide(self, cib: Cib, *, explain: bool) -> Decision:
        return schedule(cib, self.now, explain=explain, policy=self.policy, zone=self.zone, sanitized=self.sanitized)

    def try_schedule(self, *edits: CibEdit, explain: bool = False) -> Decision | None:
        """Call `schedule`, returning None if the edits are invalid."""
        try:
            return self.schedule(*edits, explain=explain)
        except EDIT_ERRORS:
            return None
