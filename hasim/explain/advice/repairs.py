"""The repairs for a present problem: propose them, try each on a copy, and rank those that work.

If nothing solves the whole problem, a step that removes the first obstacle is offered as a partial remedy.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import partial

from hasim.explain import categories
from hasim.explain.advice.propose_repairs import RepairProposer, propose_stop_timeout
from hasim.explain.advice.propose_route import RouteProposer
from hasim.explain.advice.rank_repairs import list_corrections, sort_remedies
from hasim.explain.advice.try_cleanups import CleanupTester
from hasim.explain.advice.try_preventions import find_split_brain_prevention
from hasim.explain.advice.try_repairs import (
    Goal,
    RepairTester,
    accept_any,
    collect_obstacles,
    ends_outage,
    must_run_once,
)
from hasim.explain.cause import (
    list_cause_changes,
    list_cause_nodes,
)
from hasim.explain.causes.resource import list_single_remedies
from hasim.explain.cluster_copy import Trial, repair_network
from hasim.explain.explanation import Explanation
from hasim.explain.live.plan_verification import verify_plan
from hasim.explain.remedies import Remedy, changes
from hasim.explain.runtime_facts import collect_runtime_facts, create_scheduler, unpack_now
from hasim.explain.situations import Situation
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.viewpoint import Viewpoint, find_viewpoint
from hasim.simulator.stack.world import World

MAX_FOLLOW_UPS = 2
"""The number of further problems that a remedy is extended to solve if it uncovers them."""


class RepairAdvisor:
    """Finds the repairs for the explanations of one world, and shares the trials between them."""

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
        self.cleanups = CleanupTester(world, records, self._viewpoint)
        self._proposer = RepairProposer(world, self._viewpoint, self.cleanups, lang)
        self._tester = RepairTester(world, records, self._viewpoint, lang)

    def list_repairs(
        self, explanation: Explanation, situation: Situation, others: Sequence[Explanation] = ()
    ) -> list[Remedy]:
        """Return the repairs that work, most advisable first.

        `situation` is that of the explanation once its plan has been verified. If it explains an outage that its own
        remedies do not end, those of `others` are tried too.
        """
        cleanups = self._proposer.propose_early_expiry() if situation == "stalled.unknown" else []
        if cleanups:
            explanation = replace(explanation, situation=situation, find_remedies=lambda: cleanups)
        return self._select_remedies(explanation, others)

    def add_move_remedies(self, explanation: Explanation) -> Explanation:
        """If a move has had no effect, add the remedy that completes it, which comes first unless it has a risk."""
        node = explanation.reaction.requested_node if explanation.reaction else ""
        if not node:
            return explanation

        def find_remedies() -> list[Remedy]:
            remedies = [*self.suggest_placement(explanation.subject, node)[:1], *explanation.remedies]
            distinct = {remedy.commands or remedy: remedy for remedy in remedies}
            return sorted(distinct.values(), key=lambda remedy: (remedy.is_prevention, bool(remedy.risk)))

        return replace(explanation, find_remedies=find_remedies)

    def suggest_placement(self, resource: str, node: str) -> list[Remedy]:
        """Return the corrections of mistakes that leave a resource running on a node, and the route that does."""
        proposer = self._create_route_proposer(resource, node)
        if proposer is None or proposer.is_satisfied:
            return []
        remedies = self._select_placing(proposer.propose_corrections(), resource, node)
        for route in proposer.propose_routes():
            found = self._select_placing([route], resource, node)
            if found and (not found[0].is_manual or proposer.is_predicted(route)):
                remedies += found
                break
        return sort_remedies(dict.fromkeys(remedies))

    def is_placed(self, resource: str, node: str) -> bool:
        """Return whether a resource is on a node, or about to start there."""
        proposer = self._create_route_proposer(resource, node)
        return proposer is not None and proposer.is_satisfied

    def _create_route_proposer(self, resource: str, node: str) -> RouteProposer | None:
        view = self._viewpoint
        if view is None or unpack_now(view.cib, self._world).node(node) is None:
            return None
        facts = collect_runtime_facts(self._world, view.node)
        return RouteProposer(create_scheduler(view.cib, self._world), resource, node, facts, self._lang)

    def _select_placing(self, remedies: Iterable[Remedy], resource: str, node: str) -> list[Remedy]:
        return self._tester.select_placing(self._proposer.prepare_candidates(remedies), resource, node)

    def _select_remedies(self, explanation: Explanation, others: Sequence[Explanation]) -> list[Remedy]:
        """Return the remedies that work, most advisable first, after what ends a split brain or repeated fencing."""
        repairs = self._select_repairs(explanation, others)
        useful = (remedy for remedy in repairs if not self._tester.is_needless_cleanup(remedy, explanation.primitive))
        remedies = sort_remedies(useful, list_corrections(explanation, self._world))
        view = self._viewpoint
        if view is None:  # No node runs the cluster.
            return remedies
        name = explanation.primitive
        outsider = self._find_second_copy(name, view)
        if outsider:  # Earlier failures have nothing to do with a split brain.
            remedies.sort(key=lambda remedy: remedy.changes[0].category == "cleanup")
            return self._end_split_brain(name, outsider, view) + remedies
        # Look for a longer stop timeout that keeps a related fencing from recurring.
        missing = {node for node in list_cause_nodes(explanation.causes) if node not in view.members}
        timeout = propose_stop_timeout(self._world, self._records, {explanation.subject, name, *missing})
        if timeout is None:
            return remedies
        # A node that is merely brought back would be fenced again, so the first repair follows that change.
        steps = changes.adapt_changes([timeout], view.cib)
        if remedies and not _is_last_resort(remedies[0]):
            steps = tuple(dict.fromkeys(steps + remedies[0].changes))
        corrected = self._tester.select_working([Remedy(steps, lang=self._lang)], goal=accept_any, resource=name)
        return corrected + remedies

    def _select_repairs(self, explanation: Explanation, others: Sequence[Explanation]) -> list[Remedy]:
        """Return the remedies that end an outage or, failing that, those that solve the explained problem."""
        candidates = self._proposer.propose(explanation)
        name = explanation.primitive

        if explanation.symptom and self._viewpoint:  # A symptom means that the website has an outage.
            found = self._tester.select_working(candidates, ends_outage, name)
            # Widen the search if nothing was found, or only manual or destructive remedies.
            if all(_is_last_resort(remedy) for remedy in found):
                further = self._proposer.propose_further(explanation, others, self._viewpoint.cib)
                found = self._tester.select_working(further, ends_outage, name) + found
            if not found:
                found = self._add_follow_up(explanation, candidates, ends_outage)
            if found or not explanation.is_problem:
                return found

        # There is no outage, or nothing ends it.
        is_solved = partial(self._tester.is_solved, explanation)
        found = self._tester.select_working(candidates, is_solved, name) + self._suggest_reconnecting(explanation)
        return found or self._add_follow_up(explanation, candidates, is_solved)

    def _find_second_copy(self, name: str, view: Viewpoint) -> str:
        """Return a node outside the cluster on which a primitive runs in addition, or ""."""
        nodes = find_running(self._world).get(name, ())
        if len(nodes) < 2 or not must_run_once(self._world, name):
            return ""
        return next((node for node in nodes if node not in view.members), "")

    def _end_split_brain(self, name: str, outsider: str, view: Viewpoint) -> list[Remedy]:
        """Return the remedy for a primitive that also runs on a node outside the cluster."""
        # A node that is cut off must be reconnected by hand. Otherwise, try starting its cluster services.
        if not self._world.network.is_connected(view.node, outsider):
            prevention = find_split_brain_prevention(self._world, name, outsider)
            steps = filter(None, [self._proposer.propose_reconnecting([outsider], view), prevention])
            remedy = Remedy(tuple(steps), lang=self._lang)
            return [remedy] if self._tester.can_reconnect(remedy) else []

        def runs_once(_: Remedy, trial: Trial) -> bool:
            return len(find_running(trial.world).get(name, ())) == 1

        return self._tester.select_working([Remedy((changes.start_node(outsider),), lang=self._lang)], runs_once, name)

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
            reconnected = RepairTester(repair_network(world), self._records, view, self._lang)
            candidate = Remedy(changes.adapt_changes(starts, view.cib), lang=self._lang)
            is_solved = partial(self._tester.is_solved, explanation)
            found = reconnected.select_working([candidate], is_solved, explanation.primitive)
            repair = self._proposer.propose_reconnecting(changes.list_started_nodes(starts), view)
            if found:
                return [replace(found[0], changes=(repair, *found[0].changes))]

        running = [node for node in cut_off if world.stacks[node].corosync]
        if not running or explanation.cause_keys.isdisjoint(categories.PARTITION):
            return []
        remedy = Remedy((self._proposer.propose_reconnecting(running, view),), lang=self._lang)
        return self._tester.try_reconnecting(explanation, remedy)

    def _add_follow_up(self, explanation: Explanation, candidates: Sequence[Remedy], goal: Goal) -> list[Remedy]:
        """Return a two-part remedy: a candidate that uncovers a second problem, then the remedy for that problem.

        If there is no such pair, return the first part alone, marked as partial.
        """
        if not self._follow_ups_left:
            return []
        if not candidates and self._viewpoint and explanation.is_problem:  # No change is enough for the scheduler.
            singles = list_single_remedies(explanation.causes[:1], self._viewpoint.cib, self._lang)
            candidates = self._proposer.prepare_candidates(remedy for remedy in singles if not remedy.risk)
            # The scheduler cannot foresee what agents do once they run, such as setting a promotion score.
            found = self._tester.select_working(
                [each for each in candidates if not each.is_manual], goal, explanation.primitive
            )
            if found:
                return found
        first_steps = []
        for remedy in candidates[:2]:
            # The first part must remove at least one cause without doing harm.
            attempt = self._tester.try_tools(remedy, goal=accept_any)
            if attempt is None:
                continue
            tried, trial = attempt
            after = self._tester.explain_again(explanation, trial, is_outage=goal is ends_outage)
            if after is None:
                continue
            has_removed_cause = not collect_obstacles(explanation) <= collect_obstacles(after)
            if not has_removed_cause or self._tester.does_harm(tried, trial):
                continue

            # The second part is the best remedy for the problem that remains.
            follow_ups = self._list_follow_ups(trial, after)
            if after.is_problem:
                first_step = replace(tried, is_partial=True)
                first_steps.append(self._tester.add_effects(first_step, trial, explanation.primitive))
            if not follow_ups:
                continue
            follow_up = follow_ups[0]
            steps = (*tried.changes, *follow_up.changes)
            combined = replace(tried, changes=steps, risk=tried.risk or follow_up.risk)
            found = self._tester.select_working([combined], goal, explanation.primitive)
            if found:
                return found
        return first_steps[:1]

    def _list_follow_ups(self, trial: Trial, explanation: Explanation) -> list[Remedy]:
        """Return the repairs for an explanation of the world after a trial, allowing one follow-up fewer."""
        world = trial.world
        records = [*self._records, *world.records]
        advisor = RepairAdvisor(world, records, self._lang, follow_ups=self._follow_ups_left - 1)
        situation = verify_plan(explanation, world, records, advisor._viewpoint).situation
        return advisor.list_repairs(explanation, situation)


def _is_last_resort(remedy: Remedy) -> bool:
    return remedy.is_manual or remedy.is_destructive
