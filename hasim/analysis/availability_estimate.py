"""The mean availability of several runs, and how certain it is."""

from __future__ import annotations

from collections.abc import Sequence
from math import floor, isnan, log10, nan, sqrt
from statistics import fmean, stdev
from typing import Final, NamedTuple

from hasim.analysis.random_failures import FailureModel

_T_QUANTILES: Final = {
    1: 12.706,
    2: 4.303,
    3: 3.182,
    4: 2.776,
    5: 2.571,
    6: 2.447,
    7: 2.365,
    8: 2.306,
    9: 2.262,
    11: 2.201,
    14: 2.145,
    19: 2.093,
    29: 2.045,
    49: 2.010,
    99: 1.984,
}
"""The 97.5% quantile of Student's t distribution by degrees of freedom. Between rows, the wider interval is used."""
_UNSEEN_OUTAGES: Final = 3
"""An event that never occurred in a sample is expected at most this often in it, with 95% confidence."""
_MIN_OUTAGE_SECONDS: Final = 60


class AvailabilityEstimate(NamedTuple):
    """A mean availability with its 95% confidence interval. Whatever the sample is too small for is NaN."""

    mean: float
    low: float = nan
    high: float = nan

    @property
    def nines(self) -> int | None:
        """The number of nines that the sample supports, which are those of the lower end.

        >>> AvailabilityEstimate(0.99995, 0.9992, 1).nines
        3
        """
        return None if isnan(self.low) else floor(-log10(1 - self.low) + 1e-9)


def estimate_availability(downtimes: Sequence[float], model: FailureModel) -> AvailabilityEstimate:
    """Estimate the availability from the seconds of downtime in each run."""
    if not downtimes:
        return AvailabilityEstimate(nan)
    count, mean = len(downtimes), fmean(downtimes)
    if count == 1:
        return AvailabilityEstimate(max(0.0, 1 - mean / model.duration))
    quantile = _T_QUANTILES[max(freedom for freedom in _T_QUANTILES if freedom < count)]
    margin = quantile * stdev(downtimes) / sqrt(count)
    # Rare long outages dominate the downtime, and a sample without any has a misleadingly small variance.
    unseen = _UNSEEN_OUTAGES * _estimate_long_outage(model) / count
    seconds = mean, mean + max(margin, unseen), mean - margin
    return AvailabilityEstimate(*(min(max(1 - each / model.duration, 0.0), 1.0) for each in seconds))


def _estimate_long_outage(model: FailureModel) -> float:
    """Return the seconds of an outage that lasts until a repair, or until the administrator steps in."""
    waiting = (model.response_time or model.duration) if model.resource_mttf else 0
    return min(max(model.node_mttr or 0, waiting, _MIN_OUTAGE_SECONDS), model.duration)
