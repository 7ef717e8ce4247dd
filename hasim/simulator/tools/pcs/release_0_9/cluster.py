"""`pcs cluster` in 0.9, which configures Corosync 2."""

from hasim.core.cib import Unsupported
from hasim.simulator.tools.pcs.cluster import lifecycle, node, pcsd, remote
from hasim.simulator.tools.pcs.cluster.corosync_conf import PATH, list_corosync_nodes
from hasim.simulator.tools.pcs.cluster.pcsd_client import (
    PcsdError,
    get_known_hosts,
    log_in,
    send_known_hosts,
    write_on_node,
)
from hasim.simulator.tools.pcs.cluster.setup import LOG_FILE, check_hosts, format_block, report_site_differences
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import FORCE, Invocation
from hasim.simulator.tools.pcs.node import clear_standby, set_standby
from hasim.simulator.tools.pcs.options import QUORUM_OPTIONS, RING_OPTIONS, TOTEM_OPTIONS
from hasim.simulator.tools.pcs.releases import PcsRelease

_ONLY = (PcsRelease.V0_9,)
_KEY = "pacemaker_remote authkey"

command("cluster standby", "[--all | <node>...]", options="-f --wait --all", only=_ONLY)(set_standby)
command("cluster unstandby", "[--all | <node>...]", options="-f --wait --all", only=_ONLY)(clear_standby)
command("cluster pcsd-status", "[<node>...]", only=_ONLY)(pcsd.show_status)
command("cluster remote-node add", "<node> <resource id> [<option>=<value>...]", only=_ONLY)(remote.add_guest)


@command("cluster auth", "[<node>...] [-u <user>] [-p <password>]", options="-u -p --force --local", only=_ONLY)
def authenticate(run: Invocation, words: list[str]) -> None:
    """Authenticate pcs to pcsd on these nodes, by default on those in corosync.conf."""
    nodes = words or list_corosync_nodes(run)
    if not nodes:
        raise PcsError(f"Unable to read {PATH}: No such file or directory")
    if not run.force and set(nodes) <= get_known_hosts(run).keys() and all(_accepts_token(run, name) for name in nodes):
        return _report(run, nodes, "Already authorized")
    pcsd.authenticate_hosts(run, nodes)
    if "--local" not in run.options:  # The nodes also authenticate to each other.
        send_known_hosts(run, nodes, get_known_hosts(run))
    return None


def _accepts_token(run: Invocation, name: str) -> bool:
    try:
        log_in(run, name)
    except PcsdError:
        return False
    return True


@command(
    "cluster setup",
    "--name <cluster name> <node>[,<second address>]... [--transport udpu|udp] [--<Corosync option> <value>]...",
    options="--name --start --enable --wait --force --local --transport --rrpmode --encryption --token",
    only=_ONLY,
)
def setup(run: Invocation, words: list[str]) -> None:
    """Create a cluster: write corosync.conf on all nodes, or with --local only on this one."""
    if "--name" not in run.options:
        raise PcsError("A cluster name (--name <name>) is required to setup a cluster")
    if not words:
        raise PcsUsageError
    nodes = [word.split(",") for word in words]
    text = _format_conf(run, nodes)
    if "--local" in run.options:
        return _set_up_locally(run, text)
    names = [addresses[0] for addresses in nodes]
    listed = ", ".join(names)
    check_hosts(run, names)
    report_site_differences(run, zip(names, nodes, strict=True))
    run.out(f"Destroying cluster on nodes: {listed}...")
    _report(run, names, "Stopping Cluster (pacemaker)...")
    for name in names:
        lifecycle.destroy_on(run, name)
    _report(run, names, "Successfully destroyed cluster")
    run.out(f"\nSending '{_KEY}' to " + ", ".join(f"'{name}'" for name in names))
    _report(run, names, f"successful distribution of the file '{_KEY}'")
    run.out("Sending cluster config files to the nodes...")
    send_known_hosts(run, names, get_known_hosts(run))
    for name in names:
        write_on_node(run, name, PATH, text)
    _report(run, names, "Succeeded")
    if "--start" in run.options:
        run.out(f"\nStarting cluster on nodes: {listed}...")
        lifecycle.start_nodes(run, names)
    if "--enable" in run.options:
        lifecycle.enable(run, names)
    run.out(f"\nSynchronizing pcsd certificates on nodes {listed}...")
    _report(run, names, "Success")
    run.out("Restarting pcsd on the nodes in order to reload the certificates...")
    _report(run, names, "Success")
    if "--start" in run.options and "--wait" in run.options:
        lifecycle.wait_for_nodes(run, names)
    return None


def _report(run: Invocation, names: list[str], text: str) -> None:
    for name in names:
        run.out(f"{name}: {text}")


def _set_up_locally(run: Invocation, text: str) -> None:
    path = run.context.resolve_path(run.options.get("--corosync_conf", PATH))
    if run.context.files.exists(path) and not run.force:
        raise PcsError(f"{path} already exists, use --force to overwrite")
    if "--corosync_conf" not in run.options:
        lifecycle.destroy(run, [])
    run.context.files.write(path, text)
    if "--start" in run.options:
        lifecycle.start(run, [])
    if "--enable" in run.options:
        lifecycle.enable(run, [])


def _select_options(run: Invocation, names: tuple[str, ...]) -> dict[str, str]:
    return {name: run.options[f"--{name}"] for name in names if f"--{name}" in run.options}


def _format_conf(run: Invocation, nodes: list[list[str]]) -> str:
    """Format a corosync.conf for the given nodes. Each node is a list with one address per ring."""
    transport = run.options.get("--transport", "udpu")
    rings = _select_options(run, RING_OPTIONS)
    if transport not in ("udp", "udpu") and not run.force:
        raise PcsError(f"'{transport}' is not a valid transport value, use udp, udpu{FORCE}")
    if transport == "udpu" and rings.keys() & {"addr0", "addr1"}:
        raise PcsError("--addr0 and --addr1 can only be used with --transport=udp")
    if len(set(map(len, nodes))) > 1:
        raise PcsError("if one node is configured for RRP, all nodes must be configured for RRP")
    if "--ipv6" in run.options or run.options.get("--encryption", "0") != "0":
        raise Unsupported("pcs cluster setup with --ipv6 or --encryption=1")
    totem = {"version": "2", "cluster_name": run.options["--name"], "secauth": "off", "transport": transport}
    if len(nodes[0]) > 1 or "addr0" in rings or "--rrpmode" in run.options:
        totem["rrp_mode"] = run.options.get("--rrpmode", "passive")
    interfaces = [_format_interface(rings, ring) for ring in (0, 1) if f"addr{ring}" in rings]
    entries = [
        format_block("node", {f"ring{ring}_addr": text for ring, text in enumerate(addresses)} | {"nodeid": str(id)}, 4)
        for id, addresses in enumerate(nodes, 1)
    ]
    quorum = {"provider": "corosync_votequorum", **_select_options(run, QUORUM_OPTIONS)}
    if len(nodes) == 2 and quorum.get("auto_tie_breaker") != "1":
        quorum["two_node"] = "1"
    totem_lines = format_block("totem", totem | _select_options(run, TOTEM_OPTIONS)).removesuffix("}\n")
    return "\n".join(
        [
            "\n".join([totem_lines, *interfaces]) + "}\n",
            "nodelist {\n" + "\n".join(entries) + "}\n",
            format_block("quorum", quorum),
            format_block("logging", {"to_logfile": "yes", "logfile": LOG_FILE, "to_syslog": "yes"}),
        ]
    )


def _format_interface(options: dict[str, str], ring: int) -> str:
    keys = {
        "ringnumber": str(ring),
        "bindnetaddr": options[f"addr{ring}"],
        "mcastaddr": options.get(f"mcast{ring}", f"239.255.{ring + 1}.1"),
        "mcastport": options.get(f"mcastport{ring}", "5405"),
    }
    return format_block("interface", keys | ({"ttl": options[f"ttl{ring}"]} if f"ttl{ring}" in options else {}), 4)


@command(
    "cluster node add", "<node>[,<second address>]", options="--start --enable --wait --force", only=_ONLY, nargs=1
)
def add_node(run: Invocation, words: list[str]) -> None:
    """Add a node to the cluster."""
    addresses = words[0].split(",")
    node.add(run, [addresses[0], *(f"addr={address}" for address in addresses)])
