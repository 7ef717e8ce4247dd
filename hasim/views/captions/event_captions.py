"""Turn simulation events into claims. Most events, such as transitions, probes and successful monitors, yield none."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, Final

from hasim.core.cib import INFINITY
from hasim.replay.history.episodes import Episode, describe_set_count
from hasim.replay.history.machine_effects import classify_reset
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.storage.drbd import SplitBrainRecord
from hasim.simulator.stack import World
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.http_client import OK
from hasim.views.captions.claims import CAUSE, HINT, MINOR, RESULT, STEP, Claim
from hasim.views.captions.context import CaptionContext
from hasim.views.captions.keys import ClaimKey
from hasim.views.cluster import ClusterView

Partitions = frozenset[frozenset[str]]
"""The groups of nodes that can reach each other."""
SAME_CHANGE_MS = 100
"""The time window within which membership events belong to the same change."""


class MembershipTracker:
    """A tracker for the membership that each running Corosync instance reports."""

    def __init__(self, world: World) -> None:
        rings = {name: stack.corosync for name, stack in world.stacks.items()}
        self.members = {name: frozenset(ring.members) for name, ring in rings.items() if ring is not None}
        self._frozen = {name for name, stack in world.stacks.items() if "corosync" in stack.frozen}

    @property
    def partitions(self) -> Partitions:
        """The current partitions."""
        return frozenset(self.members.values())

    def remove(self, node: str) -> None:
        """Stop tracking a node that is powered off."""
        self.members.pop(node, None)

    def apply_resumption(self, events: Sequence[records.MembershipRecord]) -> bool:
        """Apply the events if they come from a Corosync that resumes after being frozen, and return whether they do.

        Such a Corosync reports that the other nodes have left. They never did, so this change gets no caption.
        """
        if not all(record.node in self._frozen and record.left for record in events):
            return False
        for record in events:
            self.members[record.node] = frozenset(record.members)
            self._frozen.discard(record.node)
        return True

    def classify_change(
        self, events: Sequence[records.MembershipRecord], leaving: Collection[str]
    ) -> tuple[ClaimKey, tuple[str, ...], list[tuple[str, ...]]]:
        """Apply the events of one change and return its message key, the affected nodes and the partitions.

        The key is "" if a node was only briefly absent. `leaving` are the nodes that announced a shutdown.
        """
        before = self.partitions
        departed: set[str] = set()
        for record in events:
            departed.update(record.left)
            self.members[record.node] = frozenset(record.members)
        # A node that reports a membership of its own is still running, in another partition.
        lost = departed - {record.node for record in events}
        for node in lost:
            self.remove(node)
        partitions = sorted(tuple(sorted(part)) for part in self.partitions)
        if lost:
            key: ClaimKey = "node_left" if lost.issubset(leaving) else "contact_lost"
            return key, tuple(sorted(lost)), partitions
        if len(partitions) > 1 and departed:
            return "split", (), partitions
        ring = max((self.members[record.node] for record in events), key=len)
        key, nodes = _classify_join(before, ring)
        return key, tuple(sorted(nodes)), partitions


def _classify_join(before: Partitions, ring: frozenset[str]) -> tuple[ClaimKey, frozenset[str]]:
    """Return "joined" with the new nodes, "cluster_formed" with all nodes, or "" if no node is new.

    `ring` has the members of the new Corosync membership, and `before` has the partitions that preceded it.
    """
    # The others are said to join the largest group that was already together.
    groups = [partition & ring for partition in before]
    largest = max(groups, key=lambda group: (len(group), sorted(group)), default=frozenset())
    newcomers = ring - largest
    if not newcomers:
        return "", newcomers
    # Single nodes that were already running form a cluster together, rather than one joining another.
    were_all_alone = len(largest) == 1 and any(partition & newcomers for partition in before)
    if not largest or were_all_alone:
        return "cluster_formed", ring
    return "joined", newcomers


class EventCaptioner:
    """Converts a chronological stream of events to claims."""

    def __init__(self, before: World, context: CaptionContext, view: ClusterView, episodes: Sequence[Episode]) -> None:
        self.context = context
        self.episodes = episodes
        self.membership = MembershipTracker(before)
        self.has_dc = any(node.dc for node in view.nodes)
        self.thresholds: Mapping[str, int | None] = {}
        """The migration thresholds that are known to apply during the current step."""
        self.last_kill: tuple[int, str, str] | None = None
        """The time, node and process of the last kill that was captioned."""
        self.leaving: set[str] = set()  # Nodes that have announced a shutdown.
        self.fenced_nodes: set[str] = set()  # Nodes that were fenced and have not been seen since.
        self.rebooting: set[str] = set()  # Nodes that were reset or fenced and have not been seen since.
        self.operations = {(item.id, node) for item in view.resources for node in item.pending}
        """The (resource, node) pairs with an operation in progress."""
        self.fail_counts = {
            (item.id, node): count for item in view.resources for node, count in item.fail_counts.items()
        }
        """The fail counts from before the events, until they change."""
        self.cleaned: set[tuple[str, str]] = set()
        """The (resource, node) pairs whose history is cleared in the current step."""

    def caption_events(self, events: Sequence[EventRecord], step: int) -> Iterator[Claim]:
        """Yield the claims for the events of step number `step`."""
        self.cleaned = {(each.resource, each.node) for each in events if isinstance(each, records.CleanupRecord)}
        membership_end = 0  # The index after the last change of membership that has been handled.
        for index, record in enumerate(events):
            if isinstance(record, records.MembershipRecord):
                if index < membership_end:
                    continue  # All nodes report the same change, which was captioned at its first event.
                membership_end = self._find_membership_end(events, index) + 1
                change = [each for each in events[index:membership_end] if isinstance(each, records.MembershipRecord)]
                if self.membership.apply_resumption(change):
                    continue
                claim = self._caption_membership(change)
                event_count = membership_end
            elif type(record) in _HANDLERS:
                handler = _HANDLERS[type(record)]
                claim = handler(self, record)
                event_count = index + 1
            else:
                continue
            if claim is not None:
                yield replace(claim, time=record.time, step=step, event_count=event_count)

    def _find_membership_end(self, events: Sequence[EventRecord], first: int) -> int:
        """Return the index of the last membership event of the change that starts at `first`."""
        last = first
        for index in range(first, len(events)):
            if events[index].time > events[first].time + SAME_CHANGE_MS:
                break
            if isinstance(events[index], records.MembershipRecord):
                last = index
        return last

    def _caption_membership(self, events: Sequence[records.MembershipRecord]) -> Claim | None:
        """Apply one change of membership and return its claim, or None if it needs no caption."""
        key, nodes, partitions = self.membership.classify_change(events, self.leaving)
        if not key:
            return None
        if key == "split":
            return _caption_split(partitions)
        values: dict[str, Any] = {}
        if key == "contact_lost":
            lost = set(nodes)
            observers = {record.node for record in events if lost.issubset(record.left)}
            is_expected = lost <= self.fenced_nodes  # The fencing has already been captioned.
            if is_expected or not observers:
                return None
            # The subject of this message is the nodes that noticed the loss.
            values = {"others": nodes}
            nodes = tuple(sorted(observers))

        # The nodes that the claim names are no longer about to leave, or waiting to come back.
        self.leaving -= set(nodes)
        self.fenced_nodes -= set(nodes)
        if key in ("joined", "cluster_formed"):
            self.rebooting -= set(nodes)
        return Claim(key, HINT if key == "node_left" else STEP, nodes=nodes, values=values)

    def on_killed(self, record: records.KillRecord) -> Claim | None:
        """Caption a killed process, unless an agent may have killed it during an operation."""
        is_web_server = not record.is_cluster_daemon
        kill = (record.time, record.node, record.process)  # The processes of one server share one caption.
        # Operations on clones and fence devices do not count.
        has_operation = any(
            node == record.node and not self.context.is_background(name) for name, node in self.operations
        )
        if kill == self.last_kill or (is_web_server and has_operation):
            return None
        self.last_kill = kill
        key: ClaimKey
        if record.died:
            key = "died"
        elif is_web_server:
            key = "killed"
        else:
            key = "killed.daemon"
        return Claim(key, CAUSE, nodes=(record.node,), values={"process": record.process})

    def on_crash(self, record: records.CrashRecord) -> Claim:
        """Caption one crash of a crash loop."""
        return Claim("crashed", CAUSE, resources=(record.resource,), nodes=(record.node,))

    def on_fault(self, record: records.FaultRecord) -> Claim | None:
        """Track a node failure, and caption a crash. The claims of injected faults come from their effects."""
        if record.fault in ("power-off", "broken", "crash"):
            self._mark_off(record.node)
        return Claim("fault.crash", CAUSE, nodes=(record.node,)) if record.fault == "crash" else None

    def on_reset(self, record: records.PanicRecord | records.WatchdogRecord) -> Claim:
        """Caption a node that resets itself."""
        self._mark_off(record.node)
        self.rebooting.add(record.node)
        return Claim(classify_reset(record), RESULT, nodes=(record.node,))

    def on_fatal(self, record: records.FatalErrorRecord) -> Claim:
        """Caption a fatal exit of Pacemaker."""
        return Claim("fatal", RESULT, nodes=(record.node,))

    def on_fail_count(self, record: records.FailCountRecord) -> Claim | None:
        """Caption a monitor failure, an expiry, or a user's change. A failed operation captions a jump to INFINITY."""
        count = record.value
        name = record.resource
        old_count = self.fail_counts.pop((name, record.node), 0)
        if record.cause == "expired":
            return Claim("expired", CAUSE, resources=(name,), nodes=(record.node,))
        if record.cause == "cleanup" and (name, record.node) not in self.cleaned:
            return Claim("cleanup.count", CAUSE, resources=(name,), nodes=(record.node,))
        if record.cause == "set":
            effect = describe_set_count(record)
            return Claim(effect.kind, CAUSE, resources=effect.resources, nodes=effect.nodes, values=effect.values)
        # A count is written again when partitions merge, which is no new failure.
        if record.cause != "failure" or not 0 < count < INFINITY or count == old_count:
            return None
        limit = self.thresholds.get(name)
        key: ClaimKey
        if not limit:
            key = "detected.no_threshold"
        elif count < limit:
            key = "detected"
        else:
            key = "detected.threshold"
        return Claim(key, RESULT, resources=(name,), nodes=(record.node,), values={"failures": count, "limit": limit})

    def on_attribute(self, record: records.AttributeRecord) -> Claim | None:
        """Caption a changed node attribute if a rule refers to it."""
        name = record.name
        value = record.value
        # A node announces a clean shutdown with this attribute. Its departure is then not reported as a loss.
        if name == "shutdown" and value is not None:
            self.leaving.add(record.node)
        if value is None or name not in self.context.attributes:
            return None
        return Claim("attribute", HINT, nodes=(record.node,), values={"name": name, "value": value})

    def on_dc_elected(self, record: records.DcElectionRecord) -> Claim | None:
        """Caption a DC election. Elections after the first are omitted while a node is leaving.

        A rebooting node that is elected before it has seen another node is reported as up again.
        """
        is_first = not self.has_dc
        self.has_dc = True
        if record.node in self.rebooting:
            self.rebooting.remove(record.node)
            return Claim("rebooted", STEP, nodes=(record.node,))
        if self.leaving and not is_first:
            return None
        return Claim("dc_elected", STEP if is_first else HINT, nodes=(record.node,))

    def on_fencing(self, record: records.FenceRequestRecord) -> Claim:
        """Caption the start of fencing."""
        return Claim("fencing", STEP, nodes=(record.target,), values={"by": record.asker})

    def on_fenced(self, record: records.FenceSuccessRecord | records.FenceFailureRecord) -> Claim | None:
        """Caption successful or failed fencing."""
        target = record.target
        if not isinstance(record, records.FenceSuccessRecord):
            # An attempt that was in progress during a manual confirmation still fails, but no longer matters.
            return None if target in self.fenced_nodes else Claim("fencing.failed", RESULT, nodes=(target,))
        self.fenced_nodes.add(target)
        self._mark_off(target)
        if not record.devices:  # No device acted, as after a manual confirmation.
            return Claim("fenced.confirmed", RESULT, nodes=(target,))
        self.rebooting.add(target)
        return Claim("fenced", RESULT, nodes=(target,))

    def on_fenced_alive(self, record: records.FencedAliveRecord) -> Claim:
        """Caption a running node that is notified of its own fencing."""
        return Claim("fenced.alive", RESULT, nodes=(record.node,))

    def on_client(self, record: records.ClientRecord) -> Claim | None:
        """Add a claim without text, so that a frame is shown when a client request fails."""
        return Claim("", MINOR) if record.seen != OK else None

    def on_operation_begin(self, record: records.OperationStartRecord) -> Claim | None:
        """Caption the beginning of a stop. Starts are captioned when they succeed."""
        name = record.resource
        task = record.operation
        self.operations.add((name, record.node))
        if task != "stop" or self.context.is_background(name):
            return None
        return Claim("stops", MINOR, resources=(name,), nodes=(record.node,))

    def on_operation_end(self, record: records.OperationRecord) -> Claim | None:
        """Caption a failed operation or a successful start, migration or promotion."""
        name = record.resource
        task = record.operation
        self.operations.discard((name, record.node))
        if record.failed:
            return _caption_failed_operation(record)
        if task == "promote":
            return Claim("promoted", RESULT, resources=(name,), nodes=(record.node,))
        # migrate_from completes a live migration on the target node.
        if task not in ("start", "migrate_from"):
            return None
        key: ClaimKey = "migrated" if task == "migrate_from" else self._name_start(record)
        priority = HINT if self.context.is_background(name) else RESULT
        return Claim(key, priority, resources=(name,), nodes=(record.node,))

    def _name_start(self, start: records.OperationRecord) -> ClaimKey:
        """Return the message key that says whether a start was a restart, a move, a failover, or a plain start."""
        # The history has already classified each start as an outcome, so look up the one for this operation.
        for episode in self.episodes:
            for outcome in episode.outcomes:
                if (outcome.resource, outcome.node, outcome.time) != (start.resource, start.node, start.time):
                    continue
                if outcome.kind == "restarted":
                    return outcome.kind
                # Clones and fence devices are never said to move or fail over.
                if outcome.kind in ("started", "moved") and not self.context.is_background(start.resource):
                    return "failed_over" if episode.is_failover(outcome) else outcome.kind
        return "started"

    def _mark_off(self, node: str) -> None:
        """Record that a node no longer runs any operations."""
        self.membership.remove(node)
        self.operations = {(name, host) for name, host in self.operations if host != node}

    def on_cleanup(self, record: records.CleanupRecord) -> Claim:
        """Caption a cleanup or a refresh, both of which delete the history of a resource."""
        return Claim("cleanup", CAUSE, resources=(record.resource,), nodes=(record.node,))

    def on_double_mount(self, record: records.DoubleMountRecord) -> Claim:
        """Caption a file system that is mounted on two nodes."""
        return Claim("double_mount", RESULT, nodes=tuple(sorted(record.nodes)), values={"device": record.device})

    def on_split_brain(self, record: SplitBrainRecord) -> Claim:
        """Caption replicated data that has diverged."""
        return Claim("data_diverged", RESULT, resources=(record.resource,), nodes=tuple(sorted(record.nodes)))


def _caption_failed_operation(record: records.OperationRecord) -> Claim | None:
    """Caption a failure if it is one of the `REPORTED_OPERATIONS`."""
    name = record.resource
    task = record.operation
    if task in ("start", "stop"):
        key: ClaimKey = "failed.start" if task == "start" else "failed.stop"
        return Claim(key, RESULT, resources=(name,), nodes=(record.node,))
    if task in REPORTED_OPERATIONS:
        return Claim("failed.other", RESULT, resources=(name,), nodes=(record.node,), values={"task": task})
    return None


def drop_outdated_count(claim: Claim, view: ClusterView) -> Claim:
    """Remove the fail count from the claim of a failure if the view next to it shows another count."""
    # That the threshold was reached stays true, whatever the count is now.
    if "failures" not in claim.values or claim.key in ("detected.threshold", "failure.threshold"):
        return claim
    resources = [resource for resource in view.resources if resource.id in claim.resources]
    shown_counts = {resource.fail_counts.get(node) for resource in resources for node in claim.nodes}
    if shown_counts == {claim.values["failures"]}:
        return claim
    return replace(claim, key="failure.no_count", values={})


def caption_misplaced_server(view: ClusterView) -> Claim | None:
    """Return a claim that the website's address and web server are on different nodes, or None if they are not."""
    if view.client is None or not view.client.misplaced:
        return None
    name = view.client.misplaced
    nodes = next(resource.running for resource in view.resources if resource.id == name)
    return Claim(
        "result.apart", CAUSE, resources=(name,), nodes=nodes, values={"holder": view.client.servers}, time=view.time
    )


def _caption_split(partitions: Sequence[tuple[str, ...]]) -> Claim:
    """Caption a split into partitions."""
    if len(partitions) > 2:
        return Claim("split.multiple", STEP, values={"count": len(partitions)})
    first, second = partitions
    return Claim("split", STEP, values={"one": first, "other": second})


REPORTED_OPERATIONS: Final = ("start", "stop", "promote", "demote", "migrate_to", "migrate_from")
"""The operations whose failure is captioned. Failed probes and monitors appear as fail counts."""

_HANDLERS: Mapping[type[EventRecord], Callable[[EventCaptioner, Any], Claim | None]] = {
    records.KillRecord: EventCaptioner.on_killed,
    records.CrashRecord: EventCaptioner.on_crash,
    records.FaultRecord: EventCaptioner.on_fault,
    records.PanicRecord: EventCaptioner.on_reset,
    records.WatchdogRecord: EventCaptioner.on_reset,
    records.FatalErrorRecord: EventCaptioner.on_fatal,
    records.FailCountRecord: EventCaptioner.on_fail_count,
    records.AttributeRecord: EventCaptioner.on_attribute,
    records.DcElectionRecord: EventCaptioner.on_dc_elected,
    records.FenceRequestRecord: EventCaptioner.on_fencing,
    records.FenceSuccessRecord: EventCaptioner.on_fenced,
    records.FenceFailureRecord: EventCaptioner.on_fenced,
    records.FencedAliveRecord: EventCaptioner.on_fenced_alive,
    records.ClientRecord: EventCaptioner.on_client,
    records.OperationStartRecord: EventCaptioner.on_operation_begin,
    records.OperationRecord: EventCaptioner.on_operation_end,
    records.CleanupRecord: EventCaptioner.on_cleanup,
    records.DoubleMountRecord: EventCaptioner.on_double_mount,
    SplitBrainRecord: EventCaptioner.on_split_brain,
}
