"""The fence devices that are read from a configuration are reused only while its rules give the same result."""

from hasim import Session
from hasim.simulator.stack import Simulation
from hasim.simulator.stack.fencing.devices import list_configured_devices

DEVICE = 'primitive power stonith:fence_dummy params pcmk_host_list="node1 node2"\n'


def list_banned(session: Session, node: str) -> list[str]:
    (device,) = list_configured_devices(Simulation(session.world), node)
    return sorted(device.banned)


def test_ban_by_date_begins_without_a_change() -> None:
    rule = 'location late power rule -inf: date gt "2030-01-01 00:10:00Z"'
    session = Session("two-servers", start="2030-01-01T00:00:00Z", configure=DEVICE + rule)
    assert list_banned(session, "node1") == []
    session.wait("20min")
    assert list_banned(session, "node1") == ["node1", "node2"]


def test_ban_of_the_dc_follows_an_election() -> None:
    rule = "location not-on-dc power rule -inf: #is_dc eq true"
    session = Session("two-servers", configure=DEVICE + rule)
    assert list_banned(session, "node2") == ["node1"]
    session.run("node1", "systemctl stop pacemaker")
    session.settle()
    assert list_banned(session, "node2") == ["node2"]
