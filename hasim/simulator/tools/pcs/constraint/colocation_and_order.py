"""`pcs constraint colocation` and `pcs constraint order`, for constraints between two resources."""

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs.arguments import split_option
from hasim.simulator.tools.pcs.command_registry import command, register_deprecated
from hasim.simulator.tools.pcs.constraint import validation
from hasim.simulator.tools.pcs.constraint.config_text import format_colocation, format_order
from hasim.simulator.tools.pcs.constraint.general_commands import format_colocations, format_orders
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids, make_unique_id
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.lookup import find_parent, find_resource
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.roles import get_schema_role, modernize_role

_ACTIONS = ("demote", "promote", "start", "stop")


def _parse_role(run: Invocation, text: str) -> str:
    role = text.lower().capitalize()
    if role not in run.release.roles:
        raise PcsError(f"invalid role value '{text}', allowed values are: {format_quoted_list(run.release.roles)}")
    newer = modernize_role(role)
    if newer != role:
        run.warn_deprecated(f"Role value '{text}' is deprecated and should not be used, use '{newer}' instead")
    return get_schema_role(run.cib, role)


@command(
    "constraint colocation add",
    "[<role>] <resource> with [<role>] <resource> [[score=]<score>] [<option>=<value>...] [id=<id>]",
    options="-f --force",
    min_args=3,
)
def add_colocation(run: Invocation, words: list[str]) -> None:
    """Colocate one resource with another. A negative score keeps them apart."""
    rest, role, other_role = list(words), "", ""
    if words[2] == "with":
        role = _parse_role(run, rest.pop(0))
    elif words[1] != "with":
        raise PcsUsageError
    resource_id = rest.pop(0)
    rest.pop(0)
    if "with" in rest:
        raise PcsUsageError(
            "Multiple 'with's cannot be specified.",
            "Use the 'pcs constraint colocation set' command if you want to create a constraint for more than two "
            "resources.",
            both=True,
        )
    if not rest:
        raise PcsUsageError
    if len(rest) > 1 and not validation.is_score(rest[1]) and "=" not in rest[1]:
        other_role = _parse_role(run, rest.pop(0))
    other = rest.pop(0)
    score = "INFINITY"
    if rest and "=" not in rest[0]:
        validation.warn_about_positional_score(run)
        score = rest.pop(0)
    options = validation.parse_options(rest)
    if run.release is PcsRelease.V0_12 or run.is_tolerant:  # Earlier releases omit this score from the ID.
        score = dict(options).get("score", score)
    _add_colocation(run, (role, resource_id), (other_role, other), score, options)


def _add_colocation(
    run: Invocation, first: tuple[str, str], second: tuple[str, str], score: str, options: list[tuple[str, str]]
) -> None:
    cib, (role, resource_id), (other_role, other) = run.cib, first, second
    validation.check_resource(run, cib, resource_id)
    validation.check_resource(run, cib, other)
    for name, value in options:
        if name == "id":
            validation.check_new_id(cib, value)
    if role or other_role:
        role, other_role = role or "Started", other_role or "Started"
    attributes = {"rsc": resource_id, "with-rsc": other, "score": score}
    attributes |= {"rsc-role": role, "with-rsc-role": other_role} if role else {}
    attributes |= dict(options)
    if "id" not in attributes:
        attributes["id"] = make_unique_id(f"colocation-{resource_id}-{other}-{score}", collect_used_ids(cib))
    element = Element("rsc_colocation", attributes)
    others = [
        constraint for constraint in cib.constraints.all("rsc_colocation") if constraint.first("resource_set") is None
    ]
    same = [constraint for constraint in others if _get_colocation_key(constraint) == _get_colocation_key(element)]
    validation.reject_duplicates(
        run, {constraint.id: format_colocation(constraint, with_ids=True) for constraint in same}
    )
    run.store(validation.add_constraint(cib, element))


def _get_colocation_key(element: Element) -> tuple[str | None, ...]:
    """Return a key for detecting duplicate colocation constraints, based on resources and roles."""
    roles = (modernize_role((element.get(name) or "Started").capitalize()) for name in ("rsc-role", "with-rsc-role"))
    return element.get("rsc"), element.get("with-rsc"), *roles


@command("constraint colocation delete|remove", "<resource> <resource>", options="-f", min_args=2)
def delete_colocation(run: Invocation, words: list[str]) -> None:
    """Remove the colocation constraints between two resources."""
    cib = run.cib
    matches = [
        constraint
        for constraint in cib.constraints.all("rsc_colocation")
        if (constraint.get("rsc"), constraint.get("with-rsc")) in ((words[0], words[1]), (words[1], words[0]))
    ]
    if not matches:
        raise PcsError("No matching resources found in ordering list")
    for constraint in matches:
        cib = cib.edit(constraint, None)
    run.store(cib)


@command("constraint colocation config", "", options="-f --full", default_of="constraint colocation", nargs=0)
def show_colocations(run: Invocation, words: list[str]) -> None:
    """Show colocation constraints."""
    run.out("\n".join(format_colocations(run.cib, with_ids="--full" in run.options)))


register_deprecated("constraint colocation show", "constraint colocation config")


@command(
    "constraint order *",
    "[<action>] <resource> then [<action>] <resource> [kind=Optional|Mandatory|Serialize] [symmetrical=true|false] "
    "[id=<id>]",
    options="-f --force",
    min_args=3,
)
def add_order(run: Invocation, words: list[str]) -> None:
    """Make an action on the first resource precede an action on the second. The default action is start."""
    rest = list(words)
    first = rest.pop(0) if rest[0] in _ACTIONS else "start"
    resource_id = rest.pop(0)
    if not rest or rest.pop(0) != "then" or not rest:
        raise PcsUsageError
    then = rest.pop(0) if rest[0] in _ACTIONS else "start"
    if not rest:
        raise PcsUsageError
    other = rest.pop(0)
    if "then" in rest:
        raise PcsUsageError(
            "Multiple 'then's cannot be specified.",
            "Use the 'pcs constraint order set' command if you want to create a constraint for more than two "
            "resources.",
            both=True,
        )
    _add_order(run, resource_id, other, [*rest, f"first-action={first}", f"then-action={then}"])


def _add_order(run: Invocation, resource_id: str, other: str, words: list[str]) -> None:
    cib = run.cib
    validation.check_resource(run, cib, resource_id)
    validation.check_resource(run, cib, other)
    if _is_in_same_group(cib, resource_id, other):
        raise PcsError("Cannot create an order constraint for resources in the same group")
    options = _parse_order_options(cib, words)
    strength = next(((name, value) for name, value in options if name in ("score", "kind")), ("kind", ""))
    shown = " ".join(f"{name}={value}" for name, value in options if name not in ("kind", "score"))
    if not any(name == "id" for name, _ in options):
        suffix = strength[1] or "mandatory"
        options.append(("id", make_unique_id(f"order-{resource_id}-{other}-{suffix}", collect_used_ids(cib))))
    element = Element("rsc_order", {"first": resource_id, "then": other, **dict(options)})
    others = [constraint for constraint in cib.constraints.all("rsc_order") if constraint.first("resource_set") is None]
    same = [constraint for constraint in others if _get_order_key(constraint) == _get_order_key(element)]
    validation.reject_duplicates(run, {constraint.id: format_order(constraint, with_ids=True) for constraint in same})
    run.err(f"Adding {resource_id} {other} ({strength[0]}: {strength[1] or 'Mandatory'}) (Options: {shown})")
    run.store(validation.add_constraint(cib, element))


def _is_in_same_group(cib: Cib, resource_id: str, other: str) -> bool:
    primitives = [find_resource(cib, name, "primitive") for name in (resource_id, other)]
    groups = [find_parent(cib, primitive) if primitive is not None else None for primitive in primitives]
    return groups[0] is not None and groups[0] is groups[1] and groups[0].tag == "group"


def _parse_order_options(cib: Cib, words: list[str]) -> list[tuple[str, str]]:
    options: list[tuple[str, str]] = []
    symmetrical = ""
    for word in words:
        if word in ("symmetrical", "nonsymmetrical"):
            symmetrical = "true" if word == "symmetrical" else "false"
            continue
        name, value = split_option(word, allow_empty=False)
        if name == "id":
            validation.check_new_id(cib, value)
        if name == "symmetrical":
            if value.lower() not in ("true", "false"):
                raise PcsError(f"invalid symmetrical value '{value}', allowed values are: true, false")
            symmetrical = value.lower()
        else:
            options.append((name, value))
    return [*options, *([("symmetrical", symmetrical)] if symmetrical else [])]


def _get_order_key(element: Element) -> tuple[str | None, ...]:
    """Return a key for detecting duplicate ordering constraints, based on resources and actions."""
    actions = ((element.get(name) or "start").lower() for name in ("first-action", "then-action"))
    return element.get("first"), element.get("then"), *actions


@command("constraint order delete|remove", "<resource>...", options="-f", min_args=1)
def delete_order(run: Invocation, words: list[str]) -> None:
    """Remove resources from all ordering constraints."""
    cib, deleted = run.cib, False
    for id in words:
        for constraint in cib.constraints.all("rsc_order"):
            if id in (constraint.get("first"), constraint.get("then")):
                cib, deleted = cib.edit(constraint, None), True
    for id in words:
        for constraint in cib.constraints.children:
            if any(ref.tag == "resource_ref" and ref.id == id for ref in constraint.walk()):
                cib, deleted = cib.edit(constraint, _remove_member(constraint, id)), True
    if not deleted:
        raise PcsError("No matching resources found in ordering list")
    run.store(cib)


def _remove_member(constraint: Element, id: str) -> Element | None:
    """Remove a resource from a constraint's sets. Return the constraint, or None if no sets remain."""
    children: list[Element] = []
    for child in constraint.children:
        if child.tag != "resource_set":
            children.append(child)
            continue
        kept = [reference for reference in child.children if reference.id != id]
        children += [child.with_children(kept)] if kept else []
    return constraint.with_children(children) if any(part.tag == "resource_set" for part in children) else None


@command("constraint order config", "", options="-f --full", default_of="constraint order", nargs=0)
def show_orders(run: Invocation, words: list[str]) -> None:
    """Show ordering constraints."""
    run.out("\n".join(format_orders(run.cib, with_ids="--full" in run.options)))


register_deprecated("constraint order show", "constraint order config")
