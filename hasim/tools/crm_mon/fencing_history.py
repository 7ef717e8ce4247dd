"""The text sections about fencing: failed and pending operations, and with -m also successful ones."""

from __future__ import annotations

from collections.abc import Iterator

from hasim.pacemaker.fencing.state import FenceOperation, FencePhase
from hasim.tools.crm_mon.status_report import StatusReport
from hasim.tools.low_level.fencing_history import format_fencing_summary, format_legacy_fencing

__all__ = [
    "build_failed_fencing",
    "build_fencing_history",
    "format_legacy_failed_fencing",
    "format_legacy_fencing_history",
]


def _list_failed(page: StatusReport) -> list[FenceOperation]:
    return page.fencing.select(FencePhase.FAILED) if page.screen.has_section("fencing-failed") else []


def _list_others(page: StatusReport) -> tuple[str, list[FenceOperation]]:
    pending = (FencePhase.QUERYING, FencePhase.EXECUTING)
    if page.screen.has_section("fencing-succeeded"):
        return "Fencing History", page.fencing.select(*pending, FencePhase.DONE)
    if page.screen.has_section("fencing-pending"):
        return "Pending Fencing Actions", page.fencing.select(*pending)
    return "", []


def build_failed_fencing(page: StatusReport) -> list[str] | None:
    """Return the section of failed operations; None if there are none."""
    lines = [f"  * {format_fencing_summary(page.fencing, operation)}" for operation in _list_failed(page)]
    return ["Failed Fencing Actions:", *lines] if lines else None


def build_fencing_history(page: StatusReport) -> list[str] | None:
    """Return the section of pending and, if asked for, successful operations; None if there are none."""
    title, operations = _list_others(page)
    lines = [f"  * {format_fencing_summary(page.fencing, operation)}" for operation in operations]
    return [f"{title}:", *lines] if lines else None


def format_legacy_failed_fencing(page: StatusReport) -> Iterator[str]:
    """Yield the lines of `build_failed_fencing` in the form of Pacemaker 1.1."""
    yield from _format_legacy_section("Failed Fencing Actions", page, _list_failed(page))


def format_legacy_fencing_history(page: StatusReport) -> Iterator[str]:
    """Yield the lines of `build_fencing_history` in the form of Pacemaker 1.1."""
    yield from _format_legacy_section(*_build_section(page))


def _build_section(page: StatusReport) -> tuple[str, StatusReport, list[FenceOperation]]:
    title, operations = _list_others(page)
    return title, page, operations


def _format_legacy_section(title: str, page: StatusReport, operations: list[FenceOperation]) -> Iterator[str]:
    if operations:
        yield from ("", f"{title}:")
        for operation in operations:
            yield from format_legacy_fencing(page.fencing, operation)
