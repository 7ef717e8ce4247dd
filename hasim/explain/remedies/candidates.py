"""The changes that causes suggest, where they depend on the configuration and the status."""

from collections.abc import Iterator

from hasim.core.breakdown import ScoreIndex
from hasim.core.cib import Cib, Element
from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.core.constraints import NodeScore
from hasim.core.node import Node
from hasim.core.properties import find_effective_name
from hasim.core.resource import Bundle, Clone, Primitive, Resource
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import ScoreCause
from hasim.explain.remedies import changes
from hasim.explain.remedies.changes import RemedyChange
from hasim.explain.remedies.cib_edits import find_meta_pairs
from hasim.explain.scheduling.transition_prediction import resolve_primitives, select_instances

_STATELESS_AGENTS = frozenset({"Dummy", "IPaddr", "IPaddr2", "apache", "haproxy", "httpd", "nginx", "ping"})
"""The agent types that are known to write no shared data. Disabling fencing is suggested only for them."""


def list_instances(cluster: WorkingSet, resource: str) -> list[Primitive]:
    """Return all instances of a primitive. A group is represented by its last member, a bundle by its containers."""
    leaves = resolve_primitives(cluster, resource)
    if isinstance(cluster.resource(resource), Bundle):
        return [leaf for leaf in leaves if leaf.is_container]
    if not leaves:
        return []
    return select_instances(cluster, leaves[-1].configured_id)


class CandidateGenerator:
    """A generator of changes that remove the obstacles to placing a resource on a node."""

    def __init__(self, cluster: WorkingSet) -> None:
        self.cluster = cluster
        self.cib: Cib = cluster.cib
        self.scores = ScoreIndex(cluster.records)

    def suggest_disabling_fencing(self) -> Iterator[RemedyChange]:
        """Yield the change that does without a missing fence device, unless there is shared data to corrupt."""
        options = self.cluster.options
        if options.fencing_enabled and not self.cluster.has_fence_device and not self._has_shared_data():
            yield changes.set_property(find_effective_name(options.values, "stonith-enabled"), "false")

    def _has_shared_data(self) -> bool:
        """Return whether any resource may corrupt data if it is active, or promoted, on two nodes."""
        return any(leaf.top.promotable or leaf.type not in _STATELESS_AGENTS for leaf in self.cluster.leaves())

    def find_meta_holder(self, resource: Resource, name: str) -> str:
        """Return the id of the innermost resource that sets a meta-attribute, or else of the resource to set it on."""
        for ancestor in iter_lineage(resource):
            if find_meta_pairs(self.cib, ancestor.configured_id, name):
                return ancestor.configured_id
        outer = resource.top if resource.in_clone is not None else resource
        return outer.configured_id

    def find_term_resource(self, cause: ScoreCause, owner: Resource) -> Resource:
        """Return the resource that a term of a score names, or else the owner of the score."""
        if not cause.resource:
            return owner
        return self.cluster.resource(cause.resource) or owner

    def suggest_cleanup(self, resource: Resource, node: Node) -> RemedyChange:
        """Return a change that cleans up a resource and the rest of its group or clone on a node."""
        # The status may record a member under any of these names. Map each to whether the member runs on the node.
        active: dict[str, bool] = {}
        for leaf in resource.top.leaves():
            for name in {leaf.attribute_name, leaf.configured_id, leaf.id}:
                active[name] = active.get(name, False) or node in leaf.active_on
        members = set(resource.top.leaves())
        failed = tuple(
            failure.element
            for failure in self.cluster.failures
            if failure.node is node and failure.resource in members and failure.element is not None
        )
        return changes.clean_up(next(resource.leaves()).configured_id, node.name, active, failed)

    def suggest_health_fixes(self, node: Node) -> Iterator[RemedyChange]:
        """Yield changes that mark a node healthy."""
        for name in node.permanent:
            if name.startswith("#health") and name not in node.transient:
                yield changes.set_node_attribute(node.name, name, "green", "health")

    def suggest_capacity(self, owner: Resource, node: Node) -> Iterator[RemedyChange]:
        """Yield changes that raise a node's capacity, followed by a change that disables capacity checks."""
        for leaf in owner.leaves():
            for name, amount in leaf.utilization.items():
                remaining = node.capacity.get(name, 0)
                if remaining < amount:
                    needed = _read_capacity(self.cib, node, name) + amount - remaining
                    yield changes.set_capacity(node.name, name, str(needed))
        yield changes.set_property("placement-strategy", "default")

    def suggest_clone_limits(self, owner: Resource) -> Iterator[RemedyChange]:
        """Yield changes that raise the instance limits of a clone."""
        clone = owner.in_clone
        if isinstance(clone, Clone):
            holder = clone.configured_id
            if clone.clone_max < len(self.cluster.nodes):
                yield changes.set_meta_attribute(holder, "clone-max", str(clone.clone_max + 1))
            # Only a globally unique clone can run more than one instance on a node.
            if clone.unique or not clone.clone_node_max:
                yield changes.set_meta_attribute(holder, "clone-node-max", str(clone.clone_node_max + 1))

    def suggest_discovery_fixes(self, owner: Resource) -> Iterator[RemedyChange]:
        """Yield changes that remove constraints with ``resource-discovery=exclusive``."""
        for ancestor in iter_lineage(owner):
            for location in ancestor.locations:
                constraint = self.cib.by_id(location.id)
                if constraint is not None and constraint.get("resource-discovery") == "exclusive":
                    yield changes.remove_constraint(constraint)


def iter_lineage(resource: Resource | None) -> Iterator[Resource]:
    """Yield a resource and its ancestors, innermost first."""
    while resource is not None:
        yield resource
        resource = resource.parent


def list_lineage_ids(resource: Resource) -> set[str]:
    """Return the configured ids of a resource and its ancestors, by any of which a constraint may refer to it."""
    return {item.configured_id for item in iter_lineage(resource)}


def list_location_entries(top: Resource) -> list[NodeScore]:
    """Return the node scores from the location constraints of a resource and its descendants."""
    locations = [location for item in top.walk() for location in item.locations]
    return [entry for location in locations for entry in location.entries]


def find_constraint(cib: Cib, id: str) -> Element | None:
    """Return the constraint that has the given id or contains an element with that id."""
    for constraint in cib.constraints.children:
        if constraint.id == id or any(element.id == id for element in constraint.walk()):
            return constraint
    return None


def find_ordering_id(first: Resource, then: Resource) -> str:
    """Return the id of an ordering constraint that names two resources, or their groups or clones, or ""."""
    first_ids = list_lineage_ids(first)
    then_ids = list_lineage_ids(then)
    for ordering in first.cluster.cib.constraints.all("rsc_order"):
        named = list_referenced_ids(ordering)
        if named & (first_ids - then_ids) and named & (then_ids - first_ids):
            return ordering.id
    return ""


def list_referenced_ids(constraint: Element) -> set[str | None]:
    """Return the id of an ordering or colocation and all ids that it references, including in resource sets."""
    return {element.get(name) for element in constraint.walk() for name in ("first", "then", "rsc", "with-rsc", "id")}


def _read_capacity(cib: Cib, node: Node, name: str) -> int:
    """Return a node's configured capacity for a utilization attribute."""
    for element in cib.nodes.all("node"):
        for match in find_pairs(element, "utilization", name):
            if element.id == node.id and match.value.isdecimal():
                return int(match.value)
    return 0
