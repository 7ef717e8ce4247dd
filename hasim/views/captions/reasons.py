"""The deciding reason of a headline. It is the reason that "Why?" gives, in fewer words."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from hasim.explain.cause import Cause
from hasim.explain.live.reactions import Clause, ReactionExplainer
from hasim.i18n import has_message, translate
from hasim.views.captions.claims import START_KEYS, Claim
from hasim.views.captions.narrative import Narrative

REASON_KEYS: Final = ("move_requested", "ban", "constraint.added", "node.standby.on", "failure.threshold")
"""The claims that are themselves the reason for a placement, which spares running the scheduler again."""


class _BriefText(str):
    """A clause in the wording of the message ``caption.reason.<key>``."""


class _BriefExplainer(ReactionExplainer):
    """Keeps only the deciders that have a brief wording. The others repeat the headline, or need more room."""

    def describe_claim(self, claim: Claim) -> str:
        """Return the reason for a fencing, a lack of quorum, or the last start of a claim's first resource, or ""."""
        if claim.key in ("quorum.lost", "result.quorum"):
            return self.format_sentence(self.describe_quorum(claim.nodes[0]))
        reaction = None
        if claim.key == "fenced":
            reaction = self.explain_fencing(claim.nodes[0])
        elif claim.key in START_KEYS and (placement := self._find_placement(claim.resources[0], claim.nodes)):
            reaction = self.explain_outcome(*placement)
        elif claim.key == "result.split_brain" and (placement := self._find_placement(claim.resources[0], claim.nodes)):
            reaction = self._explain_duplicate(*placement, claim.nodes)
        return reaction.decider if reaction else ""

    def format_sentence(self, clauses: Sequence[Clause]) -> str:
        """Join the clauses that have a brief wording."""
        return super().format_sentence([clause for clause in clauses if isinstance(clause.text, _BriefText)])

    def _say(self, key: str, **fields: object) -> str:
        brief_key = f"caption.reason.{key.removeprefix('past_')}"  # One wording serves both tenses.
        if has_message(brief_key):
            return _BriefText(translate(brief_key, self.lang, **fields))
        return super()._say(key, **fields)

    def _describe_cause(self, cause: Cause, *, is_past: bool = False) -> Clause:
        if has_message(f"caption.reason.{cause.key}"):
            return Clause(self._say(cause.key, **cause.fields))
        return super()._describe_cause(cause, is_past=is_past)


def find_reason(narrative: Narrative, claims: Sequence[Claim], lang: str) -> str:
    """Return a short sentence on what decided the first of the claims for which one exists, or ""."""
    if any(claim.key in REASON_KEYS for claim in claims):
        return ""
    explainer = _BriefExplainer(narrative.episodes, narrative.steps[-1].world, lang)
    return next(filter(None, map(explainer.describe_claim, claims)), "")
