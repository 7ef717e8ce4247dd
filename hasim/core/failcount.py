"""Fail counts, which record how often and when a resource last failed on a node.

Corresponds to `pe_get_failcount` in Pacemaker.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import lru_cache

from hasim.cib.duration import parse_duration
from hasim.cib.element import Element
from hasim.cib.score import add, parse_score
from hasim.cib.status import HistoryEntry
from hasim.cib.value_parsing import parse_integer
from hasim.core.node import Node
from hasim.core.resource import Primitive, Resource

PREFIX = "fail-count-"
LAST_PREFIX = "last-failure-"
_INSTANCE = re.compile(r":[0-9]+$")


@dataclass(frozen=True, slots=True)
class FailCount:
    """The number of failures (at most INFINITY) and the Unix time of the last failure (0 if unknown)."""

    count: int = 0
    last: int = 0


_NONE = FailCount()


def attribute_name(resource: Resource) -> str:
    """Return the resource name used in fail count attributes. Anonymous clone instances share one name."""
    name = resource.attribute_name
    return name if resource.unique else _INSTANCE.sub("", name)


def fail_count(
    resource: Primitive, node: Node, *, effective: bool = True, entry: HistoryEntry | None = None
) -> FailCount:
    """Return the fail count of `resource` on `node`. If `effective` is true, expired failures are excluded.

    If an operation with on-fail=block has failed, the resource's failure_timeout is set to 0 so that failures never
    expire. Only `entry` is checked for such a failure if it is given. Otherwise, the whole history is checked.
    """
    if not any(name.startswith((PREFIX, LAST_PREFIX)) for name in node.attributes):
        return _NONE
    with_operation = resource.cluster.policy.failures_name_operation
    pattern = _pattern(attribute_name(resource), resource.unique, with_operation)
    count = last = 0
    for name, value in node.attributes.items():
        if name.startswith(PREFIX):
            if pattern.fullmatch(name, len(PREFIX)):
                count = add(count, parse_score(value))
        elif name.startswith(LAST_PREFIX) and pattern.fullmatch(name, len(LAST_PREFIX)):
            last = max(last, parse_integer(value) or 0)
    if count > 0 and resource.failure_timeout > 0 and _is_held(resource, node, entry):
        resource.failure_timeout = 0
    timeout = resource.failure_timeout
    if effective and timeout > 0 and last > 0:
        if resource.cluster.now > last + timeout:
            return FailCount(0, last)
        boundaries = resource.cluster.rules.boundaries
        if count > 0 and last + timeout + 1 not in boundaries:
            boundaries.append(last + timeout + 1)
    return FailCount(count, last)


@lru_cache(maxsize=4096)
def _pattern(name: str, unique: bool, with_operation: bool) -> re.Pattern[str]:
    """Return a pattern for a fail count attribute name without its prefix. A dot in `name` matches any character."""
    text = ".".join(re.escape(part) for part in name.split("."))
    return re.compile(text + ("" if unique else "(:[0-9]+)?") + ("#.+_[0-9]+" if with_operation else ""))


def _is_held(resource: Primitive, node: Node, entry: HistoryEntry | None) -> bool:
    """Return whether an operation with on-fail=block failed, so that failures of the resource must not expire."""
    blocking = [op for op in resource.operations if op.get("on-fail") == "block"]
    name = _INSTANCE.sub("", resource.id)  # As a result, the histories of unique clone instances are not checked.
    entries = [entry] if entry is not None else _entries(resource, node, name) if blocking else []
    return any(_failed(entry, name, op.get("name") or "", _interval(op)) for op in blocking for entry in entries)


def _interval(op: Element) -> int:
    return parse_duration(op.get("interval"))


def _entries(resource: Primitive, node: Node, name: str) -> list[HistoryEntry]:
    state = next((element for element in resource.cluster.node_states if element.get("uname") == node.name), None)
    lists = state.find("lrm", "lrm_resources") if state is not None else None
    for history in lists.all("lrm_resource") if lists is not None else ():
        if history.id == name:
            return [HistoryEntry.from_element(element) for element in history.all("lrm_rsc_op")]
    return []


def _failed(entry: HistoryEntry, name: str, operation: str, interval: int) -> bool:
    if (entry.operation, entry.interval_ms) != (operation, interval):
        return False
    if entry.id == f"{name}_last_failure_0":
        return True
    return entry.id == f"{name}_{operation}_{interval}" and entry.expected_rc != entry.rc
