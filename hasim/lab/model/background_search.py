"""The search for what takes a cluster down, in small steps: between two of them the kernel does everything else."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from typing import Final

from hasim.analysis import Check, Finding
from hasim.analysis.diagnosis import Cause
from hasim.analysis.ranking import worst
from hasim.analysis.trace_search import Way
from hasim.lab.model.playback import Player
from hasim.session import Session

WORK: Final = 0.04
"""Seconds after which the search lets others go first. A single event may take a little longer."""
PAUSE: Final = 0.01
"""Seconds in which clicks are answered and cells begin to run."""
ENOUGH: Final = 30.0
"""Seconds of work after which it rests until somebody wants more."""
MOST_TOLD: Final = 6
"""Findings that are shown."""


@dataclass(frozen=True, slots=True)
class Told:
    """A finding with its cause, and what would have prevented it: None until that was tried, "" for nothing."""

    finding: Finding
    why: str = ""
    prevention: str | None = None


class Hunt:
    """Searches a copy of a session, so that the session itself may go on. `changed` is called after each step.

    `ended` is whether there is nothing left to try, `error` what has ended it too early.
    """

    def __init__(self, session: Session, lang: str, changed: Callable[[], None]) -> None:
        self.begun = session.world
        """The world that the search began with."""
        self.session = session.fork("")
        """The copy; the findings happen to it."""
        self.check: Check | None = None
        self.ended = False
        self.error: Exception | None = None
        self._lang, self._changed = lang, changed
        self._told: dict[object, Told] = {}
        self._steps = self._work()
        self._left = 0.0
        self._player = Player(changed)
        self._player.pace = PAUSE

    @property
    def busy(self) -> bool:
        """Whether it searches now."""
        return bool(self._player.playing)

    def go_on(self) -> None:
        """Search for :data:`ENOUGH` seconds of work, from where it was stopped."""
        self._left = ENOUGH
        self._player.play("search", self._tick)

    def stop(self) -> None:
        """Rest; what was found stays."""
        self._player.stop()

    def _tick(self) -> bool:
        begun = time.monotonic()
        while not self.ended and time.monotonic() - begun < WORK:
            self.step()
        self._left -= time.monotonic() - begun
        self._changed()
        return not self.ended and self._left > 0

    def step(self) -> None:
        """Try one more thing."""
        try:
            next(self._steps)
        except StopIteration:
            self.ended = True
        except Exception as error:  # it stands where the findings do
            self.ended, self.error = True, error

    # -- what is found ----------------------------------------------------------------------------------------------

    @property
    def found(self) -> list[Told]:
        """The worst findings until now, the most frightening first."""
        findings = worst(self.check.findings())[:MOST_TOLD] if self.check is not None else []
        return [replace(self._told.get(each.way.events, Told(each)), finding=each) for each in findings]

    def _work(self) -> Iterator[None]:
        check = self.check = Check(self.session)
        yield
        if not check.services:
            return
        series = False
        for each in check.run(lambda: True):
            first, series = not series, bool(check.search.tried)
            if isinstance(each, Way) or (series and first) or (each.lost and not series):
                yield from self._explain(check, series)
            yield
        yield from self._explain(check, True)

    def _explain(self, check: Check, thoroughly: bool) -> Iterator[None]:
        """Find the causes of what is shown; what would have helped takes longer, so all single faults come first."""
        for told in self.found:
            way = told.finding.way
            if told.why and (told.prevention is not None or not thoroughly):
                continue
            cause = Cause(way, check.worlds(told.finding), check.services, self._lang)
            if not told.why:
                told = self._told[way.events] = replace(told, why=cause.why)
                yield
            if told.prevention is None and thoroughly:
                words = ""
                for each in cause.tried():
                    words = each
                    yield
                self._told[way.events] = replace(told, prevention=words)
