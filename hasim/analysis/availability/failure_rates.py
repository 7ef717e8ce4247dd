"""Failure and repair rates of the components of a cluster."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, fields, replace
from typing import Final

HOUR: Final = 3600.0
DAY: Final = 24 * HOUR
YEAR: Final = 365 * DAY
_UNITS: Final = {"s": 1.0, "min": 60.0, "h": HOUR, "d": DAY, "y": YEAR}
_TIME: Final = re.compile(r"(\d+(?:\.\d+)?)(s|min|h|d|y)")


@dataclass(frozen=True, slots=True)
class FailureModel:
    """Exponentially distributed failure and repair times of a component.

    Parameters
    ----------
    mttf : float
        Mean time to failure in seconds; 0 if the component never fails.
    mttr : float
        Mean time to repair in seconds.

    Examples
    --------
    >>> print(FailureModel(mttf=30 * 86400, mttr=3600))
    30d/1h
    """

    mttf: float
    mttr: float

    def __str__(self) -> str:
        return f"{format_time(self.mttf)}/{format_time(self.mttr)}" if self.mttf else "never"


@dataclass(frozen=True, slots=True)
class FailureRates:
    """The failure model for each kind of component.

    The defaults are round numbers for an attended server room, not measurements. Use your own figures if you have any.

    Parameters
    ----------
    machine : FailureModel, default 2 years / 4 hours
        A node stops because of its hardware, kernel or power supply. Four hours is a typical service contract.
    program : FailureModel, default 180 days / 1 day
        A resource fails. The cluster recovers it; the repair is the cleanup of its fail count.
    link : FailureModel, default 5 years / 1 hour
        A node's cable or port fails, or the path between two nodes.
    host : FailureModel, default 1 year / 10 minutes
        A ping target or fence device is unreachable, for example during a firmware update.
    call : FailureModel, default 1 hour
        Only ``mttr`` is used: the response time of an operator to an outage.

    Examples
    --------
    >>> print(FailureRates().machine)
    2y/4h
    """

    machine: FailureModel = FailureModel(2 * YEAR, 4 * HOUR)
    program: FailureModel = FailureModel(180 * DAY, DAY)
    link: FailureModel = FailureModel(5 * YEAR, HOUR)
    host: FailureModel = FailureModel(YEAR, 10 * 60.0)
    call: FailureModel = FailureModel(0, HOUR)


def parse_rates(text: str) -> FailureRates:
    """Parse overrides such as ``machine=1y/2h,link=never,call=30min``. Raise ValueError if they are invalid."""
    names = {field.name for field in fields(FailureRates)}
    models: dict[str, FailureModel] = {}
    for item in filter(None, text.split(",")):
        name, _, value = item.strip().partition("=")
        if name not in names:
            raise ValueError(f"unknown rate {name!r}; known are {', '.join(sorted(names))}")
        models[name] = _parse_model(name, value)
    return replace(FailureRates(), **models)


def _parse_model(name: str, value: str) -> FailureModel:
    if value == "never" and name != "call":
        return FailureModel(0, 0)
    try:
        times = [parse_time(part) for part in value.split("/")]
    except ValueError as error:
        raise ValueError(f"{name}: {error}") from None
    if name == "call" and len(times) == 1 and times[0]:
        return FailureModel(0, times[0])
    if len(times) != 2 or name == "call" or not all(times):
        raise ValueError(f"{name}={value}: expected how often and how long, such as {name}=2y/4h, or call=1h")
    return FailureModel(*times)


def parse_time(text: str) -> float:
    """Convert ``10min``, ``4h``, ``30d`` or ``2y`` to seconds. Raise ValueError for other text."""
    match = _TIME.fullmatch(text)
    if match is None:
        raise ValueError(f"{text!r} is no time such as 10min, 4h, 30d or 2y")
    return float(match[1]) * _UNITS[match[2]]


def format_time(seconds: float) -> str:
    """Format seconds in the largest unit that needs at most one decimal."""
    for unit, size in reversed(_UNITS.items()):
        if seconds >= size and seconds / size == round(seconds / size, 1):
            return f"{seconds / size:g}{unit}"
    return f"{seconds:g}s"


def serialize_rates(rates: FailureRates) -> Mapping[str, str]:
    """Return each rate in the syntax of `parse_rates`."""
    texts = {field.name: str(getattr(rates, field.name)) for field in fields(FailureRates)}
    return {**texts, "call": format_time(rates.call.mttr)}
