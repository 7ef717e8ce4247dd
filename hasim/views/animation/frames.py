"""Chooses the moments of some steps that are shown in a film, and how long each is shown."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from hasim.i18n import say
from hasim.pacemaker import World
from hasim.pacemaker.http_client import outages
from hasim.session.steps import Step, moments
from hasim.views.animation.caption_context import Cast, cast, nodes
from hasim.views.animation.captions import CAUSE, LEAVING, STEP, Line, Reader
from hasim.views.animation.keyframes import Shot, shots
from hasim.views.animation.sentences import sentences, text
from hasim.views.animation.serialize import serialize_view
from hasim.views.animation.summary import Ends, places, seen_in, tale
from hasim.views.cluster import ClusterView, InstanceView
from hasim.views.collect import build_cluster_view

NEAR: Final = 300
"""If the last shot of a step is less than this (in simulated ms) before the end, it shows the end of the step."""
SAID: Final = 1500
"""Simulated ms from which a frame's text mentions the time since the one before; the film does not wait for it."""
LETTER: Final = {"en": 30, "ja": 50}
"""Ms for which a frame is shown for each letter of its text."""
SHORTEST, LONGEST, BACK = 800, 2000, 1500
"""The least and greatest ms for which a frame is shown, and the least if clients are served again."""
FAR: Final = 600
"""The greatest number of records that are replayed for a film; with 16 nodes, this takes less than a second."""
WHOLE: Final = 10_000
"""The greatest length of a film, in ms."""


@dataclass(frozen=True, slots=True)
class Frame:
    """A picture with its sentence, shown for `pause` ms. The `stopped` instances are grayed out."""

    view: ClusterView
    text: str = ""
    pause: int = 0
    stopped: tuple[InstanceView, ...] = ()

    def to_json(self, lang: str) -> dict[str, Any]:
        """The frame as the page receives it."""
        return {**serialize_view(self.view, lang, self.stopped), "text": self.text, "pause": self.pause}


@dataclass(frozen=True, slots=True)
class Film:
    """The frames of some steps, the last of which is the present, and the `sentence` that summarises them."""

    frames: tuple[Frame, ...]
    sentence: str = ""


def still(world: World, words: str = "") -> Film:
    """A film of one frame: the present state of the world."""
    return Film((Frame(build_cluster_view(world), words),), words)


def film(before: World, steps: Sequence[Step], lang: str) -> Film:
    """The film of successive steps; `before` is the world before the first one."""
    if not steps:
        return still(before)
    end = steps[-1].world
    known = cast(before, end)
    ends = Ends(build_cluster_view(before), build_cluster_view(end))
    lines = _lines(before, steps, known, ends.first, lang)
    missed = outages(record for step in steps for record in step.records)
    sentence = tale(lines, ends, missed, known, lang)
    kept = _near(shots(lines))
    seen = [build_cluster_view(world) for world in _worlds(before, steps, kept)]
    made = list(_frames(_telling(kept, seen, ends), ends.first, known, lang))
    if not made:
        return still(end, sentence)
    return Film(tuple(_timed(_waiting(made), lang)), sentence or text((frame.text for frame in made), lang))


def _lines(before: World, steps: Sequence[Step], known: Cast, first: ClusterView, lang: str) -> list[Line]:
    """All lines about the steps, in order of time."""
    from hasim.views.animation.input_captions import deeds  # loads much, which a cluster's first picture does not need

    led = any(node.dc for node in first.nodes)
    reader, world = Reader(before, known, places(first, seen=True), led), before
    told: list[Line] = []
    going: dict[str, Line] = {}
    for number, step in enumerate(steps):
        found = list(deeds(world, step, known, number, lang))
        reader.leaving |= {node for line in found if line.key in LEAVING for node in line.nodes}
        told += found
        told += reader.lines(step.records, number)
        for seen, record in enumerate(step.records, 1):
            if record.kind == "attribute" and record.details["name"] == "shutdown" and record.details["value"]:
                going.setdefault(record.node, Line("", CAUSE, time=record.time, step=number, seen=seen))
        world = step.world
    up = tuple(sorted(name for name in reader.forced if world.machines[name].on))
    if up:  # without its cluster software, which would have been heard of
        told.append(Line("up", STEP, (), up, time=world.time, step=len(steps) - 1))
    return sorted((_begun(line, going) for line in told), key=lambda line: line.time)


def _begun(line: Line, going: Mapping[str, Line]) -> Line:
    """Move the line about a machine's restart to its beginning, when the cluster software announces that it leaves."""
    begin = going.get(line.nodes[0]) if line.key in ("machine.restarted", "machine.off") else None
    return line if begin is None else replace(line, time=begin.time, step=begin.step, seen=begin.seen)


def _near(kept: Sequence[Shot]) -> list[Shot]:
    """The shots, without those in the middle for which too many records would have to be replayed."""
    found: list[Shot] = []
    far: dict[int, int] = {}
    for shot in kept[:-1]:
        reach = far | {shot.step: shot.seen or 0}
        if sum(reach.values()) <= FAR:
            far = reach
            found.append(shot)
    return [*found, *kept[-1:]]


def _worlds(before: World, steps: Sequence[Step], kept: Sequence[Shot]) -> list[World]:
    """The world at each shot."""
    found: list[World] = []
    starts = [before, *(step.world for step in steps)]
    for number, step in enumerate(steps):
        here = [shot for shot in kept if shot.step == number]
        ends = {
            shot.seen for shot in here if shot is kept[-1] or (shot is here[-1] and step.world.time - shot.time < NEAR)
        }
        wanted = {shot.seen for shot in here if shot.seen is not None} - ends
        seen = moments(starts[number], step.input, wanted) if wanted else {}
        found += [seen.get(shot.seen or 0, step.world) for shot in here]
    return found


def _telling(kept: Sequence[Shot], seen: Sequence[ClusterView], ends: Ends) -> list[tuple[Shot, ClusterView]]:
    """The shots with their views, without those that show nothing new; the last view is the present."""
    found: list[tuple[Shot, ClusterView]] = []
    for shot, new in zip(kept, seen, strict=True):
        old = found[-1][1] if found else ends.first
        if any(line.key for line in shot.lines) or _served(old) != _served(new):
            found.append((shot, new))
    return [*found[:-1], (found[-1][0], ends.last)] if found else []


def _served(seen: ClusterView) -> bool:
    """Whether there is no client that misses the page."""
    return seen.client is None or seen.client.served


def _frames(kept: Sequence[tuple[Shot, ClusterView]], first: ClusterView, known: Cast, lang: str) -> Iterator[Frame]:
    """A frame for each shot. Its text also mentions what the view newly shows of the client and of quorum."""
    old, earlier = first, None
    for shot, new in kept:
        names = {name for line in shot.lines for name in line.names}
        where = places(new)
        told = dict.fromkeys(each.words(known, lang) for line in shot.lines for each in seen_in(line, where))
        fresh = {node for line in shot.lines if line.key in ("joined", "met") for node in line.nodes}
        words = text([*(sentences([each], lang, names) for each in told), *_shown(old, new, fresh, lang)], lang)
        wait = shot.time - earlier if earlier is not None else 0
        yield Frame(new, say("film.later", lang, seconds=round(wait / 1000), text=words) if wait >= SAID else words)
        old, earlier = new, shot.time


def _shown(old: ClusterView, new: ClusterView, fresh: Collection[str], lang: str) -> Iterator[str]:
    """Sentences about what a view shows and the one before it did not.

    The votes of nodes that are `fresh` in the cluster count a moment later, so nothing is said of their quorum.
    """
    dead = [{(i.node.name, i.resource.id) for i in each.instances if i.state == "dead"} for each in (old, new)]
    up = {node.name for node in new.nodes if node.display_state in ("online", "standby", "maintenance")}
    if any(node in up for node, _ in dead[1] - dead[0]):
        yield say("film.unnoticed", lang)
    without, lost = ([node.name for node in each.nodes if node.quorate is False] for each in (old, new))
    if lost := [name for name in lost if name not in without and name not in fresh]:
        yield say("film.quorum.lost", lang, node=nodes(lost, lang))
    if _served(old) and new.client is not None and not new.client.served:
        yield say(f"film.visitors.{new.client.result}", lang)
    elif _served(new) and not _served(old) and new.client is not None:
        yield say("film.visitors.back", lang)


def _waiting(frames: list[Frame]) -> list[Frame]:
    """Add to each frame the resources that run nowhere at that moment, greyed out where they ran before."""
    made = frames[:1]
    for frame in frames[1:-1]:
        present = {instance.key for instance in frame.view.instances}
        inactive = {resource.id for resource in frame.view.inactive}
        previous = (*made[-1].view.instances, *made[-1].stopped)
        stopped = tuple(each for each in previous if each.key not in present and each.resource.id in inactive)
        made.append(replace(frame, stopped=stopped))
    return [*made, *frames[1:][-1:]]


def _timed(frames: Sequence[Frame], lang: str) -> Iterator[Frame]:
    """Set how long each frame is shown: the time to read it, within the limit for the whole film."""
    served, pauses = True, []
    for frame in frames:
        now = _served(frame.view)
        least = BACK if now and not served else SHORTEST
        served = now
        pauses.append(min(LONGEST, max(least, LETTER[lang] * len(frame.text))))
    share = min(1, WHOLE / sum(pauses))
    for frame, pause in zip(frames, pauses, strict=True):
        yield replace(frame, pause=int(pause * share))


def films(before: World, steps: Sequence[Step], lang: str) -> list[Film]:
    """One film for each unit of steps, such as those of one click; units in which nothing happened are left out."""
    units: list[list[Step]] = []
    for step in steps:
        if step.input.joined and units:
            units[-1].append(step)
        else:
            units.append([step])
    found = []
    for unit in units:
        made = film(before, unit, lang)
        found += [made] if made.sentence else []
        before = unit[-1].world
    return found
