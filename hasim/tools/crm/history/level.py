"""The level ``crm history`` and its commands about events: what happened, according to the logs of all nodes."""

from __future__ import annotations

import re

from hasim.cib import Unsupported
from hasim.linux.programs.system.timespec import parse_timespec
from hasim.tools.crm.command_tree import CommandError, CommandLevel
from hasim.tools.crm.history.events import LogLine
from hasim.tools.crm.history.state import HistoryState, collect_events, find_period_end, format_datetime, get_report
from hasim.tools.crm.shell import CrmShell


def _reset_time_span(shell: CrmShell) -> bool:
    """Reset the time span to the last hour; called when the level is left."""
    if isinstance(shell.report, HistoryState):
        shell.report.reset_time_span(shell.context.now)
    return True


LEVEL = CommandLevel("history", "what happened: events, logs, transitions", on_leave=_reset_time_span)
_LAST = 20
"""The number of transitions that ``crm history info`` lists."""


def _print(shell: CrmShell, lines: list[LogLine]) -> None:
    _, report = get_report(shell)
    shell.console.page(report.format_lines(line for line in lines if report.is_in_span(line)))


@LEVEL.command("source", "[src]")
def show_source(shell: CrmShell, arguments: list[str]) -> None:
    """show the source of the report, which is always the live cluster: source [live]"""
    if not arguments:
        shell.console.out("Current source: live")
    elif arguments[0] != "live":
        raise Unsupported(f"crm history source {arguments[0]}")


@LEVEL.command("limit", "[from_time] [to_time]", aliases=("timeframe",))
def set_limit(shell: CrmShell, arguments: list[str]) -> bool:
    """limit the time range (to the last hour by default): limit [FROM [TO]]"""
    context, report = get_report(shell)
    times = []
    for text in arguments:
        parsed = parse_timespec(text, context.now, context.sim.timezone) if text else None
        if text and parsed is None:
            raise Unsupported(f"crm history limit with the time '{text}'")
        times.append(parsed)
    since, until = (*times, None, None)[:2]
    if since is not None and until is not None and since == until:
        shell.console.error(f"{' - '.join(arguments)}: To and from dates cannot be the same")
        return False
    if since is not None and until is not None and until < since:
        since, until = until, since
    report.reset_time_span(context.now)
    if any(arguments):
        report.since, report.until = since or 0.0, until
    return True


@LEVEL.command("refresh", "[force]")
def refresh(shell: CrmShell, arguments: list[str]) -> None:
    """collect the logs again"""
    if arguments and arguments[0] not in ("", "force", "--force"):
        raise CommandError(f"Expected 'force' or '--force' (was '{arguments[0]}')")
    collect_events(shell, again=True)


@LEVEL.command("detail", "detail_lvl")
def set_detail(shell: CrmShell, arguments: list[str]) -> None:
    """set the level of detail for events: detail {0|1}"""
    if arguments[0] not in ("0", "1"):
        raise CommandError(f"Expected '0' or '1' (was '{arguments[0]}')")
    get_report(shell)[1].detail = int(arguments[0])


@LEVEL.command("setnodes", "[args ...]")
def set_nodes(shell: CrmShell, arguments: list[str]) -> None:
    """limit the logs to these nodes: setnodes NODE..."""
    get_report(shell)[1].nodes = tuple(arguments)


@LEVEL.command("exclude", "[arg]")
def exclude(shell: CrmShell, arguments: list[str]) -> bool:
    """hide matching lines, or list the patterns if there is no argument: exclude [PATTERN|clear]"""
    report, _ = collect_events(shell)
    if not arguments or not arguments[0]:
        shell.console.out("\n".join(report.excluded))
    elif arguments[0] == "clear":
        report.excluded.clear()
    else:
        try:
            re.compile(arguments[0])
        except re.error as error:
            shell.console.error(f"bad regex {arguments[0]}: {error}")
            return False
        report.excluded.append(arguments[0])
    return True


@LEVEL.command("info")
def show_info(shell: CrmShell, arguments: list[str]) -> None:
    """show a summary of the report"""
    report, events = collect_events(shell)
    context, _ = get_report(shell)
    shown = report.list_transitions(events)
    names = [f"{transition.number}{'*' if transition.tags else ''}" for transition in shown[-_LAST:]]
    until = report.until if report.until is not None else find_period_end(events)
    created = context.format_ctime(context.now).split()
    rows = {
        "Source": "live",
        "Created on": " ".join([*created[:-1], "CST", created[-1]]),  # crmsh 4.4.1 writes CST in every time zone
        "By": "report -Z -Q -f " + context.format_ctime(report.since),
        "Period": f"{format_datetime(shell, report.since)} - {format_datetime(shell, until)}",
        "Nodes": " ".join(events.lines),
        "Groups": " ".join(events.list_members("group")),
        "Clones": " ".join(events.list_members("clone", "master")),
        "Resources": " ".join(events.primitives),
        "Transitions": ("... " if len(shown) > _LAST else "") + " ".join(names),
    }
    shell.console.page("\n".join(f"{name}: {value}" for name, value in rows.items()))


@LEVEL.command("events")
def show_events(shell: CrmShell, arguments: list[str]) -> None:
    """show events of all kinds"""
    _print(shell, collect_events(shell)[1].all)


@LEVEL.command("resource", "[args ...]")
def show_resource_events(shell: CrmShell, arguments: list[str]) -> None:
    """show resource events: resource [RESOURCE...]"""
    events = collect_events(shell)[1]
    _print(shell, events.select("resource", events.expand_names(arguments)))


@LEVEL.command("node", "[args ...]")
def show_node_events(shell: CrmShell, arguments: list[str]) -> None:
    """show node events: node [NODE...]"""
    _print(shell, collect_events(shell)[1].select("node", arguments))


@LEVEL.command("log", "[args ...]")
def show_log(shell: CrmShell, arguments: list[str]) -> None:
    """show the logs of all nodes (node arguments are ignored, as in crmsh 4.4.1): log"""
    _print(shell, collect_events(shell)[1].log)


def _do_nothing(shell: CrmShell, arguments: list[str]) -> None:
    """Serve as a placeholder for unsupported commands; never called."""


for _name, _usage, _help in (
    ("graph", "t [args ...]", "draw the configuration at a transition"),
    ("wdiff", "t1 t2 [args ...]", "compare two transitions word by word"),
    ("session", "[subcmd] [name]", "manage history sessions"),
):
    LEVEL.command(_name, _usage, help=_help, modelled=False)(_do_nothing)
