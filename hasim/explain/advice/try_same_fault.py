"""Repeat a user's own fault on a copy of the cluster, and measure the harm that it does."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Final, Literal, NamedTuple

from hasim.core.resource import Clone
from hasim.core.roles import Role
from hasim.explain.cluster_copy import TrialStep, is_failure, list_leaves, run_trial
from hasim.explain.live.outage import is_website_up
from hasim.explain.scheduling.transition_prediction import (
    strip_instance,
)
from hasim.replay.history.episodes import Episode, list_episodes, list_fencings
from hasim.replay.log.steps import Step, run_step
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.records import OperationRecord
from hasim.simulator.stack.world import Simulation, World

MAX_REPEATED_STEPS: Final = 12
MAX_REPEATED_RECORDS: Final = 300
MAX_REPEATED_MS: Final = 20 * 60_000
"""The limits on the inputs, events, and simulated time that are repeated, which keep an explanation fast."""


class Damage(NamedTuple):
    """A harm to a resource or a node. For a resource, `node` is where it ran before the fault."""

    kind: Literal["interrupted", "down", "duplicated", "failed", "fenced", "missing", "outage"]
    resource: str = ""
    node: str = ""


@dataclass(frozen=True)
class RepeatableFault:
    """An episode that began with a fault or a command, and the steps that are repeated to reproduce it."""

    episode: Episode
    steps: Sequence[Step]

    @cached_property
    def harm(self) -> set[Damage]:
        """The harm that the fault has done."""
        records = [record for step in self.steps for record in step.records]
        return _assess_harm(self.episode.before, records, self.steps[-1].world)

    def repeat(self, command: TrialStep, skipped_seconds: int = 0) -> set[Damage] | None:
        """Run a command before the fault, repeat the fault, and return its harm, or None if it does not recur.

        With `skipped_seconds`, the harm is assessed that much later.
        """
        original = self.episode.before
        trial = run_trial(original, [command], quick=True)
        if not trial.has_succeeded or find_running(trial.world) != find_running(original):
            return None  # The fault would hit another resource, or none.
        return self.repeat_in(trial.world, skipped_seconds)

    def repeat_in(self, changed: World, skipped_seconds: int = 0) -> set[Damage] | None:
        """Repeat the fault in a changed copy of the world before it, and return what `repeat` does."""
        world = changed
        steps = []
        for step in self.steps:
            steps.append(run_step(world, step.input))
            world = steps[-1].world
        if not _list_triggers([self.episode]) <= _list_triggers(list_episodes(changed, steps)):
            return None

        records = [record for step in steps for record in step.records]
        if skipped_seconds:
            world = _skip_time(world, skipped_seconds)
            records += world.records
        return _assess_harm(self.episode.before, records, world)


def find_repeatable_fault(
    episode: Episode, episodes: Sequence[Episode], steps: Sequence[Step], *, is_lasting: bool
) -> RepeatableFault | None:
    """Return an episode with its own steps or, if its harm has lasted, with the steps since."""
    ends = {id(step.world): count for count, step in enumerate(steps, 1)}
    first = ends.get(id(episode.before), 0)
    later_starts = [ends.get(id(each.before), 0) for each in episodes]
    last = len(steps) if is_lasting else min((start for start in later_starts if start > first), default=len(steps))
    repeated: list[Step] = []
    for step in steps[first:last][:MAX_REPEATED_STEPS]:
        record_count = sum(len(each.records) for each in (*repeated, step))
        if record_count > MAX_REPEATED_RECORDS or step.world.time - episode.before.time > MAX_REPEATED_MS:
            break
        repeated.append(step)
    if not episode.triggers or not repeated or not is_only_monitoring(Simulation(repeated[-1].world)):
        return None  # The harm is not known until the cluster has reacted.
    return RepeatableFault(episode, repeated)


def _list_triggers(episodes: Sequence[Episode]) -> set[tuple[object, ...]]:
    """Return the first trigger of each episode, without its time. The later ones may be consequences."""
    return {(each.kind, each.resources, each.nodes) for episode in episodes for each in episode.triggers[:1]}


def _skip_time(world: World, seconds: int) -> World:
    """Return the world after the scheduler has run with the wall clock set forward, which is faster than waiting."""
    later = replace(world, start=world.start + seconds + 1)
    wake_scheduler = TrialStep("", f"crm_attribute --name last-lrm-refresh --update {int(later.now)}")
    return run_trial(later, [wake_scheduler], quick=True).world


def _assess_harm(before: World, records: Sequence[EventRecord], after: World) -> set[Damage]:
    """Return what has happened to the resources and nodes that were running `before`."""
    harm = {Damage("fenced", node=fencing.node) for fencing in list_fencings(records)}
    for node in before.nodes:
        if before.stacks[node].launcher and not after.stacks[node].launcher:
            harm.add(Damage("missing", node=node))
    if is_website_up(before) and not is_website_up(after):
        harm.add(Damage("outage"))
    return harm | _assess_resources(before, records, after)


def _assess_resources(before: World, records: Sequence[EventRecord], after: World) -> set[Damage]:
    """Return the failed operations, and the resources that were interrupted, stay down, or run twice."""
    operations = [record for record in records if isinstance(record, OperationRecord) and record.operation != "monitor"]
    interruptions = (each for each in operations if each.operation in ("stop", "start", "demote"))
    stops = {(strip_instance(each.resource), each.node) for each in interruptions}
    harm = {Damage("failed", strip_instance(each.resource)) for each in operations if is_failure(each)}
    running = find_running(after)
    for name, nodes in find_running(before).items():
        hosts = running.get(name, ())
        harm |= {Damage("interrupted", name, node) for node in nodes if (name, node) in stops or node not in hosts}
        if len(hosts) < len(nodes):
            harm.add(Damage("down", name))
        elif nodes and len(hosts) > len(nodes) and not any(leaf.in_clone for leaf in list_leaves(before, name)):
            harm.add(Damage("duplicated", name))
        if _is_overpromoted(before, name, operations, hosts):
            harm.add(Damage("duplicated", name))
    return harm


def _is_overpromoted(before: World, name: str, operations: Sequence[OperationRecord], hosts: Sequence[str]) -> bool:
    """Return whether the operations have left a primitive promoted on more of `hosts` than its clone allows."""
    own = (each for each in operations if strip_instance(each.resource) == name)
    last_operations = {each.node: each.operation for each in own if each.operation != "notify"}
    promoted = {node for node, operation in last_operations.items() if operation == "promote"}
    if not promoted:
        return False
    leaves = list_leaves(before, name)
    earlier = {node.name for leaf in leaves if leaf.role is Role.PROMOTED for node in leaf.active_on}
    promoted |= earlier.difference(last_operations)
    return any(
        isinstance(leaf.top, Clone) and len(promoted.intersection(hosts)) > leaf.top.promoted_max for leaf in leaves
    )
