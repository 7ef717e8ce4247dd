"""Fail counts: how often a resource has failed on a node, and when it last failed.

Both are stored as transient node attributes, with one pair per operation, such as ``fail-count-web#monitor_10000``.
When the sum for a resource reaches its ``migration-threshold``, the scheduler bans the resource from the node. If the
resource has a ``failure-timeout``, all of its failures on a node expire that long after the last one.

This module names, reads, and sums the attributes, and says how much a failure counts. In a running cluster,
`hasim.simulator.stack.daemons.operation_results` writes them.

Corresponds to `pe_get_failcount` in Pacemaker.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, NamedTuple

from hasim.core.cib.duration import parse_duration
from hasim.core.cib.element import Element
from hasim.core.cib.score import add, parse_score
from hasim.core.cib.status import HistoryEntry
from hasim.core.cib.value_parsing import parse_integer
from hasim.core.node import Node
from hasim.core.resource import Primitive, Resource
from hasim.util.caching import cache_by_value

if TYPE_CHECKING:
    from hasim.core.scheduler.working_set import WorkingSet

FAIL_COUNT_PREFIX = "fail-count-"
LAST_FAILURE_PREFIX = "last-failure-"
FAILURE_PREFIXES = (FAIL_COUNT_PREFIX, LAST_FAILURE_PREFIX)
_INSTANCE_SUFFIX = re.compile(r":[0-9]+$")


class FailureAttribute(NamedTuple):
    """The parts of the name of a failure attribute. `operation` and `interval` (in ms) may be empty."""

    is_count: bool
    resource: str
    operation: str
    interval: str


def format_name(resource: str, operation: str = "", interval_ms: int = 0, *, prefix: str = FAIL_COUNT_PREFIX) -> str:
    """Return the name of the attribute that holds a fail count or, with another `prefix`, the time of a failure.

    >>> format_name("web", "monitor", 10_000)
    'fail-count-web#monitor_10000'
    """
    return f"{prefix}{resource}#{operation}_{interval_ms}" if operation else f"{prefix}{resource}"


def parse_name(name: str) -> FailureAttribute | None:
    """Split the name of a failure attribute into its parts. Return None for any other attribute.

    >>> parse_name("fail-count-web#monitor_10000")
    FailureAttribute(is_count=True, resource='web', operation='monitor', interval='10000')
    """
    if not name.startswith(FAILURE_PREFIXES):
        return None
    is_count = name.startswith(FAIL_COUNT_PREFIX)
    resource, _, key = name.removeprefix(FAIL_COUNT_PREFIX if is_count else LAST_FAILURE_PREFIX).partition("#")
    operation, _, interval = key.rpartition("_")
    return FailureAttribute(is_count, resource, operation, interval)


def is_fail_count(name: str) -> bool:
    """Return whether an attribute holds a fail count."""
    return name.startswith(FAIL_COUNT_PREFIX)


def is_fatal_failure(operation: str, *, start_failure_is_fatal: bool) -> bool:
    """Return whether a failure of this operation sets the fail count to INFINITY instead of adding one."""
    return operation == "stop" or (operation == "start" and start_failure_is_fatal)


def is_counted_failure(operation: str, interval_ms: int) -> bool:
    """Return whether a failure that is not fatal adds one to the fail count. That of a probe does not."""
    return interval_ms != 0 or operation in ("start", "promote", "demote", "migrate_to", "migrate_from", "asyncmon")


def sum_fail_counts(counts: Iterable[int]) -> int:
    """Return the total of the fail counts of several operations or resources, at most INFINITY.

    >>> sum_fail_counts([2, 1]), sum_fail_counts([2, 1_000_000])
    (3, 1000000)
    """
    total = 0
    for count in counts:
        total = add(total, count)
    return total


def read_node_fail_counts(node_state: Element) -> dict[str, int]:
    """Return the positive fail counts that a ``node_state`` stores, expired or not, by the resource in their names."""
    pairs = node_state.find("transient_attributes", "instance_attributes")
    return {} if pairs is None else read_set_fail_counts(pairs)


def read_set_fail_counts(pairs: Element) -> dict[str, int]:
    """Return the result of `read_node_fail_counts` for the set that holds a node's transient attributes."""
    by_resource: dict[str, list[int]] = {}
    for pair in pairs.children:
        attribute = parse_name(pair.get("name") or "")
        if attribute and attribute.is_count:
            by_resource.setdefault(attribute.resource, []).append(parse_score(pair.get("value")))
    totals = {resource: sum_fail_counts(counts) for resource, counts in by_resource.items()}
    return {resource: total for resource, total in totals.items() if total > 0}


@dataclass(frozen=True, slots=True)
class FailCount:
    """The number of failures (at most INFINITY), and the Unix times of the last one and of their expiry, or 0."""

    count: int = 0
    last: int = 0
    expires: int = 0
    is_blocking: bool = False
    """Whether a failure with on-fail=block overrides the resource's failure-timeout."""


_NO_FAILURES = FailCount()


def get_failure_name(resource: Resource) -> str:
    """Return the resource name used in fail count attributes. Anonymous clone instances share one name."""
    name = resource.attribute_name
    return name if resource.unique else _INSTANCE_SUFFIX.sub("", name)


def get_fail_count(
    resource: Primitive, node: Node, *, effective: bool = True, entry: HistoryEntry | None = None
) -> FailCount:
    """Return the fail count of `resource` on `node`. If `effective` is true, expired failures are excluded.

    The failures never expire if an operation with on-fail=block has failed. Only `entry` is checked for such a failure
    if it is given. Otherwise, the whole history is checked.
    """
    names = [name for name in node.attributes if name.startswith(FAILURE_PREFIXES)]
    if not names:
        return _NO_FAILURES
    with_operation = resource.cluster.policy.failures_name_operation
    pattern = _compile_name_pattern(get_failure_name(resource), resource.unique, with_operation)
    counts, last_failure_time = [], 0
    for name in names:
        if is_fail_count(name):
            if pattern.fullmatch(name, len(FAIL_COUNT_PREFIX)):
                counts.append(parse_score(node.attributes[name]))
        elif pattern.fullmatch(name, len(LAST_FAILURE_PREFIX)):
            last_failure_time = max(last_failure_time, parse_integer(node.attributes[name]) or 0)
    if not counts and not last_failure_time:
        return _NO_FAILURES
    count = sum_fail_counts(counts)
    if count > 0 and resource.failure_timeout > 0 and _has_blocking_failure(resource, node, entry):
        return FailCount(count, last_failure_time, is_blocking=True)
    can_expire = resource.failure_timeout > 0 and last_failure_time > 0
    expires = last_failure_time + resource.failure_timeout if can_expire else 0
    has_expired = effective and 0 < expires < resource.cluster.now
    return FailCount(0 if has_expired else count, last_failure_time, expires)


def index_failure_nodes(cluster: WorkingSet) -> dict[Primitive, list[Node]]:
    """Map primitives to the nodes on which they may have failures. Elsewhere, `get_fail_count` would find none."""
    names = {node: " ".join(filter(_is_failure_name, node.attributes)) for node in cluster.nodes}
    texts = [(node, text) for node, text in names.items() if text]
    if not texts:
        return {}
    everything = " ".join(names.values())
    index: dict[Primitive, list[Node]] = {}
    for leaf in cluster.leaves():
        literal_start, _, _ = get_failure_name(leaf).partition(".")
        if literal_start in everything and (nodes := [node for node, text in texts if literal_start in text]):
            index[leaf] = nodes
    return index


def list_reached_thresholds(cluster: WorkingSet) -> list[tuple[Primitive, Node, int]]:
    """Return each primitive and node where the primitive's own failures have reached its threshold, and their count."""
    return [
        (leaf, node, count)
        for leaf, nodes in index_failure_nodes(cluster).items()
        for node in nodes
        if 0 < leaf.migration_threshold <= (count := get_fail_count(leaf, node).count)
    ]


def _is_failure_name(name: str) -> bool:
    return name.startswith(FAILURE_PREFIXES)


@cache_by_value(4096)
def _compile_name_pattern(name: str, unique: bool, with_operation: bool) -> re.Pattern[str]:
    """Return a pattern for a fail count attribute name without its prefix. A dot in `name` matches any character."""
    text = ".".join(re.escape(part) for part in name.split("."))
    return re.compile(text + ("" if unique else "(:[0-9]+)?") + ("#.+_[0-9]+" if with_operation else ""))


def _has_blocking_failure(resource: Primitive, node: Node, entry: HistoryEntry | None) -> bool:
    """Return whether an operation with on-fail=block failed, so that failures of the resource must not expire."""
    blocking = [op for op in resource.operations if op.get("on-fail") == "block"]
    if not blocking:
        return False
    name = _INSTANCE_SUFFIX.sub("", resource.id)  # The histories of unique clone instances therefore never match.
    entries = [entry] if entry is not None else _list_history(resource, node, name)
    return any(
        _is_failure_of(entry, name, op.get("name") or "", parse_duration(op.get("interval")))
        for op in blocking
        for entry in entries
    )


def _list_history(resource: Primitive, node: Node, name: str) -> list[HistoryEntry]:
    """Return the operations recorded on a node under the history name `name`."""
    state = next((element for element in resource.cluster.node_states if element.get("uname") == node.name), None)
    if state is None:
        return []
    lrm_resources = state.find("lrm", "lrm_resources")
    if lrm_resources is None:
        return []
    for history in lrm_resources.all("lrm_resource"):
        if history.id == name:
            return [HistoryEntry.from_element(element) for element in history.all("lrm_rsc_op")]
    return []


def _is_failure_of(entry: HistoryEntry, name: str, operation: str, interval: int) -> bool:
    """Return whether a history entry of the resource `name` records a failure of the given operation."""
    if (entry.operation, entry.interval_ms) != (operation, interval):
        return False
    if entry.id == f"{name}_last_failure_0":
        return True
    return entry.id == f"{name}_{operation}_{interval}" and entry.expected_rc != entry.rc
