"""Summarize simulated years as availability figures with confidence intervals, and compare variants."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from math import exp, log, sqrt
from typing import TYPE_CHECKING, Final

from hasim.analysis.availability.failure_rates import HOUR, YEAR, FailureRates
from hasim.analysis.availability.monte_carlo import MonteCarloRun, SteadyStateGraph, YearTotals
from hasim.analysis.outage_search import OutageSearch
from hasim.cib import Cib, Element
from hasim.cib.duration import parse_duration
from hasim.cib.edits.nvpairs import find_pairs, set_pair
from hasim.importers import ImportedConfig, parse_config
from hasim.session import Session
from hasim.session.dataframes import build_frame

if TYPE_CHECKING:
    import pandas as pd

Z_95: Final = 1.96
"""The two-sided 95 % quantile of the normal distribution."""
MIN_SAMPLES: Final = 2


@dataclass(frozen=True, slots=True)
class ConfidenceInterval:
    """A mean with the bounds of its 95 % confidence interval."""

    mean: float
    low: float
    high: float


def estimate_interval(values: Sequence[float], rare: float = 0) -> ConfidenceInterval:
    """Estimate the mean of independent, non-negative samples.

    A few long outages dominate the mean, so the interval is computed on a log scale. If all samples are zero, the upper
    bound follows the rule of three for an event of size `rare`.
    """
    count = len(values)
    mean = sum(values) / count
    if not mean:
        return ConfidenceInterval(0, 0, -log(0.05) * rare / count)
    if count < MIN_SAMPLES:
        return ConfidenceInterval(mean, 0, float("inf"))
    error = sqrt(sum((value - mean) ** 2 for value in values) / (count - 1) / count) / mean
    # Student's t quantile, to first order in 1 / count.
    quantile = Z_95 * (1 + (Z_95**2 + 1) / (4 * (count - 1)))
    return ConfidenceInterval(mean, mean * exp(-quantile * error), mean * exp(quantile * error))


@dataclass(frozen=True, slots=True)
class ServiceAvailability:
    """Yearly averages for one service.

    Attributes
    ----------
    name : str
        Id of the top-level resource.
    hours_down : ConfidenceInterval
        Hours of downtime per year, as ``mean``, ``low`` and ``high`` (95 %).
    outages : float
        Interruptions per year.
    concurrent_writes : float
        Times per year that two nodes write its data.
    causes : mapping of str to float
        Hours of downtime per year by cause.
    """

    name: str
    hours_down: ConfidenceInterval
    outages: float
    concurrent_writes: float
    causes: Mapping[str, float]

    @property
    def availability(self) -> float:
        """The fraction of time that the service is up."""
        return 1 - self.hours_down.mean * HOUR / YEAR


@dataclass(frozen=True, slots=True)
class AvailabilityEstimate:
    """The result of `estimate_availability`.

    Attributes
    ----------
    years : int
        The number of years that were simulated.
    services : tuple of ServiceAvailability
        The figures for each service.
    rates : FailureRates
        The assumed rates.
    interrupted : bool
        Whether KeyboardInterrupt ended the simulation.
    """

    years: int
    services: tuple[ServiceAvailability, ...]
    rates: FailureRates
    interrupted: bool = False

    def to_frame(self) -> pd.DataFrame:
        """Return one row per service.

        Returns
        -------
        pandas.DataFrame
            ``service``; ``available`` (fraction of time); ``hours_down`` per year with its 95 % bounds ``low`` and
            ``high``; ``outages`` and ``data_torn`` (concurrent writes) per year.
        """
        measures = ["available", "hours_down", "low", "high", "outages", "data_torn"]
        rows = (
            (
                service.name,
                service.availability,
                service.hours_down.mean,
                service.hours_down.low,
                service.hours_down.high,
                service.outages,
                service.concurrent_writes,
            )
            for service in self.services
        )
        return build_frame(rows, {"service": str, **dict.fromkeys(measures, float)})

    def causes_to_frame(self) -> pd.DataFrame:
        """Return one row per service and cause of downtime.

        Returns
        -------
        pandas.DataFrame
            ``service``; ``cause`` ("machine", "link", "host", "program" or "repair"); ``hours_down`` per year;
            ``share`` of the service's downtime.
        """
        rows = [
            (service.name, cause, hours, hours / service.hours_down.mean)
            for service in self.services
            for cause, hours in sorted(service.causes.items(), key=lambda item: -item[1])
        ]
        return build_frame(rows, {"service": str, "cause": str, "hours_down": float, "share": float})


def estimate_availability(
    session: Session,
    years: int = 1000,
    rates: FailureRates | None = None,
    seed: int = 1,
    should_continue: Callable[[], bool] = lambda: True,
    progress: Callable[[int, int], None] = lambda done, of: None,
) -> AvailabilityEstimate:
    """Estimate the downtime of each service by simulating random failures and repairs.

    KeyboardInterrupt stops the simulation and returns the estimate for the completed years.

    Parameters
    ----------
    session : Session
        The cluster. It is not modified.
    years : int, default 1000
        The number of years to simulate.
    rates : FailureRates, optional
        By default, ``FailureRates()``.
    seed : int, default 1
        Random seed. Each component has its own stream, so configurations can be compared on the same failures.
    should_continue : callable, optional
        Called without arguments after each year; the simulation stops when it returns False.
    progress : callable, optional
        Called after each year with the number of completed years and `years`.

    Returns
    -------
    AvailabilityEstimate
        The figures for each service that is running initially.

    Examples
    --------
    >>> estimate = estimate_availability(Session("tutorial"), years=20)
    >>> [(service.name, service.availability > 0.99) for service in estimate.services]
    [('web', True)]
    """
    search = OutageSearch(session)
    rates = rates or FailureRates()
    states = SteadyStateGraph(search.initial_world, search.services)
    totals: list[YearTotals] = []
    interrupted = False
    try:
        for year in MonteCarloRun(states, rates, seed).iter_years():
            totals.append(year)
            progress(len(totals), years)
            if len(totals) >= years or not should_continue():
                break
    except KeyboardInterrupt:
        interrupted = True
    names = [service.name for service in states.services]
    services = (_summarize_service(name, index, totals, rates) for index, name in enumerate(names)) if totals else ()
    return AvailabilityEstimate(len(totals), tuple(services), rates, interrupted)


def _summarize_service(name: str, index: int, years: Sequence[YearTotals], rates: FailureRates) -> ServiceAvailability:
    names = dict.fromkeys(cause for year in years for cause in year.downtime[index])
    causes = {cause: sum(year.downtime[index].get(cause, 0) for year in years) for cause in names}
    down = [sum(year.downtime[index].values()) / HOUR for year in years]
    outages = sum(year.outages[index] for year in years) / len(years)
    concurrent_writes = sum(year.concurrent_writes[index] for year in years) / len(years)
    shares = {cause: seconds / HOUR / len(years) for cause, seconds in causes.items()}
    return ServiceAvailability(
        name, estimate_interval(down, rates.call.mttr / HOUR), outages, concurrent_writes, shares
    )


DEFAULTS_SET_ID: Final = "rsc-options"


def apply_setting(cib: Cib, setting: str, value: str) -> Cib:
    """Change a setting throughout a CIB and drop its status. Raise ValueError for an invalid setting or value."""
    if setting not in SETTINGS:
        raise ValueError(f"unknown setting {setting!r}; known are {', '.join(SETTINGS)}")
    return SETTINGS[setting](cib.with_section(Element("status")), value)


def _make_meta_setter(name: str) -> Callable[[Cib, str], Cib]:
    """Return a function that sets a meta-attribute as the default and removes it from individual resources."""

    def change(cib: Cib, value: str) -> Cib:
        for match in find_pairs(cib.configuration, "meta_attributes", name, deep=True):
            cib = cib.edit(match.pair, None)
        if cib.configuration.first("rsc_defaults") is None:
            cib = cib.with_section(Element("rsc_defaults"))
        defaults = cib.rsc_defaults.first("meta_attributes")
        set_id = defaults.id if defaults is not None else DEFAULTS_SET_ID
        return set_pair(cib, cib.rsc_defaults, "meta_attributes", name, value, set_id=set_id)[0]

    return change


def _set_monitor_interval(cib: Cib, value: str) -> Cib:
    """Set the interval of every monitor, keeping those of one resource a second apart as they must be distinct."""
    milliseconds = parse_duration(value)
    if not milliseconds:
        raise ValueError(f"{value!r} is no interval such as 10s")
    for primitive in [element for element in cib.resources.walk() if element.tag == "primitive"]:
        operations = [op for block in primitive.all("operations") for op in block.all("op")]
        monitors = [op for op in operations if op.get("name") == "monitor" and parse_duration(op.get("interval"))]
        for number, op in enumerate(monitors):
            cib = cib.edit(op, op.with_attributes({"interval": f"{milliseconds + 1000 * number}ms"}))
    return cib


def _set_node_count(cib: Cib, value: str) -> Cib:
    """Drop the last nodes, or add unconstrained ones, to reach the given number."""
    members = [node for node in cib.nodes.all("node") if node.get("type") != "remote"]
    if not value.isdecimal() or not 1 <= int(value) <= len(members) + 8:
        raise ValueError(f"{value!r} is no number of machines for a cluster that has {len(members)}")
    kept = members[: int(value)]
    names = {node.get("uname") for node in members}
    stem = re.sub(r"\d+$", "", members[-1].get("uname") or "node") or "node"
    numbers = (number for number in range(1, 100) if f"{stem}{number}" not in names)
    ids = (number for number in range(1, 1000) if str(number) not in {node.id for node in members})
    while len(kept) < int(value):
        kept.append(Element("node", {"id": str(next(ids)), "uname": f"{stem}{next(numbers)}"}))
    return cib.with_section(cib.nodes.with_children(kept))


SETTINGS: Final[Mapping[str, Callable[[Cib, str], Cib]]] = {
    "migration-threshold": _make_meta_setter("migration-threshold"),
    "resource-stickiness": _make_meta_setter("resource-stickiness"),
    "failure-timeout": _make_meta_setter("failure-timeout"),
    "monitor-interval": _set_monitor_interval,
    "nodes": _set_node_count,
}
"""The function that applies each supported setting."""


def vary_setting(
    config: ImportedConfig,
    setting: str,
    values: Sequence[str],
    estimate: Callable[[ImportedConfig], AvailabilityEstimate],
) -> Iterator[tuple[str, AvailabilityEstimate]]:
    r"""Estimate the availability for each value of a setting.

    Parameters
    ----------
    config : hasim.importers.ImportedConfig
        The base configuration.
    setting : {"migration-threshold", "resource-stickiness", "failure-timeout", "monitor-interval", "nodes"}
        The setting to change for all resources, or the number of nodes.
    values : sequence of str
        The values to try, such as ``["10s", "60s"]``.
    estimate : callable
        Takes a modified configuration and returns its `AvailabilityEstimate`.

    Yields
    ------
    tuple of (str, AvailabilityEstimate)
        Each value with its estimate.

    Raises
    ------
    ValueError
        If the setting is unknown, or an interval or node count is invalid.

    Examples
    --------
    >>> from hasim.analysis.availability import estimate_availability
    >>> config = parse_config("primitive app Dummy\nproperty stonith-enabled=false")
    >>> def estimate(variant):
    ...     return estimate_availability(variant.create_session(), years=2)
    >>> [(value, result.years) for value, result in vary_setting(config, "nodes", ["1", "2"], estimate)]
    [('1', 2), ('2', 2)]
    """
    for value in values:
        yield value, estimate(parse_config(apply_setting(config.cib, setting, value).text()))
