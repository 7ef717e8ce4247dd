"""The Board reuses its figure and its artists, which must not show in the image."""

import pytest

from hasim import Cluster
from hasim.plotting import _artists
from hasim.plotting.rendering import render_moments
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.palette import LIGHT
from hasim.views.timeline_series import Moment


def test_reused_figure_equals_a_fresh_one(monkeypatch: pytest.MonkeyPatch) -> None:
    cluster = Cluster(["a", "b"], migration_threshold=3)
    cluster.add_resource("web")
    moments: list[Moment] = []

    def render() -> str:
        svg, _, _ = render_moments(cluster, moments, (640, 250), LIGHT, lang="en")
        return svg

    for _ in range(3):
        cluster.kill("web")
        moments.append(Moment(cluster.world.time, build_cluster_view(cluster)))
        reused = render()
    assert reused.count(">kill</text>") == 3  # Marks that look the same need an artist each.

    monkeypatch.setattr("hasim.plotting.rendering._LAST_FIGURE", {})
    monkeypatch.setattr(_artists, "_reuse_artist", _artists._reuse_artist.__wrapped__)
    monkeypatch.setattr(_artists, "_reuse_graph_mark", _artists._draw_graph_mark)
    assert render() == reused
