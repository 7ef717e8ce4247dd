"""Tests for score breakdowns."""

from itertools import product

import pytest

from hasim import Session
from hasim.core.scores import CauseKind, sum_causes
from hasim.explain import break_down_score, list_scores
from hasim.i18n import LANGUAGES, translate

FAILED_OVER = 3


@pytest.fixture(scope="module")
def session() -> Session:
    session = Session("tutorial")
    for _ in range(FAILED_OVER):
        session.run("node1", "kill -9 $(cat /etc/httpd/run/httpd.pid)")
        session.settle()
    return session


@pytest.mark.parametrize(("resource", "node"), list(product(["vip", "httpd", "ping:0", "ping:1"], ["node1", "node2"])))
def test_terms_add_up_to_scheduler_score(session: Session, resource: str, node: str) -> None:
    breakdown = session.why(resource, node)
    decisive = [row[3] for row in list_scores(session.cib(), int(session.world.now)) if row[1:3] == (resource, node)]  # type: ignore[arg-type]
    assert decisive[-1:] == [breakdown.score]
    assert breakdown.score == sum_causes(breakdown.causes)


def test_breakdown_includes_failure_of_dependent(session: Session) -> None:
    text = str(session.why("vip", "node1"))
    assert text.startswith("vip on node1: -INFINITY")
    assert "httpd" in text
    assert "3" in text.partition("\n")[2]


@pytest.mark.parametrize("lang", LANGUAGES)
def test_every_cause_kind_has_a_message(lang: str) -> None:
    assert all(translate(f"cause.{kind}", lang, id="", resource="") for kind in CauseKind)


def test_unknown_resource_or_node_raises(session: Session) -> None:
    cib = session.cib()
    assert cib is not None
    with pytest.raises(KeyError, match="no such resource"):
        break_down_score(cib, 0, "nothing", "node1")
    with pytest.raises(KeyError, match="no such node"):
        break_down_score(cib, 0, "vip", "nowhere")
