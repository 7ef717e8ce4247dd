"""`pcs cluster node`: adds nodes to the cluster and removes them."""

import re
from dataclasses import replace

from hasim.core.cib import Unsupported
from hasim.simulator.stack.corosync.conf import ConfSection
from hasim.simulator.tools.pcs.cluster import corosync_conf
from hasim.simulator.tools.pcs.cluster.config import push, read_conf
from hasim.simulator.tools.pcs.cluster.corosync_validation import check_unused_addresses
from hasim.simulator.tools.pcs.cluster.lifecycle import (
    control_services,
    destroy_on,
    start_nodes,
    wait_for_nodes,
    would_lose_quorum,
)
from hasim.simulator.tools.pcs.cluster.pcsd_client import (
    get_known_hosts,
    require_known_hosts,
    run_on_node,
    select_reachable,
    send_known_hosts,
    write_on_node,
)
from hasim.simulator.tools.pcs.cluster.setup import check_hosts, choose_default_address
from hasim.simulator.tools.pcs.command_registry import command, register_unsupported
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list

_CIB = "/var/lib/pacemaker/cib/cib.xml"
_LEAVE_SECONDS = 1.0
"""The time allowed for other nodes to detect that a node has left, since Pacemaker cannot remove an active node."""
_KEYS = ("/etc/corosync/authkey", "/etc/pacemaker/authkey")


@command(
    "cluster node add",
    "<node> [addr=<address>]... [--start] [--enable]",
    options="--wait --start --enable --force --skip-offline --no-watchdog-validation --request-timeout",
    min_args=1,
)
def add(run: Invocation, words: list[str]) -> None:
    """Add a node to the cluster."""
    run.require_node()
    name, options = words[0], words[1:]
    if any(option.startswith(("watchdog=", "device=")) for option in options):
        raise Unsupported("pcs cluster node add: SBD watchdogs and devices")
    unknown = [option for option in options if not option.startswith("addr=")]
    if unknown:
        raise PcsUsageError(f"Unknown option{'s' * (len(unknown) > 1)} {format_quoted_list(unknown)} for node '{name}'")
    tree = read_conf(run)
    addresses = [option.removeprefix("addr=") for option in options]
    require_known_hosts(run, [name])
    addresses = addresses or [choose_default_address(run, name)]
    _check_new(run, tree, name, addresses)
    check_hosts(run, [name])
    members = select_reachable(run, corosync_conf.list_node_names(tree))
    _prepare(run, name)
    changed = _add_node_section(tree, name, addresses)
    push(run, changed, nodes=[*members, name])
    if "--enable" in run.options:
        run.err(f"Enabling cluster on hosts: '{name}'...")
        control_services(run, name, "enable")
        run.err(f"{name}: Cluster enabled")
    if "--start" in run.options:
        run.err(f"Starting cluster on hosts: '{name}'...")
        start_nodes(run, [name], is_quiet=True)
        if "--wait" in run.options:
            wait_for_nodes(run, [name])


def _check_new(run: Invocation, tree: ConfSection, name: str, addresses: list[str]) -> None:
    nodes = corosync_conf.list_node_sections(tree)
    if name in {corosync_conf.get_node_name(node_section) for node_section in nodes}:
        run.error(f"Node name '{name}' is already used by existing nodes; please, use other name")
    check_unused_addresses(run, addresses, nodes)
    links = len(corosync_conf.list_used_links(tree))
    if len(addresses) != links:
        run.error(
            f"{links} address{'es' * (links != 1)} must be specified for a node, {len(addresses)} "
            f"address{'es' * (len(addresses) != 1)} specified for node '{name}'"
        )


def _prepare(run: Invocation, name: str) -> None:
    """Copy the authentication keys to a new node; with `--force`, first destroy the cluster that it belongs to."""
    if run.force:
        destroy_on(run, name)
    send_known_hosts(run, [name], get_known_hosts(run))
    run.err(f"Requesting remove 'pcsd settings' from '{name}'")
    run.err(f"{name}: successful removal of the file 'pcsd settings'")
    run.err(f"Sending 'corosync authkey', 'pacemaker authkey' to '{name}'")
    for path in _KEYS:
        if run.context.files.exists(path):
            write_on_node(run, name, path, run.context.files.read(path), 0o400)
    for key_name in ("corosync authkey", "pacemaker authkey"):
        run.err(f"{name}: successful distribution of the file '{key_name}'")


def _add_node_section(tree: ConfSection, name: str, addresses: list[str]) -> ConfSection:
    """Return the configuration with a new node section that has the lowest unused node ID."""
    ids = {node_section.keys.get("nodeid", "") for node_section in corosync_conf.list_node_sections(tree)}
    number = next(str(candidate) for candidate in range(1, len(ids) + 2) if str(candidate) not in ids)
    rings = {
        f"ring{link}_addr": address
        for link, address in zip(corosync_conf.list_used_links(tree), addresses, strict=False)
    }
    node = ConfSection("node", {**rings, "name": name, "nodeid": number})
    lists = tree.all("nodelist")
    last = replace(lists[-1], sections=(*lists[-1].sections, node))
    return corosync_conf.update_two_node(
        replace(tree, sections=tuple(last if subsection is lists[-1] else subsection for subsection in tree.sections))
    )


@command("cluster node delete|remove", "<node>...", options="--force --skip-offline --request-timeout", min_args=1)
def remove(run: Invocation, words: list[str]) -> None:
    """Remove nodes from the cluster, stopping their cluster services and deleting their configuration."""
    run.require_node()
    tree = read_conf(run)
    all_nodes = corosync_conf.list_node_names(tree)
    for name in sorted(set(words) - set(all_nodes)):
        run.error(f"Node '{name}' does not appear to exist in configuration")
    staying = [node_section for node_section in all_nodes if node_section not in words]
    if not staying:
        run.error("No nodes would be left in the cluster")
    run.raise_if_failed()
    staying = select_reachable(run, staying)
    if would_lose_quorum(run, words):
        run.error_unless_forced("This action will cause a loss of the quorum")
        run.raise_if_failed()
    listed = format_quoted_list(words)
    run.err(f"Destroying cluster on hosts: {listed}...")
    for name in sorted(set(words)):
        if run_on_node(run, name, "true")[0]:
            run.warn(f"Unable to connect to {name}")
            continue
        destroy_on(run, name)
        run.err(f"{name}: Successfully destroyed cluster")
    run.context.wait(_LEAVE_SECONDS)
    push(run, _remove_node_sections(tree, words), nodes=staying)
    running = [node for node in staying if run_on_node(run, node, "systemctl", "is-active", "pacemaker")[0] == 0]
    if running:
        for name in sorted(set(words)):
            run_on_node(run, running[0], "crm_node", "--force", "--remove", name)
    for node in staying:
        if node not in running:
            _remove_from_cib_file(run, node, sorted(set(words)))


def _remove_from_cib_file(run: Invocation, node: str, names: list[str]) -> None:
    """Delete nodes from the on-disk CIB of a node where the cluster is stopped."""
    for name in names:
        path = f"/cib/configuration/nodes/node[@uname='{name}']"
        run_on_node(run, node, "sh", "-c", f'CIB_file={_CIB} cibadmin --delete-all --force --xpath="{path}"')


def _remove_node_sections(tree: ConfSection, names: list[str]) -> ConfSection:
    def remove_nodes(nodelist: ConfSection) -> ConfSection:
        return corosync_conf.remove_sections(nodelist, lambda node: corosync_conf.get_node_name(node) in names)

    return corosync_conf.update_two_node(
        corosync_conf.remove_empty_sections(corosync_conf.map_sections(tree, "nodelist", remove_nodes))
    )


@command("cluster node clear", "<node>", options="--force", nargs=1)
def clear(run: Invocation, words: list[str]) -> None:
    """Remove the remaining records of a node that has left the cluster."""
    run.require_node()
    name = words[0]
    if name in corosync_conf.list_node_names(read_conf(run)):
        run.error_unless_forced(f"node '{name}' seems to be still in the cluster; run 'pcs cluster node remove' first")
        run.raise_if_failed()
    code, text = run.run_program("crm_node", "-R", name, "--force")
    if code:
        raise PcsError(re.sub(r"\n+", "\n", text).strip())


register_unsupported(
    "cluster node add-outside",
    "Add a node to the cluster from a host outside the cluster.",
    "--enable --force --no-watchdog-validation --skip-offline --start --wait",
)
