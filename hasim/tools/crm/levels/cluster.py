"""The level ``crm cluster``: starts and stops the cluster's services on this node."""

from __future__ import annotations

from hasim.cib import Unsupported
from hasim.cib.connection import NotConnectedError
from hasim.tools.crm.command_tree import CommandError, CommandLevel, Function
from hasim.tools.crm.levels.init_sbd import init
from hasim.tools.crm.shell import CrmShell

LEVEL = CommandLevel("cluster", "the cluster's services on the nodes")

_DONE = {"start": "started", "stop": "stopped", "enable": "enabled", "disable": "disabled", "restart": "restarted"}
_UNSUPPORTED_COMMANDS = {
    "join": "join this node to a cluster",
    "copy": "copy a file to other nodes",
    "diff": "compare a file between nodes",
    "run": "run a command on other nodes",
    "rename": "give the cluster another name",
    "crash_test": "kill or cut off this node on purpose",
    "geo_init": "make a cluster of clusters",
    "geo_init_arbitrator": "set up the arbitrator of a cluster of clusters",
    "geo_join": "join a cluster of clusters",
}
_USAGES = {"copy": "local_file [nodes ...]", "diff": "filename [nodes ...]", "run": "cmd [nodes ...]"}


@LEVEL.command("status")
def show_status(shell: CrmShell, arguments: list[str]) -> None:
    """show the services and the links"""
    cib = shell.query_cib()
    names = [element for element in cib.crm_config.walk() if element.get("name") == "cluster-name"] if cib else []
    shell.console.out(f"Name: {names[0].get('value') if names else ''}\n\nServices:")
    for service in ("corosync", "pacemaker"):
        _, active, _ = shell.capture("systemctl", "is-active", service)
        _, enabled, _ = shell.capture("systemctl", "is-enabled", service)
        shell.console.out(f"{service:<16} {active.strip()}/{enabled.strip()}")
    code, text, _ = shell.capture("corosync-cfgtool", "-s")
    shell.console.out(f"\n{text.rstrip()}" if code == 0 else "Failed to get corosync status")


def _require_local_node(shell: CrmShell, action: str, arguments: list[str]) -> None:
    if [argument for argument in arguments if argument != shell.context.node]:
        raise Unsupported(f"crm cluster {action} on other nodes")


def _is_active(shell: CrmShell, unit: str) -> bool:
    return shell.capture("systemctl", "is-active", unit)[0] == 0


def _start(shell: CrmShell) -> bool:
    return shell.run_program("systemctl", "start", "pacemaker") == 0


def _stop(shell: CrmShell) -> bool:
    try:
        controller = shell.context.cluster.designated_controller()
    except NotConnectedError:
        controller = ""
    if not controller and _is_active(shell, "pacemaker"):
        shell.console.error("No DC found currently, please wait if the cluster is still starting")
        return False
    return all(shell.run_program("systemctl", "stop", unit) == 0 for unit in ("pacemaker", "corosync"))


def _register_service_command(action: str) -> Function:
    def run(shell: CrmShell, arguments: list[str]) -> bool:
        _require_local_node(shell, action, arguments)
        node, done = shell.context.node, _DONE[action]
        running = {"start": _is_active(shell, "pacemaker"), "stop": not _is_active(shell, "corosync")}
        if running.get(action):
            shell.console.info(f"Cluster services already {done} on {node}")
            return True
        if action == "restart":
            succeeded = _stop(shell) and _start(shell)
        elif action in ("start", "stop"):
            succeeded = _start(shell) if action == "start" else _stop(shell)
        else:
            succeeded = shell.run_program("systemctl", action, "pacemaker") == 0
        if succeeded:
            shell.console.info(f"Cluster services {done} on {node}")
        return succeeded

    return run


for _action in _DONE:
    LEVEL.command(_action, "[args ...]", help=f"{_action} the cluster's services on this node")(
        _register_service_command(_action)
    )


@LEVEL.command("wait_for_startup", "[timeout]")
def wait_for_startup(shell: CrmShell, arguments: list[str]) -> None:
    """wait until the cluster answers, 10 seconds or as many as are said"""
    text = arguments[0] if arguments else "10"
    if not text.isdecimal():
        raise CommandError(f"{text}: invalid timeout")
    for _ in range(int(text) + 1):
        try:
            if shell.context.cluster.designated_controller():
                return
        except NotConnectedError:
            pass
        shell.context.wait(1)
    raise CommandError("Timed out waiting for cluster (rc = 1)")


LEVEL.command("init", "[args ...]")(init)


def _do_nothing(shell: CrmShell, arguments: list[str]) -> None:
    """Serve as a placeholder for unsupported commands; never called."""


for _action, _help in _UNSUPPORTED_COMMANDS.items():
    _usage = "new_name" if _action == "rename" else _USAGES.get(_action, "[args ...]")
    _aliases = (_action.replace("_", "-"),) if _action.startswith("geo") else ()
    LEVEL.command(_action, _usage, aliases=_aliases, help=_help, modelled=False)(_do_nothing)
LEVEL.command("remove", "[args ...]", aliases=("delete",), help="take nodes out of the cluster", modelled=False)(
    _do_nothing
)
LEVEL.command("health", "[args ...]", help="check the nodes' memory, disks and settings", modelled=False)(_do_nothing)
