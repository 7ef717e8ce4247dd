"""Detect untranslated English in Japanese text."""

import re

_WORDS = re.compile(r"[A-Za-z][a-z']+(?:[ ,]+[A-Za-z][a-z']+){2,}")
"""A pattern for three or more consecutive words. Names, options, and Pacemaker terms have at most two."""


def find_english(text: str, *names: str) -> list[str]:
    """Return the sequences of English words in a text, ignoring the given names."""
    for name in sorted(names, key=len, reverse=True):
        text = text.replace(name, "_")
    return _WORDS.findall(text)
