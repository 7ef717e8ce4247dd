"""Translates the scheduler's reasons for actions into the learner's language.

The scheduler uses a few fixed phrases, the same as Pacemaker in its logs and in ``crm_simulate``. The translation
explains the phrase and also quotes it, so that learners recognise it there.
"""

from __future__ import annotations

from hasim.i18n import CATALOGUE, say
from hasim.pacemaker.scheduler.reason import Reason, ReasonKind


def phrase(reason: Reason) -> str:
    """The key of the message that explains a reason; "" if there is none."""
    if reason == Reason(ReasonKind.REQUIRED, task="stonith"):
        return "reason.unfencing"
    key = f"reason.{reason.kind.name.lower().replace('_', '-')}"
    return key if key in CATALOGUE else ""


def told(reason: Reason, lang: str) -> str:
    """The explanation of a reason, followed by the reason itself; without an explanation, the reason alone."""
    key = phrase(reason)
    if not key:
        return str(reason)
    words = say(key, lang, resource=reason.resource, what=reason.what)
    return words if words == str(reason) else say("reason.both", lang, words=words, reason=reason)
