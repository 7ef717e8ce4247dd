"""Collect the captions of consecutive steps, from which both the headline and the frames are derived."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from hasim.cluster import World
from hasim.cluster.status.records import AttributeRecord
from hasim.replay.steps import Step
from hasim.views.animation.caption_context import CaptionContext, build_caption_context
from hasim.views.animation.captions import CAUSE, SHUTDOWN_KEYS, STEP, Caption, EventCaptioner
from hasim.views.cluster import ClusterView
from hasim.views.cluster_builder import build_cluster_view


@dataclass(frozen=True, slots=True)
class Narrative:
    """Consecutive steps with their captions in chronological order, and the views before and after them."""

    before: World
    steps: Sequence[Step]
    captions: Sequence[Caption]
    first: ClusterView
    last: ClusterView
    context: CaptionContext


def build_narrative(before: World, steps: Sequence[Step]) -> Narrative:
    """Caption all inputs and events of one or more steps."""
    # This import is slow and is not needed for the first view.
    from hasim.views.animation.input_captions import caption_input

    context, first = build_caption_context(before, steps[-1].world), build_cluster_view(before)
    captioner, world = EventCaptioner(before, context, first), before
    captions: list[Caption] = []
    shutdowns: dict[str, Caption] = {}
    for number, step in enumerate(steps):
        causes = list(caption_input(world, step, context, number))
        causes = [
            cause
            for cause in causes
            # Skip restarts that the user did not request.
            if cause.key != "machine.restarted" or cause.nodes[0] not in captioner.rebooting
        ]
        captioner.leaving |= {node for caption in causes if caption.key in SHUTDOWN_KEYS for node in caption.nodes}
        if any(cause.key in ("move_requested", "ban", "node.standby.on") for cause in causes):
            captioner.faulty_nodes.clear()  # Any subsequent move is a planned move.
        captions += causes
        captions += captioner.caption_events(step.records, number)
        for count, record in enumerate(step.records, 1):
            if isinstance(record, AttributeRecord) and record.name == "shutdown" and record.value:
                shutdowns.setdefault(record.node, Caption("", CAUSE, time=record.time, step=number, event_count=count))
        world = step.world
    rebooted = tuple(sorted(name for name in captioner.rebooting if world.machines[name].on))
    if rebooted:  # These nodes are not running the cluster software, or they would have rejoined.
        captions.append(Caption("rebooted", STEP, (), rebooted, time=world.time, step=len(steps) - 1))
    captions = sorted((_move_to_shutdown(caption, shutdowns) for caption in captions), key=lambda caption: caption.time)
    return Narrative(before, steps, captions, first, build_cluster_view(world), context)


def _move_to_shutdown(caption: Caption, shutdowns: Mapping[str, Caption]) -> Caption:
    """Change the time of a reboot or shutdown caption to the moment when the node announced its shutdown."""
    shutdown = shutdowns.get(caption.nodes[0]) if caption.key in ("machine.restarted", "machine.off") else None
    if shutdown is None:
        return caption
    return replace(caption, time=shutdown.time, step=shutdown.step, event_count=shutdown.event_count)


def locate_resources(view: ClusterView) -> dict[str, frozenset[str]]:
    """Return the nodes on which each resource runs or is changing its role."""
    locations: dict[str, set[str]] = {}
    for instance in view.instances:
        if instance.state not in ("dead", "failed", "blocked") or instance.node.name in instance.resource.running:
            locations.setdefault(instance.resource.id, set()).add(instance.node.name)
    return {name: frozenset(nodes) for name, nodes in locations.items()}
