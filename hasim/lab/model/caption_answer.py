"""The answer to the caption's "Why?" link.

This module only chooses what to explain: a result in the caption, or else an outage. `Session.why` explains it.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from hasim.explain.explanation import Explanation, Reaction
from hasim.explain.live.reactions import ReactionExplainer
from hasim.i18n import has_message, join_sentences, translate
from hasim.lab.model.history import get_world_after
from hasim.replay.history.effects import Effect
from hasim.replay.history.episodes import NODE_LOSSES
from hasim.replay.history.kinds import EffectKind
from hasim.session import Session, SessionError
from hasim.simulator.stack import Simulation
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.status.records import FenceRequestRecord, OperationStartRecord
from hasim.views.captions.claims import MINOR, START_KEYS, Claim
from hasim.views.captions.headline import compose_headline
from hasim.views.captions.keys import ClaimKey
from hasim.views.captions.narrative import build_narrative
from hasim.views.captions.reasons import find_click
from hasim.views.captions.results import PROBLEM_KEYS, RUNNING_KEYS
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.timeline_series import choose_resource

PROBLEM_CLAIMS: Final[tuple[ClaimKey, ...]] = (*PROBLEM_KEYS, "result.inactive")
"""The key prefixes of the results that last until someone intervenes."""
PLACEMENT_CLAIMS: Final[tuple[ClaimKey, ...]] = (*RUNNING_KEYS, "result.running", "promoted")
QUORUM_CLAIMS: Final[tuple[ClaimKey, ...]] = ("quorum.lost", "quorum.gained", "result.quorum")
NODE_CLAIMS: Final[tuple[ClaimKey, ...]] = ("fenced", "fencing.failed", "result.unclean")
OPTION_CLAIMS: Final[tuple[ClaimKey, ...]] = ("set", "unset", "resource.set", "resource.unset", "operation.set")
JOIN_TRIGGERS: Final[tuple[EffectKind, ...]] = (
    "command",
    "fault.heal",
    "fault.plug",
    "fault.power-on",
    "interface.up",
    "software.started",
    "software.stopped",
    "software.restarted",
    "machine.restarted",
)


@dataclass(frozen=True, slots=True)
class CaptionAnswer:
    """A short answer, the resource or node that it is about, the deciding options, and the triggers."""

    text: str
    subject: str = ""
    settings: tuple[str, ...] = ()
    triggers: tuple[Effect, ...] = ()


def explain_caption(session: Session, steps: range, lang: str, *, with_rules: bool = True) -> CaptionAnswer:
    """Explain the caption of some steps or, if it reports no reaction, an ongoing outage.

    `steps` indexes the history and is empty if there is no caption. Without `with_rules`, the answer does not say what
    an input means for later events. Its text is "" if there is nothing to say.
    """
    if not steps:
        return _explain_outage(session, lang) or CaptionAnswer("")
    past = session.fork()
    past.replay.seek(steps.stop)
    return _CaptionExplainer(past, steps.start, lang).explain(with_rules)


def _summarize(explanation: Explanation) -> CaptionAnswer:
    triggers = explanation.reaction.triggers if explanation.reaction else ()
    text = explanation.summary.removeprefix(explanation.symptom).strip()  # The status line shows the symptom.
    return CaptionAnswer(text, explanation.subject, explanation.settings, triggers)


def _explain_outage(session: Session, lang: str) -> CaptionAnswer | None:
    """Explain why the website, or else the first service that is not disabled, is down."""
    client = build_cluster_view(session.world).client
    if client is not None and not client.served:
        for finding in session.diagnose(lang=lang):
            if finding.symptom:  # The client notices this problem.
                return _summarize(finding)
    timeline = session.replay.timeline(actions=1)
    services = set(timeline.configuration.services) - timeline.configuration.disabled
    for interval in timeline.select_outages(services):
        if interval.end is None:  # The outage continues.
            return _summarize(session.why(interval.resource, lang=lang))
    return None


class _CaptionExplainer:
    """Explains the caption of the steps from `start` to the end of a session."""

    def __init__(self, session: Session, start: int, lang: str) -> None:
        self.session = session
        self.lang = lang
        self.narrative = build_narrative(get_world_after(session, start), session.history[start:])
        headline = compose_headline(self.narrative, lang)
        # A claim is one statement of a caption. If the headline names no cause, use the last claim.
        self.causes = list(headline.causes) or list(self.narrative.claims[-1:])
        self.results = list(headline.results)
        episodes = session._list_episodes()
        self.triggers = episodes[-1].triggers if episodes else ()
        self.reactions = ReactionExplainer(episodes, session.world, lang)

    def explain(self, with_rules: bool) -> CaptionAnswer:
        """Return the first answer that applies, from the most to the least important result."""
        major_results = [claim for claim in self.results if claim.priority > MINOR]
        new_placements = [
            claim for claim in major_results if not claim.key.startswith("result.running") and self._was_started(claim)
        ]
        answer = (
            self._explain_futile_click()
            or self._explain_resource(major_results, PROBLEM_CLAIMS)
            or self._explain_separation()
            or self._explain_outage(is_new=True)
            or self._explain_resource(new_placements, PLACEMENT_CLAIMS)
            or self._explain_node()
            or self._explain_quorum()
            or self._explain_outage(is_new=False)
            or self._explain_resource(self.causes, ("fail",))
            or self._explain_stay()
            or self._explain_join()
            or self._explain_resource(self.causes, ("added",))
            or self._explain_resource(self.results, (*PLACEMENT_CLAIMS, "result.stopped"))
        )
        return answer or self._explain_input(with_rules)

    def _explain_futile_click(self) -> CaptionAnswer | None:
        """Explain the state of the resource or node on which a click had no effect."""
        name = None if self.causes or self.results else find_click(self.narrative).get("target")
        explanation = self._ask_why(name) if name else None
        return _summarize(explanation) if explanation else None

    def _was_started(self, claim: Claim) -> bool:
        """Return whether the cluster started a resource of a claim during the captioned steps."""
        starts = (each for each in self.narrative.claims if each.key in (*START_KEYS, "promoted"))
        return any(start.resources[0] in claim.resources for start in starts)

    def _ask_why(self, name: str) -> Explanation | None:
        try:
            return self.session.why(name, lang=self.lang)
        except SessionError:  # The cluster no longer knows the name.
            return None

    def _summarize_reaction(self, reaction: Reaction, subject: str) -> CaptionAnswer:
        text = join_sentences([reaction.event, reaction.decider], self.lang)
        return CaptionAnswer(text, subject, reaction.settings, reaction.triggers)

    def _explain_resource(self, claims: Sequence[Claim], prefixes: tuple[str, ...]) -> CaptionAnswer | None:
        """Explain one resource of the claims whose keys have these prefixes, preferring one that a cause names."""
        matching = [claim for claim in claims if claim.key.startswith(prefixes)]
        # Promotions and failovers come first.
        matching.sort(key=lambda claim: claim.key not in ("promoted", "failed_over"))
        names = [name for claim in matching for name in claim.resources]
        if not names:
            return None
        explanation = self._ask_why(self._find_named_by_cause(names) or names[0])
        return _summarize(explanation) if explanation else None

    def _find_named_by_cause(self, names: Sequence[str]) -> str | None:
        """Return the resource among `names` that a cause refers to, trying the latest cause first."""
        # A cause may name a group or a clone, which stands for its primitives.
        members = self.session.replay.timeline(actions=1).configuration.members
        for cause in reversed(self.causes):
            for target in self._list_targets(cause):
                for name in members.get(target, ()):
                    if name in names:
                        return name
        return None

    def _explain_separation(self) -> CaptionAnswer | None:
        """Explain why a web server and its address are on different nodes."""
        for claim in self.results:
            if claim.key == "result.apart":
                server = claim.resources[0]
                return CaptionAnswer(translate("reaction.apart", self.lang, resource=server), server)
        return None

    def _explain_outage(self, *, is_new: bool) -> CaptionAnswer | None:
        """Explain an ongoing outage. With `is_new`, it must have begun during the captioned steps."""
        timeline = self.session.replay.timeline(actions=1)
        starts = [interval.start for interval in timeline.outage_reasons if interval.end is None]
        has_begun = any(round(start * 1000) >= self.narrative.before.time for start in starts)
        if is_new and not has_begun:
            return None
        return _explain_outage(self.session, self.lang)

    def _explain_node(self) -> CaptionAnswer | None:
        """Explain the last node that was fenced, could not be fenced, or is unclean."""
        for claim in reversed([*self.causes, *self.results]):
            if not claim.key.startswith(NODE_CLAIMS):
                continue
            explanation = self._ask_why(claim.nodes[0])
            if explanation and (explanation.reaction or explanation.is_problem):
                return _summarize(explanation)
        return None

    def _explain_quorum(self) -> CaptionAnswer | None:
        """Explain why a node has lost or gained quorum."""
        for claim in (*self.results, *self.causes):
            if claim.key in QUORUM_CLAIMS:
                node = claim.nodes[0]
                event = translate(f"reaction.event.{claim.key}", self.lang, node=node)
                trigger_kinds = NODE_LOSSES if claim.key == "quorum.lost" else ()
                return self._summarize_reaction(self.reactions.explain_membership(event, node, trigger_kinds), node)
        return None

    def _explain_stay(self) -> CaptionAnswer | None:
        """Explain why nothing has moved although something could have."""
        is_unchanged = any(claim.key == "result.unchanged" for claim in self.results)
        if not is_unchanged or not self.triggers:
            return None
        trigger = self.triggers[-1]
        names = self._list_targets(trigger) or [choose_resource(self.session.replay.timeline(actions=1))]
        if trigger.values.get("kind") == "order":  # An order constraint does not choose a node.
            return None
        explanation = self._ask_why(names[0])
        if explanation is None:
            return None
        # If the resource is stopped or has a problem, that matters more than why it stayed.
        is_running = explanation.situation == "running" and explanation.nodes
        if not is_running or explanation.hidden_cause or explanation.actual_state:
            return _summarize(explanation)
        return self._summarize_reaction(self.reactions.explain_stay(explanation, trigger), explanation.subject)

    def _list_targets(self, cause: Claim | Effect) -> list[str]:
        """Return the resources that a cause or its constraint names."""
        # A deleted constraint is only in the earlier CIB.
        for cib in (self.session.cib(), get_current_cib(self.narrative.before)):
            constraint = cib.by_id(cause.values.get("id", "")) if cib else None
            if constraint is not None and (name := constraint.get("rsc")):
                return [name]
        return list(cause.resources)

    def _explain_join(self) -> CaptionAnswer | None:
        """Explain why a node has joined the cluster or formed one."""
        for claim in self.results:
            if claim.key in ("joined", "cluster_formed"):
                fields = claim.format_fields(self.narrative.context, self.lang)
                event = translate(f"caption.{claim.key}", self.lang, **fields)
                node = claim.nodes[0]
                return self._summarize_reaction(self.reactions.explain_membership(event, node, JOIN_TRIGGERS), node)
        return None

    def _explain_input(self, with_rules: bool) -> CaptionAnswer:
        """Say that the cluster was idle, if it was. `with_rules` adds what the last input means for later events."""
        sentences = []
        settings: tuple[str, ...] = ()
        if self._was_idle():
            sentences.append(translate("reaction.idle", self.lang))
        for cause in (*self.results, *reversed(self.causes)):
            if with_rules and (key := _find_meaning(cause)):
                fields = cause.format_fields(self.narrative.context, self.lang)
                sentences.append(translate(key, self.lang, **fields))
                if cause.key in OPTION_CLAIMS:
                    settings = (cause.values["name"],)
                break
        names = (name for cause in reversed(self.causes) for name in (*cause.resources, *cause.nodes))
        subject = next(names, "")
        return CaptionAnswer(join_sentences(sentences, self.lang), subject, settings)

    def _was_idle(self) -> bool:
        """Return whether resources are running, and the cluster has only monitored them during the captioned steps."""
        records = (record for step in self.narrative.steps for record in step.records)
        has_acted = any(isinstance(record, OperationStartRecord | FenceRequestRecord) for record in records)
        is_running = any(resource.running for resource in self.narrative.last.resources)
        return is_running and not has_acted and is_only_monitoring(Simulation(self.session.world))


def _find_meaning(cause: Claim) -> str:
    """Return the key of the most specific message about what an input means, or "".

    For example, "meaning.option.no-quorum-policy.stop" is preferred to "meaning.option.no-quorum-policy".
    """
    key = f"meaning.{cause.key}"
    if cause.key in OPTION_CLAIMS:
        key = f"meaning.option.{cause.values['name']}"
    variant = str(cause.values.get("value") or cause.values.get("kind") or cause.values.get("process")).lower()
    for candidate in (f"{key}.{variant}", key):
        if has_message(candidate):
            return candidate
    return ""
