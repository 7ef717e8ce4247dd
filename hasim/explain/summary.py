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
    announcement = translate("summary.announcement", lang)
    if measure_width(first) + measure_width(second) <= MAX_LEAD_WIDTH:
        count = 1 if announcement in second else 2  # Both fit, but the second may belong with the third.
    else:
        count = 2 if announcement in first else 1  # Only one fits, but it may need the second.
    return join_sentences(sentences[:count], lang), join_sentences(sentences[count:], lang)


def count_words(text: str, lang: str) -> int:
    """Return the number of words in a text. Japanese has no spaces, so its width stands in for them."""
    if lang == "ja":
        return measure_width(text) // JAPANESE_WORD_WIDTH
    return len(text.split())
