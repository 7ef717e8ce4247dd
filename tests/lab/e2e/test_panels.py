"""Browser tests of the Configuration and History tabs."""

from typing import Any

import pytest

from tests.lab.journey import DIAGRAM_IN_VIEW
from tests.lab.terminal_pane import PaneDriver

pytestmark = pytest.mark.browser


def test_the_configuration_is_edited_previewed_and_applied(journey: Any) -> None:
    journey.lab(lang="en")
    journey.board()
    page = journey.page
    journey.open_tab("configuration")
    text = ".hasim-configure-text textarea"
    page.wait_for_function("s => document.querySelector(s)?.value.includes('group web vip httpd')", arg=text)
    written = page.input_value(text)
    page.fill(text, written + "foo bar\n")
    page.click(".hasim-configure-preview")
    journey.shows(".hasim-trial", "Unknown command near <foo>")
    journey.photograph("configure-refused")
    page.fill(text, written.replace("group web vip httpd", "group web vip httpd meta target-role=Stopped"))
    page.click(".hasim-configure-preview")
    journey.shows(".hasim-trial", "Stop")
    journey.shows(".hasim-trial", "stopped")
    page.locator(".hasim-configure-preview").scroll_into_view_if_needed()
    journey.photograph("configure")
    page.click(".hasim-configure-apply")
    journey.shows(".hasim-log", "crm configure load update /root/cluster.crm")
    page.wait_for_function("s => document.querySelector(s)?.value.includes('target-role=Stopped')", arg=text)
    journey.click(".hasim-act-undo")
    journey.runs("httpd", "node1")


def test_an_event_leads_to_its_moment_and_logs_show_what_is_new(journey: Any) -> None:
    journey.lab(lang="ja")
    journey.board()
    page = journey.page
    for _ in range(3):
        journey.click(".hasim-act-kill")
    journey.open_tab("events")
    page.select_option(".hasim-events-kind select", label="フェイルカウント")
    journey.shows(".hasim-events", "件中 3 件")
    page.select_option(".hasim-events-resource select", label="httpd")
    journey.photograph("events")
    page.click(".hasim-events tr:last-child button")
    journey.runs("httpd", "node1")
    journey.shows(".hasim-events", "（取り消し済み）")
    journey.open_tab("logs")
    page.select_option(".hasim-logs-file select", label="/var/log/pacemaker/pacemaker.log")
    journey.click(".hasim-act-kill")
    page.wait_for_selector(".hasim-new")
    below = (
        "(e => e.scrollTop + e.clientHeight >= e.scrollHeight - 2)(document.querySelector('.hasim-logs [role=log]'))"
    )
    page.wait_for_function(below)
    page.fill(".hasim-logs-text input", "transition")
    page.press(".hasim-logs-text input", "Enter")
    journey.photograph("logs")


def test_a_dashboard_has_the_same_at_hand(journey: Any) -> None:
    journey.voila()
    journey.board()
    page = journey.page
    journey.open_tab("terminal")
    PaneDriver(page).run("crm node standby node1")
    journey.runs("httpd", "node2")
    journey.open_tab("commands")
    journey.shows(".hasim-equivalents", "pcs node standby node1")
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    page.click(".hasim-equivalents .hasim-command:nth-child(2) button")
    journey.shows(".hasim-equivalents .hasim-command:nth-child(2) button", "Copied")
    assert page.evaluate("navigator.clipboard.readText()") == "pcs node standby node1"
    page.wait_for_function(DIAGRAM_IN_VIEW)
    journey.open_tab("events")
    page.click(".hasim-events tr:last-child button")
    journey.photograph("voila-events")
    journey.open_tab("configuration")
    page.click(".hasim-configure-preview")
    journey.shows(".hasim-trial", "The configuration would not change.")
