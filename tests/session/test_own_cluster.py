"""Tests of building and configuring a `Cluster` or a `Session` from Python."""

import copy
import pickle
import re
import warnings
from collections.abc import Callable
from typing import Any

import numpy as np
import pytest

from hasim import INFINITY, Cluster, Session
from hasim.core.settings import get_settings
from hasim.lab import Board
from hasim.replay.editing.settings import read_setting
from hasim.replay.log.verbs import get_actions

VALUES = {
    "migration_threshold": (1, INFINITY),
    "failure_timeout": (30, 0),
    "monitor_interval": (3, 20),
    "stickiness": (50, -5),
    "preferred_node": ("node2", "node1", None),
    "no_quorum_policy": ("freeze", "stop"),
    "fencing": (True, False, True),
}
EDITIONS = [(tools, dialect) for dialect in ("2.1", "1.1", "3.0") for tools in ("crm", "pcs")]


@pytest.fixture(scope="module")
def example() -> Cluster:
    cluster = Cluster(["a", "b", "c"])
    cluster.add_resource("vip")
    cluster.add_resource("web", migration_threshold=3)
    cluster.add_colocation("web", "vip")
    return cluster


@pytest.fixture
def cluster(example: Cluster) -> Cluster:
    return example.fork()


def test_board_and_tables_share_history_with_cluster(cluster: Cluster) -> None:
    assert cluster.downtime().empty
    board = Board(cluster, autosave=False)
    cluster.kill("web")
    board.kill("web")
    board.kill("web")
    assert cluster.running() == {"vip": ["b"], "web": ["b"]}
    assert len(cluster.downtime("web")) == cluster.fail_count("web", "a") == 3
    for _ in range(4):
        board.undo()
    assert cluster.constraints == ()
    assert cluster.failcounts().empty
    cluster.add_resource("db")
    board.kill("db")
    assert cluster.downtime()["resource"].tolist() == ["db"]


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("resource", [None, "web", "httpd"])
@pytest.mark.parametrize(("tools", "dialect"), EDITIONS)
def test_every_setting_takes_effect(tools: str, dialect: str, resource: str | None) -> None:
    session = Session("tutorial", dialect=dialect)
    session.replay.tools = tools
    session.configure("httpd", migration_threshold=7, stickiness=7)
    for name, setting in get_settings().items():
        for value in VALUES.get(name, [*setting.typical, setting.default]):
            session.configure(resource, **{name: value})
            assert set(read_setting(session.world, name, resource).values()) == {value}, name
    session.partition(["node1"])
    assert len(session.running()["httpd"]) == 1
    assert len(session.replay.timeline().fencings) == 1


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("tools", "dialect"), EDITIONS)
def test_everything_that_was_added_can_be_removed(tools: str, dialect: str) -> None:
    session = Session("tutorial", dialect=dialect)
    session.replay.tools = tools
    session.add_resource("db", preferred_node="node1")
    session.add_resource("mail")
    assert session.running()["db"] == ["node1"]
    session.add_colocation("mail", "web", -INFINITY)
    session.add_order("db", "web")
    session.add_location("mail", "node1", -50)
    session.remove_constraint("mail", "node1")
    session.remove_resource("db")
    assert session.downtime("web").empty
    session.add_resource("db")
    session.add_group("office", ["db", "mail"])
    session.remove_resource("office")
    assert session.running()["db"]
    session.remove_constraint(session.constraints["web_location"])
    for name in ("ping", "vip", "httpd", "db", "mail"):
        session.remove_resource(name)
    assert session.resources == session.constraints == ()


def test_settings_for_all_resources_reach_later_ones() -> None:
    cluster = Cluster(["a", "b"], monitor_interval=5, preferred_node="b", stickiness=INFINITY)
    cluster.add_resource("web")
    assert cluster.running() == {"web": ["b"]}
    assert (cluster.resources["web"].monitor_interval, cluster.resources[0].stickiness) == (5, INFINITY)


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda c: c.configure(stickiness=1, no_quorum_policy="halt"), "'ignore', 'freeze', 'stop'"),
        (lambda c: c.configure(threshold=1), "Did you mean 'migration_threshold'"),
        (lambda c: c.configure("wbe", stickiness=1), "Did you mean 'web'"),
        (lambda c: c.configure(monitor_interval=0), "seconds from 1 to"),
        (lambda c: c.configure(preferred_node="d"), "'a', 'b', 'c', None"),
        (lambda c: c.configure(fencing="off"), "False, True"),
        (lambda c: c.add_resource("db", migration_threshold=-1), "0 to INFINITY"),
        (lambda c: c.add_resource("db", fencing=True), "Unknown setting"),
        (lambda c: c.add_resource("web"), "used twice"),
        (lambda c: c.add_resource("a"), "used twice"),
        (lambda c: c.remove_constraint("web", "a"), "colocation-web-vip"),
        (lambda c: c.remove_resource("db"), "Unknown resource"),
        (lambda c: c.partition(["a"], ["a", "b"]), "used twice"),
    ],
)
def test_error_changes_nothing(cluster: Cluster, call: Callable[[Cluster], None], message: str) -> None:
    before = cluster.world
    with pytest.raises(ValueError, match=message):
        call(cluster)
    assert cluster.world is before


def test_assignment_to_resource_names_method(cluster: Cluster) -> None:
    assert "a" in cluster.nodes
    assert "web" in cluster.resources
    with pytest.raises(AttributeError, match=r"configure\('web', stickiness=5\)"):
        cluster.resources["web"].stickiness = 5
    with pytest.raises(AttributeError, match=r"configure\(fencing=True\)"):
        cluster.fencing = True


@pytest.mark.slow
@pytest.mark.parametrize("tools", ["crm", "pcs"])
def test_imported_sets_and_role_monitors_survive_changes(tools: str) -> None:
    cluster = Cluster.from_config(
        "property stonith-enabled=false\nprimitive a Dummy\nprimitive b Dummy\nprimitive c Dummy\n"
        "colocation together inf: a b c\nprimitive db ocf:pacemaker:Stateful "
        "op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted\n"
        "clone dbs db meta promotable=true"
    )
    cluster.replay.tools = tools
    cluster.add_resource("web")
    for seconds in (11, 5, 6):
        cluster.configure(monitor_interval=seconds)
        assert set(read_setting(cluster.world, "monitor_interval").values()) == {seconds}
        assert {op.get("role") for op in cluster.cib().by_id("db").walk()} >= {"Promoted", "Unpromoted"}
    cluster.remove_resource("b")
    assert set(cluster.constraints["together"].resources) == {"a", "c"}


@pytest.mark.slow
@pytest.mark.parametrize(
    "duplicate",
    [
        copy.deepcopy,
        lambda cluster: pickle.loads(pickle.dumps(cluster)),
        lambda cluster: Cluster.loads(cluster.dumps()),
        Session.from_config,
        Cluster.from_config,
    ],
)
def test_copy_is_independent(cluster: Cluster, duplicate: Callable[[Cluster], Any]) -> None:
    cluster.kill("web")
    with warnings.catch_warnings(action="error"):
        other = duplicate(cluster)
    other.kill("web")
    assert (cluster.fail_count("web", "a"), other.fail_count("web", "a")) == (1, 2)


def test_partition_replaces_earlier_one_on_every_link() -> None:
    session = Session("two-servers", nodes=["a", "b", "c"], links=2)
    session.partition(["a"])
    session.partition(["c"])
    assert [session.has_quorum(node) for node in "abc"] == [True, True, False]
    session.undo()
    assert [session.has_quorum(node) for node in "abc"] == [False, True, True]


@pytest.mark.slow
def test_explanation_of_split_brain_names_both_nodes() -> None:
    cluster = Cluster(["ash", "elm"])
    cluster.add_resource("web")
    cluster.partition(["ash"])
    assert cluster.running() == {"web": ["ash", "elm"]}
    assert re.search("ash.*elm", str(cluster.why("web")).splitlines()[0])


def test_table_shows_what_stops_resources(cluster: Cluster) -> None:
    cluster.kill("web")
    cluster.partition("a", "b")
    assert re.search("Stopped: vip, web.*<td>a</td><td>no quorum</td><td></td><td>web: 1", cluster._repr_html_())


@pytest.mark.slow
def test_move_without_effect_says_why() -> None:
    session = Session("tutorial")
    with pytest.warns(UserWarning, match="stickiness"):
        session.move("httpd", "node2")
    with warnings.catch_warnings(action="error"):
        session.move("httpd", "node2", force=True)


@pytest.mark.parametrize("count", [1, np.int64(2)])
def test_number_of_nodes_stands_for_their_names(count: Any) -> None:
    assert Cluster(count).replay.header == Cluster(["node1", "node2"][:count]).replay.header


@pytest.mark.parametrize("count", [0, -1, 17, 10**12])
def test_number_of_nodes_is_limited(count: int) -> None:
    with pytest.raises(ValueError, match=f"from 1 to 16, not {count}"):
        Cluster(count)


def test_numpy_arguments_can_be_saved() -> None:
    cluster = Cluster(np.array(["a", "b"]))
    cluster.add_resource(np.str_("web"), stickiness=np.float64(5))
    cluster.configure(monitor_interval=np.int64(5), fencing=np.False_)
    cluster.wait(np.int64(5))
    assert repr(Cluster.loads(cluster.dumps()).running()) == "{'web': ['a']}"


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["placement", "failcounts", "history", "constraints", "transition"])
def test_plot_kind_selects_plot(cluster: Cluster, kind: str) -> None:
    assert cluster.plot(kind=kind).get_title() == getattr(cluster.plot, kind)().get_title() != ""


@pytest.mark.slow
@pytest.mark.parametrize("names", [["web"], ["vip", "web", "db"]])
@pytest.mark.parametrize("interval", [4, 10, 30])
def test_kill_costs_half_of_monitor_interval(names: list[str], interval: int) -> None:
    cluster = Cluster(["a", "b"], monitor_interval=interval)
    for name in names:
        cluster.add_resource(name)
    for _ in range(3):
        cluster.kill("web")
    assert cluster.downtime("web")["seconds"].tolist() == pytest.approx([interval / 2] * 3, abs=0.3)
    assert "web" in Session.from_config(cluster).plot.failcounts().get_title()


@pytest.mark.parametrize("create", [lambda: Cluster(["a"]), lambda: Session("bare")], ids=["Cluster", "Session"])
def test_tab_completion_shows_only_user_api(create: Callable[[], Session]) -> None:
    session = create()
    names = {name for name in dir(session) if not name.startswith("_")}
    machinery = {name for name in dir(session.replay) if not name.startswith("_")}
    assert len(names - get_actions().keys()) <= 65
    assert names.isdisjoint(machinery)
    assert {"tick", "seek", "adopt", "redo_stack"} <= machinery


def test_tables_select_a_resource() -> None:
    cluster = Cluster(2)
    for name in ("vip", "web", "db"):
        cluster.add_resource(name)
    cluster.add_group("site", ["vip", "web"])
    cluster.kill("db")
    cluster.kill("web")
    assert cluster.failcounts("web")["resource"].to_dict() == {0: "web"}
    assert cluster.failcounts("site").equals(cluster.failcounts("web"))
    assert cluster.failcounts("vip").empty
    assert set(cluster.placement("site")["resource"]) == {"vip", "web"}
    for table in (cluster.failcounts, cluster.placement):
        with pytest.raises(ValueError, match="wbe"):
            table("wbe")
    with pytest.raises(TypeError, match="resource='web'"):
        cluster.plot.failcounts("web")


def test_resources_and_constraints_print_as_tables() -> None:
    cluster = Cluster(2)
    assert repr(cluster.constraints) == "()"
    cluster.add_resource("web", stickiness=INFINITY)
    cluster.ban("web", "node1")
    assert repr(cluster.constraints).splitlines() == [
        "id                    kind      resources  node   score",
        "cli-ban-web-on-node1  location  web        node1  -INFINITY",
    ]
    assert "score=-INFINITY" in repr(cluster.constraints[0])
    assert "stickiness=INFINITY" in repr(cluster.resources["web"])
    assert "1000000" not in repr(cluster.resources)
