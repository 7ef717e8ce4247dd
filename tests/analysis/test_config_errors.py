"""Tests that configuration errors are reported even if no simulated outage reveals them."""

import pytest

from hasim import Session
from hasim.analysis import Disturbance, OutageSearch
from hasim.analysis.check_command import CheckOptions, run_check
from hasim.analysis.fault_injection import inject_disturbance
from hasim.core.scheduler import schedule
from hasim.explain.mistakes.checks import find_config_errors
from hasim.i18n import translate
from hasim.importers import parse_config

pytestmark = pytest.mark.slow

BASE = """\
node 1: a
node 2: b
primitive power stonith:fence_aws params region=x pcmk_host_map="a:i-1;b:i-2" pcmk_delay_max=30
primitive app Dummy op monitor interval=10
location home app 100: b
"""
DRBD = """\
primitive disk ocf:linbit:drbd params drbd_resource=r0
ms disks disk meta notify=true
primitive fs Filesystem params device=/dev/drbd0 directory=/srv fstype=xfs
"""
MOUNT = "primitive fs Filesystem params directory=/srv {}\nclone mounts fs"


@pytest.fixture(autouse=True)
def only_power_losses(monkeypatch: pytest.MonkeyPatch) -> None:
    faults = [Disturbance("power-off", "a"), Disturbance("broken", "b"), Disturbance("fails", "b", "app")]
    monkeypatch.setattr("hasim.analysis.outage_search.iter_major_faults", lambda world: faults)
    monkeypatch.setattr("hasim.analysis.outage_search.iter_minor_faults", lambda world: [])


@pytest.mark.parametrize(
    ("text", "failures"),
    [
        (BASE, ()),
        (BASE.replace("a:i-1", "aa:i-1"), ("node:a unfenced",)),
        (BASE + "location away power -inf: b", ("node:a unfenced",)),
        (BASE + "location never app -inf: a", ("broken:b app=down",)),
    ],
    ids=["correct", "host-map", "banned-device", "banned-service"],
)
def test_unusable_idle_node_fails_check(text: str, failures: tuple[str, ...]) -> None:
    search = OutageSearch(Session._from_header(parse_config(text).build_header()))
    list(search.run(lambda: False, max_depth=1))
    assert search.assess().failures == failures


@pytest.mark.parametrize(
    ("text", "is_error"),
    [
        ("primitive ip IPaddr2 params ip=10.0.0.500", True),
        ("primitive ip IPaddr2 params ip=10.0.0.5 cidr_netmask=33", True),
        ("primitive ip IPaddr2 params ip=10.0.0.500 meta target-role=Stopped", False),
        ("primitive ip IPaddr2 params ip=10.0.0.5 cidr_netmask=255.255.255.0", False),
        ("primitive ip IPaddr2 params ip=2001:db8::5 cidr_netmask=64", False),
        (MOUNT.format("device=/dev/sdb fstype=xfs"), True),
        (MOUNT.format("device=/dev/sdb fstype=ext4 options=ro"), True),
        (MOUNT.format("device=/dev/sdb fstype=btrfs"), True),
        (MOUNT.format("device=/dev/sdb"), True),
        (MOUNT.format("device=/dev/sdb fstype=xfs force_clones=true"), False),
        (MOUNT.format("device=/dev/sdb fstype=gfs2"), False),
        (MOUNT.format("device=/dev/sr0 fstype=iso9660 options=ro"), False),
        (MOUNT.format("device=nas:/export fstype=nfs"), False),
        ("primitive far ocf:pacemaker:remote\nprimitive vm stonith:fence_xvm params pcmk_host_map=far:a", False),
        (DRBD, True),
        (DRBD + "colocation together inf: fs disks:Master", False),
        (DRBD + "colocation together inf: app fs disks:Master", False),
    ],
)
def test_static_config_errors_are_detected(text: str, is_error: bool) -> None:
    errors = find_config_errors(schedule(parse_config(BASE + text).cib, 0))
    errors = tuple(error for error in errors if error.is_certain and not error.key.endswith(" monitor"))
    assert len(errors) == is_error
    assert all(error.subject in error.describe(lang) for error in errors for lang in ("en", "ja"))


@pytest.mark.parametrize(
    ("agent", "suggestion"),
    [
        ("ocf:heartbeat:IPadr2", "ocf:heartbeat:IPaddr2"),
        ("ocf:heartbeat:filesystem", "ocf:heartbeat:Filesystem"),
        ("ocf:hearbeat:nginx", "ocf:heartbeat:nginx"),
        ("ocf:heartbeat:ping", "ocf:pacemaker:ping"),
        ("ocf:heartbeat:nginx", ""),
        ("ocf:heartbeat:SAPHana", ""),
        ("ocf:acme:nginx2", ""),
    ],
)
def test_misspelled_agent_gets_suggestion(agent: str, suggestion: str) -> None:
    gaps = parse_config(f"{BASE}primitive other {agent}").list_gaps()
    assert [f"mean {suggestion}?" in gap for gap in gaps] == [True] * bool(suggestion)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("property stonith-enabled=false", "fencing is disabled"),
        ("fencing_topology a: power powr", "do not exist: powr"),
        ("location lost app 5: c", "lost has no effect because there is no node named c"),
        ("primitive off Dummy meta target-role=Stopped", "not checked: off"),
        ("primitive web systemd:ngnix", "every node: ngnix"),
    ],
)
def test_assumptions_name_suspicious_settings(text: str, expected: str) -> None:
    added = set(parse_config(BASE + text).list_assumptions()) - set(parse_config(BASE).list_assumptions())
    assert [expected in line for line in added] == [True]


def test_valid_configuration_has_no_spelling_warnings() -> None:
    assert not any("misspelled" in line for line in parse_config(Session("tutorial").cib().text()).list_assumptions())


def test_report_states_initial_placement() -> None:
    output = run_check(parse_config(BASE), CheckOptions(0), None, lambda seconds: lambda: True, lambda text: None)
    assert "Initial placement: app (b)." in output.text


def test_disabled_fence_device_is_reported_first() -> None:
    config = parse_config(BASE.replace("pcmk_delay_max=30", "meta target-role=Stopped"))
    output = run_check(config, CheckOptions(0), None, lambda seconds: lambda: True, lambda text: None)
    text = " ".join(output.text.split())
    assert text.index("no fence device is enabled") < text.index("does not fence a after")


@pytest.mark.parametrize(
    ("devices", "count"),
    [
        (['fence_vmware_rest params ip=h pcmk_host_map="a:b;b:a"'], 2),
        (['fence_vmware_rest params ip=h pcmk_host_map="a:a;b:b"'], 0),
        (['fence_apc params ip=h pcmk_host_map="a:1;b:1"'], 1),
        (['fence_apc params ip=h pcmk_host_list="a b"'], 0),
        (["fence_apc params ip=h pcmk_host_map=a:1", "fence_apc params ip=i pcmk_host_map=b:1"], 0),
        (["fence_ipmilan params ip=h pcmk_host_list=a", "fence_ipmilan params ip=h pcmk_host_list=b"], 1),
        (["fence_ipmilan params ip=h pcmk_host_list=a", "fence_ipmilan params ip=h ipport=6 pcmk_host_list=b"], 0),
    ],
)
def test_fence_device_with_wrong_target_is_an_error(devices: list[str], count: int) -> None:
    text = BASE + "".join(f"primitive f{number} stonith:{device}\n" for number, device in enumerate(devices))
    assert len(find_config_errors(schedule(parse_config(text).cib, 0))) == count


@pytest.mark.parametrize(
    ("setting", "expected"),
    [("10", "shorter than SBD_WATCHDOG_TIMEOUT (30 s)"), ("0", "watchdog-only SBD requires stonith-watchdog-timeout")],
)
def test_invalid_watchdog_timeout_is_diagnosed(setting: str, expected: str) -> None:
    config = parse_config(
        "pcs cluster setup c b a c\npcs stonith sbd enable SBD_WATCHDOG_TIMEOUT=30\n"
        f"pcs property set stonith-watchdog-timeout={setting} --force\n"
        "pcs resource create app ocf:pacemaker:Dummy\npcs constraint location app prefers b=100\n"
    )
    output = run_check(config, CheckOptions(0), None, lambda seconds: lambda: True, lambda text: None)
    assert expected in " ".join(output.text.split())


def test_duplicate_address_is_an_error() -> None:
    text = "".join(f"primitive {n}ip IPaddr2 params ip=10.0.0.5 op monitor interval=10\n" for n in "ab")
    text += "location at-a aip inf: a\nlocation at-b bip inf: b\n"
    search = OutageSearch(Session._from_header(parse_config(BASE + text).build_header()))
    assert [error.key for error in search.config_errors] == ["resource:bip duplicate"]
    next(
        summary
        for summary in search.run(lambda: False, max_depth=1)
        if summary.outages and summary.event.kind == "fails"
    )
    (diagnosis,) = search.diagnose(search.list_findings()[-1:], "en")
    assert "exists even without a fault" in diagnosis.cause


def test_offline_node_is_listed_in_assumptions() -> None:
    session = Session._from_header(parse_config(BASE).build_header())
    session.run("a", "systemctl stop pacemaker")
    session.settle()
    assumptions = parse_config(session.run("b", "cibadmin -Q").stdout).list_assumptions()
    assert translate("check.assumption.offline", "en", names="a") in assumptions


def test_promotable_clone_survives_either_fence_race_outcome() -> None:
    monitors = "op monitor interval=10 role=Master op monitor interval=11 role=Slave"
    search = OutageSearch(
        Session._from_header(
            parse_config(f"{BASE}primitive db ocf:pacemaker:Stateful {monitors}\nms dbs db").build_header()
        )
    )
    result = inject_disturbance(search.initial_world, Disturbance("cut", "a", "b"), search.services)
    assert result is not None
    assert result.outages == ()
