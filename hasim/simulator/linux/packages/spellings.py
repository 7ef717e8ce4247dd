"""Relate the package names that tutorials use to those of the catalog, and to their programs and units."""

import re

from hasim.core.cib import Dialect, Unsupported
from hasim.data import load_toml
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.packages.catalog import get_catalog
from hasim.simulator.linux.packages.config_files import render_service
from hasim.simulator.linux.services.unitfile import VENDOR, normalize_unit_name, read_unit

_VERSIONED_PATHS = ("postgresql",)
"""Software whose paths and unit names include the version, so that its releases are not interchangeable."""
_MIN_STEM_LENGTH = 3
_WITHOUT_SERVICE = re.compile(r"(lib|python|perl-|php).*|.*-(cli|clients?|common|dev|devel|docs?|libs?|tools|utils)")


def list_plain_names(name: str) -> list[str]:
    """Return the names that a versioned or vendor-specific package name may refer to, the most specific first.

    Examples
    --------
    >>> [list_plain_names(name)[-1] for name in ("haproxy=2.8.*", "MariaDB-server-10.5.2", "rh-php74-php-fpm")]
    ['haproxy', 'mariadb-server', 'php-fpm']
    """
    unpinned = re.split(r"-\d|[=:]|\.(?:noarch|x86_64)", name.lower())[0]
    if unpinned.startswith(_VERSIONED_PATHS):
        return []
    unnumbered = re.sub(r"(?<=[a-z])\d[\d.]*[uwx]?(?=-|$)", "", unpinned.removeprefix("rh-"))
    # A software collection repeats the name, as in php74-php.
    return [unpinned, re.sub(r"^(\w+)-\1\b", r"\1", unnumbered)]


def guess_unit_names(package: str) -> list[str]:
    """Return the likely names of the service in a package that is not in the catalog.

    Examples
    --------
    >>> [guess_unit_names(name) for name in ("mysql-router", "keepalived-2.2.8", "docker-ce", "libaio")]
    [['mysql-router', 'mysqlrouter'], ['keepalived'], ['docker'], []]
    """
    name = next(iter(list_plain_names(package)), "")
    if not re.fullmatch(r"\w[\w.-]{0,99}", name) or _WITHOUT_SERVICE.fullmatch(name):
        return []
    known: dict[str, list[str]] = load_toml("distributions")["unit_names"]
    return known.get(name) or list(dict.fromkeys((name, name.replace("-", ""))))


def add_stub_unit(machine: Machine, name: str, now: float, directory: str = "/usr/sbin") -> Machine:
    """Return a copy with a systemd unit that runs an idle process, unless the unit exists."""
    unit = normalize_unit_name(name)
    if machine.find_file(f"{VENDOR}/{unit}") is not None:
        return machine
    program = f"{directory}/{unit.removesuffix('.service').partition('@')[0]}"
    if machine.find_file(program) is None:
        machine = machine.with_file(program, "#!/bin/sh\n# a stand-in: runs on and does nothing\n", now=now, mode=0o755)
    text = render_service(f"{name} (a stand-in that does nothing)", program, "Restart=no")
    return machine.with_file(f"{VENDOR}/{unit}", text, now=now)


def find_skipped_package(machine: Machine, name: str) -> str:
    """Return the skipped package that a program or unit is named after, or "" if there is none."""
    for package in sorted(machine.skipped_packages):
        shorter, longer = sorted((_get_stem(name), _get_stem(package)), key=len)
        if len(shorter) >= _MIN_STEM_LENGTH and longer.startswith(shorter):
            return package
    return ""


def reject_skipped_package(machine: Machine, name: str) -> None:
    """Raise Unsupported if a missing program or unit is named after a package that an installation skipped."""
    if package := find_skipped_package(machine, name):
        raise Unsupported(f"{name} (the package {package} was skipped because it is not in the catalog)")


def is_skipped_unit(machine: Machine, dialect: Dialect, unit: str) -> bool:
    """Return whether a unit is missing because an installation skipped its package."""
    if not find_skipped_package(machine, unit) or read_unit(machine.files, unit) is not None:
        return False
    return not any(f"{VENDOR}/{unit}" in package.files for package in get_catalog(dialect, machine.os))


def _get_stem(name: str) -> str:
    return re.split(r"[^a-z]", name.lower())[0]
