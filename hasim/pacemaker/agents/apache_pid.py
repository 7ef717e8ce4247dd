"""Finds the pid file in Apache's configuration as the agent does: leniently, ignoring all other errors in it."""

from __future__ import annotations

import re
from fnmatch import fnmatchcase

from hasim.linux.filesystem import FileSystem
from hasim.linux.machine import Machine

_DIRECTIVE = re.compile(r"^\s*(ServerRoot|PidFile|Include(?:Optional)?)\s+\"?([^\"\s]+)", re.IGNORECASE | re.MULTILINE)
DEFAULT_ROOT, DEFAULT_FILE = "/etc/httpd", "run/httpd.pid"
_DEPTH = 4
_ASIDE = "/var/log/", "/run/", "/var/lib/pacemaker/"
"""What changes all the time, and where hardly anybody has a configuration."""


_cache: dict[tuple[str, str], tuple[FileSystem, tuple[str, ...], str]] = {}
"""For a machine and a configuration file: the files in which it was read, those that do not matter, what was found."""


def find_pid_file(machine: Machine, config: str) -> str:
    """The absolute path of the pid file, the last directive of that name deciding.

    It is asked for with every check, so nothing is read again while only logs and pid files have changed.
    """
    key = machine.name, config
    files, aside, path = _cache.get(key, (None, (), ""))
    if files is None or not files.has_same_entries(machine.files, *aside):
        found, read = {"serverroot": DEFAULT_ROOT, "pidfile": DEFAULT_FILE}, list[str]()
        _read(machine, config, found, read, _DEPTH)
        path = _absolute(found["pidfile"], found["serverroot"])
        aside = () if any(f"{_resolve(machine, one)}/".startswith(_ASIDE) for one in read) else _ASIDE
    _cache[key] = machine.files, aside, path
    return path


def _resolve(machine: Machine, path: str) -> str:
    """Where a path leads; itself where it leads nowhere."""
    try:
        return machine.files.resolve(path)
    except OSError:
        return path


def _absolute(path: str, root: str) -> str:
    return path if path.startswith("/") else f"{root.rstrip('/')}/{path}"


def _read(machine: Machine, path: str, found: dict[str, str], read: list[str], depth: int) -> None:
    """Read a file and those that it includes; `read` gets the paths of all files and folders that were looked at."""
    read.append(path)
    file = machine.find_file(path)
    if file is None or depth == 0:
        return
    for match in _DIRECTIVE.finditer(str(file.content)):
        name, value = match[1].lower(), match[2]
        if name in found:
            found[name] = value
        else:
            pattern = _absolute(value, found["serverroot"])
            read.append(pattern.rpartition("/")[0])
            for one in _matching(machine, pattern):
                _read(machine, one, found, read, depth - 1)


def _matching(machine: Machine, pattern: str) -> list[str]:
    folder, _, name = pattern.rpartition("/")
    if not machine.files.is_dir(folder):
        return []
    return [f"{folder}/{one}" for one in machine.files.listdir(folder) if fnmatchcase(one, name)]
