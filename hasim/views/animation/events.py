"""The events of an animation, which the learner can step through one at a time."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import groupby
from math import ceil
from typing import Final

from hasim.cluster import Simulation, World
from hasim.cluster.status.records import ClientRecord
from hasim.i18n import translate
from hasim.views.animation.captions import HINT, START_KEYS, STEP, Caption
from hasim.views.animation.narrative import Narrative
from hasim.views.animation.serialize import serialize_view
from hasim.views.cluster import ClusterView, InstanceView
from hasim.views.diagram_data import EventData, MessageData, SceneEventData

SAME_EVENT_MS: Final = 1000
"""The simulated time within which consecutive similar captions form one event."""


@dataclass(frozen=True, slots=True)
class DrawnMessage:
    """A message that the diagram draws: a failed "monitor" of `resource`, or a "token" that did not reach `node`."""

    kind: str
    node: str
    resource: str = ""

    def to_json(self, lang: str) -> MessageData:
        """Serialize the message for the diagram, with its label in `lang`."""
        text = translate(f"diagram.message.{self.kind}", lang)
        return {"kind": self.kind, "node": self.node, "resource": self.resource, "text": text}


@dataclass(frozen=True, slots=True)
class AnimationEvent:
    """An event of an `AnimationFrame`.

    Attributes
    ----------
    time : int
        Milliseconds since the start of the session.
    clock : str
        The same time, formatted for display.
    text : str
        One sentence.
    log : str
        The log line that reports the event, or "".
    view : ClusterView or None
        The state right after the event. It is None in a very long animation, where the frame's view is shown instead.
    messages : tuple of DrawnMessage
    stopped : tuple of InstanceView
        Instances that have stopped and are drawn grayed out.
    """

    time: int
    clock: str
    text: str
    log: str = ""
    view: ClusterView | None = None
    messages: tuple[DrawnMessage, ...] = ()
    stopped: tuple[InstanceView, ...] = ()

    def to_json(self, lang: str) -> EventData | SceneEventData:
        """Serialize the event as the fields that differ from its frame, with labels in `lang`."""
        event: EventData = {
            "time": self.time,
            "clock": self.clock,
            "text": self.text,
            "log": self.log,
            "messages": [message.to_json(lang) for message in self.messages],
        }
        if self.view is None:
            return event
        return SceneEventData({**serialize_view(self.view, lang, self.stopped), **event})


def list_messages(captions: Iterable[Caption]) -> Iterator[DrawnMessage]:
    """Yield the messages that explain the captions."""
    for caption in captions:
        if caption.key.startswith("detected"):
            yield from (DrawnMessage("monitor", node, name) for node in caption.nodes for name in caption.resources)
        elif caption.key == "token_lost":
            yield from (DrawnMessage("token", node) for node in caption.nodes)


def mention_fence_delay(caption: Caption, view: ClusterView | None) -> Caption:
    """Add the delay, which decides a fence race, to the caption of a fencing request that has to wait."""
    for fencing in view.mechanisms.fencing if view and caption.key == "fencing" else ():
        if (fencing.target,) == caption.nodes and fencing.countdown and fencing.countdown.kind == "delay":
            values = {**caption.values, "seconds": ceil(fencing.countdown.left / 1000)}
            return replace(caption, key="fencing.delayed", values=values)
    return caption


def caption_client_records(narrative: Narrative) -> Iterator[Caption]:
    """Caption each change in the response that the client gets."""
    # The last request may be older than the view.
    seen = narrative.first.client.result if narrative.first.client else ""
    for number, step in enumerate(narrative.steps):
        for count, record in enumerate(step.records, 1):
            if isinstance(record, ClientRecord) and record.seen != seen:
                seen = record.seen
                yield Caption(f"availability.{seen}", HINT, time=record.time, step=number, event_count=count)


def merge_events(captions: Sequence[Caption]) -> Iterator[Caption]:
    """Yield one caption per event in chronological order. Consecutive similar captions become the last one."""
    ordered = sorted((caption for caption in captions if caption.key), key=lambda caption: caption.time)
    for _, run in groupby(ordered, key=lambda caption: caption.key in START_KEYS or caption.key):
        merged: list[Caption] = []
        for caption in run:
            recent = (other for other in merged if caption.time - other.time < SAME_EVENT_MS)
            similar = next((other for other in recent if other.merge(caption)), None)
            merged = [
                *(other for other in merged if other is not similar),
                (similar and similar.merge(caption)) or caption,
            ]
        yield from merged


def find_token_loss(world: World, view: ClusterView, end: int) -> tuple[Caption, World] | None:
    """Return the caption and state of a token timeout that expires before `end`. The timeout leaves no record."""
    timers = {node: timer.left for node, timer in view.mechanisms.membership.items() if timer.kind == "token"}
    if not timers or world.time + max(timers.values()) >= end:
        return None
    later = advance_world(world, max(timers.values()))
    return Caption("token_lost", STEP, nodes=tuple(sorted(timers)), time=later.time), later


def advance_world(world: World, milliseconds: int) -> World:
    """Return the state after simulated time has passed without any input."""
    sim = Simulation(world)
    sim.wait(milliseconds)
    return sim.freeze()
