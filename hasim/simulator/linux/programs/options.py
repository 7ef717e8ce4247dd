"""Command-line option parsing by the rules of getopt_long(3) or GLib.

Short options can be combined (`-Af1`), values can be attached or separate, and `--` ends the options. getopt also
accepts unambiguous prefixes of long options.
"""

from collections.abc import Mapping, Sequence
from enum import Enum


class OptionArity(Enum):
    """Whether an option has a value."""

    NOTHING = "nothing"
    VALUE = "value"
    MAYBE = "maybe"
    """The value is optional: it is attached, or it is the next word if that does not begin with a dash."""
    ATTACHED = "attached"
    """The value is optional, and always attached."""


class UsageError(Exception):
    """An invalid command line. The message is the one that the real tools print."""


class OptionError(UsageError):
    """An invalid option. ``str()`` returns GLib's message, and ``getopt`` holds getopt's message.

    For an undefined option, ``unknown`` is the option with its dashes. For an option that takes no value but was given
    one, it is the whole word.
    """

    def __init__(self, glib: str, getopt: str, unknown: str = "") -> None:
        super().__init__(glib)
        self.unknown = unknown
        self.getopt = getopt


Known = Mapping[str, tuple[str, OptionArity]]
"""A mapping from each option spelling, including dashes, to the option's name and arity."""


def read_options(
    known: Known, arguments: Sequence[str], *, getopt: bool, permute: bool = True
) -> tuple[list[tuple[str, str | None]], list[str]]:
    """Return the options with their values, and the operands. Raises OptionError.

    ``getopt`` selects getopt's rules over GLib's. Without ``permute``, options end at the first operand.
    """
    parsed: list[tuple[str, str | None]] = []
    words: list[str] = []
    rest = list(arguments)
    while rest:
        word = rest.pop(0)
        if word == "--":
            return parsed, words + rest
        if word.startswith("--"):
            parsed.append(_parse_long_option(known, word, rest, getopt))
        elif word.startswith("-") and len(word) > 1:
            parsed += _parse_short_options(known, word[1:], rest)
        elif permute:
            words.append(word)
        else:
            return parsed, [word, *rest]
    return parsed, words


def _parse_long_option(known: Known, word: str, rest: list[str], getopt: bool) -> tuple[str, str | None]:
    spelling, equals, value = word.partition("=")
    if getopt and spelling not in known:
        matches = [candidate for candidate in known if candidate.startswith(spelling)]
        spelling = matches[0] if len({known[candidate] for candidate in matches}) == 1 else spelling
    if spelling not in known:
        raise OptionError(f"Unknown option {word}", f"unrecognized option '{word}'", spelling)
    name, takes = known[spelling]
    if takes is OptionArity.NOTHING:
        if equals and getopt:
            raise OptionError(f"Unknown option {word}", f"option '{spelling}' doesn't allow an argument", word)
        return name, None
    return name, value if equals else _next_value(takes, spelling, rest)


def _parse_short_options(known: Known, letters: str, rest: list[str]) -> list[tuple[str, str | None]]:
    parsed: list[tuple[str, str | None]] = []
    while letters:
        spelling, letters = f"-{letters[0]}", letters[1:]
        if spelling not in known:
            raise OptionError(f"Unknown option {spelling}", f"invalid option -- '{spelling[1]}'", spelling)
        name, takes = known[spelling]
        if takes is not OptionArity.NOTHING:
            return [*parsed, (name, letters or _next_value(takes, spelling, rest))]
        parsed.append((name, None))
    return parsed


def _next_value(takes: OptionArity, spelling: str, rest: list[str]) -> str | None:
    if rest and (takes is OptionArity.VALUE or (takes is OptionArity.MAYBE and not rest[0].startswith("-"))):
        return rest.pop(0)
    if takes is OptionArity.VALUE:
        long = spelling.startswith("--")
        message = (
            f"option '{spelling}' requires an argument" if long else f"option requires an argument -- '{spelling[1]}'"
        )
        raise OptionError(f"Missing argument for {spelling}", message)
    return None
