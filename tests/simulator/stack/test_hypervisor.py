"""Tests for fence_virsh in a session that defines the hypervisor's domains."""

import pytest

from hasim.session import Session

AGENT = "fence_virsh -a 192.168.0.251 -l root -k /root/.ssh/key"


@pytest.fixture
def session() -> Session:
    session = Session("bare", os="el9", domains=["vm-b", "vm-a"])
    for node in session.nodes:
        session.run(node, 'dnf install -y fence-agents-virsh; ssh-keygen -q -N "" -f /root/.ssh/key')
    session.run("node1", "ssh-copy-id -i /root/.ssh/key root@192.168.0.251")
    return session


def test_domains_name_the_machines(session: Session) -> None:
    assert session.run("node1", f"{AGENT} -o off -n vm-a").stdout == "Success: Powered OFF\n"
    assert not session.world.machines["node2"].on
    assert session.run("node1", f"{AGENT} -o list-status").stdout == "vm-a,,off\nvm-b,,on\n"


@pytest.mark.parametrize(
    ("node", "options", "error"),
    [
        ("node1", "-o status -n node2", "existing name/UUID of virtual machine"),
        ("node2", "-o list", "Unable to connect/login"),
        ("node1", "-o list -l admin", "Unable to connect/login"),
        ("node1", "-o list -k /root/.ssh/key.pub", "Unable to connect/login"),
        ("node1", "-o list -k /root/none", "Identity file /root/none does not exist"),
    ],
)
def test_wrong_names_and_logins_fail(session: Session, node: str, options: str, error: str) -> None:
    result = session.run(node, f"{AGENT} {options}")
    assert result.exit == 1
    assert error in result.stderr


@pytest.mark.parametrize("domains", [["a"], ["a", "a"], ["a", "b c"]])
def test_each_machine_needs_its_own_domain(domains: list[str]) -> None:
    with pytest.raises(ValueError, match="domains must be"):
        Session("bare", domains=domains)
