"""Tests that settling waits for pending work and one run of each monitor, but not for the next recheck."""

import pytest

from hasim.session import Session

pytestmark = pytest.mark.slow


def test_settle_during_monitor_does_not_wait_for_ban_expiry() -> None:
    session = Session("tutorial")
    session.settle()
    session.run("node1", "crm_resource --ban -r web -N node1 --lifetime PT5M")
    assert session.settle()
    session.run("node1", "crm configure show")  # A monitor is running when this command ends.
    started_at = session.time
    assert session.settle()
    assert session.time - started_at < 15
