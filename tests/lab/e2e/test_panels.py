"""Journeys through what is at hand: verbs with their commands, the configuration, logs, the terminal."""

from typing import Any

import pytest

pytestmark = pytest.mark.browser


def test_a_verb_shows_its_commands_and_does_them(journey: Any) -> None:
    journey.lab(lang="ja")
    journey.board()
    page = journey.page
    journey.open("operate")
    page.check(".hasim-operate-more input")
    page.select_option(".hasim-operate-verb select", label="強制移動")
    page.select_option(".hasim-operate-node select", label="node2")
    journey.shows(".hasim-operate-commands", "crm resource move web node2 force")
    journey.shows(".hasim-operate-commands", "crm_resource --move --resource web --node node2 --force")
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    page.click(".hasim-operate-commands .hasim-command:nth-child(2) button")
    journey.shows(".hasim-operate-commands .hasim-command:nth-child(2) button", "コピー済み")
    copied = page.evaluate("navigator.clipboard.readText()")
    assert copied == "crm_resource --move --resource web --node node2 --force"
    journey.photograph("operate")
    page.click(".hasim-operate-do")
    journey.runs("httpd", "node2")


def test_the_configuration_is_edited_previewed_and_applied(journey: Any) -> None:
    journey.lab(lang="en")
    journey.board()
    page = journey.page
    journey.open("configure")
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
    journey.shows(".hasim-trial", "nowhere")
    page.locator(".hasim-configure-preview").scroll_into_view_if_needed()
    journey.photograph("configure")
    page.click(".hasim-configure-apply")
    journey.shows(".hasim-log", "crm configure load update /root/cluster.crm")
    page.wait_for_function("s => document.querySelector(s)?.value.includes('target-role=Stopped')", arg=text)
    journey.click(".hasim-act-undo")
    journey.runs("httpd", "node1")


def test_a_terminal_remembers_completes_takes_several_lines_and_clears(journey: Any) -> None:
    journey.lab(lang="en")
    journey.board()
    page = journey.page
    journey.open("terminal")
    line = ".hasim-terminal-input"
    page.click(line)
    page.keyboard.type("crm_mo")
    page.keyboard.press("Tab")
    page.wait_for_function("s => document.querySelector(s).value === 'crm_mon '", arg=line)
    page.keyboard.type("-1rAf")
    page.keyboard.press("Enter")
    journey.shows(".hasim-terminal", "Migration Summary")
    page.fill(line, "cd /etc\nhostname\npwd")
    page.press(line, "Enter")
    journey.shows(".hasim-terminal", "[root@node1 etc]# pwd")
    page.keyboard.press("ArrowUp")
    page.keyboard.press("ArrowUp")
    assert page.input_value(line) == "hostname"
    page.keyboard.press("ArrowDown")
    page.keyboard.press("ArrowDown")
    assert page.input_value(line) == ""
    page.keyboard.type("crm resource ")
    page.keyboard.press("Tab")
    journey.shows(".hasim-terminal", "cleanup")
    journey.photograph("terminal")
    page.keyboard.press("Control+l")
    page.wait_for_function("() => !document.querySelector('.hasim-terminal').textContent")
    assert page.input_value(line) == "crm resource "
    page.keyboard.press("Control+c")
    assert page.input_value(line) == ""
    page.keyboard.press("Tab")
    assert page.evaluate("document.activeElement.className") != "hasim-terminal-input"


def test_an_event_leads_to_its_moment_and_logs_show_what_is_new(journey: Any) -> None:
    journey.lab(lang="ja")
    journey.board()
    page = journey.page
    for _ in range(3):
        journey.click(".hasim-act-kill")
    journey.open("events")
    page.select_option(".hasim-events-kind select", label="フェイルカウント")
    journey.shows(".hasim-events", "件中 3 件")
    page.select_option(".hasim-events-resource select", label="httpd")
    journey.photograph("events")
    page.click(".hasim-events tr:last-child button")
    journey.runs("httpd", "node1")
    journey.shows(".hasim-events", "（取り消し済み）")
    journey.open("logs")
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


def test_a_file_is_broken_and_the_server_does_not_come_back(journey: Any) -> None:
    journey.lab(lang="en")
    journey.board()
    page = journey.page
    journey.open("files")
    text = ".hasim-files-text textarea"
    page.wait_for_function("s => document.querySelector(s)?.value.includes('ServerRoot')", arg=text)
    page.fill(text, page.input_value(text) + "NoSuchDirective\n")
    page.press(text, "Tab")
    journey.shows(".hasim-difference", "+ NoSuchDirective")
    journey.photograph("files")
    page.click(".hasim-files-save")
    journey.shows(".hasim-log", "/etc/httpd/conf/httpd.conf")
    journey.click(".hasim-act-kill")
    journey.runs("httpd", "node2")


def test_a_dashboard_has_the_same_at_hand(journey: Any) -> None:
    journey.voila()
    journey.board()
    page = journey.page
    journey.open("terminal")
    page.fill(".hasim-terminal-input", "crm node standby node1")
    page.press(".hasim-terminal-input", "Enter")
    journey.runs("httpd", "node2")
    journey.shows(".hasim-terminal", "# crm node standby node1")
    journey.shows(".hasim-equivalents", "pcs node standby node1")
    journey.open("events")
    page.click(".hasim-events tr:last-child button")
    journey.photograph("voila-events")
    journey.open("configure")
    page.click(".hasim-configure-preview")
    journey.shows(".hasim-trial", "Nothing in the configuration would change.")
