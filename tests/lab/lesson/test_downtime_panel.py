"""Tests for the playground's sliders for the expected downtime."""

import re
import subprocess
import sys
from html import unescape
from pathlib import Path
from typing import Any

import pytest

from hasim import Cluster, Session
from hasim.i18n import LANGUAGES, translate
from hasim.lab import open_playground
from hasim.lab.lesson import downtime_panel
from hasim.lab.lesson.downtime_panel import NEVER, DowntimePanel
from hasim.lab.lesson.playground import Playground
from hasim.lab.panels.what_if import ComparisonRequest
from hasim.plotting.expected_downtime import plot_compact
from hasim.plotting.rendering import CSS_DPI, open_figure
from hasim.views.palette import DARK
from tests.lab.lab_page import LAPTOP
from tests.plotting.inspection import find_defects

HOUR, YEAR = 3600, 365 * 86400


def request_plot(panel: DowntimePanel, *, dark: bool = False) -> str:
    reply = panel.create_reply(ComparisonRequest(width=600, height=200, dark=dark, version=panel.plot.version))
    return reply["svg"] or reply["text"]


def finish(panel: DowntimePanel) -> str:
    """Request the plot as the page does, and return the final image or text."""
    while True:
        content = request_plot(panel)
        if not panel.model.is_pending:
            return content


def click_cause(panel: DowntimePanel, *words: str) -> None:
    keys = map(unescape, re.findall(r'data-value="([^"]*)"', panel.causes.html))
    panel.causes.handle_message({"value": next(key for key in keys if all(word in key for word in words))})


def open_small_playground(*, partitions: bool = False) -> Playground:
    """Return a playground with one resource. Without partitions, it has few states."""
    playground = open_playground("empty", lang="en")
    playground.builder.resource_button.click()
    if not partitions:
        playground.downtime.sliders["partition_mttf"].value = NEVER
    return playground


@pytest.mark.slow
def test_opening_the_playground_does_not_load_the_computation() -> None:
    code = (
        "import sys; from hasim.lab import open_playground; open_playground().board.kill('httpd');"
        "print([name for name in sys.modules if name == 'numpy' or name.endswith('expected_downtime')])"
    )
    assert subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True).stdout == "[]\n"


@pytest.mark.slow
def test_bounds_come_first_and_a_slider_needs_one_request(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(downtime_panel, "TIME_SLICE_SECONDS", 0)
    playground = open_small_playground()
    panel = playground.downtime
    version = panel.plot.version
    assert "between" in request_plot(panel)
    assert panel.plot.version > version
    assert "Simulating" in panel.status.value
    assert not panel.warnings.value

    before = finish(panel)
    assert "between" not in before
    panel.sliders["node_mttr"].value = HOUR
    after = request_plot(panel, dark=True)
    expected = playground.board.session.expected_downtime(node_mttf=YEAR, node_mttr=HOUR)
    figures = str(expected).splitlines()[1].strip()
    assert figures in after
    assert figures not in before
    assert DARK.text.lower() in after
    assert not panel.model.is_pending


@pytest.mark.slow
def test_result_outlasts_faults_but_not_a_change_of_the_configuration() -> None:
    playground = open_small_playground()
    panel, board = playground.downtime, playground.board
    finish(panel)
    result = panel.model.result
    board.kill("db")
    for node in board.session.nodes:
        board.power(node, False)
    for node in board.session.nodes:
        board.power(node, True)
    board.cleanup("db")
    assert panel.model.result is result

    changes = [
        lambda: setattr(playground.settings.controls["fencing"], "value", "off"),
        playground.builder.resource_button.click,
        lambda: board.controller.run_step("", lambda: board.session.write("node1", "/etc/hosts", "")),
        lambda: setattr(playground.node_count, "value", 3),
        board.undo,
    ]
    for change in changes:
        request_plot(panel)
        version = panel.plot.version
        change()
        assert panel.model.result is None
        assert (panel.causes.html, panel.notes.value) == ("", "")
        assert panel.plot.version > version


@pytest.mark.slow
def test_partitions_show_the_benefit_of_fencing() -> None:
    playground = open_small_playground(partitions=True)
    panel, board = playground.downtime, playground.board
    panel.compare.value = "fencing"
    assert re.search(r"Fencing: off: 2 h: down .* split brain .* Fencing: on: \d+ s", finish(panel))
    # Either node can be cut off, for an hour.
    assert "split brain</button></td><td>2 times in a year</td><td>60 min</td>" in panel.causes.html
    assert not panel.warnings.value
    click_cause(panel, "split_brain")
    assert board.session.running()["db"] == ["node1", "node2"]
    assert "the link between node1 and node2 failed" in board.view._note.value

    panel.sliders["partition_mttf"].value = NEVER
    finish(panel)
    assert "cannot show the benefit" in panel.warnings.value
    assert "Hung nodes" in panel.warnings.value
    assert "partition_mttf" not in panel.warnings.value


@pytest.mark.slow
def test_cause_opens_without_losing_the_cluster_or_the_result(tmp_path: Path) -> None:
    playground = open_small_playground()
    panel, board = playground.downtime, playground.board
    path, own, world = tmp_path / "playground.hasim.jsonl", board.session, board.session.world
    board.controller.enable_autosave(str(path))
    saved = path.read_text()
    panel.compare.value = "nodes"
    finish(panel)
    result = panel.model.result

    click_cause(panel, "2 nodes", "wait_for_all")
    assert "node2 had a hardware failure, and node1 was powered on" in board.view._note.value
    click_cause(panel, "3 nodes", "no_quorum")
    assert (len(board.session.nodes), board.session.running()["db"]) == (3, [])
    board.power("node1", True)
    assert panel.model.result is result
    assert panel.causes.html.count('aria-current="true"') == 1
    assert [each.read_text() for each in tmp_path.iterdir()] == [saved]

    panel.back.click()
    assert (board.session is own, own.world is world, panel.model.result is result) == (True, True, True)
    assert board.controller.branches.names == ("main",)
    assert 'aria-current="true"' not in panel.causes.html

    click_cause(panel, "3 nodes", "no_quorum")
    board.controller.switch_branch("main")
    click_cause(panel, "3 nodes", "no_quorum")
    playground.builder.resource_button.click()  # The form changes the user's cluster, not the example.
    assert board.session is own
    assert {"db", "app"} <= Session.load(path).running().keys()


@pytest.mark.slow
def test_error_lasts_until_the_cluster_changes() -> None:
    playground = open_playground("empty", lang="en")
    panel = playground.downtime
    assert "no service" in finish(panel)
    playground.builder.resource_button.click()
    assert request_plot(panel).startswith("<svg")


@pytest.mark.browser
@pytest.mark.exhaustive
def test_work_starts_in_view_and_a_cause_opens_by_keyboard(lab_page: Any) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("26-playground.ipynb", "en")
    lab_page.run_cell("playground")
    page.wait_for_selector(".hasim-plots-pane svg")
    page.wait_for_timeout(1000)
    assert not page.query_selector(".hasim-downtime-plot svg")

    lab_page.open_playground_tab("availability")
    page.wait_for_selector(".hasim-downtime-plot[aria-busy=false] svg[aria-label*='Largest cause']")
    page.press(".hasim-downtime-node_mttr .noUi-handle", "ArrowLeft")
    lab_page.wait_for_text(".hasim-downtime-notes", "on average, for 1 h")
    page.press(".hasim-downtime-causes [data-value*=all_nodes_down]", "Enter")
    lab_page.wait_for_text(".hasim-note", "all nodes down")
    page.wait_for_function("() => document.activeElement.ariaCurrent === 'true'")
    page.click(".hasim-downtime-bar button")
    lab_page.wait_for_resource("httpd", "node1")


@pytest.mark.slow
@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize("width_px", [320, 400, 446])  # The panel is 446 pixels wide on a laptop.
def test_comparison_of_two_services_fits_in_the_panel(lang: str, width_px: int) -> None:
    cluster = Cluster(["a", "b"], lang=lang)
    for name in ("webserver", "database"):
        cluster.add_resource(name)
    rates = {"node_mttf": YEAR, "node_mttr": 4 * HOUR, "partition_mttf": YEAR, "partition_mttr": HOUR}
    result = cluster.expected_downtime(**rates, fencing=[False, True])
    with open_figure((width_px / CSS_DPI, downtime_panel.PLOT_HEIGHT_PIXELS / CSS_DPI)) as figure:
        plot_compact(result._rows, YEAR, translate("playground.downtime.title", lang), lang, figure=figure)
        assert find_defects(figure) == []
        assert not any("webserver" in text.get_text() for text in figure.legends[0].get_texts())
        assert sum(bar.get_width() for bar in figure.axes[1].patches) == pytest.approx(2, abs=0.02)
