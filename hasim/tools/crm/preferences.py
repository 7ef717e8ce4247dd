"""The preferences of crm (`crm options`): their names, defaults, possible values and current values."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

TRUE = ("yes", "true", "on", "1")
FALSE = ("no", "false", "off", "0")
_COLORS = (
    *("black", "blue", "green", "cyan", "red", "magenta", "yellow", "white"),
    *("bold", "blink", "dim", "reverse", "underline", "normal"),
)

Check = Callable[[str], str]
"""A validator that returns an error message for an invalid value and an empty string for a valid one."""


def _check_any(value: str) -> str:
    return ""


def _check_boolean(value: str) -> str:
    known = (*TRUE, *FALSE)
    return "" if value.lower() in known else f"Not a boolean: {value.lower()} (try one of: {', '.join(known)})"


def _make_choice_check(*known: str) -> Check:
    return lambda value: "" if value in known else f"{value} not in {', '.join(known)}"


def _make_multi_choice_check(*known: str) -> Check:
    def check(value: str) -> str:
        return "" if all(part.strip() in known for part in value.split(",")) else f"{value} not in {', '.join(known)}"

    return check


def _check_color(value: str) -> str:
    return "" if all(part in _COLORS for part in value.split(" ")) else f"Invalid color {value}"


@dataclass(frozen=True, slots=True)
class Preference:
    """A preference's default value and validator."""

    default: str
    check: Check = _check_any


PREFERENCES: dict[str, Preference] = {
    "color.attr_name": Preference("cyan", _check_color),
    "color.attr_value": Preference("red", _check_color),
    "color.error": Preference("red bold", _check_color),
    "color.help_block": Preference("cyan", _check_color),
    "color.help_header": Preference("normal bold", _check_color),
    "color.help_keyword": Preference("blue bold underline", _check_color),
    "color.help_topic": Preference("yellow bold", _check_color),
    "color.id_reference": Preference("green", _check_color),
    "color.identifier": Preference("normal", _check_color),
    "color.info": Preference("cyan", _check_color),
    "color.keyword": Preference("yellow", _check_color),
    "color.ok": Preference("green bold", _check_color),
    "color.resource_reference": Preference("green", _check_color),
    "color.score": Preference("magenta", _check_color),
    "color.style": Preference("color", _make_multi_choice_check("plain", "color-always", "color", "uppercase")),
    "color.ticket": Preference("magenta", _check_color),
    "color.warn": Preference("yellow bold", _check_color),
    "core.OCF_1_1_SUPPORT": Preference("no", _check_boolean),
    "core.add_quotes": Preference("yes", _check_boolean),
    "core.check_frequency": Preference("always", _make_choice_check("always", "on-verify", "never")),
    "core.check_mode": Preference("strict", _make_choice_check("strict", "relaxed")),
    "core.debug": Preference("no", _check_boolean),
    "core.dot": Preference(""),
    "core.dotty": Preference(""),
    "core.editor": Preference("/usr/bin/vim"),
    "core.force": Preference("no", _check_boolean),
    "core.ignore_missing_metadata": Preference("no", _check_boolean),
    "core.lock_timeout": Preference("120"),
    "core.manage_children": Preference("ask", _make_choice_check("ask", "never", "always")),
    "core.obscure_pattern": Preference("passw*"),
    "core.pager": Preference("/usr/bin/less"),
    "core.ptest": Preference("/usr/sbin/crm_simulate"),
    "core.report_tool_options": Preference(""),
    "core.skill_level": Preference("expert", _make_choice_check("operator", "administrator", "expert")),
    "core.sort_elements": Preference("yes", _check_boolean),
    "core.user": Preference(""),
    "core.wait": Preference("no", _check_boolean),
    "path.crm_daemon_user": Preference("hacluster"),
    "path.ocf_root": Preference("/usr/lib/ocf"),
}
"""All crmsh 4.4.1 preferences in display order, keyed by ``section.name``."""

PACKAGE_DEFAULTS = {
    "core.debug": "false",
    "core.wait": "false",
    "core.force": "false",
    "path.ocf_root": "/usr/lib/ocf",
    "path.crm_daemon_user": "hacluster",
    "color.style": "color",
}
"""The values set by the crmsh package's configuration file, in file order."""


@dataclass
class Preferences:
    """The current preference values, as set by command-line options or ``crm options``."""

    values: dict[str, str] = field(default_factory=lambda: dict(PACKAGE_DEFAULTS))

    def get(self, name: str) -> str:
        """Return the value of a preference."""
        return self.values.get(name, PREFERENCES[name].default)

    def set(self, name: str, value: str) -> str:
        """Set a preference. If the name or value is invalid, change nothing and return an error message."""
        if name not in PREFERENCES:
            section = name.split(".")[0]
            known = any(known_name.startswith(f"{section}.") for known_name in PREFERENCES)
            return f"Setting invalid option {name}" if known else f"Setting invalid section {section}"
        problem = PREFERENCES[name].check(value)
        if not problem:
            self.values[name] = value
        return problem

    def is_on(self, name: str) -> bool:
        """Return the value of a Boolean preference."""
        return self.get(name).lower() in TRUE

    @property
    def force(self) -> bool:
        """Whether questions are answered with yes (--force)."""
        return self.is_on("core.force")

    @force.setter
    def force(self, value: bool) -> None:
        self.values["core.force"] = "True" if value else "false"

    @property
    def wait(self) -> bool:
        """Whether to wait after each command until the cluster is idle (--wait)."""
        return self.is_on("core.wait")

    @wait.setter
    def wait(self, value: bool) -> None:
        self.values["core.wait"] = "True" if value else "false"
