"""Tests for the environment arguments of a session: OS profile, addresses, interface, and fencing hardware."""

from pathlib import Path
from typing import Any

import pytest

from hasim import Session
from hasim.simulator.linux.os_profile import PROFILES

ADDRESSES = ["10.4.2.1/20", "10.4.3.9/20"]


@pytest.mark.slow
@pytest.mark.parametrize("os", PROFILES)
def test_web_cluster_fails_over_on_every_os(os: str) -> None:
    session = Session("tutorial", os=os, nodes=["a", "b"], addresses=ADDRESSES, interface="enp7s0", links=2)
    session.power("a", on=False)
    assert session.running()["httpd"] == ["b"]
    assert "inet 10.4.15.254/20" in session.run("b", "ip address show enp7s0").stdout
    assert session.run("b", "curl -s 10.4.15.254").stdout == "<html><body>b</body></html>\n"


def test_os_selects_default_dialect() -> None:
    dialects = [Session("bare", os=os).dialect for os in ("el7", "el9", "el10")]
    assert dialects == ["1.1", "2.1", "3.0"]
    assert Session("bare", os="ubuntu", dialect="1.1").dialect == "1.1"


@pytest.mark.parametrize(
    ("power_switch", "device"),
    [
        ("172.16.0.9", "fence_apc_snmp ip=172.16.0.9"),
        ("vcenter.example.com", "fence_vmware_rest ip=vcenter.example.com"),
        (["172.16.0.1", "172.16.0.2"], "fence_ipmilan ip=172.16.0.2"),
    ],
)
def test_fence_device_responds_at_given_address(power_switch: Any, device: str) -> None:
    session = Session("two-servers", addresses=ADDRESSES, power_switch=power_switch)
    session.run("node1", f"pcs stonith create f {device} username=u password=p pcmk_host_list=node2")
    session.settle()
    assert session.run("node1", "pcs stonith fence node2 --off").exit == 0
    assert not session.world.machines["node2"].on


def test_hardware_addresses_do_not_conflict_with_nodes() -> None:
    addresses = ["192.168.0.1", "192.168.0.101", "192.168.0.250"]
    network = Session("bare", nodes=["a", "b", "c"], addresses=addresses).world.network
    hosts = [*addresses, network.gateway, network.power_switch, network.hypervisor, *network.bmcs.values()]
    assert len(set(hosts)) == len(hosts)


def test_environment_is_saved(tmp_path: Path) -> None:
    session = Session("bare", os="sles15", addresses=ADDRESSES, interface="bond0", power_switch="10.4.0.1")
    session.save(tmp_path / "session.jsonl")
    loaded = Session.load(tmp_path / "session.jsonl")
    assert "default via 10.4.0.2 dev bond0" in loaded.run("node1", "ip route").stdout
    assert loaded.world.machines["node1"].os.name == "sles15"


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"os": "el8"}, "el9"),
        ({"addresses": "10.0.0.1"}, "one address for each of node1, node2"),
        ({"addresses": ["10.0.0.1"]}, "one address for each"),
        ({"addresses": ["10.0.0.1", "10.0.0.1"]}, "different"),
        ({"addresses": ["10.0.0.1", "10.0.1.1"]}, "one subnet"),
        ({"addresses": ["10.0.0.0", "10.0.0.1"]}, "not '10.0.0.0'"),
        ({"addresses": ["fe80::1", "fe80::2"]}, "IPv4"),
        ({"addresses": ["10.0.0.1/30", "10.0.0.2/30"]}, "gateway"),
        ({"interface": "lo"}, "interface"),
        ({"interface": "eth0; reboot"}, "interface"),
        ({"power_switch": "192.168.0.201"}, "in use"),
        ({"power_switch": "10.0.0.300"}, "IPv4"),
        ({"power_switch": ["10.0.0.3"]}, "each machine"),
        ({"system_vg": "a/b"}, "volume group"),
        ({"addresses": ["10.0.0.1"], "lang": "ja"}, "1 つずつ"),
    ],
)
def test_invalid_environment_is_rejected(arguments: dict[str, Any], message: str) -> None:
    with pytest.raises(ValueError, match=message):
        Session("bare", **arguments)
