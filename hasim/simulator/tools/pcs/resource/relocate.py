"""`pcs resource relocate`: move resources to the nodes they would run on without stickiness."""

from collections.abc import Sequence
from dataclasses import dataclass

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs.cib_edits import update_nvset
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.errors import PcsError, PcsExit
from hasim.simulator.tools.pcs.ids import collect_used_ids, make_unique_id
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import find_any_resource, find_parent_bundle, find_parent_clone, get_resource
from hasim.simulator.tools.pcs.roles import get_schema_role
from hasim.simulator.tools.pcs.simulation import SimulatedOperation, simulate_transition
from hasim.simulator.tools.pcs.stonith.deprecation import warn_about_stonith

_PREFIX = "pcs-relocate-"
_TAGS = ("master", "clone", "group", "primitive")


@dataclass(slots=True)
class _PreferredLocation:
    """The nodes where a resource would run or be promoted without stickiness.

    `constrained` is the ID to use in a constraint. It is the ID of the enclosing clone or bundle, if there is one.
    """

    resource: str
    constrained: str
    node: str = ""
    promoted: str = ""


@command("resource relocate show", nargs=0)
def show(run: Invocation, words: list[str]) -> None:
    """Show where resources would run without stickiness."""
    if "-f" in run.options:
        raise PcsError("Specified option '-f' is not supported in this command")
    text = simulate_transition(run, _clear_stickiness(run, ())[0]).text
    part = ""
    for line in text.split("\n"):
        title = line.strip()
        if title == "Current cluster status:":
            part = "status"
        elif title == "Transition Summary:":
            part = "summary"
            run.out("")
        elif not title:
            part = "resources" if part == "status" else ""
        if part:
            run.out(line)


@command("resource relocate dry-run", "[<resource id>...]", options="-f")
def dry_run(run: Invocation, words: list[str]) -> None:
    """Show the temporary constraints that `resource relocate run` would create."""
    _relocate(run, words, dry=True)


@command("resource relocate run", "[<resource id>...]")
def relocate(run: Invocation, words: list[str]) -> None:
    """Move resources to their preferred nodes by using temporary constraints."""
    run.require_node()
    _relocate(run, words, dry=False)


@command("resource relocate clear", "", options="-f", nargs=0)
def clear(run: Invocation, words: list[str]) -> None:
    """Remove any constraints left by `resource relocate run`."""
    run.store(_remove_constraints(run, run.cib))


def _remove_constraints(run: Invocation, cib: Cib) -> Cib:
    """Return the CIB without the constraints that `relocate run` created."""
    for constraint in cib.constraints.all("rsc_location"):
        if constraint.id.startswith(_PREFIX):
            run.err(f"Removing constraint {constraint.id}")
            cib = cib.edit(constraint, None)
    return cib


def _clear_stickiness(run: Invocation, ids: Sequence[str]) -> tuple[Cib, set[str]]:
    """Set the stickiness of these resources (default: all) to 0; return the CIB and the changed ids."""
    cib = run.cib
    resources = [resource for tag in _TAGS for resource in cib.resources.walk() if resource.tag == tag]
    chosen = [resource for resource in resources if not ids or resource.id in ids]
    missing = sorted(set(ids) - {resource.id for resource in chosen})
    for id in missing:
        run.err(f"Error: unable to find a resource/clone/group: {id}")
    if missing:
        raise PcsExit
    changed = {inner.id for resource in chosen for inner in resource.walk() if inner.tag in _TAGS}
    for id in changed:
        element = get_resource(cib, id)
        cib = cib.edit(element, _zero_stickiness(element, collect_used_ids(cib)))
    return cib, changed


def _zero_stickiness(element: Element, used: set[str]) -> Element:
    """Return the element with its resource-stickiness set to 0."""
    present = element.first("meta_attributes")
    attributes = present or Element("meta_attributes", {"id": make_unique_id(f"{element.id}-meta_attributes", used)})
    changed = update_nvset(attributes, [("resource-stickiness", "0")], used)
    if present is None:
        return element.with_child(changed)
    return element.with_children(changed if child is present else child for child in element.children)


def _find_locations(run: Invocation, ids: Sequence[str]) -> list[_PreferredLocation]:
    """Return the location of each resource that a simulation without stickiness starts, migrates, or promotes."""
    cib, changed = _clear_stickiness(run, ids)
    played = simulate_transition(run, cib)
    locations: dict[str, _PreferredLocation] = {}
    for operation in played.operations:
        if operation.kind not in ("start", "promote", "migrate_from"):
            continue
        place = locations.get(operation.name) or _make_location(played.after, operation)
        if place is None:
            continue
        locations[operation.name] = place
        if operation.kind == "promote":
            place.promoted = operation.node
        else:
            place.node = operation.node
    return [
        location for location in locations.values() if not ids or {location.resource, location.constrained} & changed
    ]


def _make_location(cib: Cib, operation: SimulatedOperation) -> _PreferredLocation | None:
    """Create the preferred location for an operation's resource, without a node yet."""
    element = find_any_resource(cib, operation.resource.partition(":")[0])
    if element is None:
        return None
    container = find_parent_clone(cib, element) or find_parent_bundle(cib, element)
    return _PreferredLocation(operation.resource, (container or element).id)


def _relocate(run: Invocation, words: list[str], *, dry: bool) -> None:
    """Move resources by using temporary constraints. With `dry`, only print the constraints."""
    warn_about_stonith(run, words)
    cib = run.cib
    places = _find_locations(run, words)
    for location in places:
        role = " role=Promoted" if not location.node else ""
        run.err(
            f"Creating location constraint: {location.constrained} prefers "
            f"{location.node or location.promoted}=INFINITY{role}"
        )
        cib = cib.with_section(cib.constraints.with_child(_build_constraint(cib, location)))
    if not places:
        return
    if not dry:
        run.store(cib)
    run.err("\nWaiting for resources to move...\n")
    problem = ""
    if not dry:
        status, text = run.run_program("crm_resource", "--wait")
        if status == 0:
            problem = ""
        elif status == 124:
            problem = "waiting timeout"
        else:
            problem = text.strip()
        if problem:
            run.err(f"Error: {problem}")
        cib = run.cib
    cleared = _remove_constraints(run, cib)
    if not dry:
        run.store(cleared)
    if problem:
        raise PcsExit


def _build_constraint(cib: Cib, place: _PreferredLocation) -> Element:
    id = make_unique_id(f"{_PREFIX}{place.constrained}", collect_used_ids(cib))
    target = (
        {"node": place.promoted, "role": get_schema_role(cib, "Promoted")} if place.promoted else {"node": place.node}
    )
    return Element("rsc_location", {"id": id, "rsc": place.constrained, "score": "INFINITY", **target})
