"""Tests for the ``%%predict`` cell magic."""

from typing import Any

import pytest
from IPython.core.error import UsageError

from hasim.course.questions.predictions import Prediction
from hasim.course.questions.question import ClusterQuestion, list_choices
from hasim.i18n import LANGUAGES
from hasim.lab import Board
from hasim.lab.magics import predict
from hasim.session import Session
from scripts import browser


@pytest.mark.slow
def test_online_question_uses_view_of_given_node(start: Session) -> None:
    session = start.fork("")
    one, two = (ClusterQuestion("online", node=node) for node in session.nodes)
    assert one.solve(session) == two.solve(session) == "node1,node2"
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    assert (one.solve(session), two.solve(session)) == ("node1", "node2")
    session.fault("power-off", node="node2")
    assert two.solve(session) == ""


@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize(
    ("line", "ends"),
    [
        ("where httpd", {"en": "httpd runs on node1", "ja": "httpd は node1 で稼働しています"}),
        ("fail-count httpd node1", {"en": "is 0", "ja": "0 です"}),
        (
            "online node2",
            {"en": "node2 reports node1 and node2 as online", "ja": "オンラインなのは node1 と node2 です"},
        ),
    ],
)
def test_non_interactive_mode_prints_answer(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], line: str, ends: Any, lang: str
) -> None:
    monkeypatch.setenv("HASIM_PREDICT", "off")
    ran: list[str] = []
    monkeypatch.setattr(predict, "_run", ran.append)
    Board(Session("tutorial", lang=lang))
    predict.predict(line, "board.heal()")
    assert ran == ["board.heal()"]
    assert capsys.readouterr().out.splitlines()[0].endswith(ends[lang])


@pytest.mark.slow
@pytest.mark.parametrize("nodes", [["node1", "node2"], ["node1", "node2", "node3"]])
def test_where_question_offers_split_brain_choice(nodes: list[str]) -> None:
    configuration = "property stonith-enabled=false no-quorum-policy=ignore\nprimitive db ocf:pacemaker:Dummy"
    session = Session("two-servers", nodes=nodes, configure=configuration)
    session.settle()
    choices = list_choices(ClusterQuestion("where", "db"), session, "en")
    for other in nodes[1:]:
        session.fault("cut", between=["node1", other])
    session.settle()
    correct = []
    for answer in choices:
        prediction = Prediction(ClusterQuestion("where", "db"), answer, session.time)
        correct += [choices[answer]] if prediction.grade(session).hit else []
    assert correct == ["node1 and node2" if len(nodes) == 2 else "several nodes"]


def test_unknown_question_raises(start: Session) -> None:
    Board(start.fork(""))
    with pytest.raises(UsageError, match="online NODE"):
        predict.predict("who httpd", "")


def test_rerunning_prompt_does_not_run_cell(start: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    ran: list[str] = []
    monkeypatch.setattr(predict, "_run", ran.append)
    Board(start.fork(""))
    for cell, before in (("a", []), ("a", []), ("b", ["a.heal()"])):
        monkeypatch.setattr(predict, "get_cell_id", lambda cell=cell: cell)
        predict.predict("where httpd", f"{cell}.heal()")
        assert ran == before
    monkeypatch.setattr(predict, "get_cell_id", lambda: "c")
    predict.run_pending_cell()
    assert ran == ["a.heal()", "b.heal()"]


@pytest.mark.browser
@pytest.mark.exhaustive
def test_shift_enter_advances_without_lab_extension(lab_page: Any) -> None:
    page = lab_page.page
    lab_page.remove_extension()
    lab_page.open_lesson("07-quorum.ipynb", "en")
    page.click(".jp-Notebook .jp-MarkdownCell")
    question = page.locator(".hasim-predict[data-hasim-card=open]")
    source = ""
    while not source.startswith("%%predict"):
        source = page.evaluate("window.jupyterapp.shell.currentWidget.content.activeCell.model.sharedModel.getSource()")
        browser.run_lab_command(page, "notebook:run-cell-and-select-next")
        page.wait_for_function(browser.READY)
    question.get_by_role("button", name="node1", exact=True).click()
    page.locator(".hasim-predict [role=status]").wait_for()
    page.keyboard.press("Shift+Enter")  # Skip the Markdown cell below the question.
    page.keyboard.press("Shift+Enter")
    page.wait_for_function("() => document.querySelectorAll('.jp-CodeCell')[2].innerText.startsWith('[3]')")
    assert question.count() == 0


@pytest.mark.slow
def test_node_with_an_equal_score_is_a_correct_answer() -> None:
    configuration = "property stonith-enabled=false\nprimitive db ocf:pacemaker:Dummy\nlocation home db 100: node3"
    session = Session("two-servers", nodes=["node1", "node2", "node3"], configure=configuration)
    session.settle()
    board, question = Board(session), ClusterQuestion("where", "db")
    prompt = predict.PredictionPrompt(question, "")
    board.fault("unplug", node="node3")
    for answer, mark in (("node1", "✔"), ("node2", "✔"), ("node3", "✘")):
        assert mark in prompt._render_verdict(Prediction(question, answer, 0).grade(session))[0]


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("where htpd", "'htpd'.*httpd"),
        ("score httpd node3", "'node3'"),
        ("downtime wbe", "'wbe'"),
        ("promoted web", "web is not a primitive.*httpd"),
        ("quorum node1", "Usage"),
        ("score httpd", "Usage"),
        ("", "Usage"),
    ],
)
def test_invalid_question_raises_before_the_cell_runs(
    start: Session, monkeypatch: pytest.MonkeyPatch, line: str, message: str
) -> None:
    monkeypatch.setenv("HASIM_PREDICT", "off")
    monkeypatch.setattr(predict, "_run", pytest.fail)
    Board(start.fork(""))
    with pytest.raises(UsageError, match=message):
        predict.predict(line, "session.kill('httpd')")


def test_question_can_refer_to_resource_created_by_cell(start: Session) -> None:
    predict.check_names(ClusterQuestion("where", "db"), start, "crm configure primitive db Dummy")
    predict.check_names(ClusterQuestion("downtime", "web"), start, "")
    for question in (ClusterQuestion("where", "node1"), ClusterQuestion("online", node="httpd")):
        with pytest.raises(UsageError, match="Unknown"):
            predict.check_names(question, start, "crm resource move httpd node1")
    assert ClusterQuestion("role", "db", "node1").solve(start) == "Stopped"


@pytest.mark.slow
def test_prediction_ignores_events_from_earlier_cells(start: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    board = Board(start.fork(""))
    board.session.kill("httpd")
    monkeypatch.setattr(predict, "_run", lambda _: board.session.wait(30))
    predict.PredictionPrompt(ClusterQuestion("downtime"), "").submit("0")
    assert board.predictions()[["truth", "hit"]].to_numpy().tolist() == [["0", True]]


@pytest.mark.slow
def test_only_a_wrong_prediction_gets_a_reason(start: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    verdicts = []
    for answer in ("node1", "node2", ""):
        board = Board(start.fork(""))
        monkeypatch.setattr(predict, "_run", lambda _, board=board: board.standby("node1"))
        prompt = predict.PredictionPrompt(ClusterQuestion("where", "httpd"), "")
        assert "hasim-answered" not in prompt.card.html
        prompt.submit(answer)
        verdicts.append(prompt.card.html)
    assert ["node1 is in standby" in verdict for verdict in verdicts] == [True, False, False]
    assert all("hasim-answered" in verdict for verdict in verdicts)


@pytest.mark.slow
def test_rerun_prediction_keeps_the_first_answer(start: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    Board(start.fork(""))
    monkeypatch.setattr(predict, "_run", lambda _: None)
    shown = []
    for cell, answer in (("a", "node2"), ("a", ""), ("a", "node1"), ("b", "node1")):
        prompt = predict.PredictionPrompt(ClusterQuestion("where", "httpd"), cell)
        assert "first answer" not in prompt.card.html
        prompt.submit(answer)
        shown.append("Your first answer: node2 ✘" in prompt.card.html)
    assert shown == [False, True, True, False]
