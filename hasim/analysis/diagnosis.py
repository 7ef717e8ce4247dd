"""Explain why a trace ends in an outage, and find a preventive change that is verified by simulation."""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property, partial
from itertools import chain, permutations
from typing import Final

from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict, inject_disturbance
from hasim.analysis.state_space import StateSpace
from hasim.analysis.trace_search import FaultTrace
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.explain.advice import propose_safeguards
from hasim.explain.advice.propose_safeguards import run_commands
from hasim.explain.causes.unnoticed_failure import find_enabled_unit
from hasim.explain.explanation import Explanation
from hasim.explain.live.fence_race import has_fencing
from hasim.explain.live.subject import explain_subject
from hasim.explain.mistakes.dependencies import check_storage
from hasim.explain.remedies import changes
from hasim.i18n import format_list, join_sentences, translate
from hasim.simulator.stack.agents.storage_prerequisites import read_prerequisites
from hasim.simulator.stack.status.cluster_status import get_current_cib, read_statuses
from hasim.simulator.stack.status.records import FenceSuccessRecord
from hasim.simulator.stack.status.service_availability import Service, ServiceMonitor, find_services
from hasim.simulator.stack.world import World


def list_monitor_intervals(world: World, node: str, resource: str) -> list[int]:
    """List the intervals (ms) of the recurring monitors that a node runs for a primitive."""
    executor = world.stacks[node].executor
    requests = [monitor.request for monitor in executor.recurring.values()] if executor is not None else []
    return [request.interval for request in requests if request.resource.partition(":")[0] == resource]


WorldSequence = tuple[World, ...]
MAX_REMEDIES: Final = 3
"""Maximum number of remedies to try per finding."""
NO_FENCING: Final = "no-fencing"
"""The root cause key for a multiple-active service in a cluster without fencing."""
NO_MONITOR: Final = "no-monitor"
"""The root cause key for the failure of a resource that has no monitor."""


@dataclass(frozen=True, slots=True)
class Diagnosis:
    """The cause of an outage and a way to prevent it, each "" if unknown.

    Diagnoses with the same `facts` have the same cause.
    """

    cause: str = ""
    prevention: str = ""
    facts: tuple[str, ...] = ()


def diagnose_trace(state_space: StateSpace, task: tuple[FaultTrace, str]) -> Diagnosis:
    """Diagnose a (trace, language) pair, as a task for `InjectionRunner.map`."""
    trace, lang = task
    diagnoser = TraceDiagnoser(trace, state_space.list_worlds(trace.events), state_space.services, lang)
    return Diagnosis(diagnoser.cause, diagnoser.prevention, diagnoser.facts)


def diagnose_inactive(world: World, names: Sequence[str], lang: str, *, find_remedy: bool = True) -> Diagnosis:
    """Explain why the first of the inactive services is not running, with a verified remedy if there is one."""
    try:
        explanation = explain_subject(world, world.records, names[0], lang) if names else None
    except KeyError:
        explanation = None
    if explanation is None:
        return Diagnosis()
    if not explanation.is_problem:
        return Diagnosis(_explain_unnoticed(explanation, world, lang))
    if cause := _explain_missing_constraint(explanation, world, lang):
        return Diagnosis(cause)  # A cleanup would help only until the next start.
    if not find_remedy:
        return Diagnosis(explanation.cause)
    wanted = {names[0], *(service.name for service in find_services(world))}
    for description, lines in _iter_remedies(explanation, lang):
        repaired = run_commands(world, lines)
        services = find_services(repaired) if repaired is not None else ()
        if wanted <= {name for service in services for name in (service.name, *(part.id for part in service.parts))}:
            return Diagnosis(explanation.cause, description)
    return Diagnosis(explanation.cause)


def _iter_remedies(explanation: Explanation, lang: str) -> Iterator[tuple[str, list[tuple[str, str]]]]:
    """Yield the best remedies, each as a description and a list of (node, command) pairs."""
    for remedy in explanation.remedies[:MAX_REMEDIES]:
        if any(change.key in ("capacity", "confirm-off") or not change.crm for change in remedy.changes):
            # Raising a capacity adds no real resources, and the other remedies skipped here need manual steps.
            continue
        what, commands = remedy.describe(lang), "; ".join(remedy.commands)
        description = translate("check.prevent.remedy", lang, what=what, commands=commands)
        yield description, [(change.node, change.crm) for change in remedy.changes]


class TraceDiagnoser:
    """A diagnoser for one trace, based on the world before each event and the final world."""

    def __init__(self, trace: FaultTrace, worlds: WorldSequence, services: Sequence[Service], lang: str) -> None:
        self._trace, self._worlds, self._services, self._lang = trace, worlds, services, lang

    @property
    def cause(self) -> str:
        """The cause of the first outage in the trace."""
        outcome, world, lang = self._trace.outcomes[0], self._worlds[-1], self._lang
        if outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE:
            initial, services = self._worlds[0], [item for item in self._services if item.name == outcome.service]
            if any(state.twice for state in ServiceMonitor(services).assess(initial.machines, initial.network)):
                return translate(
                    "check.cause.multiple-active.already", lang, nodes=format_list(list(outcome.nodes), lang)
                )
            cause = _explain_start_at_boot(outcome, initial, world, lang)
            return cause or _explain_multiple_active(outcome, world, lang)
        if self._fenced_repeatedly:
            return translate("check.cause.fence-loop", lang, nodes=format_list(self._fenced_repeatedly, lang))
        if self._unmonitored_resource:
            key = "check.cause.unmonitored.promoted" if self._was_promoted else "check.cause.unmonitored"
            return translate(key, lang, resource=self._unmonitored_resource)
        if self._explanation is None:
            return translate("check.cause.no-nodes", lang)
        if self._explanation.is_problem:
            return _explain_missing_constraint(self._explanation, world, lang) or self._explanation.cause
        if outcome.verdict is ServiceVerdict.FLAPPING:
            return translate("check.cause.restart-loop", lang, resource=outcome.service)
        return _explain_unnoticed(self._explanation, world, lang)

    @property
    def facts(self) -> tuple[str, ...]:
        """The root causes, used to group findings.

        Causes confined to the nodes of the last event are omitted. If none remain, the kinds of all causes are used.
        """
        outcome, last = self._trace.outcomes[0], self._trace.events[-1]
        if outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE:
            return ("multiple-active",) if has_fencing(self._worlds[-2]) else (NO_FENCING,)
        if self._fenced_repeatedly:
            return ("fence-loop",)
        if self._unmonitored_resource:
            return (NO_MONITOR,)
        if self._explanation is None or not self._explanation.is_problem:
            return (self.cause,)
        causes = self._explanation.causes
        relevant = (cause for cause in causes if not cause.nodes or not last.names.issuperset(cause.nodes))
        kinds = " ".join([self._explanation.situation, *sorted({cause.key for cause in causes})])
        return tuple(cause.describe(self._lang) for cause in relevant) or (kinds,)

    @cached_property
    def _explanation(self) -> Explanation | None:
        """The explanation for the lost service or its first failing member, or None if no node can provide one."""
        world, outcome = self._worlds[-1], self._trace.outcomes[0]
        if outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE:
            return None
        parts = [part.id for service in self._services if service.name == outcome.service for part in service.parts]
        try:
            whole = explain_subject(world, world.records, outcome.service, self._lang)
            members = (explain_subject(world, world.records, name, self._lang) for name in parts)
            return next((item for item in chain([whole], members) if item.is_problem), whole)
        except KeyError:
            return None

    @cached_property
    def _fenced_repeatedly(self) -> list[str]:
        """The nodes that a flapping cluster keeps fencing."""
        if self._trace.outcomes[0].verdict is not ServiceVerdict.FLAPPING:
            return []
        counts = Counter(record.node for record in self._worlds[-1].records if isinstance(record, FenceSuccessRecord))
        return sorted(counts) if counts.total() > len(counts) else []

    @cached_property
    def _unmonitored_resource(self) -> str:
        """The resource that fails in the last event if no monitor was running for it on that node, else ""."""
        event = self._trace.events[-1]
        if event.kind != "fails" or self._trace.outcomes[0].verdict is not ServiceVerdict.DOWN:
            return ""
        if self._explanation is not None and self._explanation.situation.startswith("unmanaged"):
            return ""  # Maintenance mode cancels the monitors.
        return "" if list_monitor_intervals(self._worlds[-2], event.node, event.other) else event.other

    @property
    def _was_promoted(self) -> bool:
        """Whether the resource that fails in the last event was promoted on that node."""
        event = self._trace.events[-1]
        parts = (part for service in self._services for part in service.parts if part.id == event.other)
        return any(part.is_promoted(self._worlds[-2].machines[event.node]) for part in parts)

    @property
    def prevention(self) -> str:
        """A change that avoids the outage when made before the last event, or ""."""
        before, event = self._worlds[-2], self._trace.events[-1]
        lost = {outcome.service for outcome in self._trace.outcomes}
        for description, prepare in self._iter_mitigations():
            world = prepare(before)
            result = inject_disturbance(world, event, self._services) if world is not None else None
            if result is not None and not lost & {outcome.service for outcome in result.outages}:
                return description
        return ""

    def _iter_mitigations(self) -> Iterator[tuple[str, Callable[[World], World | None]]]:
        """Yield candidate changes as (description, function that applies the change to a world)."""
        for change, apply in self._iter_preventions():
            description = change.describe(self._lang)
            if change.key == "prevent.monitor":  # The commands of the others name simulated hosts.
                description = translate("check.prevent.remedy", self._lang, what=description, commands=change.crm)
            yield description, apply
        if self._explanation is not None:
            for description, lines in _iter_remedies(self._explanation, self._lang):
                yield description, partial(run_commands, lines=lines)

    def _iter_preventions(self) -> Iterator[propose_safeguards.Prevention]:
        """Yield the entries of the catalog that fit the outage and its last event."""
        before, after = self._worlds[-2:]
        verdict, event, cib = self._trace.outcomes[0].verdict, self._trace.events[-1], get_current_cib(before)
        if verdict is ServiceVerdict.MULTIPLE_ACTIVE:
            yield from propose_safeguards.prevent_split_brain(before)
            return
        if verdict is ServiceVerdict.FLAPPING:
            yield propose_safeguards.prevent_fencing_loop()
        if event.kind == "unplug" and after.network.second is not None:
            services = [outcome.service for outcome in self._trace.outcomes]
            yield propose_safeguards.prevent_with(changes.add_ping(before.network.gateway, services))
        if event.kind == "broken" and has_fencing(before):
            yield propose_safeguards.prevent_failed_fencing(before)
        if self._unmonitored_resource and cib is not None:
            monitor = changes.add_monitor(cib, self._unmonitored_resource, promoted=self._was_promoted)
            yield propose_safeguards.prevent_with(monitor)
        if any(not status.quorate for status in read_statuses(after).values()):
            yield propose_safeguards.prevent_quorum_loss(before)


def _explain_missing_constraint(explanation: Explanation, world: World, lang: str) -> str:
    """Explain a start that failed because no constraint ties the resource to its storage. Otherwise, return ""."""
    failed = {cause.fields["resource"] for cause in explanation.causes if cause.key == "start-failed"}
    if not failed or (cib := get_current_cib(world)) is None:
        return ""
    cluster = unpack_cluster(cib, int(world.now))
    prerequisites = read_prerequisites(cib.configuration)
    failed &= {
        failure.resource.name
        for failure in cluster.failures
        for prerequisite in prerequisites.get(failure.resource.configured_id, ())
        if failure.operation.exit_reason == prerequisite.missing.reason
    }
    error = next((error for error in check_storage(cluster) if error.subject in failed), None)
    if error is None or explanation.mistake:
        return ""
    return join_sentences([explanation.cause, error.describe(lang)], lang)


def _explain_unnoticed(explanation: Explanation, world: World, lang: str) -> str:
    """Explain an outage that the cluster has not detected, where the default explanation would cite only scores."""
    resource = explanation.subject
    if explanation.mistake:
        return explanation.mistake
    if not explanation.situation.startswith("running"):
        return translate("check.cause.pending", lang, resource=resource)
    unplugged = [node for node in explanation.nodes if node in world.network.unplugged]
    if (hidden := explanation.hidden_cause or explanation.agent_error) and not unplugged:
        return hidden
    key = "check.cause.unreachable" if unplugged else "check.cause.undetected"
    return translate(key, lang, resource=resource, nodes=format_list(unplugged or list(explanation.nodes), lang))


def _explain_start_at_boot(outcome: ServiceOutcome, before: World, world: World, lang: str) -> str:
    """Explain a second instance that systemd started on a rebooted node, or return ""."""
    has_rebooted = any(
        world.machines[node].booted > before.machines[node].booted for node in outcome.nodes if node in before.machines
    )
    if not has_rebooted or (cib := get_current_cib(world)) is None:
        return ""
    leaves = (leaf for leaf in unpack_cluster(cib, int(world.now)).leaves() if leaf.top.id == outcome.service)
    units = (find_enabled_unit(world, leaf, lang) for leaf in leaves)
    return next((unit.describe(lang) for unit in units if unit), "")


def _explain_multiple_active(outcome: ServiceOutcome, world: World, lang: str) -> str:
    """Explain a multiple-active service, distinguishing split brain with and without fencing."""
    statuses = read_statuses(world)
    names = format_list(list(outcome.nodes), lang)
    isolated = [
        node
        for node, peer in permutations(outcome.nodes, 2)
        if node in statuses and statuses[node].nodes.get(peer) not in ("online", "standby", "maintenance")
    ]
    if not isolated:
        return translate(
            "check.cause.multiple-active" if has_fencing(world) else "check.cause.multiple-active.unfenced",
            lang,
            nodes=names,
        )
    key = "check.cause.unfenced" if not has_fencing(world) else "check.cause.partition"
    cib = get_current_cib(world)
    if cib is not None and not has_fencing(world) and all(world.stacks[node].sbd is not None for node in isolated):
        options = unpack_cluster(cib, int(world.now)).options
        if options.fencing_enabled and options.no_quorum_policy == "ignore":
            key = "check.cause.sbd-ignore"
    return translate(key, lang, nodes=names, blind=format_list(list(dict.fromkeys(isolated)), lang))
