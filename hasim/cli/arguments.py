"""The argument parser and the argument types that the subcommands share."""

import argparse
import sys
from collections.abc import Callable
from math import isfinite
from typing import Any

from hasim.i18n import LANGUAGES


class CommandParser(argparse.ArgumentParser):
    """An argument parser that preserves the line breaks in the examples of its help text."""

    def __init__(self, prog: str, description: str = "", epilog: str = "", **options: Any) -> None:
        formatter = argparse.RawDescriptionHelpFormatter
        super().__init__(prog, description=description, epilog=epilog, formatter_class=formatter, **options)

    def print_help(self, file: Any = None) -> None:
        """Write the help text, by default to the standard output."""
        (file or sys.stdout).write(self.format_help())  # The base class ignores a closed pipe.

    def add_language_option(self, default: str | None = "en", default_help: str = "%(default)s") -> None:
        """Add ``--lang``."""
        self.add_argument(
            "--lang", choices=list(LANGUAGES), default=default, help=f"output language (default: {default_help})"
        )


def make_number_type(convert: Callable[[str], float], *, allow_zero: bool = False) -> Callable[[str], float]:
    """Return an argparse type for a positive `int` or `float`."""

    def parse(text: str) -> float:
        try:
            value = convert(text)
        except ValueError:
            value = -1
        if not isfinite(value) or value < 0 or (value == 0 and not allow_zero):
            sign, kind = "non-negative" if allow_zero else "positive", "integer" if convert is int else "number"
            raise argparse.ArgumentTypeError(f"expected a {sign} {kind}, got {text!r}")
        return value

    return parse
