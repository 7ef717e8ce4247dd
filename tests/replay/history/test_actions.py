"""Tests for the names of the user's actions, and for the waits that the user chose."""

import pytest

from hasim import Cluster, Session

pytestmark = pytest.mark.slow


def measure_waits(session: Session) -> list[float]:
    return [round(wait.end - wait.start, 3) for wait in session.replay.timeline().waits]


def test_only_chosen_waits_are_listed() -> None:
    cluster = Cluster(["node1", "node2"])
    cluster.add_resource("web")
    cluster.kill("web")
    cluster.replay.tick(5)
    cluster.kill("web", settle=False)
    cluster.step()
    cluster.settle()
    cluster.wait(0)
    assert measure_waits(cluster) == []
    cluster.wait(10)
    cluster.run("node1", "sleep 20")
    cluster.power("node2", on=False, settle=False)
    cluster.wait(40)
    assert measure_waits(cluster) == [30, 40]
    assert cluster.replay.timeline().waits[-1].end == cluster.time
    assert len(cluster.replay.timeline().actions) == 3


@pytest.mark.parametrize(
    ("line", "seconds"),
    [
        ("crm node standby; sleep 1m; crm status", [60]),
        ("for n in 1 2; do sleep $n; done", [3]),
        ("ssh node2 sleep 7", [7]),
        ("echo sleep 5; false && sleep 5; ping -c 3 node2; sleep 9 &", []),
    ],
)
def test_typed_sleep_is_a_wait(line: str, seconds: list[float]) -> None:
    session = Session("tutorial")
    session.run("node1", line)
    assert measure_waits(session) == seconds
