"""The timeline has a block for each service that failed or was down, and never drops a failure silently."""

import re
from random import Random

import pytest
from matplotlib.axes import Axes

from hasim import Cluster, Session
from hasim.i18n.display import format_duration
from hasim.plotting.failcounts import MAX_PAGE_STEPS, build_recent_blocks
from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import CSS_DPI, open_figure
from hasim.views.timeline_series import choose_resource
from tests.plotting.inspection import find_defects, read_columns
from tests.plotting.test_time_plots import read_labels
from tests.support.plot_oracle import query_failcounts, read_lanes

NODES = {"web": "a", "db": "b", "queue": "c"}
BLOCK_NAMES = {"job": "job", "shop": "shop", "caches": "cache"}


@pytest.fixture
def cluster() -> Cluster:
    cluster = Cluster(list(NODES.values()), migration_threshold=2)
    for name, node in NODES.items():
        cluster.add_resource(name, preferred_node=node)
    return cluster


def plot_board(session: Session, height_px: int = 245, selected: str = "", lang: str = "en") -> Axes:
    with open_figure() as figure:
        figure.set_dpi(CSS_DPI)
        size = 370 / CSS_DPI, height_px / CSS_DPI
        plot_recent(session, figure, size, lang, selected=selected, only="failcounts")
        assert find_defects(figure, 11) == []
    return figure.axes[-1]


def read_strips(ax: Axes) -> dict[str, str]:
    """Return the label of each named strip, from top to bottom."""
    labels = {text.get_position()[1]: text.get_text() for text in ax.texts if text.get_gid() == "total"}
    names = [text for text in ax.texts if text.get_gid().startswith("select:")]
    # A total is half a line lower if the length of the last outage stands above it.
    return {
        name.get_text(): "".join(text for y, text in labels.items() if abs(y - name.get_position()[1]) < 0.6)
        for name in names
    }


def count_omitted(ax: Axes, subject: str) -> int:
    return sum(map(int, re.findall(rf"{subject} not shown: (\d+)", " ".join(read_labels(ax, "omitted")))))


def play_story(seed: int) -> Cluster:
    """Return a cluster with a primitive, a group and a clone after some random actions."""
    rng = Random(seed)
    settings = {"fencing": rng.random() < 0.5, "failure_timeout": rng.choice([0, 30])}
    cluster = Cluster(["a", "b", "c"], migration_threshold=2, stickiness=rng.choice([0, 100]), **settings)
    primitives = ["job", "disk", "app", "cache"]
    for name in primitives:
        cluster.add_resource(name)
    cluster.add_group("shop", ["disk", "app"])
    cluster.run("a", "crm -w configure clone caches cache")
    for kind in rng.choices(["kill", "cleanup", "power", "wait"], [6, 1, 1, 2], k=5):
        name, node = rng.choice(primitives), rng.choice(cluster.nodes)
        if kind == "kill" and cluster.running()[name]:
            cluster.kill(name, rng.choice(cluster.running()[name]))
        elif kind == "cleanup":
            cluster.cleanup(name)
        elif kind == "power":
            cluster.power(node, on=False)
            cluster.power(node, on=True)
        else:
            cluster.wait(40)
    if rng.random() < 0.3:
        cluster.partition([node])
    return cluster


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("seed", range(40))
def test_random_story_is_shown_or_counted_as_omitted(seed: int) -> None:
    cluster = play_story(seed)
    counts = query_failcounts(cluster)
    totals = {name: cluster.downtime(service)["seconds"].sum() for service, name in BLOCK_NAMES.items()}
    totals = {name: format_duration(round(seconds, 3), "en") for name, seconds in totals.items() if seconds}
    whole, small = cluster.plot().axes[-1], cluster.plot.failcounts(figsize=(5, 2.4))
    assert find_defects(whole.figure) == find_defects(small.figure) == []
    assert read_labels(whole, "omitted") == []
    ticks = " ".join(label.get_text() for label in whole.get_xticklabels())
    assert ("expired" in ticks) == (cluster.failcounts()["cause"] == "expired").any()
    plot_board(cluster, lang="ja")
    for ax in (whole, small, plot_board(cluster)):
        shown = read_lanes(ax, "count")
        assert shown.items() <= counts.items()
        assert len(shown) + count_omitted(ax, "fail counts") >= len(counts)
        if len(totals) > 1 and (ax is small or not read_labels(ax, "earlier")):  # A page has only its own services.
            strips = read_strips(ax)
            assert len(totals.keys() - strips.keys()) <= count_omitted(ax, "services")
            assert all(strips[name].endswith(totals[name]) for name in strips.keys() & totals.keys())


def test_blocks_keep_their_order_and_have_every_node(cluster: Cluster) -> None:
    for name in ("queue", "web", "web"):
        cluster.kill(name)
    ax = cluster.plot.failcounts()
    assert read_strips(ax) == {"web": "total 10.3 s", "queue": "total 5.1 s"}
    assert read_lanes(ax, "count") == {"web@a": "2", "queue@c": "1"}
    assert read_labels(ax, "name") == ["a", "b", "c"] * 2
    assert list(read_strips(cluster.plot.failcounts(resource=["queue", "db"]))) == ["db", "queue"]


@pytest.mark.slow
def test_selection_and_reached_threshold_are_kept_longest(cluster: Cluster) -> None:
    for name in ("web", "web", "db", "queue"):
        cluster.kill(name)
    ax = plot_board(cluster, 150, selected="db")
    assert "db" in read_strips(ax)
    assert read_lanes(ax, "count")["web@a"] == "2"
    assert len(read_lanes(ax, "count")) + count_omitted(ax, "fail counts") == 3


@pytest.mark.slow
def test_total_on_board_includes_outages_before_recent_actions(cluster: Cluster) -> None:
    for name in ("web", "db") * (MAX_PAGE_STEPS // 2):
        cluster.kill(name)
        cluster.cleanup(name)
    assert read_strips(plot_board(cluster)) == read_strips(cluster.plot.failcounts())


@pytest.mark.slow
def test_total_of_the_website_never_shrinks() -> None:
    session = Session("tutorial")
    for _ in range(MAX_PAGE_STEPS):
        session.kill("httpd")
        session.cleanup("httpd")
        (block,) = build_recent_blocks(session, "")
        assert block.downtime.current == pytest.approx(session.downtime()["seconds"].sum())


@pytest.mark.slow
def test_ping_has_block_only_after_failure_and_failed_member_is_named() -> None:
    session = Session("tutorial")
    session.standby("node2")
    session.kill("vip")
    assert session.plot.failcounts().get_title().endswith(": vip")
    session.kill("ping")
    ax = plot_board(session)
    assert list(read_strips(ax)) == ["web", "ping"]
    assert read_labels(ax, "current-count:vip@node1") == ["1 of 3"]
    assert "vip node1" in read_labels(ax, "name")


@pytest.mark.slow
def test_lanes_of_several_members_are_all_named() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    session.kill("vip")
    _, *lanes = read_labels(session.plot.failcounts(), "name")
    assert {"httpd node1", "vip node1"} < set(lanes)
    assert not set(session.nodes).intersection(lanes)


def test_kill_of_every_instance_is_not_attributed_to_one_node() -> None:
    cluster = Cluster(3)
    cluster.add_resource("db")
    cluster.add_clone("copies", "db")
    cluster.kill("db")
    (kill,) = (step for step in cluster.replay.timeline().steps if step.verb == "kill")
    assert kill.nodes == ("node1", "node2", "node3")


@pytest.mark.slow
def test_wait_and_expiry_have_their_own_columns(cluster: Cluster) -> None:
    cluster.configure(failure_timeout=60)
    cluster.kill("web")
    cluster.wait(90)
    ax = plot_board(cluster)
    assert [lines[0].split()[0] for lines in read_columns(ax)] == ["kill", "wait", "expired", "wait"]
    assert read_labels(ax, "count:a") == ["1", "0"]
    assert "1 → 0 (expired)" in ax.get_label()


@pytest.mark.slow
def test_comparison_has_same_blocks_and_columns_despite_overridden_action(cluster: Cluster) -> None:
    cluster.kill("db")
    cluster.configure(stickiness=100)
    cluster.move("web", "c")
    (ax,) = cluster.what_if(stickiness=0).plot().axes
    assert [text.get_text() for text in ax.texts if text.get_gid().startswith("select:")] == ["web", "db"] * 2
    upper, lower = (text.get_position()[0] for text in ax.texts if text.get_text().startswith("move"))
    assert upper == pytest.approx(lower)


@pytest.mark.slow
def test_service_that_nothing_happened_to_is_omitted_before_a_node_that_took_over(cluster: Cluster) -> None:
    cluster.kill("web")
    cluster.kill("web")
    ax = plot_board(cluster, 115, selected="db")
    assert read_labels(ax, "omitted") != []
    assert read_lanes(ax, "count") == {"web@a": "2"}
    assert list(read_lanes(ax, "role")) == [f"web@{cluster.running()['web'][0]}"]


def test_default_resource_is_the_one_that_changed_last(cluster: Cluster) -> None:
    for name in ("db", "queue", "web"):
        cluster.kill(name)
        assert choose_resource(cluster.replay.timeline()) == name
    cluster.cleanup("queue")
    assert choose_resource(cluster.replay.timeline()) == "queue"
    cluster.standby(NODES["db"])
    assert choose_resource(cluster.replay.timeline()) == "db"


@pytest.mark.slow
def test_bundle_that_was_created_during_session_is_plotted() -> None:
    session = Session("two-servers")
    for node in session.nodes:
        session.run(node, "dnf install -y podman")
    for line in (
        "property set stonith-enabled=false",
        "resource bundle create box container podman image=web network ip-range-start=192.168.0.50",
        "resource create app ocf:pacemaker:Dummy bundle box",
    ):
        session.run("node1", f"pcs {line}")
        session.settle()
    session.kill("app")
    assert read_lanes(session.plot().axes[-1], "count") == {"app@box-0": "1"}
