"""Describes each event of a film so that somebody who has never seen a cluster understands it.

Most events are left out: transitions, probes, healthy monitors, elections. Each of the others becomes a `Line`: the key
of a message and its values. Lines are put into words last, so that lines that say the same of several things can be
joined.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final

from hasim.cib import INFINITY
from hasim.i18n import say
from hasim.linux.world import Record
from hasim.pacemaker import World
from hasim.pacemaker.http_client import OK
from hasim.views.animation.caption_context import Cast, apart, nodes
from hasim.views.animation.membership import TOGETHER, Members

CAUSE, RESULT, STEP, HINT, SLIGHT = 9, 7, 5, 3, 1
"""Weights of lines: causes, results, steps between them, hints, and what the picture shows anyway."""


@dataclass(frozen=True, slots=True)
class Line:
    """Something that happened. The message `film.KEY` says it of the resources `what` and the `nodes`, with `values`.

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

    def words(self, known: Cast, lang: str) -> str:
        """The line as a clause (see `hasim.views.animation.sentences`), "" for one that only its picture shows."""
        if not self.key:
            return ""
        values = {name: nodes(each, lang) if isinstance(each, tuple) else each for name, each in self.values.items()}
        where = (apart if self.key == "spread" else nodes)(self.nodes, lang)
        given = {"what": known.names(self.what, lang), "node": where, **values}
        return say(f"film.{self.key}", lang, **given)

    def joined(self, other: Line) -> Line | None:
        """One line for this and a later one, if they say the same of different things; else None."""
        if not self.key or self.key == "promoted" or (self.key, self.values) != (other.key, other.values):
            return None
        if self.what != other.what and self.nodes != other.nodes:
            return None
        what, where = dict.fromkeys((*self.what, *other.what)), {*self.nodes, *other.nodes}
        return replace(other, what=tuple(what), nodes=tuple(sorted(where)))


class Reader:
    """Converts records to lines, in their order, and keeps track of what happened before."""

    def __init__(self, before: World, known: Cast, places: Mapping[str, frozenset[str]], led: bool) -> None:
        """`places` are the nodes where each resource was last seen before the film; `led` is whether there is a DC."""
        self.known = known
        self.members = Members(before)
        self.running = {name: set(where) for name, where in places.items()}
        self.last = {name: where for name, where in places.items() if where}
        self.led = led
        self.death: tuple[int, str, str] | None = None
        self.leaving: set[str] = set()
        self.dead: set[str] = set()
        self.forced: set[str] = set()  # machines that were made to restart, and have not been heard of since
        self.stopping: set[tuple[str, str]] = set()

    def lines(self, records: Sequence[Record], step: int) -> Iterator[Line]:
        """The lines of the records of a step."""
        read = 0
        for index, record in enumerate(records):
            last = index
            if record.kind == "membership":
                if index < read:
                    continue
                last = self._together(records, index)
                read = last + 1
                found: Line | None = self._members([r for r in records[index:read] if r.kind == "membership"])
            else:
                make = _KINDS.get(record.kind)
                found = make(self, record) if make is not None else None
            if found is not None:
                yield replace(found, time=record.time, step=step, seen=last + 1)

    def _together(self, records: Sequence[Record], first: int) -> int:
        """The index of the last membership record that belongs to the same change as the first one."""
        last = first
        for index in range(first, len(records)):
            if records[index].time > records[first].time + TOGETHER:
                break
            if records[index].kind == "membership":
                last = index
        return last

    def _members(self, records: Sequence[Record]) -> Line | None:
        key, about, parts = self.members.change(records, self.leaving)
        if not key or (key == "left" and set(about) <= self.dead):
            return None
        if key == "split":
            return _split(parts)
        values: dict[str, Any] = {}
        if key == "left":
            values = {"others": about}
            about = tuple(sorted({record.node for record in records}))
        self.leaving -= set(about)
        self.dead -= set(about)
        self.forced -= set(about) if key in ("joined", "met") else set()
        return Line(key, HINT if key == "leaves" else STEP, (), about, values)

    def killed(self, record: Record) -> Line | None:
        """A process died. Processes that an agent ends while it stops its resource are left out."""
        server = "pid" in record.details
        once = (record.time, record.node, record.details["process"])  # a server has several processes
        if once == self.death or (server and any(node == record.node for _, node in self.stopping)):
            return None
        self.death = once
        values = {"process": record.details["process"]}
        return Line("killed" if server else "killed.daemon", CAUSE, (), (record.node,), values)

    def fault(self, record: Record) -> None:
        """Note a power failure. The fault itself is described from the input, see `hasim.views.animation.input_captions`."""
        if record.details["fault"] in ("power-off", "broken"):
            self._off(record.node)

    def reset(self, record: Record) -> Line:
        """A machine resets itself."""
        self._off(record.node)
        self.forced.add(record.node)
        why = "message" if "message" in record.details else RESETS.get(str(record.details.get("why")))
        return Line(f"reset.{why}" if why else "reset", RESULT, (), (record.node,))

    def fatal(self, record: Record) -> Line:
        """Pacemaker has ended because its node does not fit the configuration."""
        return Line("fatal", RESULT, (), (record.node,))

    def counted(self, record: Record) -> Line | None:
        """A monitor found a failure. If the fail count is INFINITY at once, the failed operation has a line instead."""
        count, name = record.details["value"], record.details["resource"]
        if record.details.get("cause") != "failure" or not 0 < count < INFINITY:
            return None
        limit = self.known.limits.get(name)
        values = {"count": count, "limit": limit} if limit else {"count": count}
        return Line("noticed" if limit else "noticed.any", RESULT, (name,), (record.node,), values)

    def attribute(self, record: Record) -> Line | None:
        """A node attribute was set; it has a line only if a rule of the configuration refers to it."""
        name, value = record.details["name"], record.details["value"]
        if name == "shutdown" and value is not None:
            self.leaving.add(record.node)
        if value is None or name not in self.known.attributes:
            return None
        return Line("attribute", HINT, (), (record.node,), {"name": name, "value": value})

    def leader(self, record: Record) -> Line | None:
        """An election has ended. The first DC always has a line, a new one only if no node is leaving.

        A machine that was made to restart, and leads before it has met another node, is back and alone.
        """
        first, self.led = not self.led, True
        if record.node in self.forced:
            self.forced.remove(record.node)
            return Line("up", STEP, (), (record.node,))
        return Line("leader", STEP if first else HINT, (), (record.node,)) if first or not self.leaving else None

    def fencing(self, record: Record) -> Line:
        """The fencing of a node has begun."""
        return Line("fencing", STEP, (), (record.details["target"],), {"by": record.details["asker"]})

    def fenced(self, record: Record) -> Line:
        """A node was fenced, or its fencing failed."""
        target = record.details["target"]
        if record.kind != "fenced":
            return Line("fencing.failed", RESULT, (), (target,))
        self.dead.add(target)
        self._off(target)
        if not record.details["devices"]:
            return Line("fenced.said", RESULT, (), (target,))
        self.forced.add(target)
        return Line("fenced", RESULT, (), (target,))

    def alive(self, record: Record) -> Line:
        """A running node is told that it was fenced."""
        return Line("fenced.alive", RESULT, (), (record.node,))

    def visitor(self, record: Record) -> Line | None:
        """The client is not served; the picture shows why. What ends that has a line of its own."""
        return Line("", SLIGHT) if record.details["seen"] != OK else None

    def begun(self, record: Record) -> Line | None:
        """An operation begins. Only stops have a line here; starts have one when they have succeeded."""
        name, task = record.details["resource"], record.details["operation"]
        if task != "stop":
            return None
        self.stopping.add((name, record.node))
        return None if self.known.quiet(name) else Line("stops", SLIGHT, (name,), (record.node,))

    def ended(self, record: Record) -> Line | None:
        """An operation has ended."""
        name, task = record.details["resource"], record.details["operation"]
        if task == "stop":
            self.stopping.discard((name, record.node))
            self.running.get(name, set()).discard(record.node)
        if record.details["failed"]:
            if task not in FAILING:
                return None
            own = task in ("start", "stop")
            key, values = (f"failed.{task}", {}) if own else ("failed.other", {"task": task})
            return Line(key, RESULT, (name,), (record.node,), values)
        if task in ("start", "migrate_from"):
            key = "live" if task == "migrate_from" else self._start(name, record.node)
            return Line(key, HINT if self.known.quiet(name) else RESULT, (name,), (record.node,))
        return Line("promoted", RESULT, (name,), (record.node,)) if task == "promote" else None

    def _start(self, name: str, node: str) -> str:
        """The key of the message for a resource that has started on a node."""
        elsewhere = self.running.get(name, set()) - {node}
        before = self.last.get(name, frozenset())
        self.running.setdefault(name, set()).add(node)
        self.last[name] = frozenset((node,))
        if node in before:
            return "again"
        if not before or self.known.quiet(name):
            return "started"
        return "too" if elsewhere else "over"

    def _off(self, node: str) -> None:
        """Note that a machine is off, so that nothing runs there."""
        self.members.lose(node)
        for where in self.running.values():
            where.discard(node)

    def cleaned(self, record: Record) -> Line:
        """The failures on a node were cleaned up."""
        return Line("cleaned.on", CAUSE, (record.details["resource"],), (record.node,))

    def mounted(self, record: Record) -> Line:
        """A file system is mounted on two machines."""
        return Line("mounted", RESULT, (), tuple(record.details["nodes"]), {"device": record.details["device"]})

    def torn(self, record: Record) -> Line:
        """Split brain: two copies of the same data have changed in different ways."""
        return Line("torn", RESULT, (record.details["resource"],), tuple(sorted(record.details["nodes"])))


def _split(parts: Sequence[tuple[str, ...]]) -> Line:
    """The line about a cluster that has fallen into parts, which cannot reach each other."""
    if len(parts) > 2:
        return Line("split.parts", STEP, values={"count": len(parts)})
    one, other = parts
    if len(one) == len(other) == 1:
        return Line("split", STEP, nodes=(*one, *other))
    return Line("split.sides", STEP, values={"one": one, "other": other})


LEAVING: Final = ("software.stopped", "software.restarted", "machine.off", "machine.restarted")
"""Keys of lines after which a node leaves the cluster in an orderly way."""
FAILING: Final = ("start", "stop", "promote", "demote", "migrate_to", "migrate_from")
"""Operations whose failure has a line; a failed probe or monitor shows in the fail count."""

RESETS: Final[Mapping[str, str]] = {
    **dict.fromkeys(("quorum", "alone"), "quorum"),
    "disks": "disks",
    **dict.fromkeys(("corosync", "pacemaker", "killed"), "software"),
}
"""Why sbd let the watchdog reset a machine, and the end of the key of its line."""

_KINDS: Mapping[str, Callable[[Reader, Record], Line | None]] = {
    "killed": Reader.killed,
    "fault": Reader.fault,
    "panic": Reader.reset,
    "watchdog": Reader.reset,
    "fatal": Reader.fatal,
    "fail-count": Reader.counted,
    "attribute": Reader.attribute,
    "dc": Reader.leader,
    "fencing": Reader.fencing,
    "fenced": Reader.fenced,
    "fencing-failed": Reader.fenced,
    "fenced-alive": Reader.alive,
    "client": Reader.visitor,
    "operation-begin": Reader.begun,
    "operation": Reader.ended,
    "cleanup": Reader.cleaned,
    "double-mount": Reader.mounted,
    "split-brain": Reader.torn,
}
