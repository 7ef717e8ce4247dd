"""Tests that explanations and captions name what was observed, and nothing that merely resembles it."""

import pytest

from hasim import Session
from hasim.views.animation import build_headline

APP = "primitive app ocf:pacemaker:Dummy {} op monitor interval=10s\n"
PDU = (
    "primitive pdu stonith:fence_apc params ip=192.168.0.250 username=apc password=apc pcmk_host_map={} {}\n"
    "property stonith-enabled=true\n"
)
OUTLETS = '"node1:1;node2:2"'
NO_FENCING = "property stonith-enabled=false\n"


def build(configure: str) -> Session:
    return Session("two-servers", configure=configure)


@pytest.mark.slow
def test_invalid_parameter_is_not_called_a_wrong_login() -> None:
    cause = build(PDU.format(OUTLETS, "delay=5s")).diagnose()[0].cause
    assert "--delay is not a valid time" in cause
    assert "password" not in cause


def test_swapped_names_are_not_called_the_same_port() -> None:
    text = " ".join(item.cause for item in build(PDU.format('"node1:node2;node2:node1"', "")).diagnose())
    assert "maps node1 to node2" in text
    assert "the same address or port" not in text


@pytest.mark.slow
def test_missing_state_directory_is_named_and_created() -> None:
    session = build(NO_FENCING + APP.format("params state=/srv/app/state"))
    first = session.diagnose()[0]
    assert first.cause.startswith("app needs the directory /srv/app, which did not exist")
    for change in first.remedies[0].changes:
        assert session.run(change.node or "node1", change.crm).exit == 0
    session.settle()
    assert session.running()["app"]


@pytest.mark.parametrize("rule", ["", "location net app rule -inf: pingd lt 1"], ids=["unread", "rule"])
def test_ping_without_hosts_is_named(rule: str) -> None:
    ping = "primitive ping ocf:pacemaker:ping op monitor interval=10s\nclone pings ping\n"
    session = build(NO_FENCING + APP.format("") + ping + rule)
    session.wait(20)
    assert "ping has no host_list" in session.diagnose()[0].cause


def test_opt_in_cluster_names_the_rule_that_does_not_match() -> None:
    rule = "location both app rule 100: #uname eq node1 and #uname eq node2"
    session = build("property stonith-enabled=false symmetric-cluster=false\n" + APP.format("") + rule)
    assert "the rule of both does not match" in session.diagnose()[0].cause


@pytest.mark.parametrize(
    ("configure", "reason"),
    [
        ("property stonith-enabled=true\n" + APP.format(""), "no fence device is configured"),
        (
            "property stonith-enabled=false placement-strategy=utilization\n" + APP.format("utilization cpu=2"),
            "node2 does not have enough cpu capacity",
        ),
    ],
    ids=["fencing", "capacity"],
)
def test_score_of_zero_comes_with_what_blocks_the_resource(configure: str, reason: str) -> None:
    breakdown = build(configure).why("app", "node2")
    assert breakdown.score == 0
    assert reason in str(breakdown)


def test_summary_names_the_loser_of_a_fence_race() -> None:
    session = build(PDU.format(OUTLETS, "pcmk_delay_max=5") + APP.format(""))
    session.fault("cut", between=["node1", "node2"])
    session.wait(120)
    (fenced,) = {record.node for record in session.records() if record.kind == "fenced"}
    for subject in ("app", fenced):
        assert f"pcmk_delay_max made {fenced} wait" in session.why(subject).summary


def test_reconfigured_fence_device_is_captioned_as_restarted() -> None:
    session = build(PDU.format(OUTLETS, ""))
    session.run("node1", "crm resource param pdu set delay 3")
    session.settle()
    assert build_headline(session.replay.initial_world, session.history, "en").endswith("pdu restarted on node1.")


@pytest.mark.parametrize(("options", "is_reported"), [("rw,noatime", False), ("rw,noatim", True)])
def test_unknown_mount_option_is_reported_as_not_simulated(options: str, is_reported: bool) -> None:
    line = f"crm configure primitive fs Filesystem params device=/dev/sdb1 directory=/srv fstype=xfs options={options}"
    assert ("does not simulate the effect of options=" in build(NO_FENCING).run("node1", line).stderr) == is_reported


@pytest.mark.parametrize(("address", "is_reported"), [("192.168.0.202", False), ("192.168.0.22", True)])
def test_wrong_drbd_address_is_reported_as_not_simulated(address: str, is_reported: bool) -> None:
    session = build(NO_FENCING)
    hosts = f"on node1 {{ address 192.168.0.201:7788; }} on node2 {{ address {address}:7788; }}"
    session.run("node1", "dnf install -y drbd-utils; mkdir -p /etc/drbd.d")
    session.write("node1", "/etc/drbd.d/r0.res", f"resource r0 {{ device /dev/drbd0; disk /dev/sdb; {hosts} }}")
    result = session.run("node1", "crm -F configure primitive data ocf:linbit:drbd params drbd_resource=r0")
    assert (f"No simulated machine has {address}" in result.stderr) == is_reported


def test_suspended_corosync_is_not_called_a_network_partition() -> None:
    session = build(NO_FENCING + APP.format(""))
    session.run("node2", "pkill -STOP corosync")
    session.wait(60)
    for answer in (session.why("app", seen_from="node1"), session.why("app", "node2", seen_from="node1")):
        assert "node2 is offline" in str(answer)
        assert "network partition" not in str(answer)
