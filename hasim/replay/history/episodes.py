"""The episodes of a session. An episode is one disturbance and the cluster's reaction, until it is at rest or stuck.

This is the only place that decides which events belong together and what set them off. Captions, explanations, the
timeline, and prediction feedback select from the episodes and put them into words.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Final, TypeVar

from hasim.core.scheduler.summary import ResourceRow
from hasim.replay.history.effects import MAX_COMMAND_MS, Effect, classify_reset, list_effects
from hasim.replay.log.inputs import RunAction
from hasim.replay.log.partitions import is_link_fault
from hasim.replay.log.steps import Step
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import get_current_cib

RecordT = TypeVar("RecordT", bound=EventRecord)

QUIET_MS: Final = 60_000
"""A transition that follows this much silence is the work of a timer, not a part of the earlier reaction."""
KILLS: Final = ("killed", "killed.resource", "service.stopped", "frozen")
"""The triggers that a monitor operation detects."""
NETWORK_FAULTS: Final = (
    "fault.unplug",
    "fault.plug",
    "fault.unreachable",
    "fault.reachable",
    "fault.host",
    "interface",
)
"""The prefixes of the triggers that a ping resource reports as a node attribute."""
SHUTDOWNS: Final = ("shutdown", "software.stopped", "software.restarted", "machine.off", "machine.restarted")
"""The triggers with which a node leaves the cluster cleanly."""
NODE_LOSSES: Final = (
    *("fault.power-off", "fault.broken", "fault.crash", "fault.unplug", "fault.cut", "fault.unreachable"),
    *("interface.down", "killed.daemon", "died", "contact_lost", "frozen.corosync", *SHUTDOWNS),
)
"""The prefixes of the triggers that Corosync detects."""
_LATE_TRIGGERS: Final = ("expired", "fenced.confirmed")
"""The triggers that are recorded after the transition that finds them or waits for them."""
_ONE_COMMAND_MS: Final = 1000
"""The time within which the records of one command appear on all nodes."""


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
    kind: str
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
        The node's own pending request to fence the requester, if there was a fence race.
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

    @property
    def has_reacted(self) -> bool:
        """Whether the cluster has acted on a resource or a node."""
        return bool(self.select(records.OperationStartRecord, records.FenceRequestRecord))

    def select(self, *types: type[RecordT]) -> list[RecordT]:
        """Return the records of these types."""
        return [record for record in self.records if isinstance(record, types)]

    def find_triggers(self, outcome: Outcome) -> list[Effect]:
        """Return the triggers that the scheduler knew of when it decided on an outcome, and had not yet acted on."""
        known = [
            trigger
            for trigger in self.triggers
            if trigger.time <= (outcome.time if trigger.kind in _LATE_TRIGGERS else outcome.decision.time)
        ]
        handled_at = -1
        for earlier in self.outcomes:
            if earlier.resource == outcome.resource and earlier.kind != "stopped":
                if earlier.time <= outcome.decision.time:
                    handled_at = earlier.decision.time
        return [trigger for trigger in known if trigger.time > handled_at] or known


def list_outcomes(events: Iterable[EventRecord]) -> Iterator[Outcome]:
    """Yield the outcome of each successful operation that a transition among the events planned."""
    plans: dict[tuple[str, str, str], tuple[records.TransitionRecord, ResourceRow]] = {}
    stopped_on: dict[str, str] = {}
    not_started: set[tuple[str, str]] = set()
    for record in events:
        if isinstance(record, records.TransitionRecord):
            planned = {key: (record, row) for row in record.actions for key in _list_planned_operations(row)}
            # Each partition has its own DC. What this one no longer plans has been dropped.
            plans = planned | {
                key: plan for key, plan in plans.items() if key in planned or plan[0].node != record.node
            }
        if not isinstance(record, records.OperationRecord):
            continue
        name = record.resource.partition(":")[0]
        operation = "start" if record.operation == "migrate_from" else record.operation
        plan = plans.pop((name, record.node, operation), None)
        if record.failed and operation == "start":
            not_started.add((name, record.node))
        if plan is None or record.failed:
            continue
        decision, row = plan
        origin = row.origin
        if operation == "stop":
            stopped_on[name] = record.node
        elif operation == "start" and ":" not in row.resource:  # Another instance of a clone may have been stopped.
            origin = origin or stopped_on.get(name, "")
        if (name, origin) in not_started:  # It has only been tried there.
            origin = ""
        if operation != "start":
            kind = {"stop": "stopped", "promote": "promoted", "demote": "demoted"}[operation]
            yield Outcome(name, kind, record.node, record.time, decision)
        elif origin == record.node:
            yield Outcome(name, "restarted", record.node, record.time, decision)
        else:
            yield Outcome(name, "moved" if origin else "started", record.node, record.time, decision, origin)


def _list_planned_operations(row: ResourceRow) -> Iterator[tuple[str, str, str]]:
    """Yield the (primitive, node, operation) triples that a row of a transition summary can involve."""
    name = row.resource.partition(":")[0]
    if row.origin:
        yield name, row.origin, "stop"
        yield name, row.origin, "demote"
    if row.verb != "Stop":
        yield name, row.destination or row.origin, "start"
        yield name, row.destination or row.origin, "promote"


def list_fencings(events: Iterable[EventRecord]) -> Iterator[Fencing]:
    """Yield each completed fencing with the request and the transition behind it."""
    transitions: dict[str, records.TransitionRecord] = {}
    requested: dict[str, Fencing] = {}
    pending: dict[tuple[str, str], records.FenceRequestRecord] = {}
    for record in events:
        if isinstance(record, records.TransitionRecord):
            transitions[record.node] = record
        elif isinstance(record, records.FenceRequestRecord) and record.action != "on":
            is_by_cluster = record.client.startswith(("pacemaker-controld", "crmd"))
            decision = transitions.get(record.asker) if is_by_cluster else None
            requested[record.target] = Fencing(record.target, record.time, record, decision)
            pending[record.asker, record.target] = record
        elif isinstance(record, records.FenceResultRecord) and record.action != "on":
            fencing = requested.pop(record.target, Fencing(record.target, record.time))
            asker = fencing.request.asker if fencing.request else ""
            pending.pop((asker, record.target), None)
            if not isinstance(record, records.FenceSuccessRecord):
                continue
            if record.client.startswith("stonith_admin") and not record.devices:
                yield Fencing(record.target, record.time)
            else:
                yield replace(fencing, time=record.time, rival=pending.pop((record.target, asker), None))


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
    done = len(steps)
    while done and steps[done - 1]._derived.get("episodes_from") is not before:
        done -= 1
    builder = _EpisodeBuilder(steps[done - 1]._derived["episodes"] if done else ())
    world = steps[done - 1].world if done else before
    for step, effects in zip(steps[done:], list_effects(world, steps[done:]), strict=True):
        builder.add_step(world, step, effects)
        world = step.world
    episodes = tuple(builder.episodes)
    if steps and not is_link_fault(steps[-1]):  # The next link fault could change the effect of this one.
        steps[-1]._derived.update(episodes_from=before, episodes=episodes)
    return episodes


def _find_waking_command(before: World, step: Step) -> Effect | None:
    """Describe a short command after which the cluster is no longer at rest, such as one that opens a firewall."""
    command = step.input.action
    if not isinstance(command, RunAction) or step.world.time - before.time > MAX_COMMAND_MS:
        return None
    if is_only_monitoring(Simulation(step.world)):
        return None
    return Effect("command", (), (command.node,), time=before.time)


class _EpisodeBuilder:
    """Assigns the effects and the records of each step to the last episode, or begins a new one."""

    def __init__(self, episodes: Iterable[Episode]) -> None:
        self.episodes = list(episodes)

    def add_step(self, before: World, step: Step, effects: Sequence[Effect]) -> None:
        self._before, self._after = before, step.world
        if not self.episodes:
            self.episodes.append(Episode(before.time, before))
        if is_only_monitoring(Simulation(before)):
            self._update(is_closed=True, command=None if effects else _find_waking_command(before, step))
        waiting = sorted(effects, key=lambda effect: effect.time)
        for record in step.records:
            while waiting and waiting[0].time <= record.time:
                self._add_effect(waiting.pop(0))
            self._add_record(record)
        for effect in waiting:
            self._add_effect(effect)

    def _update(self, **fields: object) -> None:
        self.episodes[-1] = replace(self.episodes[-1], **fields)  # type: ignore[arg-type]

    def _is_finished(self) -> bool:
        """Return whether a new disturbance meets a cluster that is done with the previous one."""
        current = self.episodes[-1]
        marks = current.select(records.TransitionRecord, records.TransitionEndRecord)
        is_complete = bool(marks) and getattr(marks[-1], "end", "") == "complete"
        return current.is_closed or (is_complete and current.has_reacted)

    def _begin(self, time: int) -> None:
        current = self.episodes[-1]
        if not current.triggers and not current.records:
            self.episodes.pop()
        self.episodes.append(Episode(time, self._before))

    def _begin_unexplained(self, time: int) -> None:
        """Begin an episode for a reaction without a known cause, after the command that may have set it off."""
        command = self.episodes[-1].command
        self._begin(time)
        if command and time - command.time <= QUIET_MS:
            self._continue(command)

    def _continue(self, *triggers: Effect) -> None:
        self._update(triggers=(*self.episodes[-1].triggers, *triggers), is_closed=False)

    def _add_trigger(self, trigger: Effect, time: int) -> None:
        if self._is_finished() or not (self.episodes[-1].triggers or self.episodes[-1].records):
            self._begin(time)
        self._continue(trigger)

    def _add_effect(self, effect: Effect) -> None:
        current = self.episodes[-1]
        if effect.kind.startswith("machine."):
            # A machine goes down only after the cluster has reacted to the announcement of its shutdown, or fenced it.
            for index, trigger in enumerate(current.triggers):
                if (trigger.kind, trigger.nodes) == ("shutdown", effect.nodes):
                    completed = replace(trigger, kind=effect.kind)
                    self._update(triggers=(*current.triggers[:index], completed, *current.triggers[index + 1 :]))
                    return
            if self._was_fenced(effect.nodes[0]):
                return
        self._add_trigger(effect, effect.time)

    def _was_fenced(self, node: str) -> bool:
        current = self.episodes[-1]
        targets = [request.target for request in current.select(records.FenceRequestRecord)]
        targets += [reset.node for reset in current.select(records.PanicRecord, records.WatchdogRecord)]
        return node in targets and not current.is_closed

    def _add_record(self, record: EventRecord) -> None:
        current, time, here = self.episodes[-1], record.time, (record.node,)
        match record:
            case records.KillRecord():
                kind = "died" if record.died else "killed.daemon" if record.pid is None else "killed"
                self._add_once(Effect(kind, (), here, {"process": record.process}, time))
            case records.FaultRecord(fault="crash"):
                self._add_trigger(Effect("fault.crash", (), here, time=time), time)
            case records.CleanupRecord() | records.FailCountRecord(cause="cleanup"):
                self._add_once(Effect("cleanup", (record.resource.partition(":")[0],), here, time=time))
            case records.FenceRequestRecord() if record.client.startswith("stonith_admin"):
                self._add_trigger(Effect("fence_requested", (), (record.target,), time=time), time)
            case records.AttributeRecord(name="terminate") if record.value:
                self._add_trigger(Effect("fence_requested", (), here, time=time), time)
            case records.FenceSuccessRecord(devices=[]) if record.client.startswith("stonith_admin"):
                self._add_trigger(Effect("fenced.confirmed", (), (record.target,), time=time), time)
            case records.FailCountRecord(cause="expired"):
                self._add_expiry(record)
            case records.MonitorFailureRecord():
                self._add_failure(record)
            case records.AttributeRecord(name="shutdown"):
                is_known = any(each.kind in SHUTDOWNS and each.nodes == here for each in current.triggers)
                if record.value and (current.is_closed or not is_known):
                    self._add_trigger(Effect("shutdown", (), here, time=time), time)
            case records.AttributeRecord():
                self._add_attribute(record)
            case records.MembershipRecord():
                self._add_membership(record)
            case records.PanicRecord() | records.WatchdogRecord() if not self._has_node_loss():
                self._add_trigger(Effect(classify_reset(record), (), here, time=time), time)
            case records.TransitionRecord() if record.actions:
                latest = current.records[-1].time if current.records else current.start
                if current.is_closed or time - latest > QUIET_MS:
                    self._begin_unexplained(time)
        self._update(records=(*self.episodes[-1].records, record))

    def _add_once(self, trigger: Effect) -> None:
        """Add a trigger that has a record for each process or node, unless the previous trigger already tells it."""
        current = self.episodes[-1]
        previous = current.triggers[-1] if current.triggers else None
        if previous is None or previous.kind != trigger.kind or trigger.time - previous.time > _ONE_COMMAND_MS:
            self._add_trigger(trigger, trigger.time)
        elif trigger.kind in ("cleanup", "expired"):
            resources = tuple(dict.fromkeys((*previous.resources, *trigger.resources)))
            nodes = tuple(sorted({*previous.nodes, *trigger.nodes}))
            self._update(triggers=(*current.triggers[:-1], replace(previous, resources=resources, nodes=nodes)))
        elif (previous.nodes, previous.values) != (trigger.nodes, trigger.values):
            self._continue(trigger)

    def _add_expiry(self, record: records.FailCountRecord) -> None:
        """Add a trigger for failure-timeout. The scheduler also clears failures when the parameters have changed."""
        current = self.episodes[-1]
        edits = [each for each in current.triggers if each.kind in ("resource.set", "resource.unset", "changed")]
        if self._is_finished() or all(each.values.get("name") == "failure-timeout" for each in edits):
            self._add_once(Effect("expired", (record.resource.partition(":")[0],), (record.node,), time=record.time))

    def _add_failure(self, failure: records.MonitorFailureRecord) -> None:
        """Attribute a failed monitor to the kill that it detected. Otherwise, it is a trigger itself."""
        current, name = self.episodes[-1], failure.resource.partition(":")[0]
        kill = self._find_undetected_kill(name, failure.node)
        if kill in current.triggers:
            self._continue()
        elif kill:
            self._add_trigger(kill, failure.time)
        else:
            trigger = Effect("monitor_failed", (name,), (failure.node,), time=failure.time)
            follows_fault = any(each.kind.startswith(("fault.", "interface.")) for each in current.triggers)
            if follows_fault and not current.has_reacted:
                self._continue(trigger)
            else:
                self._add_trigger(trigger, failure.time)

    def _find_undetected_kill(self, resource: str, node: str) -> Effect | None:
        """Return the last kill that may have hit a primitive on a node, unless the cluster has seen it since."""
        for episode in reversed(self.episodes):
            results = episode.select(records.OperationResultRecord)
            seen = [each.time for each in results if (each.resource.partition(":")[0], each.node) == (resource, node)]
            for trigger in reversed(episode.triggers):
                # The kill of a process names no resource, so it is attributed to the first monitor that fails.
                is_hit = resource in trigger.resources
                if not trigger.resources:
                    is_hit = not any(each.failed and each.time >= trigger.time for each in results)
                if trigger.kind in KILLS and trigger.nodes == (node,) and is_hit:
                    return trigger if trigger.time >= max(seen, default=0) else None
            if seen or episode.select(records.MonitorFailureRecord):
                return None
        return None

    def _add_attribute(self, record: records.AttributeRecord) -> None:
        """Attribute the change of a node attribute that a rule reads to a network fault, or make it a trigger."""
        current, cib = self.episodes[-1], get_current_cib(self._after)
        rules = (element for element in cib.constraints.walk()) if cib else ()
        if record.value is None or all(element.get("attribute") != record.name for element in rules):
            return
        if not current.is_closed and any(each.joined for each in current.select(records.MembershipRecord)):
            return  # Nodes exchange their attributes when they meet.
        faults = [each for each in current.triggers if each.kind.startswith(NETWORK_FAULTS)]
        starts = [each.node for each in current.select(records.OperationStartRecord) if each.operation == "start"]
        if record.node in starts and not (faults or current.is_closed):
            return  # An agent sets its attributes when it starts.
        values = {"name": record.name, "value": record.value}
        trigger = Effect("attribute", (), (record.node,), values, record.time)
        if not any(record.node in each.nodes or not each.nodes for each in faults):
            self._add_trigger(trigger, record.time)
        elif current.outcomes and all(each.name != record.name for each in current.select(records.AttributeRecord)):
            # The fault has had another consequence first, which the attribute did not cause.
            self._continue(trigger)
        else:
            self._continue()

    def _has_node_loss(self) -> bool:
        current = self.episodes[-1]
        if current.is_closed:
            return False
        if current.select(records.FenceRequestRecord, records.PanicRecord, records.WatchdogRecord):
            return True
        kinds = (*NODE_LOSSES, "resumed.corosync")  # A resumed Corosync only now learns that it had been dropped.
        return any(trigger.kind.startswith(kinds) for trigger in current.triggers)

    def _add_membership(self, record: records.MembershipRecord) -> None:
        """Add a trigger for a loss that no input explains, and for the return of a node that rebooted."""
        current, time = self.episodes[-1], record.time
        if record.left and not self._has_node_loss():
            self._add_trigger(Effect("contact_lost", (), (record.node,), {"others": tuple(record.left)}, time), time)
        elif record.joined and current.is_closed:
            self._begin_unexplained(time)
            return
        rebooted = {node for each in current.triggers if each.kind == "machine.restarted" for node in each.nodes}
        has_returned = record.node in rebooted or self._was_fenced(record.node)
        is_known = any((each.kind, each.nodes) == ("joined", (record.node,)) for each in current.triggers[-1:])
        if has_returned and not is_known and set(record.joined) - {record.node}:
            self._continue(Effect("joined", (), (record.node,), time=time))
