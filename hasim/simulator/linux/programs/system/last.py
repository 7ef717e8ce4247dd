"""The ``last`` command, which lists a machine's boots and shutdowns."""

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from hasim.core.cib import Unsupported
from hasim.simulator.linux.machine import Boot
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import command, getopt, parse_integer
from hasim.simulator.linux.programs.system.system_info import get_kernel_release
from hasim.simulator.linux.time_formats import DAYS, format_syslog_time, to_local_time

_LINES = {"reboot": "system boot", "shutdown": "system down", "runlevel": "(to lvl 3)"}


class _Entry(NamedTuple):
    """A pseudo-user's record. The times are in ms, and ``end`` is None while it is "still running"."""

    user: str
    start: int
    end: int | None


def _list_entries(boots: Sequence[Boot]) -> Iterator[_Entry]:
    """Yield the records, newest first.

    A crash leaves no record. As in util-linux 2.38, such a boot seems to last until the next orderly shutdown.
    """
    next_boot = next_shutdown = None
    for boot in reversed(boots):
        if boot.shutdown is not None:
            yield _Entry("shutdown", boot.shutdown, next_boot)
            next_boot = next_shutdown = boot.shutdown
        yield _Entry("runlevel", boot.time, next_boot)
        yield _Entry("reboot", boot.time, next_shutdown)
        next_boot = boot.time


def _format_duration(seconds: int) -> str:
    days, minutes = divmod(seconds // 60, 24 * 60)
    clock = f"{minutes // 60:02d}:{minutes % 60:02d}"
    return f"({days}+{clock})" if days else f" ({clock})"


@command("last")
def last(context: MachineContext, arguments: list[str]) -> int:
    """List boots and, with ``-x``, shutdowns (``last [-xF] [-n COUNT] [reboot] [shutdown]``). Logins are not listed."""
    arguments = [re.sub(r"^-(\d+)$", r"-n\1", word) for word in arguments]
    parsed = getopt("last", arguments, "xFn:", ("system", "fulltimes", "limit="))
    if others := [user for user in parsed.operands if user not in _LINES]:
        raise Unsupported(f"the login records of {others[0]} (use last reboot or last -x)")
    limit = parse_integer("last", parsed.get_either("n", "limit", default="0"), "failed to parse number")
    users = set(_LINES if parsed.has("x", "system") else ["reboot"]) & set(parsed.operands or _LINES)
    entries = [entry for entry in _list_entries(context.machine.boots) if entry.user in users]
    is_full, kernel = parsed.has("F", "fulltimes"), get_kernel_release(context.machine)

    def format_time(time: int) -> str:
        epoch, timezone = context.sim.start + time // 1000, context.sim.timezone
        moment = to_local_time(epoch, timezone)
        return f"{DAYS[moment.weekday()]} {format_syslog_time(epoch, timezone)} {moment.year}"

    for user, start, end in entries[: limit if limit > 0 else None]:
        until = "  still running"
        if end is not None:
            until = f"- {format_time(end)[slice(None) if is_full else slice(11, 16)]} "
            until += _format_duration(end // 1000 - start // 1000)
        context.out(
            f"{user:8} {_LINES[user]:12} {kernel:16.16} {format_time(start)[: None if is_full else 16]} {until}\n"
        )
    context.out(f"\nwtmp begins {format_time(context.machine.boots[0].time)}\n")
    return 0
