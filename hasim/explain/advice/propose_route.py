"""Propose the way to a given node: remove what is in the way there, move, wait, and clear."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from hasim.core.moves import build_ban, read_destinations
from hasim.core.resource import Primitive
from hasim.core.scheduler import Decision
from hasim.explain import categories
from hasim.explain.cause import Cause, CauseDepth
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.preference import explain_absence
from hasim.explain.causes.resource import ResourceExplainer
from hasim.explain.remedies import Remedy, RemedyChange, changes
from hasim.explain.remedies.candidates import list_instances
from hasim.explain.runtime_facts import RuntimeFacts
from hasim.explain.scheduling.transition_prediction import TransitionPrediction
from hasim.explain.scheduling.what_if import WhatIfScheduler, apply_decision

MAX_OBSTACLES: Final = 4
_NOT_REMOVED: Final = categories.CONSTRAINT_BAN - {"location", "cli-ban"}
"""The constraints that a move either outweighs or has to respect."""


class RouteProposer:
    """Proposes the changes that take a resource to a node."""

    def __init__(self, scheduler: WhatIfScheduler, resource: str, node: str, facts: RuntimeFacts, lang: str) -> None:
        self._scheduler = scheduler
        self._resource = resource
        self._node = node
        self._facts = facts
        self._lang = lang
        self._decision = scheduler.schedule(explain=True)

    @property
    def is_satisfied(self) -> bool:
        """Whether the resource is on the node, or about to start there."""
        is_stuck = self._get_leaf(self._decision).blocked or self._explain(self._decision).is_waiting
        return self._node in self._list_planned(self._decision) and not is_stuck

    def propose_corrections(self) -> list[Remedy]:
        """Return the corrections of configuration mistakes that place the resource on the node."""
        return list(self._explain(self._decision).correct_mistakes(self._node))

    def propose_routes(self) -> Iterator[Remedy]:
        """Yield the routes in the order in which they are tried. Only the first that works is offered."""
        removals, decision = self._remove_obstacles()
        cib = self._scheduler.cib
        for ending in self._iter_endings(removals, decision):
            steps = changes.adapt_changes([*removals, *ending], cib)
            if steps:
                yield Remedy(steps, risk=changes.assess_risk(cib, steps), lang=self._lang)

    def is_predicted(self, route: Remedy) -> bool:
        """Return whether the scheduler leaves the resource on the node. This judges a route that cannot be tried."""
        return self._node in self._list_planned(self._advance(route.changes).schedule())

    def _remove_obstacles(self) -> tuple[list[RemedyChange], Decision]:
        """Return the changes that make the node usable, and the decision after them. One obstacle can hide another."""
        removals: list[RemedyChange] = []
        decision = self._decision
        for _ in range(MAX_OBSTACLES):
            fixes = (self._choose_fix(cause) for cause in self._iter_obstacles(decision))
            fix = next((each for each in fixes if each not in removals), None)
            if fix is None:
                break
            after = self._scheduler.try_schedule(changes.combine_edits([*removals, fix]), explain=True)
            if after is None:
                break
            removals.append(fix)
            decision = after
        return removals, decision

    def _iter_obstacles(self, decision: Decision) -> Iterator[Cause]:
        """Yield the causes that keep the resource off the node, and that an administrator would remove."""
        explainer = self._explain(decision)
        search = BlockerSearch(decision, self._facts)
        node = decision.cluster.node(self._node)
        assert node is not None
        causes = list(explainer.find_suspects(search))
        if not explainer.is_held:  # What holds a resource matters on whichever node it is.
            causes = [cause for cause in causes if cause.applies_to(self._node)]
        if self._node not in self._list_planned(decision):
            leaf = self._get_leaf(decision)
            causes += search.reset().find_blockers_on_node(leaf, node)
            causes += explain_absence(search, leaf, node, self._lang)
        elif not explainer.is_held:
            return
        for cause in causes:
            if cause.remedies and cause.depth <= CauseDepth.RULE and cause.key not in _NOT_REMOVED:
                yield cause

    def _choose_fix(self, cause: Cause) -> RemedyChange:
        """Return the first change that a cause suggests for the node, or else its first change."""
        return next((fix for fix in cause.remedies if fix.fields.get("node") == self._node), cause.remedies[0])

    def _iter_endings(self, removals: Sequence[RemedyChange], decision: Decision) -> Iterator[list[RemedyChange]]:
        """Yield the steps that may follow the removal of the obstacles, the least invasive first."""
        leaf = self._get_leaf(decision)
        if leaf.in_clone or leaf.bundle:  # A move would apply to every instance.
            yield []
            return
        cib = decision.cluster.cib
        destinations = read_destinations(cib)
        # An earlier request for this move is still in the configuration. It may name a member of the group.
        requested = [each.id for each in leaf.top.walk() if destinations.get(each.id) == self._node]
        name = requested[0] if requested else leaf.top.id
        clear = changes.clear_moves(name, cib)
        if requested:
            move = changes.wait_for_move(name, self._node)
        else:
            move = changes.move(name, self._node)
            yield []
        yield [move, clear]
        hosts = [host for host in self._list_planned(decision) if host != self._node]
        for host in hosts:
            yield [changes.move(name, self._node, away_from=host), clear]
        reason = self._describe_return([*removals, move], clear)
        if reason:
            yield [replace(move, key=f"{move.key}.keep", fields={**move.fields, "reason": reason})]
        # If the move ties with a preference for the old node, the resource stays wherever it is.
        for host in hosts:
            lift_ban = replace(changes.remove_constraint(build_ban(name, host)), key="remove-ban")
            yield [changes.move(name, self._node, away_from=host), lift_ban]

    def _describe_return(self, steps: Sequence[RemedyChange], clear: RemedyChange) -> str:
        """Say why the resource would leave the node if the move were cleared, or return "" if it would not."""
        moved = self._advance(steps)
        cleared = replace(moved, cib=clear.edit(moved.cib))
        explanation = ResourceExplainer(cleared, self._resource, self._lang, self._facts).explain()
        is_leaving = explanation.situation == "moves" and self._node in explanation.nodes
        return explanation.fields["reason"] if is_leaving else ""

    def _advance(self, steps: Sequence[RemedyChange]) -> WhatIfScheduler:
        """Return the scheduler after the steps, assuming that the cluster has completed its reaction to each."""
        scheduler = self._scheduler
        for step in steps:
            scheduler = replace(scheduler, cib=apply_decision(scheduler.schedule(step.edit), scheduler.now))
        return scheduler

    def _explain(self, decision: Decision) -> ResourceExplainer:
        scheduler = replace(self._scheduler, cib=decision.cluster.cib)
        return ResourceExplainer(scheduler, self._resource, self._lang, self._facts, decision)

    def _get_leaf(self, decision: Decision) -> Primitive:
        """Return the primitive to place. Of a clone, an instance that has no node is preferred."""
        instances = list_instances(decision.cluster, self._resource)
        return next((leaf for leaf in instances if leaf.assigned is None), instances[0])

    def _list_planned(self, decision: Decision) -> list[str]:
        prediction = TransitionPrediction(decision)
        names = dict.fromkeys(leaf.configured_id for leaf in list_instances(decision.cluster, self._resource))
        return [node for name in names for node in prediction.get_state(name).planned]
