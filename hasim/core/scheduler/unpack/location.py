"""Unpack and apply location constraints, which determine the nodes that a resource prefers or avoids.

Corresponds to `pcmk__unpack_location` and `pcmk__apply_locations` in Pacemaker.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from hasim.core.cib.element import Element
from hasim.core.cib.rule import RuleContext, evaluate_rule, expand_groups
from hasim.core.cib.score import INFINITY, add, parse_score
from hasim.core.constraints import Location, NodeScore
from hasim.core.resource import Bundle, Clone, Group, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.constraint_targets import can_expand_sets, find_resource, iter_sets, resolve
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.unpack.upgrade import upgrade_location
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import ResourceDiscovery, ScoreTable
from hasim.util.caching import cache_by_identity
from hasim.util.posix_regex import PatternError, compile_pattern

_DISCOVERY = {
    "always": ResourceDiscovery.ALWAYS,
    "never": ResourceDiscovery.NEVER,
    "exclusive": ResourceDiscovery.EXCLUSIVE,
}


@dataclass(frozen=True, slots=True)
class _Target:
    """A resource to which a constraint applies, with the data from its resource set or pattern, if any."""

    resource: Resource
    role: str | None = None
    score: str | None = None
    groups: tuple[str, ...] = ()


def unpack_location(cluster: WorkingSet, element: Element) -> None:
    """Unpack one ``rsc_location`` element."""
    for single in upgrade_location(element):
        for target in _iter_targets(cluster, single):
            location = _read_location(cluster, single, target)
            if location is not None:
                add_location(cluster, location)


def add_location(cluster: WorkingSet, location: Location) -> None:
    """Prepend a location constraint to its resource's list."""
    if location.discovery is ResourceDiscovery.EXCLUSIVE:
        location.resource.exclusive_discovery = True
    location.resource.locations.insert(0, location)
    cluster.locations.append(location)


def _iter_targets(cluster: WorkingSet, element: Element) -> Iterator[_Target]:
    """Yield the resources that a constraint names by ID, by pattern, or in resource sets."""
    name, pattern = element.get("rsc"), element.get("rsc-pattern")
    if name is not None:
        for resource in resolve(cluster, name):
            yield _Target(resource)
    elif pattern is not None:
        yield from match_pattern(cluster, pattern)
    else:
        is_expanded = can_expand_sets(cluster, element)
        for resource_set in iter_sets(cluster, element):
            for reference in resource_set.all("resource_ref"):
                if not is_expanded and find_resource(cluster, reference.id) is None:
                    return  # The constraint ends at the first unknown resource (`unpack_location_set`).
                for resource in resolve(cluster, reference.id):
                    yield _Target(resource, resource_set.get("role"), resource_set.get("score"))


def match_pattern(cluster: WorkingSet, pattern: str) -> Iterator[_Target]:
    """Yield the top-level resources whose IDs match a pattern. A leading "!" inverts the match."""
    inverted = pattern.startswith("!")
    try:
        compiled = compile_pattern(pattern[1:] if inverted else pattern)
    except PatternError:
        return
    for resource in cluster.resources:
        match = compiled.search(resource.id)
        if inverted and match is None:
            yield _Target(resource)
        elif match is not None and not inverted:
            yield _Target(resource, groups=match.groups())


def _read_location(cluster: WorkingSet, element: Element, target: _Target) -> Location | None:
    """Return the constraint for one resource, from a node and a score or from a rule. Return None if it is invalid."""
    role = target.role or element.get("role")
    node_name, score = element.get("node"), target.score or element.get("score")
    if node_name is not None and score is not None:
        node = cluster.node(node_name)
        if node is None or node.name.lower() != node_name.lower():
            return None  # Unlike elsewhere, a node ID is not accepted here.
        entries = [NodeScore(node, parse_score(score))]
    else:
        first = element.first("rule")
        rule = cluster.rules.references.resolve(first) if first is not None else None
        if rule is None:
            return None
        role = role or rule.get("role")
        entries = list(_score_nodes(cluster, rule, target))
    discovery = _DISCOVERY.get((element.get("resource-discovery") or "").lower(), ResourceDiscovery.ALWAYS)
    return Location(element.id, target.resource, entries, _parse_role(role), discovery)


def _parse_role(text: str | None) -> Role:
    """Parse a location constraint's role. Any role other than Stopped or Promoted becomes UNKNOWN (any role)."""
    role = Role.parse(text)
    return role if role in (Role.STOPPED, Role.PROMOTED) else Role.UNKNOWN


def _score_nodes(cluster: WorkingSet, rule: Element, target: _Target) -> Iterator[NodeScore]:
    """Yield a score for each node that matches a rule: a fixed one, or the node's value of ``score-attribute``."""
    score_attribute = rule.get("score-attribute") if rule.get("score") is None else None
    if score_attribute is not None:
        score_attribute = expand_groups(score_attribute, target.groups)
    score: int | None = parse_score(rule.get("score"))
    context = replace(cluster.rules, groups=target.groups, meta=target.resource.meta)
    uses_parameters = _uses_parameters(rule)
    for node in cluster.nodes:
        node_context = context.for_node(node.attributes)
        if uses_parameters:
            node_context = _add_parameters(node_context, target.resource, node.name)
        if not evaluate_rule(rule, node_context):
            continue
        if score_attribute is not None:
            text = node.attributes.get(score_attribute)
            score = _read_attribute_score(text, always=cluster.policy.scores_without_value)
        if score is None:
            continue
        if cluster.policy.or_rules_add_to_node and rule.get("boolean-op") == "or":
            yield NodeScore(node, add(node.default_entry.score, score), rule.id)
        else:
            yield NodeScore(node, score, rule.id)


@cache_by_identity(500)
def _uses_parameters(rule: Element) -> bool:
    return any(element.get("value-source") == "param" for element in rule.walk())


def _add_parameters(context: RuleContext, resource: Resource, node_name: str) -> RuleContext:
    """Return `context` with the parameters of the resource's first primitive, for ``value-source=param``."""
    first = next(resource.leaves(), None)
    if not isinstance(first, Primitive):
        return context
    return replace(context, parameters=get_parameters(first, resource.cluster.node(node_name)))


def _read_attribute_score(text: str | None, *, always: bool) -> int | None:
    """Parse a score attribute.

    A missing or invalid value gives None. If `always` is true, they give -INFINITY and 0, respectively.
    """
    if always:
        return -INFINITY if text is None else parse_score(text)
    if not text:
        return None
    is_valid = parse_score(text, default=0) == parse_score(text, default=1)  # Valid text ignores the default.
    return parse_score(text) if is_valid else None


# Applying location constraints


def apply_locations(cluster: WorkingSet) -> None:
    """Apply all location constraints to the score tables, newest first."""
    for location in reversed(cluster.locations):
        apply_location(location.resource, location)


def apply_location(resource: Resource, location: Location, *, factor: int = 1) -> None:
    """Apply `location` to `resource` and its descendants. A factor of 0 only adds the missing nodes."""
    apply_to_table(resource, location, factor)
    if isinstance(resource, Group):
        # The members' scores are added up later, so only the first one gets the score. Otherwise, it would multiply.
        for index, member in enumerate(resource.children):
            apply_location(member, location, factor=factor if index == 0 or not resource.colocated else 0)
    elif isinstance(resource, Clone):
        for instance in resource.children:
            apply_location(instance, location, factor=factor)
    elif isinstance(resource, Bundle):
        _apply_to_bundle(resource, location, factor)


def _apply_to_bundle(bundle: Bundle, location: Location, factor: int) -> None:
    """Apply `location` to a bundle's containers and addresses.

    A constraint for the promoted role is also applied to the bundled resource.
    """
    for replica in bundle.replicas:
        for part in (replica.container, replica.ip):
            if part is not None:
                apply_location(part, location, factor=factor)
    if bundle.inner is not None and location.role is Role.PROMOTED:
        apply_location(bundle.inner, location, factor=factor)
        bundle.inner.locations.insert(0, location)


def apply_to_table(resource: Resource, location: Location, factor: int = 1, table: ScoreTable | None = None) -> None:
    """Apply `location` to one resource's score table if the constraint's role matches the resource's next role.

    Missing nodes are added to the table, which is how an opt-in cluster allows a resource on a node. If `table` is
    given, it is modified instead of the resource's table.
    """
    if location.role is not Role.UNKNOWN and location.role is not resource.next_role:
        return
    cluster = resource.cluster
    scores = resource.scores if table is None else table
    for node_score in location.entries:
        score = node_score.score * factor
        entry = scores.get(node_score.node)
        cause = cluster.cause(location.kind, score, location.id, rule=node_score.rule) if score else None
        if entry is None:
            entry = scores[node_score.node] = node_score.node.default_entry.copy()
            entry.put(0)
        entry.add(score, cause)
        if entry.discovery < location.discovery:
            entry.discovery = location.discovery
            if location.discovery is ResourceDiscovery.EXCLUSIVE:
                resource.exclusive_discovery = True
