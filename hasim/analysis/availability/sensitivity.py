"""What the availability depends on: the same years, lived with other settings."""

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
    """The configuration with a setting changed everywhere, and no status. ValueError for an unknown one, or value."""
    if setting not in SETTINGS:
        raise ValueError(f"unknown setting {setting!r}; known are {', '.join(SETTINGS)}")
    return SETTINGS[setting](cib.with_section(Element("status")), value)


def _make_meta_setter(name: str) -> Callable[[Cib, str], Cib]:
    """A meta-attribute: the default for all resources, in place of what single ones say."""

    def change(cib: Cib, value: str) -> Cib:
        for found in find_pairs(cib.configuration, "meta_attributes", name, deep=True):
            cib = cib.edit(found.pair, None)
        if cib.configuration.first("rsc_defaults") is None:
            cib = cib.with_section(Element("rsc_defaults"))
        known = cib.rsc_defaults.first("meta_attributes")
        set_id = known.id if known is not None else DEFAULTS_SET_ID
        return set_pair(cib, cib.rsc_defaults, "meta_attributes", name, value, set_id=set_id)[0]

    return change


def _set_monitor_interval(cib: Cib, value: str) -> Cib:
    """The interval of every monitor; those of other roles stay a second apart, as they have to."""
    milliseconds = parse_duration(value)
    if not milliseconds:
        raise ValueError(f"{value!r} is no interval such as 10s")
    for primitive in [one for one in cib.resources.walk() if one.tag == "primitive"]:
        operations = [op for block in primitive.all("operations") for op in block.all("op")]
        monitors = [op for op in operations if op.get("name") == "monitor" and parse_duration(op.get("interval"))]
        for number, op in enumerate(monitors):
            cib = cib.edit(op, op.with_attributes({"interval": f"{milliseconds + 1000 * number}ms"}))
    return cib


def _set_node_count(cib: Cib, value: str) -> Cib:
    """So many machines: the last ones are left out, or new ones come, which no constraint speaks of."""
    known = [one for one in cib.nodes.all("node") if one.get("type") != "remote"]
    if not value.isdecimal() or not 1 <= int(value) <= len(known) + 8:
        raise ValueError(f"{value!r} is no number of machines for a cluster that has {len(known)}")
    kept = known[: int(value)]
    names = {one.get("uname") for one in known}
    stem = re.sub(r"\d+$", "", known[-1].get("uname") or "node") or "node"
    numbers = (number for number in range(1, 100) if f"{stem}{number}" not in names)
    ids = (number for number in range(1, 1000) if str(number) not in {one.id for one in known})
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
"""What can be varied."""


def vary_setting(
    taken: ImportedConfig,
    setting: str,
    values: Sequence[str],
    estimate: Callable[[ImportedConfig], AvailabilityEstimate],
) -> Iterator[tuple[str, AvailabilityEstimate]]:
    """An estimate for each value of a setting."""
    for value in values:
        yield value, estimate(parse_config(apply_setting(taken.cib, setting, value).text()))
