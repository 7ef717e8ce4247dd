"""The ``crm cib`` level, which manages shadow CIBs."""

import posixpath
import re

from hasim.core.cib import Cib, CibError, Unsupported
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.simulator.linux.programs.registry import lookup
from hasim.simulator.stack.daemons.cibstore import create_empty_cib
from hasim.simulator.tools.common.shadow_cib import get_shadow_path, list_shadow_names
from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel
from hasim.simulator.tools.crm.message_writer import format_columns
from hasim.simulator.tools.crm.shell import CrmShell

LEVEL = CommandLevel("cib", "shadow configurations: try out first, commit later")

_INVALID_CHARACTERS = re.compile(r"['`/#*?$\[\];]")
_RESERVED = ("@tmp@", "live")
_OPTIONS = ("force", "--force", "withstatus", "empty")
_FORCE = "  To prevent accidental destruction of the cluster, the --force flag is required in order to proceed.\n"


def _validate_name(shell: CrmShell, name: str) -> str:
    """Return `name` if it is a valid file name, else raise CommandError."""
    if _INVALID_CHARACTERS.search(name):
        shell.console.error(f"{name}: bad filename")
        raise CommandError(f"Bad filename: {name}")
    return name


@LEVEL.command("new", "[args ...]")
def create_shadow(shell: CrmShell, arguments: list[str]) -> None:
    """Copy the configuration to a new shadow CIB and use it: ``new [SHADOW] [withstatus] [force] [empty]``."""
    options = [argument for argument in arguments if argument in _OPTIONS]
    names = [argument for argument in arguments if argument not in _OPTIONS]
    if len(names) > 1:
        raise CommandError("Unexpected argument(s): " + " ".join(names))
    name = _validate_name(shell, names[0]) if names else _make_unused_name(shell)
    if name in _RESERVED:
        raise CommandError(f"Shadow name '{name}' is not allowed")
    forced = not names or shell.preferences.force or "force" in options or "--force" in options
    if not forced and not _can_create(shell, name, empty="empty" in options):
        return
    cib = create_empty_cib(shell.context.dialect) if "empty" in options else shell.query_cib()
    if cib is None:
        return
    shell.context.files.write(get_shadow_path(shell.context, name), cib.text())
    shell.console.info(f"{shell.qualified_name}: {name} shadow CIB created")
    use(shell, [name])
    shell.shadow_is_temporary = not names


def _make_unused_name(shell: CrmShell) -> str:
    """Return an unused name for a temporary shadow CIB. It uses a counter where the real crm uses random letters."""
    number = 1
    while f"crmsh_{number:08}" in list_shadow_names(shell.context):
        number += 1
    return f"crmsh_{number:08}"


def _can_create(shell: CrmShell, name: str, *, empty: bool) -> bool:
    """Return whether a shadow CIB can be created without --force.

    It must not exist yet, and it must not be empty if another shadow CIB is in use.
    """
    problem = ""
    if empty and shell.shadow and shell.shadow != name:
        problem = f"The supplied shadow instance ({name}) is not the same as the active one ({shell.shadow}).\n{_FORCE}"
    elif name in list_shadow_names(shell.context):
        problem = f"A shadow instance '{name}' already exists.\n{_FORCE}"
    shell.context.err(problem)
    return not problem


@LEVEL.command("import", "infile [name]")
def import_file(shell: CrmShell, arguments: list[str]) -> bool:
    """Import a CIB file as a shadow CIB and use it with its status: ``import FILE [SHADOW]``."""
    file, name = arguments[0], arguments[1] if len(arguments) > 1 else ""
    if name:
        _validate_name(shell, name)
    path = shell.context.resolve_path(file)
    if not shell.context.files.exists(path):
        raise CommandError(f"{file}: no such file" if "/" in file else f"no {file} pe input file")
    name = name or posixpath.basename(file).replace(".bz2", "")
    shell.context.files.write(get_shadow_path(shell.context, name), shell.context.files.read(path))
    return use(shell, [name]) is not False


@LEVEL.command("delete", "name")
def delete(shell: CrmShell, arguments: list[str]) -> None:
    """Delete a shadow CIB."""
    name = _validate_name(shell, arguments[0])
    if shell.shadow == name:
        raise CommandError(f"{name} shadow CIB is in use")
    _remove(shell, name)
    shell.console.info(f"{shell.qualified_name}: {name} shadow CIB deleted")


def _remove(shell: CrmShell, name: str) -> None:
    if name in list_shadow_names(shell.context):
        shell.context.files.remove(get_shadow_path(shell.context, name))


def _report_missing(shell: CrmShell, name: str) -> bool:
    if name in list_shadow_names(shell.context):
        return False
    shell.context.err(f"Could not access shadow instance '{name}': No such file or directory\n")
    return True


@LEVEL.command("reset", "name")
def reset(shell: CrmShell, arguments: list[str]) -> None:
    """Copy the live configuration to a shadow CIB again."""
    name = _validate_name(shell, arguments[0])
    if _report_missing(shell, name) or not _copy_live(shell, name):
        raise CommandError(f"failed to copy live CIB to {name}")
    shell.console.info(f"{shell.qualified_name}: copied live CIB to {name}")


def _copy_live(shell: CrmShell, name: str) -> bool:
    try:
        cib = shell.live.query()
    except NotConnectedError:
        return False
    shell.context.files.write(get_shadow_path(shell.context, name), cib.text())
    shell.reopen_shadow()
    return True


@LEVEL.command("commit", "[name]", waits=True)
def commit(shell: CrmShell, arguments: list[str]) -> None:
    """Apply a shadow CIB to the cluster."""
    name = _validate_name(shell, arguments[0]) if arguments else shell.shadow
    if not name:
        raise CommandError("There is nothing to commit")
    if _report_missing(shell, name) or not _commit(shell, name):
        raise CommandError(f"failed to commit the {name} shadow CIB")
    shell.console.info(f"{shell.qualified_name}: committed '{name}' shadow CIB to the cluster")
    if shell.shadow_is_temporary:
        leave(shell)


def _commit(shell: CrmShell, name: str) -> bool:
    try:
        shadow = Cib.parse(shell.context.files.read(get_shadow_path(shell.context, name)))
        live = shell.live.query()
    except CibError, NotConnectedError:
        return False
    changed = live.with_section(shadow.configuration)
    changed = changed.with_root_attributes({"validate-with": shadow.root.get("validate-with")})
    shell.live.replace(changed, client="crm_shadow")
    return True


@LEVEL.command("diff")
def diff(shell: CrmShell, arguments: list[str]) -> None:
    """Show how the active shadow CIB differs from the live configuration."""
    if not shell.shadow:
        shell.context.err("No active shadow configuration defined\n")
        return
    if lookup("crm_shadow") is None:
        raise Unsupported("crm cib diff")
    context, out, err = shell.get_live_context().capture_output()
    context.environment = {**context.environment, "CIB_shadow": shell.shadow}
    lookup_shadow = lookup("crm_shadow")
    assert lookup_shadow is not None
    lookup_shadow(context, ["-b", "-d"])
    shell.context.err("".join(err))
    text = "".join(out).rstrip("\n")
    if text:
        shell.console.out(text)


@LEVEL.command("list")
def list_shadows(shell: CrmShell, arguments: list[str]) -> None:
    """List the shadow CIBs."""
    for line in format_columns(list_shadow_names(shell.context)):
        shell.console.out(line)


@LEVEL.command("use", "[name] [withstatus]")
def use(shell: CrmShell, arguments: list[str]) -> bool | None:
    """Switch to a shadow CIB or back to the live cluster: ``use [SHADOW|live] [withstatus]``."""
    name = _validate_name(shell, arguments[0]) if arguments and arguments[0] else ""
    if name and name != "live" and name not in list_shadow_names(shell.context):
        raise CommandError(f"{name}: no such shadow CIB")
    if len(arguments) > 1 and arguments[1] != "withstatus":
        raise CommandError(f"Expected 'withstatus', got '{arguments[1]}'")
    if not name or name == "live":
        leave(shell)
    else:
        shell.use_shadow(name)
    return True


def leave(shell: CrmShell) -> None:
    """Stop using the shadow CIB, and delete it if it is temporary (created by ``cib new`` without a name)."""
    name = shell.shadow
    shell.use_shadow("")
    if shell.shadow_is_temporary:
        _remove(shell, name)
        shell.shadow_is_temporary = False
