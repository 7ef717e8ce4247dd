"""Find the log line that reports the event of a claim."""

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from hasim.simulator.linux.time_formats import to_local_time
from hasim.simulator.stack import World
from hasim.views.captions.claims import START_KEYS, Claim
from hasim.views.captions.keys import ClaimFamily

_RESULT: Final = r"Result of \w+ operation for {resource} on {node}: "
_PATTERNS: Final[Mapping[ClaimFamily, tuple[str, ...]]] = {
    **dict.fromkeys(START_KEYS, (r"Result of (start|migrate_from) operation for {resource} on {node}: ok",)),
    **dict.fromkeys(("detected", "failed"), (_RESULT + "(?!ok|Cancelled)",)),
    **dict.fromkeys(("split", "contact_lost", "node_left"), (r"Node \S+ state is now lost",)),
    **dict.fromkeys(("joined", "cluster_formed"), (r"Node {node} state is now member",)),
    "attribute": (r"Setting {name}\[{node}\]",),
    "dc_elected": (r" {node} .*S_ELECTION -> S_INTEGRATION",),
    "fenced": (r"Peer {node} was terminated", r"Operation '\w+' targeting {node} by"),
    "fenced.alive": (r" {node} .*We were allegedly just fenced",),
    "fencing": (r"Delaying '\w+' action targeting {node} ", r"wants to fence \(\w+\) '?{node}\b"),
    "fencing.failed": (r"Operation '\w+' targeting {node} by",),
    "promoted": (r"Result of promote operation for {resource} on {node}: ok",),
    "quorum.lost": (r" {node} .*Quorum lost",),
    "reset": (r" {node} sbd\b",),
    "stops": (r"Initiating stop operation {resource}_stop_0 (locally )?on {node}\b",),
    "token_lost": (r" {node} .*A processor failed",),
}
"""The log messages for each claim key or family, most informative first."""
_CLOCK: Final = re.compile(r"\d\d:\d\d:\d\d")
_SEARCH_OFFSETS_MS: Final = (0, 1000, -1000)
"""A daemon may log an event in the second before or after the event is recorded."""


def format_clock(world: World, time: int) -> str:
    """Format a time, in milliseconds since the start of the session, as the machines' clocks show it."""
    seconds_ago = (world.time - time) / 1000
    return f"{to_local_time(world.now - seconds_ago, world.timezone):%H:%M:%S}"


class LogIndex:
    """The lines that the machines added to their journals and Corosync logs between two states."""

    def __init__(self, before: World, after: World) -> None:
        self._world = after
        self._lines: dict[str, list[str]] = {}  # By the time in the line, as HH:MM:SS.
        for line in _read_new_lines(before, after):
            clock = _CLOCK.search(line)
            if clock:
                self._lines.setdefault(clock[0], []).append(line)

    def find_line(self, claim: Claim) -> str:
        """Return the line that reports a claim's event, or "" if there is none."""
        fields = {
            "resource": _match_any(claim.resources),
            "node": _match_any(claim.nodes),
            "name": _match_any([str(claim.values.get("name"))]),
        }
        # Each template is a regular expression with fields, such as "Peer {node} was terminated".
        templates = _PATTERNS.get(claim.key) or _PATTERNS.get(claim.family, ())
        for template in templates:
            pattern = re.compile(template.format(**fields))
            # A daemon may log the event in the second before or after it was recorded.
            for offset in _SEARCH_OFFSETS_MS:
                clock = format_clock(self._world, claim.time + offset)
                for line in self._lines.get(clock, ()):
                    if pattern.search(line):
                        return line
        return ""


def _match_any(names: Iterable[str]) -> str:
    """Return a regular expression that matches any of the names."""
    return "(" + "|".join(map(re.escape, names)) + ")"


def _read_new_lines(before: World, after: World) -> Iterator[str]:
    """Yield the lines that each machine has added to its journal and its Corosync logs."""
    daemons = [stack.corosync for stack in (*before.stacks.values(), *after.stacks.values())]
    paths = sorted({corosync.conf.logfile for corosync in daemons if corosync and corosync.conf.logfile})
    for name, machine in after.machines.items():
        # Removing the old text from the start of a log leaves the new lines.
        old = before.machines.get(name, machine)
        yield from str(machine.journal).removeprefix(str(old.journal)).splitlines()
        for path in filter(machine.files.is_file, paths):
            known = old.files.read(path) if old.files.is_file(path) else ""
            yield from machine.files.read(path).removeprefix(known).splitlines()
