"""Tests for the JupyterLite site without network access. test_lite_smoke.py covers the real plotting libraries."""

import hashlib
import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest

from hasim.i18n import translate
from hasim.lab.libraries import LIBRARIES, PLOT_LIBRARIES, list_required_packages
from scripts import browser, jupyterlite
from tests import support
from tests.lab import interruptions, untrusted
from tests.lab.e2e.test_backup import find_in_file_menu, wait_for_copies
from tests.lab.e2e.test_download import OPEN, download
from tests.lab.lab_page import PAUSED_NOTICE, RESTART
from tests.lab.lesson_update import check_update_keeps_work
from tests.lab.terminal_pane import check_command_and_edit
from tests.support import ROOT

pytestmark = pytest.mark.browser

STOP_CELL = "show"
"""The ID of the lesson 1 cell at which the test stops, after two failovers, a cleanup, and a forced move."""
RUN_CELLS_ABOVE = """async (end) => {
  const app = window.jupyterapp, notebook = app.shell.currentWidget.content;
  const place = notebook.widgets.findIndex(cell => cell.model.id === end);
  if (place < 0) throw new Error(`no cell ${end}`);
  notebook.activeCellIndex = place;
  await app.commands.execute('notebook:run-all-above');
  const last = notebook.widgets.slice(0, place).findLast(cell => cell.model.type === 'code');
  while (last.model.executionCount && !last.model.outputs.length) await new Promise(requestAnimationFrame);
  return notebook.widgets.slice(0, place).filter(cell => cell.model.type === 'code').map(cell => [
    cell.model.id, cell.model.outputs.toJSON().map(each => [each.text].flat().join('')).join(''),
    cell.model.outputs.toJSON().filter(each => each.output_type === 'error').map(each => each.evalue).join()
  ]);
}"""
SAVE = "() => window.jupyterapp.commands.execute('docmanager:save')"
WRITE_FOLDER = """async ([folder, files]) => {
  const { contents } = window.jupyterapp.serviceManager;
  await contents.rename((await contents.newUntitled({type: 'directory'})).path, folder);
  for (const [name, text] of Object.entries(files)) {
    const notebook = name.endsWith('.ipynb') && {type: 'notebook', format: 'json', content: JSON.parse(text)};
    await contents.save(`${folder}/${name}`, notebook || {type: 'file', format: 'text', content: text});
  }
}"""
STATUS = "from hasim.lab import libraries; libraries.get_plot_status('en')"
MINUTE_MS = 60_000
FAILED = "[data-node=node1] [data-key=httpd] .hasim-resource-note:has-text('1')"


@pytest.fixture(scope="module")
def folder(request: pytest.FixtureRequest) -> Path:
    """The folder of the JupyterLite site. Set HASIM_SITE to use an existing site instead of building a new one."""
    return Path(os.environ.get("HASIM_SITE") or request.getfixturevalue("built_site")) / "live"


@pytest.fixture
def site(folder: Path) -> Iterator[jupyterlite.ServedSite]:
    """A server for the whole site, with `address` set to the URL of the live lessons."""
    with jupyterlite.serve_site(folder.parent) as served:
        served.address += "/live"
        yield served


def test_lessons_run_in_pyodide(folder: Path) -> None:
    """The plotting libraries are unavailable offline, so cells that wait for them may fail to import them."""
    names = sorted(path.name for path in ROOT.glob("notebooks/ja/*.ipynb"))
    assert names == sorted(path.name for path in folder.glob("files/ja/*.ipynb"))
    names = names if support.EXHAUSTIVE else names[:1]
    command = ["node", str(Path(__file__).with_name("lite_lessons.mjs")), str(folder), "ja", *names]
    done = subprocess.run(command, capture_output=True, text=True)
    assert 0 == done.returncode, done.stderr[-2000:]
    found = {each["name"]: each for each in map(json.loads, done.stdout.splitlines())}
    assert names == sorted(found)
    missing = {f"No module named '{name}'" for name in (*LIBRARIES, "matplotlib_fontja", "numpy")}
    unexpected = []
    for name, result in found.items():
        cells = json.loads((ROOT / "notebooks" / "ja" / name).read_text(encoding="utf-8"))["cells"]
        assert bool(result["cells"]) == any(cell["cell_type"] == "code" for cell in cells), name
        waiting = {cell["id"] for cell in cells if list_required_packages("".join(cell["source"]))}
        unexpected += [
            (name, cell, text) for cell, text in result["errors"] if cell not in waiting or text not in missing
        ]
    assert unexpected == []


def test_lock_file_defers_plotting_libraries(folder: Path) -> None:
    packages = json.loads((folder / jupyterlite.LOCK).read_text(encoding="utf-8"))["packages"]
    remote = jupyterlite.read_remote_packages(folder)
    assert set(LIBRARIES) <= remote.keys()
    assert packages["hasim"]["depends"] == []
    assert "fontja" not in (folder / "loading_screen.js").read_text(encoding="utf-8")
    for name, package in packages.items():
        assert set(package["depends"]) <= packages.keys()
        if name not in remote:
            path = (folder / jupyterlite.LOCK).parent / package["file_name"]
            assert package["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()


@pytest.mark.exhaustive
def test_only_cells_that_use_libraries_wait_for_download(page: Any, folder: Path, tmp_path: Path) -> None:
    with jupyterlite.serve_site(jupyterlite.copy_with_stubs(folder, tmp_path / "site")) as site:
        page.goto(f"{site.address}/lab/index.html?path=en/01-failover.ipynb")
        page.wait_for_selector(".hasim-diagram", timeout=4 * MINUTE_MS)
        assert site.stub_requested.wait(60)
        assert jupyterlite.run_cell(page, STATUS)["text/plain"] == repr(translate("libraries.loading", "en"))
        jupyterlite.run_cell(
            page, "seen = []; libraries.call_when_loaded(lambda: seen.append(libraries.get_plot_status('en')))"
        )

        page.wait_for_function(browser.READY)
        source = "session.plot; loaded = __import__(libraries.PLOT_LIBRARIES[0])"
        page.evaluate(f"source => void ({jupyterlite.RUN_CELL})(source)", source)
        page.wait_for_function(f"() => !({browser.READY})()")
        site.stubs_released.set()
        assert jupyterlite.run_cell(page, "loaded.__name__, seen")["text/plain"] == "('matplotlib', [''])"
        assert not [path for path in site.sent if path.name.startswith(("pandas", "matplotlib_fontja"))]

        source = "session.failcounts; __import__(libraries.TABLE_LIBRARY).__name__"
        assert jupyterlite.run_cell(page, source)["text/plain"] == "'pandas'"
        fonts = "import glob, site; glob.glob(site.getsitepackages()[0] + '/matplotlib_fontja/fonts/*')"
        assert ".ttf" in jupyterlite.run_cell(page, f"session.plot, 'ja'; {fonts}")["text/plain"]
    assert site.external_requests == []


@pytest.mark.exhaustive
def test_lesson_1_runs_when_download_fails(folder: Path, site: jupyterlite.ServedSite, page: Any) -> None:
    requests: list[str] = []
    errors: list[str] = []
    page.context.on("request", lambda request: requests.append(request.url))
    page.on("pageerror", lambda error: errors.append(str(error)))
    page.goto(f"{site.address}/lab/index.html?path=ja/01-failover.ipynb")
    page.wait_for_selector(".hasim-diagram", timeout=4 * MINUTE_MS)
    page.wait_for_function(browser.READY)
    cells = page.evaluate(RUN_CELLS_ABOVE, STOP_CELL)
    printed = {name: text for name, text, _ in cells}
    assert [] == [f"{name}: {error}" for name, _, error in cells if error]
    assert "fail-count=" in printed["mon-both"]
    page.wait_for_selector(".hasim-diagram")
    assert "クライアント" in page.inner_text(".hasim-client")
    assert 1 <= page.locator(".hasim-controls").count()
    check_clicks(page)
    save_screenshot(page)
    autosave = jupyterlite.run_cell(page, "board.controller.autosave.journal.path")["text/plain"]
    assert "/ja/.hasim/01-failover." in autosave  # Otherwise lessons and editions would resume each other's sessions.
    for source, message in [
        ("session.plot()", translate("libraries.download_failed", "ja", names=", ".join(PLOT_LIBRARIES))),
        ("session.failcounts()", translate("libraries.table_download_failed", "ja")),
    ]:
        outputs = page.evaluate(jupyterlite.RUN_CELL, source)
        printed = [output.get("text", output) for output in outputs if output["output_type"] in ("stream", "error")]
        assert printed == [f"{message}\n"]
    page.wait_for_selector(f".hasim-plot:has-text('{PLOT_LIBRARIES[0]}')")
    assert any(path.name.startswith("matplotlib_fontja") for path in site.sent)
    assert [] == errors
    remote = set(jupyterlite.read_remote_packages(folder).values())
    assert {url for url in requests if url.startswith("http") and urlsplit(url).hostname != "127.0.0.1"} <= remote
    while not remote <= set(site.external_requests):
        assert site.reported.acquire(timeout=60)
    assert set(site.external_requests) == remote


@pytest.mark.exhaustive
def test_update_keeps_work(site: jupyterlite.ServedSite, page: Any, tmp_path: Path) -> None:
    page.goto(f"{site.address}/lab/index.html")
    page.set_default_timeout(4 * MINUTE_MS)  # Pyodide starts twice.
    page.wait_for_selector(".jp-Launcher")
    check_update_keeps_work(page, tmp_path, has_autorun=True)


def test_front_page_leads_to_first_failover(folder: Path, site: jupyterlite.ServedSite, page: Any) -> None:
    """A loading screen is shown until the lesson is ready, and three kills then cause a failover."""
    page.set_viewport_size({"width": 1280, "height": 720})
    page.emulate_media(reduced_motion="no-preference")
    for lang, front in (("ja", "index-ja.html"), ("en", "index.html")):
        page.goto(f"{site.address}/../{front}")
        assert page.get_attribute(".hasim-play a", "href").endswith(
            f"live/lab/index.html?path={lang}/01-failover.ipynb"
        )
    page.click(".hasim-play a")
    page.wait_for_selector("#hasim-loading progress")
    page.wait_for_function("document.querySelector('#hasim-loading img').naturalWidth > 0")
    page.wait_for_selector("#hasim-loading", state="detached", timeout=4 * MINUTE_MS)
    for _ in range(3):
        page.wait_for_selector("[data-hasim-playing='false']")
        browser.click(page, ".hasim-action-kill")
    assert "served by node2" in page.inner_text(".hasim-client")
    page.click(".hasim-action-terminal:visible")
    check_command_and_edit(page, uses_jupyterlab_components=True)
    save_screenshot(page)
    assert set(site.external_requests) <= set(jupyterlite.read_remote_packages(folder).values())


@pytest.mark.exhaustive
def test_session_is_restored_after_restart_and_reload(site: jupyterlite.ServedSite, page: Any) -> None:
    """The kernel runs in the page, so a reload also terminates it."""
    page.goto(f"{site.address}/lab/index.html?path=en/01-failover.ipynb")
    page.wait_for_selector(".hasim-diagram", timeout=4 * MINUTE_MS)  # The lesson starts automatically.
    page.wait_for_function(browser.READY)
    browser.click(page, ".hasim-action-kill")
    page.wait_for_selector(FAILED)
    page.wait_for_function(browser.READY)  # A step is drawn first and saved last, and a restart would interrupt it.
    for end in (RESTART, SAVE):
        page.evaluate(end)
        if end is SAVE:
            page.reload()
        else:
            page.click(PAUSED_NOTICE)
        page.wait_for_selector(interruptions.LIVE_BOARD, timeout=4 * MINUTE_MS)
        page.wait_for_function(browser.READY, timeout=4 * MINUTE_MS)
        page.wait_for_selector(FAILED)

    entries = page.evaluate("history.length")
    page.goto(f"{site.address}/lab/index.html?path=ja/01-failover.ipynb")  # Another edition has its own cluster.
    page.wait_for_selector(".hasim-diagram:visible", timeout=4 * MINUTE_MS)
    assert page.locator(FAILED).count() == 0
    assert page.evaluate("history.length") == entries + 1  # The Back button leaves the lesson.


@pytest.mark.exhaustive
def test_copy_of_a_deleted_lesson_is_not_downloaded(site: jupyterlite.ServedSite, page: Any, tmp_path: Path) -> None:
    page.goto(f"{site.address}/lab/index.html?path=en/01-failover.ipynb")
    page.set_default_timeout(4 * MINUTE_MS)
    page.wait_for_selector(".hasim-diagram")
    page.wait_for_function(browser.READY)
    browser.click(page, ".hasim-action-kill")
    wait_for_copies(page, 1, '"changes"')
    page.wait_for_function(browser.READY)
    page.evaluate(SAVE)
    page.evaluate("window.jupyterapp.shell.currentWidget.dispose()")
    page.evaluate(OPEN, "en/00-index.ipynb")
    page.wait_for_selector(".hasim-backup-open:visible")
    assert download(find_in_file_menu(page, "download-work"), tmp_path).name == "hasim-lessons.zip"
    page.evaluate("window.jupyterapp.serviceManager.contents.delete('en/01-failover.ipynb')")
    assert download(find_in_file_menu(page, "download-work"), tmp_path).name == "00-index.ipynb"


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", interruptions.SEEDS[:2])  # Each takes three minutes. JupyterLab runs them all.
def test_interrupted_lesson_continues_at_the_right_card(site: jupyterlite.ServedSite, page: Any, seed: int) -> None:
    page.goto(f"{site.address}/lab/index.html?path=en/01-failover.ipynb")
    page.set_default_timeout(4 * MINUTE_MS)  # Each interruption starts Pyodide again.
    interruptions.check_interruptions(page, seed, reload_ends_kernel=True)


@pytest.mark.exhaustive
def test_closed_lesson_frees_its_kernel_and_keeps_its_question_open(site: jupyterlite.ServedSite, page: Any) -> None:
    page.goto(f"{site.address}/lab/index.html?path=en/01-failover.ipynb")
    page.set_default_timeout(4 * MINUTE_MS)
    for position, button in enumerate([interruptions.RUN, interruptions.KILL]):
        interruptions.wait_for_stop(page, position)
        page.locator(button).first.click()
    interruptions.wait_for_stop(page, 2)
    interruptions.close_and_reopen(page)
    interruptions.wait_for_stop(page, 2)


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", untrusted.FOLDERS)
def test_untrusted_notebook_runs_nothing(site: jupyterlite.ServedSite, page: Any, name: str) -> None:
    page.goto(f"{site.address}/lab/index.html")
    page.set_default_timeout(4 * MINUTE_MS)
    page.wait_for_selector(".jp-Launcher")
    page.evaluate(WRITE_FOLDER, [name, untrusted.FOLDERS[name]()])
    page.goto(f"{site.address}/lab/index.html?path={name}/x.ipynb")
    if name == "course":
        page.wait_for_selector(interruptions.LIVE_BOARD)
    untrusted.check_nothing_runs(page, name)


def test_external_requests_are_detected(site: jupyterlite.ServedSite, page: Any) -> None:
    """Verify that the other tests would detect an external request from the page or from a worker."""
    script = "fetch('http://localhost:9/{}').catch(() => 0)"
    page.goto(f"{site.address}/nothing-is-here")  # The site's pages may redirect before the script runs.
    page.evaluate(script.format("page"))
    page.evaluate(f"new Worker(URL.createObjectURL(new Blob([{script.format('worker')!r}])))")
    assert all(site.reported.acquire(timeout=60) for _ in range(2))
    assert {"http://localhost:9"} == {url.rpartition("/")[0] or url for url in site.external_requests}
    assert 2 == len(site.external_requests)


def check_clicks(page: Any) -> None:
    """Check that the Kill and Undo buttons work, and that clicking a node opens its menu."""
    page.wait_for_selector("[data-hasim-playing='false']")
    before = page.inner_text(".hasim-diagram")
    browser.click(page, ".hasim-action-kill")
    assert before != page.inner_text(".hasim-diagram")
    page.click(".hasim-action-undo")
    page.wait_for_function("text => document.querySelector('.hasim-diagram').innerText === text", arg=before)
    page.click("[data-hasim-selection='node:node1']")
    page.wait_for_selector(".hasim-menu [data-hasim-menu-item]")
    page.keyboard.press("Escape")


def save_screenshot(page: Any) -> None:
    wanted = os.environ.get("HASIM_SCREENSHOTS")
    if wanted:
        page.locator(".hasim-diagram").first.scroll_into_view_if_needed()
        page.screenshot(path=Path(wanted) / "lite-ja.png")
