"""Tests that the tools and the cluster report the results of an agent's parameter checks."""

import pytest

from hasim import Session
from hasim.data import load_toml
from hasim.simulator.stack.agents.import_all import list_agents
from hasim.simulator.stack.agents.validation import load_rules


def test_rules_refer_to_existing_methods_and_handlers() -> None:
    for agent in list_agents().values():
        for rule in load_rules(agent.checks) if agent.checks else ():
            assert not rule.method or hasattr(agent, rule.method)
            assert rule.handler in load_toml("agent_checks")["handlers"]


@pytest.mark.slow
def test_malformed_address_is_reported_by_status_log_and_tools() -> None:
    session = Session("tutorial")
    session.run("node1", "crm configure primitive bad IPaddr2 params ip=192.168.0.300")
    session.settle()
    error = "ERROR: IP address [192.168.0.300] not valid."
    assert "bad start on node2 returned 'not configured' ([findif] failed)" in session.run("node1", "crm_mon -1").stdout
    assert f"IPaddr2(bad): {error}" in session.run("node2", "journalctl").stdout
    for command in ("crm_resource --validate -r bad", "pcs resource debug-start bad"):
        result = session.run("node1", command)
        assert result.exit == 6
        assert f"{error}\nocf-exit-reason:[findif] failed" in result.stdout
    assert result.stdout.startswith("crm_resource: Error performing operation: Not configured\nOperation force-start")


@pytest.mark.parametrize(("parameters", "status"), [("", 7), ("nic=ens33 cidr_netmask=24", 0)])
def test_address_needs_a_route_unless_nic_and_netmask_are_set(parameters: str, status: int) -> None:
    session = Session("two-servers", configure="property stonith-enabled=false")
    session.run("node1", f"crm configure primitive vip IPaddr2 params ip=192.168.0.203 {parameters}")
    session.settle()
    result = session.run("node1", "ip link set ens33 down; crm_resource --force-check -r vip")
    assert result.exit == status


def test_validate_passes_clone_meta_attributes_to_agent() -> None:
    session = Session("two-servers", configure="property stonith-enabled=false")
    session.run("node1", "mkdir -p /var/lib/pgsql/data; echo 15 > /var/lib/pgsql/data/PG_VERSION")
    session.run("node1", "crm configure primitive pg pgsql params rep_mode=sync node_list=node1 master_ip=192.168.0.9")
    assert "requires Master/Slave configuration" in session.run("node1", "crm_resource --validate -r pg").stdout
    session.run("node1", "crm configure clone pgs pg meta promotable=true")
    assert session.run("node1", "crm_resource --validate -r pg").exit == 0
