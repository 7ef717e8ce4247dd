"""Tests that the score matrix agrees with the scheduler and with explanations."""

import pytest

from hasim.cib import INFINITY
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
    for resource, row in matrix.scores.items():
        assert row == {node: score for (name, node), score in final.items() if name == resource}
    assigned = {leaf.id: leaf.assigned.name if leaf.assigned else None for leaf in decision.cluster.leaves()}
    assert matrix.assignments.items() <= assigned.items()


def test_scores_match_explanation_breakdown() -> None:
    session = get_sample_session("failover")
    matrix = build_score_matrix(session)
    assert matrix is not None
    assert (matrix.scores["httpd"], matrix.assignments["httpd"]) == ({"node1": -INFINITY, "node2": INFINITY}, "node2")
    for resource, row in matrix.scores.items():
        assert row == {node: session.why(resource, node).score for node in row}
