"""The `pcs constraint` commands that apply to all types of constraints."""

from hasim.core.cib import Cib
from hasim.simulator.tools.pcs.command_registry import command, register_deprecated
from hasim.simulator.tools.pcs.constraint.config_text import (
    format_colocation,
    format_constraints,
    format_locations,
    format_order,
    format_ticket,
)
from hasim.simulator.tools.pcs.errors import PcsExit
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.references import find_referring_constraints


def format_orders(cib: Cib, *, with_ids: bool) -> list[str]:
    """Return the lines that list all order constraints."""
    return format_constraints(
        "Ordering Constraints:", cib.constraints.all("rsc_order"), format_order, with_ids=with_ids
    )


def format_colocations(cib: Cib, *, with_ids: bool) -> list[str]:
    """Return the lines that list all colocation constraints."""
    colocations = cib.constraints.all("rsc_colocation")
    return format_constraints("Colocation Constraints:", colocations, format_colocation, with_ids=with_ids)


def format_tickets(cib: Cib, *, with_ids: bool) -> list[str]:
    """Return the lines that list all ticket constraints."""
    return format_constraints(
        "Ticket Constraints:", cib.constraints.all("rsc_ticket"), format_ticket, with_ids=with_ids
    )


@command("constraint config", "[--full] [--all]", options="--all -f --full", default_of="constraint")
def show_config(run: Invocation, words: list[str]) -> None:
    """Show all constraints."""
    ids, cib = "--full" in run.options, run.cib
    lines = format_locations(cib, run.context.now, with_ids=ids, expired="--all" in run.options)
    lines += format_orders(cib, with_ids=ids) + format_colocations(cib, with_ids=ids)
    lines += format_tickets(cib, with_ids=ids)
    run.out("\n".join(lines))


register_deprecated("constraint list|show", "constraint config")


@command("constraint delete|remove", "<constraint or rule id>...", options="-f", min_args=1)
def delete(run: Invocation, words: list[str]) -> None:
    """Remove constraints or their rules by ID."""
    missing = False
    for id in words:
        cib = _remove_by_id(run.cib, id)
        if cib is None:
            run.err(f"Error: Unable to find constraint - '{id}'")
            missing = True
        else:
            run.store(cib)
    if missing:
        raise PcsExit


def _remove_by_id(cib: Cib, id: str) -> Cib | None:
    """Return the CIB without the constraint or rule with this id, or None if there is none."""
    match = next(
        (constraint for constraint in cib.constraints.children if constraint.id == id and constraint.tag != "#comment"),
        None,
    )
    if match is not None:
        return cib.edit(match, None)
    for constraint in cib.constraints.children:
        for rule in constraint.all("rule"):
            if rule.id == id:
                return cib.edit(constraint if len(constraint.all("rule")) == 1 else rule, None)
    return None


@command("constraint ref", "<resource id>...", options="-f", min_args=1)
def show_references(run: Invocation, words: list[str]) -> None:
    """List the constraints that refer to the given resources."""
    for id in words:
        plain, sets = find_referring_constraints(run.cib, id)
        run.out("\n".join([f"Resource: {id}", *(f"  {line}" for line in [*plain, *sorted(sets)] or ["No Matches."])]))
