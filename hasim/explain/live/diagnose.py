"""The order of a diagnosis: what the client sees, refused commands, repeating failures, and then everything else.

A refused command precedes the outage if it is older or would end it. Mistakes precede the states that were requested.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from hasim.cib.score import parse_score
from hasim.cluster.fencing.devices import read_devices
from hasim.cluster.settle import settle
from hasim.cluster.status import http_client
from hasim.cluster.status.cluster_status import find_running, read_cib_status, unpack_cached
from hasim.cluster.status.viewpoint import Viewpoint, find_viewpoint
from hasim.cluster.world import Simulation, World
from hasim.core.scheduler import schedule
from hasim.engine import EventRecord
from hasim.explain.causes.fencing_loop import find_fencing_loop
from hasim.explain.causes.membership import is_starting
from hasim.explain.causes.protection import find_missing_protection
from hasim.explain.causes.resource import find_unsettled_resources
from hasim.explain.causes.storage import find_storage_faults
from hasim.explain.causes.unnoticed_failure import describe_hidden_cause, find_unnoticed_failure
from hasim.explain.explanation import Explanation
from hasim.explain.live.history import find_last_placement
from hasim.explain.live.outage import explain_outage, find_outage
from hasim.explain.live.refusals import CLUSTER_SERVICES, PREPARATIONS, PastCommand, explain_refusals
from hasim.explain.live.remedy_trials import Verifier
from hasim.explain.live.subject import explain_problems, explain_stopped_cluster, explain_subject
from hasim.explain.mistakes.checks import find_config_errors
from hasim.explain.mistakes.hazards import find_hazards, merge_hazards
from hasim.explain.mistakes.options import find_unknown_parameters
from hasim.explain.mistakes.resources import check_node_addresses
from hasim.explain.scheduling.transition_prediction import resolve_primitives
from hasim.i18n import join_sentences, translate
from hasim.linux.services.unitfile import get_enablement, read_unit
from hasim.linux.time_formats import get_timezone
from hasim.tools.runtime.shell_runner import run_line

TYPO_ERRORS = tuple(
    f"check.error.{kind}"
    for kind in ("misspelled", "misplaced", "unknown", "node", "attribute", "promoted-max", "uncloned", "hosts")
)
"""The mistakes that are reported although they may be intended."""
_UNMANAGED_CAUSES = frozenset({"maintenance-mode", "unmanaged"})


def diagnose_cluster(
    world: World,
    records: Sequence[EventRecord],
    commands: Sequence[PastCommand],
    viewpoint: Viewpoint | None,
    lang: str,
) -> list[Explanation]:
    """Explain every problem, most telling first. `viewpoint` is None if no node runs Pacemaker."""
    findings = _list_findings(world, records, commands, viewpoint, lang)
    findings[:1] = [_mention_machines(finding, world, records) for finding in findings[:1]]
    verifier = Verifier(world, records, lang, viewpoint.node if viewpoint else None)
    return [verifier.verify(finding, findings) for finding in findings]


def _mention_machines(finding: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Start a finding about missing nodes with an unplugged cable, or with a boot that did not start Pacemaker."""
    is_lost = any(key.startswith(("offline-network", "unclean", "unfenced", "no-quorum")) for key in finding.cause_keys)
    nodes = sorted(node for node in world.network.unplugged if is_lost and world.machines[node].on)
    sentences = [translate("hidden_cause.unplugged", finding.lang, node=node) for node in nodes]
    for node in (node for cause in finding.causes if cause.key == "offline-software" for node in cause.nodes):
        machine, unit = world.machines[node], read_unit(world.machines[node].files, "pacemaker.service")
        has_run = any(
            item.node == node and item.kind == "membership" and item.time > machine.booted for item in records
        )
        if machine.booted > 0 and not has_run and unit and get_enablement(machine.files, unit) == "disabled":
            sentences.append(translate("hidden_cause.not-enabled", finding.lang, node=node))
    return replace(finding, hidden_cause=join_sentences([*sentences, finding.hidden_cause], finding.lang))


def _list_findings(
    world: World,
    records: Sequence[EventRecord],
    commands: Sequence[PastCommand],
    viewpoint: Viewpoint | None,
    lang: str,
) -> list[Explanation]:
    refused = list(explain_refusals(world, commands, lang))
    refusals = [explanation for _, explanation in refused]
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
    first, refusals = _rank_outage(outage, refused, world) if outage else ([], refusals)
    covered = _find_top(world, viewpoint, outage.primitive) if outage else None
    problems = [
        item for item in (*problems, *hidden) if not covered or _find_top(world, viewpoint, item.primitive) != covered
    ]
    failed = {item.primitive for item in recovered}
    problems = [_mention_failure(item) if item.primitive in failed and item.is_requested else item for item in problems]
    explained = {item.primitive for item in (*first, *problems)}
    blamed = (cause for item in first for cause in item.causes if item.agent_error or cause.key == "not-installed")
    explained |= {cause.fields.get("resource", "") for cause in blamed}
    recovered = [item for item in recovered if item.primitive not in explained]
    missing = [item for item in problems if refusals and (item.situation == "missing" or item.subject in outsiders)]
    others = [item for item in problems if item not in missing]
    devices = {device.id for device in read_devices(viewpoint.cib, int(world.now))}
    others = [item for item in others if item.primitive not in devices or not _only_follows_nodes(item)]
    others.sort(key=lambda item: (item.subject not in looping, not _is_repeating(item), item.primitive in devices))
    requested = [item for item in others if item.is_requested and item.subject not in looping]
    others = [item for item in others if item not in requested]
    attempts = [item for command, item in refused if item in refusals and _is_attempted_repair(command, others)]
    # Maintenance mode and the like make commands fail that are spelled correctly.
    frozen = [item for item in requested if item.situation == "unmanaged"]
    futile = [
        item
        for command, item in refused
        if item in refusals and item not in attempts and _is_attempted_repair(command, frozen) and not item.remedies
    ]
    refusals = [item for item in refusals if item not in (*attempts, *futile)]
    findings = [*first, *_merge_refusals(refusals, missing), *others, *attempts]
    mistakes = list(_explain_config_errors(world, [*findings, *requested, *recovered], viewpoint, lang))
    # A move or ban was requested on purpose, unlike a failure.
    leftovers = [item for item in mistakes if item.subject.startswith("cli-")]
    mistakes = [item for item in mistakes if item not in leftovers]
    leftovers = [_explain_lost_move(item, world, records, viewpoint) for item in leftovers]
    flawed = [item for item in recovered if item.mistake]
    recovered = [item for item in recovered if not item.mistake]
    # Nobody keeps a resource down on purpose by leaving it unmanaged, so an ignored option matters less.
    held = [item for item in requested if item.situation == "stopped" and item.cause_keys <= _UNMANAGED_CAUSES]
    requested = [item for item in requested if item not in held]
    ranked = [*findings, *flawed, *held, *mistakes, *requested, *futile, *recovered, *leftovers]
    ranked += _explain_lost_preference(world, records, commands, viewpoint, lang)
    return [*ranked, *_explain_hazards(world, ranked, viewpoint, lang)]


def _explain_lost_move(
    leftover: Explanation, world: World, records: Sequence[EventRecord], viewpoint: Viewpoint
) -> Explanation:
    """Start the finding about a move's constraint with the reason why the resource runs elsewhere, if it does."""
    constraint = viewpoint.cib.by_id(leftover.subject)
    if constraint is None or not leftover.subject.startswith("cli-prefer-"):
        return leftover
    placement = explain_subject(world, records, constraint.get("rsc") or "", leftover.lang, viewpoint.node)
    if placement.situation != "running" or constraint.get("node") in (None, *placement.nodes):
        return leftover
    return replace(leftover, hidden_cause=replace(placement, warnings=()).cause)


def _explain_lost_preference(
    world: World, records: Sequence[EventRecord], commands: Sequence[PastCommand], viewpoint: Viewpoint, lang: str
) -> Iterator[Explanation]:
    """Explain each location constraint that a command has added, but that has never got its resource to its node."""
    cluster = unpack_cached(viewpoint.cib, int(world.now), world.timezone)
    for constraint in viewpoint.cib.constraints.all("rsc_location"):
        node, leaves = constraint.get("node"), resolve_primitives(cluster, constraint.get("rsc") or "")
        if not node or not leaves or constraint.id.startswith("cli-") or parse_score(constraint.get("score")) <= 0:
            continue
        if any(host.name == node for leaf in leaves for host in leaf.active_on):
            continue
        views = ((item.before, find_viewpoint(item.before)) for item in reversed(commands))
        before = next((past for past, view in views if view and view.cib.by_id(constraint.id) is None), None)
        name = leaves[0].configured_id
        if before is None or node in find_running(before).get(name, ()):
            continue
        if (start := find_last_placement(records, name, [node])) is None or start.completed_ms < before.time:
            placement = explain_subject(world, records, name, lang, viewpoint.node)
            if any(cause.key in ("outweighed", "tied") and node in cause.nodes for cause in placement.causes):
                yield placement


def _is_attempted_repair(command: PastCommand, problems: Sequence[Explanation]) -> bool:
    """Return whether the resource with the first problem had already failed or stopped when a command was entered."""
    world, viewpoint = command.before, find_viewpoint(command.before)
    if viewpoint is None or not problems or not problems[0].primitive:
        return False
    decision = schedule(viewpoint.cib, int(world.now), zone=get_timezone(world.timezone))
    return problems[0].primitive in (name.partition(":")[0] for name in find_unsettled_resources(decision))


def _rank_outage(
    outage: Explanation, refused: Sequence[tuple[PastCommand, Explanation]], world: World
) -> tuple[list[Explanation], list[Explanation]]:
    """Return the outage with the refusals that belong before it, and the other refusals."""
    early = [item for command, item in refused if _precedes_outage(command)]
    late = [item for _, item in refused if item not in early]
    if culprit := next((item for item in late if _ends_outage(item, world)), None):
        late.remove(culprit)
        return [replace(culprit, symptom=outage.symptom), *early, replace(outage, symptom="")], late
    return [*early, outage], late


def _ends_outage(refusal: Explanation, world: World) -> bool:
    """Return whether the client gets the page after the corrected command has run on a copy of the world."""
    for change in (change for remedy in refusal.remedies[:1] for change in remedy.changes if change.crm):
        sim = Simulation(world)
        run_line(sim, change.node, change.crm)
        settle(sim)
        response = http_client.probe_website(sim)
        return response is not None and response.seen == http_client.OK
    return False


def _precedes_outage(command: PastCommand) -> bool:
    """Return whether a command was entered in a running cluster whose website worked or did not exist yet."""
    viewpoint = find_viewpoint(command.before)
    return viewpoint is not None and find_outage(command.before, viewpoint) is None


def _merge_refusals(refusals: Sequence[Explanation], missing: Sequence[Explanation]) -> list[Explanation]:
    """Put the reasons why nodes are not in the cluster before the refusals that they cause."""
    keys = {cause.key for item in missing for cause in item.causes[:1]}
    is_obstructed = bool(keys - {"join.no-conf", "join.auth", "offline-software", "absent"})
    nodes = {item.subject for item in missing if item.situation in ("missing", "node")}

    def is_early(refusal: Explanation) -> bool:
        topic, node = refusal.fields["topic"], refusal.fields["node"]
        if topic in PREPARATIONS:
            return topic != "unit" or not is_obstructed or not CLUSTER_SERVICES.search(refusal.subject)
        return topic in ("authentication", "setup") and not is_obstructed and (not nodes or node in nodes)

    first = [item for item in refusals if is_early(item)]
    return [*first, *missing, *(item for item in refusals if item not in first)]


def _find_outsiders(world: World, commands: Sequence[PastCommand], viewpoint: Viewpoint) -> set[str]:
    """Return the machines that have never run Pacemaker, as opposed to those that were removed from the cluster."""
    cluster = unpack_cached(viewpoint.cib, int(world.now), world.timezone)
    absent = (node for node in world.nodes if cluster.node(node) is None)
    return {node for node in absent if all(command.before.stacks[node].cib is None for command in commands)}


def _find_top(world: World, viewpoint: Viewpoint, primitive: str) -> str:
    leaves = unpack_cached(viewpoint.cib, int(world.now), world.timezone).leaves()
    return next((leaf.top.id for leaf in leaves if leaf.configured_id == primitive), "")


def _only_follows_nodes(explanation: Explanation) -> bool:
    """Return whether a resource's problem is only that of its nodes, which have findings of their own."""
    keys = explanation.cause_keys
    is_plain = bool(keys) and not explanation.mistake and not explanation.agent_error
    return is_plain and all(key.startswith(("unclean", "unfenced", "offline", "standby")) for key in keys)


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
    hidden, recovered, running = [], [], find_running(world)
    for top in (top for top in cluster.resources if not top.removed):
        names = [leaf.configured_id for leaf in top.leaves()]
        is_known = any(item.primitive in names for item in known)
        if not is_known and (
            describe_hidden_cause(world, cib, top.id, lang) or find_unnoticed_failure(world, cib, top.id, lang)
        ):
            hidden.append(top.id)
        else:  # A copy that was started by hand is invisible to the cluster.
            strays = (leaf for leaf in top.leaves() if len(leaf.active_on) == 1 and not leaf.in_clone)
            doubled = [leaf.id for leaf in strays if len(running.get(leaf.id, ())) > 1 and not leaf.is_fence_device]
            hidden += [name for name in doubled[:1] if all(item.primitive != name for item in known)]
        recovered += [name for name in dict.fromkeys(names) if name in failed]
    explain = partial(explain_subject, world, records, lang=lang, seen_from=viewpoint.node)
    return list(map(explain, hidden)), [_mention_failure(explain(name)) for name in recovered]


def _mention_failure(explanation: Explanation) -> Explanation:
    sentence = translate("hidden_cause.not-cleaned", explanation.lang, resource=explanation.subject)
    if explanation.mistake or explanation.agent_error:  # These name the cause, which comes first.
        return replace(explanation, notes=(sentence, *explanation.notes))
    return replace(explanation, hidden_cause=join_sentences([sentence, explanation.hidden_cause], explanation.lang))


def _explain_config_errors(
    world: World, known: Sequence[Explanation], viewpoint: Viewpoint, lang: str
) -> Iterator[Explanation]:
    """Explain the configuration mistakes that no other finding starts with."""
    decision = schedule(viewpoint.cib, int(world.now), zone=get_timezone(world.timezone))
    blocked = {item.primitive for item in known if "stop-unfenced" in item.cause_keys}
    taken = check_node_addresses(decision.cluster, world.network.addresses, world.network.hosts)
    for error in (*taken, *find_config_errors(decision), *find_unknown_parameters(decision.cluster)):
        if error.message == "check.error.stop" and error.subject in blocked:
            continue  # That finding has tested which repair is still needed.
        text, remedies = error.describe(lang), partial(error.list_remedies, lang)
        if (error.is_certain or error.message in TYPO_ERRORS) and not any(text in item.cause for item in known):
            # An invalid score counts as 0, which overrides a default.
            is_ignored = error.key.startswith("option:") and error.message != "check.error.score"
            situation = "ignored-option" if is_ignored else "config-error"
            yield Explanation(error.subject, situation, lang=lang, mistake=text, find_remedies=remedies)


def _explain_hazards(world: World, known: Sequence[Explanation], viewpoint: Viewpoint, lang: str) -> list[Explanation]:
    """Explain the unsafe settings, and the faults of storage, fencing, and quorum, that are not yet described."""
    cluster = schedule(viewpoint.cib, int(world.now), zone=get_timezone(world.timezone)).cluster
    hazards = merge_hazards((each for each in find_hazards(cluster, world) if not each.is_certain), lang)
    texts = [*find_storage_faults(world, viewpoint.cib, lang), *find_missing_protection(world, viewpoint, lang)]
    texts += [(each.subject, each.describe(lang)) for each in hazards]
    found = (Explanation(subject, "hazard", lang=lang, mistake=text) for subject, text in texts)
    return [each for each in found if not any(each.mistake in item.cause for item in known)]
