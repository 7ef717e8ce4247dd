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
"""Directories that change frequently and rarely hold configuration files."""


_cache: dict[tuple[str, str], tuple[FileSystem, tuple[str, ...], str]] = {}
"""Cache by machine and configuration file: the file system that was read, its irrelevant paths, and the result."""


def find_pid_file(machine: Machine, config: str) -> str:
    """Return the absolute path of the pid file, the last directive with that name deciding.

    It is asked for with every check, so nothing is read again while only logs and pid files have changed.
    """
    key = machine.name, config
    files, aside, path = _cache.get(key, (None, (), ""))
    if files is None or not files.has_same_entries(machine.files, *aside):
        directives, read = {"serverroot": DEFAULT_ROOT, "pidfile": DEFAULT_FILE}, list[str]()
        _read(machine, config, directives, read, _DEPTH)
        path = _make_absolute(directives["pidfile"], directives["serverroot"])
        aside = () if any(f"{_resolve(machine, source)}/".startswith(_ASIDE) for source in read) else _ASIDE
    _cache[key] = machine.files, aside, path
    return path


def _resolve(machine: Machine, path: str) -> str:
    """Resolve symbolic links; a dangling path is returned unchanged."""
    try:
        return machine.files.resolve(path)
    except OSError:
        return path


def _make_absolute(path: str, root: str) -> str:
    return path if path.startswith("/") else f"{root.rstrip('/')}/{path}"


def _read(machine: Machine, path: str, directives: dict[str, str], read: list[str], depth: int) -> None:
    """Read a file and those that it includes; `read` gets the paths of all files and folders that were looked at."""
    read.append(path)
    file = machine.find_file(path)
    if file is None or depth == 0:
        return
    for match in _DIRECTIVE.finditer(str(file.content)):
        name, value = match[1].lower(), match[2]
        if name in directives:
            directives[name] = value
        else:
            pattern = _make_absolute(value, directives["serverroot"])
            read.append(pattern.rpartition("/")[0])
            for included in _expand_glob(machine, pattern):
                _read(machine, included, directives, read, depth - 1)


def _expand_glob(machine: Machine, pattern: str) -> list[str]:
    folder, _, name = pattern.rpartition("/")
    if not machine.files.is_dir(folder):
        return []
    return [f"{folder}/{entry}" for entry in machine.files.listdir(folder) if fnmatchcase(entry, name)]
