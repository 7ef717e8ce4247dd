"""The notebook interface: the Board, the cell magics, and the building blocks of lessons."""

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from hasim.course.lessons.notebooks import language
    from hasim.lab.board import Board
    from hasim.lab.lesson.course import show_progress, start_lesson, switch_cluster
    from hasim.lab.lesson.demo import demo, demo_notes
    from hasim.lab.lesson.exercise import exercise
    from hasim.lab.lesson.import_cluster import import_cluster
    from hasim.lab.lesson.incident import incident
    from hasim.lab.lesson.on_call import on_call
    from hasim.lab.lesson.playground import open_playground
    from hasim.lab.lesson.practice import practice
    from hasim.lab.lesson.pre_post_test import short_test
    from hasim.lab.lesson.project import export_project
    from hasim.lab.lesson.step import your_turn
    from hasim.lab.magics.shell import use

__all__ = [
    "Board",
    "demo",
    "demo_notes",
    "exercise",
    "export_project",
    "import_cluster",
    "incident",
    "language",
    "load_ipython_extension",
    "on_call",
    "open_playground",
    "practice",
    "short_test",
    "show_progress",
    "start_lesson",
    "switch_cluster",
    "use",
    "your_turn",
]

_MODULES = {
    "Board": "hasim.lab.board",
    "import_cluster": "hasim.lab.lesson.import_cluster",
    "demo": "hasim.lab.lesson.demo",
    "demo_notes": "hasim.lab.lesson.demo",
    "exercise": "hasim.lab.lesson.exercise",
    "export_project": "hasim.lab.lesson.project",
    "incident": "hasim.lab.lesson.incident",
    "on_call": "hasim.lab.lesson.on_call",
    "language": "hasim.course.lessons.notebooks",
    "open_playground": "hasim.lab.lesson.playground",
    "practice": "hasim.lab.lesson.practice",
    "short_test": "hasim.lab.lesson.pre_post_test",
    "show_progress": "hasim.lab.lesson.course",
    "start_lesson": "hasim.lab.lesson.course",
    "switch_cluster": "hasim.lab.lesson.course",
    "use": "hasim.lab.magics.shell",
    "your_turn": "hasim.lab.lesson.step",
}


def __dir__() -> list[str]:
    """Return the module's names, including the lazily imported ones, for tab completion."""
    return sorted({*globals(), *__all__})


def __getattr__(name: str) -> Any:
    """Import a public name on first use, so that `hasim lab` starts without loading widgets or figures."""
    if name in _MODULES:
        return getattr(import_module(_MODULES[name]), name)
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")


def load_ipython_extension(ipython: object) -> None:
    """Register the cell magics and the hook that resumes a lesson. IPython calls this for ``%load_ext hasim.lab``.

    Parameters
    ----------
    ipython : InteractiveShell
        Ignored. The magics are registered with the running shell.
    """
    from hasim.lab.lesson.follower import register_cell_hook
    from hasim.lab.magics.shell import register_magics

    register_magics()
    register_cell_hook()
