"""Format a transition summary as it appears in crm_simulate and the scheduler log.

Corresponds to `rsc_action_item` in Pacemaker.
"""

from collections.abc import Iterator

from hasim.core.roles import Role
from hasim.core.scheduler.summary import ResourceRow, TransitionSummary


def compute_column_widths(summary: TransitionSummary, known: tuple[int, int] = (5, 5)) -> tuple[int, int]:
    """Return the widths of the resource and detail columns, using ``known`` as the minimum widths."""
    id_width, detail_width = known
    for row in summary.resources:
        if len(row.resource) > id_width:
            id_width = len(row.resource) + 2
        detail_width = max(detail_width, len(_format_details(row)))
    return id_width, detail_width


def format_summary(summary: TransitionSummary, known: tuple[int, int] = (5, 5)) -> Iterator[str]:
    """Yield the lines of the transition summary, with aligned columns."""
    for fence in summary.fencing:
        launcher = f" (resource: {fence.launcher})" if fence.launcher else ""
        yield f"Fence ({fence.operation}) {fence.node}{launcher} '{fence.reason}'"
    id_width, detail_width = compute_column_widths(summary, known)
    for row in summary.resources:
        why = _format_reason(row)
        line = f"{row.verb:<8}   {row.resource:<{id_width}}   ( {_format_details(row):>{detail_width}} )"
        yield f"{line}  {why}" if why else line


def _format_details(row: ResourceRow) -> str:
    """Return the change of node and role, such as ``node1 -> node2``."""
    before, after = row.role.text, row.next_role.text
    origin, destination = row.origin, row.destination
    with_roles = row.role > Role.STARTED or row.next_role > Role.UNPROMOTED
    same_role, same_host = row.role is row.next_role, origin == destination
    if not origin:
        return f"{before} -> {after} {destination}" if with_roles else destination
    if not destination:
        return f"{before} {origin}" if with_roles else origin
    if same_role and same_host:
        return f"{before} {origin}" if with_roles else origin
    if same_role:
        return f"{origin} -> {destination} {before}" if with_roles else f"{origin} -> {destination}"
    if same_host:
        return f"{before} -> {after} {origin}"
    return f"{before} {origin} -> {after} {destination}"


def _format_reason(row: ResourceRow) -> str:
    if row.reason:
        return f"due to {row.reason}" + ("" if row.runnable else " (blocked)")
    return "" if row.runnable else "blocked"
