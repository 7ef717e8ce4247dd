"""The lists of negative location constraints and of tickets."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass

from hasim.core.cib import INFINITY
from hasim.core.cib.value_parsing import parse_integer
from hasim.core.scheduler.model import Location, Node, NodeScore, Role, Ticket, WorkingSet
from hasim.simulator.tools.common.hash_order import sort_in_hash_order
from hasim.simulator.tools.pacemaker.status_format.display_options import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.nodes import format_node_name


@dataclass(frozen=True, slots=True)
class Ban:
    """A location constraint, or one of its rules, with a negative score for a resource on a node."""

    id: str
    resource: str
    node: Node
    score: int
    promoted: bool
    """Whether it applies to the promoted role only."""


def list_bans(cluster: WorkingSet, style: DisplayOptions, prefix: str = "") -> Iterator[Ban]:
    """Yield the bans of all location constraints whose id begins with `prefix`, one for each resource and node.

    Constraints are listed in reverse order and must already be unpacked.
    """
    for location in reversed(cluster.locations):
        resource = location.resource
        if not style.is_resource_visible(resource.id, resource.top.id):
            continue
        name = (resource.in_clone or resource).id
        for entry in _sort_entries(location, cluster):
            id = entry.rule or location.id
            if entry.score < 0 and id.startswith(prefix):
                yield Ban(id, name, entry.node, entry.score, location.role is Role.PROMOTED)


def _sort_entries(location: Location, cluster: WorkingSet) -> list[NodeScore]:
    """Return the entries of a constraint with the last node first, except for a rule with ``boolean-op="or"``."""
    rule = cluster.cib.by_id(next((entry.rule for entry in location.entries if entry.rule), ""))
    alternatives = rule is not None and rule.get("boolean-op") == "or"
    return list(location.entries) if alternatives else list(reversed(location.entries))


def format_bans(cluster: WorkingSet, style: DisplayOptions, prefix: str = "") -> list[str]:
    """Return one line per ban; see `list_bans`."""
    role = "as master " if style.dialect.has_master_role_names else "in Promoted role "
    return [
        f"{ban.id}\tprevents {ban.resource} from running {role * ban.promoted}on {format_node_name(ban.node, style)}"
        for ban in list_bans(cluster, style, prefix)
    ]


def sort_tickets(cluster: WorkingSet) -> list[Ticket]:
    """Return the tickets in hash table order, as the real tools list them."""
    return sort_in_hash_order(cluster.tickets.values(), lambda ticket: ticket.id)


def format_tickets(
    cluster: WorkingSet, calendar: Callable[[float], str], style: DisplayOptions, *, gap: str = " "
) -> list[str]:
    """Return one line per ticket: granted or revoked, and when it was last granted."""
    lines = []
    for ticket in sort_tickets(cluster):
        text = f"{ticket.id}{'' if style.dialect.uses_legacy_status_format else ':'}"
        text += (
            f"{chr(9) if style.dialect.uses_legacy_status_format else gap}{'granted' if ticket.granted else 'revoked'}"
        )
        text += " [standby]" if ticket.standby else ""
        granted = get_grant_time(ticket.attributes)
        text += f' last-granted="{calendar(granted)}"' if granted >= 0 else ""
        lines.append(text)
    return lines


def get_grant_time(attributes: dict[str, str]) -> int:
    """Return a ticket's last grant time in epoch seconds (-1 if it was never granted, 0 if the value is invalid)."""
    text = attributes.get("last-granted")
    return -1 if text is None else min(parse_integer(text) or 0, INFINITY**2)
