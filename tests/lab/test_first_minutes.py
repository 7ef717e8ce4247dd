"""Tests that a new learner reaches the first failover with few actions, little reading, and little waiting."""

import re
from typing import Any

import pytest

from scripts import browser
from tests.lab.lab_page import LabPage

DURATION = (
    "sum(frame.duration for frame in board.view.animator.animation.frames[:-1]) / 1000 if 'board' in dir() else 0"
)
"""A kernel expression for the duration of the last animation, in seconds."""


@pytest.mark.browser
@pytest.mark.exhaustive
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_first_failover_is_reached_within_90_seconds(lab_page: LabPage, lang: str) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1440, "height": 900})
    lab_page.open_lesson("01-failover.ipynb", lang)
    page.click(".jp-Notebook .jp-MarkdownCell")
    read = page.inner_text(".jp-Notebook .jp-MarkdownCell")
    actions, played = 0, 0.0
    for action in ("introduction", "set-up", "first kill", "step", "click", "prediction"):
        if action == "click":
            page.click(".hasim-action-kill")
            page.wait_for_selector(".hasim-step[data-hasim-card=done]")
        else:
            page.keyboard.press("Shift+Enter")
        actions += 1
        played += wait_for_animation(page)
    page.get_by_role("button", name="node2", exact=True).last.click()
    page.wait_for_selector(".hasim-predict [role=status]")
    actions += 1
    played += wait_for_animation(page)
    assert browser.evaluate_in_kernel(page, "session.running()['httpd']") == ["node2"]
    assert actions <= 7
    assert page.locator(".hasim-checkpoint").count() == 0
    assert played <= 45
    assert (len(re.findall(r"[\w']+", read)) <= 150) if lang == "en" else (len(re.sub(r"\s", "", read)) <= 400)
    lab_page.save_screenshot("first-failover")


def wait_for_animation(page: Any) -> float:
    """Wait until the animation has finished, and return its nominal duration in seconds."""
    page.wait_for_function(browser.READY)
    page.wait_for_function("() => document.querySelector('[data-hasim-stage]')?.dataset.hasimPlaying !== 'true'")
    return float(browser.evaluate_in_kernel(page, DURATION))
