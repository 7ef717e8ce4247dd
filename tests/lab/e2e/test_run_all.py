"""Browser tests for what a reader sees after running a whole notebook."""

import pytest

from scripts import browser
from tests.lab.lab_page import LAPTOP, RESTART, LabPage

pytestmark = pytest.mark.browser

EXAMPLE = """from hasim import Cluster
from hasim.lab import Board

cluster = Cluster(["node1", "node2", "node3"])
cluster.add_resource("vip")
cluster.add_resource("web", migration_threshold=3)
cluster.add_colocation("web", "vip")
for _ in range(3):
    cluster.kill("web")
cluster.plot()
Board(cluster)"""
LAYOUT = """from ipywidgets import HBox
from hasim import Session
from hasim.lab import Board
a, b = Session("tutorial"), Session("tutorial")
HBox([Board(a), Board(b)])"""
SCROLL_TO_TEXT = """async (text) => {
  const notebook = window.jupyterapp.shell.currentWidget.content;
  const cell = notebook.widgets.find(({model}) => model.sharedModel.source.includes(text));
  // Outputs that are still being rendered move the text, so keep scrolling until it stays, as a reader would.
  for (let top, turn = 0; turn < 20 && top !== cell.node.getBoundingClientRect().top; turn++) {
    top = cell.node.getBoundingClientRect().top;
    await notebook.scrollToCell(cell, 'center');
    await new Promise((resolve) => setTimeout(resolve, 300));
  }
}"""
EMPTY_CELL_AT_TOP = """(id) => {
  const notebook = window.jupyterapp.shell.currentWidget.content;
  const {node} = notebook.widgets.find(({model}) => model.id === id);
  node.querySelector(".jp-OutputArea").style.display = "none";
  const scroller = notebook.outerNode;
  scroller.scrollTop += node.getBoundingClientRect().top - scroller.getBoundingClientRect().top - 10;
}"""
IS_LAST_CODE_CELL_IN_VIEW = """async () => {
  for (const _ of [1, 2]) await new Promise(requestAnimationFrame); // resize observers run after the first
  const { top, bottom } = [...document.querySelectorAll('.jp-CodeCell')].at(-1).getBoundingClientRect();
  return top < innerHeight && bottom > 0;
}"""
RESTART_ELSEWHERE = """async () => {
  const { serviceManager, shell } = window.jupyterapp;
  const { model } = shell.currentWidget.sessionContext.session.kernel;
  await serviceManager.kernels.connectTo({ model, handleComms: false }).restart();
}"""


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("lesson", "figure_count", "tabs"),
    [
        ("01-failover", 5, {"bring-back": "Exercise 1", "%%predict": "Lesson"}),
        (
            "07-quorum",
            5,
            {"%%predict": "Lesson", '"unplug"': "three", "quorum/five": "Exercise 1", "## Further": "pair"},
        ),
    ],
)
def test_run_all_shows_plots_and_board_follows_text(
    lab_page: LabPage, lesson: str, figure_count: int, tabs: dict[str, str]
) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson(f"{lesson}.ipynb", "en")
    page.evaluate(RESTART)
    browser.run_all(page)
    lab_page.save_screenshot(f"run-all-{lesson}")
    page.mouse.move(300, 300)
    page.mouse.wheel(0, -100)  # The lesson keeps its last cell in view until the reader scrolls.
    for text, tab in tabs.items():
        page.evaluate(SCROLL_TO_TEXT, text)
        lab_page.wait_for_text(".hasim-dock-bar [aria-pressed=true]", tab)
        page.wait_for_selector(".hasim-dock .hasim-plot svg:visible")
        lab_page.save_screenshot(f"run-all-{lesson}-{tab}")
    assert page.locator("figure.hasim-result img:visible").count() == figure_count


def test_run_all_stays_at_the_end_if_a_restart_is_noticed_late(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("01-failover.ipynb", "en")
    browser.run_cell(page, "start")
    lab_page.wait_for_board()
    page.evaluate(RESTART_ELSEWHERE)  # This page finds out from the first output, while the other cells are queued.
    browser.run_all(page)
    page.wait_for_selector(".jp-CodeCell >> nth=-1 >> img")
    assert page.evaluate(IS_LAST_CODE_CELL_IN_VIEW)


@pytest.mark.exhaustive
def test_buttons_act_on_the_cluster_of_the_example(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lab(EXAMPLE)
    for is_rerun in (False, True):
        if is_rerun:
            lab_page.run_cell("c0")
        lab_page.wait_for_resource("web", "node2")
        lab_page.save_screenshot("example-rerun" if is_rerun else "example")
        assert page.locator(".jp-OutputArea img:visible").count() == 1
        assert page.locator(".hasim-controls").count() == 1
        counts = "[cluster.fail_count('web', node) for node in cluster.nodes]"
        lab_page.click(".hasim-action-kill")
        assert browser.evaluate_in_kernel(page, counts) == [3, 1, 0]
        page.click(".hasim-action-cleanup")
        page.wait_for_selector(".hasim-menu")
        lab_page.click("[data-hasim-menu-item=cleanup]")
        assert browser.evaluate_in_kernel(page, counts) == [0, 0, 0]
        target = page.inner_text(".hasim-action-move").split()[-1]
        assert browser.evaluate_in_kernel(page, "cluster.running()['web']") != [target]
        lab_page.click(".hasim-action-move")
        assert browser.evaluate_in_kernel(page, "cluster.running()['web']") == [target]


@pytest.mark.exhaustive
def test_boards_can_be_placed_in_a_layout(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lab(LAYOUT)
    page.locator(".jp-OutputArea .hasim-plot svg").nth(1).wait_for()
    page.wait_for_selector(".hasim-dock", state="hidden")
    left, right = page.locator(".hasim-controls").all()
    assert left.bounding_box()["y"] == right.bounding_box()["y"]
    left.locator(".hasim-action-kill").click()
    left.locator(".hasim-headline", has_text="restarted").wait_for()
    assert browser.evaluate_in_kernel(page, "[len(each.replay.timeline().fail_counts) for each in (a, b)]") == [1, 0]
    left.scroll_into_view_if_needed()
    lab_page.save_screenshot("layout")


@pytest.mark.exhaustive
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_skipped_question_can_be_tried(lab_page: LabPage, lang: str) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("01-failover.ipynb", lang)
    browser.run_all(page)
    page.mouse.move(300, 300)
    page.mouse.wheel(0, -100)
    page.evaluate(SCROLL_TO_TEXT, "%%predict")
    cell = page.locator("[data-hasim-cell=question]").first
    explanation = page.locator(".hasim-explanation").first
    lab_page.save_screenshot("question-skipped")
    cell.locator(".hasim-run").click()
    lab_page.wait_for_resource("httpd", "node1")
    explanation.wait_for(state="hidden")
    lab_page.save_screenshot("question-reopened")
    cell.get_by_role("button", name="node2", exact=True).click()
    cell.locator(".hasim-predict [role=status]", has_text="✔").wait_for()
    lab_page.wait_for_resource("httpd", "node2")
    explanation.wait_for()
    cell.locator(".hasim-run").wait_for(state="hidden")
    assert '"correct":' not in lab_page.save()


@pytest.mark.exhaustive
def test_exercise_keeps_its_board_while_its_card_is_slow_to_appear(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("01-failover.ipynb", "en")
    page.evaluate(RESTART)
    browser.run_all(page)
    page.mouse.move(300, 300)
    page.mouse.wheel(0, -100)
    page.evaluate(SCROLL_TO_TEXT, "bring-back")
    lab_page.wait_for_text(".hasim-dock-bar [aria-pressed=true]", "Exercise 1")
    page.evaluate(EMPTY_CELL_AT_TOP, "exercise-bring-back")
    page.wait_for_timeout(2000)
    assert "Exercise 1" in page.inner_text(".hasim-dock-bar [aria-pressed=true]")
