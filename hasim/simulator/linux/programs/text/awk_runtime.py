"""The runtime state of an awk program (record, fields, variables, and arrays) and its built-in functions."""

import re
from collections.abc import Callable
from dataclasses import dataclass, field

from hasim.simulator.linux.programs.text import awk_values
from hasim.util.execution_budget import spend
from hasim.util.posix_regex import AWK, PatternError, PosixRegex, RegexMatch, compile_regex


class NextRecord(Exception):
    """Raised by ``next`` to skip the remaining rules for the current record."""


class LoopExit(Exception):
    """Raised by ``break``, or by ``continue`` if ``again`` is true."""

    def __init__(self, again: bool) -> None:
        super().__init__(again)
        self.again = again


class ProgramExit(Exception):
    """Raised by ``exit`` to terminate the program with a status."""

    def __init__(self, status: int) -> None:
        super().__init__(status)
        self.status = status


@dataclass
class AwkRuntime:
    """The state of a running program. ``out`` receives its output.

    ``stale`` means that a field was changed, so ``record`` must be rebuilt.
    """

    out: Callable[[str], None]
    variables: dict[str, awk_values.Value] = field(
        default_factory=lambda: {"FS": " ", "OFS": " ", "ORS": "\n", "SUBSEP": "\x1c", "NR": 0.0, "FNR": 0.0, "NF": 0.0}
    )
    arrays: dict[str, dict[str, awk_values.Value]] = field(default_factory=dict)
    fields: list[str] = field(default_factory=list)
    record: str = ""
    stale: bool = False

    def read(self, line: str) -> None:
        """Set the current record and split it into fields."""
        self.record, self.stale = line, False
        self.fields = self.split(line, awk_values.to_string(self.variables["FS"]))
        self.variables["NF"] = float(len(self.fields))

    def split(self, line: str, separator: str) -> list[str]:
        """Split a string at a separator.

        A space matches any whitespace, another single character is literal, and a longer separator is a regex.
        """
        if separator == " ":
            return line.split()
        if not line:
            return []
        if len(separator) == 1:
            return line.split(separator)
        parts, position = [], 0
        for match in self.compile_regex(separator).find_all(line):
            if match.end > match.start:
                parts.append(line[position : match.start])
                position = match.end
        return [*parts, line[position:]]

    def compile_regex(self, source: str) -> PosixRegex:
        """Compile a regular expression, or raise AwkError if it is invalid."""
        try:
            return compile_regex(source, AWK)
        except PatternError as fault:
            raise awk_values.AwkError(f"fatal: {fault}: /{source}/") from None

    def get(self, index: int) -> awk_values.Value:
        """Return the value of a field. Field 0 is the whole record."""
        if index < 0:
            raise awk_values.AwkError(f"fatal: attempt to access field {index}")
        if index == 0:
            if self.stale:
                self.record, self.stale = awk_values.to_string(self.variables["OFS"]).join(self.fields), False
            return awk_values.InputText(self.record)
        return awk_values.InputText(self.fields[index - 1]) if index <= len(self.fields) else awk_values.InputText("")

    def put(self, index: int, value: awk_values.Value) -> None:
        """Set a field, or with index 0 the whole record."""
        if index == 0:
            self.read(awk_values.to_string(value))
            return
        spend(1, 8 * max(index - len(self.fields), 0))
        self.fields += [""] * (index - len(self.fields))
        self.fields[index - 1] = awk_values.to_string(value)
        self.variables["NF"] = float(len(self.fields))
        self.stale = True

    def get_array(self, name: str) -> dict[str, awk_values.Value]:
        """Return the named array, creating it if necessary."""
        return self.arrays.setdefault(name, {})


def substitute(run: AwkRuntime, pattern: str, replacement: str, value: str, everywhere: bool) -> tuple[str, int]:
    """Replace matches as sub and gsub do, and return the new text and the number of replacements.

    ``&`` in the replacement is the text that was matched.
    """

    def found(match: RegexMatch) -> str:
        new = re.sub(r"\\\\|\\&|&", lambda m: {"\\\\": "\\", "\\&": "&"}.get(m[0], match.group()), replacement)
        spend(1, len(new))
        return new

    return run.compile_regex(pattern).replace(value, found, most=0 if everywhere else 1)


def _substr(value: str, start: float, length: float | None) -> str:
    first = round(start)
    last = len(value) + 1 if length is None else first + round(length)
    return value[max(first - 1, 0) : max(last - 1, 0)]


def call(run: AwkRuntime, name: str, arguments: list[awk_values.Value]) -> awk_values.Value:
    """Call a built-in function that changes none of its arguments."""
    texts = [awk_values.to_string(argument) for argument in arguments]
    if name == "length":
        return float(len(texts[0] if texts else awk_values.to_string(run.get(0))))
    if name == "substr":
        return _substr(
            texts[0],
            awk_values.to_number(arguments[1]),
            awk_values.to_number(arguments[2]) if len(arguments) > 2 else None,
        )
    if name == "index":
        return float(texts[0].find(texts[1]) + 1)
    if name in ("toupper", "tolower"):
        return texts[0].upper() if name == "toupper" else texts[0].lower()
    if name == "sprintf":
        return awk_values.format_printf(texts[0], arguments[1:])
    if name == "int":
        return float(awk_values.truncate(awk_values.to_number(arguments[0])))
    if name == "match":
        match = run.compile_regex(texts[1]).search(texts[0])
        run.variables["RSTART"] = float(match.start + 1) if match else 0.0
        run.variables["RLENGTH"] = float(match.end - match.start) if match else -1.0
        return run.variables["RSTART"]
    raise awk_values.AwkError(f"not simulated by hasim: awk's function {name}", 3)
