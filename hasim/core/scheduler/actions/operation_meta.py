"""Compute the meta-attributes that are passed to the executor with an action. Times are in milliseconds.

Corresponds to `pcmk__unpack_action_meta` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.cib.dates import parse_date
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.nvset import unpack_nvpairs
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.resource_attributes import get_parameters

if TYPE_CHECKING:
    from hasim.core.cib.rule import RuleContext
    from hasim.core.resource import Resource
    from hasim.core.scheduler.actions.action import Action

DEFAULT_TIMEOUT_MS = 20_000


def build_action_meta(action: Action) -> dict[str, str]:
    """Return an action's meta-attributes. An action without a resource has only those set during scheduling."""
    resource = action.resource
    if resource is None:
        return dict(action.meta)
    values = build_operation_meta(resource, get_configured_name(action), action.interval, action)
    return {**values, **action.meta}


def get_configured_name(action: Action) -> str:
    """Return the name under which an action's operation is configured."""
    if "_notify_" in action.key:
        return "notify"
    # The action was scheduled to run and then converted to a cancellation.
    if action.cancel_task and action.config is not None:
        return action.cancel_task
    return action.task


def build_operation_meta(resource: Resource, name: str, interval: int, action: Action) -> dict[str, str]:
    """Return an operation's meta-attributes. Those of its ``op`` element take precedence over op_defaults."""
    context = _build_context(resource, name, interval)
    values: dict[str, str] = {}
    config = action.config
    if config is not None:
        unpack_nvpairs(config, "meta_attributes", context, into=values)
        values.update(config.attributes)
    is_probe = name == "monitor" and interval == 0
    if is_probe and "timeout" not in values and isinstance(resource, Primitive):
        timeout = _find_monitor_timeout(resource)
        if timeout is not None:
            values["timeout"] = timeout
    unpack_nvpairs(resource.cluster.cib.op_defaults, "meta_attributes", context, into=values)
    values.pop("id", None)
    values.pop("interval", None)
    if interval:
        values["interval"] = str(interval)
    _normalize_timeout(resource, name, values, is_probe=is_probe)
    _normalize_on_fail(resource, name, interval, values)
    _normalize_delay(resource, interval, values)
    return values


def _build_context(resource: Resource, name: str, interval: int) -> RuleContext:
    agent = resource.agent if isinstance(resource, Primitive) else None
    return resource.cluster.rules.for_agent(agent, (name, interval))


def _find_monitor_timeout(resource: Primitive) -> str | None:
    """Return the timeout of the most frequent enabled monitor, which a probe uses if it has none of its own."""
    shortest_interval, timeout = 0, None
    for op in resource.operations:
        if op.get("name") != "monitor" or parse_boolean(op.get("enabled")) is False:
            continue
        interval = parse_duration(op.get("interval"))
        if interval > 0 and (not shortest_interval or interval < shortest_interval):
            shortest_interval, timeout = interval, op.get("timeout")
    return timeout


def _normalize_timeout(resource: Resource, name: str, values: dict[str, str], *, is_probe: bool) -> None:
    """Convert the timeout to milliseconds. A fence device's pcmk_monitor_timeout governs its starts and probes."""
    text = values.get("timeout")
    if isinstance(resource, Primitive) and resource.is_fence_device and (name == "start" or is_probe):
        text = get_parameters(resource).get("pcmk_monitor_timeout", text)
    timeout = parse_duration(text) if text is not None else 0
    values["timeout"] = str(timeout if timeout > 0 else DEFAULT_TIMEOUT_MS)


def _normalize_on_fail(resource: Resource, name: str, interval: int, values: dict[str, str]) -> None:
    """Drop an ``on-fail`` value that the operation does not allow, and fill in an implied one."""
    value = values.get("on-fail")
    if name == "lrm_delete":
        values["on-fail"] = "ignore"
    elif name == "stop" and value is not None and value.lower() in ("standby", "demote", "stop"):
        del values["on-fail"]
    elif name == "demote" and value is None and isinstance(resource, Primitive):
        inherited = _find_promoted_on_fail(resource)
        if inherited is not None:
            values["on-fail"] = inherited
    elif value is not None and value.lower() == "demote" and name != "promote":
        is_promoted_monitor = name == "monitor" and interval and Role.parse(values.get("role")) is Role.PROMOTED
        if not is_promoted_monitor:
            del values["on-fail"]


def _find_promoted_on_fail(resource: Primitive) -> str | None:
    """Return the ``on-fail`` value that a demote inherits from the monitors of the promoted role. The last one wins."""
    on_fail = None
    for op in resource.operations:
        value = op.get("on-fail")
        if op.get("name") != "monitor" or value is None or parse_boolean(op.get("enabled")) is False:
            continue
        recurring = parse_duration(op.get("interval")) > 0
        if recurring and Role.parse(op.get("role")) is Role.PROMOTED and value.lower() != "demote":
            on_fail = value
    return on_fail


def _normalize_delay(resource: Resource, interval: int, values: dict[str, str]) -> None:
    """Convert start-delay to milliseconds, or derive it so that the operation recurs in step with interval-origin."""
    if "start-delay" in values:
        values["start-delay"] = str(max(parse_duration(values["start-delay"]), 0))
    elif "interval-origin" in values and interval:
        origin = parse_date(values["interval-origin"], resource.cluster.rules.zone)
        if origin is not None:
            interval_seconds = interval // 1000
            seconds_since_due = (resource.cluster.now - int(origin.timestamp())) % max(interval_seconds, 1)
            delay_seconds = interval_seconds - seconds_since_due if seconds_since_due else 0
            values["start-delay"] = str(delay_seconds * 1000)


def read_operation_parameters(action: Action) -> dict[str, str]:
    """Return the instance attributes configured on the operation itself."""
    if action.config is None or action.resource is None or action.config.first("instance_attributes") is None:
        return {}
    resource, node = action.resource, action.node
    context = _build_context(resource, get_configured_name(action), action.interval)
    if node is not None:
        context = context.for_node(node.attributes)
    return dict(unpack_nvpairs(action.config, "instance_attributes", context))
