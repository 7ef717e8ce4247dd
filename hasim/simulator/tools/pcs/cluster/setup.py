"""`pcs cluster setup`: creates a cluster, with a new Corosync configuration on all its nodes."""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from hasim.core.cib import Unsupported
from hasim.i18n.notices import format_notice
from hasim.simulator.linux.network.hosts_file import is_address
from hasim.simulator.linux.network.reachability import resolve
from hasim.simulator.stack.corosync.conf import AUTHKEY
from hasim.simulator.stack.daemons import cibstore
from hasim.simulator.tools.pcs.arguments import group_by_keyword, parse_assignments
from hasim.simulator.tools.pcs.cluster.config import OPTION_PREFIXES
from hasim.simulator.tools.pcs.cluster.corosync_conf import PATH
from hasim.simulator.tools.pcs.cluster.corosync_validation import check_options
from hasim.simulator.tools.pcs.cluster.lifecycle import destroy_on, start_nodes, wait_for_nodes
from hasim.simulator.tools.pcs.cluster.pcsd_client import (
    get_known_hosts,
    get_simulation,
    report_unknown_hosts,
    require_known_hosts,
    run_on_node,
    select_reachable,
    send_known_hosts,
    write_on_node,
)
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.error_messages import format_invalid_value
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list

_TRANSPORTS = ("knet", "udp", "udpu")
_KEYWORDS = ("transport", "totem", "quorum")
LOG_FILE = "/var/log/cluster/corosync.log"


@dataclass(frozen=True, slots=True)
class ClusterSpec:
    """The specification of a new cluster.

    `nodes` holds each node's name and addresses. `totem` and `quorum` hold the options for those corosync.conf
    sections.
    """

    name: str
    nodes: tuple[tuple[str, tuple[str, ...]], ...]
    transport: str
    totem: dict[str, str]
    quorum: dict[str, str]

    def format_conf(self) -> str:
        """Return the text of Corosync's configuration file."""
        totem = {"version": "2", "cluster_name": self.name, "transport": self.transport}
        totem |= self.totem
        if self.transport == "knet":
            totem |= {"crypto_cipher": "aes256", "crypto_hash": "sha256"} | self.totem
        blocks = [format_block("totem", totem), self._format_nodelist()]
        quorum = {"provider": "corosync_votequorum", **self.quorum}
        if len(self.nodes) == 2 and self.quorum.get("auto_tie_breaker") != "1":
            quorum["two_node"] = "1"
        log = {"to_logfile": "yes", "logfile": LOG_FILE, "to_syslog": "yes", "timestamp": "on"}
        return "\n".join([*blocks, format_block("quorum", quorum), format_block("logging", log)])

    def _format_nodelist(self) -> str:
        parts = []
        for number, (name, addresses) in enumerate(self.nodes, 1):
            rings = {f"ring{index}_addr": address for index, address in enumerate(addresses)}
            parts.append(format_block("node", {**rings, "name": name, "nodeid": str(number)}, 4))
        return "nodelist {\n" + "\n".join(parts) + "}\n"


def format_block(name: str, keys: dict[str, str], depth: int = 0) -> str:
    """Return a section of corosync.conf, indented by `depth` spaces."""
    lead = " " * depth
    lines = [f"{lead}{name} {{", *(f"{lead}    {key}: {value}" for key, value in keys.items()), f"{lead}}}"]
    return "\n".join(lines) + "\n"


@command(
    "cluster setup",
    "<cluster name> (<node> [addr=<address>]...)... [transport knet|udp|udpu [<option>=<value>...] "
    "[compression|crypto <option>=<value>...]] [totem <option>=<value>...] "
    "[quorum <option>=<value>...] [--start] [--enable]",
    options="--wait --start --enable --force --overwrite --corosync_conf --no-keys-sync --no-cluster-uuid",
    min_args=2,
)
def setup(run: Invocation, words: list[str]) -> None:
    """Create a cluster by writing the Corosync configuration and keys to the given nodes."""
    plan = _parse_spec(run, words[0], words[1:])
    text = plan.format_conf()
    if "--corosync_conf" in run.options:
        path = run.context.resolve_path(run.options["--corosync_conf"])
        if run.context.files.exists(path) and "--overwrite" not in run.options:
            raise PcsError(
                f"Corosync configuration file '{run.options['--corosync_conf']}' already exists, use --overwrite to "
                "overwrite existing file(s)"
            )
        run.context.files.write(path, text)
        return
    names = [name for name, _ in plan.nodes]
    check_hosts(run, names)
    report_site_differences(run, plan.nodes)
    listed = format_quoted_list(names)
    run.err(f"Destroying cluster on hosts: {listed}...")
    for name in names:
        destroy_on(run, name)
        run.err(f"{name}: Successfully destroyed cluster")
    send_known_hosts(run, names, get_known_hosts(run))
    run.err(f"Requesting remove 'pcsd settings' from {listed}")
    for name in names:
        run.err(f"{name}: successful removal of the file 'pcsd settings'")
    run.err(f"Sending 'corosync authkey', 'pacemaker authkey' to {listed}")
    _distribute_keys(run, names, encrypted=plan.transport == "knet")
    run.err(f"Sending 'corosync.conf' to {listed}")
    distribute_file(run, names, PATH, text, "corosync.conf")
    run.err("Cluster has been successfully set up.")
    if "--enable" in run.options:
        for name in names:
            run_on_node(run, name, "systemctl", "enable", "corosync", "pacemaker")
        run.err(f"Enabling cluster on hosts: {listed}...")
        for name in names:
            run.err(f"{name}: Cluster enabled")
    if "--start" in run.options:
        run.err(f"Starting cluster on hosts: {listed}...")
        start_nodes(run, names, is_quiet=True)
        if "--wait" in run.options:
            wait_for_nodes(run, names)


def _parse_spec(run: Invocation, name: str, words: list[str]) -> ClusterSpec:
    """Parse the words after the cluster's name."""
    at = next((index for index, word in enumerate(words) if word in _KEYWORDS), len(words))
    nodes: list[tuple[str, tuple[str, ...]]] = []
    for word in words[:at]:
        if not word.startswith("addr="):
            nodes.append((word, ()))
        elif nodes:
            nodes[-1] = (nodes[-1][0], (*nodes[-1][1], word.removeprefix("addr=")))
        else:
            raise PcsUsageError("Hostname with address, such as 'addr=', must be preceded by a host name")
    names = [node_name for node_name, _ in nodes]
    duplicated = sorted({node_name for node_name in names if names.count(node_name) > 1})
    if duplicated:
        raise PcsUsageError(f"Node name '{duplicated[0]}' defined multiple times")
    unknown = set() if "--corosync_conf" in run.options else report_unknown_hosts(run, names)
    if unknown and unknown == set(names):
        run.error("None of hosts is known to pcs.")
    for index, (node_name, addresses) in enumerate(nodes):
        if not addresses and node_name not in unknown:
            nodes[index] = (node_name, (choose_default_address(run, node_name),))
    transport, totem, quorum = _parse_options(run, words[at:])
    _check_address_counts(run, {node_name: len(addresses) for node_name, addresses in nodes}, transport == "knet")
    run.raise_if_failed()
    return ClusterSpec(name, tuple(nodes), transport, totem, quorum)


def _check_address_counts(run: Invocation, counts: dict[str, int], is_knet: bool) -> None:
    """Report the nodes that have no address and, for knet, nodes with different numbers of addresses."""
    limit = "At least 1 and at most 8 addresses" if is_knet else "1 address"
    for name in (name for name, count in counts.items() if not count):
        run.error(f"{limit} must be specified for a node, 0 addresses specified for node '{name}'")
    groups = []
    for count, frequency in Counter(counts.values()).most_common():
        names = format_quoted_list([name for name in counts if counts[name] == count])
        subject = f"nodes {names} have" if frequency > 1 else f"node {names} has"
        groups.append(f"{subject} {count} {'address' if count == 1 else 'addresses'}")
    if is_knet and len(groups) > 1:
        run.error("; ".join(["All nodes must have the same number of addresses", *groups]))


def choose_default_address(run: Invocation, name: str) -> str:
    """Print and return a node's default address. This is the address from `pcs host auth`, or else the node name."""
    host = None if "--corosync_conf" in run.options else get_known_hosts(run).get(name)
    address = host.addr if host else name
    run.err(f"No addresses specified for host '{name}', using '{address}'")
    return address


def _parse_options(run: Invocation, words: list[str]) -> tuple[str, dict[str, str], dict[str, str]]:
    options: dict[str, list[str]] = {}
    current = ""
    for word in words:
        if word in _KEYWORDS:
            current = word
            options[current] = []
        else:
            options[current].append(word)
    transport, *rest = options.get("transport") or ["knet"]
    groups = {name: lists[0] for name, lists in group_by_keyword(rest, ("link", "compression", "crypto")).items()}
    if "link" in groups:
        raise Unsupported("link options in pcs cluster setup")
    if transport not in _TRANSPORTS:
        run.error(format_invalid_value("transport", transport, format_quoted_list(_TRANSPORTS)))
    totem = parse_assignments(options.get("totem", []))
    for name, group in groups.items():
        given = parse_assignments(group)
        if name and transport != "knet":
            run.error(f"The udp/udpu transport does not support '{name}' options, use 'knet' transport")
        check_options(run, name or ("knet transport" if transport == "knet" else "udp/udpu transport"), given)
        totem |= {OPTION_PREFIXES.get(name, "") + key: value for key, value in given.items()}
    return transport, totem, parse_assignments(options.get("quorum", []))


def check_hosts(run: Invocation, names: list[str]) -> None:
    """Abort if a host is unauthenticated or unreachable. Unless forced, also abort if it belongs to a cluster."""
    require_known_hosts(run, names)
    in_cluster = "The host seems to be in a cluster already as"
    is_occupied = False
    for name in select_reachable(run, names):
        services = ("corosync", "pacemaker")
        if running := [unit for unit in services if not run_on_node(run, name, "systemctl", "is-active", unit)[0]]:
            is_occupied = True
            noun, verb = ("services", "are") if len(running) > 1 else ("service", "is")
            run.error_unless_forced(
                f"{name}: {in_cluster} the following {noun} {verb} found to be running: {format_quoted_list(running)}. "
                f"If the host is not part of a cluster, stop the {noun} and retry"
            )
        if any(run_on_node(run, name, "test", "-e", path)[0] == 0 for path in (PATH, cibstore.PATH)):
            is_occupied = True
            run.error_unless_forced(
                f"{name}: {in_cluster} cluster configuration files have been found on the host. If the host is not "
                f"part of a cluster, run 'pcs cluster destroy' on host '{name}' to remove those configuration files"
            )
    if is_occupied and not run.force:
        run.error_unless_forced(
            "Some nodes are already in a cluster. Enforcing this will destroy existing cluster on those nodes. You "
            "should remove the nodes from their clusters instead to keep the clusters working properly"
        )
    run.raise_if_failed()


def report_site_differences(run: Invocation, nodes: Iterable[tuple[str, Sequence[str]]]) -> None:
    """Print a notice for each node name and link address that does not match a simulated machine."""
    sim = get_simulation(run)
    owners = {address: name for name, machine in sim.machines.items() for address in machine.addresses}
    for name, links in nodes:
        own = owners.get(resolve(sim, run.context.node, name) or "", name)
        if own != name and not is_address(name):
            run.err(format_notice("node-name", own=own, name=name))
        for link in links:
            if (address := resolve(sim, run.context.node, link)) and address not in owners:
                run.err(format_notice("node-address", address=address))


def _distribute_keys(run: Invocation, names: list[str], *, encrypted: bool) -> None:
    """Copy a new authentication key to all nodes if the transport needs one."""
    if encrypted:
        run.run_program("corosync-keygen", "-l")
        for name in names:
            write_on_node(run, name, AUTHKEY, run.context.files.read(AUTHKEY), 0o400)
    for name in names:
        for key_name in ("corosync authkey", "pacemaker authkey"):
            run.err(f"{name}: successful distribution of the file '{key_name}'")


def distribute_file(run: Invocation, names: list[str], path: str, text: str, description: str) -> None:
    """Write the same file on several nodes."""
    for name in names:
        write_on_node(run, name, path, text)
        run.err(f"{name}: successful distribution of the file '{description}'")
