"""How available is it? The years that were played, as figures with intervals."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from math import exp, log, sqrt
from typing import TYPE_CHECKING, Final

from hasim.analysis.availability.failure_rates import HOUR, YEAR, Rates
from hasim.analysis.availability.monte_carlo import Life, Year
from hasim.analysis.availability.state_graph import States
from hasim.analysis.outage_search import Check
from hasim.session import Session
from hasim.session.dataframes import build_frame

if TYPE_CHECKING:
    import pandas as pd

SURE: Final = 1.96
"""Standard errors on either side of a mean that hold the truth in 95 of 100 cases."""
FEWEST: Final = 2


@dataclass(frozen=True, slots=True)
class Interval:
    """A mean with the bounds that hold the true value in 95 of 100 cases."""

    mean: float
    low: float
    high: float


def interval(values: Sequence[float], rare: float = 0) -> Interval:
    """The interval of the mean of independent values that are never negative.

    A few long outages make up most of such a mean, so its logarithm is nearer to a bell curve than the mean itself.
    Where nothing has happened, it may still be what happens up to three times in so many years; `rare` is its size.
    """
    count = len(values)
    mean = sum(values) / count
    if not mean:
        return Interval(0, 0, -log(0.05) * rare / count)
    if count < FEWEST:
        return Interval(mean, 0, float("inf"))
    error = sqrt(sum((one - mean) ** 2 for one in values) / (count - 1) / count) / mean
    # Student's t for few values, to the first order in 1 / count
    wide = SURE * (1 + (SURE**2 + 1) / (4 * (count - 1)))
    return Interval(mean, mean * exp(-wide * error), mean * exp(wide * error))


@dataclass(frozen=True, slots=True)
class Service:
    """What a year is like for the users of a service.

    Hours in which they are not served, how often that begins, and how often two machines write its data. `causes` has
    the hours a year by what they come from.
    """

    name: str
    down: Interval
    outages: float
    torn: float
    causes: Mapping[str, float]

    @property
    def available(self) -> float:
        """The part of the time in which it is served."""
        return 1 - self.down.mean * HOUR / YEAR


@dataclass(frozen=True, slots=True)
class Estimate:
    """What `years` simulated years say of each service."""

    years: int
    services: tuple[Service, ...]
    rates: Rates
    interrupted: bool = False

    def table(self) -> pd.DataFrame:
        """A row for each service, in hours a year."""
        measures = ["available", "hours_down", "low", "high", "outages", "data_torn"]
        rows = (
            (one.name, one.available, one.down.mean, one.down.low, one.down.high, one.outages, one.torn)
            for one in self.services
        )
        return build_frame(rows, {"service": str, **dict.fromkeys(measures, float)})

    def causes(self) -> pd.DataFrame:
        """A row for each service and cause: hours a year, and the share of all its hours."""
        rows = [
            (one.name, cause, hours, hours / one.down.mean)
            for one in self.services
            for cause, hours in sorted(one.causes.items(), key=lambda each: -each[1])
        ]
        return build_frame(rows, {"service": str, "cause": str, "hours_down": float, "share": float})


def availability(
    session: Session,
    years: int = 1000,
    rates: Rates | None = None,
    seed: int = 1,
    more: Callable[[], bool] = lambda: True,
    progress: Callable[[int, int], None] = lambda done, of: None,
) -> Estimate:
    """Let a cluster live for so many years, and say how long its services are down.

    The cluster begins as it is in `session`, once it has come to rest. It ends earlier when `more` says so, or with a
    KeyboardInterrupt; the years until then count. `progress` is called with (years played, all of them).

    >>> found = availability(Session("tutorial"), years=20)
    >>> [(one.name, one.available > 0.99) for one in found.services]
    [('web', True)]
    """
    check = Check(session.fork("availability"))
    rates = rates or Rates()
    states = States(check.start, check.services)
    played: list[Year] = []
    interrupted = False
    try:
        for year in Life(states, rates, seed).years():
            played.append(year)
            progress(len(played), years)
            if len(played) >= years or not more():
                break
    except KeyboardInterrupt:
        interrupted = True
    names = [one.name for one in states.services]
    found = (_service(name, index, played, rates) for index, name in enumerate(names)) if played else ()
    return Estimate(len(played), tuple(found), rates, interrupted)


def _service(name: str, index: int, years: Sequence[Year], rates: Rates) -> Service:
    names = dict.fromkeys(cause for year in years for cause in year.down[index])
    causes = {cause: sum(year.down[index].get(cause, 0) for year in years) for cause in names}
    down = [sum(year.down[index].values()) / HOUR for year in years]
    outages = sum(year.outages[index] for year in years) / len(years)
    torn = sum(year.torn[index] for year in years) / len(years)
    shares = {cause: seconds / HOUR / len(years) for cause, seconds in causes.items()}
    return Service(name, interval(down, rates.call.lasts / HOUR), outages, torn, shares)
