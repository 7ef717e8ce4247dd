"""The output of ``systemctl status`` for one unit, in the format of the installed systemd version."""

from collections.abc import Iterator

from hasim.simulator.linux.machine import UnitState
from hasim.simulator.linux.process import Process
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.system.journalctl import filter_unit_lines
from hasim.simulator.linux.services import systemd
from hasim.simulator.linux.services.unit_state_machine import get_signal_name, get_status_name
from hasim.simulator.linux.services.unitfile import UnitFile, get_enablement
from hasim.simulator.linux.time_formats import format_systemd_time


def print_status(context: MachineContext, name: str, journal_lines: int = 10) -> int:
    """Print the status of a unit and the last lines of its journal.

    Returns the exit status: 0 if the unit is active, 3 if it is not, and 4 if it does not exist.
    """
    unit = systemd.get_unit_file(context.machine, name)
    if unit is None:
        context.err(format_not_found(name))
        return 4
    state = systemd.get_state(context.machine, name)
    if systemd.has_changed_on_disk(context.machine, name):
        context.err(f"Warning: {name} changed on disk. Run 'systemctl daemon-reload' to reload units.\n")
    for line in _format_lines(context, unit, state):
        context.out(line + "\n")
    recent = filter_unit_lines(context, unit)[-journal_lines:] if journal_lines else []
    if recent:
        context.out("\n" + "".join(line + "\n" for line in recent))
    return 0 if state.active in ("active", "reloading") else 3


def format_not_found(name: str) -> str:
    """Format the error message for a unit that has no file."""
    return f"Unit {name} could not be found.\n"


def _format_lines(context: MachineContext, unit: UnitFile, state: UnitState) -> Iterator[str]:
    old = context.dialect.has_systemd_219
    pad = 0 if old else 2
    mark = "●" if state.active != "inactive" or old else "○"
    yield f"{'×' if state.active == 'failed' and not old else mark} {unit.name} - {unit.description}"
    preset = "vendor preset: disabled" if old else "preset: disabled"
    yield f"{' ' * pad}   Loaded: loaded ({unit.path}; {get_enablement(context.tree, unit)}; {preset})"
    yield f"{' ' * pad}   Active: {_format_active_state(context, state)}"
    documents = [word for value in unit.get_all("Unit", "Documentation") for word in value.split()]
    for index, document in enumerate(documents):
        yield f"{' ' * pad}     {'Docs:' if not index else '     '} {document}"
    if state.main_pid:
        yield f"{' ' * pad} Main PID: {state.main_pid} {_format_main_process(context, state)}"
    members = [p for p in context.machine.processes.by_pid.values() if p.unit == unit.name]
    if members:
        if not old:
            yield f"      Tasks: {len(members)}"
        yield f"{' ' * pad}   CGroup: /system.slice/{unit.name}"
        yield from _format_process_tree(members, " " * (11 + pad))


def _format_active_state(context: MachineContext, state: UnitState) -> str:
    text = f"{state.active} ({state.sub})"
    if state.active == "failed" or state.sub == "auto-restart":
        text = f"{state.active} ({state.sub if state.sub == 'auto-restart' else 'Result: ' + state.result})"
        if state.sub == "auto-restart":
            text += f" (Result: {state.result})"
    if not state.since and state.active == "inactive":
        return text
    epoch = context.sim.start + state.since / 1000
    ago = _format_time_span((context.sim.time - state.since) // 1000)
    return f"{text} since {format_systemd_time(epoch, context.sim.timezone)}; {ago} ago"


def _format_time_span(seconds: int) -> str:
    """Format a time span as systemd does, using its two largest units."""
    days, hours, minutes = seconds // 86400, seconds // 3600 % 24, seconds // 60 % 60
    if days:
        return f"{days} day{'s' if days > 1 else ''} {hours}h" if hours else f"{days} day{'s' if days > 1 else ''}"
    if hours:
        return f"{hours}h {minutes}min" if minutes else f"{hours}h"
    if minutes:
        return f"{minutes}min {seconds % 60}s" if minutes < 10 and seconds % 60 else f"{minutes}min"
    return f"{seconds}s"


def _format_main_process(context: MachineContext, state: UnitState) -> str:
    process = context.machine.find_process(state.main_pid)
    if process is not None and state.active != "failed":
        return f"({process.name})"
    if state.signal:
        return f"(code=killed, signal={get_signal_name(state.signal)})"
    return f"(code=exited, status={state.status}/{get_status_name(state.status)})"


def _format_process_tree(members: list[Process], indent: str) -> Iterator[str]:
    for index, process in enumerate(sorted(members, key=lambda each: each.pid)):
        yield f"{indent}{'└─' if index == len(members) - 1 else '├─'}{process.pid} {process.command}"
