"""The list of failed resource actions."""

from collections.abc import Callable

from hasim.core.cib import HistoryEntry
from hasim.core.cib.value_parsing import parse_integer
from hasim.core.scheduler.model import FailedOperation, WorkingSet
from hasim.simulator.tools.pacemaker.status_format.display_options import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.labels import (
    describe_agent_exit,
    describe_execution_status,
    format_duration,
)

Clock = Callable[[float], str]

_DONE = 0


def is_masked_probe(operation: HistoryEntry) -> bool:
    """Return whether a failure is a probe of an unusable agent. Pacemaker 2.0 and later do not list such failures."""
    is_probe = operation.operation == "monitor" and operation.interval_ms == 0
    return is_probe and (operation.rc in (2, 5) or operation.status == 7)


def get_recorded_value(failure: FailedOperation, name: str) -> str | None:
    """Return the unparsed value of an attribute in a failure's history entry, or None if it is missing."""
    return failure.element.get(name) if failure.element is not None else None


def list_failures(cluster: WorkingSet, style: DisplayOptions) -> list[FailedOperation]:
    """Return the failures to list, in the order in which they were found, one per operation key and node.

    Entries from very old clusters have no key. As in the real tools, only the first such entry per node is listed.
    """
    failures: dict[tuple[str | None, str], FailedOperation] = {}
    for failure in cluster.failures:
        failures.setdefault((get_recorded_value(failure, "operation_key"), failure.node.name), failure)
    return [failure for failure in failures.values() if _is_listed(failure, style)]


def _is_listed(failure: FailedOperation, style: DisplayOptions) -> bool:
    operation = failure.operation
    if not style.is_node_visible(failure.node.name) or not style.is_resource_visible(
        _split_operation_key(operation)[0]
    ):
        return False
    return style.dialect.uses_legacy_status_format or not is_masked_probe(operation)


def format_failure(failure: FailedOperation, style: DisplayOptions, calendar: Clock) -> list[str]:
    """Format a failure as lines. Pacemaker 2.0 and later use a single line."""
    if style.dialect.uses_legacy_status_format:
        return _format_legacy(failure, style, calendar)
    return [_format_technical(failure, style, calendar) if style.detail else _format_friendly(failure, style, calendar)]


def _get_operation_key(operation: HistoryEntry) -> str:
    return operation.operation_key or operation.id


def _format_legacy(failure: FailedOperation, style: DisplayOptions, calendar: Clock) -> list[str]:
    operation = failure.operation
    reason = get_recorded_value(failure, "exit-reason")
    first = (
        f"{_get_operation_key(operation)} on {failure.node.name} "
        f"'{describe_agent_exit(operation.rc, style.dialect)}' ({operation.rc}): "
        f"call={operation.call_id}, status={describe_execution_status(operation.status, style.dialect)}, "
        f"exitreason='{'none' if reason is None else reason}',"
    )
    if operation.last_rc_change <= 0:
        return [first.rstrip(",")]
    times = f"queued={max(operation.queue_ms, 0)}ms, exec={max(operation.exec_ms, 0)}ms"
    return [first, f"    last-rc-change='{calendar(operation.last_rc_change)}', {times}"]


def _format_technical(failure: FailedOperation, style: DisplayOptions, calendar: Clock) -> str:
    operation = failure.operation
    rc = max(operation.rc, 0)
    text = (
        f"{_get_operation_key(operation)} on {failure.node.name} '{describe_agent_exit(rc, style.dialect)}' ({rc}): "
        f"call={get_recorded_value(failure, 'call-id')}, "
        f"status='{describe_execution_status(max(operation.status, 0), style.dialect)}'"
    )
    if operation.exit_reason:
        text += f", exitreason='{operation.exit_reason}'"
    changed = parse_integer(get_recorded_value(failure, "last-rc-change"))
    text += f", last-rc-change='{calendar(changed)}'" if changed is not None else ""
    for word, name in (("queued", "queue-time"), ("exec", "exec-time")):
        text += f", {word}={get_recorded_value(failure, name)}ms" if get_recorded_value(failure, name) else ""
    return text


def _format_friendly(failure: FailedOperation, style: DisplayOptions, calendar: Clock) -> str:
    operation = failure.operation
    text = f"{_split_operation_key(operation)[0]} {_format_task(operation, style)} on {failure.node.name}"
    if operation.status <= _DONE:
        text += f" returned '{describe_agent_exit(max(operation.rc, 0), style.dialect)}'"
        text += f" ({operation.exit_reason})" if operation.exit_reason else ""
    else:
        reason = f": {operation.exit_reason}" if operation.exit_reason else ""
        text += f" could not be executed ({describe_execution_status(operation.status, style.dialect)}{reason})"
    changed = parse_integer(get_recorded_value(failure, "last-rc-change"))
    text += f" at {calendar(changed)}" if changed is not None else ""
    return text + (f" after {format_duration(operation.exec_ms, style.dialect)}" if operation.exec_ms > 0 else "")


def _format_task(operation: HistoryEntry, style: DisplayOptions) -> str:
    task = _split_operation_key(operation)[1]
    interval = parse_integer(_get_operation_key(operation).rpartition("_")[2]) or 0
    if interval > 0:
        return f"{format_duration(interval, style.dialect)}-interval {task}"
    return "probe" if task == "monitor" else task


def _split_operation_key(operation: HistoryEntry) -> tuple[str, str]:
    """Split a `<resource>_<task>_<interval>` key into the resource and the task. The task may contain underscores."""
    stem = _get_operation_key(operation).rpartition("_")[0]
    for task in ("migrate_to", "migrate_from"):
        if stem.endswith(f"_{task}"):
            return stem.removesuffix(f"_{task}"), task
    resource, _, task = stem.rpartition("_")
    return resource, task
