"""Tests for the import of Corosync and SBD settings."""

import pickle
from pathlib import Path

import pytest

from hasim import Session
from hasim.core.cib import CibError
from hasim.importers import ConfigImportError, parse_config
from hasim.importers.import_notes import INCOMPLETE_KEYS
from hasim.simulator.stack.corosync.conf import CorosyncConf
from tests.support.corosync_conf import DEVICE, format_conf

pytestmark = pytest.mark.slow

NODES = "node 1: a\nnode 2: b\n"
APP = "primitive app Dummy op monitor interval=10\nproperty stonith-enabled=false\n"
PCS_APP = "pcs property set stonith-enabled=false\npcs resource create app ocf:pacemaker:Dummy\n"
PCS_CONFIG = """\
Cluster Name: c
Pacemaker Nodes:
 a b

Resources:
 Resource: app (class=ocf provider=heartbeat type=Dummy)

Cluster Properties:
 stonith-enabled: false

Quorum:
  Options:
    wait_for_all: 1
  Device:
    sync_timeout: 4000
    votes: 1
    Model: net
      algorithm: lms
      host: 10.0.0.7
"""


def get_conf(session: Session) -> CorosyncConf:
    corosync = session.world.stacks[session.nodes[0]].corosync
    assert corosync is not None
    assert corosync.quorate
    assert set(corosync.members) == set(session.nodes)
    return corosync.conf


def list_incomplete(source: str, conf: str | None = None) -> list[str]:
    return [name for note in parse_config(source, (), conf).notes if note.key in INCOMPLETE_KEYS for name in note.ids]


@pytest.mark.parametrize(("dialect", "token"), [("1.1", 1000), ("2.1", 3000), ("3.0", 3000)])
def test_default_token_timeout_depends_on_dialect(dialect: str, token: int) -> None:
    conf = get_conf(Session.from_config(NODES + APP, dialect=dialect))
    assert (conf.token, conf.consensus) == (token, token * 12 // 10)
    assert get_conf(Session("two-servers", dialect=dialect)).token == 1000


@pytest.mark.parametrize(("conf", "detection"), [(None, 6.6), (format_conf("token: 10000\nconsensus: 20000"), 30)])
def test_outage_duration_matches_token_and_consensus_timeouts(conf: str | None, detection: float) -> None:
    session = Session.from_config(NODES + APP, corosync_conf=conf)
    session.power("a", on=False)
    assert detection < session.downtime("app")["seconds"].sum() < detection + 2


@pytest.mark.parametrize("dialect", ["1.1", "2.1"])
@pytest.mark.parametrize("totem", ["transport: knet", "transport: udpu\nrrp_mode: passive\nsecauth: on"])
def test_cluster_with_two_links_survives_loss_of_either(dialect: str, totem: str) -> None:
    session = Session.from_config(NODES + APP, corosync_conf=format_conf(totem, links=2), dialect=dialect)
    assert get_conf(session).token == (3000 if "knet" in totem else 1000)
    for link in (0, 1):
        branch = pickle.loads(pickle.dumps(session))
        branch.fault("unplug", node="a", link=link)
        branch.wait(30)
        assert branch.running()["app"] == ["a"]
    branch.fault("unplug", node="a", link=0)
    branch.wait(30)
    assert branch.running()["app"] == ["a", "b"]


def test_quorum_device_selects_surviving_partition(tmp_path: Path) -> None:
    path = tmp_path / "corosync.conf"
    path.write_text(format_conf(quorum=DEVICE), encoding="utf-8")
    session = Session.from_config(NODES + APP, corosync_conf=path)
    session.fault("cut", between=["a", "b"])
    session.settle()
    assert session.running()["app"] == ["b"]


def test_nodes_and_votes_are_read_from_nodelist() -> None:
    text = format_conf(quorum="", names="xyz").replace("name: z", "name: z\nquorum_votes: 3")
    session = Session.from_config(APP, corosync_conf=text + "quorum {\nwait_for_all: 1\n}\n")
    conf = get_conf(session)
    assert [(node.name, node.votes) for node in conf.nodes] == [("x", 1), ("y", 1), ("z", 3)]
    assert (conf.token, conf.wait_for_all) == (3650, True)


def test_entries_without_names_are_matched_by_node_id() -> None:
    text = format_conf("transport: udpu").replace("name: a\n", "quorum_votes: 2\n").replace("name: b\n", "")
    conf = get_conf(Session.from_config(f"node 2: a\nnode 1: b\n{APP}", corosync_conf=text))
    assert {node.name: (node.node_id, node.votes) for node in conf.nodes} == {"a": (2, 1), "b": (1, 2)}


def test_multicast_config_without_nodelist_is_imported() -> None:
    totem = "totem {\nversion: 2\ntoken: 5000\nclear_node_high_bit: yes\ninterface {\nbindnetaddr: 10.0.0.0\n}\n}\n"
    text = totem + "quorum {\nprovider: corosync_votequorum\nexpected_votes: 3\n}\n"
    assert get_conf(Session.from_config(APP, nodes=["a", "b", "c"], corosync_conf=text)).token == 5000


def test_every_setting_without_effect_is_reported() -> None:
    text = format_conf("tokn: 5\njoin: 60\nkey: S3CRET\n# S3CRET\nheartbeat_failures_allowed: 3", links=3)
    config = parse_config(NODES + APP, (), text)
    notes = {note.key: note.ids for note in config.notes}
    assert notes["corosync.ignored"] == ("totem.tokn", "totem.join", "totem.key")
    assert [setting.partition(":")[0] for setting in list_incomplete(NODES + APP, text)] == [
        *("totem.heartbeat_failures_allowed", "nodelist.node.ring2_addr", "nodelist.node.ring2_addr")
    ]
    with pytest.warns(UserWarning, match="heartbeat_failures_allowed"):
        assert "S3CRET" not in Session.from_config(NODES + APP, corosync_conf=text).dumps()


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (format_conf(names="ax"), r"nodelist \(a, x\) does not match"),
        (format_conf(quorum=f"two_node: 1\n{DEVICE}"), "two_node and quorum device"),
        (format_conf("token: soon"), "totem.token"),
        ("totem {\nversion: 2\n}\n", "provider"),
        ("totem {", "closing brace"),
        ("", "empty"),
    ],
)
def test_unusable_file_is_rejected(text: str, message: str) -> None:
    with pytest.raises(ConfigImportError, match=message):
        Session.from_config(NODES + APP, corosync_conf=text)


@pytest.mark.parametrize(
    ("commands", "expected"),
    [
        ("pcs cluster setup c a b", {"two_node": True, "token": 3000, "links": 1}),
        ("pcs cluster setup c a b totem token=8000 quorum wait_for_all=0", {"token": 8000, "wait_for_all": False}),
        ("pcs cluster setup c a addr=10.0.0.1 addr=10.1.0.1 b addr=10.0.0.2 addr=10.1.0.2", {"links": 2}),
        ("pcs cluster setup --name c a,a2 b,b2 --token 9000 --auto_tie_breaker=1", {"links": 2, "token": 9000}),
        ("pcs cluster setup c a b\nT=7000\npcs cluster config update totem token=$T", {"token": 7000}),
        ("pcs cluster setup c a b\npcs cluster link add a=10.1.0.1 b=10.1.0.2", {"links": 2}),
        ("pcs cluster setup c a b\npcs quorum update auto_tie_breaker=1", {"two_node": False}),
        ("pcs cluster setup c a b\npcs stonith sbd enable", {"auto_tie_breaker": True, "two_node": False}),
        ("pcs cluster setup c a b\npcs stonith sbd enable device=/dev/sdx", {"auto_tie_breaker": False}),
        ("pcs cluster setup c a b\npcs quorum device add model net host=q algorithm=lms", {"votes": 3}),
        ("pcs cluster setup c a b\npcs quorum device add model net host=q\npcs quorum device remove", {"votes": 2}),
    ],
)
def test_pcs_commands_configure_corosync(commands: str, expected: dict[str, object]) -> None:
    session = Session.from_config(f"{commands}\npcs quorum status\n{PCS_APP}")
    assert session.nodes == ("a", "b")
    assert {name: getattr(get_conf(session), name) for name in expected} == expected


@pytest.mark.parametrize(
    ("command", "reported"),
    [
        ("pcs quorum device add model net host=q heuristics mode=on 'exec_x=ping -c 1 gw'", "heuristics.mode: on"),
        ("pcs quorum device add model net host=node2", "node2 (a cluster node)"),
        ("pcs cluster node remove node2", "node remove"),
        ("pcs quorum expected-votes 1", "expected-votes"),
        ("pcs stonith sbd enable SBD_TIMEOUT_ACTION=flush,off", "SBD_TIMEOUT_ACTION"),
        ("pcs stonith sbd device setup device=/dev/sdx msgwait-timeout=120", "msgwait-timeout"),
        ("sed -i 's/3000/30000/' /etc/corosync/corosync.conf", "corosync.conf"),
    ],
)
def test_unsupported_pcs_settings_are_reported(command: str, reported: str) -> None:
    (setting,) = list_incomplete(f"{command}\n{PCS_APP}")
    assert reported in setting


def test_quorum_device_is_imported_from_pcs_config_output() -> None:
    conf = get_conf(Session.from_config(PCS_CONFIG))
    assert conf.device is not None
    assert (conf.device.host, conf.device.algorithm, conf.device.sync_timeout) == ("10.0.0.7", "lms", 4000)
    assert (conf.wait_for_all, conf.two_node) == (True, False)


def test_sanitized_copy_keeps_the_settings() -> None:
    commands = "pcs quorum device add model net host=a--b\npcs stonith sbd enable SBD_WATCHDOG_TIMEOUT=35\n"
    config = parse_config(commands + PCS_APP)
    assert config.stack_options["sbd"] == {"SBD_WATCHDOG_TIMEOUT": "35"}
    assert parse_config(config.dump_sanitized() or "").stack_options == config.stack_options


def test_status_is_restored_when_corosync_node_ids_differ() -> None:
    original = Session("tutorial")
    original.standby("node1")
    text = format_conf().replace("name: a", "name: node2").replace("name: b", "name: node1")
    assert Session.from_config(original.cib().text(), corosync_conf=text).running() == original.running()


@pytest.mark.parametrize("timeout", ["40", "-1"])
def test_assumed_watchdog_timeout_allows_failover_with_quorum_device(timeout: str) -> None:
    text = f"{NODES}primitive app Dummy\nproperty stonith-watchdog-timeout={timeout}"
    session = Session.from_config(text, corosync_conf=format_conf(quorum=DEVICE))
    session.power("a", on=False)
    assert session.running()["app"] == ["b"]


def test_watchdog_timeout_below_qdevice_timeout_is_rejected() -> None:
    with pytest.raises(CibError, match="sync_timeout"):
        Session.from_config(f"pcs quorum device add model net host=q\npcs stonith sbd enable\n{PCS_APP}")


def test_start_delay_applies_to_later_boots() -> None:
    session = Session.from_config(f"pcs stonith sbd enable device=/dev/sdx SBD_DELAY_START=60\n{PCS_APP}")
    session.power("node2", on=False)
    session.fault("power-on", node="node2")
    session.wait(70)
    assert session.world.stacks["node2"].cib is None
    session.wait(40)
    assert session.world.stacks["node2"].cib is not None


def test_sbd_settings_that_prevent_startup_are_rejected() -> None:
    with pytest.raises(CibError, match="does not start"):
        Session.from_config(f"pcs stonith sbd enable SBD_PACEMAKER=no\n{PCS_APP}")
