"""The level ``crm cluster``: starts and stops the cluster's services on this node.

Of the stages of ``crm cluster init``, only ``sbd``, which adds SBD to an existing cluster, is modelled.
"""

from __future__ import annotations

from hasim.cib import Unsupported
from hasim.cib.cluster_connection import NotConnectedError
from hasim.linux.programs.program_base import CommandUsageError, getopt
from hasim.pacemaker.corosync.conf import ConfError, read_conf
from hasim.pacemaker.sbd.disk import SbdTimeouts
from hasim.pacemaker.sbd.state import PATH
from hasim.tools.crm.command_tree import CommandError, CommandLevel, Function
from hasim.tools.crm.shell import CrmShell

DEVICE, AGENT = "stonith-sbd", "stonith:external/sbd"
FEWEST_DISKLESS = 3
WARN_DISKLESS = (
    "Diskless SBD requires cluster with three or more nodes. If you want to use diskless SBD for 2-node cluster, "
    "should be combined with QDevice."
)
WARN_RESTART = "To start sbd.service, need to restart cluster service manually on each node"
DELAY_MAX, USUAL_TIMEOUT = 30, 60
"""The pcmk_delay_max for two nodes, and the least stonith-timeout, both in seconds."""


def init(shell: CrmShell, arguments: list[str]) -> bool:
    """make a cluster of this node, or add sbd to the one it is in"""
    if arguments[:1] != ["sbd"] or shell.context.dialect.has_early_daemons:
        raise Unsupported(f"crm cluster init {' '.join(arguments[:1])}".rstrip())
    try:
        given = getopt("crm cluster init", arguments[1:], "s:S", ("sbd-device=", "enable-sbd"), idle="y yes q quiet")
    except CommandUsageError as fault:
        raise CommandError(str(fault)) from fault
    disks = [path for text in (*given.get_all("s"), *given.get_all("sbd-device")) for path in text.split(";") if path]
    diskless = given.has("S", "enable-sbd")
    if disks and diskless:
        raise CommandError("Can't use -s and -S options together")
    if not disks and not diskless:
        raise CommandError("Stage sbd should specify sbd device by -s or diskless sbd by -S option")
    if shell.capture("systemctl", "is-active", "sbd")[0] == 0:
        raise CommandError("Cannot configure stage sbd: sbd.service already running!")
    nodes = _list_nodes(shell)
    _ensure_watchdogs(shell, nodes)
    if diskless and len(nodes) < FEWEST_DISKLESS:
        shell.console.warning(WARN_DISKLESS)
    _prepare(shell, disks, nodes)
    return _configure(shell, disks, nodes)


def _list_nodes(shell: CrmShell) -> list[str]:
    """Return the names of the cluster's nodes; CommandError if the cluster does not run here."""
    cib = shell.query_cib()
    if cib is None:
        raise CommandError("Cluster is inactive - can't run sbd stage")
    return [node.get("uname") or "" for node in cib.nodes.all("node")]


def _run_on(shell: CrmShell, node: str, line: str) -> tuple[int, str]:
    """Run a line on a node of the cluster; return its exit status and output."""
    words = ("sh", "-c", line) if node == shell.context.node else ("ssh", node, line)
    status, out, err = shell.capture(*words)
    return status, out + err


def _ensure_watchdogs(shell: CrmShell, nodes: list[str]) -> None:
    """Load softdog on this node if it has no watchdog. The other nodes need one already."""
    local_node = shell.context.node
    lacking = [node for node in nodes if _run_on(shell, node, "test -c /dev/watchdog")[0]]
    if others := [node for node in lacking if node != local_node]:
        raise Unsupported(f"crm cluster init sbd without a watchdog on {', '.join(others)}; load softdog there first")
    if lacking:
        _run_on(shell, local_node, "echo softdog > /etc/modules-load.d/watchdog.conf; modprobe softdog")


def _prepare(shell: CrmShell, disks: list[str], nodes: list[str]) -> None:
    """Initialise the disks, write the settings to all nodes, and enable sbd there."""
    shell.console.info("Initializing SBD" if disks else "Configuring diskless SBD")
    times = SbdTimeouts()
    for path in disks:
        code, _, text = shell.capture("sbd", "-4", str(times.msgwait), "-1", str(times.watchdog), "-d", path, "create")
        if code:
            raise CommandError(f"Failed to initialize SBD device {path}: {text.strip()}")
    for node in nodes:
        settings = f'SBD_DEVICE="{";".join(disks)}"'
        _run_on(
            shell, node, f"sed -i /^SBD_DEVICE=/d {PATH}; echo '{settings}' >> {PATH}; systemctl enable sbd.service"
        )


def _configure(shell: CrmShell, disks: list[str], nodes: list[str]) -> bool:
    """Restart the cluster unless a resource runs, and configure the device or the property."""
    busy = "No active resources" not in shell.capture("crm_mon", "-1")[1]
    properties = (
        "stonith-enabled=true stonith-watchdog-timeout=-1 "
        f"stonith-timeout={_compute_stonith_timeout(shell, disks, nodes)}"
    )
    if busy:
        shell.console.warning(WARN_RESTART)
        if not disks:
            shell.console.warning(f'Then run "crm configure property {properties}" on any node')
            return True
    else:
        shell.console.info("Restarting cluster service")
        for node in nodes:
            _run_on(shell, node, "crm cluster restart")
        for node in nodes:
            _run_on(shell, node, "crm cluster wait_for_startup 60")
    if disks:
        delay = f"params pcmk_delay_max={DELAY_MAX}s" if len(nodes) == 2 else ""
        properties = properties.replace("stonith-watchdog-timeout=-1 ", "")
        _run_on(shell, shell.context.node, f"crm configure primitive {DEVICE} {AGENT} {delay}")
    code, text = _run_on(shell, shell.context.node, f"crm configure property {properties}")
    if code:
        raise CommandError(text.strip())
    return True


def _compute_stonith_timeout(shell: CrmShell, disks: list[str], nodes: list[str]) -> int:
    """Return the stonith-timeout that crmsh calculates from the times of sbd and of Corosync."""
    times = SbdTimeouts()
    needed = (DELAY_MAX if len(nodes) == 2 else 0) + times.msgwait if disks else 2 * times.watchdog
    try:
        token = read_conf(shell.context.files.read("/etc/corosync/corosync.conf"), shell.context.dialect).token
    except (OSError, ConfError):
        token = 1000
    return max(needed * 12 // 10, USUAL_TIMEOUT) + int(token * 2.2) // 1000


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
