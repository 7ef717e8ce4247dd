"""Tests that a diagnosis starts with the true cause of a mistake, and that its remedies work when they are typed."""

import re
from functools import cache

import pytest

from hasim import Session
from hasim.explain.cluster_copy import MAX_FAILURES, TrialStep, run_trial
from hasim.explain.remedies import Remedy

pytestmark = pytest.mark.slow

CONF = "/etc/httpd/conf/httpd.conf"
BREAK = [f"@all echo Lisen 81 >> {CONF}", "crm resource restart httpd"]
LISTEN_8080 = f"@all sed -i 's/^Listen 80/Listen 8080/' {CONF}"
NO_FENCING = "pcs property set stonith-enabled=false"
BASES = {
    "tutorial": [],
    "empty": [],
    "fenced": [
        "@all dnf install -y fence-agents-apc",
        "pcs stonith create pdu fence_apc ip=192.168.0.250 username=apc password=apc 'pcmk_host_map=node1:1;node2:2'",
        "pcs resource create vip IPaddr2 ip=192.168.0.50 cidr_netmask=24 --group web",
        "pcs resource create httpd apache --group web",
        "pcs constraint location web prefers node1=50",
    ],
}


def play(session: Session, steps: list[str]) -> Session:
    """Run commands on node1 or on the node after "@", and inject the faults after "!"."""
    for step in steps:
        target, _, line = step[1:].partition(" ") if step[0] in "@!" else ("node1", "", step)
        if step[0] == "!":
            session.fault(target, node=line)
        for node in () if step[0] == "!" else session.nodes if target == "all" else [target]:
            session.run(node, line)
        session.settle()
    return session


@cache
def build_base(name: str) -> Session:
    return play(Session("tutorial" if name == "tutorial" else "two-servers"), BASES[name])


def build(base: str, steps: list[str]) -> Session:
    return play(build_base(base).fork(), steps)


def type_remedy(session: Session, remedy: Remedy, tools: str) -> Session:
    """Return a fork on which the commands of a remedy have succeeded."""
    fork = session.fork()
    for change in remedy.changes:
        if change.key == "power-on":
            fork.power(change.fields["node"], on=True)
            continue
        node = change.node or next(node for node in fork.nodes if fork.view(node))
        assert fork.run(node, change.get_command(tools)).exit == 0
        fork.settle()
    return fork


# The base, the steps, a pattern for the first line, and whether a command ends the outage.
MISTAKES = {
    "repaired": ("tutorial", [*BREAK, f"@all sed -i /Lisen/d {CONF}"], "node1 and node2 again.*only needs a", True),
    "not repaired": ("tutorial", [*BREAK, "crm resource cleanup httpd"], "Invalid command 'Lisen'", False),
    "half repaired": ("tutorial", [*BREAK, f"@node2 sed -i /Lisen/d {CONF}"], "on node1 was.*on node2 again", True),
    "another error": ("tutorial", [*BREAK, f"@all sed -i s/Lisen/Lissen/ {CONF}"], "command 'Lissen'", False),
    "wrong port": (
        "tutorial",
        [LISTEN_8080, "crm resource param httpd set statusurl http://127.0.0.1:8080/server-status"],
        r"only on \*:8080",
        False,
    ),
    "no index": ("tutorial", ["rm /var/www/html/index.html"], "/var/www/html, has no index.html", False),
    "start timeout": (
        "tutorial",
        ["pcs resource update httpd op start timeout=100ms", "crm resource restart httpd"],
        r"too short \(op start timeout=100ms\)",
        True,
    ),
    "stop timeout": (
        "tutorial",
        ["pcs resource update httpd op stop timeout=1s", "crm node standby node1", "crm node online node1"],
        r"too short \(op stop timeout=1s\)",
        True,
    ),
    "on-fail": (
        "tutorial",
        ["pcs resource update httpd op monitor interval=10s on-fail=stop", "pkill -9 httpd"],
        "on-fail=stop",
        True,
    ),
    "ping disabled": ("tutorial", ["crm resource stop clone_ping"], "clone_ping is disabled", True),
    "two causes": ("tutorial", ["crm resource stop clone_ping", "crm resource stop web"], "is disabled", True),
    "masked": (
        "tutorial",
        ["@node2 systemctl stop pacemaker corosync; systemctl mask pacemaker", "crm node standby node1"],
        "pacemaker.service is masked on node2",
        True,
    ),
    "only Corosync": (
        "tutorial",
        ["@node2 systemctl stop pacemaker", "crm node standby node1"],
        "Pacemaker is not running on node2",
        True,
    ),
    "address by hand": ("tutorial", ["@node2 ip addr add 192.168.0.203/24 dev ens33"], "also active on node2", False),
    "lost move": ("tutorial", ["crm resource move web node2"], "^vip runs on node1: stickiness", False),
    "weak preference": ("tutorial", ["crm configure location a web 100: node2"], "not strongly enough", False),
    "ban on a member": ("tutorial", ["crm resource ban httpd node1; crm node standby node2"], "bans httpd from", True),
    "defaults": ("tutorial", ["crm configure rsc_defaults target-role=Stopped"], "target-role=Stopped", True),
    "not enabled": ("fenced", ["pcs cluster disable --all", "@node2 reboot"], "^Pacemaker is not enabled on", False),
    "server before its address": (
        "empty",
        [
            NO_FENCING,
            f"@all sed -i 's/^Listen 80/Listen 192.168.0.50:80/' {CONF}",
            "pcs resource create httpd apache --group web",
            "pcs resource create vip IPaddr2 ip=192.168.0.50 --group web",
        ],
        "httpd listens on the address of vip",
        True,
    ),
    "duration": ("tutorial", ["crm resource meta httpd set failure-timeout 2d"], "=2d .* not a duration", False),
    "score": ("tutorial", ["crm resource meta httpd set resource-stickiness high"], "not a score", False),
    "login": ("fenced", ["pcs stonith update pdu password=x", "!power-off node1"], "username or password", True),
    "device disabled": ("fenced", ["pcs stonith disable pdu", "!power-off node1"], "no fence device is enabled", True),
    "outlets": (
        "fenced",
        ["pcs stonith update pdu 'pcmk_host_map=node1:2;node2:1'", "pkill -9 corosync"],
        "^The fence device pdu is configured to switch node2 when it is asked to fence node1",
        False,
    ),
    "node address": (
        "empty",
        [NO_FENCING, "pcs resource create vip IPaddr2 ip=192.168.0.202"],
        "permanent address of node2",
        False,
    ),
    "refused repair": (
        "empty",
        [NO_FENCING, "pcs resource create db systemd:nothing --force", "pcs resource clear db node9"],
        "^db is not running",
        False,
    ),
    "cycle": (
        "empty",
        [
            NO_FENCING,
            "pcs resource create a ocf:heartbeat:Dummy; pcs resource create b ocf:heartbeat:Dummy",
            "pcs constraint order a then b; pcs constraint order b then a",
            "pcs resource disable a",
        ],
        "cannot stop it: there is an ordering cycle",
        False,
    ),
}


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("name", MISTAKES)
def test_cause_comes_first_and_remedies_end_the_outage(name: str) -> None:
    base, steps, pattern, has_command = MISTAKES[name]
    session = build(base, steps)
    first = session.diagnose()[0]
    assert re.search(pattern, first.cause)
    assert "。" in str(session.diagnose(lang="ja")[0])
    remedies = [remedy for remedy in first.remedies if not remedy.is_manual]
    assert bool(remedies and first.symptom) == has_command
    for remedy in remedies:
        for tools in ("crm", "pcs"):
            fork = type_remedy(session, remedy, tools)
            if has_command:
                address = re.search(r"http://\S+?/", first.symptom)
                node = fork.running()["vip"][0]
                assert address
                assert fork.run(node, f"curl --fail {address[0]}").exit == 0


def test_manual_repair_replaces_remedies_that_would_stop_the_resource() -> None:
    agents = "/usr/lib/ocf/resource.d/pacemaker"
    copy = f"cp {agents}/Dummy {agents}/own"
    session = build("empty", [NO_FENCING, copy, "crm configure primitive job ocf:pacemaker:own op monitor interval=30"])
    (remedy,) = session.remedies("job", "node2")
    assert str(remedy).startswith("install the resource agent ocf:pacemaker:own on node2")
    assert remedy.commands == ()
    play(session, [f"@node2 {copy}"])
    remedies = session.remedies("job", "node2")
    assert remedies
    for remedy in remedies:
        assert remedy.changes[0].key == "cleanup"
        assert type_remedy(session, remedy, "crm").running()["job"] == ["node2"]


def test_restarted_resource_only_needs_a_cleanup() -> None:
    remedies = build("tutorial", ["pkill -9 httpd"]).why("httpd").remedies
    assert [str(remedy) for remedy in remedies] == ["clean up the failures of httpd on node1"]


def test_cleanup_is_not_offered_if_it_would_run_a_resource_in_both_partitions() -> None:
    steps = [
        NO_FENCING,
        "pcs resource create app ocf:heartbeat:Dummy meta migration-threshold=1",
        "rm /run/resource-agents/Dummy*",
    ]
    session = build("empty", [*steps, "!unplug node2"])
    assert session.running()["app"] == ["node2"]
    explanation = session.why("app", seen_from="node1")
    assert "stonith-enabled=false" in explanation.cause
    assert [str(remedy) for remedy in explanation.remedies] == ["restore the network connection from node2 to node1"]


def test_trial_of_a_resource_that_keeps_failing_ends_early() -> None:
    steps = ["crm resource meta httpd set migration-threshold 0", "@all rm /etc/httpd/conf.d/server-status.conf"]
    trial = run_trial(build("tutorial", steps).world, [TrialStep("node1", "pkill -9 httpd")])
    assert len(trial.list_failures("httpd")) == MAX_FAILURES
