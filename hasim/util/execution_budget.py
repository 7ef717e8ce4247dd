"""Deterministic limits on the work of one input. Exceeding them interrupts the command.

An input ends within about one second and 100 MB. Work is counted in steps and characters rather than timed, so
that a replay stops at the same point on every computer. For the same reason, :func:`get_cached` keeps results for
one input only: a longer-lived cache would change the step count.

A step is about one microsecond. Code that loops or builds a string of input-dependent length calls :func:`spend`
first. Without an active budget, as for a tool run on a CIB file, nothing is counted.

The steps of an input do not depend on the size of the cluster. :func:`limit_work` also counts that size, and limits
a whole task, such as writing a report. It abandons the task instead of interrupting a command, so it changes no result.
"""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from math import isinf
from typing import Any

MAX_STEPS = 1_000_000
"""The maximum number of steps per input."""
MAX_CHARACTERS = 10_000_000
"""The maximum number of characters that one input may produce, whether shown, stored, or discarded."""
MAX_DEPTH = 200
"""The maximum nesting depth of commands, expansions and function calls."""
INPUT_STEPS, INPUT_STEPS_PER_SIZE = 300, 30
"""The work of inspecting the result of an input, even of one that does nothing."""
_RECURSION_LIMIT = 20_000
"""The Python recursion limit needed to reach `MAX_DEPTH`. Python's limit also counts the caller's frames."""


class BudgetExceeded(Exception):
    """The budget is exhausted. The running command ends as if interrupted by Ctrl-C."""


class NestingTooDeep(Exception):
    """Commands are nested deeper than :data:`MAX_DEPTH`, as in an endless recursion."""


@dataclass(slots=True)
class ExecutionBudget:
    """The remaining steps and characters of one input, its nesting depth and its cache."""

    steps: int = MAX_STEPS
    characters: int = MAX_CHARACTERS
    depth: int = 0
    paused: bool = False
    known: dict[Any, Any] = field(default_factory=dict)


_current: ContextVar[ExecutionBudget | None] = ContextVar("budget", default=None)


def spend(steps: int = 1, characters: int = 0) -> None:
    """Charge upcoming work to the budget; raise BudgetExceeded if too little is left."""
    budget = _current.get()
    if budget is None or budget.paused:
        return
    budget.steps -= steps
    budget.characters -= characters
    if budget.steps < 0 or budget.characters < 0:
        raise BudgetExceeded


@contextmanager
def limit_execution(inputs: int = 1) -> Iterator[ExecutionBudget]:
    """Run the block with a new budget that is ``inputs`` times the budget of one input.

    Its usage is also charged to any enclosing budget, where the next :func:`spend` detects an overrun.
    """
    outer = _current.get()
    budget = ExecutionBudget(inputs * MAX_STEPS, inputs * MAX_CHARACTERS, depth=outer.depth if outer is not None else 0)
    token, frames = _current.set(budget), sys.getrecursionlimit()
    sys.setrecursionlimit(max(frames, _RECURSION_LIMIT))
    try:
        yield budget
    finally:
        sys.setrecursionlimit(frames)
        _current.reset(token)
        if outer is not None:
            outer.steps -= inputs * MAX_STEPS - budget.steps
            outer.characters -= inputs * MAX_CHARACTERS - budget.characters


@contextmanager
def isolate_execution(steps: int = MAX_STEPS) -> Iterator[ExecutionBudget]:
    """Run the block with a budget of ``steps`` that is independent of any enclosing one, and yield that budget."""
    token = _current.set(None)
    try:
        with limit_execution() as budget:
            budget.steps = steps
            yield budget
    finally:
        _current.reset(token)


def charge(steps: int) -> None:
    """Charge completed work to the budget, even while it is paused. The next :func:`spend` detects an overrun."""
    if (budget := _current.get()) is not None:
        budget.steps -= steps


class WorkLimitExceeded(BaseException):
    """A task exceeded `limit_work`. It derives from BaseException so that no simulated command catches it."""


@dataclass(slots=True)
class WorkMeter:
    """The work of a task, and the largest cluster size that it has reported."""

    limit: float
    size: int = 0
    outer: WorkMeter | None = None
    steps: float = 0
    budget_steps: int = 0
    """The steps that the task's inputs have spent from their budgets."""
    characters: int = 0
    """The characters that they have spent."""


_meter: ContextVar[WorkMeter | None] = ContextVar("work", default=None)


@contextmanager
def limit_work(steps: float, size: int = 0) -> Iterator[WorkMeter]:
    """Raise WorkLimitExceeded in the block once :func:`charge_work` has counted more than ``steps``.

    The work also counts for any enclosing task, unless ``steps`` is infinite. ``size`` is the cluster size to start
    with.
    """
    meter = WorkMeter(steps, size, outer=None if isinf(steps) else _meter.get())
    token = _meter.set(meter)
    try:
        yield meter
    finally:
        _meter.reset(token)


def charge_work(steps: int, per_size: float = 0, size: int = 0) -> None:
    """Count ``steps``, plus ``per_size`` times the largest cluster ``size`` that the task has reported."""
    meter = _meter.get()
    while meter is not None:
        if size > meter.size:
            meter.size = size
        meter.steps += steps + per_size * meter.size
        if meter.steps > meter.limit:
            raise WorkLimitExceeded
        meter = meter.outer


@contextmanager
def limit_input() -> Iterator[None]:
    """Run one input with a new budget, and count its steps and the inspection of its result as work."""
    with limit_execution() as budget:
        try:
            yield
        finally:
            steps = MAX_STEPS - max(budget.steps, 0)
            if (meter := _meter.get()) is not None:
                meter.budget_steps += steps
                meter.characters += MAX_CHARACTERS - max(budget.characters, 0)
            charge_work(INPUT_STEPS + steps, per_size=INPUT_STEPS_PER_SIZE)


class BudgetPause:
    """Context manager that suspends counting, so that a state change cannot be interrupted halfway.

    It is entered for every event, and a class is three times faster than a generator.
    """

    __slots__ = ("_budget",)

    def __enter__(self) -> None:
        budget = _current.get()
        self._budget = budget if budget is not None and not budget.paused else None
        if self._budget is not None:
            self._budget.paused = True

    def __exit__(self, *_: object) -> None:
        if self._budget is not None:
            self._budget.paused = False


@contextmanager
def enter_nested() -> Iterator[None]:
    """Run the block one nesting level deeper; raise NestingTooDeep beyond :data:`MAX_DEPTH`."""
    budget = _current.get()
    if budget is None:
        yield
        return
    budget.depth += 1
    try:
        if budget.depth > MAX_DEPTH:
            raise NestingTooDeep
        yield
    except RecursionError:  # A program that does not count its own nesting has reached Python's limit.
        raise NestingTooDeep from None
    finally:
        budget.depth -= 1


def measure_format(*numbers: str | None) -> int:
    """Return the sum of a format's width and precision, to charge for its output in advance.

    Only the first ten digits of each number are read, which is enough to exceed any budget.
    """
    digits = [number.strip(" .+-") for number in numbers if number]
    return sum(int(number[:10]) for number in digits if number.isdecimal())


def get_cached[T](key: Any, make: Callable[[], T]) -> T:
    """Return ``make()``, cached under ``key`` for the lifetime of the current budget, if any."""
    budget = _current.get()
    if budget is None:
        return make()
    if key not in budget.known:
        budget.known[key] = make()
    value: T = budget.known[key]
    return value
