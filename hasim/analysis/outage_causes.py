"""The short name of an outage's cause, from the events that led to it and from the diagnosis that Why? gives."""

from collections.abc import Sequence
from enum import StrEnum
from typing import Final, NamedTuple

from hasim.analysis.failure_model import EventKind, FailureEvent, list_crash_loops
from hasim.analysis.reaction import SimulatedReaction
from hasim.explain import categories
from hasim.explain.live.subject import explain_subject
from hasim.replay.history.episodes import list_outcomes
from hasim.replay.history.record_fields import strip_instance_number
from hasim.replay.history.state_sampling import MULTIPLE_ACTIVE
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.viewpoint import find_viewpoint


class OutageCause(StrEnum):
    """Why a service is unavailable. The first six end by themselves, and the others last until a repair."""

    FAILOVER = "failover"
    PROCESS_RECOVERY = "process_recovery"
    CRASH_LOOP_FAILOVER = "crash_loop_failover"
    FAILBACK = "failback"
    RESTART = "restart"
    RELAPSE = "relapse"
    ALL_NODES_DOWN = "all_nodes_down"
    NO_QUORUM = "no_quorum"
    WAIT_FOR_ALL = "wait_for_all"
    NO_ELIGIBLE_NODE = "no_eligible_node"
    FAIL_COUNT = "fail_count"
    FAILED_START = "failed_start"
    UNFENCED = "unfenced"
    FENCING_LOOP = "fencing_loop"
    CRASH_LOOP = "crash_loop"
    EXPIRING_COUNT = "expiring_count"
    UNCOUNTED_LOOP = "uncounted_loop"
    BLOCKED = "blocked"
    NO_MONITOR = "no_monitor"
    OTHER = "other"
    SPLIT_BRAIN = "split_brain"
    NEVER_RECOVERS = "never_recovers"


class NamedCause(NamedTuple):
    """A cause, and the primitives that have failed if it is about them."""

    cause: OutageCause
    members: tuple[str, ...] = ()


_RECOVERIES: Final = {
    EventKind.FAIL: OutageCause.FAILOVER,
    EventKind.ISOLATE: OutageCause.FAILOVER,
    EventKind.KILL: OutageCause.PROCESS_RECOVERY,
    EventKind.CRASH_LOOP: OutageCause.CRASH_LOOP_FAILOVER,
}
_OBSTACLES: Final = {
    OutageCause.WAIT_FOR_ALL: {"no-quorum-two-node", "no-quorum-waiting", "unclean-no-quorum-two-node"},
    OutageCause.NO_QUORUM: categories.LACKS_QUORUM,
    OutageCause.UNFENCED: categories.AWAITS_FENCING,
    OutageCause.NO_MONITOR: {"unmonitored"},
    OutageCause.BLOCKED: {"failed-policy", "standby-on-fail"},
    OutageCause.FAILED_START: categories.CANNOT_START,
    OutageCause.FAIL_COUNT: {"failures"},
    OutageCause.NO_ELIGIBLE_NODE: {
        *categories.CONSTRAINT_BAN,
        *categories.COLOCATION,
        *categories.ATTRIBUTE,
        *categories.STANDBY,
        "opt-in",
    },
}
"""The keys of Why?'s causes that each name stands for. The first that applies wins."""


def name_recovery(event: FailureEvent, reaction: SimulatedReaction) -> NamedCause:
    """Return the cause of an outage that an event has started, and that has ended by itself."""
    if event.kind.is_failure:
        return NamedCause(_RECOVERIES[event.kind], (event.resource,) if event.resource else ())
    if crashed := _list_crashed(reaction):
        return NamedCause(OutageCause.RELAPSE, crashed)
    has_moved = any(outcome.kind in ("moved", "promoted") for outcome in list_outcomes(reaction.records))
    return NamedCause(OutageCause.FAILBACK if has_moved else OutageCause.RESTART)


def name_outage(reaction: SimulatedReaction, down: Sequence[str]) -> NamedCause:
    """Return why services stay unavailable after a reaction, or keep becoming so."""
    world, sample = reaction.world, reaction.sample
    is_intermittent = reaction.cycle is not None and reaction.cycle.get(tuple(down), 0) < 1
    if is_intermittent:
        return _name_retries(reaction)
    if any(sample.down[name] == MULTIPLE_ACTIVE for name in down):
        return NamedCause(OutageCause.SPLIT_BRAIN)
    if not any(world.machines[node].on for node in world.nodes if world.stacks[node].disk is not None):
        return NamedCause(OutageCause.ALL_NODES_DOWN)
    if find_viewpoint(world) is None:
        return NamedCause(OutageCause.OTHER)

    for service in down:
        explanation = explain_subject(world, reaction.records, service, "en")
        # The causes of a resource that the cluster takes to be running are only those of its placement.
        if not explanation.is_problem:
            continue
        for cause, keys in _OBSTACLES.items():
            if explanation.cause_keys & keys:
                # The explained primitive may only depend on the one that has failed.
                has_failed = any(name == explanation.primitive for name, _ in sample.fail_counts)
                is_culprit = cause is OutageCause.NO_MONITOR or (cause is OutageCause.BLOCKED and has_failed)
                return NamedCause(cause, (explanation.primitive,) if is_culprit else ())
    return _name_retries(reaction)


def _name_retries(reaction: SimulatedReaction) -> NamedCause:
    """Return what undoes the cluster's attempts to recover a service."""
    if crashed := _list_crashed(reaction):
        return NamedCause(_name_crash_loop(reaction, crashed), crashed)
    if reaction.cycle and any(isinstance(record, records.FenceSuccessRecord) for record in reaction.records):
        return NamedCause(OutageCause.FENCING_LOOP)
    if any(start.failed for start in _list_starts(reaction)):
        return NamedCause(OutageCause.FAILED_START)
    return NamedCause(OutageCause.OTHER)


def _name_crash_loop(reaction: SimulatedReaction, crashed: Sequence[str]) -> OutageCause:
    """Return why the cluster has not escaped from a crash loop."""
    counts = (record for record in reaction.records if isinstance(record, records.FailCountRecord))
    has_expired = any(count.cause == "expired" and strip_instance_number(count.resource) in crashed for count in counts)
    if has_expired:
        starts = (start for start in _list_starts(reaction) if strip_instance_number(start.resource) in crashed)
        loops = list_crash_loops(reaction.world)
        has_left = any((strip_instance_number(start.resource), start.node) not in loops for start in starts)
        has_been_banned = any(isinstance(record, records.BanRecord) for record in reaction.records)
        if has_left or has_been_banned:
            return OutageCause.RELAPSE
        if any(name in reaction.sample.catalog.thresholds for name in crashed):
            return OutageCause.EXPIRING_COUNT
    # The DC ignores a failed monitor until the transition that has started it ends.
    crashed_at = max(record.time for record in reaction.records if isinstance(record, records.CrashRecord))
    is_starting_other = any(start.time > crashed_at for start in _list_starts(reaction))
    return OutageCause.UNCOUNTED_LOOP if is_starting_other and not reaction.cycle else OutageCause.CRASH_LOOP


def _list_crashed(reaction: SimulatedReaction) -> tuple[str, ...]:
    return tuple(sorted({each.resource for each in reaction.records if isinstance(each, records.CrashRecord)}))


def _list_starts(reaction: SimulatedReaction) -> list[records.OperationRecord]:
    operations = (record for record in reaction.records if isinstance(record, records.OperationRecord))
    return [operation for operation in operations if operation.operation == "start"]
