"""Moves and bans, which are location constraints with IDs that start with ``cli-prefer-`` and ``cli-ban-``.

They stay in the configuration until they are cleared. Corresponds to `cli_resource_prefer`, `cli_resource_ban`, and
`cli_resource_clear` in Pacemaker.
"""

from collections.abc import Iterable
from math import inf
from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.dates import parse_date
from hasim.core.cib.score import INFINITY, parse_score
from hasim.core.configuration import append, remove_constraints

PREFERENCE_PREFIX: Final = "cli-prefer-"
BAN_PREFIX: Final = "cli-ban-"
_PROMOTED_ROLES: Final = ("Promoted", "Master")


def format_preference_id(resource: str) -> str:
    """Return the ID of the constraint that moves a resource. It names no node, so each move replaces the last."""
    return f"{PREFERENCE_PREFIX}{resource}"


def format_ban_id(resource: str, node: str) -> str:
    """Return the ID of the constraint that bans a resource from a node."""
    return f"{BAN_PREFIX}{resource}-on-{node}"


def build_preference(resource: str, node: str, role: str = "Started") -> Element:
    """Return the constraint that moves a resource to a node."""
    id = format_preference_id(resource)
    return Element("rsc_location", {"id": id, "rsc": resource, "role": role, "node": node, "score": "INFINITY"})


def build_ban(resource: str, node: str, role: str = "Started") -> Element:
    """Return the constraint that bans a resource from a node."""
    id = format_ban_id(resource, node)
    return Element("rsc_location", {"id": id, "rsc": resource, "role": role, "node": node, "score": "-INFINITY"})


def is_from_move(id: str) -> bool:
    """Return whether the constraint with this ID came from a move or a ban.

    >>> is_from_move("cli-prefer-web"), is_from_move("cli-ban-web-on-a"), is_from_move("cli-tools-on-a")
    (True, True, False)
    """
    return id.startswith((PREFERENCE_PREFIX, BAN_PREFIX))


def is_clearable(constraint: Element) -> bool:
    """Return whether clearing its resource removes a constraint.

    Clearing goes by ID, so it misses a constraint from a move that has since been given to another resource.
    """
    if constraint.tag != "rsc_location":
        return False
    resource = constraint.get("rsc") or ""
    return constraint.id == format_preference_id(resource) or constraint.id.startswith(format_ban_id(resource, ""))


def has_expired(constraint: Element, now: float) -> bool:
    """Return whether the lifetime of a move or ban ended before a time in epoch seconds."""
    return any(end < now for end in _list_lifetime_ends(constraint))


def _list_lifetime_ends(constraint: Element) -> list[float]:
    ends = [parse_date(element.get("end")) for element in constraint.walk() if element.tag == "date_expression"]
    return [end.timestamp() for end in ends if end is not None]


def add_move(cib: Cib, resource: str, node: str, away_from: Iterable[str] = (), role: str = "Started") -> Cib:
    """Prefer `node` and lift any ban from it. As with ``--force``, also ban the resource from the nodes `away_from`."""
    cib = remove_constraints(cib, [format_preference_id(resource), format_ban_id(resource, node)])
    cib = append(cib, "constraints", build_preference(resource, node, role))
    for other in away_from:
        cib = add_ban(cib, resource, other, role)
    return cib


def add_ban(cib: Cib, resource: str, node: str, role: str = "Started") -> Cib:
    """Ban a resource from a node."""
    ban = build_ban(resource, node, role)
    return append(remove_constraints(cib, [ban.id]), "constraints", ban)


def read_destinations(cib: Cib) -> dict[str, str]:
    """Return the node that each moved resource still prefers. Moves with a lifetime are left out."""
    destinations = {}
    for location in cib.constraints.all("rsc_location"):
        resource, node = location.get("rsc"), location.get("node")
        if resource and node and location.id == format_preference_id(resource):
            destinations[resource] = node
    return destinations


def read_bans(cib: Cib) -> dict[str, dict[str, str]]:
    """Return the ids of the -INFINITY location constraints that name a node, by resource and node."""
    bans: dict[str, dict[str, str]] = {}
    for location in cib.constraints.all("rsc_location"):
        node = location.get("node")
        resource = location.get("rsc")
        is_ban = parse_score(location.get("score")) == -INFINITY
        if node and resource and is_ban and location.get("role") not in _PROMOTED_ROLES:
            bans.setdefault(resource, {})[node] = location.id
    return bans


def read_ban_ends(cib: Cib) -> dict[tuple[str, str], float]:
    """Return the epoch time at which the ban of each (resource, node) pair ends, which is inf without a lifetime."""
    ends = {}
    for location in cib.constraints.all("rsc_location"):
        resource = location.get("rsc") or ""
        prefix = format_ban_id(resource, "")
        if location.id.startswith(prefix) and location.get("role") not in _PROMOTED_ROLES:
            for end in _list_lifetime_ends(location):
                ends[resource, location.id.removeprefix(prefix)] = end
    return ends | {(resource, node): inf for resource, nodes in read_bans(cib).items() for node in nodes}


def list_clearable(cib: Cib, resource: str) -> list[str]:
    """Return the IDs of the constraints that clearing a resource removes."""
    return [each.id for each in cib.constraints.children if each.get("rsc") == resource and is_clearable(each)]
