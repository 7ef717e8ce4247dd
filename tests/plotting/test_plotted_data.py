"""Tests that plots agree with the tools in generated sessions. For lessons, see ``tests/lab/test_lessons.py``."""

import random
from itertools import product
from unittest.mock import patch

import pytest

from hasim.plotting.rendering import render_moments
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.palette import LIGHT
from hasim.views.timeline_series import Moment
from tests import support
from tests.support.input_strategies import start_session
from tests.support.plot_oracle import assert_plots_match

CASES = list(product(["fenced 2.1", "tutorial 1.1", "rich 2.1"], support.generate_seeds(2)))


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("cluster", "seed"), CASES)
def test_plots_match_tools_after_every_step(cluster: str, seed: int) -> None:
    session, rng = start_session(cluster), random.Random(f"{cluster} {seed}")
    for kind in rng.sample(["fence", "reboot", "split", "cleanup", "power"], 5):
        node, peer = rng.sample(session.nodes, 2)
        victims = [(name, at) for name, nodes in session.running().items() for at in nodes if name != "switch"]
        if victims:  # Cause a failure first, so that there is a fail count for the fault to affect.
            resource, node = rng.choice(victims)
            peer = rng.choice([other for other in session.nodes if other != node])
            session.kill(resource, node)
        links = [[node, other] for other in session.nodes if other != node]
        pause = {"wait": rng.choice([0.5, 3, 12, 40])}
        inputs = {
            "fence": [{"at": peer, "run": f"stonith_admin --reboot {node}"}],
            "reboot": [{"at": node, "run": "reboot"}, pause],
            "split": [
                *({"fault": "cut", "between": link} for link in links),
                pause,
                *({"fault": "heal", "between": link} for link in links),
            ],
            "cleanup": [{"at": peer, "run": "crm_resource --cleanup"}],
            "power": [{"fault": "power-off", "node": node}, pause, {"fault": "power-on", "node": node}],
        }[kind]
        for data in (*inputs, {"settle": True}, {"at": node, "run": "systemctl start pacemaker; sleep 30"}):
            session.apply(data)
    assert session.replay.timeline().fail_counts
    for position in range(len(session.history) + 1):
        session.replay.seek(position)
        assert_plots_match(session)
    for position in range(len(session.history) // 2, len(session.history) + 1):
        session.replay.seek(position)
        arguments = session, [Moment(session.world.time, build_cluster_view(session))], (640, 245), LIGHT
        recent = render_moments(*arguments, lang="en")[:2]
        with patch.object(type(session.replay), "timeline", return_value=session.replay.timeline()):
            assert render_moments(*arguments, lang="en")[:2] == recent  # Reading only the recent past changes nothing.
