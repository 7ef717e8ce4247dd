"""The diagnosis of a cluster: detectors yield findings, duplicates are removed, and the rest is sorted by `Rank`."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from enum import IntEnum, auto
from functools import partial
from typing import NamedTuple

from hasim.core.cib.score import parse_score
from hasim.core.moves import PREFERENCE_PREFIX, is_from_move
from hasim.core.resource import Primitive
from hasim.explain import categories
from hasim.explain.answer import AnswerBuilder
from hasim.explain.cause import select_causes
from hasim.explain.causes.fencing_loop import find_fencing_loop
from hasim.explain.causes.machine_facts import state_boot_settings
from hasim.explain.causes.membership import is_starting
from hasim.explain.causes.protection import find_missing_protection
from hasim.explain.causes.resource import find_unsettled_resources
from hasim.explain.causes.storage import find_storage_faults
from hasim.explain.causes.unnoticed_failure import find_hidden_cause, find_unnoticed_failure
from hasim.explain.cluster_copy import TrialStep, run_scheduler, run_trial
from hasim.explain.context import Context
from hasim.explain.explanation import Explanation, add_statements, select_statements
from hasim.explain.live.attempts import Attempt, PastCommand
from hasim.explain.live.history import find_last_placement
from hasim.explain.live.outage import explain_outage, find_outage, is_website_up
from hasim.explain.live.refusals import CLUSTER_UNITS, PREPARATIONS, explain_refusals
from hasim.explain.live.subject import add_root_cause, explain_in_context, explain_problems, explain_stopped_cluster
from hasim.explain.mistakes.checks import find_config_errors
from hasim.explain.mistakes.hazards import find_hazards, merge_hazards
from hasim.explain.mistakes.options import find_unknown_parameters
from hasim.explain.mistakes.resources import check_node_addresses
from hasim.explain.runtime_facts import is_running
from hasim.explain.scheduling.transition_prediction import is_active_on, resolve_primitives, strip_instance
from hasim.explain.situations import Situation
from hasim.explain.statement import AGENT_ERROR, HIDDEN_CAUSE, MISTAKE, NOTE, SYMPTOM, Statement
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.fencing.devices import read_devices
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.viewpoint import Viewpoint, find_viewpoint
from hasim.simulator.stack.world import World

_TYPOS = ("misspelled", "misplaced", "unknown", "node", "attribute", "promoted-max", "uncloned", "hosts", "confined")
TYPO_ERRORS = tuple(f"check.error.{kind}" for kind in _TYPOS)
"""The mistakes that are reported although they may be intended."""
_SETUP_TOPICS = ("resource", "group", "constraint", "setting", "package", "file")


class Rank(IntEnum):
    """The kinds of findings, most important first. Findings of one kind keep the order of their detection."""

    REFUSED_REMEDY = auto()  # Once corrected, the command ends the outage.
    REFUSAL_BEHIND_OUTAGE = auto()
    OUTAGE = auto()
    REFUSED_SETUP = auto()  # It keeps a node out of the cluster,
    MISSING_NODE = auto()  # which in turn makes other commands fail.
    REFUSAL = auto()
    FENCING_LOOP = auto()
    REPEATED_FAILURE = auto()
    PROBLEM = auto()
    FENCE_DEVICE = auto()  # No client depends on it.
    SECONDARY_REFUSAL = auto()  # It has not caused the problem above it.
    FAILURE_BY_MISTAKE = auto()
    DOWN_AND_UNMANAGED = auto()  # Unlike other requested states, nobody intends this one.
    MISTAKE = auto()
    REQUESTED_STATE = auto()
    REFUSAL_WHILE_UNMANAGED = auto()  # Maintenance mode makes correct commands fail.
    PAST_FAILURE = auto()
    LEFTOVER_MOVE = auto()  # Unlike a failure, it was requested.
    LOST_PREFERENCE = auto()
    HAZARD = auto()


class Finding(NamedTuple):
    """An explanation and its place in a diagnosis."""

    rank: Rank
    explanation: Explanation


def diagnose_cluster(
    world: World,
    records: Sequence[EventRecord],
    commands: Sequence[PastCommand],
    viewpoint: Viewpoint | None,
    lang: str,
) -> list[Explanation]:
    """Explain every problem, most important first. `viewpoint` is None if no node runs Pacemaker."""
    refusals = list(explain_refusals(world, commands, lang))
    if viewpoint is None:
        findings = [Finding(Rank.MISSING_NODE, explain_stopped_cluster(world, world.nodes[0], lang, records))]
    else:
        context = Context(world, records, viewpoint, lang)
        findings = _detect_findings(context, commands, has_refusals=bool(refusals))
    # Each refused command is ranked against the other findings, which it may have caused.
    findings += [Finding(_rank_refusal(command, refusal, findings, world), refusal) for command, refusal in refusals]
    findings.sort(key=lambda finding: finding.rank)
    explanations = _lead_with_symptom(findings)
    if explanations:
        explanations[0] = _mention_machines(explanations[0], world, records)

    # Test the explanations and their remedies on copies of the world.
    builder = AnswerBuilder(world, records, lang, viewpoint.node if viewpoint else None)
    return [builder.complete(item, explanations) for item in explanations]


def _lead_with_symptom(findings: Sequence[Finding]) -> list[Explanation]:
    """Return the explanations. If the first is a refused repair of the outage, move the outage's symptoms to it.

    The diagnosis then still starts with what the website's client sees. `findings` must be sorted by rank.
    """
    explanations = [finding.explanation for finding in findings]
    if not findings or findings[0].rank is not Rank.REFUSED_REMEDY:
        return explanations
    for index, finding in enumerate(findings):
        if finding.rank is Rank.OUTAGE:
            symptoms = select_statements(finding.explanation, SYMPTOM)
            explanations[0] = add_statements(explanations[0], *symptoms)
            explanations[index] = add_statements(finding.explanation, replacing=SYMPTOM)  # This removes its symptoms.
    return explanations


def _mention_machines(finding: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Start a finding about missing nodes with an unplugged cable, or with a boot that did not start Pacemaker."""
    facts = []
    if finding.cause_keys & categories.LOST_CONTACT:
        for node in sorted(world.network.unplugged):
            if world.machines[node].on:
                facts.append(Statement(HIDDEN_CAUSE, "hidden_cause.unplugged", {"node": node}))
    facts += state_boot_settings(finding, world, records, HIDDEN_CAUSE)
    return add_statements(finding, *facts, first=True)


def _detect_findings(context: Context, commands: Sequence[PastCommand], *, has_refusals: bool) -> list[Finding]:
    """Run the detectors. Of two findings about the same thing, that of the earlier detector says more and is kept."""
    if is_starting(context.world, context.viewpoint):  # No node has joined a DC yet, so there is no status.
        return [Finding(Rank.MISSING_NODE, item) for item in explain_problems(context)]
    outage = explain_outage(context)
    kept = [Finding(Rank.OUTAGE, outage)] if outage else []
    for finding in (
        *_detect_problems(context, commands, has_refusals=has_refusals),
        *_detect_past_failures(context),
        *_detect_mistakes(context),
        *_detect_lost_preferences(context, commands),
        *_detect_hazards(context),
    ):
        if not any(_is_duplicate(context, finding, known) for known in kept):
            kept.append(finding)
    return kept


def _is_duplicate(context: Context, finding: Finding, known: Finding) -> bool:
    """Return whether a known finding already says what another one would."""
    new = finding.explanation
    old = known.explanation
    # A finding's rank is also its kind, and each kind has its own test.
    if finding.rank in (Rank.MISTAKE, Rank.LEFTOVER_MOVE, Rank.HAZARD):
        return _covers_mistake(old, new)
    is_outage_known = known.rank is Rank.OUTAGE
    if finding.rank in (Rank.PAST_FAILURE, Rank.FAILURE_BY_MISTAKE):
        is_same_resource = new.primitive == old.primitive
        return is_same_resource or (is_outage_known and _reports_error_of(old, new.primitive))
    if not is_outage_known or finding.rank is Rank.LOST_PREFERENCE:
        return False
    # What remains is a present problem. The outage covers it if both are in the same top-level resource.
    top_by_id = {leaf.configured_id: leaf.top for leaf in context.cluster.leaves()}
    return old.primitive in top_by_id and top_by_id.get(new.primitive) is top_by_id[old.primitive]


def _covers_mistake(known: Explanation, new: Explanation) -> bool:
    """Return whether a known explanation already reports the single mistake of a new one."""
    (mistake,) = select_statements(new, MISTAKE)
    is_same_failed_stop = mistake.key == "check.error.stop" and new.subject == known.primitive
    if is_same_failed_stop and "stop-unfenced" in known.cause_keys:
        return True  # The known explanation also tests which repair is still needed.
    return mistake in known.headline


def _reports_error_of(outage: Explanation, primitive: str) -> bool:
    """Return whether the explanation of an outage gives the error of a primitive on which the website depends."""
    errors = outage.causes if outage.agent_error else select_causes(outage.causes, "not-installed")
    return any(cause.fields.get("resource") == primitive for cause in errors)


def _detect_problems(context: Context, commands: Sequence[PastCommand], *, has_refusals: bool) -> Iterator[Finding]:
    """Yield the resources and nodes that are not in their expected state."""
    never_joined = _find_never_joined(context, commands)
    loop = find_fencing_loop(context)
    repeatedly_fenced = set(loop.nodes) if loop else set()
    problems = _explain_all_problems(context, never_joined | repeatedly_fenced)
    devices = {device.id for device in read_devices(context.cib, int(context.world.now))}
    failed = _list_failed(context)

    for problem in problems:
        # A requested state, such as target-role=Stopped, must not hide a failure.
        if problem.is_requested and problem.primitive in failed:
            problem = _mention_failure(problem)
        is_device = problem.primitive in devices
        if is_device and _is_caused_by_nodes(problem):
            continue
        is_missing_node = problem.situation == "missing" or problem.subject in never_joined
        if has_refusals and is_missing_node:
            rank = Rank.MISSING_NODE  # It may be why the commands were refused.
        elif problem.subject in repeatedly_fenced:
            rank = Rank.FENCING_LOOP
        else:
            rank = _rank_problem(problem, is_device=is_device)
        yield Finding(rank, problem)


def _explain_all_problems(context: Context, extra_nodes: set[str]) -> list[Explanation]:
    """Explain the problems in the cluster's status, then `extra_nodes`, then the faults that the status omits."""
    reported = explain_problems(context)
    subjects = {problem.subject for problem in reported}
    primitives = {problem.primitive for problem in reported}
    unreported = sorted(extra_nodes - subjects)
    unreported += _find_hidden_faults(context, primitives)
    return reported + [explain_in_context(context, name) for name in unreported]


def _find_never_joined(context: Context, commands: Sequence[PastCommand]) -> set[str]:
    """Return the machines that have never joined the cluster."""
    absent = (node for node in context.world.nodes if context.cluster.node(node) is None)
    # A machine that has run Pacemaker before was removed from the cluster on purpose.
    return {node for node in absent if all(command.before.stacks[node].cib is None for command in commands)}


def _rank_problem(problem: Explanation, *, is_device: bool) -> Rank:
    """Return the rank of a resource's or node's problem. `is_device` is True for a fence device."""
    if problem.is_requested:
        # The resource is down, and stays down only because the cluster does not manage it.
        is_held = problem.situation == "stopped" and problem.cause_keys <= categories.UNMANAGED
        return Rank.DOWN_AND_UNMANAGED if is_held else Rank.REQUESTED_STATE
    if "recovers-repeatedly" in problem.cause_keys:
        return Rank.REPEATED_FAILURE
    return Rank.FENCE_DEVICE if is_device else Rank.PROBLEM


def _is_caused_by_nodes(explanation: Explanation) -> bool:
    """Return whether a resource's problem is only that of its nodes, which have findings of their own."""
    has_own_fault = select_statements(explanation, MISTAKE, AGENT_ERROR)
    return bool(explanation.causes) and not has_own_fault and explanation.cause_keys <= categories.UNAVAILABLE_NODE


def _find_hidden_faults(context: Context, known: set[str]) -> Iterator[str]:
    """Yield the resources that have a fault although the cluster reports them as running.

    The primitives in `known` already have a finding. At most one name is yielded for each top-level resource.
    """
    running = find_running(context.world)
    for top in context.cluster.resources:
        if top.removed:
            continue
        is_known = any(leaf.configured_id in known for leaf in top.leaves())
        if not is_known and _has_hidden_fault(context, top.id):
            yield top.id
            continue
        duplicate = next((leaf for leaf in top.leaves() if _has_unreported_copy(leaf, running)), None)
        if duplicate is not None and duplicate.id not in known:
            yield duplicate.id


def _has_unreported_copy(leaf: Primitive, running: Mapping[str, Sequence[str]]) -> bool:
    """Return whether a primitive runs on several nodes while the cluster reports one, as after a start by hand."""
    is_reported_once = len(leaf.active_on) == 1 and not leaf.in_clone and not leaf.is_fence_device
    return is_reported_once and len(running.get(leaf.id, ())) > 1


def _has_hidden_fault(context: Context, name: str) -> bool:
    return bool(find_hidden_cause(context, name) or find_unnoticed_failure(context.world, context.cib, name, "en"))


def _detect_past_failures(context: Context) -> Iterator[Finding]:
    """Yield the resources whose failures have not been cleaned up."""
    for name in _list_failed(context):
        item = _mention_failure(explain_in_context(context, name))
        yield Finding(Rank.FAILURE_BY_MISTAKE if item.mistake else Rank.PAST_FAILURE, item)


def _list_failed(context: Context) -> list[str]:
    """Return the primitives that have a failed operation or a fail count."""
    failed = {failure.resource.configured_id for failure in context.cluster.failures}
    names = dict.fromkeys(leaf.configured_id for leaf in context.cluster.leaves() if not leaf.top.removed)
    return [name for name in names if name in failed or context.status.failcounts.get(name)]


def _mention_failure(explanation: Explanation) -> Explanation:
    """Add that the resource has a failure that has not been cleaned up."""
    role = NOTE if explanation.mistake or explanation.agent_error else HIDDEN_CAUSE  # A known cause stays first.
    failure = Statement(role, "hidden_cause.not-cleaned", {"resource": explanation.subject})
    return add_statements(explanation, failure, first=True)


def _detect_mistakes(context: Context) -> Iterator[Finding]:
    """Yield the certain mistakes in the configuration, and those that look like typos."""
    cluster = context.decision.cluster
    network = context.world.network
    taken_addresses = check_node_addresses(cluster, network.addresses, network.hosts)
    for error in (*taken_addresses, *find_config_errors(context.decision), *find_unknown_parameters(cluster)):
        if not error.is_certain and error.message not in TYPO_ERRORS:
            continue
        # Pacemaker ignores a wrong option, except that an invalid score counts as 0 and so overrides a default.
        is_ignored = error.key.startswith("option:") and error.message != "check.error.score"
        situation: Situation = "ignored-option" if is_ignored else "config-error"
        remedies = partial(error.list_remedies, context.lang)
        statements = (error.to_statement(),)
        item = Explanation(error.subject, situation, statements=statements, lang=context.lang, find_remedies=remedies)
        if is_from_move(error.subject):
            yield Finding(Rank.LEFTOVER_MOVE, _explain_lost_move(item, context))
        else:
            yield Finding(Rank.MISTAKE, item)


def _explain_lost_move(leftover: Explanation, context: Context) -> Explanation:
    """Start the finding about a move's constraint with the reason why the resource runs elsewhere, if it does.

    The subject of `leftover` is the id of the constraint, such as "cli-prefer-web". A ban is returned unchanged.
    """
    constraint = context.cib.by_id(leftover.subject)
    if constraint is None or not leftover.subject.startswith(PREFERENCE_PREFIX):
        return leftover
    placement = explain_in_context(context, constraint.get("rsc") or "")
    destination = constraint.get("node")
    is_elsewhere = destination is not None and destination not in placement.nodes
    if placement.situation == "running" and is_elsewhere:
        return add_root_cause(leftover, placement)
    return leftover


def _detect_lost_preferences(context: Context, commands: Sequence[PastCommand]) -> Iterator[Finding]:
    """Explain each location constraint that a command has added, but that has never got its resource to its node."""
    for constraint in context.cib.constraints.all("rsc_location"):
        node = constraint.get("node")
        leaves = resolve_primitives(context.cluster, constraint.get("rsc") or "")
        is_preference = parse_score(constraint.get("score")) > 0 and not is_from_move(constraint.id)
        if not node or not leaves or not is_preference:
            continue
        if is_active_on(leaves, node):
            continue  # The preference is met.
        name = leaves[0].configured_id
        before = _find_world_without(constraint.id, commands)
        if before is None or _has_run_since(context, name, node, before):
            continue  # No command added it, or it has been met since.
        placement = explain_in_context(context, name)
        if _has_lost_preference(placement, node):
            yield Finding(Rank.LOST_PREFERENCE, placement)


def _find_world_without(element_id: str, commands: Sequence[PastCommand]) -> World | None:
    """Return the last world in which a command was entered while the CIB lacked an element."""
    for command in reversed(commands):
        viewpoint = find_viewpoint(command.before)
        if viewpoint and viewpoint.cib.by_id(element_id) is None:
            return command.before
    return None


def _has_run_since(context: Context, name: str, node: str, past: World) -> bool:
    """Return whether a primitive ran on a node in a past world, or has been placed there since."""
    if node in find_running(past).get(name, ()):
        return True
    placement = find_last_placement(context.outcomes, name, [node])
    return placement is not None and placement.time >= past.time


def _has_lost_preference(placement: Explanation, node: str) -> bool:
    return any(cause.key in ("outweighed", "tied") and node in cause.nodes for cause in placement.causes)


def _detect_hazards(context: Context) -> Iterator[Finding]:
    """Yield the faults of storage, fencing, and quorum that have no effect yet, and the unsafe settings."""
    hazards = find_hazards(context.decision.cluster, context.world)
    uncertain = [hazard for hazard in hazards if not hazard.is_certain]  # The others are reported as mistakes.
    settings = [(hazard.subject, hazard.to_statement()) for hazard in merge_hazards(uncertain, context.lang)]
    for subject, fault in (*find_storage_faults(context), *find_missing_protection(context), *settings):
        statements = (replace(fault, role=MISTAKE),)
        yield Finding(Rank.HAZARD, Explanation(subject, "hazard", statements=statements, lang=context.lang))


def _rank_refusal(command: Attempt, refusal: Explanation, findings: Sequence[Finding], world: World) -> Rank:
    """Rank a refused command above the findings that it may have caused, and below the others.

    It is compared with the outage, the first problem, an unmanaged resource, and the missing nodes, in this order.
    """
    for outage in _select_findings(findings, Rank.OUTAGE):
        if _ends_outage(refusal, world):
            return Rank.REFUSED_REMEDY
        if _concerns_cause(command, outage) and _ran_without_outage(command.before):
            return Rank.REFUSAL_BEHIND_OUTAGE
    problems = _select_findings(findings, Rank.FENCING_LOOP, Rank.REPEATED_FAILURE, Rank.PROBLEM, Rank.FENCE_DEVICE)
    if problems and _is_secondary(command, problems[0]):
        return Rank.SECONDARY_REFUSAL
    # An attempt to repair an unmanaged resource, for which no corrected command is known.
    unmanaged = [item for item in _select_findings(findings, Rank.REQUESTED_STATE) if item.situation == "unmanaged"]
    if unmanaged and not refusal.remedies and _was_unsettled(command.before, unmanaged[0]):
        return Rank.REFUSAL_WHILE_UNMANAGED
    if _keeps_node_out(command, _select_findings(findings, Rank.MISSING_NODE)):
        return Rank.REFUSED_SETUP
    return Rank.REFUSAL


def _ran_without_outage(past: World) -> bool:
    """Return whether the cluster was running in a past world, and no website was down."""
    viewpoint = find_viewpoint(past)
    return viewpoint is not None and find_outage(past, viewpoint) is None


def _select_findings(findings: Sequence[Finding], *ranks: Rank) -> list[Explanation]:
    """Return the explanations that have one of the ranks, in the order of `ranks`."""
    return [finding.explanation for rank in ranks for finding in findings if finding.rank is rank]


def _is_secondary(command: Attempt, problem: Explanation) -> bool:
    """Return whether a problem has another cause than a refused command.

    It does if the resource went down later for an unrelated reason, or had already failed or stopped before.
    """
    # A resource that is down is an outage too, even if no website depends on it.
    went_down = problem.is_problem and is_running(command.before, problem.primitive)
    if went_down and not _concerns_cause(command, problem):
        return True
    return _was_unsettled(command.before, problem)


def _ends_outage(refusal: Explanation, world: World) -> bool:
    """Return whether the client gets the page after the corrected command, but not by just waiting."""
    if not refusal.remedies:
        return False
    steps = [TrialStep(change.node, change.crm) for change in refusal.remedies[0].changes if change.crm]
    if not steps or not is_website_up(run_trial(world, steps).world):
        return False
    after_waiting = run_trial(world, []).world
    return not is_website_up(after_waiting)


def _concerns_cause(command: Attempt, problem: Explanation) -> bool:
    """Return whether a command was meant to set up something that a problem blames as missing or misconfigured.

    For example, a command that names the resource "vip" was refused, and the problem is a missing constraint with
    "vip".
    """
    causes = select_causes(problem.causes, *categories.LACKS_SETUP)
    blamed: list[str] = []
    for cause in causes:
        blamed += [*cause.elements, *cause.fields.values()]
    for mistake in select_statements(problem, MISTAKE):
        blamed += [str(value) for value in mistake.fields.values()]
    return command.change.topic in _SETUP_TOPICS and any(change.mentions_any(blamed) for change in command.changes)


def _was_unsettled(past: World, problem: Explanation) -> bool:
    """Return whether a resource had already failed or stopped, so that a command can only have tried to repair it."""
    if not problem.primitive:
        return False
    decision = run_scheduler(past)
    return decision is not None and problem.primitive in map(strip_instance, find_unsettled_resources(decision))


def _keeps_node_out(command: Attempt, missing: Sequence[Explanation]) -> bool:
    """Return whether a refusal may be why nodes are missing, as opposed to a result of what keeps them out."""
    main_causes = [item.causes[0] for item in missing if item.causes]
    # An obstacle is anything other than a setup that has not been done yet.
    is_obstructed = any(cause.key not in categories.NOT_SET_UP for cause in main_causes)
    topic = command.change.topic

    # With an obstacle, a failed "systemctl start pacemaker" is a result of it rather than the cause.
    if command.change.units & CLUSTER_UNITS:
        return not is_obstructed
    # Every node needs preparations, such as installing packages and opening the firewall.
    if topic in PREPARATIONS:
        return True
    if topic not in ("authentication", "setup") or is_obstructed:
        return False
    # Authentication or setup was refused, which counts unless only other nodes are missing.
    missing_nodes = {item.subject for item in missing if item.situation in ("missing", "node")}
    return not missing_nodes or command.node in missing_nodes
