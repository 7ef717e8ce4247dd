"""Find settings that interrupt a service unnecessarily.

A setting is reported only if a simulation shows the interruption, and a second one with the suggested setting does not.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import product
from typing import Final

from hasim.analysis.diagnosis import list_monitor_intervals
from hasim.analysis.fault_injection import InjectionResult, ServiceOutcome, ServiceVerdict, inject_disturbance
from hasim.analysis.faults import Disturbance, build_inputs, iter_admin_actions
from hasim.analysis.state_space import StateSpace
from hasim.analysis.trace_search import FaultTrace
from hasim.core.cib import Cib, Element
from hasim.core.cib.score import parse_score
from hasim.core.cib.value_parsing import is_true
from hasim.explain.advice.propose_safeguards import prevent_with, run_commands
from hasim.explain.remedies import changes
from hasim.i18n import format_list, translate
from hasim.i18n.display import format_seconds
from hasim.replay.log.inputs import SessionInput
from hasim.replay.sandbox import Sandbox
from hasim.simulator.linux.shell.quoting import quote_command
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.status.service_availability import ADDRESS_AGENTS, Service, ServiceMonitor
from hasim.simulator.stack.world import Simulation, World
from hasim.util.caching import cache_by_identity

SET_STICKINESS: Final = changes.set_default("resource-stickiness", "100").crm
"""The command that sets a stickiness high enough to outweigh typical location preferences."""
SLOW_MONITOR_MS: Final = 300_000
"""The minimum monitor interval that is reported as causing slow failure detection."""


@dataclass(frozen=True, slots=True)
class AvoidableInterruption:
    """A service interruption that a setting would prevent. `trace` reproduces it, and `command` applies the setting."""

    kind: str
    service: str
    nodes: tuple[str, ...]
    seconds: float
    command: str
    trace: FaultTrace

    def describe(self, lang: str) -> str:
        """Describe the events and the interruption."""
        values = {
            "service": self.service,
            "nodes": format_list(list(self.nodes), lang),
            "seconds": format_seconds(self.seconds),
        }
        events = translate("check.then", lang).join(event.describe(lang) for event in self.trace.events)
        events = events or translate("check.advisory.no-fault", lang)
        last = self.trace.outcomes[-1]
        values |= {"resource": self.trace.events[-1].other if self.trace.events else ""}
        values |= {"last": last.service, "there": format_list(list(last.nodes), lang)}
        return translate(f"check.advisory.{self.kind}", lang, events=events, **values)

    @property
    def key(self) -> str:
        """The identifier in JSON output."""
        return f"{self.kind} {self.trace.events[-1].other if self.kind == 'slow-monitor' else self.service}"


def find_advisories(state_space: StateSpace, node: str) -> list[AvoidableInterruption]:
    """Find failbacks to `node`. If `node` is "", check monitors, clones and addresses instead.

    This function runs as a task of `InjectionRunner.map`.
    """
    if node:
        return list(_find_failbacks(state_space.start, node, state_space.services))
    return [
        *_find_slow_monitors(state_space.start, state_space.services),
        *_find_clone_restarts(state_space.start, state_space.services),
        *_find_misplaced_addresses(state_space.start, state_space.services),
    ]


def cycle_standby(
    start: World, node: str, services: Sequence[Service]
) -> tuple[InjectionResult, InjectionResult] | None:
    """Put a node in standby, bring it back online, and return both results, or None if either step fails.

    Standby is used because a node that is powered off may be fenced, which restarts it at once.
    """
    if Disturbance("standby", node) not in iter_admin_actions(start, ()):
        return None
    left = inject_disturbance(start, Disturbance("standby", node), services)
    rejoined = inject_disturbance(left.world, Disturbance("online", node), services) if left is not None else None
    return (left, rejoined) if left is not None and rejoined is not None else None


def _find_failbacks(start: World, node: str, services: Sequence[Service]) -> Iterator[AvoidableInterruption]:
    """Find services that move back to a returning node, but would not with stickiness."""
    cycle = cycle_standby(start, node, services)
    needless = _select_moved(cycle[1]) if cycle is not None else {}
    sticky = _add_stickiness(start) if needless else None
    sticky_cycle = cycle_standby(sticky, node, services) if sticky is not None else None
    if cycle is None or sticky_cycle is None:
        return
    left, rejoined = cycle
    for name, outcome in needless.items():
        if name not in _select_moved(sticky_cycle[1]):
            trace = FaultTrace((left.event, rejoined.event), (outcome,), (left.inputs, rejoined.inputs))
            yield AvoidableInterruption("moves-back", name, outcome.nodes, outcome.downtime or 0, SET_STICKINESS, trace)


@cache_by_identity(1)
def _add_stickiness(start: World) -> World | None:
    """Set a default stickiness. Cached, because every node is checked against the same world."""
    return run_commands(start, [("", SET_STICKINESS)])


def _select_moved(result: InjectionResult) -> Mapping[str, ServiceOutcome]:
    """Return the outcomes of services that moved with an interruption."""
    return {
        outcome.service: outcome
        for outcome in result.outcomes
        if outcome.verdict is ServiceVerdict.MOVES and outcome.downtime
    }


def _find_slow_monitors(start: World, services: Sequence[Service]) -> Iterator[AvoidableInterruption]:
    """Find services that stay down until an infrequent monitor runs, but would recover sooner with a frequent one."""
    if (cib := get_current_cib(start)) is None:
        return
    for index, service in enumerate(services):
        for part, node in product(service.parts, start.nodes):
            interval = min(list_monitor_intervals(start, node, part.id), default=0)
            event = Disturbance("fails", node, part.id)
            slow = inject_disturbance(start, event, services) if interval >= SLOW_MONITOR_MS else None
            if slow is None or slow.outages or not (outcome := slow.outcomes[index]).downtime:
                continue
            monitor = changes.add_monitor(cib, part.id, promoted=part.is_promoted(start.machines[node]))
            fixed = prevent_with(monitor).apply(start)
            fast = inject_disturbance(fixed, event, services) if fixed is not None else None
            if fast is not None and (fast.outcomes[index].downtime or 0) < interval / 1000:
                trace = FaultTrace((event,), (outcome,), (slow.inputs,))
                yield AvoidableInterruption("slow-monitor", service.name, (node,), interval / 1000, monitor.crm, trace)


def _find_clone_restarts(start: World, services: Sequence[Service]) -> Iterator[AvoidableInterruption]:
    """Find clones that restart on all nodes when one node leaves or joins, but would not with interleave."""
    cib = get_current_cib(start)
    clones = [item for item in cib.resources.children if item.tag in ("clone", "master")] if cib is not None else []
    cloned = [item for item in services if item.clone]
    for clone in clones:
        if _is_interleaved(clone) or clone.id not in {item.name for item in cloned}:
            continue
        command = quote_command("crm", "resource", "meta", clone.id, "set", "interleave", "true")
        node = start.nodes[-1]
        events = Disturbance("standby", node), Disturbance("online", node)
        interrupted, trace = _find_interrupted_nodes(start, events, cloned, clone.id)
        interleaved = run_commands(start, [("", command)]) if interrupted else None
        if (
            trace is not None
            and interleaved is not None
            and not _find_interrupted_nodes(interleaved, events, cloned, clone.id)[0]
        ):
            yield AvoidableInterruption("restarts-everywhere", clone.id, interrupted, 0, command, trace)


def _is_interleaved(clone: Element) -> bool:
    pairs = (pair for block in clone.all("meta_attributes") for pair in block.all("nvpair"))
    return any(pair.get("name") == "interleave" and is_true(pair.get("value")) for pair in pairs)


def _find_interrupted_nodes(
    start: World, events: Sequence[Disturbance], services: Sequence[Service], name: str
) -> tuple[tuple[str, ...], FaultTrace | None]:
    """Return the nodes that the events did not involve but on which a clone stopped, along with the trace."""
    inputs: list[tuple[SessionInput, ...]] = []
    lost: set[str] = set()
    index = [service.name for service in services].index(name)
    monitor = ServiceMonitor(services)
    bystanders = set(monitor.assess(start.machines, start.network)[index].by) - {event.node for event in events}

    def observe(sim: Simulation) -> bool:
        lost.update(bystanders.difference(monitor.assess(sim.machines, sim.network)[index].by))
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


def _find_misplaced_addresses(start: World, services: Sequence[Service]) -> Iterator[AvoidableInterruption]:
    """Find addresses that become separated from the promoted instance because their colocation has no role."""
    cib = get_current_cib(start)
    if cib is None:
        return
    promotable = {service.name for service in services if service.promoted}
    for colocation, address, clone in _iter_roleless_colocations(cib, promotable):
        command = changes.add_colocation(cib, colocation.get("rsc") or "", clone, promoted=True).crm
        fixed = run_commands(start, [("", command)])
        for event in (
            None,
            Disturbance("move", other=address),
            *(Disturbance("power-off", node) for node in start.nodes),
        ):
            trace = _trace_separation(start, event, services, address, clone)
            if (
                trace is not None
                and fixed is not None
                and _trace_separation(fixed, event, services, address, clone) is None
            ):
                yield AvoidableInterruption("astray", address, trace.outcomes[0].nodes, 0, command, trace)
                break


def _iter_roleless_colocations(cib: Cib, promotable: Collection[str]) -> Iterator[tuple[Element, str, str]]:
    """Yield (constraint, address, clone) for each colocation of an address with a promotable clone that lacks a role.

    A clone is skipped if another address is already colocated with its promoted instance.
    """
    top_level = {inner.id: top.id for top in cib.resources.children for inner in top.walk()}
    with_address = {top_level[element.id] for element in cib.resources.walk() if element.get("type") in ADDRESS_AGENTS}
    colocations = [
        (
            colocation,
            top_level.get(colocation.get("rsc") or "", ""),
            top_level.get(colocation.get("with-rsc") or "", ""),
        )
        for colocation in cib.constraints.all("rsc_colocation")
        if parse_score(colocation.get("score")) > 0
    ]
    colocations = [entry for entry in colocations if entry[1] in with_address and entry[2] in promotable]
    with_writer = {
        clone for colocation, _, clone in colocations if colocation.get("with-rsc-role") in ("Master", "Promoted")
    }
    return (
        entry
        for entry in colocations
        if entry[2] not in with_writer and entry[0].get("with-rsc-role") in (None, "Started")
    )


def _trace_separation(
    start: World, event: Disturbance | None, services: Sequence[Service], address: str, clone: str
) -> FaultTrace | None:
    """Return a trace if the address and the promoted instance are on different nodes after the event."""
    result = inject_disturbance(start, event, services) if event is not None else None
    if result is None and event is not None:
        return None
    world = result.world if result is not None else start
    served = ServiceMonitor(services).assess(world.machines, world.network)
    providers = {service.name: state.by for service, state in zip(services, served, strict=True)}
    if not providers.get(address) or not providers.get(clone) or set(providers[address]) <= set(providers[clone]):
        return None
    outcomes = tuple(ServiceOutcome(name, ServiceVerdict.STAYS, providers[name]) for name in (address, clone))
    return FaultTrace((result.event,), outcomes, (result.inputs,)) if result is not None else FaultTrace((), outcomes)
