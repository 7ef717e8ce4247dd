"""`pcs constraint location` and `pcs constraint rule`: location constraints and their rules."""

import re

from hasim.core.cib import Cib, Element, Unsupported
from hasim.simulator.tools.pcs.arguments import parse_resource_reference
from hasim.simulator.tools.pcs.cib_edits import replace_child
from hasim.simulator.tools.pcs.command_registry import command, register_deprecated
from hasim.simulator.tools.pcs.constraint.config_text import (
    format_canonical_rule,
    format_locations,
    format_rule_details,
)
from hasim.simulator.tools.pcs.constraint.validation import (
    add_constraint,
    check_new_id,
    check_resource,
    check_score,
    is_score,
    warn_about_positional_score,
)
from hasim.simulator.tools.pcs.errors import PcsError, PcsExistsError, PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_id_error, make_unique_id, sanitize_id
from hasim.simulator.tools.pcs.invocation import FORCE, Invocation, format_quoted_list
from hasim.simulator.tools.pcs.lookup import find_node
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.roles import get_schema_role, get_schema_version, modernize_role
from hasim.simulator.tools.pcs.rules import build_location_rule

_SKIPPED = "Validation for node existence in the cluster will be skipped"
_RULE_OPTIONS = ("id", "role", "score", "score-attribute")


@command(
    "constraint location *",
    "<resource> prefers|avoids <node>[=<score>]... | "
    "<resource> rule [id=<rule id>] [constraint-id=<id>] [role=Promoted|Unpromoted] [score=<score>] <expression>",
    options="--force -f",
    min_args=3,
)
def create_location(run: Invocation, words: list[str]) -> None:
    """Make a resource prefer or avoid nodes, either by name or by a rule."""
    if words[1] == "rule":
        return _add_rule_location(run, words[0], words[2:])
    if words[1] not in ("prefers", "avoids"):
        parse_resource_reference(words[0])
        raise PcsUsageError
    return _prefer(run, words[0], words[2:], avoid=words[1] == "avoids")


def _prefer(run: Invocation, resource: str, words: list[str], *, avoid: bool) -> None:
    _, name = parse_resource_reference(resource)
    checked = _should_check_nodes(run)
    planned: list[tuple[str, str, str]] = []
    for word in words:
        node, sign, score = word.partition("=")
        if checked:
            _check_node(run, node)
        if not sign:
            score = "INFINITY"
        else:
            check_score(score)
        if avoid:
            score = score[1:] if score.startswith("-") else f"-{score}"
        planned.append((sanitize_id(f"location-{name}-{node}-{score}"), node, score))
    run.exit_if_failed()
    for id, node, score in planned:
        _add(run, id, resource, node, score, {})


def _should_check_nodes(run: Invocation) -> bool:
    """Return whether to verify that nodes exist, and print a warning if the check is skipped."""
    if run.release is PcsRelease.V0_9:
        return False
    if not run.on_file and not run.force:
        return True
    run.warn(_SKIPPED)
    return False


def _check_node(run: Invocation, name: str) -> None:
    if find_node(run.cib, name) is None:
        run.error(f"Node '{name}' does not appear to exist in configuration{FORCE}")


@command(
    "constraint location add",
    "<id> <resource> <node> [score=]<score> [resource-discovery=<option>]",
    options="--force -f",
    min_args=4,
)
def add_location(run: Invocation, words: list[str]) -> None:
    """Add a location constraint with the given ID."""
    id, resource, node, score = words[:4]
    if score.startswith("score=") and run.release is not PcsRelease.V0_9:
        score = score.removeprefix("score=")
    else:
        warn_about_positional_score(run)
    parse_resource_reference(resource)
    options: dict[str, str] = {}
    for word in words[4:]:
        name, sign, value = word.partition("=")
        if not sign:
            raise PcsUsageError(f"bad option '{word}'")
        options[name] = value
        if name != "resource-discovery" and not run.force:
            raise PcsError(f"bad option '{name}'{FORCE}")
    if _should_check_nodes(run):
        _check_node(run, node)
        run.exit_if_failed()
    check_score(score)
    _add(run, id, resource, node, score, options)


def _add(run: Invocation, id: str, resource: str, node: str, score: str, options: dict[str, str]) -> None:
    """Store a location constraint, replacing any with the same ID or with the same resource and node."""
    problem = find_id_error(id, "constraint id")
    if problem:
        raise PcsError(problem)
    kind, name = parse_resource_reference(resource)
    end = "rsc" if kind == "resource" else "rsc-pattern"
    cib = run.cib
    if kind == "resource":
        check_resource(run, cib, name)
    for constraint in cib.constraints.all("rsc_location"):
        if constraint.id == id or (constraint.get("node") == node and constraint.get(end) == name):
            cib = cib.edit(constraint, None)
    attributes = {"id": id, end: name, "node": node, "score": score, **options}
    run.store(add_constraint(cib, Element("rsc_location", attributes)))


@command("constraint location delete|remove", "<id>", options="-f", nargs=1)
def delete_location(run: Invocation, words: list[str]) -> None:
    """Remove a location constraint."""
    matches = [constraint for constraint in run.cib.constraints.all("rsc_location") if constraint.id == words[0]]
    if not matches:
        raise PcsError(f"resource location id: {words[0]} not found.")
    run.store(run.cib.edit(matches[0], None))


@command(
    "constraint location config",
    "[resources [<resource>...]] | [nodes [<node>...]]",
    options="-f --full --all",
    default_of="constraint location",
)
def show_locations(run: Invocation, words: list[str]) -> None:
    """Show location constraints, by resource or by node."""
    nodes = words[:1] == ["nodes"]
    chosen = {("node", word) if nodes else parse_resource_reference(word) for word in words[1:]}
    lines = format_locations(
        run.cib,
        run.context.now,
        with_ids="--full" in run.options,
        expired="--all" in run.options,
        nodes=nodes,
        chosen=chosen,
    )
    run.out("\n".join(lines))


register_deprecated("constraint location show", "constraint location config")


def _split_rule_options(words: list[str], more: tuple[str, ...] = ()) -> tuple[dict[str, str], list[str]]:
    """Split the arguments into the leading options and the rule expression."""
    options: dict[str, str] = {}
    rest = list(words)
    while rest:
        name, sign, value = rest[0].partition("=")
        if not sign or name not in (*_RULE_OPTIONS, *more):
            break
        options[name] = value
        rest.pop(0)
    return options, rest


def _add_rule_location(run: Invocation, resource: str, words: list[str]) -> None:
    if not words:
        raise PcsUsageError
    kind, name = parse_resource_reference(resource)
    options, rest = _split_rule_options(words, ("constraint-id", "resource-discovery"))
    rest = _split_rule(run, rest)
    cib = run.cib
    _check_schema(cib, rest)
    if kind == "resource":
        check_resource(run, cib, name)
    id = options.pop("constraint-id", "")
    if id:
        check_new_id(cib, id)
    else:
        id = make_unique_id(sanitize_id(f"location-{name}"), collect_used_ids(cib))
    discovery = options.pop("resource-discovery", "")
    attributes = {"resource-discovery": discovery} if discovery else {}
    attributes |= {"id": id, "rsc" if kind == "resource" else "rsc-pattern": name}
    element = Element("rsc_location", attributes)
    element = element.with_child(_build_rule(run, cib, element, options, rest))
    _reject_duplicate(run, cib, element)
    run.store(add_constraint(cib, element))


def _split_rule(run: Invocation, words: list[str]) -> list[str]:
    """Return the words of a rule, which releases after 0.9 also accept as a single argument."""
    if len(words) > 1 and run.release is PcsRelease.V0_12:
        run.warn_deprecated("Specifying a rule as multiple arguments is deprecated; put the whole rule in quotes")
    if len(words) != 1 or run.release is PcsRelease.V0_9:
        return words
    return [quoted or bare for quoted, bare in re.findall(r'"([^"]+)"|(\S+)', words[0])]


def _check_schema(cib: Cib, words: list[str]) -> None:
    if get_schema_version(cib) < (3, 5) and "integer" in words:
        raise Unsupported("integer comparisons in a CIB with an older schema, which the real pcs would upgrade")


def _build_rule(run: Invocation, cib: Cib, holder: Element, options: dict[str, str], words: list[str]) -> Element:
    """Build a rule element from its expression and options. Raises PcsError if an option is invalid."""
    if options.get("score") and options.get("score-attribute"):
        raise PcsError("can not specify both score and score-attribute")
    if options.get("score") and not is_score(options["score"]):
        raise PcsError(f"invalid score'{options['score']}'")
    if options.get("role"):
        options["role"] = _parse_role(run, options["role"])
    if options.get("id"):
        check_new_id(cib, options["id"], "rule id")
    id = options.pop("id", "")
    used = collect_used_ids(cib) | {element.id for element in holder.walk() if element.id != id}
    rule = build_location_rule(words, id or f"{holder.id}-rule", used)
    if not options.get("score") and not options.get("score-attribute"):
        options["score"] = "INFINITY"
    if run.release is PcsRelease.V0_12:
        options["boolean-op"] = rule.get("boolean-op") or "and"
    return rule.with_attributes(dict(options))


def _parse_role(run: Invocation, text: str) -> str:
    role = text.capitalize()
    *others, last = allowed = [name for name in run.release.roles if name not in ("Started", "Stopped")]
    if role not in allowed:
        raise PcsError(f"invalid role '{text}', use {format_quoted_list(others)} or '{last}'")
    newer = modernize_role(role)
    if newer != role:
        run.warn_deprecated(f"Role value '{text}' is deprecated and should not be used, use '{newer}' instead")
    return get_schema_role(run.cib, role)


def _reject_duplicate(run: Invocation, cib: Cib, element: Element) -> None:
    """Raise PcsError, unless forced, if another constraint for the same resource has equivalent rules."""

    def get_key(constraint: Element) -> tuple[str | None, str | None, list[str]]:
        return (
            constraint.get("rsc-pattern"),
            constraint.get("rsc"),
            [format_canonical_rule(rule) for rule in constraint.walk() if rule.tag == "rule"],
        )

    if run.force:
        return
    others = [
        constraint
        for constraint in cib.constraints.all("rsc_location")
        if constraint.first("rule") and constraint.id != element.id
    ]
    same = [constraint for constraint in others if get_key(constraint) == get_key(element)]
    if same:
        lines: list[str] = []
        for constraint in same:
            lines.append(f"  Constraint: {constraint.id}")
            lines += [
                f"    {line}" for rule in constraint.all("rule") for line in format_rule_details(rule, with_ids=True)
            ]
        text = "\n".join(lines)
        raise PcsExistsError(f"duplicate constraint already exists{FORCE}\n{text}")


@command(
    "constraint rule add",
    "<constraint id> [id=<rule id>] [role=Promoted|Unpromoted] [score=<score>] <expression>",
    options="-f --force",
    min_args=1,
)
def add_rule(run: Invocation, words: list[str]) -> None:
    """Add a rule to a location constraint."""
    options, rest = _split_rule_options(words[1:])
    cib = run.cib
    _check_schema(cib, rest)
    holder = next((constraint for constraint in cib.constraints.all("rsc_location") if constraint.id == words[0]), None)
    if holder is None:
        raise PcsError(f"Unable to find constraint: {words[0]}")
    changed = holder.with_child(_build_rule(run, cib, holder, options, rest))
    changed = changed.with_attributes({"score": None, "node": None})
    _reject_duplicate(run, cib, changed)
    run.store(cib.edit(holder, changed))


@command("constraint rule delete|remove", "<rule id>", options="-f", min_args=1)
def delete_rule(run: Invocation, words: list[str]) -> None:
    """Remove a rule. Removing the last rule also removes its constraint."""
    for constraint in run.cib.constraints.all("rsc_location"):
        for rule in constraint.all("rule"):
            if rule.id != words[0]:
                continue
            if len(constraint.children) > 1:
                run.err(f"Removing Rule: {rule.id}")
                return run.store(run.cib.edit(constraint, replace_child(constraint, rule, None)))
            run.err(f"Removing Constraint: {constraint.id}")
            return run.store(run.cib.edit(constraint, None))
    raise PcsError(f"unable to find rule with id: {words[0]}")
