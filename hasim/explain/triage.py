"""The order of a diagnosis: what the client sees, refused commands, repeating failures, and then everything else."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from hasim.cluster.status import http_client
from hasim.cluster.status.cluster_status import find_running, read_cib_status, unpack_cached
from hasim.cluster.status.viewpoint import Viewpoint
from hasim.cluster.world import Simulation, World
from hasim.core.resource import Primitive
from hasim.core.scheduler import schedule
from hasim.engine import EventRecord
from hasim.explain.causes.fencing_loop import find_fencing_loop
from hasim.explain.causes.membership import is_starting
from hasim.explain.causes.unnoticed_failure import describe_hidden_cause, find_unnoticed_failure
from hasim.explain.checks import find_config_errors
from hasim.explain.explanation import Explanation
from hasim.explain.live_cluster import explain_problems, explain_stopped_cluster, explain_subject
from hasim.explain.refusals import PREPARATIONS, PastCommand, explain_refusals
from hasim.i18n import format_list, join_sentences, translate
from hasim.linux.time_formats import get_timezone

TYPO_ERRORS = ("check.error.misspelled", "check.error.misplaced", "check.error.node", "check.error.attribute")
"""The mistakes that are reported although they may be intended."""


def diagnose_cluster(
    world: World,
    records: Sequence[EventRecord],
    commands: Sequence[PastCommand],
    viewpoint: Viewpoint | None,
    lang: str,
) -> list[Explanation]:
    """Explain every problem, most telling first. `viewpoint` is None if no node runs Pacemaker."""
    refusals = list(explain_refusals(world, commands, lang))
    if viewpoint is None:
        return _merge_refusals(refusals, [explain_stopped_cluster(world, world.nodes[0], lang, records)])
    problems = explain_problems(world, records, lang, viewpoint.node)
    if is_starting(world, viewpoint):  # The status means nothing yet.
        return _merge_refusals(refusals, problems)
    outsiders = _find_outsiders(world, commands, viewpoint)
    looping = set(loop.nodes) if (loop := find_fencing_loop(world, records, viewpoint)) else set()
    unmentioned = sorted((outsiders | looping) - {item.subject for item in problems})
    problems += [explain_subject(world, records, node, lang, viewpoint.node) for node in unmentioned]
    hidden, recovered = _explain_faults(world, records, problems, viewpoint, lang)
    outage = explain_outage(world, records, viewpoint, lang)
    first = [outage] if outage else []
    covered = _find_top(world, viewpoint, outage.primitive) if outage else None
    problems = [
        item for item in (*problems, *hidden) if not covered or _find_top(world, viewpoint, item.primitive) != covered
    ]
    explained = {item.primitive for item in (*first, *problems)}
    recovered = [item for item in recovered if item.primitive not in explained]
    missing = [item for item in problems if refusals and (item.situation == "missing" or item.subject in outsiders)]
    others = [item for item in problems if item not in missing]
    others.sort(key=lambda item: (item.subject not in looping, not _is_repeating(item)))
    findings = [*first, *_merge_refusals(refusals, missing), *others]
    mistakes = list(_explain_config_errors(world, [*findings, *recovered], viewpoint, lang))
    # A move or ban was requested on purpose, unlike a failure.
    leftovers = [item for item in mistakes if item.subject.startswith("cli-")]
    return [*findings, *(item for item in mistakes if item not in leftovers), *recovered, *leftovers]


def _merge_refusals(refusals: Sequence[Explanation], missing: Sequence[Explanation]) -> list[Explanation]:
    """Put the reasons why nodes are not in the cluster before the refusals that they cause."""
    keys = {cause.key for item in missing for cause in item.causes[:1]}
    is_obstructed = bool(keys - {"join.no-conf", "join.auth", "offline-software", "absent"})
    nodes = {item.subject for item in missing if item.situation in ("missing", "node")}

    def is_early(topic: str, node: str) -> bool:
        if topic in PREPARATIONS:
            return topic != "unit" or not is_obstructed
        return topic in ("authentication", "setup") and not is_obstructed and (not nodes or node in nodes)

    first = [item for item in refusals if is_early(item.fields["topic"], item.fields["node"])]
    return [*first, *missing, *(item for item in refusals if item not in first)]


def _find_outsiders(world: World, commands: Sequence[PastCommand], viewpoint: Viewpoint) -> set[str]:
    """Return the machines that have never run Pacemaker, as opposed to those that were removed from the cluster."""
    cluster = unpack_cached(viewpoint.cib, int(world.now), world.timezone)
    absent = (node for node in world.nodes if cluster.node(node) is None)
    return {node for node in absent if all(command.before.stacks[node].cib is None for command in commands)}


def explain_outage(world: World, records: Sequence[EventRecord], viewpoint: Viewpoint, lang: str) -> Explanation | None:
    """Explain why the client does not get the web page. Return None if it does, or if there is no website."""
    sim, running = Simulation(world), find_running(world)
    cluster = unpack_cached(viewpoint.cib, int(world.now), world.timezone)
    leaves = [leaf for leaf in cluster.leaves() if not leaf.removed]
    address = next((leaf for leaf in leaves if leaf.type in http_client.ADDRESS_AGENTS), None)
    server = next((leaf for leaf in leaves if leaf.type.startswith(http_client.WEB_SERVER_PREFIXES)), None)
    if address is None or server is None:
        return None
    response = http_client.probe_website(sim)
    if response is None and not (running.get(server.configured_id) and running.get(address.configured_id)):
        response = http_client.request_page(sim, http_client.find_floating_address(sim))
    if response is None or response.seen == http_client.OK:
        return None
    nodes, kind = format_list(list(response.servers), lang), response.seen.replace(" ", "-")
    symptom = translate(f"symptom.{kind}", lang, address=response.address, nodes=nodes)
    rings = {node: ring for node in response.servers if (ring := world.stacks[node].corosync)}
    inquorate = [node for node, ring in rings.items() if not ring.quorate]
    if response.seen == http_client.DOUBLE and inquorate and cluster.options.no_quorum_policy == "ignore":
        sentence = translate("symptom.quorum-ignored", lang, node=inquorate[0])
        symptom = join_sentences([symptom, sentence], lang)
    suspects: list[Primitive] = [server, address] if len(response.servers) == 1 else [address]
    for leaf in suspects if response.seen != http_client.ERROR else ():
        explanation = explain_subject(world, records, leaf.configured_id, lang, viewpoint.node)
        is_telling = explanation.mistake or explanation.hidden_cause or explanation.actual_state
        if is_telling or not explanation.situation.startswith("running"):
            return replace(explanation, symptom=symptom)
    fields = {"nodes": nodes}
    situation = "outage.page" if response.seen == http_client.ERROR else "outage.unknown"
    return Explanation(server.configured_id, situation, fields, lang=lang, symptom=symptom)


def _find_top(world: World, viewpoint: Viewpoint, primitive: str) -> str:
    leaves = unpack_cached(viewpoint.cib, int(world.now), world.timezone).leaves()
    return next((leaf.top.id for leaf in leaves if leaf.configured_id == primitive), "")


def _is_repeating(explanation: Explanation) -> bool:
    return any(cause.key == "recovers-repeatedly" for cause in explanation.causes)


def _explain_faults(
    world: World, records: Sequence[EventRecord], known: Sequence[Explanation], viewpoint: Viewpoint, lang: str
) -> tuple[list[Explanation], list[Explanation]]:
    """Explain the running resources that have a hidden fault, and the primitives that have a failure on record."""
    cib, now = viewpoint.cib, int(world.now)
    cluster, counts = unpack_cached(cib, now, world.timezone), read_cib_status(cib, now, world.timezone).failcounts
    failed = {failure.resource.configured_id for failure in cluster.failures} | {
        name for name in counts if counts[name]
    }
    hidden, recovered = [], []
    for top in (top for top in cluster.resources if not top.removed):
        names = [leaf.configured_id for leaf in top.leaves()]
        is_known = any(item.primitive in names for item in known)
        if not is_known and (
            describe_hidden_cause(world, cib, top.id, lang) or find_unnoticed_failure(world, cib, top.id, lang)
        ):
            hidden.append(top.id)
        recovered += [name for name in dict.fromkeys(names) if name in failed]
    explain = partial(explain_subject, world, records, lang=lang, seen_from=viewpoint.node)
    return list(map(explain, hidden)), [_mention_failure(explain(name)) for name in recovered]


def _mention_failure(explanation: Explanation) -> Explanation:
    sentence = translate("hidden_cause.not-cleaned", explanation.lang, resource=explanation.subject)
    return replace(explanation, hidden_cause=join_sentences([sentence, explanation.hidden_cause], explanation.lang))


def _explain_config_errors(
    world: World, known: Sequence[Explanation], viewpoint: Viewpoint, lang: str
) -> Iterator[Explanation]:
    """Explain the configuration mistakes that no other finding starts with."""
    decision = schedule(viewpoint.cib, int(world.now), zone=get_timezone(world.timezone))
    for error in find_config_errors(decision):
        text, remedies = error.describe(lang), partial(error.list_remedies, lang)
        if (error.is_certain or error.message in TYPO_ERRORS) and not any(text in item.cause for item in known):
            situation = "ignored-option" if error.key.startswith("option:") else "config-error"
            yield Explanation(error.subject, situation, lang=lang, mistake=text, find_remedies=remedies)
