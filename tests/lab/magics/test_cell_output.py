"""Tests that each cell that changes the cluster displays one caption and one figure."""

import re
from importlib.util import find_spec
from xml.etree import ElementTree

import nbclient
import nbformat
import pytest

from hasim.lab.magics.cell_output import PRELOADED

pytestmark = pytest.mark.slow

BOARD = "from hasim import Session\nfrom hasim.lab import Board, use\nsession = Session('tutorial')\n"
CELLS = {
    "one command": "%%on node1\npkill -9 httpd",
    "looking on": "%%on node1\ncrm_mon -1",
    "nothing": "1 + 1",
    "several clicks": "for _ in range(2):\n    board.kill('httpd', 'node1')",
    "undo": "board.undo()",
    "the session alone": "session.fault('power-off', node='node2')\nsession.settle();",
    "hidden": "board.hidden = True\nboard.standby('node1')",
    "shown again": "board.hidden = False",
    "a question": "%%predict where httpd\n%%on node2\ncrm node online node1",
    "who goes on without an answer": "session.fault('power-on', node='node2')\nsession.settle();",
    "own plot": "session.kill('httpd')\nsession.plot()",
    "another session": "other = Session('tutorial', lang='ja')\nuse(other)",
    "without a Board": "%%on node1\ncrm node standby node1",
}
CAPTIONS = {
    "one command": "fail count 1 of 3",
    "several clicks": "migration threshold of 3",
    "the session alone": "node2 lost power",
    "shown again": "node1 was put in standby mode",
    "who goes on without an answer": "node2 was powered on",
    "own plot": "httpd failed",
    "without a Board": "スタンバイ",
}
"""Maps each cell that displays a result to a substring of its caption."""


@pytest.fixture(scope="module")
def notebook() -> nbformat.NotebookNode:
    """A notebook in which all cells have been executed."""
    cells = [f"{BOARD}board = Board(session, autosave=False)\nboard", *CELLS.values()]
    result = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(cell) for cell in cells])
    nbclient.NotebookClient(result, timeout=120, kernel_name="python3").execute()
    return result


def find_results(cell: nbformat.NotebookNode) -> list[str]:
    found = [output.get("data", {}).get("text/html", "") for output in cell.outputs]
    return [each for each in found if '<figure class="hasim-result"' in each]


def test_only_cells_that_change_cluster_display_result(notebook: nbformat.NotebookNode) -> None:
    results = {name: find_results(cell) for name, cell in zip(CELLS, notebook.cells[1:], strict=True)}
    assert {name: len(found) for name, found in results.items()} == {name: int(name in CAPTIONS) for name in CELLS}
    # The time at which the cluster came to rest would be taken for that of the event.
    assert not any(re.search(r"<figcaption.*\d\d:\d\d:\d\d.*</figcaption>", each) for each in results["one command"])
    animations = []
    for name, words in CAPTIONS.items():
        root = ElementTree.fromstring(results[name][0])
        animations.append(root.get("data-hasim-animation"))
        assert words in "".join(root[0].itertext())
        assert name == "own plot" or root[1].get("alt")
        outputs = notebook.cells[1 + list(CELLS).index(name)].outputs
        (image,) = (output for output in outputs if "image/png" in output.get("data", {}))
        assert "httpd" in image.metadata["image/png"]["alt"]
    assert len(set(animations)) == len(animations)
    assert all(re.fullmatch(r"board-\w+-\d+", str(animation)) for animation in animations[:3])


def test_html_export_includes_all_results(notebook: nbformat.NotebookNode) -> None:
    page, _ = pytest.importorskip("nbconvert").HTMLExporter().from_notebook_node(notebook)
    assert page.count('<figure class="hasim-result"') == len(CAPTIONS)
    # One cell draws its own plot, which is not counted, and a picture replaces the Board.
    assert len(re.findall(r"<img alt=[^>]*httpd", page)) == len(CAPTIONS)


def test_batch_run_displays_no_widgets_of_its_own() -> None:
    sources = [
        f"{BOARD}board = Board(session, autosave=False)\nboard.hidden = True\nboard",
        "%%predict where httpd\nsession.wait(1)",
        "from ipywidgets import HBox\nHBox([Board(session.fork(), autosave=False)])",
    ]
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(source) for source in sources])
    nbclient.NotebookClient(notebook, timeout=120, kernel_name="python3").execute()
    assert ["widget-view" in str(cell.outputs) for cell in notebook.cells] == [False, False, True]
    assert "<img" not in str(notebook.cells[0].outputs)
    (saved,) = notebook.metadata.widgets.values()
    states = [model["state"] for model in saved["state"].values()]
    assert all(state["_model_module"].startswith("@jupyter-widgets/") for state in states)
    assert sum("hasim-board-picture" in str(state.get("value")) for state in states) == 1


def test_preloaded_module_exists() -> None:
    assert find_spec(PRELOADED) is not None
