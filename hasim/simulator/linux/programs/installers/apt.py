"""The ``apt``, ``apt-get``, ``apt-cache`` and ``dpkg`` commands."""

from collections.abc import Callable, Sequence

from hasim.core.cib import Unsupported
from hasim.simulator.linux.packages import manager
from hasim.simulator.linux.packages.manager import Package
from hasim.simulator.linux.programs.installers import transaction
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt

_FAILURE = 100
_READING = "Reading package lists... Done\nBuilding dependency tree... Done\nReading state information... Done\n"
_LONG = ("yes", "assume-yes", "purge", "installed", "upgradable")
_IGNORED_OPTIONS = (
    "q quiet f fix-broken m fix-missing o= t= V no-install-recommends install-recommends no-install-suggests"
    " allow-unauthenticated allow-downgrades force-yes reinstall autoremove"
)
_UNSIMULATED_VERBS = """
    autopurge build-dep changelog depends download edit-sources help madison rdepends satisfy showpkg source
"""


@command("apt", "apt-get", "apt-cache")
def apt(context: MachineContext, arguments: list[str]) -> int:
    """Manage Debian packages (``apt [-y] install|remove|purge|update|upgrade|search|list|show|policy ...``)."""
    parsed = getopt(
        "apt", arguments, "y", _LONG, ignored=_IGNORED_OPTIONS, refused="s simulate dry-run d", status=_FAILURE
    )
    verb, *names = parsed.operands or ["help"]
    if verb in _UNSIMULATED_VERBS.split():
        raise Unsupported(f"apt {verb}")
    if verb not in _VERBS:
        raise CommandUsageError(f"E: Invalid operation {verb}", _FAILURE)
    # A version or a release can follow the name.
    return _VERBS[verb](context, parsed, [n if n.endswith(".deb") else n.split("=")[0].split("/")[0] for n in names])


def _format_names(title: str, packages: Sequence[Package]) -> str:
    return f"{title}\n  {' '.join(sorted(package.name for package in packages))}\n" if packages else ""


def _format_counts(installed: int = 0, removed: int = 0, reinstalled: int = 0) -> str:
    again = f"{reinstalled} reinstalled, " if reinstalled else ""
    return f"0 upgraded, {installed} newly installed, {again}{removed} to remove and 0 not upgraded.\n"


def _confirm(context: MachineContext, parsed: ParsedOptions) -> None:
    prompt = "Do you want to continue? [Y/n] "
    if not (parsed.has("y", "yes", "assume-yes") or transaction.confirm(context, prompt, default=True)):
        raise CommandUsageError("Abort.")


def _install(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    context.out(_READING)
    offered = transaction.list_offered(context)
    selection = transaction.select_packages(context, offered, names)
    if selection.missing:
        return context.fail("\n".join(f"E: Unable to locate package {name}" for name in selection.missing), _FAILURE)
    renewed = selection.present if "reinstall" in parsed or parsed.operands[0] == "reinstall" else ()
    if not renewed:
        for package in selection.present:
            context.out(f"{package.name} is already the newest version ({package.version}).\n")
    plan = manager.resolve(context.machine, offered, selection.wanted)
    context.out(_format_names("The following additional packages will be installed:", plan.needed))
    context.out(_format_names("The following NEW packages will be installed:", plan.all))
    context.out(_format_counts(installed=len(plan.all), reinstalled=len(renewed)))
    if plan.needed:  # apt asks only if it installs more than was requested.
        _confirm(context, parsed)
    transaction.install_packages(context, plan.all)
    transaction.reinstall_packages(context, renewed)
    context.out("".join(f"Setting up {each.name} ({each.version}) ...\n" for each in (*plan.all, *renewed)))
    return 0


def _remove(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    context.out(_READING)
    chosen = transaction.select_removal(context, names)
    for name in names:
        if not any(package.matches(name) for package in chosen):
            context.out(f"Package '{name}' is not installed, so not removed\n")
    context.out(_format_names("The following packages will be REMOVED:", chosen) + _format_counts(removed=len(chosen)))
    if chosen:
        _confirm(context, parsed)
    transaction.remove_packages(context, chosen, purge="purge" in parsed or parsed.operands[0] == "purge")
    context.out("".join(f"Removing {package.name} ({package.version}) ...\n" for package in chosen))
    return 0


def _update(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    context.out(f"{_READING}All packages are up to date.\n")
    return 0


def _upgrade(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    context.out(f"{_READING}Calculating upgrade... Done\n{_format_counts()}")
    return 0


def _search(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    found = transaction.search_packages(transaction.list_offered(context), [name.strip("^$") for name in names])
    context.out("".join(f"{package.name} - {package.summary}\n" for package in found))
    return 0 if found else context.fail(transaction.NO_MATCHES, 0)


def _list(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    context.out("Listing... Done\n")
    if "upgradable" in parsed:
        return 0
    for package in transaction.filter_packages(transaction.list_offered(context), names):
        state = " [installed]" if transaction.is_installed(context, package) else ""
        if state or "installed" not in parsed:
            context.out(f"{package.name}/stable {package.version} {package.arch}{state}\n")
    return 0


def _format_record(package: Package, status: str = "") -> str:
    depends = f"Depends: {', '.join(package.requires)}\n" if package.requires else ""
    return f"Package: {package.name}\n{status}Version: {package.version}\n{depends}Description: {package.summary}\n\n"


def _show(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    found = transaction.filter_packages(transaction.list_offered(context), names)
    context.out("".join(map(_format_record, found)))
    return 0 if found else context.fail("E: No packages found", _FAILURE)


def _print_policy(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    if not names:
        return 0
    for package in transaction.filter_packages(transaction.list_offered(context), names):
        installed = context.machine.packages.get(package.name, "(none)")
        context.out(f"{package.name}:\n  Installed: {installed}\n  Candidate: {package.version}\n")
    return 0


_VERBS: dict[str, Callable[[MachineContext, ParsedOptions, list[str]], int]] = {
    **dict.fromkeys(("install", "reinstall"), _install),
    **dict.fromkeys(("remove", "purge", "autoremove"), _remove),
    **dict.fromkeys(("upgrade", "dist-upgrade", "full-upgrade"), _upgrade),
    **dict.fromkeys(("show", "info"), _show),
    **dict.fromkeys(("clean", "autoclean"), lambda context, parsed, names: 0),
    "list": _list,
    "policy": _print_policy,
    "search": _search,
    "update": _update,
}


@command("dpkg", "dpkg-query")
def dpkg(context: MachineContext, arguments: list[str]) -> int:
    """Query or install Debian packages (``dpkg -l|-L|-s|-S|-i|--print-architecture``)."""
    if arguments in (["--configure", "-a"], ["--configure", "--pending"]):
        return 0  # A simulated installation is never left half finished.
    long = ("list", "listfiles", "status", "search", "install", "get-selections", "print-architecture")
    parsed = getopt("dpkg", arguments, "lLsSi", long, refused="r P W remove purge configure", status=2)
    names = parsed.operands
    if "print-architecture" in parsed:
        context.out("amd64\n")
        return 0
    if parsed.has("i", "install"):
        return apt(context, ["install", "-y", *names])
    if parsed.has("S", "search"):
        installed = transaction.list_installed(context)
        rows = [f"{p.name}: {name}\n" for name in names for p in transaction.find_providers(installed, name)]
        context.out("".join(rows))
        return 0 if rows else context.fail(f"dpkg-query: no path found matching pattern {' '.join(names)}")
    if not parsed.options:
        raise CommandUsageError("dpkg: error: need an action option", 2)
    found = transaction.list_installed(context, names)
    for package in found:
        if parsed.has("L", "listfiles"):
            context.out("".join(f"{path}\n" for path in package.paths))
        elif parsed.has("s", "status"):
            context.out(_format_record(package, "Status: install ok installed\n"))
        elif "get-selections" in parsed:
            context.out(f"{package.name}\t\t\t\tinstall\n")
        else:
            context.out(f"ii  {package.name:<30} {package.version:<20} {package.arch:<6} {package.summary}\n")
    missing = [name for name in names if not any(package.matches(name) for package in found)]
    context.err("".join(f"dpkg-query: package '{name}' is not installed\n" for name in missing))
    return int(bool(missing))


@command("lsb_release")
def lsb_release(context: MachineContext, arguments: list[str]) -> int:
    """Print information about the distribution (``lsb_release [-aidrcs]``)."""
    parsed = getopt("lsb_release", arguments, "aidrcs")
    name, _, rest = context.machine.os.release.partition(" release ")
    version, codename = rest.split()
    fields = {
        "i": ("Distributor ID", name.split()[0]),
        "d": ("Description", f"{name} {version} {'LTS' if name == 'Ubuntu' else codename}"),
        "r": ("Release", version),
        "c": ("Codename", codename.strip("()")),
    }
    for option, (label, value) in fields.items():
        if parsed.has(option, "a"):
            context.out(f"{value}\n" if "s" in parsed else f"{label}:\t{value}\n")
    return 0
