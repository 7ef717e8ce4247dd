"""Unpack a CIB into a `WorkingSet` in the same way as the Pacemaker release of a tool's dialect."""

from dataclasses import replace

from hasim.core.cib import Cib, Dialect
from hasim.core.failcount import is_fail_count
from hasim.core.scheduler.history.result_codes import RECORDED_TASKS
from hasim.core.scheduler.model import WorkingSet
from hasim.core.scheduler.unpack.cib import charge_cluster, unpack_cluster
from hasim.core.scheduler.unpack.location import unpack_location
from hasim.core.scheduler.unpack.tickets import unpack_ticket
from hasim.core.scheduler.version_policy import PACEMAKER_2_1, PACEMAKER_3_0, VersionPolicy
from hasim.simulator.tools.pacemaker.status_format.labels import RECORDED_RC, RECORDED_TASK

_PENDING = "193"
_STATELESS_TASKS = ("notify", "meta-data")
_OPERATIONS_NAMED_SINCE = (3, 0, 13)


def has_legacy_failures(cib: Cib) -> bool:
    """Return whether a CIB predates feature set 3.0.13 and has fail counts, none of which name an operation."""
    names = (element.get("name") or "" for element in cib.status.walk() if element.tag == "nvpair")
    counts = [name for name in names if is_fail_count(name)]
    return cib.feature_set < _OPERATIONS_NAMED_SINCE and bool(counts) and not any("#" in name for name in counts)


def make_unpack_policy(cib: Cib, dialect: Dialect, *, live: bool) -> VersionPolicy:
    """Return the version policy that `unpack_working_set` uses for a CIB.

    Pacemaker 2.1.5 looks for fail counts without the operation in their names (`fail-count-<resource>`) if the feature
    set that the CIB names is below 3.0.13.
    """
    policy = PACEMAKER_2_1 if dialect.reads_legacy_histories and not live else PACEMAKER_3_0
    old_names = dialect.reads_legacy_failcounts and cib.feature_set < _OPERATIONS_NAMED_SINCE
    return replace(policy, failures_name_operation=not old_names)


def unpack_working_set(cib: Cib, now: int, dialect: Dialect, *, live: bool = True) -> WorkingSet:
    """Unpack the CIB's nodes, resources, and histories at time `now` (epoch seconds), without scheduling.

    If `live` is true, the rules of the simulated scheduler (Pacemaker 3.0) apply. Otherwise, the rules of the dialect's
    release apply.
    """
    policy = make_unpack_policy(cib, dialect, live=live)
    if dialect.reads_legacy_histories:
        cib = _upgrade_legacy_histories(cib)
    cluster = unpack_cluster(cib, now, policy=policy)
    charge_cluster(cluster)
    return cluster


def _upgrade_legacy_histories(cib: Cib) -> Cib:
    """Convert legacy history entries, which Pacemaker 3.0 ignores, to a form that it accepts.

    Up to 2.1, a pending operation may have exit status -1, and an operation with any name (such as a manually reported
    `fail`) affects the resource's state. The original values are saved in separate attributes for display.
    """
    for entry in [element for element in cib.status.walk() if element.tag == "lrm_rsc_op"]:
        changes: dict[str, str | None] = {}
        if entry.get("op-status") == "-1" and entry.get("rc-code") == "-1":
            changes |= {"rc-code": _PENDING, RECORDED_RC: "-1"}
        task = entry.get("operation")
        if task is not None and task not in RECORDED_TASKS and task not in _STATELESS_TASKS:
            changes |= {"operation": "asyncmon", RECORDED_TASK: task}
        if changes:
            cib = cib.edit(entry, entry.with_attributes(changes))
    return cib


def add_constraints(cluster: WorkingSet) -> None:
    """Unpack the location and ticket constraints. Location constraints are not applied."""
    for element in cluster.cib.constraints.all("rsc_location"):
        unpack_location(cluster, element)
    for element in cluster.cib.constraints.all("rsc_ticket"):
        unpack_ticket(cluster, element)
