"""systemd's unit files: finding and parsing the file of a unit, and which units are enabled."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import lru_cache

from hasim.linux.filesystem import FileSystem, FileType
from hasim.linux.process import SIGNALS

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
    """The unit's name with its suffix, ``.service`` if none is given: ``pacemaker`` -> ``pacemaker.service``."""
    suffixes = (".service", ".target", ".socket", ".timer", ".mount", ".path", ".slice", ".scope", ".device", ".swap")
    return unit if unit.endswith(suffixes) else unit + ".service"


def parse_time_span(text: str) -> int | None:
    """A time span as in systemd.time(7), in ms, or None for ``infinity``; a number without a unit is in seconds."""
    if text.strip() == "infinity":
        return None
    parts = re.findall(r"(\d+(?:\.\d+)?)\s*([a-z]*)", text)
    return sum(int(float(number) * _UNITS.get(unit, 1000)) for number, unit in parts)


@dataclass(frozen=True, slots=True)
class ExecCommand:
    """The command of an Exec line. ``ignore`` is set by a leading ``-``: a failure then counts as success."""

    words: tuple[str, ...]
    ignore: bool = False

    @property
    def path(self) -> str:
        """The program's path."""
        return self.words[0]


@dataclass(frozen=True, slots=True)
class UnitFile:
    """A unit as read from the disk: the path of its file, and the text of the file and all drop-ins."""

    name: str
    path: str
    text: str
    drop_ins: tuple[str, ...] = ()

    def get_all(self, section: str, key: str) -> tuple[str, ...]:
        """All values of a setting, in order; an empty value clears those before it."""
        return _parse(self.text).get((section, key), ())

    def get(self, section: str, key: str, default: str = "") -> str:
        """The last value of a setting."""
        found = self.get_all(section, key)
        return found[-1] if found else default

    def get_unit_names(self, key: str, section: str = "Unit") -> tuple[str, ...]:
        """The names in a setting that lists units, such as Requires or After."""
        return tuple(name for value in self.get_all(section, key) for name in value.split())

    @property
    def description(self) -> str:
        """The Description of the unit, or its name without one."""
        return self.get("Unit", "Description", self.name)

    @property
    def type(self) -> str:
        """The type of the service: simple, forking, notify, oneshot and so on."""
        return self.get("Service", "Type", "simple")

    def get_commands(self, key: str) -> tuple[ExecCommand, ...]:
        """The commands of one kind: ExecStartPre, ExecStart, ExecStop and so on."""
        return tuple(_command(value) for value in self.get_all("Service", key))

    def get_time_span(self, key: str, default: int | None) -> int | None:
        """A time setting of the service in ms; None for ``infinity``."""
        given = self.get("Service", key)
        return parse_time_span(given) if given else default

    def get_timeout(self, key: str, default: int) -> int | None:
        """A time limit of the service in ms, by its own setting or by TimeoutSec; None for no limit (0 or infinity)."""
        return self.get_time_span(key, self.get_time_span("TimeoutSec", default)) or None

    def get_boolean(self, key: str, default: bool = False) -> bool:
        """A yes/no setting of the service."""
        given = self.get("Service", key)
        return given.lower() in _TRUE if given else default

    @property
    def start_limit(self) -> tuple[int, int | None]:
        """How many starts are allowed in how many ms: by default 5 in 10 s. 0 is no limit; systemd.unit(5)."""
        known = {key: self.get("Unit", key) or self.get("Service", key) for key in _START_LIMITS}
        burst, span = known["StartLimitBurst"], known["StartLimitIntervalSec"] or known["StartLimitInterval"]
        return int(burst) if burst.isdigit() else 5, parse_time_span(span) if span else 10_000

    @property
    def kill_signal(self) -> int:
        """The signal that systemd sends to stop the service."""
        return SIGNALS.get(self.get("Service", "KillSignal", "SIGTERM").removeprefix("SIG"), 15)

    @property
    def success_statuses(self) -> frozenset[int]:
        """The exit statuses that count as success in addition to 0."""
        words = " ".join(self.get_all("Service", "SuccessExitStatus")).split()
        return frozenset(int(word) for word in words if word.isdigit())


def _command(value: str) -> ExecCommand:
    prefix = re.match(r"[-@:+!]*", value)
    marks = prefix.group() if prefix else ""
    found = re.findall(r"'[^']*'|\"[^\"]*\"|\S+", value[len(marks) :])
    words = tuple(re.sub(r"^(['\"])(.*)\1$", r"\2", word) for word in found)
    return ExecCommand(words or ("",), "-" in marks)


@lru_cache(maxsize=256)
def _parse(text: str) -> Mapping[tuple[str, str], tuple[str, ...]]:
    found: dict[tuple[str, str], tuple[str, ...]] = {}
    section = ""
    for line in _logical_lines(text):
        if line.startswith("[") and line.endswith("]"):
            section = line[1:-1]
        elif "=" in line:
            key, _, value = (part.strip() for part in line.partition("="))
            found[section, key] = (*found.get((section, key), ()), value) if value else ()
    return found


def _logical_lines(text: str) -> Iterator[str]:
    """The lines without comments and empty ones; a backslash at the end joins the next line."""
    held = ""
    for line in text.splitlines():
        if line.lstrip().startswith(("#", ";")):
            continue
        held += line.strip()
        if held.endswith("\\"):
            held = held[:-1].rstrip() + " "
        else:
            if held:
                yield held
            held = ""
    if held:
        yield held


def read_unit(files: FileSystem, name: str) -> UnitFile | None:
    """The unit as it is on the disk, with its drop-ins; None if it has no file.

    A file in /etc/systemd/system takes precedence over one in /usr/lib/systemd/system. A masked unit (a link to
    /dev/null) has that path and an empty text.
    """
    for directory in (LOCAL, VENDOR):
        path = f"{directory}/{name}"
        entry = files.find(path, follow=False)
        if entry is None:
            continue
        if entry.kind is FileType.LINK and files.resolve(path) == "/dev/null":
            return UnitFile(name, "/dev/null", "")
        if not files.is_file(path):
            continue
        drop_ins = tuple(_drop_ins(files, name))
        text = "\n".join([files.read(path), *(files.read(each) for each in drop_ins), *_enabled_for(files, name)])
        return UnitFile(name, files.resolve(path), text, drop_ins)
    return None


def _drop_ins(files: FileSystem, name: str) -> Iterator[str]:
    for directory in (VENDOR, LOCAL):
        folder = f"{directory}/{name}.d"
        if files.is_dir(folder):
            yield from (f"{folder}/{each}" for each in files.listdir(folder) if each.endswith(".conf"))


def _enabled_for(files: FileSystem, name: str) -> Iterator[str]:
    """The settings that follow from units with ``RequiredBy`` or ``WantedBy`` this service, once they are enabled."""
    for kind, key in (("requires", "Requires"), ("wants", "Wants")):
        folder = f"{LOCAL}/{name}.{kind}"
        if name.endswith(".service") and files.is_dir(folder) and (others := files.listdir(folder)):
            yield f"[Unit]\n{key}={' '.join(others)}"


def list_units(files: FileSystem) -> list[str]:
    """The names of all units that have a file, sorted."""
    found: set[str] = set()
    for directory in (LOCAL, VENDOR):
        if files.is_dir(directory):
            found.update(n for n in files.listdir(directory) if not n.endswith((".wants", ".requires", ".d")))
    return sorted(found)


def list_enablement_links(unit: UnitFile) -> list[str]:
    """The symbolic links that ``systemctl enable`` creates; none for a unit without an [Install] section."""
    wanted = [f"{LOCAL}/{target}.wants/{unit.name}" for target in unit.get_unit_names("WantedBy", "Install")]
    required = [f"{LOCAL}/{target}.requires/{unit.name}" for target in unit.get_unit_names("RequiredBy", "Install")]
    return wanted + required + [f"{LOCAL}/{alias}" for alias in unit.get_unit_names("Alias", "Install")]


def get_enablement(files: FileSystem, unit: UnitFile) -> str:
    """What ``systemctl is-enabled`` prints: enabled, disabled, static or masked."""
    if unit.path == "/dev/null":
        return "masked"
    links = list_enablement_links(unit)
    if not links:
        return "static"
    return "enabled" if any(files.find(link, follow=False) for link in links) else "disabled"


def list_boot_units(files: FileSystem) -> list[str]:
    """The units that the multi-user target requires, then those that it wants."""
    folders = [f"{LOCAL}/multi-user.target.{kind}" for kind in ("requires", "wants")]
    return [name for folder in folders if files.is_dir(folder) for name in files.listdir(folder)]
