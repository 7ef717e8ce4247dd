"""The ``crm cluster`` level, which bootstraps a cluster, controls its services, and runs commands on its nodes."""

from functools import partial

from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.simulator.stack.corosync.conf import PATH
from hasim.simulator.tools.crm.bootstrap.corosync_setup import load_conf
from hasim.simulator.tools.crm.bootstrap.init import init_cluster
from hasim.simulator.tools.crm.bootstrap.membership import join_cluster, remove_nodes
from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel
from hasim.simulator.tools.crm.crash_test import run_crash_test
from hasim.simulator.tools.crm.hosts import (
    Host,
    compare_file,
    connect,
    connect_all,
    copy_file,
    get_local_host,
    list_cluster_nodes,
)
from hasim.simulator.tools.crm.shell import CrmShell

LEVEL = CommandLevel("cluster", "the cluster's services on the nodes")
LEVEL.command("init", "[args ...]")(init_cluster)
LEVEL.command("join", "[args ...]")(join_cluster)
LEVEL.command("remove", "[args ...]", aliases=("delete",))(remove_nodes)
LEVEL.command("crash_test", "[args ...]")(run_crash_test)

_DONE = {"start": "started", "stop": "stopped", "enable": "enabled", "disable": "disabled", "restart": "restarted"}
_UNSUPPORTED_COMMANDS = {
    "geo_init": "set up a geo cluster",
    "geo_init_arbitrator": "set up the arbitrator of a geo cluster",
    "geo_join": "join a geo cluster",
    "health": "check the health of the nodes",
}


@LEVEL.command("status")
def show_status(shell: CrmShell, arguments: list[str]) -> None:
    """Show the status of the cluster's services and links."""
    try:
        settings = shell.context.cluster.query().crm_config.walk()
        names = [element.get("value") or "" for element in settings if element.get("name") == "cluster-name"]
    except NotConnectedError:
        names = (
            load_conf(get_local_host(shell)).get_all("totem.cluster_name") if shell.context.files.exists(PATH) else []
        )
    shell.console.out(f"Name: {names[0] if names else ''}\n\nServices:")
    for service in ("corosync", "pacemaker"):
        _, active, _ = shell.capture("systemctl", "is-active", service)
        _, enabled, _ = shell.capture("systemctl", "is-enabled", service)
        shell.console.out(f"{service:<16} {active.strip()}/{enabled.strip()}")
    code, text, _ = shell.capture("corosync-cfgtool", "-s")
    shell.console.out(f"\n{text.rstrip()}" if code == 0 else "Failed to get corosync status")


def _select_hosts(shell: CrmShell, arguments: list[str]) -> list[Host]:
    """Return the reachable hosts selected by ``--all`` or by name. The default is this node."""
    if arguments in ([], [shell.context.node]):
        return [get_local_host(shell)]
    if "--all" in arguments and len(arguments) > 1:
        raise CommandError("Should either use --all or specific node(s)")
    members = list_cluster_nodes(shell)
    names = members if "--all" in arguments else arguments
    hosts = []
    for name in names:
        if name not in members:
            raise CommandError(f'Node "{name}" is not a cluster node')
        try:
            hosts.append(connect(shell, name))
        except CommandError as error:
            shell.console.warning(str(error))
    return hosts


def _list_units(host: Host) -> list[str]:
    """Return the quorum device's unit, if there is one, followed by Pacemaker's unit."""
    has_device = host.files.exists(PATH) and "model:" in host.files.read(PATH)
    return (
        ["corosync-qdevice", "pacemaker"] if has_device and host.has_unit("corosync-qdevice.service") else ["pacemaker"]
    )


def _run_systemctl(shell: CrmShell, hosts: list[Host], action: str, *units: str) -> bool:
    """Start or stop units on all hosts in parallel, and wait for the results."""
    succeeded = True
    for options in ["--no-block"] * (len(hosts) > 1) + [""]:
        for host in hosts:
            status, text = host.run(" ".join(["systemctl", options, action, *(units or _list_units(host))]))
            shell.context.err(text)
            succeeded &= status == 0
    return succeeded


def _stop(shell: CrmShell, hosts: list[Host]) -> bool:
    try:
        controller = shell.live.designated_controller()
    except NotConnectedError:
        controller = ""
    if not controller and get_local_host(shell).is_active("pacemaker"):
        shell.console.error("No DC found currently, please wait if the cluster is still starting")
        return False
    # Corosync has to keep the quorum until Pacemaker has stopped on every node.
    return all(_run_systemctl(shell, hosts, "stop", unit) for unit in ("pacemaker", "corosync"))


def _control_services(action: str, shell: CrmShell, arguments: list[str]) -> bool:
    hosts = []
    for host in _select_hosts(shell, arguments):
        if {"start": host.is_active("pacemaker"), "stop": not host.is_active("corosync")}.get(action):
            shell.console.info(f"Cluster services already {_DONE[action]} on {host.name}")
        else:
            hosts.append(host)
    if hosts and action in ("stop", "restart") and not _stop(shell, hosts):
        return False
    if action != "stop" and not _run_systemctl(shell, hosts, action.removeprefix("re")):
        return False
    for host in hosts:
        shell.console.info(f"Cluster services {_DONE[action]} on {host.name}")
    return True


for _action in _DONE:
    LEVEL.command(_action, "[args ...]", help=f"{_action} the cluster's services: {_action} [--all|NODE...]")(
        partial(_control_services, _action)
    )


@LEVEL.command("wait_for_startup", "[timeout]")
def wait_for_startup(shell: CrmShell, arguments: list[str]) -> None:
    """Wait until the cluster responds (for up to 10 seconds by default)."""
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


@LEVEL.command("run", "cmd [nodes ...]")
def run_command(shell: CrmShell, arguments: list[str]) -> None:
    """Run a shell command on the given nodes, or on all nodes."""
    get_local_host(shell)
    for name in arguments[1:] or list_cluster_nodes(shell):
        try:
            status, text = connect(shell, name).run(arguments[0])
        except CommandError as error:
            status, text = 255, str(error)
        if status:
            shell.console.error(f"[{name}]: Exited with error code {status}, Error output: {text}")
        else:
            shell.console.info(f"[{name}]\n{text}" if text else f"[{name}]")


@LEVEL.command("rename", "new_name")
def rename(shell: CrmShell, arguments: list[str]) -> None:
    """Change the cluster name in corosync.conf and in the CIB."""
    local = get_local_host(shell)
    if not local.is_active("corosync"):
        raise CommandError("Can't rename cluster when cluster service is stopped")
    conf, hosts = load_conf(local), connect_all(shell)
    if conf.get_all("totem.cluster_name") == arguments:
        raise CommandError("Expected a different name")
    conf.set("totem.cluster_name", arguments[0])
    local.write(PATH, conf.to_text())
    local.copy_to(hosts, PATH)
    local.check("crm_attribute", "--name", "cluster-name", "--update", arguments[0])
    shell.console.info("The new name takes effect when the cluster services restart")


LEVEL.command("copy", "local_file [nodes ...]")(copy_file)
LEVEL.command("diff", "filename [nodes ...]")(compare_file)


def _do_nothing(shell: CrmShell, arguments: list[str]) -> None:
    """Serve as a placeholder for unsupported commands; never called."""


for _action, _help in _UNSUPPORTED_COMMANDS.items():
    _aliases = (_action.replace("_", "-"),) if _action.startswith("geo") else ()
    LEVEL.command(_action, "[args ...]", aliases=_aliases, help=_help, simulated=False)(_do_nothing)
