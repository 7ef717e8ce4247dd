"""The fail count timeline follows the resource that the latest episode concerned."""

import pytest

from hasim import Cluster
from hasim.views.timeline_series import ResourceSelection, choose_resource
from tests.support.plot_oracle import read_current

NODES = {"web": "a", "db": "b", "queue": "c"}


@pytest.fixture
def cluster() -> Cluster:
    cluster = Cluster(list(NODES.values()))
    for name, node in NODES.items():
        cluster.add_resource(name, preferred_node=node)
    return cluster


def test_plot_shows_fail_counts_of_last_killed_resource(cluster: Cluster) -> None:
    for name in ("web", "web", "queue", "db"):
        cluster.kill(name)
    ax = cluster.plot.failcounts()
    assert read_current(ax, "count") == {NODES["db"]: "1"}


def test_choice_follows_each_action(cluster: Cluster) -> None:
    for name in ("db", "queue", "web", "db"):
        cluster.kill(name)
        assert choose_resource(cluster.replay.timeline()) == name
    cluster.cleanup("queue")
    assert choose_resource(cluster.replay.timeline()) == "queue"
    cluster.standby(NODES["db"])
    assert choose_resource(cluster.replay.timeline()) == "db"


def test_selection_lasts_until_another_resource_fails(cluster: Cluster) -> None:
    cluster.kill("web")
    selection = ResourceSelection("queue", cluster.time)
    assert choose_resource(cluster.replay.timeline(), selection) == "queue"
    cluster.kill("db")
    assert choose_resource(cluster.replay.timeline(), selection) == "db"
