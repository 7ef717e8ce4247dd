"""Browser tests for share links. Each link is opened without the sender's cookies and storage."""

import os
from base64 import b64decode
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import quote

import pytest

from hasim.session import Session
from scripts import browser, jupyterlite
from tests.lab.interruptions import LIVE_BOARD
from tests.lab.lab_page import LAPTOP, PAUSED_NOTICE, RESTART, LabPage

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]

PLAYGROUND = "26-playground.ipynb"
START_TIMEOUT_MS = 240_000


@pytest.fixture
def recipient(lab_page: LabPage) -> Iterator[LabPage]:
    """A page in an empty browser profile."""
    with lab_page.page.context.browser.new_context(viewport=LAPTOP, reduced_motion="reduce") as context:
        context.set_default_timeout(60_000)
        made = LabPage(context.new_page(), lab_page.server, "recipient")
        browser.collect_errors(made.page, made.errors)
        yield made
        assert made.errors == []


def read_session(user: LabPage) -> str:
    """Return the session file, which has a checksum of the state after each input."""
    user.open_tab("save")
    return b64decode(user.page.get_attribute(".hasim-save-file:visible", "href").partition(",")[2]).decode()


def share_failure(sender: LabPage) -> tuple[str, str]:
    """Add a node and kill the web server in the playground, and return the link and the masked session file."""
    sender.page.set_viewport_size(LAPTOP)
    sender.page.wait_for_selector(".hasim-diagram", timeout=START_TIMEOUT_MS)
    sender.page.select_option(".hasim-playground-nodes select", "3")
    sender.page.wait_for_selector("[data-hasim-playing=false] .hasim-node[data-node=node3]")
    sender.click(".hasim-action-kill")
    saved = read_session(sender).replace("password=apc", "password=********")
    sender.page.click(".hasim-save-link")
    sender.page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    sender.page.click(".hasim-save-url button")
    url = sender.page.evaluate("navigator.clipboard.readText()")
    sender.save_screenshot(sender.name)
    sender.page.goto("about:blank")
    return url, saved


def check_cluster(user: LabPage, saved: str) -> None:
    user.page.wait_for_selector(".lm-TabBar-tab.jp-mod-current:has-text('cluster-')", timeout=START_TIMEOUT_MS)
    user.page.wait_for_selector(".hasim-playground:visible", timeout=START_TIMEOUT_MS)
    user.wait_for_resource("httpd", "node1", "1/3")
    user.save_screenshot("shared")
    assert read_session(user) == saved
    assert "hasim=" not in user.page.url


def log_in(page: Any, password: str, name: str = "") -> None:
    if name:
        page.fill("#username_input", name)
    page.fill("#password_input", password)
    page.click("#login_submit")


def test_local_link_opens_copy_and_keeps_earlier_work(lab_page: LabPage, recipient: LabPage) -> None:
    server = lab_page.server("jupyter")
    lab_page.open_lesson(PLAYGROUND, "en")
    browser.run_all(lab_page.page)
    url, saved = share_failure(lab_page)
    assert server.token not in url
    recipient.page.goto(url)
    log_in(recipient.page, server.token)
    check_cluster(recipient, saved)

    # The recipient's work departs from the shared inputs, and survives both the same link in a new tab and a restart.
    recipient.click(".hasim-action-undo")
    recipient.choose("node:node1", "standby")
    recipient.page.wait_for_selector("[data-hasim-playing=false] .hasim-node:not([data-node=node1]) [data-key=httpd]")
    own_work = read_session(recipient)
    assert "standby" in own_work
    second_tab = LabPage(recipient.page.context.new_page(), lab_page.server, "second")
    second_tab.page.goto(url)
    check_cluster(second_tab, saved)
    second_tab.page.reload()
    check_cluster(second_tab, saved)
    second_tab.page.close()
    assert len(list(server.folder.glob("hasim-shared/en/*.ipynb"))) == 2
    recipient.page.evaluate(RESTART)
    recipient.page.click(PAUSED_NOTICE)
    recipient.page.wait_for_selector(LIVE_BOARD)
    assert read_session(recipient) == own_work


def test_link_opens_in_jupyterlite(lab_page: LabPage, recipient: LabPage, request: pytest.FixtureRequest) -> None:
    folder = Path(os.environ.get("HASIM_SITE") or request.getfixturevalue("built_site"))
    with jupyterlite.serve_site(folder) as site:
        lab_page.page.goto(f"{site.address}/live/lab/index.html?path=ja/{PLAYGROUND}")
        url, saved = share_failure(lab_page)
        recipient.page.goto(url)
        check_cluster(recipient, saved)
        assert "クラスタ" in recipient.page.inner_text(".hasim-playground")


def test_link_survives_login_to_hub(lab_page: LabPage, recipient: LabPage, tmp_path: Path) -> None:
    pytest.importorskip("jupyterhub")
    from benchmarks import hub

    if reason := hub.find_missing_requirement():
        pytest.skip(reason)
    with hub.run_hub(tmp_path, "configurable-http-proxy") as (address, _):
        lab_page.page.goto(f"{address}/hub/user-redirect/lab/tree/hasim-lessons/en/{PLAYGROUND}")
        log_in(lab_page.page, "any", "teacher")
        lab_page.page.wait_for_selector(".jp-Notebook-ExecutionIndicator[data-status=idle]", state="attached")
        lab_page.page.get_by_role("button", name="Start", exact=True).click()
        url, saved = share_failure(lab_page)
        assert "teacher" not in url
        recipient.page.goto(url)
        log_in(recipient.page, "any", "learner")
        check_cluster(recipient, saved)
        assert "/user/learner/" in recipient.page.url
        recipient.page.close()


def test_bad_links_show_error_and_run_nothing(lab_page: LabPage, tmp_path: Path) -> None:
    server, page = lab_page.server("jupyter"), lab_page.page
    encoded, canary = Session("tutorial").to_link(), tmp_path / "canary"
    prefix = f"{server.address}/lab/workspaces/bad?token={server.token}&edition=ja&hasim="
    for value in (encoded[:-3], f'{encoded}"); open("{canary}", "w"); ("'):
        page.goto(prefix + quote(value))
        lab_page.wait_for_text(".jp-Dialog", "セッションファイル")
    assert not list(server.folder.glob("hasim-shared/ja/*"))
    page.goto(prefix + encoded[:10] + encoded[14:])
    page.wait_for_selector(".jp-OutputArea-output:has-text('セッションファイル'):visible")
    lab_page.save_screenshot("damaged-link")
    assert not page.query_selector(".hasim-diagram")
    assert not canary.exists()
