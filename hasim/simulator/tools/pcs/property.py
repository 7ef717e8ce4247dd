"""`pcs property`: shows and sets cluster properties."""

import re
from collections import Counter

from hasim.core.cib import Cib, Element
from hasim.core.cib.duration import read_duration
from hasim.simulator.tools.crm.language.properties import PROPERTIES, list_properties
from hasim.simulator.tools.pcs.arguments import parse_assignments
from hasim.simulator.tools.pcs.cib_edits import update_nvset
from hasim.simulator.tools.pcs.command_registry import command, register_deprecated, register_unsupported
from hasim.simulator.tools.pcs.error_messages import format_invalid_options, format_invalid_value
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.quoting import format_pairs
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.stonith.sbd import check_timeout

READ_ONLY = ("cluster-infrastructure", "cluster-name", "dc-version", "have-watchdog", "last-lrm-refresh")
_REMOVED_IN_2 = ["crmd-transition-delay", "default-action-timeout", "default-resource-stickiness", "is-managed-default"]
_CHOICES = {
    "no-quorum-policy": ("demote", "freeze", "ignore", "stop", "suicide"),
    "stonith-action": ("off", "poweroff", "reboot"),
    "node-health-strategy": ("custom", "migrate-on-red", "none", "only-green", "progressive"),
    "placement-strategy": ("balanced", "default", "minimal", "utilization"),
}
_BOOLEAN = ("0", "1", "false", "n", "no", "off", "on", "true", "y", "yes")
_TEXT = ("fence-reaction",)
_NUMBER = re.compile(r"[+-]?(\d+|INFINITY)$")
_TIMES = ("s", "min")
_TIME = re.compile(r"\d+(s|sec|m|min|h|hr)?$")


def list_known_properties() -> list[str]:
    """Return the names of all properties that can be set, sorted."""
    return sorted(set(PROPERTIES) - set(READ_ONLY))


def _find_value_error(name: str, value: str) -> str:
    """Return a description of a property's valid values if `value` is invalid, or else an empty string.

    If a property has no list of valid values, `value` must have the same type as the default.
    """
    default = PROPERTIES.get(name) or ""
    if name in _TEXT:
        return ""
    if name in _CHOICES:
        return "" if value in _CHOICES[name] else format_quoted_list(_CHOICES[name])
    if default in ("true", "false"):
        return "" if value.lower() in _BOOLEAN else f"a pacemaker boolean value: {format_quoted_list(_BOOLEAN)}"
    if default.endswith("%"):
        valid = value[:-1].isdecimal() and value.endswith("%")
        return "" if valid else "a non-negative integer followed by '%' (e.g. 0%, 50%, 200%, ...)"
    if default.endswith(_TIMES) or name in (
        "stonith-watchdog-timeout",
        "priority-fencing-delay",
        "shutdown-lock-limit",
    ):
        valid = _TIME.match(value) is not None and read_duration(value) is not None
        return "" if valid else "time interval (e.g. 1, 2s, 3m, 4h, ...)"
    return "" if _NUMBER.match(value) else "an integer or INFINITY or -INFINITY"


@command("property set", "<name>=<value>...", options="--force -f", min_args=1)
def set_properties(run: Invocation, words: list[str]) -> None:
    """Set cluster properties. An empty value removes a property."""
    change_properties(run, parse_assignments(words))


@command("property unset", "<name>...", options="--force -f", min_args=1)
def unset_properties(run: Invocation, words: list[str]) -> None:
    """Remove cluster properties."""
    duplicated = [name for name, count in Counter(words).items() if count > 1]
    if duplicated and not run.force:
        raise PcsUsageError(f"duplicate argument{'s' * (len(duplicated) > 1)}: {format_quoted_list(duplicated)}")
    change_properties(run, dict.fromkeys(words, ""))


def change_properties(run: Invocation, given: dict[str, str]) -> None:
    """Set cluster properties, aborting on any error. An empty value deletes the property."""
    cib = run.cib
    present = cib.crm_config.first("cluster_property_set")
    attributes = present or Element("cluster_property_set", {"id": "cib-bootstrap-options"})
    now = [pair.get("name") or "" for pair in attributes.all("nvpair")]
    if run.release is not PcsRelease.V0_9:
        _check_removed(run, [name for name, value in given.items() if not value], now, attributes.id)
    _check_names(run, given)
    for name, value in given.items():
        problem = _find_value_error(name, value) if value and name in list_known_properties() else ""
        if problem and name == "stonith-watchdog-timeout":
            run.error(format_invalid_value(name, value, problem))
        elif problem:
            run.report_unknown(format_invalid_value(name, value, problem))
    watchdog = given.get("stonith-watchdog-timeout")
    if watchdog is not None and (watchdog or "stonith-watchdog-timeout" in now):
        if not watchdog or read_duration(watchdog) is not None:
            check_timeout(run, watchdog)
    run.raise_if_failed()
    changed = update_nvset(attributes, given.items(), collect_used_ids(cib))
    if present is None:
        run.store(cib.with_section(cib.crm_config.with_child(changed)))
    else:
        run.store(cib.edit(present, changed))


def _check_removed(run: Invocation, removed: list[str], now: list[str], set_id: str) -> None:
    missing = [name for name in removed if name not in now]
    if missing:
        plural = len(missing) > 1
        run.error_unless_forced(
            f"Cannot remove propert{'ies' if plural else 'y'} {format_quoted_list(missing)}, "
            f"{'they are' if plural else 'it is'} not present in property set '{set_id}'"
        )


def _check_names(run: Invocation, given: dict[str, str]) -> None:
    known = sorted(set(list_properties(run.context)) - set(READ_ONLY))
    if run.release is PcsRelease.V0_9:
        known += _REMOVED_IN_2
    banned = [name for name in given if name in READ_ONLY]
    unknown = [name for name, value in given.items() if value and name not in known and name not in READ_ONLY]
    if run.release is PcsRelease.V0_9:
        if unknown and not run.force:
            raise PcsError(f"unknown cluster property: '{unknown[0]}', (use --force to override)")
        return
    if unknown:
        run.report_unknown(format_invalid_options(unknown, known, "cluster property"))
    if banned:
        run.error(format_invalid_options(banned, known, "cluster property"))


def get_configured_properties(cib: Cib) -> dict[str, str]:
    """Return the properties that are set, sorted by name."""
    properties: dict[str, str] = {}
    for nvset in cib.crm_config.all("cluster_property_set"):
        for pair in nvset.all("nvpair"):
            properties[pair.get("name") or ""] = pair.get("value") or ""
    return dict(sorted(properties.items()))


def get_default_properties() -> dict[str, str]:
    """Return the default value of each property."""
    return {
        name: value or "" for name, value in PROPERTIES.items() if name not in ("dc-version", "cluster-infrastructure")
    }


@command("property defaults", "[<property>...]")
def show_defaults(run: Invocation, words: list[str]) -> None:
    """Show the default values of properties."""
    defaults = get_default_properties()
    if unknown := set(words) - set(defaults):
        raise PcsError(
            f"No default value for propert{'ies' if len(unknown) > 1 else 'y'}: {format_quoted_list(unknown)}"
        )
    run.out("\n".join(format_pairs(sorted(item for item in defaults.items() if item[0] in words or not words))))


@command(
    "property config",
    "[<property> | --all | --defaults]",
    options="--defaults --all -f",
    default_of="property",
    max_args=1,
)
def show_config(run: Invocation, words: list[str]) -> None:
    """Show the configured properties, a single property, all properties, or the default values."""
    everything, defaults = "--all" in run.options, "--defaults" in run.options
    if everything and defaults:
        raise PcsError("you cannot specify both --all and --defaults")
    if (everything or defaults) and words:
        raise PcsError("you cannot specify a property when using --all or --defaults")
    usual = get_default_properties()
    shown = usual if everything or defaults else {}
    if not defaults:
        shown = {**shown, **get_configured_properties(run.cib)}
    if words:
        shown = {name: value for name, value in shown.items() if name == words[0]}
        shown = shown or {name: value for name, value in usual.items() if name == words[0]}
    run.out("\n".join(["Cluster Properties:", *(f" {name}: {value}" for name, value in sorted(shown.items()))]))


register_unsupported("property describe", "Describe cluster properties.", "--full --output-format")
register_deprecated("property list|show", "property config")
