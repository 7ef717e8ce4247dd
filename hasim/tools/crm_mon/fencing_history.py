"""The text sections about fencing: failed and pending operations, and with -m also successful ones."""

from __future__ import annotations

from collections.abc import Iterator

from hasim.pacemaker.fencing.state import FenceOperation, Phase
from hasim.tools.crm_mon.status_report import Page
from hasim.tools.low_level.fencing_history import old_lines, summary_line

__all__ = ["failed_fencing", "fencing_done", "old_failed_fencing", "old_fencing_done"]


def _failed(page: Page) -> list[FenceOperation]:
    return page.fencing.shown(Phase.FAILED) if page.screen.shows("fencing-failed") else []


def _others(page: Page) -> tuple[str, list[FenceOperation]]:
    pending = (Phase.QUERYING, Phase.EXECUTING)
    if page.screen.shows("fencing-succeeded"):
        return "Fencing History", page.fencing.shown(*pending, Phase.DONE)
    if page.screen.shows("fencing-pending"):
        return "Pending Fencing Actions", page.fencing.shown(*pending)
    return "", []


def failed_fencing(page: Page) -> list[str] | None:
    """The section of failed operations; None if there are none."""
    lines = [f"  * {summary_line(page.fencing, one)}" for one in _failed(page)]
    return ["Failed Fencing Actions:", *lines] if lines else None


def fencing_done(page: Page) -> list[str] | None:
    """The section of pending and, if asked for, successful operations; None if there are none."""
    title, operations = _others(page)
    lines = [f"  * {summary_line(page.fencing, one)}" for one in operations]
    return [f"{title}:", *lines] if lines else None


def old_failed_fencing(page: Page) -> Iterator[str]:
    """The lines of `failed_fencing` in the form of Pacemaker 1.1."""
    yield from _old("Failed Fencing Actions", page, _failed(page))


def old_fencing_done(page: Page) -> Iterator[str]:
    """The lines of `fencing_done` in the form of Pacemaker 1.1."""
    yield from _old(*_titled(page))


def _titled(page: Page) -> tuple[str, Page, list[FenceOperation]]:
    title, operations = _others(page)
    return title, page, operations


def _old(title: str, page: Page, operations: list[FenceOperation]) -> Iterator[str]:
    if operations:
        yield from ("", f"{title}:")
        for one in operations:
            yield from old_lines(page.fencing, one)
