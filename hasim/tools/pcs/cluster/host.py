"""`pcs host`: authenticates hosts; here this succeeds for every host that can be reached."""

from __future__ import annotations

from hasim.tools.pcs.cluster.lifecycle import require_node, run_on_node
from hasim.tools.pcs.command_registry import command, register_unsupported
from hasim.tools.pcs.errors import PcsUsageError
from hasim.tools.pcs.invocation import Invocation


@command(
    "host auth", "(<host> [addr=<address>])... [-u <user>] [-p <password>]", options="-u -p --token --request-timeout"
)
def auth(run: Invocation, words: list[str]) -> None:
    """Make hosts known to pcs. User and password are not checked."""
    require_node(run)
    if not words:
        raise PcsUsageError("No host specified")
    hosts = [word for word in words if not word.startswith("addr=")]
    for host in hosts:
        code, _ = run_on_node(run, host, "true")
        if code:
            run.error(f"Unable to communicate with {host}")
            continue
        run.err(f"{host}: Authorized")
    run.exit_if_failed()


register_unsupported("host deauth", "forget hosts")
