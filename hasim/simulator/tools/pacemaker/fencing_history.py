"""Fencing operations as text and XML, for crm_mon and stonith_admin."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from hasim.core.cib import Element
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.stack.fencing.client import FencerClient
from hasim.simulator.stack.fencing.state import FenceOperation, FencePhase

_WORDS = {"on": "unfencing", "off": "turning off"}


@dataclass(frozen=True, slots=True)
class FencingHistory:
    """The local fencer's operations, newest first, together with a function that formats their times.

    Unless ``full`` is set, similar operations are collapsed to the most recent one.
    """

    operations: Sequence[FenceOperation] = ()
    date: Callable[[FenceOperation], str] = lambda operation: ""
    full: bool = False

    def select(self, *phases: FencePhase) -> list[FenceOperation]:
        """Return the displayed operations that are in any of the given phases."""
        chosen = self.operations if self.full else _deduplicate(self.operations)
        return [operation for operation in chosen if operation.phase in phases]


def _deduplicate(operations: Sequence[FenceOperation]) -> list[FenceOperation]:
    kept: list[FenceOperation] = []
    for operation in operations:
        if not operation.ended or not any(_is_duplicate(operation, other) for other in kept):
            kept.append(operation)
    return kept


def _is_duplicate(operation: FenceOperation, other: FenceOperation) -> bool:
    if (operation.target, operation.action, operation.phase) != (other.target, other.action, other.phase):
        return False
    return operation.phase is FencePhase.DONE or operation.delegate == other.delegate


def get_fencing_history(context: ProgramContext, *, full: bool, calendar: bool = False) -> FencingHistory:
    """Return the local fencer's history (empty if it is not running). ``calendar`` selects the legacy time format."""
    cluster = context.cluster
    if not isinstance(cluster, FencerClient):
        return FencingHistory()
    try:
        operations = cluster.fence_history()
    except NotConnectedError:
        return FencingHistory()
    start = cluster.sim.start

    def date(operation: FenceOperation) -> str:
        moment = start + operation.completed / 1000
        return context.format_ctime(moment) if calendar else context.format_iso_date(moment)

    return FencingHistory(operations, date, full)


def format_fencing_action(action: str) -> str:
    """Return the display name of a fencing action.

    >>> format_fencing_action("off"), format_fencing_action("reboot")
    ('turning off', 'reboot')
    """
    return _WORDS.get(action, action)


def format_fencing_summary(history: FencingHistory, operation: FenceOperation) -> str:
    """Format an operation as a crm_mon line in Pacemaker 2.0 and later."""
    by = f" by {operation.delegate}" if operation.delegate and operation.ended else ""
    last = "" if history.full else "last "
    text = (
        f"{format_fencing_action(operation.action)} of {operation.target}{by} "
        f"for {operation.client}@{operation.origin} {last}"
    )
    if not operation.ended:
        return text + "pending"
    text += f"{'successful' if operation.phase is FencePhase.DONE else 'failed'} at {history.date(operation)}"
    return text + _format_later_success(history, operation)


def _format_later_success(history: FencingHistory, operation: FenceOperation) -> str:
    """Return the note that a later attempt succeeded, or an empty string."""
    if operation.phase is not FencePhase.FAILED:
        return ""
    for other in history.operations:
        if other is operation:
            break
        if (other.phase, other.target, other.action) == (FencePhase.DONE, operation.target, operation.action):
            return (
                " (a later attempt"
                + (f" from {other.delegate}" if other.delegate != operation.delegate else "")
                + " succeeded)"
            )
    return ""


def format_fencing_event(operation: FenceOperation, date: str, *, last: bool = False) -> str:
    """Format an operation for ``stonith_admin --history``; `last` is set if only the last success is shown."""
    head = f"{format_fencing_action(operation.action)} of {operation.target}"
    if not operation.ended:
        return f"{head} pending: client={operation.client}, origin={operation.origin}"
    outcome = "successful" if operation.phase is FencePhase.DONE else "failed"
    delegate = f"delegate={operation.delegate}, " if operation.delegate else ""
    when = "last-successful" if last else "completed"
    return f"{head} {outcome}: {delegate}client={operation.client}, origin={operation.origin}, {when}='{date}'"


_PHASES = {FencePhase.DONE: "success", FencePhase.FAILED: "failed"}
_EXECUTING = "1"
"""The value of ``extended-status`` for a pending operation."""


def build_fencing_elements(history: FencingHistory) -> list[Element]:
    """Return the XML elements of all operations to show."""
    return [build_fencing_element(history, operation) for operation in history.select(*FencePhase)]


def build_fencing_element(history: FencingHistory, operation: FenceOperation) -> Element:
    """Return the XML element of an operation."""
    attributes = {
        "action": operation.action,
        "target": operation.target,
        "client": operation.client,
        "origin": operation.origin,
    }
    attributes["status"] = _PHASES.get(operation.phase, "pending")
    if not operation.ended:
        attributes["extended-status"] = _EXECUTING
    if operation.delegate:
        attributes["delegate"] = operation.delegate
    if operation.ended:
        attributes["completed"] = history.date(operation)
    return Element("fence_event", attributes)


def format_legacy_fencing(history: FencingHistory, operation: FenceOperation) -> list[str]:
    """Return the lines for an operation in crm_mon of Pacemaker 1.1."""
    head = f"* {format_fencing_action(operation.action)} of {operation.target}"
    if not operation.ended:
        return [f"{head} pending: client={operation.client}, origin={operation.origin}"]
    outcome = "successful" if operation.phase is FencePhase.DONE else "failed"
    word = "completed" if history.full else f"last-{outcome}"
    text = f"{head} {outcome}: delegate={operation.delegate}, client={operation.client}, origin={operation.origin},"
    return [text, f"    {word}='{history.date(operation)}'"]
