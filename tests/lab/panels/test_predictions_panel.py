"""Predict, then reveal: hits and misses, the receipt of each miss, and a table of all."""

from dataclasses import replace

import pytest

from hasim.course.predictions import COLUMNS
from hasim.course.question import ClusterQuestion, list_node_answers
from hasim.i18n import LANGUAGES
from hasim.lab import Board
from hasim.lab.magics import predict
from hasim.session import Session


@pytest.mark.parametrize("lang", LANGUAGES)
def test_hits_and_misses_with_the_receipt_of_the_miss(start: Session, lang: str) -> None:
    board = Board(start.fork(""), lang=lang)
    board.view.drawer.open("predict")
    panel = board.view.drawer.panel("predict")
    panel._resource.value = "httpd"
    panel._where.value = "node1"
    panel._count.value = "3"
    panel._resource.value = "ping"
    assert panel._where.value == ""
    panel._where.value = "node1,node2"
    for _ in range(3):
        board.kill("httpd", "node1")
    assert "httpd" in panel._page.value
    panel._resource.value = "httpd"
    assert (panel._where.value, panel._count.value) == ("node1", "3")
    panel._reveal.click()
    assert {"en": "2 of 3 right", "ja": "3 問中 2 問正解"}[lang] in panel._page.value
    assert panel._page.value.count("✘") == 1
    reached = {"en": "fail count", "ja": "フェイルカウント"}[lang] + " 3 &gt;= migration-threshold 3"
    assert reached in panel._page.value
    found = board.predictions()
    assert list(found.columns) == list(COLUMNS)
    assert found[["resource", "answer", "truth", "hit"]].to_numpy().tolist() == [
        ["httpd", "node1", "node2", False],
        ["httpd", "3", "3", True],
        ["ping", "node1,node2", "node1,node2", True],
    ]
    assert (found["predicted_at"] < found["revealed_at"]).all()


def test_a_wrong_count_is_answered_with_its_changes(start: Session) -> None:
    board = Board(start.fork(""))
    board.view.drawer.open("predict")
    panel = board.view.drawer.panel("predict")
    panel._resource.value = "httpd"
    panel._count.value = "5"
    board.kill("httpd", "node1")
    panel._reveal.click()
    assert "0 of 1 right" in panel._page.value
    assert "s: 1 (failure)" in panel._page.value
    assert panel._reveal.disabled


@pytest.mark.parametrize("lang", LANGUAGES)
def test_a_node_that_was_as_good_is_no_miss(lang: str) -> None:
    configuration = "property stonith-enabled=false\nprimitive db ocf:pacemaker:Dummy\nlocation home db 100: node3"
    session = Session("two-servers", nodes=["node1", "node2", "node3"], configure=configuration)
    session.settle()
    board = Board(session, lang=lang)
    board.view.drawer.open("predict")
    panel = board.view.drawer.panel("predict")
    panel._where.value = "node2"
    prompt = predict.PredictionPrompt(ClusterQuestion("where", "db"), "")
    board.fault("unplug", node="node3")
    panel._reveal.click()
    assert ("✔" in panel._page.value, "✘" in panel._page.value) == (True, False)
    result = replace(board.controller.prediction_log.graded[0], truth="node1")
    assert "✔" in prompt._render_verdict(result)
    assert "✘" in prompt._render_verdict(replace(result, prediction=replace(result.prediction, answer="node3")))


def test_a_prediction_can_be_taken_back(start: Session) -> None:
    board = Board(start.fork(""))
    board.view.drawer.open("predict")
    panel = board.view.drawer.panel("predict")
    panel._where.value = "nowhere"
    panel._where.value = ""
    assert board.controller.prediction_log.pending == ()
    panel._where.value = "nowhere"
    panel._clear.click()
    assert (board.controller.prediction_log.pending, panel._where.value, len(board.predictions())) == ((), "", 0)


def test_what_nobody_can_tell_is_no_hit(start: Session) -> None:
    board = Board(start.fork(""))
    board.view.drawer.open("predict")
    panel = board.view.drawer.panel("predict")
    panel._resource.value = "httpd"
    panel._count.value = "0"
    board.power("node1", on=False)
    board.power("node2", on=False)
    panel._reveal.click()
    assert board.predictions()[["truth", "hit"]].to_numpy().tolist() == [["", False]]


def test_every_set_of_few_nodes_can_be_predicted() -> None:
    assert list_node_answers(("b", "a")) == ["nowhere", "a", "b", "a,b"]
    many = tuple(f"n{i}" for i in range(6))
    assert len(list_node_answers(many)) == 1 + 6 + 1
