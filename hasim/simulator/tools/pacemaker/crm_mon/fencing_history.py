"""The text sections for failed, pending, and (with -m) successful fencing operations."""

from collections.abc import Iterator

from hasim.simulator.stack.fencing.state import FenceOperation, FencePhase
from hasim.simulator.tools.pacemaker.crm_mon.status_report import StatusReport
from hasim.simulator.tools.pacemaker.fencing_history import format_fencing_summary, format_legacy_fencing


def _list_failed(report: StatusReport) -> list[FenceOperation]:
    return report.fencing.select(FencePhase.FAILED) if report.screen.has_section("fencing-failed") else []


def _list_others(report: StatusReport) -> tuple[str, list[FenceOperation]]:
    pending = (FencePhase.QUERYING, FencePhase.EXECUTING)
    if report.screen.has_section("fencing-succeeded"):
        return "Fencing History", report.fencing.select(*pending, FencePhase.DONE)
    if report.screen.has_section("fencing-pending"):
        return "Pending Fencing Actions", report.fencing.select(*pending)
    return "", []


def build_failed_fencing(report: StatusReport) -> list[str] | None:
    """Return the section of failed operations, or None if there are none."""
    lines = [f"  * {format_fencing_summary(report.fencing, operation)}" for operation in _list_failed(report)]
    return ["Failed Fencing Actions:", *lines] if lines else None


def build_fencing_history(report: StatusReport) -> list[str] | None:
    """Return the section for pending operations (and successful ones if requested), or None if it is empty."""
    title, operations = _list_others(report)
    lines = [f"  * {format_fencing_summary(report.fencing, operation)}" for operation in operations]
    return [f"{title}:", *lines] if lines else None


def format_legacy_failed_fencing(report: StatusReport) -> Iterator[str]:
    """Yield the failed fencing section in Pacemaker 1.1 format."""
    yield from _format_legacy_section("Failed Fencing Actions", report, _list_failed(report))


def format_legacy_fencing_history(report: StatusReport) -> Iterator[str]:
    """Yield the fencing history section in Pacemaker 1.1 format."""
    yield from _format_legacy_section(*_build_section(report))


def _build_section(report: StatusReport) -> tuple[str, StatusReport, list[FenceOperation]]:
    title, operations = _list_others(report)
    return title, report, operations


def _format_legacy_section(title: str, report: StatusReport, operations: list[FenceOperation]) -> Iterator[str]:
    if operations:
        yield from ("", f"{title}:")
        for operation in operations:
            yield from format_legacy_fencing(report.fencing, operation)
