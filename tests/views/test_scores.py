"""Tests that the score matrix agrees with the scheduler and with explanations."""

import pytest

from hasim.core.cib import INFINITY
from hasim.views.scores import build_score_matrix
from tests.support.configurations import load_case
from tests.support.sample_sessions import RECORDED, get_sample_session


@pytest.mark.conformance
@pytest.mark.parametrize("case", RECORDED)
def test_matrix_contains_final_scores(case: str) -> None:
    cib, decision = load_case(case)
    matrix = build_score_matrix(cib)
    assert matrix is not None
    final = {(record.resource, record.node): record.score for record in decision.scores if record.function}
    assigned = {leaf.id: (leaf.assigned.name,) if leaf.assigned else () for leaf in decision.cluster.leaves()}
    for row in (row for row in matrix.rows if not row.is_promotion):
        assert row.scores == {node: score for (name, node), score in final.items() if name == row.resource}
        assert row.chosen == assigned[row.resource]


@pytest.mark.slow
def test_scores_match_explanation_breakdown() -> None:
    session = get_sample_session("failover")
    matrix = build_score_matrix(session)
    assert matrix is not None
    httpd = next(row for row in matrix.rows if row.resource == "httpd")
    assert (httpd.scores, httpd.chosen) == ({"node1": -INFINITY, "node2": INFINITY}, ("node2",))
    for row in matrix.rows:
        assert row.scores == {node: session.why(row.resource, node).score for node in row.scores}


@pytest.mark.parametrize(("name", "implied"), [("settled", {"node2"}), ("failover", set())])
def test_group_member_is_implied_only_on_node_that_could_run_group(name: str, implied: set[str]) -> None:
    matrix = build_score_matrix(get_sample_session(name))
    assert matrix is not None
    assert next(row.implied for row in matrix.rows if row.resource == "httpd") == implied
