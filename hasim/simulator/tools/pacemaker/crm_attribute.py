"""`crm_attribute`: queries, sets and deletes cluster options, node attributes and defaults."""

import re
from collections.abc import Callable
from dataclasses import replace

from hasim.core.cib import Cib, Element
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.edits.nvpairs import NvpairMatch, delete_pair
from hasim.core.cib.schema.integrity import find_schema_violations
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.exit_codes import ToolError
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program
from hasim.simulator.tools.pacemaker.attribute_store import AttributeLocation, find_node_id

TOOL = load_tool("crm_attribute")
_SCOPES = {"crm_config": "crm_config", "nodes": "nodes", "status": "status", "reboot": "status", "forever": "nodes"}
_SCOPES |= {"rsc_defaults": "rsc_defaults", "op_defaults": "op_defaults"}
_SCOPES |= {"tickets": "tickets"}
_MISSING, _INVALID = 105, 78


@tool_program(TOOL)
def crm_attribute(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Query, set, or delete an attribute."""
    try:
        named = _expand_promotion_option(context, parsed)
        return _run(context, replace(named, content=parsed.content))
    except ToolError as refusal:
        return context.fail(refusal.text, refusal.status)
    except NotConnectedError as error:
        return context.fail(f"crm_attribute: Could not connect to the CIB: {error.reason}", error.status)


def _expand_promotion_option(context: ProgramContext, parsed: ParsedArgs) -> ParsedArgs:
    """Expand -p to -n with the name of the promotion score attribute. The lifetime defaults to reboot.

    Raises ToolError if no resource is named and the tool is not called by a resource agent.
    """
    if "promotion" not in parsed:
        return parsed
    given = []
    for name, value in parsed.given:
        if name == "promotion":
            resource = value or context.environment.get("OCF_RESOURCE_INSTANCE", "")
            if not resource:
                must = "must be called from an OCF resource agent or with a resource ID specified"
                raise ToolError(f"crm_attribute: -p/--promotion {must}", 64)
            name, value = "name", f"master-{resource}"
        given.append((name, value))
    if "lifetime" not in parsed and "utilization" not in parsed:
        given.append(("lifetime", "reboot"))
    return replace(parsed, given=given)


def _run(context: ProgramContext, parsed: ParsedArgs) -> int:
    command = next((name for name, _ in reversed(parsed.given) if name in _COMMANDS), "query")
    place, node = _resolve_location(context, parsed)
    cib = context.cluster.query()
    if "pattern" in parsed and command != "query" and place.scope != "status":
        only = "pattern can only be used with query, or with till-reboot update or delete"
        raise ToolError(f"crm_attribute: Error: {only}", 64)
    stateless = place.scope == "status" and not any(
        node_state.id == place.node for node_state in cib.status.all("node_state")
    )
    if command != "query" and stateless and not context.cluster.live and "pattern" not in parsed:
        return _handle_missing_node_state(context, parsed, place, command)
    return _COMMANDS[command](context, cib, parsed, place, node)


def _resolve_location(context: ProgramContext, parsed: ParsedArgs) -> tuple[AttributeLocation, str]:
    """Return the attribute's location and node name. Raises ToolError for an unknown node or scope."""
    cib, scope = context.cluster.query(), _get_scope(parsed)
    id, name = "", ""
    if scope not in ("crm_config", "tickets"):
        name = parsed.get("node") or context.node or context.environment.get("HOSTNAME", "localhost")
        node_id = find_node_id(cib, name)
        if node_id is None:
            raise ToolError(f"crm_attribute: Could not map name={name} to a UUID", _MISSING)
        if not scope:
            raise ToolError("crm_attribute: Error performing operation: No message of desired type", 76)
        id = node_id if scope in ("nodes", "status") else ""
    return AttributeLocation(scope, id, "utilization" in parsed, parsed.get("set-name"), parsed.get("id")), name


def _handle_missing_node_state(
    context: ProgramContext, parsed: ParsedArgs, place: AttributeLocation, command: str
) -> int:
    """Handle a node that has no node_state in a CIB file. Setting a value fails, and deleting a value has no effect."""
    if command == "delete":
        return 0
    _report_unset(context, parsed.get("name"), parsed.get("update"), place, "No such device or address")
    return _report_missing(context)


def _report_unset(context: ProgramContext, name: str, value: str, place: AttributeLocation, why: str) -> None:
    context.err(f"Error setting {name}={value} (section={place.scope}, set={place.new_set_id}): {why}\n")


def _get_scope(parsed: ParsedArgs) -> str:
    """Return the scope that the options select, or an empty string if the scope is unknown."""
    given = parsed.get("type") or parsed.get("lifetime")
    if given in _SCOPES:
        return _SCOPES[given]
    if given:
        return ""
    return "nodes" if parsed.get("node") or "utilization" in parsed else "crm_config"


def _report_missing(context: ProgramContext) -> int:
    if context.dialect.uses_legacy_messages:
        return context.fail("Error performing operation: No such device or address", 6)
    return context.fail("crm_attribute: Error performing operation: No such device or address", _MISSING)


def _find_pairs(cib: Cib, parsed: ParsedArgs, place: AttributeLocation) -> list[NvpairMatch]:
    """Return the pairs that the options select by name or by pattern."""
    pattern = parsed.get("pattern")
    if not pattern:
        return place.find_pairs(cib, parsed.get("name")) if parsed.get("name") or "name" not in parsed else []
    try:
        expression = re.compile(pattern)
    except re.error:
        return []
    return [match for match in _list_all_pairs(cib, place) if expression.search(match.pair.get("name") or "")]


def _list_all_pairs(cib: Cib, place: AttributeLocation) -> list[NvpairMatch]:
    """Return all nvpairs at a location for pattern matching, ignoring --id."""
    return replace(place, pair_id="").find_pairs(cib)


def _query(context: ProgramContext, cib: Cib, parsed: ParsedArgs, place: AttributeLocation, node: str) -> int:
    rows = [(match.pair.get("name") or "", match.value) for match in _find_pairs(cib, parsed, place)]
    host: dict[str, str] = {}
    choice = len(_list_all_pairs(cib, place)) if "pattern" in parsed else 0
    if not rows and choice == 1:
        return 0
    if not rows and not choice and "default" in parsed:
        name = parsed.get("pattern") or parsed.get("name")
        rows, host = [(name, parsed.get("default"))], {"host": node} if node else {}
    if not rows:
        return _report_missing(context)
    for attribute, value in rows:
        quiet, id = "quiet" in parsed, parsed.get("id")
        known, named = f"id={id}" if id else "", f"name={attribute}" if attribute else ""
        context.out(f"{value}\n" if quiet else f"scope={place.scope} {known} {named} value={value}\n")
        attributes = {"name": attribute} if attribute else {}
        attributes |= {"value": value, "scope": place.scope, **({"id": id} if id else {}), **host}
        parsed.content.append(Element("attribute", attributes))
    return 0


def _update(context: ProgramContext, cib: Cib, parsed: ParsedArgs, place: AttributeLocation, node: str) -> int:
    value, matches = parsed.get("update"), _find_pairs(cib, parsed, place)
    name = parsed.get("name") or parsed.get("id")
    if not name and "pattern" not in parsed:
        return context.fail("crm_attribute: Error performing operation: Invalid argument", 70)
    if "pattern" in parsed and not _list_all_pairs(cib, place):
        return _report_missing(context)
    if len(matches) > 1 and "pattern" not in parsed:
        _report_multiple(context, parsed, matches, parsed.get("name"))
        choose = "Please choose from one of the matches below and supply the 'id' with --attr-id"
        return context.fail(f"crm_attribute: {choose}", 109)
    if matches:
        names = [match.pair.get("name") or "" for match in matches]
    elif "pattern" not in parsed:
        names = [name]
    else:
        names = []
    for attribute in names:
        if place.scope == "status" and context.cluster.live and not place.utilization:
            context.cluster.update_attribute(node, attribute, value)
            continue
        changed = place.set_value(context.cluster.query(), attribute, value)
        if find_schema_violations(changed):
            _report_unset(context, attribute, value, place, "Update does not conform to the configured schema")
            return context.fail("crm_attribute: Error performing operation: Unknown error 1016", _INVALID)
        _store(context, changed)
    return 0


def _report_multiple(context: ProgramContext, parsed: ParsedArgs, duplicates: list[NvpairMatch], name: str) -> None:
    if "quiet" not in parsed:
        matches = "".join(f"  Value: {match.value} \t(id={match.pair.id})\n" for match in duplicates)
        context.out(f"Multiple attributes match name={name}\n{matches}")


def _delete(context: ProgramContext, cib: Cib, parsed: ParsedArgs, place: AttributeLocation, node: str) -> int:
    name = parsed.get("name")
    if not name and "pattern" not in parsed:
        return context.fail("crm_attribute: Error: must specify attribute name or pattern to delete", 64)
    matches = _find_pairs(cib, parsed, place)
    if len(matches) > 1 and "pattern" not in parsed:
        _report_multiple(context, parsed, matches, name)
        return 0
    kind = "option" if place.scope in ("crm_config", "tickets") else "attribute"
    for match in matches:
        named = match.pair.get("name") or ""
        if place.scope == "status" and context.cluster.live and not place.utilization:
            context.cluster.update_attribute(node, named, None)
            continue
        _store(context, delete_pair(context.cluster.query(), match))
        if "quiet" not in parsed:
            where = f" set={place.set_id}" if place.set_id else ""
            context.out(f"Deleted {place.scope} {kind}: id={match.pair.id}{where} name={named}\n")
    return 0


def _store(context: ProgramContext, cib: Cib) -> None:
    context.cluster.replace(cib, client="crm_attribute", user=context.user)


_COMMANDS: dict[str, Callable[[ProgramContext, Cib, ParsedArgs, AttributeLocation, str], int]] = {
    "query": _query,
    "update": _update,
    "delete": _delete,
}
