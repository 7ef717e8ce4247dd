"""The check that the site's smoke test shares with the test of the oldest Jupyter, which can run offline."""

from typing import Any

from scripts import browser


def check_first_failover_is_plotted(page: Any) -> None:
    """Kill the web server three times, and require both plots of the Board to show it on the other node."""
    for _ in range(3):
        page.wait_for_selector("[data-hasim-playing='false']")
        browser.click(page, ".hasim-action-kill", skip=True)
    for gid in ("running:httpd@node2", "current-role:httpd@node2=running"):  # The placement graph and the timeline.
        page.wait_for_selector(f"{browser.PLOT} [data-gid='{gid}']:visible")
