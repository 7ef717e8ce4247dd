"""Detection of resources that no constraint connects to the storage that they need."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from hasim.cluster.agents.storage_prerequisites import read_prerequisites
from hasim.core.resource import Clone
from hasim.core.scheduler.constraint_targets import iter_sets, list_members, resolve
from hasim.core.scheduler.working_set import WorkingSet


def iter_unconstrained(cluster: WorkingSet, tag: str) -> Iterator[tuple[str, str]]:
    """Yield (primitive, storage primitive) for each dependency that no chain of constraints connects.

    `tag` is ``rsc_order`` or ``rsc_colocation``. Any chain counts, whatever its direction, roles and scores, so a
    wrong constraint is not reported.
    """
    tops = {leaf.configured_id: leaf.top for leaf in cluster.leaves()}
    components = _find_components(cluster, tag)
    for name, prerequisites in read_prerequisites(cluster.cib.configuration).items():
        for prerequisite in prerequisites:
            providers = [tops[element.id] for element in prerequisite.on if element.id in tops]
            if name not in tops or not providers:
                continue
            if tag == "rsc_colocation" and not prerequisite.promoted and any(isinstance(p, Clone) for p in providers):
                continue  # A clone may run on every node.
            if components.get(tops[name].id, {tops[name].id}).isdisjoint(top.id for top in providers):
                yield name, prerequisite.on[0].id


def _find_components(cluster: WorkingSet, tag: str) -> Mapping[str, set[str]]:
    """Map each constrained top-level resource to its connected component, which includes the resource itself."""
    components: dict[str, set[str]] = {}
    for constraint in cluster.cib.constraints.all(tag):
        names = filter(None, map(constraint.get, ("first", "then", "rsc", "with-rsc")))
        resources = [resource for name in names for resource in resolve(cluster, name)]
        resources += (member for item in iter_sets(cluster, constraint) for member in list_members(cluster, item))
        merged = {name for item in resources for name in components.get(item.top.id, {item.top.id})}
        components.update(dict.fromkeys(merged, merged))
    return components
