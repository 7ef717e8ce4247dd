"""Clicking in the picture, in a real browser: what is chosen offers what can be done with it."""

from typing import Any

import pytest

pytestmark = pytest.mark.browser


@pytest.mark.parametrize(("where", "lang"), [("lab", "en"), ("notebook_7", "ja"), ("voila", "en")])
def test_machines_resources_and_paths_are_broken_where_they_are_seen(where: str, lang: str, journey: Any) -> None:
    getattr(journey, where)(lang=lang)
    journey.board()
    journey.choose("resource:httpd@node1", "kill:httpd")
    journey.runs("httpd", "node1", "1/3")
    journey.choose("node:node1", "standby")
    journey.runs("httpd", "node2")
    journey.choose("host:192.168.0.1", "unreachable:node2")
    journey.page.wait_for_selector(".hs-wire.lost")
    journey.choose("host:192.168.0.1", "reachable:node2")
    journey.runs("httpd", "node2")
    journey.choose("link:node1|node2", "cut")
    journey.page.wait_for_selector(".hs-link.cut")
    journey.choose("link:node1|node2", "heal")
    journey.page.wait_for_selector(".hs-link:not(.cut)")
    journey.choose("node:node1", "online")
    journey.choose("resource:vip@node2", "why")
    journey.page.wait_for_selector(".hasim-why .hasim-cause")


def test_the_keyboard_reaches_everything_in_the_picture(journey: Any) -> None:
    journey.lab()
    journey.board()
    keys = journey.page.keyboard
    journey.page.focus(".hasim-cluster-view")
    keys.press("Tab")
    assert journey.focused() == "node:node1"
    keys.press("Enter")
    journey.page.wait_for_selector(".hasim-menu button:focus")
    keys.press("Escape")
    assert journey.focused() == "node:node1"
    while journey.focused() != "resource:httpd@node1":
        keys.press("Tab")
        assert journey.focused()
    for count in (1, 2, 3):
        keys.press("Enter")
        journey.page.wait_for_selector(".hasim-menu button:focus")
        keys.press("ArrowDown")
        keys.press("Enter")
        if count < 3:
            journey.runs("httpd", "node1", f"{count}/3")
    journey.runs("httpd", "node2")
    assert journey.page.evaluate("() => window.jupyterapp.shell.currentWidget.content.mode") == "command"
    assert journey.focused() in ("resource:httpd@node1", "")


def test_a_click_anywhere_on_a_machine_is_about_it_and_one_on_what_runs_there_about_that(journey: Any) -> None:
    journey.lab()
    journey.board()
    node = journey.page.locator(".hs-node[data-node=node2]")
    size = node.bounding_box()
    node.click(position={"x": size["width"] / 2, "y": size["height"] - 12})
    journey.page.wait_for_selector(".hasim-menu [data-hasim-menu-item=power-off]")
    journey.page.keyboard.press("Escape")
    assert journey.focused() == "node:node2"
    journey.page.click(".hs-node[data-node=node1] [data-key=httpd] .hs-icon")
    journey.page.wait_for_selector(".hasim-menu [data-hasim-menu-item='kill:httpd']")


ROOMS = """\
from hasim.lab import Board
from hasim.session import Session
names = [f"node{number}" for number in range(1, 6)]
board = Board(Session("two-servers", nodes=names))
board"""
CUT = """\
for one in names[:2]:
    for other in names[2:]:
        board.fault("cut", between=[one, other])"""
PLACES = "() => [...document.querySelectorAll('.hs-node')].map((each) => JSON.stringify(each.getBoundingClientRect()))"


def test_many_machines_show_who_hears_whom_and_stay_where_they_are(journey: Any) -> None:
    journey.lab(ROOMS)
    journey.board()
    journey.shows(".hs-network", "node1")
    assert journey.page.locator(".hs-partition").count() == 1
    before = journey.page.evaluate(PLACES)
    journey.add_cell(CUT)
    journey.page.wait_for_function("() => document.querySelectorAll('.hs-partition').length === 2")
    said = [each.split() for each in journey.page.locator(".hs-members").all_inner_texts()]
    assert said == [["A", "node1", "node2"], ["B", "node3", "node4", "node5"]]
    assert journey.page.locator(".hs-node .hs-partition-label").all_inner_texts() == ["A", "A", "B", "B", "B"]
    assert journey.page.locator(".hs-network > .hs-link.cut").count() == 1
    assert journey.page.evaluate(PLACES) == before
    journey.photograph("rooms")
