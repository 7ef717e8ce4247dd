"""The ``yum`` and ``dnf`` commands. ``yum`` prints dnf's messages if the OS profile's installer is dnf."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass

from hasim.core.cib import Unsupported
from hasim.i18n.notices import format_notice
from hasim.simulator.linux.packages import manager
from hasim.simulator.linux.packages.distributions import GROUPS
from hasim.simulator.linux.packages.manager import MissingDependencyError, Package
from hasim.simulator.linux.programs.installers import transaction
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt

_RULE = "=" * 80
_LONG = ("assumeyes", "assumeno", "enablerepo=", "disablerepo=", "exclude=", "installed", "available")
_IGNORED_OPTIONS = (
    "C d= e= q quiet v verbose nogpgcheck best nobest allowerasing skip-broken refresh setopt= releasever= repo="
    " disableexcludes= showduplicates noplugins security all enabled"
)
_REPOSITORY_VERBS = ("config-manager", "module", "copr", "versionlock")
_UNSIMULATED_VERBS = """
    alias builddep check deplist downgrade download help history mark needs-restarting repoinfo reposync
    shell swap system-upgrade updateinfo upgrade-minimal version
"""
_GROUP_NAMES = {"high-availability": "ha", "highavailability": "ha"}


@dataclass(frozen=True, slots=True)
class _YumCall:
    """A parsed yum command line, including the operands that follow the verb."""

    context: MachineContext
    options: ParsedOptions
    names: list[str]
    is_dnf: bool

    def list_offered(self) -> list[Package]:
        overrides = [
            (glob, option == "enablerepo")
            for option, value in self.options.options
            if option in ("enablerepo", "disablerepo")
            for glob in value.split(",")
        ]
        excluded = ",".join(self.options.get_all("x") + self.options.get_all("exclude")).split(",")
        return [p for p in transaction.list_offered(self.context, overrides) if not any(map(p.matches, excluded))]

    def confirm(self) -> bool:
        prompt = "Is this ok [y/N]: " if self.is_dnf else "Is this ok [y/d/N]: "
        if "assumeno" not in self.options and (
            self.options.has("y", "assumeyes") or transaction.confirm(self.context, prompt, default=False)
        ):
            return True
        self.context.out("Operation aborted.\n" if self.is_dnf else "Exiting on user command\n")
        return False


@command("yum")
def yum(context: MachineContext, arguments: list[str]) -> int:
    """Manage RPM packages."""
    return _manage_packages(context, arguments, "dnf" if context.machine.os.installer == "dnf" else "yum")


@command("dnf")
def dnf(context: MachineContext, arguments: list[str]) -> int:
    """Manage RPM packages."""
    return _manage_packages(context, arguments, "dnf")


def _manage_packages(context: MachineContext, arguments: list[str], installer: str) -> int:
    verb = next((word for word in arguments if word in (*_VERBS, *_REPOSITORY_VERBS, "repoquery")), "")
    if verb in _REPOSITORY_VERBS and not (verb == "module" and "install" in arguments):
        return context.report_no_effect(f"dnf {verb}")
    if verb == "repoquery":
        return run_repoquery(context, [word for word in arguments if word != verb])
    parsed = getopt(
        "yum", arguments, "yx:", _LONG, ignored=_IGNORED_OPTIONS, refused="version disableexcludes= downloadonly"
    )
    verb, names = _split_verb(parsed.operands)
    if verb not in _VERBS:
        if verb.startswith("group") or verb in _UNSIMULATED_VERBS.split():
            raise Unsupported(f"{installer} {verb}")
        raise CommandUsageError(f"No such command: {verb}. Please use /usr/bin/{installer} --help")
    call = _YumCall(context, parsed, [member for name in names for member in _expand_group(name)], installer == "dnf")
    context.out("" if call.is_dnf else "Loaded plugins: fastestmirror\n")
    try:
        return _VERBS[verb](call)
    except ValueError as error:
        return context.fail(str(error))


def _split_verb(operands: list[str]) -> tuple[str, list[str]]:
    """Return the verb and its names, rewriting a command for modules or groups as one for packages."""
    verb, *names = operands or ["help"]
    if verb == "module":
        verb, *names = (name.partition(":")[0] for name in names)
    elif verb in ("group", "groups"):
        verb, names = f"group{names[0] if names else 'list'}", names[1:]
    if verb in ("groupinstall", "groupremove"):
        verb, names = verb.removeprefix("group"), [f"@{name}" for name in names]
    return verb, names


@command("repoquery")
def run_repoquery(context: MachineContext, arguments: list[str]) -> int:
    """Query the repositories."""
    long = ("requires", "list", "whatrequires", "whatprovides", "installed")
    parsed = getopt("repoquery", arguments, "Rl", long, ignored="a all q quiet resolve")
    known = transaction.list_installed(context) if "installed" in parsed else transaction.list_offered(context)
    if "whatrequires" in parsed:
        found = [p for p in transaction.filter_packages(known, ()) if set(p.requires) & set(parsed.operands)]
    elif "whatprovides" in parsed:
        found = [package for name in parsed.operands for package in transaction.find_providers(known, name)]
    else:
        found = transaction.filter_packages(known, parsed.operands)
    if parsed.has("R", "requires"):
        lines = [name for package in found for name in package.requires]
    elif parsed.has("l", "list"):
        lines = [path for package in found for path in package.paths]
    else:
        lines = [package.full_name for package in found]
    context.out("".join(f"{line}\n" for line in sorted(set(lines))))
    return context.fail(format_notice("catalog-only"), 0)


def _expand_group(name: str) -> Sequence[str]:
    key = name[1:].lower().replace(" ", "-")
    return GROUPS.get(_GROUP_NAMES.get(key, key), (name[1:].partition(":")[0],)) if name.startswith("@") else (name,)


def _install(call: _YumCall) -> int:
    context = call.context
    if not call.names:
        raise CommandUsageError("Error: Need to pass a list of pkgs to install")
    selection = transaction.select_packages(context, call.list_offered(), call.names)
    for name in selection.missing:
        if name.endswith(".rpm") and context.tree.exists(context.resolve_path(name)):
            context.err(f"Cannot open: {name}. Skipping.\n")
        else:
            context.out(f"No match for argument: {name}\n" if call.is_dnf else f"No package {name} available.\n")
    for package in selection.present:
        state = "is already installed." if call.is_dnf else "already installed and latest version"
        context.out(f"Package {package.full_name} {state}\n")
    if selection.missing and call.is_dnf:
        return context.fail(f"Error: Unable to find a match: {' '.join(selection.missing)}")
    if selection.missing and not (selection.wanted or selection.present):
        return context.fail("Error: Nothing to do")
    status = _run_installation(call, selection.wanted, "Nothing to do\n")
    needs_repository = any(package.name in ("pacemaker", "corosync", "pcs") for package in selection.wanted)
    if needs_repository and context.machine.os.name == "el9" and "enablerepo" not in call.options:
        context.report_notice("repository-assumed")
    return status


def _reinstall(call: _YumCall) -> int:
    present = transaction.select_packages(call.context, call.list_offered(), call.names).present
    if not present:
        return call.context.fail("Error: No packages marked for reinstall." if call.is_dnf else "Error: Nothing to do")
    _print_plan(call, {"Reinstalling:": present}, f"Reinstall  {_count_packages(present)}")
    if not call.confirm():
        return 1
    transaction.reinstall_packages(call.context, present)
    return _print_result(call, {"Reinstalled:" if call.is_dnf else "Installed:": present})


def _upgrade(call: _YumCall) -> int:
    newer = transaction.select_upgrades(call.context, call.list_offered(), call.names)
    return _run_installation(call, newer, "No packages marked for update\n")


def _run_installation(call: _YumCall, wanted: Sequence[Package], nothing: str) -> int:
    context = call.context
    if not wanted:
        context.out("Dependencies resolved.\nNothing to do.\nComplete!\n" if call.is_dnf else nothing)
        return 0
    context.out("" if call.is_dnf else "Resolving Dependencies\n--> Running transaction check\n")
    try:
        plan = manager.resolve(context.machine, call.list_offered(), wanted)
    except MissingDependencyError as missing:
        package = missing.wanting
        context.out("--> Finished Dependency Resolution\n")
        context.err(f"Error: Package: {package.full_name} ({package.repository})\n")
        context.err(f"           Requires: {missing.needed}\n")
        context.out(" You could try using --skip-broken to work around the problem\n")
        return 1
    if not call.is_dnf:
        for package in (*plan.wanted, *plan.needed):
            context.out(f"--> Processing Dependency: {package.name}\n" if package in plan.needed else "")
            context.out(f"---> Package {package.name}.{package.arch} 0:{package.version} will be installed\n")
    dependencies = "Installing dependencies:" if call.is_dnf else "Installing for dependencies:"
    extra = f" (+{len(plan.needed)} Dependent packages)" if plan.needed and not call.is_dnf else ""
    count = _count_packages(plan.all if call.is_dnf else plan.wanted)
    _print_plan(call, {"Installing:": plan.wanted, dependencies: plan.needed}, f"Install  {count}{extra}")
    if not call.confirm():
        return 1
    context.out("Downloading packages:\nRunning transaction check\nRunning transaction test\n")
    context.out("Transaction test succeeded\nRunning transaction\n")
    transaction.install_packages(context, plan.all)
    _print_steps(context, "Installing", plan.all)
    _print_steps(context, "Verifying ", plan.all)
    by_reason = {"Installed:": plan.wanted, "Dependency Installed:": plan.needed}
    return _print_result(call, {"Installed:": plan.all} if call.is_dnf else by_reason)


def _remove(call: _YumCall) -> int:
    context = call.context
    chosen = transaction.select_removal(context, call.names)
    for name in call.names:
        if not any(package.matches(name) for package in chosen):
            context.out(f"No Match for argument: {name}\n")
    if not chosen:
        context.out("No Packages marked for removal\n")
        return 0
    context.out("" if call.is_dnf else "Resolving Dependencies\n")
    _print_plan(call, {"Removing:": chosen}, f"Remove  {_count_packages(chosen)}")
    if not call.confirm():
        return 1
    transaction.remove_packages(context, chosen)
    _print_steps(context, "Erasing   ", chosen)
    return _print_result(call, {"Removed:": chosen})


def _count_packages(packages: Sequence[Package]) -> str:
    return f"{len(packages)} Package{'s' if len(packages) > 1 else ''}"


def _print_plan(call: _YumCall, sections: Mapping[str, Sequence[Package]], summary: str) -> None:
    out = call.context.out
    out(
        "Dependencies resolved.\n" if call.is_dnf else "--> Finished Dependency Resolution\n\nDependencies Resolved\n\n"
    )
    out(f"{_RULE}\n {'Package':<24} {'Arch':<8} {'Version':<20} {'Repository':<14} {'Size':>8}\n{_RULE}\n")
    for title, packages in sections.items():
        out(f"{title}\n" if packages else "")
        for package in packages:
            size = f"{package.size / 1e6:.1f} M" if package.size >= 1e6 else f"{package.size // 1000} k"
            source = f"/{package.full_name}" if package.repository == "file" else package.repository
            out(f" {package.name:<24} {package.arch:<8} {package.version:<20} {source:<14} {size:>8}\n")
    out(f"\nTransaction Summary\n{_RULE}\n{summary}\n\n")


def _print_steps(context: MachineContext, verb: str, packages: Sequence[Package]) -> None:
    for number, package in enumerate(packages, 1):
        context.out(f"  {verb} : {package.full_name:<54} {number:>3}/{len(packages)} \n")


def _print_result(call: _YumCall, sections: Mapping[str, Sequence[Package]]) -> int:
    for title, packages in sections.items():
        rows = [f"  {p.full_name}\n" if call.is_dnf else f"  {p.name}.{p.arch} 0:{p.version}\n" for p in packages]
        call.context.out(f"\n{title}\n{''.join(rows)}" if rows else "")
    call.context.out("\nComplete!\n")
    return 0


def _list_sections(call: _YumCall) -> dict[str, list[Package]]:
    """Return the installed and the available packages that the operands select; raise if there are none."""
    kinds = {kind for kind in ("installed", "available") if kind in call.names or kind in call.options}
    patterns = [name for name in call.names if name not in ("installed", "available", "all")]
    newest = transaction.filter_packages(call.list_offered(), patterns)
    sections = {
        "installed": transaction.list_installed(call.context, patterns),
        "available": [package for package in newest if not transaction.is_installed(call.context, package)],
    }
    selected = {kind: packages for kind, packages in sections.items() if packages and (not kinds or kind in kinds)}
    if not selected:
        raise CommandUsageError("Error: No matching Packages to list")
    return selected


def _list(call: _YumCall) -> int:
    for kind, packages in _list_sections(call).items():
        call.context.out(f"{kind.capitalize()} Packages\n")
        for package in packages:
            source = f"@{package.repository}" if kind == "installed" else package.repository
            call.context.out(f"{package.name + '.' + package.arch:<40} {package.version:<24} {source}\n")
    return 0


def _info(call: _YumCall) -> int:
    out = call.context.out
    for package in (package for packages in _list_sections(call).values() for package in packages):
        version, _, release = package.version.partition("-")
        out(f"Name        : {package.name}\nArch        : {package.arch}\nVersion     : {version}\n")
        out(f"Release     : {release}\nRepo        : {package.repository}\nSummary     : {package.summary}\n\n")
    return 0


def _search(call: _YumCall) -> int:
    found = transaction.search_packages(call.list_offered(), [name for name in call.names if name != "all"])
    if not found:
        return call.context.fail(transaction.NO_MATCHES, 0)
    call.context.out(f" Name & Summary Matched: {', '.join(call.names)} ".center(len(_RULE), "=") + "\n")
    call.context.out("".join(f"{package.name}.{package.arch} : {package.summary}\n" for package in found))
    return 0


def _print_providers(call: _YumCall) -> int:
    found = [package for name in call.names for package in transaction.find_providers(call.list_offered(), name)]
    for package in found:
        call.context.out(f"{package.full_name} : {package.summary}\nRepo        : {package.repository}\n\n")
    return 0 if found else call.context.fail(transaction.NO_MATCHES)


def _list_repositories(call: _YumCall) -> int:
    context = call.context
    repositories = {repository.name: repository for repository in manager.list_repositories(context.tree)}
    context.out(f"{'repo id':<30} {'status':>8}\n")
    for name, repository in repositories.items():
        if context.machine.os.is_stock:
            context.out(f"{name:<30} {'enabled':>8}\n")
        elif repository.enabled:
            context.out(f"{name:<30} {sum(map(repository.has_package, transaction.list_catalog(context))):>8}\n")
    return 0


def _list_groups(call: _YumCall) -> int:
    call.context.out("Available Groups:\n   High Availability\n   Resilient Storage\n   Web Server\n")
    return 0


def _check_update(call: _YumCall) -> int:
    newer = transaction.select_upgrades(call.context, call.list_offered(), call.names)
    call.context.out("".join(f"{p.name + '.' + p.arch:<40} {p.version:<24} {p.repository}\n" for p in newer))
    return 100 if newer else 0


_VERBS: dict[str, Callable[[_YumCall], int]] = {
    **dict.fromkeys(("install", "in", "localinstall"), _install),
    **dict.fromkeys(("remove", "rm", "erase", "autoremove"), _remove),
    **dict.fromkeys(("update", "upgrade", "up", "distro-sync"), _upgrade),
    **dict.fromkeys(("provides", "whatprovides"), _print_providers),
    **dict.fromkeys(("clean", "makecache"), lambda call: 0),
    "check-update": _check_update,
    "grouplist": _list_groups,
    "info": _info,
    "list": _list,
    "reinstall": _reinstall,
    "repolist": _list_repositories,
    "search": _search,
}
