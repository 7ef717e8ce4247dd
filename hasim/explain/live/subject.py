"""Explanations for a running simulation, which add runtime facts and history to what the CIB shows."""

from collections.abc import Sequence
from dataclasses import replace

from hasim.core.resource import Group
from hasim.explain import categories
from hasim.explain.cause import (
    Cause,
    find_cited_elements,
    list_cause_changes,
    list_cause_nodes,
    merge_causes,
    select_causes,
)
from hasim.explain.causes import unnoticed_failure as unnoticed
from hasim.explain.causes.agent_error import state_agent_error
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
from hasim.explain.causes.node import explain_scheduled_node
from hasim.explain.causes.preference import find_missing_instance
from hasim.explain.causes.resource import ResourceExplainer, find_unsettled_resources
from hasim.explain.causes.storage import add_storage_fault
from hasim.explain.cluster_copy import find_promoted
from hasim.explain.context import Context
from hasim.explain.explanation import Explanation, add_statements, note_omitted
from hasim.explain.live import history
from hasim.explain.remedies import Remedy
from hasim.explain.scheduling.transition_prediction import count_expected_instances, resolve_primitives
from hasim.explain.scheduling.what_if import keep_cib
from hasim.explain.statement import ACTUAL_STATE, GROUP_STATE, HIDDEN_CAUSE, NOTE, WARNING, Statement
from hasim.replay.history.episodes import Fencing
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.cluster_nodes import list_cluster_nodes
from hasim.simulator.stack.status.viewpoint import Viewpoint, find_viewpoint
from hasim.simulator.stack.world import World


def explain_subject(
    world: World, records: Sequence[EventRecord], name: str, lang: str, seen_from: str | None = None
) -> Explanation:
    """Explain a resource or node. Raises KeyError if the name is unknown or no CIB manager is running."""
    viewpoint = find_viewpoint(world, seen_from)
    if viewpoint is None:
        raise KeyError("no configuration is available because the cluster is not running on any node")
    context = Context(world, records, viewpoint, lang)
    return add_statements(explain_in_context(context, name), _state_group(context, name))


def _state_group(context: Context, name: str) -> Statement | None:
    """Say how much of a group runs, since the rest of its explanation is about the member that decides."""
    group = context.cluster.resource(name)
    if not isinstance(group, Group):
        return None
    nodes_per_member = [context.facts.running.get(leaf.configured_id) for leaf in group.leaves()]
    if all(nodes_per_member):
        key = "situation.group.running"
    elif any(nodes_per_member):
        key = "situation.group.partial"
    else:
        key = "situation.group.down"
    return Statement(GROUP_STATE, key, {"group": name})


def explain_in_context(context: Context, name: str) -> Explanation:
    """Explain a resource or node, reusing what the context has computed. Raises KeyError if the name is unknown."""
    world = context.world
    view = context.viewpoint
    obstacles = _find_join_obstacles(context, name)
    if is_starting(world, view):  # No node has joined a DC yet, so there is no decision to explain.
        explanation = Explanation(name, "electing.blocked" if obstacles else "electing", lang=context.lang)
        return add_fencing_loop(_add_join_obstacles(explanation, obstacles), context)
    # If a node and a resource share a name, the resource is explained.
    is_node = name in world.nodes and context.cib.by_id(name) is None
    explanation = _explain_node(context, name) if is_node else _explain_resource(context, name)

    # Add the faults that the CIB does not show.
    explanation = _add_join_obstacles(explanation, obstacles)
    explanation = add_fencing_loop(explanation, context)
    explanation = add_device_fault(explanation, world, context.records, context.cib, view.members)
    explanation = add_storage_fault(explanation, context)
    explanation = add_machine_facts(explanation, world, context.records)
    explanation = add_statements(explanation, unnoticed.find_crash_loop(world, explanation.primitive))
    if name in world.nodes:
        explanation = add_statements(explanation, *note_omitted(explanation, merge_causes(diagnose_pcsd(world))))

    if not view.is_partitioned:
        return explanation
    # Each partition has its own view, so say whose this is.
    key = "viewpoint.quorate" if view.is_quorate else "viewpoint.inquorate"
    note = Statement(NOTE, key, {"node": view.node, "members": list(view.members)})
    return add_statements(explanation, note, first=True)


def _explain_node(context: Context, name: str) -> Explanation:
    """Explain the state of a node, including its last fencing."""
    if context.cluster.node(name) is None:
        absent = Cause("absent", {"peer": context.viewpoint.node}, keep_cib, (name,))
        return Explanation(name, "node", causes=(absent,), lang=context.lang)
    explanation = explain_scheduled_node(context.decision, name, context.lang, context.facts, context.zone)
    is_unclean = bool(explanation.cause_keys & categories.AWAITS_FENCING)
    # A node is missing because of "software" if the machine is on but its cluster services are down.
    is_down = context.facts.missing_nodes.get(name) == "software" and context.world.stacks[name].corosync is None
    if is_unclean and is_down:
        explanation = add_statements(explanation, Statement(ACTUAL_STATE, "actual_state.services-down"))
    return add_statements(explanation, *history.find_past_fencing(context, name, is_unclean=is_unclean))


def _explain_decision(context: Context, name: str) -> Explanation:
    return ResourceExplainer(context.scheduler, name, context.lang, context.facts, context.decision).explain()


def _explain_resource(context: Context, name: str) -> Explanation:
    """Explain the scheduler's decision for a resource, and add what the machines and the records show."""
    explanation = _add_actual_nodes(_explain_decision(context, name), context)
    if not explanation.mistake:  # A configuration mistake explains more than the failures that it causes.
        explanation = _add_operation_facts(explanation, context)
    if explanation.situation == "starts":
        return history.add_restart(explanation, context)
    if explanation.situation != "running":
        return _add_ping_problem(explanation, context)
    # The cluster reports it as running. Look for what the cluster does not know.
    failure = unnoticed.find_unnoticed_failure(context.world, context.cib, name, context.lang)
    if failure:
        return failure
    hidden = unnoticed.find_hidden_cause(context, name) or _find_stray_copy(explanation, context)
    explanation = add_statements(explanation, hidden)
    if not explanation.actual_state:  # A fact that the status omits matters more than past mistakes.
        explanation = history.add_past_mistakes(explanation, context)
    return add_statements(explanation, *history.find_fenced_instances(context, explanation.primitive))


def _add_actual_nodes(explanation: Explanation, context: Context) -> Explanation:
    """Say where a resource actually runs, if the cluster reports otherwise."""
    situation = explanation.situation
    actual_nodes = list(context.facts.running.get(explanation.primitive, explanation.nodes))
    reported_nodes = set(explanation.nodes)
    if set(actual_nodes) == reported_nodes or situation not in ("running", "unmanaged", "stopped"):
        return explanation
    key = "actual_state.elsewhere" if actual_nodes else "actual_state.not_running"
    statement = Statement(ACTUAL_STATE, key, {"subject": explanation.subject, "nodes": actual_nodes})
    if situation == "unmanaged" and reported_nodes.isdisjoint(actual_nodes):
        # "unmanaged.down" already says that it is down there, so only a copy elsewhere needs the statement.
        down = replace(explanation, situation="unmanaged.down")
        return add_statements(down, statement if actual_nodes else None)
    if _would_be_fenced(context, actual_nodes):
        statement = replace(statement, key="actual_state.unfenced")
        explanation = replace(explanation, event_settings=("stonith-enabled",))
    primaries = _find_excess_primaries(context, explanation.primitive)
    if primaries:
        is_unfenced = statement.key == "actual_state.unfenced"
        key = "actual_state.unfenced.promoted" if is_unfenced else "actual_state.elsewhere.promoted"
        statement = Statement(ACTUAL_STATE, key, {"nodes": primaries})
    if situation == "stopped":
        explanation = replace(explanation, situation="stopped.reported")
    return add_statements(explanation, statement)


def _find_excess_primaries(context: Context, name: str) -> list[str]:
    """Return the nodes on which a primitive is actually promoted, if there are more than its clone allows."""
    _, allowed = count_expected_instances(context.cluster, resolve_primitives(context.cluster, name))
    nodes = find_promoted(context.world).get(name, []) if allowed else []
    return nodes if len(nodes) > allowed else []


def _would_be_fenced(context: Context, nodes: Sequence[str]) -> bool:
    """Return whether one of the nodes is cut off, and only escapes fencing because that is disabled."""
    frozen = [node for node, stack in context.world.stacks.items() if "corosync" in stack.frozen]
    is_split = any(context.facts.missing_nodes.get(node) == "network" or node in frozen for node in nodes)
    may_fence = context.viewpoint.is_quorate or context.cluster.options.no_quorum_policy == "ignore"
    return is_split and may_fence and not context.cluster.options.fencing_enabled


def _add_operation_facts(explanation: Explanation, context: Context) -> Explanation:
    """Add a systemd unit that started a second copy, and the agent's error or else the pending operation."""
    if explanation.situation == "blocked" and "multiple-active" in explanation.cause_keys:
        leaf = resolve_primitives(context.cluster, explanation.primitive)[0]
        explanation = add_statements(explanation, unnoticed.find_enabled_unit(context.world, leaf, context.lang))

    # Only a failure that one of the causes gives as evidence is relevant.
    cited = find_cited_elements(explanation.causes)
    for failure in context.cluster.failures:
        if (failure.operation.id, failure.node.name) in cited:
            error = state_agent_error(context, failure)
            if error:
                return add_statements(explanation, error)
    return add_statements(explanation, history.find_wait(explanation, context.records))


def _find_stray_copy(explanation: Explanation, context: Context) -> Statement | None:
    """Name a copy of a running resource that the cluster does not control.

    A copy on a node whose cluster services are down comes before one on a member.
    """
    actual_nodes = context.facts.running.get(explanation.primitive, ())
    unreported = [node for node in actual_nodes if node not in explanation.nodes and node in context.viewpoint.members]
    if unreported and explanation.mistake:  # The mistake already accounts for the copy.
        return None

    # "software" means that the machine is on but its cluster services are down.
    without_stack = [node for node in actual_nodes if context.facts.missing_nodes.get(node) == "software"]
    # That is normal for a remote node, which runs pacemaker-remoted instead.
    abandoned = [node for node in without_stack if context.world.stacks[node].remoted is None]
    if abandoned and not context.cluster.options.fencing_enabled:
        return Statement(HIDDEN_CAUSE, "hidden_cause.stray", {"resource": explanation.subject, "node": abandoned[0]})
    if unreported:
        return unnoticed.state_extra_copy(context, explanation.primitive, unreported[0])
    return None


def _add_ping_problem(explanation: Explanation, context: Context) -> Explanation:
    """If a location rule needs an attribute that a ping resource has not written, say why it has not.

    That resource is called the writer. Its problem starts the explanation, and its remedies come first.
    """
    unwritten = select_causes(explanation.causes, "attribute-unwritten")
    writer = unwritten[0].fields["writer"] if unwritten else ""
    if not explanation.is_problem or writer in ("", explanation.primitive):
        return explanation
    about_writer = _explain_decision(context, writer)
    if not about_writer.is_problem:  # It runs, but on other nodes.
        search = BlockerSearch(context.decision, context.facts)
        nodes = list_cause_nodes(unwritten)
        leaf = resolve_primitives(search.cluster, writer)[0]
        return add_statements(explanation, find_missing_instance(search, leaf, nodes, context.lang))
    result = replace(explanation, find_remedies=lambda: [*about_writer.remedies, *explanation.remedies])
    # The writer's problem adds nothing if it has the same causes, or if a lack of quorum stops everything.
    if about_writer.cause_keys <= explanation.cause_keys or explanation.cause_keys & categories.LACKS_QUORUM:
        return result
    return add_root_cause(result, about_writer)


def add_root_cause(explanation: Explanation, root: Explanation) -> Explanation:
    """Start an explanation with the first line of another one, without its warning."""
    hidden = (replace(item, role=HIDDEN_CAUSE) for item in root.headline if item.role is not WARNING)
    return add_statements(explanation, *hidden, replacing=HIDDEN_CAUSE)


def explain_problems(context: Context) -> list[Explanation]:
    """Explain every resource and node that has a problem."""
    world = context.world
    states = context.status.nodes
    if is_starting(world, context.viewpoint):  # No node has joined a DC yet, so there is no status to examine.
        return [explain_in_context(context, context.viewpoint.node)]
    names = find_unsettled_resources(context.decision)
    names += [name for name, state in states.items() if state != "online"]
    # A machine that runs Corosync should be in the status, so its absence is a problem too.
    unknown = [name for name in list_cluster_nodes(world) if name not in states]
    names += [name for name in unknown if world.stacks[name].corosync is not None]
    # A remote node and its connection share a name.
    return [explain_in_context(context, name) for name in dict.fromkeys(names)]


def explain_stopped_cluster(world: World, name: str, lang: str, records: Sequence[EventRecord] = ()) -> Explanation:
    """Explain why no node runs the cluster. If `name` is a node, its own problem comes first."""
    nodes = sorted(list_cluster_nodes(world), key=lambda node: node != name)
    causes = [*diagnose_pcsd(world), *diagnose_packaged(world)]
    for node in nodes:
        causes += diagnose_node(world, node)
    causes = merge_causes(causes)
    explanation = Explanation(name, "no-cluster" if causes else "no-cluster.starting", lang=lang)
    explanation = _add_join_obstacles(explanation, causes)
    # The last transition shows whether the node that computed it had to fence itself.
    last = history.find_last_transition(records)
    if last is not None:
        reason = history.describe_fencing_reason(Fencing(last.node, last.time, decision=last), world, lang)
        if reason:
            fencing = Statement(HIDDEN_CAUSE, "hidden_cause.self-fenced", {"node": last.node, "reason": reason})
            explanation = add_statements(explanation, fencing)
        explanation = add_device_fault(explanation, world, records, last.cib, world.nodes)
    return add_machine_facts(explanation, world, records)


def needs_setup(world: World, records: Sequence[EventRecord], viewpoint: Viewpoint, node: str) -> bool:
    """Return whether a machine is not in the CIB, or needs time or a repair before it can join the partition."""
    context = Context(world, records, viewpoint, "en")
    if is_starting(world, viewpoint):
        return True
    loop = find_fencing_loop(context)
    if loop and node in loop.nodes:
        return True
    if node not in world.nodes or node in viewpoint.members:
        return False
    return context.cluster.node(node) is None or bool(_find_join_obstacles(context, node))


def _find_join_obstacles(context: Context, name: str) -> list[Cause]:
    """Return what keeps other machines out of a partition, except for what the cluster's own view explains."""
    world = context.world
    viewpoint = context.viewpoint
    # These keep pcs from setting up a cluster: a stopped pcsd, and the one-node cluster from Debian's packages.
    causes = select_causes(diagnose_pcsd(world), "join.pcsd")
    causes += diagnose_packaged(world)

    examined = list(list_cluster_nodes(world))
    if name in world.nodes and name not in viewpoint.members:  # The question is about this node alone.
        examined = [name]
    for node in examined:
        is_member = node in viewpoint.members
        if is_member:
            causes += diagnose_pacemaker(world, node)
        else:
            causes += _diagnose_missing_node(context, node, is_subject=node == name)
        causes += diagnose_link(world, viewpoint.node, node)
        if is_member or node == name:
            causes += diagnose_quorum(world, node)
    return merge_causes(causes)


def _diagnose_missing_node(context: Context, node: str, *, is_subject: bool) -> list[Cause]:
    """Return why a machine is not a member. One that the CIB does not know only matters if it is asked about."""
    cluster = context.cluster
    if is_subject and cluster.node(node) is None and cluster.resource(node) is None:
        return list(diagnose_node(context.world, node))
    if any(configured.name == node and not configured.is_remote for configured in cluster.nodes):
        # The cluster's status already shows that a configured node is offline.
        return [cause for cause in diagnose_node(context.world, node) if cause.key not in categories.OFFLINE]
    return []


def _add_join_obstacles(explanation: Explanation, obstacles: Sequence[Cause]) -> Explanation:
    """Add the obstacles that keep nodes from joining, such as a firewall that blocks Corosync, and their fixes.

    They become causes if the explained problem is due to a missing node or has no known cause. Otherwise, they are
    only mentioned, and their fixes come last.
    """
    if not obstacles:
        return explanation
    fixes = [Remedy((change,), lang=explanation.lang) for change in list_cause_changes(obstacles)]
    blames_missing_node = bool(explanation.cause_keys & categories.MISSING_NODE)
    if explanation.is_problem and (blames_missing_node or not explanation.cause_keys):
        result = _blame_obstacles(explanation, obstacles, fixes)
    else:
        # The role sets the position: HIDDEN_CAUSE comes before the subject's state, and ACTUAL_STATE after it.
        role = HIDDEN_CAUSE if blames_missing_node else ACTUAL_STATE
        mention = Statement(role, "actual_state.separate", {"cause": obstacles[0]})
        result = add_statements(explanation, mention)
        result = replace(result, find_remedies=lambda: [*explanation.remedies, *fixes])
    notes_on_other_obstacles = note_omitted(result, obstacles)
    return add_statements(result, *notes_on_other_obstacles, first=True)


def _blame_obstacles(explanation: Explanation, obstacles: Sequence[Cause], fixes: Sequence[Remedy]) -> Explanation:
    """Return an explanation with the obstacles among its causes, and with their fixes as its first remedies."""

    def list_remedies() -> list[Remedy]:
        # Powering off a lost node by hand is a last resort, which is not offered once the obstacle is known.
        others = [remedy for remedy in explanation.remedies if remedy.changes[0].key != "power-off"]
        return [*fixes, *others]

    situation = explanation.situation
    # A removed node is absent from the CIB, and is offline or has no corosync.conf.
    is_removed = explanation.cause_keys == {"absent"} and obstacles[0].key in {"join.no-conf", *categories.OFFLINE}
    if is_removed:  # A node that has been removed is explained by that fact, not by its missing files.
        causes = [*explanation.causes, *obstacles]
    else:
        causes = [*obstacles, *explanation.causes]
        if situation == "node":
            situation = "missing"  # This starts the text with "NODE is not part of the cluster".
    precise = tuple(cause for cause in causes if not _is_superseded(cause, obstacles))
    return replace(explanation, situation=situation, causes=precise, find_remedies=list_remedies)


def _is_superseded(cause: Cause, obstacles: Sequence[Cause]) -> bool:
    """Return whether a cause only says that nodes are missing, while the obstacles say why."""
    has_corosync_fault = any(obstacle.key in categories.COROSYNC_FAULT for obstacle in obstacles)
    if has_corosync_fault and cause.key in ("offline", "offline-network") and len(cause.nodes) <= 1:
        return True  # The network is not to blame.
    without_pacemaker = set(list_cause_nodes(select_causes(obstacles, *categories.PACEMAKER_DOWN)))
    return cause.key in ("pending", "offline", "offline-software") and without_pacemaker.issuperset(cause.nodes)
