"""Tests for the fence agent and power switch server that the real nodes use."""

import socket
import subprocess
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest

from scripts.real_nodes.switch import PowerOutlets, PowerSwitchServer

AGENT = Path(__file__).parents[2] / "scripts" / "real_nodes" / "fence_agent.py"


def _fence(**given: object) -> subprocess.CompletedProcess[str]:
    output = "".join(f"{name}={value}\n" for name, value in given.items())
    return subprocess.run([sys.executable, str(AGENT)], input=output, capture_output=True, text=True, timeout=30)


@pytest.mark.slow
def test_agent_switches_named_outlet() -> None:
    power = dict.fromkeys(("node1", "node2"), "on")
    with socket.create_server(("127.0.0.1", 0)) as listener:
        device = {"ip": "127.0.0.1", "ipport": listener.getsockname()[1]}
        switch = PowerSwitchServer(
            listener, PowerOutlets(dict.fromkeys(power, ""), lambda name: power[name] == "on", power.__setitem__)
        )
        assert _fence(**device, action="off", plug=2).returncode == 0
        assert power == {"node1": "on", "node2": "off"}
        assert _fence(**device, action="status", plug="node2").returncode == 2
        assert _fence(**device, action="reboot", plug="node2").returncode == 0
        assert power == {"node1": "on", "node2": "on"}
        assert _fence(**device, action="off", plug="node3").returncode == 1
        assert "2,node2" in _fence(**device, action="list").stdout
        switch.close()
    assert _fence(**device, action="off", plug=1).returncode == 1


def test_bmc_switches_only_its_machine() -> None:
    power = dict.fromkeys(("node1", "node2"), "on")
    with socket.create_server(("127.0.0.1", 0)) as listener:
        boards = {"node1": "127.0.0.9", "node2": "127.0.0.1"}
        switch = PowerSwitchServer(listener, PowerOutlets(boards, lambda name: power[name] == "on", power.__setitem__))
        assert _fence(ip="127.0.0.1", ipport=listener.getsockname()[1], action="off", plug="node1").returncode == 0
        assert power == {"node1": "on", "node2": "off"}
        switch.close()


@pytest.mark.parametrize(("password", "expected"), [("apc", "off"), ("wrong", "on")])
def test_telnet_interface_requires_password(password: str, expected: str) -> None:
    power = dict.fromkeys(("node1", "node2"), "on")
    outlets = PowerOutlets(dict.fromkeys(power, ""), lambda name: power[name] == "on", power.__setitem__)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        switch = PowerSwitchServer(listener, outlets, apc_address="127.0.0.1")
        with socket.create_connection(listener.getsockname(), timeout=30) as client:
            client.sendall(b"\xff\xfd\x03" + f"apc\r\n{password}\r\nolOff 2\r\n".encode())
            client.shutdown(socket.SHUT_WR)
            while client.recv(1024):
                pass
        switch.close()
    assert power == {"node1": "on", "node2": expected}


def test_agent_metadata_lists_parameters() -> None:
    described = ET.fromstring(_fence(action="metadata").stdout)
    assert {"ip", "plug", "username"} <= {one.get("name") for one in described.iterfind("parameters/parameter")}
