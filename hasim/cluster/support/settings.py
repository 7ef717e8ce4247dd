"""The cluster properties and meta-attributes of Pacemaker 1.1, 2.1, and 3.0, with their level of support.

`tests/cluster/test_settings.py` checks the table against the recordings.
`docs/reference/settings.md` is generated from it.
Pacemaker also ignores names that are not in the table. Agents use such names to store their own data.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from enum import Enum
from typing import Final

from hasim.cib import Cib, Element
from hasim.cib.duration import read_duration
from hasim.cib.identity_cache import cache_by_identity
from hasim.cib.ids import ElementIdIndex
from hasim.cib.schema.enumerations import has_legacy_schema
from hasim.cib.value_parsing import parse_boolean
from hasim.i18n import translate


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
class Setting:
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


def _list_recorded(recording: str, names: str, note: str = "") -> list[Setting]:
    path = recording if "/" in recording else f"setting-sessions/{recording}"
    return [Setting(name, SettingSupport.RECORDED, path, note=note) for name in names.split()]


def _list_settings(support: SettingSupport, names: str, note: str = "", default: str = "") -> list[Setting]:
    return [Setting(name, support, default=default, note=note) for name in names.split()]


_SCHEDULER, _INFORMATIONAL = SettingSupport.SCHEDULER, SettingSupport.INFORMATIONAL
_UNVERIFIED, _MINOR, _IGNORED = SettingSupport.UNVERIFIED, SettingSupport.MINOR, SettingSupport.IGNORED
_REMOVED_IN_2 = "Removed in Pacemaker 2.0."
_REMOVED_IN_3 = "Removed in Pacemaker 3.0."
_NO_TIMEOUT = "Simulated elections and joins never time out."
_STUCK_CANCEL = (
    "Known difference: in Pacemaker 2.1.5, entering maintenance mode blocks the transition if a monitor is delayed by "
    "more than five minutes and has not run yet."
)
_ALL_INPUTS = "All scheduler inputs are kept."

_PROPERTIES = (
    *_list_recorded("action-limits", "batch-limit node-action-limit stop-all-resources"),
    *_list_recorded("concurrent-fencing", "concurrent-fencing", "The default is true, as in Pacemaker 3.0."),
    *_list_recorded("crmd-transition-delay", "crmd-transition-delay", "The older name of `transition-delay`."),
    *_list_recorded("disabled-monitor", "stop-orphan-actions"),
    *_list_recorded("fence-reaction", "fence-reaction"),
    *_list_recorded("fencing-attempts", "stonith-max-attempts"),
    *_list_recorded("fencing-timeout", "stonith-timeout"),
    *_list_recorded("migration-limit", "migration-limit"),
    *_list_recorded("no-probes", "enable-startup-probes"),
    *_list_recorded("node-health", "node-health-strategy node-health-base"),
    *_list_recorded("node-health", "node-health-green node-health-yellow node-health-red"),
    *_list_recorded("on-fail-fence", "stonith-enabled stonith-action"),
    *_list_recorded("priority-fencing", "priority-fencing-delay"),
    *_list_recorded("quorum-policies", "no-quorum-policy no-quorum-policy=demote no-quorum-policy=freeze"),
    *_list_recorded("recheck-fencing", "cluster-recheck-interval"),
    *_list_recorded("shutdown-escalation", "shutdown-escalation"),
    *_list_recorded("startup-fencing", "startup-fencing dc-deadtime"),
    *_list_recorded("transition-delay", "transition-delay"),
    *_list_recorded(
        "watchdog-without-sbd",
        "stonith-watchdog-timeout have-watchdog",
        "The recording does not use SBD, so watchdog resets have not been verified on real nodes.",
    ),
    *_list_recorded("real-sessions/orphans", "stop-orphan-resources"),
    *_list_recorded("real-sessions/properties", "placement-strategy symmetric-cluster"),
    *_list_recorded("real-sessions/start-fails", "start-failure-is-fatal"),
    *_list_recorded("recorded-sessions/line-by-line", "no-quorum-policy=ignore"),
    *_list_recorded("recorded-sessions/maintenance", "maintenance-mode"),
    *_list_recorded("recorded-sessions/quorum-stop", "no-quorum-policy=stop"),
    *_list_recorded("daemon-sessions/suicide-split", "no-quorum-policy=suicide"),
    *_list_settings(_UNVERIFIED, "no-quorum-policy=fence", "Pacemaker 3.0 uses this name for `suicide`."),
    *_list_recorded("daemon-sessions/shutdown-lock-refresh", "shutdown-lock"),
    *_list_recorded("daemon-sessions/shutdown-lock-limit", "shutdown-lock-limit"),
    *_list_settings(_SCHEDULER, "cluster-name", "The value of `#cluster-name` in rules."),
    *_list_settings(_SCHEDULER, "fence-remote-without-quorum node-pending-timeout"),
    *_list_settings(
        _INFORMATIONAL, "dc-version cluster-infrastructure", "The cluster sets this property automatically."
    ),
    *_list_settings(
        _INFORMATIONAL, "last-lrm-refresh", "Like any configuration change, a new value starts a transition."
    ),
    *_list_settings(_INFORMATIONAL, "expected-quorum-votes", "Not used with Corosync 2 or later."),
    *_list_settings(_UNVERIFIED, "fence-reaction=panic", "The node resets itself."),
    *_list_settings(_MINOR, "cluster-delay", "The DC waits indefinitely for the result of an action.", "60s"),
    *_list_settings(_MINOR, "cluster-ipc-limit", "Messages between daemons are never queued.", "500"),
    *_list_settings(_MINOR, "election-timeout", _NO_TIMEOUT, "2min"),
    *_list_settings(_MINOR, "join-integration-timeout crmd-integration-timeout", _NO_TIMEOUT, "3min"),
    *_list_settings(_MINOR, "join-finalization-timeout crmd-finalization-timeout", _NO_TIMEOUT, "30min"),
    *_list_settings(_MINOR, "enable-acl", "Every command runs as root.", "false"),
    *_list_settings(_MINOR, "load-threshold", "Simulated machines have no load.", "80%"),
    *_list_settings(_MINOR, "notification-agent", f"{_REMOVED_IN_2} Use alerts.", "/dev/null"),
    *_list_settings(_MINOR, "notification-recipient", f"{_REMOVED_IN_2} Use alerts."),
    *_list_settings(_MINOR, "pe-error-series-max", _ALL_INPUTS, "-1"),
    *_list_settings(_MINOR, "pe-input-series-max", _ALL_INPUTS, "4000"),
    *_list_settings(_MINOR, "pe-warn-series-max", _ALL_INPUTS, "5000"),
    *_list_settings(_IGNORED, "default-action-timeout", f"{_REMOVED_IN_2} Use `op_defaults`.", "20s"),
    *_list_settings(
        _IGNORED,
        "default-resource-stickiness",
        f"{_REMOVED_IN_2} Simulated only with an older schema, as in dialect 1.1.",
        "0",
    ),
    *_list_settings(_IGNORED, "is-managed-default", f"{_REMOVED_IN_2} Use `rsc_defaults`.", "true"),
    *_list_settings(_IGNORED, "default-migration-threshold", f"{_REMOVED_IN_2} Use `rsc_defaults`."),
    *_list_settings(_IGNORED, "default-resource-failure-stickiness", _REMOVED_IN_2, "0"),
    *_list_settings(_IGNORED, "remove-after-stop", _REMOVED_IN_3, "false"),
)

_RESOURCE_META = (
    *_list_recorded("clone-order", "clone-min interleave ordered"),
    *_list_recorded("critical", "critical is-managed maintenance migration-threshold"),
    *_list_recorded("loose-groups", "collocated"),
    *_list_recorded("migration-limit", "allow-migrate"),
    *_list_recorded("multiple-active", "multiple-active"),
    *_list_recorded("node-health", "allow-unhealthy-nodes"),
    *_list_recorded("notifications", "notify promotable"),
    *_list_recorded("priority-fencing", "priority"),
    *_list_recorded("restart-container", "container"),
    *_list_recorded("transition-delay", "target-role"),
    *_list_recorded("unfencing", "provides requires"),
    *_list_recorded("unique-clones", "globally-unique clone-max clone-node-max promoted-max promoted-node-max"),
    *_list_recorded("real-sessions/stickiness", "resource-stickiness"),
    *_list_recorded("recorded-sessions/failure-expires", "failure-timeout"),
    *_list_settings(_SCHEDULER, "master-max master-node-max remote-allow-migrate"),
    *_list_settings(_INFORMATIONAL, "description clone-state"),
    *_list_settings(
        _UNVERIFIED,
        "remote-node remote-addr remote-port remote-connect-timeout container-attribute-target=host",
        "The nodes used for the recordings cannot run virtual machines or containers.",
    ),
    *_list_settings(_SCHEDULER, "container-attribute-target"),
    *_list_settings(_IGNORED, "restart-type", _REMOVED_IN_3, "ignore"),
    *_list_settings(_IGNORED, "isolation isolation-host isolation-instance isolation-wrapper", _REMOVED_IN_2),
)

_OPERATION_META = (
    *_list_recorded("delayed-monitor", "name interval"),
    *_list_recorded("delayed-start", "start-delay", _STUCK_CANCEL),
    *_list_recorded("disabled-monitor", "enabled"),
    *_list_recorded("on-fail-demote", "role on-fail on-fail=demote"),
    *_list_recorded("on-fail-fence", "on-fail=fence"),
    *_list_recorded("operation-defaults", "on-fail=restart"),
    *_list_recorded("record-pending", "record-pending"),
    *_list_recorded("restart-container", "on-fail=restart-container"),
    *_list_recorded("shutdown-escalation", "timeout"),
    *_list_recorded("real-sessions/on-fail", "on-fail=block on-fail=ignore on-fail=stop"),
    *_list_recorded("real-sessions/start-on-fail", "on-fail=standby"),
    *_list_settings(_INFORMATIONAL, "description"),
    *_list_settings(_UNVERIFIED, "interval-origin", _STUCK_CANCEL),
    *_list_settings(_IGNORED, "can_fail", _REMOVED_IN_3, "false"),
    *_list_settings(_IGNORED, "requires", f"{_REMOVED_IN_2} Use the resource meta-attribute."),
)

SETTINGS: Final = {
    SettingScope.CLUSTER: {setting.name: setting for setting in _PROPERTIES},
    SettingScope.RESOURCE: {setting.name: setting for setting in _RESOURCE_META},
    SettingScope.OPERATION: {setting.name: setting for setting in _OPERATION_META},
}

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
"""The names that later releases of Pacemaker 3.0 prefer for some cluster properties."""
_OLDER_NAMES: Final = {newer: older for older, newer in NEWER_NAMES.items()}
_SCOPES: Final = {
    "crm_config": SettingScope.CLUSTER,
    "resources": SettingScope.RESOURCE,
    "rsc_defaults": SettingScope.RESOURCE,
    "op_defaults": SettingScope.OPERATION,
}


@dataclass(frozen=True, slots=True)
class SettingUse:
    """A setting with its value, as it is written in a configuration."""

    scope: SettingScope
    name: str
    value: str

    def __str__(self) -> str:
        return f"{self.name}={self.value}"

    def find_setting(self) -> Setting | None:
        """Return the row of the table that applies, or None if Pacemaker does not know the name."""
        table, name = SETTINGS[self.scope], _OLDER_NAMES.get(self.name, self.name)
        setting = table.get(f"{name}={self.value.lower()}") or table.get(name)
        if (
            setting is None
            and self.scope is SettingScope.CLUSTER
            and "-" not in name
            and name.replace("_", "-") in table
        ):
            # Pacemaker 1.1 also accepts many properties with underscores.
            return Setting(name, SettingSupport.IGNORED, default=table[name.replace("_", "-")].default)
        return setting


def iter_setting_uses(configuration: Element) -> Iterator[SettingUse]:
    """Yield every property and meta-attribute in a configuration, whether or not its rules currently apply."""
    references = ElementIdIndex(configuration)
    for section in configuration.children:
        if section.tag in _SCOPES:
            yield from _iter_uses(section, _SCOPES[section.tag], references)


def _iter_uses(element: Element, scope: SettingScope, references: ElementIdIndex) -> Iterator[SettingUse]:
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
    """Return the settings in a CIB that the user must be warned about, each with one of `WARNED`.

    Examples
    --------
    >>> from hasim.importers import parse_config
    >>> cib = parse_config("property load-threshold=50% election-timeout=120s stonith-enabled=false").cib
    >>> [(str(use), support.name) for use, support in find_unsimulated_settings(cib).items()]
    [('load-threshold=50%', 'MINOR')]
    """
    uses = _find_unsimulated(cib.configuration)
    if uses and has_legacy_schema(cib):
        return {use: support for use, support in uses.items() if use.name != "default-resource-stickiness"}
    return uses


@cache_by_identity(16)
def _find_unsimulated(configuration: Element) -> dict[SettingUse, SettingSupport]:
    return {
        use: setting.support
        for use in iter_setting_uses(configuration)
        if (setting := use.find_setting()) and setting.support in WARNED and not _is_default(use.value, setting.default)
    }


def format_setting_warnings(uses: Mapping[SettingUse, SettingSupport], lang: str = "en") -> list[str]:
    """Return one line for each kind of warning about the results of `find_unsimulated_settings`."""
    return [
        translate(
            "import.note",
            lang,
            done=translate(f"import.{key}.handling", lang, settings=settings),
            means=translate(f"import.{key}.consequence", lang),
        )
        for key, settings in group_setting_uses(uses).items()
    ]


def group_setting_uses(uses: Mapping[SettingUse, SettingSupport]) -> dict[str, str]:
    """Return comma-separated settings, grouped by the message key of the import note that reports them."""
    groups = {support: [str(use) for use in uses if uses[use] is support] for support in WARNED}
    return {f"settings.{support.value}": ", ".join(names) for support, names in groups.items() if names}


def _is_default(value: str, default: str) -> bool:
    if value.lower() in ("", "#default", default):
        return True
    if default in ("true", "false"):
        return parse_boolean(value) == parse_boolean(default)
    return read_duration(default) is not None and read_duration(value) == read_duration(default)
