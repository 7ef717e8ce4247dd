"""Constraints, which are the administrator's rules for placing and ordering resources.

* A `Location` adds a score to a resource on some nodes: "prefer node1" or, with -INFINITY, "never run on node2".
  `scheduler.unpack.location` applies it.
* A `Colocation` places one resource relative to another: "run httpd with vip". A positive score keeps them together
  and a negative score keeps them apart. `scheduler.placement.colocate` applies it.
* An `OrderingConstraint` makes an action of the ``then`` resource wait for an action of the ``first`` resource: "start
  vip, then httpd". It does not affect placement. `scheduler.ordering.configured` applies it.
* A `TicketConstraint` lets a resource run only while its site holds a ticket, a permission that is granted to one
  cluster at a time in a multi-site setup.

Corresponds to `pcmk__new_location`, `pcmk__new_colocation` and `pcmk__new_ordering` in Pacemaker.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from hasim.core.cib.element import Element
from hasim.core.cib.score import INFINITY, format_score
from hasim.core.node import Node
from hasim.core.roles import Role
from hasim.core.scores import CauseKind, ResourceDiscovery

if TYPE_CHECKING:
    from hasim.core.resource import Resource


@dataclass(frozen=True, slots=True, eq=False)
class NodeScore:
    """The score that a location constraint gives a node. `rule` is the ID of the matching rule, if any."""

    node: Node
    score: int
    rule: str = ""


@dataclass(frozen=True, slots=True, eq=False)
class Location:
    """A location constraint. A role of STOPPED or PROMOTED limits it to that role, and UNKNOWN means any role."""

    id: str
    resource: Resource
    entries: Sequence[NodeScore]
    role: Role = Role.UNKNOWN
    discovery: ResourceDiscovery = ResourceDiscovery.ALWAYS
    kind: CauseKind = CauseKind.LOCATION

    def __repr__(self) -> str:
        scores = ", ".join(f"{entry.node.name}: {format_score(entry.score)}" for entry in self.entries)
        return f"<Location {self.resource.id} on {scores or 'no node'}>"


@dataclass(frozen=True, slots=True, eq=False)
class Colocation:
    """A colocation constraint, which places `dependent` relative to `primary`. The role UNKNOWN means any role."""

    id: str
    dependent: Resource
    primary: Resource
    score: int
    dependent_role: Role = Role.UNKNOWN
    primary_role: Role = Role.UNKNOWN
    node_attribute: str = "#uname"
    influence: bool = True
    """Whether the dependent's scores influence where a primary that is already active is placed."""
    explicit: bool = True
    """Whether the constraint is configured explicitly rather than implied by a group."""

    @property
    def mandatory(self) -> bool:
        """Whether the score is plus or minus INFINITY."""
        return abs(self.score) >= INFINITY

    def __repr__(self) -> str:
        return f"<Colocation {self.dependent.id} with {self.primary.id}: {format_score(self.score)}>"


@dataclass(frozen=True, slots=True, eq=False)
class TicketConstraint:
    """A constraint that makes a resource depend on a ticket. The role UNKNOWN means any role."""

    id: str
    resource: Resource
    ticket: str
    loss_policy: str
    role: Role = Role.UNKNOWN


@dataclass(slots=True)
class Ticket:
    """The state of a ticket. A ticket that is missing from the status section is not granted."""

    id: str
    granted: bool = False
    standby: bool = False
    attributes: dict[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, eq=False)
class OrderingConstraint:
    """An ``rsc_order`` element whose resource references have not been resolved yet."""

    id: str
    element: Element

    def __repr__(self) -> str:
        first, then = self.element.get("first"), self.element.get("then")
        return f"<OrderingConstraint {f'{first} then {then}' if first else self.id}>"
