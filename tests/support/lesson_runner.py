"""Execute lesson notebooks and read their cell outputs."""

import gc
import os
from pathlib import Path

import nbformat
from filelock import FileLock
from nbclient import NotebookClient

from hasim.course.lessons import compiled as lessons

NOTEBOOKS = Path(__file__).resolve().parents[2] / "notebooks"
LESSONS = {lesson.name for lesson in lessons.LESSONS}


SKIP_FIGURES = """\
import hasim.lab.board as _board
from hasim.lab.magics import cell_output as _output
from hasim.plotting.rendering import RenderedPlot as _RenderedPlot
_board.render_overview = _output.render_overview = lambda *_, **__: _RenderedPlot(b"", "image/png", "", 1, 1)
"""
WATCH_STATES = f"""\
import sys; sys.path.append({str(NOTEBOOKS.parent)!r})
from tests.support.plot_oracle import NotebookVerifier; _verifier = NotebookVerifier(get_ipython())
from tests.support.caption_oracle import NarrationVerifier; _narration = NarrationVerifier(get_ipython())
"""
EDITIONS = {
    "en": ("", ""),
    "ja": (WATCH_STATES, "_verifier.verify(); _narration.verify()"),
    "en-pcs": (SKIP_FIGURES, ""),
    "ja-pcs": (SKIP_FIGURES, ""),
}
"""Maps each lesson edition to its setup and teardown code. Only the "ja" edition renders every cell figure."""
SAMPLED_FIGURES = ("01", "05", "07")
"""The lessons whose cell figures are also rendered in English."""


class LessonRunner:
    """A runner that executes each lesson edition at most once and shares the outputs between workers in `folder`."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def run(self, edition: str, lesson: str) -> nbformat.NotebookNode:
        """Return the lesson with its outputs. Fail if a cell raised an exception or printed a traceback."""
        path = self._folder / Path(lesson).stem / edition / lesson
        path.parent.mkdir(parents=True, exist_ok=True)
        with FileLock(path.parent.with_suffix(".lock")):
            if not path.exists():
                nbformat.write(_execute(edition, lesson, path.parent), path)
        notebook = nbformat.read(path, as_version=4)
        for cell in notebook.cells:
            for output in cell.get("outputs", ()):
                assert output.output_type != "error", "\n".join([f"{path}, cell {cell.id}", *output.traceback])
                assert output.get("name") != "stderr" or "Traceback" not in output.text, output.text
        return notebook


def _execute(edition: str, lesson: str, folder: Path) -> nbformat.NotebookNode:
    notebook = nbformat.read(NOTEBOOKS / edition / lesson, as_version=4)
    first, last = map(nbformat.v4.new_code_cell, EDITIONS[edition])
    if edition == "en" and not lesson.startswith(SAMPLED_FIGURES):
        first.source = SKIP_FIGURES
    first.source = f"import gc; gc.set_threshold{gc.get_threshold()}\n{first.source}"  # as in this process
    notebook.cells = [first, *notebook.cells, last]
    client = NotebookClient(notebook, timeout=600, kernel_name="python3", allow_errors=True)
    client.shutdown_kernel = "immediate"  # An orderly exit only frees memory, which is slow.
    # Disable prediction prompts, which need a user.
    return client.execute(cwd=str(folder), env=os.environ | {"HASIM_PREDICT": "off"})


def get_cell_output(notebook: nbformat.NotebookNode, cell: str) -> str:
    """Return the printed output of the cell with this id."""
    match = next(candidate for candidate in notebook.cells if candidate.id == cell)
    return "".join(output.get("text", "") for output in match.outputs if output.output_type == "stream")


def get_check_output(notebook: nbformat.NotebookNode, cell: str) -> str:
    """Return the output of the exercise check in the cell with the given ID."""
    match = next(candidate for candidate in notebook.cells if candidate.id == cell)
    return "".join(output.data["text/plain"] for output in match.outputs if "data" in output)
