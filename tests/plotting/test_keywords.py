"""Tests that plots accept the keywords of pandas plots and can be edited afterward."""

import pytest
from matplotlib import pyplot as plt

from hasim.plotting.accessor import PLOT_KINDS
from tests.plotting.inspection import find_defects, read_texts
from tests.support.plot_oracle import read_current
from tests.support.sample_sessions import get_sample_session


@pytest.mark.slow
@pytest.mark.parametrize("kind", PLOT_KINDS)
def test_common_keywords_are_applied(kind: str) -> None:
    ax = getattr(get_sample_session("failover").plot, kind)(figsize=(7, 4), title="Mine", legend=False)
    assert tuple(ax.figure.get_size_inches()) == (7, 4)
    assert [ax.get_title(loc) for loc in ("left", "center", "right")] == ["", "Mine", ""]
    assert ax.get_legend() is None


@pytest.mark.slow
def test_overview_accepts_size_and_title() -> None:
    figure = get_sample_session("failover").plot(figsize=(7, 3), title="障害", legend=False)
    assert tuple(figure.get_size_inches()) == pytest.approx((7, 3))
    assert figure.get_suptitle() == "障害"
    assert find_defects(figure) == []


@pytest.mark.slow
def test_overview_passes_the_common_keywords_to_its_timeline() -> None:
    plot = get_sample_session("failover").plot
    options = {"xlim": (0, 20), "xlabel": "経過時間", "xticks": [0, 10], "fontsize": 7, "grid": True}
    combined, single = plot(**options).axes[-1], plot.failcounts(**options)
    for ax in (combined, single):
        assert (ax.get_xlim(), ax.get_xlabel(), list(ax.get_xticks())) == ((0, 20), "経過時間", [0, 10])
        assert ax.get_xticklabels()[0].get_fontsize() == 7
    assert combined.xaxis.label.get_fontfamily() == single.xaxis.label.get_fontfamily()
    with pytest.raises(TypeError, match="'ax'"):
        plot(ax=single)


def test_size_and_title_position_follow_rcparams() -> None:
    with plt.rc_context({"figure.figsize": (9, 3), "axes.titlelocation": "right"}):
        ax = get_sample_session("failover").plot.failcounts()
    assert tuple(ax.figure.get_size_inches()) == (9, 3)
    assert ax.get_title("right") == "Fail count timeline: httpd"


@pytest.mark.parametrize("kind", ["placement", "history", "scores"])
def test_resource_filter_expands_group(kind: str) -> None:
    description = getattr(get_sample_session("failover").plot, kind)(resource="web").get_label()
    assert "vip" in description
    assert "ping" not in description


@pytest.mark.slow
def test_timeline_shows_only_given_resources() -> None:
    plot = get_sample_session("failover").plot
    ax = plot.failcounts(resource="vip")
    assert read_current(ax, "count") == {}
    assert read_current(plot(resource="web").axes[-1], "count") == {"node1": "3"}
    assert {"web", "ping"} <= set(read_texts(plot.failcounts(resource=["vip", "ping"]).figure))


def test_invalid_keyword_leaves_no_figure() -> None:
    plot = get_sample_session("failover").plot
    with pytest.raises(ValueError, match="httpd"):
        plot.history(resource="htpd")
    with pytest.raises(TypeError, match="colour"):
        plot.history(figsize=(5, 3), colour="red")
    assert plt.get_fignums() == []


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["failcounts", "history"])
def test_labels_follow_new_limits(kind: str) -> None:
    session = get_sample_session("failover")
    ax = session.plot.history() if kind == "history" else session.plot.failcounts(x="time")
    second = session.replay.timeline().actions[1].time
    ax.set_xlim(second - 1, second + 1)
    assert find_defects(ax.figure) == []
    assert "✖ kill" in read_texts(ax.figure)
    (symbol,) = [text for text in ax.texts if text.get_gid() == "symbol"]
    assert symbol.get_window_extent().x0 == pytest.approx((ax.bbox.x0 + ax.bbox.x1) / 2, abs=8)
