"""Browser tests of how a lesson unfolds."""

import json
import shutil

import pytest

from hasim.course.learner.record import RECORD_SUFFIX, NotebookRecord
from hasim.course.lessons.compiled import get_lesson
from hasim.course.lessons.progress import list_cards
from hasim.host_files import HIDDEN_FOLDER
from scripts import browser
from tests.lab.lab_page import LabPage
from tests.lab.terminal_pane import PaneDriver
from tests.support.lesson_runner import NOTEBOOKS

pytestmark = pytest.mark.browser

ENABLE_AUTORUN = """document.addEventListener("readystatechange", () => {
  const config = document.getElementById("jupyter-config-data");
  if (config) config.textContent = JSON.stringify({...JSON.parse(config.textContent), hasimAutorun: true});
}, {once: true})"""
"""A script that sets the page option that `hasim lab` sets."""

ADD_RESOURCE = "crm configure primitive extra Dummy op monitor interval=10s"
STOP_IS_IN_VIEW = """() => {
  const box = document.querySelector(".hasim-stop[data-hasim-cell=step]")?.getBoundingClientRect();
  return box && box.height > 0 && box.top < innerHeight - 40 && box.bottom > 120;
}"""
SELECT_LAST_CELL = """() => {
  const notebook = window.jupyterapp.shell.currentWidget.content;
  notebook.activeCellIndex = notebook.widgets.length - 1;
}"""
LIST_SESSIONS = """async () => {
  const {sessions} = window.jupyterapp.serviceManager;
  await sessions.refreshRunning();
  return [...sessions.running()].map(({name}) => name);
}"""
SOURCES = "[...window.jupyterapp.shell.currentWidget.model.cells].map((cell) => cell.sharedModel.getSource())"


def test_lesson_unfolds_without_showing_calls_or_answers(lab_page: LabPage) -> None:
    page, press = lab_page.page, lab_page.page.keyboard.press
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lesson("01-failover.ipynb", "en")
    sources, explanation = page.evaluate(SOURCES), page.get_by_text("This is called a failover")
    page.wait_for_selector(".hasim-preview-note", state="attached")
    assert page.locator(".hasim-preview-note").is_hidden()
    assert page.locator(".jp-OutputArea-child").count() == 0  # The file has a preview.
    page.get_by_role("button", name="Start", exact=True).click()
    lab_page.wait_for_board()
    lab_page.save_screenshot("flow-start")
    page.locator(".jp-MarkdownCell p").nth(1).dblclick()
    page.keyboard.type("crm_mon -1 dd\n")
    assert page.evaluate(SOURCES) == sources
    assert page.locator(".jp-MarkdownCell .cm-editor:visible").count() == 0

    page.get_by_role("button", name="Run", exact=True).click()
    page.wait_for_selector(".hasim-stop[data-hasim-cell=step] .hasim-card")
    lab_page.save_screenshot("flow-step")
    page.click(".hasim-action-kill")
    page.wait_for_selector(".hasim-stop[data-hasim-cell=question]")
    for _ in range(5):  # More than the number of cells before the question.
        press("Shift+Enter")
    question = page.locator("[data-hasim-cell=question] .hasim-live .hasim-card").first
    question.wait_for()
    lab_page.save_screenshot("flow-question")
    assert browser.evaluate_in_kernel(page, "session.running()['httpd']") == ["node1"]
    assert not explanation.is_visible()
    text = page.inner_text(".jp-Notebook")
    assert [word for word in ("import", "your_turn", "%%") if word in text] == []
    assert "Shell on node1" in text

    question.get_by_role("button", name="node2", exact=True).press("Enter")
    explanation.wait_for()
    lab_page.save_screenshot("flow-answered")
    for kind in ("step", "question"):
        stop = page.locator(f".hasim-stop[data-hasim-cell={kind}]")
        stop.scroll_into_view_if_needed()
        stop.get_by_role("button", name="Skip").click()
    page.locator("p", has_text="has reached its migration threshold on both nodes").wait_for()
    assert browser.evaluate_in_kernel(page, "session.running()['httpd']") == []
    lab_page.save_screenshot("flow-skipped")

    result = page.locator("p", has_text="The address responds, but the website is down")
    page.locator(".hasim-stop[data-hasim-cell=shell]").get_by_text("after you run this cell").click()
    lab_page.save_screenshot("flow-shell")
    assert not result.is_visible()
    page.locator(".hasim-stop .cm-content").click()
    press("Shift+Enter")
    result.wait_for()
    page.locator(".jp-OutputArea", has_text="Connection refused").first.wait_for()


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("clicks_before_run", "waits"), [(3, False), (0, False), (1, True)])
def test_learner_who_clicks_kill_keeps_their_failover(lab_page: LabPage, clicks_before_run: int, waits: bool) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    page.emulate_media(reduced_motion="no-preference")
    lab_page.open_lesson("01-failover.ipynb", "en")
    page.get_by_role("button", name="Start", exact=True).click()
    lab_page.wait_for_board()
    for number in range(4):
        if number == clicks_before_run:
            page.get_by_role("button", name="Run", exact=True).click()
            page.wait_for_selector("[data-hasim-cell=shell][data-hasim-state=finished]")
        elif number < 3 or clicks_before_run:
            if waits and number > clicks_before_run:  # The click comes while a card is open.
                page.wait_for_selector(f".hasim-stop[data-hasim-cell={('step', 'question')[number - 2]}] .hasim-live")
            browser.click(page, ".hasim-action-kill", skip=not waits)
    page.get_by_text("This is called a failover").wait_for()
    lab_page.save_screenshot(f"credit-{clicks_before_run}")
    page.locator(".hasim-live .hasim-card", has_text="Result: httpd runs on node2.").wait_for()
    state = "(session.failcounts().fail_count.tolist(), session.running()['httpd'], board.controller.branches.names)"
    assert browser.evaluate_in_kernel(page, state) == ([1, 2, 3], ["node2"], ("main",))
    assert page.locator(".hasim-checkpoint, .hasim-deferral").count() == 0


@pytest.mark.exhaustive
def test_experiment_is_replaced_only_on_request(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lesson("01-failover.ipynb", "en")
    page.get_by_role("button", name="Start", exact=True).click()
    lab_page.wait_for_board()
    page.get_by_role("button", name="Run", exact=True).click()
    page.wait_for_selector(".hasim-stop[data-hasim-cell=step] .hasim-live")
    browser.evaluate_in_kernel(page, f"session.run('node1', {ADD_RESOURCE!r}).exit")
    page.click(".hasim-action-kill")  # This solves the step, but the next cell would have another result.
    reset = page.get_by_role("button", name="Reset the cluster and continue")
    reset.wait_for()
    lab_page.save_screenshot("deferred")
    assert browser.evaluate_in_kernel(page, f"{ADD_RESOURCE!r} in session.dumps()")
    reset.click()
    page.locator("[data-hasim-cell=question] .hasim-live").get_by_role("button", name="node2", exact=True).click()
    page.get_by_text("This is called a failover").wait_for()
    assert browser.evaluate_in_kernel(page, "session.running()['httpd']") == ["node2"]
    assert page.locator(".hasim-checkpoint:visible").count() == 1

    browser.run_lab_command(page, "docmanager:save")
    page.wait_for_function("!window.jupyterapp.shell.currentWidget.context.model.dirty")
    page.add_init_script("sessionStorage.clear()")  # A new tab does not know the scroll position.
    page.reload()
    page.wait_for_function(STOP_IS_IN_VIEW)


@pytest.mark.exhaustive
def test_open_card_and_move_label_stay_in_view(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    page.emulate_media(reduced_motion="no-preference")
    lab_page.open_lesson("01-failover.ipynb", "en")
    lab_page.run_cell("start")
    card = lab_page.run_cell("kill-2").locator(".hasim-live .hasim-card")
    card.hover()
    page.mouse.wheel(0, 5000)
    page.wait_for_selector("[data-hasim-playing=false]")
    move = page.locator(".hasim-action-move")
    width = move.bounding_box()["width"]
    move.click()
    page.click(".hasim-action-move.mod-warning")
    held = page.wait_for_selector("[data-hasim-held-label^=Force]")
    assert held.bounding_box()["width"] == pytest.approx(width, abs=2)
    lab_page.save_screenshot("moving")
    assert card.bounding_box()["y"] > 0


@pytest.mark.exhaustive
def test_lesson_starts_by_itself_and_stays_at_its_title(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    page.add_init_script(ENABLE_AUTORUN)
    lab_page.open_lesson("10-final-project.ipynb", "en")
    lab_page.wait_for_board()
    page.wait_for_function(browser.READY)
    lab_page.save_screenshot("autorun")
    assert page.evaluate("window.jupyterapp.shell.currentWidget.content.outerNode.scrollTop") == 0
    assert page.locator("code > .hasim-unbroken", has_text="high-availability").count() == 1


@pytest.mark.exhaustive
def test_index_shows_current_progress_when_reopened_or_brought_to_front(lab_page: LabPage) -> None:
    def finish_step(number: int) -> None:
        lesson = get_lesson(number)
        record = NotebookRecord(answers={next(iter(list_cards(lesson).values())): True})
        path = lab_page.path.parent / HIDDEN_FOLDER / f"{lesson.name}{RECORD_SUFFIX}"
        path.parent.mkdir(exist_ok=True)
        path.write_text(json.dumps(record.to_json()), encoding="utf-8")

    page, server = lab_page.page, lab_page.server("jupyter")
    page.add_init_script(ENABLE_AUTORUN)
    lab_page.open_lesson("00-index.ipynb", "en")
    page.wait_for_selector(".jp-OutputArea-output th:has-text('Progress')")
    lab_page.save()

    finish_step(3)
    browser.shut_down_kernels(server)
    browser.open_notebook(page, server, str(lab_page.path.relative_to(server.folder)))
    page.wait_for_selector(".jp-OutputArea-output a:has-text('Continue with Lesson 3')")

    page.evaluate("void window.jupyterapp.commands.execute('launcher:create')")
    page.wait_for_selector(".jp-Launcher")
    finish_step(8)
    page.click(".lm-DockPanel-tabBar .lm-TabBar-tab:has-text('00-index')")
    page.wait_for_selector(".jp-OutputArea-output a:has-text('Continue with Lesson 8')")
    lab_page.save_screenshot("index")


@pytest.mark.exhaustive
def test_simulated_url_in_an_output_cannot_be_clicked(lab_page: LabPage) -> None:
    lab_page.open_lesson("01-failover.ipynb", "en")
    lab_page.page.get_by_role("button", name="Start", exact=True).click()
    lab_page.wait_for_board()
    link = lab_page.run_cell("treacherous").locator("a[href='http://192.168.0.203/']")
    assert link.evaluate("(element) => getComputedStyle(element).pointerEvents") == "none"


@pytest.mark.exhaustive
@pytest.mark.parametrize("has_open_editor", [False, True])
def test_next_link_closes_a_lesson_whose_work_is_saved(lab_page: LabPage, has_open_editor: bool) -> None:
    page, following = lab_page.page, "02-status-and-logs.ipynb"
    lab_page.open_lesson("01-failover.ipynb", "en")
    shutil.copy(NOTEBOOKS / "en" / following, lab_page.path.parent)
    lab_page.run_cell("start")
    lab_page.wait_for_board()
    lab_page.open_tab("terminal")
    pane = PaneDriver(page)
    pane.run("echo my-own-work > /root/notes")
    if has_open_editor:
        pane.run("vi /root/notes")
        pane.wait_for_mode("editor")
        pane.select("node2")
    page.evaluate(SELECT_LAST_CELL)
    page.click(".hasim-next a[href*='02-status-and-logs']")
    tabs = page.locator(".lm-DockPanel-tabBar .lm-TabBar-tab")
    tabs.get_by_text(following).wait_for()
    page.wait_for_function(browser.READY)
    if has_open_editor:
        assert tabs.get_by_text(lab_page.path.name).count() == 1
        return
    tabs.get_by_text(lab_page.path.name).wait_for(state="detached")
    page.wait_for_function("() => [...window.jupyterapp.serviceManager.sessions.running()].length === 1")
    assert page.evaluate(LIST_SESSIONS) == [following]
    assert "my-own-work" in lab_page.read_saved()

    server = lab_page.server("jupyter")
    open_file = "(path) => void window.jupyterapp.commands.execute('docmanager:open', {path})"
    page.evaluate(open_file, lab_page.path.relative_to(server.folder).as_posix())
    lab_page.open_tab("terminal")
    pane.run("tr a-z A-Z < /root/notes")
    pane.wait_for_text("MY-OWN-WORK")
