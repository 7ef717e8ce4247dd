"""The ``expr`` command, which evaluates the expression given in its arguments."""

import operator
import re

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command

_COMPARISONS = {
    "=": operator.eq, "==": operator.eq, "!=": operator.ne,
    "<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge,
}  # fmt: skip
_LEVELS = (("|",), ("&",), tuple(_COMPARISONS), ("+", "-"), ("*", "/", "%"))
_UNSUPPORTED = frozenset({":", "match", "substr", "index", "length", "(", ")"})
_INTEGER = re.compile(r"-?[0-9]+")
_MAX_LENGTH = 200


@command("expr")
def expr(context: MachineContext, arguments: list[str]) -> int:
    """Evaluate an expression with arithmetic, comparisons, ``|`` and ``&``."""
    if not arguments:
        raise CommandUsageError("expr: missing operand\nTry 'expr --help' for more information.", 2)
    if word := next((word for word in arguments if word in _UNSUPPORTED), None):
        raise Unsupported(f"expr with '{word}'")
    if len(arguments) > _MAX_LENGTH or sum(len(word) for word in arguments if _INTEGER.fullmatch(word)) > _MAX_LENGTH:
        raise Unsupported("very long expressions in expr")
    words = list(arguments)
    value = _evaluate(words, 0)
    if words:
        raise CommandUsageError(f"expr: syntax error: unexpected argument '{words[0]}'", 2)
    context.out(f"{value}\n")
    return int(_is_null(value))


def _evaluate(words: list[str], level: int) -> str:
    """Consume and evaluate the leading words that are joined by operators of this precedence level or higher."""
    if level == len(_LEVELS):
        return words.pop(0)
    value = _evaluate(words, level + 1)
    while words and words[0] in _LEVELS[level]:
        name = words.pop(0)
        if not words:
            raise CommandUsageError(f"expr: syntax error: missing argument after '{name}'", 2)
        value = _apply(value, name, _evaluate(words, level + 1))
    return value


def _apply(left: str, name: str, right: str) -> str:
    if name == "|":
        return next((value for value in (left, right) if not _is_null(value)), "0")
    if name == "&":
        return "0" if _is_null(left) or _is_null(right) else left
    is_numeric = _INTEGER.fullmatch(left) and _INTEGER.fullmatch(right)
    if name in _COMPARISONS:
        return str(int(_COMPARISONS[name](int(left), int(right)) if is_numeric else _COMPARISONS[name](left, right)))
    if not is_numeric:
        raise CommandUsageError("expr: non-integer argument", 2)
    a, b = int(left), int(right)
    if name in "+-*":
        return str({"+": a + b, "-": a - b, "*": a * b}[name])
    if not b:
        raise CommandUsageError("expr: division by zero", 2)
    quotient = abs(a) // abs(b) * (1 if (a < 0) == (b < 0) else -1)
    return str(quotient if name == "/" else a - quotient * b)


def _is_null(value: str) -> bool:
    return re.fullmatch(r"(-?0+)?", value) is not None
