"""`pcs pcsd`: the daemon through which the real pcs reaches other nodes; here it runs wherever ssh can connect."""

from __future__ import annotations

from hasim.tools.pcs.cluster.corosync_reader import corosync_nodes
from hasim.tools.pcs.cluster.state import need_machine
from hasim.tools.pcs.command_registry import command, refused
from hasim.tools.pcs.errors import Stop
from hasim.tools.pcs.invocation import Run
from hasim.tools.pcs.settings.status import reachable


@command("pcsd status", "[<node>...]", options="--request-timeout")
def status(run: Run, words: list[str]) -> None:
    """Say on which nodes pcsd answers."""
    need_machine(run)
    nodes = words or corosync_nodes(run)
    if not nodes:
        run.error("No nodes found in corosync.conf")
        run.check()
    lines = reachable(run, nodes)
    run.out("\n".join(lines))
    if any(line.endswith("Offline") for line in lines):
        raise Stop(2)


command("status pcsd", "[<node>...]", options="--request-timeout")(status)
refused("status booth|qdevice", "the state of booth, or of the host of a quorum device")
refused("pcsd certkey|deauth|sync-certificates", "change what pcsd uses to know hosts and users")
