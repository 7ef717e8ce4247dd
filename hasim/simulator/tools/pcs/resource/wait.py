"""The `--wait` option, which waits until the cluster has applied a change."""

from hasim.core.cib.duration import parse_duration
from hasim.simulator.tools.pcs.errors import PcsError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.releases import PcsRelease


def wait_until_idle(run: Invocation, *, quiet: bool = False) -> None:
    """Wait until the cluster is idle if `--wait` is given. Raises PcsError on timeout.

    The older commands of pcs, and all commands of pcs 0.9, are `quiet`: they do not announce the wait.
    """
    if "--wait" not in run.options:
        return
    if run.on_file:
        raise PcsError("Cannot use '-f' together with '--wait'")
    limit = run.options["--wait"]
    if not quiet and run.release is not PcsRelease.V0_9:
        seconds = max(parse_duration(limit), 0) // 1000 if limit else 0
        note = f" (timeout: {seconds} second{'s' * (seconds != 1)})" if seconds else ""
        run.err(f"Waiting for the cluster to apply configuration changes{note}...")
    status, text = run.run_program("crm_resource", "--wait", *([f"--timeout={limit}"] if limit else []))
    if status == 124:
        raise PcsError(f"waiting timeout\n\n{text}".rstrip())
    if status:
        raise PcsError(text.rstrip() or "unable to wait")


def wait_for(run: Invocation, resource: str, *, running: bool = True, quiet: bool = False) -> None:
    """If `--wait` is given, wait and print where the resource runs. Abort if its state does not match `running`."""
    if "--wait" not in run.options:
        return
    wait_until_idle(run, quiet=quiet)
    nodes = find_running_nodes(run, resource)
    listed = ", ".join(f"'{node}'" for node in nodes)
    text = f"resource '{resource}' is running on node{'s' * (len(nodes) > 1)} {listed}"
    if not nodes:
        text = f"resource '{resource}' is not running on any node"
    if running == bool(nodes):
        run.err(text)
    else:
        run.fail(text)


def find_running_nodes(run: Invocation, resource: str) -> list[str]:
    """Return the names of the nodes where a resource runs, sorted."""
    from hasim.simulator.tools.pacemaker.crm_resource.program import find_active_nodes

    return sorted(find_active_nodes(run.cib, resource, int(run.context.now), run.dialect))
