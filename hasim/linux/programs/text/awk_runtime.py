"""The state of a running awk program: the record and its fields, variables and arrays; and the built-in functions."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, field

from hasim.linux.execution_budget import spend
from hasim.linux.posix_regex import AWK, Match, Pattern, PatternError
from hasim.linux.programs.text.awk_values import AwkFault, InputText, Value, formatted, number, text, whole
from hasim.linux.programs.text.regex import expression


class NextRecord(Exception):
    """``next`` ends the rules for the current record."""


class Leave(Exception):
    """``break`` or, with ``again``, ``continue`` in a loop."""

    def __init__(self, again: bool) -> None:
        super().__init__(again)
        self.again = again


class Finish(Exception):
    """``exit`` ends the program with this status."""

    def __init__(self, status: int) -> None:
        super().__init__(status)
        self.status = status


@dataclass
class Run:
    """The state of a running program; ``out`` is called with what it prints.

    ``stale`` means that a field was changed, so that ``record`` has to be put together again.
    """

    out: Callable[[str], None]
    variables: dict[str, Value] = field(
        default_factory=lambda: {"FS": " ", "OFS": " ", "ORS": "\n", "SUBSEP": "\x1c", "NR": 0.0, "FNR": 0.0, "NF": 0.0}
    )
    arrays: dict[str, dict[str, Value]] = field(default_factory=dict)
    fields: list[str] = field(default_factory=list)
    record: str = ""
    stale: bool = False

    def read(self, line: str) -> None:
        """Set the current record and split it into fields."""
        self.record, self.stale = line, False
        self.fields = self.split(line, text(self.variables["FS"]))
        self.variables["NF"] = float(len(self.fields))

    def split(self, line: str, separator: str) -> list[str]:
        """Split a text at a separator.

        That is whitespace for " ", one other character literally, and a regular expression for anything longer.
        """
        if separator == " ":
            return line.split()
        if not line:
            return []
        if len(separator) == 1:
            return line.split(separator)
        parts, place = [], 0
        for match in self.pattern(separator).matches(line):
            if match.end > match.start:
                parts.append(line[place : match.start])
                place = match.end
        return [*parts, line[place:]]

    def pattern(self, source: str) -> Pattern:
        """A compiled regular expression; raises AwkFault if it is invalid."""
        try:
            return expression(source, AWK)
        except PatternError as fault:
            raise AwkFault(f"fatal: {fault}: /{source}/") from None

    def get(self, index: int) -> Value:
        """The value of a field; field 0 is the whole record."""
        if index < 0:
            raise AwkFault(f"fatal: attempt to access field {index}")
        if index == 0:
            if self.stale:
                self.record, self.stale = text(self.variables["OFS"]).join(self.fields), False
            return InputText(self.record)
        return InputText(self.fields[index - 1]) if index <= len(self.fields) else InputText("")

    def put(self, index: int, value: Value) -> None:
        """Set a field, or with index 0 the whole record."""
        if index == 0:
            self.read(text(value))
            return
        spend(1, 8 * max(index - len(self.fields), 0))
        self.fields += [""] * (index - len(self.fields))
        self.fields[index - 1] = text(value)
        self.variables["NF"] = float(len(self.fields))
        self.stale = True

    def array(self, name: str) -> dict[str, Value]:
        """The array of that name, which is created if it is missing."""
        return self.arrays.setdefault(name, {})


def substitute(run: Run, pattern: str, replacement: str, value: str, everywhere: bool) -> tuple[str, int]:
    """Replace matches as sub and gsub do; returns the new text and the number of replacements.

    ``&`` in the replacement is the text that was matched.
    """

    def found(match: Match) -> str:
        new = re.sub(r"\\\\|\\&|&", lambda m: {"\\\\": "\\", "\\&": "&"}.get(m[0], match.group()), replacement)
        spend(1, len(new))
        return new

    return run.pattern(pattern).replace(value, found, most=0 if everywhere else 1)


def _substr(value: str, start: float, length: float | None) -> str:
    first = round(start)
    last = len(value) + 1 if length is None else first + round(length)
    return value[max(first - 1, 0) : max(last - 1, 0)]


def call(run: Run, name: str, arguments: list[Value]) -> Value:
    """Call a built-in function that changes none of its arguments."""
    texts = [text(each) for each in arguments]
    if name == "length":
        return float(len(texts[0] if texts else text(run.get(0))))
    if name == "substr":
        return _substr(texts[0], number(arguments[1]), number(arguments[2]) if len(arguments) > 2 else None)
    if name == "index":
        return float(texts[0].find(texts[1]) + 1)
    if name in ("toupper", "tolower"):
        return texts[0].upper() if name == "toupper" else texts[0].lower()
    if name == "sprintf":
        return formatted(texts[0], arguments[1:])
    if name == "int":
        return float(whole(number(arguments[0])))
    if name == "match":
        found = run.pattern(texts[1]).search(texts[0])
        run.variables["RSTART"] = float(found.start + 1) if found else 0.0
        run.variables["RLENGTH"] = float(found.end - found.start) if found else -1.0
        return run.variables["RSTART"]
    raise AwkFault(f"hasim does not model awk's function {name}", 3)
