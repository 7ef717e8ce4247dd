"""Relate the package names that tutorials use to those of the catalog, and to their programs and units."""

from __future__ import annotations

import re

from hasim.cib import Dialect, Unsupported
from hasim.linux.machine import Machine
from hasim.linux.packages.catalog import get_catalog
from hasim.linux.services.unitfile import VENDOR, read_unit

_VERSIONED_PATHS = ("postgresql",)
"""Software whose paths and unit names include the version, so that its releases are not interchangeable."""
_MIN_STEM_LENGTH = 3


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
