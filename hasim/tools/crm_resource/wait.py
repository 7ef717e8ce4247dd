"""The command --wait."""

from __future__ import annotations

from hasim.cib.duration import read_duration
from hasim.pacemaker.daemons.election import BUILDS
from hasim.pacemaker.scheduler import schedule
from hasim.pacemaker.scheduler.actions.action import Action
from hasim.tools.crm_resource.invocation import Run, ToolError

__all__ = ["settle", "time_limit", "timed_out"]

_STEP = 0.5
_TIMEOUT = 3600.0


def settle(run: Run) -> int:
    """--wait: return when the scheduler has no actions left.

    On a CIB file no action is ever executed, so the error that the real tool prints after the timeout comes at once.
    """
    limit, waited = time_limit(run), 0.0
    if limit < 0:
        raise _still_busy(run, [])
    pending = _pending(run)
    if not run.cluster.options.values.get("dc-version", "").endswith(BUILDS[run.dialect]):
        run.info("warning: wait option may not work properly in mixed-version cluster")
    while pending:
        if waited >= limit or not run.context.cluster.live:
            raise _still_busy(run, pending)
        run.context.wait(_STEP)
        waited += _STEP
        pending = _pending(run)
    return 0


def _still_busy(run: Run, pending: list[Action]) -> ToolError:
    run.info("Pending actions:")
    for action in sorted(pending, key=lambda each: -each.id):
        run.info(f"\tAction {action.id}: {action.key}" + (f"\ton {action.node.name}" if action.node else ""))
    return timed_out(run)


def _pending(run: Run) -> list[Action]:
    """The actions that the scheduler would have executed, even if they depend on one that cannot be executed."""
    actions = schedule(run.context.cluster.query(), int(run.context.now)).actions
    return [each for each in actions if each.required and each.runnable and not each.pseudo and each.task != "notify"]


def timed_out(run: Run) -> ToolError:
    """The error for an expired timeout."""
    if run.dialect.has_early_messages:
        return ToolError("Error performing operation: Timer expired", 62)
    return ToolError("crm_resource: Error performing operation: Timeout occurred", 124)


def time_limit(run: Run) -> float:
    """The number of seconds to wait, from --timeout; negative for an invalid value."""
    if "timeout" not in run.parsed:
        return _TIMEOUT
    given = read_duration(run.parsed.value("timeout"))
    return -1.0 if given is None else given / 1000 or _TIMEOUT
