"""The scores and the planned actions of the resources in a CIB."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, tzinfo

from hasim.core.breakdown import ScoreBreakdown, ScoreIndex
from hasim.core.cib import INFINITY, Cib
from hasim.core.node import Node
from hasim.core.resource import Primitive, Resource
from hasim.core.scheduler import Decision, schedule
from hasim.core.scheduler.actions.action import Action
from hasim.core.scheduler.reason import ActionReason
from hasim.explain import categories
from hasim.explain.cause import Cause, CauseDepth, ResourceDependency, join_clauses, merge_causes, select_causes
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.resource import ResourceExplainer
from hasim.explain.runtime_facts import NO_FACTS, RuntimeFacts
from hasim.explain.scheduling.reason_text import describe_reason
from hasim.explain.scheduling.transition_prediction import resolve_primitives, select_configured
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.i18n import format_list, translate


def list_scores(cib: Cib, now: int, *, zone: tzinfo = UTC) -> list[tuple[str, str, str, int]]:
    """List all scores that the scheduler computes, as ``crm_simulate -s`` does.

    Parameters
    ----------
    cib : Cib
        Configuration and status.
    now : int
        Time of the decision in seconds since the epoch.
    zone : datetime.tzinfo, default UTC
        Time zone for date rules.

    Returns
    -------
    list of (str, str, str, int)
        The reporting Pacemaker function, resource, node, and score, in the order of computation.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> [row[3] for row in list_scores(session.cib(), int(session.world.now)) if row[1:3] == ("vip", "node1")][-1]
    1000000
    """
    return [
        (record.function, record.resource, record.node, record.score) for record in schedule(cib, now, zone=zone).scores
    ]


def break_down_score(cib: Cib, now: int, resource: str, node: str, *, zone: tzinfo = UTC) -> ScoreBreakdown:
    """Break down the final score of a resource on a node.

    Parameters
    ----------
    cib : Cib
        Configuration and status.
    now : int
        Time of the decision in seconds since the epoch.
    resource, node : str
        Resource id and node name.
    zone : datetime.tzinfo, default UTC
        Time zone for date rules.

    Returns
    -------
    ScoreBreakdown

    Raises
    ------
    KeyError
        If the resource or node does not exist.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> break_down_score(session.cib(), int(session.world.now), "httpd", "node2").score
    -1000000
    """
    decision = schedule(cib, now, explain=True, zone=zone)
    matches = select_configured(decision.cluster, resource)
    if not matches and decision.cluster.resource(resource) is None:
        raise KeyError(f"no such resource: {resource}")
    if decision.cluster.node(node) is None:
        raise KeyError(f"no such node: {node}")
    scored_id = _choose_instance(matches, node).id if matches else resource
    return ScoreIndex(decision.scores).get_breakdown(scored_id, node)


def _choose_instance(instances: Sequence[Resource], node: str) -> Resource:
    """Return the instance that is assigned to a node, or else the first one."""
    for instance in instances:
        if any(leaf.assigned and leaf.assigned.name == node for leaf in instance.leaves()):
            return instance
    return instances[0]


def describe_unscored_causes(
    cib: Cib, now: int, resource: str, node: str, lang: str, facts: RuntimeFacts = NO_FACTS, *, zone: tzinfo = UTC
) -> tuple[str, ...]:
    """Describe what keeps a resource off a node although its score there does not show it."""
    scheduler = WhatIfScheduler(cib, now, zone)
    search = BlockerSearch(scheduler.schedule(explain=True), facts)
    leaves = resolve_primitives(search.cluster, resource)
    host = search.cluster.node(node)
    if host is None or not leaves:
        return ()
    causes = []
    if not any(leaf.assigned is host for leaf in leaves):
        # What keeps the resource off this node in particular.
        causes = _list_exclusions(search, resource, leaves, host)
    explainer = ResourceExplainer(scheduler, resource, lang, facts, search.decision)
    if explainer.has_problem and not _has_negative_score(search, resource, node):
        # What keeps it from running at all, unless the score already explains its absence.
        known = {cause.identity for cause in causes}
        found, _ = explainer.find_causes()
        causes += [cause for cause in found if cause.identity not in known and _applies_to(cause, host)]
    return tuple(translate("explanation.also", lang, cause=clause.describe(lang)) for clause in _list_clauses(causes))


def _has_negative_score(search: BlockerSearch, resource: str, node: str) -> bool:
    score = search.scores.get_breakdown(resource, node).score
    return score is not None and score < 0


def _applies_to(cause: Cause, host: Node) -> bool:
    """Return whether a cause keeps a resource from running on a node."""
    if not cause.nodes:
        return True
    if cause.key in categories.AWAITS_FENCING and not host.unclean:
        return True  # A node that awaits fencing holds the resource up on the other nodes too.
    return host.name in cause.nodes and cause.key not in categories.UNFENCED


def _list_clauses(causes: list[Cause]) -> list[Cause | ResourceDependency]:
    """Return each distinct cause, followed by up to three of its dependencies that have not been named yet."""
    if any(cause.links for cause in causes):
        # A RELATION cause is itself a dependency, such as a colocation, so it would repeat a link.
        root_causes = [cause for cause in causes if cause.depth is not CauseDepth.RELATION]
        causes = root_causes or causes
    clauses: list[Cause | ResourceDependency] = []
    for cause in merge_causes(causes):
        new_links = [link for link in cause.links[:3] if link not in clauses]
        clauses += [cause, *new_links]
    return clauses


def _list_exclusions(search: BlockerSearch, resource: str, leaves: Sequence[Primitive], host: Node) -> list[Cause]:
    """Return the reasons beyond the score why the scheduler has not assigned a resource to a node."""
    leaf = leaves[0]
    spare = _find_spare_instance(leaf)  # A clone instance that has no node yet.
    settings = list(search.find_unmanaged_causes(leaf))
    if spare is None:  # No instance is left for this node.
        settings += search.blame_clone_limit(leaf)
    unscored_keys = ("node-maintenance", "maintenance-mode", "resource-maintenance", "unmanaged", "limit")
    causes = list(search.find_node_problems(host))
    causes += select_causes(settings, *unscored_keys)
    if host.available and not _has_negative_score(search, resource, host.name):
        # The score looks fine, but shows neither a lack of capacity nor a ban on a group member or clone instance.
        causes += search.find_blockers_on_node(spare or leaf, host)
    return [cause for cause in causes if not cause.nodes or cause.nodes == (host.name,)]


def _find_spare_instance(leaf: Primitive) -> Primitive | None:
    """Return an instance of a cloned primitive that has no node, if any."""
    if leaf.in_clone is None:
        return None
    for instance in leaf.in_clone.leaves():
        if instance.configured_id == leaf.configured_id and not instance.assigned and not instance.removed:
            return instance
    return None


@dataclass(frozen=True, slots=True)
class PlannedAction:
    """An action in the transition, with its reason and the actions that it waits for."""

    name: str
    node: str
    reason: ActionReason | None
    waits_for: tuple[str, ...]
    is_runnable: bool

    def describe(self, lang: str = "en") -> str:
        """Return a one-line description."""
        parts = [translate("why.action", lang, action=self.name, node=self.node)]
        if self.reason:
            parts.append(translate("why.action.reason", lang, reason=describe_reason(self.reason, lang)))
        if self.waits_for:
            parts.append(translate("why.action.waits", lang, actions=format_list(list(self.waits_for), lang)))
        if not self.is_runnable:
            parts.append(translate("why.action.impossible", lang))
        return join_clauses(parts, lang)


@dataclass(frozen=True, slots=True)
class ResourceScores:
    """The scores of one primitive on all nodes.

    Attributes
    ----------
    resource : str
        Id of the primitive or instance.
    node : str or None
        The node to which it is assigned, if any.
    breakdowns : tuple of ScoreBreakdown
        One per node.
    actions : tuple of PlannedAction
        The actions that the transition has for it.
    unavailable_nodes : frozenset of str
        The nodes that cannot run resources.
    """

    resource: str
    node: str | None
    breakdowns: tuple[ScoreBreakdown, ...]
    actions: tuple[PlannedAction, ...] = ()
    unavailable_nodes: frozenset[str] = frozenset()

    def compute_margin(self, other: ScoreBreakdown) -> int | None:
        """Compute the score difference between the assigned node and another node.

        Parameters
        ----------
        other : ScoreBreakdown
            The breakdown for the other node.

        Returns
        -------
        int or None
            INFINITY if the scores differ and one is infinite. None if either score is missing.
        """
        best = next((breakdown.score for breakdown in self.breakdowns if breakdown.node == self.node), None)
        if best is None or other.score is None:
            return None
        infinite = abs(best) >= INFINITY or abs(other.score) >= INFINITY
        return INFINITY if infinite and best != other.score else best - other.score


def list_primitives(cib: Cib, now: int, *, zone: tzinfo = UTC) -> list[str]:
    """List the names that `compare_scores` accepts.

    Parameters
    ----------
    cib : Cib
        Configuration and status.
    now : int
        Time of the decision in seconds since the epoch.
    zone : datetime.tzinfo, default UTC
        Time zone for date rules.

    Returns
    -------
    list of str
        The ids of all primitives and clone instances.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> list_primitives(session.cib(), int(session.world.now))
    ['vip', 'httpd', 'ping:0', 'ping:1']
    """
    return [leaf.id for leaf in schedule(cib, now, zone=zone).cluster.leaves()]


def compare_scores(cib: Cib, now: int, resource: str, *, zone: tzinfo = UTC) -> ResourceScores:
    """Break down the scores of a primitive on all nodes.

    Parameters
    ----------
    cib : Cib
        Configuration and status.
    now : int
        Time of the decision in seconds since the epoch.
    resource : str
        Id of a primitive, or of an instance such as ``ping:0``.
    zone : datetime.tzinfo, default UTC
        Time zone for date rules.

    Returns
    -------
    ResourceScores

    Raises
    ------
    KeyError
        If there is no such primitive.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> scores = compare_scores(session.cib(), int(session.world.now), "vip")
    >>> scores.node, scores.compute_margin(scores.breakdowns[1])
    ('node1', 1000000)
    """
    decision = schedule(cib, now, explain=True, zone=zone)
    leaf = decision.cluster.resource(resource)
    if not isinstance(leaf, Primitive):
        raise KeyError(f"no such resource: {resource}")
    index = ScoreIndex(decision.scores)
    nodes = decision.cluster.nodes
    return ResourceScores(
        resource,
        leaf.assigned.name if leaf.assigned is not None else None,
        tuple(index.get_breakdown(resource, node.name) for node in nodes),
        tuple(_list_planned_actions(decision, leaf)),
        frozenset(node.name for node in nodes if not node.available),
    )


def _list_planned_actions(decision: Decision, leaf: Primitive) -> Iterator[PlannedAction]:
    """Yield the required, non-pseudo actions of a primitive."""
    for action in decision.actions:
        if action.resource is leaf and action.required and not action.pseudo:
            predecessors = [edge.action for edge in action.before if edge.action.required and not edge.action.pseudo]
            node = action.node.name if action.node is not None else ""
            yield PlannedAction(
                name=_format_action(action),
                node=node,
                reason=action.reason,
                waits_for=tuple(dict.fromkeys(map(_format_action, predecessors))),
                is_runnable=action.runnable,
            )


def _format_action(action: Action) -> str:
    return f"{action.task} {action.resource.id}" if action.resource is not None else action.key
