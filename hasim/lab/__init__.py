"""The lab: what a learner uses in a notebook.

============== ==========================================================================
`Board`        buttons to break and repair a session's cluster, and pictures of it
`%%on NODE`    a cell whose lines are typed on a node; `%%write NODE /PATH` saves a file
`import_cluster`        a box for a configuration of one's own, and a Board of it
`%%predict`    a cell that asks what it will do before it does it
`demo`         the prepared lecture of a lesson, on a Board with a Next button
`exercise`     an exercise with a cluster of its own, goals and hints
`language`     the language of the lesson that is open
`practice`     the exercise that comes back today
`short_test`   eight questions, before and after the course
`use`          choose the session that the cells work on, where there is no Board
============== ==========================================================================
"""

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from hasim.course.notebooks import language
    from hasim.lab.board import Board
    from hasim.lab.lesson.demo import demo
    from hasim.lab.lesson.exercise import exercise
    from hasim.lab.lesson.import_cluster import import_cluster
    from hasim.lab.lesson.practice import practice
    from hasim.lab.lesson.pre_post_test import short_test
    from hasim.lab.magics.shell import use

__all__ = [
    "Board",
    "demo",
    "exercise",
    "import_cluster",
    "language",
    "load_ipython_extension",
    "practice",
    "short_test",
    "use",
]

_PLACES = {
    "Board": "hasim.lab.board",
    "import_cluster": "hasim.lab.lesson.import_cluster",
    "demo": "hasim.lab.lesson.demo",
    "exercise": "hasim.lab.lesson.exercise",
    "language": "hasim.course.notebooks",
    "practice": "hasim.lab.lesson.practice",
    "short_test": "hasim.lab.lesson.pre_post_test",
    "use": "hasim.lab.magics.shell",
}


def __dir__() -> list[str]:
    """Include the lazily imported names, for tab completion."""
    return sorted({*globals(), *__all__})


def __getattr__(name: str) -> Any:
    """Import a public name on first use, so that `hasim lab` starts without loading widgets or figures."""
    if name in _PLACES:
        return getattr(import_module(_PLACES[name]), name)
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")


def load_ipython_extension(ipython: object) -> None:
    """`%load_ext hasim.lab`: make the cell magics known."""
    from hasim.lab.magics.shell import register_magics

    register_magics()
