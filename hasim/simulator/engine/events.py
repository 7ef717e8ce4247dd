"""Scheduled events, and the records of events that have occurred."""

from dataclasses import MISSING, dataclass, fields
from typing import Any, ClassVar, Generic, NamedTuple, TypeVar

Data_co = TypeVar("Data_co", covariant=True)


class ScheduledEvent(NamedTuple, Generic[Data_co]):  # noqa: UP046 (mypy would infer invariance)
    """A queued event: the handlers for the type of ``data`` are called at ``time`` (ms since the start).

    ``number`` identifies the event and breaks ties in scheduling order. A positive ``period`` (ms) marks an event
    that can be dormant; see :meth:`hasim.simulator.engine.EventLoop.schedule_dormant`.
    """

    time: int
    number: int
    node: str
    data: Data_co
    period: int = 0
    wide: bool = False


@dataclass(frozen=True, slots=True)
class EventRecord:
    """Base class of the entries in a cluster's history; see `stack.status.records` for the subclasses.

    Attributes
    ----------
    kind : str
        The name of the record type, as in the ``kind`` column of ``Session.events()``.
    time : int
        Simulated time in ms since the start.
    node : str
        The node on which the event occurred, or "" for the whole cluster.
    text : str
        A description in English.
    """

    kind: ClassVar[str]
    time: int
    node: str
    text: str

    @property
    def details(self) -> dict[str, Any]:
        """The fields that the subclass adds, by name. Optional fields that are not set are omitted."""
        values = ((field, getattr(self, field.name)) for field in fields(self)[3:])
        return {field.name: value for field, value in values if field.default is MISSING or value != field.default}
