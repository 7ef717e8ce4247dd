"""Why a way leads to an outage, and what would have prevented it: only what was tried is told.

The worlds of a way are those before each event, and the last one.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from typing import Final

from hasim.analysis.fault_injection import Outcome, Verdict, attempt
from hasim.analysis.faults import fences
from hasim.analysis.mitigations import QUORUM, typed_into, with_fencing, with_fencing_and_quorum, with_quorum_device
from hasim.analysis.state_space import Worlds
from hasim.analysis.trace_search import Way
from hasim.cib.duration import parse_duration
from hasim.explain.explanation import Answer
from hasim.explain.live_cluster import answer
from hasim.explain.observed import witness
from hasim.explain.resource import why as why_in
from hasim.i18n import join, say
from hasim.linux.time_formats import zone
from hasim.pacemaker.cluster_status import cib as cib_of
from hasim.pacemaker.cluster_status import configuration, views
from hasim.pacemaker.primitives import primitives
from hasim.pacemaker.services import Service, services
from hasim.pacemaker.world import World
from hasim.tools.quoting import typed

Worldline = tuple[World, ...]
MOST_TRIED: Final = 3
"""Remedies that are tried for a finding."""


@dataclass(frozen=True, slots=True)
class Reason:
    """Why a way leads to an outage: its cause in a sentence, and what would have prevented it; "" for nothing known.

    `facts` are the parts of the cause. Ways that have one of them in common are about the same trouble.
    """

    why: str = ""
    prevention: str = ""
    facts: tuple[str, ...] = ()


def caused(known: Worlds, task: tuple[Way, str]) -> Reason:
    """The reason for a way, as a task for a :class:`~hasim.analysis.state_space.Player`.

    `task` is the way, and the language of the answers.
    """
    way, lang = task
    cause = Cause(way, known.along(way.events), known.services, lang)
    return Reason(cause.why, cause.prevention, cause.facts)


def why_silent(world: World, names: Sequence[str], lang: str) -> Reason:
    """Why the first of the services that run nowhere does not run, and what helps (tried); empty if nobody knows."""
    try:
        found = _answered(world, names[0], lang) if names else None
    except KeyError:
        found = None
    if found is None:
        return Reason()
    wanted = {names[0], *(each.name for each in services(world))}
    for words, lines in _remedies(found, lang):
        mended = typed_into(world, lines)
        if mended is not None and wanted <= {each.name for each in services(mended)}:
            return Reason(found.cause, words)
    return Reason(found.cause)


def _remedies(found: Answer, lang: str) -> Iterator[tuple[str, list[tuple[str, str]]]]:
    """The best remedies, in words and as lines with the node where each is typed."""
    for remedy in found.remedies[:MOST_TRIED]:
        if any(each.key in ("capacity", "confirm-off") or not each.crm for each in remedy.changes):
            continue  # a machine has no more of it because the configuration says so; the others need a hand
        what, commands = remedy.text(lang), "; ".join(remedy.commands)
        words = say("check.prevent.remedy", lang, what=what, commands=commands)
        yield words, [(each.at, each.crm) for each in remedy.changes]


class Cause:
    """Why a way ends as it does. `worlds` are those before each of its events, and the last one."""

    def __init__(self, way: Way, worlds: Worldline, services: Sequence[Service], lang: str) -> None:
        self._way, self._worlds, self._services, self._lang = way, worlds, services, lang

    @property
    def why(self) -> str:
        """The true cause for the first service that the way takes down; "" where none is known."""
        outcome = self._way.outcomes[0]
        if outcome.verdict is Verdict.TWICE:
            return _why_twice(outcome, self._worlds[-1], self._lang)
        if outcome.verdict is Verdict.DOWN and self._unwatched:
            return say("check.why.unwatched", self._lang, resource=self._unwatched)
        return self._found.cause if self._found is not None else say("check.why.nobody", self._lang)

    @property
    def facts(self) -> tuple[str, ...]:
        """What the cause consists of beside the last event itself, if somebody can be asked."""
        last = self._way.events[-1]
        causes = self._found.causes if self._found is not None and not self._unwatched else ()
        told = (each for each in causes if not each.nodes or not last.names.issuperset(each.nodes))
        return tuple(each.text(self._lang) for each in told)

    @cached_property
    def _found(self) -> Answer | None:
        """What is answered if somebody asks why the service does not run; None if nobody is left to be asked."""
        world, outcome = self._worlds[-1], self._way.outcomes[0]
        if outcome.verdict is Verdict.TWICE:
            return None
        try:
            return _answered(world, outcome.service, self._lang)
        except KeyError:
            return None

    @cached_property
    def _unwatched(self) -> str:
        """The resource that fails last, if nothing looks after it: then nobody has noticed; "" for any other."""
        event, known = self._way.events[-1], configuration(self._worlds[-1])
        if event.kind != "fails" or known is None:
            return ""
        found = next((one for one in primitives(known) if one.id == event.other), None)
        operations = [op for op in found.walk() if op.tag == "op"] if found is not None else []
        watched = any(op.get("name") == "monitor" and parse_duration(op.get("interval")) for op in operations)
        return "" if watched else event.other

    @property
    def prevention(self) -> str:
        """What would have prevented it if it had been done before the last event; "" for nothing that was tried."""
        return next(filter(None, self.tried()), "")

    def tried(self) -> Iterator[str]:
        """The same in small steps: "" for each that did not help, then the words of the first that does."""
        before, event = self._worlds[-2], self._way.events[-1]
        lost = {each.service for each in self._way.outcomes}
        for words, prepare in self._ideas():
            world = prepare(before)
            yield ""
            trial = attempt(world, event, self._services) if world is not None else None
            if trial is not None and not lost & {each.service for each in trial.lost}:
                yield words
                return

    def _ideas(self) -> Iterator[tuple[str, Callable[[World], World | None]]]:
        """What may help, in words, and as what it makes of a world."""
        if self._way.outcomes[0].verdict is Verdict.TWICE:
            if not fences(self._worlds[-2]):
                yield say("check.prevent.fencing", self._lang), with_fencing
                yield say("check.prevent.fencing-and-quorum", self._lang), with_fencing_and_quorum
            return
        if self._way.outcomes[0].verdict is Verdict.RESTLESS:
            yield say("check.prevent.quorum", self._lang), partial(typed_into, lines=[("", QUORUM)])
        if self._way.events[-1].kind == "broken" and fences(self._worlds[-2]):
            yield say("check.prevent.outside", self._lang), with_fencing
        if self._unwatched:
            line = typed("crm", "configure", "monitor", self._unwatched, "10s:20s")
            words = say("check.prevent.monitor", self._lang, resource=self._unwatched, command=line)
            yield words, partial(typed_into, lines=[("", line)])
        if any(not seen.quorate for seen in views(self._worlds[-1]).values()):
            yield say("check.prevent.quorum-device", self._lang), with_quorum_device
        for words, lines in _remedies(self._found, self._lang) if self._found is not None else ():
            yield words, partial(typed_into, lines=lines)


def _answered(world: World, name: str, lang: str) -> Answer:
    """Why a resource is as it is, as the first machine knows it that users can reach. KeyError if nobody knows."""
    known, cut_off = list(views(world)), world.network.unplugged
    reached = next((node for node in known if node not in cut_off), "")
    cib = cib_of(world, reached) if reached else None
    if cib is None or reached == known[0]:
        return answer(world, world.records, name, lang)
    hidden = {node: replace(stack, cib=None) for node, stack in world.stacks.items() if node in cut_off}
    seen = witness(replace(world, stacks={**world.stacks, **hidden}))
    return why_in(cib, int(world.now), name, lang=lang, witness=seen, zone=zone(world.timezone))


def _why_twice(outcome: Outcome, world: World, lang: str) -> str:
    """Each believes that the other is gone. Whether anything makes sure of that stands in the configuration."""
    seen = views(world)
    names = join(list(outcome.nodes), lang)
    apart = [one for one in outcome.nodes for other in outcome.nodes if one != other
             if one in seen and seen[one].nodes.get(other) not in ("online", "standby", "maintenance")]  # fmt: skip
    if not apart:
        return say("check.why.twice", lang, nodes=names)
    key = "check.why.unfenced" if not fences(world) else "check.why.blind"
    return say(key, lang, nodes=names, blind=join(list(dict.fromkeys(apart)), lang))
