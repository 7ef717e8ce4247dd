"""Browser tests for the outage search panel."""

import pytest

from hasim.i18n import translate
from scripts import browser
from tests.lab.lab_page import LabPage


@pytest.mark.browser
@pytest.mark.exhaustive
def test_outage_is_found_and_replayed_by_keyboard(lab_page: LabPage) -> None:
    lab_page.page.set_viewport_size({"width": 1280, "height": 720})
    lab_page.open_lab(lang="ja")
    lab_page.wait_for_board()
    page = lab_page.page
    lab_page.open_tab("outages")
    page.focus(".hasim-outages-find")
    page.keyboard.press("Enter")
    happens = translate("check.event.cut", "ja", node="node1", other="node2")
    lab_page.wait_for_text(".hasim-outages-finding", happens)
    page.wait_for_function("() => document.activeElement.matches('.hasim-outages-stop')")
    lab_page.save_screenshot("weakness-found")
    page.keyboard.press("Enter")
    lab_page.wait_for_text(".hasim-outages-stop", translate("outage_search.continue", "ja"))
    for _ in range(3):  # Tab past the failover table and the discard button to the first finding.
        page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    lab_page.wait_for_resource("httpd", "node2")
    lab_page.wait_for_resource("httpd", "node1")
    page.reload()  # The search state is stored in the kernel.
    page.wait_for_function(browser.READY)
    page.wait_for_selector(".hasim-outages-back")
    lab_page.save_screenshot("weakness-played")
    page.focus(".hasim-outages-back")
    page.keyboard.press("Enter")
    page.locator(".hasim-node[data-node='node2'] .hasim-resource[data-key='httpd']").wait_for(state="detached")
    lab_page.wait_for_text(".hasim-outages-finding", happens)
