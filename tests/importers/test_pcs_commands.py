"""Tests for importing scripts of pcs commands."""

import pytest

from hasim.core.cib import Cib, Element
from hasim.importers import parse_config
from hasim.importers.pcs_commands import find_nodes, run_script
from hasim.session import Session


def build_cib(script: str) -> Cib:
    """Run the commands, check that none fails, and return the CIB."""
    cib, failed = run_script(script)
    assert failed == ()
    return cib


def find_element(cib: Cib, id: str) -> Element:
    return next(element for element in cib.configuration.walk() if element.id == id)


@pytest.mark.slow
def test_unknown_agents_and_options_are_accepted() -> None:
    cib = build_cib(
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
    assert find_element(cib, "f").get("type") == "fence_of_tomorrow"
    assert find_element(cib, "odd").get("provider") == "heartbeat"
    assert find_element(cib, "vip-instance_attributes-colour").get("value") == "blue"
    assert find_element(cib, "cache-instance_attributes-size").get("value") == "3"
    assert len(cib.constraints.children) == 1


def test_interactive_pcs_rejects_unknown_agent() -> None:
    session = Session("two-servers")
    stderr = session.run(session.nodes[0], "pcs resource create db ocf:acme:database").stderr
    assert "Agent 'ocf:acme:database' is not installed" in stderr


@pytest.mark.slow
def test_remote_and_guest_nodes_are_imported() -> None:
    config = parse_config(
        "pcs host auth a b far -u hacluster -p x\n"
        "pcs cluster setup c a b --start\n"
        "pcs property set stonith-enabled=false\n"
        "pcs cluster node add-remote far 10.0.0.7 reconnect_interval=60\n"
        "pcs resource create vm ocf:heartbeat:VirtualDomain config=/vm.xml\n"
        "pcs cluster node add-guest inner vm\n"
        "pcs resource create job ocf:pacemaker:Dummy\n"
        "pcs constraint location job rule score=-INFINITY '#kind' ne remote\n"
    )
    assert config.nodes == ("a", "b", "far", "inner")
    assert find_element(config.cib, "far").get("type") == "remote"
    assert find_element(config.cib, "vm-meta_attributes-remote-node").get("value") == "inner"
    assert Session._from_header(config.build_header()).running()["job"] == ["far"]


@pytest.mark.slow
def test_syntax_before_pcs_0_10_is_translated() -> None:
    cib = build_cib(
        "pcs resource create data ocf:linbit:drbd drbd_resource=r0 \\\n  op monitor interval=60s --master notify=true\n"
        "pcs cluster cib work\n"
        "pcs -f work resource create state ocf:pacemaker:Stateful\n"
        "pcs -f work resource master ms state master-max=1\n"
        "pcs cluster cib-push work --wait=9\n"
        "pcs constraint colocation add master data-master with master ms\n"
        "pcs cluster standby node2\n"
        "pcs property set --node node1 rack=7\n"
    )
    assert find_element(cib, "data-master-meta_attributes-promotable").get("value") == "true"
    assert find_element(cib, "ms").tag == "clone"
    assert {pair.get("name") for pair in cib.nodes.walk() if pair.tag == "nvpair"} == {"standby", "rack"}
    assert cib.constraints.children[0].get("rsc-role") in ("Master", "Promoted")


@pytest.mark.slow
def test_script_continues_after_unrelated_failures() -> None:
    config = parse_config(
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
    assert (config.nodes, config.resource_count) == (("app1", "app2"), 3)
    assert "failed" not in {note.key for note in config.notes}


@pytest.mark.slow
def test_failed_commands_are_reported_without_passwords() -> None:
    script = "pcs resource create a ocf:pacemaker:Dummy\npcs resource clone b passwd=hunter2\npcs resource enable c\n"
    _, failed = run_script(script)
    assert [item.partition(":")[0] for item in failed] == [
        "pcs resource clone b passwd=hunter2",
        "pcs resource enable c",
    ]
    assert "unable to find group or resource: b" in failed[0]
    (finding,) = (item for item in parse_config(script).notes if item.key == "failed")
    assert finding.fields["count"] == 2
    assert "hunter2" not in finding.describe_elements("en")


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
def test_find_nodes_reads_names_from_commands(script: str, nodes: tuple[str, ...]) -> None:
    assert find_nodes(script) == nodes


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
def test_prose_and_reboots_do_not_end_script(between: str) -> None:
    assert [element.id for element in build_cib(VIP + between + WEB).resources.children] == ["vip", "web"]


def test_apostrophes_do_not_hide_commands() -> None:
    cib = build_cib(f"{VIP}It doesn't work.\n{WEB}Can't you help?\n")
    assert [element.id for element in cib.resources.children] == ["vip", "web"]


def test_unclosed_quote_is_reported() -> None:
    cib, failed = run_script(f"{VIP}pcs resource create a systemd:a meta description='x\n{WEB}")
    assert [element.id for element in cib.resources.children] == ["vip"]
    assert failed == ("unexpected EOF while looking for matching `''",)


@pytest.mark.parametrize("line", [": > $CIB_file", "command reboot"])
def test_pcs_commands_are_replayed_if_script_destroys_cib(line: str) -> None:
    assert [element.id for element in parse_config(f"{VIP}{line}\n").cib.resources.children] == ["vip"]


@pytest.mark.parametrize("options", ["-E", "-u root", "-iu root", "-n -H", "--user root", "--", "LANG=C"])
def test_sudo_options_are_accepted(options: str) -> None:
    config = parse_config(f"sudo {options} {VIP}sudo {WEB}")
    assert [element.id for element in config.cib.resources.children] == ["vip", "web"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "is_lost"),
    [
        ("psc constraint location app avoids b", True),
        ("ssh a pcs constraint location app avoids b", True),
        ("for n in a; do ssh root@$n 'sudo pcs resource disable app'; done", True),
        ("$PCS constraint location app avoids b", True),
        ("/usr/local/sbin/pcs constraint location app avoids b", True),
        ("crm configure location away app -inf: b", True),
        ("source ./constraints.sh", True),
        ("./constraints.sh", True),
        ("cibadmin -C -o constraints -x more.xml", True),
        ("sudo /usr/sbin/pcs constraint location app avoids b", False),
        ("PCS=pcs\n$PCS constraint location app avoids b", False),
        ("echo 'pcs resource disable app' > more.sh\nsource ./more.sh", False),
        ("ssh b pcs resource status", False),
        ("source ~/.bashrc", False),
        ("# ssh a pcs resource disable app", False),
        ("The resource runs on a. Then stop it.", False),
    ],
)
def test_change_without_effect_is_reported(line: str, is_lost: bool) -> None:
    config = parse_config(f"pcs cluster setup c a b\npcs resource create app ocf:pacemaker:Dummy\n{line}\n")
    assert [note.ids for note in config.notes if note.key == "skipped"] == [(line,)] * is_lost
    assert bool(config.list_gaps()) == is_lost
