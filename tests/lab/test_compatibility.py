"""Tests with other versions of Jupyter: old ones, one without hasim, and one that lacks a private API."""

import re
import subprocess
import venv
from pathlib import Path
from typing import Any

import pytest

from hasim import Session
from scripts import browser
from tests.lab import untrusted
from tests.lab.board_plots import check_first_failover_is_plotted
from tests.lab.e2e.test_untrusted import write_folder
from tests.lab.lab_page import LAPTOP, RESTART, LabPage
from tests.lab.terminal_pane import PaneDriver
from tests.support import ROOT
from tests.support.lesson_kernel import read_code_cells

PRIVATE_TYPESCRIPT = re.compile(
    r"\._[a-z]|\[[\"']_|\bprototype\b|\bReflect\.|defineProperty|@jupyter[\w/-]*/lib/"
    r"|@ts-(ignore|expect-error|nocheck)|\bas (any\b|unknown as (?!AnyModel|BoardPlaceholder))|widget_manager( as |\.)"
)
"""The ways to get past the compiler, which rejects private members."""
PRIVATE_PYTHON = re.compile(
    r"\b(shell|kernel|completer|comm|widgets?|get_ipython\(\))(\.\w+)*\._[a-z]|attr\([^,]+, f?\"_[a-z{]"
    r"|setattr\((shell|kernel)\b|from (IPython|ipykernel|ipywidgets|anywidget|comm|jupyter\w*)\b.*(?<! as)[. ]_[a-z]"
)
NOTICE = ".hasim-incompatible"
OLDEST = ("ipython==9.12.0", "traitlets==5.14.3", "jupyterlab==4.7.0", "jupyter-server==2.21.0", "nbformat==5.11.0")
"""The oldest declared versions of the packages that run, show, and store a notebook."""
KILLS = {"kill-2": 1, "kill-node2-2": 2}
ANSWERS = {
    "kill-3": "node2",
    "kill-node2-3": "nowhere",
    "cleanup-node2": "3",
    "trap-3": "until manual recovery",
    "exercise-one-more": "nowhere",
}
COMMANDS = {
    "cleanup-node1": ["crm resource cleanup httpd node1"],
    "move-force": ["crm resource move web node1 force"],
    "unmove": ["crm resource clear web"],
    "exercise-bring-back": ["crm resource cleanup web", "crm node standby node2", "crm node online node2"],
}


@pytest.mark.parametrize(
    ("files", "pattern"),
    [("frontend/src/**/*.ts", PRIVATE_TYPESCRIPT), ("hasim/lab/**/*.py", PRIVATE_PYTHON)],
    ids=["TypeScript", "Python"],
)
def test_private_apis_are_used_in_one_module(files: str, pattern: re.Pattern[str]) -> None:
    found = {path: match[0] for path in ROOT.glob(files) if (match := pattern.search(path.read_text(encoding="utf-8")))}
    assert [path.stem for path in found] == ["private_api"], found


def create_environment(folder: Path, *requirements: str | Path) -> Path:
    """Create an environment and return its interpreter. Packages without a version get that of the constraints."""
    venv.create(folder)
    python = folder / "bin" / "python"
    pinned = tuple(f"{str(each).partition('==')[0]}==" for each in requirements if "==" in str(each))
    lines = (ROOT / "tests" / "constraints.txt").read_text(encoding="utf-8").splitlines()
    constraints = "\n".join(line for line in lines if not line.startswith(pinned))
    (folder / "constraints.txt").write_text(constraints, encoding="utf-8")
    install = [pytest.importorskip("uv").find_uv_bin(), "pip", "install", "-q", "--python", python]
    subprocess.run([*install, "-c", "constraints.txt", *requirements], check=True, cwd=folder)
    return python


@pytest.mark.browser
@pytest.mark.exhaustive
@pytest.mark.parametrize("server_packages", ["jupyterlab", "jupyterlab ipywidgets"])
def test_lesson_1_can_be_finished_with_hasim_only_in_the_kernel(
    lab_page: LabPage, tmp_path: Path, server_packages: str
) -> None:
    page, data = lab_page.page, tmp_path / "settings" / "data"
    page.set_viewport_size(LAPTOP)
    python = create_environment(tmp_path / "server", *server_packages.split())
    kernel = create_environment(tmp_path / "kernel", ROOT)
    subprocess.run([kernel, "-m", "ipykernel", "install", "--prefix", tmp_path / "server"], check=True)
    (tmp_path / "work").mkdir()
    with browser.serve_unconfigured("jupyterlab", tmp_path / "work", tmp_path / "settings", python) as server:
        lab_page.server = lambda _: server
        lab_page.open_lesson("01-failover.ipynb", "en")
        message = lab_page.run_cell("start").locator("pre:visible", has_text="install_extensions")
        command = message.inner_text().strip().splitlines()[-1]
        lab_page.save_screenshot(f"missing-{server_packages}")
        assert not (data / "labextensions").exists()
        lab_page.add_cell(command).get_by_text("reload the page").wait_for()
        page.evaluate(RESTART)
        lab_page.save()
        lab_page.errors.clear()  # ipywidgets logs each model that it cannot load.
        page.reload()
        page.get_by_role("button", name="No", exact=True).click()  # Jupyter offers its news.
        page.wait_for_selector(f".hasim-dock {browser.PLOT}")
        finish_lesson_1(lab_page)
        page.locator(".hasim-live .hasim-card", has_text="11 of 11 done").last.wait_for()
        lab_page.save_screenshot(f"finished-{server_packages}")
        page.close()


def finish_lesson_1(lab_page: LabPage) -> None:
    """Run each cell after the first, and complete its card."""
    page = lab_page.page
    for cell in list(read_code_cells("en", "01-failover"))[1:]:
        # The lesson can activate another cell, so the card is found by position.
        index = lab_page.run_cell(cell).locator("xpath=../..").get_attribute("data-windowed-list-index")
        card = page.locator(f"[data-windowed-list-index='{index}'] .hasim-live .hasim-card").first
        for _ in range(KILLS.get(cell, 0)):
            lab_page.click(".hasim-action-kill")
        if cell in ANSWERS:
            card.get_by_role("button", name=ANSWERS[cell]).first.click()
        if cell in COMMANDS:
            lab_page.open_tab("terminal")
            for line in COMMANDS[cell]:
                PaneDriver(page, within=".hasim-dock").run(line)
            lab_page.close_panel()
        if cell == "exercise-one-more":
            card.locator(".hasim-exercise-check").click()
        if cell in KILLS | ANSWERS | COMMANDS:
            card.and_(page.locator("[data-hasim-card=done]")).wait_for()


@pytest.mark.browser
@pytest.mark.exhaustive
def test_lesson_1_works_in_oldest_declared_jupyter(page: Any, tmp_path: Path) -> None:
    python = create_environment(tmp_path / "venv", ROOT, *OLDEST)
    (tmp_path / "work").mkdir()
    with browser.serve_lab(tmp_path / "work", tmp_path / "settings", python=python) as server:
        lab_page = LabPage(page, lambda _: server, "oldest")
        lab_page.open_lesson("01-failover.ipynb", "en")
        assert browser.evaluate_in_kernel(page, "__import__('sys').prefix") == str(tmp_path / "venv")
        page.click("[data-hasim-cell=setup] .hasim-run")
        page.wait_for_selector(".hasim-dock .hasim-diagram")
        check_first_failover_is_plotted(page)
        assert page.locator(NOTICE).count() == 0
        page.close()


@pytest.mark.browser
@pytest.mark.exhaustive
def test_nothing_from_a_stranger_runs_in_the_oldest_declared_versions(page: Any, tmp_path: Path) -> None:
    python = create_environment(tmp_path / "venv", ROOT, *OLDEST)
    page = page.context.new_page()  # This JupyterLab's own cell toolbar raises errors when cells are replaced.
    work = tmp_path / "work"
    for name in untrusted.FOLDERS:
        write_folder(work / name, name)
    with browser.serve_lab(work, tmp_path / "settings", python=python) as server:
        for name in untrusted.FOLDERS:
            browser.open_notebook(page, server, f"{name}/x.ipynb")
            untrusted.check_nothing_runs(page, name)
        LabPage(page, lambda _: server, "oldest").open_lesson("01-failover.ipynb", "en")
        untrusted.check_file_is_refused(page, tmp_path / "friend.ipynb")
        page.close()

    Session("tutorial").save(work / "course" / "work.jsonl")
    (work / "course" / "matplotlibrc").write_text("axes.prop_cycle: planted_text\n", encoding="utf-8")
    command = [python.with_name("hasim"), "report", "work.jsonl"]
    report = subprocess.run(command, cwd=work / "course", capture_output=True, text=True, check=True)
    assert "planted_text" not in report.stderr
    assert list(work.rglob(f"{untrusted.MARKER}*")) == []


@pytest.mark.browser
@pytest.mark.exhaustive
def test_board_works_and_warns_if_ipywidgets_renames_a_private_field(lab_page: LabPage) -> None:
    def rename(route: Any) -> None:
        response = route.fetch()
        route.fulfill(response=response, body=re.sub(r"\._view\b", "._renamed", response.text()))

    page = lab_page.page
    page.route("**/extensions/@jupyter-widgets/**/*.js*", rename)
    lab_page.open_lab(lang="ja")
    lab_page.wait_for_board()
    notice = page.wait_for_selector(NOTICE).inner_text()
    assert "ボードの一部が動作しない可能性があります" in notice
    assert "JupyterLuminoWidget._view" in notice
    lab_page.click(".hasim-action-kill")
    lab_page.wait_for_resource("httpd", "node1", "1")
    lab_page.save_screenshot("incompatible")


@pytest.mark.browser
@pytest.mark.exhaustive
def test_board_appears_below_its_cell_if_the_notebook_cannot_be_split(lab_page: LabPage) -> None:
    page = lab_page.page
    lab_page.open_lab("1")
    browser.write_notebook(lab_page.path.with_name("unsplit.ipynb"), browser.BOARD)
    page.evaluate("""async () => {
      const { commands, docRegistry } = window.jupyterapp;
      docRegistry.getWidgetFactory('Notebook').widgetCreated.connect((_, { layout }) => layout.insertWidget = null);
      await commands.execute('docmanager:open', { path: 'en/unsplit.ipynb' });
    }""")
    page.wait_for_function(browser.READY)
    lab_page.run_cell("c0").locator(".hasim-diagram").wait_for()
    assert "Parts of the Board may not work" in page.wait_for_selector(NOTICE).inner_text()
    lab_page.click(".hasim-action-kill")
    lab_page.wait_for_resource("httpd", "node1", "1")
