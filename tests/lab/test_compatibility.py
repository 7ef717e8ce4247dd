"""Tests with other versions of Jupyter: the oldest that is declared, and one that lacks a private API."""

import re
import subprocess
import tomllib
import venv
from pathlib import Path
from typing import Any

import pytest
from packaging.requirements import Requirement
from packaging.version import Version

from scripts import browser
from tests.lab.board_plots import check_first_failover_is_plotted
from tests.lab.lab_page import LabPage
from tests.support import ROOT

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


@pytest.mark.parametrize(
    ("files", "pattern"),
    [("frontend/src/**/*.ts", PRIVATE_TYPESCRIPT), ("hasim/lab/**/*.py", PRIVATE_PYTHON)],
    ids=["TypeScript", "Python"],
)
def test_private_apis_are_used_in_one_module(files: str, pattern: re.Pattern[str]) -> None:
    found = {path: match[0] for path in ROOT.glob(files) if (match := pattern.search(path.read_text(encoding="utf-8")))}
    assert [path.stem for path in found] == ["private_api"], found


def install_oldest_jupyter(folder: Path) -> Path:
    """Create an environment with the oldest declared JupyterLab and ipywidgets, and return its interpreter."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    oldest = {
        requirement.name: Version(bound.version)
        for requirement in map(Requirement, project["dependencies"])
        for bound in requirement.specifier
        if requirement.name in ("jupyterlab", "ipywidgets") and bound.operator == ">="
    }
    assert len(oldest) == 2
    venv.create(folder)
    python = folder / "bin" / "python"
    install = [pytest.importorskip("uv").find_uv_bin(), "pip", "install", "-q", "--python", python]
    pins = [f"{name}=={version}" for name, version in oldest.items()]
    subprocess.run([*install, "--no-deps", *pins], check=True, cwd=folder)
    # The JavaScript of ipywidgets is a separate distribution, whose newest version every ipywidgets 8.1 accepts.
    (metadata,) = folder.glob("lib/*/site-packages/ipywidgets-*/METADATA")
    front_end = re.search(r"Requires-Dist: (jupyterlab.widgets)\W+([\d.]+)", metadata.read_text(encoding="utf-8"))
    assert front_end is not None
    pins.append("==".join(front_end.groups()))
    constraints = (ROOT / "tests" / "constraints.txt").read_text(encoding="utf-8")
    others = re.sub(r"(?m)^(jupyterlab|ipywidgets|jupyterlab-widgets)==.*", "", constraints)
    (folder / "constraints.txt").write_text(others, encoding="utf-8")
    subprocess.run([*install, "-c", "constraints.txt", "-r", ROOT / "pyproject.toml", *pins], check=True, cwd=folder)
    (metadata.parents[1] / "hasim.pth").write_text(str(ROOT), encoding="utf-8")
    return python


@pytest.mark.browser
@pytest.mark.exhaustive
def test_lesson_1_works_in_oldest_declared_jupyter(page: Any, tmp_path: Path) -> None:
    python = install_oldest_jupyter(tmp_path / "venv")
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
