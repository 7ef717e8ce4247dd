"""Fencing operations as text and XML, for crm_mon and stonith_admin."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from hasim.cib import Element
from hasim.cib.connection import NotConnectedError
from hasim.linux.programs.context import ProgramContext
from hasim.pacemaker.fencing.client import FencerClient
from hasim.pacemaker.fencing.state import FenceOperation, FencePhase

__all__ = [
    "FencingHistory",
    "build_fencing_element",
    "build_fencing_elements",
    "format_fencing_action",
    "format_fencing_event",
    "format_fencing_summary",
    "format_legacy_fencing",
    "get_fencing_history",
]

_WORDS = {"on": "unfencing", "off": "turning off"}


@dataclass(frozen=True, slots=True)
class FencingHistory:
    """The fencing operations that the local fencer knows, newest first, and a function that formats their times.

    Unless ``full`` is set, only the latest of similar operations is shown.
    """

    operations: Sequence[FenceOperation] = ()
    date: Callable[[FenceOperation], str] = lambda operation: ""
    full: bool = False

    def select(self, *phases: FencePhase) -> list[FenceOperation]:
        """The operations to show that are in one of these phases."""
        chosen = self.operations if self.full else _deduplicate(self.operations)
        return [one for one in chosen if one.phase in phases]


def _deduplicate(operations: Sequence[FenceOperation]) -> list[FenceOperation]:
    kept: list[FenceOperation] = []
    for one in operations:
        if not one.ended or not any(_is_duplicate(one, other) for other in kept):
            kept.append(one)
    return kept


def _is_duplicate(one: FenceOperation, other: FenceOperation) -> bool:
    if (one.target, one.action, one.phase) != (other.target, other.action, other.phase):
        return False
    return one.phase is FencePhase.DONE or one.delegate == other.delegate


def get_fencing_history(context: ProgramContext, *, full: bool, calendar: bool = False) -> FencingHistory:
    """The history of the local fencer; empty without one. ``calendar`` selects the older format of times."""
    cluster = context.cluster
    if not isinstance(cluster, FencerClient):
        return FencingHistory()
    try:
        operations = cluster.fence_history()
    except NotConnectedError:
        return FencingHistory()
    start = cluster.stage.start

    def date(operation: FenceOperation) -> str:
        moment = start + operation.completed / 1000
        return context.format_ctime(moment) if calendar else context.format_iso_date(moment)

    return FencingHistory(operations, date, full)


def format_fencing_action(action: str) -> str:
    """The text for a fencing action.

    >>> action_text("off"), action_text("reboot")
    ('turning off', 'reboot')
    """
    return _WORDS.get(action, action)


def format_fencing_summary(history: FencingHistory, one: FenceOperation) -> str:
    """The line for an operation in crm_mon since 2.0."""
    by = f" by {one.delegate}" if one.delegate and one.ended else ""
    last = "" if history.full else "last "
    text = f"{format_fencing_action(one.action)} of {one.target}{by} for {one.client}@{one.origin} {last}"
    if not one.ended:
        return text + "pending"
    text += f"{'successful' if one.phase is FencePhase.DONE else 'failed'} at {history.date(one)}"
    return text + _format_later_success(history, one)


def _format_later_success(history: FencingHistory, one: FenceOperation) -> str:
    """The remark that a later attempt succeeded, or an empty text."""
    if one.phase is not FencePhase.FAILED:
        return ""
    for other in history.operations:
        if other is one:
            break
        if (other.phase, other.target, other.action) == (FencePhase.DONE, one.target, one.action):
            return (
                " (a later attempt"
                + (f" from {other.delegate}" if other.delegate != one.delegate else "")
                + " succeeded)"
            )
    return ""


def format_fencing_event(one: FenceOperation, date: str, *, last: bool = False) -> str:
    """The line for an operation in stonith_admin --history; ``last`` is set if only the last success is shown."""
    head = f"{format_fencing_action(one.action)} of {one.target}"
    if not one.ended:
        return f"{head} pending: client={one.client}, origin={one.origin}"
    said = "successful" if one.phase is FencePhase.DONE else "failed"
    delegate = f"delegate={one.delegate}, " if one.delegate else ""
    when = "last-successful" if last else "completed"
    return f"{head} {said}: {delegate}client={one.client}, origin={one.origin}, {when}='{date}'"


_PHASES = {FencePhase.DONE: "success", FencePhase.FAILED: "failed"}
_EXECUTING = "1"
"""The value of ``extended-status`` for a pending operation."""


def build_fencing_elements(history: FencingHistory) -> list[Element]:
    """The XML elements of all operations to show."""
    return [build_fencing_element(history, one) for one in history.select(*FencePhase)]


def build_fencing_element(history: FencingHistory, one: FenceOperation) -> Element:
    """The XML element of an operation."""
    attributes = {"action": one.action, "target": one.target, "client": one.client, "origin": one.origin}
    attributes["status"] = _PHASES.get(one.phase, "pending")
    if not one.ended:
        attributes["extended-status"] = _EXECUTING
    if one.delegate:
        attributes["delegate"] = one.delegate
    if one.ended:
        attributes["completed"] = history.date(one)
    return Element("fence_event", attributes)


def format_legacy_fencing(history: FencingHistory, one: FenceOperation) -> list[str]:
    """The lines for an operation in crm_mon of Pacemaker 1.1."""
    head = f"* {format_fencing_action(one.action)} of {one.target}"
    if not one.ended:
        return [f"{head} pending: client={one.client}, origin={one.origin}"]
    said = "successful" if one.phase is FencePhase.DONE else "failed"
    word = "completed" if history.full else f"last-{said}"
    text = f"{head} {said}: delegate={one.delegate}, client={one.client}, origin={one.origin},"
    return [text, f"    {word}='{history.date(one)}'"]
