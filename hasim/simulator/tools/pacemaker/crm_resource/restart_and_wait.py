"""``crm_resource --restart`` and ``--wait``."""

from collections.abc import Callable, Sequence

from hasim.core.cib.duration import parse_duration, read_duration
from hasim.core.cib.edits.nvpairs import delete_pair, find_pairs, set_pair
from hasim.core.properties import DC_BUILDS
from hasim.core.scheduler import schedule
from hasim.core.scheduler.actions.action import Action
from hasim.core.scheduler.configured_operations import read_op_options
from hasim.core.scheduler.model import Clone, Group, Node, Primitive, Resource, WorkingSet
from hasim.core.simulate.transition import simulate_transition
from hasim.simulator.tools.common.exit_codes import ToolError
from hasim.simulator.tools.common.working_set import unpack_working_set
from hasim.simulator.tools.pacemaker.crm_resource.invocation import NO_OBJECT, Invocation
from hasim.simulator.tools.pacemaker.crm_resource.move import ban_silently, clear_silently

_WAIT_POLL_SECONDS = 0.5
_DEFAULT_TIMEOUT_SECONDS = 3600.0


def wait_until_stable(run: Invocation) -> int:
    """Wait until the scheduler has no actions left (``--wait``).

    With a CIB file, no action is ever executed, so the timeout error is printed immediately.
    """
    limit, waited = parse_time_limit(run), 0.0
    if limit < 0:
        raise _report_pending(run, [])
    pending = _list_pending_actions(run)
    if not run.cluster.options.values.get("dc-version", "").endswith(DC_BUILDS[run.dialect]):
        run.info("warning: wait option may not work properly in mixed-version cluster")
    while pending:
        if waited >= limit or not run.context.cluster.live:
            raise _report_pending(run, pending)
        run.context.wait(_WAIT_POLL_SECONDS)
        waited += _WAIT_POLL_SECONDS
        pending = _list_pending_actions(run)
    return 0


def _report_pending(run: Invocation, pending: list[Action]) -> ToolError:
    run.info("Pending actions:")
    for action in sorted(pending, key=lambda action: -action.id):
        run.info(f"\tAction {action.id}: {action.key}" + (f"\ton {action.node.name}" if action.node else ""))
    return make_timeout_error(run)


def _list_pending_actions(run: Invocation) -> list[Action]:
    """Return the scheduled actions, including those that depend on an unrunnable action."""
    actions = schedule(run.context.cluster.query(), int(run.context.now)).actions
    return [
        action
        for action in actions
        if action.required and action.runnable and not action.pseudo and action.task != "notify"
    ]


def make_timeout_error(run: Invocation) -> ToolError:
    """Return the error for an expired timeout."""
    if run.dialect.uses_legacy_messages:
        return ToolError("Error performing operation: Timer expired", 62)
    return ToolError("crm_resource: Error performing operation: Timeout occurred", 124)


def parse_time_limit(run: Invocation) -> float:
    """Return the --timeout value in seconds, or a negative number if it is invalid."""
    if "timeout" not in run.parsed:
        return _DEFAULT_TIMEOUT_SECONDS
    given = read_duration(run.parsed.get("timeout"))
    return -1.0 if given is None else given / 1000 or _DEFAULT_TIMEOUT_SECONDS


_RESTART_POLL_SECONDS, _MARGIN_SECONDS = 2, 5
"""The polling interval, and the margin added to the longest stop timeout, in seconds."""
_STOP_TIMEOUT_MS = 20_000


def restart(run: Invocation) -> int:
    """Stop a resource by setting its target-role, wait until it has stopped, and start it again (``--restart``).

    The scheduler predicts which other resources stop and start with it. An instance of a clone on a single node
    (--node) is stopped by a ban, without output. Steps and timeouts follow the source of the real tool.
    """
    resource, node = _require_running(run)
    if not run.context.cluster.live:
        raise ToolError("crm_resource: Error performing operation: Not connected", 102)
    before = _list_active(run.cluster.resources, node)
    if node is not None and isinstance(resource.top, Clone):
        name, say = resource.top.configured_id, False
        ban_silently(run, name, node)
        undo: Callable[[], None] = lambda: clear_silently(run, name, node)  # noqa: E731
    else:
        say, undo = True, _stop(run, resource)
    planned = _predict_active(run, node)
    affected = [resource_id for resource_id in before if resource_id not in planned]
    _announce(run, "stop", affected, say)
    left = _poll_until_empty(
        run, affected, lambda cluster: [x for x in _list_active(cluster.resources, node) if x not in planned]
    )
    if left:
        _give_up(run, "shutdown", resource, left, undo)
    undo()
    now = _list_active(_query_active(run).resources, node)
    missing = [resource_id for resource_id in before if resource_id not in now]
    _announce(run, "start again", missing, say)
    left = _poll_until_empty(
        run, missing, lambda cluster: [x for x in before if x not in _list_active(cluster.resources, None)]
    )
    if left:
        _give_up(run, "restart", resource, left, lambda: None)
    return 0


def _require_running(run: Invocation) -> tuple[Resource, Node | None]:
    """Return the named resource and node. Raises ToolError if the resource is not running (on that node, if given)."""
    resource, node = run.require_resource(), run.get_node()
    if node is not None and isinstance(resource.top, Clone) and node not in resource.active_on:
        same = [leaf for leaf in resource.top.leaves() if leaf.configured_id == resource.configured_id]
        resource = next((leaf for leaf in same if node in leaf.active_on), resource)
    active = node in resource.active_on if node is not None else resource.is_active()
    if not active:
        where = f"on {node.name}" if node is not None else "anywhere"
        run.warn(f"{run.resource_id} is not running {where} and so cannot be restarted")
        raise ToolError("crm_resource: Error performing operation: No such object", NO_OBJECT)
    return resource, node


def _list_active(resources: Sequence[Resource], node: Node | None) -> list[str]:
    """List the IDs of active resources in CIB order. Groups are expanded to their members, but clones are not."""
    active: list[str] = []
    for resource in resources:
        if isinstance(resource, Group):
            active += _list_active(resource.children, node)
        elif resource.is_active() if node is None else node.name in [place.name for place in resource.active_on]:
            active.append(resource.id)
    return active


def _query_active(run: Invocation) -> WorkingSet:
    return unpack_working_set(run.context.cluster.query(), int(run.context.now), run.dialect)


def _predict_active(run: Invocation, node: Node | None) -> list[str]:
    """Simulate the next transition and return the IDs of the resources that are active afterward."""
    cib, now = run.context.cluster.query(), int(run.context.now)
    decision = schedule(cib, now)
    leaves = decision.cluster.leaves()
    known = {name for leaf in leaves for name in (leaf.id, leaf.history_name) if name is not None}
    simulation = simulate_transition(
        cib, decision.graph, known=known, now=now, feature_set=cib.root.get("crm_feature_set") or ""
    )
    return _list_active(unpack_working_set(simulation.cib, now, run.dialect).resources, node)


def _announce(run: Invocation, doing: str, names: list[str], say: bool) -> None:
    if say:
        run.out(f"Waiting for {len(names)} resources to {doing}:")
        _print_list(run, names)


def _print_list(run: Invocation, names: list[str]) -> None:
    for name in names:
        run.out(f" * {name}")


def _poll_until_empty(run: Invocation, left: list[str], look: Callable[[WorkingSet], list[str]]) -> list[str]:
    """Poll `look` until it returns nothing. If a full timeout passes without progress, return the remaining items."""
    timeout = parse_time_limit(run) if "timeout" in run.parsed else 0
    while left:
        number = len(left)
        for _ in range(int(timeout or _estimate_timeout(run, left)) // _RESTART_POLL_SECONDS):
            if not left:
                break
            run.context.wait(_RESTART_POLL_SECONDS)
            left = look(_query_active(run))
        if len(left) == number:
            break
    return left


def _estimate_timeout(run: Invocation, names: list[str]) -> float:
    """Return the time in seconds within which at least one of the resources should stop or start."""
    cluster = _query_active(run)
    resources = [cluster.resource(name) for name in names]
    leaves = [leaf for resource in resources if resource is not None for leaf in resource.leaves()]
    return max((_get_stop_timeout(leaf) for leaf in leaves), default=0) // 1000 + _MARGIN_SECONDS


def _get_stop_timeout(resource: Primitive) -> int:
    return parse_duration(read_op_options(resource, "stop", 0).get("timeout")) or _STOP_TIMEOUT_MS


def _give_up(run: Invocation, doing: str, resource: Resource, left: list[str], undo: Callable[[], None]) -> None:
    run.warn(f"Could not complete {doing} of {resource.id}, {len(left)} resources remaining")
    _print_list(run, left)
    undo()
    raise make_timeout_error(run)


def _stop(run: Invocation, resource: Resource) -> Callable[[], None]:
    """Set target-role to stopped and return a function that undoes the change. For a clone's child, stop the clone."""
    owner = resource.in_clone or resource
    cib, name = run.context.cluster.query(), owner.configured_id
    holder = cib.by_id(name)
    assert holder is not None
    set_id = f"{name}-meta_attributes"
    present = find_pairs(holder, "meta_attributes", "target-role")
    if owner is not resource:
        run.out(f"Performing update of 'target-role' on '{name}', the parent of '{resource.id}'")
    if present:
        pair_id, before = present[0].pair.id, present[0].pair.get("value") or ""
        cib = cib.edit(present[0].pair, present[0].pair.with_attributes({"value": "stopped"}))
        text = f"id={pair_id}"
    else:
        cib, pair_id = set_pair(cib, holder, "meta_attributes", "target-role", "stopped", set_id=set_id)
        text, before = f"id={pair_id} set={set_id}", ""
    run.store(cib)
    _print_role(run, name, text, "stopped")
    return lambda: _start(run, resource, name, before)


def _print_role(run: Invocation, name: str, text: str, value: str) -> None:
    value = f"={value}" if run.dialect.uses_legacy_messages else f" value={value}"
    run.out(f"Set '{name}' option: {text} name=target-role{value}")


def _start(run: Invocation, resource: Resource, name: str, before: str) -> None:
    """Restore the previous target-role, or delete it if there was none."""
    cib = run.context.cluster.query()
    holder = cib.by_id(name)
    present = find_pairs(holder, "meta_attributes", "target-role") if holder is not None else []
    if not present:
        return
    pair = present[0].pair
    if name != resource.configured_id:
        doing = "update" if before else "delete"
        run.out(f"Performing {doing} of 'target-role' on '{name}', the parent of '{resource.id}'")
    if before:
        run.store(cib.edit(pair, pair.with_attributes({"value": before})))
        _print_role(run, name, f"id={pair.id}", before)
    else:
        run.store(delete_pair(cib, present[0]))
        run.out(f"Deleted '{name}' option: id={pair.id} name=target-role")
