"""Measure how much of a text is shown at first."""

from __future__ import annotations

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


def count_words(text: str, lang: str) -> int:
    """Return the number of words in a text. Japanese has no spaces, so its width stands in for them."""
    if lang == "ja":
        return measure_width(text) // JAPANESE_WORD_WIDTH
    return len(text.split())
