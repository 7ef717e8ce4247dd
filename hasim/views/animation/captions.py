"""Describes each event of a film so that somebody who has never seen a cluster understands it.

Most events are left out: transitions, probes, healthy monitors, elections. Each of the others becomes a `Caption`: the key
of a message and its values. Lines are put into words last, so that lines that say the same of several things can be
joined.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final

from hasim.cib import INFINITY
from hasim.i18n import translate
from hasim.linux.drbd import SplitBrainRecord
from hasim.linux.world import EventRecord
from hasim.pacemaker import World
from hasim.pacemaker.http_client import OK
from hasim.pacemaker.records import (
    AttributeRecord,
    CleanupRecord,
    ClientRecord,
    DcElectionRecord,
    DoubleMountRecord,
    FailCountRecord,
    FatalErrorRecord,
    FaultRecord,
    FencedAliveRecord,
    FenceFailureRecord,
    FenceRequestRecord,
    FenceSuccessRecord,
    KillRecord,
    MembershipRecord,
    OperationRecord,
    OperationStartRecord,
    PanicRecord,
    WatchdogRecord,
)
from hasim.views.animation.caption_context import CaptionContext, format_distinct_nodes, format_nodes
from hasim.views.animation.membership import SAME_CHANGE_MS, MembershipTracker

CAUSE, RESULT, STEP, HINT, MINOR = 9, 7, 5, 3, 1
"""Weights of lines: causes, results, steps between them, hints, and what the picture shows anyway."""


@dataclass(frozen=True, slots=True)
class Caption:
    """Something that happened. The message `film.KEY` says it of the resources `what` and the `format_nodes`, with `values`.

    A value that is a tuple names nodes.

    `time` is in ms since the start. The line is shown with the world after the first `seen` records of step number
    `step`; None stands for the end of the step.
    """

    key: str
    weight: int
    what: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    values: Mapping[str, Any] = field(default_factory=dict)
    time: int = 0
    step: int = 0
    seen: int | None = None

    @property
    def names(self) -> set[str]:
        """All names in it, which keep their first letter at the beginning of a sentence."""
        return {*self.what, *self.nodes, *(each for each in self.values.values() if isinstance(each, str))}

    def format(self, known: CaptionContext, lang: str) -> str:
        """The line as a clause (see `hasim.views.animation.sentences`), "" for one that only its picture shows."""
        if not self.key:
            return ""
        values = {
            name: format_nodes(each, lang) if isinstance(each, tuple) else each for name, each in self.values.items()
        }
        where = (format_distinct_nodes if self.key == "spread" else format_nodes)(self.nodes, lang)
        given = {"what": known.format_resources(self.what, lang), "node": where, **values}
        return translate(f"film.{self.key}", lang, **given)

    def merge(self, other: Caption) -> Caption | None:
        """One line for this and a later one, if they say the same of different things; else None."""
        if not self.key or self.key == "promoted" or (self.key, self.values) != (other.key, other.values):
            return None
        if self.what != other.what and self.nodes != other.nodes:
            return None
        what, where = dict.fromkeys((*self.what, *other.what)), {*self.nodes, *other.nodes}
        return replace(other, what=tuple(what), nodes=tuple(sorted(where)))


class EventCaptioner:
    """Converts records to lines, in their order, and keeps track of what happened before."""

    def __init__(self, before: World, known: CaptionContext, places: Mapping[str, frozenset[str]], led: bool) -> None:
        """`places` are the nodes where each resource was last seen before the film; `led` is whether there is a DC."""
        self.context = known
        self.membership = MembershipTracker(before)
        self.running = {name: set(where) for name, where in places.items()}
        self.last_nodes = {name: where for name, where in places.items() if where}
        self.has_dc = led
        self.last_kill: tuple[int, str, str] | None = None
        self.leaving: set[str] = set()
        self.fenced_nodes: set[str] = set()
        self.rebooting: set[str] = set()  # machines that were made to restart, and have not been heard of since
        self.stopping: set[tuple[str, str]] = set()

    def caption_events(self, records: Sequence[EventRecord], step: int) -> Iterator[Caption]:
        """The lines of the records of a step."""
        read = 0
        for index, record in enumerate(records):
            last = index
            if isinstance(record, MembershipRecord):
                if index < read:
                    continue
                last = self._find_membership_end(records, index)
                read = last + 1
                found: Caption | None = self._caption_membership(
                    [r for r in records[index:read] if isinstance(r, MembershipRecord)]
                )
            else:
                make = _HANDLERS.get(type(record))
                found = make(self, record) if make is not None else None
            if found is not None:
                yield replace(found, time=record.time, step=step, seen=last + 1)

    def _find_membership_end(self, records: Sequence[EventRecord], first: int) -> int:
        """The index of the last membership record that belongs to the same change as the first one."""
        last = first
        for index in range(first, len(records)):
            if records[index].time > records[first].time + SAME_CHANGE_MS:
                break
            if isinstance(records[index], MembershipRecord):
                last = index
        return last

    def _caption_membership(self, records: Sequence[MembershipRecord]) -> Caption | None:
        key, about, parts = self.membership.classify_change(records, self.leaving)
        if not key or (key == "left" and set(about) <= self.fenced_nodes):
            return None
        if key == "split":
            return _caption_split(parts)
        values: dict[str, Any] = {}
        if key == "left":
            values = {"others": about}
            about = tuple(sorted({record.node for record in records}))
        self.leaving -= set(about)
        self.fenced_nodes -= set(about)
        self.rebooting -= set(about) if key in ("joined", "met") else set()
        return Caption(key, HINT if key == "leaves" else STEP, (), about, values)

    def on_killed(self, record: KillRecord) -> Caption | None:
        """A process died. Processes that an agent ends while it stops its resource are left out."""
        server = record.pid is not None
        once = (record.time, record.node, record.process)  # a server has several processes
        if once == self.last_kill or (server and any(node == record.node for _, node in self.stopping)):
            return None
        self.last_kill = once
        values = {"process": record.process}
        return Caption("killed" if server else "killed.daemon", CAUSE, (), (record.node,), values)

    def on_fault(self, record: FaultRecord) -> None:
        """Note a power failure. The fault itself is described from the input, see `hasim.views.animation.input_captions`."""
        if record.fault in ("power-off", "broken"):
            self._mark_off(record.node)

    def on_reset(self, record: PanicRecord | WatchdogRecord) -> Caption:
        """A machine resets itself."""
        self._mark_off(record.node)
        self.rebooting.add(record.node)
        if isinstance(record, PanicRecord):
            why = "message" if record.message is not None else None
        else:
            why = RESET_REASONS.get(str(record.why))
        return Caption(f"reset.{why}" if why else "reset", RESULT, (), (record.node,))

    def on_fatal(self, record: FatalErrorRecord) -> Caption:
        """Pacemaker has ended because its node does not fit the configuration."""
        return Caption("fatal", RESULT, (), (record.node,))

    def on_fail_count(self, record: FailCountRecord) -> Caption | None:
        """A monitor found a failure. If the fail count is INFINITY at once, the failed operation has a line instead."""
        count, name = record.value, record.resource
        if record.cause != "failure" or not 0 < count < INFINITY:
            return None
        limit = self.context.thresholds.get(name)
        values = {"count": count, "limit": limit} if limit else {"count": count}
        return Caption("noticed" if limit else "noticed.any", RESULT, (name,), (record.node,), values)

    def on_attribute(self, record: AttributeRecord) -> Caption | None:
        """A node attribute was set; it has a line only if a rule of the configuration refers to it."""
        name, value = record.name, record.value
        if name == "shutdown" and value is not None:
            self.leaving.add(record.node)
        if value is None or name not in self.context.attributes:
            return None
        return Caption("attribute", HINT, (), (record.node,), {"name": name, "value": value})

    def on_dc_elected(self, record: DcElectionRecord) -> Caption | None:
        """An election has ended. The first DC always has a line, a new one only if no node is leaving.

        A machine that was made to restart, and leads before it has met another node, is back and alone.
        """
        first, self.has_dc = not self.has_dc, True
        if record.node in self.rebooting:
            self.rebooting.remove(record.node)
            return Caption("up", STEP, (), (record.node,))
        return Caption("leader", STEP if first else HINT, (), (record.node,)) if first or not self.leaving else None

    def on_fencing(self, record: FenceRequestRecord) -> Caption:
        """The fencing of a node has begun."""
        return Caption("fencing", STEP, (), (record.target,), {"by": record.asker})

    def on_fenced(self, record: FenceSuccessRecord | FenceFailureRecord) -> Caption:
        """A node was fenced, or its fencing failed."""
        target = record.target
        if not isinstance(record, FenceSuccessRecord):
            return Caption("fencing.failed", RESULT, (), (target,))
        self.fenced_nodes.add(target)
        self._mark_off(target)
        if not record.devices:
            return Caption("fenced.said", RESULT, (), (target,))
        self.rebooting.add(target)
        return Caption("fenced", RESULT, (), (target,))

    def on_fenced_alive(self, record: FencedAliveRecord) -> Caption:
        """A running node is told that it was fenced."""
        return Caption("fenced.alive", RESULT, (), (record.node,))

    def on_client(self, record: ClientRecord) -> Caption | None:
        """The client is not served; the picture shows why. What ends that has a line of its own."""
        return Caption("", MINOR) if record.seen != OK else None

    def on_operation_begin(self, record: OperationStartRecord) -> Caption | None:
        """An operation begins. Only stops have a line here; starts have one when they have succeeded."""
        name, task = record.resource, record.operation
        if task != "stop":
            return None
        self.stopping.add((name, record.node))
        return None if self.context.is_background(name) else Caption("stops", MINOR, (name,), (record.node,))

    def on_operation_end(self, record: OperationRecord) -> Caption | None:
        """An operation has ended."""
        name, task = record.resource, record.operation
        if task == "stop":
            self.stopping.discard((name, record.node))
            self.running.get(name, set()).discard(record.node)
        if record.failed:
            if task not in REPORTED_OPERATIONS:
                return None
            own = task in ("start", "stop")
            key, values = (f"failed.{task}", {}) if own else ("failed.other", {"task": task})
            return Caption(key, RESULT, (name,), (record.node,), values)
        if task in ("start", "migrate_from"):
            key = "live" if task == "migrate_from" else self._classify_start(name, record.node)
            return Caption(key, HINT if self.context.is_background(name) else RESULT, (name,), (record.node,))
        return Caption("promoted", RESULT, (name,), (record.node,)) if task == "promote" else None

    def _classify_start(self, name: str, node: str) -> str:
        """The key of the message for a resource that has started on a node."""
        elsewhere = self.running.get(name, set()) - {node}
        before = self.last_nodes.get(name, frozenset())
        self.running.setdefault(name, set()).add(node)
        self.last_nodes[name] = frozenset((node,))
        if node in before:
            return "again"
        if not before or self.context.is_background(name):
            return "started"
        return "too" if elsewhere else "over"

    def _mark_off(self, node: str) -> None:
        """Note that a machine is off, so that nothing runs there."""
        self.membership.remove(node)
        for where in self.running.values():
            where.discard(node)

    def on_cleanup(self, record: CleanupRecord) -> Caption:
        """The failures on a node were cleaned up."""
        return Caption("cleaned.on", CAUSE, (record.resource,), (record.node,))

    def on_double_mount(self, record: DoubleMountRecord) -> Caption:
        """A file system is mounted on two machines."""
        return Caption("mounted", RESULT, (), tuple(record.nodes), {"device": record.device})

    def on_split_brain(self, record: SplitBrainRecord) -> Caption:
        """Split brain: two copies of the same data have changed in different ways."""
        return Caption("torn", RESULT, (record.resource,), tuple(sorted(record.nodes)))


def _caption_split(parts: Sequence[tuple[str, ...]]) -> Caption:
    """The line about a cluster that has fallen into parts, which cannot reach each other."""
    if len(parts) > 2:
        return Caption("split.parts", STEP, values={"count": len(parts)})
    one, other = parts
    if len(one) == len(other) == 1:
        return Caption("split", STEP, nodes=(*one, *other))
    return Caption("split.sides", STEP, values={"one": one, "other": other})


SHUTDOWN_KEYS: Final = ("software.stopped", "software.restarted", "machine.off", "machine.restarted")
"""Keys of lines after which a node leaves the cluster in an orderly way."""
REPORTED_OPERATIONS: Final = ("start", "stop", "promote", "demote", "migrate_to", "migrate_from")
"""Operations whose failure has a line; a failed probe or monitor shows in the fail count."""

RESET_REASONS: Final[Mapping[str, str]] = {
    **dict.fromkeys(("quorum", "alone"), "quorum"),
    "disks": "disks",
    **dict.fromkeys(("corosync", "pacemaker", "killed"), "software"),
}
"""Why sbd let the watchdog reset a machine, and the end of the key of its line."""

_HANDLERS: Mapping[type[EventRecord], Callable[[EventCaptioner, Any], Caption | None]] = {
    KillRecord: EventCaptioner.on_killed,
    FaultRecord: EventCaptioner.on_fault,
    PanicRecord: EventCaptioner.on_reset,
    WatchdogRecord: EventCaptioner.on_reset,
    FatalErrorRecord: EventCaptioner.on_fatal,
    FailCountRecord: EventCaptioner.on_fail_count,
    AttributeRecord: EventCaptioner.on_attribute,
    DcElectionRecord: EventCaptioner.on_dc_elected,
    FenceRequestRecord: EventCaptioner.on_fencing,
    FenceSuccessRecord: EventCaptioner.on_fenced,
    FenceFailureRecord: EventCaptioner.on_fenced,
    FencedAliveRecord: EventCaptioner.on_fenced_alive,
    ClientRecord: EventCaptioner.on_client,
    OperationStartRecord: EventCaptioner.on_operation_begin,
    OperationRecord: EventCaptioner.on_operation_end,
    CleanupRecord: EventCaptioner.on_cleanup,
    DoubleMountRecord: EventCaptioner.on_double_mount,
    SplitBrainRecord: EventCaptioner.on_split_brain,
}
