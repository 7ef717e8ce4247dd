"""The typed records that the constraints section is read into.

Corresponds to `pcmk__new_location`, `pcmk__new_colocation` and `pcmk__new_ordering` in Pacemaker.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from hasim.cib.element import Element
from hasim.cib.score import INFINITY
from hasim.core.node import Node
from hasim.core.roles import Role
from hasim.core.scores import CauseKind, ResourceDiscovery

if TYPE_CHECKING:
    from hasim.core.resource import Resource


@dataclass(frozen=True, slots=True, eq=False)
class NodeScore:
    """The score that a location constraint gives one node; `rule` is the id of the rule that matched it, or ""."""

    node: Node
    score: int
    rule: str = ""


@dataclass(frozen=True, slots=True, eq=False)
class Location:
    """A preference of one resource for nodes. Role STOPPED or PROMOTED limits it to that role; UNKNOWN means any."""

    id: str
    resource: Resource
    entries: Sequence[NodeScore]
    role: Role = Role.UNKNOWN
    discovery: ResourceDiscovery = ResourceDiscovery.ALWAYS
    kind: CauseKind = CauseKind.LOCATION


@dataclass(frozen=True, slots=True, eq=False)
class Colocation:
    """`dependent` is placed relative to `primary`. Roles: UNKNOWN means any."""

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
    """Configured, rather than made for a group's members."""

    @property
    def mandatory(self) -> bool:
        """Whether the score is plus or minus INFINITY."""
        return abs(self.score) >= INFINITY


@dataclass(frozen=True, slots=True, eq=False)
class TicketConstraint:
    """A resource depends on a ticket. Role UNKNOWN means any."""

    id: str
    resource: Resource
    ticket: str
    loss_policy: str
    role: Role = Role.UNKNOWN


@dataclass(slots=True)
class Ticket:
    """The state of a ticket; one that the status section does not mention is not granted."""

    id: str
    granted: bool = False
    standby: bool = False
    attributes: dict[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, eq=False)
class OrderingConstraint:
    """An ``rsc_order`` element as configured; its references are still to be looked up."""

    id: str
    element: Element
