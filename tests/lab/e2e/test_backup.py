"""Browser tests: the server is lost in the middle of a lesson, and the learner continues on a new one."""

import json
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

import pytest

from hasim.i18n import translate
from scripts import browser
from tests.lab.interruptions import LIVE_BOARD
from tests.lab.lab_page import SHOW_CELL_BUTTON, LabPage
from tests.support.lesson_runner import NOTEBOOKS

pytestmark = pytest.mark.browser

LESSON = "01-failover.ipynb"
NOTICE, OFFER, OPEN_BUTTON = ".hasim-backup-offline", ".hasim-backup-offer", ".hasim-backup-open"
STATE = "session.world.time, len(session.history), __import__('hasim').lab.record.RECORD._record.answers"
RECONNECT = """() => {
  const kernel = window.jupyterapp.shell.currentWidget.sessionContext.session?.kernel;
  if (kernel && !kernel.isDisposed) void kernel.reconnect();
}"""
RECORD_DIALOGS = """() => {
  window.dialogs = [];
  new MutationObserver(() => {
    for (const dialog of document.querySelectorAll('.jp-Dialog[aria-label]')) window.dialogs.push(dialog.ariaLabel);
  }).observe(document.body, {childList: true});
}"""
READ_COPIES = """() => new Promise((resolve) => {
  indexedDB.open('hasim').onsuccess = ({target: {result: database}}) => {
    const request = database.transaction('notebooks').objectStore('notebooks').getAll();
    request.onsuccess = () => resolve(request.result);
  };
})"""


@contextmanager
def launch(lab_page: LabPage, home: Path, port: int = 0, lang: str = "en") -> Iterator[LabPage]:
    """Open lesson 1 in a new tab, on a server with its own files and base URL as on Binder. Kill the server on exit."""
    path = home / "work" / lang / LESSON
    path.parent.mkdir(parents=True)
    shutil.copy(NOTEBOOKS / lang / LESSON, path)
    page = lab_page.page.context.new_page()
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size({"width": 1366, "height": 680})
    errors: list[str] = []
    browser.collect_errors(page, errors)
    with browser.serve_lab(home / "work", home / "settings", port=port, base_url=f"/user/{home.name}") as server:
        browser.open_notebook(page, server, f"{lang}/{LESSON}")
        yield replace(lab_page, page=page, path=path, lang=lang)
        assert errors == []  # Once the server is gone, Jupyter's own requests fail.
        assert server.process is not None
        server.process.kill()


def work_until_failover(lab_page: LabPage) -> Any:
    """Complete a step and a prediction, and return the state of the kernel."""
    lab_page.run_cell("start")
    lab_page.run_cell("kill-1")
    step = lab_page.run_cell("kill-2")
    step.locator(".hasim-step-show").click()
    step.locator(".hasim-step[data-hasim-card=done]:visible").wait_for()
    lab_page.run_cell("kill-3").get_by_role("button", name="node2", exact=True).click()
    lab_page.wait_for_resource("httpd", "node2")
    return browser.evaluate_in_kernel(lab_page.page, STATE)


def check_continued(lab_page: LabPage, state: Any) -> None:
    lab_page.wait_for_resource("httpd", "node2")
    assert browser.evaluate_in_kernel(lab_page.page, STATE) == state
    lab_page.page.locator(".hasim-card:visible", has_text=translate("step.shown", lab_page.lang)).wait_for()
    lab_page.read_saved('"predict:kill-3:')
    lab_page.save_screenshot("backup-continued")
    assert not lab_page.page.is_visible(OPEN_BUTTON)
    assert lab_page.run_cell("kill-node2-2").locator(".hasim-step-show").is_enabled()


def choose_file(button: Any, path: Path) -> None:
    with button.page.expect_file_chooser() as chooser:
        button.click()
    chooser.value.set_files(path)


def find_in_file_menu(page: Any, command: str) -> Any:
    page.get_by_role("menuitem", name="File", exact=True).click()
    return page.locator(f".lm-Menu [data-command='hasim:{command}']")


def wait_for_copies(page: Any, count: int, text: str = "") -> None:
    for _ in range(300):
        if sum(text in copy for copy in page.evaluate(READ_COPIES)) == count:
            return
        page.wait_for_timeout(100)
    raise AssertionError(f"the browser does not have {count} copies")


@pytest.mark.exhaustive
def test_work_is_downloaded_without_server_and_continued_on_another(lab_page: LabPage, tmp_path: Path) -> None:
    with launch(lab_page, tmp_path / "lost") as lost:
        state = work_until_failover(lost)
    with lost.page.expect_download() as download:
        lost.page.click(f"{NOTICE} button")
    assert download.value.suggested_filename == LESSON
    download.value.save_as(tmp_path / LESSON)
    lost.save_screenshot("backup-offline")
    lost.page.close()

    lab_page.page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lesson(LESSON, "en")
    lab_page.run_cell("start")
    lab_page.wait_for_board()
    lab_page.save_screenshot("backup-fresh")
    choose_file(lab_page.page.locator(OPEN_BUTTON), tmp_path / LESSON)
    check_continued(lab_page, state)


@pytest.mark.exhaustive
def test_browser_copy_is_offered_until_it_is_deleted(lab_page: LabPage, tmp_path: Path) -> None:
    port = browser.find_free_port()
    with launch(lab_page, tmp_path / "first", port, "ja") as first:
        state = work_until_failover(first)
    first.page.wait_for_selector(NOTICE)
    first.save_screenshot("backup-offline")
    wait_for_copies(first.page, 1, '"predict:kill-3:')
    first.page.close()

    with launch(lab_page, tmp_path / "stranger", port, "ja") as stranger:
        stranger.page.wait_for_selector(OFFER)
        stranger.save_screenshot("backup-offer")
        stranger.page.click(".hasim-backup-decline")
        stranger.run_cell("start")
        stranger.run_cell("kill-1")
        assert '"predict:' not in stranger.read_saved("hasim_record")
        wait_for_copies(stranger.page, 2)
        stranger.page.close()

    with launch(lab_page, tmp_path / "second", port, "ja") as second:
        page = second.page
        page.wait_for_selector(f"{OFFER} select")
        second.save_screenshot("backup-offer-several")
        page.click(".hasim-backup-delete")
        page.wait_for_selector(f"{OFFER}:not(:has(select))")
        page.click(".hasim-backup-continue")
        check_continued(second, state)
        page.reload()
        second.wait_for_resource("httpd", "node2")
        assert not page.is_visible(OFFER)
        find_in_file_menu(page, "delete-browser-copies").click()
        page.click(".jp-Dialog .jp-mod-warn")
        wait_for_copies(page, 0)


@pytest.mark.exhaustive
def test_file_neither_runs_code_nor_replaces_work(lab_page: LabPage, tmp_path: Path) -> None:
    page, file = lab_page.page, tmp_path / LESSON
    page.add_init_script("indexedDB.open = () => { throw new DOMException('blocked', 'SecurityError') }")
    lab_page.open_lesson(LESSON, "en")
    state = work_until_failover(lab_page)
    notebook = json.loads(lab_page.save())
    html = '<img src="data:," onerror="window.wasAttacked = true">Forged output'
    output = {"output_type": "display_data", "data": {"text/html": html}, "metadata": {}}
    notebook["cells"][2] |= {"source": "print('edited')", "outputs": [output], "metadata": {"trusted": True}}

    lab_page.open_lesson(LESSON, "en")
    lab_page.run_cell("start")
    file.write_text(json.dumps(notebook)[:-100], encoding="utf-8")
    choose_file(page.locator(OPEN_BUTTON), file)
    lab_page.wait_for_text(".jp-Dialog", f"{LESSON} is damaged")
    page.click(".jp-Dialog .jp-mod-accept")

    file.write_text(json.dumps(notebook), encoding="utf-8")
    choose_file(page.locator(OPEN_BUTTON), file)
    lab_page.wait_for_text(".hasim-backup-result", "the cells that it replaced are in 01-failover-original.ipynb")
    page.get_by_text("Forged output").wait_for()
    check_continued(lab_page, state)
    assert lab_page.path.with_stem("01-failover-original").exists()

    notebook["metadata"]["hasim_record"]["changes"] = {"another kernel": 1}
    file.write_text(json.dumps(notebook), encoding="utf-8")
    choose_file(find_in_file_menu(page, "continue-from-file"), file)
    page.wait_for_selector(".lm-TabBar-tab.jp-mod-current:has-text('01-failover-2.ipynb')")
    page.wait_for_selector(f"{LIVE_BOARD}:visible")
    assert not page.evaluate("window.wasAttacked")


@pytest.mark.exhaustive
@pytest.mark.parametrize("status", [404, 424, 502])  # Jupyter handles 503 as it does 424.
def test_one_message_is_shown_if_a_proxy_answers_for_the_server(lab_page: LabPage, tmp_path: Path, status: int) -> None:
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_error(status)

    port = browser.find_free_port()
    with launch(lab_page, tmp_path / "lost", port) as lost:
        lost.run_cell("start")
        lost.wait_for_board()
    with ThreadingHTTPServer(("127.0.0.1", port), Handler) as proxy:
        Thread(target=proxy.serve_forever, daemon=True).start()
        try:
            lost.page.wait_for_selector(NOTICE)
            lost.page.evaluate(RECORD_DIALOGS)
            lost.page.evaluate(RECONNECT)  # Jupyter would try this after a random delay of up to 30 seconds.
            lost.page.keyboard.press("Control+s")
            lost.page.wait_for_timeout(12_000)  # Jupyter polls the server every ten seconds.
            assert lost.page.evaluate("window.dialogs") == []
            assert lost.page.locator(".jp-Dialog").all_inner_texts() == []
            assert lost.page.is_visible(NOTICE)
            assert not lost.page.is_visible(SHOW_CELL_BUTTON)
        finally:
            proxy.shutdown()


@pytest.mark.exhaustive
def test_message_disappears_when_the_connection_returns(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lab()
    lab_page.wait_for_board()
    with lab_page.use_theme("Dark"):
        page.wait_for_selector(browser.PLOT)
        page.context.set_offline(True)
        try:
            # Emulation leaves open WebSockets connected.
            page.evaluate(RECONNECT)
            page.wait_for_selector(NOTICE)
            lab_page.save_screenshot("backup-offline-dark")
        finally:
            page.context.set_offline(False)
        page.wait_for_selector(NOTICE, state="detached")
