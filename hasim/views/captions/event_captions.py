"""Turn simulation events into claims. Most events, such as transitions, probes and successful monitors, yield none."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, Final

from hasim.core.cib import INFINITY
from hasim.replay.history.effects import classify_reset
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.storage.drbd import SplitBrainRecord
from hasim.simulator.stack import World
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.http_client import OK
from hasim.views.captions.claims import CAUSE, HINT, MINOR, RESULT, STEP, Claim
from hasim.views.captions.context import CaptionContext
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
        """Apply a change in which a resumed Corosync sees the others leave, and return whether it was one.

        It is no news, because the others have been there all along.
        """
        if not all(record.node in self._frozen and record.left for record in events):
            return False
        for record in events:
            self.members[record.node] = frozenset(record.members)
            self._frozen.discard(record.node)
        return True

    def classify_change(
        self, events: Sequence[records.MembershipRecord], leaving: Collection[str]
    ) -> tuple[str, tuple[str, ...], list[tuple[str, ...]]]:
        """Apply the events of one change and return its message key, the affected nodes and the partitions.

        The key is "" if a node was only briefly absent. `leaving` are the nodes that announced a shutdown.
        """
        before, lost = self.partitions, set[str]()
        for record in events:
            lost |= set(record.left)
            self.members[record.node] = frozenset(record.members)
        lost -= {record.node for record in events}
        for node in lost:
            self.remove(node)
        after = self.partitions
        partitions = sorted(tuple(sorted(part)) for part in after)
        if lost:
            return ("node_left" if lost <= set(leaving) else "contact_lost"), tuple(sorted(lost)), partitions
        if len(after) > 1 and any(record.left for record in events):
            return "split", (), partitions
        ring = max((self.members[record.node] for record in events), key=len)
        largest = max((part & ring for part in before), key=lambda part: (len(part), sorted(part)), default=frozenset())
        if ring == largest:
            return "", (), partitions
        is_new = not largest or (len(largest) == 1 and any(part & (ring - largest) for part in before))
        key, nodes = ("cluster_formed", ring) if is_new else ("joined", ring - largest)
        return key, tuple(sorted(nodes)), partitions


class EventCaptioner:
    """Converts a chronological stream of events to claims."""

    def __init__(self, before: World, context: CaptionContext, view: ClusterView) -> None:
        self.context = context
        self.membership = MembershipTracker(before)
        self.running: dict[str, set[str]] = {}
        for instance in view.instances:
            self.running.setdefault(instance.resource.id, set()).add(instance.node.name)
        self.last_nodes = {name: frozenset(nodes) for name, nodes in self.running.items()}
        for instance in view.instances:
            if instance.state == "dead":
                self.running[instance.resource.id].discard(instance.node.name)
        self.has_dc = any(node.dc for node in view.nodes)
        self.thresholds: Mapping[str, int | None] = {}
        """The migration thresholds that are known to apply during the current step."""
        self.nodes = [node.name for node in view.nodes]
        self.failures = {
            (item.resource.id, item.node.name) for item in view.instances if item.state in ("dead", "failed")
        }
        """The (resource, node) pairs whose failure the cluster is recovering from."""
        self.lost = {
            (item.resource.id, item.node.name, node.name)
            for item in view.instances
            for node in view.nodes
            if item.node.state in ("off", "booting", "unclean") or item.node.partition != node.partition
        }
        """The (resource, node, other) triples in which `other` has lost the node while the resource ran there."""
        self.last_kill: tuple[int, str, str] | None = None
        self.leaving: set[str] = set()
        self.fenced_nodes: set[str] = set()
        self.rebooting: set[str] = set()  # Nodes that were reset or fenced and have not been seen since.
        self.operations = {(item.id, node) for item in view.resources for node in item.pending}
        """The (resource, node) pairs with an operation in progress."""

    def caption_events(self, events: Sequence[EventRecord], step: int) -> Iterator[Claim]:
        """Caption the events of one step."""
        consumed = 0
        for index, record in enumerate(events):
            last = index
            if isinstance(record, records.MembershipRecord):
                if index < consumed:
                    continue
                last = self._find_membership_end(events, index)
                consumed = last + 1
                change = [event for event in events[index:consumed] if isinstance(event, records.MembershipRecord)]
                if self.membership.apply_resumption(change):
                    continue
                claim = self._caption_membership(change)
            else:
                handler = _HANDLERS.get(type(record))
                claim = handler(self, record) if handler is not None else None
            if claim is not None:
                yield replace(claim, time=record.time, step=step, event_count=last + 1)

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
        key, nodes, partitions = self.membership.classify_change(events, self.leaving)
        for record in events:
            self.lost = {item for item in self.lost if item[2] != record.node or item[1] not in record.members}
            self.lost |= {
                (name, node, record.node) for name, on in self.running.items() for node in on.intersection(record.left)
            }
        if not key or (key == "contact_lost" and set(nodes) <= self.fenced_nodes):
            return None
        if key == "split":
            return _caption_split(partitions)
        values: dict[str, Any] = {}
        if key == "contact_lost":
            values = {"others": nodes}
            nodes = tuple(sorted({record.node for record in events if set(nodes) <= set(record.left)}))
            if not nodes:
                return None
        self.leaving -= set(nodes)
        self.fenced_nodes -= set(nodes)
        self.rebooting -= set(nodes) if key in ("joined", "cluster_formed") else set()
        return Claim(key, HINT if key == "node_left" else STEP, (), nodes, values)

    def on_killed(self, record: records.KillRecord) -> Claim | None:
        """Caption a killed process, unless an agent may have killed it during an operation."""
        is_server = record.pid is not None
        kill = (record.time, record.node, record.process)  # A server has several processes.
        is_busy = any(node == record.node and not self.context.is_background(name) for name, node in self.operations)
        if kill == self.last_kill or (is_server and is_busy):
            return None
        self.last_kill = kill
        values = {"process": record.process}
        return Claim(
            "died" if record.died else "killed" if is_server else "killed.daemon", CAUSE, (), (record.node,), values
        )

    def on_fault(self, record: records.FaultRecord) -> Claim | None:
        """Track a node failure, and caption a crash. The claims of injected faults come from their effects."""
        if record.fault in ("power-off", "broken", "crash"):
            self._mark_off(record.node)
        return Claim("fault.crash", CAUSE, (), (record.node,)) if record.fault == "crash" else None

    def on_reset(self, record: records.PanicRecord | records.WatchdogRecord) -> Claim:
        """Caption a node that resets itself."""
        self._mark_off(record.node)
        self.rebooting.add(record.node)
        return Claim(classify_reset(record), RESULT, (), (record.node,))

    def on_fatal(self, record: records.FatalErrorRecord) -> Claim:
        """Caption a fatal exit of Pacemaker."""
        return Claim("fatal", RESULT, (), (record.node,))

    def on_fail_count(self, record: records.FailCountRecord) -> Claim | None:
        """Caption a monitor failure. A jump to INFINITY is captioned by the failed operation instead."""
        count, name = record.value, record.resource
        if record.cause != "failure" or not 0 < count < INFINITY:
            return None
        self.failures.add((name, record.node))
        limit = self.thresholds.get(name)
        key = "detected.no_threshold" if not limit else "detected" if count < limit else "detected.threshold"
        return Claim(key, RESULT, (name,), (record.node,), {"failures": count, "limit": limit})

    def on_attribute(self, record: records.AttributeRecord) -> Claim | None:
        """Caption a changed node attribute if a rule refers to it."""
        name, value = record.name, record.value
        if name == "shutdown" and value is not None:
            self.leaving.add(record.node)
        if value is None or name not in self.context.attributes:
            return None
        return Claim("attribute", HINT, (), (record.node,), {"name": name, "value": value})

    def on_dc_elected(self, record: records.DcElectionRecord) -> Claim | None:
        """Caption a DC election. Elections after the first are omitted while a node is leaving.

        A rebooting node that is elected before it has seen another node is reported as up again.
        """
        is_first, self.has_dc = not self.has_dc, True
        if record.node in self.rebooting:
            self.rebooting.remove(record.node)
            return Claim("rebooted", STEP, (), (record.node,))
        if self.leaving and not is_first:
            return None
        return Claim("dc_elected", STEP if is_first else HINT, (), (record.node,))

    def on_fencing(self, record: records.FenceRequestRecord) -> Claim:
        """Caption the start of fencing."""
        return Claim("fencing", STEP, (), (record.target,), {"by": record.asker})

    def on_fenced(self, record: records.FenceSuccessRecord | records.FenceFailureRecord) -> Claim | None:
        """Caption successful or failed fencing."""
        target = record.target
        if not isinstance(record, records.FenceSuccessRecord):
            # An attempt that was in progress during a manual confirmation still fails, but no longer matters.
            return None if target in self.fenced_nodes else Claim("fencing.failed", RESULT, (), (target,))
        self.fenced_nodes.add(target)
        self._mark_off(target)
        if not record.devices:
            return Claim("fenced.confirmed", RESULT, (), (target,))
        self.rebooting.add(target)
        return Claim("fenced", RESULT, (), (target,))

    def on_fenced_alive(self, record: records.FencedAliveRecord) -> Claim:
        """Caption a running node that is notified of its own fencing."""
        return Claim("fenced.alive", RESULT, (), (record.node,))

    def on_client(self, record: records.ClientRecord) -> Claim | None:
        """Add a claim without text, so that a frame is shown when a client request fails."""
        return Claim("", MINOR) if record.seen != OK else None

    def on_operation_begin(self, record: records.OperationStartRecord) -> Claim | None:
        """Caption the beginning of a stop. Starts are captioned when they succeed."""
        name, task = record.resource, record.operation
        self.operations.add((name, record.node))
        if task != "stop" or self.context.is_background(name):
            return None
        return Claim("stops", MINOR, (name,), (record.node,))

    def on_operation_end(self, record: records.OperationRecord) -> Claim | None:
        """Caption a failed operation or a successful start, migration or promotion."""
        name, task = record.resource, record.operation
        self.operations.discard((name, record.node))
        if task == "stop" and not record.failed:
            self.running.get(name, set()).discard(record.node)
        if record.failed:
            if task != "monitor" or record.rc not in PROBE_STATES:
                self.failures.add((name, record.node))
            if task not in REPORTED_OPERATIONS:
                return None
            has_own_message = task in ("start", "stop")
            key, values = (f"failed.{task}", {}) if has_own_message else ("failed.other", {"task": task})
            return Claim(key, RESULT, (name,), (record.node,), values)
        if task in ("start", "migrate_from"):
            key = self._classify_start(name, record.node)
            key = "migrated" if task == "migrate_from" else key
            return Claim(key, HINT if self.context.is_background(name) else RESULT, (name,), (record.node,))
        return Claim("promoted", RESULT, (name,), (record.node,)) if task == "promote" else None

    def _classify_start(self, name: str, node: str) -> str:
        """Track a start and return its message key.

        A move is a failover only if the previous node was lost, or if the resource or its group failed there.
        """
        elsewhere = self.running.get(name, set()) - {node}
        before = self.last_nodes.get(name, frozenset())
        self.running.setdefault(name, set()).add(node)
        self.last_nodes[name] = frozenset((node,))
        is_lost = any((name, old, node) in self.lost for old in before)
        self.lost = {item for item in self.lost if item[0] != name}
        self.failures.discard((name, node))
        if node in before:
            return "restarted"
        if not before or self.context.is_background(name):
            return "started"
        if elsewhere:
            return "also_started" if is_lost else "started"
        has_failed = any(old in before and self.context.is_same_group(name, other) for other, old in self.failures)
        return "failed_over" if is_lost or has_failed else "moved"

    def _mark_off(self, node: str) -> None:
        """Record that a node no longer runs any resources."""
        self.membership.remove(node)
        self.operations = {item for item in self.operations if item[1] != node}
        for name, nodes in self.running.items():
            self.lost.update((name, node, other) for other in self.nodes if node in nodes)
            nodes.discard(node)

    def on_cleanup(self, record: records.CleanupRecord) -> Claim:
        """Caption a cleanup or a refresh, both of which delete the history of a resource."""
        self.failures.discard((record.resource, record.node))
        return Claim("cleanup", CAUSE, (record.resource,), (record.node,))

    def on_double_mount(self, record: records.DoubleMountRecord) -> Claim:
        """Caption a file system that is mounted on two nodes."""
        return Claim("double_mount", RESULT, (), tuple(sorted(record.nodes)), {"device": record.device})

    def on_split_brain(self, record: SplitBrainRecord) -> Claim:
        """Caption replicated data that has diverged."""
        return Claim("data_diverged", RESULT, (record.resource,), tuple(sorted(record.nodes)))


def drop_outdated_count(claim: Claim, view: ClusterView) -> Claim:
    """Remove the fail count from the claim of a failure if the view next to it shows another count."""
    if "failures" not in claim.values or claim.key.endswith(".threshold"):
        return claim
    counts = {
        item.fail_counts.get(node) for item in view.resources if item.id in claim.resources for node in claim.nodes
    }
    return claim if counts == {claim.values["failures"]} else replace(claim, key="failure.no_count", values={})


def caption_misplaced_server(view: ClusterView) -> Claim | None:
    """Explain that the website is down because its address and its web server are on different nodes, if they are."""
    if view.client is None or not (name := view.client.misplaced):
        return None
    nodes = next(resource.running for resource in view.resources if resource.id == name)
    return Claim("result.apart", CAUSE, (name,), nodes, {"holder": view.client.servers}, view.time)


def _caption_split(partitions: Sequence[tuple[str, ...]]) -> Claim:
    """Caption a split into partitions."""
    if len(partitions) > 2:
        return Claim("split.multiple", STEP, values={"count": len(partitions)})
    first, second = partitions
    return Claim("split", STEP, values={"one": first, "other": second})


REPORTED_OPERATIONS: Final = ("start", "stop", "promote", "demote", "migrate_to", "migrate_from")
"""The operations whose failure is captioned. Failed probes and monitors appear as fail counts."""

PROBE_STATES: Final = (0, 7, 8)
"""The OCF exit codes with which a probe reports a healthy state, even if the cluster expected another one."""

_HANDLERS: Mapping[type[EventRecord], Callable[[EventCaptioner, Any], Claim | None]] = {
    records.KillRecord: EventCaptioner.on_killed,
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
