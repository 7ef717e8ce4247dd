"""Tests that names are whole, and that shortened ones can still be told apart."""

import random
import re

import pytest
from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim import Cluster, plot_placement
from hasim.i18n import LANGUAGES
from hasim.plotting._axes import measure_text, shorten_names
from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import CSS_DPI, measure_plots_size, open_figure, render_moments
from hasim.views.palette import LIGHT
from tests.plotting.inspection import find_defects, read_texts


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        (["node1.lan", "node2.lan"], ["node1.lan", "node2.lan"]),
        (["server1.example.com", "server2.example.com"], ["server1", "server2"]),
        (["tokyo-production-db-a", "tokyo-production-db-b"], ["…-a", "…-b"]),
        (["vip", "filesystem-1-of-the-site", "filesystem-2-of-the-site"], None),
        (["server1.example.com", "server2.example.com", "quorum.example.org"], None),
        (["vip", *(f"rsc_prod_{role}_main_service" for role in ("app", "web", "db"))], None),
    ],
)
def test_labels_fit_and_differ(names: list[str], expected: list[str] | None) -> None:
    labels = list(shorten_names(names, 60, 10).values())
    assert len(set(labels)) == len(names)
    assert all(measure_text(label, 10) <= 60 for label in labels)
    assert expected in (labels, None)


NODES = ["db-prod-01.lan", "db-prod-02.lan"]
RESOURCES = ["postgresql-primary", "ipaddr-replication", "rsc_ip_PRD_HDB00"]
GROUP = "grp_postgresql_main"


def play_failures(nodes: list[str], resources: list[str]) -> Cluster:
    cluster = Cluster(nodes, migration_threshold=2)
    for name in resources:
        cluster.add_resource(name)
    cluster.add_group(GROUP, resources[:2])
    for name in (*resources, resources[1]):
        cluster.kill(name)
    return cluster


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["overview", "slide", "history", "board", "cell"])
def test_names_are_whole(kind: str) -> None:
    cluster = play_failures(NODES, RESOURCES)
    if kind in ("board", "cell"):
        with open_figure() as figure:
            plot_recent(cluster, figure, (645 / CSS_DPI, 300 / CSS_DPI) if kind == "board" else (5.4, 0), "en")
    elif kind == "overview":
        figure = cluster.plot()
    else:
        ax = cluster.plot.failcounts(figsize=(12.8, 7.2)) if kind == "slide" else cluster.plot.history()
        figure = ax.get_figure(root=True) or Figure()
    text = " ".join(read_texts(figure))
    assert "…" not in text
    assert [name for name in (*NODES, *RESOURCES, GROUP) if name not in text] == []
    assert find_defects(figure) == []


@pytest.mark.slow
def test_shortened_name_has_a_tooltip() -> None:
    nodes = [f"database-{number}.production.tokyo.example.com" for number in (1, 2)]
    resources = [f"rsc_SAPHanaTopology_production_{site}_HDB00_replication" for site in ("east", "west")]
    svg, _, _ = render_moments(play_failures(nodes, resources), (), (645, 300), LIGHT, lang="en")
    assert set(re.findall("<title>(.*?)</title>", svg)) >= {*nodes, *resources}
    svg, _, _ = render_moments(play_failures(NODES, RESOURCES), (), (645, 300), LIGHT, lang="en")
    assert "<title>" not in svg


@pytest.mark.slow
def test_least_size_of_both_plots_has_whole_names_and_does_not_follow_the_history() -> None:
    cluster = play_failures(NODES, RESOURCES)
    size = measure_plots_size(cluster)
    cluster.standby(NODES[0])
    assert measure_plots_size(cluster) == size
    svg, _, _ = render_moments(cluster, (), (size[0] + 1, 300), LIGHT, lang="en")
    assert "<title>" not in svg


def draw_name(draw: random.Random, length: int) -> str:
    words = ["lon", "web", "prod", "billing", "PRD", "HDB00", "postgres", "replication", "db", "MainWebServer"]
    return draw.choice("-_").join(draw.choices(words, k=12))[: length - 1]


def read_names(ax: Axes) -> set[str]:
    """Return the text in each box of a placement plot, with its lines joined."""
    boxes = [each.get_bbox() for each in ax.patches if each.get_gid().startswith(("node:", "resource:"))]
    texts = [text for text in ax.texts if text.get_gid() == "label"]
    return {"".join(text.get_text() for text in texts if box.contains(*text.get_position())) for box in boxes}


@pytest.mark.slow
@pytest.mark.exhaustive(sample=8)
@pytest.mark.parametrize("seed", range(40))
def test_placement_on_the_board_has_whole_names_of_up_to_24_characters(seed: int) -> None:
    draw = random.Random(seed)
    stem = draw_name(draw, draw.choice([15, 20, 24])).replace("_", "-")
    nodes = [f"{stem}{number}" for number in range(draw.randint(2, 4))]
    resources = [f"{draw_name(draw, draw.choice([12, 20, 24]))}{number}" for number in range(draw.randint(2, 6))]
    cluster = Cluster(nodes)
    for name in resources:
        cluster.add_resource(name)
    cluster.add_group("group_of_the_first_two_1", resources[:2])
    cluster.ban(resources[-1], nodes[0])
    cluster.standby(nodes[-1])
    with open_figure((320 / CSS_DPI, 210 / CSS_DPI)) as figure:
        ax = plot_placement(cluster, ax=figure.add_axes((0, 0, 1, 1)), lang=draw.choice(LANGUAGES))
        ax.set_title("", loc="left")
        assert read_names(ax) == {*nodes, *resources}
        assert find_defects(figure) == []


def test_domain_is_dropped_even_if_only_some_names_have_it() -> None:
    names = ["db1", "app-server-01.corp.example.com", "app-server-02.corp.example.com"]
    assert list(shorten_names(names, 80, 10).values()) == ["db1", "app-server-01", "app-server-02"]
