"""The two short sentences with which an explanation starts."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Final

from hasim.explain.cause import format_names
from hasim.explain.explanation import Explanation, describe_links
from hasim.i18n import get_template, has_message, join_sentences, split_sentences, translate
from hasim.i18n.display import measure_width

MAX_LEAD_WIDTH: Final = 180
"""The length up to which a second sentence is shown at first, in half-width characters."""
MAX_CAUSE_WIDTH: Final = 80
"""The length up to which a cause keeps its details in parentheses, in half-width characters."""
PARENTHESES: Final = re.compile(r" \((?:[^()]|\([^()]*\))*\)|（(?:[^（）]|（[^（）]*）)*）")


def split_lead(text: str, lang: str) -> tuple[str, str]:
    """Return the first sentence of a text, with the second one if both are short, and the rest.

    A sentence that announces a reason stays with the next one, which gives it.

    >>> split_lead("One. Two. Three.", "en")
    ('One. Two.', 'Three.')
    """
    sentences = split_sentences(text)
    count = 2 if sum(map(measure_width, sentences[:2])) <= MAX_LEAD_WIDTH else 1
    if translate("summary.announcement", lang) in "".join(sentences[count - 1 : count]):
        count = 3 - count
    return join_sentences(sentences[:count], lang), join_sentences(sentences[count:], lang)


def summarize_explanation(explanation: Explanation) -> str:
    """Return one sentence for what happened to the subject, or else its state, and one for the main cause.

    If the cause is a fault that prevents fencing, a sentence in between says why recovery depends on it.

    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> session.kill("httpd")
    >>> summarize_explanation(session.why("httpd"))  # doctest: +ELLIPSIS
    'The cluster restarted httpd on node1 at ... because httpd was killed on node1. The monitor, ...'
    """
    lang, reaction = explanation.lang, explanation.reaction
    if reaction and reaction.decider:
        return join_sentences([reaction.event, reaction.decider], lang)
    key = f"summary.{explanation.situation}"
    if not has_message(key):
        present = replace(explanation, reaction=None).cause.removeprefix(explanation.symptom).strip()
        if reaction:
            return join_sentences([reaction.event, split_sentences(present)[0]], lang)
        return split_lead(present, lang)[0]
    state = reaction.event if reaction else translate(key, lang, subject=explanation.subject, **explanation.fields)
    # What the cluster cannot see, or was told by mistake, matters more than the scheduler's reason.
    decisive = explanation.hidden_cause or explanation.agent_error or explanation.mistake
    decisive = decisive or ("" if explanation.lasting_cause else explanation.actual_state)
    if not decisive:
        return join_sentences([state, _summarize_cause(explanation)], lang)
    return join_sentences([state, _describe_fencing_wait(explanation), split_sentences(decisive)[0]], lang)


def _describe_fencing_wait(explanation: Explanation) -> str:
    """Return the sentence that links a lost resource to a fault of the fence device, or "" if it does not wait."""
    if not explanation.reaction or not explanation.causes:
        return ""
    lang, cause = explanation.lang, explanation.causes[0]
    if not cause.key.startswith("unfenced"):
        return ""
    return translate("summary.unfenced", lang, subject=explanation.subject, nodes=format_names(cause.nodes, lang))


def _summarize_cause(explanation: Explanation) -> str:
    """Return the main cause as one sentence, with the dependency through which it applies, or ""."""
    if not explanation.causes:
        return ""
    lang, cause = explanation.lang, explanation.lasting_cause or explanation.causes[0]
    key = f"summary.cause.{cause.key}"
    clause = translate(key, lang, **cause.fields) if has_message(key) else cause.describe(lang)
    remark = "".join(describe_links([cause], lang)[:1])
    if explanation.is_problem and (more := len(explanation.causes) - 1):
        remark = translate("explanation.more-causes", lang, count=more)
    if remark or measure_width(clause) > MAX_CAUSE_WIDTH:
        clause = PARENTHESES.sub("", clause)
    clause = split_sentences(clause)[0].removesuffix(translate("sentence.end", lang))
    # Names keep their case. A term is a phrase, such as "the constraint ...". Japanese has no sentence case.
    if lang != "ja" and not re.match(
        r"\{(?!term\})", get_template(key if has_message(key) else f"explain.{cause.key}", lang)
    ):
        clause = clause[:1].upper() + clause[1:]
    return translate("summary.reason.with_remark" if remark else "summary.reason", lang, clause=clause, remark=remark)
