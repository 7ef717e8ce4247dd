"""Tests that a Python call leaves only the configuration that it was asked for."""

import random
from typing import Any

import pytest

from hasim import Cluster
from hasim.core.errors import UnknownNameError

SETTINGS = {
    "preferred_node": "node2",
    "stickiness": 100,
    "migration_threshold": 2,
    "failure_timeout": 600,
    "monitor_interval": 30,
    "on_fail": "restart",
}
LINES = [
    *(f"crm resource {verb} {name}" for verb in ("stop", "start", "restart") for name in ("g", "a", "b")),
    *(f"pcs resource {verb} {name}" for verb in ("disable", "enable", "restart") for name in ("g", "a", "b")),
    *(f"crm resource move g {node}" for node in ("node1", "node2")),
    "crm resource clear g",
]


def create_group(route: str, settings: dict[str, Any], tools: str) -> Cluster:
    """Return a group whose settings were given to the constructor, to add_resource, or to configure."""
    cluster = Cluster(2, **(settings if route == "constructor" else {}))
    cluster.replay.tools = tools
    for name in "ab":
        cluster.add_resource(name, **(settings if route == "add_resource" else {}))
    cluster.add_group("g", ["a", "b"])
    if route == "configure":
        cluster.configure(**settings)
    return cluster


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("seed", range(5))
@pytest.mark.parametrize("name", SETTINGS)
def test_typed_commands_have_the_same_result_however_a_setting_was_given(name: str, seed: int) -> None:
    rng = random.Random(f"{name} {seed}")
    tools = rng.choice(["crm", "pcs", "low"])
    lines = rng.choices(LINES, k=6)
    results = []
    for route in ("constructor", "add_resource", "configure"):
        cluster = create_group(route, {name: SETTINGS[name]}, tools)
        steps = []
        for line in lines:
            status = cluster.run("node1", line).exit
            cluster.settle()
            steps.append((line, status, cluster.running()))
        results.append(steps)
    assert results[0] == results[1] == results[2]


@pytest.mark.parametrize("route", ["constructor", "add_resource", "configure"])
@pytest.mark.parametrize(("stickiness", "node"), [(75, "node2"), (125, "node1")])
def test_preference_of_a_group_has_the_same_weight_on_every_route(route: str, stickiness: int, node: str) -> None:
    cluster = create_group(route, {"preferred_node": "node2", "stickiness": stickiness}, "crm")
    cluster.run("node1", "crm --wait resource move g node1; crm --wait resource clear g")
    assert cluster.running()["a"] == [node]


@pytest.mark.parametrize("tools", ["crm", "pcs", "low"])
def test_resource_starts_on_its_preferred_node_and_keeps_no_target_role(tools: str) -> None:
    cluster = create_group("add_resource", {"preferred_node": "node2", "stickiness": "INFINITY"}, tools)
    assert cluster.running() == {"a": ["node2"], "b": ["node2"]}
    assert "target-role" not in cluster.run("node1", "crm configure show").stdout
    cluster.run("node1", "crm --wait resource stop g")
    assert cluster.running() == {"a": [], "b": []}


@pytest.mark.parametrize("tools", ["crm", "pcs", "low"])
def test_cleanup_without_a_resource_cleans_up_all(tools: str) -> None:
    cluster = Cluster(2)
    for name in ("a", "b"):
        cluster.add_resource(name)
        cluster.kill(name)
    assert cluster.fail_count("a", "node1") == cluster.fail_count("b", "node2") == 1
    cluster.cleanup(node="node2", tools=tools)
    assert (cluster.fail_count("a", "node1"), cluster.fail_count("b", "node2")) == (1, 0)
    cluster.kill("b")
    cluster.cleanup(tools=tools)
    assert cluster.view().failcounts == {}
    assert not any(cluster.what_if(monitor_interval=20).alternative.view().failcounts)
    with pytest.raises(UnknownNameError):
        cluster.cleanup(node="node9")
