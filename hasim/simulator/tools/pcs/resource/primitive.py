"""Create primitives with the operations that their agents recommend."""

from collections.abc import Mapping, Sequence

from hasim.core.cib import Cib, Element
from hasim.core.cib.duration import read_duration
from hasim.i18n.notices import format_notice
from hasim.simulator.tools.crm.language.agents import AgentAction
from hasim.simulator.tools.pcs.cib_edits import make_nvset
from hasim.simulator.tools.pcs.error_messages import format_invalid_options, format_invalid_value
from hasim.simulator.tools.pcs.errors import PcsError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_id_error, make_child_id
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.resource.agent_metadata import ResolvedAgent, check_new
from hasim.simulator.tools.pcs.roles import get_schema_role, modernize_role

_ON_FAIL = ("block", "demote", "fence", "ignore", "restart", "restart-container", "standby", "stop")
_BOOLEAN = ("0", "1", "false", "true")
_STANDARD_ACTIONS = ("meta-data", "validate-all")
"""Actions that every OCF agent has."""
_NO_DEFAULT_ACTIONS = ("meta-data", "status", "validate-all")
CHECK_LEVEL = "OCF_CHECK_LEVEL"
OPERATION_OPTIONS = (
    *("id", "name", "interval", "description", "start-delay", "interval-origin", "timeout", "enabled"),
    *("record-pending", "role", "on-fail", CHECK_LEVEL),
)

Operation = dict[str, str]


def get_default_interval(name: str) -> str:
    """Return the default interval for an operation."""
    return "60s" if name == "monitor" else "0s"


def make_primitive(
    run: Invocation,
    id: str,
    resolved: ResolvedAgent,
    parameters: Mapping[str, str],
    operations: Sequence[Operation],
    meta: Mapping[str, str],
    *,
    default_operations: bool,
    kind: str = "resource",
) -> Element:
    """Validate and create a new primitive, aborting on any error."""
    used = collect_used_ids(run.cib)
    if id in used:
        present = next((element for element in run.cib.resources.walk() if element.id == id), None)
        is_primitive = present is not None and present.tag == "primitive"
        noun = "stonith" if present is not None and present.get("class") == "stonith" else "resource"
        hint = format_notice("existing.pcs", id=id, noun=noun)
        raise PcsError(f"'{id}' already exists", hint if is_primitive else "")
    problem = find_id_error(id, f"{kind} name")
    if problem:
        run.abort(problem)
    described = _collect_operations(run, resolved, operations, default_operations)
    check_new(run, resolved, parameters, kind)
    run.raise_if_failed()
    attributes = {"id": id, "class": resolved.name.standard, "type": resolved.name.type}
    if resolved.name.provider:
        attributes["provider"] = resolved.name.provider
    primitive = Element("primitive", attributes)
    used.add(id)
    if parameters:
        primitive = primitive.with_child(make_nvset("instance_attributes", primitive, parameters.items(), used))
    if meta:
        primitive = primitive.with_child(make_nvset("meta_attributes", primitive, meta.items(), used))
    ordered = sorted(described, key=lambda operation: operation["name"])
    elements = [build_operation_element(run, primitive, operation, used) for operation in ordered]
    return primitive.with_child(Element("operations", {}, tuple(elements)))


def _collect_operations(
    run: Invocation, resolved: ResolvedAgent, given: Sequence[Operation], defaults: bool
) -> list[Operation]:
    """Validate and complete the given operations, and add the other operations that the agent recommends."""
    normal = [_normalize_operation(operation) for operation in given]
    for operation, typed in zip(normal, given, strict=True):
        _check_operation(run, resolved, operation, typed)
    for operation in normal:
        if "role" in operation:
            operation["role"] = get_schema_role(run.cib, operation["role"])
    _check_intervals(run, normal)
    run.raise_if_failed()
    names = {operation.get("name") for operation in normal}
    more = [
        operation
        for operation in list_advised_operations(run.cib, resolved, defaults)
        if operation["name"] not in names
    ]
    _deduplicate_intervals(run, more)
    return [
        {**operation, "interval": operation.get("interval") or get_default_interval(operation["name"])}
        for operation in normal
    ] + more


def _normalize_operation(operation: Operation) -> Operation:
    """Return the operation with its values in the spelling that the schema uses."""
    change = {"role": str.capitalize, "on-fail": str.lower, "record-pending": str.lower, "enabled": str.lower}
    return {name: change[name](value) if name in change else value for name, value in operation.items()}


def _check_operation(run: Invocation, resolved: ResolvedAgent, operation: Operation, typed: Operation) -> None:
    unknown = [name for name in operation if name not in OPERATION_OPTIONS]
    if unknown:
        run.error(format_invalid_options(unknown, OPERATION_OPTIONS, "resource operation"))
    usual = _STANDARD_ACTIONS if resolved.name.standard == "ocf" and resolved.agent is not None else ()
    actions = sorted({*(action.name for action in resolved.actions), *usual})
    if operation["name"] not in actions:
        run.report_unknown(format_invalid_value("operation name", typed["name"], format_quoted_list(actions)))
    allowed = {"role": run.release.roles, "on-fail": _ON_FAIL, "record-pending": _BOOLEAN, "enabled": _BOOLEAN}
    for name, values in allowed.items():
        if name in operation and operation[name] not in values:
            run.error(format_invalid_value(name, typed[name], format_quoted_list(values)))
        elif name == "role" and modernize_role(operation.get(name, "")) != operation.get(name, ""):
            newer = modernize_role(operation[name])
            run.warn_deprecated(
                f"Value '{typed[name]}' of option role is deprecated and should not be used, "
                f"use '{newer}' value instead"
            )
    if "interval-origin" in operation and "start-delay" in operation:
        both = format_quoted_list(("interval-origin", "start-delay"), " and ")
        run.error(f"Only one of resource operation options {both} can be used")
    if "id" in operation and find_id_error(operation["id"], "operation id"):
        run.error(find_id_error(operation["id"], "operation id"))


def _check_intervals(run: Invocation, operations: Sequence[Operation]) -> None:
    """Report operations with the same name and the same interval."""
    seen: dict[str, dict[int | None, list[str]]] = {}
    for operation in operations:
        interval = operation.get("interval", get_default_interval(operation["name"]))
        seen.setdefault(operation["name"], {}).setdefault(read_duration(interval), []).append(interval)
    duplicated = [
        f"{name} with intervals {', '.join(intervals)}"
        for name in sorted(seen)
        for intervals in sorted(seen[name].values())
        if len(intervals) > 1
    ]
    if duplicated:
        lines = "\n".join(duplicated)
        run.error(f"multiple specification of the same operation with the same interval:\n{lines}")


def list_advised_operations(cib: Cib, resolved: ResolvedAgent, defaults: bool) -> list[Operation]:
    """Return the operations that the agent recommends. If `defaults` is false, return only monitors."""
    if not defaults or resolved.name.standard == "stonith":
        chosen = [action for action in resolved.actions if action.name == "monitor"]
    else:
        chosen = [action for action in resolved.actions if action.name not in _NO_DEFAULT_ACTIONS]
    if not any(operation.name == "monitor" for operation in chosen):
        chosen.append(AgentAction("monitor", {}))
    return [_to_operation(cib, operation) for operation in chosen]


def _to_operation(cib: Cib, action: AgentAction) -> Operation:
    advised = action.advised
    operation = {"name": action.name, "interval": advised.get("interval") or get_default_interval(action.name)}
    for name in ("timeout", "role", "start-delay"):
        if advised.get(name):
            operation[name] = get_schema_role(cib, advised[name]) if name == "role" else advised[name]
    if advised.get("depth") not in (None, "", "0"):
        operation[CHECK_LEVEL] = advised["depth"]
    return operation


def _deduplicate_intervals(run: Invocation, operations: Sequence[Operation]) -> None:
    """Lengthen the interval of operations that have the same name and interval as an earlier one."""
    used: dict[str, set[int]] = {}
    for operation in operations:
        milliseconds = read_duration(operation["interval"])
        if milliseconds is None:
            continue
        seconds, taken = milliseconds // 1000, used.setdefault(operation["name"], set())
        if seconds in taken:
            while seconds in taken:
                seconds += 1
            run.warn(
                f"changing a {operation['name']} operation interval from "
                f"{operation['interval']} to {seconds} to make the "
                "operation unique"
            )
            operation["interval"] = str(seconds)
        taken.add(seconds)


def build_operation_element(run: Invocation, primitive: Element, operation: Operation, used: set[str]) -> Element:
    """Build an operation element, and add its IDs to `used`."""
    attributes = {name: value for name, value in operation.items() if name != CHECK_LEVEL}
    id = attributes.get("id")
    if id is None:
        id = make_child_id(primitive, f"{operation['name']}-interval-{operation['interval']}", used)
    elif id in used:
        run.abort(f"'{id}' already exists")
    used.add(id)
    element = Element("op", {**attributes, "id": id})
    if CHECK_LEVEL in operation:
        element = element.with_child(
            make_nvset("instance_attributes", element, [(CHECK_LEVEL, operation[CHECK_LEVEL])], used)
        )
    return element
