"""Determine the online status of a cluster node from its ``node_state`` element.

Corresponds to `determine_online_status_fencing` in Pacemaker.
"""

from hasim.core.cib.element import Element
from hasim.core.cib.score import INFINITY
from hasim.core.cib.value_parsing import is_true, parse_boolean, parse_integer
from hasim.core.node import Node
from hasim.core.scheduler.reason import ActionReason, ReasonKind
from hasim.core.scheduler.unclean_nodes import mark_unclean, request_fencing
from hasim.core.scheduler.unpack.nodes import read_attributes
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import CauseDetail, CauseKind


def unpack_node_state(cluster: WorkingSet, node: Node, state: Element) -> None:
    """Unpack the transient attributes of `node`, and determine whether it is online and clean."""
    transient = state.first("transient_attributes") or Element("transient_attributes")
    read_attributes(cluster, node, transient, "instance_attributes", transient=True)
    node.unclean = False
    node.seen = True
    node.standby = is_true(node.attributes.get("standby"))
    node.maintenance = is_true(node.attributes.get("maintenance"))
    node.shutting_down = node.shutdown_requested
    _Membership(cluster, node, state).decide()
    _set_default_score(cluster, node)
    if node.online and not cluster.quorate and cluster.options.no_quorum_policy == "fence":
        request_fencing(cluster, node, ActionReason(ReasonKind.NO_MEMBERSHIP_QUORUM))


def _set_default_score(cluster: WorkingSet, node: Node) -> None:
    """Set a node's default score to -INFINITY if it is offline or shutting down."""
    if not node.online or node.shutting_down:
        detail = CauseDetail.of("shutting-down" if node.online else "offline")
        node.default_entry.ban(cluster.cause(CauseKind.NODE, -INFINITY, detail=detail))


class _Membership:
    """The state of a node according to the membership layer and the controllers."""

    def __init__(self, cluster: WorkingSet, node: Node, state: Element) -> None:
        self.cluster = cluster
        self.node = node
        self.member_since = _parse_since(state.get("in_ccm"), cluster.now)
        """The Unix time at which the node became a member, 0 if it is not a member, or -1 if it was never seen."""
        self.controller_since = _parse_peer_state(state.get("crmd"))
        """The equivalent of `member_since` for the controller's process group."""
        self.join = state.get("join") or cluster.policy.default_join
        self.expected = state.get("expected") or "down"

    def decide(self) -> None:
        if self.cluster.options.fencing_enabled:
            self._decide_with_fencing()
        else:
            self._decide_without_fencing()

    def _decide_without_fencing(self) -> None:
        """Count a node as online only if Corosync sees it and its controller has joined."""
        node = self.node
        if self.member_since > 0 and self.controller_since > 0 and self.join == "member":
            node.online = True
        elif (
            self.member_since > 0
            and self.controller_since <= 0
            and self.expected == "member"
            and not node.shutting_down
        ):
            mark_unclean(self.cluster, node, ActionReason(ReasonKind.UNEXPECTEDLY_DOWN))

    def _decide_with_fencing(self) -> None:
        """Fence a node that is not where the cluster expects it to be, because it may still be running resources."""
        node = self.node
        node.online = self.member_since > 0
        if node.shutting_down:  # It has announced that it is leaving.
            node.online = self.controller_since > 0
        elif self.member_since < 0:
            self._fence(ReasonKind.NOT_SEEN)
        elif self.join == "banned":
            self._fence(ReasonKind.CRITERIA)
        elif _wants_termination(node):
            is_still_up = self.member_since > 0 or self.controller_since > 0 or self.join not in ("", "down")
            if is_still_up:
                self._fence(ReasonKind.REQUESTED)
        elif self.expected == "down":
            self._handle_expected_down()
        elif self.member_since <= 0:
            self._fence(ReasonKind.LEFT, priority_delay=True)
        elif self.controller_since <= 0:
            self._fence(ReasonKind.NO_PROCESS)
        elif self.join == "member":
            pass  # The node is healthy.
        elif self.join in ("pending", "down"):
            node.pending = node.standby = True
        else:
            self._fence(ReasonKind.UNKNOWN_STATE)

    def _handle_expected_down(self) -> None:
        """Handle a node that was cleanly down. If it is on its way back, it runs nothing until it has joined."""
        if self._is_pending_too_long():
            self._fence(ReasonKind.PENDING)
        elif self.member_since > 0 or self.controller_since > 0:
            self.node.pending = self.node.standby = True

    def _is_pending_too_long(self) -> bool:
        """Return whether a Corosync member's controller has missed node-pending-timeout, and recheck at that time."""
        timeout = self.cluster.options.node_pending_timeout
        if timeout <= 0 or self.member_since <= 0 or self.controller_since > 0:
            return False
        self.cluster.rules.boundaries.append(self.member_since + timeout)
        return self.cluster.now >= self.member_since + timeout

    def _fence(self, kind: ReasonKind, *, priority_delay: bool = False) -> None:
        request_fencing(self.cluster, self.node, ActionReason(kind), priority_delay=priority_delay)


def _parse_since(text: str | None, now: int) -> int:
    """Parse a Unix time or a boolean. Return `now` for true, 0 for false, and -1 if the value is missing."""
    if text is None:
        return -1
    flag = parse_boolean(text)
    if flag is not None:
        return max(now, 1) if flag else 0
    return parse_integer(text) or 0


def _parse_peer_state(text: str | None) -> int:
    """Parse ``crmd``, which is a Unix time or a word. The result is positive if the controller is online."""
    if text is None or text == "offline":
        return 0
    return 1 if text == "online" else parse_integer(text) or 0


def _wants_termination(node: Node) -> bool:
    text = node.attributes.get("terminate")
    return is_true(text) or (parse_integer(text) or 0) > 0
