"""Browser tests of the panels for the configuration, events, logs, and commands."""

from typing import Any

import pytest

from tests.lab.lab_page import DIAGRAM_IN_VIEW

pytestmark = pytest.mark.browser


@pytest.mark.exhaustive
def test_configuration_is_edited_previewed_and_applied(lab_page: Any) -> None:
    lab_page.open_lab(lang="en")
    lab_page.wait_for_board()
    page = lab_page.page
    lab_page.open_tab("configuration")
    text = ".hasim-configure-text textarea"
    page.wait_for_function("s => document.querySelector(s)?.value.includes('group web vip httpd')", arg=text)
    written = page.input_value(text)
    page.fill(text, written + "foo bar\n")
    page.click(".hasim-configure-preview")
    lab_page.wait_for_text(".hasim-dry-run", "Unknown command near <foo>")
    lab_page.save_screenshot("configure-refused")
    page.fill(text, written.replace("group web vip httpd", "group web vip httpd meta target-role=Stopped"))
    page.click(".hasim-configure-preview")
    lab_page.wait_for_text(".hasim-dry-run", "Stop")
    lab_page.wait_for_text(".hasim-dry-run", "stopped")
    page.locator(".hasim-configure-preview").scroll_into_view_if_needed()
    lab_page.save_screenshot("configure")
    page.click(".hasim-configure-apply")
    lab_page.wait_for_text(".hasim-log", "crm configure load update /root/cluster.crm")
    lab_page.open_tab("configuration")
    page.wait_for_function("s => document.querySelector(s)?.value.includes('target-role=Stopped')", arg=text)
    lab_page.click(".hasim-action-undo")
    lab_page.wait_for_resource("httpd", "node1")


@pytest.mark.exhaustive
def test_event_click_seeks_and_new_log_lines_are_highlighted(lab_page: Any) -> None:
    lab_page.open_lab(lang="ja")
    lab_page.wait_for_board()
    page = lab_page.page
    for _ in range(3):
        lab_page.click(".hasim-action-kill")
    lab_page.open_tab("events")
    page.select_option(".hasim-events-resource select", label="httpd")
    page.select_option(".hasim-events-kind select", label="フェイルカウント")
    lab_page.wait_for_text(".hasim-events", "件中 3 件")  # A click is lost if a filter replaces the table meanwhile.
    lab_page.save_screenshot("events")
    page.click(".hasim-events tr:last-child button")
    lab_page.wait_for_resource("httpd", "node1")
    lab_page.wait_for_text(".hasim-events", "（取り消し済み）")
    lab_page.open_tab("logs")
    page.select_option(".hasim-logs-file select", label="/var/log/pacemaker/pacemaker.log")
    lab_page.click(".hasim-action-kill")
    lab_page.open_tab("logs")
    page.wait_for_selector(".hasim-logs-new")
    below = (
        "(e => e.scrollTop + e.clientHeight >= e.scrollHeight - 2)(document.querySelector('.hasim-logs [role=log]'))"
    )
    page.wait_for_function(below)
    page.fill(".hasim-logs-text input", "transition")
    page.press(".hasim-logs-text input", "Enter")
    lab_page.save_screenshot("logs")


@pytest.mark.exhaustive
def test_panels_work_in_voila(lab_page: Any) -> None:
    lab_page.open_voila()
    lab_page.wait_for_board()
    page = lab_page.page
    lab_page.choose("node:node1", "standby")
    lab_page.wait_for_resource("httpd", "node2")
    lab_page.open_tab("commands")
    lab_page.wait_for_text(".hasim-equivalents", "pcs node standby node1")
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    page.click(".hasim-equivalents .hasim-command:nth-child(2) button")
    lab_page.wait_for_text(".hasim-equivalents .hasim-command:nth-child(2) button", "Copied")
    assert page.evaluate("navigator.clipboard.readText()") == "pcs node standby node1"
    page.wait_for_function(DIAGRAM_IN_VIEW)
    lab_page.open_tab("events")
    page.click(".hasim-events tr:last-child button")
    lab_page.save_screenshot("voila-events")
    lab_page.open_tab("configuration")
    page.click(".hasim-configure-preview")
    lab_page.wait_for_text(".hasim-dry-run", "The configuration would not change.")
