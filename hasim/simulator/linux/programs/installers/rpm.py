"""The ``rpm`` command, which queries, installs and removes packages."""

from hasim.core.cib import Unsupported
from hasim.simulator.linux.filesystem import normalize_path
from hasim.simulator.linux.packages import manager
from hasim.simulator.linux.packages.config_files import RELEASES
from hasim.simulator.linux.packages.manager import Package
from hasim.simulator.linux.programs.installers import transaction
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import (
    CommandUsageError,
    ParsedOptions,
    command,
    getopt,
    resolve_operand,
)

_LONG = (
    "query",
    "all",
    "list",
    "info",
    "install",
    "upgrade",
    "erase",
    "file",
    "nodeps",
    "force",
    "hash",
    "test",
    "import",
    "eval=",
)


@command("rpm")
def rpm(context: MachineContext, arguments: list[str]) -> int:
    """Query, install or remove RPM packages."""
    parsed = getopt(
        "rpm",
        arguments,
        "qalicfUFehpRE:",
        _LONG,
        ignored="v verbose nosignature replacepkgs",
        refused="V qf= queryformat=",
    )
    if "import" in parsed:
        return context.report_no_effect("rpm --import")
    if macro := parsed.get_either("E", "eval"):
        return _evaluate(context, macro)
    if parsed.has("q", "query"):
        return _query(context, parsed)
    if parsed.has("e", "erase"):
        return _erase(context, parsed)
    if parsed.has("i", "U", "F", "install", "upgrade"):
        return _install(context, parsed)
    raise CommandUsageError("RPM version 4.11.3\nrpm: no arguments given for query or install")


def _evaluate(context: MachineContext, macro: str) -> int:
    """Print the value of the ``%rhel`` or ``%centos`` macro, which tutorials use in URLs."""
    if macro.strip("%{}?") not in ("rhel", "centos") or context.machine.os.family != "rhel":
        raise Unsupported(f"the RPM macro {macro}")
    release = context.machine.os.release or RELEASES[context.dialect]
    context.out(release.partition(" release ")[2].split()[0].partition(".")[0] + "\n")
    return 0


def _list_installed(context: MachineContext) -> dict[str, Package]:
    return {package.name: package for package in transaction.list_installed(context)}


def _query(context: MachineContext, parsed: ParsedOptions) -> int:
    installed = _list_installed(context)
    if parsed.has("a", "all"):
        chosen = transaction.list_installed(context, parsed.operands)
        status = 0
    else:
        chosen, status = _select_packages(context, parsed, installed)
    for package in chosen:
        if parsed.has("l", "list", "c"):
            selected = [path for path in package.paths if "c" not in parsed or path.startswith("/etc/")]
            context.out("".join(path + "\n" for path in selected))
        elif "R" in parsed:
            context.out("".join(f"{need}\n" for need in sorted(package.requires)))
        elif parsed.has("i", "info"):
            version, _, release = package.version.partition("-")
            context.out(f"Name        : {package.name}\nVersion     : {version}\nRelease     : {release}\n")
            context.out(f"Architecture: {package.arch}\nSummary     : {package.summary}\n")
        else:
            context.out(package.full_name + "\n")
    return status


def _select_packages(
    context: MachineContext, parsed: ParsedOptions, installed: dict[str, Package]
) -> tuple[list[Package], int]:
    chosen: list[Package] = []
    status = 0
    for name in parsed.operands:
        if "p" in parsed:
            package = manager.read_rpm(_read_file(context, name), transaction.list_catalog(context))
        elif parsed.has("f", "file"):
            package = _find_owner(context, name, installed)
        else:
            package = installed.get(name)
        if package is not None:
            chosen.append(package)
            continue
        status = 1
        if parsed.has("f", "file"):
            exists = context.tree.exists(resolve_operand(context, name))
            reason = (
                f"file {name} is not owned by any package"
                if exists
                else f"error: file {name}: No such file or directory"
            )
            context.out(reason + "\n")
        else:
            context.out(f"package {name} is not installed\n")
    return chosen, status


def _find_owner(context: MachineContext, name: str, installed: dict[str, Package]) -> Package | None:
    path = normalize_path(name, context.cwd)
    real = context.tree.resolve(path) if context.tree.exists(path) else path
    for package in installed.values():
        if {path, real} & set(package.paths):
            return package
    return None


def _read_file(context: MachineContext, name: str) -> str:
    try:
        return context.tree.read(resolve_operand(context, name))
    except OSError as error:
        raise CommandUsageError(f"error: open of {name} failed: {error.strerror}") from None


def _install(context: MachineContext, parsed: ParsedOptions) -> int:
    for name in parsed.operands:
        is_local = "://" not in name and not transaction.is_assumed_download(context, name)
        if is_local and not _read_file(context, name).startswith(manager.RPM_MARK):
            raise CommandUsageError(f"error: {name}: not an rpm package (or package manifest)")
    selection = transaction.select_packages(context, (), parsed.operands)
    if selection.missing:
        raise CommandUsageError(f"error: {selection.missing[0]}: not an rpm package (or package manifest)")
    if selection.present and "force" not in parsed:
        raise CommandUsageError(f"\tpackage {selection.present[0].full_name} is already installed")
    candidates = (*selection.wanted, *selection.present)
    chosen = [package for package in candidates if "F" not in parsed or package.name in context.machine.packages]
    if "nodeps" not in parsed:
        _check_dependencies(context, chosen)
    if "test" in parsed:
        return 0
    marks = "#" * 33 + " [100%]\n"
    if parsed.has("h", "hash"):
        context.out(f"Preparing...                          {marks}Updating / installing...\n")
        for number, package in enumerate(chosen, 1):
            context.out(f"   {number}:{package.name + '-' + package.version:<32} {marks}")
    transaction.install_packages(context, chosen)
    return 0


def _check_dependencies(context: MachineContext, chosen: list[Package]) -> None:
    available = {*context.machine.packages, *(package.name for package in chosen)}
    for package in chosen:
        missing = [need for need in package.requires if need not in available]
        if missing:
            needs = "".join(f"\t{need} is needed by {package.full_name}\n" for need in missing)
            raise CommandUsageError(f"error: Failed dependencies:\n{needs.rstrip()}")


def _erase(context: MachineContext, parsed: ParsedOptions) -> int:
    installed = _list_installed(context)
    for name in parsed.operands:
        if name not in installed:
            raise CommandUsageError(f"error: package {name} is not installed")
        wanting = [
            other for other in installed.values() if name in other.requires and other.name not in parsed.operands
        ]
        if wanting and "nodeps" not in parsed:
            lines = "".join(f"\t{name} is needed by (installed) {other.full_name}\n" for other in wanting)
            raise CommandUsageError(f"error: Failed dependencies:\n{lines.rstrip()}")
    transaction.remove_packages(context, [installed[name] for name in parsed.operands])
    return 0
