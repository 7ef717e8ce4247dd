"""The implementation of awk's expressions and statements, as functions of the state of the running program."""

from __future__ import annotations

from collections.abc import Callable

from hasim.linux.execution_budget import spend
from hasim.linux.programs.text.awk_runtime import Leave, Run, substitute
from hasim.linux.programs.text.awk_values import AwkFault, InputText, Value, compare, number, power, text, truth

_STATEMENT = 2
"""The steps of the budget that a statement costs."""

Expression = Callable[[Run], Value]
Statement = Callable[[Run], None]


class Place:
    """An expression that can be assigned to: a variable, field or element of an array."""

    def __init__(self, get: Expression, put: Callable[[Run, Value], None]) -> None:
        self.get = get
        self.put = put

    def __call__(self, run: Run) -> Value:
        return self.get(run)


def discard(value: object) -> None:
    """Ignore a value, for an expression that is used as a statement."""


def print_record(run: Run) -> None:
    """The statement ``print`` without arguments."""
    run.out(text(run.get(0)) + text(run.variables["ORS"]))


def joined(run: Run, parts: list[str]) -> str:
    """The line that print writes for these texts."""
    return text(run.variables["OFS"]).join(parts) + text(run.variables["ORS"])


def sequence(body: list[Statement]) -> Statement:
    """A statement that runs the statements in order."""

    def statement(run: Run) -> None:
        for each in body:
            spend(_STATEMENT)
            each(run)

    return statement


def raiser(make: Callable[[Run], Exception]) -> Statement:
    """A statement that raises an exception, for next, exit, break and continue."""

    def statement(run: Run) -> None:
        raise make(run)

    return statement


def repeat(
    condition: Expression, body: Statement, step: Statement | None = None, *, body_first: bool = False
) -> Statement:
    """A loop that runs while a condition is true, with ``step`` after each pass.

    With ``body_first`` the condition is first looked at after the first pass, as in ``do``.
    """

    def statement(run: Run) -> None:
        unasked = body_first
        while unasked or truth(condition(run)):
            unasked = False
            spend(_STATEMENT)
            try:
                body(run)
            except Leave as jump:
                if not jump.again:
                    return
            if step:
                step(run)

    return statement


def for_each(name: str, array: str, body: Statement) -> Statement:
    """The loop ``for (name in array)``."""

    def statement(run: Run) -> None:
        for key in list(run.array(array)):
            spend(_STATEMENT)
            run.variables[name] = InputText(key)
            try:
                body(run)
            except Leave as jump:
                if not jump.again:
                    return

    return statement


def calculate(operator: str, left: float, right: float) -> float:
    """The result of an arithmetic operator for two numbers."""
    if operator in ("/", "%") and right == 0:
        raise AwkFault("fatal: division by zero attempted")
    if operator == "/":
        return left / right
    if operator == "%":
        return left - right * int(left / right)
    if operator == "^":
        return power(left, right)
    return left * right if operator == "*" else left + right if operator == "+" else left - right


def arithmetic(operator: str, left: Expression, right: Expression) -> Expression:
    """An arithmetic operator between two expressions."""
    return lambda run: calculate(operator, number(left(run)), number(right(run)))


def assignment(place: Place, operator: str, right: Expression) -> Expression:
    """An assignment: ``=`` for an empty ``operator``, otherwise ``+=`` and the like."""

    def assign(run: Run) -> Value:
        value = right(run)
        if operator:
            value = calculate(operator, number(place(run)), number(value))
        place.put(run, value)
        return value

    return assign


def increment(place: Expression, change: int, *, before: bool) -> Expression:
    """``++`` or ``--``, before or after a variable."""

    if not isinstance(place, Place):
        raise AwkFault("syntax error at source line 1: ++ and -- need a variable")

    def increment(run: Run) -> Value:
        old = number(place(run))
        place.put(run, old + change)
        return old + change if before else old

    return increment


def logic(left: Expression, right: Expression, either: bool) -> Expression:
    """``left && right`` or, with ``either``, ``left || right``."""
    return lambda run: float(truth(right(run)) if truth(left(run)) != either else either)


def member(key: Expression, name: str) -> Expression:
    """The test ``key in name``."""
    return lambda run: float(text(key(run)) in run.array(name))


def matching(left: Expression, pattern: Expression, negated: bool) -> Expression:
    """The operator ``~`` or, with ``negated``, ``!~``."""
    return lambda run: float(run.pattern(text(pattern(run))).found_in(text(left(run))) != negated)


def comparison(operator: str, left: Expression, right: Expression) -> Expression:
    """A comparison of two values."""

    def holds(run: Run) -> Value:
        order = compare(left(run), right(run))
        results = {
            "<": order < 0,
            "<=": order <= 0,
            "==": order == 0,
            "!=": order != 0,
            ">=": order >= 0,
            ">": order > 0,
        }
        return float(results[operator])

    return holds


def join(left: Expression, right: Expression) -> Expression:
    """The concatenation of two texts."""

    def both(run: Run) -> Value:
        one, other = text(left(run)), text(right(run))
        spend(1, len(one) + len(other))
        return one + other

    return both


def substitution(pattern: Expression, replacement: Expression, target: Place, everywhere: bool) -> Expression:
    """A call of sub or, with ``everywhere``, gsub."""

    def change(run: Run) -> Value:
        new, count = substitute(run, text(pattern(run)), text(replacement(run)), text(target(run)), everywhere)
        if count:
            target.put(run, new)
        return float(count)

    return change
