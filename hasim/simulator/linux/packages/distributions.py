"""The package catalog of each OS profile, derived from the generic catalog.

Packages are defined once, with the names and paths of Enterprise Linux. ``data/distributions.toml`` says which of them
a family lacks or names differently, and adds the packages that have little or no content of their own.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from typing import Any

from hasim.data import load_toml, read_rootfs
from hasim.simulator.linux.os_profile import OsProfile
from hasim.simulator.linux.packages import config_files
from hasim.simulator.linux.packages.fence_programs import list_fence_programs
from hasim.simulator.linux.packages.manager import REPOS, Package
from hasim.simulator.linux.services.unitfile import VENDOR

_INIT_SCRIPT_NAMES = {"chronyd": "chrony", "crond": "cron", "sshd": "ssh"}
"""Debian's init scripts that are not named after the simulated unit."""
_UNIT_ONLY = ("firewalld", "rsyslog")
"""The services for which Debian has no init script."""

GROUPS = {
    "ha": ("pacemaker", "pcs", "corosync", "resource-agents", "fence-agents-all"),
    "resilient-storage": ("dlm", "gfs2-utils", "lvm2-lockd"),
    "web-server": ("httpd",),
}
"""The package groups of yum and dnf."""


def _list_tables(os: OsProfile) -> list[dict[str, Any]]:
    return [load_toml("distributions").get(name, {}) for name in ("common", os.family, os.name)]


def list_entries(os: OsProfile, key: str) -> list[Any]:
    """Return the list `key` from ``distributions.toml``: the common entries, then those of the family and profile."""
    return [entry for table in _list_tables(os) for entry in table.get(key, ())]


def _merge_entries(os: OsProfile, key: str) -> dict[str, Any]:
    """Return the table `key` from ``distributions.toml``, in which the most specific entries take precedence."""
    return {name: value for table in _list_tables(os) for name, value in table.get(key, {}).items()}


def get_package_name(os: OsProfile, generic_name: str) -> str:
    """Return the name that a generic package has in a profile.

    Examples
    --------
    >>> from hasim.simulator.linux.os_profile import PROFILES
    >>> get_package_name(PROFILES["ubuntu"], "httpd")
    'apache2'
    """
    renamed: dict[str, str] = load_toml("distributions")[os.family]["renamed"]
    return renamed.get(generic_name, generic_name)


def adapt_catalog(generic: Sequence[Package], os: OsProfile) -> tuple[Package, ...]:
    """Return the catalog of a profile, with its package names, paths and installation behavior."""
    defined = {package.name for package in generic}
    light = [*{package.name: package for package in _iter_metapackages(os)}.values(), *_list_release_packages(os)]
    absent = list_entries(os, "absent") + (["dnf"] if os.is_stock and os.installer == "yum" else [])
    packages = (*generic, *(package for package in light if package.name not in defined))
    kept = [package for package in packages if not any(fnmatchcase(package.name, glob) for glob in absent)]
    adapted = kept if os.family == "rhel" else [_adapt_package(package, os) for package in kept]
    releases = _merge_entries(os, "releases")
    return tuple(replace(one, version=releases[one.name]) if one.name in releases else one for one in adapted)


def _iter_metapackages(os: OsProfile) -> Iterator[Package]:
    for entry in list_entries(os, "metapackages"):
        for name in entry["names"]:
            summary = f"Fence agent for {name[13:]}" if name.startswith("fence-agents-") else f"The {name} package"
            requires, programs = tuple(entry.get("requires", ())), list_fence_programs(os, name)
            yield Package(name, "1-1", "extras", summary=summary, requires=requires, programs=programs)


def _list_release_packages(os: OsProfile) -> Iterable[Package]:
    """Return the packages of third-party repositories whose files tutorials edit."""
    if os.family != "rhel":
        return []
    return [
        Package(
            f"{name}-release",
            "1-1",
            "extras",
            "noarch",
            summary=f"Repository configuration for {name}",
            files={f"{REPOS}/{name}.repo": config_files.render_repository(name)},
        )
        for name in ("epel", "elrepo")
    ]


def _adapt_package(package: Package, os: OsProfile) -> Package:
    requires = (*package.requires, *_merge_entries(os, "recommended").get(package.name, ()))
    name = get_package_name(os, package.name)
    version = re.sub(r"\.el\d+.*", "ubuntu1" if os.name == "ubuntu" else ".1", package.version)
    adapted = replace(
        package,
        name=name,
        version=version,
        repository="extras" if name in list_entries(os, "optional") else package.repository,
        requires=tuple(get_package_name(os, name) for name in requires),
    )
    if os.family != "debian":
        return adapted
    files = {
        path.replace("/etc/sysconfig/", "/etc/default/"): text.replace("/etc/sysconfig/", "/etc/default/")
        for path, text in package.files.items()
    }
    directories = package.directories
    if package.name == "corosync":
        files["/etc/corosync/corosync.conf"] = read_rootfs("/etc/corosync/corosync.conf")
        directories += ("/var/log/corosync",)
    units = (path.removeprefix(f"{VENDOR}/") for path in (*files, *package.links) if path.startswith(VENDOR))
    services = [name.removesuffix(".service") for name in units if name.endswith(".service")]
    scripts = [f"/etc/init.d/{_INIT_SCRIPT_NAMES.get(name, name)}" for name in services if name not in _UNIT_ONLY]
    unit = f"{_merge_entries(os, 'started').get(package.name)}.service"
    return replace(
        adapted,
        arch="all" if package.arch == "noarch" else "amd64",
        programs=(*package.programs, *scripts),
        files=files,
        directories=directories,
        started=(unit,) if f"{VENDOR}/{unit}" in files else package.started,
    )
