"""The episodes of a session. An episode is one disturbance and the cluster's reaction, until it is at rest or stuck.

This is the only place that decides which events belong together and what set them off. Captions, explanations, the
timeline, and prediction feedback select from the episodes and put them into words.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any, Final, NamedTuple

from hasim.core.cib import Cib
from hasim.core.cib.score import format_score
from hasim.core.roles import Role
from hasim.core.scheduler import schedule
from hasim.core.scheduler.summary import ResourceRow
from hasim.replay.history.cib_effects import MAX_COMMAND_MS
from hasim.replay.history.effects import Effect
from hasim.replay.history.kinds import EffectKind, OutcomeKind
from hasim.replay.history.machine_effects import classify_reset
from hasim.replay.history.record_fields import is_requested_by_admin, is_requested_by_cluster, strip_instance_number
from hasim.replay.history.step_effects import list_effects
from hasim.replay.log.inputs import RunAction
from hasim.replay.log.partitions import is_link_fault
from hasim.replay.log.steps import Step
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import find_running, get_current_cib, read_statuses
from hasim.simulator.stack.status.viewpoint import is_outside_partition
from hasim.util.caching import CACHES_ARE_ON

QUIET_MS: Final = 60_000
"""A transition that follows this much silence is the work of a timer, not a part of the earlier reaction."""
KILLS: Final[tuple[EffectKind, ...]] = (
    "killed",
    "killed.resource",
    "killed.indirectly",
    "crashed",
    "service.stopped",
    "frozen",
)
"""The triggers that a monitor operation detects."""
NETWORK_FAULTS: Final[frozenset[EffectKind]] = frozenset({
    "fault.unplug", "fault.unplug.link", "fault.plug", "fault.plug.link",
    "fault.unreachable", "fault.unreachable.gateway",
    "fault.reachable", "fault.reachable.gateway", "fault.reachable.masked",
    "fault.host-down", "fault.host-down.gateway", "fault.host-down.qdevice",
    "fault.host-up", "fault.host-up.gateway", "fault.host-up.qdevice",
    "interface.down", "interface.up",
})  # fmt: skip
"""The triggers that a ping resource reports as a node attribute."""
SHUTDOWNS: Final[tuple[EffectKind, ...]] = (
    "shutdown",
    "software.stopped",
    "software.restarted",
    "machine.off",
    "machine.restarted",
)
"""The triggers with which a node leaves the cluster cleanly."""
NODE_LOSSES: Final[tuple[EffectKind, ...]] = (
    "fault.power-off", "fault.broken", "fault.crash", "fault.unplug", "fault.cut", "fault.unreachable",
    "interface.down", "killed.daemon", "died", "contact_lost", "frozen.corosync", *SHUTDOWNS,
)  # fmt: skip
"""The prefixes of the triggers that Corosync detects."""
LIFETIME_END: Final = "constraint.ended"
"""The kind of the trigger for a location constraint whose time is over."""
_LATE_TRIGGERS: Final[tuple[EffectKind, ...]] = ("expired", "fenced.confirmed")
"""The triggers that are recorded after the transition that finds them or waits for them."""
_CLEANUPS: Final = frozenset({"cleanup", "cleanup.count"})
_ONE_COMMAND_MS: Final = 1000
"""The time within which the records of one command appear on all nodes."""
_OUTCOME_KINDS: Final[dict[str, OutcomeKind]] = {"stop": "stopped", "promote": "promoted", "demote": "demoted"}
"""The kind of outcome of each operation other than a start, whose kind depends on where the resource ran before."""


@dataclass(frozen=True, slots=True)
class Outcome:
    """What the cluster did to a primitive.

    Attributes
    ----------
    resource, node : str
        The primitive, without an instance number, and the node of the operation.
    kind : {"started", "restarted", "moved", "stopped", "promoted", "demoted"}
        The change.
    time : int
        The simulated milliseconds at which the operation completed.
    decision : TransitionRecord
        The first transition that planned it. Later ones only complete the plan, and no longer show its reason.
    origin : str
        The node that a moved resource left.
    """

    resource: str
    kind: OutcomeKind
    node: str
    time: int
    decision: records.TransitionRecord
    origin: str = ""


@dataclass(frozen=True, slots=True)
class Fencing:
    """The fencing of a node.

    Attributes
    ----------
    node : str
        The node that was fenced.
    time : int
        The simulated milliseconds at which that was confirmed.
    request : FenceRequestRecord or None
        None if an administrator only declared the node to be off.
    decision : TransitionRecord or None
        The transition that made the request. None if a command did.
    rival : FenceRequestRecord or None
        The node's own pending request to fence the requester, if there was a fence race that it could have won.
    """

    node: str
    time: int
    request: records.FenceRequestRecord | None = None
    decision: records.TransitionRecord | None = None
    rival: records.FenceRequestRecord | None = None


@dataclass(frozen=True, eq=False)
class Episode:
    """One disturbance, or several that overlap, and the cluster's reaction.

    Attributes
    ----------
    start : int
        The simulated milliseconds at which it began.
    before : World
        The state before the step in which it began.
    triggers : tuple of Effect
        What set it off, oldest first. It is empty if that is unknown, as it is for a date rule.
    records : tuple of EventRecord
        The events until the next episode.
    is_closed : bool
        Whether the cluster has been at rest since the last trigger.
    command : Effect or None
        A command without a known effect that has since woken the cluster, and may set off the next episode.
    """

    start: int
    before: World
    triggers: tuple[Effect, ...] = ()
    records: tuple[EventRecord, ...] = ()
    is_closed: bool = False
    command: Effect | None = None

    @cached_property
    def outcomes(self) -> tuple[Outcome, ...]:
        """The completed changes to resources, oldest first."""
        return tuple(list_outcomes(self.records))

    @cached_property
    def fencings(self) -> tuple[Fencing, ...]:
        """The completed fencings, oldest first."""
        return tuple(list_fencings(self.records))

    @cached_property
    def running_before(self) -> Mapping[str, Sequence[str]]:
        """The nodes on which each primitive ran in `before`."""
        return find_running(self.before)

    @property
    def is_empty(self) -> bool:
        """Whether nothing has happened in the episode yet."""
        return not self.triggers and not self.records

    @property
    def has_reacted(self) -> bool:
        """Whether the cluster has acted on a resource or a node."""
        return bool(self.select(records.OperationStartRecord, records.FenceRequestRecord))

    def select[RecordT: EventRecord](self, *types: type[RecordT]) -> list[RecordT]:
        """Return the records of these types."""
        if types not in self._selections:
            self._selections[types] = [record for record in self.records if isinstance(record, types)]
        return list(self._selections[types])

    @cached_property
    def _selections(self) -> dict[tuple[type, ...], list[Any]]:
        return {}

    def find_triggers(self, outcome: Outcome) -> list[Effect]:
        """Return the triggers that the scheduler knew of when it decided on an outcome, and had not yet acted on.

        If it had acted on all of them, all are returned.
        """
        known = []
        for trigger in self.triggers:
            # Some triggers, such as an expired failure, are recorded only after the decision that they explain.
            deadline = outcome.time if trigger.kind in _LATE_TRIGGERS else outcome.decision.time
            if trigger.time <= deadline:
                known.append(trigger)
        # An earlier outcome for the same resource, other than a stop, has dealt with the triggers before it.
        handled_at = -1
        for earlier in self.outcomes:
            is_before = earlier.time <= outcome.decision.time
            if is_before and earlier.resource == outcome.resource and earlier.kind != "stopped":
                handled_at = earlier.decision.time
        unhandled = [trigger for trigger in known if trigger.time > handled_at]
        return unhandled or known

    def is_failover(self, outcome: Outcome) -> bool:
        """Return whether a start replaced an instance on a node that was lost, or where it or its group had failed."""
        previous_hosts = self._find_previous_hosts(outcome) - {outcome.node}
        if any(self._was_lost(host, outcome) for host in previous_hosts):
            return True

        # Look for an earlier failure of the group on one of those nodes. Failed monitors have their own records.
        group_members = _find_group_members(outcome.decision.cib, outcome.resource)
        operations = [record for record in self.select(records.OperationRecord) if record.operation != "monitor"]
        for result in (*self.select(records.MonitorFailureRecord), *operations):
            failed_earlier = result.failed and result.time < outcome.time
            if failed_earlier and result.resource in group_members and result.node in previous_hosts:
                return True
        return False

    def _was_lost(self, host: str, start: Outcome) -> bool:
        """Return whether `host` was fenced, reset, or cut off before the primitive of `start` was stopped on it.

        `start` is the start of the primitive on its new node, and `host` is where it ran before.
        """
        for stop in self.outcomes:
            is_stop_on_host = (stop.resource, stop.kind, stop.node) == (start.resource, "stopped", host)
            if is_stop_on_host and stop.time < start.time:
                cib = stop.decision.cib
                if not is_outside_partition(cib, host) and not is_outside_partition(cib, start.node):
                    return False  # It was an orderly move within one partition.

        resets: list[Fencing | EventRecord] = [*self.fencings]
        resets += self.select(records.PanicRecord, records.WatchdogRecord)
        was_reset = any(reset.node == host and reset.time <= start.time for reset in resets)
        return was_reset or is_outside_partition(start.decision.cib, host)

    def _find_previous_hosts(self, outcome: Outcome) -> set[str]:
        """Return the nodes on which the cluster last knew a primitive to run before an outcome."""
        if outcome.origin:
            return {outcome.origin}
        for earlier in reversed(self.outcomes):
            if earlier.resource == outcome.resource and earlier.time < outcome.time:
                return {earlier.node}
        # A plan omits a node that has left, so read the status from before the episode.
        statuses = read_statuses(self.before).values()
        return {node for status in statuses for node in status.resources.get(outcome.resource, ())}


def _find_group_members(cib: Cib, primitive: str) -> set[str]:
    """Return the IDs in the group that contains a primitive, or only its own ID if it is in no group."""
    related = {primitive}
    for element in cib.resources.walk():
        members = {child.id for child in element.children}
        if element.tag == "group" and primitive in members:
            related = members
    return related


class _Plan(NamedTuple):
    """The first transition that planned an operation, and the row of its summary."""

    decision: records.TransitionRecord
    row: ResourceRow


_Plans = dict[tuple[str, str, str], _Plan]
"""Plans by primitive, node, and operation."""


def list_outcomes(events: Iterable[EventRecord]) -> Iterator[Outcome]:
    """Yield the outcome of each successful operation that a transition among the events planned.

    A stop, a promotion, or a demotion is its own outcome. A start is a first start, a restart, or a move, depending on
    where the resource ran before.
    """
    plans: _Plans = {}
    stopped_on: dict[str, str] = {}
    failed_starts: set[tuple[str, str]] = set()
    since_start: dict[str, list[records.OperationRecord]] = {}
    for record in events:
        if isinstance(record, records.TransitionRecord):
            plans = _update_plans(plans, record)
        if not isinstance(record, records.OperationRecord):
            continue
        name = strip_instance_number(record.resource)
        # A live migration ends with migrate_from on the new node, which counts as the start there.
        operation = "start" if record.operation == "migrate_from" else record.operation
        plan = plans.pop((name, record.node, operation), None)
        since_start.setdefault(name, []).append(record)
        if record.failed and operation == "start":
            failed_starts.add((name, record.node))
        if plan is None or record.failed:
            continue
        if operation == "stop":
            stopped_on[name] = record.node
        if operation != "start":
            yield Outcome(name, _OUTCOME_KINDS[operation], record.node, record.time, plan.decision)
            continue

        # Find where it ran before: according to the plan, or else where it was last stopped.
        origin = plan.row.origin
        last_stop = stopped_on.pop(name, "")
        results = since_start.pop(name)
        is_clone_instance = ":" in plan.row.resource  # As in "ping:0".
        if not is_clone_instance:  # In a clone, the last stop may have been that of another instance.
            origin = _correct_origin(origin or last_stop, record, plan.decision, results)
        if (name, origin) in failed_starts:  # A start has failed there, so this does not count as a move.
            origin = ""
        yield _describe_start(name, record, plan.decision, origin)


def _correct_origin(
    origin: str,
    start: records.OperationRecord,
    decision: records.TransitionRecord,
    results: Sequence[records.OperationRecord],
) -> str:
    """Return the node that a primitive came from, given the results of its operations since its previous start.

    The scheduler stops a primitive on every node where it may be active, but its plan names only one as the origin.
    """
    stopped_on = [result.node for result in results if result.operation == "stop" and result.time >= decision.time]
    if len(set(stopped_on)) < 2:  # The planned `origin` is unambiguous.
        return origin
    sources = [result.node for result in results if result.operation == "migrate_to"]
    if sources:
        return sources[-1]  # A failed live migration is stopped at both ends.
    # ``crm_resource --fail`` also reports a failure on a node that does not run the primitive.
    manually_failed = _find_manually_failed_nodes(decision.cib, start.resource)
    hosts = [node for node in stopped_on if node not in manually_failed] or stopped_on
    if start.node in hosts:  # It was restarted in place.
        return start.node
    return origin if origin in hosts else hosts[0]


def _find_manually_failed_nodes(cib: Cib, resource: str) -> set[str | None]:
    """Return the nodes on which the last result of a resource comes from ``crm_resource --fail``."""
    nodes = set()
    for node_state in cib.status.children:
        for entry in node_state.walk():
            # That command records an "asyncmon" operation as the resource's last non-recurring result.
            if entry.id == f"{resource}_last_0" and entry.get("operation") == "asyncmon":
                nodes.add(node_state.get("uname"))
    return nodes


def _update_plans(plans: _Plans, transition: records.TransitionRecord) -> _Plans:
    """Return the plans after a transition. An operation that is planned again keeps its earlier plan."""
    updated: _Plans = {}
    for row in transition.actions:
        for name, node, operation in _list_planned_operations(row):
            # A node outside the partition follows the plans of its own DC.
            if not is_outside_partition(transition.cib, node):
                updated[name, node, operation] = _Plan(transition, row)
    # Drop what this DC no longer plans, and keep the rest.
    for key, earlier in plans.items():
        is_from_other_dc = earlier.decision.node != transition.node
        # If the probes find that a resource to be started is already active, only the new plan shows that.
        is_repeated = key in updated and (earlier.row.origin or not updated[key].row.origin)
        if is_repeated or is_from_other_dc:
            updated[key] = earlier
    return updated


def _describe_start(name: str, start: EventRecord, decision: records.TransitionRecord, origin: str) -> Outcome:
    """Return the outcome of starting a primitive that last ran on `origin`, or nowhere if that is empty."""
    if not origin:
        return Outcome(name, "started", start.node, start.time, decision)
    if origin == start.node:
        return Outcome(name, "restarted", start.node, start.time, decision)
    return Outcome(name, "moved", start.node, start.time, decision, origin)


def _list_planned_operations(row: ResourceRow) -> Iterator[tuple[str, str, str]]:
    """Yield the (primitive, node, operation) triples that a row of a transition summary can involve.

    For example, "Move web (node1 -> node2)" can involve a stop and a demotion on node1, and a start on node2. It
    involves a promotion only if it ends in that role.
    """
    name = strip_instance_number(row.resource)
    if row.origin:
        yield name, row.origin, "stop"
        yield name, row.origin, "demote"
    if row.verb != "Stop":
        yield name, row.destination or row.origin, "start"
    if row.next_role is Role.PROMOTED:
        yield name, row.destination or row.origin, "promote"


def list_fencings(events: Iterable[EventRecord]) -> Iterator[Fencing]:
    """Yield each completed fencing with the request and the transition behind it.

    The action "on" is unfencing, and is ignored.
    """
    # The last transition by DC, the last request by target, and the open requests by (asker, target).
    last_transitions: dict[str, records.TransitionRecord] = {}
    requested: dict[str, Fencing] = {}
    pending: dict[tuple[str, str], records.FenceRequestRecord] = {}
    for record in events:
        if isinstance(record, records.TransitionRecord):
            last_transitions[record.node] = record
        elif isinstance(record, records.FenceRequestRecord) and record.action != "on":
            decision = last_transitions.get(record.asker) if is_requested_by_cluster(record) else None
            requested[record.target] = Fencing(record.target, record.time, request=record, decision=decision)
            if record.can_succeed:  # It is only a race if both sides could win it.
                pending[record.asker, record.target] = record
        elif isinstance(record, records.FenceResultRecord) and record.action != "on":
            fencing = requested.pop(record.target, Fencing(record.target, record.time))
            asker = fencing.request.asker if fencing.request else ""
            pending.pop((asker, record.target), None)
            if not isinstance(record, records.FenceSuccessRecord):
                continue
            # Without a device, an administrator has only declared the node to be off.
            if is_requested_by_admin(record) and not record.devices:
                yield Fencing(record.target, record.time)
            else:
                rival = pending.pop((record.target, asker), None)  # A request in the opposite direction.
                yield replace(fencing, time=record.time, rival=rival)


def list_episodes(before: World, steps: Sequence[Step]) -> tuple[Episode, ...]:
    """Return the episodes of consecutive steps, oldest first.

    The result is cached in the last step, so a later call only extends it.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> session.standby("node1")
    >>> (episode,) = list_episodes(session.replay.initial_world, session.history)
    >>> [trigger.kind for trigger in episode.triggers]
    ['node.standby.on']
    >>> [(outcome.kind, outcome.node) for outcome in episode.outcomes if outcome.resource == "httpd"]
    [('stopped', 'node1'), ('moved', 'node2')]
    """
    # Continue after the last step that has cached its episodes for the same starting world.
    cached_count = len(steps)
    while cached_count and steps[cached_count - 1]._derived.get("episodes_from") is not before:
        cached_count -= 1
    world = before
    cached: tuple[Episode, ...] = ()
    if cached_count:
        last_cached_step = steps[cached_count - 1]
        world = last_cached_step.world
        cached = last_cached_step._derived["episodes"]

    builder = _EpisodeBuilder(cached)
    new_steps = steps[cached_count:]
    for step, effects in zip(new_steps, list_effects(world, new_steps), strict=True):
        builder.add_step(world, step, effects)
        world = step.world
    episodes = tuple(builder.episodes)
    # The next link fault could change the effect of a last one.
    if CACHES_ARE_ON and steps and not is_link_fault(steps[-1]):
        steps[-1]._derived.update(episodes_from=before, episodes=episodes)
    return episodes


def find_ended_constraints(cib: Cib, since_ms: int, until_ms: int, world: World) -> list[str]:
    """Return the location constraints that apply at `since_ms` but, because of the date, not at `until_ms`."""
    if not any(element.tag == "date_expression" for element in cib.constraints.walk()):
        return []

    def list_applying(time_ms: int) -> set[str]:
        decision = schedule(cib, int(world.start + time_ms / 1000), zone=get_timezone(world.timezone))
        return {location.id for location in decision.cluster.locations if location.entries}

    return sorted(list_applying(since_ms) - list_applying(until_ms))


def describe_set_count(record: records.FailCountRecord) -> Effect:
    """Return the effect of a fail count that a user has set to a value other than 0."""
    resources = (strip_instance_number(record.resource),)
    return Effect("fail_count_set", resources, (record.node,), {"value": format_score(record.value)}, record.time)


def _find_waking_command(before: World, step: Step) -> Effect | None:
    """Return an effect for a short command that left the cluster busy, such as one that opens a firewall, or None."""
    command = step.input.action
    if not isinstance(command, RunAction) or step.world.time - before.time > MAX_COMMAND_MS:
        return None
    if is_only_monitoring(Simulation(step.world)):
        return None
    return Effect("command", nodes=(command.node,), time=before.time)


def _may_have_hit(kill: Effect, resource: str, results: Iterable[records.OperationResultRecord]) -> bool:
    """Return whether a kill may have hit a primitive, given the operation results of the kill's episode."""
    if kill.resources:
        return resource in kill.resources
    # The kill of a process names no resource, so it is attributed to the first monitor that fails.
    return not any(result.failed and result.time >= kill.time for result in results)


class _EpisodeBuilder:
    """Assigns the effects and the records of each step to the last episode, or begins a new one."""

    def __init__(self, episodes: Iterable[Episode]) -> None:
        self.episodes = list(episodes)

    def add_step(self, before: World, step: Step, effects: Sequence[Effect]) -> None:
        """Add the effects and the records of a step in the order of their times."""
        self._before = before
        self._after = step.world
        if not self.episodes:
            self.episodes.append(Episode(before.time, before))
        if is_only_monitoring(Simulation(before)):
            # The cluster was at rest before this step, so the current episode is over.
            command = None if effects else _find_waking_command(before, step)
            self._update_episode(is_closed=True, command=command)
        pending_effects = sorted(effects, key=lambda effect: effect.time)
        for record in step.records:
            while pending_effects and pending_effects[0].time <= record.time:
                self._add_effect(pending_effects.pop(0))
            self._add_record(record)
        for effect in pending_effects:
            self._add_effect(effect)

    def _update_episode(self, **fields: object) -> None:
        self.episodes[-1] = replace(self.episodes[-1], **fields)  # type: ignore[arg-type]

    def _is_finished(self) -> bool:
        """Return whether the cluster has finished reacting to the current episode.

        It has if it came to rest, which closes the episode, or if it has acted and its last transition is complete.
        """
        current = self.episodes[-1]
        transition_records = current.select(records.TransitionRecord, records.TransitionEndRecord)
        last = transition_records[-1] if transition_records else None
        is_complete = isinstance(last, records.TransitionEndRecord) and last.end == "complete"
        return current.is_closed or (is_complete and current.has_reacted)

    def _begin_episode(self, time: int) -> None:
        """Begin an episode, which replaces the current one if that is empty."""
        if self.episodes[-1].is_empty:
            self.episodes.pop()
        self.episodes.append(Episode(time, self._before))

    def _begin_unexplained(self, time: int) -> None:
        """Begin an episode without a known cause. A recent command, if there is one, becomes its trigger."""
        command = self.episodes[-1].command
        self._begin_episode(time)
        if command and time - command.time <= QUIET_MS:
            self._reopen_episode(command)

    def _reopen_episode(self, *triggers: Effect) -> None:
        """Reopen the current episode, and add any triggers to it."""
        self._update_episode(triggers=(*self.episodes[-1].triggers, *triggers), is_closed=False)

    def _add_trigger(self, trigger: Effect, time: int) -> None:
        """Add a trigger to the current episode or, if that is finished or empty, to a new one that begins at `time`."""
        if self._is_finished() or self.episodes[-1].is_empty:
            self._begin_episode(time)
        self._reopen_episode(trigger)

    def _replace_trigger(self, index: int, trigger: Effect) -> None:
        """Replace one trigger of the current episode."""
        triggers = [*self.episodes[-1].triggers]
        triggers[index] = trigger
        self._update_episode(triggers=tuple(triggers))

    def _add_effect(self, effect: Effect) -> None:
        """Add the effect of an input as a trigger, unless it only completes a shutdown or a fencing."""
        current = self.episodes[-1]
        if effect.category == "crash_loop":  # The cluster reacts only to the crashes.
            return
        if effect.category == "machine":
            # The machine was powered off or rebooted. If it announced that, refine the existing "shutdown" trigger.
            for index, trigger in enumerate(current.triggers):
                if (trigger.kind, trigger.nodes) == ("shutdown", effect.nodes):
                    self._replace_trigger(index, replace(trigger, kind=effect.kind))
                    return
            if self._was_fenced(effect.nodes[0]):
                return
        self._add_trigger(effect, effect.time)

    def _was_fenced(self, node: str) -> bool:
        """Return whether the open episode has a request to fence a node, or a reset of it."""
        current = self.episodes[-1]
        targets = [request.target for request in current.select(records.FenceRequestRecord)]
        targets += [reset.node for reset in current.select(records.PanicRecord, records.WatchdogRecord)]
        return node in targets and not current.is_closed

    def _add_record(self, record: EventRecord) -> None:
        """Add a record to the current episode, after adding the trigger that it reveals, if any."""
        match record:
            case records.KillRecord():
                self._add_kill(record)
            case records.CleanupRecord():
                self._add_cleared_failure("cleanup", record)
            case records.FailCountRecord(cause="cleanup"):
                self._add_cleared_failure("cleanup.count", record)
            case records.FailCountRecord(cause="set"):
                self._add_trigger(describe_set_count(record), record.time)
            case records.FailCountRecord(cause="expired"):
                self._add_cleared_failure("expired", record)
            case records.MonitorFailureRecord():
                self._add_failure(record)
            case records.AttributeRecord(name="terminate") if record.value:
                # This node attribute asks the scheduler to fence the node.
                self._add_trigger(Effect("fence_requested", nodes=(record.node,), time=record.time), record.time)
            case records.AttributeRecord(name="shutdown"):
                self._add_shutdown(record)
            case records.AttributeRecord():
                self._add_attribute(record)
            case records.MembershipRecord():
                self._add_membership(record)
            case records.TransitionRecord() if record.actions:
                self._add_transition(record)
            case _:
                trigger = self._find_crash_or_fencing(record)
                if trigger:
                    self._add_trigger(trigger, record.time)
        self._update_episode(records=(*self.episodes[-1].records, record))

    def _find_crash_or_fencing(self, record: EventRecord) -> Effect | None:
        """Return the trigger for a crash, a manual fencing, or a reset that no earlier loss of a node explains."""
        kind: EffectKind
        match record:
            case records.CrashRecord():
                return Effect("crashed", resources=(record.resource,), nodes=(record.node,), time=record.time)
            case records.FaultRecord(fault="crash"):
                kind, node = "fault.crash", record.node
            case records.FenceRequestRecord() if is_requested_by_admin(record):
                kind, node = "fence_requested", record.target
            case records.FenceSuccessRecord(devices=[]) if is_requested_by_admin(record):
                # No device was used, so the administrator has only declared the node to be off.
                kind, node = "fenced.confirmed", record.target
            case records.PanicRecord() | records.WatchdogRecord() if not self._has_node_loss():
                kind, node = classify_reset(record), record.node
            case _:
                return None
        return Effect(kind, nodes=(node,), time=record.time)

    def _add_cleared_failure(self, kind: EffectKind, record: records.CleanupRecord | records.FailCountRecord) -> None:
        """Add a trigger for a failure that was cleaned up or has expired."""
        resource = strip_instance_number(record.resource)
        self._add_or_merge(Effect(kind, resources=(resource,), nodes=(record.node,), time=record.time))

    def _add_kill(self, record: records.KillRecord) -> None:
        """Add a trigger for a process that died by itself, or for a daemon or another process that was killed."""
        kind: EffectKind
        if record.died:
            kind = "died"
        elif record.is_cluster_daemon:
            kind = "killed.daemon"
        else:
            kind = "killed"
        self._add_or_merge(Effect(kind, nodes=(record.node,), values={"process": record.process}, time=record.time))

    def _add_shutdown(self, record: records.AttributeRecord) -> None:
        """Add a trigger for a node that announces its shutdown, unless the open episode already has one."""
        current = self.episodes[-1]
        nodes = (record.node,)
        is_known = any(trigger.kind in SHUTDOWNS and trigger.nodes == nodes for trigger in current.triggers)
        if record.value and (current.is_closed or not is_known):
            self._add_trigger(Effect("shutdown", nodes=nodes, time=record.time), record.time)

    def _add_transition(self, record: records.TransitionRecord) -> None:
        """Begin an episode for a transition that follows a rest, a long silence, or the end of a constraint."""
        current = self.episodes[-1]
        latest = current.records[-1].time if current.records else current.start
        transitions = current.select(records.TransitionRecord)
        since = transitions[-1].time if transitions else current.start
        ended = find_ended_constraints(record.cib, since, record.time, self._before)
        if current.is_closed or record.time - latest > QUIET_MS:
            self._begin_unexplained(record.time)
        for constraint in ended:
            self._add_trigger(Effect(LIFETIME_END, values={"id": constraint}, time=record.time), record.time)

    def _add_or_merge(self, trigger: Effect) -> None:
        """Add a trigger, or merge it with the previous one, because one command can leave several records."""
        current = self.episodes[-1]
        previous = current.triggers[-1] if current.triggers else None
        if previous and trigger.time - previous.time > _ONE_COMMAND_MS:
            previous = None
        if previous and {previous.kind, trigger.kind} == _CLEANUPS:  # The history has the count.
            previous, trigger = replace(previous, kind="cleanup"), replace(trigger, kind="cleanup")
        if previous is None or previous.kind != trigger.kind:
            self._add_trigger(trigger, trigger.time)
        elif trigger.category in ("cleanup", "expired"):
            # It is the same cleanup or expiry, which now covers more resources and nodes.
            resources = tuple(dict.fromkeys((*previous.resources, *trigger.resources)))
            nodes = tuple(sorted({*previous.nodes, *trigger.nodes}))
            self._replace_trigger(-1, replace(previous, resources=resources, nodes=nodes))
        elif (previous.nodes, previous.values) != (trigger.nodes, trigger.values):
            # Another process or node was hit at about the same time.
            self._reopen_episode(trigger)

    def _add_failure(self, failure: records.MonitorFailureRecord) -> None:
        """Add the trigger for a failed monitor: the kill that it detected, or else the failure itself."""
        current = self.episodes[-1]
        name = strip_instance_number(failure.resource)
        kill = self._find_undetected_kill(name, failure.node)
        if kill in current.triggers:  # This episode already has the cause.
            self._reopen_episode()
        elif kill:  # The kill belongs to an earlier episode, but the reaction begins only now.
            self._add_trigger(kill, failure.time)
        else:
            trigger = Effect("monitor_failed", resources=(name,), nodes=(failure.node,), time=failure.time)
            follows_fault = any(earlier.category in ("fault", "interface") for earlier in current.triggers)
            if follows_fault and not current.has_reacted:  # It counts as the first consequence of that fault.
                self._reopen_episode(trigger)
            else:
                self._add_trigger(trigger, failure.time)

    def _find_undetected_kill(self, resource: str, node: str) -> Effect | None:
        """Return the last kill that may have hit a primitive on a node, unless the cluster has seen it since.

        The search goes back through the episodes, and ends at one that has a result for the primitive on that node, or
        any failed monitor.
        """
        for episode in reversed(self.episodes):
            results = episode.select(records.OperationResultRecord)
            on_node = [result for result in results if result.node == node]
            result_times = [result.time for result in on_node if strip_instance_number(result.resource) == resource]
            for trigger in reversed(episode.triggers):
                if trigger.kind in KILLS and trigger.nodes == (node,) and _may_have_hit(trigger, resource, results):
                    is_undetected = trigger.time >= max(result_times, default=0)
                    return trigger if is_undetected else None
            if result_times or episode.select(records.MonitorFailureRecord):
                return None
        return None

    def _add_attribute(self, record: records.AttributeRecord) -> None:
        """Add a trigger for a changed node attribute that a rule reads, unless it only reports a network fault.

        For example, a ping resource lowers its attribute after a cable is unplugged. The trigger is then the cable.
        """
        if record.value is None or not self._is_read_by_rule(record.name):
            return
        current = self.episodes[-1]
        faults = [trigger for trigger in current.triggers if trigger.kind in NETWORK_FAULTS]
        if self._is_side_effect(record, has_faults=bool(faults)):
            return
        values = {"name": record.name, "value": record.value}
        trigger = Effect("attribute", nodes=(record.node,), values=values, time=record.time)
        # A fault without nodes, such as a gateway that is down, concerns every node.
        follows_fault = any(record.node in fault.nodes or not fault.nodes for fault in faults)
        if not follows_fault:
            self._add_trigger(trigger, record.time)
            return

        changed_earlier = {change.name for change in current.select(records.AttributeRecord)}
        if current.outcomes and record.name not in changed_earlier:
            # The fault has had another consequence first, which the attribute did not cause.
            self._reopen_episode(trigger)
        else:  # The fault is the trigger, and the attribute only reports it.
            self._reopen_episode()

    def _is_read_by_rule(self, attribute: str) -> bool:
        """Return whether a rule in a constraint tests a node attribute."""
        cib = get_current_cib(self._after)
        if not cib:
            return False
        return any(element.get("attribute") == attribute for element in cib.constraints.walk())

    def _is_side_effect(self, change: records.AttributeRecord, *, has_faults: bool) -> bool:
        """Return whether the change of a node attribute is only a side effect of the reaction that is under way.

        `has_faults` is whether the episode has a network fault, which could also have changed the attribute.
        """
        current = self.episodes[-1]
        if current.is_closed:
            return False
        if any(membership.joined for membership in current.select(records.MembershipRecord)):
            return True  # Nodes exchange their attributes when they meet.
        operations = current.select(records.OperationStartRecord)
        starting_nodes = [record.node for record in operations if record.operation == "start"]
        return change.node in starting_nodes and not has_faults  # An agent sets its attributes when it starts.

    def _has_node_loss(self) -> bool:
        """Return whether the open episode already explains why a node leaves the cluster."""
        current = self.episodes[-1]
        if current.is_closed:
            return False
        if current.select(records.FenceRequestRecord, records.PanicRecord, records.WatchdogRecord):
            return True
        kinds: tuple[EffectKind, ...]
        kinds = (*NODE_LOSSES, "resumed.corosync")  # A resumed Corosync only now learns that it had been dropped.
        return any(trigger.kind.startswith(kinds) for trigger in current.triggers)

    def _add_membership(self, record: records.MembershipRecord) -> None:
        """Add a trigger for a loss that no input explains, and for the return of a node that rebooted."""
        current = self.episodes[-1]
        if record.left and not self._has_node_loss():
            values = {"others": tuple(record.left)}
            loss = Effect("contact_lost", nodes=(record.node,), values=values, time=record.time)
            self._add_trigger(loss, record.time)
        elif record.joined and current.is_closed:  # A node joins a cluster that was at rest.
            self._begin_unexplained(record.time)
            return
        self._add_rejoin(record, current.triggers)

    def _add_rejoin(self, record: records.MembershipRecord, triggers: Sequence[Effect]) -> None:
        """Add a trigger if a rebooted or fenced node meets other nodes again. `triggers` precede the record."""
        node = record.node
        if triggers and triggers[-1].kind == "joined" and triggers[-1].nodes == (node,):
            return  # An earlier record has added it.
        was_rebooted = any(trigger.kind == "machine.restarted" and node in trigger.nodes for trigger in triggers)
        joined_peers = set(record.joined) - {node}
        if joined_peers and (was_rebooted or self._was_fenced(node)):
            self._reopen_episode(Effect("joined", nodes=(node,), time=record.time))
