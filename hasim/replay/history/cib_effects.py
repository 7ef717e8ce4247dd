"""Which configuration a command line changed, and when."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from typing import Final

from hasim.core.cib import Cib
from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.replay.history.config_effects import find_config_changes
from hasim.replay.history.effects import Effect, EffectFactory
from hasim.replay.log.steps import Step, replay_snapshots
from hasim.simulator.stack import World
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import get_node_cib
from hasim.simulator.stack.status.viewpoint import find_viewpoint, is_outside_partition

MAX_COMMAND_MS: Final = 3000
"""The simulated time within which the cluster sees a change that was made at the start of a command line."""


def find_cib_changes(before: World, step: Step, typed_on: str, make_effect: EffectFactory) -> Iterator[Effect]:
    """Yield the changes to the configuration of the main partition, or else of the node that ran the command."""
    viewpoint = find_viewpoint(before)
    main_node = viewpoint.node if viewpoint else typed_on
    # Each partition has its own CIB, so only copies of the same node can be compared.
    for node in (main_node, typed_on):
        old, new = read_cib(before, node), read_cib(step.world, node)
        if old is not None and new is not None and old.configuration is not new.configuration:
            # If the change cannot reach all nodes, the effect names a node that has it.
            side = node if _is_cut_off(step.world, node) else ""
            yield from _find_timed_changes(before, step, node, old, new, partial(make_effect, side=side))
            return


def _is_cut_off(world: World, node: str) -> bool:
    """Return whether another node has a live CIB that the changes on this node do not reach."""
    memberships = {}
    for name in world.nodes:
        corosync = world.stacks[name].corosync
        if corosync and get_node_cib(world, name):
            memberships[name] = corosync.members
    if node not in memberships:
        return False
    return any(name not in memberships[node] for name in memberships)


def _find_timed_changes(
    before: World, step: Step, node: str, old: Cib, new: Cib, make_effect: EffectFactory
) -> Iterator[Effect]:
    """Yield the changes from a node's `old` to its `new` CIB, each with the time at which it was made.

    In a long command line, a change gets the time of the first transition that saw it. The changes that no transition
    saw come last. A change that a transition saw but the final CIB lacks is marked as transient.
    """
    undated = find_config_changes(old, new, make_effect)
    reported: list[Effect] = []
    for count, record in _list_transitions_with_new_config(step, node, old):
        is_late = record.time - before.time > MAX_COMMAND_MS
        for effect in find_config_changes(old, record.cib, make_effect):
            if effect in reported:
                continue
            reported.append(effect)
            if effect in undated:
                undated.remove(effect)
            else:  # The final configuration no longer has this change.
                kind = "restart_requested" if _is_restart(effect, new) else effect.kind
                effect = replace(effect, kind=kind, is_transient=True)
            if is_late:
                effect = replace(effect, time=record.time, event_count=count)
            yield effect

    is_long_command = step.world.time - before.time > MAX_COMMAND_MS
    if not (undated and step.records and is_long_command):
        yield from undated
        return

    # No transition saw these changes, so replay the step to learn which of them were made after its last event.
    last_count = len(step.records)
    snapshots = replay_snapshots(before, step.input, [last_count])
    cib_at_last_event = read_cib(snapshots.get(last_count, step.world), node) or new
    already_visible = find_config_changes(old, cib_at_last_event, make_effect)
    for effect in undated:
        if effect in already_visible:
            yield effect
        else:
            yield replace(effect, time=step.world.time, event_count=last_count)


def _is_restart(effect: Effect, final: Cib) -> bool:
    """Return whether an effect disabled a resource that still exists in the `final` CIB and is enabled again."""
    if effect.kind != "role.stopped":
        return False
    resource = final.by_id(effect.resources[0])
    if resource is None:
        return False
    roles = find_pairs(resource, "meta_attributes", "target-role")
    return all(role.value.lower() != "stopped" for role in roles)


def _list_transitions_with_new_config(
    step: Step, node: str, old: Cib
) -> Iterator[tuple[int, records.TransitionRecord]]:
    """Yield the event count and the record of each transition in a node's partition that saw a new configuration."""
    seen = old.configuration
    for count, record in enumerate(step.records, 1):
        if not isinstance(record, records.TransitionRecord) or record.cib.configuration is seen:
            continue
        if not is_outside_partition(record.cib, node):
            seen = record.cib.configuration
            yield count, record


def read_cib(world: World, node: str) -> Cib | None:
    """Return the live CIB of a node, or else the one on its disk."""
    if node not in world.stacks:
        return None
    return get_node_cib(world, node) or world.stacks[node].disk
