"""Tests for the fail count plot, the history plot, and combined figures."""

import io

import pytest
from matplotlib import pyplot as plt
from matplotlib.axes import Axes
from matplotlib.colors import to_hex

from hasim import Session
from hasim.cluster.faults.injection import FAULTS
from hasim.i18n import has_message
from hasim.plotting.accessor import PLOT_KINDS
from hasim.plotting.failcounts import plot_failcounts
from hasim.plotting.overview import plot_overview
from hasim.plotting.rendering import render_overview
from hasim.replay.timeline import ActionMarker, Timeline
from hasim.views.palette import LIGHT
from tests.plotting.inspection import find_defects, read_texts
from tests.support.plot_oracle import assert_plots_match, read_failcounts
from tests.support.sample_sessions import get_sample_session


def read_extents(ax: Axes, gid: str) -> list[tuple[float, ...]]:
    """Return (left, bottom, right, top) of each shape in the collections whose gid starts with `gid`."""
    collections = [each for each in ax.collections if str(each.get_gid()).startswith(gid)]
    return [tuple(path.get_extents().extents) for each in collections for path in each.get_paths()]


def test_fail_count_lines_and_outage_bands_match_tables() -> None:
    session = get_sample_session("outage")
    ax = session.plot.failcounts()
    assert ax.lines[0].get_xydata()[1:-1].tolist() == session.failcounts()[["time", "fail_count"]].to_numpy().tolist()
    assert ax.lines[0].get_drawstyle() == "steps-post"
    bands = [[left, right] for left, _, right, _ in read_extents(ax, "outages")]
    assert bands == session.downtime()[["start", "end"]].to_numpy().tolist()
    assert {"Simulated time (s)", "Fail count", "migration-threshold=3", "kill ×3"} <= set(read_texts(ax.figure))


def test_bars_match_placement_table() -> None:
    session = get_sample_session("failover")
    bars = read_extents(session.plot.history(), "placement")
    expected = session.placement().query("resource == 'httpd'")[["start", "end"]].fillna(session.time)
    assert [[max(0, left), right] for left, low, right, high in bars if low < 1 < high] == expected.to_numpy().tolist()


def test_infinite_fail_count_is_plotted_without_threshold_line() -> None:
    session = Session("tutorial")
    session.run("node1", "crm resource meta httpd set migration-threshold INFINITY")
    removed = session.time
    session.run("node1", "echo Nonsense >> /etc/httpd/conf/httpd.conf")
    session.kill("httpd")
    ax = session.plot.failcounts()
    assert read_failcounts(ax) == {"httpd@node1": "INFINITY"}
    [(_, level, right, _)] = read_extents(ax, "threshold")
    assert level == 3
    assert right <= removed
    assert read_extents(Session("two-servers").plot.failcounts(), "threshold") == []


def test_instance_started_outside_cluster_is_plotted() -> None:
    session = Session("tutorial")
    session.run("node2", "systemctl start httpd")
    assert session.running()["httpd"] == ["node1", "node2"]
    assert_plots_match(session)


def test_recent_view_keeps_earlier_fail_counts() -> None:
    session = get_sample_session("failover").fork()
    for _ in range(13):
        session.wait(20)
        session.fault("plug", node="node1")
    ax = plot_overview(session, recent=True).axes[-1]
    assert ax.get_xlim()[0] > session.failcounts()["time"].max()
    assert read_failcounts(ax) == {"httpd@node1": "3"}


@pytest.mark.slow
@pytest.mark.parametrize("lang", ["en", "ja"])
@pytest.mark.parametrize("name", ["settled", "outage", "split", "sixteen"])
def test_figures_have_no_layout_defects(name: str, lang: str) -> None:
    assert find_defects(get_sample_session(name).plot(lang=lang)) == []
    assert find_defects(get_sample_session(name).plot(figsize=(5, 8), lang=lang)) == []


@pytest.mark.parametrize("kind", PLOT_KINDS)
def test_plots_use_given_axes_and_style(kind: str) -> None:
    with plt.rc_context({"text.color": "#123456"}):
        figure, (empty, used) = plt.subplots(2)
        assert getattr(Session("bare").plot, kind)(ax=empty) is empty
        assert getattr(get_sample_session("failover").plot, kind)(ax=used) is used
    assert plt.get_fignums() == [figure.number]
    figure.savefig(file := io.StringIO(), format="svg")
    assert "#123456" in file.getvalue()


@pytest.mark.filterwarnings("error::UserWarning")
@pytest.mark.parametrize(("extension", "magic"), [("pdf", b"%PDF"), ("eps", b"%!PS"), ("jpg", b"\xff\xd8")])
def test_japanese_figures_can_be_saved_in_any_format(extension: str, magic: bytes) -> None:
    get_sample_session("failover").plot(lang="ja").savefig(file := io.BytesIO(), format=extension)
    assert file.getvalue().startswith(magic)


def test_every_fault_has_label() -> None:
    assert all(map(has_message, {f"plot.action.{fault}" for fault in FAULTS}))


@pytest.mark.parametrize("kind", PLOT_KINDS)
def test_invalid_arguments_leave_no_figure(kind: str) -> None:
    plot, axes = get_sample_session("outage").plot, plt.subplots(2)[1]
    before = plt.get_fignums()
    with pytest.raises(TypeError, match="single matplotlib Axes"):
        getattr(plot, kind)(ax=axes)
    for method in (plot, getattr(plot, kind)):
        with pytest.raises(ValueError, match="language 'jp'"):
            method(lang="jp")
    assert plt.get_fignums() == before


def test_promotable_clone_uses_color_of_promoted_node() -> None:
    session = Session.from_config(
        "property stonith-enabled=false\n"
        "primitive db ocf:pacemaker:Stateful\n"
        "clone db-clone db meta promotable=true\n"
        "primitive app ocf:pacemaker:Dummy\n"
        "colocation app-with-db inf: app db-clone:Promoted\n"
    )
    assert len(session.running()["db"]) == 2
    (bars,) = [bars for bars in session.plot.history().collections if bars.get_gid() == "placement"]
    first, second = map(tuple, bars.get_edgecolor())
    assert first == second


def test_small_figure_shows_changed_and_failed_resources_and_readable_ticks() -> None:
    lines = [f"primitive {name} ocf:pacemaker:Dummy op monitor interval=10s" for name in "abcd"]
    session = Session.from_config("\n".join([*lines, "property stonith-enabled=false"]))
    session.run("node1", "attrd_updater -n 'fail-count-a#start_0' -U INFINITY")
    session.settle()
    for name in "bcd":
        session.run("node1", f"crm resource stop {name}")
        session.wait(5)
    upper, lower = session.plot.history(figsize=(6, 1.35)), session.plot.failcounts(figsize=(6, 1))
    assert [label.get_text() for label in upper.get_yticklabels()] == ["a", "d"]
    assert [label.get_text() for label in lower.get_yticklabels()] == ["0", "INFINITY"]


def test_outage_total_includes_outages_before_recent_view() -> None:
    session = get_sample_session("failover").fork()
    for _ in range(13):
        session.wait(20)
        session.fault("plug", node="node1")
    total = session.downtime()["seconds"].sum()
    (label,) = [text for text in read_texts(plot_overview(session, recent=True)) if text.startswith("outage")]
    assert float(label.split()[1]) == pytest.approx(total, abs=0.5)


def test_label_names_every_marker_below_it() -> None:
    actions = (ActionMarker(500, "cut"), ActionMarker(503, "fenced"))
    figure = plot_failcounts(Timeline(1, 505, actions=actions)).figure
    assert "link down, fenced" in read_texts(figure)


def test_overview_shrinks_fail_counts_to_strip_until_first_failure() -> None:
    quiet, failed = (get_sample_session(name).plot(figsize=(6.5, 2.3)) for name in ("settled", "failover"))
    assert [ax.get_title() for ax in quiet.axes] == ["Resource placement", "Placement over time", ""]
    assert "all fail counts 0" in read_texts(quiet)
    assert quiet.axes[-1].bbox.height < 40 < 110 < failed.axes[-1].bbox.height


def test_overview_shows_votes_after_partition() -> None:
    session = Session("tutorial", nodes=["node1", "node2", "node3"])
    session.fault("unplug", node="node1")
    session.settle()
    placement, history, _ = session.plot(figsize=(10, 3)).axes
    labels = {text.get_gid(): text.get_text() for text in history.texts}
    assert (labels["votes:node1"], labels["votes:node2"]) == ("no quorum 1/3", "quorum 2/3")
    colors = {patch.get_gid(): to_hex(patch.get_edgecolor()) for patch in placement.patches}
    assert colors["node:node1"] == LIGHT.warning
    assert colors["node:node2"] in LIGHT.series


def test_rendered_plot_locates_time_axis() -> None:
    session = get_sample_session("failover")
    plot = render_overview(session, "en", (650, 210), pixel_ratio=1)
    assert (plot.width, plot.height) == (650, 210)
    assert plot.time_axis is not None
    assert plot.time_axis["start"] < 0 < session.time < plot.time_axis["end"]
    assert 0.3 < plot.time_axis["left"] < plot.time_axis["right"] < 1
    assert 0 < plot.time_axis["top"] < 0.2 < plot.time_axis["bottom"] < 1
