"""The effects of ``failure-timeout`` on a scheduler run.

Corresponds to `pe_get_failcount` in Pacemaker.
"""

from hasim.core.cib.status import HistoryEntry
from hasim.core.failcount import FailCount, get_fail_count
from hasim.core.node import Node
from hasim.core.resource import Primitive


def apply_failure_timeout(
    resource: Primitive, node: Node, *, effective: bool = True, entry: HistoryEntry | None = None
) -> FailCount:
    """Return the result of `get_fail_count`, and schedule a recheck for the time at which the failures expire.

    As in Pacemaker, a blocking failure disables the resource's timeout on all nodes for the rest of the run.
    """
    failures = get_fail_count(resource, node, effective=effective, entry=entry)
    if failures.is_blocking:
        resource.failure_timeout = 0
    # Failures still count at the time `expires`, so the recheck is one second later.
    recheck_times = resource.cluster.rules.boundaries
    if effective and failures.count > 0 and failures.expires and failures.expires + 1 not in recheck_times:
        recheck_times.append(failures.expires + 1)
    return failures
