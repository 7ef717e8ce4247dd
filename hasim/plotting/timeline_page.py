"""The data that makes the image of a timeline interactive. This module does not need matplotlib."""

from typing import TypedDict


class PhaseDetails(TypedDict):
    """A phase of an outage. `phase` is its untranslated name."""

    phase: str
    seconds: float
    label: str
    duration: str
    meaning: str


class Area(TypedDict):
    """The edges of a rectangle, as fractions of the image from the top left."""

    left: float
    right: float
    top: float
    bottom: float


class OutageDetails(TypedDict):
    """An outage that began at `start` seconds."""

    start: float
    area: Area
    title: str
    trigger: str
    responses: str
    phases: list[PhaseDetails]


class ColumnDetails(TypedDict):
    """The time and the words of a step, and its last simulated millisecond, or None if it lasts until now."""

    area: Area
    text: str
    last_ms: int | None


class TimelinePage(TypedDict):
    """The steps that the timeline shows at some moments, which are given by their indexes."""

    moments: list[int]
    columns: list[ColumnDetails]
    outages: list[OutageDetails]
