"""Labels for agents, roles, exit statuses, execution statuses, and durations in each dialect."""

from __future__ import annotations

from hasim.cib import Dialect, HistoryEntry
from hasim.core.scheduler.model import Primitive, Role

RECORDED_RC = "recorded-rc-code"
RECORDED_TASK = "recorded-operation"
"""The attribute that holds the original operation name of a history entry that `common.working_set` has rewritten."""
_EXITS = {
    0: "ok",
    1: "error",
    2: "invalid parameter",
    3: "unimplemented feature",
    4: "insufficient privileges",
    5: "not installed",
    6: "not configured",
    7: "not running",
    8: "promoted",
    9: "promoted (failed)",
    190: "OCF_DEGRADED",
    191: "promoted (degraded)",
}
_EXITS_1_1 = _EXITS | {
    1: "unknown error",
    8: "master",
    9: "master (failed)",
    191: "OCF_DEGRADED_MASTER",
    194: "OCF_SIGNAL",
    195: "OCF_NOT_SUPPORTED",
    196: "OCF_PENDING",
    197: "OCF_CANCELLED",
    198: "OCF_TIMEOUT",
    199: "OCF_OTHER_ERROR",
}
_STATUSES = {
    -1: "pending",
    0: "complete",
    1: "Cancelled",
    2: "Timed Out",
    3: "NOT SUPPORTED",
    4: "Error",
    5: "Hard error",
    6: "Fatal error",
    7: "Not installed",
    8: "Internal communication failure",
    9: "Cannot execute now",
    10: "No fence device",
    11: "CIB secrets unavailable",
}
_STATUSES_1_1 = {number: text for number, text in _STATUSES.items() if number <= 4} | {
    7: "Not installed",
    9: "Cannot execute now",
}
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
        return _EXITS_1_1.get(rc, "unknown")
    if dialect.uses_extended_status_format and rc == 190:
        return "degraded"
    return _EXITS.get(rc, "unknown")


def describe_probe_result(rc: int, dialect: Dialect) -> str:
    """Return the text for the exit status of a failed probe, which is shown beside a stopped resource."""
    text = describe_agent_exit(rc, dialect)
    return text.capitalize() if dialect.uses_extended_status_format else text


def describe_execution_status(status: int, dialect: Dialect) -> str:
    """Return the text for an execution status (``op-status``), which is independent of the agent's exit status."""
    if dialect.uses_legacy_status_format:
        return _STATUSES_1_1.get(status, "UNKNOWN!")
    return _STATUSES.get(status, "UNKNOWN!")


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
