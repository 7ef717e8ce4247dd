"""Tests for the fail count plot, the history plot, and combined figures."""

import io

import pytest
from matplotlib import pyplot as plt
from matplotlib.axes import Axes

from hasim import Session
from hasim.cluster.faults.injection import FAULTS
from hasim.i18n import has_message, translate
from hasim.plotting.accessor import PLOT_KINDS
from hasim.plotting.failcounts import plot_failcounts
from hasim.plotting.history import plot_history
from hasim.plotting.overview import plot_overview
from hasim.plotting.rendering import render_moments
from hasim.replay.timeline import ActionMarker, FailCountChange, ThresholdInterval, Timeline
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.palette import LIGHT
from hasim.views.timeline_series import Moment
from tests.plotting.inspection import find_defects, read_texts
from tests.support.plot_oracle import assert_plots_match, read_failcounts
from tests.support.sample_sessions import get_sample_session


def read_extents(ax: Axes, gid: str) -> list[tuple[float, ...]]:
    """Return (left, bottom, right, top) of each shape in the collections whose gid starts with `gid`."""
    collections = [each for each in ax.collections if str(each.get_gid()).startswith(gid)]
    return [tuple(path.get_extents().extents) for each in collections for path in each.get_paths()]


def test_fail_count_lines_and_service_strip_match_tables() -> None:
    session = get_sample_session("outage")
    ax = session.plot.failcounts()
    assert ax.lines[0].get_xydata()[1:-1].tolist() == session.failcounts()[["time", "fail_count"]].to_numpy().tolist()
    assert ax.lines[0].get_drawstyle() == "steps-post"
    outages = [patch for patch in ax.patches if patch.get_gid().endswith("service:")]
    starts = [patch.get_window_extent().transformed(ax.transData.inverted()).x0 for patch in outages]
    assert starts == pytest.approx(session.downtime()["start"].tolist(), abs=1e-6)
    assert {"Simulated time (s)", "Fail count", "migration-threshold", "Website"} <= set(read_texts(ax.figure))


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
    [(right, level)] = [line.get_xydata()[-1] for line in ax.lines if line.get_gid().startswith("threshold")]
    assert level == 3
    assert right <= removed
    assert [line.get_gid() for line in Session("two-servers").plot.failcounts().lines] == ["zero"]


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
    assert [label.get_text() for label in lower.get_yticklabels()] == ["0", "∞"]


def test_earlier_outage_is_not_attributed_to_latest_step() -> None:
    session = get_sample_session("failover").fork()
    session.wait(20)
    texts = read_texts(plot_overview(session, since=session.time - 10))
    assert any(text.startswith("earlier downtime") for text in texts)
    assert not any(text.startswith("down for") for text in texts)


def test_outage_total_includes_outages_before_recent_view() -> None:
    session = get_sample_session("failover").fork()
    for _ in range(13):
        session.wait(20)
        session.fault("plug", node="node1")
    total = session.downtime()["seconds"].sum()
    (label,) = [text for text in read_texts(plot_overview(session, recent=True)) if text.startswith("down for")]
    assert float(label.partition("(")[2].split()[0]) == pytest.approx(total, abs=0.5)


def test_close_actions_have_their_own_labels() -> None:
    commands = [ActionMarker(time, "cleanup", is_command=True) for time in (300, 301)]
    actions = (*commands, ActionMarker(500, "cut"), ActionMarker(503, "fenced"))
    figure = plot_history(Timeline(1, 505, primitives=("vip",), actions=actions)).figure
    assert {"cleanup ×2", "link down", "fenced"} <= set(read_texts(figure))
    assert find_defects(figure) == []


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_crowded_history_labels_faults_first(lang: str) -> None:
    actions = [ActionMarker(10 * index, ("move", "cleanup", "ban")[index % 3], True) for index in range(50)]
    actions[20] = ActionMarker(200, "fenced")
    figure = plot_history(Timeline(1, 505, primitives=("vip",), actions=tuple(actions)), lang=lang).figure
    assert translate("plot.action.fenced", lang) in read_texts(figure)
    assert not any("…" in text or "," in text for text in read_texts(figure))
    assert find_defects(figure) == []


def test_history_and_timeline_describe_service_alike() -> None:
    session = get_sample_session("outage")
    history, timeline = (set(read_texts(ax.figure)) for ax in (session.plot.history(), session.plot.failcounts()))
    assert {"Website", next(text for text in timeline if text.startswith("down for"))} <= history


def test_different_thresholds_are_labeled_with_their_resources() -> None:
    timeline = Timeline(
        0,
        60,
        nodes=("node1",),
        fail_counts=tuple(FailCountChange(50, "node1", name, 1, "failure") for name in ("httpd", "slow")),
        thresholds=(ThresholdInterval("httpd", 2, 0, None), ThresholdInterval("slow", 3, 0, None)),
    )
    ax = plot_failcounts(timeline)
    to_data = ax.transData.inverted()
    levels = {
        text.get_text(): int(to_data.transform(text.get_transform().transform(text.get_position()))[1])
        for text in ax.texts
        if "threshold" in text.get_text()
    }
    assert levels == {"migration-threshold (httpd)": 2, "migration-threshold (slow)": 3}


def test_overview_shows_votes_after_partition() -> None:
    session = Session("tutorial", nodes=["node1", "node2", "node3"])
    session.fault("unplug", node="node1")
    session.settle()
    assert {"Votes", "2/3 quorum, 1/3 no quorum", "no quorum"} <= set(read_texts(session.plot(votes=True)))


def test_reused_figure_keeps_nothing_of_earlier_session() -> None:
    def render(name: str, lang: str = "en") -> object:
        session = get_sample_session(name)
        return render_moments(
            session, [Moment(session.world.time, build_cluster_view(session))], (640, 250), LIGHT, lang=lang
        )

    render("settled", "ja")  # The next call starts with a new figure.
    expected = render("settled")
    assert render("failover") != expected
    assert render("settled") == expected
