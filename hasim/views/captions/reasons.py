"""The deciding reason of a headline. It is the reason that "Why?" gives, in fewer words."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any, Final

from hasim.core.cib import Cib
from hasim.explain import categories
from hasim.explain.explanation import Explanation
from hasim.explain.live.reactions import ReactionExplainer
from hasim.explain.live.subject import explain_subject
from hasim.i18n import join_sentences, translate
from hasim.i18n.display import measure_width
from hasim.replay.log.inputs import FaultAction
from hasim.simulator.stack import Simulation
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status.cluster_status import find_running, get_current_cib
from hasim.simulator.stack.world import World
from hasim.views.captions.claims import RESULT, START_KEYS, Claim
from hasim.views.captions.keys import ClaimKey
from hasim.views.captions.narrative import Narrative
from hasim.views.captions.sentences import MAX_WIDTH

REASON_KEYS: Final[tuple[ClaimKey, ...]] = (
    "move_requested",
    "move_requested.promoted",
    "ban",
    "constraint.added",
    "node.standby.on",
    "failure.threshold",
)
"""The claims that are themselves the reason for a placement, which spares running the scheduler again."""
QUORUM_KEYS: Final[tuple[ClaimKey, ...]] = ("quorum.lost", "result.quorum")
OUTAGE_KEYS: Final[tuple[ClaimKey, ...]] = (
    "result.inactive",
    "result.inactive.still",
    "result.blocked",
    "result.awaiting_fencing",
    "result.unrecovered",
    "result.undetected",
)
_RETURN_KEYS: Final[tuple[ClaimKey, ...]] = (
    "cleanup",
    "cleanup.count",
    "expired",
    "cleared",
    "ban_removed",
    "node.standby.off",
    "fault.power-on",
    "software.started",
)
"""The inputs after which a service might be expected to move back."""


def find_obstacle(narrative: Narrative, claims: Sequence[Claim], lang: str) -> str:
    """Return a short sentence on what keeps a service down or has prevented a requested move, or ""."""
    world = narrative.steps[-1].world
    explainer = ReactionExplainer(narrative.episodes, world, lang)
    keys = {claim.key for claim in claims}
    subjects = _list_claims_to_explain(claims, keys)
    if not subjects or "role.stopped" in keys:  # A requested stop needs no explanation.
        return ""
    claim = _choose_subject(subjects, get_current_cib(world))
    present = _explain_present(narrative, claim.resources[0], claim.side, lang)
    if present is None:
        return ""
    if keys.intersection(QUORUM_KEYS) and present.cause_keys & categories.LACKS_QUORUM:
        return ""  # The headline already reports the lack of quorum, and `find_reason` adds the votes.

    if _has_abandoned_fencing(present, keys, world):  # The device may work again by now, so it is not blamed.
        return translate("caption.fencing_abandoned", lang)

    clauses = []
    # Ignore the causes that pass by themselves, such as a failure that the next monitor will find.
    notable_causes = present.cause_keys - categories.TRANSIENT
    if present.is_problem and notable_causes:
        triggers = [trigger for episode in narrative.episodes for trigger in episode.triggers]
        clauses = explainer.list_obstacles(present, triggers)
        if "failure.threshold" in keys:  # The headline already names the threshold, so prefer another obstacle.
            other_clauses = [clause for clause in clauses if clause.setting != "migration-threshold"]
            clauses = other_clauses or clauses
    # For a move that did not happen, prefer the reason why the resource is not on the requested node.
    if claim.key == "move_requested" and present.situation in ("running", "stopped"):
        clauses = explainer.list_reasons_to_stay(present, claim.nodes[0]) or clauses
    return explainer.format_sentence(clauses[:1], brief=True)


def _has_abandoned_fencing(present: Explanation, keys: set[ClaimKey], world: World) -> bool:
    """Return whether a resource waits for a fencing that last failed before the claims, and that nothing retries."""
    has_failed_earlier = "unfenced-failed" in present.cause_keys and "fencing.failed" not in keys
    return has_failed_earlier and is_only_monitoring(Simulation(world))


def _list_claims_to_explain(claims: Sequence[Claim], keys: set[ClaimKey]) -> list[Claim]:
    """Return the moves that started nothing, followed by the outages. `keys` are those of all claims."""
    subjects = [claim for claim in claims if claim.key == "move_requested" and keys.isdisjoint(START_KEYS)]
    subjects += [claim for claim in claims if claim.key in OUTAGE_KEYS]
    return subjects


def describe_obstacle(world: World, name: str, lang: str) -> str:
    """Return a short sentence on what keeps a resource down, or "". Unlike `find_obstacle`, this needs no step."""
    try:
        present = explain_subject(world, (), name, lang)
    except KeyError:  # The cluster is down.
        return ""
    explainer = ReactionExplainer((), world, lang)
    clauses = explainer.list_obstacles(present) if present.is_problem else []
    return explainer.format_sentence(clauses[:1], brief=True)


def find_click(narrative: Narrative) -> Mapping[str, Any]:
    """Return the arguments of the last click or method call, in which "target" names its resource or node."""
    for step in reversed(narrative.steps):
        if isinstance(step.input.action, FaultAction):
            where = step.input.action.where
            return {"target": where.get("node"), "host": where.get("host")}
        if step.input.call:
            return step.input.call
    return {}


def describe_futile_click(narrative: Narrative, lang: str) -> str:
    """Say that a click has changed nothing, and why. Return "" for other steps, or if an effect may be yet to come."""
    click = find_click(narrative)
    name = click.get("target")
    world = narrative.steps[-1].world
    if not name or narrative.claims or find_running(world) != find_running(narrative.before):
        return ""
    if any(record.kind == "fail-count" for step in narrative.steps for record in step.records):
        return ""  # The cleanup of an unmanaged resource changes only its fail count.
    if name in world.machines and not world.machines[name].on:
        reason = translate("caption.futile.off", lang, node=name)
    elif click.get("host"):
        reason = translate("caption.futile.unreachable", lang, node=name, host=click["host"])
    elif is_only_monitoring(Simulation(world)):
        destination = click["node"] if click.get("verb") == "move" else ""
        reason = _describe_hindrance(narrative, name, destination, lang)
    else:
        return ""
    result = translate("caption.futile", lang)
    versions = (join_sentences([result, reason], lang), reason)
    return next((text for text in versions if measure_width(text) <= MAX_WIDTH), result)


def _describe_hindrance(narrative: Narrative, name: str, destination: str, lang: str) -> str:
    """Return a short sentence on what keeps a resource or node out of service, or off `destination`, or ""."""
    present = _explain_present(narrative, name, "", lang)
    if present is None:
        return ""
    explainer = ReactionExplainer((), narrative.steps[-1].world, lang)
    if present.situation != "running":
        return explainer.format_sentence(explainer.list_obstacles(present)[:1], brief=True)
    if not destination or destination in present.nodes:
        return ""
    return explainer.format_sentence(explainer.list_reasons_to_stay(present, destination)[:1], brief=True)


def _explain_present(narrative: Narrative, name: str, side: str, lang: str) -> Explanation | None:
    """Return the explanation of a resource's final state as seen from the node `side`, or None if there is none."""
    records = [record for step in narrative.steps for record in step.records]
    try:
        present = explain_subject(narrative.steps[-1].world, records, name, lang, side or None)
    except KeyError:  # The cluster is down, or no longer has the resource.
        return None
    causes = []
    for cause in present.causes:
        if cause.key == "sticky":  # Attribute the stickiness of a member to its whole group.
            group = narrative.context.groups.get(cause.fields["resource"])
            if group:
                cause = replace(cause, fields={**cause.fields, "resource": group})
        causes.append(cause)
    return replace(present, causes=tuple(causes))


def _find_reason_to_stay(narrative: Narrative, claim: Claim, explainer: ReactionExplainer) -> str:
    """Return a short sentence on why a service did not move back after an input such as a cleanup, or "".

    `claim` describes the input. If it names no resource, it concerns all of them. Only one service is explained.
    """
    target = claim.nodes[0] if claim.nodes else ""
    for resource in narrative.last.resources:
        is_concerned = not claim.resources or {resource.id, *resource.parents}.intersection(claim.resources)
        could_move = not (resource.is_helper or resource.cloned or target in resource.running)
        if not (is_concerned and could_move):
            continue
        explanation = _explain_present(narrative, resource.id, claim.side, explainer.lang)
        if explanation and explanation.situation == "running" and resource.running:
            clauses = explainer.list_reasons_to_stay(explanation, target)
            return explainer.format_sentence(clauses[:1], brief=True)
    return ""


def _choose_subject(claims: Sequence[Claim], cib: Cib | None) -> Claim:
    """Return the claim to explain, which is normally the first.

    If that is an outage, the claim of a resource that is colocated with it is preferred, as its obstacle explains both.
    """
    first = claims[0]
    if cib is None or first.key not in OUTAGE_KEYS:
        return first
    colocations = cib.constraints.all("rsc_colocation")
    dependents = {each.get("rsc") for each in colocations if each.get("with-rsc") in first.resources}
    return next((claim for claim in claims if claim.resources[0] in dependents), first)


def find_reason(narrative: Narrative, claims: Sequence[Claim], lang: str) -> str:
    """Return a short sentence with the reason for the first of the claims that has one, or ""."""
    # A ban that is still in place takes precedence over any other reason.
    banned = {node for resource in narrative.last.resources for node in resource.banned}
    for claim in claims:
        if claim.key == "ban" and claim.nodes[0] in banned:
            return translate("caption.ban_remains", lang, node=claim.nodes[0])
    if any(claim.key in REASON_KEYS for claim in claims):
        return ""  # The headline already states the reason.

    explainer = ReactionExplainer(narrative.episodes, narrative.steps[-1].world, lang)
    # After an input in _RETURN_KEYS, such as a cleanup, a service may move back. If nothing happened, say why.
    has_reacted = any(claim.priority >= RESULT and claim.key not in _RETURN_KEYS for claim in claims)
    for claim in claims:
        if claim.key in _RETURN_KEYS and not has_reacted:
            return _find_reason_to_stay(narrative, claim, explainer)
        reason = _explain_claim(claim, explainer)
        if reason:
            return reason
    return ""


def _explain_claim(claim: Claim, explainer: ReactionExplainer) -> str:
    """Return a short sentence with the reason for a lack of quorum, a fencing or a start, or ""."""
    if claim.key in QUORUM_KEYS:
        return explainer.format_sentence(explainer.describe_quorum(claim.nodes[0]), brief=True)
    reaction = None
    is_duplicate = claim.key == "result.split_brain"
    if claim.key == "fenced":
        reaction = explainer.explain_fencing(claim.nodes[0])
    elif claim.key in START_KEYS or is_duplicate:
        reaction = explainer.explain_start(claim.resources[0], claim.nodes, is_duplicate=is_duplicate)
    return reaction.brief if reaction else ""
