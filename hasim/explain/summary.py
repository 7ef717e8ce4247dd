"""Measure how much of a text is shown at first."""

from collections.abc import Sequence
from typing import Final

from hasim.i18n import join_sentences, split_sentences, translate
from hasim.i18n.display import measure_width

MAX_LEAD_WIDTH: Final = 180
"""The length up to which a second sentence is shown at first, in half-width characters."""
JAPANESE_WORD_WIDTH: Final = 7
"""The half-width characters that Japanese needs for one English word."""


def split_lead(text: str, lang: str) -> tuple[str, str]:
    """Return the first sentence of a text, with the second one if both are short, and the rest.

    A sentence that announces a reason stays with the next one, which gives it.

    >>> split_lead("One. Two. Three.", "en")
    ('One. Two.', 'Three.')
    """
    sentences = split_sentences(text)
    first, second, *_ = [*sentences, "", ""]
    announcement = translate("summary.announcement", lang)  # In English, "following reason".
    do_both_fit = measure_width(first) + measure_width(second) <= MAX_LEAD_WIDTH
    if do_both_fit:
        includes_second = announcement not in second  # Otherwise, it belongs with the third.
    else:
        includes_second = announcement in first
    count = 2 if includes_second else 1
    return join_sentences(sentences[:count], lang), join_sentences(sentences[count:], lang)


def fit_clauses(full: Sequence[str], brief: Sequence[str], room: int, lang: str, least: int = 1) -> list[str]:
    """Return the fullest wording of some clauses that has at most `room` words.

    Clauses are shortened from the last to the first. If that is not enough, those after the first `least` are counted.

    >>> fit_clauses(["a b c", "d e f"], ["a", "d"], 4, "en")
    ['a b c', 'd']
    >>> fit_clauses(["a b c", "d e f g h i j"], ["a", "d e f g h i"], 6, "en")
    ['a', 'there is 1 more cause']
    """
    wordings = [[*full[:kept], *brief[kept:]] for kept in range(len(full), -1, -1)]
    for shown in range(len(full) - 1, least - 1, -1):
        wordings.append([*brief[:shown], translate("explanation.more-causes", lang, count=len(full) - shown)])
    return next((each for each in wordings if count_words(" ".join(each), lang) <= room), wordings[-1])


def count_words(text: str, lang: str) -> int:
    """Return the number of words in a text. Japanese has no spaces, so its width stands in for them."""
    if lang == "ja":
        return measure_width(text) // JAPANESE_WORD_WIDTH
    return len(text.split())
