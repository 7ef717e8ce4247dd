"""The full and the brief wording of a reason, and the sentences of a reaction."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from hasim.explain import categories
from hasim.explain.cause import Cause, format_names, join_clauses
from hasim.explain.explanation import MAX_REACTION_WORDS, Reaction
from hasim.explain.live.history import format_time
from hasim.explain.live.triggers import join_triggers, merge_triggers, select_triggers
from hasim.explain.summary import count_words, fit_clauses
from hasim.i18n import has_message, translate
from hasim.replay.history.effects import Effect
from hasim.replay.history.episodes import NODE_LOSSES, Episode, Outcome
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.status.viewpoint import is_outside_partition
from hasim.simulator.stack.world import World

_ORIGINAL_WORDING: Final = re.compile(r" ?[\[［][a-z][^]］]*[]］]")
"""Pacemaker's own words for a reason, which only the details need."""


class Clause(NamedTuple):
    """A part of the second sentence, the Pacemaker option that it is about, and the ids that it rests on."""

    text: str
    setting: str = ""
    elements: tuple[str, ...] = ()
    brief: str = ""
    """The same in a few words, or "" if that would add nothing to a caption."""
    is_obstacle: bool = False
    cause: Cause | None = None
    """The scheduler's cause that the clause describes, if any."""

    @property
    def is_tie(self) -> bool:
        """Whether the clause is about equal scores."""
        return self.cause is not None and self.cause.key in categories.EQUAL_SCORES


@dataclass(frozen=True, slots=True)
class ReactionWriter:
    """A writer of sentences about how the cluster reacted in each episode. `world` is the state after the last one."""

    episodes: Sequence[Episode]
    world: World
    lang: str

    def tell(
        self,
        event: str,
        triggers: Sequence[Effect],
        clauses: Sequence[Clause],
        about: Sequence[str] = (),
    ) -> Reaction:
        """Return a reaction with one sentence for an event and its triggers, and one for the reasons in `clauses`.

        Of many triggers, those that concern the names in `about` are kept.
        """
        merged = merge_triggers(triggers)
        # Say "because" only for a single, specific trigger. The kind "command" only says that some command ran.
        is_cause = len(merged) == 1 and merged[0].kind != "command"
        conjunction = "because" if is_cause else "after"

        # Drop the second trigger if the text is too long with it.
        for trigger_count in (2, 1):
            named = select_triggers(merged, about, trigger_count)
            if named:
                event_sentence = self._translate(conjunction, event=event, trigger=join_triggers(named, self.lang))
            else:
                event_sentence = self._translate("without_trigger", event=event)
            room = MAX_REACTION_WORDS - count_words(event_sentence, self.lang)
            if count_words(self._join(clauses), self.lang) <= room:
                break
        decider, rest = self._fit_reasons(clauses, room)

        # Collect the Pacemaker options that decided. A failure expires because of failure-timeout.
        settings = [clause.setting for clause in clauses if clause.setting]
        if any(trigger.kind == "expired" for trigger in named):
            settings.insert(0, "failure-timeout")
        brief = self.format_sentence(clauses[:2], brief=True)
        return Reaction(self._capitalize(event_sentence), decider, tuple(settings), tuple(triggers), brief, rest)

    def _fit_reasons(self, clauses: Sequence[Clause], room: int) -> tuple[str, str]:
        """Return a sentence with the reasons that fit into `room` words, and one with the others.

        Obstacles are shortened and then counted, because a node that is left out would look usable.
        """
        if len(clauses) > 1 and clauses[0].is_obstacle:
            full = [self._join([clause]) for clause in clauses]
            brief = [clause.brief for clause in clauses]
            texts = fit_clauses(full, brief, room, self.lang)
            shown = [Clause(text) for text in texts]
            rest = [clause for clause, *own in zip(clauses, full, brief, strict=True) if set(own).isdisjoint(texts)]
            return self.format_sentence(shown), self.format_sentence(rest)
        count = len(clauses)
        while count > 1 and count_words(self._join(clauses[:count]), self.lang) > room:
            count -= 1
        return self.format_sentence(clauses[:count]), self.format_sentence(clauses[count:])

    def format_sentence(self, clauses: Sequence[Clause], *, brief: bool = False) -> str:
        """Join clauses, or their brief wordings, into a sentence, which is empty if there are none."""
        if brief:
            clauses = [Clause(clause.brief) for clause in clauses if clause.brief]
        if not clauses:
            return ""
        return self._capitalize(self._join(clauses)) + translate("sentence.end", self.lang)

    def _describe_outcome(self, episode: Episode, outcome: Outcome, clauses: Sequence[Clause]) -> Reaction:
        """Return the reaction that describes an outcome, its triggers, and the reasons in `clauses`."""
        when = format_time(self.world, outcome.time)
        triggers = episode.find_triggers(outcome)
        losses = [trigger for trigger in triggers if trigger.kind.startswith(NODE_LOSSES)]
        lost_nodes = {node for trigger in losses for node in trigger.nodes}
        # A move away from a healthy node must not read as a failover from the lost one.
        is_origin_lost = outcome.origin in lost_nodes or is_outside_partition(outcome.decision.cib, outcome.origin)
        key = "moved.from" if losses and outcome.origin and not is_origin_lost else outcome.kind
        fields = {"resource": outcome.resource, "node": outcome.node, "origin": outcome.origin, "when": when}
        about = (outcome.resource, outcome.node, outcome.origin)
        return self.tell(self._translate(f"event.{key}", **fields), triggers, clauses, about)

    def _build_clause(self, key: str, setting: str = "", **fields: object) -> Clause:
        """Return the clause with the messages ``reaction.<key>`` and, if it exists, ``brief.<key>``."""
        brief_key = f"brief.{key.removeprefix('past_')}"  # One wording serves both tenses.
        brief = translate(brief_key, self.lang, **fields) if has_message(brief_key) else ""
        return Clause(self._translate(key, **fields), setting, brief=brief)

    def _translate(self, key: str, **fields: object) -> str:
        return translate(f"reaction.{key}", self.lang, **fields)

    def _join(self, clauses: Sequence[Clause]) -> str:
        texts = (_ORIGINAL_WORDING.sub("", clause.text) for clause in clauses)
        return join_clauses(texts, self.lang)

    def _capitalize(self, text: str) -> str:
        """Capitalize the first word, unless it is the name of a node, resource, or option."""
        word = text.partition(" ")[0].rstrip(",")
        cib = get_current_cib(self.world)
        is_name = word in self.world.machines or (cib is not None and cib.by_id(word) is not None)
        if is_name or not word.isalpha() or self.lang == "ja":
            return text
        return text[0].upper() + text[1:]

    def _describe_cause(self, cause: Cause, *, is_past: bool = False) -> Clause:
        """Describe a cause, together with the dependency through which it applies.

        With `is_past`, what may have changed without a change of the configuration is put in the past tense.
        """
        texts = [cause.dependency.describe(self.lang)] if cause.dependency else []
        # If the resource only followed another one whose scores were tied, the dependency alone explains the past.
        is_tie_of_other_resource = cause.links and cause.key in categories.TIE
        if not (is_past and is_tie_of_other_resource):
            texts.append(self._describe_fully(cause, is_past=is_past))
        constraint_ids = [link.id for link in cause.links]
        return Clause(
            text=join_clauses(texts, self.lang),
            setting=cause.settings[0] if cause.settings else "",
            elements=(*cause.elements, *constraint_ids),
            brief=self._describe_briefly(cause, is_past=is_past),
            cause=cause,
        )

    def _describe_fully(self, cause: Cause, *, is_past: bool) -> str:
        """Describe a cause, preferring a message without score totals or in the past tense where one applies."""
        # "rival" is the total score of the losing node. Unless that is 0, the reader needs both totals.
        can_omit_totals = cause.fields.get("rival") == "0"
        key = f"reaction.cause.{cause.key}" if can_omit_totals else f"reaction.past.{cause.key}"
        if (can_omit_totals or is_past) and has_message(key) and not cause.is_merged:
            return translate(key, self.lang, **cause.fields, nodes=format_names(cause.nodes, self.lang))
        return cause.describe(self.lang)

    def _describe_briefly(self, cause: Cause, *, is_past: bool) -> str:
        """Describe a cause in a few words for a caption, or return "" if the trigger makes it evident."""
        text = cause.describe(self.lang, brief=True)
        if is_past:
            # Of the past causes, only a preference for a node adds anything to the trigger.
            return text if cause.key == "preferred" else ""
        # The diagram shows groups, so only a dependency through a constraint is named. An ordering may lack an id.
        link = cause.dependency
        if link and (link.id or link.key in ("after", "depends")) and not link.is_implicit:
            return join_clauses([link.describe(self.lang), text], self.lang)
        return text
