"""`pcs quorum device`: adds a quorum device to the cluster, and changes or removes it."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from hasim.core.cib import Unsupported
from hasim.simulator.linux.network.reachability import resolve
from hasim.simulator.stack.corosync.conf import ConfSection
from hasim.simulator.stack.corosync.qdevice import QDEVICE, QDEVICE_PROGRAM
from hasim.simulator.tools.pcs.arguments import group_by_keyword, parse_assignments
from hasim.simulator.tools.pcs.cluster import corosync_conf
from hasim.simulator.tools.pcs.cluster.config import push, read_conf
from hasim.simulator.tools.pcs.cluster.corosync_conf import (
    map_sections,
    remove_sections,
    set_options,
    set_section_options,
)
from hasim.simulator.tools.pcs.cluster.corosync_validation import check_options
from hasim.simulator.tools.pcs.cluster.pcsd_client import get_simulation, log_in, run_on_node, select_reachable
from hasim.simulator.tools.pcs.cluster.qdevice import SERVICE_WORDS, is_initialized
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.error_messages import format_invalid_value, format_missing_options
from hasim.simulator.tools.pcs.errors import PcsError, PcsExistsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation

_OPTIONS = "--force --skip-offline"
_INCOMPATIBLE = ("auto_tie_breaker", "last_man_standing", "last_man_standing_window")
"""Quorum options that are incompatible with a quorum device. They can be removed only while the cluster is stopped."""


@command(
    "quorum device add",
    "[<option>=<value>...] model net host=<host> algorithm=ffsplit|lms [<option>=<value>...]",
    options=_OPTIONS,
)
def add(run: Invocation, words: list[str]) -> None:
    """Add a quorum device to the cluster. Heuristics are not simulated."""
    groups = _group_words(words)
    if not groups["model"] or "=" in groups["model"][0]:
        raise PcsUsageError
    model, generic, net = groups["model"][0], parse_assignments(groups[""]), parse_assignments(groups["model"][1:])
    tree = read_conf(run)
    if _get_device(tree).keys.get("model"):
        raise PcsExistsError("quorum device is already defined")
    if model != "net":
        raise PcsError(format_invalid_value("model", model, "'net'"))
    if missing := [name for name in ("algorithm", "host") if name not in net]:
        run.error(format_missing_options(missing, "quorum device model"))
    _check_options(run, tree, generic, net, groups["heuristics"])
    needs_stop = any(tree.first("quorum").keys.get(name, "0") != "0" for name in _INCOMPATIBLE)
    tree = set_section_options(tree, "quorum", dict.fromkeys((*_INCOMPATIBLE, "allow_downscale"), ""))
    tree = map_sections(tree, "nodelist", _remove_node_votes)
    device = set_options(set_options(ConfSection("device"), generic), {"model": model})
    nodes = _list_targets(run, tree)
    if nodes:
        run.err("Setting up qdevice certificates on nodes...")
        _check_hosts(run, nodes, net["host"])
    _control_service(run, nodes, "enable")
    push(run, _with_device(tree, _with_net_options(device, net)), stopped=needs_stop)
    _control_service(run, nodes, "start")


@command("quorum device update", "[<option>=<value>...] [model <option>=<value>...]", options=_OPTIONS, min_args=1)
def update(run: Invocation, words: list[str]) -> None:
    """Change the options of the quorum device. An empty value removes an option."""
    groups = _group_words(words)
    generic, net = parse_assignments(groups[""]), parse_assignments(groups["model"])
    tree = read_conf(run)
    device = _require_device(tree)
    _check_options(run, tree, generic, net, groups["heuristics"])
    _replace_device(run, tree, _with_net_options(set_options(device, generic), net))


@command("quorum device heuristics delete|remove", options="--skip-offline", nargs=0)
def remove_heuristics(run: Invocation, words: list[str]) -> None:
    """Remove the quorum device's heuristics."""
    tree = read_conf(run)
    _replace_device(run, tree, remove_sections(_require_device(tree), lambda section: section.name == "heuristics"))


@command("quorum device delete|remove", options="--skip-offline", nargs=0)
def remove(run: Invocation, words: list[str]) -> None:
    """Remove the quorum device from the cluster."""
    tree = read_conf(run)
    _require_device(tree)
    nodes = _list_targets(run, tree)
    _control_service(run, nodes, "disable")
    _control_service(run, nodes, "stop")
    if nodes:
        run.err("\n".join(["Removing qdevice certificates from nodes...", *(f"{node}: Succeeded" for node in nodes)]))
    push(run, _with_device(tree, ConfSection("device")))


@command("quorum device status", "[--full]", options="--full", nargs=0)
def show_status(run: Invocation, words: list[str]) -> None:
    """Show this node's connection to the quorum device."""
    run.require_node()
    code, text = run.run_program("corosync-qdevice-tool", "-sv" if "--full" in run.options else "-s")
    if code:
        raise PcsError(f"Unable to get quorum status: {text.strip()}")
    run.out(text)


def _group_words(words: Sequence[str]) -> dict[str, list[str]]:
    groups = {name: found[0] for name, found in group_by_keyword(words, ("model", "heuristics"), repeat=False).items()}
    for name, group in groups.items():
        if not group:
            raise PcsUsageError(f"No {name} options specified")
    return {"": [], "model": [], "heuristics": [], **groups}


def _check_options(
    run: Invocation, tree: ConfSection, generic: Mapping[str, str], net: Mapping[str, str], heuristics: Sequence[str]
) -> None:
    if any(word != "mode=off" for word in heuristics):
        raise Unsupported("quorum device heuristics")
    check_options(run, "quorum device model", {name: value for name, value in net.items() if value})
    check_options(run, "quorum device", generic, empty=True)
    for name in ("algorithm", "host"):
        if net.get(name) == "":
            run.error(f"{name} cannot be empty")
    ids = [node.keys.get("nodeid", "") for node in corosync_conf.list_node_sections(tree)]
    if (choice := net.get("tie_breaker")) and choice.isdecimal() and choice not in ids:
        run.error(format_invalid_value("tie_breaker", choice, "'highest', 'lowest' or a node ID"))
    run.raise_if_failed()


def _get_device(tree: ConfSection) -> ConfSection:
    return tree.first("quorum").first("device")


def _require_device(tree: ConfSection) -> ConfSection:
    if not _get_device(tree).keys.get("model"):
        raise PcsError("no quorum device is defined in this cluster")
    return _get_device(tree)


def _remove_node_votes(nodelist: ConfSection) -> ConfSection:
    return map_sections(nodelist, "node", lambda node: set_options(node, {"quorum_votes": ""}))


def _with_net_options(device: ConfSection, options: Mapping[str, str]) -> ConfSection:
    """Set the net model's options and the device's votes. ffsplit gets one vote, and lms uses Corosync's default."""
    device = set_section_options(device, "net", options)
    return set_options(device, {"votes": "1" if device.first("net").keys.get("algorithm") == "ffsplit" else ""})


def _with_device(tree: ConfSection, device: ConfSection) -> ConfSection:
    """Return the configuration with the device section replaced. An empty section removes the device."""
    tree = map_sections(tree, "quorum", lambda quorum: replace(quorum, sections=(device,)))
    return corosync_conf.update_two_node(corosync_conf.remove_empty_sections(tree))


def _replace_device(run: Invocation, tree: ConfSection, device: ConfSection) -> None:
    nodes = _list_targets(run, tree)
    push(run, _with_device(tree, device))
    if nodes:
        run.err("Reloading qdevice configuration on nodes...")
    for verb in ("stop", "start"):
        _control_service(run, nodes, verb, announce=False)


def _list_targets(run: Invocation, tree: ConfSection) -> list[str]:
    """Return the nodes to act on, or an empty list if the command only edits a file."""
    return [] if "--corosync_conf" in run.options else select_reachable(run, corosync_conf.list_node_names(tree))


def _check_hosts(run: Invocation, nodes: Sequence[str], qnetd_host: str) -> None:
    """Abort if the certificate exchange would fail. An external qnetd host needs no preparation."""
    sim = get_simulation(run)
    is_external = (resolve(sim, run.context.node, qnetd_host) or qnetd_host) in sim.network.hosts
    if not is_external and not is_initialized(sim.machines[log_in(run, qnetd_host)]):
        run.fail(f"{qnetd_host}: Unable to read certificate: quorum device 'net' has not been initialized yet")
    for node in nodes:
        if _has_qdevice(run, node):
            run.err(f"{node}: Succeeded")
        else:
            run.error(f"{node}: unable to run command {QDEVICE_PROGRAM}-net-certutil: No such file or directory")
    run.raise_if_failed()


def _has_qdevice(run: Invocation, node: str) -> bool:
    return run_on_node(run, node, "test", "-e", QDEVICE_PROGRAM)[0] == 0


def _control_service(run: Invocation, nodes: Sequence[str], verb: str, *, announce: bool = True) -> None:
    """Run a systemctl command for corosync-qdevice. The service is enabled or started only where Corosync is."""
    doing, done = SERVICE_WORDS[verb]
    installed = [node for node in nodes if _has_qdevice(run, node)]
    if installed and announce:
        run.err(f"{doing} {QDEVICE}...")
    query, state = {"enable": ("is-enabled", "enabled"), "start": ("is-active", "running")}.get(verb, ("", ""))
    for node in installed:
        if query and run_on_node(run, node, "systemctl", query, "corosync")[0]:
            run.err(f"{node}: not {doing.lower()} {QDEVICE}: corosync is not {state}")
            continue
        code, text = run_on_node(run, node, "systemctl", verb, QDEVICE)
        if code:
            run.error(f"{node}: Unable to {verb} {QDEVICE}: {text.strip()}")
        else:
            run.err(f"{node}: {QDEVICE} {done}")
    run.raise_if_failed()
