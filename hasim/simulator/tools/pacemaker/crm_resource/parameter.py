"""The commands that get, set and delete parameters and meta-attributes, and delete resources."""

from hasim.core.cib import Cib, Element
from hasim.core.cib.edits.nvpairs import NvpairMatch, delete_pair, find_pairs, set_pair
from hasim.core.cib.schema.integrity import find_schema_violations
from hasim.core.scheduler.model import Clone, Group, Primitive, Resource
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.simulator.tools.common.exit_codes import ToolError
from hasim.simulator.tools.pacemaker.crm_resource.invocation import Invocation

_INVALID = 78


def _get_set_tag(run: Invocation) -> str:
    """Return the attribute set tag selected by the last --meta or --utilization (default: instance attributes)."""
    kinds = {"meta": "meta_attributes", "utilization": "utilization"}
    return next((kinds[name] for name, _ in reversed(run.parsed.given) if name in kinds), "instance_attributes")


def get_parameter(run: Invocation) -> int:
    """Print a parameter's effective value, which may be inherited (``--get-parameter``)."""
    resource, name = run.require_resource(), run.parsed.get("get-parameter")
    value = _get_value(run, resource, name)
    if value is None:
        run.warn(f"Attribute '{name}' not found for '{resource.id}'")
        return 6 if run.dialect.uses_legacy_messages else 0
    run.out(value)
    return 0


def _get_value(run: Invocation, resource: Resource, name: str) -> str | None:
    tag = _get_set_tag(run)
    if isinstance(resource, Clone) and len(resource.current_nodes) > 1:
        run.warn(f"{resource.id} is active on more than one node, returning the default value for {name}")
    if tag == "meta_attributes":
        return resource.meta.get(name)
    leaf = next(resource.leaves(), None)
    if tag == "utilization":
        pairs = find_pairs(resource.element, tag, name)
        return pairs[0].value if pairs else None
    if leaf is None:
        return None
    if isinstance(resource, Primitive):
        return get_parameters(resource).get(name)
    pairs = find_pairs(resource.element, tag, name)
    return pairs[0].value if pairs else None


def _find_owner(cib: Cib, resource: Resource) -> Element:
    element = cib.by_id(resource.configured_id)
    if element is None:
        raise ToolError("crm_resource: Error performing operation: No such object", 105)
    return element


def _resolve_targets(run: Invocation, resource: Resource, doing: str, name: str) -> list[Resource]:
    """Return the resources on which to change an attribute, which may differ from the named resource.

    A clone's child that lacks the attribute resolves to the clone. A clone resolves to its child if the child has the
    meta-attribute. A group includes the members that have it. With --force, only the named resource is changed.
    """
    if run.force:
        return [resource]
    tag = _get_set_tag(run)

    def has(candidate: Resource) -> bool:
        return bool(find_pairs(_find_owner(run.cib, candidate), tag, name, deep=False))

    parent = resource.parent
    if isinstance(parent, Clone) and tag in _get_inherited_tags(doing) and not has(resource):
        run.info(f"Performing {doing} of '{name}' on '{parent.id}', the parent of '{run.resource_id}'")
        return [parent]
    if isinstance(resource, Clone) and tag == "meta_attributes" and isinstance(resource.children[0], Primitive):
        child = resource.children[0]
        if has(child):
            note = f"A value for '{name}' already exists in child '{child.configured_id}'"
            run.info(f"{note}, performing {doing} on that instead of '{run.resource_id}'")
            return [child]
    if isinstance(resource, Group) and tag == "meta_attributes":
        members = [child for child in resource.children if has(child)]
        pairs = [
            match
            for candidate in (*members, resource)
            for match in find_pairs(_find_owner(run.cib, candidate), tag, name)
        ]
        if len(pairs) > 1:
            _make_ambiguity_error(run, pairs, name)
        return [*members, resource]
    return [resource]


def _get_inherited_tags(doing: str) -> tuple[str, ...]:
    """Return the attribute set tags for which an update or deletion applies to the clone instead of its child."""
    return ("meta_attributes", "utilization") if doing == "update" else ("meta_attributes",)


def _reject_meta_name_clash(run: Invocation, resource: Resource, name: str) -> None:
    """Raise ToolError, unless forced, if a parameter name clashes with a meta-attribute of the outermost resource."""
    if _get_set_tag(run) != "instance_attributes" or run.force:
        return
    only = {"set_id": run.parsed.get("set-name"), "pair_id": run.parsed.get("nvpair")}
    match = find_pairs(_find_owner(run.cib, resource.top), "meta_attributes", name, deep=True, **only)
    if match:
        id, top_id = match[0].pair.id, resource.top.configured_id
        run.warn(
            f"WARNING: There is already a meta attribute for '{top_id}' called '{name}' (id={id})\n"
            f"         Delete '{id}' first or use the force option to override"
        )
        raise ToolError("crm_resource: Error performing operation: Multiple items match request", 109)


def set_parameter(run: Invocation) -> int:
    """Set a parameter or meta-attribute (``--set-parameter``)."""
    name = run.parsed.get("set-parameter")
    if not run.parsed.get("parameter-value"):
        raise ToolError("crm_resource: You need to supply a value with the -v option", 64)
    resource, value = run.require_resource(), run.parsed.get("parameter-value")
    _reject_meta_name_clash(run, resource, name)
    for target in _resolve_targets(run, resource, "update", name):
        run.store(_set_one(run, run.cib, target, name, value))
    return 0


def _validate(cib: Cib) -> Cib:
    """Return the CIB unchanged, or raise ToolError if it is invalid."""
    if find_schema_violations(cib):
        raise ToolError("crm_resource: Error performing operation: Invalid configuration", _INVALID)
    return cib


def _set_one(run: Invocation, cib: Cib, target: Resource, name: str, value: str) -> Cib:
    tag, resource_id = _get_set_tag(run), target.configured_id
    holder = _find_owner(cib, target)
    given_set, given_pair = run.parsed.get("set-name"), run.parsed.get("nvpair")
    present = _find_pairs(run, target, name)
    if present:
        match = present[0]
        cib = _validate(cib.edit(match.pair, match.pair.with_attributes({"value": value})))
        _print_set(run, resource_id, match.pair.id, given_set, name, value)
        return cib
    set_id = given_set or f"{resource_id}-{tag}"
    cib, pair_id = set_pair(cib, holder, tag, name, value, set_id=set_id, pair_id=given_pair or f"{set_id}-{name}")
    _validate(cib)
    _print_set(run, resource_id, pair_id, set_id, name, value)
    return cib


def _print_set(run: Invocation, resource: str, pair: str, set_id: str, name: str, value: str) -> None:
    if run.quiet:
        return
    if run.dialect.uses_legacy_messages:
        run.out(f"Set '{resource}' option: id={pair}{f' set={set_id}' if set_id else ''} name={name}={value}")
    else:
        run.out(f"Set '{resource}' option: id={pair}{f' set={set_id}' if set_id else ''} name={name} value={value}")


def delete_parameter(run: Invocation) -> int:
    """Delete a parameter or meta-attribute if it is set (``--delete-parameter``)."""
    name, resource = run.parsed.get("delete-parameter"), run.require_resource()
    for target in _resolve_targets(run, resource, "delete", name):
        present = _find_pairs(run, target, name)
        if not present:
            continue
        run.store(delete_pair(run.cib, present[0]))
        if not run.quiet:
            run.out(f"Deleted '{target.configured_id}' option: id={present[0].pair.id} name={name}")
        break  # In a group, delete it only from the first member that has it.
    return 0


def _find_pairs(run: Invocation, target: Resource, name: str) -> list[NvpairMatch]:
    """Find a resource's matching nvpairs, and report an ambiguity if its parent defines the same attribute."""
    set_id, pair_id, tag = run.parsed.get("set-name"), run.parsed.get("nvpair"), _get_set_tag(run)

    def pairs(candidate: Resource) -> list[NvpairMatch]:
        return find_pairs(_find_owner(run.cib, candidate), tag, name, set_id=set_id, pair_id=pair_id)

    present = pairs(target)
    inherited = pairs(target.parent) if target.parent is not None else []
    report_duplicates = isinstance(run.require_resource(), Group) and tag == "meta_attributes"
    if present and len(present + inherited) > 1 and not report_duplicates:
        _make_ambiguity_error(run, present + inherited, name)
    if len(present) > 1:
        raise ToolError("crm_resource: Error performing operation: Multiple items match request", 109)
    return present


def _make_ambiguity_error(run: Invocation, present: list[NvpairMatch], name: str) -> None:
    if not run.quiet:
        run.out(f"Multiple attributes match name={name}")
        for match in present:
            run.out(f"  Value: {match.value} \t(id={match.pair.id})")
    run.out("")


def delete_resource(run: Invocation) -> int:
    """Delete the resource from the configuration (``--delete``). ``-t`` must name its tag."""
    kind = run.parsed.get("resource-type")
    if not run.resource_id:
        raise ToolError("crm_resource: Must supply a resource id with -r", 64)
    if not kind:
        raise ToolError(
            "crm_resource: You need to specify a resource type with -t\nError performing operation: No such object", 105
        )
    run.require_resource()
    element = run.cib.by_id(run.resource_id)
    if element is not None and element.tag == kind:
        run.store(_validate(run.cib.edit(element, None)))
    return 0
