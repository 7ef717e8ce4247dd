"""The fail counts of each resource on each node over time, as plain values and in words."""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Protocol

from hasim.cib import Cib
from hasim.draw.drawing.clocks import clock
from hasim.linux.world import Record
from hasim.pacemaker import World
from hasim.pacemaker.view import View
from hasim.text import say
from hasim.views.alt_text import timeline_sentence
from hasim.views.collect import build_cluster_view
from hasim.views.conditions import read_conditions
from hasim.views.scheduler_input import find_scheduler_input
from hasim.views.source import get_language


@dataclass(frozen=True, slots=True)
class Line:
    """One resource's fail count on one node: (seconds since the start, count, cause) for each change."""

    resource: str
    node: str
    changes: tuple[tuple[float, int, str], ...]

    @property
    def counts(self) -> list[int]:
        """The values it took, oldest first."""
        return [count for _, count, _ in self.changes]


@dataclass(frozen=True, slots=True)
class Timeline:
    """What the figure shows; times are in seconds since the start.

    `bans` are the moments (time, resource, node) from which a resource may not run on a node any more, `expiries` those
    from which its failures there may be forgotten (failure-timeout).
    """

    lines: tuple[Line, ...]
    thresholds: tuple[int, ...] = ()
    now: float = 0.0
    bans: tuple[tuple[float, str, str], ...] = ()
    expiries: tuple[tuple[float, str, str], ...] = ()


class Recorded(Protocol):
    """What the fail-count timeline needs of a session."""

    @property
    def time(self) -> float:
        """Simulated seconds since the start."""

    def failcount_changes(self) -> list[tuple[float, str, str, int, str]]:
        """Each change of a fail count: (seconds, node, resource, new value, cause)."""

    def records(self) -> list[Record]:
        """All observable events."""

    @property
    def world(self) -> World:
        """The present world."""

    def view(self, node: str | None = None) -> View | None:
        """The cluster as a node sees it."""

    def cib(self, node: str | None = None) -> Cib | None:
        """The configuration and status as a node holds them."""

    def running(self) -> dict[str, list[str]]:
        """The nodes on which each primitive really runs."""


def changes_to_lines(changes: Iterable[tuple[float, str, str, int, str]]) -> tuple[Line, ...]:
    """Group a session's changes (time, node, resource, fail count, cause) by resource and node."""
    found: dict[tuple[str, str], list[tuple[float, int, str]]] = defaultdict(list)
    for time, node, resource, count, cause in changes:
        found[resource, node].append((float(time), int(count), str(cause)))
    return tuple(Line(resource, node, tuple(rows)) for (resource, node), rows in found.items())


def read_timeline(session: Recorded) -> Timeline:
    """A session's fail counts so far."""
    lines = changes_to_lines(session.timeline().fail_counts)
    cib = session.cib()
    names = {line.resource for line in lines}
    limits = (
        {each.threshold for each in build_cluster_view(cib).resources if not names or each.id in names}
        if cib
        else set()
    )
    bans = [(each.time / 1000, each.details["resource"], each.node) for each in session.records() if each.kind == "ban"]
    decided = find_scheduler_input(session)
    found = read_conditions(decided).expiries if decided is not None else {}
    expiries = sorted((float(at - session.world.start), *place) for place, at in found.items())
    limited = tuple(sorted(limit for limit in limits if limit))
    return Timeline(lines, limited, float(session.time), tuple(bans), tuple(expiries))


def failcount_sentence(source: Recorded | Timeline, lang: str | None = None) -> str:
    """The fail counts in words."""
    timeline = source if isinstance(source, Timeline) else read_timeline(source)
    rows = [(line.resource, line.node, line.counts) for line in timeline.lines]
    language = lang or get_language(source)
    told = [timeline_sentence(rows, timeline.thresholds if rows else (), language)]
    told += [
        say("timeline.sentence.ban", language, resource=resource, node=node, time=clock(time))
        for time, resource, node in timeline.bans
    ]
    told += [expiry_text(expiry, timeline.now, language) for expiry in timeline.expiries]
    return ("" if language == "ja" else " ").join(told)


def expiry_text(expiry: tuple[float, str, str], now: float, lang: str) -> str:
    """When failures may be forgotten, and how long that is from now."""
    at, resource, node = expiry
    left = at - now
    key = "timeline.expiry" if left > 0 else "timeline.expiry.due"
    return say(key, lang, resource=resource, node=node, time=clock(at), left=f"{left:.0f}")
