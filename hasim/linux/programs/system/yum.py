"""The programs yum and dnf, which have the same options here and use the repositories in the machine's files."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from fnmatch import fnmatchcase

from hasim.cib import Unsupported
from hasim.linux.packages import manager
from hasim.linux.packages.catalog import get_catalog
from hasim.linux.packages.manager import InstallTransaction, MissingDependencyError, RpmPackage
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt, resolve_operand
from hasim.linux.services import systemd

_WIDTH = 80
_SECONDS_A_PACKAGE = 0.5
_LONG = ("assumeyes",)


@command("yum", "dnf")
def yum(context: MachineContext, arguments: list[str]) -> int:
    """yum [-y] install|localinstall|reinstall|remove|list|info|repolist|clean|makecache|update ..."""
    parsed = getopt(
        "yum",
        arguments,
        "y",
        _LONG,
        idle="C d= nogpgcheck assumeno",
        refused="q quiet v x= version enablerepo= disablerepo= disableexcludes= exclude=",
    )
    verb, *names = parsed.operands or ["help"]
    action = _VERBS.get(verb)
    if action is None:
        raise CommandUsageError(
            f"Loaded plugins: fastestmirror\nNo such command: {verb}. Please use /usr/bin/yum --help"
        )
    context.out("Loaded plugins: fastestmirror\n")
    try:
        return action(context, parsed, names)
    except ValueError as error:
        context.err(f"{error}\n")
        return 1


def _install(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    if not names:
        raise CommandUsageError("Error: Need to pass a list of pkgs to install")
    everything = get_catalog(context.machine.dialect)
    requested: list[RpmPackage] = []
    for name in names:
        requested += _resolve_argument(context, everything, name)
    if not requested:
        context.out("Nothing to do\n" if _is_already_installed(context, names) else "")
        if not _is_already_installed(context, names):
            context.err("Error: Nothing to do\n")
            return 1
        return 0
    context.out("Resolving Dependencies\n--> Running transaction check\n")
    try:
        transaction = manager.resolve(context.machine, everything, requested)
    except MissingDependencyError as missing:
        return _report_unresolved(context, missing)
    _print_resolution(context, transaction)
    return _confirm_and_run(context, parsed, transaction)


def _resolve_argument(context: MachineContext, everything: Sequence[RpmPackage], name: str) -> list[RpmPackage]:
    """Resolve an argument to packages: an RPM file, or the newest candidates for a name or pattern."""
    if name.endswith(".rpm") and context.tree.is_file(resolve_operand(context, name)):
        return _read_rpm_file(context, everything, name)
    offered = _find_candidates(context, everything, name)
    if not offered:
        if name in context.machine.packages:
            version = context.machine.packages[name]
            context.out(f"Package {name}-{version} already installed and latest version\n")
        else:
            context.out(f"No package {name} available.\n")
        return []
    installed = [package for package in offered if context.machine.packages.get(package.name) == package.version]
    for package in installed:
        context.out(f"Package {package.full_name} already installed and latest version\n")
    return [package for package in offered if package not in installed]


def _find_candidates(context: MachineContext, everything: Sequence[RpmPackage], name: str) -> list[RpmPackage]:
    """The newest candidate for each package that a name or pattern matches."""
    names = [name]
    if any(char in name for char in "*?["):
        names = sorted({item.name for item in everything if fnmatchcase(item.name, name)})
    candidates = (manager.find_candidates(context.machine, everything, item)[:1] for item in names)
    return [package for item in candidates for package in item]


def _read_rpm_file(context: MachineContext, everything: Sequence[RpmPackage], name: str) -> list[RpmPackage]:
    package = manager.read_rpm(context.tree.read(resolve_operand(context, name)), everything)
    if package is None:
        context.err(f"Cannot open: {name}. Skipping.\n")
        return []
    context.out(f"Examining {name}: {package.full_name.rpartition('.')[0]}.{package.arch}\n")
    if context.machine.packages.get(package.name) == package.version:
        context.out(f"{name}: does not update installed package.\n")
        return []
    context.out(f"Marking {name} to be installed\n")
    return [package]


def _is_already_installed(context: MachineContext, names: list[str]) -> bool:
    """Whether one of the packages is already installed, so that there is nothing to do."""
    return any(package.name in context.machine.packages for name in names for package in _find_named(context, name))


def _find_named(context: MachineContext, name: str) -> list[RpmPackage]:
    everything = get_catalog(context.machine.dialect)
    if name.endswith(".rpm") and context.tree.is_file(resolve_operand(context, name)):
        from_file = manager.read_rpm(context.tree.read(resolve_operand(context, name)), everything)
        return [from_file] if from_file else []
    return [package for package in everything if package.name == name]


def _report_unresolved(context: MachineContext, missing: MissingDependencyError) -> int:
    package = missing.wanting
    context.out("--> Finished Dependency Resolution\n")
    context.err(f"Error: Package: {package.full_name} ({package.repository})\n           Requires: {missing.needed}\n")
    context.out(" You could try using --skip-broken to work around the problem\n")
    return 1


def _print_resolution(context: MachineContext, transaction: InstallTransaction) -> None:
    for package in transaction.wanted:
        context.out(f"---> Package {package.name}.{package.arch} 0:{package.version} will be installed\n")
    for package in transaction.needed:
        context.out(f"--> Processing Dependency: {package.name}\n")
        context.out(f"---> Package {package.name}.{package.arch} 0:{package.version} will be installed\n")
    context.out("--> Finished Dependency Resolution\n\nDependencies Resolved\n\n")


def _get_source(context: MachineContext, package: RpmPackage) -> str:
    return f"/{package.full_name}" if package.repository == "file" else package.repository


def _print_table(context: MachineContext, title: str, chosen: Sequence[RpmPackage]) -> None:
    if not chosen:
        return
    context.out(f"{title}\n")
    for package in chosen:
        size = f"{package.size / 1e6:.1f} M" if package.size >= 1e6 else f"{package.size // 1000} k"
        context.out(
            f" {package.name:<24} {package.arch:<8} {package.version:<20} "
            f"{_get_source(context, package):<14} {size:>8}\n"
        )


def _confirm(context: MachineContext, parsed: ParsedOptions) -> bool:
    if parsed.has("y", "assumeyes"):
        return True
    prompt = "Is this ok [y/d/N]: "
    if context.terminal:
        while (answer := (context.ask(prompt) or "").strip().lower()) not in ("", "y", "yes", "n", "no"):
            if answer == "d":
                raise Unsupported("downloading packages without installing them")
    else:
        context.out(prompt)
        answer = context.stdin.lower()
    if answer.startswith("y"):
        return True
    context.out("Exiting on user command\n")
    return False


def _confirm_and_run(context: MachineContext, parsed: ParsedOptions, transaction: InstallTransaction) -> int:
    line = "=" * _WIDTH
    head = f" {'Package':<24} {'Arch':<8} {'Version':<20} {'Repository':<14} {'Size':>8}"
    context.out(f"{line}\n{head}\n{line}\n")
    _print_table(context, "Installing:", transaction.wanted)
    _print_table(context, "Installing for dependencies:", transaction.needed)
    dependency_note = f" (+{len(transaction.needed)} Dependent packages)" if transaction.needed else ""
    plural = "s" if len(transaction.wanted) > 1 else ""
    context.out(
        f"\nTransaction Summary\n{line}\nInstall  {len(transaction.wanted)} Package{plural}{dependency_note}\n\n"
    )
    if not _confirm(context, parsed):
        return 1
    context.out("Downloading packages:\nRunning transaction check\nRunning transaction test\n")
    context.out("Transaction test succeeded\nRunning transaction\n")
    _run(context, transaction)
    _print_summary(context, "Installed:", transaction.wanted)
    _print_summary(context, "Dependency Installed:", transaction.needed)
    context.out("Complete!\n")
    return 0


def _run(context: MachineContext, transaction: InstallTransaction) -> None:
    total = len(transaction.all)
    for number, package in enumerate(transaction.all, 1):
        context.wait(_SECONDS_A_PACKAGE)
        context.stage.machines[context.node] = manager.add_package(context.machine, package, context.now)
        _print_step(context, "Installing", package, number, total)
    systemd.reload(context.stage, context.node)
    for number, package in enumerate(transaction.all, 1):
        _print_step(context, "Verifying ", package, number, total)
    context.out("\n")


def _print_step(context: MachineContext, verb: str, package: RpmPackage, number: int, total: int) -> None:
    context.out(f"  {verb} : {package.full_name:<54} {number:>3}/{total} \n")


def _print_summary(context: MachineContext, title: str, chosen: Sequence[RpmPackage]) -> None:
    if chosen:
        context.out(f"{title}\n" + "".join(f"  {p.name}.{p.arch} 0:{p.version}\n" for p in chosen) + "\n")


def _remove(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    installed = {candidate.name: candidate for candidate in _list_installed(context)}
    chosen = [installed[name] for name in installed if any(fnmatchcase(name, pattern) for pattern in names)]
    for name in names:
        if not any(fnmatchcase(candidate, name) for candidate in installed):
            context.out(f"No Match for argument: {name}\n")
    if not chosen:
        context.out("No Packages marked for removal\n")
        return 0
    queue = list(chosen)
    while queue:
        gone = queue.pop()
        for other in installed.values():
            if gone.name in other.requires and other not in chosen:
                chosen.append(other)
                queue.append(other)
    line = "=" * _WIDTH
    context.out(f"Resolving Dependencies\n--> Finished Dependency Resolution\n\nDependencies Resolved\n\n{line}\n")
    _print_table(context, "Removing:", chosen)
    context.out(f"\nTransaction Summary\n{line}\nRemove  {len(chosen)} Packages\n\n")
    if not _confirm(context, parsed):
        return 1
    for number, package in enumerate(chosen, 1):
        context.wait(_SECONDS_A_PACKAGE)
        _stop_units(context, package)
        context.stage.machines[context.node] = manager.remove_package(context.machine, package)
        _print_step(context, "Erasing   ", package, number, len(chosen))
    systemd.reload(context.stage, context.node)
    context.out("\n")
    _print_summary(context, "Removed:", chosen)
    context.out("Complete!\n")
    return 0


def _stop_units(context: MachineContext, package: RpmPackage) -> None:
    for path in package.files:
        name = path.rpartition("/")[2]
        if path.startswith("/usr/lib/systemd/system/") and context.machine.is_active(name):
            systemd.stop(context.stage, context.node, name)
            context.wait_for_jobs([name])


# Queries


def _list_installed(context: MachineContext) -> list[RpmPackage]:
    held = context.machine.packages
    return [package for package in get_catalog(context.machine.dialect) if held.get(package.name) == package.version]


def _format_row(package: RpmPackage, source: str) -> str:
    return f"{package.name + '.' + package.arch:<40} {package.version:<24} {source}\n"


def _list(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    kinds = [name for name in names if name in ("installed", "available", "all")]
    patterns = [name for name in names if name not in kinds]
    installed = _list_installed(context)
    available = _list_available(context)

    def fits(package: RpmPackage) -> bool:
        return not patterns or any(fnmatchcase(package.name, item) for item in patterns)

    shown = False
    for title, chosen, source in (("Installed Packages", installed, "@"), ("Available Packages", available, "")):
        skip = {"installed": "Available Packages", "available": "Installed Packages"}.get(kinds[0] if kinds else "")
        rows = sorted((item for item in chosen if fits(item)), key=lambda item: item.name)
        if rows and title != skip:
            context.out(title + "\n" + "".join(_format_row(item, source + item.repository) for item in rows))
            shown = True
    if not shown:
        context.err("Error: No matching Packages to list\n")
    return int(not shown)


def _list_available(context: MachineContext) -> list[RpmPackage]:
    everything = get_catalog(context.machine.dialect)
    held = context.machine.packages
    names = sorted({package.name for package in everything})
    newest = [package for name in names for package in manager.find_candidates(context.machine, everything, name)[:1]]
    return [package for package in newest if held.get(package.name) != package.version]


def _info(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    matches = [
        candidate for candidate in (*_list_installed(context), *_list_available(context)) if candidate.name in names
    ]
    for package in matches:
        version, _, release = package.version.partition("-")
        context.out(f"Name        : {package.name}\nArch        : {package.arch}\nVersion     : {version}\n")
        context.out(f"Release     : {release}\nRepo        : {package.repository}\nSummary     : {package.summary}\n\n")
    if not matches:
        context.err("Error: No matching Packages to list\n")
    return int(not matches)


def _repolist(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    everything = get_catalog(context.machine.dialect)
    context.out(f"{'repo id':<30} {'status':>8}\n")
    for repository in manager.list_repositories(context.tree):
        if repository.enabled:
            context.out(f"{repository.name:<30} {sum(map(repository.has_package, everything)):>8}\n")
    return 0


def _check_update(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    newer = [
        package
        for package in _list_available(context)
        if package.name in context.machine.packages
        and (not names or package.name in names)
        and manager.version_key(package.version) > manager.version_key(context.machine.packages[package.name])
    ]
    if not newer:
        context.out("No packages marked for update\n")
        return 0
    context.out("Resolving Dependencies\n--> Running transaction check\n")
    everything = get_catalog(context.machine.dialect)
    transaction = manager.resolve(context.machine, everything, newer)
    _print_resolution(context, transaction)
    return _confirm_and_run(context, parsed, transaction)


def _do_nothing(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    """Do nothing, for clean and makecache: there is no cache."""
    return 0


_VERBS: dict[str, Callable[[MachineContext, ParsedOptions, list[str]], int]] = {
    **dict.fromkeys(("install", "localinstall", "reinstall"), _install),
    **dict.fromkeys(("remove", "erase", "autoremove"), _remove),
    "list": _list,
    "info": _info,
    "repolist": _repolist,
    **dict.fromkeys(("update", "upgrade"), _check_update),
    **dict.fromkeys(("clean", "makecache"), _do_nothing),
}
