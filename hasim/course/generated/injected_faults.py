"""Which faults a learner has let happen to a cluster, and what single faults do to it now."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from hasim.analysis import OutageSearch
from hasim.analysis.fault_injection import inject_disturbance
from hasim.analysis.faults import Disturbance
from hasim.cib import Element
from hasim.pacemaker.cluster_status import find_running, get_current_cib
from hasim.pacemaker.services import Service, find_services
from hasim.pacemaker.world import World
from hasim.session import Session
from hasim.session.inputs import HOST_FAULTS, FaultAction, RunAction
from hasim.session.steps import Step

ANSWER_KEY: Final = "answer"
"""The remark of a session with the faults that were seen, so that Undo does not take them back."""


def record_faults(session: Session) -> None:
    """Keep with the session which faults have happened since its start."""
    known = str(session.header.get(ANSWER_KEY, ""))
    seen = " ".join(dict.fromkeys([*known.split(), *(each.key for each in _list_history_faults(session))]))
    if seen != known:
        session.set_metadata(ANSWER_KEY, seen)


def list_faults(session: Session) -> list[Disturbance]:
    """The faults that have happened, those that were taken back too."""
    kept = (_parse_fault_key(key) for key in str(session.header.get(ANSWER_KEY, "")).split())
    found = [*(each for each in kept if each is not None), *_list_history_faults(session)]
    return [each for each in dict.fromkeys(found) if each.is_fault]


def has_fatal_fault(session: Session) -> bool:
    """Whether one of them alone takes a service down for good, or runs it twice, in the cluster as it was given."""
    start = session.initial_world
    trials = (inject_disturbance(start, event, find_services(start)) for event in list_faults(session))
    return any(trial is not None and trial.outages for trial in trials)


def survives_single_faults(session: Session) -> bool:
    """Whether all services of the start are there, and no single fault takes one down: each is tried on a copy."""
    if not has_all_services(session):
        return False
    check = OutageSearch(session)
    return not any(trial.outages for trial in check.run(lambda: False, 1))  # type: ignore[union-attr]


def has_all_services(session: Session) -> bool:
    """Whether users have all services of the start, with all their parts."""
    now = _index_resources(find_services(session.world))
    return all(
        name in now and parts <= now[name]
        for name, parts in _index_resources(find_services(session.initial_world)).items()
    )


def _index_resources(known: tuple[Service, ...]) -> dict[str, set[str]]:
    return {each.name: {part.id for part in each.parts} for each in known}


def _list_history_faults(session: Session) -> list[Disturbance]:
    """The faults in the session's history, each with how often it happened."""
    world, found = session.initial_world, Counter[Disturbance]()
    for step in session.history:
        found.update(_detect_faults(world, step))
        world = step.world
    return [replace(each, times=times) if each.kind == "fails" else each for each, times in found.items()]


def _detect_faults(before: World, step: Step) -> Iterator[Disturbance]:
    """What a step broke: a machine, the network, or what ran on the machine where a line was typed.

    A line that changes the configuration is no fault, whatever stops after it.
    """
    action = step.input.action
    if isinstance(action, FaultAction):
        where = action.where
        one, other = where.get("between") or (where.get("node", ""), where.get("host", ""))
        yield Disturbance(action.kind, "" if action.kind in HOST_FAULTS else one, other)
    elif isinstance(action, RunAction) and _get_configuration(before) == _get_configuration(step.world):
        now = find_running(step.world)
        for resource, nodes in find_running(before).items():
            if action.node in nodes and action.node not in now.get(resource, ()):
                yield Disturbance("fails", action.node, resource)


def _get_configuration(world: World) -> Element | None:
    known = get_current_cib(world)
    return known.configuration if known is not None else None


def _parse_fault_key(key: str) -> Disturbance | None:
    """The event that a key names; None for anything else."""
    kind, *names = key.split(":")
    times = int(names.pop()) if len(names) == 3 and names[-1].isdecimal() else 1
    if len(names) > 2:
        return None
    node, other = (["", *names] if kind in HOST_FAULTS else [*names, "", ""])[:2]
    return Disturbance(kind, node, other, times)
