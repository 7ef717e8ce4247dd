"""Browser tests of the notice about a copy of the work that differs from the notebook."""

import pytest

from scripts import browser
from tests.lab.interruptions import HAS_NO_SESSIONS, KILL, LIVE_BOARD, OPEN_FILE, RUN, close_tab, wait_for_stop
from tests.lab.lab_page import LAPTOP, PAUSED_NOTICE, RESTART, LabPage
from tests.support.record_page import read_record

pytestmark = pytest.mark.browser

NOTICE = ".hasim-other-copy"


def start(lab_page: LabPage, lang: str = "en") -> None:
    """Open lesson 1, and kill the web server once."""
    lab_page.page.set_viewport_size(LAPTOP)
    lab_page.open_lesson("01-failover.ipynb", lang)
    lab_page.page.click("[data-hasim-cell=setup] .hasim-run")
    lab_page.wait_for_board()
    lab_page.page.click(RUN)
    wait_for_stop(lab_page.page, 1)
    lab_page.wait_for_resource("httpd", "node1", "1/3")


@pytest.mark.exhaustive
def test_coming_back_shows_no_notice_and_changes_nothing(lab_page: LabPage) -> None:
    page = lab_page.page
    start(lab_page)
    lab_page.save()
    record = read_record(lab_page.path)

    def check_unchanged() -> None:
        wait_for_stop(page, 1)
        lab_page.wait_for_resource("httpd", "node1", "1/3")
        lab_page.save()
        assert not page.is_visible(NOTICE)
        assert read_record(lab_page.path) == record
        assert len(list(lab_page.path.parent.glob(".hasim/01-*"))) == 2  # One journal, and the Board's file.

    page.reload()
    check_unchanged()
    page.evaluate(RESTART)
    page.click(PAUSED_NOTICE)
    check_unchanged()
    close_tab(page)
    page.wait_for_function(HAS_NO_SESSIONS)
    page.evaluate(OPEN_FILE, lab_page.path.relative_to(lab_page.server("jupyter").folder).as_posix())
    check_unchanged()


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_notebook_that_replaces_the_open_one_keeps_its_work_and_can_switch(lab_page: LabPage, lang: str) -> None:
    page = lab_page.page
    start(lab_page, lang)
    earlier = lab_page.save()
    page.click(KILL)
    wait_for_stop(page, 2)
    lab_page.save()
    later = read_record(lab_page.path)["changes"]
    journal = "__import__('hasim').lab.record.RECORD._saved"
    assert browser.evaluate_in_kernel(page, journal) == later

    url = page.url
    page.goto("about:blank")  # The kernel keeps running.
    lab_page.path.write_text(earlier, encoding="utf-8")
    page.goto(url)
    page.wait_for_selector(NOTICE)
    page.wait_for_selector(LIVE_BOARD)
    lab_page.wait_for_resource("httpd", "node1", "1/3")
    (backup,) = lab_page.path.parent.glob(".hasim/*.backup.json")
    assert backup.name in page.inner_text(NOTICE)
    lab_page.save_screenshot("other-copy")

    page.click(".hasim-switch-copy")
    lab_page.wait_for_resource("httpd", "node1", "2/3")
    lab_page.save_screenshot("other-copy-switched")
    page.click(".hasim-switch-copy")
    lab_page.wait_for_resource("httpd", "node1", "1/3")
    page.click(".hasim-dismiss-copy")
    page.wait_for_selector(NOTICE, state="detached")
