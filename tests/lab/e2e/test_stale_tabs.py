"""Browser tests: a tab that has outlived its server or its file writes nothing."""

import json
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any
from zipfile import ZipFile, is_zipfile

import pytest

from hasim import Session
from hasim.cli import main
from hasim.course import get_exercise
from scripts import browser
from tests.lab.e2e.test_backup import OFFER, wait_for_copies
from tests.lab.interruptions import KILL, LIVE_BOARD, RUN, wait_for_stop
from tests.lab.lab_page import LAPTOP, LabPage
from tests.lab.untrusted import wait_for_rest
from tests.support.lesson_runner import NOTEBOOKS
from tests.support.record_page import read_record

pytestmark = pytest.mark.browser

LESSON = "01-failover.ipynb"
STALE = ".hasim-stale"
WRITE_NOTES = "window.jupyterapp.shell.currentWidget.model.cells.get(0).sharedModel.setSource('MY NOTES')"
OPEN_AGAIN = """async (path) => {
  const { commands, shell } = window.jupyterapp;
  shell.currentWidget.dispose();
  await commands.execute('docmanager:open', { path });
}"""
TRY_TO_WRITE = """async () => {
  const { context, sessionContext } = window.jupyterapp.shell.currentWidget;
  await Promise.allSettled([context.save(), sessionContext.startKernel(), sessionContext.changeKernel({})]);
  return !!sessionContext.session;
}"""
TRY_TO_WRITE_WITHOUT_KERNEL = f"""async () => {{
  window.jupyterapp.shell.currentWidget.sessionContext.session?.dispose();
  return ({TRY_TO_WRITE})();
}}"""
RENAME = """(path) => window.jupyterapp.serviceManager.contents.rename(path, path.replace("01-", "renamed-"))
  .then(() => "renamed", String)"""


@contextmanager
def open_submission(lab_page: LabPage, folder: Path, port: int) -> Iterator[LabPage]:
    """Serve a folder as ``hasim lab`` does, and open its notebook in a new tab, which stays open."""
    page = lab_page.page.context.new_page()
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size(LAPTOP)
    # The servers share their settings, and thereby the secret that keeps earlier tabs logged in.
    with browser.serve_lab(folder, folder.parents[1] / "settings", port=port) as server:
        browser.open_notebook(page, server, LESSON)
        yield replace(lab_page, page=page, path=folder / LESSON)


def write_submission(folder: Path, word: str = "") -> None:
    """Write lesson 1. With a word, it has a correct answer to a quiz and a session in which that word was typed."""
    notebook = json.loads((NOTEBOOKS / "en" / LESSON).read_bytes())
    if word:
        quiz, session = get_exercise("failover/one-more"), Session("tutorial")
        session.run("node1", f"echo {word}")
        header = json.loads(quiz.setup.create_session("en", quiz.name).dumps().splitlines()[0])
        attempt = json.dumps(header | {"exercise": quiz.name, "answer": quiz.solve()}) + "\n"
        record = {"version": 1, "sessions": {"own": session.dumps()}, "attempts": {"quiz": attempt}, "answers": {}}
        notebook["metadata"]["hasim_record"] = record
    folder.mkdir(parents=True)
    (folder / LESSON).write_text(json.dumps(notebook), encoding="utf-8")


def use_old_tab(page: Any) -> None:
    page.bring_to_front()
    page.hover(".jp-Notebook:visible", position={"x": 5, "y": 100})
    page.mouse.wheel(0, 100)
    page.wait_for_selector(STALE)
    page.keyboard.press("Shift+Enter")
    assert not page.evaluate(TRY_TO_WRITE)
    assert page.locator(f"{STALE} button:visible").all_inner_texts() == ["Reload the page"]
    assert page.locator(".jp-Dialog").count() == 0


@pytest.mark.exhaustive
def test_submissions_opened_in_turn_stay_apart(
    lab_page: LabPage, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    submissions = tmp_path / "submissions"
    words = {"alice": "ALICE_TYPED", "bob": "BOB_TYPED", "carol": ""}
    for learner, word in words.items():
        write_submission(submissions / learner, word)

    def grade() -> str:
        main(["grade", str(submissions)])
        return capsys.readouterr().out

    before = grade()
    port, old_tabs = browser.find_free_port(), []
    for learner, word in words.items():
        with open_submission(lab_page, submissions / learner, port) as opened:
            wait_for_rest(opened.page)
            assert not opened.page.is_visible(OFFER)
            if word:
                opened.page.wait_for_selector(LIVE_BOARD)
                wait_for_copies(opened.page, 1, word)
            for tab in old_tabs:
                use_old_tab(tab.page)
            if not word:
                old_tabs[1].page.evaluate(OPEN_AGAIN, LESSON)
                old_tabs[1].page.wait_for_selector(f"{STALE}:visible")
                with old_tabs[0].page.expect_navigation():
                    old_tabs[0].page.click(f"{STALE} .hasim-reload")
                wait_for_rest(old_tabs[0].page)
                assert not old_tabs[0].page.is_visible(OFFER)
            old_tabs.append(opened)

    for learner, word in words.items():
        content = b"".join(path.read_bytes() for path in (submissions / learner).rglob("*") if path.is_file())
        assert {each for each in words.values() if each and each.encode() in content} == ({word} - {""})
    assert grade() == before


@pytest.mark.exhaustive
def test_tab_cannot_cut_the_work_that_was_done_after_a_restart(lab_page: LabPage, tmp_path: Path) -> None:
    folder, port = tmp_path / "home" / "en", browser.find_free_port()
    write_submission(folder)
    with open_submission(lab_page, folder, port) as old:
        old.page.click("[data-hasim-cell=setup] .hasim-run")
        old.page.click(RUN)
        wait_for_stop(old.page, 1)
        old.save()
    with open_submission(lab_page, folder, port) as new:
        wait_for_stop(new.page, 1)
        new.page.click(KILL)
        wait_for_stop(new.page, 2)
        new.save()
        record = read_record(new.path)
        use_old_tab(old.page)
        assert read_record(new.path) == record
        new.page.close()
        old.page.click(f"{STALE} .hasim-reload")
        old.wait_for_resource("httpd", "node1", "2/3")
        assert not old.page.is_visible(".hasim-other-copy")


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_work_in_a_tab_whose_file_was_replaced_can_be_recovered(lab_page: LabPage, lang: str) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson(LESSON, lang)
    page.click("[data-hasim-cell=setup] .hasim-run")
    page.click(RUN)
    wait_for_stop(page, 1)
    wait_for_rest(page)
    lab_page.save()
    shutil.copy(NOTEBOOKS / lang / LESSON, lab_page.path)
    page.click(KILL)
    page.wait_for_selector(STALE)
    assert lab_page.path.read_bytes() == (NOTEBOOKS / lang / LESSON).read_bytes()

    page.evaluate(WRITE_NOTES)
    with page.expect_download() as download:
        page.click(f"{STALE} .hasim-backup-download")
    file = Path(download.value.path())
    if is_zipfile(file):  # The browser also has the lessons of earlier tests.
        name = lab_page.path.relative_to(lab_page.server("jupyter").folder).as_posix()
        with ZipFile(file) as archive:
            assert b"MY NOTES" in archive.read(f"hasim-lessons/{name}")
    else:
        assert b"MY NOTES" in file.read_bytes()

    page.click(f"{STALE} .hasim-reload")
    page.wait_for_selector(".hasim-other-copy")
    wait_for_rest(page)
    assert not page.is_visible(OFFER)
    assert read_record(lab_page.path) is None
    with page.expect_response("**/api/kernels/*/restart*"):  # The Board must come from the new kernel.
        page.click(".hasim-switch-copy")
    page.wait_for_selector(LIVE_BOARD)
    lab_page.wait_for_resource("httpd", "node1", "2/3")
    lab_page.save_screenshot("stale-recovered")


@pytest.mark.exhaustive
def test_edit_during_the_last_save_can_be_downloaded(lab_page: LabPage) -> None:
    page = lab_page.page
    lab_page.open_lesson(LESSON, "en")
    wait_for_rest(page)

    def edit_while_saving(route: Any) -> None:
        if route.request.method == "PUT":
            page.evaluate(WRITE_NOTES)
        route.continue_()

    page.route("**/api/contents/**", edit_while_saving)
    page.evaluate("window.jupyterapp.shell.currentWidget.context.save()")
    assert "MY NOTES" not in lab_page.path.read_text("utf-8")
    shutil.copy(NOTEBOOKS / "ja" / LESSON, lab_page.path)
    page.evaluate("window.jupyterapp.shell.currentWidget.context.save().catch(() => {})")
    page.wait_for_selector(STALE)
    assert page.is_visible(f"{STALE} .hasim-backup-download")


@pytest.mark.exhaustive
@pytest.mark.parametrize("is_status_blocked", [False, True])
def test_leftover_tab_changes_no_file_of_the_next_server(
    lab_page: LabPage, tmp_path: Path, is_status_blocked: bool
) -> None:
    """The two files are identical, so only the server's status can tell them apart."""
    first, second, port = tmp_path / "class" / "alice", tmp_path / "class" / "bob", browser.find_free_port()
    write_submission(first, "ALICE_TYPED")
    with open_submission(lab_page, first, port) as old:
        wait_for_rest(old.page)
        old.save()
        wait_for_rest(old.page)
    second.mkdir()
    shutil.copy(old.path, second)
    if is_status_blocked:
        old.page.route("**/api/status*", lambda route: route.fulfill(status=500))
    with browser.serve_lab(second, tmp_path / "settings", port=port):
        if not is_status_blocked:
            assert "out of date" in old.page.evaluate(RENAME, LESSON)
        old.page.evaluate(WRITE_NOTES)
        assert not old.page.evaluate(TRY_TO_WRITE_WITHOUT_KERNEL)
    assert [path.name for path in second.iterdir()] == [LESSON]
    assert (second / LESSON).read_bytes() == old.path.read_bytes()


@pytest.mark.exhaustive
def test_only_the_user_saves_while_the_server_is_unconfirmed(lab_page: LabPage) -> None:
    page = lab_page.page
    lab_page.open_lesson(LESSON, "en")
    wait_for_rest(page)
    page.route("**/api/status*", lambda route: route.fulfill(status=500))
    page.evaluate(WRITE_NOTES)
    wait_for_rest(page)
    assert "MY NOTES" not in lab_page.path.read_text("utf-8")
    assert "MY NOTES" in lab_page.save()
    assert page.evaluate(RENAME, lab_page.path.relative_to(lab_page.server("jupyter").folder).as_posix()) == "renamed"
