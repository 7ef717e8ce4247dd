"""Tests for finding the process, file, or address that a resource depends on, independently of its agent."""

import pytest

from hasim.session import Session
from hasim.simulator.linux.process import Process
from hasim.simulator.stack.faults.targets import (
    AddressFaultTarget,
    StateFileFaultTarget,
    find_fault_target,
    find_pid_file,
)
from hasim.simulator.stack.primitive_lookup import list_primitives

CONFIGURATION = """
primitive state ocf:pacemaker:Dummy params state=/tmp/state
primitive role ocf:pacemaker:Stateful
clone roles role meta promotable=true
primitive program ocf:heartbeat:anything params binfile=/usr/sbin/crond pidfile=/srv/program.pid
primitive unit systemd:chronyd
primitive address ocf:heartbeat:IPaddr2 params ip=192.168.0.210 cidr_netmask=28
property stonith-enabled=false no-quorum-policy=ignore
"""


@pytest.fixture(scope="module")
def session() -> Session:
    found = Session("two-servers", configure=CONFIGURATION)
    found.settle()
    return found


def test_fault_target_exists_only_where_resource_runs(session: Session) -> None:
    cib = session.cib()
    assert cib is not None
    running = session.running()
    found = {}
    for primitive in list_primitives(cib):
        things = {node: find_fault_target(session.world, node, primitive) for node in session.nodes}
        assert [node for node, thing in things.items() if thing is not None] == running[primitive.id]
        thing = things[running[primitive.id][0]]
        found[primitive.id] = thing.command if isinstance(thing, Process) else thing
    assert found == {
        "state": StateFileFaultTarget("/tmp/state"),
        "role": StateFileFaultTarget("/run/Stateful-role.state"),
        "program": "/usr/sbin/crond",
        "unit": "/usr/sbin/chronyd",
        "address": AddressFaultTarget("192.168.0.210", 28, "ens33"),
    }


def test_pid_file_is_found_for_parent_but_not_for_worker() -> None:
    session = Session("tutorial")
    machine = session.world.machines["node1"]
    server, worker = machine.processes.find_by_name("httpd")[:2]
    assert find_pid_file(machine, server) == "/var/run/httpd/httpd.pid"
    assert find_pid_file(machine, worker) == ""
