"""A learner's journey in a real browser: break the cluster by clicking, see it fail over, take it back."""

from typing import Any

import pytest

from tests.lab.terminal_pane import PaneDriver, check_command_and_edit

pytestmark = pytest.mark.browser


def panels(journey: Any) -> None:
    """Ask why, type a command, look at the events and go back: each tab follows the session."""
    page, lang = journey.page, journey.lang
    journey.open_tab("explain")
    journey.shows(".hasim-why", {"en": "httpd runs on node1", "ja": "httpd は node1 で稼働しています"}[lang])
    journey.open_tab("terminal")
    PaneDriver(page).run("crm node standby node1")
    journey.runs("httpd", "node2")
    journey.open_tab("events")
    journey.shows(".hasim-events", {"en": "start of httpd on node2: ok", "ja": "node2 で httpd の start: ok"}[lang])
    journey.open_tab("inputs")
    page.focus(".hasim-moment .noUi-handle")
    page.keyboard.press("Home")
    journey.runs("httpd", "node1")
    journey.shows(".hasim-inputs [aria-current]", "0.")


def places(journey: Any) -> list[Any]:
    """Where the buttons are that are clicked several times in a row."""
    return [journey.page.locator(f".hasim-act-{name}").bounding_box() for name in ("undo", "kill", "more")]


@pytest.mark.parametrize(("lang", "size"), [("en", (1440, 900)), ("ja", (1280, 720))])
def test_three_kills_fail_over_and_undo_brings_it_back(lang: str, size: tuple[int, int], journey: Any) -> None:
    journey.page.set_viewport_size(dict(zip(("width", "height"), size, strict=True)))
    journey.lab(lang=lang)
    journey.board()
    journey.runs("httpd", "node1")
    before = places(journey)
    for _ in range(3):
        assert journey.click(".hasim-act-kill")["blank"] == 0
        assert places(journey) == before
    journey.runs("httpd", "node2")
    journey.page.wait_for_selector(".hasim-plot img[alt*='0 → 1']")
    journey.shows(".hasim-log", "kill -9")
    for _ in range(3):
        journey.click(".hasim-act-undo")
    journey.runs("httpd", "node1")
    panels(journey)


LINES = """() => {
  const lines = [...document.querySelectorAll('.hs-playback li button')];
  const seen = lines.filter((each) => !each.closest('.upcoming'));
  const at = lines.findIndex((each) => each.getAttribute('aria-current') === 'step');
  return [document.querySelector('.hasim-cluster-view').dataset.hasimPlaying, at, seen.length];
}"""
"""Whether the film plays, its present frame, and how many lines of its list can be read."""
PLAYING = f"""() =>
  document.querySelector('.hasim-cluster-view[data-hasim-playing=true] .hs-resource.dead[data-key=httpd]')
  && document.querySelector('.hs-playback li:nth-child(3)')
  && [({LINES})(), document.querySelector('.hs-view').getBoundingClientRect().top
    - document.querySelector('.hs-caption').getBoundingClientRect().top]"""
"""The same with the space that the caption takes, while the animation shows the failed resource."""


def test_a_step_is_played_as_a_film_that_can_be_skipped_and_seen_again(journey: Any) -> None:
    page = journey.page
    page.emulate_media(reduced_motion="no-preference")
    journey.lab()
    journey.board()
    (_, at, told), high = journey.click_and_observe(".hasim-act-kill", PLAYING)
    assert told == at + 1  # the list does not give away the end
    page.keyboard.press("Escape")
    playing, at, told = page.evaluate(LINES)
    assert playing == "false"
    assert told == at + 1 >= 3
    journey.runs("httpd", "node1", "1/3")
    assert not page.locator(".hs-playback").is_visible()
    page.focus(".hs-events summary")
    page.keyboard.press("Enter")
    page.wait_for_selector(".hs-playback li time")
    caption, view = (page.locator(selector).bounding_box() for selector in (".hs-caption", ".hs-view"))
    assert view["y"] - caption["y"] == pytest.approx(high, abs=1)  # The events overlay the diagram.
    page.keyboard.press("Tab")
    page.keyboard.press("Escape")
    page.wait_for_selector(".hs-events:not([open]) summary:focus")
    page.keyboard.press("Space")
    journey.click_and_observe(".hs-replay", PLAYING)
    journey.runs("httpd", "node1", "1/3")  # to its end
    page.click(".hs-events summary")
    page.click(".hs-playback [data-frame='0']")
    page.wait_for_selector(".hasim-cluster-view[data-hasim-playing=false] .hs-resource.dead[data-key=httpd]")


@pytest.mark.parametrize(("where", "lang"), [("notebook_7", "en"), ("voila", "ja")])
def test_notebook_7_and_voila_show_the_same(where: str, lang: str, journey: Any) -> None:
    getattr(journey, where)(lang=lang)
    journey.board()
    for _ in range(3):
        assert journey.click(".hasim-act-kill")["blank"] == 0
    journey.runs("httpd", "node2")
    journey.photograph(where)
    journey.open_tab("terminal")
    check_command_and_edit(journey.page, uses_jupyterlab_components=where != "voila")
    journey.photograph(f"{where}-terminal")


def test_why_leads_to_the_statement_and_to_what_it_would_take(journey: Any) -> None:
    """Open the statement behind a line, choose a node, and carry the first offer out."""
    journey.lab(lang="ja")
    journey.board()
    for _ in range(3):
        journey.click(".hasim-act-kill")
    page = journey.page
    journey.open_tab("why")
    journey.shows(".hasim-why", "migration-threshold=3")
    page.click(".hasim-origin summary >> nth=0")
    page.wait_for_selector(".hasim-origin[open] mark")
    page.select_option(".hasim-remedies-node select", label="node1")
    journey.shows(".hasim-remedies", "crm resource cleanup")
    journey.photograph("ways")
    page.click(".hasim-remedies-do")
    journey.runs("httpd", "node1")
