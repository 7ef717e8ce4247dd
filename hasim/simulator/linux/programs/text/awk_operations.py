"""The implementation of awk's expressions and statements, as functions of the state of the running program."""

from collections.abc import Callable

from hasim.simulator.linux.programs.text.awk_runtime import AwkRuntime, LoopExit, substitute
from hasim.simulator.linux.programs.text.awk_values import (
    AwkError,
    InputText,
    Value,
    compare,
    is_true,
    power,
    to_number,
    to_string,
)
from hasim.util.execution_budget import spend

_STEPS_PER_STATEMENT = 2
"""The number of budget steps charged per statement."""

Expression = Callable[[AwkRuntime], Value]
Statement = Callable[[AwkRuntime], None]


class AssignmentTarget:
    """An expression that can be assigned to: a variable, field or element of an array."""

    def __init__(self, get: Expression, put: Callable[[AwkRuntime, Value], None]) -> None:
        self.get = get
        self.put = put

    def __call__(self, run: AwkRuntime) -> Value:
        return self.get(run)


def discard(value: object) -> None:
    """Ignore a value, for an expression that is used as a statement."""


def print_record(run: AwkRuntime) -> None:
    """Execute ``print`` without arguments."""
    run.out(to_string(run.get(0)) + to_string(run.variables["ORS"]))


def format_output(run: AwkRuntime, parts: list[str]) -> str:
    """Format the line that ``print`` writes for the given strings."""
    return to_string(run.variables["OFS"]).join(parts) + to_string(run.variables["ORS"])


def build_sequence(body: list[Statement]) -> Statement:
    """Build a statement that runs statements in order."""

    def statement(run: AwkRuntime) -> None:
        for statement in body:
            spend(_STEPS_PER_STATEMENT)
            statement(run)

    return statement


def build_jump(make: Callable[[AwkRuntime], Exception]) -> Statement:
    """Build a statement that raises an exception, to implement next, exit, break, and continue."""

    def statement(run: AwkRuntime) -> None:
        raise make(run)

    return statement


def build_loop(
    condition: Expression, body: Statement, step: Statement | None = None, *, body_first: bool = False
) -> Statement:
    """Build a loop that runs while a condition is true and evaluates ``step`` after each iteration.

    With ``body_first``, the condition is not tested until after the first iteration, as in ``do``.
    """

    def statement(run: AwkRuntime) -> None:
        unasked = body_first
        while unasked or is_true(condition(run)):
            unasked = False
            spend(_STEPS_PER_STATEMENT)
            try:
                body(run)
            except LoopExit as jump:
                if not jump.again:
                    return
            if step:
                step(run)

    return statement


def build_for_in(name: str, array: str, body: Statement) -> Statement:
    """Build a ``for (name in array)`` loop."""

    def statement(run: AwkRuntime) -> None:
        for key in list(run.get_array(array)):
            spend(_STEPS_PER_STATEMENT)
            run.variables[name] = InputText(key)
            try:
                body(run)
            except LoopExit as jump:
                if not jump.again:
                    return

    return statement


def calculate(operator: str, left: float, right: float) -> float:
    """Apply an arithmetic operator to two numbers."""
    if operator in ("/", "%") and right == 0:
        raise AwkError("fatal: division by zero attempted")
    if operator == "/":
        return left / right
    if operator == "%":
        return left - right * int(left / right)
    if operator == "^":
        return power(left, right)
    if operator == "*":
        return left * right
    return left + right if operator == "+" else left - right


def build_arithmetic(operator: str, left: Expression, right: Expression) -> Expression:
    """Build an arithmetic operation on two expressions."""
    return lambda run: calculate(operator, to_number(left(run)), to_number(right(run)))


def build_assignment(place: AssignmentTarget, operator: str, right: Expression) -> Expression:
    """Build an assignment, which is ``=`` if ``operator`` is empty and otherwise a compound form such as ``+=``."""

    def assign(run: AwkRuntime) -> Value:
        value = right(run)
        if operator:
            value = calculate(operator, to_number(place(run)), to_number(value))
        place.put(run, value)
        return value

    return assign


def build_increment(place: Expression, change: int, *, before: bool) -> Expression:
    """Build a prefix or postfix ``++`` or ``--`` operation."""

    if not isinstance(place, AssignmentTarget):
        raise AwkError("syntax error at source line 1: ++ and -- need a variable")

    def increment(run: AwkRuntime) -> Value:
        old = to_number(place(run))
        place.put(run, old + change)
        return old + change if before else old

    return increment


def build_logical(left: Expression, right: Expression, either: bool) -> Expression:
    """Build ``left && right``, or ``left || right`` if ``either`` is true."""
    return lambda run: float(is_true(right(run)) if is_true(left(run)) != either else either)


def build_membership(key: Expression, name: str) -> Expression:
    """Build the test ``key in name``."""
    return lambda run: float(to_string(key(run)) in run.get_array(name))


def build_match(left: Expression, pattern: Expression, negated: bool) -> Expression:
    """Build a ``~`` match, or a ``!~`` match if ``negated`` is true."""
    return lambda run: float(run.compile_regex(to_string(pattern(run))).is_found_in(to_string(left(run))) != negated)


def build_comparison(operator: str, left: Expression, right: Expression) -> Expression:
    """Build a comparison of two expressions."""

    def holds(run: AwkRuntime) -> Value:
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
    """Build the concatenation of two expressions."""

    def both(run: AwkRuntime) -> Value:
        first, second = to_string(left(run)), to_string(right(run))
        spend(1, len(first) + len(second))
        return first + second

    return both


def build_substitution(
    pattern: Expression, replacement: Expression, target: AssignmentTarget, everywhere: bool
) -> Expression:
    """Build a call to sub, or to gsub if ``everywhere`` is true."""

    def change(run: AwkRuntime) -> Value:
        new, count = substitute(
            run, to_string(pattern(run)), to_string(replacement(run)), to_string(target(run)), everywhere
        )
        if count:
            target.put(run, new)
        return float(count)

    return change
