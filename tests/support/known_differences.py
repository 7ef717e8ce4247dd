"""Known differences between the schedulers of Pacemaker 2.1.5 (the oracle) and 3.0 (which hasim follows).

Each difference has a predicate for the inputs that it affects, and the parts of the output that it may change.
The other parts are still compared. Purely textual differences (labels, bullets, maintenance wording, and the scores of
inactive promotable instances) are normalized in `tests.support.scheduler_oracle`.
"""

from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import pairwise

from hasim.core.cib import Cib, Element
from hasim.core.scheduler import unpack_cluster
from hasim.core.scheduler.model import Group, WorkingSet
from tests.support.cib_strategies import NOW
from tests.support.scheduler_oracle import SimulateOutput

PLACEMENT = frozenset({"scores", "summary", "actions", "status", "exit"})
"""The output parts that a placement difference can affect: everything except the current status."""


@dataclass(frozen=True, slots=True)
class KnownDifference:
    """A scheduler behavior that changed after Pacemaker 2.1.5."""

    shows: Callable[[Cib, SimulateOutput, SimulateOutput], bool]
    changes: frozenset[str]


def find_unexplained_differences(cib: Cib, real: SimulateOutput, ours: SimulateOutput) -> dict[str, object]:
    """Return the differences that no known difference explains, keyed by output part."""
    remaining = dict(real.differences(ours))
    if not remaining:
        return {}
    for difference in DIFFERENCES:
        if difference.shows(cib, real, ours):
            remaining = {part: lines for part, lines in remaining.items() if part not in difference.changes}
    return remaining


def has_retried_clone_instance(_cib: Cib, real: SimulateOutput, ours: SimulateOutput) -> bool:
    """Return whether a clone instance was assigned provisionally, so that its scores were printed twice.

    To keep instances in place, 2.1.5 tries each instance once, whereas 2.1.7 and later retry in a loop.
    """
    return any(
        count > 1
        for answer in (real, ours)
        for line, count in Counter(line.rpartition(":")[0] for line in answer.scores if "_assign:" in line).items()
        if line.startswith(("pcmk__primitive_assign", "pcmk__group_assign"))
    )


def has_multiple_colocations(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return whether a resource has several colocations, including those implied by groups and clones.

    2.1.5 applies them in one pass, whereas 3.0 applies mandatory colocations first.
    """
    counted: Counter[str] = Counter()
    for constraint in cib.constraints.all("rsc_colocation"):
        counted.update({constraint.get("rsc", ""), constraint.get("with-rsc", "")})
    groups = {group.id for group in cib.resources.walk() if group.tag == "group" and len(group.all("primitive")) > 1}
    for clone in cib.resources.all("clone"):
        groups |= {clone.id} if any(child.id in groups for child in clone.children) else set()
    return any(count > 1 or name in groups for name, count in counted.items())


def has_anticolocation(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return whether there is an anti-colocation. Since 2.1.7, its dependent no longer moves the primary."""
    return any(_score(constraint) < 0 for constraint in cib.constraints.all("rsc_colocation"))


def has_optional_clone_colocation(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return whether a clone is the dependent in a colocation with a finite positive score.

    2.1.5 ignores such colocations when placing instances.
    """
    clones = {clone.id for clone in cib.resources.all("clone")}
    constraints = cib.constraints.all("rsc_colocation")
    return any(constraint.get("rsc") in clones and 0 < _score(constraint) < 1_000_000 for constraint in constraints)


def has_role_colocation(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return whether a colocation involves roles or a promotable clone.

    2.1.5 adds the score of such a colocation to the promotion scores twice.
    """
    promotable = {clone.id for clone in cib.resources.all("clone") if _meta(clone, "promotable") == "true"}
    return any(
        {"rsc-role", "with-rsc-role"} & set(constraint.attributes)
        or {constraint.get("rsc"), constraint.get("with-rsc")} & promotable
        for constraint in cib.constraints.all("rsc_colocation")
    )


def has_promotable_group(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return whether there is a promotable group, whose sorting, roles, and pseudo-actions changed in 2.1.8 and 3.0."""
    return any(
        clone.first("group") is not None and _meta(clone, "promotable") == "true"
        for clone in cib.resources.all("clone")
    )


def has_ordered_clone(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return whether there is an ordered clone. 2.1.5 orders each instance only after its direct predecessor."""
    return len(cib.nodes.children) > 2 and any(
        _meta(clone, "ordered") == "true" for clone in cib.resources.all("clone")
    )


def has_canceled_monitor(_cib: Cib, real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return whether a monitor is canceled. 2.1.5 treats the resulting history entry as a sign of activity."""
    return any(" cancel=" in line for line in real.actions)


def has_member_without_predecessor(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return whether a group member is active while its predecessor is not.

    3.0 stops the member before starting the predecessor, but 2.1.5 has no such ordering. If the member cannot be
    stopped (for example, because its node is in maintenance), 2.1.5 starts the predecessor elsewhere and never restarts
    the member.
    """
    groups = (
        descendant
        for resource in _unpack(cib).resources
        for descendant in resource.walk()
        if isinstance(descendant, Group)
    )
    pairs = (pair for group in groups for pair in pairwise(group.children))
    return any(member.active_on and not before.active_on for before, member in pairs)


def has_unmanaged_member_on_offline_node(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return whether an unmanaged member of a group or clone is active on an offline node.

    If the parent is not active elsewhere, 2.1.5 omits it from the status, whereas 3.0 shows it.
    """
    parts = (leaf for leaf in _unpack(cib).leaves() if leaf.parent is not None and not leaf.managed)
    return any(not node.online for part in parts for node in part.active_on)


def has_order_after_serialize(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return whether an order constraint follows a Serialize order for the same pair of resources.

    2.1.5 drops the second constraint as a duplicate.
    """
    serialized = set()
    for constraint in cib.constraints.all("rsc_order"):
        pair = constraint.get("first"), constraint.get("then")
        if pair in serialized:
            return True
        if constraint.get("kind") == "Serialize":
            serialized.add(pair)
    return False


DIFFERENCES = (
    KnownDifference(has_retried_clone_instance, PLACEMENT),
    KnownDifference(has_multiple_colocations, PLACEMENT),
    KnownDifference(has_anticolocation, PLACEMENT),
    KnownDifference(has_optional_clone_colocation, PLACEMENT),
    KnownDifference(has_role_colocation, PLACEMENT),
    KnownDifference(has_promotable_group, PLACEMENT),
    KnownDifference(has_ordered_clone, frozenset({"actions"})),
    KnownDifference(has_canceled_monitor, frozenset({"status"})),
    KnownDifference(
        has_member_without_predecessor,
        frozenset({"summary", "actions", "status", "exit"}),
    ),
    KnownDifference(has_order_after_serialize, PLACEMENT),
    KnownDifference(has_unmanaged_member_on_offline_node, frozenset({"current", "status"})),
)


def _unpack(cib: Cib) -> WorkingSet:
    return unpack_cluster(cib, int(cib.root.get("execution-date") or NOW))


def _meta(element: Element, name: str) -> str:
    return next((pair.get("value", "") or "" for pair in _pairs(element) if pair.get("name") == name), "")


def _pairs(element: Element) -> Iterator[Element]:
    for attributes in element.all("meta_attributes"):
        yield from attributes.all("nvpair")


def _score(constraint: Element) -> int:
    text = (constraint.get("score") or "0").replace("INFINITY", "1000000")
    return int(text)
