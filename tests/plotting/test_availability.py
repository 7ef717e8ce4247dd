"""The downtime chart and its command-line option."""

from dataclasses import replace
from pathlib import Path

import pytest

from hasim import Session
from hasim.analysis.availability import estimate_availability
from hasim.analysis.availability.estimate import ConfidenceInterval
from hasim.cli import main
from hasim.plotting.availability import plot_availability
from tests.plotting.inspection import find_defects

CONFIGURATION = (
    "node 1: node1\nnode 2: node2\nprimitive app Dummy op monitor interval=10s\nproperty stonith-enabled=false\n"
)


def test_bars_show_mean_downtime() -> None:
    estimate = estimate_availability(Session("tutorial"), years=2, seed=1)
    ax = plot_availability([("a", estimate), ("b", estimate)], lang="ja")
    assert [bar.get_width() for bar in ax.patches] == pytest.approx([estimate.services[0].hours_down.mean] * 2)
    assert find_defects(ax.figure) == []


def test_error_bars_span_the_confidence_interval() -> None:
    estimate = estimate_availability(Session("tutorial"), years=2, seed=1)
    service = replace(estimate.services[0], hours_down=ConfidenceInterval(mean=4, low=3, high=7))
    ax = plot_availability([("a", replace(estimate, services=(service,)))])
    [segment] = ax.collections[0].get_segments()
    assert list(segment[:, 0]) == pytest.approx([3, 7])


def test_command_saves_chart_with_alt_text(tmp_path: Path) -> None:
    source, target = tmp_path / "cluster.crm", tmp_path / "chart.svg"
    source.write_text(CONFIGURATION, encoding="utf-8")
    assert main(["availability", str(source), "--years", "2", "-o", str(target)]) == 0
    assert "<title>app is down for" in target.read_text(encoding="utf-8")
