"""The cluster properties and meta-attributes of Pacemaker 1.1, 2.1, and 3.0, with their level of support.

`tests/simulator/stack/test_settings.py` checks the table, `data/settings.toml`, against the recordings.
`docs/reference/settings.md` is generated from it.
Pacemaker also ignores names that are not in the table. Agents use such names to store their own data.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from enum import Enum
from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.document import put_child
from hasim.core.cib.duration import read_duration
from hasim.core.cib.ids import ElementIdIndex
from hasim.core.cib.schema.enumerations import has_legacy_schema
from hasim.core.cib.tree_search import select_elements
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.properties import OLDER_NAMES
from hasim.data import load_toml
from hasim.i18n import translate
from hasim.util.caching import cache_by_identity
from hasim.util.value_class import value_class


class SettingScope(Enum):
    """Where a setting is configured."""

    CLUSTER = "cluster property"
    RESOURCE = "resource meta-attribute"
    OPERATION = "operation meta-attribute"


class SettingSupport(Enum):
    """The extent to which a setting is simulated and verified."""

    RECORDED = "recorded"
    """Simulated, and compared with a recording from real nodes."""
    SCHEDULER = "scheduler"
    """Read only by the scheduler, which is compared with Pacemaker's."""
    INFORMATIONAL = "informational"
    """Has no effect, even in Pacemaker."""
    UNVERIFIED = "unverified"
    """Simulated, but never compared with real nodes."""
    MINOR = "minor"
    """Not simulated; it matters only for diagnostics, access control, or overloaded and hung nodes."""
    IGNORED = "ignored"
    """Not simulated, although it can change placement or recovery."""


WARNED: Final = (SettingSupport.IGNORED, SettingSupport.MINOR, SettingSupport.UNVERIFIED)


@dataclass(frozen=True, slots=True)
class SupportEntry:
    """A row in the settings table.

    Attributes
    ----------
    name : str
        The name, or ``name=value`` for a value that has its own row.
    support : SettingSupport
        The level of support.
    recording : str
        A session in ``tests/data`` that sets it, without the file extension.
    default : str
        The value that the simulation assumes, and therefore does not warn about.
    note : str
        A remark for the documentation.
    """

    name: str
    support: SettingSupport
    recording: str = ""
    default: str = ""
    note: str = ""


SETTINGS: Final = {
    scope: {
        name: SupportEntry(name, **row | {"support": SettingSupport(row["support"])})
        for name, row in load_toml("settings")[scope.name.lower()].items()
    }
    for scope in SettingScope
}

_SCOPES: Final = {
    "crm_config": SettingScope.CLUSTER,
    "resources": SettingScope.RESOURCE,
    "rsc_defaults": SettingScope.RESOURCE,
    "op_defaults": SettingScope.OPERATION,
}


@value_class
class SettingUse:
    """A setting with its value, as it is written in a configuration."""

    scope: SettingScope
    name: str
    value: str

    def __str__(self) -> str:
        return f"{self.name}={self.value}"

    def find_setting(self) -> SupportEntry | None:
        """Return the row of the table that applies, or None if Pacemaker does not know the name."""
        table, name = SETTINGS[self.scope], OLDER_NAMES.get(self.name, self.name)
        setting = table.get(f"{name}={self.value.lower()}") or table.get(name)
        hyphenated = name.replace("_", "-")
        if setting is None and self.scope is SettingScope.CLUSTER and "-" not in name and hyphenated in table:
            # Pacemaker 1.1 also accepts many properties with underscores.
            return SupportEntry(name, SettingSupport.IGNORED, default=table[hyphenated].default)
        return setting


def iter_setting_uses(configuration: Element) -> Iterator[SettingUse]:
    """Yield every property and meta-attribute in a configuration, whether or not its rules currently apply."""
    references = ElementIdIndex(configuration)
    for section in configuration.children:
        if section.tag in _SCOPES:
            yield from _iter_uses(section, _SCOPES[section.tag], references)


def _iter_uses(element: Element, scope: SettingScope, references: ElementIdIndex) -> Iterator[SettingUse]:
    """Yield the settings in and below an element, following ``id-ref`` references."""
    if element.tag == "op":
        scope = SettingScope.OPERATION
        yield from (SettingUse(scope, name, value) for name, value in element.attributes.items())
    for child in element.children:
        if child.tag not in ("cluster_property_set", "meta_attributes"):
            yield from _iter_uses(child, scope, references)
            continue
        for entry in (references.resolve(child) or child).all("nvpair"):
            pair = references.resolve(entry) or entry
            yield SettingUse(scope, entry.get("name") or pair.get("name") or "", pair.get("value") or "")


def find_unsimulated_settings(cib: Cib) -> dict[SettingUse, SettingSupport]:
    """Map each setting in a CIB that requires a warning to its support level, which is one of `WARNED`.

    Examples
    --------
    >>> from hasim.importers import parse_config
    >>> cib = parse_config("property load-threshold=50% election-timeout=120s stonith-enabled=false").cib
    >>> [(str(use), support.name) for use, support in find_unsimulated_settings(cib).items()]
    [('load-threshold=50%', 'MINOR')]
    """
    uses = _find_unsimulated(cib.configuration)
    if uses and has_legacy_schema(cib):  # An older schema makes default-resource-stickiness take effect.
        return {use: support for use, support in uses.items() if use.name != "default-resource-stickiness"}
    return uses


@cache_by_identity(16)
def _find_unsimulated(configuration: Element) -> dict[SettingUse, SettingSupport]:
    # Most resources need no warning, whatever else the configuration has.
    resources = configuration.first("resources")
    if resources is not None and not _select_references(configuration):
        suspects = resources.with_children(filter(_has_unsimulated, resources.children))
        configuration = put_child(configuration, suspects)
    return _select_unsimulated(iter_setting_uses(configuration))


_select_references = select_elements(lambda element: "id-ref" in element.attributes)


@cache_by_identity(2000)
def _has_unsimulated(resource: Element) -> bool:
    """Return whether a resource without references needs a warning."""
    return bool(_select_unsimulated(_iter_uses(resource, SettingScope.RESOURCE, ElementIdIndex(resource))))


def _select_unsimulated(uses: Iterable[SettingUse]) -> dict[SettingUse, SettingSupport]:
    return {
        use: setting.support
        for use in uses
        if (setting := use.find_setting()) and setting.support in WARNED and not _is_default(use.value, setting.default)
    }


def format_setting_warnings(uses: Mapping[SettingUse, SettingSupport], lang: str = "en") -> list[str]:
    """Return one line for each kind of warning about the results of `find_unsimulated_settings`."""
    return [translate(f"notice.{key}", lang, settings=names) for key, names in group_setting_uses(uses).items()]


def group_setting_uses(uses: Mapping[SettingUse, SettingSupport]) -> dict[str, str]:
    """Return comma-separated settings, grouped by the message key of the import note that reports them."""
    groups = {support: [str(use) for use in uses if uses[use] is support] for support in WARNED}
    return {f"settings.{support.value}": ", ".join(names) for support, names in groups.items() if names}


def _is_default(value: str, default: str) -> bool:
    """Return whether a value is unset or means the same as the default, such as ``2min`` and ``120s``."""
    if value.lower() in ("", "#default", default):
        return True
    if default in ("true", "false"):
        return parse_boolean(value) == parse_boolean(default)
    return read_duration(default) is not None and read_duration(value) == read_duration(default)
