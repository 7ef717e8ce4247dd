"""Ticket constraints, which allow a resource to run only while the cluster holds a ticket.

Corresponds to `pcmk__unpack_rsc_ticket` and `unpack_ticket_state` in Pacemaker.
"""

from hasim.core.cib.element import Element
from hasim.core.constraints import Ticket, TicketConstraint
from hasim.core.resource import Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.ban_scores import ban_everywhere
from hasim.core.scheduler.constraint_targets import iter_sets, list_members, resolve
from hasim.core.scheduler.reason import ActionReason, ReasonKind
from hasim.core.scheduler.unclean_nodes import request_fencing
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import CauseDetail, CauseKind


def unpack_ticket(cluster: WorkingSet, element: Element) -> None:
    """Unpack one ``rsc_ticket`` element, and apply its loss-policy if the ticket is not granted."""
    name = element.get("ticket")
    if not name:
        return
    cluster.tickets.setdefault(name, Ticket(name))
    sets = list(iter_sets(cluster, element))
    role = element.get("rsc-role")
    for resource_set in sets:
        for resource in list_members(cluster, resource_set):
            _add_ticket_constraint(cluster, element, resource, resource_set.get("role"))
    if not sets:
        for resource in resolve(cluster, element.get("rsc") or ""):
            _add_ticket_constraint(cluster, element, resource, role)


def _add_ticket_constraint(cluster: WorkingSet, element: Element, resource: Resource, role_text: str | None) -> None:
    """Make a resource depend on a ticket, and apply the loss-policy if the ticket is not granted or is in standby."""
    role = Role.parse(role_text)
    if role is Role.STARTED:
        role = Role.UNKNOWN
    policy = _read_loss_policy(cluster, element.get("loss-policy"), role)
    constraint = TicketConstraint(element.id, resource, element.get("ticket") or "", policy, role)
    resource.tickets.append(constraint)
    cluster.ticket_constraints.append(constraint)
    ticket = cluster.tickets[constraint.ticket]
    if not ticket.granted or ticket.standby:
        for leaf in resource.leaves():
            _apply_loss_policy(cluster, leaf, constraint, ticket)


def _read_loss_policy(cluster: WorkingSet, text: str | None, role: Role) -> str:
    """Return the effective loss-policy. It defaults to ``demote`` for the promoted role, and otherwise to ``stop``."""
    policy = text or ""
    if policy == "fence" and not cluster.options.fencing_enabled:
        return "stop"
    if policy in ("stop", "demote", "freeze", "fence"):
        return policy
    return "demote" if role is Role.PROMOTED else "stop"


def _apply_loss_policy(cluster: WorkingSet, leaf: Primitive, constraint: TicketConstraint, ticket: Ticket) -> None:
    """React to a ticket that is revoked or in standby. The promoted role is withheld later, in `promotable`."""
    policy, role = constraint.loss_policy, constraint.role
    # A ticket in standby, or an inactive resource, is no reason to fence or freeze.
    if ticket.granted or not leaf.active_on:
        if role is not Role.PROMOTED or policy == "stop":
            _ban(leaf, constraint)
        return
    has_role = role in (Role.UNKNOWN, leaf.role)
    match policy:
        case "stop":
            _ban(leaf, constraint)
        case "demote" if role is not Role.PROMOTED:
            _ban(leaf, constraint)
        case "fence" if has_role:
            _ban(leaf, constraint)
            for node in leaf.active_on:
                request = request_fencing(cluster, node, ActionReason(ReasonKind.TICKET))
                if request is not None:
                    # Create the action in the order of the constraints, so that its ID matches Pacemaker's.
                    cluster.constraint_log.append(cluster.requested_actions.pop())
        case "freeze" if has_role:
            leaf.managed = False
            leaf.blocked = True


def _ban(leaf: Primitive, constraint: TicketConstraint) -> None:
    ban_everywhere(leaf, CauseKind.TICKET, id=constraint.id, detail=CauseDetail.of("ticket", ticket=constraint.ticket))
