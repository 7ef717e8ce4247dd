"""Browser tests for resuming, sharing, exporting, and importing sessions."""

from pathlib import Path
from typing import Any

import pytest

from hasim.session import Session
from scripts import browser
from tests.lab.lab_page import LAPTOP, RESTART
from tests.lab.sample_cibs import LIVE_CIB, STATIC_CIB

pytestmark = pytest.mark.browser


def restart(lab_page: Any) -> None:
    """Restart the kernel and wait until it is ready."""
    lab_page.page.evaluate(RESTART)
    lab_page.page.wait_for_function(browser.READY)


def download(lab_page: Any, link: str, target: Path) -> str:
    """Click a download link and return the content of the file."""
    with lab_page.page.expect_download() as waiting:
        lab_page.page.click(link)
    waiting.value.save_as(target)
    return target.read_text(encoding="utf-8")


def choose_file(lab_page: Any, button: str, file: Path) -> None:
    with lab_page.page.expect_file_chooser() as waiting:
        lab_page.page.click(button)
    waiting.value.set_files(file)


@pytest.mark.exhaustive
def test_running_all_cells_again_offers_to_resume(lab_page: Any) -> None:
    lab_page.open_lab()
    lab_page.wait_for_board()
    lab_page.click(".hasim-action-kill")
    restart(lab_page)
    browser.run_all(lab_page.page)
    lab_page.page.wait_for_selector(".hasim-resume")
    assert "1/3" not in lab_page.page.inner_text(".hasim-diagram")
    lab_page.save_screenshot("resume")
    lab_page.click(".hasim-resume")
    lab_page.wait_for_resource("httpd", "node1", "1/3")
    lab_page.page.wait_for_selector(".hasim-resume", state="hidden")


@pytest.mark.exhaustive
def test_session_is_exported_as_link_file_and_report(lab_page: Any, tmp_path: Path) -> None:
    lab_page.open_lab(lang="ja")
    lab_page.wait_for_board()
    page = lab_page.page
    lab_page.click(".hasim-action-kill")
    lab_page.open_tab("save")
    page.click(".hasim-save-link")
    link = page.inner_text(".hasim-save-url code")
    saved = download(lab_page, ".hasim-save-file", tmp_path / "session.jsonl")
    assert Session.loads(saved).world == Session.from_link(link).world
    page.click(".hasim-save-report")
    page.wait_for_selector(".hasim-save-report-file")
    lab_page.save_screenshot("keep")
    report = download(lab_page, ".hasim-save-report-file", tmp_path / "report.html")
    assert '<html lang="ja">' in report
    assert "httpd は node1 で 1 回故障しました" in report
    three = Session("two-servers", nodes=["x", "y", "z"])
    (tmp_path / "three.jsonl").write_text(three.dumps(), encoding="utf-8")
    choose_file(lab_page, ".hasim-save-upload", tmp_path / "three.jsonl")
    page.wait_for_selector(".hasim-node[data-node=z]")


@pytest.mark.exhaustive
def test_remark_on_an_opened_file_is_whole_beside_a_backup_notice(lab_page: Any, tmp_path: Path) -> None:
    page = lab_page.page
    page.set_viewport_size(LAPTOP)
    lab_page.open_lab()
    lab_page.wait_for_board()
    lab_page.click(".hasim-action-kill")
    session = Session("tutorial")
    session.kill("httpd")
    (tmp_path / "cut.jsonl").write_text(session.dumps()[:-5], encoding="utf-8")
    lab_page.open_tab("save")
    choose_file(lab_page, ".hasim-save-upload", tmp_path / "cut.jsonl")
    lab_page.wait_for_text(".hasim-log", "truncated")
    lab_page.wait_for_text(".hasim-autosave", "was saved to")
    lab_page.save_screenshot("truncated")
    assert page.locator(".hasim-log").evaluate("(log) => log.scrollWidth <= log.clientWidth")
    assert page.locator(".hasim-autosave").bounding_box()["width"] > 150


@pytest.mark.exhaustive
def test_pasted_configuration_is_imported_and_fails_over(lab_page: Any, tmp_path: Path) -> None:
    lab_page.open_lab("from hasim.lab import import_cluster\nimport_cluster()")
    page = lab_page.page
    page.fill(".hasim-import-text textarea", "totem {\n}\n")
    page.click(".hasim-import-submit")
    lab_page.page.wait_for_selector(".hasim-import-cluster [role=alert] >> text=corosync.conf")
    page.fill(".hasim-import-text textarea", LIVE_CIB)
    page.click(".hasim-import-submit")
    page.wait_for_selector(".hasim-node[data-node=alpha]:visible")
    lab_page.wait_for_text(".hasim-import-findings", "ocf:heartbeat:SAPInstance")
    lab_page.save_screenshot("own")
    lab_page.choose("node:alpha", "power-off")
    lab_page.wait_for_resource("sap", "beta")
    (tmp_path / "remote.xml").write_text(STATIC_CIB, encoding="utf-8")
    choose_file(lab_page, ".hasim-import-upload", tmp_path / "remote.xml")
    page.wait_for_selector(".hasim-import-predict")
    page.click(".hasim-import-predict")
    lab_page.wait_for_text(".hasim-import-forecast tbody", "changed")
    lab_page.save_screenshot("own-static")


@pytest.mark.exhaustive
def test_import_cluster_works_in_voila(lab_page: Any) -> None:
    lab_page.open_voila("from hasim.lab import import_cluster\nimport_cluster(lang='en')")
    lab_page.page.fill(".hasim-import-text textarea", LIVE_CIB)
    lab_page.page.click(".hasim-import-submit")
    lab_page.wait_for_board()
    lab_page.choose("node:alpha", "power-off")
    lab_page.wait_for_resource("sap", "beta")
    lab_page.save_screenshot("bring-voila")
