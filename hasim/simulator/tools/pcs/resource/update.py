"""`pcs resource update`, `meta`, `utilization` and `op`."""

from hasim.core.cib import Cib, Element
from hasim.core.cib.duration import read_duration
from hasim.simulator.tools.pcs.arguments import parse_assignments, parse_option_pairs
from hasim.simulator.tools.pcs.cib_edits import replace_child, set_values
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_id_error, make_unique_id
from hasim.simulator.tools.pcs.invocation import FORCE, Invocation, format_quoted_list
from hasim.simulator.tools.pcs.lookup import find_any_resource, find_resource, get_resource, list_members
from hasim.simulator.tools.pcs.resource.agent_metadata import (
    check_changed,
    format_missing_agent,
    resolve_resource_agent,
)
from hasim.simulator.tools.pcs.resource.clone import check_promotable, format_stonith_clone_message
from hasim.simulator.tools.pcs.resource.primitive import CHECK_LEVEL, OPERATION_OPTIONS, get_default_interval
from hasim.simulator.tools.pcs.resource.wait import wait_for
from hasim.simulator.tools.pcs.roles import get_schema_role, modernize_role
from hasim.simulator.tools.pcs.stonith.deprecation import warn_about_stonith

Pairs = list[tuple[str, str]]


@command(
    "resource update",
    "<resource id> [<parameter>=<value>]... [op <action> <option>=<value>...]... [meta <name>=<value>...]",
    options="-f --wait --force --agent-validation",
    min_args=1,
)
def update(run: Invocation, words: list[str]) -> None:
    """Change a resource's parameters, operations, and meta-attributes, or a clone's options.

    An empty value removes one.
    """
    warn_about_stonith(run, words[:1], "pcs stonith update")
    update_resource(run, words)


def update_resource(run: Invocation, words: list[str]) -> None:
    """Change the parameters, operations and meta-attributes of a primitive, or the options of a clone."""
    if len(words) < 2:
        raise PcsUsageError
    id, cib = words[0], run.cib
    primitive = find_resource(cib, id, "primitive")
    if primitive is None:
        clone = find_resource(cib, id, "clone", "master")
        if clone is None or not list_members(clone):
            raise PcsError(f"Unable to find resource: {id}")
        return _update_clone(run, clone, words[1:])
    values, operations, meta = _split_arguments(words[1:])
    _check(run, primitive, dict(values))
    cib = set_values(cib, primitive, "instance_attributes", values)
    cib = set_values(cib, get_resource(cib, id), "meta_attributes", meta)
    cib = _ensure_operations(cib, id)
    for operation_words in operations:
        cib = _update_operation(run, cib, id, operation_words)
    run.store(cib)
    wait_for(run, id, quiet=True)
    return None


def _split_arguments(words: list[str]) -> tuple[Pairs, list[list[str]], Pairs]:
    """Split the words into parameters, the words of each operation, and meta-attributes."""
    values: list[str] = []
    operations: list[list[str]] = []
    meta: list[str] = []
    section = ""
    for word in words:
        if word in ("op", "meta"):
            section = word
            if word == "op":
                operations.append([])
        elif section == "op":
            if "=" not in word and operations[-1]:
                operations.append([])
            operations[-1].append(word)
        elif section == "meta":
            meta.append(word)
        else:
            values.append(word)
    return parse_option_pairs(values), operations, parse_option_pairs(meta)


def _check(run: Invocation, primitive: Element, given: dict[str, str]) -> None:
    agent = resolve_resource_agent(primitive)
    if agent.agent is None:
        run.report_unknown(format_missing_agent(agent.name))
        run.exit_if_failed()
        return
    kind = "stonith" if primitive.get("class") == "stonith" else "resource"
    check_changed(run, agent, given, primitive, kind)
    run.exit_if_failed()


def _update_clone(run: Invocation, clone: Element, words: list[str]) -> None:
    if words and words[0] not in ("op", "meta") and "=" not in words[0]:
        words = words[1:]
    if "op" in words:
        raise PcsUsageError("op settings must be changed on base resource, not the clone")
    meta = parse_assignments([word for word in words if word != "meta"])
    if list_members(clone)[0].get("class") == "stonith":
        raise PcsError(format_stonith_clone_message(list_members(clone)[0].id) + FORCE)
    check_promotable(run, list_members(clone)[0], meta)
    run.exit_if_failed()
    run.store(set_values(run.cib, clone, "meta_attributes", sorted(meta.items())))
    wait_for(run, clone.id, quiet=True)


def _ensure_operations(cib: Cib, id: str) -> Cib:
    """Return the CIB with an `operations` element added to the primitive if it is missing."""
    primitive = get_resource(cib, id)
    return cib if primitive.first("operations") else cib.edit(primitive, primitive.with_child(Element("operations")))


def _update_operation(run: Invocation, cib: Cib, id: str, words: list[str]) -> Cib:
    """Return the CIB with an operation added, replacing any existing operation with the same name and role."""
    if not words:
        return cib
    name, given = words[0], parse_option_pairs(words[1:])
    if "=" in name:
        raise PcsError(f"{name} does not appear to be a valid operation action")
    if len(words) < 2:
        return cib
    role = next((modernize_role(value) for key, value in given if key == "role"), "")
    operations = get_resource(cib, id).first("operations")
    assert operations is not None
    present = [existing for existing in operations.all("op") if _get_name_and_role(existing) == (name, role)]
    before: int | None = None
    if present:
        at = next(index for index, child in enumerate(operations.children) if child is present[-1])
        before = at if at < len(operations.children) - 1 else None
        cib = cib.edit(operations, replace_child(operations, present[-1], None))
    return add_operation(run, cib, id, name, given, strict=False, at=before)


def _get_name_and_role(operation: Element) -> tuple[str, str]:
    return operation.get("name") or "", modernize_role(operation.get("role") or "")


def add_operation(
    run: Invocation, cib: Cib, id: str, name: str, given: Pairs, *, strict: bool = True, at: int | None = None
) -> Cib:
    """Return the CIB with a new operation inserted at index `at`, or appended by default.

    Raises PcsError if an operation with the same name and interval exists. If `strict` is true and `--force` is not
    given, a duplicate with a different interval is also rejected.
    """
    primitive = find_resource(cib, id, "primitive")
    if primitive is None:
        raise PcsError(f"Unable to find resource: {id}")
    if "=" in name:
        raise PcsError(f"{name} does not appear to be a valid operation action")
    _check_operation(run, given)
    interval = next((value for key, value in given if key == "interval"), "")
    pairs = given if interval else [*given, ("interval", get_default_interval(name))]
    interval = interval or get_default_interval(name)
    pairs = [("name", name), *sorted(pairs, key=lambda pair: pair[0])]
    used = collect_used_ids(cib)
    operation = _build_operation(run, id, name, interval, pairs, used)
    holder = primitive.first("operations")
    if holder is None:
        return cib.edit(primitive, primitive.with_child(Element("operations", {}, (operation,))))
    _check_not_duplicate(run, id, holder, operation, strict)
    children = list(holder.children)
    children.insert(len(children) if at is None else at, operation)
    return cib.edit(holder, holder.with_children(children))


def _check_operation(run: Invocation, given: Pairs) -> None:
    if run.force:
        return
    roles = run.release.roles
    for key, value in given:
        if key not in OPERATION_OPTIONS:
            raise PcsError(f"{key} is not a valid op option (use --force to override)")
        if key == "role" and value not in roles:
            raise PcsError(f"role must be: {format_quoted_list(roles[:-1])} or '{roles[-1]}' (use --force to override)")


def _build_operation(run: Invocation, id: str, name: str, interval: str, pairs: Pairs, used: set[str]) -> Element:
    given = dict(pairs)
    operation_id = given.get("id")
    if operation_id is None:
        operation_id = make_unique_id(f"{id}-{name}-interval-{interval}", used)
    else:
        problem = find_id_error(operation_id, "operation id")
        if problem:
            raise PcsError(problem)
        if operation_id in used:
            raise PcsError(f"id '{operation_id}' is already in use, please specify another one")
    plain = {key: value for key, value in given.items() if key not in ("id", CHECK_LEVEL)}
    if "role" in plain and not run.force:
        plain["role"] = get_schema_role(run.cib, plain["role"])
    element = Element("op", {"id": operation_id, **plain})
    if CHECK_LEVEL not in given:
        return element
    level = given[CHECK_LEVEL]
    pair = {"name": CHECK_LEVEL, "value": level, "id": make_unique_id(f"{operation_id}-{CHECK_LEVEL}-{level}", used)}
    holder = Element(
        "instance_attributes", {"id": make_unique_id(f"params-{operation_id}", used)}, (Element("nvpair", pair),)
    )
    return element.with_child(holder)


def _check_not_duplicate(run: Invocation, id: str, holder: Element, operation: Element, strict: bool) -> None:
    name = operation.get("name")
    seconds = _parse_seconds(operation)
    same = [
        existing
        for existing in holder.all("op")
        if existing.get("name") == name and _parse_seconds(existing) == seconds
    ]
    if same:
        lines = "\n".join(map(format_operation, same))
        raise PcsError(f"operation {name} with interval {seconds}s already specified for {id}:\n{lines}")
    if not strict or run.force:
        return
    near = [existing for existing in holder.all("op") if _get_operation_key(existing) == _get_operation_key(operation)]
    if near:
        lines = "\n".join(map(format_operation, near))
        raise PcsError(f"operation {name} already specified for {id}, use --force to override:\n{lines}")


def _get_operation_key(operation: Element) -> tuple[str | None, ...]:
    """Return an operation's uniqueness key, which is its name and, for a monitor, its role and check level."""
    name = operation.get("name")
    if name != "monitor":
        return (name,)
    pairs = (pair for nvset in operation.all("instance_attributes") for pair in nvset.all("nvpair"))
    level = next((pair.get("value") for pair in pairs if pair.get("name") == CHECK_LEVEL), None)
    return name, modernize_role(operation.get("role") or "Started"), level


def _parse_seconds(operation: Element) -> int:
    return (read_duration(operation.get("interval")) or 0) // 1000


def format_operation(operation: Element) -> str:
    """Format an operation on one line."""
    parts = [operation.get("name") or ""]
    shown = {name: value for name, value in operation.attributes.items() if name not in ("id", "name")}
    parts += [f"{name}={value}" for name, value in sorted(shown.items())]
    levels = (pair for nvset in operation.all("instance_attributes") for pair in nvset.all("nvpair"))
    parts += [f"{pair.get('name')}={pair.get('value')}" for pair in levels]
    return " ".join([*parts, f"({operation.id})"])


@command("resource op add", "<resource id> <action> [<option>=<value>]...", options="-f --force", min_args=1)
def add_resource_op(run: Invocation, words: list[str]) -> None:
    """Add an operation to a resource."""
    warn_about_stonith(run, words[:1], "pcs stonith op add")
    add_op(run, words)


def add_op(run: Invocation, words: list[str]) -> None:
    """Add an operation to a resource or fence device."""
    if len(words) < 2:
        raise PcsUsageError
    run.store(add_operation(run, run.cib, words[0], words[1], parse_option_pairs(words[2:])))


@command(
    "resource op delete|remove",
    "<resource id> <action> [<option>=<value>]... | <operation id>",
    options="-f",
    min_args=1,
)
def delete_resource_op(run: Invocation, words: list[str]) -> None:
    """Remove an operation by its ID or exact options. Without options, remove all operations for the action."""
    warn_about_stonith(run, words[:1], "pcs stonith op delete")
    delete_op(run, words)


def delete_op(run: Invocation, words: list[str]) -> None:
    """Delete an operation of a resource or fence device."""
    cib = run.cib
    if len(words) == 1:
        matches = [element for element in cib.configuration.walk() if element.tag == "op" and element.id == words[0]][
            :1
        ]
        if not matches:
            raise PcsError(f"unable to find operation id: {words[0]}")
    else:
        holder = find_resource(cib, words[0], "primitive")
        if holder is None:
            raise PcsError(f"Unable to find resource: {words[0]}")
        named = [element for element in holder.walk() if element.tag == "op" and element.get("name") == words[1]]
        wanted = {**dict(parse_option_pairs(words[2:])), "name": words[1]}
        exact = [element for element in named if {k: v for k, v in element.attributes.items() if k != "id"} == wanted]
        matches = named if len(words) == 2 else exact[:1]
        if not matches:
            raise PcsError(f"Unable to find operation matching: {' '.join(words[1:])}")
    for element in matches:
        cib = cib.edit(element, None)
    run.store(cib)


@command("resource meta", "<resource, group or clone id> <name>=<value>...", options="--force --wait -f", min_args=1)
def update_meta(run: Invocation, words: list[str]) -> None:
    """Set meta-attributes. An empty value removes a meta-attribute."""
    warn_about_stonith(run, words[:1], "pcs stonith meta")
    set_meta(run, words)


def set_meta(run: Invocation, words: list[str]) -> None:
    """Set meta-attributes of a resource. An empty value deletes the attribute."""
    if len(words) < 2:
        raise PcsUsageError
    parse_assignments(words[1:])
    resource = find_any_resource(run.cib, words[0])
    if resource is None or resource.tag == "bundle":
        raise PcsError(f"unable to find a resource/clone/group: {words[0]}")
    pairs = parse_option_pairs(words[1:])
    if resource.tag == "clone" and list_members(resource):
        check_promotable(run, list_members(resource)[0], dict(pairs))
        run.exit_if_failed()
    run.store(set_values(run.cib, resource, "meta_attributes", pairs))
    wait_for(run, words[0], quiet=True)


@command("resource utilization", "[<resource id> [<name>=<value>...]]", options="-f")
def manage_utilization(run: Invocation, words: list[str]) -> None:
    """Show or set the utilization of resources."""
    warn_about_stonith(run, words[:1])
    if len(words) < 2:
        return _show_utilization(run, words)
    primitive = find_resource(run.cib, words[0], "primitive")
    if primitive is None:
        raise PcsError(f"Unable to find a resource: {words[0]}")
    pairs = sorted(parse_assignments(words[1:]).items())
    for name, value in pairs:
        if value and not value.lstrip("+-").isdecimal():
            raise PcsError(f"Value of utilization attribute must be integer: '{name}={value}'")
    run.store(set_values(run.cib, primitive, "utilization", pairs))
    return None


def _show_utilization(run: Invocation, words: list[str]) -> None:
    chosen = [element for element in run.cib.resources.walk() if element.tag == "primitive"]
    if words:
        chosen = [element for element in chosen if element.id == words[0]]
        if not chosen:
            raise PcsError(f"Unable to find a resource: {words[0]}")
    lines = ["Resource Utilization:"]
    for element in sorted(chosen, key=lambda element: element.id):
        pairs = format_utilization(element)
        if pairs or words:
            lines.append(f" {element.id}: {pairs}")
    run.out("\n".join(lines))


def format_utilization(element: Element) -> str:
    """Return the utilization attributes of a resource or node on one line."""
    pairs = [pair for nvset in element.all("utilization")[:1] for pair in nvset.all("nvpair")]
    return " ".join(
        f"{pair.get('name')}={pair.get('value')}" for pair in sorted(pairs, key=lambda p: p.get("name") or "")
    )
