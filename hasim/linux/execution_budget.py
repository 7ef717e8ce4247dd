"""Limits on the work of one input, counted in steps and characters; beyond them it ends like an interrupted command.

Every input ends within about a second and about 100 MB, whatever a learner types. Steps are counted instead of
measuring time, so that the same input ends at the same place on every machine and a session can be replayed from its
inputs. For the same reason results may be cached only for the duration of one input, with :func:`get_cached`: a cache
that outlived it would change the number of steps.

A step is about a microsecond of work. Code that loops, or that builds a text whose length depends on the input, calls
:func:`spend` before the work. Without a budget, as for a tool on a CIB file, nothing is counted.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any, TypeVar

STEPS = 1_000_000
"""Steps of one input."""
CHARACTERS = 10_000_000
"""The most characters that one input may produce, whether they are shown, stored or discarded."""
DEPTH = 200
"""The greatest depth to which commands may be nested or call each other."""
_FRAMES = 20_000
"""The recursion limit of Python that this depth needs. The default limit would count the caller's frames too."""

T = TypeVar("T")


class BudgetExceeded(Exception):
    """The budget is used up: the running command ends as on Ctrl-C."""


class NestingTooDeep(Exception):
    """Commands are nested deeper than :data:`DEPTH`, as in an endless recursion."""


@dataclass(slots=True)
class ExecutionBudget:
    """What is left of one input's steps and characters, the current nesting depth, and the cached results."""

    steps: int = STEPS
    characters: int = CHARACTERS
    depth: int = 0
    paused: bool = False
    known: dict[Any, Any] = field(default_factory=dict)


_current: ContextVar[ExecutionBudget | None] = ContextVar("budget", default=None)


def spend(steps: int = 1, characters: int = 0) -> None:
    """Subtract work that is about to be done from the budget; raises Interrupted if it does not suffice."""
    budget = _current.get()
    if budget is None or budget.paused:
        return
    budget.steps -= steps
    budget.characters -= characters
    if budget.steps < 0 or budget.characters < 0:
        raise BudgetExceeded


@contextmanager
def limit_execution(inputs: int = 1) -> Iterator[None]:
    """Run the block with a new budget, as large as that of ``inputs`` inputs.

    What the block uses is also subtracted from the surrounding budget, if there is one; the next :func:`spend` notices
    if that is exceeded.
    """
    outer = _current.get()
    budget = ExecutionBudget(inputs * STEPS, inputs * CHARACTERS, depth=outer.depth if outer is not None else 0)
    token, frames = _current.set(budget), sys.getrecursionlimit()
    sys.setrecursionlimit(max(frames, _FRAMES))
    try:
        yield
    finally:
        sys.setrecursionlimit(frames)
        _current.reset(token)
        if outer is not None:
            outer.steps -= inputs * STEPS - budget.steps
            outer.characters -= inputs * CHARACTERS - budget.characters


class BudgetPause:
    """Count nothing within the block, so that a change of the world cannot be interrupted halfway.

    A class, since a generator takes three times as long, and this is done for each event.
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
    """Run the block as a command nested in another; raises TooDeep beyond :data:`DEPTH`."""
    budget = _current.get()
    if budget is None:
        yield
        return
    budget.depth += 1
    try:
        if budget.depth > DEPTH:
            raise NestingTooDeep
        yield
    finally:
        budget.depth -= 1


def measure_format(*numbers: str | None) -> int:
    """The sum of a format's width and precision, so that its output can be counted before it is made.

    Only the first ten digits of a number are read: enough to exceed any budget.
    """
    digits = [number.strip(" .+-") for number in numbers if number]
    return sum(int(each[:10]) for each in digits if each.isdecimal())


def get_cached(key: Any, make: Callable[[], T]) -> T:
    """The result of ``make()``, cached under ``key`` until the budget ends; without a budget it is not cached."""
    budget = _current.get()
    if budget is None:
        return make()
    if key not in budget.known:
        budget.known[key] = make()
    found: T = budget.known[key]
    return found
