"""Browser tests: a notebook goes on where it was left, after a server restart and after Continue from file."""

import json
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from hasim.course.learner.record import NotebookRecord
from hasim.course.lessons.updates import BASE_KEY
from hasim.i18n import translate
from hasim.replay.log.inputs import parse_session_file
from scripts import browser
from tests.lab.e2e.test_backup import OPEN_BUTTON, choose_file
from tests.lab.e2e.test_download import launch
from tests.lab.interruptions import LIVE_BOARD, close_and_reopen
from tests.lab.lab_page import LAPTOP, LabPage
from tests.lab.lesson.test_hand_in_e2e import reach_cell, type_command
from tests.lab.untrusted import wait_for_rest
from tests.support import ROOT
from tests.support.lesson_runner import NOTEBOOKS

pytestmark = pytest.mark.browser

RELEASES = ROOT / "tests" / "data" / "releases"
TABS = ".hasim-dock-bar > button"
LIVE_CARD = ".hasim-live:not(.jupyter-widgets-disconnected) .hasim-card"
TERMINAL = ".hasim-terminal-slot:visible"
IS_IN_VIEW = """(id) => {
  const { content } = window.jupyterapp.shell.currentWidget;
  const box = content.widgets.find(({ model }) => model.id === id).node.getBoundingClientRect();
  const viewport = content.outerNode.getBoundingClientRect();
  return box.height > 0 && box.top >= viewport.top && box.top < viewport.bottom - 100;
}"""
LAST_COMMANDS = (
    "[step.input.to_json().get('run') for step in __import__('hasim').lab.kernel.CURRENT.session.history[-2:]]"
)


def wait_for_tabs(page: Any, count: int, front: str) -> None:
    page.locator(TABS).nth(count - 1).wait_for()
    page.wait_for_selector(f"{TABS}[aria-pressed=true]:has-text('{front}')")
    wait_for_rest(page)
    assert page.locator(TABS).count() == count
    assert front in page.inner_text(f"{TABS}[aria-pressed=true]")


def leave_exam(lab_page: LabPage) -> None:
    page = lab_page.page
    for count, number in enumerate((1, 4, 3), 1):
        reach_cell(page, f"task-{number}").locator(".hasim-run").click()
        wait_for_tabs(page, count, f"Task {number}")
    type_command(page.locator(TERMINAL), "echo three")
    type_command(page.locator(TERMINAL), "crm configure")
    type_command(page.locator(TERMINAL), "property stonith-enabled=true")
    lab_page.read_saved('"property stonith-enabled=true"')


def check_exam(lab_page: LabPage) -> None:
    page = lab_page.page
    wait_for_tabs(page, 3, "Task 3")
    assert page.locator(TABS).all_inner_texts() == ["Task 1", "Task 4", "Task 3"]
    assert page.evaluate(IS_IN_VIEW, "task-3")
    page.locator(TERMINAL).get_by_text("had not been committed").first.wait_for(state="attached")
    lab_page.save_screenshot("reopened-exam")
    reach_cell(page, "task-4").locator(f"{LIVE_CARD} .hasim-terminal-link").click()
    wait_for_tabs(page, 3, "Task 4")
    type_command(page.locator(TERMINAL), "echo four")
    assert "echo four" in browser.evaluate_in_kernel(page, LAST_COMMANDS)
    assert browser.evaluate_in_kernel(page, "__import__('hasim').lab.kernel.CURRENT.view.title") == "Task 4"


def leave_lesson_11(lab_page: LabPage) -> None:
    lab_page.page.wait_for_selector(LIVE_BOARD)
    lab_page.run_cell("list-domains")
    lab_page.read_saved('"sessions"', "ssh-keygen -q")


def check_lesson_11(lab_page: LabPage) -> None:
    lab_page.page.wait_for_selector(LIVE_BOARD)
    wait_for_rest(lab_page.page)
    assert "pcs cluster setup" in lab_page.run_cell("export").inner_text()
    lab_page.save_screenshot("reopened-export")


def leave_lesson_20(lab_page: LabPage) -> None:
    lab_page.page.wait_for_selector(LIVE_BOARD)
    lab_page.run_cell("slow-monitor")
    lab_page.run_cell("pair")
    wait_for_tabs(lab_page.page, 2, "pair")
    lab_page.read_saved('"front": "pair"')


def check_lesson_20(lab_page: LabPage) -> None:
    page = lab_page.page
    wait_for_tabs(page, 2, "pair")
    lab_page.save_screenshot("reopened-tuning")
    assert browser.evaluate_in_kernel(page, "board.view.title") == "pair"
    lab_page.run_cell("chain").locator(".jp-RenderedImage img").wait_for()
    lab_page.read_saved("155 時間")
    lab_page.run_cell("crashes")
    wait_for_tabs(page, 3, "crashes")


def leave_lesson_14(lab_page: LabPage) -> None:
    lab_page.page.wait_for_selector(LIVE_BOARD)
    form = lab_page.run_cell("yours")
    form.locator("textarea").fill("property stonith-enabled=false\nprimitive ledger ocf:pacemaker:Dummy")
    form.locator(".hasim-import-submit").click()
    lab_page.wait_for_resource("ledger", "node1")
    lab_page.read_saved('"sessions"', "ledger")


def check_lesson_14(lab_page: LabPage) -> None:
    wait_for_tabs(lab_page.page, 2, "own")
    lab_page.wait_for_resource("ledger", "node1")
    lab_page.save_screenshot("reopened-import")


CASES: dict[str, tuple[Callable[[LabPage], None], Callable[[LabPage], None]]] = {
    "en/23-exam.ipynb": (leave_exam, check_exam),
    "en-pcs/11-real-machines.ipynb": (leave_lesson_11, check_lesson_11),
    "ja/20-tuning.ipynb": (leave_lesson_20, check_lesson_20),
    "en/14-your-cluster.ipynb": (leave_lesson_14, check_lesson_14),
}


def install(source: Path, home: Path, name: str) -> Path:
    (home / "work" / name).parent.mkdir(parents=True)
    shutil.copy(source / name, home / "work" / name)
    return home


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", CASES)
def test_notebook_goes_on_with_a_new_server_and_from_a_file(lab_page: LabPage, tmp_path: Path, name: str) -> None:
    leave, check = CASES[name]
    home = install(NOTEBOOKS, tmp_path / "home", name)
    with launch(lab_page, home, name, is_binder=False) as first:
        leave(first)
        wait_for_rest(first.page)
        first.save()
        shutil.copy(first.path, tmp_path / "download.ipynb")
    first.page.close()
    with launch(lab_page, home, name, is_binder=False) as restarted:
        check(restarted)
    restarted.page.close()
    with launch(lab_page, install(NOTEBOOKS, tmp_path / "other", name), name) as other:
        wait_for_rest(other.page)
        choose_file(other.page.locator(OPEN_BUTTON), tmp_path / "download.ipynb")
        other.read_saved('"changes"')
        check(other)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("release", ["0.1.0-dd54e6227", "0.1.0-b8f9c7400"])
def test_exam_without_a_saved_screen_shows_the_board_of_its_card(
    lab_page: LabPage, tmp_path: Path, release: str
) -> None:
    name = "en/23-exam.ipynb"
    path = install(RELEASES / release, tmp_path, name) / "work" / name
    notebook = json.loads(path.read_bytes())
    del notebook["metadata"][BASE_KEY]  # Otherwise, the update closes the tasks whose goals have changed since.
    path.write_text(json.dumps(notebook), encoding="utf-8")
    with launch(lab_page, tmp_path, name) as opened:
        wait_for_tabs(opened.page, 3, "Task 1")
        assert opened.page.evaluate(IS_IN_VIEW, "task-1")
        opened.save_screenshot("exam-of-0.1.0")
        reach_cell(opened.page, "task-3").locator(LIVE_CARD).get_by_text(translate("exercise.passed", "en")).wait_for()


@pytest.mark.exhaustive
def test_exam_task_that_has_changed_reopens_with_its_work(lab_page: LabPage, tmp_path: Path) -> None:
    name = "en/23-exam.ipynb"
    source = RELEASES / "0.1.0-dd54e6227"
    sessions = NotebookRecord.from_notebook(json.loads((source / name).read_bytes())).sessions.values()
    (saved,) = (text for text in sessions if '"exam/build"' in text)
    commands = [data["run"] for _, data in parse_session_file(saved)[1] if "run" in data]
    with launch(lab_page, install(source, tmp_path, name), name) as opened:
        page = opened.page
        page.locator(".hasim-updated").wait_for()
        wait_for_rest(page)
        assert page.locator(".hasim-remove-work").count() == 0  # The update has closed all tasks, not the learner.
        for count, number in enumerate((3, 1), 1):
            cell = reach_cell(page, f"task-{number}")
            assert cell.get_attribute("data-hasim-note")
            cell.locator(".hasim-run").click()
            wait_for_tabs(page, count, f"Task {number}")
        assert commands[-1] in browser.evaluate_in_kernel(page, LAST_COMMANDS)
        reach_cell(page, "task-3").locator(LIVE_CARD).get_by_text(translate("exercise.passed", "en")).wait_for()
        opened.save_screenshot("changed-exam")


def test_passed_step_that_has_changed_is_not_asked_again(lab_page: LabPage, tmp_path: Path) -> None:
    name = "en/01-failover.ipynb"
    source = RELEASES / "0.1.0-dd54e6227"
    stored = json.loads((source / name).read_bytes())
    with launch(lab_page, install(source, tmp_path, name), name) as opened:
        page = opened.page
        page.locator(".hasim-updated").wait_for()
        page.wait_for_selector(LIVE_BOARD)
        wait_for_rest(page)
        opened.save_screenshot("changed-step")
        assert page.locator(".hasim-show-changed").count() == 0
        assert reach_cell(page, "kill-2").get_attribute("data-hasim-state") == "finished"
        opened.save()
        saved = json.loads(opened.path.read_bytes())
    assert saved["metadata"][BASE_KEY]["kill-2"] != stored["metadata"][BASE_KEY]["kill-2"]
    before, after = map(NotebookRecord.from_notebook, (stored, saved))
    assert before.sessions.keys() <= after.sessions.keys()
    assert before.answers.items() <= after.answers.items()


@pytest.mark.exhaustive
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_second_half_of_the_short_test_waits_for_its_button(lab_page: LabPage, tmp_path: Path, lang: str) -> None:
    name = f"{lang}/25-short-test.ipynb"
    with launch(lab_page, install(NOTEBOOKS, tmp_path, name), name) as opened:
        page = opened.page
        page.set_viewport_size(LAPTOP)
        start = page.locator(LIVE_CARD).get_by_role("button", name=translate("quiz.start_after", lang))
        start.wait_for()
        opened.save_screenshot("short-test")
        assert page.locator(".hasim-run:visible").count() == 0
        reach_cell(page, "before").locator(".hasim-test-choice").first.click()
        second = translate("quiz.position", lang, number=2, all=8)
        opened.read_saved(second)
        close_and_reopen(page)
        page.locator(LIVE_CARD).get_by_text(second).wait_for()
        assert reach_cell(page, "after").locator(".hasim-test-choice").count() == 0
        start.click()
        reach_cell(page, "after").locator(".hasim-test-choice").first.wait_for()
