"""Tests that queries and verbs use the parameters that the scheduler gives to each node."""

import pytest

from hasim import Session

pytestmark = pytest.mark.slow
FIRST, SECOND = "192.168.0.211", "192.168.0.212"
VIP = "primitive vip IPaddr2"
GROUP = "group web vip httpd"
BY_NAME = f"params 2: rule #uname eq node2 ip={SECOND} params 1: ip={FIRST}"
SPARE = "rsc_template spare IPaddr2"
CONFIGURATIONS = {
    "name": ([f"{VIP} {BY_NAME}", GROUP], SECOND),
    "no default": (
        [f"{VIP} params rule #uname eq node1 ip={FIRST} params rule #uname eq node2 ip={SECOND}", GROUP],
        SECOND,
    ),
    "transient attribute": ([f"{VIP} params 2: rule site eq b ip={SECOND} params 1: ip={FIRST}", GROUP], SECOND),
    "date": ([f"{VIP} params 2: rule date lt 2001-01-01 ip={SECOND} params 1: ip={FIRST}", GROUP], FIRST),
    "template": ([f"{SPARE} {BY_NAME}", "primitive vip @spare", GROUP], SECOND),
    "set reference": ([f"{SPARE} params $id=shared ip={FIRST}", f"{VIP} params $id-ref=shared", GROUP], FIRST),
    "pair reference": ([f"{SPARE} params $shared:ip={FIRST}", f"{VIP} params @shared", GROUP], FIRST),
    "group": ([VIP, f"{GROUP} params ip={FIRST}"], FIRST),
}


@pytest.mark.parametrize("name", CONFIGURATIONS)
def test_address_that_answers_is_running_and_can_be_killed(name: str) -> None:
    lines, second_address = CONFIGURATIONS[name]
    session = Session("two-servers")
    session.run("node2", "attrd_updater -n site -U b")
    session.write(
        "node1", "/root/web.crm", "\n".join(["property stonith-enabled=false", "primitive httpd apache", *lines])
    )
    result = session.run("node1", "crm -F configure load update /root/web.crm")
    assert result.exit == 0, result.stderr
    session.run("node1", "crm -F configure monitor vip 10s")
    session.settle()
    for node, address in (("node1", FIRST), ("node2", second_address)):
        session.run("node1", f"crm_resource --move -r web -N {node}")
        session.settle()
        assert session.run("node1", f"curl -sf http://{address}/").exit == 0
        assert session.running()["vip"] == [node]
        assert all(outage.end is not None for outage in session.replay.timeline().outages)
        assert "down" not in str(session.why("vip"))
        outages = len(session.downtime("web"))
        session.kill("vip")
        assert session.fail_count("vip", node) == 1
        assert len(session.downtime("web")) == outages + 1
