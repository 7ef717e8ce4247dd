"""The answer to the caption's "Why?" link.

Each claim of the caption yields reasons, and the two most important ones form the answer. A reaction of the cluster is
explained from the records and from the scheduler's input at that time, because the present state may have other
reasons. An input has no cause within the cluster, so the answer says what it means.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from enum import IntEnum
from typing import Final

from hasim.cluster import Simulation
from hasim.cluster.settle import is_only_monitoring
from hasim.cluster.status import records
from hasim.cluster.status.cluster_status import get_current_cib
from hasim.cluster.status.viewpoint import is_outside_partition
from hasim.explain.categories import RECOVERING
from hasim.explain.cause import CauseDepth
from hasim.explain.causes.membership import diagnose_link
from hasim.explain.causes.node import explain_fencing
from hasim.explain.causes.resource import explain_resource
from hasim.explain.explanation import Explanation, describe_links
from hasim.i18n import format_list, has_message, join_sentences, split_sentences, translate
from hasim.linux.time_formats import get_timezone
from hasim.replay.settings import read_setting
from hasim.session import Session, SessionError
from hasim.views.captions.claims import MINOR, Claim
from hasim.views.captions.episodes import find_last_episode
from hasim.views.captions.headline import compose_headline
from hasim.views.captions.narrative import build_narrative
from hasim.views.captions.results import PROBLEM_KEYS, RUNNING_KEYS
from hasim.views.cluster_builder import build_cluster_view

MAX_REASONS: Final = 2
STATE_KEYS: Final = (*PROBLEM_KEYS, "result.inactive", "result.apart")
"""The key prefixes of the results that last, so that `Session.why` explains them."""


class Rank(IntEnum):
    """The kind of a reason, from the most to the least important."""

    PROBLEM = 0
    REACTION = 1
    RESULT = 2
    INPUT = 3
    DETAIL = 4


@dataclass(frozen=True, slots=True)
class Reason:
    """A sentence, the resource or node that it concerns, and the Pacemaker options that decided.

    Reasons with the same `cause`, which is a `Cause.identity`, are told once.
    """

    rank: Rank
    text: str
    subject: str = ""
    settings: tuple[str, ...] = ()
    cause: tuple[object, ...] = ()


@dataclass(frozen=True, slots=True)
class CaptionAnswer:
    """Up to two sentences, the resource or node whose details follow them, and the deciding Pacemaker options."""

    text: str
    subject: str
    settings: tuple[str, ...]


def explain_caption(session: Session, steps: range, lang: str, *, with_rules: bool = True) -> CaptionAnswer:
    """Explain the caption of some steps, and the outage if the caption does not account for it.

    `steps` indexes the history and is empty if there is no caption. Without `with_rules`, the answer does not say what
    an input means for later events. Its text is "" if there is nothing to say.
    """
    candidates: list[Reason] = []
    mentioned: list[str] = []
    if steps:
        explainer = _CaptionExplainer(session, steps, lang, with_rules)
        candidates += explainer.list_reasons()
        mentioned += [name for claim in reversed(explainer.claims) for name in (*claim.resources, *claim.nodes)]
    if all(reason.rank is not Rank.PROBLEM for reason in candidates):
        candidates += _explain_outage(session, lang)
    distinct: dict[object, Reason] = {}
    for reason in candidates:
        distinct.setdefault(reason.cause or reason, reason)
    ranked = sorted(distinct.values(), key=lambda reason: reason.rank)[:MAX_REASONS]
    text = join_sentences([reason.text for reason in distinct.values() if reason in ranked], lang)
    subjects = [*(reason.subject for reason in ranked), *mentioned]
    deciding = [reason for reason in ranked if reason.rank < Rank.INPUT] or ranked
    settings = tuple(name for reason in deciding for name in reason.settings)
    return CaptionAnswer(text, next(filter(None, subjects), ""), settings)


def _explain_outage(session: Session, lang: str) -> Iterator[Reason]:
    client = build_cluster_view(session.world).client
    if client is None or client.served:
        return
    if outage := next((finding for finding in session.diagnose(lang=lang) if finding.symptom), None):
        yield _describe_problem(outage, is_outage=True)


def _describe_problem(explanation: Explanation, *, is_outage: bool = False) -> Reason:
    """Return the one sentence that says most about the cause of a problem."""
    situation, subject = explanation.situation, explanation.subject
    settings = explanation.settings[:1]
    text = explanation.hidden_cause or explanation.mistake
    if situation.startswith("running"):  # The placement is not the problem.
        text = text or explanation.actual_state
        settings = ()
    elif situation in ("stopped", "blocked") and explanation.causes and (not text or _lacks_quorum(explanation)):
        key = "because.outage" if is_outage and situation == "stopped" else f"situation.{situation}"
        text = translate(key, explanation.lang, subject=subject, causes=_join_causes(explanation))
        return Reason(Rank.PROBLEM, text, subject, settings)
    if not text:
        text = explanation.cause.removeprefix(explanation.symptom).strip()
    return Reason(Rank.PROBLEM, _shorten(text, explanation.lang), subject, settings)


def _shorten(text: str, lang: str) -> str:
    """Return the first sentence, or the whole text if that sentence only announces the reasons."""
    first = split_sentences(text)[0]
    return text if translate("summary.announcement", lang) in first else first


def _lacks_quorum(explanation: Explanation) -> bool:
    """Return whether the first cause is missing quorum, which stops a resource whatever else is wrong."""
    return explanation.causes[0].key.startswith(("no-quorum", "unclean-no-quorum"))


def _join_causes(explanation: Explanation) -> str:
    """List the first cause with the dependency through which it applies, and the second cause if it adds something."""
    lang, first = explanation.lang, explanation.causes[0]
    clauses = [*describe_links([first], lang)[:1], first.describe(lang)]
    for cause in explanation.causes[1:2]:
        is_obstacle = cause.depth is not CauseDepth.DETAIL and cause.key != "preferred"
        if (is_obstacle and not _lacks_quorum(explanation)) or cause.key in ("tied", "outweighed"):
            clauses.append(cause.describe(lang))
    return translate("why.separator", lang).join(clauses)


class _CaptionExplainer:
    """Finds the reasons for the claims of one caption."""

    def __init__(self, session: Session, steps: range, lang: str, with_rules: bool) -> None:
        self.session, self.lang, self.with_rules = session, lang, with_rules
        history = session.history[: steps.stop]
        before = history[steps.start - 1].world if steps.start else session.initial_world
        self.moment = len(history)
        self.world = history[-1].world
        self.zone = get_timezone(self.world.timezone)
        self.narrative = build_narrative(before, history[steps.start :])
        self.episode = find_last_episode(self.narrative)
        self.headline = compose_headline(self.narrative, lang)
        # Without a headline, the caption shows the last event.
        self.claims = [*self.headline.causes, *self.headline.results] or self.narrative.claims[-1:]
        self.records = [record for step in self.narrative.steps for record in step.records]
        self.episode_records = [record for step in self.episode.steps for record in step.records]
        self.resources = {resource.id: resource for resource in self.narrative.last.resources}

    def list_reasons(self) -> Iterator[Reason]:
        """Yield the reasons in the order of the caption."""
        for claim in self.claims:
            yield from self._explain_claim(claim)
        has_acted = any(isinstance(record, records.OperationStartRecord) for record in self.records)
        is_idle = not (has_acted or self.headline.results) and is_only_monitoring(Simulation(self.world))
        if is_idle and any(resource.running for resource in self.resources.values()):
            yield Reason(Rank.DETAIL, translate("because.idle", self.lang))

    def _explain_claim(self, claim: Claim) -> Iterator[Reason]:
        key = claim.key
        if key.startswith(STATE_KEYS):
            yield from self._explain_problem(claim)
        elif key.startswith((*RUNNING_KEYS, "result.running", "result.stopped", "promoted")):
            yield from self._explain_start(claim)
        elif key.startswith(("failure", "failed.")):
            yield from self._explain_failure(claim)
        elif key in ("fenced", "fenced.stop_failed"):
            yield from self._explain_fencing(claim)
        elif key in ("quorum.lost", "quorum.gained", "result.quorum"):
            yield from self._explain_quorum(claim)
        elif key == "result.unchanged":
            yield from self._explain_stay(claim)
        elif key == "changed":
            yield from self._explain_edit(claim)
        elif key in ("joined", "cluster_formed"):
            yield self._explain_join(claim)
        elif key in ("fencing.failed", "result.unclean"):
            if (why := self._ask_why(claim.nodes[0])) and why.is_problem:
                yield replace(_describe_problem(why), rank=Rank.INPUT)
        elif key == "cleanup" and (released := self._find_released_nodes(claim)):
            yield self._create_reason(Rank.REACTION, "standby_ended", replace(claim, nodes=released))
        elif key == "killed.daemon":
            yield from self._explain_respawn(claim)
        else:
            yield from self._explain_input(claim)

    def _create_reason(
        self, rank: Rank, key: str, claim: Claim, settings: Sequence[str] = (), **more: object
    ) -> Reason:
        """Format the message ``because.<key>`` with the fields of a claim."""
        fields = claim.format_fields(self.narrative.context, self.lang) | more
        subject = next(iter((*claim.resources, *claim.nodes)), "")
        return Reason(rank, translate(f"because.{key}", self.lang, **fields), subject, tuple(settings))

    def _ask_why(self, name: str) -> Explanation | None:
        """Explain a resource or node at the end of the captioned steps, unless the cluster does not know it."""
        try:
            return self.session.why(name, moment=self.moment, lang=self.lang)
        except SessionError:
            return None

    def _list_transitions(self, node: str, time_ms: int) -> Iterator[tuple[records.TransitionRecord, int]]:
        """Yield the transitions of a node's partition up to a time, newest first, with their epoch seconds."""
        for step in reversed(self.session.history[: self.moment]):
            for record in reversed(step.records):
                if not isinstance(record, records.TransitionRecord) or record.time > time_ms:
                    continue
                if not is_outside_partition(record.cib, node):
                    yield record, int(self.world.start + record.time / 1000)

    # Inputs

    def _explain_input(self, claim: Claim) -> Iterator[Reason]:
        """Say what an input means, with the most specific message that the catalog has."""
        key, settings = f"input.{claim.key}", []
        if claim.key in ("set", "unset", "resource.set", "resource.unset"):
            name = claim.values["name"]
            key, settings = f"option.{name}", [name]
        if claim.key == "nested" and not all(
            item.group for item in self.resources.values() if item.id in claim.resources
        ):
            return  # The container is a clone or a bundle.
        variant = str(claim.values.get("value") or claim.values.get("kind")).lower()
        known = [each for each in (f"{key}.{variant}", key) if has_message(f"because.{each}")]
        if claim.side:
            yield Reason(Rank.REACTION, translate("because.one_side", self.lang, node=claim.side))
        if known and self.with_rules:
            yield self._create_reason(Rank.INPUT, known[0], claim, settings)

    def _find_released_nodes(self, cleanup: Claim) -> tuple[str, ...]:
        """Return the nodes that were in standby only because of a failure that the cleanup has cleared."""
        standby = {node.name for node in self.episode.first.nodes if node.state == "standby"}
        online = {node.name for node in self.narrative.last.nodes if node.state == "online"}
        by_command = {node for claim in self.episode.claims if claim.key == "node.standby.off" for node in claim.nodes}
        return tuple(node for node in cleanup.nodes if node in (standby & online) - by_command)

    def _explain_edit(self, claim: Claim) -> Iterator[Reason]:
        """Name the deleted constraints and the changed operations, which the caption leaves out."""
        old, new = get_current_cib(self.episode.before), get_current_cib(self.world)
        if old is None or new is None:
            return
        if deleted := [item.id for item in old.constraints.children if new.by_id(item.id) is None]:
            yield self._create_reason(Rank.INPUT, "deleted", claim, names=format_list(deleted, self.lang))
        for name in self.resources:
            primitive = new.by_id(name)
            for element in primitive.walk() if primitive is not None else ():
                if element.tag != "op" or (previous := old.by_id(element.id)) is None:
                    continue
                for option, value in sorted(element.attributes.items() - previous.attributes.items()):
                    values = {"operation": element.get("name"), "name": option, "value": value}
                    change = replace(claim, key="resource.set", resources=(name,), values=values)
                    yield self._create_reason(Rank.INPUT, "operation", change)
                    yield from self._explain_input(change)

    # Failures, fencing and quorum

    def _explain_failure(self, claim: Claim) -> Iterator[Reason]:
        """Say how the failure was detected, or what the agent reported."""
        failures = [
            record
            for record in self.records
            if isinstance(record, records.OperationResultRecord) and record.failed
            if record.resource.partition(":")[0] in claim.resources and record.node in claim.nodes
        ]
        if not failures:
            return
        last = failures[-1]
        rank = Rank.INPUT if self.narrative.context.is_background(claim.resources[0]) else Rank.REACTION
        if last.interval:
            yield self._create_reason(Rank.INPUT, "monitor", claim, ["interval"], seconds=f"{last.interval / 1000:g}")
        elif (why := self._ask_why(claim.resources[0])) and why.agent_error:
            yield Reason(rank, _shorten(why.agent_error, self.lang), why.subject)
        else:
            result = last.reason.rstrip(".") or last.result
            yield self._create_reason(rank, "failed", claim, operation=last.operation, result=result)

    def _explain_respawn(self, claim: Claim) -> Iterator[Reason]:
        """Say that a daemon is back if it is the child of a pacemakerd that has kept running."""
        node = claim.nodes[0]
        old, new = (world.machines[node].processes.by_pid for world in (self.episode.before, self.world))
        launchers = [pid for pid, process in new.items() if process.name == "pacemakerd" and pid in old]
        children = [process.name for pid, process in new.items() if process.parent in launchers and pid not in old]
        if claim.values["process"] in children:
            yield self._create_reason(Rank.REACTION, "respawned", claim)

    def _explain_fencing(self, claim: Claim) -> Iterator[Reason]:
        """Say who asked for the fencing and why, and whether the target tried to do the same."""
        node = claim.nodes[0]
        claim = replace(claim, nodes=(node,))
        requests = [record for record in self.episode_records if isinstance(record, records.FenceRequestRecord)]
        own = [request for request in requests if request.target == node and request.time <= claim.time]
        if not own:
            return
        request, settings = own[-1], ["stonith-enabled"]
        if request.client.startswith("stonith_admin"):
            yield self._create_reason(Rank.REACTION, "fenced.requested", claim)
        elif claim.key == "fenced.stop_failed":
            yield self._create_reason(Rank.REACTION, "fenced.stop_failed", claim, settings)
        elif rivals := [
            item for item in requests if (item.asker, item.target) == (node, request.asker) and item not in own
        ]:
            why = self._ask_why(node)
            delay = next((name for name, _ in rivals[-1].delays if why and name in why.settings), "")
            key = "fenced.delayed" if delay else "fenced.race"
            if any(item.key == "fenced" and request.asker in item.nodes for item in self.episode.claims):
                key = "fenced.both"
            yield self._create_reason(Rank.REACTION, key, claim, settings, other=request.asker, option=delay)
        elif latest := next(self._list_transitions(request.asker, request.time), None):
            transition, now = latest
            if reason := explain_fencing(transition.cib, now, node, self.lang, zone=self.zone):
                yield self._create_reason(Rank.REACTION, "fenced", claim, settings, reason=reason)

    def _explain_join(self, claim: Claim) -> Reason:
        fencings = (record for record in self.episode_records if isinstance(record, records.FenceSuccessRecord))
        rebooted = {record.target for record in fencings if record.action == "reboot" and record.devices}
        return self._create_reason(Rank.DETAIL, "joined.fenced" if rebooted >= {*claim.nodes} else "joined", claim)

    def _explain_quorum(self, claim: Claim) -> Iterator[Reason]:
        """Count the votes of the first node, and name a mistake that separates it from the others."""
        node = claim.nodes[0]
        claim = replace(claim, nodes=(node,))
        votes = self.narrative.last.mechanisms.votes.get(node)
        if votes is None or votes.quorate != (claim.key == "quorum.gained"):
            return
        key = "votes.enough" if votes.quorate else "votes.short"
        if votes.rule:
            key = "votes.waiting" if votes.rule == "wait_for_all" else "votes.rule"
        earlier = self.episode.first.mechanisms.votes.get(node)
        if votes.rule == "two_node" and earlier and earlier.rule == "wait_for_all":
            key = "votes.released"
        counts = {"total": votes.total, "expected": votes.expected, "needed": votes.needed}
        yield self._create_reason(Rank.RESULT, key, claim, (), rule=votes.rule, **counts)
        obstacles = [cause for other in self.world.nodes for cause in diagnose_link(self.world, node, other)]
        if obstacles and not votes.quorate:
            yield self._create_reason(Rank.RESULT, "separate", claim, reason=obstacles[0].describe(self.lang))

    # Resources

    def _explain_problem(self, claim: Claim) -> Iterator[Reason]:
        if claim.key == "result.split_brain" and not self.narrative.last.mechanisms.fencing_enabled:
            yield self._create_reason(Rank.PROBLEM, "split_brain", claim, ["stonith-enabled"])
        elif why := self._ask_why(claim.resources[0]):
            yield _describe_problem(why)
            if claim.key in ("result.awaiting_fencing", "result.apart", "result.multiple_active") and self.with_rules:
                yield self._create_reason(Rank.RESULT, claim.key, claim)
            if len(claim.resources) > 1 and (follower := self._ask_why(claim.resources[-1])):
                for link in describe_links(follower.causes[:1], self.lang)[:1]:
                    yield self._create_reason(Rank.RESULT, "follower", claim, reason=link)

    def _explain_stay(self, claim: Claim) -> Iterator[Reason]:
        """Explain why the resource that the input concerned has not moved."""
        causes, cib = self.headline.causes, get_current_cib(self.world)
        if cib is None or any(cause.values.get("kind") == "order" for cause in causes):
            return
        names = [name for cause in causes for name in cause.resources]
        constraints = (cib.by_id(cause.values["id"]) for cause in causes if "id" in cause.values)
        names += [element.get("rsc") or "" for element in constraints if element is not None]
        running = [item for item in self.resources.values() if item.running and not item.cloned]
        hosts = {node for item in running for node in item.running}
        losses = [cause for cause in causes if cause.key in ("fault.power-off", "fault.broken", "node.standby.on")]
        if losses and hosts.isdisjoint(losses[-1].nodes):
            yield self._create_reason(Rank.RESULT, "stays.elsewhere", losses[-1])
            return
        names += [item.id for item in running]
        why = self._ask_why(names[0]) if names else None
        if why and why.is_problem:
            yield _describe_problem(why)
        elif why and why.causes and why.situation == "running":
            claim = replace(claim, resources=(why.subject,), nodes=why.nodes)
            reason = _join_causes(why)
            yield self._create_reason(Rank.RESULT, "stays", claim, why.settings[:1], reason=reason)

    def _explain_start(self, claim: Claim) -> Iterator[Reason]:
        """Explain a start, restart or move. A failed resource speaks for those that followed it."""
        failed = [name for cause in self.headline.causes if cause.key.startswith("fail") for name in cause.resources]
        name = next((name for name in claim.resources if name in failed), claim.resources[0])
        resource = self.resources.get(name)
        if resource is None:
            return
        rank = Rank.DETAIL if claim.priority == MINOR else Rank.RESULT
        nodes = tuple(node for node in claim.nodes if node in resource.running) or claim.nodes
        single = replace(claim, resources=(name,), nodes=nodes, is_spread=False)
        previous = next((item for item in self.episode.first.resources if item.id == name), None)
        origins = {*previous.roles, *previous.running} if previous else set()
        fenced = [node for item in self.episode.claims if item.key.startswith("fenced") for node in item.nodes]
        count = resource.fail_counts.get(nodes[0], 0)
        if resource.cloned and claim.key == "started" and name not in failed:
            yield self._create_reason(rank, "clone", single)
        elif claim.key == "failed_over" and (lost := sorted(origins.intersection(fenced))):
            yield self._create_reason(rank, "takeover.fenced", claim, ["stonith-enabled"], other=lost[0])
        elif claim.key == "restarted" and name in failed and count and not resource.has_reached_threshold(nodes[0]):
            limit = resource.threshold or "INFINITY"
            yield self._create_reason(rank, "recovered", single, ["migration-threshold"], failures=count, limit=limit)
        elif decision := self._explain_decision(single):
            yield from self._explain_expiry(single)
            yield from self._describe_decision(rank, single, decision)
        elif previous and len(previous.running) > len(resource.running) == 1:
            others = format_list(sorted({*previous.running} - {*nodes}), self.lang)
            yield self._create_reason(rank, "single", single, other=others)
        elif claim.key == "started" and resource.is_unmanaged:
            yield self._create_reason(rank, "by_hand", single)

    def _explain_expiry(self, claim: Claim) -> Iterator[Reason]:
        """Name the expired failures that let a resource return, which the scheduler's input no longer shows."""
        has_expiry = any(isinstance(item, records.FailCountRecord) and item.cause == "expired" for item in self.records)
        if not has_expiry or not (why := self._ask_why(claim.resources[0])):
            return
        if cause := next((cause for cause in why.causes if cause.key == "expired"), None):
            reason = cause.describe(self.lang)
            yield self._create_reason(Rank.REACTION, "expired", claim, ["failure-timeout"], reason=reason)

    def _explain_decision(self, claim: Claim) -> Explanation | None:
        """Explain a resource as the scheduler saw it when it decided on the action, if the cluster took one."""
        name, node = claim.resources[0], claim.nodes[0]
        operations = (record for record in self.records if isinstance(record, records.OperationRecord))
        if not any((item.resource, item.node) == (name, node) and item.operation != "monitor" for item in operations):
            return None
        found = None
        for transition, now in self._list_transitions(node, claim.time):
            rows = (action.replace(":", " ").split() for action in transition.actions)
            verb = next((row[0] for row in rows if row[1:2] == [name]), "")
            # If a transition is aborted between the stop and the start, only that transition has the reason.
            if found and (verb in ("", "Stop") or transition.time < self.narrative.before.time):
                break
            if verb:
                earlier = explain_resource(transition.cib, now, name, lang=self.lang, zone=self.zone)
                if found and earlier.fields.get("nodes") != found.fields.get("nodes"):
                    break
                found = earlier
                if verb != "Start":
                    break
        return found

    def _describe_decision(self, rank: Rank, claim: Claim, decision: Explanation) -> Iterator[Reason]:
        # A failure that does not ban the resource explains the recovery, but not the choice of the node.
        if causes := tuple(cause for cause in decision.causes if cause.key not in RECOVERING):
            decision = replace(decision, causes=causes)
        settings, first = decision.settings[:1], next(iter(decision.causes), None)
        if decision.situation not in ("moves", "starts") or first is None:
            key = "restarted" if decision.situation.startswith("restarts") else "decided"
            if reason := decision.fields.get("reason"):
                yield self._create_reason(rank, key, claim, reason=reason)
            return
        is_unfenced = not self.narrative.last.mechanisms.fencing_enabled
        if claim.key == "failed_over" and first.key.startswith("offline") and is_unfenced:
            others = format_list(list(first.nodes), self.lang)
            yield self._create_reason(rank, "takeover.unfenced", claim, ["stonith-enabled"], other=others)
            return
        key, reason = "placed", _join_causes(decision)
        stickiness = read_setting(self.world, "stickiness", decision.primitive).values()
        is_preference = first.depth is CauseDepth.DETAIL or first.key == "preferred"
        if first.key == "failures" and claim.key == "failed_over" and not first.links:
            key = "placed.threshold"
        elif first.links and is_preference:  # Why the other resource is there matters less.
            reason, settings = first.links[0].describe(self.lang), ()
        elif decision.situation == "moves" and first.key.startswith(("equal", "preferred")):
            key = "placed" if any(stickiness) else "placed.no_stickiness"
            settings = (*settings, "resource-stickiness")
        if claim.key.startswith("result.running"):  # Later inputs may have removed the reason.
            key = "placed.earlier"
        result = self._create_reason(rank, key, claim, settings, reason=reason)
        yield replace(result, cause=first.identity)
