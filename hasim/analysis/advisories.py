"""Settings that bite although nothing is down: what they cost in this cluster, played, and what spares it, tried.

A setting is never reported for its value. Something happens to the cluster, and users notice what they need not have
noticed; with the other setting the same thing happens again, and they do not.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from hasim.analysis.fault_injection import SETTLE, Outcome, Trial, Verdict, attempt
from hasim.analysis.faults import Event, deeds, steps
from hasim.analysis.mitigations import typed_into
from hasim.analysis.state_space import Worlds
from hasim.analysis.trace_search import Way
from hasim.cib import Cib, Element
from hasim.cib.cache import by_identity
from hasim.cib.score import parse_score
from hasim.cib.values import is_true
from hasim.i18n import join, say
from hasim.pacemaker.cluster_status import configuration
from hasim.pacemaker.services import ADDRESSES, Service, Watcher
from hasim.pacemaker.world import Stage, World
from hasim.session.inputs import Input, read_input
from hasim.session.steps import play
from hasim.tools.quoting import typed

STICKY: Final = "crm configure rsc_defaults resource-stickiness=100"
"""More than 0 is enough where nothing pulls; most preferences are no stronger than that."""


@dataclass(frozen=True, slots=True)
class Bite:
    """What a setting costs: `way` plays it, and `line` is the command that spares it."""

    kind: str
    service: str
    nodes: tuple[str, ...]
    seconds: float
    line: str
    way: Way

    def text(self, lang: str) -> str:
        """What happens, and what it costs."""
        words = {"service": self.service, "nodes": join(list(self.nodes), lang), "seconds": max(1, round(self.seconds))}
        events = say("check.then", lang).join(each.text(lang) for each in self.way.events)
        events = events or say("check.bite.at-rest", lang)
        last = self.way.outcomes[-1]
        words |= {"last": last.service, "there": join(list(last.nodes), lang)}
        return say(f"check.bite.{self.kind}", lang, events=events, **words)

    @property
    def key(self) -> str:
        """Names it in the output for programs."""
        return f"{self.kind} {self.service}"


def bites(known: Worlds, node: str) -> list[Bite]:
    """What is found when something happens to a machine; with "" for a machine, what is found of clones and addresses.

    It is a task for a :class:`~hasim.analysis.state_space.Player`.
    """
    if node:
        return list(_moves_back(known.start, node, known.services))
    return [*_restarts(known.start, known.services), *_astray(known.start, known.services)]


# -- a move that nobody needed ----------------------------------------------------------------------------------------


def came_back(start: World, node: str, services: Sequence[Service]) -> tuple[Trial, Trial] | None:
    """A machine leaves, and is there again: both trials; None where that cannot be played.

    It is put into standby for that, since a machine that loses its power may be fenced, and is back in the same moment.
    """
    if Event("standby", node) not in steps(start, ()):
        return None
    off = attempt(start, Event("standby", node), services)
    back = attempt(off.world, Event("online", node), services) if off is not None else None
    return (off, back) if off is not None and back is not None else None


def _moves_back(start: World, node: str, services: Sequence[Service]) -> Iterator[Bite]:
    """Services that leave the machine that serves them because this one is there again."""
    found = came_back(start, node, services)
    needless = _moved(found[1]) if found is not None else {}
    other = _with_stickiness(start) if needless else None
    again = came_back(other, node, services) if other is not None else None
    if found is None or again is None:
        return
    off, back = found
    for name, outcome in needless.items():
        if name not in _moved(again[1]):
            way = Way((off.event, back.event), (outcome,), (off.inputs, back.inputs))
            yield Bite("moves-back", name, outcome.nodes, outcome.waited or 0, STICKY, way)


@by_identity(1)
def _with_stickiness(start: World) -> World | None:
    """The same cluster with the other setting, which is tried for one machine after the other."""
    return typed_into(start, [("", STICKY)])


def _moved(trial: Trial) -> Mapping[str, Outcome]:
    """The services that were interrupted and are served by another machine afterwards."""
    return {each.service: each for each in trial.outcomes if each.verdict is Verdict.MOVES and each.waited}


# -- a restart of everything -------------------------------------------------------------------------------------------


def _restarts(start: World, services: Sequence[Service]) -> Iterator[Bite]:
    """Clones whose instances are restarted on all machines for what happens on one of them."""
    known = configuration(start)
    clones = [one for one in known.resources.children if one.tag in ("clone", "master")] if known is not None else []
    served = [one for one in services if one.clone]
    for clone in clones:
        if _interleaves(clone) or clone.id not in {one.name for one in served}:
            continue
        line = typed("crm", "resource", "meta", clone.id, "set", "interleave", "true")
        node = start.nodes[-1]
        events = Event("standby", node), Event("online", node)
        hit, way = _interrupted(start, events, served, clone.id)
        other = typed_into(start, [("", line)]) if hit else None
        if way is not None and other is not None and not _interrupted(other, events, served, clone.id)[0]:
            yield Bite("restarts-everywhere", clone.id, hit, 0, line, way)


def _interleaves(clone: Element) -> bool:
    pairs = (pair for block in clone.all("meta_attributes") for pair in block.all("nvpair"))
    return any(pair.get("name") == "interleave" and is_true(pair.get("value")) for pair in pairs)


def _interrupted(
    start: World, events: Sequence[Event], services: Sequence[Service], name: str
) -> tuple[tuple[str, ...], Way | None]:
    """The machines on which a clone's instance stopped for events on another one; and the way there."""
    world = start
    inputs: list[tuple[Input, ...]] = []
    lost: dict[str, None] = {}
    index = next(number for number, one in enumerate(services) if one.name == name)
    watcher = Watcher(services)
    had = set(watcher.look(start.machines, start.network)[index].by) - {each.node for each in events}

    def look(stage: Stage) -> bool:
        by = watcher.look(stage.machines, stage.network)[index].by
        lost.update(dict.fromkeys(each for each in had if each not in by))
        return False

    for event in events:
        given = deeds(world, event)
        if not given:
            return (), None
        played: list[Input] = []
        for data in (*given, SETTLE):
            step = play(world, read_input(dict(data), world.nodes), look)
            world = step.world
            played.append(step.input)
        inputs.append(tuple(played))
    outcome = Outcome(name, Verdict.BACK, tuple(sorted(lost)))
    return tuple(sorted(lost)), Way(tuple(events), (outcome,), tuple(inputs))


# -- an address without the promoted instance --------------------------------------------------------------------------


def _astray(start: World, services: Sequence[Service]) -> Iterator[Bite]:
    """Addresses that a constraint keeps with a promotable clone in any role, and that end where it is not promoted."""
    known = configuration(start)
    led = {one.name for one in services if one.promoted}
    for rule, address, clone in _roleless(known, led) if known is not None else ():
        role = "Master" if start.dialect.has_master_role_names else "Promoted"
        name = f"{rule.get('rsc')}-with-promoted"
        line = typed("crm", "configure", "colocation", name, "inf:", rule.get("rsc") or "", f"{clone}:{role}")
        other = typed_into(start, [("", line)])
        for event in (None, Event("move", other=address), *(Event("power-off", node) for node in start.nodes)):
            way = _apart(start, event, services, address, clone)
            if way is not None and other is not None and _apart(other, event, services, address, clone) is None:
                yield Bite("astray", address, way.outcomes[0].nodes, 0, line, way)
                break


def _roleless(known: Cib, led: Collection[str]) -> Iterator[tuple[Element, str, str]]:
    """Each such constraint with the services that it ties: the address, and the clone.

    Where another address is kept with the promoted instance, that is the one for writing: this one may be anywhere.
    """
    tops = {inner.id: top.id for top in known.resources.children for inner in top.walk()}
    with_address = {tops[one.id] for one in known.resources.walk() if one.get("type") in ADDRESSES}
    tied = [
        (rule, tops.get(rule.get("rsc") or "", ""), tops.get(rule.get("with-rsc") or "", ""))
        for rule in known.constraints.all("rsc_colocation")
        if parse_score(rule.get("score")) > 0
    ]
    tied = [each for each in tied if each[1] in with_address and each[2] in led]
    written = {clone for rule, _, clone in tied if rule.get("with-rsc-role") in ("Master", "Promoted")}
    return (each for each in tied if each[2] not in written and each[0].get("with-rsc-role") in (None, "Started"))


def _apart(start: World, event: Event | None, services: Sequence[Service], address: str, clone: str) -> Way | None:
    """The way to where the address is served by another machine than the promoted one; None if it is not."""
    trial = attempt(start, event, services) if event is not None else None
    if trial is None and event is not None:
        return None
    world = trial.world if trial is not None else start
    served = Watcher(services).look(world.machines, world.network)
    by = {service.name: one.by for service, one in zip(services, served, strict=True)}
    if not by.get(address) or not by.get(clone) or set(by[address]) <= set(by[clone]):
        return None
    outcomes = tuple(Outcome(name, Verdict.STAYS, by[name]) for name in (address, clone))
    return Way((trial.event,), outcomes, (trial.inputs,)) if trial is not None else Way((), outcomes)
