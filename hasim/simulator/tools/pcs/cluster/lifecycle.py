"""`pcs cluster`: starts, stops, checks and destroys the cluster."""

import re
from collections.abc import Sequence
from functools import partial

from hasim.core.cib import Unsupported
from hasim.simulator.stack.corosync.qdevice import QDEVICE, QDEVICE_PROGRAM
from hasim.simulator.stack.daemons.controller import find_dc
from hasim.simulator.stack.world import Simulation
from hasim.simulator.tools.pcs.cluster.corosync_conf import PATH, list_corosync_nodes, require_corosync_nodes
from hasim.simulator.tools.pcs.cluster.pcsd_client import (
    LOCAL,
    PcsdError,
    get_simulation,
    log_in,
    run_on_node,
    write_on_node,
)
from hasim.simulator.tools.pcs.command_registry import command, register_unsupported
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import FORCE, Invocation, format_quoted_list
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.status.show import show_cluster
from hasim.simulator.tools.runtime.live_access import require_node_context

_OFF = "Cannot initialize CMAP service"
_KEY = "/etc/corosync/authkey"
_START_SECONDS = 900
_STATE = (
    PATH,
    _KEY,
    "/etc/pacemaker/authkey",
)


def _select_nodes(run: Invocation, words: list[str]) -> list[str]:
    """Return the named nodes, or all cluster nodes if `--all` is given."""
    if words and "--all" in run.options:
        raise PcsUsageError("Cannot specify both --all and a list of nodes.")
    if "--all" not in run.options:
        return list(dict.fromkeys(words))
    return require_corosync_nodes(run)


def require_stopped(run: Invocation, description: str, nodes: Sequence[str]) -> None:
    """Raise Unsupported if Corosync is running on any of these nodes.

    Changes to links and keys are simulated only while Corosync is stopped.
    """
    if "--corosync_conf" in run.options:
        return
    running = [name for name in nodes if run_on_node(run, name, "systemctl", "is-active", "corosync")[0] == 0]
    if running:
        raise Unsupported(f"pcs {description} while Corosync runs (on {', '.join(running)}); stop the cluster first")


def list_services(run: Invocation, node: str) -> list[str]:
    """Return the cluster's services on a node in the order in which they start. Raises PcsdError."""
    files = get_simulation(run).machines[log_in(run, node)].files
    has_device = files.exists(QDEVICE_PROGRAM) and files.exists(PATH) and re.search(r"model:\s*net", files.read(PATH))
    return ["corosync", QDEVICE, "pacemaker"] if has_device else ["corosync", "pacemaker"]


def control_services(run: Invocation, node: str, verb: str) -> tuple[int, str]:
    """Run a systemctl command for the cluster's services on a node; return its exit status and output."""
    try:
        services = list_services(run, node)
    except PcsdError as error:
        return 1, str(error)
    return run_on_node(run, node, "systemctl", verb, *services)


@command("cluster start", "[--all | <node>...]", options="--wait --request-timeout --all")
def start(run: Invocation, words: list[str]) -> None:
    """Start the cluster on this node, on the given nodes, or on all nodes."""
    run.require_node()
    nodes = _select_nodes(run, words)
    if nodes:
        start_nodes(run, nodes)
    else:
        if not run.context.files.exists(PATH):
            raise PcsError("cluster is not currently configured on this node")
        if run.release is not PcsRelease.V0_9:
            run.err("Starting Cluster...")
        for service in list_services(run, LOCAL):
            if run.release is PcsRelease.V0_9:
                run.err(f"Starting Cluster ({service})...")
            code, text = run.run_program("systemctl", "start", service)
            if code:
                raise PcsError(f"Unable to start {service}: {text.strip()}")
    if "--wait" in run.options:
        wait_for_nodes(run, nodes or [LOCAL])
        limit = run.options["--wait"]
        run.run_program("crm_resource", "--wait", *([f"--timeout={limit}"] if limit else []))


def wait_for_nodes(run: Invocation, nodes: list[str]) -> None:
    """Wait until the nodes have a DC. Raises PcsError if the `--wait` timeout expires."""
    context, limit = require_node_context(run.context), run.options["--wait"]
    run.err("Waiting for node(s) to start...")
    for node in nodes:
        has_joined = partial(_has_joined, context.sim, log_in(run, node))
        context.wait_until(has_joined, int(limit) if limit.isdecimal() else _START_SECONDS)
        if not has_joined():
            raise PcsError("Waiting timeout")
        run.err("Started" if node == LOCAL else f"{node}: Started")


def _has_joined(sim: Simulation, node: str) -> bool:
    return bool(find_dc(sim, node))


def start_nodes(run: Invocation, nodes: list[str], *, is_quiet: bool = False) -> None:
    """Start the cluster on the given nodes. Raises PcsError if any node fails to start."""
    failed: list[str] = []
    for node in nodes:
        code, text = control_services(run, node, "start")
        if code:
            failed.append(f"{node}: {text.strip()}")
        elif run.release is not PcsRelease.V0_9 and not is_quiet:
            run.err(f"{node}: Starting Cluster...")
    if failed:
        raise PcsError("unable to start all nodes\n" + "\n".join(failed))
    if run.release is PcsRelease.V0_9:
        run.err(
            "\n".join(f"{node}: Starting Cluster ({name})..." for name in ("corosync", "pacemaker") for node in nodes)
        )


@command("cluster stop", "[--all | <node>...]", options="--wait --force --request-timeout --all --pacemaker --corosync")
def stop(run: Invocation, words: list[str]) -> None:
    """Stop the cluster on this node, on the given nodes, or on all nodes. Use --force if quorum would be lost."""
    run.require_node()
    nodes = _select_nodes(run, words)
    if nodes:
        return _stop_nodes(run, nodes)
    if not run.force:
        _check_quorum(run, [run.context.node], "Stopping the node will cause a loss of the quorum")
    only = {"--pacemaker", "--corosync"} & set(run.options)
    if not only or "--pacemaker" in only:
        run.err("Stopping Cluster (pacemaker)...")
        _stop_here(run, "pacemaker")
    if not only or "--corosync" in only:
        run.err("Stopping Cluster (corosync)...")
        _stop_here(run, "corosync")
    return None


def _stop_here(run: Invocation, service: str) -> None:
    code, text = run.run_program("systemctl", "stop", service)
    if code:
        raise PcsError(f"Unable to stop {service}: {text.strip()}")


def _stop_nodes(run: Invocation, nodes: list[str]) -> None:
    all_nodes = list_corosync_nodes(run)
    unknown = sorted(set(nodes) - set(all_nodes))
    if unknown:
        listed = "', '".join(unknown)
        raise PcsError(f"nodes '{listed}' do not appear to exist in configuration")
    if not run.force and set(nodes) < set(all_nodes):
        _check_quorum(run, nodes, "Stopping the node(s) will cause a loss of the quorum")
    for service in ("pacemaker", "corosync"):
        failed: list[str] = []
        for node in nodes:
            code, text = run_on_node(run, node, "systemctl", "stop", service)
            if code:
                failed.append(f"{node}: {text.strip()}")
            else:
                run.err(f"{node}: Stopping Cluster ({service})...")
        if failed:
            raise PcsError("unable to stop all nodes\n" + "\n".join(failed))


def _check_quorum(run: Invocation, nodes: list[str], problem: str) -> None:
    """Raise PcsError if the remaining nodes would lose quorum, or if that cannot be determined."""
    lost = would_lose_quorum(run, nodes)
    if lost is None:
        raise PcsError(f"Unable to determine whether stopping the node will cause a loss of the quorum{FORCE}")
    if lost:
        raise PcsError(problem + FORCE)


def would_lose_quorum(run: Invocation, nodes: list[str]) -> bool | None:
    """Return whether stopping these nodes makes the others lose quorum. Return None if that cannot be determined."""
    _, text = run.run_program("corosync-quorumtool", "-p", "-s")
    if _OFF in text or re.search(r"^Quorate:\s+No", text, re.M):
        return False
    present, needed = re.search(r"^Total votes:\s+(\d+)", text, re.M), re.search(r"^Quorum:\s+(\d+)", text, re.M)
    if present is None or needed is None:
        return None
    lost = sum(_parse_votes(text, node, run.context.node) for node in nodes)
    return int(present[1]) - lost < int(needed[1])


def _parse_votes(text: str, node: str, local: str) -> int:
    """Return a node's votes from the corosync-quorumtool member list, or 0 if it is not listed."""
    for line in text.split("\n"):
        fields = line.split()
        if len(fields) >= 3 and fields[0].isdecimal() and fields[1].isdecimal():
            if node in fields or (node == local and fields[-1] == "(local)"):
                return int(fields[1])
    return 0


@command("cluster kill", "", nargs=0)
def kill(run: Invocation, words: list[str]) -> None:
    """Kill the cluster's daemons on this node."""
    run.require_node()
    run.run_program(
        "killall",
        "-9",
        *(("attrd", "cib", "crmd", "lrmd", "pengine", "stonithd") if run.dialect.uses_legacy_daemon_names else ()),
        "pacemaker-attrd",
        "pacemaker-based",
        "pacemaker-controld",
        "pacemaker-execd",
        "pacemaker-fenced",
        "pacemaker-schedulerd",
        "pacemakerd",
        QDEVICE,
        "corosync",
    )


@command("cluster enable", "[--all | <node>...]", options="--all --request-timeout")
def enable(run: Invocation, words: list[str]) -> None:
    """Start the cluster automatically at boot."""
    _set_enabled(run, words, "enable", "Enabled")


@command("cluster disable", "[--all | <node>...]", options="--all --request-timeout")
def disable(run: Invocation, words: list[str]) -> None:
    """Do not start the cluster automatically at boot."""
    _set_enabled(run, words, "disable", "Disabled")


def _set_enabled(run: Invocation, words: list[str], verb: str, done: str) -> None:
    run.require_node()
    nodes = _select_nodes(run, words)
    failed: list[str] = []
    for node in nodes or [LOCAL]:
        code, text = control_services(run, node, verb)
        if code:
            failed.append(f"{node}: {text.strip()}")
        elif nodes:
            run.err(f"{node}: Cluster {done}")
    if failed:
        raise PcsError(f"unable to {verb} all nodes\n" + "\n".join(failed))


command("cluster status", options="-f")(show_cluster)


@command("cluster verify", "[--full]", options="-f --full", nargs=0)
def verify(run: Invocation, words: list[str]) -> None:
    """Check the live configuration, or the file given with -f."""
    full = "--full" in run.options
    code, text = run.run_program("crm_verify", *(["-V", "-V"] if full else []), "--xml-text", run.cib.text())
    if code:
        text = text.replace("-V may provide more details", "").rstrip("\n")
        run.error(f"invalid cib:\n{text}\n" + ("" if full else "\n\nUse --full for more details."))
    run.raise_if_failed()


@command("cluster corosync", "[<node>]", options="--request-timeout", max_args=1)
def show_conf(run: Invocation, words: list[str]) -> None:
    """Show Corosync's configuration file."""
    run.require_node()
    node = words[0] if words else LOCAL
    log_in(run, node)
    code, text = run_on_node(run, node, "cat", PATH)
    if code:
        raise PcsError(f"Unable to read {PATH}: No such file or directory")
    run.out(text.rstrip())


@command("cluster authkey corosync", "[<file>]", options="--force --skip-offline --request-timeout", max_args=1)
def set_authkey(run: Invocation, words: list[str]) -> None:
    """Distribute a new Corosync key, or one from a file, to all nodes. The cluster must be stopped."""
    run.require_node()
    nodes = list_corosync_nodes(run)
    if words and not run.context.files.exists(run.context.resolve_path(words[0])):
        raise PcsError(f"Unable to read file '{words[0]}': No such file or directory: '{words[0]}'")
    require_stopped(run, "cluster authkey corosync", nodes)
    source = words[0] if words else _KEY
    if not words:
        run.run_program("corosync-keygen", "-l")
    run.err(f"Sending 'corosync authkey' to {format_quoted_list(nodes)}")
    for node in nodes:
        write_on_node(run, node, _KEY, run.context.files.read(run.context.resolve_path(source)), 0o400)
        run.err(f"{node}: successful distribution of the file 'corosync authkey'")


@command("cluster reload corosync", "", nargs=0)
def reload(run: Invocation, words: list[str]) -> None:
    """Reload the Corosync configuration on all nodes."""
    run.require_node()
    code, text = run.run_program("corosync-cfgtool", "-R")
    if code:
        raise PcsError(text.rstrip())
    run.err("Corosync reloaded")


@command("cluster sync", "[corosync]", options="--request-timeout --skip-offline")
def sync(run: Invocation, words: list[str]) -> None:
    """Copy Corosync's configuration file to all nodes."""
    if words not in ([], ["corosync"]):
        raise PcsUsageError
    run.require_node()
    if not run.context.files.exists(PATH):
        raise PcsError(f"Unable to read {PATH}: No such file or directory")
    for node in list_corosync_nodes(run):
        write_on_node(run, node, PATH, run.context.files.read(PATH))
        run.err(f"{node}: Succeeded")


@command("cluster destroy", "[--all]", options="--all --request-timeout --force --yes", nargs=0)
def destroy(run: Invocation, words: list[str]) -> None:
    """Stop the cluster and remove its configuration, on this node or on all nodes."""
    run.require_node()
    if run.release is PcsRelease.V0_12 and run.context.terminal is not None:
        run.confirm("This would kill all cluster processes and then PERMANENTLY remove cluster state and configuration")
    if "--all" not in run.options:
        run.err("Shutting down pacemaker/corosync services...")
        run.err("Killing any remaining services...")
        run.err("Removing all cluster configuration files...")
        destroy_on(run, LOCAL)
        return
    nodes = require_corosync_nodes(run)
    failed: dict[str, str] = {}
    for node in nodes:
        try:
            log_in(run, node)
        except PcsdError as error:
            failed[node] = f"{node}: {error}"
            continue
        run_on_node(run, node, "systemctl", "stop", "pacemaker")
        run.err(f"{node}: Stopping Cluster (pacemaker)...")
    for node in nodes:
        if node not in failed:
            destroy_on(run, node)
            run.err(f"{node}: Successfully destroyed cluster")
    if failed:
        raise PcsError("\n".join(["unable to destroy cluster", *failed.values()]))


def destroy_on(run: Invocation, node: str) -> None:
    """Stop and disable the cluster on a node, and delete its configuration, keys and CIB."""
    run_on_node(run, node, "systemctl", "stop", "pacemaker", "corosync")
    control_services(run, node, "disable")
    run_on_node(run, node, "rm", "-f", *_STATE)
    run_on_node(run, node, "rm", "-f", "/var/lib/pacemaker/cib/cib.xml", "/var/lib/pacemaker/cib/cib.xml.sig")


@command("cluster report", "[--from <time>] [--to <time>] <file>", options="--force --from --to", nargs=1)
def report(run: Invocation, words: list[str]) -> None:
    """This command is accepted but does not write an archive."""
    run.context.report_no_effect(kind="report")


register_unsupported("cluster config uuid generate", "Generate a UUID for the cluster.", "--corosync_conf --force")
register_unsupported("cluster uidgid", "Configure which users and groups can connect to Corosync.")
