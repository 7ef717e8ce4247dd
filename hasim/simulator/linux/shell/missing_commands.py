"""Detection of whether a missing command is absent from hasim or only from the simulated machine."""

from collections.abc import Iterable

from hasim.core.cib import Unsupported
from hasim.data import load_toml
from hasim.i18n.notices import format_notice
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.packages.catalog import get_catalog
from hasim.simulator.linux.packages.spellings import reject_skipped_package
from hasim.simulator.linux.programs.real_names import is_within_one_edit
from hasim.simulator.linux.programs.registry import list_programs
from hasim.simulator.linux.shell.interpreter import BUILTINS

_PROGRAM_DIRECTORIES = ("", "/bin", "/sbin", "/usr/bin", "/usr/sbin")


def explain_missing_command(machine: Machine, command: str) -> str:
    """Return the line to print after the shell's error for a command that was not found.

    Parameters
    ----------
    machine : Machine
        The machine on which the command was typed.
    command : str
        The name or path that was typed.

    Returns
    -------
    str
        Empty if a real machine would fail too, because the package is not installed or the name is mistyped.

    Raises
    ------
    Unsupported
        If the command is a real program that no simulated package provides.
    """
    directory, _, name = command.rpartition("/")
    paths = (path.rpartition("/") for package in get_catalog(machine.dialect, machine.os) for path in package.programs)
    packaged = {base for parent, _, base in paths if parent in _PROGRAM_DIRECTORIES}
    known = packaged.union(list_programs(), BUILTINS)
    if name in known:
        return ""
    if directory in (*_PROGRAM_DIRECTORIES, "/etc/init.d") and not _is_mistyped(name, known):
        reject_skipped_package(machine, name)
    if directory not in _PROGRAM_DIRECTORIES:
        return ""
    real = load_toml("real_names")
    is_real = name in real["commands"]
    is_plausible = name.isascii() and name[:1].isalpha() and all(char.isalnum() or char in "_.+-" for char in name)
    if not is_real and (not is_plausible or _is_mistyped(name, known)):
        return ""
    if is_real or name.startswith(tuple(real["command_prefixes"])):
        raise Unsupported(f"the program {command}")
    return format_notice("unknown-program", name=name) + "\n"


def _is_mistyped(name: str, known: Iterable[str]) -> bool:
    """Return whether a name differs from a known name only in case or by a single-character edit or swap."""
    return any(is_within_one_edit(name.lower(), other) for other in known)
