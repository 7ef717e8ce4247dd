"""The program seq."""

from __future__ import annotations

import re
from decimal import Decimal, InvalidOperation

from hasim.linux.execution_budget import measure_format, spend
from hasim.linux.programs.command import CommandUsageError, command, getopt
from hasim.linux.programs.machine_context import MachineContext

_MOST, _PLACES = Decimal("1e30"), 30
_TRY = "\nTry 'seq --help' for more information."


@command("seq")
def seq(context: MachineContext, arguments: list[str]) -> int:
    """seq [-w] [-s SEPARATOR] [-f FORMAT] [FIRST [STEP]] LAST"""
    begin = next((n for n, word in enumerate(arguments) if re.match(r"-[.\d]", word)), len(arguments))
    parsed = getopt("seq", arguments[:begin], "ws:f:", ("equal-width", "separator=", "format="), permute=False)
    words = parsed.operands + arguments[begin:]
    numbers = [_parse_number(word) for word in words]
    if not 1 <= len(numbers) <= 3:
        raise CommandUsageError(f"seq: extra operand '{words[3]}'{_TRY}" if numbers else f"seq: missing operand{_TRY}")
    first = numbers[0] if len(numbers) > 1 else Decimal(1)
    step = numbers[1] if len(numbers) > 2 else Decimal(1)
    last = numbers[-1]
    if not step:
        raise CommandUsageError(f"seq: invalid Zero increment value: '{words[1]}'{_TRY}")
    count = max(int((last - first) / step) + 1, 0) if (last - first) / step >= 0 else 0
    places = max(_count_decimals(first), _count_decimals(step))
    width = max(len(f"{value:.{places}f}") for value in (first, last)) if parsed.has("w", "equal-width") else 0
    form = parsed.get("f") or parsed.get("format")
    if form and not re.fullmatch(r"(?:[^%]|%%)*%[-+ 0#]*\d*(?:\.\d*)?[aefgAEFG](?:[^%]|%%)*", form):
        raise CommandUsageError(
            f"seq: format '{form}' has no % directive" if "%" not in form else f"seq: format '{form}'"
        )
    spend(count, count * measure_format(*re.findall(r"\d+", form)))
    numbers = [first + step * number for number in range(count)]
    formatted = [form % value if form else f"{value:.{places}f}".zfill(width) for value in numbers]
    separator = parsed.get("s") or parsed.get("separator", "\n")
    context.out(separator.join(formatted) + "\n" if formatted else "")
    return 0


def _parse_number(text: str) -> Decimal:
    try:
        number = Decimal(text)
    except InvalidOperation:
        number = Decimal("nan")
    if not number.is_finite() or abs(number) > _MOST or _count_decimals(number) > _PLACES:
        raise CommandUsageError(f"seq: invalid floating point argument: '{text}'{_TRY}")
    return number


def _count_decimals(number: Decimal) -> int:
    """Count the decimal places in a number as written."""
    exponent = number.as_tuple().exponent
    return max(-exponent, 0) if isinstance(exponent, int) else 0
