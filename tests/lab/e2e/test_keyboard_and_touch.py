"""Tests that typing, tapping, and tabbing do what a learner expects, wherever the focus is."""

import pytest

from scripts import browser
from tests.lab.e2e.test_layout import find_violations
from tests.lab.lab_page import LAPTOP, LabPage
from tests.lab.terminal_pane import PaneDriver
from tests.support.lesson_kernel import read_code_cells

pytestmark = pytest.mark.browser

BOARD_STATE = "[board.large, board.hidden, board.controller.clock_running, board.controller.panel]"
FRONT_TAB = ".hasim-dock-bar [aria-pressed=true]"


def open_step(lab_page: LabPage) -> PaneDriver:
    """Open lesson 1 at the first step that has a terminal, and return that."""
    lab_page.page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("01-failover.ipynb", "en")
    lab_page.run_cell("start")
    cells = read_code_cells("en", "01-failover")
    lab_page.run_cell(next(cell for cell, source in cells.items() if "failover/kill-node2" in source))
    pane = PaneDriver(lab_page.page, within=".hasim-card")
    pane.wait_for_mode("prompt")
    return pane


def test_command_typed_with_the_focus_on_the_board_goes_to_the_open_step(lab_page: LabPage) -> None:
    page, pane = lab_page.page, open_step(lab_page)
    pane.run("crm_mon -1")  # The output is for the accessibility check.
    lab_page.open_tab("what_if")
    page.wait_for_selector(".hasim-page-what_if:focus")
    page.keyboard.type("pkill -9 httpd")
    pane.wait_for_end("# pkill -9 httpd")
    assert browser.evaluate_in_kernel(page, BOARD_STATE) == [False, False, False, "what_if"]
    lab_page.save_screenshot("typing-on-the-board")
    assert find_violations(page) == []


@pytest.mark.exhaustive
def test_letters_typed_on_a_board_in_a_cell_are_no_shortcuts(lab_page: LabPage) -> None:
    page = lab_page.page
    lab_page.open_lab(
        "import ipywidgets\nfrom hasim import Cluster\nfrom hasim.lab import Board\n"
        "board = Board(Cluster(2), layout={'width': '600px'})\nipywidgets.HBox([board])"
    )
    page.wait_for_selector(".hasim-embedded .hasim-action-more[aria-haspopup]")
    assert page.locator(".hasim-embedded").bounding_box()["width"] == 600
    page.focus(".hasim-embedded .hasim-cluster-view")
    page.keyboard.type("-+hlm1dd")  # Jupyter's own shortcuts would convert the cell and delete it.
    lab_page.choose("overflow", "inputs")  # The kernel answers this after any key.
    page.wait_for_selector(".hasim-embedded .hasim-page-inputs")
    assert browser.evaluate_in_kernel(page, BOARD_STATE) == [False, False, False, "inputs"]


def read_failures(lab_page: LabPage) -> list[int]:
    """Return the Board's revision and the fail count of httpd, once the kernel has handled every earlier key."""
    lab_page.page.click(".hasim-action-more")
    lab_page.page.wait_for_selector(".hasim-menu [data-hasim-menu-item=inputs]")
    lab_page.page.keyboard.press("Escape")
    return browser.evaluate_in_kernel(lab_page.page, "[board.revision, board.session.fail_count('httpd', 'node1')]")


def test_command_typed_after_a_click_presses_nothing(lab_page: LabPage) -> None:
    page, keys = lab_page.page, lab_page.page.keyboard
    page.set_viewport_size(LAPTOP)
    lab_page.open_lab()
    lab_page.wait_for_resource("httpd", "node1")
    for count in (1, 2):
        page.click(".hasim-action-kill")
        keys.type("crm status\n\n")
        assert read_failures(lab_page) == [count, count]

    page.click(".hasim-action-undo")
    keys.type("crm status\n")
    assert read_failures(lab_page) == [3, 1]

    page.click("[data-hasim-playing=false] [data-hasim-selection='node:node1']", position={"x": 20, "y": 10})
    page.wait_for_selector(".hasim-menu :focus")
    keys.type("crm status\n")
    keys.press("Escape")
    assert read_failures(lab_page) == [3, 1]

    keys.type("ls")
    for _ in range(20):
        keys.press("Shift+Tab")
        if page.query_selector(".hasim-action-kill:focus"):
            break
    keys.press("Space")
    assert read_failures(lab_page) == [4, 2]


@pytest.mark.exhaustive
def test_projector_chooses_from_a_menu_that_a_digit_has_opened(lab_page: LabPage) -> None:
    page, keys = lab_page.page, lab_page.page.keyboard
    lab_page.open_lab(browser.BOARD, "board.large = True")
    page.wait_for_selector(".hasim-fullscreen")
    page.click(".hasim-action-kill")
    keys.press("u")
    keys.press("1")
    page.wait_for_selector(".hasim-menu :focus")
    keys.press("Enter")
    page.wait_for_selector(".hasim-menu", state="detached")


def test_board_follows_a_button_of_the_user(lab_page: LabPage) -> None:
    lab_page.page.set_viewport_size(LAPTOP)
    lab_page.open_lab(
        browser.BOARD,
        "from ipywidgets import Button\nbutton = Button(description='My fault')\n"
        "button.on_click(lambda _: [board.session.kill('httpd') for _ in range(3)])\nbutton",
    )
    lab_page.wait_for_resource("httpd", "node1")
    lab_page.page.get_by_role("button", name="My fault").click()
    lab_page.wait_for_resource("httpd", "node2")
    assert lab_page.add_cell("print(board.revision)").inner_text().strip() == "1"
    assert not lab_page.page.query_selector(".hasim-result")
    lab_page.add_cell("board.close()")
    lab_page.page.wait_for_selector(".hasim-dock:visible", state="detached")  # It must not claim a stopped kernel.


@pytest.mark.exhaustive
def test_tap_focuses_a_terminal(lab_page: LabPage) -> None:
    page = lab_page.page
    device = page.context.new_cdp_session(page)
    device.send("Emulation.setTouchEmulationEnabled", {"enabled": True, "maxTouchPoints": 5})
    pane = open_step(lab_page)
    screen = pane.root.locator(".xterm-screen")
    screen.scroll_into_view_if_needed()
    page.focus(".hasim-action-more")
    box = screen.bounding_box()
    point = {"x": box["x"] + box["width"] / 2, "y": box["y"] + box["height"] / 2}
    device.send("Input.dispatchTouchEvent", {"type": "touchStart", "touchPoints": [point]})
    device.send("Input.dispatchTouchEvent", {"type": "touchEnd", "touchPoints": []})
    pane.root.locator(".hasim-terminal-input:focus").wait_for(state="attached")


@pytest.mark.exhaustive
def test_exercise_is_solved_on_its_board_by_keyboard(lab_page: LabPage) -> None:
    page, keys = lab_page.page, lab_page.page.keyboard
    page.set_viewport_size(LAPTOP)
    lab_page.open_lab(
        "from hasim.lab import exercise",
        'exercise("failover/bring-back")',
        'print("text\\n" * 40)',
        'exercise("failover/one-more")',
    )
    card = page.locator(".hasim-live .hasim-exercise").first
    card.evaluate("(card) => card.scrollIntoView({block: 'center'})")
    lab_page.wait_for_text(FRONT_TAB, "Exercise 1")
    pane = PaneDriver(page)
    pane.run("crm resource move web node1 force")

    keys.press("Escape")
    for _ in range(40):
        keys.press("Tab")
        if page.query_selector(".hasim-action-cleanup:focus"):
            break
    assert card.bounding_box()["y"] > 0, "the exercise has scrolled away"
    keys.press("Enter")
    lab_page.wait_for_resource("httpd", "node1")
    assert "Exercise 1" in page.inner_text(FRONT_TAB)

    for _ in range(40):
        keys.press("Shift+Tab")
        if page.query_selector(".hasim-terminal-input:focus"):
            break
    keys.type("crm resource clear web\n")
    card.and_(page.locator("[data-hasim-card=done]")).wait_for()
    assert "Exercise 1" in page.inner_text(FRONT_TAB)


def test_command_typed_after_a_click_on_a_card_presses_nothing(lab_page: LabPage) -> None:
    page, keys = lab_page.page, lab_page.page.keyboard
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("08-fencing.ipynb", "en")
    lab_page.run_cell("start")
    lab_page.run_cell("race-cut")  # This step has no terminal that would take the focus.
    page.click(".hasim-step-hint")
    page.wait_for_selector(".hasim-card-hint")
    page.evaluate("() => { window.clicks = 0; window.addEventListener('click', () => window.clicks++, true); }")
    keys.type("crm status\n")
    assert page.evaluate("window.clicks") == 0
    keys.press("Tab")
    keys.press("Shift+Tab")
    keys.press("Enter")
    page.wait_for_selector(".hasim-card-hint >> nth=1")
