"""Resolve the resources that constraints refer to, either directly or through a template or tag.

Corresponds to `pcmk__find_constraint_resource`, `pcmk__valid_resource_or_tag`, `pcmk__expand_tags_in_sets` and
`pcmk__tag_to_set` in Pacemaker.
"""

from collections.abc import Iterator

from hasim.core.cib.element import Element
from hasim.core.resource import Resource
from hasim.core.scheduler.working_set import WorkingSet


def find_resource(cluster: WorkingSet, name: str) -> Resource | None:
    """Return the resource with the ID `name`. If `name` is only a history name, return the enclosing clone or group."""
    resource = cluster.resource(name)
    if resource is not None and resource.id != name:
        return resource.top
    return resource


def is_collective_name(cluster: WorkingSet, name: str) -> bool:
    """Return whether `name` refers to a template or tag rather than a resource."""
    return find_resource(cluster, name) is None and (name in cluster.templates or name in cluster.tags)


def resolve(cluster: WorkingSet, name: str) -> list[Resource]:
    """Return the resources that a resource, template, or tag name refers to. An unknown name matches nothing."""
    resource = find_resource(cluster, name)
    if resource is not None:
        return [resource]
    names = cluster.templates.get(name) or cluster.tags.get(name) or []
    members = (find_resource(cluster, member) for member in names)
    return [member for member in members if member is not None]


def list_members(cluster: WorkingSet, resource_set: Element) -> list[Resource]:
    """Return the resources of a ``resource_set``, in order; templates and tags are replaced by their members."""
    return [resource for reference in resource_set.all("resource_ref") for resource in resolve(cluster, reference.id)]


def can_expand_sets(cluster: WorkingSet, constraint: Element) -> bool:
    """Return whether the tags and templates in a constraint's sets stand for their members.

    If one name stands for nothing, as an unused template does, all of them count as unknown resources.
    """
    references = (each for child in iter_sets(cluster, constraint) for each in child.all("resource_ref"))
    return all(resolve(cluster, reference.id) for reference in references)


def iter_sets(cluster: WorkingSet, constraint: Element) -> Iterator[Element]:
    """Yield the resource sets of a constraint."""
    for child in constraint.all("resource_set"):
        resolved = cluster.rules.references.resolve(child)
        if resolved is not None:
            yield resolved
