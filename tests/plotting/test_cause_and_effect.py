"""Tests that the Board's timeline draws the start of an outage closer to the previous action than to the next one."""

import random
from collections.abc import Iterator
from itertools import pairwise, product

import pytest

from hasim import Session
from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import CSS_DPI, open_figure
from tests import support
from tests.plotting.test_lesson_steps import RECORDED_LESSONS, iter_steps
from tests.support.input_strategies import start_session

pytestmark = pytest.mark.slow

SERVICES = {"fenced 2.1": "one", "tutorial 1.1": "httpd", "rich 2.1": "web"}
CASES = list(product(SERVICES, support.generate_seeds(4)))


def measure_outages(session: Session, lang: str = "en") -> Iterator[float]:
    """Yield where each red bar begins between the lines of two actions, from 0 to 1, on a narrow and a wide plot."""
    for width in (370, 900):
        with open_figure() as figure:
            plot_recent(session, figure, (width / CSS_DPI, 245 / CSS_DPI), lang, only="failcounts")
        (ax,) = figure.axes
        actions = sorted(line.get_xdata()[0] for line in ax.lines if line.get_gid() == "action")
        # The positions of the lines are rounded to 0.01.
        starts = [bar.get_x() + 0.01 for bar in ax.patches if bar.get_gid().endswith("client:down")]
        for (left, right), start in product(pairwise(actions), starts):
            if left <= start < right:
                yield (start - left) / (right - left)


def test_outage_is_drawn_at_stop_and_not_at_repair() -> None:
    session = Session("tutorial")
    for verb in ("stop", "start"):
        session.run("node1", f"crm -w resource {verb} vip")
    assert [position < 0.2 for position in measure_outages(session)] == [True, True]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lesson", RECORDED_LESSONS)
def test_outages_of_lesson_are_next_to_their_causes(lesson: str) -> None:
    for cell, session, lang in iter_steps(lesson):
        assert max(measure_outages(session, lang), default=0) < 0.5, cell


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("cluster", "seed"), CASES)
def test_outages_of_random_session_are_next_to_their_causes(cluster: str, seed: int) -> None:
    session, rng = start_session(cluster), random.Random(f"{cluster} {seed}")
    service = SERVICES[cluster]
    positions: list[float] = []
    for _ in range(5):
        node = rng.choice(session.running()[service] or session.nodes)
        commands = [
            (f"crm resource stop {service}", f"crm resource start {service}"),
            (f"crm node standby {node}", f"crm node online {node}"),
            (f"crm_resource --force-stop -r {service}", "crm_resource --cleanup"),
        ]
        pairs = [[{"at": node, "run": line} for line in lines] for lines in commands]
        pairs.append([{"fault": kind, "node": node} for kind in ("unplug", "plug")])
        for data in rng.choice(pairs):
            session.apply(data)
            session.wait(rng.choice([0.5, 3, 12, 40, 400]))
        positions += measure_outages(session)
    assert max(positions) < 0.5
