"""Tests that settling waits for pending work and one run of each monitor, but not for the next recheck."""

from contextlib import suppress
from importlib import import_module

import pytest

from hasim import Cluster
from hasim.session import Session
from hasim.simulator.stack import Simulation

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


@pytest.mark.parametrize("has_fencing", [False, True])
def test_steady_cluster_is_recognized_only_if_running_ahead_finds_nothing(
    has_fencing: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    verdicts: list[bool] = []
    settle_module = import_module("hasim.simulator.stack.settle")
    is_steady = settle_module._is_steady

    def note_verdict(sim: Simulation) -> bool:
        verdicts.append(is_steady(sim))
        return verdicts[-1]

    def play() -> list[object]:
        session = Cluster(3, fencing=has_fencing)
        session.add_resource("app")
        session.add_resource("slow", start_time=20, monitor_interval=45)
        session.add_resource("db")
        session.add_clone("copies", "db", promotable=has_fencing)
        for name in session.running():
            session.standby("node1")
            session.online("node1")
            with suppress(ValueError):  # A fence device has no process.
                session.kill(name)
            session.cleanup(name)
        session.run("node1", "ip link set eth0 down")
        session.configure("app", stickiness=5)
        return [session.dumps(), session.records()]

    monkeypatch.setattr(settle_module, "_is_steady", note_verdict)
    played = play()
    assert set(verdicts) == {True, False}
    monkeypatch.setattr(settle_module, "_is_steady", lambda _: False)
    assert played == play()
