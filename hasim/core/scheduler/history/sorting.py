"""Sort a resource's recorded operations chronologically, and find those that are still in effect.

Corresponds to `pe__is_newer_op` and `calculate_active_ops` in Pacemaker.
"""

from collections.abc import Callable, Sequence

from hasim.core.cib.status import HistoryEntry
from hasim.core.scheduler.history.result_codes import AgentStatus, ExecutionStatus

PENDING = -1
"""The call ID and status of a pending operation."""


def sort_by_age(operations: Sequence[HistoryEntry]) -> list[HistoryEntry]:
    """Return the operations of a resource history in chronological order."""
    if len(operations) < 2:
        return list(operations)
    newest_entry_first = list(reversed(operations))  # In a tie, the later entry counts as older.
    return merge_sort(newest_entry_first, lambda left, right: compare_age(left, right, same_node=True))


def merge_sort[Item](items: list[Item], compare: Callable[[Item, Item], int]) -> list[Item]:
    """Sort items in ascending order with merge sort.

    `compare_age` is not transitive, because a pending operation may appear older than one entry but newer than an
    older entry. The result therefore depends on the algorithm, so this uses the same algorithm as Pacemaker.
    """
    if len(items) < 2:
        return items
    middle = len(items) // 2
    left, right = merge_sort(items[:middle], compare), merge_sort(items[middle:], compare)
    merged = []
    while left and right:
        smaller = left if compare(left[0], right[0]) <= 0 else right
        merged.append(smaller.pop(0))
    return merged + left + right


def compare_age(left: HistoryEntry, right: HistoryEntry, *, same_node: bool) -> int:
    """Return a negative number if `left` is older than `right`, a positive number if it is newer, or 0 if unknown.

    Call IDs are comparable only for operations on the same node. If both entries name their node, `same_node` is
    ignored and the names are compared.
    """
    if left.node and right.node:
        same_node = left.node.lower() == right.node.lower()
    if same_node and left.id == right.id:
        return 0
    if left.call_id == PENDING and right.call_id == PENDING:
        return 0
    if same_node and min(left.call_id, right.call_id) >= 0 and left.call_id != right.call_id:
        return -1 if left.call_id < right.call_id else 1
    if left.call_id >= 0 and (not same_node or left.call_id == right.call_id):
        return _compare_by_time(left, right)
    # A pending operation has no call ID yet.
    return _compare_by_transition(left, right)


def _compare_by_time(left: HistoryEntry, right: HistoryEntry) -> int:
    if left.last_rc_change < 0 or right.last_rc_change < 0:
        return 0
    return (left.last_rc_change > right.last_rc_change) - (left.last_rc_change < right.last_rc_change)


def _compare_by_transition(left: HistoryEntry, right: HistoryEntry) -> int:
    """Compare two entries by transition number. If their controllers differ, treat the pending entry as newer."""
    left_transition, right_transition = _parse_transition(left), _parse_transition(right)
    if left_transition is None or right_transition is None:
        return 0
    left_number, left_controller = left_transition
    right_number, right_controller = right_transition
    if left_controller != right_controller or left_number == right_number:
        return -1 if right.call_id == PENDING else 1
    # The number -1 sorts after every real transition.
    if left_number == -1 or (left_number > right_number and right_number != -1):
        return 1
    return -1


def _parse_transition(operation: HistoryEntry) -> tuple[int, str] | None:
    """Return the number of the transition and the id of the controller that ran the operation."""
    # The format is STATUS:RC;ACTION:TRANSITION:EXPECTED_RC:CONTROLLER.
    parts = operation.transition_magic.partition(";")[2].split(":")
    if len(parts) < 4:
        return None
    try:
        return int(parts[1]), parts[3]
    except ValueError:
        return None


def find_active_range(operations: Sequence[HistoryEntry]) -> tuple[int, int]:
    """Return the indexes of the operation that started the resource and of the last successful stop (-1 if missing).

    `operations` is sorted oldest first. If there is no start, the last promote or demote is used, or else the first
    monitor after the stop that found the resource active.
    """
    start = stop = monitor = role_change = -1
    for index, operation in enumerate(operations):
        task = operation.operation
        if task == "stop" and operation.status == ExecutionStatus.DONE:
            stop = index
        elif task in ("start", "migrate_from"):
            start = index
        elif task == "monitor" and monitor <= stop:
            if operation.rc in (AgentStatus.OK, AgentStatus.PROMOTED):
                monitor = index
        elif task in ("promote", "demote"):
            role_change = index
    if start == -1:
        start = role_change if role_change != -1 else monitor
    return start, stop


def find_active_recurring(operations: Sequence[HistoryEntry], start: int, stop: int) -> list[HistoryEntry]:
    """Return the active recurring operations. `start` and `stop` are the indexes from `find_active_range`."""
    first = stop + 1 if start < stop else max(start, 0)
    return [entry for entry in operations[first:] if entry.interval_ms > 0 and entry.status != PENDING]
