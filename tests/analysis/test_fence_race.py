"""Tests for the detection of fence races, and for checks that depend on fencing and Corosync settings."""

from pathlib import Path

import pytest

from hasim import Session
from hasim.analysis import Disturbance, ServiceVerdict
from hasim.analysis.fault_injection import inject_disturbance
from hasim.analysis.faults import iter_major_faults
from hasim.cli import main
from hasim.explain.live.fence_race import find_fence_race
from hasim.simulator.stack.status.service_availability import find_services
from tests.support.corosync_conf import DEVICE, format_conf

pytestmark = pytest.mark.slow

CLUSTER = "node 1: a\nnode 2: b\nprimitive app Dummy op monitor interval=10\n"
SWITCH = "primitive f stonith:fence_apc params ip=10.0.0.9"
IPMI_DEVICES = (
    "primitive fa stonith:fence_ipmilan params pcmk_host_list=a {}\n"
    "primitive fb stonith:fence_ipmilan params pcmk_host_list=b {}\n"
)
PRIORITY_DELAY = f"{SWITCH}\nproperty priority-fencing-delay=15s\n"


@pytest.mark.parametrize(
    "text",
    [
        SWITCH,
        f"{SWITCH} pcmk_delay_base=10s",
        f"{SWITCH} pcmk_delay_base=10s pcmk_delay_max=10s",
        IPMI_DEVICES.format("delay=15", "pcmk_delay_base=15"),
        PRIORITY_DELAY,
        "primitive f stonith:external/sbd",
        f"{SWITCH}\nprimitive k stonith:fence_kdump params pcmk_delay_max=20\nfencing_topology k f",
        f"node 3: c\n{SWITCH}\nproperty no-quorum-policy=ignore",
    ],
)
def test_equal_delays_cause_fence_race(text: str) -> None:
    assert find_fence_race(Session.from_config(CLUSTER + text).world) == ("a", "b")


@pytest.mark.parametrize(
    "text",
    [
        f"{SWITCH} pcmk_delay_max=15",
        f'{SWITCH} pcmk_delay_base="a:5s"',
        IPMI_DEVICES.format("delay=15", ""),
        f"{PRIORITY_DELAY}primitive db Dummy meta priority=1",
        f"{SWITCH} pcmk_host_list=a",
        f"{SWITCH}\nproperty stonith-enabled=false",
        f"node 3: c\n{SWITCH}",
        "primitive f stonith:fence_scsi meta provides=unfencing",
        "primitive f stonith:meatware",
    ],
)
def test_no_fence_race_is_detected_in_safe_configurations(text: str) -> None:
    assert find_fence_race(Session.from_config(CLUSTER + text).world) is None


def test_quorum_device_prevents_fence_race() -> None:
    script = "pcs quorum device add model net host=q algorithm=ffsplit\npcs stonith create f fence_gce\n"
    assert find_fence_race(Session.from_config(script).world) is None
    assert find_fence_race(Session.from_config(script.partition("\n")[2]).world) is not None


def check(folder: Path, text: str, conf: str = "") -> int:
    (folder / "cluster").write_text(CLUSTER + text, encoding="utf-8")
    (folder / "conf").write_text(conf, encoding="utf-8")
    options = ["--corosync-conf", str(folder / "conf")] if conf else []
    return main(["check", str(folder / "cluster"), "--seconds", "0", "--workers", "1", *options])


@pytest.fixture
def network_faults(monkeypatch: pytest.MonkeyPatch) -> None:
    """Inject only the faults of node a."""
    monkeypatch.setattr("hasim.analysis.outage_search.iter_minor_faults", lambda world: [])
    monkeypatch.setattr(
        "hasim.analysis.outage_search.iter_major_faults",
        lambda world: [fault for fault in iter_major_faults(world) if fault.node == "a"],
    )


@pytest.mark.usefixtures("network_faults")
@pytest.mark.parametrize(
    ("text", "conf", "status", "expected"),
    [
        (SWITCH, "", 2, "A fence race"),
        (IPMI_DEVICES.format("", ""), "", 1, "A fence race"),
        (f"{SWITCH} pcmk_delay_max=15", "", 0, "token 3000 ms"),
        (SWITCH, format_conf("token: 9000", DEVICE), 0, "token 9000 ms, links 1, qdevice arbiter"),
        (SWITCH, format_conf(links=2), 1, "Prevention (tested): add an ocf:pacemaker:ping clone"),
        (f"{SWITCH} pcmk_delay_max=15".replace("apc", "acp"), "", 2, "unknown fence agent fence_acp"),
    ],
    ids=["race", "race-and-failure", "delay", "qdevice", "two-links", "misspelled"],
)
def test_verdict_depends_on_fencing_and_corosync_settings(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], text: str, conf: str, status: int, expected: str
) -> None:
    assert check(tmp_path, text, conf) == status
    assert expected in " ".join(capsys.readouterr().out.split())


def test_major_faults_include_second_link_and_qnetd() -> None:
    world = Session.from_config(CLUSTER + SWITCH, corosync_conf=format_conf(quorum=DEVICE, links=2)).world
    for fault in (
        Disturbance("unplug-second", "a"),
        Disturbance("cut", "a", "b"),
        Disturbance("host-down", "", "arbiter"),
    ):
        assert fault in iter_major_faults(world)
        result = inject_disturbance(world, fault, find_services(world))
        assert result is not None
        assert result.world.network != world.network
        assert result.outcomes[0].verdict is ServiceVerdict.STAYS


def test_service_stays_down_while_fencing_times_out() -> None:
    world = Session.from_config(CLUSTER + "location l app 10: a\nprimitive f stonith:meatware").world
    result = inject_disturbance(world, Disturbance("power-off", "a"), find_services(world))
    assert result is not None
    assert result.outcomes[0].verdict is ServiceVerdict.DOWN
