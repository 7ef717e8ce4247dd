"""Scores, which decide where a resource runs.

Each resource has a score on every allowed node. Constraints, stickiness, and failures add to it. The resource is
assigned to the available node with the highest score, and a negative score excludes a node. INFINITY is 1,000,000:
adding a finite score does not change it, and -INFINITY overrides even INFINITY (see `hasim.core.cib.score.add`).

If `WorkingSet.explain` is set, `ScoreEntry.add`, `ScoreEntry.put`, and `ScoreEntry.ban` also record the cause of each
change, from which hasim builds its score breakdowns. Otherwise, callers pass None as the cause.

Corresponds to `pcmk__add_scores` in Pacemaker.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from enum import IntEnum, StrEnum
from operator import attrgetter
from typing import TYPE_CHECKING, NamedTuple

from hasim.core.cib import score as arithmetic
from hasim.core.cib.score import INFINITY, format_score

if TYPE_CHECKING:
    from hasim.core.node import Node


class CauseKind(StrEnum):
    """The kinds of causes of a score."""

    NODE = "node"
    """The node has a base score, or was offline when the entry was created."""
    LOCATION = "location"
    HEALTH = "health"
    STICKINESS = "stickiness"
    COLOCATION = "colocation"
    """The resource is colocated or anti-colocated with another resource."""
    DEPENDENT = "dependent"
    """A dependent's score was merged into this resource's score through a colocation."""
    THRESHOLD = "threshold"
    """The fail count reached migration-threshold."""
    FAILURE = "failure"
    """A failed operation bans the resource from the node (on-fail, hard error, not installed)."""
    DISCOVERY = "discovery"
    """Exclusive resource-discovery limits the resource to other nodes."""
    TICKET = "ticket"
    SHUTDOWN_LOCK = "shutdown-lock"
    TARGET_ROLE = "target-role"
    """The resource's target-role requires it to stop."""
    UNMANAGED = "unmanaged"
    """The resource is unmanaged and therefore cannot move."""
    MULTIPLE_ACTIVE = "multiple-active"
    REMOVED = "removed"
    """The resource is no longer configured."""
    LAUNCHER = "launcher"
    """The resource is bound to a guest or remote node, or is banned from all such nodes."""
    PROMOTION = "promotion"
    """The promotion score that the agent set."""
    LIMIT = "limit"
    """The node has reached the clone's instance limit, or the clone itself is banned from it."""
    CAPACITY = "capacity"
    """The node has too little free capacity for the resource."""
    FLOOR = "floor"
    """A dependent's negative score was limited so that the clone's score stays positive."""


@dataclass(frozen=True, slots=True)
class CauseDetail:
    """A detail to display. `key` selects the message ``fact.<key>``, and `values` fill its placeholders."""

    key: str
    values: tuple[tuple[str, str], ...] = ()

    @classmethod
    def of(cls, key: str, **values: object) -> CauseDetail:
        """Create a detail, converting the values to strings.

        >>> CauseDetail.of("clone-max", most=2)
        CauseDetail(key='clone-max', values=(('most', '2'),))
        """
        return cls(key, tuple((name, str(value)) for name, value in values.items()))


@dataclass(frozen=True, slots=True)
class ScoreCause:
    """One contribution to a score.

    `score` is the amount added, under INFINITY arithmetic. `id` identifies the responsible constraint, rule, or
    attribute. `resource` is the resource that the score was inherited from, or "" for the resource itself. `rule` is
    the ID of the matching rule. `detail` holds extra information, such as the fail count that reached the threshold.
    For a score merged from a dependent, `because` holds the causes of the dependent's score on that node.
    """

    kind: CauseKind
    score: int
    id: str = ""
    resource: str = ""
    rule: str = ""
    detail: CauseDetail | None = None
    because: tuple[ScoreCause, ...] = ()


class ResourceDiscovery(IntEnum):
    """Values of ``resource-discovery``, which controls probing. If constraints conflict, the highest value wins."""

    ALWAYS = 0
    NEVER = 1
    EXCLUSIVE = 2


@dataclass(slots=True)
class ScoreEntry:
    """The score of a resource on one node.

    `count` is the number of clone instances assigned to the node so far. Entries are never shared between tables.
    """

    node: Node
    score: int = 0
    count: int = 0
    discovery: ResourceDiscovery = ResourceDiscovery.ALWAYS
    causes: tuple[ScoreCause, ...] = ()

    def copy(self) -> ScoreEntry:
        """Return a copy of the entry."""
        return ScoreEntry(self.node, self.score, self.count, self.discovery, self.causes)

    def add(self, score: int, cause: ScoreCause | None = None) -> None:
        """Add `score` using INFINITY arithmetic, and record `cause`, which must have the same score."""
        self.score = arithmetic.add(self.score, score)
        if cause is not None:
            self.causes += (cause,)

    def ban(self, cause: ScoreCause | None = None) -> None:
        """Set the score to -INFINITY."""
        self.score = -INFINITY
        if cause is not None and cause not in self.causes:  # Several instances of a clone may report the same cause.
            self.causes += (cause,)

    def put(self, score: int, cause: ScoreCause | None = None) -> None:
        """Set the score to `score`, and replace all earlier causes by `cause`."""
        self.score = score
        self.causes = (cause,) if cause is not None else ()


class ScoreTable(dict["Node", ScoreEntry]):
    """A resource's allowed nodes and their scores."""

    def copy(self) -> ScoreTable:
        """Return a copy of the table and its entries."""
        table = ScoreTable()
        for node, entry in self.items():
            table[node] = entry.copy()
        return table

    def entry(self, node: Node) -> ScoreEntry:
        """Return the entry for `node`, creating it from the node's default entry if necessary."""
        entry = self.get(node)
        if entry is None:
            entry = self[node] = node.default_entry.copy()
        return entry

    def add(self, node: Node, score: int, cause: ScoreCause | None = None) -> None:
        """Add to the score on `node`."""
        self.entry(node).add(score, cause)

    def ban(self, node: Node, cause: ScoreCause | None = None) -> None:
        """Set the score on `node` to -INFINITY."""
        self.entry(node).ban(cause)

    def ban_others(self, allowed: Callable[[Node], bool], cause: ScoreCause | None = None) -> None:
        """Set the score to -INFINITY on every node for which `allowed` returns False."""
        for node, entry in self.items():
            if not allowed(node):
                entry.ban(cause)

    def sort_by_node(self) -> list[ScoreEntry]:
        """Return the entries in node order."""
        return sorted(self.values(), key=attrgetter("node.position"))

    def has_usable_node(self) -> bool:
        """Return whether any entry has a score of at least 0 on an available node."""
        return any(entry.score >= 0 and entry.node.available for entry in self.values())


class ScoreRecord(NamedTuple):
    """One line of ``crm_simulate -s``.

    `function` is the label of the scheduling step, such as ``pcmk__primitive_assign``, or "" for a promotion score.
    `node` is "" for the promotion score of an inactive instance.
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
            label = f"{self.function}: {self.resource} allocation score on {self.node}"
        else:
            label = f"{self.resource} promotion score {f'on {self.node}' if self.node else '(inactive)'}"
        return f"{label}: {format_score(self.score)}"


def sum_causes(causes: Iterable[ScoreCause]) -> int:
    """Return the score that `causes` add up to."""
    total = 0
    for cause in causes:
        total = arithmetic.add(total, cause.score)
    return total
