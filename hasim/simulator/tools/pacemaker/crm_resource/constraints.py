"""``crm_resource --constraints``, which shows a resource's location and colocation constraints."""

from hasim.core.cib.score import format_score
from hasim.core.scheduler.model import Colocation, Resource, Role
from hasim.core.scheduler.unpack.colocation import unpack_colocation
from hasim.simulator.tools.common.working_set import add_constraints
from hasim.simulator.tools.pacemaker.crm_resource.invocation import Invocation
from hasim.simulator.tools.pacemaker.status_format.labels import format_role
from hasim.simulator.tools.pacemaker.status_format.list_entry import ListEntry, render_entries


def show_constraints(run: Invocation, *, recursive: bool) -> int:
    """Print the constraints of a resource's outermost ancestor. With --force, print the resource's own constraints."""
    resource = run.require_resource()
    add_constraints(run.cluster)
    for element in run.cib.constraints.all("rsc_colocation"):
        unpack_colocation(run.cluster, element)
    if not run.force:
        resource = resource.top
    sections = [("Locations:", _build_location_entries(resource))]
    for dependents in (True, False):
        walk = _ColocationWalker(run, recursive, dependents)
        sections.append((walk.format_heading(resource) + ":", walk.build_entries(resource)))
    for heading, entries in sections:
        if entries:
            run.out(heading)
            for line in render_entries(entries, run.dialect):
                run.out(line)
    return 0


class _ColocationWalker:
    """A traversal of colocations toward dependents or primaries. Revisited resources are marked as loops."""

    def __init__(self, run: Invocation, recursive: bool, dependents: bool) -> None:
        self.run, self.recursive, self.dependents = run, recursive, dependents
        self.seen: set[Resource] = set()

    def format_heading(self, resource: Resource) -> str:
        """Return the heading for the resources that are colocated with `resource`."""
        return (
            f"Resources colocated with {resource.id}"
            if self.dependents
            else f"Resources {resource.id} is colocated with"
        )

    def build_entries(self, resource: Resource) -> list[ListEntry]:
        """Return the resources at the other end of a resource's colocations."""
        self.seen.add(resource)
        colocations = resource.with_this if self.dependents else resource.this_with
        return [self._build_entry(colocation) for colocation in colocations]

    def _build_entry(self, colocation: Colocation) -> ListEntry:
        other = colocation.dependent if self.dependents else colocation.primary
        if other in self.seen:
            return ListEntry(f"{other.id} (id={colocation.id} - loop)")
        role = ""
        if colocation.primary_role > Role.STARTED:
            word = "needs" if self.dependents else "with"
            role = f"{word} role={format_role(colocation.primary_role, self.run.dialect)}, "
        locations = _build_location_entries(other)
        below = [ListEntry("Locations", tuple(locations), heading=True)] if locations else []
        if self.recursive:
            further = self.build_entries(other)
            below += [ListEntry(self.format_heading(other), tuple(further), heading=True)] if further else []
        return ListEntry(f"{other.id} (score={format_score(colocation.score)}, {role}id={colocation.id})", tuple(below))


def _build_location_entries(resource: Resource) -> list[ListEntry]:
    scored = ((location, entry) for location in resource.locations for entry in reversed(location.entries))
    return [
        ListEntry(
            f"Node {entry.node.name} (score={format_score(entry.score)}, "
            f"id={entry.rule or location.id}, rsc={resource.id})"
        )
        for location, entry in scored
    ]
