"""Text from content files never becomes active HTML."""

import json
import re
from collections.abc import Iterator
from html import escape
from html.parser import HTMLParser

import ipywidgets as widgets
import pytest

from hasim import Session
from hasim.course.lessons.registry import get_table
from hasim.export.markdown import render_markdown
from hasim.export.report import render_report
from hasim.lab import Board, demo, exercise, import_cluster, incident, your_turn
from hasim.lab.lesson.step import StepPanel
from hasim.lab.panels.registry import PANEL_CLASSES
from hasim.lab.widgets.base import ClickableHtml
from hasim.lab.widgets.card import Card
from tests.support import ROOT
from tests.support.exercise_cases import define_activity
from tests.support.lesson_kernel import open_kernel, read_code_cells

pytestmark = pytest.mark.slow

TAG = '"><img src=//planted onerror=planted()>'
PAYLOAD = f"{TAG} [a](javascript:planted()) ![b](//remote/b.png)\n```\n\n<script src=//planted></script>\n"


class HtmlChecker(HTMLParser):
    """A parser that fails on markup that runs code or loads a resource."""

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        assert tag not in ("script", "iframe", "object", "embed")
        for name, value in attrs:
            assert not name.startswith("on")
            assert name != "src" or str(value).startswith("data:image/")
            assert name != "href" or "download" in dict(attrs) or not re.match(r"(?!https:)\w+:", str(value))


@pytest.fixture
def pages(monkeypatch: pytest.MonkeyPatch) -> Iterator[list[str]]:
    """All HTML that is displayed or assigned to a widget. It is checked after the test."""
    found: list[str] = []

    def record_output(bundle: dict[str, str], **_: object) -> None:
        assert "text/markdown" not in bundle
        found.append(bundle.get("text/html", ""))

    def watch_widget(widget: widgets.Widget) -> None:
        if isinstance(widget, Card):
            widget.observe(lambda change: found.append(change.owner.html), "content")
        if isinstance(widget, widgets.HTML | ClickableHtml):
            trait = "html" if isinstance(widget, ClickableHtml) else "value"
            found.append(getattr(widget, trait))
            widget.observe(lambda change: found.append(change.new), trait)

    monkeypatch.setattr("IPython.display.display", record_output)
    monkeypatch.setattr(widgets.Widget, "_widget_construction_callback", watch_widget)
    yield found
    for page in found:
        HtmlChecker().feed(page)
    assert any("&lt;img src=//planted" in page for page in found)


def open_panels(board: Board) -> None:
    for key in PANEL_CLASSES:
        assert board.view.panels.open(key) is not None


@pytest.mark.parametrize(
    "url", ["JaVaScRiPt:x", "java&#115;cript:x", "javascript&colon;x", "data:image/png;base64,AA", "vscode://x"]
)
def test_unsafe_link_stays_text(url: str) -> None:
    assert "<a" not in render_markdown(f"[a]({url}) <{url}> ![b]({url}) [c]\n\n[c]: {url}")


def test_formatting_and_ordinary_links_are_kept() -> None:
    html = render_markdown("`a<b` [c](01-failover.ipynb) [d](https://example.org)\n\n| e |\n|---|\n| **f** |")
    for part in ("<code>a&lt;b</code>", 'href="01-failover.ipynb"', 'href="https://example.org"', "<td><strong>f"):
        assert part in html


def test_no_module_leaves_markdown_to_the_front_end() -> None:
    pattern = re.compile(rb"text/markdown|Markdown\(|_repr_markdown_")
    assert [path for path in (ROOT / "hasim").rglob("*.py") if pattern.search(path.read_bytes())] == []


def test_incident(pages: list[str]) -> None:
    table = get_table("incidents/no-failover")
    texts = {"title": PAYLOAD, "text": PAYLOAD, "hints": dict.fromkeys(table["hints"], PAYLOAD)}
    panel = incident(define_activity("own/incident", **{**table, **texts, "base": "web"}), seed=0, lang="en")
    panel._ipython_display_()
    for _ in range(4):
        panel.show_hint()
    for data in panel.exercise.list_solution("crm"):
        panel.session.apply(data)
    assert panel.check().done


def test_exercise_and_its_recorded_attempt(pages: list[str]) -> None:
    table = {"goals": {"ran": "True"}, "misconceptions": {PAYLOAD: {"hint": PAYLOAD, "ran": "echo"}}, "solution": ""}
    panel = exercise(define_activity("own/planted", title=PAYLOAD, text=PAYLOAD, setup="tutorial", **table), lang="en")
    panel._ipython_display_()
    for is_done in (False, True):
        panel.session.apply({"at": "node1", "run": f"echo '{TAG}' {is_done}"})
        assert panel.check().done is is_done


def test_quiz(pages: list[str]) -> None:
    texts = {"title": PAYLOAD, "text": PAYLOAD, "misconceptions": {"a": {"answer": "node2", "hint": PAYLOAD}}}
    panel = exercise(define_activity("own/quiz", **{**get_table("failover/one-more"), **texts}), lang="en")
    panel._ipython_display_()
    for answer in ("node2", PAYLOAD):
        panel.session.replay.set_metadata("answer", answer)
        panel.check()


def test_step(pages: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    panels: list[StepPanel] = []
    monkeypatch.setattr(StepPanel, "display", lambda panel: panels.append(panel))
    with open_kernel(read_code_cells("en", "01-failover")) as lesson, monkeypatch.context() as patch:
        lesson.run("start")
        patch.setenv("HASIM_PREDICT", "on")
        your_turn(
            define_activity("own/step", text=PAYLOAD, goals={"ran": "never"}, solution=f"echo '{TAG}'", hints=PAYLOAD)
        )
        panels[0].show_hint()
        panels[0].show_solution()
        panels[0]._check()


def test_demo_script(pages: list[str]) -> None:
    board = demo([{"note": {"en": PAYLOAD, TAG: PAYLOAD}, "at": "node1", "run": f"echo '{TAG}'"}], lang="en")
    board.controller.lecture.bilingual = True
    board.controller.lecture.next_scene()


def test_session_file_and_report(pages: list[str]) -> None:
    rows = [
        {"hasim": 1, "scenario": "tutorial", "exercise": PAYLOAD, "answer": PAYLOAD},
        {"at": "node1", "write": "/root/<img onerror=planted()>", "text": PAYLOAD, "note": PAYLOAD},
        {"at": "node1", "run": f"logger '{TAG}'; crm_resource -r vip -p ip -v '{TAG}'; '{TAG}'"},
        {"wait": 10},
    ]
    session = Session.loads("".join(json.dumps(row) + "\n" for row in rows))
    open_panels(Board(session))
    pages.append(render_report(session))


def test_imported_configuration(pages: list[str]) -> None:
    text = escape(TAG)
    cib = f"""<cib><configuration><crm_config/><nodes><node id="1" uname="a"/></nodes><resources>
    <primitive id="db" class="ocf" provider="{text}" type="{text}" description="{text}">
    <meta_attributes id="m"><nvpair id="n" name="{text}" value="{text}"/></meta_attributes></primitive></resources>
    <constraints><rsc_location id="l" rsc="db" node="{text}" score="1"/></constraints></configuration></cib>"""
    panel = import_cluster(cib, lang="en")
    assert panel.board is not None
    open_panels(panel.board)
