"""Format the failover table with one row per fault and one column per service."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from hasim.analysis.failover_table import FailoverRow, FailoverRowGroup, group_rows
from hasim.analysis.fault_injection import ServiceVerdict
from hasim.analysis.formatters.terminal import format_columns, wrap_text
from hasim.i18n import format_list, translate
from hasim.i18n.display import format_seconds
from hasim.simulator.stack.status.service_availability import ServicePartKind

MAX_ROWS: Final = 10
"""The maximum number of rows in the short report."""
MAX_LINES: Final = 15
"""The maximum number of lines in the short table. A row with long names wraps onto several lines."""
MAX_COLUMNS: Final = 3
"""The maximum number of service columns per table. The verbose report continues in additional tables."""
MAX_NAMES_LENGTH: Final = 24
"""The maximum length of a list of daemon or resource names. The short report replaces longer lists with a count."""
NO_EFFECT: Final = "-"


def format_fault_matrix(rows: Sequence[FailoverRow], services: Sequence[str], lang: str, *, verbose: bool) -> list[str]:
    """Format the table. Unless `verbose` is true, show only the worst faults and services, and count the rest."""
    if verbose:
        lines = _format_full_tables(rows, services, lang)
    else:
        lines = _format_short_table(rows, services, lang)
    return [*lines, *wrap_text(describe_harmless(rows, lang))]


def _format_full_tables(rows: Sequence[FailoverRow], services: Sequence[str], lang: str) -> list[str]:
    """Format every fault, in as many tables as the services need."""
    groups = group_rows(rows)
    lines = []
    for start in range(0, len(services), MAX_COLUMNS):
        columns = services[start : start + MAX_COLUMNS]
        # A harmless fault is listed once, in the first table.
        shown = [item for item in groups if _affects(item, columns) or (item.rows[0].is_harmless and start == 0)]
        lines += [*_format_groups(shown, columns, lang, abbreviate=False), ""]
    return lines


def _format_short_table(rows: Sequence[FailoverRow], services: Sequence[str], lang: str) -> list[str]:
    """Format the worst faults and services, and count the rest."""
    groups = group_rows(row for row in rows if not row.is_harmless)
    affected = [name for name in services if any(_affects(group, [name]) for group in groups)]
    worst = sorted(affected, key=lambda name: _measure_harm(groups, [name]), reverse=True)[:MAX_COLUMNS]
    columns = [name for name in affected if name in worst]
    kept, lines = _fit_worst_groups(groups, columns, lang)
    if omitted_faults := sum(len(group.rows) for group in groups if group not in kept):
        lines += wrap_text(translate("check.table.more", lang, count=omitted_faults))
    if omitted_services := len(affected) - len(columns):
        lines += wrap_text(translate("check.table.services", lang, count=omitted_services))
    return lines


def _fit_worst_groups(
    groups: Sequence[FailoverRowGroup], columns: Sequence[str], lang: str
) -> tuple[list[FailoverRowGroup], list[str]]:
    """Return the most harmful groups that fit in the short table, and the lines of that table."""
    visible = [group for group in groups if _affects(group, columns)]
    kept = sorted(visible, key=lambda group: _measure_harm([group], columns), reverse=True)[:MAX_ROWS]
    while True:
        lines = _format_groups([group for group in visible if group in kept], columns, lang, abbreviate=True)
        if len(lines) <= MAX_LINES or len(kept) == 1:
            return kept, lines
        kept.pop()


def _affects(group: FailoverRowGroup, services: Sequence[str]) -> bool:
    return any(item.service in services and item.verdict is not ServiceVerdict.STAYS for item in group.rows[0].outcomes)


def _measure_harm(groups: Sequence[FailoverRowGroup], services: Sequence[str]) -> tuple[int, float]:
    """Return the number of outages and the longest downtime."""
    outcomes = [outcome for group in groups for name in services for outcome in group.list_outcomes(name)]
    return sum(item.verdict.is_outage for item in outcomes), max((item.downtime or 0 for item in outcomes), default=0)


def _format_groups(
    groups: Sequence[FailoverRowGroup], services: Sequence[str], lang: str, *, abbreviate: bool
) -> list[str]:
    cells = [
        (describe_faults(group, lang, abbreviate=abbreviate), *(describe_cell(group, name, lang) for name in services))
        for group in groups
    ]
    return format_columns([(translate("check.table.fault", lang), *services), *cells]) if cells else []


def describe_harmless(rows: Sequence[FailoverRow], lang: str) -> str:
    """Describe how many faults interrupt no service."""
    return translate("check.harmless", lang, harmless=sum(row.is_harmless for row in rows), count=len(rows))


def describe_faults(group: FailoverRowGroup, lang: str, *, abbreviate: bool = False) -> str:
    """Describe the faults of a row group in one clause."""
    first = group.rows[0].event
    *names, last = [row.event.other for row in group.rows]
    pattern = "check.or" if len(names) == 1 else "check.or.serial"
    others = translate(pattern, lang, names=", ".join(names), last=last) if names else last
    if abbreviate and names and len(others) > MAX_NAMES_LENGTH:
        key = "check.table.daemons" if first.kind == "killed" else "check.table.resources"
        others = translate(key, lang, count=len(group.rows))
    return replace(first, other=others).describe(lang)


def describe_cell(group: FailoverRowGroup, service: str, lang: str) -> str:
    """Describe the effect of a row group on one service, with the range of its downtimes."""
    outcomes = group.list_outcomes(service)
    if not outcomes or (first := outcomes[0]).verdict is ServiceVerdict.STAYS:
        return NO_EFFECT
    if first.verdict.is_outage:
        return translate(f"check.cell.{'data' if first.conflict is ServicePartKind.DATA else first.verdict}", lang)
    nodes = format_list(list(first.nodes), lang)
    if first.downtime is None:
        return translate("check.cell.moves.untimed", lang, nodes=nodes)
    seconds = [outcome.downtime or 0 for outcome in outcomes]
    span = "-".join(dict.fromkeys(map(format_seconds, (min(seconds), max(seconds)))))
    duration = translate("check.cell.seconds", lang, seconds=span)
    return translate(f"check.cell.{first.verdict}", lang, nodes=nodes, duration=duration)
