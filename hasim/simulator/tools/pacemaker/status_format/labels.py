"""Labels for agents, roles, exit statuses, execution statuses, and durations in each dialect."""

from hasim.core.cib import Dialect, HistoryEntry
from hasim.core.scheduler.model import Primitive, Role
from hasim.simulator.stack.agents.ocf import find_result_text

RECORDED_RC = "recorded-rc-code"
RECORDED_TASK = "recorded-operation"
"""The attribute that holds the original operation name of a history entry that `common.working_set` has rewritten."""
_UNITS = ((86_400_000, "d"), (3_600_000, "h"), (60_000, "m"))


def get_recorded_rc(operation: HistoryEntry) -> int:
    """Return the originally recorded exit status for display, replacing a negative value with 0."""
    return max(int(operation.other.get(RECORDED_RC, operation.rc)), 0)


def get_recorded_task(operation: HistoryEntry) -> str:
    """Return the operation name for display. A monitor without an interval is called a probe."""
    if operation.operation == "monitor" and operation.interval_ms == 0:
        return "probe"
    return operation.other.get(RECORDED_TASK, operation.operation)


def describe_agent_exit(rc: int, dialect: Dialect) -> str:
    """Return the meaning of an agent's exit status."""
    if dialect.uses_legacy_status_format:
        return find_result_text(rc, "exit in 1.1", "exit", "degraded exit") or "unknown"
    if dialect.uses_extended_status_format and rc == 190:
        return "degraded"
    return find_result_text(rc, "exit", "degraded exit") or "unknown"


def describe_probe_result(rc: int, dialect: Dialect) -> str:
    """Return the text for the exit status of a failed probe, which is shown beside a stopped resource."""
    text = describe_agent_exit(rc, dialect)
    return text.capitalize() if dialect.uses_extended_status_format else text


def describe_execution_status(status: int, dialect: Dialect) -> str:
    """Return the text for an execution status (``op-status``), which is independent of the agent's exit status."""
    if dialect.uses_legacy_status_format:
        return find_result_text(status, "execution in 1.1") or "UNKNOWN!"
    return find_result_text(status, "execution") or "UNKNOWN!"


def format_role(role: Role, dialect: Dialect) -> str:
    """Return the name of a role; in 1.1 the roles of promotable clones are Master and Slave."""
    if dialect.has_master_role_names:
        return {Role.PROMOTED: "Master", Role.UNPROMOTED: "Slave"}.get(role, role.text)
    return role.text


def format_agent(resource: Primitive, dialect: Dialect) -> str:
    """Format the agent name as `(ocf:heartbeat:apache)`, or as `(ocf::heartbeat:apache)` in Pacemaker 1.1."""
    colons = "::" if dialect.uses_legacy_status_format else ":"
    provider = colons + resource.provider if resource.provider else ""
    return f"({resource.agent_class}{provider}:{resource.type})"


def format_duration(milliseconds: int, dialect: Dialect) -> str:
    """Return a duration such as `10s`, `1m20.003s` or `62ms`. Up to 2.1, `1m` is written as `60s` and `1h` as `60m`."""
    text, rest = "", milliseconds
    least = 0 if dialect.uses_extended_status_format else 1
    for size, unit in _UNITS:
        if rest >= size + least:
            text += f"{rest // size}{unit}"
            rest %= size
    if rest >= 1000 + least:
        seconds, rest = divmod(rest, 1000)
        return text + (f"{seconds}.{rest:03d}s" if rest else f"{seconds}s")
    if rest:
        return text + f"{rest}ms"
    return text or "0s"
