"""The two timelines of a comparison, and the mark of an impossible action."""

import io
from xml.etree import ElementTree

import pytest
from matplotlib.axes import Axes

from hasim import Cluster, Session
from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.plotting.comparison import plot_comparison
from hasim.plotting.rendering import open_figure, render_comparison
from hasim.views.palette import DARK
from tests.plotting.inspection import find_defects, read_texts

pytestmark = pytest.mark.slow


def kill_httpd(count: int, lang: str = "en") -> Session:
    session = Session("tutorial", lang=lang)
    for number in range(1, count + 1):
        session.kill("httpd")
        if number % 4 == 0:
            session.cleanup("httpd")
    return session


def locate_actions(ax: Axes) -> list[float]:
    """Return where each column begins, first in the upper chart and then in the lower one."""
    paths = [patch.get_path() for patch in ax.patches if patch.get_gid() == "gaps"]
    return [x for path in paths for x in path.vertices[path.codes == path.MOVETO, 0]]


def test_actions_are_aligned_and_longer_outages_are_wider() -> None:
    comparison = kill_httpd(3).what_if(monitor_interval=60)
    assert comparison.action_times[-1][1] > comparison.action_times[-1][0] + 60
    (ax,) = comparison.plot().axes
    positions = locate_actions(ax)
    assert positions[:3] == positions[3:] == sorted(set(positions))
    widths = [patch.get_window_extent().width for patch in ax.patches if patch.get_gid() == "outage:down"]
    assert min(widths[3:]) > 2.5 * max(widths[:3])


def test_plotted_outages_have_figures_of_titles() -> None:
    session = Session.from_config(
        """property stonith-enabled=false
primitive vip IPaddr2 params ip=192.168.0.100 cidr_netmask=24 op monitor interval=10s
primitive httpd apache op monitor interval=10s
colocation together inf: httpd vip
order address-first Mandatory: vip httpd
""",
        nodes=["a", "b"],
    )
    session.kill("vip")
    session.standby("b")
    comparison = session.what_if("httpd", monitor_interval=20)
    (ax,) = comparison.plot().axes
    assert comparison.resource == "httpd"
    plotted = {text.get_text() for text in ax.texts if text.get_gid() == "duration"}
    runs = comparison.original, comparison.alternative
    assert plotted == {format_duration(seconds, "en") for each in runs for seconds in each.downtime()["seconds"]}


def test_command_with_lone_surrogate_can_be_plotted() -> None:
    cluster = Cluster(["a", "b"])
    cluster.add_resource("web")
    cluster.what_if(command="echo \ud800").plot().savefig(io.BytesIO())


def test_equal_fail_counts_have_equal_heights() -> None:
    (ax,) = kill_httpd(1).what_if(migration_threshold=1, node_count=3).plot().axes
    upper, lower = (patch.get_window_extent().height for patch in ax.patches if patch.get_gid() == "failcount:node1")
    assert upper == pytest.approx(lower)


def test_impossible_action_is_marked_in_every_time_plot() -> None:
    comparison = kill_httpd(3).what_if(migration_threshold=1)
    figure, plot = comparison.plot(), comparison.alternative.plot
    for ax in (figure.axes[0], plot.failcounts(), plot.failcounts(x="time"), plot.history()):
        assert " ".join(" ".join(read_texts(ax.figure)).split()).count("kill (not possible)") == 1
        assert "kill (not possible) httpd" in str(ax.get_label())
    assert " ".join([comparison.explanation, *comparison.notes]) in " ".join(read_texts(figure))
    svg = ElementTree.fromstring(render_comparison(comparison, (640, 380), DARK))
    assert "kill (not possible) httpd" in svg.attrib["aria-label"]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("kills", "nodes", "lang"), [(0, 3, "en"), (3, 5, "ja"), (8, 5, "en"), (10, 2, "ja")])
def test_small_figures_are_legible(kills: int, nodes: int, lang: str) -> None:
    comparison = kill_httpd(kills, lang).what_if(migration_threshold=1, node_count=nodes, monitor_interval=30)
    total = len(comparison.action_times)
    for size in ((640 / 96, 380 / 96), (700 / 96, 260 / 96)):
        with open_figure() as figure:
            (ax,) = plot_comparison(comparison, size, figure=figure, with_notes=False).axes
            assert find_defects(figure) == []
        assert tuple(figure.get_size_inches()) == pytest.approx(size)
        titles = "".join(text.get_text() for text in ax.texts if text.get_gid() == "title")
        assert titles.replace(" ", "") == "".join(comparison.titles).replace(" ", "")
        # Steps whose labels do not fit are left out of both charts, and counted.
        positions = locate_actions(ax)
        shown = len(positions) // 2
        assert positions[:shown] == positions[shown:]
        note = translate("plot.page.earlier", lang, count=total - shown)
        assert shown == total or note in [text.get_text() for text in ax.texts]


def test_step_of_only_one_session_has_a_column_in_both() -> None:
    cluster = Cluster(["a", "b"])
    cluster.add_resource("web")
    cluster.kill("web")
    cluster.wait(100)
    cluster.standby("b")
    (ax,) = cluster.what_if(failure_timeout=30).plot().axes
    labels = [(text.get_text().split()[0], text.get_gid()) for text in ax.texts if text.get_gid().startswith("column:")]
    assert [gid for word, gid in labels if word == "expired"] == ["column:3"]
    assert [gid for word, gid in labels if word == "standby"] == ["column:5"] * 2


def test_actions_that_take_no_time_in_one_session_share_a_column_in_both() -> None:
    cluster = Cluster(["a", "b", "c"], fencing=True)
    cluster.add_resource("web")
    cluster.partition(["a"], ["b", "c"])
    cluster.heal()
    for node, is_on in (("a", True), ("b", False), ("b", True)):
        cluster.power(node, on=is_on)
    (ax,) = cluster.what_if(node_count=2).plot().axes
    assert len(locate_actions(ax)) == 2 * 2
    words = " ".join(text.get_text() for text in ax.texts if text.get_gid() == "column:2")
    assert words.count("heal, power on a, power off b, power on b") == 2


def test_outage_that_has_not_ended_is_open_and_has_its_length_so_far() -> None:
    cluster = Cluster(["a", "b"])
    cluster.add_resource("web")
    cluster.kill("web")
    (ax,) = cluster.what_if(on_fail="stop").plot().axes
    assert "65.2 s so far, still down" in [text.get_text() for text in ax.texts]
    assert [patch.get_gid() for patch in ax.patches].count("open-end") == 1


def test_open_outage_is_labeled_across_an_impossible_action() -> None:
    (ax,) = kill_httpd(3).what_if(migration_threshold=1).plot().axes
    assert "81 s so far, still down" in {text.get_text() for text in ax.texts}


def test_key_has_one_entry_for_the_split_brains_of_both_runs() -> None:
    cluster = Cluster(3, no_quorum_policy="ignore")
    cluster.add_resource("db")
    cluster.partition(["node1"], ["node2", "node3"])
    cluster.wait(20)
    cluster.heal()
    (ax,) = cluster.what_if(no_quorum_policy="stop").plot().axes
    entries = [text.get_text() for text in ax.texts if text.get_text().startswith("on two nodes (")]
    assert entries == []
    assert "on two nodes" in [text.get_text() for text in ax.texts]
