"""Sensitivity analysis: estimate the availability for several values of one setting."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Final

from hasim.analysis.availability.estimate import AvailabilityEstimate
from hasim.cib import Cib, Element
from hasim.cib.duration import parse_duration
from hasim.cib.edits.nvpairs import find_pairs, set_pair
from hasim.importers import ImportedConfig, parse_config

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
