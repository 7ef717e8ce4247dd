"""Known differences between the schedulers of Pacemaker 2.1.5 (the oracle) and 3.0 (which hasim follows).

Every difference is a rule with a name. It says for which inputs it may show, and what it may change; the rest of the
answer is still compared. Differences of text alone (labels, bullets, the words for maintenance, the score of inactive
promotable instances) are levelled in `tests.support.scheduler_oracle`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import pairwise

from hasim.cib import Cib, Element
from hasim.core.scheduler import unpack_cluster
from hasim.core.scheduler.model import Group, WorkingSet
from tests.support.cib_strategies import NOW
from tests.support.scheduler_oracle import SimulateOutput

PLACEMENT = frozenset({"scores", "summary", "actions", "status", "exit"})
"""The parts of the output that a different placement changes: all but the current status."""


@dataclass(frozen=True, slots=True)
class KnownDifference:
    """A rule that changed after 2.1.5."""

    name: str
    shows: Callable[[Cib, SimulateOutput, SimulateOutput], bool]
    changes: frozenset[str]


def find_unexplained_differences(cib: Cib, real: SimulateOutput, ours: SimulateOutput) -> dict[str, object]:
    """Return the differences that no known rule explains, by part of the output."""
    remaining = dict(real.differences(ours))
    if not remaining:
        return {}
    for difference in DIFFERENCES:
        if difference.shows(cib, real, ours):
            remaining = {part: lines for part, lines in remaining.items() if part not in difference.changes}
    return remaining


def clone_instances_tried_again(_cib: Cib, real: SimulateOutput, ours: SimulateOutput) -> bool:
    """Keeping clone instances in place: 2.1.5 tries each instance once, since 2.1.7 the places are tried in a loop.

    It shows where an instance was assigned provisionally, so that its scores were printed twice.
    """
    return any(
        count > 1
        for answer in (real, ours)
        for line, count in Counter(line.rpartition(":")[0] for line in answer.scores if "_assign:" in line).items()
        if line.startswith(("pcmk__primitive_assign", "pcmk__group_assign"))
    )


def mandatory_colocations_first(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return a resource with several colocations: 2.1.5 applies them in one pass, now mandatory ones come first.

    Members of a group are colocated with each other; a clone's colocations are those of its instances.
    """
    counted: Counter[str] = Counter()
    for constraint in cib.constraints.all("rsc_colocation"):
        counted.update({constraint.get("rsc", ""), constraint.get("with-rsc", "")})
    groups = {group.id for group in cib.resources.walk() if group.tag == "group" and len(group.all("primitive")) > 1}
    for clone in cib.resources.all("clone"):
        groups |= {clone.id} if any(child.id in groups for child in clone.children) else set()
    return any(count > 1 or name in groups for name, count in counted.items())


def optional_anticolocation(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return a finite negative colocation: since 2.1.7 unhappy anti-colocated dependents no longer move the primary."""
    return any(_score(constraint) < 0 for constraint in cib.constraints.all("rsc_colocation"))


def optional_colocation_of_a_clone(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return a clone as dependent of a finite positive colocation: 2.1.5 does not pass it on to the instances."""
    clones = {clone.id for clone in cib.resources.all("clone")}
    constraints = cib.constraints.all("rsc_colocation")
    return any(constraint.get("rsc") in clones and 0 < _score(constraint) < 1_000_000 for constraint in constraints)


def colocation_with_roles(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Colocations with a promotable clone or with roles: 2.1.5 adds them twice to promotion scores."""
    promotable = {clone.id for clone in cib.resources.all("clone") if _meta(clone, "promotable") == "true"}
    return any(
        {"rsc-role", "with-rsc-role"} & set(constraint.attributes)
        or {constraint.get("rsc"), constraint.get("with-rsc")} & promotable
        for constraint in cib.constraints.all("rsc_colocation")
    )


def promotable_group(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Promotable clones of groups: sorting, roles of members and their milestones were mended in 2.1.8 and 3.0."""
    return any(
        clone.first("group") is not None and _meta(clone, "promotable") == "true"
        for clone in cib.resources.all("clone")
    )


def ordered_clone_siblings(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Ordered clones: 2.1.5 orders an instance after the one before it only, now after all before it."""
    return len(cib.nodes.children) > 2 and any(
        _meta(clone, "ordered") == "true" for clone in cib.resources.all("clone")
    )


def cancel_in_the_history(_cib: Cib, real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return a simulated cancel leaves an entry of that name in the history, which 2.1.5 takes for a sign of life."""
    return any(" cancel=" in line for line in real.actions)


def member_active_without_the_one_before(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return a group member is active but its predecessor is not: 3.0 stops the member before starting the predecessor.

    2.1.5 has no such order. If the active member cannot be stopped, because its node is in maintenance for instance, it
    starts the one before all the same, elsewhere, and waits for ever to start the active one after it.
    """
    groups = (
        descendant
        for resource in _unpacked(cib).resources
        for descendant in resource.walk()
        if isinstance(descendant, Group)
    )
    pairs = (pair for group in groups for pair in pairwise(group.children))
    return any(member.active_on and not before.active_on for before, member in pairs)


def unmanaged_part_on_an_offline_node(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Return an unmanaged part of a group or clone on an offline node: 2.1.5 does not count the whole as active there.

    So it leaves out a group or clone that is active nowhere else, which 3.0 shows.
    """
    parts = (leaf for leaf in _unpacked(cib).leaves() if leaf.parent is not None and not leaf.managed)
    return any(not node.online for part in parts for node in part.active_on)


def order_after_a_serialized_one(cib: Cib, _real: SimulateOutput, _ours: SimulateOutput) -> bool:
    """Two orders of the same resources, the first of kind Serialize: 2.1.5 takes the second for a repetition."""
    serialized = set()
    for constraint in cib.constraints.all("rsc_order"):
        pair = constraint.get("first"), constraint.get("then")
        if pair in serialized:
            return True
        if constraint.get("kind") == "Serialize":
            serialized.add(pair)
    return False


DIFFERENCES = (
    KnownDifference("clone-instances-tried-again", clone_instances_tried_again, PLACEMENT),
    KnownDifference("mandatory-colocations-first", mandatory_colocations_first, PLACEMENT),
    KnownDifference("optional-anticolocation", optional_anticolocation, PLACEMENT),
    KnownDifference("optional-colocation-of-a-clone", optional_colocation_of_a_clone, PLACEMENT),
    KnownDifference("colocation-with-roles", colocation_with_roles, PLACEMENT),
    KnownDifference("promotable-group", promotable_group, PLACEMENT),
    KnownDifference("ordered-clone-siblings", ordered_clone_siblings, frozenset({"actions"})),
    KnownDifference("cancel-in-the-history", cancel_in_the_history, frozenset({"status"})),
    KnownDifference(
        "member-active-without-the-one-before",
        member_active_without_the_one_before,
        frozenset({"summary", "actions", "status", "exit"}),
    ),
    KnownDifference("order-after-a-serialized-one", order_after_a_serialized_one, PLACEMENT),
    KnownDifference(
        "unmanaged-part-on-an-offline-node", unmanaged_part_on_an_offline_node, frozenset({"current", "status"})
    ),
)


def _unpacked(cib: Cib) -> WorkingSet:
    return unpack_cluster(cib, int(cib.root.get("execution-date") or NOW))


def _meta(element: Element, name: str) -> str:
    return next((pair.get("value", "") or "" for pair in _pairs(element) if pair.get("name") == name), "")


def _pairs(element: Element) -> Iterator[Element]:
    for attributes in element.all("meta_attributes"):
        yield from attributes.all("nvpair")


def _score(constraint: Element) -> int:
    text = (constraint.get("score") or "0").replace("INFINITY", "1000000")
    return int(text)
