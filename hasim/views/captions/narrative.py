"""Collect the claims of consecutive steps, from which both the headline and the frames are derived."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from hasim.cluster import World
from hasim.cluster.status.records import AttributeRecord, FailCountRecord
from hasim.replay.steps import Step
from hasim.views.captions.claims import CAUSE, SHUTDOWN_KEYS, STEP, Claim
from hasim.views.captions.context import CaptionContext, build_caption_context
from hasim.views.captions.event_captions import EventCaptioner
from hasim.views.cluster import ClusterView
from hasim.views.cluster_builder import build_cluster_view


@dataclass(frozen=True, slots=True)
class Narrative:
    """Consecutive steps with their claims in chronological order, and the views before and after them."""

    before: World
    steps: Sequence[Step]
    claims: Sequence[Claim]
    first: ClusterView
    last: ClusterView
    context: CaptionContext


def build_narrative(before: World, steps: Sequence[Step]) -> Narrative:
    """Caption all inputs and events of one or more steps."""
    # This import is slow and is not needed for the first view.
    from hasim.views.captions.input_captions import caption_input, caption_partitions

    context, first = build_caption_context(before, steps[-1].world), build_cluster_view(before)
    last = build_cluster_view(steps[-1].world)
    captioner, world = EventCaptioner(before, context, first), before
    claims: list[Claim] = []
    shutdowns: list[Claim] = []
    partitions = caption_partitions(before, steps)
    for number, step in enumerate(steps):
        causes = partitions[number] if number in partitions else list(caption_input(world, step, context, number))
        causes = [
            cause
            for cause in causes
            # Skip restarts that the user did not request.
            if cause.key != "machine.restarted" or cause.nodes[0] not in captioner.rebooting
        ]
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
    return Narrative(before, steps, claims, first, last, context)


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
