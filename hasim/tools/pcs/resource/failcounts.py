"""The fail counts that `pcs resource failcount` prints."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from hasim.cib import Cib
from hasim.cib.duration import read_duration
from hasim.cib.score import INFINITY, parse_score

_NAME = re.compile(r"fail-count-(.+)#(.+)_(\d+)$")


@dataclass(frozen=True, slots=True)
class FailCount:
    """The fail count of one operation of a resource on a node; `interval` is in milliseconds."""

    resource: str
    node: str
    operation: str
    interval: int
    value: int


def _iter_failcounts(cib: Cib) -> Iterator[FailCount]:
    """Yield all fail counts in the status section."""
    for state in cib.status.all("node_state"):
        for pair in (element for part in state.all("transient_attributes") for element in part.walk()):
            match = _NAME.match(pair.get("name") or "") if pair.tag == "nvpair" else None
            if match is not None:
                resource = match[1].split(":")[0]
                node = state.get("uname") or ""
                yield FailCount(resource, node, match[2], int(match[3]), parse_score(pair.get("value"), 1))


def format_failcounts(cib: Cib, resource: str, given: Mapping[str, str], *, full: bool) -> list[str]:
    """Return the lines that list the fail counts of one resource, or of all if `resource` is empty.

    `given` may restrict them to a node, an operation and its interval; `full` lists each operation separately.
    """
    interval = read_duration(given.get("interval")) if "interval" in given else None
    chosen = [
        count
        for count in _iter_failcounts(cib)
        if resource in ("", count.resource)
        and given.get("node", count.node) == count.node
        and given.get("operation", count.operation) == count.operation
        and interval in (None, count.interval)
    ]
    if not chosen:
        return [_format_headline("No failcounts", resource, given)]
    lines: list[str] = []
    for name in sorted({count.resource for count in chosen}):
        lines.append(_format_headline("Failcounts", name, given))
        resource_counts = [count for count in chosen if count.resource == name]
        for node in sorted({count.node for count in resource_counts}):
            lines += _format_node(node, [count for count in resource_counts if count.node == node], full=full)
    return lines


def _format_headline(start: str, resource: str, given: Mapping[str, str]) -> str:
    parts = [start]
    if given.get("operation"):
        parts.append(f"for operation '{given['operation']}'")
        parts += [f"with interval '{given['interval']}'"] if given.get("interval") else []
    if resource:
        parts.append(f"{'of' if given.get('operation') else 'for'} resource '{resource}'")
    return " ".join([*parts, *([f"on node '{given['node']}'"] if given.get("node") else [])])


def _format_node(node: str, counts: list[FailCount], *, full: bool) -> list[str]:
    if not full:
        return [f"  {node}: {_sum(counts)}"]
    lines = [f"  {node}:"]
    for key in sorted({(count.operation, count.interval) for count in counts}):
        same = [count for count in counts if (count.operation, count.interval) == key]
        lines.append(f"    {key[0]} {key[1]}ms: {_sum(same)}")
    return lines


def _sum(counts: list[FailCount]) -> str:
    if any(count.value >= INFINITY for count in counts):
        return "INFINITY"
    return str(sum(count.value for count in counts))
