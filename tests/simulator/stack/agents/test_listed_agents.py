"""Tests that every listed agent is installed and runs as a model or a stub."""

import pytest

from hasim import Session
from hasim.simulator.stack.agents import is_stub
from hasim.simulator.stack.fencing.stubs import find_fence_agent
from hasim.simulator.stack.support.unsupported import get_agent_path
from hasim.simulator.tools.crm.language.agents import get_agent, list_agent_names

pytestmark = pytest.mark.slow

LISTED = [name for name in list_agent_names() if not name.startswith("ocf:lesson:")]


def start_cluster(**arguments: object) -> Session:
    session = Session("two-servers", **arguments)  # type: ignore[arg-type]
    session.run("node1", "pcs property set stonith-enabled=false")
    return session


def format_primitive(number: int, name: str) -> str:
    agent = get_agent(name)
    assert agent is not None
    required = " ".join(f"{key}=x{number}" for key, parameter in agent.parameters.items() if parameter.required)
    return f"primitive r{number} {name} {required}"


def test_every_listed_agent_is_installed() -> None:
    session = Session("two-servers")
    listed = session.run("node1", "pcs resource list ocf:heartbeat --nodesc").stdout.split()
    assert len(listed) > 130
    for name in listed:
        assert session.world.machines["node1"].find_file(get_agent_path(*name.split(":")) or ""), name
    assert all(find_fence_agent(name.removeprefix("stonith:")) for name in LISTED if name.startswith("stonith:"))


@pytest.mark.parametrize("standard", ["ocf", "stonith"])
def test_every_stub_agent_starts(standard: str) -> None:
    stubs = [name for name in LISTED if name.startswith(standard) and is_stub(name)]
    session = start_cluster()
    session.write(
        "node1", "/root/all.crm", "\n".join(map(format_primitive, range(len(stubs)), stubs, strict=False)) + "\n"
    )
    result = session.run("node1", "crm -F configure load update /root/all.crm")
    session.settle()
    assert result.stderr.count("is a stub in hasim") == len(stubs) > 70
    assert [name for number, name in enumerate(stubs) if not session.running()[f"r{number}"]] == []


def test_stub_is_reported_once_and_explained() -> None:
    session = start_cluster()
    result = session.run("node1", "pcs resource create app tomcat java_home=/j catalina_home=/c")
    assert (result.exit, result.stderr.count("ocf:heartbeat:tomcat is a stub in hasim")) == (0, 1)
    assert "is a stub" in session.run("node1", "pcs resource describe tomcat").stderr
    assert "is a stub" in session.run("node1", "crm ra info stonith:fence_xvm").stdout
    assert "stub" not in session.run("node1", "pcs resource create other ocf:heartbeat:Dummy").stderr
    session.settle()
    assert "is a stub" in str(session.why("app"))
    assert "is a stub" not in str(session.why("other"))
    session.kill("app")
    session.wait(30)
    assert session.view("node1").failcounts["app"] == {"node1": 1}


def test_promotable_stub_fails_over() -> None:
    session = start_cluster()
    session.run("node1", "pcs resource create cache redis promotable")
    session.settle()
    nodes = {role: node for node, role in session.view("node1").resources["cache"].items()}
    session.standby(nodes["Promoted"])
    assert session.view("node1").resources["cache"] == {nodes["Unpromoted"]: "Promoted"}


def test_resource_avoids_node_where_stub_agent_was_removed() -> None:
    session = start_cluster()
    session.run("node1", "rm /usr/lib/ocf/resource.d/heartbeat/postfix")
    session.run("node2", "pcs resource create mail ocf:heartbeat:postfix")
    session.settle()
    assert session.running()["mail"] == ["node2"]


@pytest.mark.parametrize(
    ("device", "power_switch"),
    [
        ('fence_apc_snmp ipaddr=pdu.example.com pcmk_host_map="node1:11;node2:12"', "pdu.example.com"),
        ('fence_virsh ip=10.1.1.1 username=root pcmk_host_map="node1:vm1;node2:vm2"', "10.1.1.1"),
        ("fence_ipmilan ip=10.1.1.2 lanplus=1 pcmk_host_list=node2", ["10.1.1.1", "10.1.1.2"]),
        ("fence_ipmilan ipaddr=10.1.1.1 pcmk_host_list=node1,node2", "10.1.1.1"),
        ('fence_xvm pcmk_host_map="node1:vm1;node2:vm2" key_file=/etc/cluster/fence_xvm.key', None),
        ('fence_vmware_rest ip=vc.example.com ssl_insecure=1 pcmk_host_map="node1:a;node2:b"', None),
    ],
)
def test_tutorial_fence_device_powers_off_node(device: str, power_switch: object) -> None:
    session = Session("two-servers", os="el9", power_switch=power_switch)  # type: ignore[arg-type]
    for node in session.nodes:
        session.run(node, "dnf install -y fence-agents-virsh")
    result = session.run("node1", f"pcs stonith create fence {device}")
    assert (result.exit, "cannot work" in result.stderr) == (0, False)
    session.settle()
    assert session.run("node1", "pcs stonith fence node2 --off").exit == 0
    assert not session.world.machines["node2"].on


def test_device_without_hardware_suggests_power_switch() -> None:
    session = start_cluster()
    result = session.run("node1", "pcs stonith create fence fence_apc_snmp ip=10.1.1.9")
    session.settle()
    assert session.running()["fence"] == []
    assert 'power_switch="10.1.1.9"' in result.stderr
    assert 'power_switch="10.1.1.9"' in str(session.why("fence"))
    session.run("node1", "pcs resource create app ocf:heartbeat:Dummy; pcs property set stonith-enabled=true")
    session.settle()
    session.power(session.running()["app"][0], on=False)
    assert 'power_switch="10.1.1.9"' in str(session.why("app"))


@pytest.mark.parametrize("program", ["killall", "pkill"])
def test_killing_the_real_program_of_a_stub_names_its_process(program: str) -> None:
    session = start_cluster()
    session.run("node1", "pcs resource create app tomcat java_home=/j catalina_home=/c")
    session.settle()
    result = session.run("node1", f"{program} -9 java")
    assert result.exit == 1
    assert "tomcat" in result.stderr
    assert "hasim" not in session.run("node2", f"{program} -9 java").stderr
