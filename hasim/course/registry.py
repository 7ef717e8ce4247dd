"""All exercises by name. To add exercises, it is enough to add a module to `hasim.course.exercises`."""

from __future__ import annotations

from functools import cache
from importlib import import_module
from pkgutil import iter_modules

from hasim.course import exercises
from hasim.course.exam import PRACTICE, paper
from hasim.course.exercise import Exercise
from hasim.course.generated import SUPPLY
from hasim.course.pre_post_test import MOMENTS, short_test


@cache
def catalogue(exam: int = PRACTICE) -> dict[str, Exercise]:
    """Every exercise by its name, in the order of the lessons; then what is made from `exam`, and the short tests.

    Raises ValueError if two exercises have the same name.
    """
    found: dict[str, Exercise] = {}
    modules = sorted(iter_modules(exercises.__path__), key=lambda each: each.name)
    lessons = (import_module(f"{exercises.__name__}.{info.name}").EXERCISES for info in modules)
    made = (make(exam) for make in SUPPLY.values())
    tests = (one for moment in MOMENTS for one in short_test(moment))
    for each in (*(one for lesson in lessons for one in lesson), *made, *paper(exam), *tests):
        if each.name in found:
            raise ValueError(f"two exercises are called {each.name}")
        found[each.name] = each
    return found


def find(name: str, exam: int = PRACTICE) -> Exercise:
    """The exercise of that name. Raises KeyError, with the known names, for an unknown one."""
    known = catalogue(exam)
    if name not in known:
        raise KeyError(f"there is no exercise {name!r}; there are {', '.join(known)}")
    return known[name]
