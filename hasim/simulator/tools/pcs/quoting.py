"""Quote values in pcs output where necessary."""

from collections.abc import Iterable


def quote_if_needed(text: str, characters: str) -> str:
    """Quote text that contains any of `characters`, using single quotes if it contains double quotes."""
    if not set(characters) & set(text):
        return text
    if '"' not in text:
        return f'"{text}"'
    if "'" not in text:
        return f"'{text}'"
    return '"' + text.replace('"', '\\"') + '"'


def format_pairs(pairs: Iterable[tuple[str, str]]) -> list[str]:
    """Format pairs as `name=value`, quoting the parts that contain a space or an equals sign."""
    return [f"{quote_if_needed(name, '= ')}={quote_if_needed(value, '= ')}" for name, value in pairs]
