"""Browser tests for the Board's terminal."""

from typing import Any

import pytest

from scripts import browser
from tests.lab.e2e.test_layout import find_violations
from tests.lab.lab_page import LabPage
from tests.lab.terminal_pane import READ_EDITOR, PaneDriver, check_vim_commands
from tests.replay.terminal import article

pytestmark = pytest.mark.browser

PROMPT = "[root@node1 ~]#"
HOLD_REQUESTS = """() => {
  const send = WebSocket.prototype.send, held = [];
  WebSocket.prototype.send = function (data) { held.push([this, data]); };
  window.releaseRequests = () => {
    WebSocket.prototype.send = send;
    for (const [socket, data] of held) socket.send(data);
    return held.map(([, data]) => (typeof data === 'string' ? data : new TextDecoder().decode(data))).join();
  };
}"""
"""JavaScript that queues all messages to the kernel. `releaseRequests` sends the messages and returns their text."""
RENDER_AGAIN = "() => document.dispatchEvent(new Event('hasim-reconnected'))"
IS_DARK = """() => [...document.querySelectorAll('.hasim-terminal-screen')].filter((host) => host.xterm)
  .every((host) => host.xterm.options.theme.background.match(/\\d+/g).every((channel) => channel < 64))"""


def press(page: Any, *keys: str) -> None:
    for key in keys:
        page.keyboard.press(key)


def check_typing_while_loading(lab_page: LabPage, pane: PaneDriver) -> None:
    """Open the terminal, and use it before xterm.js has loaded and while its view is replaced."""
    page, held = lab_page.page, []
    page.route("**/static/lab/*.js*", lambda route: held.append(route))
    lab_page.open_tab("terminal")
    pane.root.locator("input:focus").wait_for()
    page.evaluate(HOLD_REQUESTS)
    page.keyboard.type("hostname\necho ear")
    page.evaluate(RENDER_AGAIN)
    page.evaluate("releaseRequests()")
    pane.wait_for_text("hostname node1")
    pane.focus()
    for route in held:
        route.continue_()
    page.unroute("**/static/lab/*.js*")
    pane.root.locator(".xterm :focus").wait_for(state="attached")
    page.keyboard.type("ly\n")
    pane.wait_for_screen(f"{PROMPT} hostname\nnode1\n{PROMPT} echo early\nearly\n{PROMPT}")


def check_line_editing(page: Any, pane: PaneDriver) -> None:
    keyboard, wide = page.keyboard, "日本語の長い行" * 12
    pane.run("echo " + wide)
    pane.wait_for_end(f"{wide}\n{PROMPT}")
    press(page, "ArrowUp", "ArrowLeft", "Backspace", "Home", "Control+d", "Control+e")
    keyboard.type("!")
    pane.wait_for_end(f"{wide}\n{PROMPT} cho {wide[:-2]}行!")
    press(page, "ArrowDown")
    pane.wait_for_end(PROMPT)
    keyboard.type("crm resource ")
    press(page, "Tab")
    pane.wait_for_text("cleanup")
    press(page, "Control+l")
    pane.wait_for_screen(f"{PROMPT} crm resource")
    press(page, "Control+c")
    pane.wait_for_screen(f"{PROMPT} crm resource ^C\n{PROMPT}")


def check_typing_ahead(page: Any, pane: PaneDriver) -> None:
    page.evaluate(HOLD_REQUESTS)
    page.keyboard.type("ssh node2\nhostnam")
    pane.wait_for_end(f"{PROMPT} ssh node2\nhostnam")
    press(page, "Backspace", "m", "Tab")
    page.keyboard.type("| tr a-z A-Z\n")
    page.evaluate("releaseRequests()")
    pane.wait_for_end("NODE2\n[root@node2 ~]#")
    press(page, "Control+d")
    pane.wait_for_end(f"closed.\n{PROMPT}")
    pane.paste("cat <<EOF | tr '\\t' +\na\tb\nEOF\npasswd hacl")
    pane.wait_for_end(f"a+b\n{PROMPT} passwd hacl")
    page.keyboard.type("uster\n")
    for prompt in ("New password:", "Retype new password:"):
        pane.wait_for_end(prompt)
        page.keyboard.type("secret\n")
    pane.wait_for_text("successfully")
    assert "secret" not in pane.read()


def check_editor(lab_page: LabPage, pane: PaneDriver) -> None:
    """Submit invalid text in the editor, and leave the editor open with an unsaved change."""
    page = lab_page.page
    pane.run("crm configure edit")
    pane.wait_for_mode("editor")
    page.keyboard.type("/missing\n")
    pane.root.locator(".cm-vim-message", has_text="No match found").wait_for()
    page.keyboard.type("/stickiness\nx")
    assert "resource-tickiness" in pane.root.evaluate(READ_EDITOR)
    page.keyboard.type("uGononsense")
    pane.type_editor_command(":wq")
    pane.root.locator(".hasim-editor-error", has_text="nonsense").wait_for()
    pane.type_editor_command(":q")
    pane.root.locator(".hasim-editor-hint", has_text="未保存").wait_for()
    page.keyboard.type("a unsaved")
    page.evaluate(RENDER_AGAIN)
    pane.wait_for_mode("editor")
    assert "nonsense unsaved" in pane.root.evaluate(READ_EDITOR)


@pytest.mark.exhaustive
def test_terminal_supports_editing_themes_and_reload(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 3000, "height": 720})  # wide enough for two panes
    lab_page.open_lab(lang="ja")
    lab_page.wait_for_board()
    left, right = PaneDriver(page, 0), PaneDriver(page, 1)
    check_typing_while_loading(lab_page, left)
    check_line_editing(page, left)
    check_typing_ahead(page, left)
    assert page.locator(".jp-Cell").count() == 1

    press(page, "Escape", "Tab")
    right.root.locator(".hasim-terminal-node:focus").wait_for()
    press(page, "Tab", "Enter")
    page.keyboard.type("crm_mon\n")
    right.wait_for_text("Started node1")
    check_editor(lab_page, left)
    assert page.evaluate(IS_DARK)
    page.evaluate("() => window.jupyterapp.commands.execute('apputils:change-theme', {theme: 'JupyterLab Dark'})")
    try:
        page.wait_for_selector("body[data-jp-theme-light=false]", state="attached")
        page.wait_for_selector("#jupyterlab-splash", state="detached")
        assert page.evaluate(IS_DARK)
        lab_page.save_screenshot("terminal-editor")
        assert right.root.locator(".hasim-terminal-screen").evaluate("(host) => host.xterm.cols") >= 80
        assert find_violations(page) == []
    finally:  # The server keeps the setting for later tests.
        page.evaluate("() => window.jupyterapp.commands.execute('apputils:change-theme', {theme: 'JupyterLab Light'})")
    page.wait_for_selector("body[data-jp-theme-light=true]", state="attached")

    lab_page.open_tab("inputs")
    lab_page.open_tab("terminal")
    right.wait_for_text("Started node1")
    lab_page.save()
    page.reload()
    page.wait_for_function(browser.READY)
    right.wait_for_text("Started node1")
    left.root.locator(".cm-scroller").click()
    press(page, "ControlOrMeta+End")
    left.root.locator(".cm-line", has_text="nonsense unsaved").wait_for()
    left.type_editor_command(":q!")
    left.wait_for_mode("prompt")
    page.keyboard.type("crm node standby node1\n")
    right.wait_for_text("Started node2")
    left.wait_for_text("NODE2")


def compose(page: Any, text: str) -> None:
    """Type and confirm text with an input method."""
    devtools = page.context.new_cdp_session(page)
    devtools.send("Input.imeSetComposition", {"text": text, "selectionStart": len(text), "selectionEnd": len(text)})
    devtools.send("Input.insertText", {"text": text})


def check_nano_keys(lab_page: LabPage, pane: PaneDriver) -> None:
    page = lab_page.page
    pane.run("nano /root/f")
    pane.root.locator(".cm-content:focus").wait_for()
    page.keyboard.type("one\ntwo")
    for key in ("Control+b", "Control+d", "Control+y", "Alt+u", "Control+Enter"):
        press(page, key)
        pane.root.get_by_text(key.replace("Control", "Ctrl") + ": not simulated").wait_for()
    press(page, "Shift+Delete", "Control+x", "q", "Control+c", "Control+o", "Enter")
    pane.root.get_by_text("Saved.").wait_for()
    assert pane.root.evaluate(READ_EDITOR) == "one\ntwo"
    press(page, "z", "Control+x", "n")
    pane.wait_for_mode("prompt")
    pane.run("nano /root/f")
    pane.wait_for_mode("editor")
    press(page, "Control+k", "ArrowDown", "Control+u", "Tab")
    compose(page, "あ")
    press(page, "Control+x", "y")
    lab_page.save_screenshot("terminal-nano")
    press(page, "Enter")
    pane.wait_for_mode("prompt")


@pytest.mark.exhaustive
def test_editors_save_exit_and_reject_other_keys(lab_page: LabPage) -> None:
    page, pane = lab_page.page, PaneDriver(lab_page.page)
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lab()
    lab_page.wait_for_board()
    lab_page.open_tab("terminal")
    check_vim_commands(page, pane)
    check_nano_keys(lab_page, pane)
    pane.run("vi /root/f")
    pane.wait_for_mode("editor")
    compose(page, "い")
    pane.root.get_by_text("Turn off the input method").wait_for()
    press(page, "Escape")
    page.keyboard.type(":w other\n")
    pane.root.get_by_text(":w other: not simulated").wait_for()
    assert pane.root.evaluate(READ_EDITOR) == "two\none\n\tあ"
    press(page, "Escape")
    page.evaluate(HOLD_REQUESTS)
    page.keyboard.type("Gdd:w\ndd:w\nxZQ")
    page.evaluate("releaseRequests()")
    pane.wait_for_mode("prompt")
    pane.run('echo "<$(cat /root/f)>"')
    pane.wait_for_text("<two>")
    pane.run("crm configure edit")
    pane.wait_for_mode("editor")
    page.keyboard.type("Goprimitive extra Dummy")
    pane.type_editor_command(":w")
    pane.root.get_by_text("takes effect when you exit").wait_for()
    page.keyboard.type(":")
    compose(page, "ｑ")
    press(page, "Enter")
    pane.wait_for_mode("prompt")
    pane.run("crm configure show extra")
    pane.wait_for_text("primitive extra Dummy")
    assert page.locator(".jp-Cell").count() == 1


def check_local_echo(page: Any, pane: PaneDriver) -> None:
    pane.wait_for_mode("prompt")
    pane.focus()
    page.evaluate(HOLD_REQUESTS)
    page.keyboard.type("ゑ")
    pane.wait_for_screen(f"{PROMPT} ゑ")
    assert "ゑ" not in page.evaluate("releaseRequests()")
    page.evaluate(HOLD_REQUESTS)
    press(page, "Control+c")
    assert "ゑ" in page.evaluate("releaseRequests()")


def perform(step: article.ArticleStep, pane: PaneDriver) -> None:
    match step:
        case article.Type(_, line, expect):
            if expect:  # Clear the screen, in case an earlier command printed the same text.
                pane.focus()
                press(pane.page, "Control+l")
            pane.run(line)
            pane.wait_for_text(expect)
        case article.Edit(_, change, error):
            pane.edit(change)
            pane.wait_for_mode("editor" if error else "prompt")
            assert not error or error in pane.root.locator(".hasim-editor-error").inner_text()
        case article.Interrupt():
            pane.focus()
            press(pane.page, "Control+c")
        case article.Expect(_, text):
            pane.wait_for_text(text)


@pytest.mark.exhaustive
def test_article_commands_work_in_browser_terminal(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1440, "height": 900})
    lab_page.open_lab(browser.BOARD.replace('"tutorial"', f"{article.SCENARIO!r}, dialect={article.DIALECT!r}"))
    lab_page.wait_for_board()
    lab_page.open_tab("terminal")
    check_local_echo(page, PaneDriver(page))
    for step in article.STEPS:
        if isinstance(step, article.Interrupt):
            lab_page.save_screenshot("terminal-article")
        PaneDriver(page).select(f"node{step.pane + 1}")
        perform(step, PaneDriver(page))
    lab_page.wait_for_resource("httpd", "node2")
