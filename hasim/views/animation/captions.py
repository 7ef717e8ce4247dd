"""Turn simulation events into captions.

Most events, such as transitions, probes and successful monitors, get no caption. A caption holds a message key
and its values and is formatted last, so that similar captions can be merged.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final

from hasim.cib import INFINITY
from hasim.cluster import World
from hasim.cluster.status import records
from hasim.cluster.status.http_client import OK
from hasim.engine import EventRecord
from hasim.i18n import translate
from hasim.linux.storage.drbd import SplitBrainRecord
from hasim.views.animation.caption_context import CaptionContext, abbreviate, format_nodes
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

    @property
    def partitions(self) -> Partitions:
        """The current partitions."""
        return frozenset(self.members.values())

    def remove(self, node: str) -> None:
        """Stop tracking a node that is powered off."""
        self.members.pop(node, None)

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
        if len(after) > max(1, len(before)):
            return "split", (), partitions
        largest = max(before, key=lambda part: (len(part), sorted(part)), default=frozenset[str]())
        all_nodes = frozenset(node for part in after for node in part)
        outside = frozenset(node for part in before for node in part) - largest
        if len(largest) < 2 and (outside or not largest):
            return "cluster_formed", tuple(sorted(all_nodes)), partitions
        return ("joined" if all_nodes - largest else ""), tuple(sorted(all_nodes - largest)), partitions


CAUSE, RESULT, STEP, HINT, MINOR = 9, 7, 5, 3, 1
"""Caption priorities. STEP links a cause to its result, and MINOR repeats what the diagram already shows."""


@dataclass(frozen=True, slots=True)
class Caption:
    """An unformatted description of something that happened.

    The message ``caption.<key>`` is formatted with `resources`, `nodes` and `values`; a tuple in `values` lists
    nodes. `time` is in milliseconds. The caption belongs to the world after the first `event_count` events of
    step number `step`, or to the end of that step if `event_count` is None. With `is_spread`, each
    resource is on only some of the nodes.
    """

    key: str
    priority: int
    resources: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    values: Mapping[str, Any] = field(default_factory=dict)
    time: int = 0
    step: int = 0
    event_count: int | None = None
    is_spread: bool = False

    def format_fields(self, context: CaptionContext, lang: str) -> dict[str, Any]:
        """Return the fields of the message. `count` selects its plural form."""
        values = {
            name: format_nodes(value, lang, context.max_names) if isinstance(value, tuple) else abbreviate(str(value))
            for name, value in self.values.items()
        }
        nodes = format_nodes(self.nodes, lang, context.max_names)
        return {
            "what": context.format_resources(self.resources, lang),
            "node": translate("caption.names.multiple_nodes", lang) if self.is_spread else nodes,
            "count": len(self.resources or self.nodes),
            **values,
        }

    def format(self, context: CaptionContext, lang: str) -> str:
        """Format the caption as a clause."""
        return translate(f"caption.{self.key}", lang, **self.format_fields(context, lang))

    def merge(self, other: Caption) -> Caption | None:
        """Merge with a later caption that differs only in its resources or nodes, or return None."""
        if not self.key or self.key == "promoted" or (self.key, self.values) != (other.key, other.values):
            return None
        # The nodes of a link caption are a pair, not a list.
        is_link = self.key.startswith(("fault.cut", "fault.heal"))
        if self.nodes != other.nodes and (is_link or self.resources != other.resources):
            return None
        resources, nodes = dict.fromkeys((*self.resources, *other.resources)), {*self.nodes, *other.nodes}
        return replace(other, resources=tuple(resources), nodes=tuple(sorted(nodes)))


class EventCaptioner:
    """Converts a chronological stream of events to captions."""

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
        # If a resource leaves one of these nodes, it is reported as a failover rather than a move.
        self.lost_nodes = {node.name for node in view.nodes if node.state in ("off", "booting", "unclean")}
        self.faulty_nodes = {item.node.name for item in view.instances if item.state in ("dead", "failed", "blocked")}
        self.faulty_nodes |= {node for node, _ in view.unreachable}
        self.last_kill: tuple[int, str, str] | None = None
        self.leaving: set[str] = set()
        self.fenced_nodes: set[str] = set()
        self.rebooting: set[str] = set()  # Nodes that were reset or fenced and have not been seen since.
        self.stopping: set[tuple[str, str]] = set()

    def caption_events(self, events: Sequence[EventRecord], step: int) -> Iterator[Caption]:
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
                caption = self._caption_membership(change)
            else:
                handler = _HANDLERS.get(type(record))
                caption = handler(self, record) if handler is not None else None
            if caption is not None:
                yield replace(caption, time=record.time, step=step, event_count=last + 1)

    def _find_membership_end(self, events: Sequence[EventRecord], first: int) -> int:
        """Return the index of the last membership event of the change that starts at `first`."""
        last = first
        for index in range(first, len(events)):
            if events[index].time > events[first].time + SAME_CHANGE_MS:
                break
            if isinstance(events[index], records.MembershipRecord):
                last = index
        return last

    def _caption_membership(self, events: Sequence[records.MembershipRecord]) -> Caption | None:
        key, nodes, partitions = self.membership.classify_change(events, self.leaving)
        if not key or (key == "contact_lost" and set(nodes) <= self.fenced_nodes):
            return None
        if key in ("joined", "cluster_formed"):
            self.lost_nodes -= set(nodes)
        elif key != "node_left":
            self.lost_nodes.update(nodes or (node for partition in partitions for node in partition))
        if key == "split":
            return _caption_split(partitions)
        values: dict[str, Any] = {}
        if key == "contact_lost":
            values = {"others": nodes}
            nodes = tuple(sorted({record.node for record in events}))
        self.leaving -= set(nodes)
        self.fenced_nodes -= set(nodes)
        self.rebooting -= set(nodes) if key in ("joined", "cluster_formed") else set()
        return Caption(key, HINT if key == "node_left" else STEP, (), nodes, values)

    def on_killed(self, record: records.KillRecord) -> Caption | None:
        """Caption a killed process, unless an agent killed it to stop its resource."""
        is_server = record.pid is not None
        kill = (record.time, record.node, record.process)  # A server has several processes.
        if kill == self.last_kill or (is_server and any(node == record.node for _, node in self.stopping)):
            return None
        self.last_kill = kill
        values = {"process": record.process}
        self.faulty_nodes.add(record.node)
        return Caption("killed" if is_server else "killed.daemon", CAUSE, (), (record.node,), values)

    def on_fault(self, record: records.FaultRecord) -> Caption | None:
        """Track a node failure, and caption a crash. The captions of injected faults come from `input_captions`."""
        if record.fault in ("power-off", "broken", "crash"):
            self._mark_off(record.node)
        elif record.fault in ("unreachable", "disk-lost"):
            self.faulty_nodes.add(record.node)
        return Caption("fault.crash", CAUSE, (), (record.node,)) if record.fault == "crash" else None

    def on_reset(self, record: records.PanicRecord | records.WatchdogRecord) -> Caption:
        """Caption a node that resets itself."""
        self._mark_off(record.node)
        self.rebooting.add(record.node)
        if isinstance(record, records.PanicRecord):
            reason = "message" if record.message is not None else None
        else:
            reason = RESET_REASONS.get(str(record.why))
        return Caption(f"reset.{reason}" if reason else "reset", RESULT, (), (record.node,))

    def on_fatal(self, record: records.FatalErrorRecord) -> Caption:
        """Caption a fatal exit of Pacemaker."""
        return Caption("fatal", RESULT, (), (record.node,))

    def on_fail_count(self, record: records.FailCountRecord) -> Caption | None:
        """Caption a monitor failure. A jump to INFINITY is captioned by the failed operation instead."""
        count, name = record.value, record.resource
        if record.cause != "failure" or not 0 < count < INFINITY:
            return None
        self.faulty_nodes.add(record.node)
        return caption_failure(name, record.node, count, self.context)

    def on_attribute(self, record: records.AttributeRecord) -> Caption | None:
        """Caption a changed node attribute if a rule refers to it."""
        name, value = record.name, record.value
        if name == "shutdown" and value is not None:
            self.leaving.add(record.node)
        if value is None or name not in self.context.attributes:
            return None
        return Caption("attribute", HINT, (), (record.node,), {"name": name, "value": value})

    def on_dc_elected(self, record: records.DcElectionRecord) -> Caption | None:
        """Caption a DC election. Elections after the first are omitted while a node is leaving.

        A rebooting node that is elected before it has seen another node is reported as up again.
        """
        is_first, self.has_dc = not self.has_dc, True
        if record.node in self.rebooting:
            self.rebooting.remove(record.node)
            return Caption("rebooted", STEP, (), (record.node,))
        if self.leaving and not is_first:
            return None
        return Caption("dc_elected", STEP if is_first else HINT, (), (record.node,))

    def on_fencing(self, record: records.FenceRequestRecord) -> Caption:
        """Caption the start of fencing."""
        return Caption("fencing", STEP, (), (record.target,), {"by": record.asker})

    def on_fenced(self, record: records.FenceSuccessRecord | records.FenceFailureRecord) -> Caption | None:
        """Caption successful or failed fencing."""
        target = record.target
        if not isinstance(record, records.FenceSuccessRecord):
            # An attempt that was in progress during a manual confirmation still fails, but no longer matters.
            return None if target in self.fenced_nodes else Caption("fencing.failed", RESULT, (), (target,))
        self.fenced_nodes.add(target)
        self._mark_off(target)
        if not record.devices:
            return Caption("fenced.confirmed", RESULT, (), (target,))
        self.rebooting.add(target)
        return Caption("fenced", RESULT, (), (target,))

    def on_fenced_alive(self, record: records.FencedAliveRecord) -> Caption:
        """Caption a running node that is notified of its own fencing."""
        return Caption("fenced.alive", RESULT, (), (record.node,))

    def on_client(self, record: records.ClientRecord) -> Caption | None:
        """Add a caption without text, so that a frame is shown when a client request fails."""
        return Caption("", MINOR) if record.seen != OK else None

    def on_operation_begin(self, record: records.OperationStartRecord) -> Caption | None:
        """Caption the beginning of a stop. Starts are captioned when they succeed."""
        name, task = record.resource, record.operation
        if task != "stop":
            return None
        self.stopping.add((name, record.node))
        return None if self.context.is_background(name) else Caption("stops", MINOR, (name,), (record.node,))

    def on_operation_end(self, record: records.OperationRecord) -> Caption | None:
        """Caption a failed operation or a successful start, migration or promotion."""
        name, task = record.resource, record.operation
        if task == "stop":
            self.stopping.discard((name, record.node))
            self.running.get(name, set()).discard(record.node)
        if record.failed:
            self.faulty_nodes.add(record.node)
            if task not in REPORTED_OPERATIONS:
                return None
            has_own_message = task in ("start", "stop")
            key, values = (f"failed.{task}", {}) if has_own_message else ("failed.other", {"task": task})
            return Caption(key, RESULT, (name,), (record.node,), values)
        if task in ("start", "migrate_from"):
            key = "migrated" if task == "migrate_from" else self._classify_start(name, record.node)
            return Caption(key, HINT if self.context.is_background(name) else RESULT, (name,), (record.node,))
        return Caption("promoted", RESULT, (name,), (record.node,)) if task == "promote" else None

    def _classify_start(self, name: str, node: str) -> str:
        """Track a start and return its message key."""
        elsewhere = self.running.get(name, set()) - {node}
        before = self.last_nodes.get(name, frozenset())
        self.running.setdefault(name, set()).add(node)
        self.last_nodes[name] = frozenset((node,))
        if node in before:
            return "restarted"
        if not before or self.context.is_background(name):
            return "started"
        if elsewhere:
            return "also_started"
        return "moved" if before.isdisjoint(self.lost_nodes | self.faulty_nodes) else "failed_over"

    def _mark_off(self, node: str) -> None:
        """Record that a node no longer runs any resources."""
        self.membership.remove(node)
        self.lost_nodes.add(node)
        for nodes in self.running.values():
            nodes.discard(node)

    def on_cleanup(self, record: records.CleanupRecord) -> Caption:
        """Caption a cleanup or a refresh, both of which delete the history of a resource."""
        return Caption("cleanup", CAUSE, (record.resource,), (record.node,))

    def on_double_mount(self, record: records.DoubleMountRecord) -> Caption:
        """Caption a file system that is mounted on two nodes."""
        return Caption("double_mount", RESULT, (), tuple(sorted(record.nodes)), {"device": record.device})

    def on_split_brain(self, record: SplitBrainRecord) -> Caption:
        """Caption replicated data that has diverged."""
        return Caption("data_diverged", RESULT, (record.resource,), tuple(sorted(record.nodes)))


def caption_failure(resource: str, node: str, failures: int, context: CaptionContext) -> Caption:
    """Caption a failed monitor that raised the fail count to `failures`."""
    limit = context.thresholds.get(resource)
    if not limit:
        key = "detected.no_threshold"
    elif failures < limit:
        key = "detected"
    else:
        key = "detected.threshold"
    return Caption(key, RESULT, (resource,), (node,), {"failures": failures, "limit": limit})


def caption_misplaced_server(view: ClusterView) -> Caption | None:
    """Explain that the website is down because its address and its web server are on different nodes, if they are."""
    if view.client is None or not (name := view.client.misplaced):
        return None
    nodes = next(resource.running for resource in view.resources if resource.id == name)
    return Caption("result.apart", CAUSE, (name,), nodes, {"holder": view.client.servers}, view.time)


def _caption_split(partitions: Sequence[tuple[str, ...]]) -> Caption:
    """Caption a split into partitions."""
    if len(partitions) > 2:
        return Caption("split.multiple", STEP, values={"count": len(partitions)})
    first, second = partitions
    return Caption("split", STEP, values={"one": first, "other": second})


START_KEYS: Final = ("started", "restarted", "failed_over", "moved", "also_started", "migrated")
SHUTDOWN_KEYS: Final = ("software.stopped", "software.restarted", "machine.off", "machine.restarted")
"""The caption keys for events that cause a node to leave the cluster cleanly."""
REPORTED_OPERATIONS: Final = ("start", "stop", "promote", "demote", "migrate_to", "migrate_from")
"""The operations whose failure is captioned. Failed probes and monitors appear as fail counts."""

RESET_REASONS: Final[Mapping[str, str]] = {
    **dict.fromkeys(("quorum", "alone"), "quorum"),
    "disks": "disks",
    **dict.fromkeys(("corosync", "pacemaker", "killed"), "software"),
}
"""Maps each reason for an sbd watchdog reset to its message key suffix."""

_HANDLERS: Mapping[type[EventRecord], Callable[[EventCaptioner, Any], Caption | None]] = {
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
