"""Tests of `Cluster`, which compare it with a `Session` and with the real scheduler."""

import copy
import pickle
import re
import subprocess
import sys
import warnings
from collections.abc import Callable
from contextlib import suppress
from itertools import combinations, product
from pathlib import Path
from random import Random
from typing import Any

import numpy as np
import pytest
from hypothesis import given, note
from hypothesis import strategies as st

from hasim import INFINITY, Cluster, Session
from hasim.cib import Cib
from hasim.core.cluster import make_example
from hasim.core.simulate import partition
from tests.support import generate_seeds, require_program
from tests.support.cib_strategies import make_settings
from tests.support.scheduler_oracle import run_real

pytestmark = pytest.mark.filterwarnings("ignore:.*did not move", "ignore:.*another partition")
SCORES = (-INFINITY, -70, 30, 200, INFINITY)


def build_cluster(random: Random) -> Cluster:
    nodes = [f"node{number}" for number in range(1, random.randint(2, 5) + 1)]
    cluster, names = Cluster(nodes), ["db", "vip", "web", "mail"][: random.randint(1, 4)]
    for name in names:
        stickiness = random.choice([0, 1, 100, INFINITY])
        cluster.add_resource(name, migration_threshold=random.choice([1, 2, 3, INFINITY]), stickiness=stickiness)
    if len(names) > 1 and random.random() < 0.4:
        cluster.add_group("site", names[:2])
        names[:2] = ["site"]
    for name, node in product(names, nodes):
        if random.random() < 0.2:
            cluster.add_location(name, node, random.choice(SCORES))
    for first, then in combinations(names, 2):
        if random.random() < 0.3:
            cluster.add_colocation(then, first, random.choice(SCORES))
        if random.random() < 0.3:
            cluster.add_order(first, then)
    return cluster


def choose_action(random: Random, cluster: Cluster) -> tuple[Any, ...]:
    nodes = [node.name for node in cluster.nodes]
    node, resource = random.choice(nodes), random.choice(cluster.resources).id
    off = [name for name in nodes if cluster.get_node_state(name) == "off"]
    is_whole = not off and all(node.online for node in cluster.nodes)
    network = ("partition", random.sample(nodes, random.randint(1, len(nodes) - 1))) if is_whole else ("heal",)
    kill = ("kill", random.choice(list(cluster.running())))
    actions = [kill, kill, kill, network, network, ("cleanup", resource), ("unmove", resource)]
    actions += [("power", node, False), ("power", random.choice(off or nodes), bool(off))]
    return random.choice(
        [*actions, ("move", resource, node, random.random() < 0.5), ("standby", node), ("online", node)]
    )


def apply_action(target: Cluster | Session, verb: str, *arguments: Any) -> bool:
    """Apply an action, and return whether it was accepted."""
    if isinstance(target, Session) and verb in ("partition", "heal"):
        for pair in combinations(target.nodes, 2):
            if verb == "heal" or len(set(pair) & set(arguments[0])) == 1:
                target.fault("heal" if verb == "heal" else "cut", between=list(pair))
        return bool(target.settle())
    with suppress(ValueError):
        getattr(target, verb)(*arguments)
        return True
    return False


def compare_with_session(random: Random, log: Callable[[str], None] = note) -> None:
    cluster = build_cluster(random)
    session = Session.from_config(cluster)
    log(f"{cluster} {cluster.nodes} {cluster.constraints}")
    assert cluster.running() == session.running()
    for turn in range(8):
        action = choose_action(random, cluster)
        log(f"{cluster} {action}")
        assert apply_action(cluster, *action) == apply_action(session, *action)
        for attempt in range(3):  # A transition can change the scores, which a session notices at its next event.
            if cluster.running() != session.running():
                for node in session.nodes:
                    session.run(node, f"attrd_updater --name event --update {turn}.{attempt}")
                session.settle()
        for node in session.nodes:
            view = session.view(node)
            assert (view is None) == (cluster.get_node_state(node) == "off")
            if view is None:
                assert not cluster.has_quorum(node)
                continue
            assert cluster.has_quorum(node) == view.quorate
            for name in cluster.running():
                assert cluster.fail_count(name, node) == view.failcounts.get(name, {}).get(node, 0), (name, node)
        assert cluster.running() == session.running(), (cluster.running(), session.running())


@pytest.mark.slow
@make_settings(40)
@given(st.randoms(use_true_random=True))
def test_cluster_and_session_reach_same_state(random: Random) -> None:
    compare_with_session(random)


@pytest.mark.differential
@pytest.mark.exhaustive(sample=4)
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
        (lambda c: c.add_resource("db", migration_threshold=-1), "at least 0"),
        (lambda c: c.add_location("web", "a", float("nan")), "must be an integer"),
        (lambda c: c.add_group("site", "web"), "Expected a list"),
        (lambda c: c.add_group("site", ["web", "vipp"]), "Did you mean 'vip'"),
        (lambda c: c.add_colocation("web", "web"), "used twice"),
        (lambda c: c.partition(["a"], ["a", "b"]), "used twice"),
        (lambda c: c.partition(["d"]), "Unknown node"),
        (lambda c: c.power("d", on=False), "Unknown node"),
        (lambda c: c.power("a", on="off"), "True or False"),
    ],
)
def test_error_leaves_cluster_unchanged(call: Callable[[Cluster], None], message: str) -> None:
    cluster = make_example()
    before = cluster.cib()
    with pytest.raises(ValueError, match=message):
        call(cluster)
    assert cluster.cib() is before


@pytest.mark.parametrize("duplicate", [copy.copy, copy.deepcopy, lambda cluster: pickle.loads(pickle.dumps(cluster))])
def test_copy_is_independent(duplicate: Callable[[Cluster], Cluster]) -> None:
    cluster = make_example()
    other = duplicate(cluster)
    other.kill("web")
    assert (cluster.fail_count("web", "b"), other.fail_count("web", "b")) == (0, 1)


@pytest.mark.parametrize("duplicate", [lambda cluster: cluster, copy.copy, copy.deepcopy])
def test_changing_snapshot_does_not_affect_cluster(duplicate: Callable[[Cluster], Any]) -> None:
    cluster = make_example()
    cluster.add_location("web", "b", 10)
    cluster.add_order("vip", "web")
    before, other = cluster.cib().text(), duplicate(cluster)
    other.resources[0].stickiness = 99
    other.resources[0].active_on.clear()
    other.nodes[0].standby = True
    other.constraints[0].resource.active_on.clear()
    other.constraints[1].element.attributes["first"] = "web"
    assert (cluster.resources[0].stickiness, cluster.nodes[0].state) == (0, "online")
    assert cluster.running() == {"vip": ["a"], "web": ["b"]}
    assert cluster.cib().text() == before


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
    cluster = Cluster(list(nodes))
    cluster.add_resource("web", stickiness=100)
    session = Session.from_config(cluster)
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
    assert repr(cluster) == "<Cluster: vip stopped, web stopped; a off, b off, c off>"
    assert cluster._repr_html_().count("<td>powered off</td>") == 3
    with pytest.raises(ValueError, match="not running on any node"):
        cluster.standby("b")


@pytest.mark.slow
@pytest.mark.parametrize("nodes", ["ab", "abc"])
def test_session_resumes_with_node_powered_off(nodes: str) -> None:
    cluster = Cluster(list(nodes))
    cluster.add_resource("web")
    cluster.power("a", on=False)
    session = Session.from_config(cluster)
    assert (session.running(), session.view("a")) == ({"web": ["b"]}, None)
    session.power("a", on=True)
    assert session.view("a") is not None


def test_explanation_and_table_name_what_stops_resource() -> None:
    cluster = make_example()
    assert "ties" in str(cluster.why("web"))
    cluster.kill("web")
    cluster.add_order("vip", "web")
    for node in "abc":
        cluster.add_location("vip", node, -1)
    assert "at least 0" in str(cluster.why("vip"))
    assert "cannot start" in str(cluster.why("web"))
    cluster.partition("a", "b")
    assert "quorum" in str(cluster.why("web"))
    assert re.search("Stopped: vip, web.*<td>b</td><td>no quorum</td><td></td><td>web: 1", cluster._repr_html_())


@pytest.mark.slow
def test_move_without_effect_says_why() -> None:
    cluster = make_example()
    cluster.standby("c")
    with pytest.warns(UserWarning, match=r"c is not available \(standby\)"):
        cluster.move("web", "c")
    session = Session("tutorial")
    with pytest.warns(UserWarning, match="stickiness"):
        session.move("httpd", "node2")
    with warnings.catch_warnings(action="error"):
        session.move("httpd", "node2", force=True)


def test_numpy_arguments_give_plain_results() -> None:
    cluster = Cluster(np.array(["a", "b"]))
    cluster.add_resource(np.str_("web"), stickiness=np.float64(5))
    assert repr(cluster.running()) == "{'web': ['a']}"


def test_resource_names_are_case_sensitive() -> None:
    cluster = make_example()
    cluster.add_resource("Web")
    cluster.add_colocation("Web", "web")
    assert cluster.running()["Web"] == cluster.running()["web"]


def test_session_inherits_language() -> None:
    assert Session.from_config(Cluster(["a"], lang="ja")).lang == "ja"


def test_session_resumes_from_cluster() -> None:
    cluster = make_example()
    cluster.kill("web")
    cluster.partition(["b"])
    with warnings.catch_warnings(action="error"):
        session = Session.from_config(cluster)
    assert "fail-count=1" in str(session.status())
    assert not session.history
    assert not cluster.has_quorum("b")


@pytest.mark.parametrize("kind", ["placement", "failcounts", "history", "constraints", "transition"])
def test_plot_kind_selects_plot(kind: str) -> None:
    plot = Session.from_config(make_example()).plot
    assert plot(kind=kind).get_title() == getattr(plot, kind)().get_title() != ""


@pytest.mark.slow
def test_cluster_needs_only_standard_library() -> None:
    code = "from hasim.core.cluster import make_example; make_example().kill('web')"
    subprocess.run([sys.executable, "-S", "-c", code], cwd=Path(__file__).parents[2], check=True)
