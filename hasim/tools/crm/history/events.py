"""Finds the events and transitions that ``crm history`` shows in the logs of a cluster.

The rules are those of crmsh 4.4.1, which knows the daemons only by their names from before Pacemaker 2.0. So with
Pacemaker 2.1 it finds neither transitions nor operations of resources. For Pacemaker 3.0 the new names are used, as by
later crmsh.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from hasim.cib import Cib, Dialect

_OLD = {"controller": "crmd", "scheduler": "pengine", "executor": "lrmd", "fencer": "stonith-ng"}
_NEW = {
    "controller": "pacemaker-controld",
    "scheduler": "pacemaker-schedulerd",
    "executor": "pacemaker-execd",
    "fencer": "pacemaker-fenced",
}
_DAEMONS = {Dialect.V1_1: _OLD, Dialect.V2_1: _OLD, Dialect.V3_0: _NEW}
"""The names by which crmsh looks for the daemons; up to 4.4 it knows only those of before Pacemaker 2.0."""
_CHANGES = "(?:start|stop|promote|demote|migrate)"
_KINDS: dict[str, tuple[tuple[str, ...], tuple[str, ...]]] = {
    "events": (("(CRIT|crit|ERROR|error|UNCLEAN|unclean):",), ("(WARN|warning):",)),
    "node": (
        (
            " NAME .*Corosync.Cluster.Engine",
            " NAME .*crm_shutdown:.Requesting.shutdown",
            " NAME .*pcmk_shutdown:.Shutdown.complete",
            "SCHEDULER.*Scheduling Node NAME for STONITH",
            "SCHEDULER.*Node NAME will be fenced",
            "CONTROLLER.*for NAME failed",
            "FENCER.*host 'NAME'",
            "Exec.*on NAME ",
            "Node NAME will be fenced",
            "FENCER.*on NAME for.*timed out",
            "(?:lost|memb): NAME ",
            "CONTROLLER.*(?:NEW|LOST|new|lost):.* NAME ",
        ),
        (),
    ),
    "quorum": (("CONTROLLER.*Updating.(quorum).status", r"CONTROLLER.*quorum.(?:lost|ac?quir[^\s]*)"), ()),
    "resource": (
        (
            f"CONTROLLER.*Initiating.*NAME_{_CHANGES}_",
            "EXECUTOR.*operation_finished: NAME_",
            f"EXECUTOR.*(?:executing|finished) - rsc:NAME action:{_CHANGES}",
            "CONTROLLER.*LRM operation NAME_.*Timed Out",
            r"[(]NAME[)]\[",
        ),
        ("CONTROLLER.*Initiating.*NAME_(?:monitor_0|notify)",),
    ),
}
"""Patterns of log lines for each kind of event: those that always count, and those for detail level 1."""


@dataclass(frozen=True, slots=True)
class LogLine:
    """A line of a node's log: its time (epoch seconds), its offset in the file in bytes, and its text."""

    time: float
    node: str
    offset: int
    text: str


@dataclass(slots=True)
class LoggedTransition:
    """A transition as the logs describe it; `start` and `end` are epoch seconds, `end` is None if it has not ended."""

    series: str
    """The series of the scheduler's input file: ``pe-input``, ``pe-warn`` or ``pe-error``."""
    number: int
    """The number of that file; each node counts its own in each series."""
    dc: str
    start: float
    end: float | None = None
    counts: Mapping[str, int] = field(default_factory=dict)
    """The number of its actions for each result (such as Complete or Pending), without zeros."""
    tags: set[str] = field(default_factory=set)

    @property
    def name(self) -> str:
        """The name of the scheduler's input file without folder and extension."""
        return f"{self.series}-{self.number}"


@dataclass(frozen=True)
class EventIndex:
    """The lines, events and transitions that were found in the logs of the nodes."""

    lines: Mapping[str, Sequence[LogLine]]
    cib: Cib
    """The current CIB, which has the names of the resources and nodes."""
    dialect: Dialect
    detail: int
    transitions: tuple[LoggedTransition, ...] = ()
    by_kind: Mapping[str, Sequence[LogLine]] = field(default_factory=dict)

    def select(self, kind: str, names: Iterable[str] = ()) -> list[LogLine]:
        """Return the events of a kind, sorted by time; if `names` are given, only those of these resources or nodes."""
        patterns = self.compile_patterns(kind, list(names)) if names else None
        lines = self.by_kind.get(kind, ())
        return [line for line in lines if patterns is None or any(regex.search(line.text) for regex in patterns)]

    @property
    def all(self) -> list[LogLine]:
        """The events of all kinds, sorted by kind, then by time."""
        return [line for kind in sorted(self.by_kind) for line in self.by_kind[kind]]

    @property
    def log(self) -> list[LogLine]:
        """All lines of all nodes, sorted by time."""
        return sorted((line for lines in self.lines.values() for line in lines), key=lambda line: line.time)

    def compile_patterns(self, kind: str, names: Sequence[str]) -> list[re.Pattern[str]]:
        """Return the compiled patterns of a kind of event, with `names` filled in."""
        words = _DAEMONS[self.dialect]
        group = f"({'|'.join(names)})" if names else ""
        templates = [text for texts in _KINDS[kind][: self.detail + 1] for text in texts]
        for role, daemon in words.items():
            templates = [text.replace(role.upper(), daemon) for text in templates]
        return [re.compile(text.replace("NAME", group).replace(".*.*", ".*")) for text in templates]

    @cached_property
    def primitives(self) -> list[str]:
        """The ids of all primitives."""
        return [element.id for element in self.cib.resources.walk() if element.tag == "primitive"]

    @cached_property
    def nodes(self) -> list[str]:
        """The names of all nodes."""
        return [node.get("uname") or node.id for node in self.cib.nodes.all("node")]

    def list_members(self, *tags: str) -> dict[str, list[str]]:
        """Return the top-level resources with one of these tags, each with the ids of its primitives."""
        resources = {resource.id: resource for resource in self.cib.resources.all(*tags)}
        return {name: [c.id for c in resource.walk() if c.tag == "primitive"] for name, resource in resources.items()}

    def expand_names(self, names: Iterable[str]) -> list[str]:
        """Return the names, with groups and clones replaced by their primitives."""
        known = self.list_members("group", "clone", "master")
        return [member for name in names for member in known.get(name, [name])]


def find_events(
    lines: Mapping[str, Sequence[LogLine]],
    inputs: Mapping[str, Mapping[str, Sequence[Cib]]],
    cib: Cib,
    dialect: Dialect,
    detail: int,
) -> EventIndex:
    """Find events and transitions in the nodes' logs; `inputs` are the saved scheduler inputs of each node."""
    return _LogScanner(EventIndex(lines, cib, dialect, detail), inputs).run()


class _LogScanner:
    def __init__(self, events: EventIndex, inputs: Mapping[str, Mapping[str, Sequence[Cib]]]) -> None:
        self.events = events
        self.inputs = inputs
        names = {"resource": events.primitives, "node": events.nodes, "quorum": [], "events": []}
        self.patterns = {kind: events.compile_patterns(kind, names[kind]) for kind in names}
        words = _DAEMONS[events.dialect]
        self.start = re.compile(rf"{words['scheduler']}.*[Tt]ransition [0-9]+.*/(pe-[^-]+)-([0-9]+)[.]bz2")
        source = "Source=.*/(pe-[^-]+)-([0-9]+)[.]bz2.:.*(?:Stopped|Complete|Terminated)"
        self.end = re.compile(f"{words['controller']}.*Transition [0-9]+.*{source}")
        self.transitions: dict[tuple[str, str, int], LoggedTransition] = {}
        self.found: dict[str, list[LogLine]] = {}

    def run(self) -> EventIndex:
        for lines in self.events.lines.values():
            self._read_node(lines)
        ordered = sorted(self.transitions.values(), key=lambda transition: transition.start)
        pairs = zip([None, *ordered], ordered, strict=False)
        ordered = [
            transition for before, transition in pairs if before is None or not self._is_empty(before, transition)
        ]
        by_kind = {kind: sorted(lines, key=_get_sort_key) for kind, lines in self.found.items()}
        return replace(self.events, transitions=tuple(ordered), by_kind=by_kind)

    def _is_empty(self, before: LoggedTransition, transition: LoggedTransition) -> bool:
        """Return whether a transition ended without any action and was not caused by a change of the configuration."""
        if transition.end is None or transition.counts:
            return False
        epochs = [self._read_epoch(neighbour) for neighbour in (before, transition)]
        return None in epochs or epochs[0] == epochs[1]

    def _read_epoch(self, transition: LoggedTransition) -> tuple[str, str] | None:
        known = self.inputs.get(transition.dc, {}).get(transition.series, ())
        if transition.number >= len(known):
            return None
        root = known[transition.number].root
        return root.get("admin_epoch") or "0", root.get("epoch") or "0"

    def _read_node(self, lines: Sequence[LogLine]) -> None:
        current: LoggedTransition | None = None
        for line in lines:
            begun = self.start.search(line.text)
            if begun:
                key = line.node, begun[1], int(begun[2])
                current = self.transitions.setdefault(key, LoggedTransition(key[1], key[2], line.node, line.time))
                continue
            ended = self.end.search(line.text) if current is not None else None
            if ended:
                finished = self.transitions.get((line.node, ended[1], int(ended[2])))
                if finished is not None:
                    finished.end, finished.counts = line.time, dict(_parse_counts(line.text))
            for tag in self._classify(line):
                if current is not None:
                    current.tags.add(tag.lower())
            if ended:
                current = None

    def _classify(self, line: LogLine) -> Iterator[str]:
        """Add a line to the events of each kind that it matches; yields the texts captured by the patterns."""
        for kind, patterns in self.patterns.items():
            for match in filter(None, (regex.search(line.text) for regex in patterns)):
                self.found.setdefault(kind, []).append(line)
                yield from (group for group in match.groups() if group)


def _get_sort_key(line: LogLine) -> tuple[int, int]:
    return int(line.time), line.offset


def _parse_counts(text: str) -> Iterator[tuple[str, int]]:
    for name, number in re.findall("([A-Z][a-z]+)=([0-9]+)", text):
        if int(number):
            yield name, int(number)
