"""Score tables: the score of a resource on each node, and its causes.

A resource's table has one entry per node it may be considered for. Every change of a score goes through
`ScoreEntry.add`, `ScoreEntry.put` or `ScoreEntry.ban`, which keep the causes beside the number, so that the causes
of an entry, summed with INFINITY arithmetic from 0, always give its score. Causes are kept only if `WorkingSet.explain`
is set; otherwise callers pass None.

Corresponds to `pcmk__add_scores` in Pacemaker.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from enum import IntEnum, StrEnum
from operator import attrgetter
from typing import TYPE_CHECKING, NamedTuple

from hasim.cib import score as arithmetic
from hasim.cib.score import INFINITY, format_score

if TYPE_CHECKING:
    from hasim.core.node import Node


class CauseKind(StrEnum):
    """The kinds of causes of a score."""

    NODE = "node"
    """The node's own score, or the node being offline when the entry was made."""
    LOCATION = "location"
    HEALTH = "health"
    STICKINESS = "stickiness"
    COLOCATION = "colocation"
    """The resource must stay with, or away from, another resource."""
    DEPENDENT = "dependent"
    """The score of a dependent of this resource, passed on by their colocation."""
    THRESHOLD = "threshold"
    """As many failures as migration-threshold allows."""
    FAILURE = "failure"
    """A failed operation bans the resource from the node (on-fail, hard error, not installed)."""
    DISCOVERY = "discovery"
    """resource-discovery is exclusive and names other nodes."""
    TICKET = "ticket"
    SHUTDOWN_LOCK = "shutdown-lock"
    TARGET_ROLE = "target-role"
    """The resource is to be stopped."""
    UNMANAGED = "unmanaged"
    """An unmanaged resource stays where it is."""
    MULTIPLE_ACTIVE = "multiple-active"
    REMOVED = "removed"
    """The resource is no longer configured."""
    LAUNCHER = "launcher"
    """The resource is tied to a guest or remote node, or may not run on any."""
    PROMOTION = "promotion"
    """The promotion score that the agent set."""
    LIMIT = "limit"
    """The clone has no room there: too many instances, or the clone itself may not run there."""
    CAPACITY = "capacity"
    """The node has too little free capacity for the resource."""
    FLOOR = "floor"
    """The least value to which the negative score of a dependent can reduce a positive score of a clone."""


@dataclass(frozen=True, slots=True)
class CauseDetail:
    """A detail to be shown to the user: `key` selects the message ``fact.<key>``, `values` fill its placeholders."""

    key: str
    values: tuple[tuple[str, str], ...] = ()

    @classmethod
    def of(cls, key: str, **values: object) -> CauseDetail:
        """Return the fact with these values as text.

        >>> CauseDetail.of("clone-max", most=2)
        CauseDetail(key='clone-max', values=(('most', '2'),))
        """
        return cls(key, tuple((name, str(value)) for name, value in values.items()))


@dataclass(frozen=True, slots=True)
class ScoreCause:
    """One addition to a score.

    `score` is what was added (INFINITY arithmetic). `id` is the id of the constraint, rule or attribute behind it,
    `resource` the resource through which it came ("" if it is the resource itself), `rule` the id of the rule
    that matched the node, `detail` a further fact, such as the fail count that reached the threshold. For a
    score passed on by a dependent, `because` holds the causes of the dependent's own score there.
    """

    kind: CauseKind
    score: int
    id: str = ""
    resource: str = ""
    rule: str = ""
    detail: CauseDetail | None = None
    because: tuple[ScoreCause, ...] = ()


class ResourceDiscovery(IntEnum):
    """Where a resource is probed (``resource-discovery``); of several constraints the greatest value wins."""

    ALWAYS = 0
    NEVER = 1
    EXCLUSIVE = 2


@dataclass(slots=True)
class ScoreEntry:
    """The score of a resource on one node.

    `count` is the number of instances of a clone placed on the node so far. Entries are private copies: changing
    one never changes another table.
    """

    node: Node
    score: int = 0
    count: int = 0
    discovery: ResourceDiscovery = ResourceDiscovery.ALWAYS
    causes: tuple[ScoreCause, ...] = ()

    def copy(self) -> ScoreEntry:
        """Return an independent entry with the same values."""
        return ScoreEntry(self.node, self.score, self.count, self.discovery, self.causes)

    def add(self, score: int, cause: ScoreCause | None = None) -> None:
        """Add `score` with INFINITY arithmetic, because of `cause` (whose score is `score`)."""
        self.score = arithmetic.add(self.score, score)
        if cause is not None:
            self.causes += (cause,)

    def ban(self, cause: ScoreCause | None = None) -> None:
        """Make the score -INFINITY."""
        self.score = -INFINITY
        if cause is not None and cause not in self.causes:  # several instances of a clone may give the same cause
            self.causes += (cause,)

    def put(self, score: int, cause: ScoreCause | None = None) -> None:
        """Set the score to `score`, and replace all earlier causes by `cause`."""
        self.score = score
        self.causes = (cause,) if cause is not None else ()


class ScoreTable(dict["Node", ScoreEntry]):
    """The nodes that a resource may be considered for, with their scores ("allowed nodes")."""

    def copy(self) -> ScoreTable:
        """Return an independent table with independent entries."""
        table = ScoreTable()
        for node, entry in self.items():
            table[node] = entry.copy()
        return table

    def entry(self, node: Node) -> ScoreEntry:
        """Return the entry of `node`; a missing one is made from the node's master entry."""
        entry = self.get(node)
        if entry is None:
            entry = self[node] = node.master.copy()
        return entry

    def add(self, node: Node, score: int, cause: ScoreCause | None = None) -> None:
        """Add to the score on `node`."""
        self.entry(node).add(score, cause)

    def ban(self, node: Node, cause: ScoreCause | None = None) -> None:
        """Make the score on `node` -INFINITY."""
        self.entry(node).ban(cause)

    def ban_others(self, allowed: Callable[[Node], bool], cause: ScoreCause | None = None) -> None:
        """Make the score of every entry whose node is not `allowed` -INFINITY."""
        for node, entry in self.items():
            if not allowed(node):
                entry.ban(cause)

    def in_order(self) -> list[ScoreEntry]:
        """Return the entries in the order in which nodes are listed."""
        return sorted(self.values(), key=attrgetter("node.position"))

    def has_room(self) -> bool:
        """Return whether any entry has a score of at least 0 on an available node."""
        return any(entry.score >= 0 and entry.node.available for entry in self.values())


class ScoreRecord(NamedTuple):
    """One line of ``crm_simulate -s``.

    `function` is the tool's word for the step (``pcmk__primitive_assign`` ...), or "" for a promotion score, whose
    `node` is "" for an inactive instance.
    """

    function: str
    resource: str
    node: str
    score: int
    causes: tuple[ScoreCause, ...] = ()

    def text(self) -> str:
        """Return the line as ``crm_simulate -s`` prints it.

        >>> ScoreRecord("pcmk__primitive_assign", "web", "node1", -INFINITY).text()
        'pcmk__primitive_assign: web allocation score on node1: -INFINITY'
        """
        if self.function:
            what = f"{self.function}: {self.resource} allocation score on {self.node}"
        else:
            what = f"{self.resource} promotion score {f'on {self.node}' if self.node else '(inactive)'}"
        return f"{what}: {format_score(self.score)}"


def sum_of(causes: Iterable[ScoreCause]) -> int:
    """Return the score that `causes` add up to."""
    total = 0
    for cause in causes:
        total = arithmetic.add(total, cause.score)
    return total
