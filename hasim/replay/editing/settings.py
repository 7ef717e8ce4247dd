"""The settings of `Session.configure`: validate them, read them from a cluster, and write them to a CIB."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import timedelta
from functools import cache
from itertools import count
from math import inf
from typing import Any, Final

from hasim.core import configuration
from hasim.core.cib import INFINITY, Cib, Element
from hasim.core.cib.duration import parse_duration, read_duration
from hasim.core.cib.edits.nvpairs import find_pairs, set_pair
from hasim.core.cib.ids import ElementIdIndex
from hasim.core.cib.rule import RuleContext
from hasim.core.cib.score import format_score, parse_score
from hasim.core.errors import SessionError, check_name
from hasim.core.resource import Resource
from hasim.core.scheduler.unpack.options import read_options
from hasim.data import load_toml
from hasim.i18n import translate
from hasim.replay.log.admin_node import read_resources
from hasim.simulator.stack import World
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.support.settings import NEWER_NAMES

PREFERENCE_SCORE: Final = 100
"""The score of a preferred node, unless the resource already prefers a node by another score."""
FENCE_DELAY_SECONDS: Final = 5
"""The delay that keeps the two nodes of a split cluster from fencing each other at once."""


@dataclass(frozen=True, slots=True)
class Setting:
    """A row of ``data/configure.toml``.

    Attributes
    ----------
    name : str
        The keyword in Python.
    scope : {"meta", "operation", "location", "property"}
        Where the CIB stores the value. Only a property belongs to the whole cluster.
    option : str
        The name in Pacemaker.
    unit : {"failures", "seconds", "score", "nodes", ""}
        The unit of a whole number from `minimum` to `maximum`. Without a unit, the value is a node or in `choices`.
    typical : sequence
        The values that a control offers.
    """

    name: str
    scope: str
    option: str
    unit: str = ""
    minimum: int = 0
    maximum: int = 0
    choices: Sequence[Any] = ()
    typical: Sequence[Any] = ()

    def convert(self, value: Any, nodes: Sequence[str], lang: str) -> Any:
        """Return a valid value as a built-in type. Raises SessionError, which lists the valid values."""
        if self.unit:
            number = self._read_number(value)
            if number is not None and self.minimum <= number <= self.maximum:
                return int(number)
            limits = [
                limit if self.unit == "seconds" else format_score(limit) for limit in (self.minimum, self.maximum)
            ]
            valid = translate(f"setting.range.{self.unit}", lang, minimum=limits[0], maximum=limits[1])
        else:
            choices = list(self.choices or [*nodes, None])
            if value in choices:
                return choices[choices.index(value)]
            valid = ", ".join(map(repr, choices))
        raise SessionError(translate("setting.invalid", lang, name=self.name, value=value, valid=valid))

    def _read_number(self, value: Any) -> float | None:
        if self.unit == "seconds" and isinstance(value, timedelta):
            value = value.total_seconds()
        number = configuration.read_whole_number(value)
        if self.unit == "seconds" and isinstance(value, str) and re.fullmatch(r"\d+ ?(s|m|min|h)", value):
            return parse_duration(value) // 1000
        if self.name == "failure_timeout" and (value is None or number in (inf, INFINITY)):
            return 0  # Pacemaker's value for "never"
        if number is None or self.unit == "seconds":
            return number
        return max(-INFINITY, min(number, INFINITY))

    def format(self, value: Any) -> str:
        """Return a valid value as the CIB stores it."""
        if self.unit == "seconds":
            return f"{value}s"
        if self.unit:
            return format_score(value)
        return str(value).lower() if isinstance(value, bool) else str(value)


@cache
def get_settings() -> Mapping[str, Setting]:
    """Return all settings by name."""
    return {name: Setting(name, **fields) for name, fields in load_toml("configure").items()}


def check_setting_name(name: str, known: Collection[str], lang: str) -> None:
    """Raise UnknownNameError unless a setting exists. A shared word, such as "timeout", is no reason to suggest one."""
    is_abbreviation = any(name in each for each in known)
    check_name("setting", name, known, lang, similarity=0.6 if is_abbreviation else 0.8)


def convert_settings(values: Mapping[str, Any], nodes: Sequence[str], lang: str) -> dict[str, Any]:
    """Validate the names and values of settings. Raises SessionError."""
    for name in values:
        check_setting_name(name, get_settings(), lang)
    return {name: get_settings()[name].convert(value, nodes, lang) for name, value in values.items()}


# Reading


def read_setting(world: World, name: str, resource: str | None = None) -> dict[str, Any]:
    """Return the effective value of a setting for each primitive that it concerns, or under "" for a property.

    The result is empty if the cluster or the resource does not exist yet.
    """
    cib, setting = get_current_cib(world), get_settings()[name]
    if cib is None:
        return {}
    if setting.scope == "property":
        return {"": read_property(cib, name)}
    resources = read_resources(world)
    targets = [resources[element.id] for element in _select(cib, setting, resource) if element.id in resources]
    leaves = [leaf for target in targets for leaf in target.leaves() if not leaf.removed]
    return {leaf.configured_id: read_resource_setting(cib, leaf, name) for leaf in leaves}


def read_property(cib: Cib, name: str) -> Any:
    """Return the value of a setting that is a cluster property."""
    if name == "fencing":
        return read_options(cib, RuleContext(0, ElementIdIndex(cib.root))).fencing_enabled
    pairs = find_pairs(cib.crm_config, "cluster_property_set", get_settings()[name].option)
    return pairs[0].value if pairs else "stop"


def read_resource_setting(cib: Cib, resource: Resource, name: str) -> Any:
    """Return the effective value of a setting that is not a property."""
    if name == "monitor_interval":
        monitors = _list_monitors(resource.element)
        return round(_read_interval_ms(monitors[0]) / 1000) if monitors else None
    if name == "preferred_node":
        preferences = _list_preferences(cib, resource.top.element)
        return preferences[0].get("node") if preferences else None
    return getattr(resource, name)


def _select(cib: Cib, setting: Setting, resource: str | None) -> list[Element]:
    """Return the named resource, or else the top-level resources to which a setting for all resources applies."""
    if resource is not None:
        element = cib.by_id(resource)
        return [] if element is None else [element]
    # A clone runs on every node, so it has no preferred one.
    tags = ("primitive", "group") if setting.scope == "location" else configuration.RESOURCE_TAGS
    return [top for top in cib.resources.all(*tags) if not any(part.get("class") == "stonith" for part in top.walk())]


def _read_interval_ms(operation: Element) -> int:
    return read_duration(operation.get("interval")) or 0


def _list_monitors(primitive: Element) -> list[Element]:
    """Return the recurring monitors, most frequent first."""
    operations = [operation for block in primitive.all("operations") for operation in block.all("op")]
    monitors = [each for each in operations if each.get("name") == "monitor" and _read_interval_ms(each)]
    return sorted(monitors, key=_read_interval_ms)


def _list_preferences(cib: Cib, top: Element) -> list[Element]:
    """Return the positive location constraints of a resource and its members, highest first, except those of moves."""
    ids = {element.id for element in top.walk()}
    own = [each for each in cib.constraints.all("rsc_location") if each.get("rsc") in ids and each.get("node")]
    preferences = [each for each in own if parse_score(each.get("score")) > 0 and not each.id.startswith("cli-")]
    return sorted(preferences, key=lambda each: -parse_score(each.get("score")))


# Writing


def write_setting(cib: Cib, setting: Setting, value: Any, resource: str | None) -> Cib:
    """Return a CIB in which a valid value is in force for a resource, or else for all resources."""
    if setting.scope == "property":
        newer = NEWER_NAMES.get(setting.option)
        if newer and find_pairs(cib.crm_config, "cluster_property_set", newer):  # It overrides the older name.
            setting = replace(setting, option=newer)
        return _put(cib, cib.crm_config, "cluster_property_set", "cib-bootstrap-options", setting, value)
    if setting.scope == "meta":
        return _write_meta(cib, setting, value, resource)
    for target in _select(cib, setting, resource):
        if setting.scope == "location":
            cib = _write_preference(cib, target, value)
            continue
        for element in target.walk():
            if element.tag == "primitive":
                cib = _write_interval(cib, element, value)
    return cib


def _put(cib: Cib, holder: Element, tag: str, default_set: str, setting: Setting, value: Any) -> Cib:
    sets = [match.set for match in find_pairs(holder, tag, setting.option)] or holder.all(tag)
    return set_pair(
        cib, holder, tag, setting.option, setting.format(value), set_id=sets[0].id if sets else default_set
    )[0]


def _write_meta(cib: Cib, setting: Setting, value: int, resource: str | None) -> Cib:
    # The value of a resource or a member would override the new one.
    for target in _select(cib, setting, resource):
        for match in find_pairs(target, "meta_attributes", setting.option, deep=True):
            cib = cib.edit(match.pair, match.pair.with_attributes({"value": setting.format(value)}))
    if resource is None:
        cib = cib.with_section(cib.rsc_defaults)  # The section is optional.
        return _put(cib, cib.rsc_defaults, "meta_attributes", "rsc-options", setting, value)
    (target,) = _select(cib, setting, resource)
    return _put(cib, target, "meta_attributes", f"{resource}-meta_attributes", setting, value)


def _write_interval(cib: Cib, primitive: Element, seconds: int) -> Cib:
    monitors = _list_monitors(primitive)
    if not monitors:
        monitor = configuration.build_monitor(primitive.id, seconds)
        if (block := primitive.first("operations")) is not None:
            return cib.edit(block, block.with_child(monitor))
        return cib.edit(primitive, primitive.with_child(Element("operations", {}, (monitor,))))
    if _read_interval_ms(monitors[0]) == seconds * 1000:
        return cib
    # Pacemaker needs a different interval for each role, also between the commands that change them.
    used_ms = set(map(_read_interval_ms, monitors))
    free = (interval for interval in count(seconds) if interval * 1000 not in used_ms)
    for monitor in monitors:
        if _read_interval_ms(monitor) != seconds * 1000:
            cib = cib.edit(monitor, monitor.with_attributes({"interval": f"{next(free)}s"}))
    return cib


def _write_preference(cib: Cib, target: Element, node: str | None) -> Cib:
    top = next(top for top in cib.resources.children if any(element is target for element in top.walk()))
    preferences = _list_preferences(cib, top)
    if [each.get("node") for each in preferences] == [node]:
        return cib
    score = parse_score(preferences[0].get("score")) if preferences else PREFERENCE_SCORE
    cib = configuration.remove_constraints(cib, [each.id for each in preferences])
    return cib if node is None else configuration.add_location(cib, top.id, node, score, "en")


def has_fence_device(cib: Cib) -> bool:
    """Return whether the configuration has a fence device or relies on watchdogs."""
    timeouts = find_pairs(cib.crm_config, "cluster_property_set", "stonith-watchdog-timeout")
    has_watchdog = any(read_duration(match.value) != 0 for match in timeouts)
    return has_watchdog or any(primitive.get("class") == "stonith" for primitive in list_primitives(cib))


def add_fence_device(cib: Cib, world: World) -> Cib:
    """Add a device for the power switch to which all simulated machines are connected."""
    id = configuration.choose_id(cib, "power-switch")
    user, password = world.network.power_switch_login or ("apc", "apc")
    outlets = ";".join(f"{node}:{number}" for number, node in enumerate(world.nodes, 1))
    parameters = {"ip": world.network.power_switch, "username": user, "password": password, "pcmk_host_map": outlets}
    # A rebooted node that is still cut off and ignores quorum would fence the survivor in turn.
    parameters["pcmk_reboot_action"] = "off"
    if len(world.nodes) == 2 and world.dialect.has_corosync_2:  # This release has no delay for a single node.
        parameters["pcmk_delay_max"] = f"{3 * FENCE_DELAY_SECONDS}s"
    elif len(world.nodes) == 2:
        parameters["pcmk_delay_base"] = f"{world.nodes[0]}:{FENCE_DELAY_SECONDS}s;{world.nodes[1]}:0s"
    children = (
        configuration.build_set("instance_attributes", f"{id}-instance_attributes", parameters),
        Element("operations", {}, (configuration.build_monitor(id, 60),)),
    )
    device = Element("primitive", {"id": id, "class": "stonith", "type": "fence_apc"}, children)
    return configuration.append(cib, "resources", device)
