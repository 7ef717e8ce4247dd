"""Tests for the fail count plot, the history plot, and combined figures."""

import io
from collections import Counter
from typing import Any

import numpy
import pytest
from matplotlib import pyplot as plt
from matplotlib.axes import Axes

from hasim import Cluster, Session
from hasim.i18n import has_message, translate
from hasim.plotting.accessor import PLOT_KINDS
from hasim.plotting.failcounts import MAX_PAGE_STEPS
from hasim.plotting.history import plot_history
from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import CSS_DPI, open_figure, render_moments
from hasim.replay.history.timeline import Timeline
from hasim.replay.history.timeline_steps import TimelineStep
from hasim.simulator.stack.faults.injection import FAULTS
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.palette import LIGHT
from hasim.views.timeline_series import Moment
from tests.plotting.inspection import find_defects, find_omissions, read_columns, read_texts, read_words
from tests.support.input_strategies import start_session
from tests.support.plot_oracle import assert_plots_match, read_current
from tests.support.sample_sessions import KILL, get_sample_session


def approx(seconds: Any) -> Any:
    return pytest.approx(numpy.asarray(seconds), abs=0.01)


def read_extents(ax: Axes, gid: str) -> list[list[float]]:
    """Return the start and end on the x axis of each bar whose gid ends with `gid`, in chronological order."""
    bars = (patch.get_window_extent() for patch in ax.patches if patch.get_gid().endswith(gid))
    return sorted(bar.transformed(ax.transData.inverted()).intervalx.tolist() for bar in bars)


def read_labels(ax: Axes, gid: str) -> list[str]:
    """Return the texts with a gid, from left to right and from top to bottom."""
    texts = (text for text in ax.texts if text.get_gid() == gid)
    return [text.get_text() for text in sorted(texts, key=lambda text: text.get_position())]


def plot_board(session: Session, **options: Any) -> Axes:
    """Return the timeline as the Board shows it on a laptop."""
    with open_figure() as figure:
        figure.set_dpi(CSS_DPI)
        plot_recent(session, figure, (640 / CSS_DPI, 245 / CSS_DPI), "en", **options)
        assert [*find_defects(figure, 11), *find_omissions(figure.axes[-1], "en")] == []
    return figure.axes[-1]


def test_bars_match_tables() -> None:
    session = get_sample_session("failover").fork()
    session.wait(10)
    timeline, history = session.plot.failcounts(x="time", figsize=(30, 3)), session.plot.history(figsize=(30, 3))
    assert read_extents(timeline, "outage:down") == approx(session.downtime()[["start", "end"]].to_numpy())
    assert [start for start, _ in read_extents(timeline, "failcount:node1")] == approx(session.failcounts()["time"])
    rows = session.placement().query("resource == 'httpd'")
    for bars in (read_extents(timeline, "=running"), read_extents(history, "placement:httpd")):
        assert [max(0, start) for start, _ in bars] == approx(rows["start"])
    assert {"Simulated time", "0 s", "Fail count timeline: httpd", "3 of 3"} <= set(read_texts(timeline.figure))


@pytest.mark.slow
def test_infinite_fail_count_is_plotted_without_threshold_line() -> None:
    session = Session("tutorial")
    session.wait(20)
    session.run("node1", "crm resource meta httpd set migration-threshold INFINITY")
    removed = session.time
    session.run("node1", "echo Nonsense >> /etc/httpd/conf/httpd.conf")
    session.kill("httpd")
    ax = session.plot.failcounts(x="time")
    assert read_current(ax, "count") == {"node1": "INFINITY"}
    lines = [line.get_transform().transform(line.get_xydata()) for line in ax.lines if line.get_gid() == "threshold:3"]
    assert [20 <= ax.transData.inverted().transform(line)[-1, 0] <= removed + 0.01 for line in lines] == [True, True]


@pytest.mark.slow
def test_open_outage_has_reason_and_no_duration() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    session.run("node1", "crm resource stop httpd")
    session.wait(8)
    ax = plot_board(session)
    assert read_labels(ax, "duration") == [f"{session.downtime()['seconds'][0]:.1f} s"]
    assert read_labels(ax, "status")[0].endswith("still down")
    assert "still down, connection refused" in ax.get_label()


@pytest.mark.slow
def test_site_without_page_shows_reason_and_moves() -> None:
    session = Session("tutorial")
    for node in session.nodes:
        session.run(node, "rm /var/www/html/index.html")
    session.standby("node1")
    ax = plot_board(session)
    assert "still down, error page" in ax.get_label()
    assert read_current(ax, "role") == {"node2": "running"}
    assert len(read_extents(ax, "role:httpd@node1=running")) == 1


@pytest.mark.slow
@pytest.mark.parametrize(
    "fault", [{"fault": "cut", "between": ["node1", "node2"]}, {"fault": "unplug", "node": "node2"}]
)
def test_split_brain_is_bar_in_two_lanes(fault: dict[str, object]) -> None:
    session = Session("tutorial")
    session.run("node1", "crm configure delete web_location")  # Otherwise an unplugged node bans the group.
    session.settle()
    session.apply(fault)
    session.settle()
    ax = plot_board(session)
    assert read_current(ax, "role") == dict.fromkeys(session.nodes, "duplicate")
    assert read_current(ax, "state") == dict.fromkeys(session.nodes, "split")
    assert not read_labels(ax, "status")[0].endswith("down")
    assert "still down" not in ax.get_label()


@pytest.mark.slow
def test_second_promoted_instance_is_marked() -> None:
    session = Session.from_config(
        "property stonith-enabled=false\nprimitive db ocf:pacemaker:Stateful\nclone dbs db meta promotable=true"
    )
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    assert read_current(plot_board(session), "role") == dict.fromkeys(session.nodes, "overpromoted")


def test_new_threshold_does_not_recolor_past() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    session.wait(100)
    session.run("node1", "crm resource meta httpd set migration-threshold 1")
    session.settle()
    before, after = (bar for bar in plot_board(session).patches if bar.get_gid() == "failcount:node1")
    assert before.get_facecolor() != after.get_facecolor()


@pytest.mark.slow
def test_effect_of_first_action_is_not_part_of_initial_state() -> None:
    session = Session("tutorial")
    session.run("node2", "systemctl start httpd")
    session.wait(5)
    assert "placement of httpd: node1 → node1 and node2" in plot_board(session).get_label()


@pytest.mark.slow
def test_renamed_resource_has_no_earlier_history() -> None:
    session = Session("tutorial")
    for line in ("resource stop web", "configure rename httpd www", "resource start web"):
        session.run("node1", f"crm {line}")
        session.settle()
    ax = plot_board(session, selected="www")
    assert [bar.get_gid().partition(":")[0] for bar in ax.patches if "role:" in bar.get_gid()] == ["current-role"]


@pytest.mark.slow
def test_longer_outage_is_wider_on_board() -> None:
    session = Session("tutorial")
    for seconds in (0, 9, 2):
        session.wait(seconds)
        session.kill("httpd")
    widths = [end - start for start, end in read_extents(plot_board(session), "outage:down")]
    assert numpy.argsort(widths).tolist() == session.downtime()["seconds"].argsort().tolist()


@pytest.mark.slow
def test_shared_axis_does_not_extend_shorter_session() -> None:
    short, long = Session("tutorial"), Session("tutorial")
    short.kill("httpd", settle=False)
    long.wait(1000)
    figure, axes = plt.subplots(2, sharex=True, figsize=(12, 6), layout="constrained")
    for session, ax in zip((short, long), axes, strict=True):
        session.plot.failcounts(ax, x="time")
    assert find_defects(figure) == []
    assert read_extents(axes[0], "outage:down")[0][1] < 250


@pytest.mark.slow
def test_maintenance_mode_shades_every_lane() -> None:
    session = Session("tutorial")
    session.run("node1", "crm configure property maintenance-mode=true")
    session.settle()
    assert read_current(plot_board(session), "state") == dict.fromkeys(session.nodes, "maintenance")


@pytest.mark.slow
def test_lanes_show_states_of_nodes() -> None:
    session = Session("tutorial", nodes=[f"node{number}" for number in range(1, 6)])
    session.standby("node2")
    session.fault("unplug", node="node1")
    session.power("node3", on=False)
    ax = plot_board(session)
    assert read_current(ax, "state") == {"node1": "inquorate", "node2": "standby", "node3": "off"}
    assert "node3: online → powered off" in ax.get_label()


@pytest.mark.slow
def test_fenced_node_is_labeled_after_it_has_rejoined() -> None:
    session = start_session("fenced 2.1")
    session.run("node1", "stonith_admin --reboot node2")
    session.wait(120)
    ax = plot_board(session)
    assert "node2: online → fenced" in ax.get_label()
    assert "fenced" in read_words(ax)


@pytest.mark.slow
def test_workers_explain_why_killed_server_still_answers() -> None:
    session = Session("tutorial")
    session.run("node1", KILL)
    assert read_current(plot_board(session), "role") == {"node1": "workers"}


@pytest.mark.slow
def test_long_names_of_nodes_are_whole() -> None:
    session = Session("tutorial", nodes=["server1.example.com", "server2.example.com"])
    session.standby("server2.example.com")
    ax = plot_board(session)
    assert read_labels(ax, "name")[1:] == ["server1.example.com", "server2.example.com"]
    assert read_columns(ax) == [["standby"]]


@pytest.mark.slow
def test_large_cluster_keeps_lanes_of_failover() -> None:
    with open_figure() as figure:
        plot_recent(get_sample_session("sixteen"), figure, (640 / CSS_DPI, 245 / CSS_DPI), "en")
        assert find_defects(figure) == []
    ax = figure.axes[-1]
    assert [*read_current(ax, "role")] == get_sample_session("sixteen").running()["httpd"]
    assert read_current(ax, "state") == {"node1": "off"}
    assert read_labels(ax, "omitted") == [f"rows not shown: {17 - len(read_labels(ax, 'name'))}"]


@pytest.mark.slow
def test_instance_started_outside_cluster_is_plotted() -> None:
    session = Session("tutorial")
    session.run("node2", "systemctl start httpd")
    assert session.running()["httpd"] == ["node1", "node2"]
    assert_plots_match(session)


@pytest.mark.slow
def test_recent_view_keeps_earlier_fail_counts_and_whole_length_of_outage() -> None:
    session = get_sample_session("failover").fork()
    session.run("node1", "crm resource stop httpd")
    for _ in range(MAX_PAGE_STEPS):
        session.wait(20)
        session.fault("plug", node="node1")
        session.fault("plug", node="node2")
    session.run("node1", "crm resource start httpd")
    session.settle()
    ax = plot_board(session)
    assert read_current(ax, "count") == {"node1": "3"}
    assert read_labels(ax, "duration") == [f"{session.downtime()['seconds'].iloc[-1] / 60:.2g} min"]


@pytest.mark.slow
def test_loop_of_kills_does_not_crowd_board() -> None:
    session = Session("tutorial")
    session.run("node1", "crm resource meta httpd set migration-threshold 100")
    session.run("node1", "for i in $(seq 25); do pkill -9 httpd; sleep 15; done")
    ax = plot_board(session)
    assert read_current(ax, "count") == {"node1": "25"}
    assert " ".join(read_columns(ax)[-1]) == "kill ×25"


@pytest.mark.exhaustive(sample=2)
@pytest.mark.slow
@pytest.mark.parametrize("lang", ["en", "ja"])
@pytest.mark.parametrize("name", ["settled", "outage", "split", "sixteen"])
def test_figures_have_no_layout_defects(name: str, lang: str) -> None:
    assert find_defects(get_sample_session(name).plot(lang=lang)) == []
    assert find_defects(get_sample_session(name).plot(figsize=(5, 8), lang=lang)) == []


@pytest.mark.slow
@pytest.mark.parametrize("kind", PLOT_KINDS)
def test_plots_use_given_axes_and_style(kind: str) -> None:
    with plt.rc_context({"text.color": "#123456"}):
        figure, (empty, used) = plt.subplots(2)
        assert getattr(Session("bare").plot, kind)(ax=empty) is empty
        assert getattr(get_sample_session("failover").plot, kind)(ax=used) is used
    assert plt.get_fignums() == [figure.number]
    figure.savefig(file := io.StringIO(), format="svg")
    assert "#123456" in file.getvalue()


@pytest.mark.slow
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


@pytest.mark.slow
def test_promotable_clone_is_not_shown_as_conflict() -> None:
    session = Session.from_config(
        "property stonith-enabled=false\n"
        "primitive db ocf:pacemaker:Stateful\n"
        "clone db-clone db meta promotable=true\n"
        "primitive app ocf:pacemaker:Dummy\n"
        "colocation app-with-db inf: app db-clone:Promoted\n"
    )
    assert len(session.running()["db"]) == 2
    colors = {bar.get_gid(): bar.get_facecolor() for bar in session.plot.history().patches}
    assert colors["placement:db"] == colors["placement:app"]
    assert sorted(read_current(session.plot.failcounts(resource="db"), "role").values()) == ["promoted", "unpromoted"]


@pytest.mark.slow
def test_small_figure_shows_changed_and_failed_resources() -> None:
    lines = [f"primitive {name} ocf:pacemaker:Dummy op monitor interval=10s" for name in "abcd"]
    session = Session.from_config("\n".join([*lines, "property stonith-enabled=false"]))
    session.run("node1", "attrd_updater -n 'fail-count-a#start_0' -U INFINITY")
    session.settle()
    for name in "bcd":
        session.run("node1", f"crm resource stop {name}")
        session.wait(5)
    assert sorted(read_labels(session.plot.history(figsize=(6, 0.9)), "name")) == ["a", "d"]


@pytest.mark.slow
@pytest.mark.parametrize(("count", "symbol_count"), [(3, 3), (50, 0)])
def test_close_steps_have_their_own_symbols_and_a_key_or_neither(count: int, symbol_count: int) -> None:
    steps = tuple(TimelineStep(300 + index, "cleanup") for index in range(count))
    ax = plot_history(Timeline(1, 505, primitives=("vip",), steps=steps))
    assert find_defects(ax.figure) == []
    assert read_labels(ax, "symbol") == ["✓"] * symbol_count
    assert read_labels(ax, "verb") == ([f"✓ cleanup ×{count}"] if symbol_count else [])


def test_history_and_timeline_describe_service_alike() -> None:
    session = get_sample_session("failover").fork()
    session.wait(10)
    history, timeline = session.plot.history(), session.plot.failcounts(x="time")
    assert len(read_labels(history, "duration")) == 3
    for gid in ("duration", "total"):
        assert read_labels(history, gid) == read_labels(timeline, gid)
    assert read_labels(history, "total") == [f"total {session.downtime()['seconds'].sum():.1f} s"]


@pytest.mark.slow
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


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("seconds", "lang", "tick", "duration"),
    [(1500, "en", "20 min", "25 min"), (90_000, "ja", "20 時間", "25 時間"), (25 * 86_400, "en", "20 d", "25 d")],
)
def test_long_session_uses_larger_units(seconds: int, lang: str, tick: str, duration: str) -> None:
    session = Session("tutorial")
    session.run("node1", "crm -w resource stop httpd")
    session.wait(seconds - 2)
    session.run("node1", "crm -w resource start httpd")
    for ax in (session.plot.failcounts(x="time", lang=lang), session.plot.history(lang=lang)):
        assert {tick, duration} <= set(read_texts(ax.figure))
        assert read_labels(ax, "total")[0].endswith(duration)
        assert find_defects(ax.figure) == []
        ax.set_xlim(0, 50)
        assert translate("duration.seconds", lang, number=20) in read_texts(ax.figure)


@pytest.mark.slow
@pytest.mark.parametrize("dialect", ["1.1", "2.1"])
def test_standby_ends_when_its_failure_expires(dialect: str) -> None:
    session = Session("two-servers", dialect=dialect)
    create = "resource create job ocf:pacemaker:Dummy op monitor interval=10s on-fail=standby meta failure-timeout=30s"
    for line in ("property set stonith-enabled=false", create):
        session.run("node1", f"pcs {line}")
        session.settle()
    session.kill("job", settle=False)
    probe = session.fork()
    session.wait(300)
    ((_, end),) = read_extents(session.plot.failcounts(x="time"), "=standby")
    for time in (end - 1, end + 1):
        probe.wait(round(time - probe.time, 3))
        assert ("standby" in probe.run("node1", "crm_mon -1").stdout) == (time < end)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize("kind", ["failcounts", "history"])
def test_long_history_is_summarized_until_zoomed(kind: str) -> None:
    day = 24 * 3600
    cluster = Cluster(["node1"])
    cluster.add_resource("web")
    cluster.standby("node1")
    cluster.wait(3600)
    cluster.online("node1")
    for _ in range(15):
        cluster.wait(day)
        cluster.kill("web")
    ax = cluster.plot.history() if kind == "history" else cluster.plot.failcounts(x="time")
    ax.figure.canvas.draw()
    assert find_defects(ax.figure) == []
    assert read_labels(ax, "verb") == ["‖ standby", "▷ online", "✖ kill ×15"]
    assert [label.split()[-1] for label in read_labels(ax, "duration")] == ["min"]
    fills = Counter(patch.get_facecolor() for patch in ax.patches if patch.get_gid() == "outage:down")
    assert sorted(fills.values()) == [1, 15]

    ax.set_xlim(0.5 * day, 3.5 * day)
    ax.figure.canvas.draw()
    assert [label.split()[-1] for label in read_labels(ax, "duration")] == ["s"] * 3
