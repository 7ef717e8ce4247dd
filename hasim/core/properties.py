"""Cluster properties: the options in ``crm_config``, with their newer names and their defaults.

The scheduler, the simulated daemons, and `hasim.core.settings` all read a property here, by its older name. A
command-line tool has its own reader only where the real program has one, and therefore can be wrong in the same way.
"""

from collections.abc import Mapping
from typing import Final

from hasim.core.cib.dialect import Dialect
from hasim.core.cib.document import Cib
from hasim.core.cib.element import Element
from hasim.core.cib.ids import ElementIdIndex
from hasim.core.cib.nvset import BOOTSTRAP, unpack_nvpairs
from hasim.core.cib.rule import RuleContext
from hasim.core.cib.value_parsing import is_true, parse_boolean
from hasim.util.caching import cache_by_value

NEWER_NAMES: Final = {
    "stonith-action": "fencing-action",
    "stonith-enabled": "fencing-enabled",
    "stonith-max-attempts": "fencing-max-attempts",
    "stonith-timeout": "fencing-timeout",
    "stonith-watchdog-timeout": "fencing-watchdog-timeout",
    "fence-reaction": "fencing-reaction",
    "stop-orphan-actions": "cancel-removed-actions",
    "stop-orphan-resources": "stop-removed-resources",
}
"""The names that later releases of Pacemaker 3.0 prefer. If both names are set, the newer one wins."""
OLDER_NAMES: Final = {newer: older for older, newer in NEWER_NAMES.items()}
DC_BUILDS: Final = {Dialect.V1_1: "f14e36f", Dialect.V2_1: "2.1.5-a3f44794f94", Dialect.V3_0: "3.0.2"}
"""How ``dc-version`` ends in each simulated release."""
_OLDER_BUILDS: Final = tuple(build for dialect, build in DC_BUILDS.items() if not dialect.accepts_fencing_enabled)
NOT_IN_1_1: Final = ("priority-fencing-delay", "shutdown-lock", "shutdown-lock-limit")
"""The properties that Pacemaker 2.0.4 added."""
_MARKED_ID: Final = f"{BOOTSTRAP}-dc-version-newer"
"""The ID of ``dc-version`` after `mark_newer_features`."""

DEFAULTS: Final = {
    "batch-limit": "0",
    "cluster-delay": "60s",
    "cluster-recheck-interval": "15min",
    "concurrent-fencing": "true",
    "crmd-transition-delay": "0",
    "dc-deadtime": "20s",
    "enable-startup-probes": "true",
    "fence-reaction": "stop",
    "fence-remote-without-quorum": "false",
    "have-watchdog": "false",
    "maintenance-mode": "false",
    "migration-limit": "-1",
    "no-quorum-policy": "stop",
    "node-action-limit": "0",
    "node-health-base": "0",
    "node-health-strategy": "none",
    "node-pending-timeout": "0",
    "placement-strategy": "default",
    "priority-fencing-delay": "0",
    "shutdown-escalation": "20min",
    "shutdown-lock": "false",
    "shutdown-lock-limit": "0",
    "start-failure-is-fatal": "true",
    "startup-fencing": "true",
    "stonith-action": "reboot",
    "stonith-enabled": "true",
    "stonith-max-attempts": "10",
    "stonith-timeout": "60s",
    "stonith-watchdog-timeout": "0",
    "stop-all-resources": "false",
    "stop-orphan-actions": "true",
    "stop-orphan-resources": "true",
    "symmetric-cluster": "true",
}
"""The value of each property while it is not set, as in Pacemaker 3.0."""


def read_properties(cib: Cib, context: RuleContext | None = None) -> dict[str, str]:
    """Return the properties that are set, by name. Without a `context`, date rules are evaluated at Unix time 0.

    The names and values that the DC's release does not know are left out.
    """
    if context is None:
        context = RuleContext(0, ElementIdIndex(cib.root))
    values = unpack_nvpairs(cib.crm_config, "cluster_property_set", context, first=BOOTSTRAP)
    if not has_older_dc(values):
        return values
    return dict(_select_older(tuple(values.items()), list_unknown_properties(cib, values)))


@cache_by_value(32)
def _select_older(pairs: tuple[tuple[str, str], ...], unknown: tuple[str, ...]) -> tuple[tuple[str, str], ...]:
    """Return the names and values that are spelled as before Pacemaker 3.0, without the `unknown` names."""
    return tuple(pair for pair in pairs if pair[0] not in unknown and spell_older(*pair) == pair)


def list_unknown_properties(cib: Cib, values: Mapping[str, str]) -> tuple[str, ...]:
    """Return the properties that are newer than the DC's release, and have no older name."""
    is_1_1 = values.get("dc-version", "").endswith(DC_BUILDS[Dialect.V1_1])
    return NOT_IN_1_1 if is_1_1 and not has_newer_features(cib) else ()


def mark_newer_features(cib: Cib) -> Cib:
    """Return a CIB in which `NOT_IN_1_1` and ``clone-node-max`` act as in Pacemaker 3.0, whatever the DC's release.

    The scheduler reads nothing but the CIB, so the mark is in it, and only if it matters.
    """
    pairs = {element.get("name"): element for element in cib.configuration.walk() if element.tag == "nvpair"}
    version = pairs.get("dc-version")
    if version is None or not (version.get("value") or "").endswith(_OLDER_BUILDS):
        return cib
    if pairs.keys().isdisjoint(("clone-node-max", *NOT_IN_1_1)) or has_newer_features(cib):
        return cib
    return cib.edit(version, version.with_attributes({"id": _MARKED_ID}))


def has_newer_features(cib: Cib) -> bool:
    """Return whether a CIB is a result of `mark_newer_features`."""
    return any(element.id == _MARKED_ID for element in cib.crm_config.walk())


def has_older_dc(values: Mapping[str, str]) -> bool:
    """Return whether the properties are those of a cluster that runs a simulated release before Pacemaker 3.0.

    Another old ``dc-version`` proves nothing, because a file can be converted for a later release and keep it.
    """
    return values.get("dc-version", "").endswith(_OLDER_BUILDS)


def spell_older(name: str, value: str) -> tuple[str, str]:
    """Return a property's name and value as the releases before Pacemaker 3.0 spell them.

    >>> spell_older("fencing-enabled", "true"), spell_older("no-quorum-policy", "fence")
    (('stonith-enabled', 'true'), ('no-quorum-policy', 'suicide'))
    """
    if name == "no-quorum-policy" and value.lower() == "fence":
        return name, "suicide"
    return OLDER_NAMES.get(name, name), value


def respell_properties(cib: Cib) -> Cib:
    """Return a CIB whose properties mean the same in every release. A newer name replaces the older one."""
    replaced = {OLDER_NAMES.get(pair.get("name") or "") for pair in cib.crm_config.walk()} - {None}

    def respell(element: Element) -> Element:
        name, value = element.get("name") or "", element.get("value") or ""
        older_name, older_value = spell_older(name, value)
        if (older_name, older_value) == (name, value):
            return element
        return Element(
            element.tag, {"id": element.id.replace(name, older_name), "name": older_name, "value": older_value}
        )

    blocks = []
    for block in cib.crm_config.children:
        kept = [each for each in block.children if each.get("name") not in replaced]
        blocks.append(block.with_children([respell(each) for each in kept]))
    config = cib.crm_config.with_children(blocks)
    return cib if config == cib.crm_config else cib.with_section(config)


def list_names(name: str) -> list[str]:
    """Return the names under which a property can be set, in order of precedence.

    >>> list_names("stonith-enabled"), list_names("no-quorum-policy")
    (['fencing-enabled', 'stonith-enabled'], ['no-quorum-policy'])
    """
    if name in NEWER_NAMES:
        return [NEWER_NAMES[name], name]
    return [name]


def find_effective_name(values: Mapping[str, str], name: str) -> str:
    """Return the name under which a property has its effective value, or `name` if it is not set.

    >>> find_effective_name({"fencing-timeout": "5s", "stonith-timeout": "9s"}, "stonith-timeout")
    'fencing-timeout'
    """
    for each in list_names(name):
        if values.get(each):
            return each
    return name


def get_property(values: Mapping[str, str], name: str, default: str | None = None) -> str:
    """Return a property from the result of `read_properties`. If unset, return `default`, its own default, or "".

    >>> get_property({"fencing-timeout": "5s", "stonith-timeout": "9s"}, "stonith-timeout")
    '5s'
    >>> get_property({}, "stonith-timeout")
    '60s'
    """
    if value := values.get(find_effective_name(values, name)):
        return value
    return DEFAULTS.get(name, "") if default is None else default


def get_flag(values: Mapping[str, str], name: str) -> bool:
    """Return a Boolean property. An invalid value means the default.

    >>> get_flag({"stonith-enabled": "off"}, "stonith-enabled"), get_flag({"stonith-enabled": "of"}, "stonith-enabled")
    (False, True)
    """
    flag = parse_boolean(get_property(values, name))
    return is_true(DEFAULTS[name]) if flag is None else flag
