"""A lesson, run from top to bottom, and what its cells have printed."""

import os
from pathlib import Path

import nbformat
from nbclient import NotebookClient

NOTEBOOKS = Path(__file__).resolve().parents[2] / "notebooks"
OTHERS = ("exam", "practice", "short-test")
"""The notebooks that are no lessons, by what follows their number."""
LESSONS = {path.stem for path in NOTEBOOKS.glob("source/*.md") if path.stem.partition("-")[2] not in OTHERS}


def run(lang: str, lesson: str, folder: Path, *, verify_plots: bool = False) -> nbformat.NotebookNode:
    """The lesson with its outputs. CellExecutionError where a cell raises."""
    place = folder / lang
    place.mkdir()
    notebook = nbformat.read(NOTEBOOKS / lang / lesson, as_version=4)
    if verify_plots:
        setup = f"import sys; sys.path.append({str(NOTEBOOKS.parent)!r})\n"
        setup += "from tests.support.plot_oracle import NotebookVerifier; _verifier = NotebookVerifier(get_ipython())"
        first, last = map(nbformat.v4.new_code_cell, (setup, "_verifier.verify()"))
        notebook.cells = [first, *notebook.cells, last]
    client = NotebookClient(notebook, timeout=300, kernel_name="python3", resources={"metadata": {"path": str(place)}})
    client.execute(env=os.environ | {"HASIM_PREDICT": "off"})  # nobody is there to answer
    return notebook


def printed(notebook: nbformat.NotebookNode, cell: str) -> str:
    """What the cell of that id has printed."""
    found = next(each for each in notebook.cells if each.id == cell)
    return "".join(output.get("text", "") for output in found.outputs if output.output_type == "stream")


def check_text(notebook: nbformat.NotebookNode, cell: str) -> str:
    """What the check in the cell of that id has answered."""
    found = next(each for each in notebook.cells if each.id == cell)
    return "".join(output.data["text/plain"] for output in found.outputs if "data" in output)
