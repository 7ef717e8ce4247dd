"""Tests that a beginner's first errors have a remedy that works when it is typed."""

import pytest

from hasim import Cluster, Session

pytestmark = pytest.mark.slow

NO_FENCING = "pcs property set stonith-enabled=false"


def type_lines(session: Session, *lines: str, node: str = "node1") -> None:
    for line in lines:
        result = session.run(node, line)
        assert not result.exit, (line, result.stderr)
        session.settle()


def check_first_remedy(session: Session, resource: str, text: str) -> None:
    assert not session.running()[resource]
    remedy = session.remedies(resource)[0]
    assert text in str(remedy)
    assert not remedy.risk
    for tools in ("crm", "pcs"):
        copy = session.fork()
        for change in remedy.changes:
            type_lines(copy, change.get_command(tools), node=change.node or "node1")
        assert copy.running()[resource]
        type_lines(copy, "crm_standby --node node2 --update on")
        assert copy.running()[resource] == ["node1"]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("os", "agent", "package"),
    [("el9", "systemd:mariadb", "mariadb-server"), ("ubuntu", "systemd:nginx", "nginx")],
)
def test_missing_package_is_installed(os: str, agent: str, package: str) -> None:
    session = Session("two-servers", os=os)
    type_lines(session, NO_FENCING, f"pcs resource create app {agent} --force")
    check_first_remedy(session, "app", f"install the package {package}")


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("os", ["el7", "el9", "el10", "ubuntu"])
def test_fence_device_comes_before_unsafe_alternative(os: str) -> None:
    session = Session("two-servers", os=os)
    type_lines(session, "pcs resource create job ocf:pacemaker:Dummy")
    check_first_remedy(session, "job", "fence device")
    assert [remedy.risk for remedy in session.remedies("job")] == ["", "data"]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.filterwarnings("ignore::UserWarning")
@pytest.mark.parametrize(
    ("clone", "text"), [("", "promotable"), ("clone c disk", "promotable"), ("ms c disk", "notif")]
)
def test_agent_gets_clone_that_it_needs(clone: str, text: str) -> None:
    primitive = "primitive disk ocf:linbit:drbd params drbd_resource=r0 op monitor interval=40s"
    check_first_remedy(Session.from_config(f"{primitive}\n{clone}\nproperty stonith-enabled=false"), "disk", text)


@pytest.mark.parametrize("lifetime", ["", "reboot", "forever"])
def test_attribute_gets_value_that_rule_needs(lifetime: str) -> None:
    cluster = Cluster(["node1", "node2"])
    cluster.add_resource("job")
    type_lines(cluster, "crm configure location gate job rule -inf: not_defined fuel or fuel lt 5")
    if lifetime:
        type_lines(cluster, f"crm_attribute -l {lifetime} -N node1 -n fuel -v 1")
    check_first_remedy(cluster, "job", "fuel to 6 on node1")


def test_package_is_offered_even_if_its_server_needs_more() -> None:
    session = Session("two-servers", os="el7")
    type_lines(session, NO_FENCING, "pcs resource create app mysql")
    assert session.remedies("app")[0].pcs[0] == "yum install -y mariadb-server"


@pytest.mark.parametrize("line", ["stonith_admin --reboot node1", "pcs stonith fence node1", "reboot -f"])
def test_command_that_takes_down_its_own_node_is_not_called_failed(line: str) -> None:
    session = Session("tutorial")
    session.configure(fencing=True)
    assert "closed by remote host" in session.run("node1", line).stderr
    session.settle()
    assert "refused" not in [finding.situation for finding in session.diagnose()]
