"""`pcs constraint ticket`: constraints that make resources depend on tickets."""

from hasim.core.cib import Cib, Element
from hasim.simulator.linux.program_notes import Refusal
from hasim.simulator.tools.pcs.arguments import parse_assignments
from hasim.simulator.tools.pcs.command_registry import command, register_deprecated
from hasim.simulator.tools.pcs.constraint.config_text import format_ticket
from hasim.simulator.tools.pcs.constraint.general_commands import format_tickets
from hasim.simulator.tools.pcs.constraint.sets import add_sets, find_resource_error
from hasim.simulator.tools.pcs.constraint.validation import add_constraint
from hasim.simulator.tools.pcs.error_messages import format_invalid_options, format_invalid_value
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_new_id_error, make_unique_id, sanitize_id
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.roles import get_schema_role, modernize_role

_POLICIES = ("demote", "fence", "freeze", "stop")


@command(
    "constraint ticket add",
    "<ticket> [<role>] <resource> [loss-policy=<policy>] [id=<id>]",
    options="--force -f",
    min_args=2,
)
def add_ticket(run: Invocation, words: list[str]) -> None:
    """Make a resource depend on a ticket."""
    ticket, rest = words[0], words[1:]
    plain = [word for word in rest if "=" not in word]
    if len(plain) not in (1, 2) or rest[: len(plain)] != plain:
        raise PcsUsageError
    role, resource = plain if len(plain) == 2 else ("", plain[0])
    options = parse_assignments(rest[len(plain) :])
    if "rsc-role" in options:
        raise PcsUsageError("Resource role must not be specified among options, specify it before resource id")
    _add(run, ticket, role, resource, options)


def _add(run: Invocation, ticket: str, role: str, resource: str, options: dict[str, str]) -> None:
    cib = run.cib
    problem = find_resource_error(run, cib, resource)
    if problem:
        raise PcsError(problem)
    unknown = [name for name in options if name not in ("id", "loss-policy")]
    if unknown:
        run.error(format_invalid_options(unknown, ("id", "loss-policy")))
    policy = options.get("loss-policy")
    if policy is not None and policy not in _POLICIES:
        run.error(format_invalid_value("loss-policy", policy, format_quoted_list(_POLICIES)))
    normal = modernize_role(role.capitalize())
    if role and role.capitalize() not in run.release.roles:
        run.error(format_invalid_value("rsc-role", role, format_quoted_list(run.release.roles)))
    if role and normal != role.capitalize():
        run.warn_deprecated(
            f"Value '{role}' of option role is deprecated and should not be used, use '{normal}' value instead"
        )
    run.raise_if_failed()
    stored = get_schema_role(cib, normal)
    part = f"-{stored}" if role else ""
    id = options.get("id") or make_unique_id(sanitize_id(f"ticket-{ticket}-{resource}{part}"), collect_used_ids(cib))
    if "id" in options and (problem := find_new_id_error(id, collect_used_ids(cib), "constraint id")):
        run.abort(problem)
    attributes = {**({"loss-policy": policy} if policy else {}), **({"rsc-role": stored} if role else {})}
    element = Element("rsc_ticket", {**attributes, "rsc": resource, "ticket": ticket, "id": id})
    _check_duplicates(run, cib, element)
    run.store(add_constraint(cib, element))


def _check_duplicates(run: Invocation, cib: Cib, element: Element) -> None:
    key = _get_ticket_key(element)
    same = [constraint for constraint in cib.constraints.all("rsc_ticket") if _get_ticket_key(constraint) == key]
    if same:
        lines = [f"  {format_ticket(constraint, with_ids=True)}" for constraint in same]
        run.err("\n".join(["Duplicate constraints:", *lines]))
        run.context.notes.refuse(Refusal.ALREADY_EXISTS)
        run.error_unless_forced("duplicate constraint already exists")
        run.raise_if_failed()


def _get_ticket_key(element: Element) -> tuple[str | None, ...]:
    """Return a key for detecting duplicate ticket constraints, based on ticket, resource, and role."""
    return element.get("ticket"), element.get("rsc"), modernize_role(element.get("rsc-role") or "")


def _check_options(run: Invocation, options: dict[str, str]) -> dict[str, str]:
    """Check the options of a ticket constraint with resource sets."""
    if "ticket" not in options:
        raise PcsError("required option 'ticket' is missing")
    policy = options.get("loss-policy")
    if policy is not None and policy not in _POLICIES:
        raise PcsError(format_invalid_value("loss-policy", policy, format_quoted_list(_POLICIES)))
    return options


@command(
    "constraint ticket set",
    "<resource>... [<option>=<value>...] [set <resource>...]... setoptions ticket=<ticket> [<option>=<value>...]",
    options="--force -f",
)
def add_ticket_set(run: Invocation, words: list[str]) -> None:
    """Make sets of resources depend on a ticket."""
    add_sets(run, words, "rsc_ticket", ("loss-policy", "ticket"), _check_options)


@command("constraint ticket delete|remove", "<ticket> <resource>", options="-f", nargs=2)
def delete_ticket(run: Invocation, words: list[str]) -> None:
    """Remove a resource's dependency on a ticket."""
    cib = run.cib
    matches = [constraint for constraint in cib.constraints.all("rsc_ticket") if constraint.get("ticket") == words[0]]
    removed = [constraint for constraint in matches if constraint.get("rsc") == words[1]]
    if not removed:
        raise PcsError("no matching ticket constraint found")
    for constraint in removed:
        cib = cib.edit(constraint, None)
    run.store(cib)


@command("constraint ticket config", "", options="-f --full", default_of="constraint ticket", nargs=0)
def show_tickets(run: Invocation, words: list[str]) -> None:
    """Show ticket constraints."""
    run.out("\n".join(format_tickets(run.cib, with_ids="--full" in run.options)))


register_deprecated("constraint ticket show", "constraint ticket config")
