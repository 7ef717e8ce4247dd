"""Browser tests for the size, legibility, and accessibility of the diagram, without Jupyter."""

from pathlib import Path
from typing import Any

import pytest

from docs.generators.diagrams import MOMENTS, Moment, run_large_cluster, run_lesson, show_scene

pytestmark = pytest.mark.browser

MEASURE = """(mayScroll) => {
  const view = document.querySelector(".hasim-viewport").getBoundingClientRect();
  const diagram = document.querySelector(".hasim-diagram");
  const outside = [...diagram.querySelectorAll("div, span")].filter((element) => {
    // A crowded card scrolls by design. How far its content extends depends on the installed fonts.
    if (mayScroll && element.parentElement.closest(".overflowing div[tabindex]:not([role])")) return false;
    const { width, top, bottom, left, right } = element.getBoundingClientRect();
    return width && Math.max(view.top - top, bottom - view.bottom, view.left - left, right - view.right) > 1;
  }).map((element) => element.className);
  return { outside, size: parseFloat(diagram.style.fontSize), text: diagram.innerText };
}"""
SUBJECTS = {
    "scores": ("stickiness", "app-prefers-node1", "200"),
    "quorum": ("Quorum device", "votes for node1", "no quorum"),
    "watchdog": ("reset in", "UNCLEAN", "assumed fenced in"),
}


def test_diagram_fits_and_shows_expected_labels(page: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    from axe_playwright_python.sync_playwright import Axe

    monkeypatch.chdir(tmp_path)
    scenes = [(run_lesson(MOMENTS[name]), words) for name, words in SUBJECTS.items()]
    scenes.append((run_large_cluster(16, 100), ("node16", "web1", "mail20")))
    for traits, words in scenes:
        for size, may_scroll in (((560, 300), True), ((640, 420), False)):
            show_scene(page, traits, size)
            result = page.evaluate(MEASURE, may_scroll)
            assert not result["outside"]
            assert result["size"] >= 8.5
        assert [word for word in words if word not in result["text"]] == []
        for theme in ("true", "false"):
            page.evaluate("(theme) => { document.body.dataset.jpThemeLight = theme; }", theme)
            violations = Axe().run(page, context=".hasim-cluster-view").response["violations"]
            serious = (item for item in violations if item["impact"] in ("serious", "critical"))
            assert [(item["id"], node["html"]) for item in serious for node in item["nodes"]] == []


def test_diagram_renders_from_traits_in_any_order(page: Any) -> None:
    def send(name: str, value: object) -> None:
        page.evaluate("([name, value]) => { traits[name] = value; listeners['change:' + name]?.(); }", [name, value])

    data = run_large_cluster(2, 1)["view_data"]
    show_scene(page, {"board": "", "view_data": None, "present": None, "scores": None})
    send("view_data", data | {"frames": data["frames"][:1], "incomplete": True})
    assert page.locator(".hasim-node").count() == 2
    send("view_data", data)
    page.wait_for_selector("[data-hasim-playing=false]")
    later = data | {"number": data["number"] + 1, "skip_animation": True}
    send("present", {"number": later["number"], "frame": data["frames"][-1] | {"time": 10**6, "clock": "later"}})
    send("view_data", later)
    assert page.locator("[data-hasim-stage]").evaluate("(stage) => stage.moment.clock") == "later"
    assert page.evaluate("traits.view_data") == later


@pytest.mark.exhaustive
@pytest.mark.parametrize(("lang", "definition"), [("en", "run the scheduler"), ("ja", "スケジューラを実行")])
def test_term_is_explained_on_hover_and_on_focus(page: Any, lang: str, definition: str) -> None:
    show_scene(page, run_large_cluster(2, 1, lang))
    tooltip = page.get_by_role("tooltip").filter(has_text=definition)
    page.hover(".hasim-dc")
    tooltip.wait_for()
    page.keyboard.press("Escape")
    assert tooltip.count() == 0
    page.focus(".hasim-node-header:has(.hasim-dc)")
    page.keyboard.press("Shift+Tab")
    page.keyboard.press("Tab")
    assert tooltip.count() == 1
    page.keyboard.press("Tab")
    assert tooltip.count() == 0


def test_each_recording_has_its_own_language(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    scenes = [run_lesson(Moment("01-failover", "kill-1"), lang) for lang in ("en", "ja")]
    assert [scene["view_data"]["labels"]["client"] for scene in scenes] == ["Client", "クライアント"]
