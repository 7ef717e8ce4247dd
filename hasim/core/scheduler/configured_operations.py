"""Look up configured operations, their options, and their failure policies (``on-fail``).

Corresponds to `pcmk__parse_on_fail` and `pcmk__role_after_failure` in Pacemaker.
"""

from hasim.core.cib.element import Element
from hasim.core.cib.nvset import unpack_nvpairs
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.resource import Primitive
from hasim.core.roles import OnFail, Role

_ON_FAIL_VALUES = {
    "block": OnFail.BLOCK,
    "fence": OnFail.FENCE,
    "standby": OnFail.STANDBY,
    "ignore": OnFail.IGNORE,
    "nothing": OnFail.IGNORE,
    "migrate": OnFail.BAN,
    "stop": OnFail.STOP,
    "restart": OnFail.RESTART,
    "restart-container": OnFail.RESTART_CONTAINER,
    "demote": OnFail.DEMOTE,
}


def find_operation(resource: Primitive, name: str, interval: int) -> Element | None:
    """Return the first ``op`` with the given name and interval (in milliseconds), even if it is disabled.

    ``migrate_to`` and ``migrate_from`` fall back to an operation named ``migrate``.
    """
    element = resource.operation_by_key.get((name, interval))
    if element is None and name in ("migrate_to", "migrate_from"):
        return resource.operation_by_key.get(("migrate", 0))
    return element


def read_op_options(resource: Primitive, name: str, interval: int) -> dict[str, str]:
    """Return an operation's options, merged from its ``op`` attributes, its meta-attributes, and op_defaults.

    `interval` is in milliseconds. An operation that is not configured gets only the defaults.
    """
    cluster = resource.cluster
    context = cluster.rules.for_agent(resource.agent, (name, interval))
    values: dict[str, str] = {}
    element = find_operation(resource, name, interval)
    if element is not None:
        unpack_nvpairs(element, "meta_attributes", context, into=values)
        values.update(element.attributes)
    return unpack_nvpairs(cluster.cib.op_defaults, "meta_attributes", context, into=values)


def get_on_fail(resource: Primitive, task: str, interval: int) -> OnFail:
    """Return the failure policy for an operation. `interval` is in milliseconds."""
    fencing_enabled = resource.cluster.options.fencing_enabled
    options = read_op_options(resource, task, interval)
    value = _get_valid_on_fail(resource, task, interval, options)
    is_probe = task == "monitor" and interval == 0
    is_remote_node = resource.is_remote_connection and resource.launcher is None
    connection_lost = is_remote_node and not is_probe and task != "start"
    if connection_lost and not resource.managed:
        return OnFail.STOP
    if value is not None:
        configured = _ON_FAIL_VALUES.get(value.lower())
        if configured is OnFail.FENCE and not fencing_enabled:
            return OnFail.STOP
        lacks_container = configured is OnFail.RESTART_CONTAINER and resource.launcher is None
        if configured is not None and not lacks_container:
            return configured
    # Nothing usable is configured, so the defaults apply.
    if resource.launcher is not None:
        return OnFail.RESTART_CONTAINER
    if connection_lost:
        return OnFail.RESET_REMOTE
    if task == "stop":
        # The resource may still be running, so it cannot safely start elsewhere unless the node is fenced.
        return OnFail.FENCE if fencing_enabled else OnFail.BLOCK
    return OnFail.RESTART


def get_role_after_failure(resource: Primitive, task: str, response: OnFail) -> Role:
    """Return the role that a resource should have after `task` fails under the given failure policy."""
    if response is OnFail.STOP or (response is OnFail.RESET_REMOTE and resource.reconnect_interval):
        return Role.STOPPED
    return Role.UNPROMOTED if task == "promote" else Role.STARTED


def _get_valid_on_fail(resource: Primitive, task: str, interval: int, options: dict[str, str]) -> str | None:
    """Return the configured ``on-fail``, or None if there is none that the operation allows.

    "stop" and "demote" name both tasks and responses. A demote task without a response takes the promoted monitor's.
    """
    value = options.get("on-fail")
    if task == "stop" and value is not None and value.lower() in ("standby", "demote", "stop"):
        return None
    if task == "demote" and value is None:
        return _get_promoted_monitor_on_fail(resource)
    if value is not None and value.lower() == "demote" and task != "promote":
        promoted_monitor = task == "monitor" and interval > 0 and Role.parse(options.get("role")) is Role.PROMOTED
        return value if promoted_monitor else None
    return value


def _get_promoted_monitor_on_fail(resource: Primitive) -> str | None:
    """Return the last ``on-fail`` value other than ``demote`` among the recurring monitors for the promoted role."""
    response = None
    for (name, interval), element in resource.operation_by_key.items():
        if name != "monitor" or interval == 0 or parse_boolean(element.get("enabled")) is False:
            continue
        value = read_op_options(resource, name, interval).get("on-fail")
        if Role.parse(element.get("role")) is Role.PROMOTED and value is not None and value.lower() != "demote":
            response = value
    return response
