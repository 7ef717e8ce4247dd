"""Join caption clauses into sentences, in the style that the catalog entry ``film.clause.style`` selects.

Independent clauses, as in English, are joined with semicolons. Chained clauses, as in Japanese, are stems that the
catalog completes as a continued or a final clause; text after "|" follows the ending. In both styles, a clause that
ends in a full stop is a sentence of its own.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from typing import Final

from hasim.i18n import join_sentences, translate

MAX_CHAINED_CLAUSES: Final = 3
"""The maximum number of chained clauses in one sentence."""
CJK_SPACE: Final = re.compile(r"(?<=[\u3000-\u9fff\uff00-\uffef]) (?=[\u3000-\u9fff\uff00-\uffef])")
"""A space between two CJK characters, left by a template that expected a Latin name."""


def has_chained_clauses(lang: str) -> bool:
    """Return whether the clauses of a language are stems that need an ending."""
    return translate("film.clause.style", lang) == "chained"


def join_clauses(clauses: Iterable[str], lang: str, names: Collection[str] = ()) -> str:
    """Join distinct clauses into sentences. A sentence that starts with one of the `names` is not capitalized."""
    distinct = [clause for clause in dict.fromkeys(clauses) if clause]
    if has_chained_clauses(lang):
        return _chain_clauses(distinct, lang)
    sentences: list[str] = []
    for clause in distinct:
        if sentences and not sentences[-1].endswith(".") and not clause.endswith("."):
            sentences[-1] += f"; {clause}"
        else:
            sentences.append(_capitalize(clause, names))
    return join_sentences((f"{sentence.removesuffix('.')}." for sentence in sentences), lang)


def _chain_clauses(clauses: list[str], lang: str) -> str:
    full_stop = translate("sentence.end", lang)
    sentences: list[str] = []
    chain: list[str] = []
    for index, clause in enumerate(clauses, 1):
        stem, _, remark = clause.partition("|")
        if stem.endswith(full_stop):
            sentences.append("".join([*chain, stem]))
            chain = []
        elif len(chain) + 1 == MAX_CHAINED_CLAUSES or index == len(clauses) or clauses[index].endswith(full_stop):
            sentences.append("".join([*chain, translate("film.clause.final", lang, stem=stem, remark=remark)]))
            chain = []
        else:
            chain.append(translate("film.clause.continued", lang, stem=stem, remark=remark))
    return CJK_SPACE.sub("", join_sentences(sentences, lang))


def _capitalize(text: str, names: Collection[str]) -> str:
    first = re.match(r"[\w.:-]*", text)
    return text if first is not None and first[0] in names else text[:1].upper() + text[1:]
