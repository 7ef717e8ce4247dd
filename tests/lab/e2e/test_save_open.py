"""Journeys in a real browser: a kernel that dies, a session passed on, a report, one's own cluster."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from hasim.session import Session
from scripts import browser
from tests.lab.journey import RESTART
from tests.lab.sample_cibs import OWN, STATIC

pytestmark = pytest.mark.browser


def restart(journey: Any) -> None:
    """The kernel dies and a new one takes its place."""
    journey.page.evaluate(RESTART)
    journey.page.wait_for_function(browser.READY)


def downloaded(journey: Any, link: str, target: Path) -> str:
    """What the browser saves when a link is clicked."""
    with journey.page.expect_download() as waiting:
        journey.page.click(link)
    waiting.value.save_as(target)
    return target.read_text(encoding="utf-8")


def choose_file(journey: Any, button: str, file: Path) -> None:
    with journey.page.expect_file_chooser() as waiting:
        journey.page.click(button)
    waiting.value.set_files(file)


def test_running_all_cells_again_offers_to_resume(journey: Any) -> None:
    journey.lab()
    journey.board()
    journey.click(".hasim-act-kill")
    restart(journey)
    browser.run_all(journey.page)
    journey.page.wait_for_selector(".hasim-resume")
    assert "1/3" not in journey.page.inner_text(".hs-diagram")
    journey.photograph("resume")
    journey.click(".hasim-resume")
    journey.runs("httpd", "node1", "1/3")
    journey.page.wait_for_selector(".hasim-resume", state="hidden")


def test_a_session_is_passed_on_as_link_file_and_report(journey: Any, tmp_path: Path) -> None:
    journey.lab(lang="ja")
    journey.board()
    page = journey.page
    journey.click(".hasim-act-kill")
    journey.open_tab("save")
    page.click(".hasim-keep-link")
    page.wait_for_function("() => document.querySelector('.hasim-keep-link-text textarea').value.startsWith('hasim1.')")
    link = page.input_value(".hasim-keep-link-text textarea")
    kept = downloaded(journey, ".hasim-keep-file", tmp_path / "session.jsonl")
    assert Session.loads(kept).world == Session.from_link(link).world
    page.click(".hasim-keep-report")
    page.wait_for_selector(".hasim-keep-report-file")
    journey.photograph("keep")
    report = downloaded(journey, ".hasim-keep-report-file", tmp_path / "report.html")
    assert '<html lang="ja">' in report
    assert "httpd は node1 で 1 回故障しました" in report
    journey.click(".hasim-act-undo")
    page.fill(".hasim-keep-paste textarea", f"https://example.org/#{link}")
    journey.click(".hasim-keep-open")
    journey.runs("httpd", "node1", "1/3")
    three = Session("two-servers", nodes=["x", "y", "z"])
    (tmp_path / "three.jsonl").write_text(three.dumps(), encoding="utf-8")
    choose_file(journey, ".hasim-keep-upload", tmp_path / "three.jsonl")
    page.wait_for_selector(".hs-node[data-node=z]")


def test_ones_own_cluster_is_pasted_and_broken(journey: Any, tmp_path: Path) -> None:
    journey.lab(lang="en")
    journey.board()
    page = journey.page
    journey.open_tab("import")
    page.fill(".hasim-import-text textarea", "totem {\n}\n")
    page.click(".hasim-import-go")
    journey.page.wait_for_selector(".hasim-controls [role=alert] >> text=corosync.conf")
    page.fill(".hasim-import-text textarea", OWN)
    journey.click(".hasim-import-go")
    page.wait_for_selector(".hs-node[data-node=alpha]")
    journey.shows(".hasim-import-findings", "ocf:heartbeat:SAPInstance")
    journey.photograph("own")
    journey.choose("node:alpha", "power-off")
    journey.runs("sap", "beta")
    (tmp_path / "remote.xml").write_text(STATIC, encoding="utf-8")
    choose_file(journey, ".hasim-import-upload", tmp_path / "remote.xml")
    page.wait_for_selector(".hasim-import-ask")
    page.click(".hasim-import-ask")
    journey.shows(".hasim-import-forecast tbody", "changed")
    journey.photograph("own-static")


def test_bring_alone_in_voila(journey: Any) -> None:
    journey.voila("from hasim.lab import import_cluster\nimport_cluster(lang='en')")
    journey.page.fill(".hasim-import-text textarea", OWN)
    journey.page.click(".hasim-import-go")
    journey.board()
    journey.choose("node:alpha", "power-off")
    journey.runs("sap", "beta")
    journey.photograph("bring-voila")
