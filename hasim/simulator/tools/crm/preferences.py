"""The preferences of crm (`crm options`): their names, defaults, possible values and current values."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from hasim.data import load_toml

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


def _build_preference(default: str, type: str = "", values: Sequence[str] = ()) -> Preference:
    checks: dict[str, Check] = {
        "color": _check_color,
        "boolean": _check_boolean,
        "choice": _make_choice_check(*values),
        "choices": _make_multi_choice_check(*values),
    }
    return Preference(default, checks[type] if type else _check_any)


PREFERENCES = {name: _build_preference(**fields) for name, fields in load_toml("crmsh")["preferences"].items()}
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
