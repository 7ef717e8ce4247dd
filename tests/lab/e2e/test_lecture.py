"""A teacher's hour in a real browser: scenes, hide and reveal, large type; and a journey by keyboard only."""

import json
from typing import Any

import pytest

from tests.lab.terminal_pane import PaneDriver

pytestmark = pytest.mark.browser

SCRIPT = [
    {"note": {"en": "One web server, two machines.", "ja": "Web サーバが 1 つ、マシンが 2 台。"}},
    {
        "note": {"en": "node1 loses power. Where does httpd go?", "ja": "node1 の電源が落ちます。httpd はどこへ？"},
        "hide": True,
        "fault": "power-off",
        "node": "node1",
    },
    {"settle": True},
]
CELL = f"""\
import json
from hasim import Session
from hasim.lab import Board, language

board = Board(Session("tutorial", lang=language()), script=json.loads('''{json.dumps(SCRIPT)}'''))
board
"""


def test_a_script_is_shown_hidden_revealed_and_taken_back(journey: Any) -> None:
    page = journey.page
    journey.lab(CELL, lang="ja")
    journey.board()
    page.click(".hasim-script-next")
    journey.shows(".hasim-note", "マシンが 2 台")
    journey.choose("overflow", "large")
    page.wait_for_selector(".hasim-controls.hasim-large .hasim-cluster-view")
    journey.photograph("teach-large")
    page.click(".hasim-script-next")
    page.wait_for_selector(".hs-question")
    journey.photograph("teach-hidden")
    journey.runs("httpd", "node1")  # as it was before
    assert page.query_selector(".hs-playback li") is None
    page.click(".hasim-script-reveal")
    journey.runs("httpd", "node2")
    journey.photograph("teach-revealed")
    page.click(".hasim-script-back")
    journey.runs("httpd", "node1")


def test_a_whole_lesson_by_keyboard_only(journey: Any) -> None:
    page, keys = journey.page, journey.page.keyboard
    journey.lab(CELL, lang="en")
    journey.board()
    page.focus(".hasim-cluster-view")  # a learner tabs there
    keys.press("?")
    journey.shows(".hasim-keys", "next event")
    journey.photograph("keys")
    keys.press("Escape")
    page.wait_for_selector(".hasim-keys", state="hidden")
    keys.press("1")
    page.wait_for_selector(".hasim-menu button:focus")
    keys.press("Enter")
    journey.runs("httpd", "node1", "1/3")
    keys.press("u")
    journey.lacks(".hs-diagram", "1/3")
    keys.press("PageDown")
    journey.shows(".hasim-note", "One web server")
    keys.press("PageDown")
    page.wait_for_selector(".hs-question")
    keys.press("h")
    journey.runs("httpd", "node2")
    keys.press("w")
    journey.shows(".hasim-why", "httpd runs on node2")
    keys.press("ArrowLeft")
    keys.press("ArrowLeft")
    journey.runs("httpd", "node1")
    keys.press("m")
    page.wait_for_selector(".hasim-terminal[data-hasim-mode=prompt] .hasim-terminal-input:focus", state="attached")
    keys.type("echo $((6 * 7))nsu?\n")  # These letters are shortcuts outside the terminal.
    PaneDriver(page).wait_for_text("42nsu?")
