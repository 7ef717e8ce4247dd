"""Tests of `ClusterModel`, which compare it with `Cluster` and with the real scheduler."""

import copy
import pickle
import re
import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress
from itertools import combinations, product
from operator import methodcaller
from pathlib import Path
from random import Random
from typing import Any

import pytest
from hypothesis import given, note
from hypothesis import strategies as st

from hasim import INFINITY, Cluster, Session
from hasim.core.cib import Cib
from hasim.core.cluster import ClusterModel, make_example
from hasim.core.moves import is_from_move
from hasim.core.simulate import partition
from tests.support import generate_seeds, require_program
from tests.support.cib_strategies import make_settings
from tests.support.scheduler_oracle import run_real

pytestmark = pytest.mark.filterwarnings("ignore:.*did not move", "ignore:.*another partition")
SCORES = (-INFINITY, -70, 30, 200, INFINITY)


def choose_configuration(random: Random) -> tuple[list[str], list[Callable[[Any], None]]]:
    """Return node names, and the calls that build a random cluster on them."""
    nodes = [f"node{number}" for number in range(1, random.randint(2, 5) + 1)]
    names = ["db", "vip", "web", "mail"][: random.randint(1, 4)]
    calls: list[Callable[[Any], None]] = []
    for name in names:
        stickiness, threshold = random.choice([0, 1, 100, INFINITY]), random.choice([1, 2, 3, INFINITY])
        calls.append(methodcaller("add_resource", name, migration_threshold=threshold, stickiness=stickiness))
    if len(names) > 1 and random.random() < 0.4:
        calls.append(methodcaller("add_group", "site", names[:2]))
        names[:2] = ["site"]
    for name, node in product(names, nodes):
        if random.random() < 0.2:
            calls.append(methodcaller("add_location", name, node, random.choice(SCORES)))
    for first, then in combinations(names, 2):
        if random.random() < 0.3:
            calls.append(methodcaller("add_colocation", then, first, random.choice(SCORES)))
        if random.random() < 0.3:
            calls.append(methodcaller("add_order", first, then))
    return nodes, calls


def build_cluster(random: Random) -> ClusterModel:
    nodes, calls = choose_configuration(random)
    cluster = ClusterModel(nodes)
    for call in calls:
        call(cluster)
    return cluster


def choose_action(random: Random, cluster: ClusterModel) -> tuple[Any, ...]:
    nodes = list(cluster.nodes)
    node, resource = random.choice(nodes), random.choice(list(cluster._main.state.by_id))
    off = [name for name in nodes if cluster.get_node_state(name) == "off"]
    is_whole = not off and all(node.online for node in cluster._main.state.nodes)
    network = ("partition", random.sample(nodes, random.randint(1, len(nodes) - 1))) if is_whole else ("heal",)
    kill = ("kill", random.choice(list(cluster.running())))
    actions = [kill, kill, kill, network, network, ("cleanup", resource), ("unmove", resource)]
    actions += [("power", node, False), ("power", random.choice(off or nodes), bool(off))]
    return random.choice(
        [*actions, ("move", resource, node, random.random() < 0.5), ("standby", node), ("online", node)]
    )


def apply_action(target: ClusterModel | Session, verb: str, *arguments: Any) -> bool:
    """Apply an action, and return whether it was accepted."""
    with suppress(ValueError):
        getattr(target, verb)(*arguments)
        return True
    return False


def list_locations(cib: Cib | None) -> list[tuple[str, ...]]:
    """Return the location constraints, with the IDs of those from moves, which the tools do not choose freely."""
    assert cib is not None
    return sorted(
        (each.id if is_from_move(each.id) else "", *(each.get(key) or "" for key in ("rsc", "node", "score", "role")))
        for each in cib.constraints.all("rsc_location")
    )


def assert_same_state(model: ClusterModel, cluster: Cluster) -> None:
    for _ in range(3):  # A transition can change the scores, which a `Cluster` notices only at its next event.
        if model.running() != cluster.running():
            for node in cluster.nodes:
                cluster.run(node, f"attrd_updater --name event --update {len(cluster.history)}")
            cluster.settle()
    assert model.running() == cluster.running()
    for node in cluster.nodes:
        assert (model.get_node_state(node) == "off") == (cluster.view(node) is None)
        assert model.has_quorum(node) == cluster.has_quorum(node)
        if cluster.view(node) is not None:
            assert list_locations(model._get_partition(node).cib) == list_locations(cluster.cib(node))
            for name in model._main.state.by_id:
                assert model.fail_count(name, node) == cluster.fail_count(name, node), (name, node)


def play_on_both(random: Random, log: Callable[[str], None] = note) -> None:
    nodes, calls = choose_configuration(random)
    model, cluster = ClusterModel(nodes), Cluster(nodes)
    for call in calls:
        log(f"{model} {call}")
        call(model)
        call(cluster)
        assert_same_state(model, cluster)
    for _ in range(8):
        action = choose_action(random, model)
        log(f"{model} {action}")
        is_split_brain = any(len(hosts) > 1 for hosts in model.running().values())
        assert apply_action(model, *action) == apply_action(cluster, *action)
        if action == ("heal",) and is_split_brain and model.running() != cluster.running():
            # The election decides which node keeps a resource, so only the number of copies must agree.
            for name, hosts in model.running().items():
                assert len(hosts) == len(cluster.running()[name])
            return
        assert_same_state(model, cluster)


@pytest.mark.slow
@make_settings(40)
@given(st.randoms(use_true_random=True))
def test_same_calls_give_same_state_as_in_cluster(random: Random) -> None:
    play_on_both(random)


@pytest.mark.parametrize("create", [ClusterModel, Cluster])
def test_killing_a_group_counts_one_failure(create: Callable[[list[str]], ClusterModel | Cluster]) -> None:
    cluster = create(["a", "b"])
    cluster.add_resource("vip")
    cluster.add_resource("web")
    cluster.add_group("site", ["vip", "web"])
    cluster.kill("site")
    assert [cluster.fail_count(name, "a") for name in ("site", "vip", "web")] == [1, 1, 0]


@pytest.mark.differential
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("seed", generate_seeds(30))
def test_real_scheduler_reaches_same_placement(seed: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """crm_simulate gets each CIB that an action produces, and must end its transition with the same placement."""
    program, random, path = require_program("crm_simulate"), Random(seed), tmp_path / "cib.xml"
    cluster, schedule, inputs = build_cluster(random), vars(partition)["schedule"], []

    def record(cib: Cib, now: int) -> Any:
        inputs.append(cib)
        return schedule(cib, now)

    def settle_and_compare(members: list[str], cib: Cib) -> Any:
        inputs.clear()
        result = partition.settle_partition(members, cib)
        for before, after in zip(inputs, [*inputs[1:], inputs[-1]], strict=True):
            path.write_text(before.text(), encoding="utf-8")
            _, status = run_real(program, ["-x", str(path), "-S"]).stdout.split("Revised Cluster Status")
            expected = {(leaf.id, node.name) for leaf in schedule(after, 0).cluster.leaves() for node in leaf.active_on}
            assert set(re.findall(r"(\w+)\s+\(ocf.*Started (\w+)", status)) == expected
        return result

    monkeypatch.setattr(partition, "schedule", record)
    monkeypatch.setattr("hasim.core.cluster.settle_partition", settle_and_compare)
    cluster.heal()
    assert inputs
    for _ in range(6):
        apply_action(cluster, *choose_action(random, cluster))


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda c: c.kill("wbe"), "Did you mean 'web'"),
        (lambda c: c.kill("web", "a"), "not running on a"),
        (lambda c: c.move("web", "B"), "Did you mean 'b'"),
        (lambda c: c.move("web", "b"), "already running"),
        (lambda c: c.add_resource("web"), "'web' is used twice"),
        (lambda c: c.add_resource("my web"), "not a valid name"),
        (lambda c: c.add_resource("db", migration_threshold=-1), "from 0 to INFINITY"),
        (lambda c: c.add_location("web", "a", float("nan")), "must be an integer"),
        (lambda c: c.add_group("site", "web"), "Expected a list"),
        (lambda c: c.add_group("site", ["web", "vipp"]), "Did you mean 'vip'"),
        (lambda c: c.add_colocation("web", "web"), "colocated with itself"),
        (lambda c: c.add_order("web", "web"), "after itself"),
        (lambda c: c.partition(["a"], ["a", "b"]), "used twice"),
        (lambda c: c.partition(["d"]), "Unknown node"),
        (lambda c: c.power("d", on=False), "Unknown node"),
        (lambda c: c.power("a", on="off"), "True or False"),
    ],
)
def test_error_leaves_cluster_unchanged(call: Callable[[ClusterModel], None], message: str) -> None:
    cluster = make_example()
    before = cluster.cib()
    with pytest.raises(ValueError, match=message):
        call(cluster)
    assert cluster.cib() is before


@pytest.mark.parametrize("duplicate", [copy.copy, copy.deepcopy, lambda cluster: pickle.loads(pickle.dumps(cluster))])
def test_copy_is_independent(duplicate: Callable[[ClusterModel], ClusterModel]) -> None:
    cluster = make_example()
    other = duplicate(cluster)
    other.kill("web")
    assert (cluster.fail_count("web", "b"), other.fail_count("web", "b")) == (0, 1)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "script", "hosts"),
    [
        ("abc", "kill web, off a, on a", ["b"]),
        ("abc", "off a, off b", []),
        ("abc", "off c, partition a, on c", ["b"]),
        ("abc", "partition c, off a, heal", ["b"]),
        ("abc", "off c, standby a, off a, off b, on c, on a", ["c"]),
        ("ab", "off a", ["b"]),
        ("ab", "off a, off b, on a", []),
        ("ab", "off a, off b, on a, on b, off a", ["b"]),
        ("ab", "partition a, off a, on a", ["b"]),
    ],
)
def test_power_has_same_effect_as_in_session(nodes: str, script: str, hosts: list[str]) -> None:
    cluster = ClusterModel(list(nodes))
    cluster.add_resource("web", stickiness=100)
    session = Session.from_config(cluster.cib().text())
    for verb, *arguments in map(str.split, script.split(", ")):
        action = ("power", *arguments, verb == "on") if verb in ("on", "off") else (verb, *arguments)
        assert apply_action(cluster, *action)
        assert apply_action(session, *action)
        assert cluster.running() == session.running()
        for node in nodes:
            view = session.view(node)
            assert cluster.has_quorum(node) == bool(view and view.quorate)
            assert cluster.fail_count("web", node) == (view.failcounts.get("web", {}).get(node, 0) if view else 0)
    assert cluster.running()["web"] == hosts


def test_cluster_without_power_shows_state_and_rejects_changes() -> None:
    cluster = make_example()
    for node in "abc":
        cluster.power(node, on=False)
    assert repr(cluster) == "<ClusterModel: vip stopped, web stopped; a off, b off, c off>"
    with pytest.raises(ValueError, match="not running on any node"):
        cluster.standby("b")


@pytest.mark.slow
def test_resource_names_are_case_sensitive() -> None:
    cluster = make_example()
    cluster.add_resource("Web")
    cluster.add_colocation("Web", "web")
    assert cluster.running()["Web"] == cluster.running()["web"]


def test_cluster_needs_only_standard_library() -> None:
    code = "from hasim.core.cluster import make_example; make_example().kill('web')"
    subprocess.run([sys.executable, "-S", "-c", code], cwd=Path(__file__).parents[2], check=True)
