"""Build an animation from session steps: replay its keyframes, caption them and set their durations."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from itertools import groupby, pairwise
from typing import Any, Final

from hasim.cluster import World
from hasim.cluster.status.records import ClientRecord
from hasim.i18n import translate
from hasim.i18n.display import measure_width
from hasim.linux.time_formats import to_local_time
from hasim.replay.steps import Step, replay_snapshots
from hasim.views.animation.caption_context import CaptionContext
from hasim.views.animation.captions import HINT, MINOR, RESULT, START_KEYS, STEP, Caption
from hasim.views.animation.headline import compose_headline
from hasim.views.animation.narrative import Narrative, build_narrative, locate_resources
from hasim.views.animation.sentences import MAX_WIDTH, format_sentence, format_sentences, select_fitting
from hasim.views.animation.serialize import serialize_view
from hasim.views.cluster import MEMBER_STATES, ClusterView, InstanceView
from hasim.views.cluster_builder import build_cluster_view

MAX_KEYFRAMES: Final = 8
MINOR_MERGE_MS: Final = 300
"""The simulated time within which a minor caption shares a neighboring keyframe."""
LONG_GAP_MS: Final = 1000
"""The threshold for a long gap. A slower stop gets its own keyframe, and a hint's effect must follow sooner."""
MERGE_WINDOW_MS: Final = 3000
"""The simulated time within which similar captions are merged."""
MAX_SEPARATE_STARTS: Final = 3
"""The maximum number of consecutive starts that get separate keyframes."""


@dataclass(frozen=True, slots=True)
class Keyframe:
    """A group of captions that share one frame. The frame shows the state at the last caption."""

    captions: tuple[Caption, ...]

    @property
    def time(self) -> int:
        """The simulated time in milliseconds."""
        return self.captions[-1].time

    @property
    def step(self) -> int:
        """The index of the step."""
        return self.captions[-1].step

    @property
    def event_count(self) -> int | None:
        """The number of the step's events up to the keyframe, or None for the end of the step."""
        return self.captions[-1].event_count

    @property
    def priority(self) -> int:
        """The highest priority of the captions."""
        return max(caption.priority for caption in self.captions)


def select_keyframes(captions: Sequence[Caption]) -> list[Keyframe]:
    """Return the keyframes in chronological order."""
    return _limit_keyframes(_group_by_time(list(_drop_isolated_hints(_merge_similar(captions)))))


def _merge_similar(captions: Sequence[Caption]) -> list[Caption]:
    """Merge similar captions, but keep a few consecutive starts separate."""
    result: list[Caption] = []
    starts: list[Caption] = []
    for caption in captions:
        if caption.key in START_KEYS and caption.priority == RESULT:
            starts.append(caption)
            result.append(caption)
            continue
        if caption.priority > MINOR:
            result, starts = _merge_starts(result, starts), []
        window = MINOR_MERGE_MS if caption.priority <= MINOR else MERGE_WINDOW_MS
        near = [other for other in result if caption.time - other.time < window or other is result[-1]]
        similar = next((other for other in reversed(near) if other.merge(caption)), None)
        if similar is not None:
            result = [other for other in result if other is not similar]
        result.append((similar.merge(caption) if similar is not None else None) or caption)
    return _merge_starts(result, starts)


def _merge_starts(captions: list[Caption], starts: Sequence[Caption]) -> list[Caption]:
    """Replace a long run of starts with one caption per node, at the position of the last start."""
    if len(starts) <= MAX_SEPARATE_STARTS:
        return captions
    merged: dict[tuple[str, ...], Caption] = {}
    for caption in starts:
        old = merged.get((caption.key, *caption.nodes))
        merged[caption.key, *caption.nodes] = (old.merge(caption) if old is not None else None) or caption
    replacements = [
        replace(caption, time=starts[-1].time, step=starts[-1].step, event_count=starts[-1].event_count)
        for caption in merged.values()
    ]
    if len(replacements) > MAX_SEPARATE_STARTS:
        names = dict.fromkeys(name for caption in starts for name in caption.resources)
        nodes = sorted({node for caption in starts for node in caption.nodes})
        replacements = [
            replace(starts[-1], key="started", resources=tuple(names), nodes=tuple(nodes), is_spread=len(nodes) > 1)
        ]
    result: list[Caption] = []
    for caption in captions:
        if caption is starts[-1]:
            result += replacements
        elif not any(caption is other for other in starts):
            result.append(caption)
    return result


def _drop_isolated_hints(captions: Sequence[Caption]) -> Iterator[Caption]:
    """Drop hints that are not promptly followed by another caption. Keep them if there is no STEP or RESULT caption."""
    keep_all = not any(caption.priority in (STEP, RESULT) for caption in captions)
    for index, caption in enumerate(captions):
        following = next((other for other in captions[index + 1 :] if other.priority != HINT), None)
        has_consequence = following is not None and following.time - caption.time < LONG_GAP_MS
        if caption.priority != HINT or keep_all or has_consequence:
            yield caption


def _group_by_time(captions: Sequence[Caption]) -> list[Keyframe]:
    """Group simultaneous captions into keyframes. Minor captions are added to an adjacent keyframe or dropped."""
    keyframes: list[Keyframe] = []
    pending_stop: Caption | None = None
    for index, caption in enumerate(captions):
        last = keyframes[-1] if keyframes else None
        gap = caption.time - last.time if last is not None else LONG_GAP_MS
        if caption.priority > MINOR:
            pending_stop = None
            if last is not None and (gap < 50 or (last.priority <= MINOR and gap < MINOR_MERGE_MS)):
                major = tuple(other for other in last.captions if other.priority > MINOR)
                keyframes[-1] = Keyframe((*major, caption))
            else:
                keyframes.append(Keyframe((caption,)))
        elif caption.key:  # Show a stop only if it is slow or affects clients.
            pending_stop = caption
            next_time = captions[index + 1].time if index + 1 < len(captions) else caption.time
            if gap >= MINOR_MERGE_MS and next_time - caption.time >= LONG_GAP_MS and captions[index + 1].key:
                keyframes.append(Keyframe((caption,)))
                pending_stop = None
        elif last is not None and gap < MINOR_MERGE_MS:
            keyframes[-1] = Keyframe((*last.captions, caption))
        else:
            keyframes.append(Keyframe((pending_stop, caption) if pending_stop is not None else (caption,)))
            pending_stop = None
    return keyframes


def _limit_keyframes(keyframes: list[Keyframe]) -> list[Keyframe]:
    """Keep at most `MAX_KEYFRAMES`, dropping low-priority and repeated keyframes first, then closely spaced ones."""
    while len(keyframes) > MAX_KEYFRAMES:
        gaps = [0, *(b.time - a.time for a, b in pairwise(keyframes))]
        keys = [tuple(caption.key for caption in keyframe.captions) for keyframe in keyframes]
        rank = {
            index: (keyframe.priority - 3 * (keys[index] in keys[:index]), gaps[index])
            for index, keyframe in enumerate(keyframes[:-1])
            if index
        }
        del keyframes[min(rank, key=lambda index: rank[index])]
    return keyframes


STEP_END_MS: Final = 300
"""If a step's last keyframe is within this simulated time of the step's end, it shows the final state."""
MIN_REPORTED_GAP_MS: Final = 1500
"""The minimum simulated time between two frames for the gap to be mentioned in a caption."""
MIN_FRAME_MS, MAX_FRAME_MS, MIN_RECOVERY_FRAME_MS = 800, 2000, 1500
"""The minimum and maximum frame duration, and the minimum for a frame in which service is restored."""
MAX_REPLAYED_EVENTS: Final = 600
"""The maximum number of events to replay for one animation, which takes under a second with 16 nodes."""
MAX_ANIMATION_MS: Final = 10_000


@dataclass(frozen=True, slots=True)
class AnimationEvent:
    """An entry in the list of events of an `AnimationFrame`.

    Attributes
    ----------
    time : int
        Milliseconds since the start of the session.
    clock : str
        The same time, formatted for display.
    text : str
        One sentence.
    """

    time: int
    clock: str
    text: str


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
    """

    view: ClusterView
    text: str = ""
    duration: int = 0
    stopped: tuple[InstanceView, ...] = ()
    events: tuple[AnimationEvent, ...] = ()

    def to_json(self, lang: str) -> dict[str, Any]:
        """Serialize the frame for ``cluster_view.js``, with labels in `lang`."""
        caption = {"text": self.text, "duration": self.duration, "events": [asdict(event) for event in self.events]}
        return serialize_view(self.view, lang, self.stopped) | caption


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
    keyframes = _limit_replay(select_keyframes(narrative.captions))
    views = [build_cluster_view(world) for world in _replay_worlds(before, steps, keyframes)]
    frames = list(_build_frames(_drop_unchanged(keyframes, views, narrative), narrative, lang))
    summary = compose_headline(narrative, lang).text
    if not frames:
        return build_still(steps[-1].world, summary)
    return ClusterAnimation(tuple(_assign_durations(_add_stopped_instances(frames), lang)), summary or frames[-1].text)


def build_first_frame(before: World, steps: Sequence[Step], lang: str) -> AnimationFrame:
    """Build only the first frame of an animation. For a short command, the final state is used to avoid a replay."""
    narrative = build_narrative(before, steps)
    for keyframe in select_keyframes(narrative.captions)[:1]:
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


def _replay_worlds(before: World, steps: Sequence[Step], keyframes: Sequence[Keyframe]) -> list[World]:
    """Return the world at each keyframe."""
    worlds: list[World] = []
    starts = [before, *(step.world for step in steps)]
    for number, step in enumerate(steps):
        in_step = [keyframe for keyframe in keyframes if keyframe.step == number]
        at_end = {
            keyframe.event_count
            for keyframe in in_step
            if keyframe is keyframes[-1] or (keyframe is in_step[-1] and step.world.time - keyframe.time < STEP_END_MS)
        }
        wanted = {keyframe.event_count for keyframe in in_step if keyframe.event_count is not None} - at_end
        snapshots = replay_snapshots(starts[number], step.input, wanted) if wanted else {}
        worlds += [snapshots.get(keyframe.event_count or 0, step.world) for keyframe in in_step]
    return worlds


def _drop_unchanged(
    keyframes: Sequence[Keyframe], views: Sequence[ClusterView], narrative: Narrative
) -> list[tuple[Keyframe, ClusterView]]:
    """Pair keyframes with their views, omitting those that show nothing new. The last view is the final one."""
    pairs: list[tuple[Keyframe, ClusterView]] = []
    for keyframe, new in zip(keyframes, views, strict=True):
        old = pairs[-1][1] if pairs else narrative.first
        if any(caption.key for caption in keyframe.captions) or _is_served(old) != _is_served(new):
            pairs.append((keyframe, new))
    return [*pairs[:-1], (pairs[-1][0], narrative.last)] if pairs else []


def _is_served(view: ClusterView) -> bool:
    """Return whether the client is served, or there is no client."""
    return view.client is None or view.client.served


def _build_frames(
    keyframes: Sequence[tuple[Keyframe, ClusterView]], narrative: Narrative, lang: str
) -> Iterator[AnimationFrame]:
    """Build a frame for each keyframe. Its text also covers changes to the client and to quorum."""
    times = [keyframe.time for keyframe, _ in keyframes]
    events: dict[int, list[Caption]] = {}
    for caption in (*narrative.captions, *_caption_client_records(narrative)):
        events.setdefault(min(bisect_left(times, caption.time), len(times) - 1), []).append(caption)
    old = narrative.first
    for index, (keyframe, new) in enumerate(keyframes):
        locations = locate_resources(new)
        captions = [part for caption in keyframe.captions if caption.key for part in _reconcile(caption, locations)]
        joined = {node for caption in captions if caption.key in ("joined", "cluster_formed") for node in caption.nodes}
        changes = [replace(change, time=keyframe.time) for change in _caption_view_changes(old, new, joined)]
        gap = keyframe.time - times[index - 1] if index else 0
        listed = [*events.get(index, ()), *(change for change in changes if change.key == "quorum.lost")]
        yield AnimationFrame(
            new,
            _format_frame_text([*captions, *changes], gap, narrative.context, lang),
            events=tuple(_format_events(listed, narrative, lang)),
        )
        old = new


def _reconcile(caption: Caption, locations: Mapping[str, frozenset[str]]) -> Iterator[Caption]:
    """Split and reword the caption of a start so that it agrees with the `locations` in its frame."""
    if caption.key not in START_KEYS or caption.is_spread:
        yield caption
        return
    groups: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for name in caption.resources:
        running_on = locations.get(name, frozenset())
        running = tuple(node for node in caption.nodes if node in running_on)
        stopped = tuple(node for node in caption.nodes if node not in running_on)
        is_sole = caption.key == "also_started" and running_on <= {*running}
        for key, nodes in (("failed_over" if is_sole else caption.key, running), ("ran_briefly", stopped)):
            if nodes:
                groups.setdefault((key, nodes), []).append(name)
    for (key, nodes), names in groups.items():
        yield replace(caption, key=key, resources=tuple(names), nodes=nodes)


def _format_frame_text(captions: Sequence[Caption], gap: int, context: CaptionContext, lang: str) -> str:
    """Format the most important captions that fit. `gap` is the time since the previous frame."""

    def format_text(selected: Sequence[Caption]) -> str:
        text = format_sentences((caption for caption in captions if caption in selected), context, lang)
        return (
            translate("caption.later", lang, seconds=round(gap / 1000), text=text)
            if gap >= MIN_REPORTED_GAP_MS
            else text
        )

    ranked = sorted(captions, key=lambda caption: -caption.priority)
    return format_text(
        select_fitting(ranked[:1], ranked, lambda selected: measure_width(format_text(selected)) <= MAX_WIDTH)
    )


def _caption_view_changes(old: ClusterView, new: ClusterView, joined: Collection[str]) -> Iterator[Caption]:
    """Caption the differences between two views. Quorum is ignored for `joined` nodes, whose votes count later."""
    dead = [
        {(item.node.name, item.resource.id) for item in view.instances if item.state == "dead"} for view in (old, new)
    ]
    members = {node.name for node in new.nodes if node.display_state in MEMBER_STATES}
    if any(node in members for node, _ in dead[1] - dead[0]):
        yield Caption("undetected", HINT)
    quorate = {node.name for node in old.nodes if node.quorate} - set(joined)
    if lost := tuple(node.name for node in new.nodes if node.quorate is False and node.name in quorate):
        yield Caption("quorum.lost", RESULT, nodes=lost)
    if new.client is not None and _is_served(old) != _is_served(new):
        yield Caption(f"availability.{new.client.result}", HINT)


def _caption_client_records(narrative: Narrative) -> Iterator[Caption]:
    """Caption each change in the response that the client gets."""
    # The last request may be older than the view.
    seen = narrative.first.client.result if narrative.first.client else ""
    for record in (record for step in narrative.steps for record in step.records):
        if isinstance(record, ClientRecord) and record.seen != seen:
            seen = record.seen
            yield Caption(f"availability.{record.seen}", HINT, time=record.time)


def _format_events(captions: Sequence[Caption], narrative: Narrative, lang: str) -> Iterator[AnimationEvent]:
    """Format captions in chronological order. Consecutive similar captions share the time of the last one."""
    world = narrative.steps[-1].world
    ordered = sorted((caption for caption in captions if caption.key), key=lambda caption: caption.time)
    for _, run in groupby(ordered, key=lambda caption: caption.key in START_KEYS or caption.key):
        merged: list[Caption] = []
        for caption in run:
            recent = (other for other in merged if caption.time - other.time < LONG_GAP_MS)
            similar = next((other for other in recent if other.merge(caption)), None)
            merged = [
                *(other for other in merged if other is not similar),
                (similar and similar.merge(caption)) or caption,
            ]
        for caption in merged:
            now = to_local_time(world.now - (world.time - caption.time) / 1000, world.timezone)
            yield AnimationEvent(caption.time, f"{now:%H:%M:%S}", format_sentence([caption], narrative.context, lang))


def _add_stopped_instances(frames: list[AnimationFrame]) -> list[AnimationFrame]:
    """Add stopped resources to the intermediate frames, on the node where they last ran."""
    result = frames[:1]
    for frame in frames[1:-1]:
        present = {instance.key for instance in frame.view.instances}
        inactive = {resource.id for resource in frame.view.inactive}
        previous = (*result[-1].view.instances, *result[-1].stopped)
        stopped = tuple(item for item in previous if item.key not in present and item.resource.id in inactive)
        result.append(replace(frame, stopped=stopped))
    return [*result, *frames[1:][-1:]]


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
