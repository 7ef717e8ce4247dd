"""Converts typed scores and kinds into XML attributes."""

from __future__ import annotations

import re

from hasim.tools.crmsh.parser.cursor import Cursor

SCORE = re.compile(r"([^:]+):")
_NUMBER = re.compile(r"[+-]?(inf(inity)?|INF(INITY)?|[0-9]+)")
_WORDS = {"advisory": "0", "mandatory": "INFINITY"}


def _number(score: str) -> str | None:
    if not _NUMBER.fullmatch(score):
        return None
    return re.sub("inf(inity)?|INF(INITY)?", "INFINITY", score)


def score_attribute(score: str) -> dict[str, str]:
    """The attribute for a score: ``score``, or ``score-attribute`` if it is the name of a node attribute."""
    number = _WORDS.get(score.lower()) or _number(score)
    return {"score": number} if number is not None else {"score-attribute": score}


def order_attribute(cursor: Cursor, score: str) -> dict[str, str]:
    """The attribute for the kind or score of an order constraint; a score becomes a kind, except in crmsh of 1.1."""
    number = _number(score)
    if number is not None and cursor.around.dialect.has_crmsh_2:
        return {"score": number}
    if number is not None:
        return {"kind": "Optional" if number == "0" else "Mandatory"}
    for kind in cursor.around.schema.kinds:
        if kind.lower() == score.lower():
            return {"kind": kind}
    raise cursor.fault(f"Invalid kind: {score}")
