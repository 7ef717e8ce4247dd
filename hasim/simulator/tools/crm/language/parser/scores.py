"""Convert the scores and order kinds in statements to XML attributes."""

import re

from hasim.simulator.tools.crm.language.parser.cursor import TokenCursor

SCORE = re.compile(r"([^:]+):")
_NUMBER = re.compile(r"[+-]?(inf(inity)?|INF(INITY)?|[0-9]+)")
_WORDS = {"advisory": "0", "mandatory": "INFINITY"}


def _parse_number(score: str) -> str | None:
    if not _NUMBER.fullmatch(score):
        return None
    return re.sub("inf(inity)?|INF(INITY)?", "INFINITY", score)


def parse_score(score: str) -> dict[str, str]:
    """Convert a score to a ``score`` attribute, or to ``score-attribute`` if it names a node attribute."""
    number = _WORDS.get(score.lower()) or _parse_number(score)
    return {"score": number} if number is not None else {"score-attribute": score}


def parse_order_kind(cursor: TokenCursor, score: str) -> dict[str, str]:
    """Parse the kind or score of an order constraint. A score becomes a kind, except in dialect 1.1."""
    number = _parse_number(score)
    if number is not None and cursor.context.dialect.has_crmsh_2:
        return {"score": number}
    if number is not None:
        return {"kind": "Optional" if number == "0" else "Mandatory"}
    for kind in cursor.context.schema.kinds:
        if kind.lower() == score.lower():
            return {"kind": kind}
    raise cursor.make_error(f"Invalid kind: {score}")
