"""Tests for the arrangement of the placement graph and the timeline."""

import pytest

from hasim import Session
from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import CSS_DPI, open_figure


@pytest.mark.parametrize(
    ("width", "height", "is_stacked"), [(406, 373, True), (350, 300, True), (406, 299, False), (460, 373, False)]
)
def test_narrow_plots_are_stacked_if_there_is_room(width: int, height: int, is_stacked: bool) -> None:
    with open_figure() as figure:
        plot_recent(Session("tutorial"), figure, (width / CSS_DPI, height / CSS_DPI), "en")
    graph, timeline = figure.axes
    assert (timeline.bbox.y1 < graph.bbox.y0) == is_stacked
