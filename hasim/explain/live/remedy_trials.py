"""Verification of explanations and remedies on copies of a simulated cluster.

The scheduler only proposes remedies. One is offered if its commands succeed, the problem is gone once the cluster has
settled, and nothing that worked has stopped. A remedy with a manual step is tried only up to that step. If nothing
solves the whole problem, a step that removes the first obstacle is offered as a partial remedy.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Sequence
from dataclasses import replace
from functools import cached_property, partial
from itertools import chain, product, takewhile
from typing import Final

from hasim.core.cib import Cib
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.explain import categories
from hasim.explain.cause import format_names, list_cause_changes, list_cause_nodes
from hasim.explain.causes.resource import list_single_remedies, suggest_remedies
from hasim.explain.context import Context
from hasim.explain.explanation import NODE_SITUATIONS, Explanation, add_statements, select_statements
from hasim.explain.live.installation import suggest_power_switch
from hasim.explain.live.outage import explain_outage, is_website_up
from hasim.explain.live.plan_verification import PLANS, verify_plan
from hasim.explain.live.ranking import assess_trial, list_restarts, sort_remedies
from hasim.explain.live.recurrence import find_split_brain_prevention, find_stop_timeout, repair_network
from hasim.explain.live.retest import Retest, convert_cleanup, retest_failure
from hasim.explain.live.subject import explain_stopped_cluster, explain_subject
from hasim.explain.live.timers import forecast_resource
from hasim.explain.live.trial import (
    Trial,
    TrialStep,
    is_failure,
    list_leaves,
    list_start_steps,
    run_scheduler,
    run_trial,
)
from hasim.explain.mistakes.checks import find_config_errors
from hasim.explain.remedies import Remedy, RemedyChange, SideEffect, changes
from hasim.explain.remedies.candidates import CandidateGenerator
from hasim.explain.remedies.search import find_side_effects
from hasim.explain.runtime_facts import collect_runtime_facts, unpack_now
from hasim.explain.scheduling.transition_prediction import is_active_on, strip_instance
from hasim.explain.scheduling.what_if import keep_cib
from hasim.explain.situations import Situation
from hasim.explain.statement import ACTUAL_STATE, AGENT_ERROR, MISTAKE, Statement
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.network.reachability import can_ping, resolve
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.status.cluster_status import find_running, read_fail_counts
from hasim.simulator.stack.status.records import OperationResultRecord
from hasim.simulator.stack.status.viewpoint import Viewpoint, find_viewpoint
from hasim.simulator.stack.world import Simulation, World

MAX_RETESTS = 4
"""The number of failures of one explanation that are tested before it is worded."""
MAX_FOLLOW_UPS = 2
"""The number of further problems that a remedy is extended to solve if it uncovers them."""
MIN_GAIN_MS = 1000
"""The time that a cleanup must save to be better than waiting for the cluster."""
_CORRECTIONS = frozenset({"cleanup.all", "colocate", "repair.order", "timeout"})
"""The steps that show that a remedy corrects the configuration behind a failure."""
_MEMBERSHIP_SITUATIONS: Final[set[Situation]] = {
    *NODE_SITUATIONS,
    "no-cluster",
    "no-cluster.starting",
    "electing",
    "electing.blocked",
}
_PLACEHOLDER = re.compile(r"[=:]PLUG\b")

Goal = Callable[[Remedy, Trial], bool]
"""A test of whether a remedy has done its job in a trial."""


class Verifier:
    """A verifier for the explanations of one world, which shares the trials between them."""

    def __init__(
        self,
        world: World,
        records: Sequence[EventRecord],
        lang: str,
        seen_from: str | None = None,
        follow_ups: int = MAX_FOLLOW_UPS,
    ) -> None:
        self._world = world
        self._records = records
        self._lang = lang
        self._follow_ups_left = follow_ups
        self._viewpoint = find_viewpoint(world, seen_from)
        self._trials: dict[tuple[TrialStep, ...], Trial] = {}
        self._retests: dict[tuple[str, str], Retest | None] = {}

    def verify(self, explanation: Explanation, others: Sequence[Explanation] = ()) -> Explanation:
        """Return an explanation whose faults, planned action, forecast, and remedies are tested on copies of the world.

        If it explains an outage that its own remedies do not end, those of `others` are tried too.
        """
        # The remedy for a refused command has been tried already, and it may be meant to stop something.
        if explanation.situation == "refused":
            return explanation
        updated = self._add_masked_fault(self._update_faults(explanation))
        if self._viewpoint is not None and updated.situation in PLANS:
            updated = verify_plan(updated, Context(self._world, self._records, self._viewpoint, self._lang))
        cleanups = self._suggest_early_expiry() if updated.situation == "stalled.unknown" else []
        if cleanups:
            explanation = replace(explanation, situation=updated.situation, find_remedies=lambda: cleanups)
        return replace(
            updated,
            find_forecast=partial(forecast_resource, updated, self._world),
            find_remedies=partial(self._select_remedies, explanation, others),
        )

    def _suggest_early_expiry(self) -> list[Remedy]:
        """Return the cleanups of the failures that may have expired, which Pacemaker 1.1 notices only at a recheck."""
        failed = dict.fromkeys(name for name, _ in read_fail_counts(self._world))
        expiring = [name for name in failed if any(leaf.failure_timeout for leaf in list_leaves(self._world, name))]
        return [Remedy((changes.clean_up_everywhere(name),), lang=self._lang) for name in expiring]

    def add_move_remedies(self, explanation: Explanation) -> Explanation:
        """If a move has had no effect, start the remedies with the most advisable one that completes it."""
        node = explanation.reaction.requested_node if explanation.reaction else ""
        if not node:
            return explanation

        def find_remedies() -> list[Remedy]:
            remedies = [*self.suggest_placement(explanation.subject, node)[:1], *explanation.remedies]
            return list({remedy.commands or remedy: remedy for remedy in remedies}.values())

        return replace(explanation, find_remedies=find_remedies)

    def suggest_placement(self, resource: str, node: str) -> list[Remedy]:
        """Search for the remedies that leave a resource running on a node, and return those that work."""
        if self._viewpoint is None:
            return []
        world = self._world
        facts = collect_runtime_facts(world, self._viewpoint.node)
        zone = get_timezone(world.timezone)
        cib = self._viewpoint.cib
        remedies = suggest_remedies(cib, int(world.now), resource, node, lang=self._lang, facts=facts, zone=zone)
        return self.verify_placement(remedies, resource, node)

    def verify_placement(self, remedies: Iterable[Remedy], resource: str, node: str) -> list[Remedy]:
        """Return the remedies that leave a resource running on a node, without their needless changes."""

        def is_placed(_: Remedy, trial: Trial) -> bool:
            leaves = list_leaves(trial.world, resource)
            is_reported = is_active_on(leaves, node)
            # For bundles and fence devices, the cluster's report is enough. Others must really run there.
            if any(leaf.bundle is not None or leaf.is_fence_device for leaf in leaves):
                return is_reported
            running = find_running(trial.world)
            return is_reported and all(node in running.get(leaf.configured_id, ()) for leaf in leaves)

        own_primitives = {leaf.configured_id for leaf in list_leaves(self._world, resource)}
        # Different remedies may shrink to the same changes. Keep the first of each.
        shortest: dict[frozenset[RemedyChange], Remedy] = {}
        for remedy in self._select_working(self._prepare_candidates(remedies), is_placed, resource):
            shortened = self._shorten(remedy, is_placed, resource)
            # The move of the resource itself is the purpose.
            effects = tuple(effect for effect in shortened.effects if effect.resource not in own_primitives)
            shortest.setdefault(frozenset(shortened.changes), replace(shortened, effects=effects))
        return sort_remedies(shortest.values())

    def _shorten(self, remedy: Remedy, goal: Goal, resource: str) -> Remedy:
        """Drop each change without which a verified remedy still reaches its goal.

        The scheduler cannot foresee what follows from a change, such as the attribute that a ping resource will set.
        """
        if remedy.is_manual or len(remedy.changes) == 1 or self._viewpoint is None:
            return remedy
        for change in remedy.changes:
            if change.key == "remove-cli-constraint":
                continue  # Overriding the constraint works too, but would leave it behind.
            rest = tuple(other for other in remedy.changes if other is not change)
            shorter = replace(remedy, changes=rest, risk=changes.assess_risk(self._viewpoint.cib, rest))
            verified = self._select_working([shorter], goal, resource)
            if verified:
                return self._shorten(verified[0], goal, resource)
        return remedy

    # -- recorded failures --

    @cached_property
    def _simulated_failures(self) -> set[tuple[str, str]]:
        """The failures that happened in the simulation. An imported one says nothing about the simulated machines."""
        records = (*self._world.setup_transitions, *self._records)
        failed = (item for item in records if isinstance(item, OperationResultRecord) and is_failure(item))
        return {(strip_instance(item.resource), item.node) for item in failed}

    def _retest(self, change: RemedyChange) -> Retest | None:
        """Test the failure that a change cleans up. Return None for other changes, and if the test tells nothing."""
        resource = change.fields.get("resource", "")
        node = change.fields.get("node", "")
        is_testable = change.key in changes.CLEANUPS and (resource, node) in self._simulated_failures
        if not is_testable or self._viewpoint is None:
            return None
        if (resource, node) not in self._retests:
            self._retests[resource, node] = retest_failure(self._world, self._viewpoint, resource, node)
        return self._retests[resource, node]

    def _update_faults(self, explanation: Explanation) -> Explanation:
        """Replace the error of a past failure with the one that occurs now, and name the nodes that work again."""
        # A failure that a missing constraint or another mistake explains needs no retest.
        causes = [cause for cause in explanation.causes if cause.key != "missing-constraint"]
        cannot_start = any(cause.key in categories.CANNOT_START for cause in causes)
        may_have_fault = explanation.is_problem or explanation.agent_error or cannot_start
        if explanation.mistake or not may_have_fault:
            return explanation
        cleanups = [change for change in list_cause_changes(causes) if change.key in changes.CLEANUPS]
        errors = self._state_current_errors(explanation, cleanups)
        recoveries = self._state_recoveries(cleanups)
        return add_statements(explanation, *errors, *recoveries, replacing=AGENT_ERROR)

    def _state_current_errors(self, explanation: Explanation, cleanups: Sequence[RemedyChange]) -> list[Statement]:
        """State the first error that a retest shows. Without one, the recorded errors stay unless all were tested.

        Each of `cleanups` names a resource and a node on which it failed. A retest runs it there again, on a copy.
        """
        tested_count = 0
        for cleanup in cleanups[:MAX_RETESTS]:
            retest = self._retest(cleanup)
            if retest is None:
                continue
            if retest.error:
                fields = {
                    "resource": cleanup.fields["resource"],
                    "node": cleanup.fields["node"],
                    "text": retest.error.text,
                }
                return [Statement(AGENT_ERROR, f"hidden_cause.{retest.error.kind}", fields)]
            tested_count += 1
        if cleanups and tested_count == len(cleanups):
            return []  # No retest shows an error, so the recorded ones are out of date.
        return select_statements(explanation, AGENT_ERROR)

    def _state_recoveries(self, cleanups: Sequence[RemedyChange]) -> list[Statement]:
        """State for each resource the nodes on which it works again after a mere cleanup."""
        working: dict[str, set[str]] = defaultdict(set)
        for cleanup in cleanups[:MAX_RETESTS]:
            retest = self._retest(cleanup)
            # A retest runs the resource again on a copy of the world, and suggests no repairs if it works.
            if retest and not retest.repairs:
                working[cleanup.fields["resource"]].add(cleanup.fields["node"])
        statements = []
        for resource in sorted(working):
            fields = {"resource": resource, "nodes": format_names(sorted(working[resource]), self._lang)}
            statements.append(Statement(ACTUAL_STATE, "actual_state.only-cleanup", fields))
        return statements

    def _add_masked_fault(self, explanation: Explanation) -> Explanation:
        """Add the error with which a deliberately stopped resource would fail again if it were started."""
        name = explanation.primitive
        if explanation.situation != "stopped" or not explanation.is_requested or self._viewpoint is None:
            return explanation
        failed_nodes = sorted(node for resource, node in self._simulated_failures if resource == name)
        for node in failed_nodes[:MAX_RETESTS]:
            retest = self._retest(changes.clean_up(name, node, active={}, failed=()))
            # The text must be an error message. For other kinds, it may be a URL or a path.
            if retest and retest.error and retest.error.kind == "error":
                fields = {"resource": name, "node": node, "text": retest.error.text}
                return add_statements(explanation, Statement(AGENT_ERROR, "hidden_cause.masked", fields))
        return explanation

    # -- candidates --

    def _prepare_candidates(self, remedies: Iterable[Remedy]) -> list[Remedy]:
        """Decide between a cleanup and a repair, and join the steps that several nodes need alike.

        Remedies are merged if they have the same manual repair, the same single step on different nodes, or equal
        steps.
        """
        prepared: dict[Hashable, Remedy] = {}  # The key is whatever the merged remedies have in common.
        for remedy in remedies:
            converted = chain.from_iterable(map(self._adapt_to_machines, remedy.changes))
            steps = tuple(dict.fromkeys(converted))
            if not steps:
                continue
            # A repair without a command line (`crm`) has to be done by hand.
            manual_repairs = [step for step in steps if not step.crm and step.category in changes.CLEANUPS]
            step_key = self._identify_shared_step(steps[0])
            if manual_repairs:
                # One step names all nodes that need the repair, and replaces the cleanups.
                repair_key = _identify_repair(manual_repairs[0])
                repair = self._join_repairs(manual_repairs, prepared.get(repair_key))
                others = [step for step in steps if step.category not in changes.CLEANUPS]
                prepared[repair_key] = replace(remedy, changes=(repair, *others))
            elif len(steps) == 1 and step_key:
                # One remedy collects the step of each node.
                prepared[step_key] = replace(remedy, changes=_append_step(prepared.get(step_key), steps[0]))
            else:
                prepared.setdefault(steps, replace(remedy, changes=steps))
        return sorted(prepared.values(), key=_rank_candidate)

    def _join_repairs(self, repairs: Sequence[RemedyChange], known: Remedy | None) -> RemedyChange:
        """Return the first manual repair, worded for all nodes that need it, including those of a known remedy."""
        first = repairs[0]
        nodes = {step.fields["node"] for step in repairs if _identify_repair(step) == _identify_repair(first)}
        # The field "nodes" is for display ("node1 and node2"), and "all" is for further merging ("node1 node2").
        if known:
            nodes.update(known.changes[0].fields["all"].split())
        names = sorted(nodes)
        return replace(first, fields={**first.fields, "all": " ".join(names), "nodes": format_names(names, self._lang)})

    def _identify_shared_step(self, step: RemedyChange) -> str:
        """Return a key that is equal for the steps that several nodes take in one remedy, or "" for other steps."""
        helps_node_join = step.category == "join"  # For example, by starting pcsd.
        has_command = bool(step.crm)
        erases_configuration = step.key == "join.packaged"
        if helps_node_join and has_command and not erases_configuration:
            return step.key
        if self._viewpoint is None and step.key in ("start-node", "power-on"):  # No node runs the cluster.
            return "start"
        # A clone needs its instance on every node. With only one, it has nowhere to fail over to.
        if step.key == "cleanup" and any(leaf.in_clone for leaf in list_leaves(self._world, step.fields["resource"])):
            return f"cleanup {step.fields['resource']}"
        return ""

    def _adapt_to_machines(self, change: RemedyChange) -> tuple[RemedyChange, ...]:
        """Return the steps that replace a change, which was derived from the CIB, given the state of the machines."""
        # A recorded failure needs a cleanup or a repair, depending on whether it recurs.
        retest = self._retest(change)
        if retest:
            return convert_cleanup(change, retest)
        if change.key == "start-node" and change.node in self._world.nodes:
            if not self._world.machines[change.node].on:
                return (changes.power_on(change.node),)
            pacemakerd = self._world.stacks[change.node].launcher
            if pacemakerd is not None and not pacemakerd.stopping:
                return ()  # Pacemaker has already been started.
        if change.key == "reconnect":
            # Reconnecting does not help if a host does not exist, or if the firewall blocks it.
            unknown = self._list_unknown_hosts(change.fields["hosts"])
            if unknown:
                return (replace(change, key="reconnect.unknown", fields={"hosts": " ".join(unknown)}),)
            if self._is_firewalled(change.fields["node"], change.fields["hosts"]):
                return (replace(change, key="reconnect.firewall"),)
            repair = _name_network_repair(self._world, [change.fields["node"]], change.fields["hosts"].split())
            return (replace(change, fields={**change.fields, **repair}),)
        if change.key == "fence-device" and self._viewpoint:
            return suggest_power_switch(self._world, self._viewpoint.cib, self._viewpoint.node)
        if _PLACEHOLDER.search(change.crm):  # The user has to fill in a value.
            return (_remove_commands(change),)
        return (change,)

    def _list_unknown_hosts(self, names: str) -> list[str]:
        """Return those of the hosts that do not exist, as opposed to being unreachable."""
        sim = Simulation(self._world)
        network = self._world.network
        known = {*network.hosts, *network.addresses.values()}
        return [name for name in names.split() if resolve(sim, self._world.nodes[0], name) not in known]

    def _is_firewalled(self, node: str, names: str) -> bool:
        """Return whether a node could ping more of these hosts without its firewall."""
        sim = Simulation(self._world)
        opened = Simulation(self._world)
        opened.machines[node] = replace(sim.machines[node], chains={})
        addresses = filter(None, (resolve(sim, node, name) for name in names.split()))
        return any(can_ping(opened, node, address) and not can_ping(sim, node, address) for address in addresses)

    def _select_remedies(self, explanation: Explanation, others: Sequence[Explanation] = ()) -> list[Remedy]:
        """Return the remedies that work, most advisable first, after what ends a split brain or repeated fencing."""
        repairs = self._select_repairs(explanation, others)
        useful = (remedy for remedy in repairs if not self._is_needless_cleanup(remedy, explanation.primitive))
        remedies = sort_remedies(useful, self._list_corrections(explanation))
        view = self._viewpoint
        if view is None:  # No node runs the cluster.
            return remedies
        name = explanation.primitive
        if self._find_second_copy(name, view):  # Earlier failures have nothing to do with a split brain.
            remedies.sort(key=lambda remedy: remedy.changes[0].key == "cleanup")
            return self._end_split_brain(name, view) + remedies
        # Look for a longer stop timeout that keeps a related fencing from recurring.
        missing = {node for node in list_cause_nodes(explanation.causes) if node not in view.members}
        prevention = find_stop_timeout(self._world, self._records, {explanation.subject, name, *missing})
        if prevention is None:
            return remedies
        # A node that is merely brought back would be fenced again, so the first repair follows the prevention.
        steps = changes.adapt_changes([prevention], view.cib)
        if remedies and not _is_last_resort(remedies[0]):
            steps = tuple(dict.fromkeys(steps + remedies[0].changes))
        preventive = self._select_working([Remedy(steps, lang=self._lang)], goal=_accept_any, resource=name)
        return preventive + remedies

    def _is_needless_cleanup(self, remedy: Remedy, name: str) -> bool:
        """Return whether a remedy only cleans up a primitive that starts in the same place, and as soon, without it."""
        if any(change.key != "cleanup" for change in remedy.changes):
            return False
        unaided_ms = _find_last_start(self._run(()), name)
        attempt = self._try_tools(remedy, goal=_accept_any) if unaided_ms else None
        if attempt is None:
            return False
        _, trial = attempt
        is_sooner = _find_last_start(trial, name) < unaided_ms - MIN_GAIN_MS
        return not is_sooner and find_running(trial.world) == find_running(self._baseline)

    def _list_corrections(self, explanation: Explanation) -> list[RemedyChange]:
        """Return the fix of the mistake with which an explanation starts, if it has one."""
        mistakes = select_statements(explanation, MISTAKE)
        decision = run_scheduler(self._world) if mistakes else None
        errors = find_config_errors(decision) if decision else ()
        return [error.fix for error in errors if error.fix and error.to_statement() in mistakes]

    def _find_second_copy(self, name: str, view: Viewpoint) -> str:
        """Return a node outside the cluster on which a primitive runs in addition, or ""."""
        nodes = find_running(self._world).get(name, ())
        if len(nodes) < 2 or not _must_run_once(self._world, name):
            return ""
        return next((node for node in nodes if node not in view.members), "")

    def _end_split_brain(self, name: str, view: Viewpoint) -> list[Remedy]:
        """Return the remedy for a primitive that also runs on a node outside the cluster."""
        outsider = self._find_second_copy(name, view)
        # A node that is cut off must be reconnected by hand. Otherwise, try starting its cluster services.
        if not self._world.network.is_connected(view.node, outsider):
            prevention = find_split_brain_prevention(self._world, name, outsider)
            steps = filter(None, [self._advise_reconnecting([outsider], view), prevention])
            return [Remedy(tuple(steps), lang=self._lang)]

        def runs_once(_: Remedy, trial: Trial) -> bool:
            return len(find_running(trial.world).get(name, ())) == 1

        return self._select_working([Remedy((changes.start_node(outsider),), lang=self._lang)], runs_once, name)

    def _advise_reconnecting(self, nodes: Sequence[str], view: Viewpoint) -> RemedyChange:
        fields = {"node": format_names(nodes, self._lang), "hosts": format_names(view.members, self._lang)}
        return changes.advise("reconnect", fields | _name_network_repair(self._world, nodes, view.members), keep_cib)

    def _suggest_reconnecting(self, explanation: Explanation) -> list[Remedy]:
        """Return the repair of the network if nodes are missing because of it, and that solves the problem.

        A node that is down is started only afterward. While it is cut off, it cannot join, and may fence the others.
        """
        view = self._viewpoint
        world = self._world
        if view is None or not explanation.is_problem:
            return []
        outsiders = [node for node in world.nodes if node not in view.members]
        cut_off = [node for node in outsiders if not world.network.is_connected(view.node, node)]
        suggested = dict.fromkeys(list_cause_changes(explanation.causes))
        starts = [change for change in suggested if set(changes.list_started_nodes([change])).intersection(cut_off)]
        if starts:
            reconnected = Verifier(repair_network(world), self._records, self._lang, view.node)
            candidate = Remedy(changes.adapt_changes(starts, view.cib), lang=self._lang)
            found = reconnected._select_working(
                [candidate], partial(self._is_solved, explanation), explanation.primitive
            )
            repair = self._advise_reconnecting(changes.list_started_nodes(starts), view)
            if found:
                return [replace(found[0], changes=(repair, *found[0].changes))]

        running = [node for node in cut_off if world.stacks[node].corosync]
        if not running or explanation.cause_keys.isdisjoint(categories.PARTITION):
            return []
        remedy = Remedy((self._advise_reconnecting(running, view),), lang=self._lang)
        trial = run_trial(repair_network(world), steps=[])
        if not self._is_solved(explanation, remedy, trial) or self._fences_healthy_node(trial):
            return []
        return [replace(remedy, assessment=assess_trial(self._run(()), trial, explanation.primitive, self._lang))]

    def _suggest_monitoring(self, explanation: Explanation) -> list[Remedy]:
        """Return the changes that let the cluster detect a fault that it has missed, and therefore recover from it."""
        leaves = list_leaves(self._world, explanation.primitive)
        if self._viewpoint is None or not leaves:
            return []
        cib = self._viewpoint.cib
        found = []
        if explanation.cause_keys & categories.UNMONITORED:
            # A promoted instance needs a monitor for its own role.
            promoted = [leaf for leaf in leaves if leaf.role is Role.PROMOTED]
            is_promoted = any(is_active_on(promoted, node) for node in explanation.nodes)
            found.append(changes.add_monitor(cib, explanation.primitive, promoted=is_promoted))
        # A ping resource detects that a node has lost the clients' network while Corosync still has a link.
        if any(statement.key == "hidden_cause.network" for statement in explanation.statements):
            found.append(changes.add_ping(self._world.network.gateway, [leaves[0].top.id]))
        return [Remedy((change,), lang=self._lang) for change in changes.adapt_changes(found, cib)]

    def _select_repairs(self, explanation: Explanation, others: Sequence[Explanation]) -> list[Remedy]:
        """Return the remedies that end an outage or, failing that, those that solve the explained problem."""
        candidates = self._prepare_candidates([*self._suggest_monitoring(explanation), *explanation.remedies])
        if "no-fence-device" in explanation.cause_keys:
            candidates += self._suggest_disabling_fencing()
        name = explanation.primitive

        if explanation.symptom and self._viewpoint:  # A symptom means that the website has an outage.
            found = self._select_working(candidates, _ends_outage, name)
            # Widen the search if nothing was found, or only manual or destructive remedies.
            if all(_is_last_resort(remedy) for remedy in found):
                further = self._list_further_remedies(explanation, others, self._viewpoint.cib)
                found = self._select_working(further, _ends_outage, name) + found
            if not found:
                found = self._add_follow_up(explanation, candidates, _ends_outage)
            if found or not explanation.is_problem:
                return found

        # There is no outage, or nothing ends it.
        is_solved = partial(self._is_solved, explanation)
        found = self._select_working(candidates, is_solved, name) + self._suggest_reconnecting(explanation)
        return found or self._add_follow_up(explanation, candidates, is_solved)

    def _suggest_disabling_fencing(self) -> list[Remedy]:
        """Return the remedy that lets a test cluster without shared data run without a fence device, if it applies."""
        decision = run_scheduler(self._world)
        if decision is None:
            return []
        suggestions = CandidateGenerator(decision.cluster).suggest_disabling_fencing()
        return [Remedy((replace(change, key="property.lab"),), risk="data", lang=self._lang) for change in suggestions]

    def _list_further_remedies(self, explanation: Explanation, others: Sequence[Explanation], cib: Cib) -> list[Remedy]:
        """Return further remedies to try for an outage, taken from the causes of all explanations."""
        causes = [cause for item in (explanation, *others) for cause in item.causes]
        remedies = self._prepare_candidates(list_single_remedies(causes, cib, self._lang))
        return [remedy for remedy in remedies if _is_promising(remedy, explanation)]

    def _add_follow_up(self, explanation: Explanation, candidates: Sequence[Remedy], goal: Goal) -> list[Remedy]:
        """Return a two-part remedy: a candidate that uncovers a second problem, then the remedy for that problem.

        If there is no such pair, return the first part alone, marked as partial.
        """
        if not self._follow_ups_left:
            return []
        if not candidates and self._viewpoint and explanation.is_problem:  # No change is enough for the scheduler.
            singles = list_single_remedies(explanation.causes[:1], self._viewpoint.cib, self._lang)
            candidates = self._prepare_candidates(remedy for remedy in singles if not remedy.risk)
            # The scheduler cannot foresee what agents do once they run, such as setting a promotion score.
            found = self._select_working(
                [each for each in candidates if not each.is_manual], goal, explanation.primitive
            )
            if found:
                return found
        first_steps = []
        for remedy in candidates[:2]:
            # The first part must remove at least one cause without doing harm.
            attempt = self._try_tools(remedy, goal=_accept_any)
            if attempt is None:
                continue
            tried, trial = attempt
            after = self._explain_again(explanation, trial, is_outage=goal is _ends_outage)
            if after is None:
                continue
            has_removed_cause = not _collect_obstacles(explanation) <= _collect_obstacles(after)
            if not has_removed_cause or self._does_harm(trial):
                continue

            # The second part is the best remedy for the problem that remains.
            follow_ups = self._verify_after(trial, after).remedies
            if after.is_problem:
                first_steps.append(replace(tried, is_partial=True))
            if not follow_ups:
                continue
            follow_up = follow_ups[0]
            steps = (*tried.changes, *follow_up.changes)
            combined = replace(tried, changes=steps, risk=tried.risk or follow_up.risk)
            found = self._select_working([combined], goal, explanation.primitive)
            if found:
                return found
        return first_steps[:1]

    def _verify_after(self, trial: Trial, explanation: Explanation) -> Explanation:
        """Verify an explanation of the world after a trial, allowing one follow-up fewer."""
        records = [*self._records, *trial.world.records]
        verifier = Verifier(trial.world, records, self._lang, follow_ups=self._follow_ups_left - 1)
        return verifier.verify(explanation)

    # -- trials --

    def _select_working(self, remedies: Iterable[Remedy], goal: Goal, resource: str) -> list[Remedy]:
        """Return the manual remedies, and those that reach the goal, with their side effects."""

        def is_safe_success(remedy: Remedy, trial: Trial) -> bool:
            return goal(remedy, trial) and not self._does_harm(trial)

        kept: list[Remedy] = []
        for remedy in remedies:
            has_timeout_remedy = any(item.changes[0].key == "timeout" for item in kept)
            if remedy.changes[0].key == "timeout" and has_timeout_remedy:
                continue  # A shorter timeout was enough.
            if remedy.is_manual:
                kept += self._try_until_manual(remedy)
                continue
            attempt = self._try_tools(remedy, is_safe_success)
            if attempt:
                tried, trial = attempt
                assessment = assess_trial(self._run(()), trial, resource, self._lang)
                effects = self._list_side_effects(trial, resource, assessment.interrupted)
                kept.append(replace(tried, effects=effects, assessment=assessment))
        return kept

    def _list_side_effects(self, trial: Trial, resource: str, interrupted: Sequence[str]) -> tuple[SideEffect, ...]:
        """Return how a trial differs from doing nothing. Of `resource` itself, only an interruption counts."""
        before = _read_placement(self._baseline)
        after = _read_placement(trial.world)
        own_primitives = {leaf.configured_id for leaf in list_leaves(self._world, resource)}
        effects = find_side_effects(before, after, own_primitives.difference(interrupted))
        return (*effects, *list_restarts(self._run(()), trial))

    def _try_until_manual(self, remedy: Remedy) -> list[Remedy]:
        """Try the steps before a remedy's first manual step.

        Return the remedy with only the commands that worked, or nothing if they fence a healthy node.
        """
        automatic = tuple(takewhile(lambda change: not change.is_manual, remedy.changes))
        verified: tuple[RemedyChange, ...] = ()
        if automatic:
            attempt = self._try_tools(replace(remedy, changes=automatic), goal=_accept_any)
            if attempt:
                tried, trial = attempt
                if self._fences_healthy_node(trial):
                    return []
                verified = tried.changes
        unverified = [_remove_commands(change) for change in remedy.changes[len(verified) :]]
        afterward = []
        for change in remedy.changes[len(automatic) :]:
            if change.crm:
                afterward.append(change)
            elif change.category in changes.CLEANUPS:  # The description of a manual repair ends with a cleanup.
                afterward.append(changes.clean_up_everywhere(change.fields["resource"]))
        return [replace(remedy, changes=(*verified, *unverified), effects=(), afterward=tuple(afterward))]

    def _try_tools(self, remedy: Remedy, goal: Goal) -> tuple[Remedy, Trial] | None:
        """Try a remedy with each tool, and return it with the command lines that reached the goal, and their trial.

        If the lines of crmsh or pcs fail, those of the other tool replace them. The low-level tools, such as
        crm_resource, are only tried if both fail. Return None if all fail.
        """
        if remedy.is_manual:
            return None
        with_crm = self._try_tool(remedy, "crm", goal)
        with_pcs = self._try_tool(remedy, "pcs", goal)
        best = with_crm or with_pcs or self._try_tool(remedy, "low", goal)
        if best is None:
            return None
        crm_lines, trial = best
        pcs_lines, _ = with_pcs or best
        steps = (
            replace(change, node=self._choose_node(change), crm=crm, pcs=pcs)
            for change, crm, pcs in zip(remedy.changes, crm_lines, pcs_lines, strict=True)
        )
        return replace(remedy, changes=tuple(steps)), trial

    def _try_tool(self, remedy: Remedy, tool: str, goal: Goal) -> tuple[list[str], Trial] | None:
        """Return one tool's command lines for a remedy and their trial, if they reach the goal.

        `tool` is an attribute of `RemedyChange`: "crm", "pcs", or "low" for the low-level tools.
        """
        lines = [getattr(change, tool) or change.low for change in remedy.changes]
        steps: list[TrialStep] = []
        for change, line in zip(remedy.changes, lines, strict=True):
            steps += self._list_steps(change, line)
        trial = self._run(tuple(steps))
        if trial.has_succeeded and self._is_as_described(remedy, trial) and goal(remedy, trial):
            return lines, trial
        return None

    def _is_as_described(self, remedy: Remedy, trial: Trial) -> bool:
        """Return whether a trial has left the location constraints that a remedy describes."""
        before = self._viewpoint
        after = find_viewpoint(trial.world)
        if before is None or after is None or after.is_partitioned:  # Another partition has not seen the commands.
            return True
        return changes.has_described_locations(remedy.changes, before.cib, after.cib)

    def _choose_node(self, change: RemedyChange) -> str:
        """Return the node for a change's command, or "" if every node would do."""
        view = self._viewpoint
        world = self._world
        has_command = bool(change.crm)
        if change.node or not has_command or view is None:
            return change.node
        # The node matters if the cluster is split, or if a running machine has no Pacemaker.
        has_idle_node = any(world.machines[node].on and world.stacks[node].launcher is None for node in world.nodes)
        return view.node if view.is_partitioned or has_idle_node else ""

    def _list_steps(self, change: RemedyChange, line: str) -> list[TrialStep]:
        if change.key == "power-on":
            return list_start_steps(change.fields["node"])
        return [TrialStep(self._choose_node(change), line)]

    def _run(self, steps: tuple[TrialStep, ...]) -> Trial:
        if steps not in self._trials:
            self._trials[steps] = run_trial(self._world, steps)
        return self._trials[steps]

    @cached_property
    def _baseline(self) -> World:
        """The world that results from changing nothing."""
        return self._run(()).world

    def _does_harm(self, trial: Trial) -> bool:
        """Return whether a trial fences a healthy node, stops what should run, or makes a resource run twice."""
        if self._fences_healthy_node(trial):
            return True
        before = find_running(self._baseline)
        after = find_running(trial.world)
        for name, nodes in before.items():
            if nodes and not after.get(name) and self._is_meant_to_run(name):
                return True
        for name, nodes in after.items():
            has_more_copies = len(nodes) > max(1, len(before.get(name, ())))
            if has_more_copies and _must_run_once(trial.world, name):
                return True
        return is_website_up(self._baseline) and not is_website_up(trial.world)

    def _fences_healthy_node(self, trial: Trial) -> bool:
        """Return whether a trial fences or resets a node that is online, and would otherwise be left alone."""
        victims = trial.find_reset_nodes() - self._run(()).find_reset_nodes()
        if not victims or self._viewpoint is None:
            return False
        nodes = unpack_now(self._viewpoint.cib, self._world).nodes
        return any(node.name in victims and node.online and not node.unclean for node in nodes)

    def _is_meant_to_run(self, name: str) -> bool:
        """Return whether a resource is enabled, and the scheduler does not want to stop it anyway."""
        leaves = list_leaves(self._baseline, name)
        return any(leaf.target_role is not Role.STOPPED and not self._is_leaving(leaf) for leaf in leaves)

    def _is_leaving(self, leaf: Primitive) -> bool:
        """Return whether the scheduler already wants to stop a resource, which something prevents."""
        if any(node.shutting_down for node in leaf.active_on):
            return True
        decision = run_scheduler(self._baseline)
        if decision is None:
            return False
        return any(row.resource == leaf.id and row.verb == "Stop" for row in decision.summary.resources)

    # -- goals --

    def _explain_again(self, explanation: Explanation, trial: Trial, *, is_outage: bool = False) -> Explanation | None:
        """Explain the same subject, or the outage, after a trial. Return None if it no longer exists."""
        world = trial.world
        lang = self._lang
        name = explanation.primitive or explanation.subject
        records = [*self._records, *world.records]
        viewpoint = find_viewpoint(world)
        if viewpoint is None:
            return explain_stopped_cluster(world, name, lang)
        if is_outage:
            return explain_outage(Context(world, records, viewpoint, lang))
        is_known = name in world.nodes or list_leaves(world, name)
        return explain_subject(world, records, name, lang) if is_known else None

    def _is_solved(self, explanation: Explanation, remedy: Remedy, trial: Trial) -> bool:
        """Return whether a resource works again or, for other findings, whether what the remedy addresses is gone."""
        # Causes are compared as (key, node) pairs.
        addressed = _list_addressed_causes(explanation, remedy)
        after = self._explain_again(explanation, trial)
        remaining = _collect_cause_pairs(after) if after else set()
        # A node must have joined.
        if explanation.situation in _MEMBERSHIP_SITUATIONS:
            return _have_nodes_joined(remedy, trial.world) and remaining.isdisjoint(addressed)
        # A resource with a problem must have recovered.
        if explanation.situation == "stopping.impossible" and explanation.cause_keys <= categories.UNMANAGED:
            return after is None or after.situation != explanation.situation  # It only has to stop.
        if explanation.primitive and explanation.is_problem:
            # A cycle may also block a stop, so the resource does not have to run once the cycle is gone.
            if any(key == "ordering-cycle" for key, _ in addressed):
                return all(key != "ordering-cycle" for key, _ in remaining)
            return after is not None and _has_recovered(explanation, after, trial)
        # For other findings, such as mistakes, the remedy's correction must no longer be needed.
        needed_fixes = _list_fixes(trial.world)
        if any((change.key, change.fields) in needed_fixes for change in remedy.changes):
            return False
        has_new_problem = after is not None and explanation.primitive and after.is_problem
        return remaining.isdisjoint(addressed) and not has_new_problem


def _name_network_repair(world: World, nodes: Sequence[str], peers: Sequence[str]) -> dict[str, str]:
    """Return the fields that name the method, and any menu item, that reconnects nodes to other nodes or hosts."""
    network = world.network
    for node in (*nodes, *peers):
        if node in network.unplugged:
            return {"call": f'fault("plug", node="{node}")'}
    for node, host in product(nodes, peers):
        if frozenset((node, host)) in network.cuts:
            if len(world.nodes) == 2:  # The diagram of a pair has no menu for the whole network.
                return {"call": "heal()", "label": "panel.faults.heal", "clicked": "remedy.physical.link"}
            return {"call": "heal()", "label": "menu.heal_all", "clicked": "remedy.physical.network"}
        if host in network.down:
            return {"call": f'fault("host-up", host="{host}")'}
        if (node, host) in network.unreachable:
            return {"call": f'fault("reachable", node="{node}", host="{host}")'}
    return {}


def _find_last_start(trial: Trial, name: str) -> int:
    """Return the simulated milliseconds at which a primitive last started in a trial, or 0 if it did not."""
    starts = (result for result in trial.list_results(name) if result.operation == "start" and not result.failed)
    return max((start.time for start in starts), default=0)


def _is_last_resort(remedy: Remedy) -> bool:
    return remedy.is_manual or remedy.is_destructive


def _rank_candidate(remedy: Remedy) -> int:
    """Return a sort key that puts the correction of what caused a failure first, and mere cleanups second."""
    keys = {change.key for change in remedy.changes}
    if keys & _CORRECTIONS:
        return 0
    return 1 if keys == {"cleanup"} else 2


def _list_addressed_causes(explanation: Explanation, remedy: Remedy) -> set[tuple[str, str]]:
    """Return the key and the node, or "", of each cause that one of a remedy's changes is meant to remove."""
    applied = {(change.key, change.fields.get("node")) for change in remedy.changes}
    addressed = set()
    for cause in explanation.causes:
        for change in cause.remedies:
            if (change.key, change.fields.get("node")) in applied:
                node = change.fields.get("node", "")
                addressed.add((cause.key, node if cause.applies_to(node) else ""))
    return addressed


def _have_nodes_joined(remedy: Remedy, world: World) -> bool:
    """Return whether every node that a remedy starts is a member and runs Pacemaker."""
    view = find_viewpoint(world)
    members = view.members if view else ()
    return all(node in members and world.stacks[node].launcher for node in changes.list_started_nodes(remedy.changes))


def _must_run_once(world: World, name: str) -> bool:
    return any(not (leaf.in_clone or leaf.bundle or leaf.is_fence_device) for leaf in list_leaves(world, name))


def _append_step(known: Remedy | None, step: RemedyChange) -> tuple[RemedyChange, ...]:
    """Return the steps of a known remedy followed by another one, without repeating a step or a command."""
    if known is None:
        return (step,)
    # The new step replaces one with the same fields, but is dropped if its node already runs the same command.
    earlier = tuple(item for item in known.changes if item.fields != step.fields)
    if step.crm and any(item.node == step.node and item.crm == step.crm for item in earlier):
        return earlier
    return (*earlier, step)


def _remove_commands(change: RemedyChange) -> RemedyChange:
    return replace(change, crm="", pcs="", low="")


def _identify_repair(change: RemedyChange) -> tuple[str, str, str]:
    """Return a key that is equal for the same manual repair on different nodes."""
    return change.key, change.fields["resource"], change.fields["text"]


def _is_promising(remedy: Remedy, explanation: Explanation) -> bool:
    """Return whether a further change is worth trying: it undoes a request or a failure, or moves what runs."""
    is_new = all(remedy.changes != known.changes for known in explanation.remedies)
    is_own = any(remedy.changes[0] in cause.remedies for cause in explanation.causes)
    is_undoing = remedy.changes[0].key in ("cleanup", "start", "online", "manage")
    moves_healthy_resource = is_own and not explanation.is_problem
    return is_new and not remedy.is_manual and (is_undoing or moves_healthy_resource)


def _has_recovered(before: Explanation, after: Explanation, trial: Trial) -> bool:
    """Return whether a resource that had a problem has reached its intended state and does not keep failing."""
    if before.situation == "blocked" and after.cause_keys == {"target-role"}:
        return after.situation == "stopped"  # The stop that was requested has succeeded.
    failed_monitors = [item for item in trial.list_failures(after.primitive) if item.interval]
    return after.situation == "running" and len(failed_monitors) < 2


def _accept_any(_remedy: Remedy, _trial: Trial) -> bool:
    return True


def _ends_outage(_: Remedy, trial: Trial) -> bool:
    return is_website_up(trial.world)


def _collect_cause_pairs(explanation: Explanation) -> set[tuple[str, str]]:
    """Return the key of each cause, paired with each of its nodes and with ""."""
    return {(key, node) for key, _, node in _collect_obstacles(explanation)}


def _collect_obstacles(explanation: Explanation) -> set[tuple[str, object, str]]:
    """Return the key, the failure if any, and each node or "" of the causes. No cause at all counts as one."""
    obstacles: set[tuple[str, object, str]] = set()
    for cause in explanation.causes:
        failure = cause.fields.get("resource"), cause.fields.get("result")
        obstacles |= {(cause.key, failure, node) for node in (*cause.nodes, "")}
    return obstacles or {("", "", "")}


def _list_fixes(world: World) -> list[tuple[str, object]]:
    """Return the corrections that the configuration still needs."""
    decision = run_scheduler(world)
    if decision is None:
        return []
    return [(error.fix.key, error.fix.fields) for error in find_config_errors(decision) if error.fix]


def _read_placement(world: World) -> dict[str, tuple[str, ...]]:
    return {name: tuple(nodes) for name, nodes in find_running(world).items()}
