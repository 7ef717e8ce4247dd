"""Lookup, parsing and enablement of systemd unit files."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from hasim.core.cib import is_number
from hasim.simulator.linux.filesystem import FileSystem, FileType
from hasim.simulator.linux.process import SIGNALS
from hasim.util.caching import cache_by_value

LOCAL = "/etc/systemd/system"
VENDOR = "/usr/lib/systemd/system"
_UNITS = {
    name: milliseconds
    for names, milliseconds in (
        ("us usec", 0.001),
        ("ms msec", 1),
        ("s sec second seconds", 1000),
        ("m min minute minutes", 60_000),
        ("h hr hour hours", 3_600_000),
        ("d day days", 86_400_000),
        ("w week weeks", 604_800_000),
    )
    for name in names.split()
}
_START_LIMITS = ("StartLimitBurst", "StartLimitIntervalSec", "StartLimitInterval")
_TRUE = frozenset({"1", "yes", "true", "on"})


def normalize_unit_name(unit: str) -> str:
    """Append ``.service`` to a name without a unit suffix."""
    suffixes = (".service", ".target", ".socket", ".timer", ".mount", ".path", ".slice", ".scope", ".device", ".swap")
    return unit if unit.endswith(suffixes) else unit + ".service"


def parse_time_span(text: str) -> int | None:
    """Parse a systemd.time(7) span into milliseconds, or return None for ``infinity``. The default unit is seconds."""
    if text.strip() == "infinity":
        return None
    parts = re.findall(r"([0-9]{1,20}(?:\.[0-9]+)?)\s*([a-z]*)", text)
    return sum(int(float(number) * _UNITS.get(unit, 1000)) for number, unit in parts)


@dataclass(frozen=True, slots=True)
class ExecCommand:
    """An Exec line. `ignore` is set by a leading ``-`` and makes failures count as success."""

    words: tuple[str, ...]
    ignore: bool = False

    @property
    def path(self) -> str:
        """The program's path."""
        return self.words[0]


@dataclass(frozen=True, slots=True)
class UnitFile:
    """A unit file; `text` includes its drop-ins."""

    name: str
    path: str
    text: str
    drop_ins: tuple[str, ...] = ()

    def get_all(self, section: str, key: str) -> tuple[str, ...]:
        """Return all values of a setting; an empty assignment resets the list."""
        return _parse(self.text).get((section, key), ())

    def get(self, section: str, key: str, default: str = "") -> str:
        """Return the last value of a setting."""
        values = self.get_all(section, key)
        return values[-1] if values else default

    def get_unit_names(self, key: str, section: str = "Unit") -> tuple[str, ...]:
        """Return the units in a list setting such as Requires or After."""
        return tuple(name for value in self.get_all(section, key) for name in value.split())

    @property
    def description(self) -> str:
        """The unit's Description setting, or its name if that is not set."""
        return self.get("Unit", "Description", self.name)

    @property
    def type(self) -> str:
        """The type of the service: simple, forking, notify, oneshot and so on."""
        return self.get("Service", "Type", "simple")

    def get_commands(self, key: str) -> tuple[ExecCommand, ...]:
        """Return the commands of an Exec setting."""
        return tuple(_parse_command(value) for value in self.get_all("Service", key))

    def get_time_span(self, key: str, default: int | None) -> int | None:
        """Return a service time setting in milliseconds, or None for ``infinity``."""
        value = self.get("Service", key)
        return parse_time_span(value) if value else default

    def get_timeout(self, key: str, default: int) -> int | None:
        """Return a timeout in milliseconds, falling back to TimeoutSec. Return None if the timeout is disabled."""
        return self.get_time_span(key, self.get_time_span("TimeoutSec", default)) or None

    def get_boolean(self, key: str, default: bool = False) -> bool:
        """Return a boolean service setting."""
        value = self.get("Service", key)
        return value.lower() in _TRUE if value else default

    @property
    def start_limit(self) -> tuple[int, int | None]:
        """The start rate limit as (burst, interval in milliseconds); a burst of 0 disables it."""
        settings = {key: self.get("Unit", key) or self.get("Service", key) for key in _START_LIMITS}
        burst, span = settings["StartLimitBurst"], settings["StartLimitIntervalSec"] or settings["StartLimitInterval"]
        return int(burst) if is_number(burst) else 5, parse_time_span(span) if span else 10_000

    @property
    def kill_signal(self) -> int:
        """The signal that systemd sends to stop the service."""
        return SIGNALS.get(self.get("Service", "KillSignal", "SIGTERM").removeprefix("SIG"), 15)

    @property
    def success_statuses(self) -> frozenset[int]:
        """The exit statuses that count as success in addition to 0."""
        words = " ".join(self.get_all("Service", "SuccessExitStatus")).split()
        return frozenset(int(word) for word in words if is_number(word))


def _parse_command(value: str) -> ExecCommand:
    prefix = re.match(r"[-@:+!]*", value)
    marks = prefix.group() if prefix else ""
    tokens = re.findall(r"'[^']*'|\"[^\"]*\"|\S+", value[len(marks) :])
    words = tuple(re.sub(r"^(['\"])(.*)\1$", r"\2", word) for word in tokens)
    return ExecCommand(words or ("",), "-" in marks)


@cache_by_value(256)
def _parse(text: str) -> Mapping[tuple[str, str], tuple[str, ...]]:
    settings: dict[tuple[str, str], tuple[str, ...]] = {}
    section = ""
    for line in _iter_logical_lines(text):
        if line.startswith("[") and line.endswith("]"):
            section = line[1:-1]
        elif "=" in line:
            key, _, value = (part.strip() for part in line.partition("="))
            settings[section, key] = (*settings.get((section, key), ()), value) if value else ()
    return settings


def _iter_logical_lines(text: str) -> Iterator[str]:
    """Yield logical lines, skipping comments and joining continuations."""
    pending = ""
    for line in text.splitlines():
        if line.lstrip().startswith(("#", ";")):
            continue
        pending += line.strip()
        if pending.endswith("\\"):
            pending = pending[:-1].rstrip() + " "
        else:
            if pending:
                yield pending
            pending = ""
    if pending:
        yield pending


def read_unit(files: FileSystem, name: str) -> UnitFile | None:
    """Read a unit and its drop-ins, or return None if it has no file.

    /etc/systemd/system overrides /usr/lib/systemd/system. A masked unit has the path /dev/null and no text.
    """
    for directory in (LOCAL, VENDOR):
        path = f"{directory}/{name}"
        entry = files.find(path, follow=False)
        if entry is None:
            continue
        if entry.kind is FileType.LINK and files.exists(path) and files.resolve(path) == "/dev/null":
            return UnitFile(name, "/dev/null", "")
        if not files.is_file(path):
            continue
        drop_ins = tuple(_find_drop_ins(files, name))
        text = "\n".join(
            [files.read(path), *(files.read(drop_in) for drop_in in drop_ins), *_iter_install_dependencies(files, name)]
        )
        return UnitFile(name, files.resolve(path), text, drop_ins)
    return None


def _find_drop_ins(files: FileSystem, name: str) -> Iterator[str]:
    for directory in (VENDOR, LOCAL):
        folder = f"{directory}/{name}.d"
        if files.is_dir(folder):
            paths = (f"{folder}/{entry}" for entry in files.listdir(folder) if entry.endswith(".conf"))
            yield from filter(files.is_file, paths)


def _iter_install_dependencies(files: FileSystem, name: str) -> Iterator[str]:
    """Yield the dependencies that enabled units add through ``RequiredBy`` and ``WantedBy``."""
    for kind, key in (("requires", "Requires"), ("wants", "Wants")):
        folder = f"{LOCAL}/{name}.{kind}"
        if name.endswith(".service") and files.is_dir(folder) and (others := files.listdir(folder)):
            yield f"[Unit]\n{key}={' '.join(others)}"


def list_units(files: FileSystem) -> list[str]:
    """Return the sorted names of all unit files."""
    names: set[str] = set()
    for directory in (LOCAL, VENDOR):
        if files.is_dir(directory):
            names.update(name for name in files.listdir(directory) if not name.endswith((".wants", ".requires", ".d")))
    return sorted(names)


def list_enablement_links(unit: UnitFile) -> list[str]:
    """Return the symbolic links that ``systemctl enable`` creates."""
    wanted = [f"{LOCAL}/{target}.wants/{unit.name}" for target in unit.get_unit_names("WantedBy", "Install")]
    required = [f"{LOCAL}/{target}.requires/{unit.name}" for target in unit.get_unit_names("RequiredBy", "Install")]
    return wanted + required + [f"{LOCAL}/{alias}" for alias in unit.get_unit_names("Alias", "Install")]


def get_enablement(files: FileSystem, unit: UnitFile) -> str:
    """Return the output of ``systemctl is-enabled``: enabled, disabled, static or masked."""
    if unit.path == "/dev/null":
        return "masked"
    links = list_enablement_links(unit)
    if not links:
        return "static"
    return "enabled" if any(files.find(link, follow=False) for link in links) else "disabled"


def list_boot_units(files: FileSystem) -> list[str]:
    """Return the units that multi-user.target requires, followed by the units that it wants."""
    folders = [f"{LOCAL}/multi-user.target.{kind}" for kind in ("requires", "wants")]
    return [name for folder in folders if files.is_dir(folder) for name in files.listdir(folder)]
