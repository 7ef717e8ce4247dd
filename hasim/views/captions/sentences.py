"""Join claims into sentences that fit in the diagram's caption area."""

from __future__ import annotations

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


def format_sentence(
    claims: Sequence[Claim], context: CaptionContext, lang: str, remark: str = "", *, is_abridged: bool = False
) -> str:
    """Join claims into one sentence that does not repeat its subject. `remark` precedes the final period.

    With `is_abridged`, the sentence starts by saying that other events came first.
    """
    groups: list[list[str]] = []
    previous = None
    for number, claim in enumerate(claims, 1):
        ending = "continued" if number < len(claims) else "state" if claim.key.startswith(STATE_KEYS) else "final"
        clause = _complete_clause(claim.format(context, lang), lang, ending, remark if number == len(claims) else "")
        template = get_template(f"caption.{claim.key}", lang)
        field = "what" if claim.resources else "node"
        prefix = translate("caption.clause.subject", lang, subject=claim.format_fields(context, lang)[field])
        is_subject = template.startswith(f"{{{field}}}") and clause.startswith(prefix)
        subject = (claim.resources, claim.resources or claim.nodes) if is_subject else None
        if subject is not None and subject == previous:
            groups[-1].append(clause.removeprefix(prefix).lstrip())
        else:  # Names keep their case.
            groups.append(
                [clause if groups or is_abridged or template.startswith("{") else clause[:1].upper() + clause[1:]]
            )
        previous = subject
    text = _join([_join(group, "same", lang) for group in groups], "last", lang)
    return CJK_SPACE.sub("", translate("caption.abridged", lang, text=text) if is_abridged else text)


def _complete_clause(clause: str, lang: str, ending: str, remark: str) -> str:
    """Add the ending to a clause unless it is a complete sentence."""
    if clause.endswith(translate("sentence.end", lang)):
        return clause
    stem, _, note = clause.partition("|")
    return translate(f"caption.clause.{ending}", lang, stem=stem, remark=note.replace("|", "") + remark)


def _join(clauses: Sequence[str], last_key: str, lang: str) -> str:
    text = clauses[0] if clauses else ""
    for number, clause in enumerate(clauses[1:], 2):
        text = translate(
            f"caption.clause.{last_key if number == len(clauses) else 'next'}", lang, text=text, clause=clause
        )
    return text
