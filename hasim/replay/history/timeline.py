"""The history of placement, fail counts, outages and user actions behind a session's tables and plots.

Except in `ServiceSpan`, times are simulated seconds since the start of the session. An `end` of None means "until now".
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from hasim.replay.history.actions import HistoryAction
from hasim.replay.history.episodes import Episode
from hasim.replay.history.outage_phases import PHASES, OutagePhases, split_outage
from hasim.replay.history.state_sampling import MULTIPLE_ACTIVE, SampledConfiguration
from hasim.replay.history.timeline_steps import TimelineStep

WEBSITE: Final = ""
"""The name of the website among the services, which no resource can have."""


class PlacementInterval(NamedTuple):
    """A period in which a primitive actually ran on a node in one role."""

    resource: str
    node: str
    role: str
    start: float
    end: float | None


class FailCountChange(NamedTuple):
    """A change in a fail count. `Session.failcounts` lists the values of `cause`."""

    time: float
    node: str
    resource: str
    fail_count: int
    cause: str


class ThresholdInterval(NamedTuple):
    """A period in which a primitive had a finite ``migration-threshold``."""

    resource: str
    threshold: int
    start: float
    end: float | None


class CloneSettings(NamedTuple):
    """Whether the instances of a clone can be promoted, and how many of them."""

    is_promotable: bool
    promoted_max: int


class CloneInterval(NamedTuple):
    """A period in which a primitive belonged to a clone."""

    resource: str
    settings: CloneSettings
    start: float
    end: float | None


class BanInterval(NamedTuple):
    """A period in which a location constraint banned a primitive from a node."""

    resource: str
    node: str
    start: float
    end: float | None


class OutageInterval(NamedTuple):
    """A period in which a resource was unavailable, with the initial reason."""

    resource: str
    reason: str
    start: float
    end: float | None


class ServiceSpan(NamedTuple):
    """A period, in milliseconds, in which the same nodes provided a service. It was down if there are none.

    The current period ends at the current time. `address` is where a website was served.
    """

    start: int
    end: int
    nodes: tuple[str, ...]
    address: str = ""
    is_current: bool = False


class ResponseInterval(NamedTuple):
    """A period in which the requests of the website's client had the same outcome."""

    address: str
    seen: str
    start: float
    end: float | None


class NodeStateInterval(NamedTuple):
    """A period in which a node was in one of the states that `NodeStateReader` reads."""

    node: str
    state: str
    start: float
    end: float | None


class FenceEvent(NamedTuple):
    """The confirmation that a node was fenced."""

    time: float
    node: str


class Downtime(NamedTuple):
    """The seconds in which a service was down, their number of periods, and their parts."""

    seconds: float
    outages: int
    detection: float
    fencing: float
    recovery: float
    waiting: float
    split_brain: float


@dataclass(frozen=True, slots=True)
class Timeline:
    """The data that the time plots show.

    Attributes
    ----------
    start, end : float
        The covered period.
    nodes, primitives, resources : tuple of str
        All machines, and the primitives and resources of any kind that were ever configured.
    services : tuple of str
        The top-level resources that have clients, except those that were disabled throughout.
    cloned : frozenset of str
        The resources that were allowed to run on several nodes at once at any time. `clones` says when.
    fence_devices : frozenset of str
        The primitives of the class stonith, including deleted ones.
    failed_primitives : tuple of str
        The primitives that have failed in the whole session, starting with the one that failed last.
    late_members : frozenset of str
        The primitives that were added to an existing service in the whole session, so that it has run without them.
    main_resource : str
        The resource that `service_spans` describes, or `WEBSITE`.
    placement, fail_counts, thresholds, clones, bans, outages, actions, node_states, fencing_states, fencings : tuple
        The rows, ordered by time.
    steps : tuple of TimelineStep
        All steps of the session, even if the rows cover only a recent part.
    steps_without_devices : tuple of TimelineStep
        The same for a plot that has no rows for fence devices, in which their changes do not count.
    episodes : tuple of Episode
        All episodes of the session, even if the rows cover only a recent part. Their times are in milliseconds.
    initial_placement : frozenset of tuple of str
        The (primitive, node) pairs that ran before any action at `start`.
    workers : tuple of PlacementInterval
        The periods in which only the child processes of a web server were left.
    outage_reasons : tuple of OutageInterval
        The outages of the resources and of `WEBSITE`, split wherever the reason changed.
    responses : tuple of ResponseInterval
        What the website's client saw.
    spans : mapping of str to tuple of ServiceSpan
        The periods of `WEBSITE` and of each service, starting with those that clients are most likely to use.
    configuration : SampledConfiguration
        The current configuration.
    is_partial : bool
        Whether the session began before `start`.
    earlier_downtime : mapping of str to float
        The seconds for which each resource was down before `start`.
    earlier_duplicated : mapping of str to float
        The part of `earlier_downtime` in which a resource ran on too many nodes.
    origin : float
        The start of the session in epoch seconds.
    timezone : str
        The time zone of the nodes' clocks.
    """

    start: float
    end: float
    nodes: tuple[str, ...] = ()
    primitives: tuple[str, ...] = ()
    resources: tuple[str, ...] = ()
    services: tuple[str, ...] = ()
    cloned: frozenset[str] = frozenset()
    fence_devices: frozenset[str] = frozenset()
    failed_primitives: tuple[str, ...] = ()
    late_members: frozenset[str] = frozenset()
    placement: tuple[PlacementInterval, ...] = ()
    fail_counts: tuple[FailCountChange, ...] = ()
    thresholds: tuple[ThresholdInterval, ...] = ()
    clones: tuple[CloneInterval, ...] = ()
    bans: tuple[BanInterval, ...] = ()
    outages: tuple[OutageInterval, ...] = ()
    actions: tuple[HistoryAction, ...] = ()
    steps: tuple[TimelineStep, ...] = ()
    steps_without_devices: tuple[TimelineStep, ...] = ()
    node_states: tuple[NodeStateInterval, ...] = ()
    fencing_states: tuple[NodeStateInterval, ...] = ()
    fencings: tuple[FenceEvent, ...] = ()
    episodes: tuple[Episode, ...] = field(default=(), compare=False)
    initial_placement: frozenset[tuple[str, str]] = frozenset()
    workers: tuple[PlacementInterval, ...] = ()
    outage_reasons: tuple[OutageInterval, ...] = ()
    responses: tuple[ResponseInterval, ...] = ()
    main_resource: str = WEBSITE
    spans: Mapping[str, tuple[ServiceSpan, ...]] = field(default_factory=dict)
    configuration: SampledConfiguration = field(default_factory=SampledConfiguration)
    is_partial: bool = False
    earlier_downtime: Mapping[str, float] = field(default_factory=dict)
    earlier_duplicated: Mapping[str, float] = field(default_factory=dict)
    origin: float = 0
    timezone: str = "UTC"

    @property
    def service_spans(self) -> tuple[ServiceSpan, ...]:
        """The periods of the main service."""
        return self.spans.get(self.main_resource, ())

    def resolve_end(self, end: float | None) -> float:
        """Return the end of an interval, which is the current time if it is still open."""
        return self.end if end is None else end

    def select_outages(self, resources: Collection[str]) -> list[OutageInterval]:
        """Return the outages of these resources."""
        return [outage for outage in self.outages if outage.resource in resources]

    def is_down(self, resource: str) -> bool:
        """Return whether a resource has an outage that has not ended."""
        return any(outage.end is None for outage in self.select_outages([resource]))

    def is_multiple_active(self, resource: str) -> bool:
        """Return whether a resource currently runs on too many nodes."""
        return any(row.end is None for row in self.select_multiple_active([resource]))

    def list_members(self, service: str) -> Sequence[str]:
        """Return the primitives of a resource, or of `WEBSITE`."""
        members = self.configuration.members
        if service == WEBSITE:
            return [name for each in self.configuration.website_services for name in members[each]]
        return members.get(service, (service,))

    def split_outage(self, service: str, start: float, end: float | None) -> OutagePhases:
        """Return the phases and the triggers of an outage of a resource, or of `WEBSITE`."""
        return split_outage(self.episodes, self.list_members(service), start, self.resolve_end(end))

    def select_multiple_active(self, resources: Collection[str]) -> list[OutageInterval]:
        """Return the parts of these resources' outages whose reason is `MULTIPLE_ACTIVE`."""
        return [row for row in self.outage_reasons if row.resource in resources and row.reason == MULTIPLE_ACTIVE]

    def measure_duplicated(self, resources: Collection[str], start: float, end: float | None) -> float:
        """Return the seconds of a period in which any of the resources ran on too many nodes."""
        periods = self._merge(self.select_multiple_active(resources))
        overlaps = ((max(since, start), min(until, self.resolve_end(end))) for since, until in periods)
        return sum_periods((since, until) for since, until in overlaps if since < until)

    def list_unavailable_periods(self, resources: Collection[str]) -> list[tuple[float, float]]:
        """Return the separate periods in which any of the resources was down."""
        return self._merge(self.select_outages(resources))

    def measure_downtime(self, resources: Collection[str]) -> Downtime:
        """Return the total time in which any of the resources was down, and its phases.

        Where outages overlap, each second counts once: as split brain, or else for the earliest outage.
        """
        split_brains = self._merge(self.select_multiple_active(resources))
        totals = dict.fromkeys(PHASES, 0.0)
        counted_until = self.start
        for outage in self.select_outages(resources):
            start = max(outage.start, counted_until)
            end = self.resolve_end(outage.end)
            for since, until in _subtract_periods(start, end, split_brains):
                for phase, seconds in self._measure_phases(outage, since, until).items():
                    totals[phase] += seconds
            counted_until = max(counted_until, end)
        periods = self.list_unavailable_periods(resources)
        return Downtime(
            seconds=sum_periods(periods),
            outages=len(periods),
            split_brain=sum_periods(split_brains),
            **{phase: round(seconds, 3) for phase, seconds in totals.items()},
        )

    def _measure_phases(self, outage: OutageInterval, since: float, until: float) -> dict[str, float]:
        """Return the seconds that a part of an outage spent in each phase."""
        # Phases are measured from the start of an outage, so subtract what precedes the part.
        seconds = self.split_outage(outage.resource, outage.start, until).seconds
        if since > outage.start:
            earlier = self.split_outage(outage.resource, outage.start, since).seconds
            for phase in PHASES:
                seconds[phase] -= earlier[phase]
        return seconds

    def _merge(self, outages: Iterable[OutageInterval]) -> list[tuple[float, float]]:
        """Return the periods of outages in order, joining those that touch or overlap."""
        closed = sorted((outage.start, self.resolve_end(outage.end)) for outage in outages)
        merged = closed[:1]
        for start, end in closed[1:]:
            last_start, last_end = merged[-1]
            if start <= last_end:
                merged[-1] = last_start, max(last_end, end)
            else:
                merged.append((start, end))
        return merged


def sum_periods(periods: Iterable[tuple[float, float]]) -> float:
    """Return the total seconds of (start, end) pairs, to the millisecond."""
    return round(sum((end - start for start, end in periods), 0.0), 3)


def _subtract_periods(start: float, end: float, gaps: Iterable[tuple[float, float]]) -> Iterator[tuple[float, float]]:
    """Yield the parts of a period that lie outside the sorted `gaps`."""
    # The empty gap at the end yields the part after the last real gap.
    for gap_start, gap_end in [*gaps, (end, end)]:
        part_end = min(gap_start, end)
        if start < part_end:
            yield start, part_end
        start = max(start, gap_end)
