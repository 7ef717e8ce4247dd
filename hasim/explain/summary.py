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
    first, second, *_ = [*sentences, "", ""]
    announcement = translate("summary.announcement", lang)
    if measure_width(first) + measure_width(second) <= MAX_LEAD_WIDTH:
        count = 1 if announcement in second else 2  # Both fit, but the second may belong with the third.
    else:
        count = 2 if announcement in first else 1  # Only one fits, but it may need the second.
    return join_sentences(sentences[:count], lang), join_sentences(sentences[count:], lang)


def summarize_explanation(explanation: Explanation) -> str:
    """Return one sentence for what happened to the subject, or else its state, and one for the main cause.

    If the cause is a fault that prevents fencing, they also say why recovery depends on it.

    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> session.kill("httpd")
    >>> summarize_explanation(session.why("httpd"))  # doctest: +ELLIPSIS
    'The cluster restarted httpd on node1 at ... because httpd was killed on node1. The monitor, ...'
    """
    lang, reaction = explanation.lang, explanation.reaction
    # A recorded reaction says it all, unless the resource is down for a reason that the reaction does not know.
    if reaction and (reaction.decider or explanation.situation == "running"):
        return join_sentences([reaction.event, reaction.decider], lang)
    # A situation without a short message of its own is summarized by the start of the full first line.
    key = f"summary.{explanation.situation}"
    if not has_message(key):
        present = replace(explanation, reaction=None).cause.removeprefix(explanation.symptom).strip()
        if reaction:
            return join_sentences([reaction.event, split_sentences(present)[0]], lang)
        lead, _ = split_lead(present, lang)
        return lead
    state = reaction.event if reaction else translate(key, lang, subject=explanation.subject, **explanation.fields)
    # What the cluster cannot see, or was told by mistake, matters more than the scheduler's reason.
    decisive = explanation.hidden_cause or explanation.agent_error or explanation.mistake
    if not decisive and not explanation.lasting_cause:
        decisive = explanation.actual_state
    if not decisive:
        return join_sentences([state, _summarize_cause(explanation)], lang)
    return _join_with_obstacle(explanation, state, split_sentences(decisive)[0])


def _join_with_obstacle(explanation: Explanation, state: str, obstacle: str) -> str:
    """Join two sentences. If a lost resource waits for fencing, add the clause that links it to the obstacle."""
    lang, causes = explanation.lang, explanation.causes
    waits_for_fencing = explanation.reaction and causes and causes[0].key.startswith("unfenced")
    if not waits_for_fencing:
        return join_sentences([state, obstacle], lang)
    event = state.removesuffix(translate("sentence.end", lang))
    nodes = format_names(causes[0].nodes, lang)
    return translate("summary.unfenced", lang, event=event, subject=explanation.subject, nodes=nodes, obstacle=obstacle)


def _summarize_cause(explanation: Explanation) -> str:
    """Return the main cause as one sentence, with the dependency through which it applies, or ""."""
    if not explanation.causes:
        return ""
    lang = explanation.lang
    cause = explanation.lasting_cause or explanation.causes[0]

    # Prefer the short wording of the cause, if there is one.
    key = f"summary.cause.{cause.key}"
    if has_message(key):
        clause = translate(key, lang, **cause.fields)
    else:
        key = f"explain.{cause.key}"
        clause = cause.describe(lang)

    # The remark counts the other causes of a problem, or else names the first dependency.
    other_count = len(explanation.causes) - 1
    if explanation.is_problem and other_count:
        remark = translate("explanation.more-causes", lang, count=other_count)
    else:
        remark = next(iter(describe_links([cause], lang)), "")

    # Cut the clause down to one short sentence without its period.
    if remark or measure_width(clause) > MAX_CAUSE_WIDTH:
        clause = PARENTHESES.sub("", clause)
    clause = split_sentences(clause)[0].removesuffix(translate("sentence.end", lang))
    if lang != "ja" and not _starts_with_name(get_template(key, lang)):  # Japanese has no sentence case.
        clause = clause[:1].upper() + clause[1:]
    return translate("summary.reason.with_remark" if remark else "summary.reason", lang, clause=clause, remark=remark)


def _starts_with_name(template: str) -> bool:
    """Return whether a message starts with a name, which keeps its case. A term is a phrase, not a name."""
    return template.startswith("{") and not template.startswith("{term}")
