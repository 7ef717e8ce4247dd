"""Tests for the explanation panel, its score breakdowns, and its remedies."""

import re
from html import unescape

import pytest

from hasim.core.scheduler import schedule
from hasim.core.scores import CauseDetail
from hasim.explain import describe_fact
from hasim.explain.causes.resource import explain_resource
from hasim.explain.causes.scores import compare_scores, list_primitives
from hasim.explain.evidence import StatementIndex
from hasim.explain.scheduling.reason_text import get_reason_key
from hasim.i18n import LANGUAGES, translate
from hasim.lab import Board
from hasim.lab.panels.explanation import render_answer
from hasim.session import Session
from tests.support.scheduler_inputs import NOW
from tests.support.score_corpus import corpus
from tests.support.untranslated_text import find_english

pytestmark = pytest.mark.slow

KILL = "kill -9 $(cat /etc/httpd/run/httpd.pid)"


@pytest.fixture(scope="module")
def failed_over(start: Session) -> Session:
    session = start.fork("failed over")
    for _ in range(3):
        session.run("node1", KILL)
        session.settle()
    return session


def strip_tags(html: str) -> str:
    return unescape(re.sub(r"<[^>]+>", "\n", html))


@pytest.mark.parametrize("lang", LANGUAGES)
def test_breakdown_shows_failure_and_source_statement(failed_over: Session, lang: str) -> None:
    text = strip_tags(render_answer(failed_over, "vip", lang))
    assert describe_fact(CauseDetail.of("threshold", count=3, threshold=3), lang) in text
    assert "rsc_defaults rsc-options: resource-stickiness=INFINITY migration-threshold=3" in text
    assert "node2" in text.splitlines()[2]
    assert text.count("group web vip httpd") >= 1


def test_panel_refreshes_only_while_open(start: Session) -> None:
    board = Board(start.fork("test"))
    asked: list[str] = []
    board.why("httpd")
    assert board.controller.panel == "why"
    panel = board.view.panels.open("why")
    assert "httpd runs on node1" in panel._answer.value
    board.standby("node1")
    board.why("httpd")
    assert "httpd to node2" in panel._answer.value
    assert "node1 was put in standby" in panel._answer.value
    board.controller.dismiss()
    panel.refresh = lambda: asked.append("refresh")
    board.undo()
    assert asked == []
    board.view.panels.open("why")
    assert asked == ["refresh"]


def test_refresh_error_is_shown_until_next_success(start: Session) -> None:
    board = Board(start.fork("test"))
    board.why("httpd")

    def broken() -> None:
        raise RuntimeError("injected error")

    board.view.panels.open("why").refresh = broken
    board.controller.refresh()
    assert "RuntimeError: injected error" in board.view.panels._pages["why"].children[0].value
    del board.view.panels.open("why").refresh
    board.controller.refresh()
    assert board.view.panels.open("why").widget in board.view.panels._pages["why"].children


@pytest.mark.parametrize(
    ("line", "cause", "statement"),
    [
        ("crm resource stop vip", "vip is disabled", "meta target-role=Stopped"),
        (
            "crm configure property stop-all-resources=true",
            "All resources are disabled",
            "stop-all-resources=true",
        ),
    ],
)
def test_stopped_resource_shows_cause_and_statement(start: Session, line: str, cause: str, statement: str) -> None:
    session = start.fork("test")
    session.run("node1", line)
    session.settle()
    text = strip_tags(render_answer(session, "vip", "en"))
    first, _, shown = text.partition("Evidence:")
    assert cause in first
    assert statement in shown.partition("Possible fixes:")[0]


def test_explanation_shows_location_rule_after_gateway_loss(start: Session) -> None:
    session = start.fork("test")
    session.fault("host-down", host="192.168.0.1")
    session.settle()
    assert session.running()["vip"] == []
    text = strip_tags(render_answer(session, "httpd", "en")).partition("Evidence:")[2]
    assert "location web_location web rule -inf: not_defined default_ping_set" in text


@pytest.mark.parametrize("lang", LANGUAGES)
def test_panel_opens_without_cluster(lang: str) -> None:
    session = Session("bare", dialect="1.1")
    assert render_answer(session, None, lang)
    board = Board(session, lang=lang)
    board.view.panels.open("why")
    assert board.view.panels.open("why").widget in board.view.panels._pages["why"].children


def test_statement_index_finds_source_of_option(start: Session) -> None:
    origins = StatementIndex(start.cib())  # type: ignore[arg-type]
    assert origins.find_by_option("migration-threshold", "ping:0").startswith("rsc_defaults")
    assert origins.find_by_option("no-such-option", "vip") == ""


@pytest.mark.parametrize("lang", LANGUAGES)
def test_source_statement_is_highlighted_in_context(failed_over: Session, lang: str) -> None:
    html = render_answer(failed_over, "vip", lang)
    assert "<b>migration-threshold=3</b>" in html
    before, _, after = html.partition("<b>migration-threshold=3</b>")
    context = before.rpartition("<pre")[2] + after.partition("</pre>")[0]
    assert "<mark" in context
    assert "property" in context


def test_assigned_node_is_listed_first(failed_over: Session) -> None:
    heads = re.findall(r'hasim-score-breakdown"[^>]*><b>(.*?)</b>', render_answer(failed_over, "vip", "en"))
    assert [head.split(":")[0] for head in heads] == ["vip on node2", "vip on node1"]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lang", LANGUAGES)
def test_remedy_can_be_applied_in_place_or_on_branch(failed_over: Session, lang: str) -> None:
    board = Board(failed_over.fork("test"), lang=lang, autosave=False)
    board.why("httpd")
    view = board.view.panels.open("why")._remedies
    assert view._page.value == ""
    view._node.value = "node1"
    assert "crm resource cleanup httpd node1" in unescape(view._page.value)
    assert "crm_resource --cleanup --resource httpd --node node1" in unescape(view._page.value)
    first = board.controller.branches.name
    view.apply_on_branch()
    assert board.session.running()["httpd"] == ["node1"]
    assert board.controller.branches.name != first
    board.controller.switch_branch(first)
    assert board.session.running()["httpd"] == ["node2"]
    before = len(board.session.history)
    view.apply()
    assert board.session.running()["httpd"] == ["node1"]
    assert len(board.session.history) > before + 2
    board.undo()
    assert len(board.session.history) == before
    assert board.controller.outcome.error == ""


def test_remedy_powers_on_target_node(start: Session) -> None:
    board = Board(start.fork("test"), autosave=False)
    board.power("node2", on=False)
    board.why("httpd")
    view = board.view.panels.open("why")._remedies
    view._node.value = "node2"
    view.apply()
    assert board.session.running()["httpd"] == ["node2"]
    board.why("httpd")
    assert translate("whatif.already_running", "en", resource="httpd", node="node2") in strip_tags(view._page.value)


def test_japanese_explanations_contain_no_english() -> None:
    """Text in full-width brackets is quoted from the scheduler's log, and is not translated."""
    for name, cib in corpus().items():
        for resource in list_primitives(cib, NOW):
            found = compare_scores(cib, NOW, resource)
            answer = explain_resource(cib, NOW, resource, lang="ja")
            texts = [answer.cause, *answer.notes, *(str(each) for each in answer.remedies)]
            texts += [each.describe("ja") for each in found.actions]
            texts += [line for breakdown in found.breakdowns for line in breakdown.format_lines("ja")]
            for text in texts:
                assert find_english(re.sub("［.*?］", "", text)) == [], (name, text)


def test_every_scheduler_reason_has_message_key() -> None:
    for cib in corpus().values():
        for action in schedule(cib, NOW).actions:
            assert not action.reason or get_reason_key(action.reason), action.reason


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("tools", "line"), [("crm", "crm resource cleanup httpd"), ("pcs", "pcs resource cleanup httpd")]
)
def test_remedies_use_configured_tool(start: Session, tools: str, line: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HASIM_TOOLS", tools)
    board = Board(start.fork("test"), autosave=False)
    for node in ("node1", "node2"):
        for _ in range(3):
            board.kill("httpd", node)
    board.why("httpd")
    typed = [
        each
        for each in strip_tags(board.view.panels.open("why")._answer.value).splitlines()
        if each.startswith(("crm ", "pcs "))
    ]
    *fixes, prevention = typed
    assert fixes
    assert all(each.startswith(line) for each in fixes)
    assert prevention.startswith(f"{tools} resource meta httpd")
    assert "To prevent a repeat:" in board.view.panels.open("why")._answer.value


def test_panel_keeps_subject_until_selection_changes(failed_over: Session) -> None:
    board = Board(failed_over.fork("test"), autosave=False)
    panel = board.view.panels.open("why")
    assert "httpd reached its migration threshold on node1" in strip_tags(panel._answer.value)
    board.standby("node1")
    board.why("node1")
    assert "standby" in strip_tags(panel._answer.value)
    assert "hasim-score-breakdown" not in panel._answer.value
    board.controller.selected = "web"
    assert "vip on node2" in strip_tags(panel._answer.value)  # The scores of the group's first member.
    with pytest.raises(ValueError, match="wbe"):
        board.why("wbe")


def test_picker_warns_about_a_risk_and_runs_the_commands_of_the_edition(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HASIM_TOOLS", "pcs")
    lines = ["property stonith-enabled=false", "primitive app ocf:pacemaker:Dummy", "location no app -inf: node1"]
    session = Session("two-servers", configure="\n".join(lines))
    board = Board(session, autosave=False)
    board.why("app")
    view = board.view.panels.open("why")._remedies
    view._node.value = "node1"
    assert "warning: this disables a configured safeguard" in view._page.value
    assert "crm configure" not in view._page.value
    view.apply()
    assert "pcs constraint delete no" in [step.input.to_json().get("run") for step in session.history]


@pytest.mark.parametrize("may_reveal", [True, False])
def test_first_remedy_of_a_problem_is_not_folded(start: Session, may_reveal: bool) -> None:
    session = start.fork("stopped")
    session.stop("web")
    unfolded, _, _ = render_answer(session, "httpd", "en", may_reveal=may_reveal).partition("<details")
    assert (session.remedies("httpd")[0].commands[0] in unfolded) == may_reveal
