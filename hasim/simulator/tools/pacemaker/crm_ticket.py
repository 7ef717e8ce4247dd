"""`crm_ticket`: shows and changes the tickets of a site."""

from hasim.core.cib import Cib, Element, write_xml
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.scheduler.model import Ticket
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.hash_order import sort_in_hash_order
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program
from hasim.simulator.tools.common.working_set import add_constraints, unpack_working_set
from hasim.simulator.tools.pacemaker.status_format.bans_and_tickets import sort_tickets

TOOL = load_tool("crm_ticket")
_QUERIES = ("info", "details", "raw", "query-xml", "constraints")
_CHANGES = ("grant", "revoke", "standby", "activate")
_TIMES = ("last-granted", "expires")
_FORBIDDEN, _MISSING, _USAGE = 4, 105, 64


@tool_program(TOOL)
def crm_ticket(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Run the last command given on the command line."""
    given = [name for name, _ in parsed.given]
    command = next((name for name in reversed(given) if name in (*_QUERIES, *_CHANGES)), "")
    if not command:
        return context.fail("crm_ticket: Must supply a command", _USAGE)
    if not parsed.get("ticket") and command in _CHANGES:
        return context.fail("crm_ticket: Must supply ticket ID with -t", _USAGE)
    try:
        return _run(context, parsed, command)
    except NotConnectedError as error:
        return context.fail(f"crm_ticket: Could not connect to the CIB: {error.reason}", error.status)


def _run(context: ProgramContext, parsed: ParsedArgs, command: str) -> int:
    cib = context.cluster.query()
    if command in ("info", "details", "raw"):
        return _list(context, cib, parsed, command)
    if command in ("query-xml", "constraints"):
        return _print_xml(context, cib, parsed, command)
    return _change(context, cib, parsed)


def _collect_tickets(context: ProgramContext, cib: Cib) -> list[Ticket]:
    """Return all tickets in the status section and in constraints."""
    cluster = unpack_working_set(cib, int(context.now), context.dialect)
    add_constraints(cluster)
    return sort_tickets(cluster)


def _list(context: ProgramContext, cib: Cib, parsed: ParsedArgs, command: str) -> int:
    tickets, wanted = _collect_tickets(context, cib), parsed.get("ticket")
    chosen = [ticket for ticket in tickets if wanted in ("", ticket.id)]
    if wanted and not chosen:
        return context.fail(f"crm_ticket: No such ticket '{wanted}'", _MISSING)
    for ticket in chosen:
        context.out(
            f"{ticket.id}\n" if command == "raw" else _format_ticket(context, ticket, command == "details") + "\n"
        )
    return 0


def _format_ticket(context: ProgramContext, ticket: Ticket, details: bool) -> str:
    text = f"{ticket.id}\t{'granted' if ticket.granted else 'revoked'}{'[standby]' if ticket.standby else '':>10}"
    facts = _list_attributes(ticket)
    if details:
        listed = ", ".join(f"{name}={_format_attribute(context, name, value)}" for name, value in facts)
        return f"{text} ({listed})" if listed else text
    granted = dict(facts).get("last-granted")
    return text if granted is None else f"{text} last-granted={_format_attribute(context, 'last-granted', granted)}"


def _list_attributes(ticket: Ticket) -> list[tuple[str, str]]:
    return sort_in_hash_order(
        [attribute for attribute in ticket.attributes.items() if attribute[0] != "id"], lambda pair: pair[0]
    )


def _format_attribute(context: ProgramContext, name: str, value: str) -> str:
    """Format a ticket attribute, showing timestamps as dates."""
    if name not in _TIMES:
        return value
    try:
        return f"'{context.format_ctime(int(value))}'"
    except ValueError:
        return "'(null)'" if not value else f"'{context.format_ctime(0)}'"


def _get_state(cib: Cib, ticket: str) -> Element | None:
    tickets = cib.status.first("tickets")
    return next((state for state in tickets.all("ticket_state") if state.id == ticket), None) if tickets else None


def _print_xml(context: ProgramContext, cib: Cib, parsed: ParsedArgs, command: str) -> int:
    wanted = parsed.get("ticket")
    if command == "constraints":
        elements = [
            constraint for constraint in cib.constraints.all("rsc_ticket") if wanted in ("", constraint.get("ticket"))
        ]
        title, doing = "Constraints XML", "show ticket constraints"
    else:
        state = _get_state(cib, wanted) if wanted else cib.status.first("tickets")
        elements = [state] if state is not None else []
        title, doing = "State XML", "query ticket XML"
    if not elements:
        return context.fail(f"crm_ticket: Could not {doing}: No such device or address", _MISSING)
    shown = elements[0] if len(elements) == 1 else Element("xpath-query", {}, tuple(elements))
    context.out(f"{title}:\n\n{write_xml(shown)}")
    return 0


def _change(context: ProgramContext, cib: Cib, parsed: ParsedArgs) -> int:
    wanted, changes = parsed.get("ticket"), _collect_changes(parsed)
    known = _get_state(cib, wanted)
    if "granted" in changes and "force" not in parsed:
        if changes["granted"] == "true":
            context.out(_format_grant_warning(wanted))
        else:
            context.out(_format_revoke_warning(wanted))
        return context.fail("crm_ticket: Ticket modification not allowed", _FORBIDDEN)
    if changes.get("granted") == "true" and not _is_granted(known):
        changes["last-granted"] = str(int(context.now))
    changed = _apply_changes(cib, wanted, changes)
    if changed is not cib:
        context.cluster.replace(changed, client="crm_ticket", user=context.user)
    return 0


def _collect_changes(parsed: ParsedArgs) -> dict[str, str]:
    """Return the attributes to change."""
    fixed = {"grant": ("granted", "true"), "revoke": ("granted", "false")}
    fixed |= {"standby": ("standby", "true"), "activate": ("standby", "false")}
    changes: dict[str, str] = {}
    for name, _ in parsed.given:
        if name in fixed:
            attribute, wanted = fixed[name]
            changes[attribute] = wanted
    return changes


def _is_granted(state: Element | None) -> bool:
    return state is not None and state.get("granted") == "true"


def _apply_changes(cib: Cib, ticket: str, changes: dict[str, str]) -> Cib:
    state = _get_state(cib, ticket)
    if state is not None:
        return cib.edit(state, state.with_attributes(changes))
    fresh = Element("ticket_state", {"id": ticket, **changes})
    tickets = cib.status.first("tickets")
    if tickets is None:
        return cib.with_section(cib.status.with_child(Element("tickets", {}, (fresh,))))
    return cib.edit(tickets, tickets.with_child(fresh))


def _format_grant_warning(ticket: str) -> str:
    return (
        f"This command cannot help you verify whether '{ticket}' has been already granted elsewhere.\n"
        f"If you really want to grant '{ticket}' to this site now, and you know what you are doing,\n"
        "please specify --force.\n"
    )


def _format_revoke_warning(ticket: str) -> str:
    return (
        f"Revoking '{ticket}' can trigger the specified 'loss-policy'(s) relating to '{ticket}'.\n\n"
        f"You can check that with:\ncrm_ticket --ticket {ticket} --constraints\n\n"
        f"Otherwise before revoking '{ticket}', you may want to make '{ticket}' standby with:\n"
        f"crm_ticket --ticket {ticket} --standby\n\n"
        f"If you really want to revoke '{ticket}' from this site now, and you know what you are doing,\n"
        "please specify --force.\n"
    )
