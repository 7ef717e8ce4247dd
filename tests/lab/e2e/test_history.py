"""Browser tests for the branches of the history."""

from typing import Any

import pytest

pytestmark = pytest.mark.browser


@pytest.mark.exhaustive
def test_branch_can_be_forked_and_deleted(lab_page: Any) -> None:
    page = lab_page.page
    lab_page.open_lab(lang="en")
    lab_page.wait_for_board()
    lab_page.open_tab("inputs")
    page.fill(".hasim-branch input", "what if")
    page.click(".hasim-fork")
    page.wait_for_function("() => document.querySelector('.hasim-branches select').value === 'what if'")
    lab_page.choose("node:node1", "standby")
    lab_page.wait_for_resource("httpd", "node2")
    lab_page.open_tab("inputs")
    page.click(".hasim-delete")
    page.wait_for_selector(".hasim-delete[disabled]")
    lab_page.wait_for_resource("httpd", "node1")
