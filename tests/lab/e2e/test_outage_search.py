"""A learner asks what takes the cluster down, by keyboard alone, looks at a finding, and comes back."""

import pytest

from hasim.i18n import translate
from scripts import browser
from tests.lab.lab_page import LabPage


@pytest.mark.browser
def test_what_takes_it_down_is_found_and_played(lab_page: LabPage) -> None:
    lab_page.page.set_viewport_size({"width": 1280, "height": 720})
    lab_page.lab(lang="ja")
    lab_page.board()
    page = lab_page.page
    lab_page.open_tab("outages")
    page.focus(".hasim-outages-find")
    page.keyboard.press("Enter")
    happens = translate("check.event.cut", "ja", node="node1", other="node2")
    lab_page.shows(".hasim-outages-finding", happens)
    page.wait_for_function("() => document.activeElement.matches('.hasim-outages-stop')")
    lab_page.photograph("weakness-found")
    page.keyboard.press("Enter")
    lab_page.shows(".hasim-outages-stop", translate("weak.go_on", "ja"))
    for _ in range(3):  # the failover table, close, the first finding
        page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    lab_page.runs("httpd", "node2")
    lab_page.runs("httpd", "node1")
    page.reload()  # the search and its findings live in the kernel
    page.wait_for_function(browser.READY)
    page.wait_for_selector(".hasim-outages-back")
    lab_page.photograph("weakness-played")
    page.focus(".hasim-outages-back")
    page.keyboard.press("Enter")
    page.locator(".hs-node[data-node='node2'] .hs-resource[data-key='httpd']").wait_for(state="detached")
    lab_page.shows(".hasim-outages-finding", happens)
