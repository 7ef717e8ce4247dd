"""The rules by which the scheduler records the causes of scores and ties, on which hasim's explanations rely."""

import pytest

from hasim.core.cib import INFINITY
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import CauseDetail, CauseKind, ScoreCause
from tests.support.rule_cases import RuleCase, build_cib
from tests.support.scheduler_inputs import assign_resources

BALANCED = "property placement-strategy=balanced"


def assign(*statements: str, **status: str) -> WorkingSet:
    return assign_resources(build_cib(RuleCase("", "\n".join(statements), expect={}, status=status)))


def get_last_cause(cluster: WorkingSet, resource: str, node: str) -> ScoreCause:
    return cluster.by_id[resource].scores[cluster.node(node)].causes[-1]


@pytest.mark.parametrize(("score", "detail"), [(1, None), (-1, CauseDetail.of("apart"))])
def test_colocation_names_constraint_primary_and_direction(score: int, detail: CauseDetail | None) -> None:
    cluster = assign(f"colocation pair {score}: a b")
    assert get_last_cause(cluster, "a", "n1") == ScoreCause(CauseKind.COLOCATION, score, "pair", "b", detail=detail)


def test_ignored_colocation_is_recorded_with_its_score() -> None:
    cluster = assign("colocation pair -5: a b", n2="offline")
    assert get_last_cause(cluster, "a", "n1").detail == CauseDetail.of("ignored", score=-5)


def test_only_indirect_dependent_names_resource_in_between() -> None:
    cluster = assign("group grp b", "colocation ab inf: a grp", "colocation bc inf: grp c", "location near a 5: n2")
    assert get_last_cause(cluster, "b", "n2").detail is None
    assert get_last_cause(cluster, "c", "n2").detail == CauseDetail.of("through", resource="grp")


def test_node_that_dependent_cannot_use_is_recorded_as_unavailable() -> None:
    cluster = assign("colocation pair inf: a b", n2="standby=on")
    assert get_last_cause(cluster, "b", "n2").detail == CauseDetail.of("not-available")


def test_threshold_of_clone_names_failed_primitive() -> None:
    cluster = assign("clone web a", n1="fail-count-a#start_0=INFINITY")
    assert get_last_cause(cluster, "web", "n1").resource == "a"


def test_stickiness_of_zero_is_not_recorded() -> None:
    cluster = assign("primitive a Dummy", n1="a")
    assert not any(record.causes for record in cluster.records)


@pytest.mark.parametrize(("role", "kind"), [("Started", CauseKind.FAILURE), ("Stopped", CauseKind.TARGET_ROLE)])
def test_stop_is_attributed_to_failure_unless_resource_is_disabled(role: str, kind: CauseKind) -> None:
    statement = f"primitive a Dummy meta target-role={role} op monitor interval=10s on-fail=stop"
    assert get_last_cause(assign(statement, n1="a failed-monitor"), "a", "n2").kind is kind


@pytest.mark.parametrize(
    ("statements", "tied"),
    [
        pytest.param([], ["n2", "n3"], id="equal nodes"),
        pytest.param(["location away b -1: n2"], ["n3"], id="lower score"),
        pytest.param(["location load a 1: n2"], ["n3"], id="higher load"),
        pytest.param(["location load a 1: n2", "property placement-strategy=minimal"], ["n2", "n3"], id="load ignored"),
        pytest.param([BALANCED, "node n1 utilization cpu=1", "node n3 utilization cpu=1"], ["n3"], id="less capacity"),
        pytest.param(
            [BALANCED, "node n1 utilization cpu=2", "node n2 utilization cpu=1", "node n3 utilization ram=1"],
            ["n3"],
            id="capacities cancel out",
        ),
        pytest.param(["node n1 utilization cpu=1"], ["n2", "n3"], id="capacity ignored"),
    ],
)
def test_nodes_are_tied_if_only_their_names_decide(statements: list[str], tied: list[str]) -> None:
    cluster = assign("node n3", "primitive b Dummy", *statements)
    assert [node.name for node in cluster.by_id["b"].tied_nodes] == tied


@pytest.mark.parametrize(
    ("score", "status", "counts"),
    [
        pytest.param(INFINITY, {"n1": "a"}, [3], id="three nodes"),
        pytest.param(INFINITY, {"n1": "a", "n2": "standby=on"}, [2], id="two nodes"),
        pytest.param(INFINITY, {"n1": "a", "n2": "standby=on", "n3": "standby=on"}, [], id="one node"),
        pytest.param(INFINITY, {"n1": "a, standby=on"}, [], id="must move"),
        pytest.param(INFINITY, {}, [], id="inactive"),
        pytest.param(100, {"n1": "a"}, [], id="finite score"),
    ],
)
def test_tie_at_infinity_is_logged_if_resource_could_stay(
    score: int, status: dict[str, str], counts: list[int]
) -> None:
    cluster = assign("node n3", f"location everywhere a rule {score}: defined #uname", **status)
    assert [diagnostic.count for diagnostic in cluster.diagnostics] == counts


@pytest.mark.parametrize(("score", "kind"), [(-5, CauseKind.DEPENDENT), (-6, CauseKind.FLOOR)])
def test_clone_score_is_limited_only_if_dependent_would_make_it_negative(score: int, kind: CauseKind) -> None:
    locations = ["location near web 5: n2", f"location away a {score}: n2"]
    cluster = assign("clone web b", "colocation pair inf: a web", *locations)
    assert get_last_cause(cluster, "web", "n2").kind is kind
