"""The test that all advice must pass: the cluster is no less protected afterward.

It compares two CIBs. The second one comes from a trial on a running cluster or, without one, from editing the first.
"""

from collections.abc import Iterable
from dataclasses import replace
from functools import cached_property, partial

from hasim.core import moves
from hasim.core.cib import Cib
from hasim.core.roles import Role
from hasim.explain.remedies.changes import assess_risk, combine_edits, is_written_rule
from hasim.explain.remedies.cib_edits import override_node_attribute
from hasim.explain.remedies.remedy import Remedy
from hasim.explain.scheduling.transition_prediction import PredictedResourceRoles, TransitionPrediction
from hasim.explain.scheduling.what_if import EDIT_ERRORS, WhatIfScheduler, count_affordable_runs

_WORK_LIMIT = 6_000
_MIN_HOSTS, _MAX_HOSTS = 2, 32
"""The bounds for the number of nodes whose loss is tested. Each test takes a scheduler run."""


class Protection:
    """What protects the services of one CIB, according to the scheduler. Each part is computed on first use."""

    def __init__(self, scheduler: WhatIfScheduler) -> None:
        self._scheduler = scheduler
        self._predictions_without: dict[str, TransitionPrediction] = {}

    def screen(self, remedies: Iterable[Remedy]) -> list[Remedy]:
        """Return the remedies whose edits keep this protection, each with the warning that its changes call for."""
        return [add_warning(remedy, self._scheduler.cib) for remedy in remedies if self.allows(remedy)]

    def allows(self, remedy: Remedy) -> bool:
        """Return whether the edits of a remedy keep this protection."""
        try:
            cib = combine_edits(remedy.changes)(self._scheduler.cib)
            after = Protection(replace(self._scheduler, cib=cib))
            return cib is self._scheduler.cib or self.is_kept_in(after, remedy)
        except EDIT_ERRORS:
            return False

    def is_kept_in(self, after: Protection, remedy: Remedy) -> bool:
        """Return whether the state after a remedy has no new ban, and has lost no rule, instance, or failover."""
        old_cib = self._scheduler.cib
        new_cib = after._scheduler.cib
        if _read_bans(new_cib) - _read_bans(old_cib) or _read_rules(old_cib) - _read_rules(new_cib):
            return False
        if any(after._count_planned(name) < count for name, count in self._kept_instances.items()):
            return False
        return not self._loses_failover_in(after, remedy)

    @cached_property
    def _prediction(self) -> TransitionPrediction:
        return TransitionPrediction(self._scheduler.schedule())

    @cached_property
    def _states(self) -> dict[str, PredictedResourceRoles]:
        """The state of each primitive. Fence devices work without running, so they are left out."""
        names = (leaf.configured_id for leaf in self._prediction.cluster.leaves() if not leaf.is_fence_device)
        return {name: self._prediction.get_state(name) for name in dict.fromkeys(names)}

    def _count_planned(self, name: str) -> int:
        return len(self._states[name].planned) if name in self._states else 0

    @cached_property
    def _kept_instances(self) -> dict[str, int]:
        """The number of instances of each enabled primitive that run and would go on running."""
        counts = {}
        for leaf in self._prediction.cluster.leaves():
            state = self._states.get(leaf.configured_id)
            if state is None or leaf.removed or leaf.target_role is Role.STOPPED:
                continue
            count = min(len(state.current), len(state.planned))
            counts[leaf.configured_id] = count if leaf.in_clone else min(count, 1)  # Any other is a copy too many.
        return counts

    @cached_property
    def _hosts(self) -> dict[str, str]:
        """The node of each primitive that will serve from only one."""
        serving = {name: _list_serving_nodes(state) for name, state in self._states.items()}
        return {name: nodes[0] for name, nodes in serving.items() if len(nodes) == 1}

    def _loses_failover_in(self, after: Protection, remedy: Remedy) -> bool:
        limit = count_affordable_runs(self._prediction.cluster, _WORK_LIMIT, _MIN_HOSTS, _MAX_HOSTS)
        tested_hosts = list(dict.fromkeys(after._hosts.values()))[:limit]
        names = [name for name, host in after._hosts.items() if host in tested_hosts and name in self._hosts]
        if any(change.adds_requirement for change in remedy.changes):
            # A service that has to leave its node could not work there, so that node was no protection.
            names = [name for name in names if after._hosts[name] == self._hosts[name]]
        return any(not after._can_fail_over(name) and self._can_fail_over(name) for name in names)

    def _can_fail_over(self, name: str) -> bool:
        """Return whether another node would take over a primitive, in the same role, if its node could not run it."""
        host = self._hosts[name]
        if host not in self._predictions_without:
            standby = partial(override_node_attribute, node=host, name="standby", value="on")
            self._predictions_without[host] = TransitionPrediction(self._scheduler.schedule(standby))
        state = self._predictions_without[host].get_state(name)
        keeps_role = state.promoted or not self._states[name].promoted
        return keeps_role and any(node != host for node in _list_serving_nodes(state))


def add_warning(remedy: Remedy, cib: Cib) -> Remedy:
    """Return a remedy with the risk of any safeguard that it disables, such as a location constraint."""
    return replace(remedy, risk=remedy.risk or assess_risk(cib, remedy.changes))


def _list_serving_nodes(state: PredictedResourceRoles) -> list[str]:
    """Return the nodes on which a primitive will be promoted or, if there are none, on which it will run."""
    return [node for node, role in state.planned.items() if role is Role.PROMOTED] or list(state.planned)


def _read_bans(cib: Cib) -> set[str]:
    """Return the ids of the constraints that ban a resource from a named node, in any role and for any time."""
    written = {id for by_node in moves.read_bans(cib).values() for id in by_node.values()}
    return written | {each.id for each in cib.constraints.children if each.id.startswith(moves.BAN_PREFIX)}


def _read_rules(cib: Cib) -> set[str]:
    return {constraint.id for constraint in cib.constraints.children if is_written_rule(constraint)}
