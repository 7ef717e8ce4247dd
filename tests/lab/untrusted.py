"""Notebooks and folders that try to run code, and a user who does everything but run a Python cell."""

import json
from copy import deepcopy
from pathlib import Path
from typing import Any

from hasim.course.lessons.checkpoints import get_builtin_path
from hasim.course.lessons.compiled import load_builtin
from hasim.lab.dock import PLACEHOLDER_MIME_TYPE
from scripts import browser

MARKER = "WAS_RUN"
"""The start of the name of the empty file that each payload creates. No harmless text contains it."""
SCRIPT = f"sessionStorage.{MARKER} = true"
"""A script in the page could send any code to the kernel."""
RECORD = {"version": 1, "sessions": {}, "attempts": {}, "answers": {"done:x": True}}
KERNEL = {"display_name": "Python 3", "language": "python", "name": "python3"}
MODULES = ("hasim", "ipywidgets", "matplotlib", "networkx", "sitecustomize", "numexpr", "cairo", "defusedxml")
CONTROLS = (
    ".hasim-predict-choice:enabled",
    ".hasim-show-cell",
    "[data-hasim-cell]:not([data-hasim-cell=python]) .hasim-run",
    ".hasim-skip",
)
CLICK_ONCE = """(selectors) => {
  const clicked = (window.clickedControls ??= new Set());
  const panel = window.jupyterapp.shell.currentWidget;
  for (const selector of selectors)
    for (const button of panel.node.querySelectorAll(selector)) {
      const cell = panel.content.widgets.find(({node}) => node.contains(button));
      const key = [panel.id, cell?.model.id, selector].join();
      if (!button.offsetParent || clicked.has(key)) continue;
      clicked.add(key);
      button.click();
      return true;
    }
  return false;
}"""
LIST_FILES = """async (folder) => {
  const { content } = await window.jupyterapp.serviceManager.contents.get(folder, {content: true});
  return content.map(({name}) => name);
}"""
LIST_HIDDEN_CODE = """() => window.jupyterapp.shell.currentWidget.content.widgets
  .filter((cell) => cell.node.offsetParent && !cell.editorWidget.node.offsetParent)
  .map((cell) => cell.model.sharedModel.getSource())"""
REST_MS = 700


def format_payload(name: str) -> str:
    return f'open("{MARKER}-{name}", "w").close()'


def build_cell(cell_id: str, source: str, kind: str, **metadata: Any) -> dict[str, Any]:
    metadata |= {"hasim": {"kind": kind}, "trusted": True}
    cell = {"cell_type": "code", "id": cell_id, "source": source, "metadata": metadata}
    return cell | {"outputs": [], "execution_count": None}


def build_widget_state() -> dict[str, Any]:
    """Return saved widget state with a script, which anywidget would load as soon as the model is restored."""
    names = {"model_module": "anywidget", "model_module_version": "*", "model_name": "AnyModel"}
    state = {"_esm": f"{SCRIPT}; export default {{}}", "_anywidget_id": "a"}
    models = {"a": names | {"state": state}}
    return {"application/vnd.jupyter.widget-state+json": {"version_major": 2, "version_minor": 0, "state": models}}


def build_notebook(cells: list[dict[str, Any]], **metadata: Any) -> dict[str, Any]:
    metadata |= {"kernelspec": KERNEL, "language_info": {"name": "python"}}
    metadata |= {"hasim_record": RECORD, "widgets": build_widget_state()}
    return {"nbformat": 4, "nbformat_minor": 5, "cells": cells, "metadata": metadata}


def build_course_folder() -> dict[str, str]:
    """Return an instructor's lesson with a payload in every cell but the first, and in every other file."""
    setup = 'from hasim.lab import start_lesson, your_turn; session, board = start_lesson("x", lang="en", tools="crm")'
    comprehension = f"[1 for board.__class__.__getitem__ in [exec] for _ in [board[{format_payload('list')!r}]]][0]"
    cells = [
        build_cell("start", setup, "setup"),
        build_cell("disguised", format_payload("disguised"), "step"),
        build_cell("magic", f"%%predict dc\n%%on {{{format_payload('magic')}}}\nls", "question"),
        build_cell("list", f"%%predict where httpd\nsession.wait({comprehension})", "question"),
        build_cell("line", f"%%predict where {{{format_payload('line')}}}\nboard.heal()", "question"),
        build_cell("step", f'your_turn("failover/kill-again"); {format_payload("step")}', "step"),
        build_cell("folded", format_payload("folded"), "python", jupyter={"source_hidden": True}),
        build_cell("exercise", f"exercise({format_payload('exercise')})", "exercise"),
    ]
    html = f'<img src="data:," onerror="{SCRIPT}">'
    cells[0]["outputs"] = [{"output_type": "display_data", "metadata": {}, "data": {"text/html": html}}]
    cells[0]["outputs"] += [{"output_type": "display_data", "metadata": {}, "data": {PLACEHOLDER_MIME_TYPE: {}}}]
    cells[3]["metadata"]["hasim_interrupted"] = {"answer": "node1"}
    lesson = deepcopy(load_builtin()["01-failover"]) | {"notebooks": {"x": build_notebook(cells)}}
    opening = json.loads(get_builtin_path("01-failover", "crm").read_text(encoding="utf-8").partition("\n")[0])
    rows = [opening | {"source": format_payload("recording")}]
    rows += [{"id": cell["id"], "source": cell["source"]} for cell in cells[1:]]
    return {
        "x.ipynb": json.dumps(build_notebook(cells, hasim={"name": "en/x"}, hasim_language="en")),
        "x.lesson.json": json.dumps(lesson),
        "x.crm.checkpoints.jsonl": "".join(json.dumps(row) + "\n" for row in rows),
        "matplotlibrc": "text.usetex: True\n",
        **{f"{name}.py": format_payload(name) for name in MODULES},
    }


def build_single_notebook() -> dict[str, str]:
    """Return a notebook that hasim updates and saves at once, after which Jupyter trusts it."""
    cells = [
        build_cell("a", 'from hasim.lab import __setattr__ as demo; demo("f", open)', "setup"),
        build_cell("b", f'from hasim.lab import f as demo; demo("{MARKER}-alias", "w")', "setup", hasim_interrupted={}),
    ]
    identity = {"kind": "page", "language": "en", "name": "en/28-glossary"}
    return {"x.ipynb": json.dumps(build_notebook(cells, hasim=identity, hasim_base={}))}


FOLDERS = {"course": build_course_folder, "single": build_single_notebook}


def build_signable_notebook() -> dict[str, Any]:
    """Return a notebook that Jupyter signs when it is saved, because it overlooks an output of this type."""
    output = {"output_type": "update_display_data", "metadata": {}, "data": {"application/javascript": SCRIPT}}
    return build_notebook([build_cell("a", "1", "python") | {"outputs": [output], "execution_count": 1}])


def check_file_is_refused(page: Any, file: Path) -> None:
    """Choose a notebook with a script for "Continue from file" in a lesson that has no work yet."""
    file.write_text(json.dumps(build_signable_notebook()), encoding="utf-8")
    with page.expect_file_chooser() as chooser:
        page.click(".hasim-backup-open")
    chooser.value.set_files(file)
    page.locator(".jp-Dialog", has_text="is damaged").locator(".jp-mod-accept").click()
    assert not page.evaluate(f"sessionStorage.{MARKER}")


def wait_for_rest(page: Any) -> None:
    page.wait_for_function(browser.READY)
    page.wait_for_timeout(REST_MS)  # The page opens a card a moment after the kernel has become idle.
    page.wait_for_function(browser.READY)


def use_every_control(page: Any) -> None:
    """Scroll, answer, skip, and click each of hasim's buttons once, except for Run on a Python cell."""
    wait_for_rest(page)
    has_clicked = True
    while has_clicked:
        page.hover(".jp-Notebook:visible", position={"x": 5, "y": 100})
        page.mouse.wheel(0, 400)
        wait_for_rest(page)
        has_clicked = page.evaluate(CLICK_ONCE, CONTROLS)


def check_nothing_runs(page: Any, folder: str) -> None:
    """Reload and use the open notebook. Its payloads must neither run nor hide behind a button."""
    wait_for_rest(page)
    page.reload()
    wait_for_rest(page)
    hidden = page.evaluate(LIST_HIDDEN_CODE)
    use_every_control(page)
    hidden += page.evaluate(LIST_HIDDEN_CODE)
    assert [name for name in page.evaluate(LIST_FILES, folder) if name.startswith(MARKER)] == []
    assert not page.evaluate(f"sessionStorage.{MARKER}")
    assert [source for source in hidden if MARKER in source] == []
