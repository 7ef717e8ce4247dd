"""Generate the tables of docs/reference/settings.md."""

from collections import Counter
from collections.abc import Iterator

from hasim.core.cib import Dialect
from hasim.core.properties import NEWER_NAMES
from hasim.simulator.stack.corosync.conf_keys import KEYS, ConfKey, KeySupport
from hasim.simulator.stack.support.settings import SETTINGS, WARNED, SettingScope, SettingSupport, SupportEntry

STATUSES = {
    SettingSupport.RECORDED: (
        "recorded",
        "A recording in `tests/data` uses the setting, and hasim matches the results of real Pacemaker 2.1.5 nodes.",
    ),
    SettingSupport.SCHEDULER: (
        "scheduler",
        "Only the scheduler reads the setting, and the scheduler is [verified](coverage.md#scheduler).",
    ),
    SettingSupport.INFORMATIONAL: ("informational", "The setting has no effect in hasim or in Pacemaker."),
    SettingSupport.UNVERIFIED: ("unverified", "The setting is simulated but has not been verified on real nodes."),
    SettingSupport.MINOR: (
        "not simulated (minor)",
        "The setting matters only for diagnostics, access control, or overloaded and hung nodes.",
    ),
    SettingSupport.IGNORED: (
        "not simulated",
        "The setting can affect placement or recovery, so `hasim check` reports an inconclusive result.",
    ),
}
TITLES = {
    SettingScope.CLUSTER: "Cluster properties",
    SettingScope.RESOURCE: "Resource meta-attributes",
    SettingScope.OPERATION: "Operation meta-attributes",
}
KEY_STATUSES = {KeySupport.HONORED: "simulated", KeySupport.HARMLESS: "no effect", KeySupport.REFUSED: "not simulated"}


def render_statuses() -> Iterator[str]:
    """Yield the table that explains each status."""
    counts = Counter(setting.support for table in SETTINGS.values() for setting in table.values())
    yield from ("| Status | Meaning | Warning | Settings |", "|---|---|---|---:|")
    for support, (label, meaning) in STATUSES.items():
        yield f"| {label} | {meaning} | {'yes' if support in WARNED else 'no'} | {counts[support]} |"


def render_settings() -> Iterator[str]:
    """Yield one section for each kind of Pacemaker setting."""
    for scope, table in SETTINGS.items():
        yield from (f"## {TITLES[scope]}", "", "| Name | Status | Recording | Notes |", "|---|---|---|---|")
        yield from (_format_row(table[name]) for name in sorted(table))
        yield ""


def _format_row(setting: SupportEntry) -> str:
    newer = f"Pacemaker 3.0 also calls it `{NEWER_NAMES[setting.name]}`." if setting.name in NEWER_NAMES else ""
    default = f"Default: `{setting.default}`." if setting.default else ""
    notes = " ".join(filter(None, (setting.note, newer, default)))
    recording = f"`{setting.recording}`" if setting.recording else ""
    return f"| `{setting.name}` | {STATUSES[setting.support][0]} | {recording} | {notes} |"


def render_corosync_keys() -> Iterator[str]:
    """Yield the table of the keys of corosync.conf."""
    yield from ("| Key | Status | Notes |", "|---|---|---|")
    yield from (f"| `{path}` | {KEY_STATUSES[key.part]} | {_describe_limits(key)} |" for path, key in KEYS.items())


def _describe_limits(key: ConfKey) -> str:
    if key.part is not KeySupport.REFUSED:
        return ""
    notes = []
    if values := [f"`{value}`" for value in sorted(key.allowed) if value]:
        notes.append(f"Accepted values: {', '.join(values)}.")
    if key.dialects != frozenset(Dialect):
        notes.append(f"Applies to dialects: {', '.join(each.value for each in Dialect if each in key.dialects)}.")
    return " ".join(notes)
