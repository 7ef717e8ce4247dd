"""Latency and resource usage measurements for a class of learners."""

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

LEARNER_ERRORS = (LearnerError, httpx.HTTPError, OSError, TimeoutError, WebSocketError, LookupError, ValueError)
"""Exceptions that are recorded as one learner's failure without stopping the other learners."""


@dataclass(frozen=True, slots=True)
class LoadOptions:
    """The options of a load test.

    Each learner clicks Kill and Undo `clicks` times, first with pauses and then in bursts.
    """

    learners: int = 20
    clicks: int = 10
    pace: float = 5.0
    full_lesson: bool = True
    proxy: str = "configurable-http-proxy"
    keep: str = ""


@dataclass(slots=True)
class LoadMeasurements:
    """The latencies (in seconds) and resource usage of a group of learners, recorded per phase."""

    learners: list[SimulatedLearner]
    hub: int
    latencies: dict[str, list[float]] = field(default_factory=dict)
    usage_after: dict[str, HubUsage] = field(default_factory=dict)
    failures: list[str] = field(default_factory=list)

    @property
    def names(self) -> list[str]:
        """The names of the learners who have had no errors."""
        return [learner.name for learner in self.learners]

    async def run_concurrently(self, phase: str, action: Callable[[SimulatedLearner], Awaitable[None]]) -> None:
        """Run an action for all learners concurrently, and wait for all of them to finish."""
        self.latencies.setdefault(phase, [])
        await asyncio.gather(*(self._run_one(phase, learner, action) for learner in list(self.learners)))
        self.usage_after[phase] = hub_resource_usage.get_hub_usage(self.hub)

    async def _run_one(
        self, phase: str, learner: SimulatedLearner, action: Callable[[SimulatedLearner], Awaitable[None]]
    ) -> None:
        start = time.perf_counter()
        try:
            await action(learner)
            self.latencies[phase].append(time.perf_counter() - start)
        except LEARNER_ERRORS as error:
            self.failures.append(f"{learner.name}: {phase}: {type(error).__name__}: {error}")
            self.learners.remove(learner)

    async def click(self, learner: SimulatedLearner, metric: str, css_class: str) -> None:
        """Click a button and record the latency under the name `metric`."""
        self.latencies.setdefault(metric, []).append(await learner.kernel.click(css_class))

    def mean_cpu_seconds(self, phase: str, since: str = "") -> float:
        """Return the mean CPU time per learner up to the end of a phase, in seconds.

        If `since` is given, count only the time after the end of that phase.
        """
        after = [self.usage_after[phase].learner(name).seconds for name in self.names]
        before = [self.usage_after[since].learner(name).seconds for name in self.names] if since else [0.0]
        return statistics.fmean(after) - statistics.fmean(before) if after else 0.0

    def mean_usage(self, phase: str, select: Callable[[HubUsage, str], ProcessUsage]) -> ProcessUsage:
        """Return the mean resource usage per learner after a phase. The `peak` field holds the maximum instead."""
        usages = [select(self.usage_after[phase], name) for name in self.names]
        total = sum(usages, ProcessUsage())
        number = max(len(usages), 1)
        peak = max((each.peak for each in usages), default=0.0)
        return ProcessUsage(total.pss / number, total.private / number, peak, total.seconds / number)


@dataclass(frozen=True, slots=True)
class LoadReport:
    """The results of a load test, for a single learner and for the whole class.

    `other_cpus` is the number of CPUs that other programs used during the test.
    """

    single: LoadMeasurements
    whole_class: LoadMeasurements
    other_cpus: float
    cpu_count: int

    @property
    def failures(self) -> list[str]:
        """The failures of all learners."""
        return self.single.failures + self.whole_class.failures


def find_first_part_end(learner: SimulatedLearner) -> int:
    """Return the index of the cell that follows the Board's creation. The cluster is still healthy at that point."""
    boards = [number for number, (_, source) in enumerate(learner.cells) if "start_lesson(" in source]
    return boards[0] + 1
