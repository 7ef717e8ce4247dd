"""The search for what takes a cluster down, in small steps: between two of them the kernel does everything else."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Final

from hasim.analysis import OutageSearch
from hasim.analysis.diagnosis import TraceDiagnoser
from hasim.analysis.outage_report import ExplainedFinding
from hasim.analysis.outage_search import rank_findings
from hasim.analysis.trace_search import FaultTrace
from hasim.lab.model.errors import report_error
from hasim.lab.model.playback import PlaybackLoop
from hasim.session import Session

TIME_SLICE: Final = 0.04
"""Seconds after which the search lets others go first. A single event may take a little longer."""
PAUSE: Final = 0.01
"""Seconds in which clicks are answered and cells begin to run."""
TIME_BUDGET: Final = 30.0
"""Seconds of work after which it rests until somebody wants more."""
MAX_FINDINGS: Final = 6
"""Findings that are shown."""


class BackgroundSearch:
    """Searches a copy of a session, so that the session itself may go on. `changed` is called after each step.

    `ended` is whether there is nothing left to try, `error` what has ended it too early.
    """

    def __init__(self, session: Session, lang: str, changed: Callable[[], None]) -> None:
        self.initial_world = session.world
        """The world that the search began with."""
        self.session = session.fork("")
        """The copy; the findings happen to it."""
        self.analysis: OutageSearch | None = None
        self.is_finished = False
        self.error = ""
        self._lang, self._changed = lang, changed
        self._explained: dict[object, ExplainedFinding] = {}
        self._mitigated: set[object] = set()
        self._steps = self._iter_steps()
        self._remaining_seconds = 0.0
        self._player = PlaybackLoop(PAUSE)
        self._player.observe(lambda _: changed(), "playing")

    @property
    def is_running(self) -> bool:
        """Whether it searches now."""
        return bool(self._player.playing)

    def resume(self) -> None:
        """Search for :data:`TIME_BUDGET` seconds of work, from where it was stopped."""
        self._remaining_seconds = TIME_BUDGET
        self._player.play("search", self._tick)

    def stop(self) -> None:
        """Rest; what was found stays."""
        self._player.stop()

    def _tick(self) -> bool:
        begun = time.monotonic()
        while not self.is_finished and time.monotonic() - begun < TIME_SLICE:
            self.step()
        self._remaining_seconds -= time.monotonic() - begun
        self._changed()
        return not self.is_finished and self._remaining_seconds > 0

    def step(self) -> None:
        """Try one more thing."""
        try:
            next(self._steps)
        except StopIteration:
            self.is_finished = True
        except Exception as error:  # it stands where the findings do
            self.is_finished, self.error = True, report_error(error)

    # -- what is found ----------------------------------------------------------------------------------------------

    @property
    def findings(self) -> list[ExplainedFinding]:
        """The worst findings until now, the most frightening first."""
        findings = rank_findings(self.analysis.list_findings())[:MAX_FINDINGS] if self.analysis is not None else []
        return [
            replace(self._explained.get(each.trace.events, ExplainedFinding(each)), finding=each) for each in findings
        ]

    def _iter_steps(self) -> Iterator[None]:
        check = self.analysis = OutageSearch(self.session)
        self.session = check.session
        yield
        if not check.services:
            return
        series = False
        for each in check.run(lambda: True):
            first, series = not series, bool(check.trace_search.injection_count)
            if isinstance(each, FaultTrace) or (series and first) or (each.outages and not series):
                yield from self._explain(check, series)
            yield
        yield from self._explain(check, True)

    def _explain(self, check: OutageSearch, thoroughly: bool) -> Iterator[None]:
        """Find the causes of what is shown; what would have helped takes longer, so all single faults come first."""
        for told in self.findings:
            way = told.finding.trace
            if told.cause and (way.events in self._mitigated or not thoroughly):
                continue
            cause = TraceDiagnoser(way, check.list_worlds(told.finding), check.services, self._lang)
            if not told.cause:
                told = self._explained[way.events] = replace(told, cause=cause.cause)
                yield
            if way.events not in self._mitigated and thoroughly:
                words = ""
                for each in cause.try_mitigations():
                    words = each
                    yield
                self._explained[way.events] = replace(told, prevention=words)
                self._mitigated.add(way.events)
