"""Settings that bite although nothing is down: what they cost in this cluster, played, and what spares it, tried.

A setting is never reported for its value. Something happens to the cluster, and users notice what they need not have
noticed; with the other setting the same thing happens again, and they do not.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from hasim.analysis.fault_injection import InjectionResult, ServiceOutcome, ServiceVerdict, inject_disturbance
from hasim.analysis.faults import Disturbance, build_inputs, iter_admin_actions
from hasim.analysis.mitigations import run_commands
from hasim.analysis.state_space import StateSpace
from hasim.analysis.trace_search import FaultTrace
from hasim.cib import Cib, Element
from hasim.cib.cache import cache_by_identity
from hasim.cib.score import parse_score
from hasim.cib.values import is_true
from hasim.i18n import format_list, translate
from hasim.linux.shell_quoting import quote_command
from hasim.pacemaker.cluster_status import get_current_cib
from hasim.pacemaker.services import ADDRESSES, Service, ServiceMonitor
from hasim.pacemaker.world import MutableCluster, World
from hasim.session.inputs import SessionInput
from hasim.session.sandbox import Sandbox

SET_STICKINESS: Final = "crm configure rsc_defaults resource-stickiness=100"
"""More than 0 is enough where nothing pulls; most preferences are no stronger than that."""


@dataclass(frozen=True, slots=True)
class ConfigAdvisory:
    """What a setting costs: `way` plays it, and `line` is the command that spares it."""

    kind: str
    service: str
    nodes: tuple[str, ...]
    seconds: float
    command: str
    trace: FaultTrace

    def describe(self, lang: str) -> str:
        """What happens, and what it costs."""
        words = {
            "service": self.service,
            "nodes": format_list(list(self.nodes), lang),
            "seconds": max(1, round(self.seconds)),
        }
        events = translate("check.then", lang).join(each.describe(lang) for each in self.trace.events)
        events = events or translate("check.bite.at-rest", lang)
        last = self.trace.outcomes[-1]
        words |= {"last": last.service, "there": format_list(list(last.nodes), lang)}
        return translate(f"check.bite.{self.kind}", lang, events=events, **words)

    @property
    def key(self) -> str:
        """Names it in the output for programs."""
        return f"{self.kind} {self.service}"


def find_advisories(known: StateSpace, node: str) -> list[ConfigAdvisory]:
    """What is found when something happens to a machine; with "" for a machine, what is found of clones and addresses.

    It is a task for a :class:`~hasim.analysis.state_space.InjectionRunner`.
    """
    if node:
        return list(_find_failbacks(known.start, node, known.services))
    return [*_find_clone_restarts(known.start, known.services), *_find_misplaced_addresses(known.start, known.services)]


# -- a move that nobody needed ----------------------------------------------------------------------------------------


def cycle_standby(
    start: World, node: str, services: Sequence[Service]
) -> tuple[InjectionResult, InjectionResult] | None:
    """A machine leaves, and is there again: both trials; None where that cannot be played.

    It is put into standby for that, since a machine that loses its power may be fenced, and is back in the same moment.
    """
    if Disturbance("standby", node) not in iter_admin_actions(start, ()):
        return None
    off = inject_disturbance(start, Disturbance("standby", node), services)
    back = inject_disturbance(off.world, Disturbance("online", node), services) if off is not None else None
    return (off, back) if off is not None and back is not None else None


def _find_failbacks(start: World, node: str, services: Sequence[Service]) -> Iterator[ConfigAdvisory]:
    """Services that leave the machine that serves them because this one is there again."""
    found = cycle_standby(start, node, services)
    needless = _select_moved(found[1]) if found is not None else {}
    other = _add_stickiness(start) if needless else None
    again = cycle_standby(other, node, services) if other is not None else None
    if found is None or again is None:
        return
    off, back = found
    for name, outcome in needless.items():
        if name not in _select_moved(again[1]):
            way = FaultTrace((off.event, back.event), (outcome,), (off.inputs, back.inputs))
            yield ConfigAdvisory("moves-back", name, outcome.nodes, outcome.downtime or 0, SET_STICKINESS, way)


@cache_by_identity(1)
def _add_stickiness(start: World) -> World | None:
    """The same cluster with the other setting, which is tried for one machine after the other."""
    return run_commands(start, [("", SET_STICKINESS)])


def _select_moved(trial: InjectionResult) -> Mapping[str, ServiceOutcome]:
    """The services that were interrupted and are served by another machine afterwards."""
    return {each.service: each for each in trial.outcomes if each.verdict is ServiceVerdict.MOVES and each.downtime}


# -- a restart of everything -------------------------------------------------------------------------------------------


def _find_clone_restarts(start: World, services: Sequence[Service]) -> Iterator[ConfigAdvisory]:
    """Clones whose instances are restarted on all machines for what happens on one of them."""
    known = get_current_cib(start)
    clones = [one for one in known.resources.children if one.tag in ("clone", "master")] if known is not None else []
    served = [one for one in services if one.clone]
    for clone in clones:
        if _is_interleaved(clone) or clone.id not in {one.name for one in served}:
            continue
        line = quote_command("crm", "resource", "meta", clone.id, "set", "interleave", "true")
        node = start.nodes[-1]
        events = Disturbance("standby", node), Disturbance("online", node)
        hit, way = _find_interrupted_nodes(start, events, served, clone.id)
        other = run_commands(start, [("", line)]) if hit else None
        if way is not None and other is not None and not _find_interrupted_nodes(other, events, served, clone.id)[0]:
            yield ConfigAdvisory("restarts-everywhere", clone.id, hit, 0, line, way)


def _is_interleaved(clone: Element) -> bool:
    pairs = (pair for block in clone.all("meta_attributes") for pair in block.all("nvpair"))
    return any(pair.get("name") == "interleave" and is_true(pair.get("value")) for pair in pairs)


def _find_interrupted_nodes(
    start: World, events: Sequence[Disturbance], services: Sequence[Service], name: str
) -> tuple[tuple[str, ...], FaultTrace | None]:
    """The machines on which a clone's instance stopped for events on another one; and the way there."""
    inputs: list[tuple[SessionInput, ...]] = []
    lost: set[str] = set()
    index = [service.name for service in services].index(name)
    monitor = ServiceMonitor(services)
    bystanders = set(monitor.assess(start.machines, start.network)[index].by) - {event.node for event in events}

    def observe(stage: MutableCluster) -> bool:
        lost.update(bystanders.difference(monitor.assess(stage.machines, stage.network)[index].by))
        return False

    world = start
    for event in events:
        sandbox = Sandbox(world, observe)
        if not (event_inputs := build_inputs(world, event)):
            return (), None
        sandbox.apply(*event_inputs)
        sandbox.settle()
        world = sandbox.world
        inputs.append(sandbox.inputs)
    outcome = ServiceOutcome(name, ServiceVerdict.RECOVERS, tuple(sorted(lost)))
    return tuple(sorted(lost)), FaultTrace(tuple(events), (outcome,), tuple(inputs))


# -- an address without the promoted instance --------------------------------------------------------------------------


def _find_misplaced_addresses(start: World, services: Sequence[Service]) -> Iterator[ConfigAdvisory]:
    """Addresses that a constraint keeps with a promotable clone in any role, and that end where it is not promoted."""
    known = get_current_cib(start)
    led = {one.name for one in services if one.promoted}
    for rule, address, clone in _iter_roleless_colocations(known, led) if known is not None else ():
        role = "Master" if start.dialect.has_master_role_names else "Promoted"
        name = f"{rule.get('rsc')}-with-promoted"
        line = quote_command("crm", "configure", "colocation", name, "inf:", rule.get("rsc") or "", f"{clone}:{role}")
        other = run_commands(start, [("", line)])
        for event in (
            None,
            Disturbance("move", other=address),
            *(Disturbance("power-off", node) for node in start.nodes),
        ):
            way = _trace_separation(start, event, services, address, clone)
            if (
                way is not None
                and other is not None
                and _trace_separation(other, event, services, address, clone) is None
            ):
                yield ConfigAdvisory("astray", address, way.outcomes[0].nodes, 0, line, way)
                break


def _iter_roleless_colocations(known: Cib, led: Collection[str]) -> Iterator[tuple[Element, str, str]]:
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


def _trace_separation(
    start: World, event: Disturbance | None, services: Sequence[Service], address: str, clone: str
) -> FaultTrace | None:
    """The way to where the address is served by another machine than the promoted one; None if it is not."""
    trial = inject_disturbance(start, event, services) if event is not None else None
    if trial is None and event is not None:
        return None
    world = trial.world if trial is not None else start
    served = ServiceMonitor(services).assess(world.machines, world.network)
    by = {service.name: one.by for service, one in zip(services, served, strict=True)}
    if not by.get(address) or not by.get(clone) or set(by[address]) <= set(by[clone]):
        return None
    outcomes = tuple(ServiceOutcome(name, ServiceVerdict.STAYS, by[name]) for name in (address, clone))
    return FaultTrace((trial.event,), outcomes, (trial.inputs,)) if trial is not None else FaultTrace((), outcomes)
