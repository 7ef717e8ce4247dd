"""Build an animation from session steps: replay its keyframes, caption them and set their durations."""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final, cast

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
    mention_duplicate,
    mention_fence_delay,
    merge_events,
)
from hasim.views.animation.keyframes import LONG_GAP_MS, MINOR_MERGE_MS, Keyframe, select_keyframes
from hasim.views.animation.log_lines import LogIndex, format_clock
from hasim.views.captions.claims import HINT, RESULT, START_KEYS, Claim
from hasim.views.captions.context import CaptionContext
from hasim.views.captions.event_captions import drop_outdated_count
from hasim.views.captions.headline import compose_headline
from hasim.views.captions.keys import ClaimKey
from hasim.views.captions.narrative import Narrative, build_narrative, locate_resources
from hasim.views.captions.sentences import MAX_WIDTH, format_sentence, format_sentences, select_fitting
from hasim.views.cluster import MEMBER_STATES, ClusterView, InstanceView
from hasim.views.cluster_builder import build_cluster_view, collect_world_view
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
        The headline: the cause, the result and its reason in two lines, or "" if nothing notable happened.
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

    # Choose the moments to show, and replay the steps to get the state at each.
    narrative = build_narrative(before, steps)
    keyframes = _limit_replay(select_keyframes(narrative.claims))
    claims = [*narrative.claims, *caption_client_records(narrative)]
    replay = _Replay(narrative, keyframes, list(merge_events(claims)))
    views = [replay.build_keyframe_view(keyframe) for keyframe in keyframes]
    pairs = _drop_unchanged(keyframes, views, narrative)
    summary = compose_headline(narrative, lang).text
    if not pairs:
        return build_still(steps[-1].world, summary)

    # Caption the frames, and distribute the events among them.
    claims += _caption_quorum_losses(pairs, narrative)
    events = replay.attach_views(list(merge_events(claims)), narrative.last.time)
    frames = list(_build_frames(pairs, narrative, lang))
    frames = _add_events(frames, [keyframe for keyframe, _ in pairs], events, narrative, lang)
    frames = _add_stopped_instances(frames)
    return ClusterAnimation(tuple(_assign_durations(frames, lang)), summary or frames[-1].text)


def build_first_frame(before: World, steps: Sequence[Step], lang: str) -> AnimationFrame:
    """Build only the first frame of an animation. For a short command, the final state is used to avoid a replay."""
    narrative = build_narrative(before, steps)
    keyframes = select_keyframes(narrative.claims)
    if not keyframes:
        return AnimationFrame(narrative.last)
    keyframe = keyframes[0]
    step = steps[keyframe.step]
    world = step.world
    ends_much_later = world.time - keyframe.time >= LONG_GAP_MS
    # An event count of None means that the keyframe is at the end of its step.
    if keyframe.event_count is not None and ends_much_later:
        # Replay the step from its start up to the keyframe.
        start = steps[keyframe.step - 1].world if keyframe.step else before
        snapshots = replay_snapshots(start, step.input, [keyframe.event_count])
        world = snapshots.get(keyframe.event_count, world)
    return next(_build_frames([(keyframe, build_cluster_view(world))], narrative, lang))


def _limit_replay(keyframes: Sequence[Keyframe]) -> list[Keyframe]:
    """Drop intermediate keyframes that would require replaying too many events."""
    kept: list[Keyframe] = []
    replayed: dict[int, int] = {}  # The number of events to replay in each step.
    for keyframe in keyframes[:-1]:
        # A step is replayed only once, so a later keyframe replaces the count of an earlier one in the same step.
        needed = replayed | {keyframe.step: keyframe.event_count or 0}
        if sum(needed.values()) <= MAX_REPLAYED_EVENTS:
            replayed = needed
            kept.append(keyframe)
    return [*kept, *keyframes[-1:]]


def _choose_snapshots(keyframes: Sequence[Keyframe], claims: Sequence[Claim]) -> set[tuple[int, int]]:
    """Return the moments whose state to recover by replay, as (step index, number of events into the step).

    Those of the keyframes are always included, and those of the claims only if there are few enough.
    """
    required = {(keyframe.step, keyframe.event_count) for keyframe in keyframes if keyframe.event_count}
    extended = required | {(claim.step, claim.event_count) for claim in claims if claim.event_count}
    # Each step is replayed once, up to its last snapshot. Sorting makes the dict keep the highest count of each.
    events_by_step = dict(sorted(extended))
    if len(extended) <= MAX_EVENT_VIEWS and sum(events_by_step.values()) <= MAX_REPLAYED_EVENTS:
        return extended
    return required


def _list_keyframes_at_end(keyframes: Sequence[Keyframe], steps: Sequence[Step]) -> list[Keyframe]:
    """Return the final keyframe, and the last one of each other step if the step ends soon after it."""
    last_by_step = {keyframe.step: keyframe for keyframe in keyframes}
    at_end = []
    for keyframe in last_by_step.values():
        until_step_end = steps[keyframe.step].world.time - keyframe.time
        if keyframe is keyframes[-1] or until_step_end < STEP_END_MS:
            at_end.append(keyframe)
    return at_end


class _Replay:
    """The states of the cluster at the keyframes and, within the limits, at all other claims of a narrative."""

    def __init__(self, narrative: Narrative, keyframes: Sequence[Keyframe], claims: Sequence[Claim]) -> None:
        """Replay the steps, and keep the states that the keyframes and claims need."""
        steps = narrative.steps
        self._steps = steps
        self._at_end = _list_keyframes_at_end(keyframes, steps)
        """The keyframes that show the end of their step, and so need no replay."""
        self._views = {id(steps[-1].world): (steps[-1].world, narrative.last)}
        """The worlds that have a view, and that view, by the ID of the world. Worlds are not hashable."""
        self._worlds: dict[tuple[int, int | None], World] = {}
        """The states by step and event count, which is None for the end of the step."""

        intermediate = [keyframe for keyframe in keyframes if keyframe not in self._at_end]
        # The last claim shows the final state, so it needs no snapshot.
        wanted = _choose_snapshots(intermediate, claims[:-1])
        start = narrative.before
        for number, step in enumerate(steps):
            self._worlds[number, None] = step.world
            counts = [count for step_number, count in wanted if step_number == number]
            if counts:
                for count, world in replay_snapshots(start, step.input, counts).items():
                    self._worlds[number, count] = world
            start = step.world

    def _build_view(self, world: World) -> ClusterView:
        """Return the view of a world, building it only once."""
        if id(world) not in self._views:
            # Caching these views would push out those of the step's two ends, which are needed again.
            self._views[id(world)] = world, collect_world_view(world)  # The reference keeps the ID unique.
        _, view = self._views[id(world)]
        return view

    def build_keyframe_view(self, keyframe: Keyframe) -> ClusterView:
        """Return the state to show for a keyframe."""
        world = None if keyframe in self._at_end else self._worlds.get((keyframe.step, keyframe.event_count))
        return self._build_view(world or self._steps[keyframe.step].world)

    def attach_views(self, claims: Sequence[Claim], end: int) -> Iterator[tuple[Claim, ClusterView | None]]:
        """Pair chronological claims with their states, and insert the token timeouts between them.

        `end` is the time at which the last step ends, in milliseconds.
        """
        next_times = [claim.time for claim in claims[1:]] + [end]
        for claim, next_time in zip(claims, next_times, strict=False):
            world = self._worlds.get((claim.step, claim.event_count))
            if claim is claims[-1]:  # The last event shows the final state.
                world = self._steps[-1].world
            elif world is None:  # The limits did not allow replaying this moment.
                yield claim, None
                continue
            elif claim.key in ("fenced", "dc_elected"):  # The CIB records the result a moment later.
                until_next_claim = max(0, next_time - world.time - 1)
                world = advance_world(world, min(MINOR_MERGE_MS, until_next_claim))
            view = self._build_view(world)
            yield claim, view
            token_loss = find_token_loss(world, view, next_time)
            if token_loss:
                loss_claim, later_world = token_loss
                yield loss_claim, collect_world_view(later_world)


def _add_events(
    frames: Sequence[AnimationFrame],
    keyframes: Sequence[Keyframe],
    events: Iterable[tuple[Claim, ClusterView | None]],
    narrative: Narrative,
    lang: str,
) -> list[AnimationFrame]:
    """Add each event to the first frame that shows its effect."""
    world = narrative.steps[-1].world
    logs = LogIndex(narrative.before, world)
    frame_times = [keyframe.time for keyframe in keyframes[:-1]]  # The last frame takes all later events.
    events_by_frame = defaultdict(list)
    for claim, view in events:
        index = bisect_left(frame_times, claim.time)
        stated = mention_fence_delay(claim, view)
        stated = mention_duplicate(stated, view or frames[index].view)
        event = AnimationEvent(
            time=claim.time,
            clock=format_clock(world, claim.time),
            text=format_sentence([stated], narrative.context, lang),
            log=logs.find_line(claim),
            view=view,
            messages=tuple(list_messages([claim])),
            claim=stated,
        )
        events_by_frame[index].append(event)
    return [replace(frame, events=tuple(events_by_frame[index])) for index, frame in enumerate(frames)]


def _caption_quorum_losses(pairs: Sequence[tuple[Keyframe, ClusterView]], narrative: Narrative) -> Iterator[Claim]:
    """Yield a claim for each keyframe at which nodes have lost quorum."""
    old = narrative.first
    for keyframe, new in pairs:
        nodes = _list_quorum_losses(old, new, keyframe, narrative)
        if nodes:
            yield Claim("quorum.lost", RESULT, nodes=nodes).at_time_of(keyframe.claims[-1])
        old = new


def _drop_unchanged(
    keyframes: Sequence[Keyframe], views: Sequence[ClusterView], narrative: Narrative
) -> list[tuple[Keyframe, ClusterView]]:
    """Pair keyframes with their views, omitting those that show nothing new. The last view is the final one."""
    pairs: list[tuple[Keyframe, ClusterView]] = []
    old = narrative.first
    for keyframe, new in zip(keyframes, views, strict=True):
        has_text = any(claim.key for claim in keyframe.claims)
        if has_text or _is_served(old) != _is_served(new):
            pairs.append((keyframe, new))
            old = new
    if pairs:
        last_keyframe, _ = pairs.pop()
        pairs.append((last_keyframe, narrative.last))
    return pairs


def _is_served(view: ClusterView) -> bool:
    """Return whether the client is served, or there is no client."""
    return view.client is None or view.client.served


def _build_frames(
    keyframes: Sequence[tuple[Keyframe, ClusterView]], narrative: Narrative, lang: str
) -> Iterator[AnimationFrame]:
    """Build a frame for each keyframe. Its text also covers changes to the client and to quorum."""
    old = narrative.first
    previous_time = None
    for keyframe, new in keyframes:
        claims = list(_reword_for_view(keyframe.claims, new))
        changes = [replace(item, time=keyframe.time) for item in _caption_view_changes(old, new, keyframe, narrative)]
        gap = 0 if previous_time is None else keyframe.time - previous_time
        text, stated = _format_frame_text([*claims, *changes], gap, narrative.context, lang)
        # The last frame stays on screen, so it omits passing signs such as a failed monitor or a lost token.
        messages = () if new is narrative.last else tuple(list_messages(claims))
        yield AnimationFrame(new, text, messages=messages, claims=tuple(stated))
        old = new
        previous_time = keyframe.time


def _reword_for_view(claims: Iterable[Claim], view: ClusterView) -> Iterator[Claim]:
    """Yield the claims that have a text, reworded so that they do not contradict the view next to them."""
    locations = locate_resources(view)
    for claim in claims:
        if claim.key:
            for part in _reword_ended_starts(claim, locations):
                yield drop_outdated_count(mention_duplicate(part, view), view)


def _reword_ended_starts(claim: Claim, locations: Mapping[str, frozenset[str]]) -> Iterator[Claim]:
    """Reword a start as "ran briefly" for the resources that the frame no longer shows on that node.

    `locations` has the nodes on which the frame shows each resource. This may split the claim into several.
    """
    # A spread claim does not say which resource is on which node, so it cannot be checked.
    if claim.key not in START_KEYS or claim.is_spread:
        yield claim
        return
    groups: dict[tuple[ClaimKey, tuple[str, ...]], list[str]] = {}  # The resources, by message key and nodes.
    for name in claim.resources:
        shown_on = locations.get(name, frozenset())
        still_running = tuple(node for node in claim.nodes if node in shown_on)
        already_stopped = tuple(node for node in claim.nodes if node not in shown_on)
        if still_running:
            groups.setdefault((claim.key, still_running), []).append(name)
        if already_stopped:
            groups.setdefault(("ran_briefly", already_stopped), []).append(name)
    for (key, nodes), names in groups.items():
        yield replace(claim, key=key, resources=tuple(names), nodes=nodes)


def _format_frame_text(
    claims: Sequence[Claim], gap: int, context: CaptionContext, lang: str
) -> tuple[str, list[Claim]]:
    """Select the most important claims that fit, and format them. `gap` is the time since the previous frame."""

    def format_text(selected: Sequence[Claim]) -> str:
        text = format_sentences((claim for claim in claims if claim in selected), context, lang)
        if gap < MIN_REPORTED_GAP_MS:
            return text
        return translate("caption.later", lang, duration=format_duration(round(gap / 1000), lang), text=text)

    def fits(selected: Sequence[Claim]) -> bool:
        return measure_width(format_text(selected)) <= MAX_WIDTH

    ranked = sorted(claims, key=lambda claim: -claim.priority)
    stated = select_fitting(required=ranked[:1], ranked=ranked, fits=fits)
    return format_text(stated), stated


def _caption_view_changes(
    old: ClusterView, new: ClusterView, keyframe: Keyframe, narrative: Narrative
) -> Iterator[Claim]:
    """Yield claims for what has changed between two views: undetected failures, quorum, and the client's result."""
    # A dead instance no longer runs, although the cluster believes that it does.
    newly_dead = _find_dead_instances(new) - _find_dead_instances(old)
    members = {node.name for node in new.nodes if node.display_state in MEMBER_STATES}
    if any(node in members for node, _ in newly_dead):
        # The child processes of a killed web server may still answer.
        has_workers = new.client is not None and new.client.is_served_by_workers
        yield Claim("undetected.workers" if has_workers else "undetected", HINT)
    nodes = _list_quorum_losses(old, new, keyframe, narrative)
    if nodes:
        yield Claim("quorum.lost", RESULT, nodes=nodes)
    if new.client is not None and _is_served(old) != _is_served(new):
        yield Claim(cast("ClaimKey", f"availability.{new.client.result}"), HINT)


def _find_dead_instances(view: ClusterView) -> set[tuple[str, str]]:
    """Return the (node, resource) pairs that are only believed to run."""
    return {(item.node.name, item.resource.id) for item in view.instances if item.state == "dead"}


def _list_quorum_losses(
    old: ClusterView, new: ClusterView, keyframe: Keyframe, narrative: Narrative
) -> tuple[str, ...]:
    """Return the nodes that have lost quorum between two views."""
    had_quorum = {node.name for node in old.nodes if node.quorate}
    for claim in keyframe.claims:
        if claim.key in ("joined", "cluster_formed"):
            had_quorum -= set(claim.nodes)  # A node that is joining has yet to gain quorum.
    # Pacemaker also reports no quorum while it starts, although the node has lost no member.
    had_quorum &= _find_nodes_that_lost_members(narrative.steps, new.time)
    return tuple(node.name for node in new.nodes if node.quorate is False and node.name in had_quorum)


def _find_nodes_that_lost_members(steps: Sequence[Step], end: int) -> set[str]:
    """Return the nodes that have seen another one leave by the time `end`, in milliseconds."""
    changes = (record for step in steps for record in step.records if isinstance(record, MembershipRecord))
    return {change.node for change in changes if change.left and change.time <= end}


def _find_stopped(views: Sequence[ClusterView]) -> Iterator[tuple[InstanceView, ...]]:
    """Yield, for each view, the instances of earlier views whose resource is now stopped."""
    previous: tuple[InstanceView, ...] = ()
    for view in views:
        present = {item.key for item in view.instances}
        inactive = {resource.id for resource in view.inactive}
        stopped = tuple(item for item in previous if item.key not in present and item.resource.id in inactive)
        previous = (*view.instances, *stopped)  # A stopped instance carries over for as long as it is stopped.
        yield stopped


def _add_stopped_instances(frames: list[AnimationFrame]) -> list[AnimationFrame]:
    """Add stopped resources to the events and the intermediate frames, on the node where they last ran."""
    event_views = [event.view or frame.view for frame in frames for event in frame.events]
    stopped_by_event = _find_stopped(event_views)  # An iterator, from which each event below takes one item.
    stopped_by_frame = list(_find_stopped([frame.view for frame in frames[:-1]]))
    stopped_by_frame.append(())  # The last frame shows the current state only.
    result = []
    for frame, stopped in zip(frames, stopped_by_frame, strict=True):
        events = tuple(replace(event, stopped=next(stopped_by_event)) for event in frame.events)
        result.append(replace(frame, stopped=stopped, events=events))
    return result


def estimate_reading_time(text: str, lang: str) -> int:
    """Return the time to read a caption, in milliseconds."""
    return int(translate("caption.ms_per_character", lang)) * len(text)


def _assign_durations(frames: Sequence[AnimationFrame], lang: str) -> Iterator[AnimationFrame]:
    """Set each frame's duration to its reading time, scaled down if the animation would exceed its time limit."""
    was_served = True
    durations = []
    for frame in frames:
        is_served = _is_served(frame.view)
        minimum = MIN_RECOVERY_FRAME_MS if is_served and not was_served else MIN_FRAME_MS
        was_served = is_served
        reading_time = estimate_reading_time(frame.text, lang)
        durations.append(min(MAX_FRAME_MS, max(minimum, reading_time)))
    scale = min(1, MAX_ANIMATION_MS / sum(durations))
    for frame, duration in zip(frames, durations, strict=True):
        yield replace(frame, duration=int(duration * scale))
