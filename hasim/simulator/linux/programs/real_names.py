"""Distinguish real names that hasim does not simulate from misspelled ones; see ``data/real_names.toml``."""

from hasim.core.cib import Unsupported
from hasim.data import load_toml
from hasim.simulator.linux.filesystem import FileSystem
from hasim.simulator.linux.shell.conditions import reject_process_path


def reject_real_file(tree: FileSystem, path: str) -> None:
    """Raise Unsupported if a path is missing from the simulation but likely exists on a real server."""
    reject_process_path(path)
    if path == "/var/log/messages" and not tree.exists(path) and not tree.exists("/usr/sbin/rsyslogd"):
        raise Unsupported(f"the file {path} on this server (use journalctl, which has the same messages)")
    if not tree.exists(path) and any(f"{path}/".startswith(f"{real}/") for real in load_toml("real_names")["paths"]):
        raise Unsupported(f"the file {path}")


def is_within_one_edit(typed: str, name: str) -> bool:
    """Return whether two names are equal or differ by one added, missing, wrong or swapped character.

    Examples
    --------
    >>> [is_within_one_edit(typed, "pcsd") for typed in ("pcsd", "pcssd", "csd", "pcsx", "pscd", "dcsp", "pc")]
    [True, True, True, True, True, False, False]
    """
    differences = (index for index, (a, b) in enumerate(zip(typed, name, strict=False)) if a != b)
    start = next(differences, min(len(typed), len(name)))
    typed, name = typed[start:], name[start:]
    return typed[1:] in (name, name[1:]) or name[1:] == typed or name == typed[1::-1] + typed[2:]
