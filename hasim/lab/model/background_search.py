"""Run an outage search in short time slices, so that the kernel stays responsive."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Final, cast

from hasim.analysis import OutageSearch
from hasim.analysis.diagnosis import TraceDiagnoser
from hasim.analysis.outage_report import ExplainedFinding
from hasim.analysis.outage_search import rank_findings
from hasim.analysis.trace_search import FaultTrace
from hasim.lab.model.errors import report_error
from hasim.lab.model.timer_loop import TimerLoop
from hasim.session import Session

TIME_SLICE_SECONDS: Final = 0.04
"""Seconds of work before the search yields to the event loop. One event may take longer."""
PAUSE_SECONDS: Final = 0.01
"""Seconds between time slices."""
TIME_BUDGET_SECONDS: Final = 30.0
"""Seconds of work after which the search pauses until it is resumed."""
MAX_FINDINGS: Final = 6
"""The maximum number of findings to show."""


class BackgroundSearch:
    """An outage search that runs on a fork of a session and calls `changed` after each time slice.

    `error` describes the exception that ended the search, if any.
    """

    def __init__(self, session: Session, lang: str, changed: Callable[[], None]) -> None:
        self.initial_world = session.world
        self.session = session.fork("")
        self.analysis: OutageSearch | None = None
        self.is_finished = False
        self.error = ""
        self._lang, self._changed = lang, changed
        self._explained: dict[object, ExplainedFinding] = {}
        self._mitigated: set[object] = set()
        self._steps = self._iter_steps()
        self._remaining_seconds = 0.0
        self._player = TimerLoop(PAUSE_SECONDS)
        self._player.observe(lambda _: changed(), "playing")

    @property
    def is_running(self) -> bool:
        """Whether the search is running."""
        return self._player.playing

    def resume(self) -> None:
        """Continue the search for up to `TIME_BUDGET_SECONDS` seconds of work."""
        self._remaining_seconds = TIME_BUDGET_SECONDS
        self._player.play(self._tick)

    def stop(self) -> None:
        """Pause the search and keep its findings."""
        self._player.stop()

    def _tick(self) -> bool:
        start = time.monotonic()
        while not self.is_finished and time.monotonic() - start < TIME_SLICE_SECONDS:
            self.step()
        self._remaining_seconds -= time.monotonic() - start
        self._changed()
        return not self.is_finished and self._remaining_seconds > 0

    def step(self) -> None:
        """Perform one unit of work."""
        try:
            next(self._steps)
        except StopIteration:
            self.is_finished = True
        except Exception as error:  # The error is shown in place of the findings.
            self.is_finished, self.error = True, report_error(error)

    @property
    def findings(self) -> list[ExplainedFinding]:
        """The most severe findings so far, worst first."""
        findings = rank_findings(self.analysis.list_findings())[:MAX_FINDINGS] if self.analysis is not None else []
        return [
            replace(self._explained.get(finding.trace.events, ExplainedFinding(finding)), finding=finding)
            for finding in findings
        ]

    def _iter_steps(self) -> Iterator[None]:
        analysis = self.analysis = OutageSearch(self.session)
        self.session = cast(Session, analysis.session)  # A fork has the type of its original.
        yield
        if not analysis.services:
            return
        series = False
        for result in analysis.run(lambda: True):
            first, series = not series, bool(analysis.trace_search.injection_count)
            if isinstance(result, FaultTrace) or (series and first) or (result.outages and not series):
                yield from self._explain(analysis, series)
            yield
        yield from self._explain(analysis, True)

    def _explain(self, analysis: OutageSearch, thoroughly: bool) -> Iterator[None]:
        """Find the cause of each finding. With `thoroughly`, also run the slower search for a preventive change."""
        for explained in self.findings:
            trace = explained.finding.trace
            if explained.cause and (trace.events in self._mitigated or not thoroughly):
                continue
            cause = TraceDiagnoser(trace, analysis.list_worlds(explained.finding), analysis.services, self._lang)
            if not explained.cause:
                explained = self._explained[trace.events] = replace(explained, cause=cause.cause)
                yield
            if trace.events not in self._mitigated and thoroughly:
                prevention = ""
                for attempt in cause.try_mitigations():
                    prevention = attempt
                    yield
                self._explained[trace.events] = replace(explained, prevention=prevention)
                self._mitigated.add(trace.events)
