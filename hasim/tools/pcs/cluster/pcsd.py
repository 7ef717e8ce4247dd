"""`pcs pcsd` and `pcs host`: the daemon through which the real pcs reaches other nodes, and authentication with it.

Here the daemon runs wherever ssh can connect, and authentication succeeds for every host that can be reached.
"""

from __future__ import annotations

from hasim.tools.pcs.cluster.corosync_conf import list_corosync_nodes
from hasim.tools.pcs.cluster.lifecycle import require_node, run_on_node
from hasim.tools.pcs.command_registry import command, register_unsupported
from hasim.tools.pcs.errors import PcsExit, PcsUsageError
from hasim.tools.pcs.invocation import Invocation
from hasim.tools.pcs.settings.status import check_pcsd


@command("pcsd status", "[<node>...]", options="--request-timeout")
def show_status(run: Invocation, words: list[str]) -> None:
    """Say on which nodes pcsd answers."""
    require_node(run)
    nodes = words or list_corosync_nodes(run)
    if not nodes:
        run.error("No nodes found in corosync.conf")
        run.raise_if_failed()
    lines = check_pcsd(run, nodes)
    run.out("\n".join(lines))
    if any(line.endswith("Offline") for line in lines):
        raise PcsExit(2)


command("status pcsd", "[<node>...]", options="--request-timeout")(show_status)
register_unsupported("status booth|qdevice", "the state of booth, or of the host of a quorum device")
register_unsupported("pcsd certkey|deauth|sync-certificates", "change what pcsd uses to know hosts and users")


@command(
    "host auth", "(<host> [addr=<address>])... [-u <user>] [-p <password>]", options="-u -p --token --request-timeout"
)
def auth(run: Invocation, words: list[str]) -> None:
    """Make hosts known to pcs. User and password are not checked."""
    require_node(run)
    if not words:
        raise PcsUsageError("No host specified")
    if "--token" not in run.options:
        run.ask_credentials()
    hosts = [word for word in words if not word.startswith("addr=")]
    for host in hosts:
        code, _ = run_on_node(run, host, "true")
        if code:
            run.error(f"Unable to communicate with {host}")
            continue
        run.err(f"{host}: Authorized")
    run.exit_if_failed()


register_unsupported("host deauth", "forget hosts")
