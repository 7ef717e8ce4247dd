"""Build an animation from session steps: replay its keyframes, caption them and set their durations."""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from hasim.i18n import translate
from hasim.i18n.display import format_duration, measure_width
from hasim.replay.log.steps import Step, replay_snapshots
from hasim.simulator.stack import World
from hasim.simulator.stack.status.records import MembershipRecord
from hasim.views.animation.events import (
    AnimationEvent,
    DrawnMessage,
    advance_world,
    caption_client_records,
    find_token_loss,
    list_messages,
    mention_fence_delay,
    merge_events,
)
from hasim.views.animation.keyframes import LONG_GAP_MS, MINOR_MERGE_MS, Keyframe, select_keyframes
from hasim.views.animation.log_lines import LogIndex, format_clock
from hasim.views.captions.claims import HINT, RESULT, START_KEYS, Claim
from hasim.views.captions.context import CaptionContext
from hasim.views.captions.event_captions import drop_outdated_count
from hasim.views.captions.headline import compose_headline
from hasim.views.captions.narrative import Narrative, build_narrative, locate_resources
from hasim.views.captions.sentences import MAX_WIDTH, format_sentence, format_sentences, select_fitting
from hasim.views.cluster import MEMBER_STATES, ClusterView, InstanceView
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.diagram.data import FrameData
from hasim.views.diagram.serialize import serialize_view

STEP_END_MS: Final = 300
"""If a step's last keyframe is within this simulated time of the step's end, it shows the final state."""
MIN_REPORTED_GAP_MS: Final = 1500
"""The minimum simulated time between two frames for the gap to be mentioned in a caption."""
MIN_FRAME_MS, MAX_FRAME_MS, MIN_RECOVERY_FRAME_MS = 800, 2000, 1500
"""The minimum and maximum frame duration, and the minimum for a frame in which service is restored."""
MAX_REPLAYED_EVENTS: Final = 600
"""The maximum number of events to replay for one animation, which takes under a second with 16 nodes."""
MAX_EVENT_VIEWS: Final = 30
"""The maximum number of events that get their own view. Beyond it, events share the views of the frames."""
MAX_ANIMATION_MS: Final = 10_000


@dataclass(frozen=True, slots=True)
class AnimationFrame:
    """One frame of a `ClusterAnimation`.

    Attributes
    ----------
    view : ClusterView
    text : str
        The caption.
    duration : int
        How long the frame is shown, in milliseconds.
    stopped : tuple of InstanceView
        Instances that have stopped and are drawn grayed out.
    events : tuple of AnimationEvent
        What has happened since the previous frame, in chronological order.
    messages : tuple of DrawnMessage
    claims : tuple of Claim
        The statements that `text` was formatted from.
    """

    view: ClusterView
    text: str = ""
    duration: int = 0
    stopped: tuple[InstanceView, ...] = ()
    events: tuple[AnimationEvent, ...] = ()
    messages: tuple[DrawnMessage, ...] = ()
    claims: tuple[Claim, ...] = field(default=(), repr=False)

    def to_json(self, lang: str) -> FrameData:
        """Serialize the frame for the cluster view, with labels in `lang`."""
        return {
            **serialize_view(self.view, lang, self.stopped),
            "text": self.text,
            "duration": self.duration,
            "events": [event.to_json(lang) for event in self.events],
            "messages": [message.to_json(lang) for message in self.messages],
        }


@dataclass(frozen=True, slots=True)
class ClusterAnimation:
    """The animation of consecutive session steps.

    Attributes
    ----------
    frames : tuple of AnimationFrame
        The last frame shows the state after the last step.
    summary : str
        The headline: the cause and the result in at most two sentences, or "" if nothing notable happened.
    """

    frames: tuple[AnimationFrame, ...]
    summary: str = ""


def build_still(world: World, caption: str = "") -> ClusterAnimation:
    """Build an animation with a single frame.

    Parameters
    ----------
    world : World
        The state to show.
    caption : str, optional
        The caption and summary.

    Returns
    -------
    ClusterAnimation
    """
    return ClusterAnimation((AnimationFrame(build_cluster_view(world), caption),), caption)


def build_animation(before: World, steps: Sequence[Step], lang: str) -> ClusterAnimation:
    """Build the animation of consecutive steps.

    Parameters
    ----------
    before : World
        The state before the first step.
    steps : sequence of Step
        A slice of ``Session.history``.
    lang : str
        The language of the captions.

    Returns
    -------
    ClusterAnimation
        At most eight frames, which last at most ten seconds in total.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> before = session.world
    >>> session.standby("node1")
    >>> build_animation(before, session.history, "en").frames[0].text
    'node1 was put in standby mode.'
    """
    if not steps:
        return build_still(before)
    narrative = build_narrative(before, steps)
    keyframes = _limit_replay(select_keyframes(narrative.claims))
    claims = [*narrative.claims, *caption_client_records(narrative)]
    replay = _Replay(narrative, keyframes, list(merge_events(claims)))
    pairs = _drop_unchanged(keyframes, [replay.build_keyframe_view(keyframe) for keyframe in keyframes], narrative)
    summary = compose_headline(narrative, lang).text
    if not pairs:
        return build_still(steps[-1].world, summary)
    claims = list(merge_events([*claims, *_caption_quorum_losses(pairs, narrative)]))
    events = replay.attach_views(claims, narrative.last.time)
    frames = list(_build_frames(pairs, narrative, lang))
    frames = _add_events(frames, [keyframe for keyframe, _ in pairs], events, narrative, lang)
    return ClusterAnimation(tuple(_assign_durations(_add_stopped_instances(frames), lang)), summary or frames[-1].text)


def build_first_frame(before: World, steps: Sequence[Step], lang: str) -> AnimationFrame:
    """Build only the first frame of an animation. For a short command, the final state is used to avoid a replay."""
    narrative = build_narrative(before, steps)
    for keyframe in select_keyframes(narrative.claims)[:1]:
        step = steps[keyframe.step]
        world = step.world
        if keyframe.event_count is not None and world.time - keyframe.time >= LONG_GAP_MS:
            start = steps[keyframe.step - 1].world if keyframe.step else before
            world = replay_snapshots(start, step.input, [keyframe.event_count]).get(keyframe.event_count, world)
        return next(_build_frames([(keyframe, build_cluster_view(world))], narrative, lang))
    return AnimationFrame(narrative.last)


def _limit_replay(keyframes: Sequence[Keyframe]) -> list[Keyframe]:
    """Drop intermediate keyframes that would require replaying too many events."""
    kept: list[Keyframe] = []
    replayed: dict[int, int] = {}
    for keyframe in keyframes[:-1]:
        needed = replayed | {keyframe.step: keyframe.event_count or 0}
        if sum(needed.values()) <= MAX_REPLAYED_EVENTS:
            replayed = needed
            kept.append(keyframe)
    return [*kept, *keyframes[-1:]]


class _Replay:
    """The states of the cluster at the keyframes and, within the limits, at all other claims of a narrative."""

    def __init__(self, narrative: Narrative, keyframes: Sequence[Keyframe], claims: Sequence[Claim]) -> None:
        self._steps = steps = narrative.steps
        last_in_step = {keyframe.step: keyframe for keyframe in keyframes}.values()
        self._at_end = [
            keyframe
            for keyframe in last_in_step
            if keyframe is keyframes[-1] or steps[keyframe.step].world.time - keyframe.time < STEP_END_MS
        ]
        wanted = {(item.step, item.event_count) for item in keyframes if item.event_count and item not in self._at_end}
        extended = wanted | {(item.step, item.event_count) for item in claims[:-1] if item.event_count}
        if len(extended) <= MAX_EVENT_VIEWS and sum(dict(sorted(extended)).values()) <= MAX_REPLAYED_EVENTS:
            wanted = extended
        self._worlds: dict[tuple[int, int | None], World] = {}
        self._views = {id(steps[-1].world): (steps[-1].world, narrative.last)}
        for number, step in enumerate(steps):
            start = steps[number - 1].world if number else narrative.before
            counts = [count for index, count in wanted if index == number]
            snapshots = replay_snapshots(start, step.input, counts) if counts else {}
            self._worlds |= {(number, None): step.world} | {(number, key): world for key, world in snapshots.items()}

    def _build_view(self, world: World) -> ClusterView:
        if id(world) not in self._views:
            self._views[id(world)] = world, build_cluster_view(world)  # The reference keeps the ID unique.
        return self._views[id(world)][1]

    def build_keyframe_view(self, keyframe: Keyframe) -> ClusterView:
        """Return the state to show for a keyframe."""
        world = None if keyframe in self._at_end else self._worlds.get((keyframe.step, keyframe.event_count))
        return self._build_view(world or self._steps[keyframe.step].world)

    def attach_views(self, claims: Sequence[Claim], end: int) -> Iterator[tuple[Claim, ClusterView | None]]:
        """Pair chronological claims with their states, and insert the token timeouts between them."""
        for claim, next_time in zip(claims, [*(other.time for other in claims[1:]), end], strict=False):
            world = self._worlds.get((claim.step, claim.event_count))
            if claim is claims[-1]:
                world = self._steps[-1].world
            elif world and claim.key in ("fenced", "dc_elected"):  # The CIB records the result a moment later.
                world = advance_world(world, min(MINOR_MERGE_MS, max(0, next_time - world.time - 1)))
            yield claim, self._build_view(world) if world else None
            if world and (loss := find_token_loss(world, self._build_view(world), next_time)):
                yield loss[0], build_cluster_view(loss[1])


def _add_events(
    frames: Sequence[AnimationFrame],
    keyframes: Sequence[Keyframe],
    events: Iterable[tuple[Claim, ClusterView | None]],
    narrative: Narrative,
    lang: str,
) -> list[AnimationFrame]:
    """Add each event to the first frame that shows its effect."""
    world, times = narrative.steps[-1].world, [keyframe.time for keyframe in keyframes[:-1]]
    logs, listed = LogIndex(narrative.before, world), defaultdict(list)
    for claim, view in events:
        clock = format_clock(world, claim.time)
        stated = mention_fence_delay(claim, view)
        text, messages = format_sentence([stated], narrative.context, lang), tuple(list_messages([claim]))
        event = AnimationEvent(claim.time, clock, text, logs.find_line(claim), view, messages, claim=stated)
        listed[bisect_left(times, claim.time)].append(event)
    return [replace(frame, events=tuple(listed[index])) for index, frame in enumerate(frames)]


def _caption_quorum_losses(pairs: Sequence[tuple[Keyframe, ClusterView]], narrative: Narrative) -> Iterator[Claim]:
    """Caption the keyframes at which nodes have lost quorum."""
    for old, (keyframe, new) in zip([narrative.first, *(view for _, view in pairs)], pairs, strict=False):
        for change in _caption_view_changes(old, new, keyframe, narrative):
            if change.key == "quorum.lost":
                yield replace(change, time=keyframe.time, step=keyframe.step, event_count=keyframe.event_count)


def _drop_unchanged(
    keyframes: Sequence[Keyframe], views: Sequence[ClusterView], narrative: Narrative
) -> list[tuple[Keyframe, ClusterView]]:
    """Pair keyframes with their views, omitting those that show nothing new. The last view is the final one."""
    pairs: list[tuple[Keyframe, ClusterView]] = []
    for keyframe, new in zip(keyframes, views, strict=True):
        old = pairs[-1][1] if pairs else narrative.first
        if any(claim.key for claim in keyframe.claims) or _is_served(old) != _is_served(new):
            pairs.append((keyframe, new))
    return [*pairs[:-1], (pairs[-1][0], narrative.last)] if pairs else []


def _is_served(view: ClusterView) -> bool:
    """Return whether the client is served, or there is no client."""
    return view.client is None or view.client.served


def _build_frames(
    keyframes: Sequence[tuple[Keyframe, ClusterView]], narrative: Narrative, lang: str
) -> Iterator[AnimationFrame]:
    """Build a frame for each keyframe. Its text also covers changes to the client and to quorum."""
    old = narrative.first
    for index, (keyframe, new) in enumerate(keyframes):
        locations = locate_resources(new)
        claims = [part for claim in keyframe.claims if claim.key for part in _reconcile(claim, locations)]
        claims = [drop_outdated_count(claim, new) for claim in claims]
        changes = [replace(item, time=keyframe.time) for item in _caption_view_changes(old, new, keyframe, narrative)]
        gap = keyframe.time - keyframes[index - 1][0].time if index else 0
        text, stated = _format_frame_text([*claims, *changes], gap, narrative.context, lang)
        messages = () if new is narrative.last else tuple(list_messages(claims))
        yield AnimationFrame(new, text, messages=messages, claims=tuple(stated))
        old = new


def _reconcile(claim: Claim, locations: Mapping[str, frozenset[str]]) -> Iterator[Claim]:
    """Split and reword the claim of a start so that it agrees with the `locations` in its frame."""
    if claim.key not in START_KEYS or claim.is_spread:
        yield claim
        return
    groups: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for name in claim.resources:
        running_on = locations.get(name, frozenset())
        running = tuple(node for node in claim.nodes if node in running_on)
        stopped = tuple(node for node in claim.nodes if node not in running_on)
        is_sole = claim.key == "also_started" and running_on <= {*running}
        for key, nodes in (("failed_over" if is_sole else claim.key, running), ("ran_briefly", stopped)):
            if nodes:
                groups.setdefault((key, nodes), []).append(name)
    for (key, nodes), names in groups.items():
        yield replace(claim, key=key, resources=tuple(names), nodes=nodes)


def _format_frame_text(
    claims: Sequence[Claim], gap: int, context: CaptionContext, lang: str
) -> tuple[str, list[Claim]]:
    """Select the most important claims that fit, and format them. `gap` is the time since the previous frame."""

    def format_text(selected: Sequence[Claim]) -> str:
        text = format_sentences((claim for claim in claims if claim in selected), context, lang)
        return (
            translate("caption.later", lang, duration=format_duration(round(gap / 1000), lang), text=text)
            if gap >= MIN_REPORTED_GAP_MS
            else text
        )

    ranked = sorted(claims, key=lambda claim: -claim.priority)
    stated = select_fitting(ranked[:1], ranked, lambda selected: measure_width(format_text(selected)) <= MAX_WIDTH)
    return format_text(stated), stated


def _caption_view_changes(
    old: ClusterView, new: ClusterView, keyframe: Keyframe, narrative: Narrative
) -> Iterator[Claim]:
    """Caption the differences between two views. Quorum is ignored for nodes that join, whose votes count later."""
    joined = {node for item in keyframe.claims if item.key in ("joined", "cluster_formed") for node in item.nodes}
    dead = [
        {(item.node.name, item.resource.id) for item in view.instances if item.state == "dead"} for view in (old, new)
    ]
    members = {node.name for node in new.nodes if node.display_state in MEMBER_STATES}
    if any(node in members for node, _ in dead[1] - dead[0]):
        yield Claim("undetected.workers" if new.client and new.client.is_served_by_workers else "undetected", HINT)
    quorate = {node.name for node in old.nodes if node.quorate} - joined
    # Pacemaker also reports no quorum while it starts, although the node has lost no member.
    changes = (item for step in narrative.steps for item in step.records if isinstance(item, MembershipRecord))
    quorate &= {change.node for change in changes if change.left and change.time <= new.time}
    if lost := tuple(node.name for node in new.nodes if node.quorate is False and node.name in quorate):
        yield Claim("quorum.lost", RESULT, nodes=lost)
    if new.client is not None and _is_served(old) != _is_served(new):
        yield Claim(f"availability.{new.client.result}", HINT)


def _find_stopped(views: Sequence[ClusterView]) -> Iterator[tuple[InstanceView, ...]]:
    """Yield, for each view, the instances of earlier views whose resource is now stopped."""
    previous: tuple[InstanceView, ...] = ()
    for view in views:
        present, inactive = {item.key for item in view.instances}, {resource.id for resource in view.inactive}
        stopped = tuple(item for item in previous if item.key not in present and item.resource.id in inactive)
        previous = (*view.instances, *stopped)
        yield stopped


def _add_stopped_instances(frames: list[AnimationFrame]) -> list[AnimationFrame]:
    """Add stopped resources to the events and the intermediate frames, on the node where they last ran."""
    in_events = _find_stopped([event.view or frame.view for frame in frames for event in frame.events])
    in_frames = [*_find_stopped([frame.view for frame in frames[:-1]]), ()]
    return [
        replace(frame, stopped=stopped, events=tuple(replace(event, stopped=next(in_events)) for event in frame.events))
        for frame, stopped in zip(frames, in_frames, strict=True)
    ]


def estimate_reading_time(text: str, lang: str) -> int:
    """Return the time to read a caption, in milliseconds."""
    return int(translate("caption.ms_per_character", lang)) * len(text)


def _assign_durations(frames: Sequence[AnimationFrame], lang: str) -> Iterator[AnimationFrame]:
    """Set each frame's duration to its reading time, scaled down if the animation would exceed its time limit."""
    was_served, durations = True, []
    for frame in frames:
        is_served = _is_served(frame.view)
        minimum = MIN_RECOVERY_FRAME_MS if is_served and not was_served else MIN_FRAME_MS
        was_served = is_served
        durations.append(min(MAX_FRAME_MS, max(minimum, estimate_reading_time(frame.text, lang))))
    scale = min(1, MAX_ANIMATION_MS / sum(durations))
    for frame, duration in zip(frames, durations, strict=True):
        yield replace(frame, duration=int(duration * scale))
