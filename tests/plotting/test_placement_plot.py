"""Tests for the content and layout of the placement plot."""

import re
from dataclasses import replace
from math import inf
from unittest.mock import patch

import matplotlib as mpl
import networkx as nx
import pytest
from matplotlib import pyplot
from matplotlib.axes import Axes
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from matplotlib.path import Path

from hasim import Cluster, Session, plot_placement
from hasim.core.cib import INFINITY
from hasim.i18n import LANGUAGES, translate
from hasim.plotting.rendering import open_figure
from hasim.views.cluster import FENCE, ClusterView, HostView, NodeView, ResourceView
from hasim.views.cluster_builder import ViewSource
from hasim.views.placement import build_placement_graph
from tests.plotting.inspection import find_defects, read_texts
from tests.support.sample_sessions import RECORDED, SAMPLE_NAMES, get_sample_session, is_supported, load_recorded_cib

BAN = {"node1": "cli-ban-web-on-node1"}
BROKEN = ClusterView(
    (NodeView("node1", "online", dc=True, quorate=True), NodeView("node2", "standby", quorate=False)),
    (
        ResourceView("vip", ("web",), {"node2": "Started"}, {}, 3, BAN, running=("node2",)),
        ResourceView("httpd", ("web",), {}, {"node1": 3, "node2": INFINITY}, 3, BAN),
        ResourceView(
            "ping",
            ("clone_ping",),
            {"node1": "Started", "node2": "Started"},
            running=("node1",),
            dead=frozenset({"node2"}),
        ),
    ),
    (HostView("192.168.0.1", unreachable_from=("node2",)),),
    frozenset({frozenset(("node1", "node2"))}),
)


def plot_small(source: ViewSource, lang: str = "en") -> Figure:
    """Plot into an Axes that fills the whole figure, so that any overflow is detected as a layout defect."""
    figure = Figure((3, 2.3))
    plot_placement(source, ax=figure.add_axes((0, 0, 1, 1)), lang=lang).set_title("")
    return figure


def read_gids(ax: Axes, prefix: str = "running") -> set[str]:
    parts = ((artist.get_gid() or "").partition(":") for artist in ax.get_children())
    return {name for kind, _, names in parts if kind == prefix for name in names.split(",")}


def read_notes(ax: Axes, node: str) -> str:
    """Return the lines under a node, up to the next node."""
    boxes = {each.get_gid().partition("=")[0]: each.get_bbox() for each in ax.patches if "=" in each.get_gid()}
    box = boxes[f"node:{node}"]
    floor = min((each.y0 for each in boxes.values() if each.x0 == box.x0 and each.y0 > box.y0), default=inf)
    floor = min(floor, ax.get_ylim()[0] - 1)  # The last line is the footer.
    positions = ((text.get_text(), *text.get_position()) for text in ax.texts)
    return " ".join(
        text for text, x, y in positions if box.y1 < y < floor and min(abs(x - box.x0), abs(x - box.x1)) < 0.01
    )


def create_constrained_cluster() -> Cluster:
    cluster = Cluster(["node1", "node2", "node3"])
    for name in ("db", "app", "mail"):
        cluster.add_resource(name)
    cluster.add_location("app", "node1", 100)
    cluster.add_location("app", "node1", -INFINITY)
    cluster.add_colocation("app", "db")
    cluster.add_order("db", "app")
    cluster.add_colocation("mail", "db", -INFINITY)
    return cluster


def create_view(nodes: int, resources: int) -> ClusterView:
    hosts = [f"node{index % nodes}" for index in range(resources)]
    return ClusterView(
        tuple(NodeView(f"node{index}", "online") for index in range(nodes)),
        tuple(ResourceView(f"dummy{i}", roles={host: "Started"}, running=(host,)) for i, host in enumerate(hosts)),
    )


@pytest.mark.exhaustive(sample=2)
@pytest.mark.slow
@pytest.mark.parametrize("name", SAMPLE_NAMES)
def test_plot_matches_running_resources(name: str) -> None:
    running = get_sample_session(name).running()
    assert read_gids(plot_placement(get_sample_session(name))) == {
        f"{each}@{node}" for each in running for node in running[each]
    }
    assert find_defects(pyplot.gcf()) == []
    assert find_defects(plot_small(get_sample_session(name), "ja")) == []


@pytest.mark.slow
def test_plot_shows_manually_started_and_crashed_instances() -> None:
    session = get_sample_session("settled").fork("manual")
    session.run("node2", "systemctl start httpd")
    assert {"httpd@node1", "httpd@node2"} <= read_gids(plot_placement(session))
    session.run("node1", "pkill -9 httpd")
    ax = plot_placement(session)
    assert read_gids(ax, "dead") == {"httpd@node1"}
    assert "httpd runs on node2; the cluster has not detected" in str(ax.get_label())


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lang", "labels"),
    [
        ("en", ["standby", "no quorum", "banned", "down", "stopped"]),
        ("ja", ["スタンバイ", "クォーラムなし", "配置禁止", "ダウン", "停止"]),
    ],
)
def test_plot_labels_states_and_edges(lang: str, labels: list[str]) -> None:
    figure = plot_placement(BROKEN, lang=lang).figure
    text = "|".join(read_texts(figure))
    for label in labels:
        assert label in text
    assert find_defects(figure) == []


def test_alt_text_describes_cluster_state() -> None:
    assert plot_placement(BROKEN).get_label() == (
        "node1 is online (DC); node2 is in standby mode; vip runs on node2; vip is banned from node1 by"
        " cli-ban-web-on-node1; httpd is not running; httpd failed 3 times on node1; httpd can no longer start on node2"
        " (fail count INFINITY); httpd is banned from node1 by cli-ban-web-on-node1; ping runs on node1; ping is down"
        " on node2, but the cluster has not detected this; node2 cannot reach the gateway; the link between node1"
        " and node2 is down; there is no quorum on node2."
    )


@pytest.mark.slow
def test_vertices_stay_in_place_after_failover() -> None:
    before, after = (
        {text.get_text(): text.get_position() for text in plot_small(get_sample_session(name)).axes[0].texts}
        for name in ("settled", "failover")
    )
    assert all(before[name] == after[name] for name in ("node1", "node2", "vip", "httpd", "ping"))


@pytest.mark.slow
def test_constraints_are_edges_of_group_members() -> None:
    session = get_sample_session("settled").fork()
    for line in ("location home web 50: node1", "location never web -inf: node2", "colocation near 10: web clone_ping"):
        assert session.run("node1", f"crm configure {line}").exit == 0
    ax = plot_placement(session)
    assert read_gids(ax, "ban") == {"vip@node2", "httpd@node2"}
    assert read_gids(ax, "prefers") == set()  # The edge of the running instance stands for the preference too.
    assert read_gids(ax, "colocation") == {"vip@ping"}
    assert "vip@httpd" in read_gids(ax, "order")
    assert "vip, httpd: banned" in read_notes(ax, "node2")
    assert "vip: prefers +50" in read_notes(ax, "node1")
    assert "then" in read_texts(ax.figure)


def test_networkx_draws_each_edge_of_public_graph_once() -> None:
    session = Session.from_config(create_constrained_cluster())
    graph = session.placement_graph(constraints=True)
    with patch.object(nx, "draw_networkx_edges", wraps=nx.draw_networkx_edges) as draw:
        session.plot.placement()
    assert sorted(pair for call in draw.call_args_list for pair in call.args[2]) == sorted(graph.edges)
    assert all(nx.utils.graphs_equal(call.args[0], graph) for call in draw.call_args_list)


@pytest.mark.slow
def test_three_nodes_stand_on_one_side_with_notes_that_name_resources() -> None:
    ax = plot_small(create_constrained_cluster()).axes[0]
    assert len({text.get_position()[0] for text in ax.texts if text.get_text().startswith("node")}) == 1
    assert read_notes(ax, "node1") == "app: banned prefers +100"
    assert read_notes(ax, "node2") == read_notes(ax, "node3") == ""
    assert {"with, after", "not with"} <= set(read_texts(ax.figure))


@pytest.mark.exhaustive(sample=2)
@pytest.mark.slow
@pytest.mark.parametrize("size", [(2.4, 2.1), (3, 2.9), (5, 4)])
@pytest.mark.parametrize("lang", LANGUAGES)
def test_label_on_edge_touches_no_other_edge(size: tuple[float, float], lang: str) -> None:
    figure, cluster = Figure(size), create_constrained_cluster()
    cluster.add_location("mail", "node3", -INFINITY)
    ax = plot_placement(cluster, ax=figure.add_axes((0, 0, 1, 1)), lang=lang)
    FigureCanvasAgg(figure).draw()
    paths = {each.get_gid(): each.get_paths()[0] for each in ax.collections}
    arrows = (each for each in ax.patches if "@" in each.get_gid())
    paths |= {each.get_gid(): Path(each.get_path().to_polygons(closed_only=False)[0]) for each in arrows}
    words = {translate(f"placement.edge.{kind}", lang): kind for kind in ("apart",)}
    labels = [text for text in ax.texts if text.get_text() in words and text.get_horizontalalignment() == "center"]
    assert labels or size[0] < 3  # In a small plot, the footer has the label of the arrow.
    for label in labels:
        box = label.get_window_extent().transformed(ax.transData.inverted())
        touched = [gid.partition(":")[0] for gid, path in paths.items() if path.intersects_bbox(box, filled=False)]
        assert touched == [words[label.get_text()]]


@pytest.mark.slow
@pytest.mark.parametrize("lang", LANGUAGES)
def test_crowded_plot_keeps_node_states_bans_and_thresholds(lang: str) -> None:
    view = create_view(5, 12)
    first, second, *others = view.resources
    first, second = replace(first, fail_counts={"node1": 3}, threshold=3), replace(second, banned={"node2": "ban"})
    nodes = (*view.nodes[:4], NodeView("node4", "standby", quorate=False))
    with open_figure((255 / 96, 200 / 96)) as figure:
        ax = plot_placement(ClusterView(nodes, (first, second, *others)), ax=figure.add_axes((0, 0, 1, 1)), lang=lang)
        ax.set_title("", loc="left")
        assert find_defects(figure) == []
    assert len(read_gids(ax)) == 12
    assert read_notes(ax, "node1") == f"dummy0: {translate('placement.edge.threshold', lang)}"
    assert read_notes(ax, "node2") == f"dummy1: {translate('placement.edge.ban', lang)}"
    assert translate("node.inquorate", lang) in read_notes(ax, "node4")


def read_low_plot(view: ViewSource, lang: str = "en", selected: str = "") -> list[str]:
    ax = plot_placement(view, ax=Figure((3, 1.2)).add_axes((0, 0, 1, 1)), lang=lang, selected=selected)
    return [text.get_text() for text in ax.texts]


@pytest.mark.slow
@pytest.mark.parametrize(("lang", "note"), [("en", "2 fence devices not shown"), ("ja", "フェンスデバイス 2 個は省略")])
def test_idle_fence_devices_make_way_for_services(lang: str, note: str) -> None:
    view = create_view(2, 4)
    devices = [ResourceView(f"fence{number}", running=("node0",), kind=FENCE) for number in range(4)]
    devices[0] = replace(devices[0], fail_counts={"node1": 1})
    texts = read_low_plot(replace(view, resources=(*devices, *view.resources)), lang, selected="fence3")
    assert {"fence0", "fence3", "dummy0", "dummy1", "dummy2", "dummy3", note} <= set(texts)


@pytest.mark.slow
def test_low_plot_keeps_the_selected_resource_and_the_states_of_all_nodes() -> None:
    assert "dummy19" in read_low_plot(create_view(2, 20), selected="dummy19")
    view = create_view(4, 2)
    texts = read_low_plot(replace(view, nodes=(*view.nodes[:3], NodeView("node3", "standby"))))
    assert {"node0", "node1", "node2", "node3", "node3: standby"} <= set(texts)


@pytest.mark.slow
def test_footer_grows_for_the_labels_of_arrows_or_counts_them_in_words() -> None:
    cluster = Cluster(2)
    names = ["address", "database", "storage", "exports", "frontend"]
    for name in names:
        cluster.add_resource(name)
    cluster.add_order("address", "storage")
    cluster.add_order("database", "frontend")
    cluster.add_colocation("frontend", "address", 50)
    cluster.add_colocation("exports", "database", -50)
    cluster.add_colocation("frontend", "storage", 20)
    whole = " ".join(read_texts(plot_placement(cluster).figure))
    assert [label for label in ("then", "with +50", "not with −50", "with +20") if label not in whole] == []
    assert "not shown" not in whole
    assert any(re.fullmatch(r"\d notes not shown", text) for text in read_low_plot(cluster))


def test_names_lose_what_they_share() -> None:
    texts = read_texts(plot_small(Cluster([f"server{number}.production.tokyo.example.com" for number in (1, 2)])))
    assert {"server1", "server2"} <= set(texts)


def test_stopped_cluster_services_differ_from_power_failure() -> None:
    ax = plot_placement(ClusterView((NodeView("a", "stopped"), NodeView("b", "off"))))
    assert (read_notes(ax, "a"), read_notes(ax, "b")) == ("Pacemaker not running", "powered off")


@pytest.mark.slow
def test_plot_of_cluster_shows_every_partition() -> None:
    cluster = Cluster(["a", "b"])
    cluster.add_resource("web")
    cluster.partition(["a"])
    assert read_gids(plot_placement(cluster)) == {"web@a", "web@b"}
    cluster.power("a", on=False)
    assert read_gids(plot_placement(cluster), "node") == {"a=off", "b=online"}
    cluster.power("a", on=True)
    assert read_notes(plot_placement(cluster), "a") == "no quorum partition A"


@pytest.mark.slow
@pytest.mark.parametrize("nodes", [1, 2, 5, 16])
def test_small_plot_shows_number_of_omitted_resources(nodes: int) -> None:
    figure = plot_small(create_view(nodes, 100))
    assert f"resources: {100 - len(read_gids(figure.axes[0], 'resource'))}" in "".join(read_texts(figure))
    assert find_defects(figure) == []


@pytest.mark.slow
def test_small_plot_shows_number_of_omitted_nodes() -> None:
    figure = plot_small(create_view(32, 100))
    assert f"nodes: {32 - len(read_gids(figure.axes[0], 'node'))}" in "".join(read_texts(figure))


@pytest.mark.slow
def test_default_size_shows_entire_large_cluster() -> None:
    ax = plot_placement(create_view(16, 100))
    assert len(read_gids(ax)) == 100
    assert min(float(text.get_fontsize()) for text in ax.texts) >= 8


@pytest.mark.conformance
@pytest.mark.parametrize("case", RECORDED[::6])
def test_recorded_configurations_fit_in_figure(case: str) -> None:
    if not is_supported(load_recorded_cib(case)):
        pytest.skip("not applicable: the configuration is not supported")
    assert find_defects(plot_small(load_recorded_cib(case))) == []


@pytest.mark.slow
@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize("names", [[], ["a" * 90], [f"resource-number-{n}" for n in range(30)]])
def test_stopped_resources_fit_in_figure(lang: str, names: list[str]) -> None:
    view = ClusterView((NodeView("node1", "online"),), tuple(map(ResourceView, names)))
    assert find_defects(plot_small(view, lang)) == []


def test_remote_node_shares_vertex_with_connection() -> None:
    view = ClusterView(
        (NodeView("node1", "online"), NodeView("far", "online", kind="remote")),
        (ResourceView("far", running=("node1",)), ResourceView("db", running=("far",))),
    )
    vertex = build_placement_graph(view).nodes["far"]
    assert (vertex["is_node"], vertex["is_resource"], vertex["node_type"]) == (True, True, "remote")
    assert read_gids(plot_placement(view)) == {"far@node1", "db@far"}


def test_plotting_into_axes_does_not_change_global_state() -> None:
    before = dict(mpl.rcParams)
    plot_small(BROKEN, "ja")
    assert dict(mpl.rcParams) == before
    assert pyplot.get_fignums() == []


def test_cluster_copy_is_not_blamed_for_an_untracked_one() -> None:
    nodes = NodeView("node1", "online"), NodeView("node2", "online")
    mailer = ResourceView("mailer", roles={"node1": "Started"}, running=("node1", "node2"))
    texts = set(read_texts(plot_placement(ClusterView(nodes, (mailer,))).figure))
    assert {word for word in ("runs on", "untracked", "multiple") if word in " ".join(texts)} == {
        "runs on",
        "untracked",
    }


def test_stopped_resource_is_labeled_as_unmanaged() -> None:
    view = ClusterView((NodeView("node1", "online"),), (ResourceView("db", managed=False),))
    assert {"stopped", "db: unmanaged"} <= set(read_texts(plot_small(view)))


def test_nodes_keep_their_order_even_if_edges_cross() -> None:
    cluster = Cluster(["a", "b", "c"])
    for name, node in (("web", "c"), ("db", "b"), ("mail", "a")):
        cluster.add_resource(name, preferred_node=node)
    names = [text for text in cluster.plot.placement().texts if text.get_text() in cluster.nodes]
    assert [text.get_text() for text in sorted(names, key=lambda text: text.get_position()[1])] == ["a", "b", "c"]


@pytest.mark.parametrize(
    ("inches", "lines"), [(2.4, ["Pacemaker", "not running"]), (4, ["Pacemaker not", "running"])], ids=str
)
def test_state_of_a_node_wraps_before_the_resources(inches: float, lines: list[str]) -> None:
    session = Session("tutorial")
    session.run("node2", "systemctl stop pacemaker")
    ax = session.plot.placement(ax=Figure(figsize=(inches, 1.8)).add_axes((0, 0, 1, 1)))
    assert set(lines) <= {text.get_text() for text in ax.texts}
