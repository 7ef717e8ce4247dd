"""The fail count is a step line with legible numbers, and the resource that failed gets the room."""

from collections.abc import Iterator
from itertools import pairwise

import numpy as np
import pytest
from matplotlib.axes import Axes
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.colors import to_hex
from matplotlib.transforms import Bbox

from docs.generators.timeline import NOTES, draw_timeline
from hasim import Cluster
from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import CSS_DPI, open_figure
from hasim.views.palette import NODE_COLORS
from tests.plotting.test_lesson_steps import iter_steps
from tests.plotting.test_service_blocks import play_story
from tests.plotting.test_time_plots import plot_board, read_labels


def build_example(nodes: int = 3, kills: int = 3) -> Cluster:
    cluster = Cluster(nodes)
    cluster.add_resource("vip")
    cluster.add_resource("web", migration_threshold=3)
    cluster.add_colocation("web", "vip")
    for _ in range(kills):
        cluster.kill("web")
    return cluster


def list_segments(ax: Axes, prefix: str) -> list[Bbox]:
    """Return the extent in pixels of each straight part of the lines whose gid starts with `prefix`."""
    lines = [line for line in ax.lines if line.get_gid().startswith(prefix)]
    pairs = (pair for line in lines for pair in pairwise(line.get_transform().transform(line.get_xydata())))
    return [Bbox(np.sort(pair, axis=0)) for pair in pairs if np.isfinite(pair).all()]


def find_crossed_numbers(ax: Axes) -> Iterator[str]:
    """Yield the numbers whose digits a line touches. A line that passes behind a number's box does not count."""
    FigureCanvasAgg(ax.figure).draw()
    segments = list_segments(ax, "count-line:") + list_segments(ax, "threshold:")
    boxes = [patch.get_window_extent() for patch in ax.patches if patch.get_gid() == "count-background"]
    for text in (text for text in ax.texts if text.get_gid().startswith("count:")):
        x, baseline = text.get_transform().transform(text.get_position())
        left, right = text.get_window_extent().intervalx
        digits = Bbox([[left, baseline], [right, baseline + 0.73 * text.get_fontsize() * ax.figure.dpi / 72]])
        if any(map(digits.overlaps, segments)) and not any(box.contains(x, baseline + 1) for box in boxes):
            yield text.get_text()


def test_each_failure_is_a_visible_step_up_to_the_threshold() -> None:
    ax = build_example().plot().axes[-1]
    assert list(find_crossed_numbers(ax)) == []
    risers = sorted((each for each in list_segments(ax, "count-line:node1") if each.height), key=lambda box: box.x0)
    assert [each.height >= 10 for each in risers] == [True] * 3
    assert risers[-1].y1 == pytest.approx(max(each.y1 for each in list_segments(ax, "threshold:")))
    assert read_labels(ax, "count:node1") == ["1", "2", "3"]


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("seed", range(30))
def test_no_line_crosses_a_number_and_no_grid_line_cuts_a_bar(seed: int) -> None:
    cluster = play_story(seed)
    for ax in (cluster.plot.failcounts(), cluster.plot.failcounts(x="time"), plot_board(cluster)):
        assert list(find_crossed_numbers(ax)) == []
        grid = [each.zorder for each in (*ax.patches, *ax.lines) if each.get_gid() in ("gaps", "step")]
        bars = [each for each in ax.patches if each.get_gid() not in ("gaps", "lane", "grid-mask")]
        assert max(grid) < min(each.zorder for each in bars)


@pytest.mark.slow
def test_follower_has_only_its_strip_until_it_is_selected_or_acted_on() -> None:
    cluster = build_example()
    nodes = list(cluster.nodes)
    for ax in (cluster.plot.failcounts(), plot_board(cluster)):
        assert (read_labels(ax, "select:vip"), read_labels(ax, "name")) == (["vip"], nodes)
    for ax in (cluster.plot.failcounts(resource=["vip", "web"]), plot_board(cluster, selected="vip")):
        assert read_labels(ax, "name") == [*nodes[:2], *nodes]
    cluster.move("vip", "node3")
    assert read_labels(cluster.plot.failcounts(), "name") == nodes * 2


@pytest.mark.slow
def test_service_that_moved_for_a_reason_of_its_own_keeps_its_lanes() -> None:
    cluster = Cluster(3)
    cluster.add_resource("web", preferred_node="node1")
    cluster.add_resource("db", preferred_node="node2")
    cluster.kill("web")
    cluster.standby("node2")
    gids = [patch.get_gid() for patch in cluster.plot.failcounts().patches]
    assert "role:db@node2=running" in gids


@pytest.mark.slow
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_end_of_first_lesson_has_roomy_lanes_and_one_line_of_key(lang: str) -> None:
    *_, (_, session, _) = iter_steps("01-failover")
    with open_figure() as figure:
        figure.set_dpi(CSS_DPI)
        plot_recent(session, figure, (640 / CSS_DPI, 245 / CSS_DPI), lang)
    ax = figure.axes[-1]
    upper, lower = (patch.get_window_extent() for patch in ax.patches if patch.get_gid() == "lane")
    assert min(upper.height, lower.height) >= 67
    assert upper.y0 - lower.y1 >= 5
    assert len({text.get_position()[1] for text in ax.texts if text.get_gid() in ("key", "verb")}) == 1
    assert read_labels(ax, "count:node1") == list("1230123")
    assert list(find_crossed_numbers(ax)) == []


@pytest.mark.slow
@pytest.mark.parametrize("count", [3, 5])
def test_notes_of_a_node_stand_below_it(count: int) -> None:
    ax = build_example(count, 3 * count - 3).plot.placement()
    boxes = [patch.get_window_extent() for patch in ax.patches if patch.get_gid().startswith("node:")]
    notes = [text.get_window_extent() for text in ax.texts if "at threshold" in text.get_text()]
    for note, own, following in zip(notes, boxes[:-1], boxes[1:], strict=True):
        assert following.y1 < note.y0 < own.y0
        assert note.x0 == pytest.approx(own.x0, abs=2)


@pytest.mark.slow
def test_history_has_a_color_for_each_node() -> None:
    ax = build_example(3, 6).plot.history(resource="web")
    colors = [to_hex(patch.get_facecolor()) for patch in ax.patches if patch.get_gid() == "placement:web"]
    assert colors == [NODE_COLORS[0]] * 3 + [NODE_COLORS[1]] * 3 + [NODE_COLORS[2]]


@pytest.mark.slow
def test_each_note_of_the_annotated_timeline_finds_its_mark() -> None:
    (ax,) = draw_timeline().axes
    assert {text for text, *_ in NOTES} <= {text.get_text() for text in ax.texts}
