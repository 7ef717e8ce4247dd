"""Run the cells of a lesson in the test process, in any order, as JupyterLab would send them."""

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from unittest.mock import patch

from IPython.utils.capture import capture_output

from hasim.lab import Board, load_ipython_extension, notebook
from hasim.lab.lesson.recorder import open_shell
from hasim.lab.magics import cell_output
from hasim.plotting.rendering import RenderedPlot
from hasim.session import Session
from tests.support import ROOT


def read_code_cells(edition: str, lesson: str) -> dict[str, str]:
    """Return the source of each code cell by id."""
    cells = json.loads((ROOT / "notebooks" / edition / f"{lesson}.ipynb").read_text(encoding="utf-8"))["cells"]
    return {cell["id"]: "".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"}


class LessonKernel:
    """An IPython shell with the cells of a notebook."""

    def __init__(self, shell: Any, cells: dict[str, str], *, sends_ids: bool) -> None:
        self.shell, self.cells, self._sends_ids = shell, cells, sends_ids

    @property
    def session(self) -> Session:
        """The notebook's variable `session`."""
        session: Session = self.shell.user_ns["session"]
        return session

    @property
    def board(self) -> Board:
        """The notebook's variable `board`."""
        board: Board = self.shell.user_ns["board"]
        return board

    def run(self, *cell_ids: str) -> str:
        """Run unedited cells, and return their text and HTML."""
        return "".join(self.run_source(cell_id, self.cells[cell_id]) for cell_id in cell_ids)

    def run_source(self, cell_id: str, source: str) -> str:
        """Run an edited or added cell, and return its text and HTML."""
        message = {"metadata": {"cellId": cell_id if self._sends_ids else ""}}
        with patch.object(notebook, "get_parent_message", lambda: message), capture_output() as captured:
            result = self.shell.run_cell(source, store_history=True)
        result.raise_error()
        printed: str = captured.stdout + captured.stderr
        assert "Traceback" not in printed, printed  # IPython only prints the errors of its hooks.
        return printed + "".join(output.data.get("text/html", "") for output in captured.outputs)


@contextmanager
def open_kernel(
    cells: dict[str, str], *, autosave: Path | None = None, sends_ids: bool = True
) -> Iterator[LessonKernel]:
    """Yield a new kernel in which lessons run unattended and draw no figures below their cells."""
    with (
        open_shell() as shell,
        patch.dict(os.environ, HASIM_AUTOSAVE=str(autosave or "off"), HASIM_LANG="en"),
        patch.dict("hasim.lab.model.autosave._boards_per_cell", clear=True),
        patch.object(cell_output, "render_overview", lambda *_, **__: RenderedPlot(b"", "image/png", "", 1, 1)),
    ):
        load_ipython_extension(shell)
        yield LessonKernel(shell, cells, sends_ids=sends_ids)
