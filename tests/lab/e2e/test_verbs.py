"""Browser tests that play the failover experiments by clicks alone."""

import re
from itertools import groupby

import pytest

from hasim.replay.log.verbs import format_verb
from scripts import browser
from tests.lab.lab_page import LAPTOP, LabPage

pytestmark = pytest.mark.browser

PROJECTOR = {"width": 1280, "height": 720}
PLAYGROUND = (
    "from hasim.lab import open_playground\nplayground = open_playground()\nboard = playground.board\nplayground"
)
STATE = """[
    board.session.running()['vip'],
    board.session.running()['httpd'],
    [board.session.fail_count('httpd', node) for node in board.session.nodes],
    sorted(each.id for each in board.session.cib().constraints.children if each.id.startswith('cli-')),
]"""
KILL, CLEANUP, MOVE = ".hasim-action-kill", ".hasim-action-cleanup", ".hasim-action-move"
FORCED = ["cli-ban-web-on-node2", "cli-prefer-web"]
STEPS = [
    ([KILL], "node1", True, [1, 0], []),
    ([KILL], "node1", True, [2, 0], []),
    ([KILL], "node2", True, [3, 0], []),
    ([KILL], "node2", True, [3, 1], []),
    ([KILL], "node2", True, [3, 2], []),
    ([KILL], "node2", False, [3, 3], []),
    ([CLEANUP, "[data-hasim-menu-item='cleanup:node2']"], "node2", True, [3, 0], []),
    ([CLEANUP], "node2", True, [0, 0], []),
    ([MOVE], "node2", True, [0, 0], ["cli-prefer-web"]),
    ([f"{MOVE}.mod-warning"], "node1", True, [0, 0], FORCED),
    ([KILL], "node1", True, [1, 0], FORCED),
    ([KILL], "node1", True, [2, 0], FORCED),
    ([KILL], "node1", False, [3, 0], FORCED),
    (["[data-node=node2] .hasim-unmove"], "node2", True, [3, 0], []),
]
"""The clicks, and then the node of vip, whether httpd runs there, its fail counts, and the constraints of moves."""


@pytest.mark.parametrize(
    ("mode", "lang"),
    [
        ("projector", "en"),
        pytest.param("projector", "ja", marks=pytest.mark.exhaustive),
        pytest.param("laptop", "en", marks=pytest.mark.exhaustive),
        pytest.param("laptop", "ja", marks=pytest.mark.exhaustive),
    ],
)
def test_failover_experiments_are_played_by_clicks(lab_page: LabPage, mode: str, lang: str) -> None:
    page = lab_page.page
    page.set_viewport_size(PROJECTOR if mode == "projector" else LAPTOP)
    lab_page.open_lab(PLAYGROUND, lang=lang)
    page.wait_for_selector(browser.PLOT)
    if mode == "projector":
        lab_page.choose("overflow", "large")
        page.wait_for_selector(".hasim-fullscreen .hasim-large .hasim-lecture-text")
    still = [page.locator(selector) for selector in (KILL, ".hasim-diagram-pane", ".hasim-plots-pane")]
    boxes = [part.bounding_box() for part in still]
    for number, (clicks, node, is_served, counts, constraints) in enumerate(STEPS):
        shown = page.get_attribute("[data-hasim-stage]", "data-hasim-animation")
        for selector in clicks:
            page.click(selector)
        page.wait_for_selector(f"[data-hasim-playing=false]:not([data-hasim-animation='{shown}'])")
        assert browser.evaluate_in_kernel(page, STATE) == [[node], [node] if is_served else [], counts, constraints]
        lab_page.save_screenshot(f"verbs-{mode}-{number}")
        if is_served:
            lab_page.wait_for_resource("httpd", node)
        assert page.locator(".hasim-unmove:visible").count() == len(constraints)
        assert [part.bounding_box() for part in still] == boxes

    # The timeline has the latest actions below their columns, and a link that counts the others.
    page.wait_for_selector(".hasim-plot[aria-busy=false]")
    labels = page.locator(".hasim-plot [data-gid^='column:']:visible")
    link = "".join(page.locator(".hasim-plot [data-gid^='page:']:visible").all_text_contents())
    earlier_count = sum(map(int, re.findall(r"\d+", link)))
    assert page.locator(".hasim-column").count() + earlier_count == len(STEPS)
    text = "".join("".join(labels.all_text_contents()).split())
    for verb in ("kill", "cleanup", "force-move", "unmove", "move"):
        text = text.replace(format_verb(verb, lang).replace(" ", ""), f" {verb.upper()} ")
    runs = [verb for verb, _ in groupby(word for word in text.split() if word.isupper())]  # A run may share a label.
    verbs = [*["KILL"] * 6, *["CLEANUP"] * 2, "MOVE", "FORCE-MOVE", *["KILL"] * 3, "UNMOVE"]
    assert runs == [verb for verb, _ in groupby(verbs[earlier_count:])]
    assert len(runs) >= 4
    plot = page.locator(".hasim-plots-pane").bounding_box()
    assert all(
        box["y"] + box["height"] <= plot["y"] + plot["height"] + 1
        for box in (each.bounding_box() for each in labels.all())
    )
    assert plot["width"] > (0.9 if mode == "projector" else 0.55) * page.viewport_size["width"]


def test_stray_clicks_are_answered_and_force_nothing(lab_page: LabPage) -> None:
    page = lab_page.page
    lab_page.open_lab(PLAYGROUND, lang="en")
    page.wait_for_selector(browser.PLOT)
    page.dblclick(MOVE)
    page.wait_for_selector(f"{MOVE}.mod-warning")
    assert browser.evaluate_in_kernel(page, STATE)[-1] == ["cli-prefer-web"]
    browser.evaluate_in_kernel(page, "board.controller.set_maintenance_mode(True)")
    for button, reply in ((MOVE, "web cannot move while"), (CLEANUP, "no recorded failures")):
        page.click(button)
        page.wait_for_selector(f".hasim-caption:has-text('{reply}')")
