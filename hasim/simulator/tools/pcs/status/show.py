"""`pcs status`: the state of the cluster, its nodes, resources and services."""

from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.scheduler.model import Node
from hasim.simulator.tools.common.working_set import unpack_working_set
from hasim.simulator.tools.pcs.cib_edits import get_value
from hasim.simulator.tools.pcs.cluster.corosync_conf import get_cluster_name, list_corosync_nodes
from hasim.simulator.tools.pcs.cluster.pcsd_client import format_pcsd_status, get_simulation
from hasim.simulator.tools.pcs.command_registry import command, register_unsupported
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.releases import PcsRelease

_MOVE_WARNING = (
    "Run 'pcs constraint location' or 'pcs resource clear <resource id>' to view or remove the constraints, "
    "respectively"
)
_SERVICES = ("corosync", "pacemaker", "pcsd", "sbd")


@command(
    "status status", "[--full] [--hide-inactive]", options="--hide-inactive --full -f", default_of="status", nargs=0
)
def show_full_status(run: Invocation, words: list[str]) -> None:
    """Show the state of the cluster, its resources, and its services."""
    if "-f" in run.options and "--corosync_conf" not in run.options:
        raise PcsError("When '-f' is specified, '--corosync_conf' must be specified as well")
    full = "--full" in run.options
    options = ["--one-shot"] + ([] if "--hide-inactive" in run.options else ["--inactive"])
    if full:
        options += ["--show-detail", "--show-node-attributes", "--failcounts"]
    code, text = run.run_program("crm_mon", *options)
    if code and run.release is PcsRelease.V0_9:
        raise PcsError("cluster is not currently running on this node")
    if code:
        raise PcsError(f"error running crm_mon, is pacemaker running?\n{_indent(text)}".rstrip())
    lines = [f"Cluster name: {get_cluster_name(run)}"]
    warnings = _collect_warnings(run)
    lines += ["", "WARNINGS:", *warnings, ""] if warnings else []
    lines.append(text.strip("\n"))
    if full:
        tickets = _format_tickets(run)
        lines += ["", "Tickets:", *tickets] if tickets or run.release is PcsRelease.V0_11 else []
    if not run.on_file:
        lines += ["", "PCSD Status:", *format_pcsd_status(run, list_corosync_nodes(run))] if full else []
        lines += ["", "Daemon Status:", *_format_services(run)]
    run.out("\n".join(lines))


def _format_tickets(run: Invocation) -> list[str]:
    code, text = run.run_program("crm_ticket", "--details")
    if code:
        return ["  WARNING: Unable to get information about tickets", *(f"    {line}" for line in text.splitlines())]
    return [f"  {line}" for line in text.strip().splitlines()]


def _indent(text: str) -> str:
    return "\n".join(f"  {line}" for line in text.strip().split("\n"))


def _collect_warnings(run: Invocation) -> list[str]:
    """Return the warnings about the configuration that `pcs status` prints."""
    cib = run.cib
    devices = [element for element in cib.resources.walk() if element.get("class") == "stonith"]
    enabled = parse_boolean(get_value(cib.crm_config, "cluster_property_set", "stonith-enabled") or "true")
    warnings: list[str] = []
    protected = not run.on_file and run.run_program("systemctl", "is-active", "sbd")[0] == 0
    if enabled is not False and not devices and not protected:
        warnings.append("No stonith devices and stonith-enabled is not false")
    with_action = [device.id for device in devices if get_value(device, "instance_attributes", "action")]
    if with_action:
        instead = "'pcmk_off_action', 'pcmk_reboot_action'"
        warnings.append(
            f"Following stonith devices have the 'action' option set, it is recommended to set {instead} instead: "
            + format_quoted_list(with_action)
        )
    cycling = [device.id for device in devices if get_value(device, "instance_attributes", "method") == "cycle"]
    if cycling:
        warnings.append(
            "Following stonith devices have the 'method' option set to 'cycle' which is potentially dangerous, please "
            f"consider using 'onoff': {format_quoted_list(cycling)}"
        )
    moved = {
        constraint.get("rsc") or ""
        for constraint in cib.constraints.all("rsc_location")
        if constraint.id.startswith("cli-")
    }
    if moved - {""} and run.release is not PcsRelease.V0_9:
        warnings += [
            "Following resources have been moved and their move constraints are still in place: "
            + format_quoted_list(moved - {""}),
            _MOVE_WARNING,
        ]
    return warnings


def _format_services(run: Invocation) -> list[str]:
    """Return the state of this node's services."""
    lines = []
    for name in _SERVICES:
        if name == "pcsd" and get_simulation(run).world.has_implicit_pcsd:
            lines.append("  pcsd: active/enabled")
            continue
        active = run.run_program("systemctl", "is-active", name)[0] == 0
        enabled = run.run_program("systemctl", "is-enabled", name)[0] == 0
        if name == "sbd" and not active and not enabled:
            continue
        lines.append(f"  {name}: {'active' if active else 'inactive'}/{'enabled' if enabled else 'disabled'}")
    return lines


@command("status cluster", "", options="-f", nargs=0)
def show_cluster(run: Invocation, words: list[str]) -> None:
    """Show the cluster summary and the status of the nodes."""
    code, text = run.run_program("crm_mon", "-1", "-r")
    if code:
        raise PcsError("cluster is not currently running on this node")
    lines, gap = ["Cluster Status:"], False
    for line in text.rstrip("\n").split("\n"):
        if not line:
            if gap:
                break
            gap = True
            continue
        lines.append(f" {line}")
    run.out("\n".join(lines))
    if not run.on_file and list_corosync_nodes(run):
        run.out("\n".join(["", "PCSD Status:", *format_pcsd_status(run, list_corosync_nodes(run))]))


@command("status resources", "[<resource or tag id>] [node=<node>]", options="-f --hide-inactive")
def show_resources(run: Invocation, words: list[str]) -> None:
    """Show where resources run."""
    from hasim.simulator.tools.pcs.resource.show import show_status

    show_status(run, words, stonith=False)


@command("status quorum", "")
def show_quorum(run: Invocation, words: list[str]) -> None:
    """Show votes and quorum."""
    from hasim.simulator.tools.pcs.cluster.quorum import show_status as quorum_status

    quorum_status(run, words)


@command("status corosync", "", nargs=0)
def show_corosync(run: Invocation, words: list[str]) -> None:
    """Show the Corosync membership."""
    code, text = run.run_program("corosync-quorumtool", "-l")
    if code:
        raise PcsError("corosync not running")
    run.out(text.rstrip())


@command("status xml", "", options="-f", nargs=0)
def show_xml(run: Invocation, words: list[str]) -> None:
    """Show the state of the cluster as XML."""
    code, text = run.run_program("crm_mon", "--one-shot", "--inactive", "--output-as", "xml")
    if code:
        raise PcsError(text.rstrip())
    run.out(text.strip().replace('request="crm_mon', 'request="/usr/sbin/crm_mon'))


@command("status nodes", "[corosync | both | config]", options="-f --corosync_conf")
def show_nodes(run: Invocation, words: list[str]) -> None:
    """Show the status of the nodes according to Pacemaker or Corosync."""
    kind = words[0] if words else ""
    if len(words) > 1:
        raise PcsUsageError
    if kind == "config":
        return show_configured_nodes(run)
    if kind in ("corosync", "both"):
        names = list_corosync_nodes(run)
        online = [name for name in names if name in _list_members(run)]
        run.out("Corosync Nodes:")
        run.out(" ".join([" Online:", *sorted(online)]))
        run.out(" ".join([" Offline:", *sorted(set(names) - set(online))]))
        if kind == "corosync":
            return None
    return _show_pacemaker_nodes(run)


def show_configured_nodes(run: Invocation) -> None:
    """Print the nodes in Corosync's configuration file and in the CIB."""
    corosync = list_corosync_nodes(run)
    names = sorted(entry.get("uname") or "" for entry in run.cib.nodes.all("node") if entry.get("type") != "remote")
    lines = ["Corosync Nodes:", *([" " + " ".join(corosync)] if corosync else [])]
    run.out("\n".join([*lines, "Pacemaker Nodes:", *([" " + " ".join(names)] if names else [])]))


def _list_members(run: Invocation) -> set[str]:
    try:
        return {member.name for member in run.context.cluster.members() if member.state == "member"}
    except NotConnectedError:
        return set()


def _show_pacemaker_nodes(run: Invocation) -> None:
    cluster = unpack_working_set(run.cib, int(run.context.now), run.dialect)
    busy = {node.name for resource in cluster.resources for leaf in resource.leaves() for node in leaf.current_nodes}
    lines: list[str] = []
    for title, remote in (("Pacemaker Nodes:", False), ("Pacemaker Remote Nodes:", True)):
        groups: dict[str, list[str]] = {name: [] for name in _GROUPS}
        for node in cluster.nodes:
            if node.is_remote != remote:
                continue
            for name in _list_node_headings(node, busy):
                groups[name].append(node.name)
        lines += [title, *(" ".join([f" {name}:", *names]) for name, names in groups.items())]
    run.out("\n".join(lines))


_GROUPS = ("Online", "Standby", "Standby with resource(s) running", "Maintenance", "Offline")


def _list_node_headings(node: Node, busy: set[str]) -> list[str]:
    """Return the headings under which `pcs status nodes` lists a node."""
    if not node.online:
        return ["Offline"]
    headings = []
    if node.standby:
        headings.append("Standby with resource(s) running" if node.name in busy else "Standby")
    return headings + (["Maintenance"] if node.maintenance else []) or ["Online"]


@command("status wait", "[<seconds>]", max_args=1)
def wait_until_settled(run: Invocation, words: list[str]) -> None:
    """Wait until the cluster is idle."""
    code, text = run.run_program("crm_resource", "--wait", *([f"--timeout={words[0]}"] if words else []))
    if code:
        raise PcsError(f"waiting timeout\n\n{text}".rstrip() if code == 124 else text.rstrip())


register_unsupported("status booth", "Show the status of Booth.", "--name")
