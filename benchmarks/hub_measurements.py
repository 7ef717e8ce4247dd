"""The measurements of a class: how long each learner waited for what, and what each learner cost."""

from __future__ import annotations

import asyncio
import statistics
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field

import httpx
from tornado.websocket import WebSocketError

from benchmarks import hub_resource_usage
from benchmarks.hub_learner import LearnerError, SimulatedLearner
from benchmarks.hub_resource_usage import HubUsage, ProcessUsage

WRONG = (LearnerError, httpx.HTTPError, OSError, TimeoutError, WebSocketError, LookupError, ValueError)
"""Exceptions that count as a failure of one learner; the other learners continue."""


@dataclass(frozen=True, slots=True)
class LoadOptions:
    """The size of the class and what it does: `clicks` kills, each with its undo, with pauses and again without."""

    learners: int = 20
    clicks: int = 10
    pace: float = 5.0
    whole: bool = True
    proxy: str = "configurable-http-proxy"
    keep: str = ""


@dataclass(slots=True)
class LoadMeasurements:
    """The measurements of some learners: the seconds that each waited, by part, and the costs after each part."""

    learners: list[SimulatedLearner]
    hub: int
    waits: dict[str, list[float]] = field(default_factory=dict)
    after: dict[str, HubUsage] = field(default_factory=dict)
    failures: list[str] = field(default_factory=list)

    @property
    def names(self) -> list[str]:
        """The names of the learners for whom nothing has failed."""
        return [learner.name for learner in self.learners]

    async def together(self, part: str, do: Callable[[SimulatedLearner], Awaitable[None]]) -> None:
        """Let all learners do something at once, and return when the last one has finished."""
        self.waits.setdefault(part, [])
        await asyncio.gather(*(self._one(part, learner, do) for learner in list(self.learners)))
        self.after[part] = hub_resource_usage.costs(self.hub)

    async def _one(
        self, part: str, learner: SimulatedLearner, do: Callable[[SimulatedLearner], Awaitable[None]]
    ) -> None:
        began = time.perf_counter()
        try:
            await do(learner)
            self.waits[part].append(time.perf_counter() - began)
        except WRONG as error:
            self.failures.append(f"{learner.name}: {part}: {type(error).__name__}: {error}")
            self.learners.remove(learner)

    async def click(self, learner: SimulatedLearner, way: str, mark: str) -> None:
        """Make a click and record its time under the name ``way``."""
        self.waits.setdefault(way, []).append(await learner.kernel.click(mark))

    def seconds(self, part: str, since: str = "") -> float:
        """A learner's average processor time in seconds, up to the end of a part.

        With `since`, only the time from the end of that part on counts.
        """
        found = [self.after[part].learner(name).seconds for name in self.names]
        before = [self.after[since].learner(name).seconds for name in self.names] if since else [0.0]
        return statistics.fmean(found) - statistics.fmean(before) if found else 0.0

    def cost(self, part: str, of: Callable[[HubUsage, str], ProcessUsage]) -> ProcessUsage:
        """The average cost of a learner after a part; `peak` is the largest of all learners."""
        found = [of(self.after[part], name) for name in self.names]
        total = sum(found, ProcessUsage())
        number = max(len(found), 1)
        peak = max((each.peak for each in found), default=0.0)
        return ProcessUsage(total.pss / number, total.private / number, peak, total.seconds / number)


@dataclass(frozen=True, slots=True)
class LoadReport:
    """The measurements of one learner alone and of the class, and how many processors other programs used meanwhile."""

    alone: LoadMeasurements
    together: LoadMeasurements
    others: float
    processors: int

    @property
    def failures(self) -> list[str]:
        """The failures of all learners."""
        return self.alone.failures + self.together.failures


def middle(learner: SimulatedLearner) -> int:
    """The index of the first cell after the one that shows the Board: nothing has been broken yet."""
    boards = [number for number, (_, source) in enumerate(learner.cells) if "start_lesson(" in source]
    return boards[0] + 1
