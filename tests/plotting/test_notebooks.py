"""Tests that plots display in a fresh kernel and that the tour's committed outputs are current."""

from pathlib import Path

import nbformat
import pytest
from nbclient import execute

from hasim.plotting.accessor import PLOT_KINDS
from tests.support import ROOT


def count_images(cell: nbformat.NotebookNode) -> int:
    return sum("image/png" in output.get("data", {}) for output in cell.get("outputs", ()))


@pytest.mark.exhaustive
@pytest.mark.slow
def test_each_plot_displays_exactly_one_image(tmp_path: Path) -> None:
    calls = ["from hasim import Session\ns = Session()\ns.kill('httpd')\ns.plot()", "figure = s.plot()"]
    calls += [f"s.plot.{kind}()" for kind in PLOT_KINDS]
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(call) for call in calls])
    execute(notebook, cwd=str(tmp_path))
    assert [count_images(cell) for cell in notebook.cells] == [1] * len(calls)
    assert "fail count of httpd on node1: 0 → 1" in notebook.cells[0].outputs[0].metadata["image/png"]["alt"]


@pytest.mark.parametrize("name", ["tour", "tour-ja"])
@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
def test_tour_reproduces_committed_outputs(name: str, tmp_path: Path) -> None:
    def summarize(notebook: nbformat.NotebookNode) -> list[object]:
        return [
            (count_images(cell), "".join(out.get("text") or out.data["text/plain"] for out in cell.outputs))
            for cell in notebook.cells
            if cell.cell_type == "code"
        ]

    notebook = nbformat.read(ROOT / "notebooks" / f"{name}.ipynb", as_version=4)
    committed = summarize(notebook)
    assert summarize(execute(notebook, cwd=str(tmp_path))) == committed
