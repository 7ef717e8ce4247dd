"""The ``zypper`` package manager."""

from collections.abc import Callable, Sequence

from hasim.core.cib import Unsupported
from hasim.simulator.linux.packages import manager
from hasim.simulator.linux.packages.manager import Package
from hasim.simulator.linux.programs.installers import transaction
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt

_NOT_FOUND = 104
_READING = "Loading repository data...\nReading installed packages...\n"
_PATTERN_PREFIX = "patterns-ha-"
_IGNORED_OPTIONS = (
    "q quiet v verbose l auto-agree-with-licenses f force force-resolution no-recommends recommends no-gpg-checks"
    " gpg-auto-import-keys no-refresh allow-unsigned-rpm s details u clean-deps r= repo= from="
)
_REPOSITORY_VERBS = (
    "addrepo ar removerepo rr modifyrepo mr refresh ref refresh-services refs repos lr clean cc addlock al"
    " removelock rl"
)
_UNSIMULATED_VERBS = """
    addservice download help licenses lifecycle list-patches ll locks lp ls migration pa packages patch-check
    patch-info patches pattern-info pd product-info products ps renamerepo search-packages services shell si
    source-install ve verify what-provides wp
"""


@command("zypper")
def zypper(context: MachineContext, arguments: list[str]) -> int:
    """Manage SUSE packages (``zypper [-n] install|remove|update|search|info|patterns [-y] [-t pattern] ...``)."""
    verb = next((word for word in arguments if not word.startswith("-")), "")
    if verb in _REPOSITORY_VERBS.split():
        return context.report_no_effect(f"zypper {verb}")
    long = ("non-interactive", "no-confirm", "type=", "installed-only")
    parsed = getopt("zypper", arguments, "nyt:i", long, ignored=_IGNORED_OPTIONS, refused="D dry-run", status=2)
    verb, *names = parsed.operands or ["help"]
    if verb in _UNSIMULATED_VERBS.split():
        raise Unsupported(f"zypper {verb}")
    if verb not in _VERBS:
        raise CommandUsageError(f"Unknown command '{verb}'", 2)
    if "pattern" in (parsed.get("t"), parsed.get("type")) or verb in ("patterns", "pt"):
        names = [f"pattern:{name}" for name in names or [""]]
    context.out(_READING)
    return _VERBS[verb](context, parsed, [name.replace("pattern:", _PATTERN_PREFIX) for name in names])


def _confirm(context: MachineContext, parsed: ParsedOptions, packages: Sequence[Package], *, is_new: bool) -> bool:
    """Print the plan and return whether to carry it out."""
    if not packages:
        context.out("Nothing to do.\n")
        return False
    count, verb = (f"{len(packages)} ", "packages are") if len(packages) > 1 else ("", "package is")
    plan = f"NEW {verb} going to be installed" if is_new else f"{verb} going to be REMOVED"
    context.out(f"\nThe following {count}{plan}:\n  {' '.join(sorted(package.name for package in packages))}\n\n")
    prompt = "Continue? [y/n/v/...? shows all options] (y): "
    return parsed.has("n", "y", "non-interactive", "no-confirm") or transaction.confirm(context, prompt, default=True)


def _print_steps(context: MachineContext, verb: str, packages: Sequence[Package]) -> None:
    for number, package in enumerate(packages, 1):
        context.out(f"({number}/{len(packages)}) {verb}: {package.full_name} [done]\n")


def _install(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    offered = transaction.list_offered(context)
    selection = transaction.select_packages(context, offered, names)
    if selection.missing:
        return context.fail("\n".join(f"No provider of '{name}' found." for name in selection.missing), _NOT_FOUND)
    context.out("".join(f"'{package.name}' is already installed.\n" for package in selection.present))
    context.out("Resolving package dependencies...\n")
    packages = manager.resolve(context.machine, offered, selection.wanted).all
    if _confirm(context, parsed, packages, is_new=True):
        transaction.install_packages(context, packages)
        _print_steps(context, "Installing", packages)
    return 0


def _remove(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    packages = transaction.select_removal(context, names)
    if names and not packages:
        return context.fail("\n".join(f"No provider of '{name}' found." for name in names), _NOT_FOUND)
    if _confirm(context, parsed, packages, is_new=False):
        transaction.remove_packages(context, packages)
        _print_steps(context, "Removing", packages)
    return 0


def _update(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    context.out("Nothing to do.\n")
    return 0


def _search(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    only_installed = parsed.has("i", "installed-only")
    packages = transaction.list_installed(context) if only_installed else transaction.list_offered(context)
    found = [package for name in names or [""] for package in transaction.search_packages(packages, [name])]
    if not found and only_installed:
        return context.fail("No matching items found.", _NOT_FOUND)
    if not found:  # Real repositories may well have the package, so this is not the user's mistake.
        return context.fail(transaction.NO_MATCHES, 0)
    width = max(len(package.name) for package in found)
    context.out(f"\nS | {'Name':<{width}} | Summary\n--+-{'-' * width}-+--------\n")
    for package in found:
        state = "i" if transaction.is_installed(context, package) else " "
        context.out(f"{state} | {package.name:<{width}} | {package.summary}\n")
    return 0


def _info(context: MachineContext, parsed: ParsedOptions, names: list[str]) -> int:
    found = transaction.filter_packages(transaction.list_offered(context), names)
    for package in found:
        installed = "Yes" if transaction.is_installed(context, package) else "No"
        context.out(f"\nName      : {package.name}\nVersion   : {package.version}\nArch      : {package.arch}\n")
        context.out(f"Installed : {installed}\nSummary   : {package.summary}\n")
    return 0 if found else context.fail(transaction.NO_MATCHES, _NOT_FOUND)


_VERBS: dict[str, Callable[[MachineContext, ParsedOptions, list[str]], int]] = {
    **dict.fromkeys(("install", "in"), _install),
    **dict.fromkeys(("remove", "rm"), _remove),
    **dict.fromkeys(("update", "up", "dist-upgrade", "dup", "patch", "list-updates", "lu"), _update),
    **dict.fromkeys(("search", "se", "patterns", "pt"), _search),
    **dict.fromkeys(("info", "if"), _info),
}
