"""Join claims into sentences that fit in the diagram's caption area."""

import re
from collections.abc import Callable, Iterable, Sequence
from typing import Final

from hasim.i18n import get_template, join_sentences, translate
from hasim.views.captions.claims import STATE_KEYS, Claim
from hasim.views.captions.context import CaptionContext

MAX_WIDTH: Final = 128
"""The length of two lines in a narrow panel, in half-width characters."""
CJK_SPACE: Final = re.compile(r"(?<=[\u3000-\u9fff\uff00-\uffef]) (?=[\u3000-\u9fff\uff00-\uffef])")
"""Matches a space between two CJK characters, which occurs if a template expected a name in Latin script."""


def select_fitting(
    required: Iterable[Claim], ranked: Iterable[Claim], fits: Callable[[Sequence[Claim]], bool]
) -> list[Claim]:
    """Return the `required` claims, plus as many of the `ranked` claims as fit, in rank order."""
    taken = list(required)
    for claim in ranked:
        if claim not in taken and fits([*taken, claim]):
            taken.append(claim)
    return taken


def format_sentences(claims: Iterable[Claim], context: CaptionContext, lang: str) -> str:
    """Format each distinct claim as a separate sentence."""
    return join_sentences(dict.fromkeys(format_sentence([claim], context, lang) for claim in claims), lang)


def format_sentence(claims: Sequence[Claim], context: CaptionContext, lang: str, remark: str = "") -> str:
    """Join claims into one sentence that does not repeat its subject. `remark` precedes the final period."""
    groups: list[list[str]] = []  # The clauses of a group share their subject.
    previous_subject = None
    for number, claim in enumerate(claims, 1):
        text = claim.format(context, lang)
        if number < len(claims):
            clause = _complete_clause(text, lang, "continued", remark="")
        else:
            ending = "state" if claim.key in STATE_KEYS else "final"
            clause = _complete_clause(text, lang, ending, remark)

        # Find the subject, if the clause begins with one.
        template = get_template(f"caption.{claim.key}", lang)
        field = "what" if claim.resources else "node"
        subject_text = translate("caption.clause.subject", lang, subject=claim.format_fields(context, lang)[field])
        subject = None
        if template.startswith("{" + field + "}") and clause.startswith(subject_text):
            subject = (field, claim.resources or claim.nodes)

        begins_with_name = template.startswith("{")  # A name keeps its case.
        if subject is not None and subject == previous_subject:
            groups[-1].append(clause.removeprefix(subject_text).lstrip())
        elif not groups and not begins_with_name:
            groups.append([clause[:1].upper() + clause[1:]])
        else:
            groups.append([clause])
        previous_subject = subject

    # In English, clauses with the same subject are joined by "and", and the groups by ", and".
    joined_groups = [_join(group, last_key="same", lang=lang) for group in groups]
    text = _join(joined_groups, last_key="last", lang=lang)
    return CJK_SPACE.sub("", text)


def _complete_clause(clause: str, lang: str, ending: str, remark: str) -> str:
    """Add the ending to a clause unless it is a complete sentence."""
    if clause.endswith(translate("sentence.end", lang)):
        return clause
    stem, _, note = clause.partition("|")  # In a message, "|" separates the clause from a remark of its own.
    return translate(f"caption.clause.{ending}", lang, stem=stem, remark=note.replace("|", "") + remark)


def _join(clauses: Sequence[str], last_key: str, lang: str) -> str:
    """Join clauses into one text. `last_key` selects the conjunction before the last one.

    In English, "same" gives "a, b and c", and "last" gives "a, b, and c".
    """
    if not clauses:
        return ""
    text = clauses[0]
    for number, clause in enumerate(clauses[1:], 2):
        key = last_key if number == len(clauses) else "next"
        text = translate(f"caption.clause.{key}", lang, text=text, clause=clause)
    return text
