"""Why a way leads to an outage, and what would have prevented it: only what was tried is told.

The worlds of a way are those before each event, and the last one.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from typing import Final

from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict, inject_disturbance
from hasim.analysis.faults import has_fencing
from hasim.analysis.mitigations import (
    STOP_WITHOUT_QUORUM,
    add_fencing,
    add_fencing_and_quorum_policy,
    add_quorum_device,
    run_commands,
)
from hasim.analysis.state_space import StateSpace
from hasim.analysis.trace_search import FaultTrace
from hasim.cib.duration import parse_duration
from hasim.explain.explanation import Explanation
from hasim.explain.live_cluster import explain_subject
from hasim.explain.resource import explain_resource as why_in
from hasim.explain.runtime_facts import collect_runtime_facts
from hasim.i18n import format_list, translate
from hasim.linux.shell_quoting import quote_command
from hasim.linux.time_formats import get_timezone
from hasim.pacemaker.cluster_status import get_current_cib, read_statuses
from hasim.pacemaker.cluster_status import get_node_cib as cib_of
from hasim.pacemaker.primitives import list_primitives
from hasim.pacemaker.services import Service, find_services
from hasim.pacemaker.world import World

WorldSequence = tuple[World, ...]
MAX_REMEDIES: Final = 3
"""Remedies that are tried for a finding."""


@dataclass(frozen=True, slots=True)
class Diagnosis:
    """Why a way leads to an outage: its cause in a sentence, and what would have prevented it; "" for nothing known.

    `facts` are the parts of the cause. Ways that have one of them in common are about the same trouble.
    """

    cause: str = ""
    prevention: str = ""
    facts: tuple[str, ...] = ()


def diagnose_trace(known: StateSpace, task: tuple[FaultTrace, str]) -> Diagnosis:
    """The reason for a way, as a task for a :class:`~hasim.analysis.state_space.InjectionRunner`.

    `task` is the way, and the language of the answers.
    """
    way, lang = task
    cause = TraceDiagnoser(way, known.list_worlds(way.events), known.services, lang)
    return Diagnosis(cause.cause, cause.prevention, cause.facts)


def diagnose_inactive(world: World, names: Sequence[str], lang: str) -> Diagnosis:
    """Why the first of the services that run nowhere does not run, and what helps (tried); empty if nobody knows."""
    try:
        found = _explain_resource(world, names[0], lang) if names else None
    except KeyError:
        found = None
    if found is None:
        return Diagnosis()
    wanted = {names[0], *(each.name for each in find_services(world))}
    for words, lines in _iter_remedies(found, lang):
        mended = run_commands(world, lines)
        if mended is not None and wanted <= {each.name for each in find_services(mended)}:
            return Diagnosis(found.cause, words)
    return Diagnosis(found.cause)


def _iter_remedies(found: Explanation, lang: str) -> Iterator[tuple[str, list[tuple[str, str]]]]:
    """The best remedies, in words and as lines with the node where each is typed."""
    for remedy in found.remedies[:MAX_REMEDIES]:
        if any(each.key in ("capacity", "confirm-off") or not each.crm for each in remedy.changes):
            continue  # a machine has no more of it because the configuration says so; the others need a hand
        what, commands = remedy.describe(lang), "; ".join(remedy.commands)
        words = translate("check.prevent.remedy", lang, what=what, commands=commands)
        yield words, [(each.node, each.crm) for each in remedy.changes]


class TraceDiagnoser:
    """Why a way ends as it does. `worlds` are those before each of its events, and the last one."""

    def __init__(self, way: FaultTrace, worlds: WorldSequence, services: Sequence[Service], lang: str) -> None:
        self._trace, self._worlds, self._services, self._lang = way, worlds, services, lang

    @property
    def cause(self) -> str:
        """The true cause for the first service that the way takes down; "" where none is known."""
        outcome = self._trace.outcomes[0]
        if outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE:
            return _explain_multiple_active(outcome, self._worlds[-1], self._lang)
        if outcome.verdict is ServiceVerdict.DOWN and self._unmonitored_resource:
            return translate("check.why.unwatched", self._lang, resource=self._unmonitored_resource)
        return self._explanation.cause if self._explanation is not None else translate("check.why.nobody", self._lang)

    @property
    def facts(self) -> tuple[str, ...]:
        """What the cause consists of beside the last event itself, if somebody can be asked."""
        last = self._trace.events[-1]
        causes = self._explanation.causes if self._explanation is not None and not self._unmonitored_resource else ()
        told = (each for each in causes if not each.nodes or not last.names.issuperset(each.nodes))
        return tuple(each.describe(self._lang) for each in told)

    @cached_property
    def _explanation(self) -> Explanation | None:
        """What is answered if somebody asks why the service does not run; None if nobody is left to be asked."""
        world, outcome = self._worlds[-1], self._trace.outcomes[0]
        if outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE:
            return None
        try:
            return _explain_resource(world, outcome.service, self._lang)
        except KeyError:
            return None

    @cached_property
    def _unmonitored_resource(self) -> str:
        """The resource that fails last, if nothing looks after it: then nobody has noticed; "" for any other."""
        event, known = self._trace.events[-1], get_current_cib(self._worlds[-1])
        if event.kind != "fails" or known is None:
            return ""
        found = next((one for one in list_primitives(known) if one.id == event.other), None)
        operations = [op for op in found.walk() if op.tag == "op"] if found is not None else []
        watched = any(op.get("name") == "monitor" and parse_duration(op.get("interval")) for op in operations)
        return "" if watched else event.other

    @property
    def prevention(self) -> str:
        """What would have prevented it if it had been done before the last event; "" for nothing that was tried."""
        return next(filter(None, self.try_mitigations()), "")

    def try_mitigations(self) -> Iterator[str]:
        """The same in small steps: "" for each that did not help, then the words of the first that does."""
        before, event = self._worlds[-2], self._trace.events[-1]
        lost = {each.service for each in self._trace.outcomes}
        for words, prepare in self._iter_mitigations():
            world = prepare(before)
            yield ""
            trial = inject_disturbance(world, event, self._services) if world is not None else None
            if trial is not None and not lost & {each.service for each in trial.outages}:
                yield words
                return

    def _iter_mitigations(self) -> Iterator[tuple[str, Callable[[World], World | None]]]:
        """What may help, in words, and as what it makes of a world."""
        if self._trace.outcomes[0].verdict is ServiceVerdict.MULTIPLE_ACTIVE:
            if not has_fencing(self._worlds[-2]):
                yield translate("check.prevent.fencing", self._lang), add_fencing
                yield translate("check.prevent.fencing-and-quorum", self._lang), add_fencing_and_quorum_policy
            return
        if self._trace.outcomes[0].verdict is ServiceVerdict.FLAPPING:
            yield (
                translate("check.prevent.quorum", self._lang),
                partial(run_commands, lines=[("", STOP_WITHOUT_QUORUM)]),
            )
        if self._trace.events[-1].kind == "broken" and has_fencing(self._worlds[-2]):
            yield translate("check.prevent.outside", self._lang), add_fencing
        if self._unmonitored_resource:
            line = quote_command("crm", "configure", "monitor", self._unmonitored_resource, "10s:20s")
            words = translate("check.prevent.monitor", self._lang, resource=self._unmonitored_resource, command=line)
            yield words, partial(run_commands, lines=[("", line)])
        if any(not seen.quorate for seen in read_statuses(self._worlds[-1]).values()):
            yield translate("check.prevent.quorum-device", self._lang), add_quorum_device
        for words, lines in _iter_remedies(self._explanation, self._lang) if self._explanation is not None else ():
            yield words, partial(run_commands, lines=lines)


def _explain_resource(world: World, name: str, lang: str) -> Explanation:
    """Why a resource is as it is, as the first machine knows it that users can reach. KeyError if nobody knows."""
    known, cut_off = list(read_statuses(world)), world.network.unplugged
    reached = next((node for node in known if node not in cut_off), "")
    cib = cib_of(world, reached) if reached else None
    if cib is None or reached == known[0]:
        return explain_subject(world, world.records, name, lang)
    hidden = {node: replace(stack, cib=None) for node, stack in world.stacks.items() if node in cut_off}
    seen = collect_runtime_facts(replace(world, stacks={**world.stacks, **hidden}))
    return why_in(cib, int(world.now), name, lang=lang, witness=seen, zone=get_timezone(world.timezone))


def _explain_multiple_active(outcome: ServiceOutcome, world: World, lang: str) -> str:
    """Each believes that the other is gone. Whether anything makes sure of that stands in the configuration."""
    seen = read_statuses(world)
    names = format_list(list(outcome.nodes), lang)
    apart = [one for one in outcome.nodes for other in outcome.nodes if one != other
             if one in seen and seen[one].nodes.get(other) not in ("online", "standby", "maintenance")]  # fmt: skip
    if not apart:
        return translate("check.why.twice", lang, nodes=names)
    key = "check.why.unfenced" if not has_fencing(world) else "check.why.blind"
    return translate(key, lang, nodes=names, blind=format_list(list(dict.fromkeys(apart)), lang))
