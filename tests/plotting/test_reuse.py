"""The Board reuses its figure, its artists and their SVG elements, which must not show in the image."""

import re

import networkx as nx
import pytest
from matplotlib import rcParams, style
from matplotlib.backends.backend_svg import RendererSVG
from matplotlib.figure import Figure

from hasim import Cluster, Session
from hasim.plotting.rendering import render_moments
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.palette import LIGHT
from hasim.views.placement import build_placement_graph
from hasim.views.timeline_series import Moment


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_reused_figure_equals_one_that_has_an_artist_for_each_mark(monkeypatch: pytest.MonkeyPatch, lang: str) -> None:
    cluster = Cluster(["a", "b", "c"], migration_threshold=3)
    for name in ("web", "db", "mail"):
        cluster.add_resource(name)
    cluster.run("a", "crm configure order one web db; crm configure order two web mail")  # An arrow and an arc.
    moments: list[Moment] = []

    def render(width: int) -> str:
        svg, _, _ = render_moments(cluster, moments, (width, 250), LIGHT, lang=lang)
        return re.sub(r"(?m)^\s+", "", svg)

    for width in (640, 800, 640):
        cluster.kill("web")
        moments.append(Moment(cluster.world.time, build_cluster_view(cluster)))
        render(width)
    reused = render(640)
    assert 'data-gid="order:web@mail"' in reused
    assert "data-moments" in reused

    monkeypatch.setattr("hasim.plotting.rendering._LAST_FIGURE", {})
    monkeypatch.setattr("hasim.plotting._svg.SvgFigure", Figure)
    assert render(640) == reused


def test_unknown_output_of_matplotlib_is_an_error_and_not_an_empty_plot(monkeypatch: pytest.MonkeyPatch) -> None:
    open_group = RendererSVG.open_group
    monkeypatch.setattr(RendererSVG, "open_group", lambda self, name, gid=None: open_group(self, name, f"new-{gid}"))
    monkeypatch.setattr("hasim.plotting.rendering._LAST_FIGURE", {})
    with pytest.raises(RuntimeError, match="cannot read the SVG output of matplotlib"):
        render_moments(Cluster(2), (), (640, 250), LIGHT, lang="en")


def test_style_of_the_user_is_ignored_and_kept(monkeypatch: pytest.MonkeyPatch) -> None:
    def render() -> str:
        monkeypatch.setattr("hasim.plotting.rendering._LAST_FIGURE", {})
        svg, _, _ = render_moments(Session("tutorial"), (), (640, 250), LIGHT, lang="en")
        return svg

    plain = render()
    with style.context(["ggplot", {"axes.titleweight": "bold", "lines.dashed_pattern": [9, 9]}]):
        assert render() == plain
        assert rcParams["axes.titleweight"] == "bold"


def test_graph_of_some_resources_is_a_part_of_the_whole() -> None:
    session = Session("tutorial")
    session.run("node1", "crm configure location prefer web 50: node2")
    session.kill("httpd")
    whole = build_placement_graph(session, constraints=True)
    for resource in build_cluster_view(session).resources:
        part = build_placement_graph(session, constraints=True, only=[resource.id])
        assert nx.utils.graphs_equal(part, whole.subgraph([resource.id, *session.nodes]))
