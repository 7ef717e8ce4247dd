"""``crm_resource --move``, ``--ban``, and ``--clear``, which add and remove location constraints."""

import re
from datetime import datetime

from hasim.core import moves
from hasim.core.cib import Cib, Element
from hasim.core.cib.dates import add_period
from hasim.core.cib.schema.integrity import find_schema_violations
from hasim.core.scheduler.model import Clone, Group, Node, Resource
from hasim.simulator.linux.program_notes import Refusal
from hasim.simulator.tools.common.exit_codes import ToolError
from hasim.simulator.tools.pacemaker.crm_resource.invocation import (
    EXISTS,
    USAGE,
    Invocation,
    list_active_nodes,
    list_promoted_instances,
)

_DURATION = re.compile(r"P(?=.)(\d+Y)?(\d+M)?(\d+W)?(\d+D)?(T(\d+H)?(\d+M)?(\d+S)?)?$")
_UNITS = ("years", "months", "weeks", "days", "", "hours", "minutes", "seconds")
_INVALID_CONFIGURATION, _MULTIPLE = 78, 109


def move(run: Invocation) -> int:
    """Add a constraint that prefers a node (``--move``). With --force or without a node, ban the current node."""
    resource, target = _require_movable(run), run.get_node()
    if target is None:
        return _ban_current(run, resource)
    promoted, resource = _resolve_promoted_scope(run, resource)
    present, number = _find_current_node(resource, promoted)
    if number > 1 and not _is_clone_part(resource):
        if run.dialect.uses_legacy_messages:
            raise ToolError("crm_resource: Error performing operation: Resource active on multiple nodes", 1)
        raise ToolError("crm_resource: Error performing operation: Multiple items match request", _MULTIPLE)
    already = present is target
    if already and not run.force:
        raise _is_already_there(run)
    name = _get_base_id(resource)
    _remove(run, _find_preferences(run.cib, name, None, force=True))
    _remove(run, _find_bans(run.cib, name, target.name))
    until = _compute_expiry(run)
    _add(run, _limit_lifetime(moves.build_preference(name, target.name, _name_role(run, promoted)), until))
    if run.force and not already and present is not None:
        _ban(run, name, present, _compute_expiry(run), promoted)
    elif run.force and not already and number > 1:
        state = "promoted" if promoted else "active"
        where = f"in {number} locations. One may now move to {target.name}"
        run.info(
            f"Resource '{run.resource_id}' is currently {state} {where}\n"
            f"To prevent '{run.resource_id}' from being {state} at a specific location, specify a node."
        )
    return 0


def ban(run: Invocation) -> int:
    """Ban a resource from a node, which defaults to its current node (``--ban``)."""
    resource, target = _require_movable(run), run.get_node()
    if target is None:
        return _ban_current(run, resource)
    _ban(run, _get_base_id(resource), target, _compute_expiry(run), "promoted" in run.parsed)
    return 0


def clear(run: Invocation) -> int:
    """Remove the constraints of --move and --ban (``--clear``)."""
    if not run.resource_id and "expired" not in run.parsed:
        raise ToolError("crm_resource: Must supply a resource id with -r", USAGE)
    resource_id = _get_base_id(_require_movable(run)) if run.resource_id else ""
    node = run.get_node()
    if "expired" in run.parsed:
        removed = _find_expired(run, resource_id, node)
    elif node is not None:
        removed = _find_bans(run.cib, resource_id, node.name)
        removed += _find_preferences(run.cib, resource_id, node.name, force=run.force)
    else:
        removed = [
            constraint for node in run.cluster.nodes for constraint in _find_bans(run.cib, resource_id, node.name)
        ]
        removed += _find_preferences(run.cib, resource_id, None, force=True)
    _remove(run, removed)
    if not run.dialect.uses_legacy_messages and not run.quiet:
        for constraint in sorted(removed, key=lambda constraint: constraint.id):
            run.out(f"Removing constraint: {constraint.id}")
    return 0


def ban_silently(run: Invocation, name: str, node: Node) -> None:
    """Ban a resource from a node without any output."""
    _add(run, moves.build_ban(name, node.name))


def clear_silently(run: Invocation, name: str, node: Node) -> None:
    """Remove a resource's move and ban constraints for a node, without any output."""
    removed = _find_bans(run.cib, name, node.name)
    _remove(run, removed + _find_preferences(run.cib, name, node.name, force=run.force))


def _require_movable(run: Invocation) -> Resource:
    """Return the named resource. Raises ToolError for a numbered instance of a clone."""
    resource = run.require_resource()
    if resource.instance is not None and run.resource_id != resource.configured_id:
        raise ToolError(
            f"crm_resource: Cannot operate on clone resource instance '{run.resource_id}'\n"
            "Error performing operation: Invalid parameter",
            2,
        )
    return resource


def _is_already_there(run: Invocation) -> ToolError:
    run.context.notes.refuse(Refusal.ALREADY_EXISTS)
    if run.dialect.uses_legacy_messages:
        return ToolError("Error performing operation: Situation already as requested", 0)
    return ToolError("crm_resource: Error performing operation: Requested item already exists", EXISTS)


def _is_clone_part(resource: Resource) -> bool:
    return isinstance(resource, Clone) or resource.in_clone is not None


def _resolve_promoted_scope(run: Invocation, resource: Resource) -> tuple[bool, Resource]:
    clone = resource.in_clone
    if "promoted" not in run.parsed or resource.promotable or (clone is not None and clone.promotable):
        return "promoted" in run.parsed, resource
    if resource.top.promotable:
        run.info(f"Using parent '{resource.top.id}' for move instead of '{run.resource_id}'.")
        return True, resource.top
    run.info(f"Ignoring --promoted option: {run.resource_id} is not promotable")
    return False, resource


def _find_current_node(resource: Resource, promoted: bool) -> tuple[Node | None, int]:
    """Return the node where a resource is active or promoted (None if there are several), and the number of nodes."""
    instances = list_promoted_instances(resource)
    if instances or promoted:
        return (instances[-1].current_node if len(instances) == 1 else None), len(instances)
    nodes = _list_locations(resource)
    return (nodes[0] if len(nodes) == 1 else None), len(nodes)


def _list_locations(resource: Resource) -> list[Node]:
    """Return the nodes where a resource is active. Pacemaker counts a group's node again for each unmanaged member."""
    if not isinstance(resource, Group):
        return list_active_nodes(resource)
    nodes: list[Node] = []
    for member in resource.children:
        nodes += [node for node in list_active_nodes(member) if node not in nodes or not member.managed]
    return nodes


def _ban_current(run: Invocation, resource: Resource) -> int:
    nodes, instances = _list_locations(resource), list_promoted_instances(resource)
    present = nodes[0] if len(nodes) == 1 else None
    if present is None and len(instances) == 1:
        present = instances[0].current_node
    if present is None:
        raise ToolError(_make_move_error(run, resource, len(nodes), len(instances)), USAGE)
    _ban(run, _get_base_id(resource), present, _compute_expiry(run), "promoted" in run.parsed)
    return 0


def _make_move_error(run: Invocation, resource: Resource, active: int, promoted: int) -> str:
    old, name = run.dialect.uses_legacy_messages, run.resource_id
    prefix = "" if old else "crm_resource: "
    count = f" (promoted in {promoted})" if old or resource.promotable else ""
    lines = [f"{prefix}Resource '{name}' not moved: active in {active} locations{count}."]
    lines.append(f"To prevent '{name}' from running on a specific location, specify a node.")
    if old or resource.promotable:
        option = "--master" if old else "--promoted"
        where = f"from being promoted at a specific location, specify a node and the {option} option."
        lines.append(f"To prevent '{name}' {where}")
    return "\n".join(lines)


def _get_base_id(resource: Resource) -> str:
    """Return the resource ID without an instance number, for use in constraints."""
    return resource.configured_id


def _ban(run: Invocation, resource_id: str, node: Node, until: str, promoted: bool) -> None:
    """Store a ban, and print the tool's warning about it."""
    constraint = moves.build_ban(resource_id, node.name, _name_role(run, promoted))
    if not run.quiet:
        say = run.warn if run.dialect.uses_legacy_messages else run.out
        scope = "being promoted" if promoted else "running"
        say(
            f"WARNING: Creating rsc_location constraint '{constraint.id}' with a score of -INFINITY"
            f" for resource {resource_id} on {node.name}.\n"
            f"\tThis will prevent {resource_id} from {scope} on {node.name} until the constraint is removed"
            " using the clear option or by editing the CIB with an appropriate tool\n"
            f"\tThis will be the case even if {node.name} is the last node in the cluster"
        )
    _add(run, _limit_lifetime(constraint, until))


def _name_role(run: Invocation, promoted: bool) -> str:
    if not promoted:
        return "Started"
    return "Master" if run.dialect.has_master_role_names else "Promoted"


def _limit_lifetime(constraint: Element, until: str) -> Element:
    """Return a constraint with a rule that ends on a date, or the constraint itself if there is no date."""
    if not until:
        return constraint
    head = dict(constraint.attributes)
    node, score = head.pop("node"), head.pop("score")
    if constraint.id.startswith(moves.PREFERENCE_PREFIX):
        rule, expression, end = (f"cli-prefer-{part}-{head['rsc']}" for part in ("rule", "expr", "lifetime-end"))
    else:
        rule, expression, end = (f"{constraint.id}-{part}" for part in ("rule", "expr", "lifetime"))
    name = {"id": expression, "attribute": "#uname", "operation": "eq", "value": node, "type": "string"}
    conditions = (
        Element("expression", name),
        Element("date_expression", {"id": end, "operation": "lt", "end": until}),
    )
    return Element(
        "rsc_location", head, (Element("rule", {"id": rule, "score": score, "boolean-op": "and"}, conditions),)
    )


def _add(run: Invocation, constraint: Element) -> None:
    """Store a constraint. As in the CIB manager, it is merged into any existing constraint with the same ID."""
    cib = _merge_element(run.cib, constraint)
    if find_schema_violations(cib):
        text = "Error performing operation: Invalid configuration"
        raise ToolError(text if run.dialect.uses_legacy_messages else f"crm_resource: {text}", _INVALID_CONFIGURATION)
    run.store(cib)


def _merge_element(cib: Cib, constraint: Element) -> Cib:
    section = cib.constraints
    present = next((child for child in section.children if child.id == constraint.id), None)
    if present is None:
        return cib.with_section(section.with_child(constraint))
    merged = present.with_attributes(dict(constraint.attributes))
    known = {child.id for child in merged.children}
    kept = [next((new for new in constraint.children if new.id == old.id), old) for old in merged.children]
    merged = merged.with_children([*kept, *(child for child in constraint.children if child.id not in known)])
    return cib.edit(present, merged)


def _find_bans(cib: Cib, resource_id: str, node: str) -> list[Element]:
    return [
        constraint
        for constraint in cib.constraints.all("rsc_location")
        if constraint.id == moves.format_ban_id(resource_id, node)
    ]


def _find_preferences(cib: Cib, resource_id: str, node: str | None, *, force: bool) -> list[Element]:
    """Find a resource's --move constraint. Unless `force` is set, only a constraint for the given node matches."""
    id = moves.format_preference_id(resource_id)
    constraints = [constraint for constraint in cib.constraints.all("rsc_location") if constraint.id == id]
    return [constraint for constraint in constraints if node is None or force or _is_preference_for(constraint, node)]


def _is_preference_for(constraint: Element, node: str) -> bool:
    rule = constraint.first("rule")
    expression = rule.first("expression") if rule is not None else None
    return node in (constraint.get("node"), expression.get("value") if expression is not None else None)


def _find_expired(run: Invocation, resource_id: str, node: Node | None) -> list[Element]:
    return [
        constraint
        for constraint in run.cib.constraints.all("rsc_location")
        if moves.is_from_move(constraint.id)
        and (not resource_id or constraint.get("rsc") == resource_id)
        and (node is None or _is_preference_for(constraint, node.name))
        and moves.has_expired(constraint, run.context.now)
    ]


def _remove(run: Invocation, removed: list[Element]) -> None:
    """Delete constraints, each in a separate change of the CIB."""
    for constraint in removed:
        present = run.cib.by_id(constraint.id)
        if present is not None:
            run.store(run.cib.edit(present, None))


def _compute_expiry(run: Invocation) -> str:
    """Compute and print the expiry date from --lifetime; return an empty string without that option."""
    text = run.parsed.get("lifetime")
    if not text:
        return ""
    match = _DURATION.match(text)
    if match is None:
        raise ToolError(
            f"Invalid duration specified: {text}\n"
            "Please refer to https://en.wikipedia.org/wiki/ISO_8601#Durations for examples of valid durations",
            USAGE,
        )
    parts = {unit: part[:-1] for unit, part in zip(_UNITS, match.groups(), strict=True) if unit and part}
    start = datetime.fromtimestamp(int(run.context.now), run.context.timezone)
    end = add_period(start, Element("duration", parts)) or start
    date = run.context.format_iso_date(end.timestamp())
    if not run.quiet:
        run.out(f"Migration will take effect until: {date}")
    return date
