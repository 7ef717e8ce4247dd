"""Parse `name=value` arguments and the keywords that group them."""

from collections.abc import Collection, Sequence

from hasim.simulator.tools.pcs.errors import PcsUsageError


def split_option(word: str, *, allow_empty: bool = True) -> tuple[str, str]:
    """Split a `name=value` argument. Raises PcsUsageError if it is malformed."""
    if "=" not in word:
        raise PcsUsageError(f"missing value of '{word}' option")
    name, value = word.split("=", 1)
    if not name:
        raise PcsUsageError(f"missing key in '{word}' option")
    if not value and not allow_empty:
        raise PcsUsageError(f"value of '{name}' option is empty")
    return name, value


def parse_assignments(words: Sequence[str]) -> dict[str, str]:
    """Parse `name=value` words into a mapping. Raises PcsUsageError if a name has conflicting values."""
    assignments: dict[str, str] = {}
    for word in words:
        name, value = split_option(word)
        if assignments.setdefault(name, value) != value:
            raise PcsUsageError(f"duplicate option '{name}' with different values '{assignments[name]}' and '{value}'")
    return assignments


def parse_option_pairs(words: Sequence[str]) -> list[tuple[str, str]]:
    """Parse `name=value` words into pairs, ignoring other words."""
    return [(name, value) for word in words if "=" in word for name, value in [word.split("=", 1)]]


def parse_allowed_assignments(words: Sequence[str], allowed: Collection[str]) -> dict[str, str]:
    """Parse arguments like `parse_assignments`, and raise PcsUsageError if a name is not in `allowed`."""
    assignments = parse_assignments(words)
    unknown = sorted(set(assignments) - set(allowed))
    if unknown:
        plural = "s" if len(unknown) > 1 else ""
        listed = "', '".join(unknown)
        raise PcsUsageError(f"Unknown option{plural} '{listed}'")
    return assignments


def group_by_keyword(
    words: Sequence[str], keywords: Collection[str], *, repeat: bool = True
) -> dict[str, list[list[str]]]:
    """Map each keyword to one word list per occurrence. Words before the first keyword are listed under ""."""
    groups: dict[str, list[list[str]]] = {}
    current: list[str] | None = None
    for word in words:
        if word in keywords:
            if word in groups and not repeat:
                raise PcsUsageError(f"'{word}' cannot be used more than once")
            current = []
            groups.setdefault(word, []).append(current)
            continue
        if current is None:
            current = []
            groups[""] = [current]
        current.append(word)
    return groups


def parse_operations(word_lists: Sequence[Sequence[str]]) -> list[dict[str, str]]:
    """Parse the operations after the `op` keyword into option mappings, with the operation name under `name`.

    Several operations may follow a single `op`.
    """
    described: list[list[str]] = []
    for words in word_lists:
        if not words:
            raise PcsUsageError("When using 'op' you must specify an operation name and at least one option")
        if "=" in words[0]:
            raise PcsUsageError("When using 'op' you must specify an operation name after 'op'")
        for word in words:
            if "=" in word:
                described[-1].append(word)
            else:
                described.append([f"name={word}"])
    if any(len(operation) < 2 for operation in described):
        raise PcsUsageError("When using 'op' you must specify an operation name and at least one option")
    return [parse_assignments(operation) for operation in described]


def parse_resource_reference(word: str) -> tuple[str, str]:
    """Parse a reference to a resource: ("resource", id), or ("regexp", pattern) for `regexp%...`."""
    kind, sign, rest = word.partition("%")
    if not sign or not kind:
        return "resource", rest if sign else word
    if kind not in ("resource", "regexp"):
        raise PcsUsageError(f"'{kind}' is not an allowed type for '{word}', use regexp, resource")
    return kind, rest
