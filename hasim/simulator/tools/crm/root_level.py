"""The top level of crm with its commands, and the tree of all levels."""

from collections.abc import Iterator

from hasim.data import load_toml
from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel
from hasim.simulator.tools.crm.configure import cib_commands, edit_commands, editor
from hasim.simulator.tools.crm.configure import level as configure
from hasim.simulator.tools.crm.levels import (
    cib,
    cluster,
    corosync,
    maintenance,
    node,
    options,
    ra,
    resource,
    unsupported,
)
from hasim.simulator.tools.crm.levels.common_commands import add_common_commands
from hasim.simulator.tools.crm.shell import CrmShell

ROOT = CommandLevel("root", "the cluster's shell")

STATUS_OPTIONS: dict[str, str] = load_toml("crmsh")["status-options"]
"""Maps the arguments of ``crm status`` to crm_mon options."""


@ROOT.command("status", "[args ...]")
def show_status(shell: CrmShell, arguments: list[str]) -> bool:
    """Show the cluster status: ``status [CRM_MON_OPTION|bynode|inactive|ops|timing|failcounts]...``."""
    shows_more = not shell.context.dialect.has_crmsh_2
    chosen = [STATUS_OPTIONS.get(argument, argument) for argument in arguments] or ["-r"] * shows_more
    pending = ["-j"] * shows_more
    code, text, error = shell.capture("crm_mon", "-1", *pending, *chosen)
    if code != 0:
        shell.context.err(error)
        raise CommandError(f"crm_mon (rc={code}): {text.strip()}")
    shell.console.out(text.strip() + "\n")
    return True


@ROOT.command("verify", "[args ...]")
def verify(shell: CrmShell, arguments: list[str]) -> bool:
    """Check the configuration and the state of the cluster: ``verify [scores]``."""
    code, text, error = shell.capture("crm_verify", "-LVVV")
    _, simulated, _ = shell.capture("crm_simulate", "-L", *(["-s"] if "scores" in arguments else []))
    shell.console.out("\n".join(output for output in (text + simulated.strip(), error.strip()) if output))
    return code == 0 and not error


@ROOT.command("report", "[args ...]", help="collect logs and settings from all nodes", simulated=False)
@ROOT.command("history", "[args ...]", help="examine the logs of all nodes", simulated=False)
@configure.LEVEL.command("history", "[args ...]", help="examine the logs of all nodes", simulated=False)
@ROOT.command("site", "[args ...]", help="manage the tickets of a multi-site cluster", simulated=False)
@configure.LEVEL.command("assist", "[args ...]", help="make several related changes at once", simulated=False)
@configure.LEVEL.command("graph", "[args ...]", help="export the configuration as a graph", simulated=False)
@configure.LEVEL.command(
    "default-timeouts",
    "[args ...]",
    aliases=("default_timeouts",),
    help="set timeouts from the metadata of agents",
    simulated=False,
)
@ROOT.command("cibstatus", "[args ...]", help="edit a copy of the cluster status", simulated=False)
@configure.LEVEL.command("cibstatus", "[args ...]", help="edit a copy of the cluster status", simulated=False)
@cib.LEVEL.command("cibstatus", "[args ...]", help="edit a copy of the cluster status", simulated=False)
@resource.LEVEL.command("trace", "[args ...]", help="trace a resource agent", simulated=False)
@resource.LEVEL.command("untrace", "[args ...]", help="stop tracing a resource agent", simulated=False)
@corosync.LEVEL.command("add-node", "[args ...]", aliases=("add_node",), help="add a node entry", simulated=False)
@corosync.LEVEL.command("del-node", "[args ...]", aliases=("del_node",), help="remove a node entry", simulated=False)
@configure.LEVEL.command("filter", "[args ...]", help="edit statements with a program", simulated=False)
@configure.LEVEL.command("schema", "[args ...]", help="show or change the schema", simulated=False)
@configure.LEVEL.command("rsctest", "[args ...]", help="test resources outside the cluster's control", simulated=False)
@configure.LEVEL.command(
    "validate-all", "[args ...]", aliases=("validate_all",), help="validate a primitive's parameters", simulated=False
)
@maintenance.LEVEL.command("action", "[args ...]", help="run an agent action manually", simulated=False)
@resource.LEVEL.command("secret", "[args ...]", help="store a parameter outside the CIB", simulated=False)
def _do_nothing(shell: CrmShell, arguments: list[str]) -> None:
    """Serve as a placeholder for unsupported commands; never called."""


_BELOW_ROOT = (
    cib.LEVEL,
    cluster.LEVEL,
    configure.LEVEL,
    corosync.LEVEL,
    maintenance.LEVEL,
    node.LEVEL,
    options.LEVEL,
    ra.LEVEL,
    resource.LEVEL,
    unsupported.SCRIPT,
)
_BELOW_CONFIGURE = (cib.LEVEL, ra.LEVEL, unsupported.TEMPLATE)
ROOT.levels = {sublevel.name: sublevel for sublevel in _BELOW_ROOT}
configure.LEVEL.levels = {sublevel.name: sublevel for sublevel in _BELOW_CONFIGURE}


def list_levels() -> Iterator[tuple[tuple[str, ...], CommandLevel]]:
    """List every level once with its path, starting with the root."""
    seen: list[CommandLevel] = []
    waiting: list[tuple[tuple[str, ...], CommandLevel]] = [((), ROOT)]
    while waiting:
        path, level = waiting.pop(0)
        if not any(level is visited for visited in seen):
            seen.append(level)
            yield path, level
            waiting += [((*path, name), below) for name, below in level.levels.items()]


for _path, _level in list_levels():
    add_common_commands(_level, is_root=not _path)

__all__ = [
    "ROOT",
    "cib_commands",
    "edit_commands",
    "editor",
    "list_levels",
]
