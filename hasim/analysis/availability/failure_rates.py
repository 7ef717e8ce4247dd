"""How often things fail, and how long it takes until somebody has mended them.

The defaults are round numbers for machines in a server room that somebody looks after. Nobody has measured yours: put
in your own figures where you have any.
"""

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
    """Mean seconds from one failure to the next while the thing works, and until it is mended. 0: it never fails."""

    mttf: float
    mttr: float

    def __str__(self) -> str:
        return f"{format_time(self.mttf)}/{format_time(self.mttr)}" if self.mttf else "never"


@dataclass(frozen=True, slots=True)
class FailureRates:
    """The rates of everything that fails by itself, and of the people who look after it."""

    machine: FailureModel = FailureModel(2 * YEAR, 4 * HOUR)
    """A machine stops. Every second year a part, the kernel or the power fails; service contracts promise hands within
    four hours."""
    program: FailureModel = FailureModel(180 * DAY, DAY)
    """A resource fails on the machine where it runs. The cluster starts it again; what stays is its fail count, until
    somebody who looks once a day cleans it up."""
    link: FailureModel = FailureModel(5 * YEAR, HOUR)
    """A machine's cable or port fails, or the path between two machines: rarer than machines, and soon plugged in."""
    host: FailureModel = FailureModel(YEAR, 10 * 60.0)
    """A pinged host or a fence device does not answer: once a year it gets new firmware, and boots."""
    call: FailureModel = FailureModel(0, HOUR)
    """Nobody is served, and the cluster does not mend it: somebody is called, and has mended it within the hour."""


def parse_rates(text: str) -> FailureRates:
    """The rates as typed: ``machine=1y/2h,link=never,call=30min``; others keep their defaults. Raises ValueError."""
    names = {each.name for each in fields(FailureRates)}
    found: dict[str, FailureModel] = {}
    for word in filter(None, text.split(",")):
        name, _, value = word.strip().partition("=")
        if name not in names:
            raise ValueError(f"unknown rate {name!r}; known are {', '.join(sorted(names))}")
        found[name] = _parse_model(name, value)
    return replace(FailureRates(), **found)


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
    """The seconds of ``10min``, ``4h``, ``30d`` or ``2y``. ValueError for anything else."""
    match = _TIME.fullmatch(text)
    if match is None:
        raise ValueError(f"{text!r} is no time such as 10min, 4h, 30d or 2y")
    return float(match[1]) * _UNITS[match[2]]


def format_time(seconds: float) -> str:
    """Seconds in the largest unit that needs no decimals, or few."""
    for unit, size in reversed(_UNITS.items()):
        if seconds >= size and seconds / size == round(seconds / size, 1):
            return f"{seconds / size:g}{unit}"
    return f"{seconds:g}s"


def serialize_rates(rates: FailureRates) -> Mapping[str, str]:
    """The rates as they are typed."""
    found = {each.name: str(getattr(rates, each.name)) for each in fields(FailureRates)}
    return {**found, "call": format_time(rates.call.mttr)}
