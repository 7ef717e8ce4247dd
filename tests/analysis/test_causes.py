"""Tests that the report names the incorrect setting as well as its symptom."""

import pytest

from hasim.analysis import Disturbance
from hasim.analysis.check_command import CheckOptions, run_check
from hasim.i18n import translate
from hasim.importers import parse_config

pytestmark = pytest.mark.slow

BASE = """\
node 1: a
node 2: b
primitive power stonith:fence_aws params region=x pcmk_host_map="a:i-1;b:i-2" pcmk_delay_max=30
"""
APP = "primitive app Dummy\nlocation home app 100: a\n"
DRBD = """\
primitive drbd ocf:linbit:drbd params drbd_resource=r0 op monitor interval=29 role=Master
ms disks drbd meta notify=true
primitive fs Filesystem params device=/dev/drbd0 directory=/srv fstype=ext4
primitive db mysql params datadir=/srv/mysql
"""
GROUP = "group g fs db\n"
ORDER = "order after Mandatory: disks:promote g:start\n"
COLOCATION = "colocation with inf: g disks:Master\n"
POWER_LOSS = Disturbance("power-off", "a")


def build_sbd_script(nodes: str, properties: str) -> str:
    return (
        f"pcs cluster setup c {nodes}\npcs stonith sbd enable\npcs property set {properties}\n"
        "pcs resource create app ocf:pacemaker:Dummy\npcs constraint location app prefers a=100\n"
    )


def check(monkeypatch: pytest.MonkeyPatch, text: str, *faults: Disturbance) -> str:
    monkeypatch.setattr("hasim.analysis.outage_search.iter_major_faults", lambda world: faults)
    monkeypatch.setattr("hasim.analysis.outage_search.iter_minor_faults", lambda world: [])
    output = run_check(parse_config(text), CheckOptions(0), None, lambda seconds: lambda: True, lambda text: None)
    return " ".join(output.text.split())


def test_unknown_device_in_fencing_level_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    report = check(monkeypatch, f"{BASE}{APP}fencing_topology a: power,pover b: power", POWER_LOSS)
    assert "is missing, disabled, or unable to fence it (devices: pover)" in report


def test_lost_tie_with_diskless_sbd_suggests_quorum_device(monkeypatch: pytest.MonkeyPatch) -> None:
    report = check(monkeypatch, build_sbd_script("a b", "stonith-watchdog-timeout=10"), POWER_LOSS)
    assert "auto_tie_breaker favors the other half" in report
    assert "Prevention (tested): add a quorum device" in report


def test_ignored_quorum_with_diskless_sbd_is_diagnosed(monkeypatch: pytest.MonkeyPatch) -> None:
    script = build_sbd_script("a b c", "stonith-watchdog-timeout=10 no-quorum-policy=ignore")
    assert "SBD does not reset a node that loses quorum" in check(monkeypatch, script, Disturbance("cut", "a", "b"))


def test_unset_watchdog_timeout_is_reported_as_single_error(monkeypatch: pytest.MonkeyPatch) -> None:
    report = check(monkeypatch, build_sbd_script("a b c", "stonith-enabled=true"), Disturbance("power-off", "b"))
    assert "1. No node can be fenced" in report
    assert "pcmk_host_list" not in report


def test_short_watchdog_timeout_is_diagnosed(monkeypatch: pytest.MonkeyPatch) -> None:
    report = check(monkeypatch, build_sbd_script("a b c", "stonith-watchdog-timeout=2 --force"))
    assert "shorter than SBD_WATCHDOG_TIMEOUT" in report
    assert "reason is unknown" not in report


def test_missing_ordering_is_diagnosed(monkeypatch: pytest.MonkeyPatch) -> None:
    report = check(monkeypatch, BASE + DRBD + GROUP + COLOCATION)
    assert "fs needs drbd, but no ordering constraint" in report
    assert "cleanup" not in report


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (GROUP + ORDER + COLOCATION, []),
        (GROUP + ORDER, [translate("check.error.storage.colocation", "en", id="fs", storage="drbd")]),
        (GROUP + COLOCATION, [translate("check.error.storage.order", "en", id="fs", storage="drbd")]),
        ("order o Mandatory: disks:promote fs:start db:start\ncolocation c inf: ( db fs ) disks:Master", []),
        (
            "order o Mandatory: disks:promote fs:start\ncolocation c inf: ( db fs ) disks:Master",
            [translate("check.error.storage.order", "en", id="db", storage="fs")],
        ),
    ],
)
def test_missing_storage_constraints_are_listed_in_assumptions(text: str, expected: list[str]) -> None:
    assumptions = parse_config(BASE + DRBD + text).list_assumptions()
    missing = [line for line in assumptions if "no colocation constraint" in line or "no ordering constraint" in line]
    assert missing == expected


@pytest.mark.parametrize(("name", "count"), [("pingdd", 1), ("pingd", 0), ("ready", 0)])
def test_misspelled_node_attribute_is_reported(name: str, count: int) -> None:
    ping = "primitive ping ocf:pacemaker:ping params host_list=10.0.0.1\nclone pings ping\n"
    config = parse_config(f"{BASE}{APP}{ping}location uplink app rule -inf: {name} lte 0")
    assert (
        sum(f"{name}, which nothing sets. Did you mean pingd?" in line for line in config.list_assumptions()) == count
    )
