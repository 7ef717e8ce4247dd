"""The outages that the polling client recorded, as an independent check of the measured downtime."""

from collections.abc import Iterable
from dataclasses import dataclass

from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.http_client import OK
from hasim.simulator.stack.status.records import ClientRecord


@dataclass(frozen=True, slots=True)
class ClientOutage:
    """An outage observed by the client, in seconds since the start. ``end`` is None if it is ongoing."""

    start: float
    end: float | None
    seen: str
    address: str


def find_client_outages(records: Iterable[EventRecord]) -> list[ClientOutage]:
    """Return the outages in a session's records. Multiple errors within one outage are joined with commas."""
    periods: list[ClientOutage] = []
    for record in records:
        if not isinstance(record, ClientRecord):
            continue
        now, seen, address = record.time / 1000, record.seen, record.address
        lasting = periods[-1] if periods and periods[-1].end is None else None
        if lasting is not None:
            words = lasting.seen.split(", ")
            joined = lasting.seen if seen == OK or seen in words else f"{lasting.seen}, {seen}"
            periods[-1] = ClientOutage(lasting.start, now if seen == OK else None, joined, lasting.address)
        elif seen != OK:
            periods.append(ClientOutage(now, None, seen, address))
    return periods
