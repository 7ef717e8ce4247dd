"""The events of an animation, which the learner can step through one at a time."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import groupby
from math import ceil
from typing import Final, cast

from hasim.i18n import translate
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.status.records import ClientRecord
from hasim.views.captions.claims import HINT, START_KEYS, STEP, Claim
from hasim.views.captions.keys import ClaimKey
from hasim.views.captions.narrative import Narrative
from hasim.views.cluster import ClusterView, InstanceView
from hasim.views.diagram.data import EventData, MessageData, SceneEventData
from hasim.views.diagram.serialize import serialize_view

SAME_EVENT_MS: Final = 1000
"""The simulated time within which consecutive similar claims form one event."""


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
    claim : Claim or None
        The statement that `text` was formatted from.
    """

    time: int
    clock: str
    text: str
    log: str = ""
    view: ClusterView | None = None
    messages: tuple[DrawnMessage, ...] = ()
    stopped: tuple[InstanceView, ...] = ()
    claim: Claim | None = field(default=None, repr=False)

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


def list_messages(claims: Iterable[Claim]) -> Iterator[DrawnMessage]:
    """Yield the failed monitors and the lost tokens that the diagram draws for the claims."""
    for claim in claims:
        for node in claim.nodes:
            if claim.family == "detected":  # A monitor has found a failure.
                for resource in claim.resources:
                    yield DrawnMessage("monitor", node, resource)
            elif claim.key == "token_lost":
                yield DrawnMessage("token", node)


def mention_fence_delay(claim: Claim, view: ClusterView | None) -> Claim:
    """Return the claim of a delayed fencing request with its remaining seconds, and any other claim unchanged."""
    if view is None or claim.key != "fencing":
        return claim
    for fencing in view.mechanisms.fencing:
        countdown = fencing.countdown
        if claim.nodes == (fencing.target,) and countdown and countdown.kind == "delay":
            values = {**claim.values, "seconds": ceil(countdown.left / 1000)}
            return replace(claim, key="fencing.delayed", values=values)
    return claim


def mention_duplicate(claim: Claim, view: ClusterView) -> Claim:
    """Reword a failover if the view shows that the previous instance is still running."""
    hosts = {node for resource in view.resources if resource.id in claim.resources for node in resource.running}
    return replace(claim, key="also_started") if claim.key == "failed_over" and hosts - set(claim.nodes) else claim


def caption_client_records(narrative: Narrative) -> Iterator[Claim]:
    """Yield a claim for each change in the response that the client gets."""
    # Start from the result in the first view, because the last recorded request may be older.
    last_result = narrative.first.client.result if narrative.first.client else ""
    for step_index, step in enumerate(narrative.steps):
        for count, record in enumerate(step.records, 1):
            if isinstance(record, ClientRecord) and record.seen != last_result:
                last_result = record.seen
                key = cast("ClaimKey", f"availability.{last_result}")
                yield Claim(key, HINT, time=record.time, step=step_index, event_count=count)


def merge_events(claims: Sequence[Claim]) -> Iterator[Claim]:
    """Yield the claims that have a text in chronological order, merging similar ones that follow closely."""
    # The key selects the text, so a claim with an empty key has none.
    ordered = sorted((claim for claim in claims if claim.key), key=lambda claim: claim.time)
    # A run consists of claims with the same key. All kinds of starts count as the same.
    for _, run in groupby(ordered, key=lambda claim: "started" if claim.key in START_KEYS else claim.key):
        events: list[Claim] = []
        for claim in run:
            _append_or_merge(events, claim)
        yield from events


def _append_or_merge(events: list[Claim], claim: Claim) -> None:
    """Append a claim to `events`. It absorbs the first recent event that is similar, if there is one."""
    for index, earlier in enumerate(events):
        if claim.time - earlier.time >= SAME_EVENT_MS:
            continue
        merged = earlier.merge(claim)
        if merged:
            del events[index]
            claim = merged
            break
    events.append(claim)


def find_token_loss(world: World, view: ClusterView, end: int) -> tuple[Claim, World] | None:
    """Return the claim and the state of a token timeout that expires before `end`, or None if there is none.

    The simulation does not record this timeout, so it is read from the running timers.
    """
    left_ms = {node: timer.left for node, timer in view.mechanisms.membership.items() if timer.kind == "token"}
    if not left_ms:
        return None
    until_last_timeout = max(left_ms.values())
    if world.time + until_last_timeout >= end:
        return None
    later = advance_world(world, until_last_timeout)
    return Claim("token_lost", STEP, nodes=tuple(sorted(left_ms)), time=later.time), later


def advance_world(world: World, milliseconds: int) -> World:
    """Return the state after simulated time has passed without any input."""
    sim = Simulation(world)
    sim.wait(milliseconds)
    return sim.freeze()
