"""Explanations for a running simulation, which add runtime facts and history to what the CIB shows."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from hasim.cib import Cib
from hasim.cluster.status.cluster_status import find_running, read_cib_status, unpack_cached
from hasim.cluster.status.records import (
    TransitionRecord,
)
from hasim.cluster.status.viewpoint import Viewpoint, find_viewpoint
from hasim.cluster.world import World
from hasim.core.scheduler import schedule
from hasim.engine import EventRecord
from hasim.explain.cause import Cause, merge_causes
from hasim.explain.causes.agent_error import describe_agent_error
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.fence_device import add_device_fault
from hasim.explain.causes.fencing_loop import add_fencing_loop, find_fencing_loop
from hasim.explain.causes.machine_facts import add_machine_facts
from hasim.explain.causes.membership import (
    diagnose_link,
    diagnose_node,
    diagnose_pacemaker,
    diagnose_packaged,
    diagnose_pcsd,
    diagnose_quorum,
    is_starting,
)
from hasim.explain.causes.node import explain_fencing, explain_scheduled_node
from hasim.explain.causes.preference import describe_missing_instance
from hasim.explain.causes.resource import explain_resource, find_unsettled_resources
from hasim.explain.causes.storage import add_storage_fault
from hasim.explain.causes.unnoticed_failure import (
    describe_enabled_unit,
    describe_extra_copy,
    describe_hidden_cause,
    find_unnoticed_failure,
)
from hasim.explain.explanation import Explanation
from hasim.explain.live.history import (
    add_fenced_instances,
    add_fencing,
    add_history,
    add_restart,
    describe_fenced_absence,
    describe_wait,
    is_unclean,
    to_epoch,
)
from hasim.explain.remedies import Remedy
from hasim.explain.runtime_facts import RuntimeFacts, collect_runtime_facts
from hasim.explain.scheduling.transition_prediction import resolve_primitives
from hasim.i18n import join_sentences, translate
from hasim.linux.time_formats import get_timezone

MEMBERSHIP_CAUSES = ("no-quorum", "offline", "unclean", "unfenced", "pending", "absent")
"""The prefixes of the keys of the causes that result from a missing node."""

SETTINGS_CAUSES = tuple(
    f"join.{key}" for key in ("restart", "mismatch", "unlisted", "wrong-host", "loopback", "bindnetaddr", "frozen")
)
"""The keys of the causes that separate nodes although the network works."""

IDLE_CAUSES = tuple(f"join.{key}" for key in ("pacemaker", "package", "masked", "watchdog", "sbd-header", "sbd-disk"))
"""The keys of the causes that already say that Pacemaker is not running on a node."""


def explain_subject(
    world: World, records: Sequence[EventRecord], name: str, lang: str, seen_from: str | None = None
) -> Explanation:
    """Explain a resource or node. Raises KeyError if the name is unknown or no CIB manager is running."""
    if (viewpoint := find_viewpoint(world, seen_from)) is None:
        raise KeyError("no configuration is available because the cluster is not running on any node")
    if is_starting(world, viewpoint):
        return _explain_startup(world, records, viewpoint, name, lang)
    explanation = _explain_from(viewpoint, world, records, name, lang)
    explanation = _add_obstacles(explanation, _find_obstacles(world, viewpoint, name))
    explanation = add_fencing_loop(explanation, world, find_fencing_loop(world, records, viewpoint))
    explanation = add_device_fault(explanation, world, records, viewpoint.cib, viewpoint.members)
    explanation = add_storage_fault(explanation, world, viewpoint.cib)
    explanation = add_machine_facts(explanation, world, records)
    explanation = replace(explanation, fencing=describe_fenced_absence(explanation, world, records))
    if name in world.nodes:
        notes = explanation.describe_omitted(merge_causes(diagnose_pcsd(world)))
        explanation = replace(explanation, notes=(*explanation.notes, *notes))
    if not viewpoint.is_partitioned:
        return explanation
    return replace(explanation, notes=(viewpoint.describe(lang), *explanation.notes))


def _explain_startup(
    world: World, records: Sequence[EventRecord], view: Viewpoint, name: str, lang: str
) -> Explanation:
    """Explain a cluster whose status means nothing yet, and name what will keep nodes from joining."""
    obstacles = _find_obstacles(world, view, name)
    explanation = _add_obstacles(
        Explanation(name, "electing.blocked" if obstacles else "electing", lang=lang), obstacles
    )
    return add_fencing_loop(explanation, world, find_fencing_loop(world, records, view))


def _explain_from(
    viewpoint: Viewpoint, world: World, records: Sequence[EventRecord], name: str, lang: str
) -> Explanation:
    cib, facts = viewpoint.cib, collect_runtime_facts(world, viewpoint.node, records)
    now, timezone = int(world.now), get_timezone(world.timezone)
    if name in world.nodes and cib.by_id(name) is None:
        if unpack_cached(cib, now, world.timezone).node(name) is None:
            absent = Cause("absent", {"peer": viewpoint.node}, lambda cib: cib, (name,))
            return Explanation(name, "node", causes=(absent,), lang=lang)
        decision = schedule(cib, now, explain=True, zone=timezone)
        explanation = explain_scheduled_node(decision, name, lang, facts, timezone)
        is_down = world.machines[name].on and world.stacks[name].corosync is None
        if is_down and facts.missing_nodes.get(name) == "software" and is_unclean(explanation):
            explanation = replace(explanation, actual_state=translate("actual_state.services-down", lang))
        return add_fencing(explanation, world, records)
    explanation = explain_resource(cib, now, name, lang=lang, facts=facts, zone=timezone)
    if explanation.situation == "running" and (unnoticed := find_unnoticed_failure(world, cib, name, lang)):
        return unnoticed
    actual = find_running(world).get(explanation.primitive)
    if actual is not None:
        frozen = [node for node, stack in world.stacks.items() if "corosync" in stack.frozen]
        is_split = any(facts.missing_nodes.get(node) == "network" or node in frozen for node in actual)
        options = unpack_cached(cib, now, world.timezone).options
        may_fence = viewpoint.is_quorate or options.no_quorum_policy == "ignore"
        is_unfenced = is_split and may_fence and not options.fencing_enabled
        explanation = explanation.with_actual_nodes(actual, is_unfenced=is_unfenced)
    cluster = unpack_cached(cib, now, world.timezone)
    blamed = {(id_, node) for cause in explanation.causes for id_ in cause.elements for node in cause.nodes}
    failures = [failure for failure in cluster.failures if (failure.operation.id, failure.node.name) in blamed]
    error = next(filter(None, (describe_agent_error(world, failure, facts, lang) for failure in failures)), "")
    explanation = replace(explanation, agent_error="" if explanation.mistake else error)
    hidden, stray = "", [node for node in actual or () if facts.missing_nodes.get(node) == "software"]
    stray = [node for node in stray if world.stacks[node].remoted is None]  # A remote node has no cluster services.
    if stray and not cluster.options.fencing_enabled and explanation.situation == "running":
        hidden = translate("hidden_cause.stray", lang, resource=explanation.subject, node=stray[0])
    unknown = [node for node in actual or () if node not in explanation.nodes and node in viewpoint.members]
    if unknown and explanation.situation == "running" and explanation.actual_state:
        hidden = hidden or describe_extra_copy(world, cib, explanation.primitive, unknown[0], lang)
    if explanation.situation == "blocked" and "multiple-active" in explanation.cause_keys:
        hidden = describe_enabled_unit(world, resolve_primitives(cluster, explanation.primitive)[0], lang)
    hidden = hidden or ("" if error else describe_wait(explanation, records))
    explanation = replace(explanation, hidden_cause="" if explanation.mistake else hidden)
    explanation = _add_writer(explanation, world, cib, facts)
    if explanation.situation == "starts":
        return add_restart(explanation, world, records)
    if explanation.situation != "running":
        return explanation
    hidden = describe_hidden_cause(world, cib, name, lang) or ("" if explanation.mistake and unknown else hidden)
    explanation = replace(explanation, hidden_cause=hidden)
    if not explanation.actual_state:  # Otherwise, the cluster's reasons matter less than what it does not know.
        explanation = add_history(explanation, world, records)
    return add_fenced_instances(explanation, world, records, cib, facts.missing_nodes)


def _add_writer(explanation: Explanation, world: World, cib: Cib, facts: RuntimeFacts) -> Explanation:
    """Start an explanation with the problem of the ping resource whose attribute a rule misses."""
    writer = next((cause.fields["writer"] for cause in explanation.causes if cause.key == "attribute-unwritten"), "")
    if not explanation.is_problem or writer in ("", explanation.primitive):
        return explanation
    zone = get_timezone(world.timezone)
    root = explain_resource(cib, int(world.now), writer, lang=explanation.lang, facts=facts, zone=zone)
    if not root.is_problem:  # It runs, but on other nodes.
        search = BlockerSearch(schedule(cib, int(world.now), explain=True, zone=zone), facts)
        nodes = (node for cause in explanation.causes if cause.key == "attribute-unwritten" for node in cause.nodes)
        leaf = resolve_primitives(search.cluster, writer)[0]
        hidden = explanation.hidden_cause or describe_missing_instance(search, leaf, nodes, explanation.lang)
        return replace(explanation, hidden_cause=hidden)
    hidden = explanation.hidden_cause if root.cause_keys <= explanation.cause_keys else root.cause
    return replace(explanation, hidden_cause=hidden, find_remedies=lambda: [*root.remedies, *explanation.remedies])


def explain_problems(
    world: World, records: Sequence[EventRecord], lang: str, seen_from: str | None = None
) -> list[Explanation]:
    """Explain every resource and node that has a problem. Return an empty list if no CIB manager is running."""
    if (viewpoint := find_viewpoint(world, seen_from)) is None:
        return []
    if is_starting(world, viewpoint):
        return [_explain_startup(world, records, viewpoint, viewpoint.node, lang)]
    cib, status = viewpoint.cib, read_cib_status(viewpoint.cib, int(world.now), world.timezone)
    names = find_unsettled_resources(schedule(cib, int(world.now), zone=get_timezone(world.timezone)))
    names += [name for name, state in status.nodes.items() if state != "online"]
    names += [name for name in world.nodes if name not in status.nodes and world.stacks[name].corosync is not None]
    # A remote node and its connection share a name.
    return [explain_subject(world, records, name, lang, seen_from) for name in dict.fromkeys(names)]


def explain_stopped_cluster(world: World, name: str, lang: str, records: Sequence[EventRecord] = ()) -> Explanation:
    """Explain why no node runs the cluster. If `name` is a node, its own problem comes first."""
    nodes = sorted(world.nodes, key=lambda node: node != name)
    causes = [*diagnose_pcsd(world), *diagnose_packaged(world)]
    causes = merge_causes([*causes, *(cause for node in nodes for cause in diagnose_node(world, node))])
    explanation = Explanation(name, "no-cluster" if causes else "no-cluster.starting", lang=lang)
    explanation = _add_obstacles(explanation, causes)
    for last in [record for record in records if isinstance(record, TransitionRecord)][-1:]:
        decided, zone = to_epoch(world, last.time), get_timezone(world.timezone)
        if reason := explain_fencing(last.cib, decided, last.node, lang, zone=zone):
            sentence = translate("hidden_cause.self-fenced", lang, node=last.node, reason=reason)
            explanation = replace(explanation, hidden_cause=sentence)
        explanation = add_device_fault(explanation, world, records, last.cib, world.nodes)
    return add_machine_facts(explanation, world, records)


def needs_setup(world: World, records: Sequence[EventRecord], viewpoint: Viewpoint, node: str) -> bool:
    """Return whether a machine is not in the CIB, or needs time or a repair before it can join the partition."""
    if is_starting(world, viewpoint) or ((loop := find_fencing_loop(world, records, viewpoint)) and node in loop.nodes):
        return True
    if node not in world.nodes or node in viewpoint.members:
        return False
    is_absent = unpack_cached(viewpoint.cib, int(world.now), world.timezone).node(node) is None
    return is_absent or bool(_find_obstacles(world, viewpoint, node))


def _find_obstacles(world: World, viewpoint: Viewpoint, name: str) -> list[Cause]:
    """Return what keeps other machines out of a partition, except for what the cluster's own view explains."""
    cluster = unpack_cached(viewpoint.cib, int(world.now), world.timezone)
    causes = [*(cause for cause in diagnose_pcsd(world) if cause.key == "join.pcsd"), *diagnose_packaged(world)]
    configured = {node.name for node in cluster.nodes if not node.is_remote}
    for node in [name] if name in world.nodes and name not in viewpoint.members else world.nodes:
        is_absent = node == name and cluster.node(node) is None and cluster.resource(node) is None
        if node not in viewpoint.members and (node in configured or is_absent):
            causes += (cause for cause in diagnose_node(world, node) if is_absent or cause.key.startswith("join."))
        elif node in viewpoint.members:
            causes += diagnose_pacemaker(world, node)
        causes += diagnose_link(world, viewpoint.node, node)
        causes += diagnose_quorum(world, node) if node in viewpoint.members or node == name else ()
    return merge_causes(causes)


def _add_obstacles(explanation: Explanation, obstacles: Sequence[Cause]) -> Explanation:
    """Extend an explanation with the causes that keep nodes from joining, which come first if they are to blame."""
    if not obstacles:
        return explanation
    lang, original = explanation.lang, explanation
    fixes = [Remedy((change,), lang=lang) for cause in obstacles for change in cause.remedies]
    keys = [cause.key for cause in explanation.causes]
    if explanation.is_problem and (not keys or any(key.startswith(MEMBERSHIP_CAUSES) for key in keys)):
        # A node that has been removed is explained by that fact, not by its missing files.
        is_removed = keys == ["absent"] and obstacles[0].key.startswith(("join.no-conf", "offline-"))
        causes = [*explanation.causes, *obstacles] if is_removed else [*obstacles, *explanation.causes]
        if any(cause.key in SETTINGS_CAUSES for cause in obstacles):  # The network is not to blame.
            causes = [cause for cause in causes if cause.key not in ("offline", "offline-network") or cause.nodes[1:]]
        idle = {node for cause in obstacles if cause.key in IDLE_CAUSES for node in cause.nodes}
        vague = ("pending", "offline", "offline-software")
        causes = [cause for cause in causes if cause.key not in vague or not idle.issuperset(cause.nodes)]
        if explanation.situation == "node" and not is_removed:
            explanation = replace(explanation, situation="missing")
        explanation = replace(
            explanation,
            causes=tuple(causes),
            find_remedies=lambda: [*fixes, *(item for item in original.remedies if item.changes[0].key != "power-off")],
        )
    else:
        sentence = translate("actual_state.separate", lang, cause=obstacles[0].describe(lang))
        if any(key.startswith(MEMBERSHIP_CAUSES) for key in keys):
            explanation = replace(explanation, hidden_cause=join_sentences([explanation.hidden_cause, sentence], lang))
        else:
            explanation = replace(explanation, actual_state=join_sentences([explanation.actual_state, sentence], lang))
        explanation = replace(explanation, find_remedies=lambda: [*original.remedies, *fixes])
    omitted = [cause for cause in obstacles if cause.describe(lang) not in explanation.hidden_cause]
    notes = explanation.describe_omitted((*omitted, *(explanation.causes if explanation.is_problem else ())))
    return replace(explanation, notes=tuple(dict.fromkeys((*notes, *explanation.notes))))
