"""Browser tests for the context menus of the diagram."""

from typing import Any

import pytest

pytestmark = pytest.mark.browser


@pytest.mark.exhaustive
@pytest.mark.parametrize(("front_end", "lang"), [("lab", "en"), ("notebook_7", "ja"), ("voila", "en")])
def test_context_menu_acts_on_nodes_resources_and_links(front_end: str, lang: str, lab_page: Any) -> None:
    getattr(lab_page, f"open_{front_end}")(lang=lang)
    lab_page.wait_for_board()
    lab_page.choose("resource:httpd@node1", "kill:httpd")
    lab_page.wait_for_resource("httpd", "node1", "1/3")
    lab_page.choose("node:node1", "standby")
    lab_page.wait_for_resource("httpd", "node2")
    lab_page.choose("host:192.168.0.1", "unreachable:node2")
    lab_page.page.wait_for_selector(".hasim-wire.lost")
    lab_page.choose("host:192.168.0.1", "reachable:node2")
    lab_page.wait_for_resource("httpd", "node2")
    lab_page.choose("link:node1|node2", "cut")
    lab_page.page.wait_for_selector(".hasim-link.cut")
    lab_page.choose("link:node1|node2", "heal")
    lab_page.page.wait_for_selector(".hasim-link:not(.cut)")
    lab_page.choose("node:node1", "online")
    lab_page.choose("resource:vip@node2", "why")
    lab_page.page.wait_for_selector(".hasim-why .hasim-cause")


@pytest.mark.exhaustive
def test_diagram_is_keyboard_accessible(lab_page: Any) -> None:
    lab_page.open_lab()
    lab_page.wait_for_board()
    keys = lab_page.page.keyboard
    lab_page.page.focus(".hasim-cluster-view")
    for selection in ("host:192.168.0.1", "node:node1"):  # The gateway is above the nodes.
        keys.press("Tab")
        assert lab_page.get_focused_selection() == selection
    keys.press("Enter")
    lab_page.page.wait_for_selector(".hasim-menu button:focus")
    keys.press("Escape")
    assert lab_page.get_focused_selection() == "node:node1"
    while lab_page.get_focused_selection() != "resource:httpd@node1":
        keys.press("Tab")
        assert lab_page.get_focused_selection()
    for count in (1, 2, 3):
        keys.press("Enter")
        lab_page.page.wait_for_selector(".hasim-menu button:focus")
        keys.press("ArrowDown")
        keys.press("Enter")
        if count < 3:
            lab_page.wait_for_resource("httpd", "node1", f"{count}/3")
    lab_page.wait_for_resource("httpd", "node2")
    assert lab_page.page.evaluate("() => window.jupyterapp.shell.currentWidget.content.mode") == "command"
    assert lab_page.get_focused_selection() in ("resource:httpd@node1", "")


@pytest.mark.exhaustive
def test_click_selects_innermost_node_or_resource(lab_page: Any) -> None:
    lab_page.open_lab()
    lab_page.wait_for_board()
    node = lab_page.page.locator(".hasim-node[data-node=node2]")
    size = node.bounding_box()
    node.click(position={"x": size["width"] / 2, "y": size["height"] - 12})
    lab_page.page.wait_for_selector(".hasim-menu [data-hasim-menu-item=power-off]")
    lab_page.page.keyboard.press("Escape")
    assert lab_page.get_focused_selection() == "node:node2"
    lab_page.page.click(".hasim-node[data-node=node1] [data-key=httpd] .hasim-icon", button="right")
    lab_page.page.wait_for_selector(".hasim-menu [data-hasim-menu-item='kill:httpd']")


FIVE_NODES = """\
from hasim.lab import Board
from hasim.session import Session
names = [f"node{number}" for number in range(1, 6)]
board = Board(Session("two-servers", nodes=names))
board"""
NODE_BOXES = (
    "() => [...document.querySelectorAll('.hasim-node')].map((each) => JSON.stringify(each.getBoundingClientRect()))"
)
COUNT_FRAMED_NODES = """() => {
  const measure = (selector) => [...document.querySelectorAll(selector)].map((each) => each.getBoundingClientRect());
  return measure('.hasim-partition').map((frame) =>
    measure('.hasim-node').filter((card) => frame.left < card.left && card.right < frame.right).length);
}"""


@pytest.mark.exhaustive
def test_partitions_are_framed_without_moving_nodes(lab_page: Any) -> None:
    lab_page.open_lab(FIVE_NODES)
    lab_page.wait_for_board()
    lab_page.wait_for_text(".hasim-votes", "5 of 5")
    assert lab_page.page.locator(".hasim-partition").count() == 1
    before = lab_page.page.evaluate(NODE_BOXES)
    lab_page.choose("network", "sizes:2+3")
    lab_page.page.click("[data-hasim-menu-item='partition:node1,node2|node3,node4,node5']")
    lab_page.page.wait_for_function("() => document.querySelectorAll('.hasim-partition').length === 2")
    assert lab_page.page.evaluate(COUNT_FRAMED_NODES) == [2, 3]
    assert lab_page.page.locator(".hasim-wire.boundary").count() == 1
    assert lab_page.page.evaluate(NODE_BOXES) == before
    lab_page.save_screenshot("rooms")
    lab_page.choose("network", "heal-all")
    lab_page.page.wait_for_function("() => document.querySelectorAll('.hasim-partition').length === 1")


@pytest.mark.exhaustive
def test_move_button_shows_its_command_and_constraints_can_be_cleared(lab_page: Any) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lab(lang="ja")
    lab_page.wait_for_board()
    page.click(".hasim-action-move")
    page.wait_for_selector(".hasim-action-move.mod-warning")
    lab_page.click(".hasim-action-move")
    lab_page.wait_for_text(".hasim-log", "crm resource move web node2 force")
    lab_page.wait_for_text(".hasim-action-move", "node1")
    lab_page.choose("resource:httpd@node2", "unmove")
    lab_page.wait_for_no_text(".hasim-log", "force")
