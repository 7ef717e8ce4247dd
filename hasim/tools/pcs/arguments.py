"""Parses the words of a command line: `name=value` words, and keywords that begin a group of words."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from hasim.tools.pcs.errors import PcsUsageError

__all__ = [
    "group_by_keyword",
    "parse_allowed_assignments",
    "parse_assignments",
    "parse_operations",
    "parse_option_pairs",
    "parse_resource_reference",
    "split_option",
]


def split_option(word: str, *, allow_empty: bool = True) -> tuple[str, str]:
    """Split a word `name=value`; raises UsageFault if it has another form."""
    if "=" not in word:
        raise PcsUsageError(f"missing value of '{word}' option")
    name, value = word.split("=", 1)
    if not name:
        raise PcsUsageError(f"missing key in '{word}' option")
    if not value and not allow_empty:
        raise PcsUsageError(f"value of '{name}' option is empty")
    return name, value


def parse_assignments(words: Sequence[str]) -> dict[str, str]:
    """Words `name=value` as a mapping; UsageFault if a name is given twice with different values."""
    found: dict[str, str] = {}
    for word in words:
        name, value = split_option(word)
        if found.setdefault(name, value) != value:
            raise PcsUsageError(f"duplicate option '{name}' with different values '{found[name]}' and '{value}'")
    return found


def parse_option_pairs(words: Sequence[str]) -> list[tuple[str, str]]:
    """Words `name=value` as pairs; other words are ignored."""
    return [(name, value) for word in words if "=" in word for name, value in [word.split("=", 1)]]


def parse_allowed_assignments(words: Sequence[str], allowed: Collection[str]) -> dict[str, str]:
    """Like `parse_assignments`, but UsageFault if a name is not among the allowed ones."""
    found = parse_assignments(words)
    unknown = sorted(set(found) - set(allowed))
    if unknown:
        plural = "s" if len(unknown) > 1 else ""
        listed = "', '".join(unknown)
        raise PcsUsageError(f"Unknown option{plural} '{listed}'")
    return found


def group_by_keyword(
    words: Sequence[str], keywords: Collection[str], *, repeat: bool = True
) -> dict[str, list[list[str]]]:
    """Keyword -> one list of words for each time that it occurs. Words before the first keyword are listed under ""."""
    found: dict[str, list[list[str]]] = {}
    current: list[str] | None = None
    for word in words:
        if word in keywords:
            if word in found and not repeat:
                raise PcsUsageError(f"'{word}' cannot be used more than once")
            current = []
            found.setdefault(word, []).append(current)
            continue
        if current is None:
            current = []
            found[""] = [current]
        current.append(word)
    return found


def parse_operations(found: Sequence[Sequence[str]]) -> list[dict[str, str]]:
    """The operations after the keyword `op`, each as a mapping of its options with its name under `name`.

    Several operations may follow a single `op`.
    """
    described: list[list[str]] = []
    for words in found:
        if not words:
            raise PcsUsageError("When using 'op' you must specify an operation name and at least one option")
        if "=" in words[0]:
            raise PcsUsageError("When using 'op' you must specify an operation name after 'op'")
        for word in words:
            if "=" in word:
                described[-1].append(word)
            else:
                described.append([f"name={word}"])
    if any(len(each) < 2 for each in described):
        raise PcsUsageError("When using 'op' you must specify an operation name and at least one option")
    return [parse_assignments(each) for each in described]


def parse_resource_reference(word: str) -> tuple[str, str]:
    """Parse a reference to a resource: ("resource", id), or ("regexp", pattern) for `regexp%...`."""
    kind, sign, rest = word.partition("%")
    if not sign or not kind:
        return "resource", rest if sign else word
    if kind not in ("resource", "regexp"):
        raise PcsUsageError(f"'{kind}' is not an allowed type for '{word}', use regexp, resource")
    return kind, rest
