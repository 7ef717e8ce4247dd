"""``crm cluster init sbd``: add SBD to an existing cluster. The other init stages are not modelled."""

from __future__ import annotations

from hasim.cib import Unsupported
from hasim.linux.programs.command import CommandUsageError, getopt
from hasim.pacemaker.corosync.conf import ConfError, read_conf
from hasim.pacemaker.sbd.disk import SbdTimeouts
from hasim.pacemaker.sbd.state import PATH
from hasim.tools.crm.command_tree import CommandError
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
