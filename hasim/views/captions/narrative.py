"""Collect the claims of consecutive steps, from which both the headline and the frames are derived."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import dropwhile
from typing import Final

from hasim.replay.history.effects import list_effects
from hasim.replay.history.episodes import Episode, list_episodes
from hasim.replay.log.steps import Step, replay_snapshots
from hasim.simulator.stack import World
from hasim.simulator.stack.status.records import AttributeRecord, FailCountRecord, TransitionEndRecord
from hasim.views.captions.claims import CAUSE, SHUTDOWN_KEYS, STEP, Claim
from hasim.views.captions.context import CaptionContext, build_caption_context
from hasim.views.captions.event_captions import EventCaptioner
from hasim.views.cluster import ClusterView
from hasim.views.cluster_builder import build_cluster_view

SYMPTOMS: Final = ("monitor_failed", "contact_lost", "reset", "expired", "command")


@dataclass(frozen=True, slots=True)
class Narrative:
    """Consecutive steps with their claims in chronological order, and the views before and after them."""

    before: World
    steps: Sequence[Step]
    claims: Sequence[Claim]
    first: ClusterView
    last: ClusterView
    context: CaptionContext
    episodes: Sequence[Episode]


def build_narrative(before: World, steps: Sequence[Step]) -> Narrative:
    """Caption all inputs and events of one or more steps."""
    context, first = build_caption_context(before, steps[-1].world), build_cluster_view(before)
    last = build_cluster_view(steps[-1].world)
    captioner, world = EventCaptioner(before, context, first), before
    claims: list[Claim] = []
    shutdowns: list[Claim] = []
    for number, (step, effects) in enumerate(zip(steps, list_effects(before, steps), strict=True)):
        causes = []
        for effect in effects:
            if effect.kind == "machine.restarted" and effect.nodes[0] in captioner.rebooting:
                continue  # The user did not request this restart.
            if effect.is_transient and effect.kind != "move_requested":
                continue  # Only a request for a move stays true after its constraint is gone.
            causes.append(Claim.from_effect(effect, number))
        captioner.leaving |= {node for claim in causes if claim.key in SHUTDOWN_KEYS for node in claim.nodes}
        if any(cause.time == world.time and not cause.key.startswith(("fault", "killed")) for cause in causes):
            captioner.failures.clear()  # The command may be the reason for the next move.
        if any(isinstance(record, FailCountRecord) for record in step.records):
            old = build_cluster_view(world) if number else first
            new = last if step is steps[-1] else build_cluster_view(step.world)
            limits = {resource.id: resource.threshold for resource in old.resources}
            captioner.thresholds = {
                item.id: item.threshold
                for item in new.resources
                if limits.get(item.id, item.threshold) == item.threshold
            }
        claims += causes
        claims += captioner.caption_events(step.records, number)
        for count, record in enumerate(step.records, 1):
            if isinstance(record, AttributeRecord) and record.name == "shutdown" and record.value:
                shutdowns.append(Claim("", CAUSE, (), (record.node,), time=record.time, step=number, event_count=count))
        world = step.world
    rebooted = tuple(sorted(name for name in captioner.rebooting if world.machines[name].on))
    if rebooted:  # These nodes are not running the cluster software, or they would have rejoined.
        claims.append(Claim("rebooted", STEP, (), rebooted, time=world.time, step=len(steps) - 1))
    claims = sorted((_move_to_shutdown(claim, shutdowns) for claim in claims), key=lambda claim: claim.time)
    return Narrative(before, steps, claims, first, last, context, list_episodes(before, steps))


def find_last_episode(narrative: Narrative) -> Narrative:
    """Return the part of a narrative from the last cause that followed a visible reaction, or else all of it."""
    last, has_reacted = None, False
    for episode in narrative.episodes:
        # A failure or a reset is told together with the input that may have led to it.
        is_symptom = all(each.time < episode.start or each.kind.startswith(SYMPTOMS) for each in episode.triggers[:1])
        if has_reacted and not is_symptom:
            last, has_reacted = episode, False
        changed = (outcome.resource for outcome in episode.outcomes)
        has_reacted = has_reacted or bool(episode.fencings) or not all(map(narrative.context.is_background, changed))
    if last is None:
        return narrative
    before, steps = last.before, narrative.steps
    number = next((count for count, step in enumerate(steps, 1) if step.world is before), 0)
    claims = [claim for claim in narrative.claims if claim.step >= number and claim.time >= last.start]
    if last.triggers[0].kind != "attribute":  # The previous reaction can end just after the next input has begun.
        claims = list(dropwhile(lambda claim: claim.priority != CAUSE, claims)) or claims
    # An episode can begin in the middle of a command line.
    earlier = [record for record in steps[number].records if record.time < last.start]
    if ends := [count for count, record in enumerate(earlier, 1) if isinstance(record, TransitionEndRecord)]:
        before = replay_snapshots(before, steps[number].input, ends[-1:]).get(ends[-1], before)
    return replace(narrative, before=before, steps=steps[number:], claims=claims, first=build_cluster_view(before))


def _move_to_shutdown(claim: Claim, shutdowns: Sequence[Claim]) -> Claim:
    """Change the time of a reboot or shutdown claim to the moment when the node announced its shutdown."""
    # A machine can go down in a later step than the command, whereas a service stops before its command returns.
    steps = {
        "machine.restarted": (claim.step - 1, claim.step),
        "machine.off": (claim.step - 1, claim.step),
        "software.stopped": (claim.step,),
    }
    matches = (item for item in shutdowns if item.nodes == claim.nodes and item.step in steps.get(claim.key, ()))
    if (shutdown := max(matches, key=lambda item: item.step, default=None)) is None:
        return claim
    return replace(claim, time=shutdown.time, step=shutdown.step, event_count=shutdown.event_count)


def locate_resources(view: ClusterView) -> dict[str, frozenset[str]]:
    """Return the nodes on which each resource runs or is changing its role."""
    locations: dict[str, set[str]] = {}
    for instance in view.instances:
        if instance.state not in ("dead", "failed", "blocked") or instance.node.name in instance.resource.running:
            locations.setdefault(instance.resource.id, set()).add(instance.node.name)
    return {name: frozenset(nodes) for name, nodes in locations.items()}
