"""Collect the claims of consecutive steps, from which both the headline and the frames are derived."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import dropwhile
from typing import Final

from hasim.core.moves import PREFERENCE_PREFIX
from hasim.core.roles import Role
from hasim.replay.history.effects import Effect
from hasim.replay.history.episodes import LIFETIME_END, Episode, list_episodes
from hasim.replay.history.kinds import EffectKind
from hasim.replay.history.step_effects import list_effects
from hasim.replay.log.steps import Step, replay_snapshots
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.status.records import AttributeRecord, FailCountRecord, TransitionEndRecord, TransitionRecord
from hasim.views.captions.claims import CAUSE, SHUTDOWN_KEYS, STEP, Claim
from hasim.views.captions.context import CaptionContext, build_caption_context
from hasim.views.captions.event_captions import EventCaptioner
from hasim.views.cluster import ClusterView
from hasim.views.cluster_builder import build_cluster_view

SYMPTOMS: Final[tuple[EffectKind, ...]] = ("monitor_failed", "contact_lost", "reset", "command")
"""The kinds of triggers that may be a late consequence of an earlier input."""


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
    """Return the claims for all inputs and events of one or more steps, with the views before and after them."""
    context = build_caption_context(before, steps[-1].world)
    first = build_cluster_view(before)
    last = build_cluster_view(steps[-1].world)
    episodes = list_episodes(before, steps)
    captioner = EventCaptioner(before, context, first, episodes)
    claims: list[Claim] = []
    world = before  # The state before the current step.
    for number, (step, effects) in enumerate(zip(steps, list_effects(before, steps), strict=True)):
        # What the user did. The captioner needs to know this to word the events that follow.
        for cause in _caption_effects(effects, number, captioner.rebooting):
            claims.append(_name_promotion_request(cause, step.world, context))
            if cause.key in SHUTDOWN_KEYS:
                captioner.leaving.update(cause.nodes)

        # What the cluster did. Only the caption of a fail count needs the thresholds, and so the views.
        if any(isinstance(record, FailCountRecord) for record in step.records):
            old = build_cluster_view(world) if number else first
            new = last if step is steps[-1] else build_cluster_view(step.world)
            captioner.thresholds = _find_unchanged_thresholds(old, new)
        claims += _caption_lifetime_ends(episodes, step, number)
        claims += captioner.caption_events(step.records, number)
        world = step.world

    rebooted = tuple(sorted(name for name in captioner.rebooting if world.machines[name].on))
    if rebooted:  # These nodes are not running the cluster software, or they would have rejoined.
        claims.append(Claim("rebooted", STEP, nodes=rebooted, time=world.time, step=len(steps) - 1))
    shutdowns = list(_list_shutdowns(steps))
    claims = [_move_to_shutdown(claim, shutdowns) for claim in claims]
    claims.sort(key=lambda claim: claim.time)
    return Narrative(before, steps, claims, first=first, last=last, context=context, episodes=episodes)


def _caption_effects(effects: Iterable[Effect], step: int, rebooting: Collection[str]) -> Iterator[Claim]:
    """Yield the claims of what the user changed in step number `step`."""
    for effect in effects:
        if effect.kind == "machine.restarted" and effect.nodes[0] in rebooting:
            continue  # The user did not request this restart.
        if effect.is_transient and effect.kind not in ("move_requested", "restart_requested"):
            continue  # The same input undid this change. Only a requested move or restart is still reported.
        yield Claim.from_effect(effect, step)


def _name_promotion_request(claim: Claim, world: World, context: CaptionContext) -> Claim:
    """Restate the constraint with which a move has asked for another primary as that request."""
    constraint_id = claim.values.get("id", "")
    if claim.key != "constraint.added" or not constraint_id.startswith(PREFERENCE_PREFIX):
        return claim
    cib = get_current_cib(world)
    constraint = cib.by_id(constraint_id) if cib else None
    if constraint is None or Role.parse(constraint.get("role")) is not Role.PROMOTED or not constraint.get("node"):
        return claim
    resources = context.list_members(constraint.get("rsc") or "")
    nodes = (constraint.get("node") or "",)
    return replace(claim, key="move_requested.promoted", resources=resources, nodes=nodes, values={})


def _caption_lifetime_ends(episodes: Iterable[Episode], step: Step, number: int) -> Iterator[Claim]:
    """Yield a claim for each constraint whose time ran out in a step. Only the next transition reveals that."""
    for trigger in (trigger for episode in episodes for trigger in episode.triggers if trigger.kind == LIFETIME_END):
        for count, record in enumerate(step.records, 1):
            if isinstance(record, TransitionRecord) and record.time == trigger.time:
                yield Claim.from_effect(replace(trigger, event_count=count), number)


def _find_unchanged_thresholds(old: ClusterView, new: ClusterView) -> dict[str, int | None]:
    """Return the migration thresholds of the resources that are new or have the same one in both views."""
    old_thresholds = {resource.id: resource.threshold for resource in old.resources}
    return {
        resource.id: resource.threshold
        for resource in new.resources
        if resource.id not in old_thresholds or old_thresholds[resource.id] == resource.threshold
    }


def _list_shutdowns(steps: Sequence[Step]) -> Iterator[Claim]:
    """Yield a claim without text for each moment at which a node announced its shutdown."""
    for number, step in enumerate(steps):
        for count, record in enumerate(step.records, 1):
            if isinstance(record, AttributeRecord) and record.name == "shutdown" and record.value:
                yield Claim("", CAUSE, nodes=(record.node,), time=record.time, step=number, event_count=count)


def find_last_episode(narrative: Narrative) -> Narrative:
    """Return the part of a narrative that the headline describes: from its last new cause, or else all of it."""
    episode = _find_last_new_cause(narrative)
    if episode is None:
        return narrative
    steps = narrative.steps
    # The episode begins in the step after the one that ended in `episode.before`, hence the count from 1.
    first_step = next((count for count, step in enumerate(steps, 1) if step.world is episode.before), 0)
    claims = [claim for claim in narrative.claims if claim.step >= first_step and claim.time >= episode.start]
    # Drop what precedes the cause, because the previous reaction can end just after the next input has begun. A changed
    # node attribute has no claim with the priority CAUSE to start from.
    if episode.triggers[0].kind != "attribute":
        from_first_cause = list(dropwhile(lambda claim: claim.priority != CAUSE, claims))
        claims = from_first_cause or claims
    before = _replay_to_episode(episode, steps[first_step])
    return replace(narrative, before=before, steps=steps[first_step:], claims=claims, first=build_cluster_view(before))


def _find_last_new_cause(narrative: Narrative) -> Episode | None:
    """Return the last episode that has a cause of its own and follows a visible reaction to an earlier one, or None.

    An episode is a trigger with the cluster's reaction. That is visible if it fences a node, or affects a resource
    other than a clone or a fence device.
    """
    last = None
    has_reacted = False  # Whether the cluster has visibly reacted since the start, or since `last` began.
    for episode in narrative.episodes:
        if has_reacted and not _is_symptom(episode):
            last = episode
            has_reacted = False
        has_visible_outcome = any(not narrative.context.is_background(each.resource) for each in episode.outcomes)
        if episode.fencings or has_visible_outcome:
            has_reacted = True
    return last


def _is_symptom(episode: Episode) -> bool:
    """Return whether an episode may only continue an earlier input, as a failed monitor continues a kill."""
    if not episode.triggers:
        return True
    trigger = episode.triggers[0]
    return trigger.time < episode.start or trigger.kind.startswith(SYMPTOMS)


def _replay_to_episode(episode: Episode, step: Step) -> World:
    """Return the state before an episode, which can begin in the middle of the command line of `step`."""
    earlier = [record for record in step.records if record.time < episode.start]
    # If transitions of this step ended before the episode, replay the step up to the last of them.
    transition_ends = [count for count, record in enumerate(earlier, 1) if isinstance(record, TransitionEndRecord)]
    if not transition_ends:
        return episode.before
    event_count = transition_ends[-1]
    return replay_snapshots(episode.before, step.input, [event_count]).get(event_count, episode.before)


def _move_to_shutdown(claim: Claim, shutdowns: Sequence[Claim]) -> Claim:
    """Change the time of a reboot or shutdown claim to the moment when the node announced its shutdown."""
    # A machine can go down in a later step than the command, whereas a service stops before its command returns.
    if claim.key in ("machine.restarted", "machine.off"):
        steps = [claim.step - 1, claim.step]
    elif claim.key == "software.stopped":
        steps = [claim.step]
    else:
        return claim
    matches = [shutdown for shutdown in shutdowns if shutdown.nodes == claim.nodes and shutdown.step in steps]
    if not matches:
        return claim
    latest = max(matches, key=lambda shutdown: shutdown.step)
    return claim.at_time_of(latest)


def locate_resources(view: ClusterView) -> dict[str, frozenset[str]]:
    """Return the nodes on which each resource runs or is changing its role."""
    locations: dict[str, set[str]] = {}
    for instance in view.instances:
        has_failed = instance.state in ("dead", "failed", "blocked")
        # A failed instance counts only if it actually still runs.
        if not has_failed or instance.node.name in instance.resource.running:
            locations.setdefault(instance.resource.id, set()).add(instance.node.name)
    return {name: frozenset(nodes) for name, nodes in locations.items()}
