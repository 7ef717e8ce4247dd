"""The phases of an outage: how long the cluster took to notice it, to fence, and to recover, and how long it waited."""

from bisect import bisect_left, bisect_right
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import chain, groupby, pairwise
from operator import attrgetter, itemgetter
from typing import Final
from weakref import WeakKeyDictionary

from hasim.replay.history.effects import Effect
from hasim.replay.history.episodes import KILLS, QUIET_MS, Episode
from hasim.replay.history.kinds import EffectCategory
from hasim.replay.history.record_fields import strip_instance_number
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status import records
from hasim.util.caching import CACHES_ARE_ON

PHASES: Final = ("detection", "fencing", "recovery", "waiting")
"""The phases of an outage. Where they overlap, the time counts for the first."""
_FAILURE_CATEGORIES: Final[tuple[EffectCategory, ...]] = ("fault", "killed", "frozen")
_POWER_LOSSES: Final = ("power-off", "broken", "crash")
_SCHEDULER_EVENTS: Final = (
    records.MonitorFailureRecord,
    records.MembershipRecord,
    records.DcElectionRecord,
    records.FenceResultRecord,
    records.CleanupRecord,
)
"""The events after which the cluster is at work until it has computed a transition."""
_ACTIVITY_CHANGES: Final[WeakKeyDictionary[Episode, list[tuple[int, str]]]] = WeakKeyDictionary()


@dataclass(frozen=True, slots=True)
class OutagePhases:
    """The seconds that an outage spent in each phase, which add up to its length.

    Attributes
    ----------
    detection : float
        From a failure until the cluster noticed it. A planned stop has none.
    fencing : float
        From each request to fence a node until its result.
    recovery : float
        Electing a DC, scheduling, and stopping and starting resources.
    waiting : float
        The cluster was at rest or not running, so it needed a person, quorum, or a timer.
    triggers : tuple of Effect
        What set the outage off. It is empty if that is unknown.
    detected_by : EventRecord or None
        The event that ended the detection.
    is_planned : bool
        Whether an operation by the cluster began the outage.
    """

    detection: float = 0.0
    fencing: float = 0.0
    recovery: float = 0.0
    waiting: float = 0.0
    triggers: tuple[Effect, ...] = ()
    detected_by: EventRecord | None = None
    is_planned: bool = False

    @property
    def seconds(self) -> dict[str, float]:
        """The length of each phase, in the order of `PHASES`."""
        return {phase: getattr(self, phase) for phase in PHASES}


def split_outage(episodes: Sequence[Episode], primitives: Collection[str], start: float, end: float) -> OutagePhases:
    """Split the outage of the service that consists of `primitives`, which lasted from `start` to `end` seconds.

    Only the episodes that overlap the outage are read. Any time before the first episode counts as waiting.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> session.standby("node1")
    >>> timeline = session.replay.timeline()
    >>> (outage,) = timeline.select_outages(["httpd"])
    >>> phases = split_outage(timeline.episodes, ["httpd"], outage.start, outage.end)
    >>> phases.detection, [trigger.kind for trigger in phases.triggers]
    (0.0, ['node.standby.on'])
    """
    start_ms = round(start * 1000)
    end_ms = round(end * 1000)
    first = _find_first_episode(episodes, primitives, start_ms)
    last = bisect_left(episodes, end_ms, key=attrgetter("start"))
    # `first` is -1 if the outage began before all episodes. Otherwise, that episode is always included.
    overlapping = episodes[max(first, 0) : max(last, first + 1)]

    # Find what set the outage off. Only a failure has to be detected, unlike a planned stop.
    triggers: Sequence[Effect] = ()
    detected_ms = start_ms
    detected_by = None
    is_planned = first >= 0 and _is_planned(episodes[first], primitives, start_ms)
    if is_planned:
        triggers = _find_plan_triggers(episodes[first], primitives, start_ms)
    elif first >= 0:
        triggers = _find_latest_triggers(episodes[first], start_ms)
        detected_ms, detected_by = _find_detection(overlapping, primitives, start_ms, end_ms)

    lengths_ms = _measure_activities(overlapping, detected_ms, end_ms)
    return OutagePhases(
        detection=(detected_ms - start_ms) / 1000,
        fencing=lengths_ms["fencing"] / 1000,
        recovery=lengths_ms["recovery"] / 1000,
        waiting=lengths_ms["waiting"] / 1000,
        triggers=tuple(triggers),
        detected_by=detected_by,
        is_planned=is_planned,
    )


def _find_latest_triggers(episode: Episode, time_ms: int) -> list[Effect]:
    """Return the last trigger up to a time, together with any simultaneous ones."""
    earlier = [trigger for trigger in episode.triggers if trigger.time <= time_ms]
    return [trigger for trigger in earlier if trigger.time == earlier[-1].time]


def _measure_activities(episodes: Sequence[Episode], start_ms: int, end_ms: int) -> dict[str, int]:
    """Return the milliseconds of a period that the cluster spent fencing, recovering, and waiting, by phase."""
    changes = [(start_ms, "waiting")]
    for episode in episodes:
        activities = _list_activity_changes(episode)
        first = max(bisect_right(activities, start_ms, key=itemgetter(0)) - 1, 0)
        changes += activities[first : bisect_right(activities, end_ms, key=itemgetter(0))]
    changes.append((end_ms, ""))

    lengths_ms = {"fencing": 0, "recovery": 0, "waiting": 0}
    for (since, phase), (until, _) in pairwise(changes):  # Each activity lasts until the next one.
        overlap_ms = min(until, end_ms) - max(since, start_ms)
        lengths_ms[phase] += max(0, overlap_ms)
    return lengths_ms


def _find_first_episode(episodes: Sequence[Episode], primitives: Collection[str], start_ms: int) -> int:
    """Return the index of the episode in which an outage began, or -1 if it began before all of them."""
    first = bisect_left(episodes, start_ms, key=attrgetter("start"))
    stop = bisect_right(episodes, start_ms, key=attrgetter("start"))
    # Several episodes can begin exactly at `start_ms`. Prefer one with a kill that may have hit the primitives.
    for index in range(first, stop):
        for trigger in episodes[index].triggers:
            may_have_hit = not trigger.resources or any(name in primitives for name in trigger.resources)
            if trigger.kind in KILLS and may_have_hit:
                return index
    return stop - 1  # The last episode that began at or before `start_ms`.


def _acts_on(record: EventRecord, primitives: Collection[str]) -> bool:
    """Return whether a record is a transition with an action for one of the primitives."""
    if not isinstance(record, records.TransitionRecord):
        return False
    return any(strip_instance_number(row.resource) in primitives for row in record.actions)


def _is_planned(episode: Episode, primitives: Collection[str], start_ms: int) -> bool:
    """Return whether the cluster itself began an outage, by carrying out a transition."""
    for trigger in episode.triggers:
        # A fault or a kill at that very moment is the cause, whatever the cluster was doing.
        is_failure = trigger.category in _FAILURE_CATEGORIES or trigger.kind in KILLS
        if is_failure and trigger.time == start_ms:
            return False
    # Look for a DC whose transition at `start_ms` has an action for the primitives.
    idle_dcs = set()
    transitions = episode.select(records.TransitionRecord, records.TransitionEndRecord)
    for record in reversed(transitions[: bisect_right(transitions, start_ms, key=attrgetter("time"))]):
        if record.node not in idle_dcs and _acts_on(record, primitives):
            return True
        if record.time < start_ms:  # That DC's earlier transitions have ended or were replaced.
            idle_dcs.add(record.node)
    return False


def _find_plan_triggers(episode: Episode, primitives: Collection[str], start_ms: int) -> list[Effect]:
    """Return the triggers behind the operation with which the cluster began an outage."""
    for outcome in episode.outcomes:
        if outcome.resource in primitives and outcome.decision.time <= start_ms <= outcome.time:
            return episode.find_triggers(outcome)
    return [trigger for trigger in episode.triggers if trigger.time <= start_ms]


def _find_detection(
    episodes: Sequence[Episode], primitives: Collection[str], start_ms: int, end_ms: int
) -> tuple[int, EventRecord | None]:
    """Return when the cluster noticed a failure, and the event that revealed it, or None if no event did.

    `episodes` overlap the outage of the `primitives`, which lasted from `start_ms` to `end_ms`.
    """
    hosts = _find_hosts(episodes[0], primitives, start_ms)
    if not hosts:  # It was not running, so nothing failed.
        return start_ms, None
    # The observers are the nodes that could notice the failure. They change as nodes join and go down.
    observers = {node for node, stack in episodes[0].before.stacks.items() if stack.corosync}
    for record in chain.from_iterable(episode.records for episode in episodes):
        if record.time > end_ms:
            break
        if isinstance(record, records.MembershipRecord) and (record.node in hosts or record.time < start_ms):
            observers.update(record.members)
        observers.discard(_get_lost_node(record))
        if record.time < start_ms:
            continue
        if _reveals_failure(record, primitives, hosts):
            return record.time, record
        if not observers:  # The last node went down, which ends the detection phase.
            return record.time, None
    if observers:  # The failure went unnoticed until the end.
        return end_ms, None
    return start_ms, None  # No node was there to notice it.


def _find_hosts(episode: Episode, primitives: Collection[str], time_ms: int) -> set[str]:
    """Return the nodes that ran any of the primitives at a time in an episode."""
    running = episode.running_before
    placements = {(name, node) for name in primitives for node in running.get(name, ())}
    # A crash loop can start and crash a primitive within one step, so the state before that step lacks it.
    for crash in episode.select(records.CrashRecord):
        if crash.resource in primitives and crash.time <= time_ms:
            placements.add((crash.resource, crash.node))
    for outcome in episode.outcomes:
        if outcome.resource in primitives and outcome.time <= time_ms:
            placements.discard((outcome.resource, outcome.origin))
            placements.add((outcome.resource, outcome.node))
    return {node for _, node in placements}


def _reveals_failure(record: EventRecord, primitives: Collection[str], hosts: set[str]) -> bool:
    """Return whether an event shows that the cluster has noticed the failure of the primitives or of their hosts."""
    match record:
        case records.OperationResultRecord(failed=True):
            # The connection to a remote node is a resource with the name of that node.
            return strip_instance_number(record.resource) in primitives or record.resource in hosts
        case records.MembershipRecord():
            return not hosts.isdisjoint(record.left)
        case records.NodeLossRecord():
            return record.node in hosts
        case records.FenceRequestRecord() | records.FenceSuccessRecord():
            return record.target in hosts
    return _acts_on(record, primitives)


def _get_lost_node(record: EventRecord) -> str:
    """Return the node that an event took down without warning, or ""."""
    if isinstance(record, records.FaultRecord) and record.fault in _POWER_LOSSES:
        return record.node
    if isinstance(record, records.PanicRecord | records.WatchdogRecord):
        return record.node
    if isinstance(record, records.FenceSuccessRecord) and record.action != "on":
        return record.target
    return ""


def _list_activity_changes(episode: Episode) -> list[tuple[int, str]]:
    """Return when each activity of an episode began. All of its outages share the result."""
    if not CACHES_ARE_ON or episode not in _ACTIVITY_CHANGES:
        _ACTIVITY_CHANGES[episode] = [next(run) for _, run in groupby(_list_activities(episode), itemgetter(1))]
    return _ACTIVITY_CHANGES[episode]


def _list_activities(episode: Episode) -> Iterator[tuple[int, str]]:
    """Yield the time of each record in an episode, and the phase that follows it.

    After each record, the cluster is fencing if a request is open. Otherwise, it is recovering if a transition is
    running or about to be computed, and else waiting.
    """
    transitions = episode.select(records.TransitionRecord)
    open_requests: set[tuple[str, str]] = set()
    acting_dcs: set[str] = set()
    next_transition_ms = -1
    for record in episode.records:
        if isinstance(record, records.FenceRequestRecord) and record.action != "on":  # "on" is unfencing.
            open_requests.add((record.asker, record.target))
        elif isinstance(record, records.FenceResultRecord):
            open_requests = {(asker, target) for asker, target in open_requests if target != record.target}
        elif isinstance(record, records.TransitionRecord):
            acting_dcs.add(record.node)
        elif isinstance(record, records.TransitionEndRecord):
            acting_dcs.discard(record.node)
        lost = _get_lost_node(record)
        if lost:  # A lost node never finishes its requests or its transition.
            open_requests = {(asker, target) for asker, target in open_requests if asker != lost}
            acting_dcs.discard(lost)

        # After an abort or an event such as a failed monitor, the time until the next transition counts as recovery.
        is_aborted = isinstance(record, records.TransitionEndRecord) and record.end != "complete"
        if is_aborted or isinstance(record, _SCHEDULER_EVENTS):
            next_transition_ms = max(next_transition_ms, _find_next_transition(transitions, record))

        if open_requests:
            yield record.time, "fencing"
        elif acting_dcs or record.time < next_transition_ms:
            yield record.time, "recovery"
        else:
            yield record.time, "waiting"


def _find_next_transition(transitions: Sequence[records.TransitionRecord], event: EventRecord) -> int:
    """Return the milliseconds at which the scheduler reacted to an event, or -1 if it did not."""
    # A transition more than `QUIET_MS` after the event is not a reaction to it.
    first = bisect_left(transitions, event.time, key=attrgetter("time"))
    last = bisect_right(transitions, event.time + QUIET_MS, key=attrgetter("time"))
    for transition in transitions[first:last]:
        # Each partition has its own DC, so only a DC among the members reacts to a new membership.
        if not isinstance(event, records.MembershipRecord) or transition.node in event.members:
            return transition.time
    return -1
