"""The option `--wait`: waits until the cluster has applied a change."""

from __future__ import annotations

from hasim.tools.pcs.errors import Failure
from hasim.tools.pcs.invocation import Run

__all__ = ["wait_for", "wait_until_idle"]


def wait_until_idle(run: Run) -> None:
    """With `--wait`, wait until the cluster has nothing left to do; raises Failure after the given time."""
    if "--wait" not in run.options:
        return
    if run.on_file:
        raise Failure("Cannot use '-f' together with '--wait'")
    limit = run.options["--wait"]
    status, text = run.program("crm_resource", "--wait", *([f"--timeout={limit}"] if limit else []))
    if status == 124:
        raise Failure(f"waiting timeout\n\n{text}".rstrip())
    if status:
        raise Failure(text.rstrip() or "unable to wait")


def wait_for(run: Run, resource: str, *, running: bool = True) -> None:
    """With `--wait`, wait and print where the resource runs; an error ends the run if that contradicts `running`."""
    if "--wait" not in run.options:
        return
    wait_until_idle(run)
    nodes = where(run, resource)
    listed = ", ".join(f"'{node}'" for node in nodes)
    text = f"resource '{resource}' is running on node{'s' * (len(nodes) > 1)} {listed}"
    if not nodes:
        text = f"resource '{resource}' is not running on any node"
    if running == bool(nodes):
        run.say(text)
    else:
        run.error(text)
        run.check()


def where(run: Run, resource: str) -> list[str]:
    """The names of the nodes where a resource runs, sorted."""
    from hasim.tools.crm_resource.program import running_on

    return sorted(running_on(run.cib, resource, int(run.context.now), run.dialect))
