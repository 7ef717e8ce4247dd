"""``crm_resource --cleanup``, ``--refresh``, and ``--fail``, which send daemon requests and wait for replies."""

from collections.abc import Iterable
from dataclasses import dataclass

from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.duration import parse_duration
from hasim.core.scheduler.model import FailedOperation, Node, Primitive, Resource
from hasim.simulator.tools.common.exit_codes import ToolError
from hasim.simulator.tools.common.hash_order import sort_in_hash_order
from hasim.simulator.tools.pacemaker.crm_resource.invocation import USAGE, Invocation
from hasim.simulator.tools.pacemaker.crm_resource.query import print_shutdown_lock

_POLL_SECONDS = 0.05
_REPLY_TIMEOUT_SECONDS = 60.0
_NOT_CONNECTED = 102


@dataclass
class _ReplyCounter:
    """Counts outstanding controller replies, and prints each reply as it arrives."""

    run: Invocation
    outstanding: int = 0
    greeting: bool = False
    """Whether the controller's hello message, which Pacemaker 1.1 counts as a reply, is still outstanding."""

    def poll(self) -> None:
        """Consume the replies that have arrived, without waiting."""
        for _ in range(self.run.context.cluster.replies()):
            self.outstanding -= 1
            self._print()

    def _print(self) -> None:
        if self.run.dialect.uses_legacy_messages:
            self.run.context.err(".")
        else:
            self.run.out("... got reply" + (" (done)" if self.outstanding <= 0 else ""))

    def wait(self) -> int:
        """Wait up to 60 seconds for all replies, and return the exit status."""
        old = self.run.dialect.uses_legacy_messages
        number = self.outstanding + (1 if self.greeting else 0)
        if number <= 0:
            return 0
        noun = "reply" if number == 1 else "replies"
        if old:
            self.run.context.err(f"Waiting for {number} {noun} from the CRMd." + "." * self.greeting)
        else:
            self.run.out(f"Waiting for {number} {noun} from the controller")
        waited = 0.0
        while self.outstanding > 0 and waited < _REPLY_TIMEOUT_SECONDS:
            self.run.context.wait(_POLL_SECONDS)
            waited += _POLL_SECONDS
            self._poll_while_waiting(old)
        if self.outstanding > 0:
            self.run.warn("No messages received in 60 seconds")
            return 1
        if old:
            self.run.context.err(" OK\n")
        return 0

    def _poll_while_waiting(self, old: bool) -> None:
        arrived = self.run.context.cluster.replies()
        for index in range(arrived):
            self.outstanding -= 1
            if not old:
                self._print()
            elif index or not self.greeting:
                self.run.context.err(".")
                self.greeting = False


def cleanup(run: Invocation) -> int:
    """Delete the failures of one or all resources on one or all nodes (``--cleanup``)."""
    if not run.resource_id:
        return _clean_all(run)
    return _clean(run, _list_primitives(run), just_failures=True)


def refresh(run: Invocation) -> int:
    """Delete the operation history of one or all resources, so that they are probed again (``--refresh``)."""
    if not run.resource_id:
        return _refresh_all(run)
    return _clean(run, _list_primitives(run), just_failures=False)


def _list_primitives(run: Invocation) -> list[Primitive]:
    """List the primitives to act on. Without --force, this covers the named resource's entire top-level ancestor."""
    resource = run.require_resource()
    if not run.force:
        resource = resource.top
    return list(resource.leaves())


def _clean(run: Invocation, parts: list[Primitive], *, just_failures: bool) -> int:
    node = run.get_node()
    replies = _ReplyCounter(run, greeting=run.dialect.uses_legacy_messages)
    for part in parts:
        places = [node] if node is not None else _select_nodes(part, run)
        for place in places:
            _clean_one(run, part, place, just_failures, replies)
    print_shutdown_lock(run, run.require_resource())
    return replies.wait()


def _select_nodes(part: Resource, run: Invocation) -> list[Node]:
    """Return the online nodes that have a history for a resource, falling back to the resource's allowed nodes."""
    read = dict.fromkeys(history.node for history in run.cluster.histories if history.resource is part)
    known = [node for node in read if node in part.known_on] or list(part.scores) or run.cluster.nodes
    return [node for node in sort_in_hash_order(known, lambda node: node.id, as_list=True) if node.online]


def _clean_one(run: Invocation, part: Primitive, node: Node, just_failures: bool, replies: _ReplyCounter) -> None:
    cluster = run.context.cluster
    if not cluster.live:
        run.warn(f"Dry run: skipping clean-up of {part.id} on {node.name} due to CIB_file")
        return
    operation, interval = run.parsed.get("operation"), run.parsed.get("interval")
    cluster.clear_failures(
        part.attribute_name if part.unique else part.configured_id,
        node.name,
        operation or None,
        parse_duration(interval) if operation and interval else None,
    )
    if not just_failures or _has_failed(run, part, node):
        cluster.delete_history(part.name, node.name)
        replies.outstanding += 1
    run.out(f"Cleaned up {part.id} on {node.name}")
    replies.poll()


def _has_failed(run: Invocation, part: Primitive, node: Node) -> bool:
    return any(
        _belongs_to(failure, part) and failure.node is node for failure in run.cluster.failures
    ) and _is_selected(run, part)


def _belongs_to(failure: FailedOperation, part: Primitive) -> bool:
    return failure.resource is part or (not part.unique and failure.resource.configured_id == part.configured_id)


def _is_selected(run: Invocation, part: Primitive) -> bool:
    operation = run.parsed.get("operation")
    if not operation:
        return True
    interval = parse_duration(run.parsed.get("interval", "0"))
    wanted = (operation, interval)
    return any(
        _belongs_to(failure, part) and (failure.operation.operation, failure.operation.interval_ms) == wanted
        for failure in run.cluster.failures
    )


def _clean_all(run: Invocation) -> int:
    node = run.get_node()
    where = f"node {node.name}" if node is not None else "all nodes"
    cluster = run.context.cluster
    if not cluster.live:
        run.warn(f"Dry run: skipping clean-up of {where.removeprefix('node ')} due to CIB_file")
        return 0
    cluster.clear_failures(None, node.name if node is not None else None)
    replies = _ReplyCounter(run, greeting=run.dialect.uses_legacy_messages)
    for resource, place in _list_failed_pairs(run, run.cluster.failures):
        if node is None or place is node:
            cluster.delete_history(resource.name, place.name)
            replies.outstanding += 1
    run.out(f"Cleaned up all resources on {where}")
    replies.poll()
    return replies.wait()


def _list_failed_pairs(run: Invocation, failures: Iterable[FailedOperation]) -> list[tuple[Primitive, Node]]:
    return list(dict.fromkeys((failure.resource, failure.node) for failure in failures))


def _refresh_all(run: Invocation) -> int:
    """Refresh all resources with one broadcast message, and wait only for the first reply, as Pacemaker 2.1.5 does.

    Pacemaker 1.1 exits after the controller's hello message without waiting for a reply.
    """
    node, cluster = run.get_node(), run.context.cluster
    where = node.name if node is not None else "all nodes"
    if not cluster.live:
        run.out(f"Dry run: skipping clean-up of {where} due to CIB_file")
        return 0
    replies = _ReplyCounter(run, greeting=run.dialect.uses_legacy_messages)
    cluster.clear_failures(None, node.name if node is not None else None)
    cluster.refresh_all(node.name if node is not None else None)
    replies.outstanding = 0 if run.dialect.uses_legacy_messages else 1
    return replies.wait()


def fail(run: Invocation) -> int:
    """Report a resource failure to the cluster (``--fail``)."""
    node = run.parsed.get("node")
    if not run.resource_id:
        raise ToolError("crm_resource: Must supply a resource id with -r", USAGE)
    if not node:
        raise ToolError("crm_resource: Must supply a node name with -N", USAGE)
    if not run.context.cluster.live:
        raise ToolError(
            "crm_resource: Error connecting to the controller: Connection refused\n"
            "Error performing operation: Not connected",
            _NOT_CONNECTED,
        )
    resource, place = run.require_resource(), run.get_node()
    if place is None or not isinstance(resource, Primitive):
        raise ToolError("crm_resource: We can only process primitive resources, not " + resource.id, 2)
    try:
        run.context.cluster.fail_resource(resource.id, place.name)
    except NotConnectedError as error:
        raise ToolError(f"crm_resource: Error connecting to the controller: {error.reason}", _NOT_CONNECTED) from error
    replies = _ReplyCounter(run, outstanding=1)
    return replies.wait()
