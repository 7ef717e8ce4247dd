"""A lesson that its instructor corrects halfway, for the browser tests of JupyterLab and JupyterLite."""

import json
from pathlib import Path
from typing import Any

from hasim.cli import main
from scripts import browser
from tests.lab.lab_page import LAPTOP

LAST_STEP = """```{task} back
text = "Put node2 in standby mode."
goals = { text = "node2 is in standby mode", node = { name = "node2", state = "standby" } }
solution = "crm node standby node2"
```

## Exercises"""
OWN_CELL = "print('my', 'note')"
CLUSTER_VIEW = "[data-hasim-stage][data-hasim-playing=false]:visible"
UPLOAD = """async ([path, text]) => {
  const isNotebook = path.endsWith(".ipynb");
  const [type, format] = isNotebook ? ["notebook", "json"] : ["file", "text"];
  const content = isNotebook ? JSON.parse(text) : text;
  await window.jupyterapp.serviceManager.contents.save(path, {type, format, content});
}"""
OPEN = "async (path) => void await window.jupyterapp.commands.execute('docmanager:open', {path})"
IS_IN_VIEW = "(node) => node.getBoundingClientRect().top > 0 && node.getBoundingClientRect().top < innerHeight - 40"
READ_NOTEBOOK = "() => window.jupyterapp.shell.currentWidget.model.toJSON()"


def build_versions(folder: Path) -> list[dict[str, str]]:
    """Return the files of a student copy, before and after a change to a sentence and a task, and a new cell."""
    source = folder / "week3.md"
    assert main(["new", str(source), "--lang", "en"]) == 0
    first = source.read_text("utf-8").replace("## Exercises", LAST_STEP)
    second = first.replace("which needs maintenance", "which needs a new disk")
    second = second.replace("goals.node =", 'goals.runs = { resource = "web", on = "node2" }\ngoals.node =')
    second = second.replace("```{task} back", "Both nodes are available now.\n\n```{task} back")
    versions = []
    for text in (first, second):
        source.write_text(text, "utf-8")
        assert main(["build", str(source), "--student", str(folder / "handout")]) == 0
        versions.append({path.name: path.read_text("utf-8") for path in (folder / "handout").iterdir()})
    return versions


def check_update_keeps_work(page: Any, folder: Path, *, has_autorun: bool = False) -> None:
    """Do half of the lesson in an open JupyterLab page, hand out the correction, and reload."""
    first, second = build_versions(folder)
    page.set_viewport_size(LAPTOP)
    for file in first.items():
        page.evaluate(UPLOAD, file)
    page.evaluate(OPEN, "week3.ipynb")
    page.wait_for_function(browser.READY)
    if has_autorun:  # The lesson starts by itself, but its first question waits for a click.
        page.wait_for_selector(CLUSTER_VIEW)
        page.get_by_role("button", name="Show the question").click()
    else:
        page.get_by_role("button", name="Start", exact=True).click()
    page.locator("[data-hasim-cell=question] .hasim-live").get_by_role("button", name="node2", exact=True).click()
    page.locator(".hasim-stop[data-hasim-cell=step]").scroll_into_view_if_needed()
    page.locator(".hasim-live .hasim-step-show").click()
    page.wait_for_selector(".hasim-step[data-hasim-card=done]:visible")
    page.locator(".hasim-stop").scroll_into_view_if_needed()
    open_card = page.locator(".hasim-stop .hasim-live:not(.jupyter-widgets-disconnected)", has_text="Put node2")
    open_card.wait_for()
    open_card.get_by_text("Put node2").click()
    browser.run_cell(page, "", OWN_CELL)
    time = page.get_attribute(CLUSTER_VIEW, "data-hasim-time")
    browser.run_lab_command(page, "docmanager:save")
    before = page.evaluate(READ_NOTEBOOK)

    built = json.loads(second.pop("week3.ipynb"))
    for file in second.items():
        page.evaluate(UPLOAD, file)
    page.reload()
    page.get_by_text("This lesson has been updated").wait_for()
    open_card.wait_for()
    page.wait_for_function(IS_IN_VIEW, arg=open_card.element_handle())
    page.screenshot(path=folder / "updated.png")
    after = page.evaluate(READ_NOTEBOOK)
    for cell in before["cells"] + after["cells"]:
        cell["metadata"].pop("trusted", None)  # JupyterLite distrusts every cell that it loads.
    [own] = [cell for cell in before["cells"] if cell["source"] == OWN_CELL]
    assert own["outputs"][0]["text"] == "my note\n"
    assert own in after["cells"]
    sources = [cell["source"] for cell in after["cells"] if cell != own]
    assert sources == ["".join(cell["source"]) for cell in built["cells"]]
    assert after["metadata"]["hasim_record"]["answers"] == before["metadata"]["hasim_record"]["answers"] != {}
    assert page.get_attribute(CLUSTER_VIEW, "data-hasim-time") == time
    assert page.locator("[data-hasim-cell=question][data-hasim-state=finished]").count() == 1

    page.get_by_role("button", name="Show the changed task").click()
    changed = page.locator("[data-hasim-note^='This task has changed']")
    changed.get_by_role("button", name="Show the task").click()
    changed.locator(".hasim-live .hasim-step-show").wait_for()
    page.screenshot(path=folder / "asked-again.png")
    changed.locator(".hasim-live .hasim-step-show").click()
    changed.wait_for(state="detached")
