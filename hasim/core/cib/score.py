"""Score arithmetic, parsing and formatting. See "Infinity Math" in Pacemaker Explained."""

from hasim.core.cib.value_parsing import parse_integer

INFINITY = 1_000_000
"""The score at or above which a value is treated as infinite."""

_TEXTS = {"INFINITY": INFINITY, "+INFINITY": INFINITY, "-INFINITY": -INFINITY}


def clip(score: int) -> int:
    """Clamp a score to the range from -INFINITY to INFINITY."""
    return max(-INFINITY, min(INFINITY, score))


def add(left: int, right: int) -> int:
    """Add two scores. -INFINITY overrides INFINITY, which overrides any finite score.

    >>> add(INFINITY, -INFINITY), add(INFINITY, -5), add(999_999, 7), add(2, 3)
    (-1000000, 1000000, 1000000, 5)
    """
    if left <= -INFINITY or right <= -INFINITY:
        return -INFINITY
    if left >= INFINITY or right >= INFINITY:
        return INFINITY
    total = left + right
    return total if -INFINITY < total < INFINITY else clip(total)


def parse_score(text: str | None, default: int = 0) -> int:
    """Parse a score, returning `default` if it is invalid. Node health colors are not handled here.

    >>> parse_score("INFINITY"), parse_score("-2000000"), parse_score("soon", 7)
    (1000000, -1000000, 7)
    """
    if text is None:
        return default
    if text in _TEXTS:
        return _TEXTS[text]
    number = parse_integer(text)
    return default if number is None else clip(number)


def format_score(score: int) -> str:
    """Format a score as the cluster tools do.

    >>> format_score(INFINITY), format_score(-INFINITY), format_score(-3)
    ('INFINITY', '-INFINITY', '-3')
    """
    if score >= INFINITY:
        return "INFINITY"
    return "-INFINITY" if score <= -INFINITY else str(score)
