"""The settings of ``configure``: validate them, read them from a CIB, and write them to one.

Each setting is a row of ``data/configure.toml``. To add one, see ``docs/how-to/extend.md``.
"""

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import count
from math import inf
from textwrap import indent
from typing import Any, Final

from hasim.core import configuration, properties
from hasim.core.cib import INFINITY, Cib, Element
from hasim.core.cib.duration import parse_duration, read_duration, to_seconds
from hasim.core.cib.edits.nvpairs import NvpairMatch, find_pairs, set_pair
from hasim.core.cib.nvset import BOOTSTRAP
from hasim.core.cib.score import format_score, parse_score
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.durations import read_seconds
from hasim.core.errors import SessionError, check_name
from hasim.core.moves import is_from_move
from hasim.core.resource import Resource
from hasim.data import load_toml
from hasim.i18n import translate

PREFERENCE_SCORE: Final = 100
"""The score of a preferred node for each primitive, unless the resource already prefers a node by another score."""


@dataclass(frozen=True, slots=True)
class SettingSpec:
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
        The values that a control offers. By default, all `choices`.
    default : bool, int, or str
        The value of a meta-attribute or of an option of the monitor while it is not set.
        That of a property comes from `properties.DEFAULTS`.
    attribute : str
        The attribute of `Resource` that holds the effective value, if the scheduler adjusts the configured one.
    topic : {"failures", "placement", ""}
        Whether the setting matters only after a failure, or decides where resources start.
    description : str
        The setting's entry in the docstring of ``configure``.
    """

    name: str
    scope: str
    option: str
    unit: str = ""
    minimum: int = 0
    maximum: int = 0
    choices: Sequence[Any] = ()
    typical: Sequence[Any] = ()
    default: Any = None
    attribute: str = ""
    topic: str = ""
    description: str = ""

    @property
    def has_cib_default(self) -> bool:
        """Whether the CIB can store a value that also applies to the resources that are added later."""
        return self.scope in ("property", "meta")

    def convert(self, value: Any, nodes: Sequence[str], lang: str) -> Any:
        """Return a valid value as a built-in type. Raises SessionError, which lists the valid values."""
        if self.unit:
            number = self._read_number(value)
            if number is not None and self.minimum <= number <= self.maximum:
                return int(number)
            valid = self._describe_range(lang)
        else:
            choices = list(self.choices or [*nodes, None])
            if value in choices:
                return choices[choices.index(value)]  # An equal value can have another type, such as NumPy's.
            valid = ", ".join(map(repr, choices))
        raise SessionError(translate("setting.invalid", lang, name=self.name, value=value, valid=valid))

    def _read_number(self, value: Any) -> float | None:
        """Return a value as a whole number of the setting's unit, or None if it is not one."""
        if self.unit == "seconds":
            return self._read_seconds(value)
        number = configuration.read_whole_number(value)
        if number is None:
            return None
        return max(-INFINITY, min(number, INFINITY))

    def _read_seconds(self, value: Any) -> float | None:
        """Convert a duration to whole seconds. Return None if it is invalid."""
        seconds = read_seconds(value)
        number = configuration.read_whole_number(value if seconds is None else seconds)
        means_never = value is None or number in (inf, INFINITY)
        if means_never and self.minimum == 0:
            return 0  # Pacemaker's value for "never"
        return number

    def _describe_range(self, lang: str) -> str:
        key = f"setting.range.{self.unit}"
        if self.unit == "seconds":
            return translate(key, lang, minimum=self.minimum, maximum=self.maximum)
        return translate(key, lang, minimum=format_score(self.minimum), maximum=format_score(self.maximum))

    def format(self, value: Any) -> str:
        """Return a valid value as the CIB stores it."""
        if self.unit == "seconds":
            return f"{value}s"
        if self.unit:
            return format_score(value)
        if isinstance(value, bool):
            return str(value).lower()
        return str(value)

    def parse(self, text: str | None) -> Any:
        """Return the value that a text in the CIB stands for. A word that is not among the `choices` is kept."""
        if not text:
            return self.default
        if self.unit == "seconds":
            return to_seconds(parse_duration(text))
        if self.unit:
            return parse_score(text)
        is_boolean = True in self.choices
        if is_boolean:
            flag = parse_boolean(text)
            return self.default if flag is None else flag
        by_lowercase = {choice.lower(): choice for choice in self.choices}
        return by_lowercase.get(text.lower(), text)


@cache
def get_settings() -> Mapping[str, SettingSpec]:
    """Return all settings by name."""
    return {name: _create_setting(name, row) for name, row in load_toml("configure").items()}


def _create_setting(name: str, row: Mapping[str, Any]) -> SettingSpec:
    """Return a row with its optional fields filled in. Raises ValueError if it lacks a default."""
    fields = {"typical": row.get("choices", ()), **row}
    setting = SettingSpec(name, **fields)
    if setting.scope == "property" and setting.option in properties.DEFAULTS:
        fields["default"] = setting.parse(properties.DEFAULTS[setting.option])
    if setting.has_cib_default and not setting.attribute and "default" not in fields:
        raise ValueError(f"[{name}] in configure.toml needs the key 'default'")
    return SettingSpec(name, **fields)


def list_resource_settings() -> list[str]:
    """Return the names of the settings that can differ between resources."""
    return [name for name, setting in get_settings().items() if setting.scope != "property"]


def list_topic(topic: str) -> list[str]:
    """Return the names of the settings that have a topic."""
    return [name for name, setting in get_settings().items() if setting.topic == topic]


def document_settings[Method: Callable[..., Any]](method: Method) -> Method:
    """Replace the line ``{settings}`` in a docstring with a list of all settings."""
    items = []
    for name, setting in get_settings().items():
        lines = f"``{name}`` {setting.description}".strip().splitlines()
        if setting.scope == "property":
            lines.append("It always applies to the whole cluster.")
        items.append("- " + "\n  ".join(lines))
    text = "\n".join(items)
    if method.__doc__:  # Python's option -OO removes docstrings.
        method.__doc__ = re.sub(r"( *)\{settings\}", lambda match: indent(text, match[1]), method.__doc__)
    return method


def check_setting_name(name: str, known: Collection[str], lang: str) -> None:
    """Raise UnknownNameError unless a setting exists. A shared word, such as "timeout", is no reason to suggest one."""
    is_abbreviation = any(name in each for each in known)
    check_name("setting", name, known, lang, similarity=0.6 if is_abbreviation else 0.8)


def convert_settings(values: Mapping[str, Any], nodes: Sequence[str], lang: str) -> dict[str, Any]:
    """Validate the names and values of settings. Raises SessionError."""
    settings = get_settings()
    for name in values:
        check_setting_name(name, settings, lang)
    return {name: settings[name].convert(value, nodes, lang) for name, value in values.items()}


# Reading


def read_property(cib: Cib, name: str) -> Any:
    """Return the value of a setting that is a cluster property."""
    setting = get_settings()[name]
    return setting.parse(properties.get_property(properties.read_properties(cib), setting.option))


def read_resource_setting(cib: Cib, resource: Resource, name: str) -> Any:
    """Return the effective value of a setting that is not a property."""
    setting = get_settings()[name]
    if setting.scope == "operation":
        monitors = _list_monitors(resource.element)
        if setting.option != "interval":
            return setting.parse(_read_operation_option(cib, monitors, setting.option))
        return round(_read_interval_ms(monitors[0]) / 1000) if monitors else None
    if setting.scope == "location":
        preferences = _list_preferences(cib, resource.top.element)
        return preferences[0].get("node") if preferences else None
    if setting.attribute:
        return getattr(resource, setting.attribute)
    return setting.parse(resource.meta.get(setting.option))


def list_targets(cib: Cib, setting: SettingSpec, resource: str | None) -> list[Element]:
    """Return the named resource, or else the top-level resources to which a setting for all resources applies."""
    if resource is not None:
        element = cib.by_id(resource)
        return [] if element is None else [element]
    # A clone runs on every node, so it has no preferred one.
    tags = ("primitive", "group") if setting.scope == "location" else configuration.RESOURCE_TAGS
    return [top for top in cib.resources.all(*tags) if not _contains_fence_device(top)]


def _contains_fence_device(resource: Element) -> bool:
    return any(part.get("class") == "stonith" for part in resource.walk())


def _read_interval_ms(operation: Element) -> int:
    return read_duration(operation.get("interval")) or 0


def _list_monitors(primitive: Element) -> list[Element]:
    """Return the recurring monitors, most frequent first."""
    operations = [operation for block in primitive.all("operations") for operation in block.all("op")]
    monitors = [each for each in operations if each.get("name") == "monitor" and _read_interval_ms(each)]
    return sorted(monitors, key=_read_interval_ms)


def _read_operation_option(cib: Cib, monitors: Sequence[Element], option: str) -> str | None:
    """Return an option of the most frequent monitor: its attribute, or else its meta-attribute or the default."""
    if monitors and (value := monitors[0].get(option)):
        return value
    for holder in (*monitors[:1], cib.op_defaults):
        for match in find_pairs(holder, "meta_attributes", option):
            return match.value
    return None


def _list_preferences(cib: Cib, top: Element) -> list[Element]:
    """Return the positive location constraints of a resource and its members, highest first, except those of moves."""
    ids = {element.id for element in top.walk()}
    own = [each for each in cib.constraints.all("rsc_location") if each.get("rsc") in ids and each.get("node")]
    preferences = [each for each in own if parse_score(each.get("score")) > 0 and not is_from_move(each.id)]
    return sorted(preferences, key=lambda each: -parse_score(each.get("score")))


# Writing


def write_settings(cib: Cib, values: Mapping[str, Any], resource: str | None) -> Cib:
    """Return a CIB in which the result of `convert_settings` is in force for a resource, or else for all resources."""
    for name, value in values.items():
        cib = write_setting(cib, get_settings()[name], value, resource)
    return cib


def write_setting(cib: Cib, setting: SettingSpec, value: Any, resource: str | None) -> Cib:
    """Return a CIB in which a valid value is in force for a resource, or else for all resources."""
    if setting.scope == "property":
        return _write_property(cib, setting.option, setting.format(value))
    if setting.scope == "meta":
        return _write_meta(cib, setting, setting.format(value), resource)
    for target in list_targets(cib, setting, resource):
        if setting.scope == "location":
            cib = _write_preference(cib, target, value)
            continue
        for element in target.walk():
            if element.tag == "primitive" and setting.option == "interval":
                cib = _write_interval(cib, element, value)
            elif element.tag == "primitive":
                for monitor in _list_monitors(element):
                    cib = cib.edit(monitor, monitor.with_attributes({setting.option: setting.format(value)}))
    return cib


def _overwrite(cib: Cib, matches: Sequence[NvpairMatch], text: str) -> Cib:
    """Give existing name-value pairs a new value."""
    for match in matches:
        cib = cib.edit(match.pair, match.pair.with_attributes({"value": text}))
    return cib


def _set_option(cib: Cib, holder: Element, tag: str, new_set_id: str, option: str, text: str) -> Cib:
    """Set an option in the first set that has it, or else in the first set, or else in a new set."""
    sets = [match.set for match in find_pairs(holder, tag, option)] or holder.all(tag)
    set_id = sets[0].id if sets else new_set_id
    cib, _ = set_pair(cib, holder, tag, option, text, set_id=set_id)
    return cib


def _write_property(cib: Cib, option: str, text: str) -> Cib:
    # A value in another set, or under the other name, could override the new one.
    matches: list[NvpairMatch] = []
    for name in properties.list_names(option):
        matches += find_pairs(cib.crm_config, "cluster_property_set", name)
    if matches:
        return _overwrite(cib, matches, text)
    return _set_option(cib, cib.crm_config, "cluster_property_set", BOOTSTRAP, option, text)


def _write_meta(cib: Cib, setting: SettingSpec, text: str, resource: str | None) -> Cib:
    # The value of a resource or a member would override the new one.
    for target in list_targets(cib, setting, resource):
        cib = _overwrite(cib, find_pairs(target, "meta_attributes", setting.option, deep=True), text)
    if resource is None:
        cib = cib.with_section(cib.rsc_defaults)  # The section is optional.
        return _set_option(cib, cib.rsc_defaults, "meta_attributes", "rsc-options", setting.option, text)
    (target,) = list_targets(cib, setting, resource)
    return _set_option(cib, target, "meta_attributes", f"{resource}-meta_attributes", setting.option, text)


def _write_interval(cib: Cib, primitive: Element, seconds: int) -> Cib:
    """Give the most frequent monitor an interval, and the others the next free ones. Add a monitor if there is none."""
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
    free_intervals = (interval for interval in count(seconds) if interval * 1000 not in used_ms)
    for monitor in monitors:
        if _read_interval_ms(monitor) != seconds * 1000:
            cib = cib.edit(monitor, monitor.with_attributes({"interval": f"{next(free_intervals)}s"}))
    return cib


def _write_preference(cib: Cib, target: Element, node: str | None) -> Cib:
    """Replace the preferences of the top-level resource that contains `target`."""
    top = next(top for top in cib.resources.children if any(element is target for element in top.walk()))
    preferences = _list_preferences(cib, top)
    if [each.get("node") for each in preferences] == [node]:
        return cib
    cib = configuration.remove_constraints(cib, [each.id for each in preferences])
    if node is None:
        return cib
    # A group adds up the scores of its members, so this is what they would have if each had been given the setting.
    default_score = PREFERENCE_SCORE * max(1, len(target.all("primitive")))
    score = parse_score(preferences[0].get("score")) if preferences else default_score
    return configuration.add_location(cib, top.id, node, score, "en")
