"""Which faults a learner has let happen to a cluster, and what single faults do to it now."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from hasim.analysis import Check
from hasim.analysis.fault_injection import attempt
from hasim.analysis.faults import Event
from hasim.cib import Element
from hasim.pacemaker.cluster_status import configuration, running
from hasim.pacemaker.services import Service, services
from hasim.pacemaker.world import World
from hasim.session import Session
from hasim.session.inputs import HOST_FAULTS, Fault, Run
from hasim.session.steps import Step

ANSWER: Final = "answer"
"""The remark of a session with the faults that were seen, so that Undo does not take them back."""


def remember(session: Session) -> None:
    """Keep with the session which faults have happened since its start."""
    known = str(session.head.get(ANSWER, ""))
    seen = " ".join(dict.fromkeys([*known.split(), *(each.key for each in _played(session))]))
    if seen != known:
        session.remark(ANSWER, seen)


def events(session: Session) -> list[Event]:
    """The faults that have happened, those that were taken back too."""
    kept = (_read(key) for key in str(session.head.get(ANSWER, "")).split())
    found = [*(each for each in kept if each is not None), *_played(session)]
    return [each for each in dict.fromkeys(found) if each.fault]


def fatal(session: Session) -> bool:
    """Whether one of them alone takes a service down for good, or runs it twice, in the cluster as it was given."""
    start = session.origin
    trials = (attempt(start, event, services(start)) for event in events(session))
    return any(trial is not None and trial.lost for trial in trials)


def sound(session: Session) -> bool:
    """Whether all services of the start are there, and no single fault takes one down: each is tried on a copy."""
    if not complete(session):
        return False
    check = Check(session.fork("tried"))
    return not any(trial.lost for trial in check.run(lambda: False, 1))  # type: ignore[union-attr]


def complete(session: Session) -> bool:
    """Whether users have all services of the start, with all their parts."""
    now = _parts(services(session.world))
    return all(name in now and parts <= now[name] for name, parts in _parts(services(session.origin)).items())


def _parts(known: tuple[Service, ...]) -> dict[str, set[str]]:
    return {each.name: {part.id for part in each.parts} for each in known}


def _played(session: Session) -> list[Event]:
    """The faults in the session's history, each with how often it happened."""
    world, found = session.origin, Counter[Event]()
    for step in session.history:
        found.update(_faults(world, step))
        world = step.world
    return [replace(each, times=times) if each.kind == "fails" else each for each, times in found.items()]


def _faults(before: World, step: Step) -> Iterator[Event]:
    """What a step broke: a machine, the network, or what ran on the machine where a line was typed.

    A line that changes the configuration is no fault, whatever stops after it.
    """
    action = step.input.action
    if isinstance(action, Fault):
        where = action.where
        one, other = where.get("between") or (where.get("node", ""), where.get("host", ""))
        yield Event(action.fault, "" if action.fault in HOST_FAULTS else one, other)
    elif isinstance(action, Run) and _written(before) == _written(step.world):
        now = running(step.world)
        for resource, nodes in running(before).items():
            if action.at in nodes and action.at not in now.get(resource, ()):
                yield Event("fails", action.at, resource)


def _written(world: World) -> Element | None:
    known = configuration(world)
    return known.configuration if known is not None else None


def _read(key: str) -> Event | None:
    """The event that a key names; None for anything else."""
    kind, *names = key.split(":")
    times = int(names.pop()) if len(names) == 3 and names[-1].isdecimal() else 1
    if len(names) > 2:
        return None
    node, other = (["", *names] if kind in HOST_FAULTS else [*names, "", ""])[:2]
    return Event(kind, node, other, times)
