"""`pcs constraint ... set`: constraints on resource sets."""

from collections.abc import Callable

from hasim.core.cib import Cib, Element
from hasim.core.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.simulator.linux.program_notes import Refusal
from hasim.simulator.tools.pcs.arguments import parse_assignments
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.constraint.config_text import format_set_constraint
from hasim.simulator.tools.pcs.constraint.validation import add_constraint, check_score
from hasim.simulator.tools.pcs.error_messages import format_invalid_options, format_invalid_value
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_new_id_error, make_unique_id
from hasim.simulator.tools.pcs.invocation import FORCE, Invocation, format_quoted_list
from hasim.simulator.tools.pcs.lookup import (
    find_any_resource,
    find_parent,
    find_parent_bundle,
    find_parent_clone,
    format_not_found,
)
from hasim.simulator.tools.pcs.roles import get_schema_role, modernize_role

_SET_OPTIONS = ("action", "require-all", "role", "sequential")
_VALUES = {
    "action": ("demote", "promote", "start", "stop"),
    "require-all": ("false", "true"),
    "sequential": ("false", "true"),
}
Set = tuple[list[str], dict[str, str]]


def parse_sets(words: list[str]) -> tuple[list[Set], dict[str, str]]:
    """Parse the arguments into resource sets, each with IDs and options, and the options after `setoptions`."""
    if words.count("setoptions") > 1:
        raise PcsUsageError("Keyword 'setoptions' may be mentioned at most once")
    at = words.index("setoptions") if "setoptions" in words else len(words)
    parts: list[list[str]] = [[]]
    for word in words[:at]:
        if word == "set":
            parts.append([])
        else:
            parts[-1].append(word)
    sets = [([w for w in part if "=" not in w], parse_assignments([w for w in part if "=" in w])) for part in parts]
    if not words[:at] or not all(ids for ids, _ in sets):
        raise PcsUsageError
    return sets, parse_assignments(words[at + 1 :])


def find_resource_error(run: Invocation, cib: Cib, id: str) -> str:
    """Return the reason why a constraint cannot refer to a resource, or an empty string if it can.

    The resource must exist. Unless `--force` is given, it must not be inside a clone or bundle.
    """
    element = find_any_resource(cib, id)
    if element is None:
        return format_not_found(cib, id, RESOURCE_TAGS)
    if element.tag in ("clone", "master", "bundle"):
        return ""
    container = find_parent_clone(cib, element) or find_parent_bundle(cib, element)
    if container is None:
        return ""
    kind = "bundle" if container.tag == "bundle" else "clone"
    text = f"{id} is a {kind} resource, you should use the {kind} id: {container.id} when adding constraints"
    if run.force:
        run.warn(text)
        return ""
    return text + FORCE


Prepare = Callable[[Invocation, dict[str, str]], dict[str, str]]


def add_sets(run: Invocation, words: list[str], tag: str, allowed: tuple[str, ...], prepare: Prepare) -> None:
    """Parse resource sets from `words` and store them in a new constraint with the given tag.

    `allowed` lists the valid options other than `id`. `prepare` validates the options and adds defaults.
    """
    sets, options = parse_sets(words)
    cib = run.cib
    for ids, given in sets:
        _check_set(run, given)
        for id in ids:
            problem = find_resource_error(run, cib, id)
            if problem:
                raise PcsError(problem)
    unknown = [name for name in options if name not in (*allowed, "id")]
    if unknown:
        raise PcsError(format_invalid_options(unknown, (*allowed, "id")))
    id = options.pop("id", "") or _make_set_id(cib, tag, sets)
    if problem := find_new_id_error(id, collect_used_ids(cib), "constraint id"):
        raise PcsError(problem)
    options = prepare(run, options)
    if tag == "rsc_order" and _has_shared_group(cib, [resource_id for ids, _ in sets for resource_id in ids]):
        raise PcsError("Cannot create an order constraint for resources in the same group")
    element = Element(tag, {**options, "id": id})
    used = collect_used_ids(cib) | {id}
    for ids, given in sets:
        set_id = make_unique_id(f"{id}_set", used)
        used.add(set_id)
        refs = tuple(Element("resource_ref", {"id": resource_id}) for resource_id in ids)
        element = element.with_child(Element("resource_set", {**given, "id": set_id}, refs))
    _reject_duplicate(run, cib, element)
    run.store(add_constraint(cib, element))


def _check_set(run: Invocation, given: dict[str, str]) -> None:
    unknown = [name for name in given if name not in _SET_OPTIONS]
    if unknown:
        run.error(format_invalid_options(unknown, _SET_OPTIONS, "set"))
    allowed = {**_VALUES, "role": run.release.roles}
    for name, value in given.items():
        if name in allowed and value not in allowed[name]:
            run.error(format_invalid_value(name, value, format_quoted_list(allowed[name])))
    role = given.get("role", "")
    if modernize_role(role) != role:
        run.warn_deprecated(
            f"Value '{role}' of option role is deprecated and should not be used, "
            f"use '{modernize_role(role)}' value instead"
        )
    if role:
        given["role"] = get_schema_role(run.cib, role)
    run.raise_if_failed()


def _make_set_id(cib: Cib, tag: str, sets: list[Set]) -> str:
    names = [resource_id for ids, _ in sets for resource_id in ids]
    part = "".join(name[0] + name[-1] for name in names[:3])
    return make_unique_id(f"{tag.removeprefix('rsc_')}_set_{part}", collect_used_ids(cib))


def _has_shared_group(cib: Cib, ids: list[str]) -> bool:
    """Return whether two of the resources are in the same group."""
    groups: list[str] = []
    for id in dict.fromkeys(ids):
        element = find_any_resource(cib, id)
        container = find_parent(cib, element) if element is not None else None
        groups += [container.id] if container is not None and container.tag == "group" else []
    return len(set(groups)) != len(groups)


def _reject_duplicate(run: Invocation, cib: Cib, element: Element) -> None:
    """Abort, unless forced, if another constraint has the same resources in its sets."""

    def members(constraint: Element) -> list[list[str]]:
        return [[ref.id for ref in part.all("resource_ref")] for part in constraint.all("resource_set")]

    same = [constraint for constraint in cib.constraints.all(element.tag) if members(constraint) == members(element)]
    if element.tag == "rsc_ticket":
        same = [constraint for constraint in same if constraint.get("ticket") == element.get("ticket")]
    if same:
        listed = [f"  {format_set_constraint(constraint, with_ids=True)}" for constraint in same]
        run.err("\n".join(["Duplicate constraints:", *listed]))
        run.context.notes.refuse(Refusal.ALREADY_EXISTS)
        run.error_unless_forced("duplicate constraint already exists")
        run.raise_if_failed()


def _check_colocation_options(run: Invocation, options: dict[str, str]) -> dict[str, str]:
    names = [name for name in options if name.startswith("score")]
    if len(names) > 1:
        raise PcsError("multiple score options cannot be specified")
    if "score" in options:
        check_score(options["score"])
    return options if names else {**options, "score": "INFINITY"}


def _check_order_options(run: Invocation, options: dict[str, str]) -> dict[str, str]:
    kind = options.get("kind")
    if kind is not None:
        options["kind"] = kind.lower().capitalize()
        if options["kind"] not in ("Mandatory", "Optional", "Serialize"):
            raise PcsError(format_invalid_value("kind", kind, "'Mandatory', 'Optional', 'Serialize'"))
    symmetrical = options.get("symmetrical")
    if symmetrical is not None:
        options["symmetrical"] = symmetrical.lower()
        if options["symmetrical"] not in ("true", "false"):
            raise PcsError(format_invalid_value("symmetrical", symmetrical, "'false', 'true'"))
    return options


_SETS = (
    "<resource>... [<option>=<value>...] [set <resource>... [<option>=<value>...]]... [setoptions <option>=<value>...]"
)


@command("constraint colocation set", _SETS, options="-f --force")
def add_colocation_set(run: Invocation, words: list[str]) -> None:
    """Colocate sets of resources."""
    add_sets(run, words, "rsc_colocation", ("score",), _check_colocation_options)


@command("constraint order set", _SETS, options="-f --force")
def add_order_set(run: Invocation, words: list[str]) -> None:
    """Order sets of resources: the actions of each set happen before those of the next one."""
    add_sets(run, words, "rsc_order", ("kind", "symmetrical"), _check_order_options)
