"""Export the scheduler inputs of a session as ``pe-input`` files."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from hasim.session import Session


def export_pe_inputs(session: Session) -> list[tuple[str, Callable[[], bytes]]]:
    """Return the scheduler inputs of a session as the files that a real DC would have saved."""
    transitions = [record for record in session.records() if record.kind == "transition"]
    return [
        (f"{record.node}/pe-input-{number}.xml", partial(_dated, record.details["cib"].text(), session, record.time))
        for number, record in enumerate(transitions)
    ]


def _dated(cib: str, session: Session, time: int) -> bytes:
    return cib.replace("<cib ", f'<cib execution-date="{session.initial_world.start + time // 1000}" ', 1).encode()
