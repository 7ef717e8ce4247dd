"""Recorded operation results, which consist of an agent exit status and an execution status.

Both are plain integers rather than enumerations for speed, because they are compared dozens of times per entry.

Corresponds to `remap_because` in Pacemaker.
"""

from dataclasses import dataclass
from typing import Final

from hasim.core.cib.status import HistoryEntry

UNREADABLE = -2
"""The status of a history entry with invalid numeric fields. Such an entry is ignored."""

RECORDED_TASKS = frozenset({"monitor", "start", "stop", "promote", "demote", "migrate_to", "migrate_from", "asyncmon"})


class ExecutionStatus:
    """Execution statuses of operations."""

    PENDING: Final = -1
    DONE: Final = 0
    TIMEOUT: Final = 2
    NOT_SUPPORTED: Final = 3
    ERROR: Final = 4
    HARD: Final = 5
    """The operation must not be retried on this node."""
    FATAL: Final = 6
    """The operation must not be retried on any node."""
    NOT_INSTALLED: Final = 7
    NOT_CONNECTED: Final = 8
    INVALID: Final = 9
    NO_FENCE_DEVICE: Final = 10
    NO_SECRETS: Final = 11


class AgentStatus:
    """Exit statuses of resource agents."""

    OK: Final = 0
    ERROR: Final = 1
    INVALID_PARAM: Final = 2
    UNIMPLEMENTED: Final = 3
    PERMISSION: Final = 4
    NOT_INSTALLED: Final = 5
    NOT_CONFIGURED: Final = 6
    NOT_RUNNING: Final = 7
    PROMOTED: Final = 8
    FAILED_PROMOTED: Final = 9
    DEGRADED: Final = 190
    DEGRADED_PROMOTED: Final = 191


@dataclass(slots=True)
class RecordedResult:
    """A recorded operation and its result, which may be remapped during evaluation."""

    operation: HistoryEntry
    rc: int
    status: int
    expected: int
    is_probe: bool
    masked: bool
    """Whether this probe failed due to missing software or invalid parameters. The resource then counts as stopped."""


def is_unsurprising(operation: HistoryEntry) -> bool:
    """Return whether an operation has ended as expected, or is a probe that has found its resource stopped."""
    if operation.status != ExecutionStatus.DONE:
        return False
    is_negative_probe = operation.is_probe and operation.rc == AgentStatus.NOT_RUNNING
    return operation.rc == operation.expected_rc or (is_negative_probe and not operation.id.endswith("_last_failure_0"))


def read_result(operation: HistoryEntry) -> RecordedResult:
    """Wrap a history entry in a `RecordedResult`, without remapping its result."""
    is_probe = operation.is_probe
    cannot_run_here = (
        operation.rc in (AgentStatus.NOT_INSTALLED, AgentStatus.INVALID_PARAM)
        or operation.status == ExecutionStatus.NOT_INSTALLED
    )
    return RecordedResult(
        operation, operation.rc, operation.status, operation.expected_rc, is_probe, is_probe and cannot_run_here
    )
