"""All exercises by name. To add exercises, it is enough to add a module to `hasim.course.exercises`."""

from __future__ import annotations

from functools import cache
from importlib import import_module
from pkgutil import iter_modules

from hasim.course import exercises
from hasim.course.exam import PRACTICE_EXAM, build_exam
from hasim.course.exercise import Exercise
from hasim.course.pre_post_test import PHASES, build_test


@cache
def load_exercises(exam: int = PRACTICE_EXAM) -> dict[str, Exercise]:
    """Every exercise by its name, in the order of the lessons; then what is made from `exam`, and the short tests.

    Raises ValueError if two exercises have the same name.
    """
    from hasim.course.generated import TASK_GENERATORS  # Slow to import, and a Board does not need it.

    found: dict[str, Exercise] = {}
    modules = sorted(iter_modules(exercises.__path__), key=lambda each: each.name)
    lessons = (import_module(f"{exercises.__name__}.{info.name}").EXERCISES for info in modules)
    made = (make(exam) for make in TASK_GENERATORS.values())
    tests = (one for moment in PHASES for one in build_test(moment))
    for each in (*(one for lesson in lessons for one in lesson), *made, *build_exam(exam), *tests):
        if each.name in found:
            raise ValueError(f"two exercises are called {each.name}")
        found[each.name] = each
    return found


def get_exercise(name: str, exam: int = PRACTICE_EXAM) -> Exercise:
    """The exercise of that name. Raises KeyError, with the known names, for an unknown one."""
    known = load_exercises(exam)
    if name not in known:
        raise KeyError(f"there is no exercise {name!r}; there are {', '.join(known)}")
    return known[name]
