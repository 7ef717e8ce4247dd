"""The command --wait."""

from __future__ import annotations

from hasim.cib.duration import read_duration
from hasim.pacemaker.daemons.election import BUILDS
from hasim.pacemaker.scheduler import schedule
from hasim.pacemaker.scheduler.actions.action import Action
from hasim.tools.crm_resource.invocation import Invocation, ToolError

_STEP = 0.5
_TIMEOUT = 3600.0


def wait_until_stable(run: Invocation) -> int:
    """--wait: return when the scheduler has no actions left.

    On a CIB file no action is ever executed, so the error that the real tool prints after the timeout comes at once.
    """
    limit, waited = parse_time_limit(run), 0.0
    if limit < 0:
        raise _report_pending(run, [])
    pending = _list_pending_actions(run)
    if not run.cluster.options.values.get("dc-version", "").endswith(BUILDS[run.dialect]):
        run.info("warning: wait option may not work properly in mixed-version cluster")
    while pending:
        if waited >= limit or not run.context.cluster.live:
            raise _report_pending(run, pending)
        run.context.wait(_STEP)
        waited += _STEP
        pending = _list_pending_actions(run)
    return 0


def _report_pending(run: Invocation, pending: list[Action]) -> ToolError:
    run.info("Pending actions:")
    for action in sorted(pending, key=lambda action: -action.id):
        run.info(f"\tAction {action.id}: {action.key}" + (f"\ton {action.node.name}" if action.node else ""))
    return make_timeout_error(run)


def _list_pending_actions(run: Invocation) -> list[Action]:
    """Return the actions that the scheduler would have executed, even if they depend on one that cannot be executed."""
    actions = schedule(run.context.cluster.query(), int(run.context.now)).actions
    return [
        action
        for action in actions
        if action.required and action.runnable and not action.pseudo and action.task != "notify"
    ]


def make_timeout_error(run: Invocation) -> ToolError:
    """Return the error for an expired timeout."""
    if run.dialect.has_early_messages:
        return ToolError("Error performing operation: Timer expired", 62)
    return ToolError("crm_resource: Error performing operation: Timeout occurred", 124)


def parse_time_limit(run: Invocation) -> float:
    """Return the number of seconds to wait, from --timeout; negative for an invalid value."""
    if "timeout" not in run.parsed:
        return _TIMEOUT
    given = read_duration(run.parsed.get("timeout"))
    return -1.0 if given is None else given / 1000 or _TIMEOUT
