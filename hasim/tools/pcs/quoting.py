"""Quotes values in pcs's output where they need it."""

from __future__ import annotations

from collections.abc import Iterable


def quote_if_needed(text: str, characters: str) -> str:
    """Return the text in quotes if it contains any of the characters; in single quotes if it contains double ones."""
    if not set(characters) & set(text):
        return text
    if '"' not in text:
        return f'"{text}"'
    if "'" not in text:
        return f"'{text}'"
    return '"' + text.replace('"', '\\"') + '"'


def format_pairs(pairs: Iterable[tuple[str, str]]) -> list[str]:
    """`name=value` texts, quoted where they contain a space or an equals sign."""
    return [f"{quote_if_needed(name, '= ')}={quote_if_needed(value, '= ')}" for name, value in pairs]
