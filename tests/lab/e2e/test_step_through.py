"""Browser tests for stepping through the events of a step."""

from typing import Any

import pytest

from scripts import browser
from tests.support import ROOT
from tests.support.fence_race import FENCE_RACE_SETUP

pytestmark = pytest.mark.browser

FENCE_RACE = f"""from hasim import Session
from hasim.lab import Board
session = Session("tutorial")
session.run("node1", {FENCE_RACE_SETUP!r})
session.settle()
Board(session)"""
READ_STEP = """() => {
  const view = document.querySelector('[data-hasim-stage]'), diagram = view.querySelector('.hasim-diagram');
  const locate = (element) => ['x', 'y'].map((axis) => element.getBoundingClientRect()[axis]);
  const shown = (gid) => [...document.querySelectorAll(`.hasim-plot [data-gid^='${gid}']`)]
    .filter((each) => each.getBoundingClientRect().height);
  return {
    caption: view.querySelector('.hasim-headline').textContent,
    log: view.querySelector('.hasim-log-line').textContent,
    messages: [...view.querySelectorAll('.hasim-message')].map(
      (each) => `${each.closest('[data-node]').dataset.node} ${each.textContent}`),
    time: Number(view.dataset.hasimTime),
    plotted: shown('node:node2').map((each) => each.dataset.gid),
    scale: [diagram.dataset.density, diagram.style.fontSize],
    places: [...view.querySelectorAll('.hasim-node')].flatMap(locate),
  };
}"""
"""JavaScript that returns what the cluster view shows, and the scale and places of the nodes."""


@pytest.mark.exhaustive
def test_fence_race_can_be_followed_with_next_by_keyboard(lab_page: Any) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lab(FENCE_RACE)
    lab_page.wait_for_board()
    lab_page.choose("link:node1|node2", "cut")
    lab_page.wait_for_text(".hasim-headline", "node2 was fenced")
    page.wait_for_selector(".hasim-step-next[aria-disabled=false]")
    page.wait_for_selector(browser.PLOT)
    result = page.evaluate(READ_STEP)
    page.focus(".hasim-step-next")
    steps = []
    page.keyboard.press("Enter")
    for number in range(int(page.inner_text(".hasim-step-counter").removeprefix("1/"))):
        if number:
            page.keyboard.press("Enter")
        steps.append(page.evaluate(READ_STEP))
        lab_page.save_screenshot(f"fence-race-{number + 1}")
        client = page.locator(".hasim-client:visible").bounding_box()
        for label in page.locator(".hasim-node-messages:visible").all():
            assert label.bounding_box()["y"] >= client["y"] + client["height"] - 1
    expected = [
        ("The link between node1 and node2 failed.", "", []),
        ("The Corosync token did not reach", "token timed out", ["node1 ✕ token lost", "node2 ✕ token lost"]),
        ("A network partition separated", "state is now lost", []),
        ("node1 requested fencing of node2.", "wants to fence", ["node1 request: fence node2"]),
        ("node2 requested fencing of node1,", "for 15s", ["node1 request: fence node2", "node2 request: fence node1"]),
        ("node2 was fenced.", "Peer node2 was terminated", []),
    ]
    guide = (ROOT / "docs" / "how-to" / "use-the-board.md").read_text(encoding="utf-8")
    assert "".join(f"{number}. {step['caption']}\n" for number, step in enumerate(steps, 1)) in guide
    remaining = iter(steps)
    for caption, log, messages in expected:
        step = next(step for step in remaining if step["caption"].startswith(caption))
        assert log in step["log"]
        assert step["messages"] == messages
    for step in steps:
        assert (step["scale"], step["places"]) == (result["scale"], pytest.approx(result["places"], abs=1))
    assert result["scale"][0] == "full"
    times = [step["time"] for step in steps]
    assert times == sorted(times)
    assert times[0] < times[-1]
    assert steps[0]["plotted"] == ["node:node2=online"]
    assert ["node:node2=fencing"] in [step["plotted"] for step in steps]

    page.keyboard.press("Space")
    assert page.evaluate(READ_STEP) == result
    page.keyboard.press("ArrowLeft")
    assert page.evaluate(READ_STEP) == steps[-1]
    page.keyboard.press("Home")
    assert page.evaluate(READ_STEP) == steps[0]
    page.keyboard.press("Escape")
    assert page.evaluate(READ_STEP) == result


LONG_STORY = """from hasim import Cluster
from hasim.lab import Board
cluster = Cluster(["a", "b"])
cluster.add_resource("web")
for _ in range(15):
    cluster.kill("web")
    cluster.cleanup("web")
Board(cluster)"""


def test_column_shows_its_step_and_paging_leaves_the_diagram(lab_page: Any) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lab(LONG_STORY)
    page.wait_for_selector(browser.PLOT)
    present = page.get_attribute("[data-hasim-stage]", "data-hasim-time")
    page.click(".hasim-plot [data-gid='page:1'] text")
    page.wait_for_selector(".hasim-plot [data-gid='page:0']")
    assert page.get_attribute("[data-hasim-stage]", "data-hasim-time") == present

    page.locator(".hasim-column").first.hover()
    lab_page.wait_for_text(".hasim-column-tip", "kill web on a")
    page.locator(".hasim-column").first.click()
    lab_page.wait_for_text(".hasim-headline", "web restarted")
    page.wait_for_selector(".hasim-plot[aria-busy=false] [data-gid=cursor]:visible")
    page.mouse.move(0, 0)
    page.keyboard.press("ArrowRight")
    lab_page.wait_for_text(".hasim-column-tip", "cleanup web on a")
    page.keyboard.press("End")
    page.wait_for_selector(f"[data-hasim-stage][data-hasim-time='{present}']")
