"""Command-line option definitions, which are shared by the parser, the usage text, and completion."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any

from hasim.core.cib import Element, Unsupported
from hasim.data import load_table
from hasim.simulator.linux.programs.options import OptionArity, UsageError, read_options

__all__ = [
    "Option",
    "OptionArity",
    "ParsedArgs",
    "UsageError",
    "build_options",
    "format_usage",
    "load_options",
    "parse_args",
]


@dataclass(frozen=True, slots=True)
class Option:
    """A command-line option. `name` is its lookup key, and `short` and `long` are its spellings without dashes."""

    name: str
    short: str = ""
    long: str = ""
    takes: OptionArity = OptionArity.NOTHING
    help: str = ""
    aliases: tuple[str, ...] = ()
    """Additional long spellings."""
    legacy_aliases: tuple[str, ...] = ()
    """Additional long spellings that only Pacemaker 1.1 accepts."""
    simulated: bool = True
    """False for an option of the real program that is not simulated."""
    ignored: bool = False
    """Whether the option is accepted but has no effect in the simulation."""

    @property
    def spellings(self) -> tuple[str, ...]:
        """All long spellings, except those specific to Pacemaker 1.1."""
        return tuple(spelling for spelling in (self.long, *self.aliases) if spelling)


@dataclass(slots=True)
class ParsedArgs:
    """A parsed command line. `given` holds the (name, value) pairs in order, and `words` holds the operands."""

    given: list[tuple[str, str | None]] = field(default_factory=list)
    words: list[str] = field(default_factory=list)
    content: list[Element] = field(default_factory=list)
    """Elements that the tool adds to its XML output."""
    typed: list[str] = field(default_factory=list)
    """The whole command line, without the program's name."""

    def __contains__(self, name: str) -> bool:
        return any(given == name for given, _ in self.given)

    def get(self, name: str, default: str = "") -> str:
        """Return the last value of an option, or `default` if it was not given or has no value."""
        return next((value for given, value in reversed(self.given) if given == name and value is not None), default)

    def get_all(self, name: str) -> list[str]:
        """Return all values given for an option."""
        return [value for given, value in self.given if given == name and value is not None]

    def count(self, name: str) -> int:
        """Return the number of times an option was given."""
        return sum(given == name for given, _ in self.given)


def _make_unsupported_options(*spellings: str) -> tuple[Option, ...]:
    """Define real options that are not simulated, so that `parse_args` can report them by name.

    Each spelling omits the dashes, and ends with `=` if the option requires a value.
    """
    names = [
        (spelling.rstrip("="), OptionArity.VALUE if spelling.endswith("=") else OptionArity.MAYBE)
        for spelling in spellings
    ]
    return tuple(
        Option(
            name, name if len(name) == 1 else "", name if len(name) > 1 else "", takes, "not simulated", simulated=False
        )
        for name, takes in names
    )


def build_options(entries: Iterable[Any]) -> tuple[Option, ...]:
    """Build options from the entries of a data file. ``data/options.toml`` describes the format."""
    options: list[Option] = []
    for entry in entries:
        fields = load_table("options", "shared")[entry] if isinstance(entry, str) else entry
        if "unsupported" in fields:
            options += _make_unsupported_options(*fields["unsupported"])
        else:
            takes = OptionArity(fields.get("takes", OptionArity.NOTHING))
            options.append(Option(**{"name": fields.get("long"), **fields, "takes": takes}))
    return tuple(options)


def load_options(program: str) -> tuple[Option, ...]:
    """Return the options of a program in ``data/options.toml``."""
    return build_options(load_table("options", program)["options"])


def parse_args(options: Sequence[Option], arguments: Sequence[str], *, abbreviate: bool = False) -> ParsedArgs:
    """Parse a command line. Raises UsageError if it is invalid, or Unsupported for an option that is not simulated.

    With `abbreviate`, an unambiguous prefix of a long option is accepted, as by getopt.
    """
    known = {
        spelling: (option.name, option.takes)
        for option in reversed(options)
        for spelling in (
            *(f"--{spelling}" for spelling in option.spellings),
            *(f"-{letter}" for letter in option.short),
        )
    }
    parsed = ParsedArgs(*read_options(known, arguments, getopt=abbreviate), typed=list(arguments))
    unsupported = {option.name for option in options if not option.simulated}
    for name, _ in parsed.given:
        if name in unsupported:
            raise Unsupported(f"the option {'-' if len(name) == 1 else '--'}{name}")
    return parsed


def format_usage(program: str, summary: str, options: Sequence[Option]) -> str:
    """Return the usage text, listing every option with its help."""
    lines = ["Usage:", f"  {program} [OPTION…]", "", summary, "", "Options:"]
    for option in options:
        if not option.simulated:
            continue
        spellings = [f"-{option.short}"] if option.short else []
        spellings += [f"--{option.long}"] if option.long else []
        value = {OptionArity.NOTHING: "", OptionArity.VALUE: "=VALUE", OptionArity.MAYBE: "[=VALUE]"}[option.takes]
        lines.append(f"  {', '.join(spellings) + value:<32}  {option.help}".rstrip())
    return "\n".join(lines) + "\n"
