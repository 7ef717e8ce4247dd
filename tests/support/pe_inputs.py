"""Export the scheduler inputs of a session as ``pe-input`` files."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from hasim.session import Session


def export_pe_inputs(session: Session) -> list[tuple[str, Callable[[], bytes]]]:
    """What the DCs of a session decided on, as the files that a real one would have kept."""
    found = [record for record in session.records() if record.kind == "transition"]
    return [
        (f"{each.node}/pe-input-{number}.xml", partial(_dated, each.details["cib"].text(), session, each.time))
        for number, each in enumerate(found)
    ]


def _dated(cib: str, session: Session, time: int) -> bytes:
    return cib.replace("<cib ", f'<cib execution-date="{session.initial_world.start + time // 1000}" ', 1).encode()
