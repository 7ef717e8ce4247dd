"""Inject the same faults into an attempt at a step and into its solution, and compare what the services suffer."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from math import inf
from typing import Final, NamedTuple

from hasim.analysis.fault_injection import InjectionResult, ServiceVerdict, inject_disturbance
from hasim.analysis.faults import Disturbance
from hasim.cluster.status import http_client
from hasim.cluster.status.cluster_status import find_running, read_statuses
from hasim.cluster.status.service_availability import find_services
from hasim.cluster.world import Simulation, World
from hasim.course.goals.conditions import Finding
from hasim.course.harm.graded import apply_inputs
from hasim.i18n import join_sentences, translate

_KINDS: Final = ("power-off", "standby", "fails", "fails-elsewhere", "isolated")
"""The kinds of trials. "fails-elsewhere" kills a resource on the node that has taken it over."""
_TOLERANCE_SECONDS: Final = 60
"""The additional downtime that a more cautious setting may cost."""


class Loss(NamedTuple):
    """What a primitive suffered in a trial. The downtime is infinite if an administrator has to intervene."""

    primitive: str
    service: str
    seconds: float
    verdict: ServiceVerdict
    results: tuple[InjectionResult, ...]
    response: http_client.ClientResponse | None = None
    """What a client got from a service that ran but no longer served its page."""


class Trials:
    """The trials on one cluster. Each kind runs once, when it is first needed."""

    def __init__(self, world: World) -> None:
        self._given = world
        self._losses: dict[str, list[Loss]] = {}

    @cached_property
    def _world(self) -> World:
        return apply_inputs(self._given, ())

    @cached_property
    def _standby_results(self) -> list[InjectionResult]:
        events = (Disturbance("standby", node) for node in self._world.nodes)
        return [result for event in events if (result := self._inject(self._world, event))]

    def can_run(self) -> bool:
        """Return whether there is a service to test, and every node is in the same partition."""
        statuses = read_statuses(self._world)
        states = {statuses[a].nodes.get(b) if a in statuses else None for a in self._world.nodes for b in statuses}
        return bool(find_services(self._world)) and bool(states) and states <= {"online", "standby"}

    def list_losses(self, kind: str) -> list[Loss]:
        """List the loss of each primitive in each trial of a kind."""
        if kind not in self._losses:
            self._losses[kind] = [loss for results in self._run(kind) for loss in self._assess(results)]
        return self._losses[kind]

    def _assess(self, results: tuple[InjectionResult, ...]) -> Iterator[Loss]:
        parts = {service.name: service.parts for service in find_services(self._world)}
        for outcome in results[-1].outcomes:
            seconds = inf if outcome.verdict.is_outage else outcome.downtime or 0
            for part in parts[outcome.service]:
                loss = Loss(part.id, outcome.service, seconds, outcome.verdict, results)
                if seconds < inf and (address := part.instances[0].get("ip")):
                    worlds = self._world, results[-1].world
                    before, after = (http_client.request_page(Simulation(each), address) for each in worlds)
                    if before.seen == http_client.OK != after.seen:
                        loss = loss._replace(seconds=inf, response=after)
                yield loss

    def _inject(self, world: World, event: Disturbance) -> InjectionResult | None:
        return inject_disturbance(world, event, find_services(self._world))

    def _run(self, kind: str) -> Iterator[tuple[InjectionResult, ...]]:
        if kind == "standby":
            yield from ((result,) for result in self._standby_results)
        elif kind == "fails-elsewhere":
            tested = set(self._list_kills(self._world))
            for first in (each for each in self._standby_results if not each.outages):
                events = [event for event in self._list_kills(first.world) if event not in tested]
                tested.update(events)
                yield from ((first, result) for event in events if (result := self._inject(first.world, event)))
        else:
            yield from ((result,) for event in self._list_events(kind) if (result := self._inject(self._world, event)))

    def _list_events(self, kind: str) -> list[Disturbance]:
        world = self._world
        if kind == "fails":
            return self._list_kills(world)
        if kind == "isolated":  # With two nodes, isolating either one is the same fault.
            return [Disturbance(kind, node) for node in (world.nodes if len(world.nodes) > 2 else world.nodes[:1])]
        return [Disturbance(kind, node) for node in world.nodes]

    def _list_kills(self, world: World) -> list[Disturbance]:
        running = find_running(world)
        names = (part.id for service in find_services(self._world) for part in service.parts)
        return [Disturbance("fails", node, name) for name in names for node in running.get(name, [])[:1]]


def find_regression(attempt: Trials, solved: Trials, lang: str) -> Finding:
    """Return whether each service of an attempt survives faults as well as with the solution.

    The two may place their resources differently, so a loss is compared with the worst one of its kind on any node.
    """
    for kind in _KINDS if attempt.can_run() and solved.can_run() else ():
        for loss in (each for each in attempt.list_losses(kind) if each.seconds > _TOLERANCE_SECONDS):
            usual = max(
                (each.seconds for each in solved.list_losses(kind) if each.primitive == loss.primitive), default=inf
            )
            if loss.seconds > usual + _TOLERANCE_SECONDS:
                inputs = tuple(entry.to_json() for result in loss.results for entry in result.inputs)
                return Finding(False, _describe_loss(loss, usual, lang), inputs)
    return Finding(True)


def _describe_loss(loss: Loss, usual_seconds: float, lang: str) -> str:
    events = translate("trial.then", lang).join(result.event.describe(lang) for result in loss.results)
    if response := loss.response:
        text = translate("trial.unserved", lang, address=response.address, response=response.seen)
        outcome = [text, translate("harm.regression", lang)]
    elif loss.verdict.is_outage:
        outcome = [translate(f"trial.{loss.verdict}", lang, resource=loss.service), translate("harm.regression", lang)]
    else:
        seconds, usual = round(loss.seconds), round(usual_seconds)
        outcome = [translate("harm.slower", lang, name=loss.service, seconds=seconds, usual=usual)]
    return join_sentences([translate("trial.events", lang, events=events), *outcome], lang)
