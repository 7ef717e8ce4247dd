"""Join captions into sentences that fit in the diagram's caption area."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from typing import Final

from hasim.i18n import get_template, join_sentences, translate
from hasim.views.animation.caption_context import CaptionContext
from hasim.views.animation.captions import Caption

MAX_WIDTH: Final = 128
"""The length of two lines in a narrow panel, in half-width characters."""
CJK_SPACE: Final = re.compile(r"(?<=[\u3000-\u9fff\uff00-\uffef]) (?=[\u3000-\u9fff\uff00-\uffef])")
"""Matches a space between two CJK characters, which occurs if a template expected a name in Latin script."""


def select_fitting(
    required: Iterable[Caption], ranked: Iterable[Caption], fits: Callable[[Sequence[Caption]], bool]
) -> list[Caption]:
    """Return the `required` captions, plus as many of the `ranked` captions as fit, in rank order."""
    taken = list(required)
    for caption in ranked:
        if caption not in taken and fits([*taken, caption]):
            taken.append(caption)
    return taken


def format_sentences(captions: Iterable[Caption], context: CaptionContext, lang: str) -> str:
    """Format each distinct caption as a separate sentence."""
    return join_sentences(dict.fromkeys(format_sentence([caption], context, lang) for caption in captions), lang)


def format_sentence(captions: Sequence[Caption], context: CaptionContext, lang: str, remark: str = "") -> str:
    """Join captions into one sentence that does not repeat its subject. `remark` precedes the final period."""
    groups: list[list[str]] = []
    previous = None
    for number, caption in enumerate(captions, 1):
        clause = _complete_clause(caption.format(context, lang), lang, is_last=number == len(captions), remark=remark)
        template = get_template(f"caption.{caption.key}", lang)
        field = "what" if caption.resources else "node"
        prefix = translate("caption.clause.subject", lang, subject=caption.format_fields(context, lang)[field])
        is_subject = template.startswith(f"{{{field}}}") and clause.startswith(prefix)
        subject = (caption.resources, caption.resources or caption.nodes) if is_subject else None
        if subject is not None and subject == previous:
            groups[-1].append(clause.removeprefix(prefix).lstrip())
        else:  # Names keep their case.
            groups.append([clause if groups or template.startswith("{") else clause[:1].upper() + clause[1:]])
        previous = subject
    return CJK_SPACE.sub("", _join([_join(group, "same", lang) for group in groups], "last", lang))


def _complete_clause(clause: str, lang: str, *, is_last: bool, remark: str) -> str:
    """Add the ending to a clause unless it is a complete sentence."""
    if clause.endswith(translate("sentence.end", lang)):
        return clause
    stem, _, note = clause.partition("|")
    if is_last:
        return translate("caption.clause.final", lang, stem=stem, remark=note + remark)
    return translate("caption.clause.continued", lang, stem=stem, remark=note)


def _join(clauses: Sequence[str], last_key: str, lang: str) -> str:
    text = clauses[0] if clauses else ""
    for number, clause in enumerate(clauses[1:], 2):
        text = translate(
            f"caption.clause.{last_key if number == len(clauses) else 'next'}", lang, text=text, clause=clause
        )
    return text
