"""The notebook interface: the Board, the cell magics, and the building blocks of lessons.

============= =============================================================
board         `Board`, which consists of `widgets` and `panels`
model         `BoardController`, the state that the widgets observe
lesson        The cards and other building blocks of lessons
magics        The cell magics
page          The page's requests, and the complete state that answers them
record        Sessions and answers in the notebook's metadata
record_folder The other copies of a record on disk
removed_work  The backups that Remove My Work makes
private_api   Each use of a private Jupyter API, with its reason
============= =============================================================
"""

from typing import TYPE_CHECKING

from hasim.util.lazy_imports import defer_imports

if TYPE_CHECKING:
    from hasim.course.lessons.notebooks import language
    from hasim.lab.board import Board
    from hasim.lab.extensions import install_extensions
    from hasim.lab.lesson.course import start_lesson, switch_cluster
    from hasim.lab.lesson.course_index import show_progress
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
    from hasim.lab.magics.registration import use

__all__ = [
    "Board",
    "demo",
    "demo_notes",
    "exercise",
    "export_project",
    "import_cluster",
    "incident",
    "install_extensions",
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
    "language": "hasim.course.lessons.notebooks",
    "Board": "hasim.lab.board",
    "install_extensions": "hasim.lab.extensions",
    "show_progress": "hasim.lab.lesson.course_index",
    "start_lesson": "hasim.lab.lesson.course",
    "switch_cluster": "hasim.lab.lesson.course",
    "demo": "hasim.lab.lesson.demo",
    "demo_notes": "hasim.lab.lesson.demo",
    "exercise": "hasim.lab.lesson.exercise",
    "import_cluster": "hasim.lab.lesson.import_cluster",
    "incident": "hasim.lab.lesson.incident",
    "on_call": "hasim.lab.lesson.on_call",
    "open_playground": "hasim.lab.lesson.playground",
    "practice": "hasim.lab.lesson.practice",
    "short_test": "hasim.lab.lesson.pre_post_test",
    "export_project": "hasim.lab.lesson.project",
    "your_turn": "hasim.lab.lesson.step",
    "use": "hasim.lab.magics.registration",
}
# `hasim lab` starts without loading widgets or figures.
__getattr__, __dir__ = defer_imports(__name__, _MODULES)


def load_ipython_extension(ipython: object) -> None:
    """Register the cell magics and the hook that resumes a lesson. IPython calls this for ``%load_ext hasim.lab``.

    Parameters
    ----------
    ipython : InteractiveShell
        Ignored. The magics are registered with the running shell.
    """
    from hasim.lab.lesson.follower import register_cell_hook
    from hasim.lab.magics.registration import register_magics

    register_magics()
    register_cell_hook()
