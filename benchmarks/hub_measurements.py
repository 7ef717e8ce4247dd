"""Latency and resource usage measurements for a class of learners."""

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
    """The options of a load test. Each learner runs `clicks` kill and undo pairs, first paced and then in bursts."""

    learners: int = 20
    clicks: int = 10
    pace: float = 5.0
    whole: bool = True
    proxy: str = "configurable-http-proxy"
    keep: str = ""


@dataclass(slots=True)
class LoadMeasurements:
    """The latencies of a group of learners in seconds, and their resource usage, for each phase."""

    learners: list[SimulatedLearner]
    hub: int
    waits: dict[str, list[float]] = field(default_factory=dict)
    after: dict[str, HubUsage] = field(default_factory=dict)
    failures: list[str] = field(default_factory=list)

    @property
    def names(self) -> list[str]:
        """The names of the learners who have had no errors."""
        return [learner.name for learner in self.learners]

    async def together(self, part: str, do: Callable[[SimulatedLearner], Awaitable[None]]) -> None:
        """Run an action for all learners concurrently, and wait for all of them to finish."""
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
        """Click a button and record the latency under the name `metric`."""
        self.waits.setdefault(way, []).append(await learner.kernel.click(mark))

    def seconds(self, part: str, since: str = "") -> float:
        """Return the mean CPU time per learner up to the end of a phase, in seconds.

        If `since` is given, count only the time after the end of that phase.
        """
        found = [self.after[part].learner(name).seconds for name in self.names]
        before = [self.after[since].learner(name).seconds for name in self.names] if since else [0.0]
        return statistics.fmean(found) - statistics.fmean(before) if found else 0.0

    def cost(self, part: str, of: Callable[[HubUsage, str], ProcessUsage]) -> ProcessUsage:
        """Return the mean usage per learner after a phase, except for `peak`, which is the maximum."""
        found = [of(self.after[part], name) for name in self.names]
        total = sum(found, ProcessUsage())
        number = max(len(found), 1)
        peak = max((each.peak for each in found), default=0.0)
        return ProcessUsage(total.pss / number, total.private / number, peak, total.seconds / number)


@dataclass(frozen=True, slots=True)
class LoadReport:
    """The measurements for a single learner and for the class, and the number of CPUs used by other programs."""

    alone: LoadMeasurements
    together: LoadMeasurements
    others: float
    processors: int

    @property
    def failures(self) -> list[str]:
        """The failures of all learners."""
        return self.alone.failures + self.together.failures


def middle(learner: SimulatedLearner) -> int:
    """Return the index of the first cell after the Board is shown, when the cluster is still healthy."""
    boards = [number for number, (_, source) in enumerate(learner.cells) if "start_lesson(" in source]
    return boards[0] + 1
