"""Joins clauses to sentences.

A clause is written as in the middle of a sentence. An English one is in the past tense. A Japanese one ends in the form
that can be followed by a comma or completed by ました; text after a | is placed after that ending. A clause that ends
in a full stop is a sentence of its own.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from typing import Final

MAX_JA_CLAUSES: Final = 3
"""The greatest number of Japanese clauses in one sentence."""
JA_PAST_ENDING: Final = "ました"
JA_SPACE: Final = re.compile(r"(?<=[\u3000-\u9fff\uff00-\uffef]) (?=[\u3000-\u9fff\uff00-\uffef])")
"""A space between two Japanese characters, left by a template that expected a Latin name."""


def join_clauses(clauses: Iterable[str], lang: str, names: Collection[str] = ()) -> str:
    """The clauses as finished text; a sentence that begins with one of the `names` does not capitalise it."""
    found = [each for each in dict.fromkeys(clauses) if each]
    if lang != "ja":
        finished: list[str] = []
        for clause in found:
            if finished and not finished[-1].endswith(".") and not clause.endswith("."):
                finished[-1] += f"; {clause}"
            else:
                finished.append(_capitalize(clause, names))
        return join_sentences((f"{each.removesuffix('.')}." for each in finished), lang)
    made, open_ = "", 0
    for index, clause in enumerate(found, 1):
        stem, _, remark = clause.partition("|")
        open_ += 1
        if stem.endswith("。"):
            made, open_ = made + stem, 0
        elif open_ == MAX_JA_CLAUSES or index == len(found) or found[index].endswith("。"):
            made, open_ = f"{made}{stem}{JA_PAST_ENDING}{remark}。", 0
        else:
            made += f"{stem}{remark}、"
    return JA_SPACE.sub("", made)


def join_sentences(finished: Iterable[str], lang: str) -> str:
    """Finished sentences, one after the other."""
    return ("" if lang == "ja" else " ").join(filter(None, finished))


def _capitalize(words: str, names: Collection[str]) -> str:
    first = re.match(r"[\w.:-]*", words)
    return words if first is not None and first[0] in names else words[:1].upper() + words[1:]
