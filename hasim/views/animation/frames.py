"""Chooses the moments of some steps that are shown in a film, and how long each is shown."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from hasim.i18n import join_sentences, translate
from hasim.pacemaker import World
from hasim.pacemaker.http_client import find_client_outages
from hasim.pacemaker.records import AttributeRecord
from hasim.session.steps import Step, replay_snapshots
from hasim.views.animation.caption_context import CaptionContext, build_caption_context, format_nodes
from hasim.views.animation.captions import CAUSE, SHUTDOWN_KEYS, STEP, Caption, EventCaptioner
from hasim.views.animation.keyframes import Keyframe, select_keyframes
from hasim.views.animation.sentences import join_clauses
from hasim.views.animation.serialize import serialize_view
from hasim.views.animation.summary import EndpointViews, locate_resources, reconcile_start, summarize
from hasim.views.cluster import ClusterView, InstanceView
from hasim.views.collect import build_cluster_view

STEP_END_MS: Final = 300
"""If the last shot of a step is less than this (in simulated ms) before the end, it shows the end of the step."""
MIN_REPORTED_GAP_MS: Final = 1500
"""Simulated ms from which a frame's text mentions the time since the one before; the film does not wait for it."""
MIN_FRAME_MS, MAX_FRAME_MS, MIN_RECOVERY_FRAME_MS = 800, 2000, 1500
"""The least and greatest ms for which a frame is shown, and the least if clients are served again."""
MAX_REPLAYED_EVENTS: Final = 600
"""The greatest number of records that are replayed for a film; with 16 nodes, this takes less than a second."""
MAX_ANIMATION_MS: Final = 10_000
"""The greatest length of a film, in ms."""


@dataclass(frozen=True, slots=True)
class AnimationFrame:
    """A picture with its sentence, shown for `pause` ms. The `stopped` instances are grayed out."""

    view: ClusterView
    text: str = ""
    duration: int = 0
    stopped: tuple[InstanceView, ...] = ()

    def to_json(self, lang: str) -> dict[str, Any]:
        """The frame as the page receives it."""
        return {**serialize_view(self.view, lang, self.stopped), "text": self.text, "duration": self.duration}


@dataclass(frozen=True, slots=True)
class ClusterAnimation:
    """The frames of some steps, the last of which is the present, and the `sentence` that summarises them."""

    frames: tuple[AnimationFrame, ...]
    summary: str = ""


def build_still(world: World, words: str = "") -> ClusterAnimation:
    """A film of one frame: the present state of the world."""
    return ClusterAnimation((AnimationFrame(build_cluster_view(world), words),), words)


def build_animation(before: World, steps: Sequence[Step], lang: str) -> ClusterAnimation:
    """The film of successive steps; `before` is the world before the first one."""
    if not steps:
        return build_still(before)
    end = steps[-1].world
    known = build_caption_context(before, end)
    ends = EndpointViews(build_cluster_view(before), build_cluster_view(end))
    lines = _collect_captions(before, steps, known, ends.first, lang)
    missed = find_client_outages(record for step in steps for record in step.records)
    sentence = summarize(lines, ends, missed, known, lang)
    kept = _limit_replay(select_keyframes(lines))
    seen = [build_cluster_view(world) for world in _replay_worlds(before, steps, kept)]
    made = list(_build_frames(_drop_unchanged(kept, seen, ends), ends.first, known, lang))
    if not made:
        return build_still(end, sentence)
    return ClusterAnimation(
        tuple(_assign_durations(_add_stopped_instances(made), lang)),
        sentence or join_sentences((frame.text for frame in made), lang),
    )


def _collect_captions(
    before: World, steps: Sequence[Step], known: CaptionContext, first: ClusterView, lang: str
) -> list[Caption]:
    """All lines about the steps, in order of time."""
    from hasim.views.animation.input_captions import (
        caption_input,  # loads much, which a cluster's first picture does not need
    )

    led = any(node.dc for node in first.nodes)
    reader, world = EventCaptioner(before, known, locate_resources(first, seen=True), led), before
    told: list[Caption] = []
    going: dict[str, Caption] = {}
    for number, step in enumerate(steps):
        found = list(caption_input(world, step, known, number, lang))
        reader.leaving |= {node for line in found if line.key in SHUTDOWN_KEYS for node in line.nodes}
        told += found
        told += reader.caption_events(step.records, number)
        for seen, record in enumerate(step.records, 1):
            if isinstance(record, AttributeRecord) and record.name == "shutdown" and record.value:
                going.setdefault(record.node, Caption("", CAUSE, time=record.time, step=number, seen=seen))
        world = step.world
    up = tuple(sorted(name for name in reader.rebooting if world.machines[name].on))
    if up:  # without its cluster software, which would have been heard of
        told.append(Caption("up", STEP, (), up, time=world.time, step=len(steps) - 1))
    return sorted((_move_to_shutdown(line, going) for line in told), key=lambda line: line.time)


def _move_to_shutdown(line: Caption, going: Mapping[str, Caption]) -> Caption:
    """Move the line about a machine's restart to its beginning, when the cluster software announces that it leaves."""
    begin = going.get(line.nodes[0]) if line.key in ("machine.restarted", "machine.off") else None
    return line if begin is None else replace(line, time=begin.time, step=begin.step, seen=begin.seen)


def _limit_replay(kept: Sequence[Keyframe]) -> list[Keyframe]:
    """The shots, without those in the middle for which too many records would have to be replayed."""
    found: list[Keyframe] = []
    far: dict[int, int] = {}
    for shot in kept[:-1]:
        reach = far | {shot.step: shot.seen or 0}
        if sum(reach.values()) <= MAX_REPLAYED_EVENTS:
            far = reach
            found.append(shot)
    return [*found, *kept[-1:]]


def _replay_worlds(before: World, steps: Sequence[Step], kept: Sequence[Keyframe]) -> list[World]:
    """The world at each shot."""
    found: list[World] = []
    starts = [before, *(step.world for step in steps)]
    for number, step in enumerate(steps):
        here = [shot for shot in kept if shot.step == number]
        ends = {
            shot.seen
            for shot in here
            if shot is kept[-1] or (shot is here[-1] and step.world.time - shot.time < STEP_END_MS)
        }
        wanted = {shot.seen for shot in here if shot.seen is not None} - ends
        seen = replay_snapshots(starts[number], step.input, wanted) if wanted else {}
        found += [seen.get(shot.seen or 0, step.world) for shot in here]
    return found


def _drop_unchanged(
    kept: Sequence[Keyframe], seen: Sequence[ClusterView], ends: EndpointViews
) -> list[tuple[Keyframe, ClusterView]]:
    """The shots with their views, without those that show nothing new; the last view is the present."""
    found: list[tuple[Keyframe, ClusterView]] = []
    for shot, new in zip(kept, seen, strict=True):
        old = found[-1][1] if found else ends.first
        if any(line.key for line in shot.captions) or _is_served(old) != _is_served(new):
            found.append((shot, new))
    return [*found[:-1], (found[-1][0], ends.last)] if found else []


def _is_served(seen: ClusterView) -> bool:
    """Whether there is no client that misses the page."""
    return seen.client is None or seen.client.served


def _build_frames(
    kept: Sequence[tuple[Keyframe, ClusterView]], first: ClusterView, known: CaptionContext, lang: str
) -> Iterator[AnimationFrame]:
    """A frame for each shot. Its text also mentions what the view newly shows of the client and of quorum."""
    old, earlier = first, None
    for shot, new in kept:
        names = {name for line in shot.captions for name in line.names}
        where = locate_resources(new)
        told = dict.fromkeys(
            each.format(known, lang) for line in shot.captions for each in reconcile_start(line, where)
        )
        fresh = {node for line in shot.captions if line.key in ("joined", "met") for node in line.nodes}
        words = join_sentences(
            [*(join_clauses([each], lang, names) for each in told), *_describe_view_changes(old, new, fresh, lang)],
            lang,
        )
        wait = shot.time - earlier if earlier is not None else 0
        yield AnimationFrame(
            new,
            translate("film.later", lang, seconds=round(wait / 1000), text=words)
            if wait >= MIN_REPORTED_GAP_MS
            else words,
        )
        old, earlier = new, shot.time


def _describe_view_changes(old: ClusterView, new: ClusterView, fresh: Collection[str], lang: str) -> Iterator[str]:
    """Sentences about what a view shows and the one before it did not.

    The votes of nodes that are `fresh` in the cluster count a moment later, so nothing is said of their quorum.
    """
    dead = [{(i.node.name, i.resource.id) for i in each.instances if i.state == "dead"} for each in (old, new)]
    up = {node.name for node in new.nodes if node.display_state in ("online", "standby", "maintenance")}
    if any(node in up for node, _ in dead[1] - dead[0]):
        yield translate("film.unnoticed", lang)
    without, lost = ([node.name for node in each.nodes if node.quorate is False] for each in (old, new))
    if lost := [name for name in lost if name not in without and name not in fresh]:
        yield translate("film.quorum.lost", lang, node=format_nodes(lost, lang))
    if _is_served(old) and new.client is not None and not new.client.served:
        yield translate(f"film.visitors.{new.client.result}", lang)
    elif _is_served(new) and not _is_served(old) and new.client is not None:
        yield translate("film.visitors.back", lang)


def _add_stopped_instances(frames: list[AnimationFrame]) -> list[AnimationFrame]:
    """Add to each frame the resources that run nowhere at that moment, greyed out where they ran before."""
    made = frames[:1]
    for frame in frames[1:-1]:
        present = {instance.key for instance in frame.view.instances}
        inactive = {resource.id for resource in frame.view.inactive}
        previous = (*made[-1].view.instances, *made[-1].stopped)
        stopped = tuple(each for each in previous if each.key not in present and each.resource.id in inactive)
        made.append(replace(frame, stopped=stopped))
    return [*made, *frames[1:][-1:]]


def _assign_durations(frames: Sequence[AnimationFrame], lang: str) -> Iterator[AnimationFrame]:
    """Set how long each frame is shown: the time to read it, within the limit for the whole film."""
    served, pauses = True, []
    for frame in frames:
        now = _is_served(frame.view)
        least = MIN_RECOVERY_FRAME_MS if now and not served else MIN_FRAME_MS
        served = now
        pauses.append(min(MAX_FRAME_MS, max(least, int(translate("film.ms_per_character", lang)) * len(frame.text))))
    share = min(1, MAX_ANIMATION_MS / sum(pauses))
    for frame, pause in zip(frames, pauses, strict=True):
        yield replace(frame, duration=int(pause * share))


def build_animations(before: World, steps: Sequence[Step], lang: str) -> list[ClusterAnimation]:
    """One film for each unit of steps, such as those of one click; units in which nothing happened are left out."""
    units: list[list[Step]] = []
    for step in steps:
        if step.input.is_joined and units:
            units[-1].append(step)
        else:
            units.append([step])
    found = []
    for unit in units:
        made = build_animation(before, unit, lang)
        found += [made] if made.summary else []
        before = unit[-1].world
    return found
