"""Scripts of pcs commands: everything that a real cluster accepted is taken in, and what fails is named."""

from __future__ import annotations

import pytest

from hasim.cib import Cib, Element
from hasim.importers import take
from hasim.importers.pcs_commands import cib_of, nodes_in
from hasim.session import Session


def configured(script: str) -> Cib:
    """The CIB that the commands create, none of which fails."""
    cib, failed = cib_of(script)
    assert failed == ()
    return cib


def found(cib: Cib, id: str) -> Element:
    return next(each for each in cib.configuration.walk() if each.id == id)


def test_agents_and_options_that_only_the_real_cluster_knew_are_no_errors() -> None:
    cib = configured(
        "pcs stonith create f fence_of_tomorrow ip=10.0.0.1 plug=3\n"
        "pcs resource create db ocf:acme:database home=/srv op checkup interval=5 promotable notify=true\n"
        "pcs resource create vip IPaddr2 ip=10.0.0.9 colour=blue\n"
        "pcs resource create odd unheard-of\n"
        "pcs resource create cache ocf:acme:cache\n"
        "pcs resource clone cache\n"
        "pcs resource update cache size=3\n"
        "pcs property set option-of-tomorrow=1 stonith-watchdog-timeout=10\n"
        "pcs constraint colocation add vip with db-clone\n"
    )
    assert found(cib, "f").get("type") == "fence_of_tomorrow"
    assert found(cib, "odd").get("provider") == "heartbeat"
    assert found(cib, "vip-instance_attributes-colour").get("value") == "blue"
    assert found(cib, "cache-instance_attributes-size").get("value") == "3"
    assert len(cib.constraints.children) == 1


def test_who_types_the_same_on_a_node_gets_the_error_of_pcs() -> None:
    session = Session("two-servers")
    said = session.run(session.nodes[0], "pcs resource create db ocf:acme:database").stderr
    assert "Agent 'ocf:acme:database' is not installed" in said


def test_remote_and_guest_nodes_are_part_of_the_configuration() -> None:
    taken = take(
        "pcs host auth a b far -u hacluster -p x\n"
        "pcs cluster setup c a b --start\n"
        "pcs property set stonith-enabled=false\n"
        "pcs cluster node add-remote far 10.0.0.7 reconnect_interval=60\n"
        "pcs resource create vm ocf:heartbeat:VirtualDomain config=/vm.xml\n"
        "pcs cluster node add-guest inner vm\n"
        "pcs resource create job ocf:pacemaker:Dummy\n"
        "pcs constraint location job rule score=-INFINITY '#kind' ne remote\n"
    )
    assert taken.nodes == ("a", "b", "far", "inner")
    assert found(taken.cib, "far").get("type") == "remote"
    assert found(taken.cib, "vm-meta_attributes-remote-node").get("value") == "inner"
    assert taken.session().running()["job"] == ["far"]


def test_words_of_before_pcs_0_10_mean_the_same() -> None:
    cib = configured(
        "pcs resource create data ocf:linbit:drbd drbd_resource=r0 \\\n  op monitor interval=60s --master notify=true\n"
        "pcs cluster cib work\n"
        "pcs -f work resource create state ocf:pacemaker:Stateful\n"
        "pcs -f work resource master ms state master-max=1\n"
        "pcs cluster cib-push work --wait=9\n"
        "pcs constraint colocation add master data-master with master ms\n"
        "pcs cluster standby node2\n"
        "pcs property set --node node1 rack=7\n"
    )
    assert found(cib, "data-master-meta_attributes-promotable").get("value") == "true"
    assert found(cib, "ms").tag == "clone"
    assert {pair.get("name") for pair in cib.nodes.walk() if pair.tag == "nvpair"} == {"standby", "rack"}
    assert cib.constraints.children[0].get("rsc-role") in ("Master", "Promoted")


def test_a_script_for_real_servers_goes_on_where_these_lack_something() -> None:
    taken = take(
        "set -euo pipefail\n"
        'NODES="app1 app2"\n'
        "IP=10.0.0.9\n"
        "[ -e /etc/licence ] || exit 1\n"
        "dnf install -y something-special\n"
        "pcs cluster setup c ${NODES} --start\n"
        "until pcs status | grep -q 'with quorum'; do sleep 2; done\n"
        "while ! pcs status\ndo\n  sleep 1\ndone\n"
        "mkfs.xfs /dev/vdb9\n"
        "pcs stonith fence app2\n"
        "pcs resource create vip ocf:heartbeat:IPaddr2 ip=$IP --group app\n"
        "for name in back front; do\n  pcs resource create $name systemd:$name --group app\ndone\n"
        "pcs resource cleanup\n"
    )
    assert (taken.nodes, taken.resources) == (("app1", "app2"), 3)
    assert "failed" not in {each.key for each in taken.findings}


def test_each_command_that_fails_is_named_with_its_error_and_without_passwords() -> None:
    script = "pcs resource create a ocf:pacemaker:Dummy\npcs resource clone b passwd=hunter2\npcs resource enable c\n"
    _, failed = cib_of(script)
    assert [each.partition(":")[0] for each in failed] == [
        "pcs resource clone b passwd=hunter2",
        "pcs resource enable c",
    ]
    assert "unable to find group or resource: b" in failed[0]
    (finding,) = (each for each in take(script).findings if each.key == "failed")
    assert finding.fields["count"] == 2
    assert "hunter2" not in finding.where("en")


@pytest.mark.parametrize(
    ("script", "nodes"),
    [
        ("pcs cluster setup --start --name c n1,n1-b n2,n2-b", ("n1", "n2")),
        ("pcs cluster setup c n1 addr=10.0.0.1 n2 addr=10.0.0.2 transport knet link mtu=1500", ("n1", "n2")),
        ("pcs host auth -u hacluster -p 'a secret' n1 n2 && pcs cluster start", ("n1", "n2")),
        ("pcs cluster setup c n1 n2\npcs cluster node add n3 addr=10.0.0.3 --start", ("n1", "n2", "n3")),
        ("pcs cluster node add-remote far\npcs constraint location a prefers far=5 n7=5 n8", ("n7", "n8")),
        ("pcs resource create a Dummy", ("node1", "node2")),
    ],
)
def test_the_members_of_the_cluster_are_those_that_the_commands_name(script: str, nodes: tuple[str, ...]) -> None:
    assert nodes_in(script) == nodes


VIP = "pcs resource create vip ocf:heartbeat:IPaddr2 ip=10.0.0.9\n"
WEB = "pcs resource create web systemd:nginx\n"


@pytest.mark.parametrize(
    "between",
    [
        "It doesn't work.\n",
        "The servers' names are a and b.\n",
        "Then (as root) I typed:\n",
        "reboot\n",
        "sudo /sbin/shutdown -r now\n",
        "systemctl reboot\n",
    ],
)
def test_neither_a_sentence_nor_a_reboot_between_commands_ends_them(between: str) -> None:
    assert [one.id for one in configured(VIP + between + WEB).resources.children] == ["vip", "web"]


def test_two_apostrophes_do_not_hide_what_is_between_them() -> None:
    cib = configured(f"{VIP}It doesn't work.\n{WEB}Can't you help?\n")
    assert [one.id for one in cib.resources.children] == ["vip", "web"]


def test_a_quotation_mark_that_is_missing_is_told() -> None:
    cib, failed = cib_of(f"{VIP}pcs resource create a systemd:a meta description='x\n{WEB}")
    assert [one.id for one in cib.resources.children] == ["vip"]
    assert failed == ("unexpected EOF while looking for matching `''",)


@pytest.mark.parametrize("line", [": > $CIB_file", "command reboot"])
def test_where_a_script_loses_the_file_its_commands_count_alone(line: str) -> None:
    assert [one.id for one in take(f"{VIP}{line}\n").cib.resources.children] == ["vip"]


@pytest.mark.parametrize("options", ["-E", "-u root", "-iu root", "-n -H", "--user root", "--", "LANG=C"])
def test_sudo_may_have_options(options: str) -> None:
    taken = take(f"sudo {options} {VIP}sudo {WEB}")
    assert [one.id for one in taken.cib.resources.children] == ["vip", "web"]
