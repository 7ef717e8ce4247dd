"""Tests that the session report is complete, self-contained, and well-formed in every language."""

import re
from html.parser import HTMLParser
from pathlib import Path

import pytest

from hasim.cli import main
from hasim.export.report import MAX_OUTPUT_LENGTH, PredictionRow, render_report
from hasim.export.templating import render_table
from hasim.i18n import LANGUAGES
from hasim.plotting.rendering import RenderedPlot
from hasim.session import Session

pytestmark = pytest.mark.slow

VOID = {"meta", "br", "link", "img", "hr", "input"}
HOSTILE = '<script>alert(1)</script> & "quoted" 日本 \x1b[31m'


class PageOutline(HTMLParser):
    """An HTML parser that checks the nesting of tags and collects IDs, links, and alt texts."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.open: list[str] = []
        self.ids: list[str] = []
        self.tags: list[str] = []
        self.links: list[str] = []
        self.pictures: list[str] = []
        self.feed(page)
        self.close()
        assert self.open == []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        values = dict(attrs)
        self.tags.append(tag)
        self.ids += [values["id"] or ""] if "id" in values else []
        self.links += [
            values[name] or "" for name in ("href", "src") if tag in ("a", "img", "script") and name in values
        ]
        if tag not in VOID:
            self.open.append(tag)

    def handle_startendtag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.tags.append(tag)
        if tag == "img":
            assert str(dict(attrs)["src"]).startswith("data:image/png;")
            self.pictures.append(dict(attrs)["alt"] or "")

    def handle_endtag(self, tag: str) -> None:
        assert self.open.pop() == tag


@pytest.fixture(scope="module")
def session() -> Session:
    session = Session("tutorial")
    for _ in range(3):
        session.run("node1", "kill -9 $(cat /var/run/httpd/httpd.pid)")
        session.settle()
    session.run("node1", f"echo '{HOSTILE}'")
    session.write("node2", "/root/<x>", "a & b\n")
    session.run("node2", "crm_mon -1rAf")
    session.fault("cut", between=["node1", "node2"])
    session.wait(60)
    session.run("node1", "false")
    return session


@pytest.fixture(scope="module")
def page(session: Session) -> str:
    return render_report(session)


@pytest.fixture
def blank_figures(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("hasim.export.report.render_plot", lambda *_, **__: RenderedPlot(b"", "image/png", "", 1, 1))


PREDICTIONS = [
    PredictionRow(0, 60, "where", "httpd", "", "node2", "node2", True),
    PredictionRow(0, 60, "fail_count", "httpd", "node1", "2", "3", False),
]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lang", LANGUAGES)
def test_report_contains_every_step(session: Session, lang: str) -> None:
    page = render_report(session, lang, predictions=PREDICTIONS)
    outline = PageOutline(page)
    assert [name for name in outline.ids if re.fullmatch(r"step-\d+", name)] == [
        f"step-{number}" for number in range(1, len(session.history) + 1)
    ]
    assert "Migration Summary" in page
    assert page.count('class="time"') == len(session.history) + len(session.records())
    assert {"en": "1 of 2 correct", "ja": "2 問中 1 問正解"}[lang] in page
    assert f'<html lang="{lang}">' in page


def test_report_is_self_contained(page: str) -> None:
    outline = PageOutline(page)
    assert all(link.startswith("#") for link in outline.links)
    assert {link[1:] for link in outline.links} <= set(outline.ids)
    assert "script" not in outline.tags
    assert not re.search(r"url\(\s*['\"]?http|@import", page)


def test_ids_are_unique_and_images_have_alt_text(page: str) -> None:
    outline = PageOutline(page)
    assert len(outline.ids) == len(set(outline.ids))
    assert outline.pictures
    assert all(outline.pictures)


def test_placement_is_plotted_only_after_changes(page: str) -> None:
    articles = re.findall(r'<article id="step-(\d+)"( class="changed")?>(.*?)</article>', page, re.DOTALL)
    changed = [int(number) for number, mark, _ in articles if mark]
    assert all(("<img" in body) == bool(mark) for _, mark, body in articles)
    assert {2, 4, 6, 10} <= set(changed)  # The settle step after each kill, and the network cut.
    assert not {7, 8, 9, 12} & set(changed)  # The echo, write, crm_mon, and false steps.


def test_user_input_is_escaped(page: str) -> None:
    assert "<script" not in page
    assert "&lt;script&gt;alert(1)" in page
    assert "\x1b" not in page


@pytest.mark.usefixtures("blank_figures")
def test_predictions_are_escaped() -> None:
    row = PredictionRow(0, 1, "where", HOSTILE, HOSTILE, HOSTILE, HOSTILE, False)
    assert "script" not in PageOutline(render_report(Session("bare"), predictions=[row])).tags


def test_table_cells_and_attributes_are_escaped() -> None:
    table = render_table([HOSTILE], [[HOSTILE]], row_attributes=[{"title": HOSTILE}], title=HOSTILE)
    assert PageOutline(table).tags == ["table", "thead", "tr", "th", "tbody", "tr", "td"]
    assert table.count("&lt;script&gt;alert(1)&lt;/script&gt; &amp; &#34;quoted&#34;") == 4


@pytest.mark.usefixtures("blank_figures")
def test_long_output_is_truncated() -> None:
    session = Session("bare")
    session.write("node1", "/root/long", "x" * (MAX_OUTPUT_LENGTH + 7))
    assert "7 more characters" in render_report(session)


@pytest.mark.usefixtures("blank_figures")
def test_progress_is_reported_per_step(session: Session) -> None:
    seen: list[tuple[int, int]] = []
    render_report(session, progress=lambda done, of: seen.append((done, of)))
    assert seen == [(number, len(session.history)) for number in range(1, len(session.history) + 1)]


def test_report_is_deterministic(session: Session, page: str) -> None:
    assert page == render_report(Session.loads(session.dumps()))


@pytest.mark.parametrize("scenario", ["bare", "two-servers"])
def test_empty_session_renders_valid_html(scenario: str) -> None:
    PageOutline(render_report(Session(scenario)))


@pytest.mark.usefixtures("blank_figures")
def test_command_writes_report(session: Session, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    source, target = tmp_path / "s.jsonl", tmp_path / "o.html"
    source.write_text(session.dumps(), encoding="utf-8")
    assert main(["report", str(source), "-o", str(target), "--lang", "ja"]) == 0
    assert '<html lang="ja">' in target.read_text(encoding="utf-8")
    assert f"Writing: {len(session.history)} of {len(session.history)}" in capsys.readouterr().err
    assert main(["report", str(source)]) == 0
    assert (tmp_path / "s.html").exists()
    assert main(["report", str(tmp_path / "missing.jsonl")]) == 66
    assert main(["report", str(target)]) == 65
    assert main(["report"]) == 64
    assert main(["report", str(source), "-o", str(tmp_path / "no" / "o.html")]) == 73
