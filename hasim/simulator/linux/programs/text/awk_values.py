"""awk values, which are numbers, strings, or input strings that are treated as numbers if they look numeric."""

import math
import re

from hasim.util.execution_budget import measure_format, spend

_NUMBER = re.compile(r"\s*[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?")


class InputText(str):
    """A field or other input string, which is compared as a number if it looks numeric."""

    __slots__ = ()


Value = str | float


class AwkError(Exception):
    """An error in an awk program. ``status`` is 3 if the program uses a feature that is not simulated."""

    def __init__(self, text: str, status: int = 2) -> None:
        super().__init__(text)
        self.status = status


def to_number(value: Value) -> float:
    """Convert a value to a number. A string yields its numeric prefix, or 0."""
    if isinstance(value, str):
        match = _NUMBER.match(value)
        return float(match.group()) if match else 0.0
    return value


def to_string(value: Value) -> str:
    """Convert a value to a string. Integers have no decimal point, and other numbers use six digits (CONVFMT)."""
    if isinstance(value, str):
        return value
    if not math.isfinite(value):
        return f"{value:+}" if value == value else "-nan"
    return str(int(value)) if value == int(value) else f"{value:.6g}"


def truncate(value: float) -> float:
    """Truncate a number toward zero, leaving infinity unchanged."""
    return float(int(value)) if math.isfinite(value) else value


def power(base: float, exponent: float) -> float:
    """Apply the ``^`` operator, returning infinity on overflow."""
    try:
        result = base**exponent
    except OverflowError:
        return math.inf if base > 0 or exponent % 2 == 0 else -math.inf
    except ZeroDivisionError:
        return math.inf
    return math.nan if isinstance(result, complex) else result


def is_true(value: Value) -> bool:
    """Return whether a value is true in a Boolean context."""
    if isinstance(value, InputText) and _looks_numeric(value):
        return to_number(value) != 0
    return value != "" if isinstance(value, str) else value != 0


def _looks_numeric(value: str) -> bool:
    match = _NUMBER.match(value)
    return match is not None and not value[match.end() :].strip()


def compare(left: Value, right: Value) -> int:
    """Return a negative number, zero, or a positive number if ``left`` is less than, equal to, or above ``right``.

    The comparison is numeric if both values are numbers or numeric input strings, and lexical otherwise.
    """
    one: Value
    other: Value
    if _is_numeric(left) and _is_numeric(right):
        one, other = to_number(left), to_number(right)
        return (one > other) - (one < other)
    first, second = to_string(left), to_string(right)
    return (first > second) - (first < second)


def _is_numeric(value: Value) -> bool:
    return not isinstance(value, str) or (isinstance(value, InputText) and (value == "" or _looks_numeric(value)))


def format_printf(form: str, values: list[Value]) -> str:
    """Format values as printf does."""
    rest = list(values)

    def one(match: re.Match[str]) -> str:
        if match[0] == "%%":
            return "%"
        width = to_string(truncate(to_number(rest.pop(0)))) if match[2] == "*" and rest else match[2]
        if not rest:
            raise AwkError(f"fatal: not enough arguments to satisfy format string\n\t`{form}'")
        value = rest.pop(0)
        spend(1, measure_format(width, match[3]))
        if match[4] in "diouxXc" and not isinstance(value, str) and not math.isfinite(value):
            return to_string(value)
        spec = f"%{match[1]}{width}{match[3] or ''}"
        if match[4] in "di":
            return f"{spec}d" % int(to_number(value))
        if match[4] in "xXou":
            return f"{spec}{'d' if match[4] == 'u' else match[4]}" % int(to_number(value))
        if match[4] in "feEgG":
            return f"{spec}{match[4]}" % to_number(value)
        if match[4] == "c":
            return f"{spec}s" % (to_string(value)[:1] if isinstance(value, str) else chr(int(value) % 0xD800))
        return f"{spec}s" % to_string(value)

    return re.sub(r"%%|%([-+ 0#]*)(\*|\d*)(\.\d+)?([a-zA-Z])", one, form)
