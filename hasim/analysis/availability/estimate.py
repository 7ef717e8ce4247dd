"""How available is it? The years that were played, as figures with intervals."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from math import exp, log, sqrt
from typing import TYPE_CHECKING, Final

from hasim.analysis.availability.failure_rates import HOUR, YEAR, FailureRates
from hasim.analysis.availability.monte_carlo import MonteCarloRun, YearTotals
from hasim.analysis.availability.state_graph import SteadyStateGraph
from hasim.analysis.outage_search import OutageSearch
from hasim.session import Session
from hasim.session.dataframes import build_frame

if TYPE_CHECKING:
    import pandas as pd

Z_95: Final = 1.96
"""Standard errors on either side of a mean that hold the truth in 95 of 100 cases."""
MIN_SAMPLES: Final = 2


@dataclass(frozen=True, slots=True)
class ConfidenceInterval:
    """A mean with the bounds that hold the true value in 95 of 100 cases."""

    mean: float
    low: float
    high: float


def estimate_interval(values: Sequence[float], rare: float = 0) -> ConfidenceInterval:
    """The interval of the mean of independent values that are never negative.

    A few long outages make up most of such a mean, so its logarithm is nearer to a bell curve than the mean itself.
    Where nothing has happened, it may still be what happens up to three times in so many years; `rare` is its size.
    """
    count = len(values)
    mean = sum(values) / count
    if not mean:
        return ConfidenceInterval(0, 0, -log(0.05) * rare / count)
    if count < MIN_SAMPLES:
        return ConfidenceInterval(mean, 0, float("inf"))
    error = sqrt(sum((one - mean) ** 2 for one in values) / (count - 1) / count) / mean
    # Student's t for few values, to the first order in 1 / count
    wide = Z_95 * (1 + (Z_95**2 + 1) / (4 * (count - 1)))
    return ConfidenceInterval(mean, mean * exp(-wide * error), mean * exp(wide * error))


@dataclass(frozen=True, slots=True)
class ServiceAvailability:
    """What a year is like for the users of a service.

    Hours in which they are not served, how often that begins, and how often two machines write its data. `causes` has
    the hours a year by what they come from.
    """

    name: str
    hours_down: ConfidenceInterval
    outages: float
    concurrent_writes: float
    causes: Mapping[str, float]

    @property
    def availability(self) -> float:
        """The part of the time in which it is served."""
        return 1 - self.hours_down.mean * HOUR / YEAR


@dataclass(frozen=True, slots=True)
class AvailabilityEstimate:
    """What `years` simulated years say of each service."""

    years: int
    services: tuple[ServiceAvailability, ...]
    rates: FailureRates
    interrupted: bool = False

    def to_frame(self) -> pd.DataFrame:
        """A row for each service, in hours a year."""
        measures = ["available", "hours_down", "low", "high", "outages", "data_torn"]
        rows = (
            (
                one.name,
                one.availability,
                one.hours_down.mean,
                one.hours_down.low,
                one.hours_down.high,
                one.outages,
                one.concurrent_writes,
            )
            for one in self.services
        )
        return build_frame(rows, {"service": str, **dict.fromkeys(measures, float)})

    def causes_to_frame(self) -> pd.DataFrame:
        """A row for each service and cause: hours a year, and the share of all its hours."""
        rows = [
            (one.name, cause, hours, hours / one.hours_down.mean)
            for one in self.services
            for cause, hours in sorted(one.causes.items(), key=lambda each: -each[1])
        ]
        return build_frame(rows, {"service": str, "cause": str, "hours_down": float, "share": float})


def estimate_availability(
    session: Session,
    years: int = 1000,
    rates: FailureRates | None = None,
    seed: int = 1,
    more: Callable[[], bool] = lambda: True,
    progress: Callable[[int, int], None] = lambda done, of: None,
) -> AvailabilityEstimate:
    """Let a cluster live for so many years, and say how long its services are down.

    The cluster begins as it is in `session`, once it has come to rest. It ends earlier when `more` says so, or with a
    KeyboardInterrupt; the years until then count. `progress` is called with (years played, all of them).

    >>> found = availability(Session("tutorial"), years=20)
    >>> [(one.name, one.available > 0.99) for one in found.services]
    [('web', True)]
    """
    check = OutageSearch(session)
    rates = rates or FailureRates()
    states = SteadyStateGraph(check.initial_world, check.services)
    played: list[YearTotals] = []
    interrupted = False
    try:
        for year in MonteCarloRun(states, rates, seed).iter_years():
            played.append(year)
            progress(len(played), years)
            if len(played) >= years or not more():
                break
    except KeyboardInterrupt:
        interrupted = True
    names = [one.name for one in states.services]
    found = (_summarize_service(name, index, played, rates) for index, name in enumerate(names)) if played else ()
    return AvailabilityEstimate(len(played), tuple(found), rates, interrupted)


def _summarize_service(name: str, index: int, years: Sequence[YearTotals], rates: FailureRates) -> ServiceAvailability:
    names = dict.fromkeys(cause for year in years for cause in year.downtime[index])
    causes = {cause: sum(year.downtime[index].get(cause, 0) for year in years) for cause in names}
    down = [sum(year.downtime[index].values()) / HOUR for year in years]
    outages = sum(year.outages[index] for year in years) / len(years)
    torn = sum(year.concurrent_writes[index] for year in years) / len(years)
    shares = {cause: seconds / HOUR / len(years) for cause, seconds in causes.items()}
    return ServiceAvailability(name, estimate_interval(down, rates.call.mttr / HOUR), outages, torn, shares)
