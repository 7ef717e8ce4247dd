"""Browser tests of a lesson that changes after the learner has begun it."""

import json
from pathlib import Path

import pytest

from scripts import browser
from tests.lab.lab_page import LabPage
from tests.lab.lesson_update import check_update_keeps_work

pytestmark = pytest.mark.browser


def test_update_keeps_work(lab_page: LabPage, tmp_path: Path) -> None:
    lab_page.open_lab("pass")
    check_update_keeps_work(lab_page.page, tmp_path)


@pytest.mark.exhaustive
def test_continuing_from_an_outdated_file_shows_the_installed_text(lab_page: LabPage, tmp_path: Path) -> None:
    page = lab_page.page
    lab_page.open_lesson("01-failover.ipynb", "en")
    lab_page.run_cell("start")
    lab_page.run_cell("kill-1")
    saved = json.loads(lab_page.read_saved("hasim_record", "hasim_base"))
    saved["cells"][0]["source"] = "# Outdated title"
    del saved["metadata"]["hasim_base"], saved["metadata"]["hasim"]["version"]
    (tmp_path / "download.ipynb").write_text(json.dumps(saved))

    lab_page.open_lesson("01-failover.ipynb", "en")
    with page.expect_file_chooser() as chooser:
        page.click(".hasim-backup-open")
    chooser.value.set_files(tmp_path / "download.ipynb")
    lab_page.wait_for_board()
    assert browser.evaluate_in_kernel(page, "session.fail_count('httpd', 'node1')") == 1
    assert "Outdated title" not in lab_page.read_saved("hasim_record")
    assert list(lab_page.path.parent.glob("*.ipynb")) == [lab_page.path]
    [backup] = lab_page.path.parent.glob(".hasim/replaced/*")
    assert backup.read_text() == "# Outdated title\n"
    assert backup.name in page.inner_text(".hasim-updated")
