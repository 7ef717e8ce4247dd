"""Logic shared by all package managers for selecting packages, confirming, and applying a transaction."""

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase

from hasim.core.cib import Unsupported
from hasim.simulator.linux.packages import manager
from hasim.simulator.linux.packages.catalog import get_catalog
from hasim.simulator.linux.packages.distributions import get_package_name, list_entries
from hasim.simulator.linux.packages.manager import Package
from hasim.simulator.linux.packages.spellings import add_stub_unit, guess_unit_names, list_plain_names
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import resolve_operand
from hasim.simulator.linux.programs.real_names import is_within_one_edit
from hasim.simulator.linux.services import systemd
from hasim.simulator.linux.services.servers.lifecycle import STUB_DIRECTORY, describe_placeholder
from hasim.simulator.linux.services.unitfile import LOCAL, VENDOR

_SECONDS_PER_PACKAGE = 0.5
_REPOSITORY_PACKAGE = re.compile(r".*-(release|repo|keyring)(-.*)?")
_PACKAGE_FILE = re.compile(r".+(\.(noarch|x86_64)\.rpm|_(all|amd64)\.deb)")
_MIN_TYPO_LENGTH = 4
"""The minimum name length for typo detection. Shorter names too often differ by only one letter."""

NO_MATCHES = "No matches found in this simulation's package catalog."


@dataclass(slots=True)
class PackageSelection:
    """The operands of an install command, grouped by category.

    `missing` lists the names that the real package manager would not find either. Names that are missing only from
    hasim's catalog do not appear in any list.
    """

    wanted: list[Package] = field(default_factory=list)
    present: list[Package] = field(default_factory=list)
    missing: list[str] = field(default_factory=list)


def list_catalog(context: MachineContext) -> tuple[Package, ...]:
    """Return all packages of the machine's distribution."""
    return get_catalog(context.machine.dialect, context.machine.os)


def list_offered(context: MachineContext, overrides: Sequence[tuple[str, bool]] = ()) -> list[Package]:
    """Return the packages of the enabled repositories, newest first."""
    return manager.list_offered(context.machine, list_catalog(context), overrides)


def is_installed(context: MachineContext, package: Package) -> bool:
    """Return whether this version of a package is installed."""
    return context.machine.packages.get(package.name) == package.version


def list_installed(context: MachineContext, patterns: Sequence[str] = ()) -> list[Package]:
    """Return the installed packages that match a pattern, or all of them, sorted by name."""
    return filter_packages([package for package in list_catalog(context) if is_installed(context, package)], patterns)


def filter_packages(packages: Sequence[Package], patterns: Sequence[str]) -> list[Package]:
    """Return the first matching package of each name, sorted by name. Without patterns, every package matches."""
    return [p for p in manager.find_newest(packages, "*") if not patterns or any(map(p.matches, patterns))]


def search_packages(packages: Sequence[Package], terms: Sequence[str]) -> list[Package]:
    """Return the packages whose name or summary contains every term."""
    return [
        package
        for package in filter_packages(packages, ())
        if all(fnmatchcase(f"{package.name} {package.summary}".lower(), f"*{term.lower()}*") for term in terms)
    ]


def find_providers(packages: Sequence[Package], pattern: str) -> list[Package]:
    """Return the packages that provide a file, which is specified by path, base name or glob."""
    glob = re.sub(r"^/(s?bin|lib)/", r"/usr/\1/", pattern) if "/" in pattern else f"*bin/{pattern}"
    return [p for p in filter_packages(packages, ()) if any(fnmatchcase(path, glob) for path in p.paths)]


def select_packages(context: MachineContext, offered: Sequence[Package], operands: Sequence[str]) -> PackageSelection:
    """Classify package names, globs, files and URLs, printing a notice for any that hasim does not simulate."""
    selection, skipped = PackageSelection(), []
    catalog = list_catalog(context)
    for operand in operands:
        name, candidates = operand, offered
        if "://" in operand or operand.endswith((".rpm", ".deb")):
            name, candidates = _read_package_name(context, operand), catalog
        is_foreign = name in list_entries(context.machine.os, "foreign_names")
        generic = name if is_foreign else get_package_name(context.machine.os, name)
        found = manager.find_newest(candidates, generic) or list_installed(context, [name])
        if _REPOSITORY_PACKAGE.fullmatch(name) and not any(
            package.repository == "file" for package in catalog if package.name == name
        ):
            context.report_no_effect(name, kind="repository")
        elif not found and (not name or _is_mistake(context, name)):
            selection.missing.append(operand)
        elif not found and not (found := _find_stand_in(context, candidates, name)):
            skipped.append(name)
        for package in found:
            group = selection.present if is_installed(context, package) else selection.wanted
            if package not in group:
                group.append(package)
    if skipped:
        context.report_notice("package-skipped", names=" ".join(skipped))
        names = context.machine.skipped_packages.union(skipped)
        context.sim.machines[context.node] = replace(context.machine, skipped_packages=names)
        _add_stub_units(context, skipped)
    return selection


def _add_stub_units(context: MachineContext, packages: Sequence[str]) -> None:
    """Add the units that skipped packages probably have. Their programs stay outside $PATH, as they do nothing."""
    taken = {path for package in list_catalog(context) for path in package.paths}
    for name in (name for package in packages for name in guess_unit_names(package)):
        if f"{VENDOR}/{name}.service" not in taken:
            context.sim.machines[context.node] = add_stub_unit(context.machine, name, context.now, STUB_DIRECTORY)
    systemd.reload(context.sim, context.node)


def _find_stand_in(context: MachineContext, offered: Sequence[Package], name: str) -> list[Package]:
    """Return the substitute for a versioned or vendor-specific name and print a notice, or return an empty list."""
    for plain in list_plain_names(name):
        if found := manager.find_newest(offered, plain) or list_installed(context, [plain]):
            context.report_notice("package-replaced", names=" ".join(package.name for package in found), name=name)
            return found
    return []


def is_assumed_download(context: MachineContext, operand: str) -> bool:
    """Return whether a missing package file counts as downloaded, as tutorials often leave that step to a browser."""
    is_package = "://" not in operand and _PACKAGE_FILE.fullmatch(operand) is not None
    return is_package and context.machine.os.is_stock and not context.tree.exists(resolve_operand(context, operand))


def _read_package_name(context: MachineContext, operand: str) -> str:
    """Return the name of the package in a file or at a URL, or "" if there is no such package file."""
    full_name = operand.rpartition("/")[2]
    if is_assumed_download(context, operand):
        context.report_notice("package-assumed", name=full_name)
    elif "://" not in operand:
        path = resolve_operand(context, operand)
        text = context.tree.read(path) if context.tree.is_file(path) else ""
        full_name = text.removeprefix(manager.RPM_MARK).strip() if text.startswith(manager.RPM_MARK) else ""
    return re.split(r"[-_](?:\d|latest|el\d)|\.(?:noarch|x86_64|rpm|deb)", full_name)[0]


def _is_mistake(context: MachineContext, name: str) -> bool:
    """Return whether a missing package is a user error rather than a gap in the catalog.

    This is the case if it is excluded, in a disabled repository, from another OS family, or misspelled.
    """
    catalog = list_catalog(context)
    if name in list_entries(context.machine.os, "foreign_names") or any(package.matches(name) for package in catalog):
        return True
    return len(name) >= _MIN_TYPO_LENGTH and any(
        _is_misspelled_package(name, p.name) for p in catalog if p.programs or p.requires
    )


def _is_misspelled_package(typed: str, name: str) -> bool:
    """Return whether `typed` is a misspelling of `name`. Different digits indicate another version, not a typo."""
    return re.sub(r"\D", "", typed) == re.sub(r"\D", "", name) and is_within_one_edit(typed, name)


def select_removal(context: MachineContext, patterns: Sequence[str]) -> list[Package]:
    """Return the installed packages that match a pattern, followed by the packages that depend on them."""
    installed = list_installed(context)
    chosen = filter_packages(installed, patterns) if patterns else []
    for removed in chosen:  # The list grows while it is traversed.
        chosen += [other for other in installed if removed.name in other.requires and other not in chosen]
    return chosen


def select_upgrades(context: MachineContext, offered: Sequence[Package], patterns: Sequence[str]) -> list[Package]:
    """Return the offered packages that are newer than the installed ones."""
    held = context.machine.packages
    return [
        package
        for package in filter_packages(offered, patterns)
        if package.name in held and manager.version_key(package.version) > manager.version_key(held[package.name])
    ]


def confirm(context: MachineContext, prompt: str, *, default: bool) -> bool:
    """Ask whether to continue. Without a terminal, read the answer from standard input, defaulting to yes."""
    if context.terminal:
        answer = "?"
        while answer not in ("", "y", "yes", "n", "no"):
            reply = context.ask(prompt)
            answer = "n" if reply is None else reply.strip().lower()
            if answer == "d":
                raise Unsupported("downloading packages without installing them")
    else:
        answer = context.stdin.partition("\n")[0].strip().lower() if context.stdin else "y"
        context.out(f"{prompt}{answer}\n")
    return answer.startswith("y") if answer else default


def install_packages(context: MachineContext, packages: Sequence[Package]) -> None:
    """Install packages, then enable and start their services as the real install scripts would."""
    for package in packages:
        if not context.sim.installs_at_once:
            context.wait(_SECONDS_PER_PACKAGE)
        context.sim.machines[context.node] = manager.add_package(context.machine, package, context.now)
    systemd.reload(context.sim, context.node)
    for unit in (unit for package in packages for unit in package.started):
        link = f"{LOCAL}/multi-user.target.wants/{unit}"
        if context.tree.find(link, follow=False) is None:
            context.disk.change(context.tree.link(link, f"{VENDOR}/{unit}", now=context.now))
        with suppress(systemd.MaskedUnitError, systemd.UnknownUnitError):
            systemd.start(context.sim, context.node, unit)
        context.wait_for_jobs([unit])
        context.err(describe_placeholder(context.machine, unit))


def reinstall_packages(context: MachineContext, packages: Sequence[Package]) -> None:
    """Restore the files of installed packages."""
    for package in packages:
        context.wait(_SECONDS_PER_PACKAGE)
        context.sim.machines[context.node] = manager.restore_package(context.machine, package, context.now)


def remove_packages(context: MachineContext, packages: Sequence[Package], *, purge: bool = False) -> None:
    """Stop the services of packages and remove them."""
    for package in packages:
        context.wait(_SECONDS_PER_PACKAGE)
        for unit in (path.removeprefix(f"{VENDOR}/") for path in package.files if path.startswith(VENDOR)):
            if context.machine.is_active(unit):
                systemd.stop(context.sim, context.node, unit)
                context.wait_for_jobs([unit])
        context.sim.machines[context.node] = manager.remove_package(context.machine, package, purge=purge)
    systemd.reload(context.sim, context.node)
