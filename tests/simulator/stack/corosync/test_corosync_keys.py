"""Tests that each known corosync.conf key is applied, ignored, or rejected as unsupported."""

import re
import subprocess
from pathlib import Path

import pytest

from hasim.core.cib import Dialect
from hasim.replay.scenarios.config_files import format_corosync_conf
from hasim.session import Session
from hasim.simulator.stack.corosync.conf import ConfError, parse, read_conf
from hasim.simulator.stack.corosync.conf_keys import KEYS, KeySupport, find_unsupported_settings
from tests.support import require_program

CONF = "/etc/corosync/corosync.conf"
NON_DEFAULT_VALUE = "7"
NODES = {"node1": "192.168.0.201", "node2": "192.168.0.202"}


def format_single_key(path: str, value: str) -> str:
    """Return a configuration file that sets a single key."""
    *sections, key = path.split(".")
    return "".join(f"{name} {{\n" for name in sections) + f"{key}: {value}\n" + "}\n" * len(sections)


@pytest.mark.parametrize("path", sorted(path for path, key in KEYS.items() if key.part is KeySupport.REFUSED))
def test_unsupported_key_is_reported(path: str) -> None:
    key = KEYS[path]
    for dialect in Dialect:
        expected = [f"{path}: {NON_DEFAULT_VALUE}"] if dialect in key.dialects else []
        assert list(find_unsupported_settings(parse(format_single_key(path, NON_DEFAULT_VALUE)), dialect)) == expected
        for allowed in key.allowed:
            assert list(find_unsupported_settings(parse(format_single_key(path, allowed)), dialect)) == []


@pytest.mark.parametrize("path", sorted(path for path, key in KEYS.items() if key.part is KeySupport.HARMLESS))
def test_harmless_key_does_not_change_parsed_config(path: str) -> None:
    plain = "totem {\nversion: 2\n}\n"
    with_key = read_conf(plain + format_single_key(path, "1"), Dialect.V1_1)
    fields = {name: getattr(with_key, name) for name in with_key.__slots__ if name != "tree"}
    without = read_conf(plain, Dialect.V1_1)
    assert fields == {name: getattr(without, name) for name in fields}


def create_stopped_cluster(dialect: Dialect, edit: str, node: str = "node2") -> Session:
    """Return a stopped two-node cluster with a sed edit applied to one node's corosync.conf."""
    session = Session("two-servers", dialect=dialect)
    for name in NODES:
        session.run(name, "systemctl stop pacemaker corosync")
    assert session.run(node, f"sed -i '{edit}' {CONF}").exit == 0
    return session


@pytest.mark.slow
def test_unsupported_setting_is_rejected_before_startup() -> None:
    session = create_stopped_cluster(Dialect.V1_1, r"s/version: 2/version: 2\nheartbeat_failures_allowed: 3/")
    before = session.world
    result = session.run("node2", "systemctl start pacemaker")
    assert (result.exit, result.stderr) == (
        3,
        "not simulated by hasim: the setting totem.heartbeat_failures_allowed: 3 in corosync.conf\n",
    )
    assert session.world.stacks["node2"].corosync is None
    assert session.world.machines["node2"].jobs == before.machines["node2"].jobs == {}


def test_unsupported_setting_is_logged_at_boot() -> None:
    session = create_stopped_cluster(Dialect.V2_1, r"s/version: 2/version: 2\nkey: secret/")
    session.fault("power-off", node="node2")
    session.fault("power-on", node="node2")
    session.settle()
    assert session.world.stacks["node2"].corosync is None
    assert (
        "not simulated by hasim: the setting totem.key: secret" in session.run("node2", "journalctl -u corosync").stdout
    )


def test_corosync_2_binds_to_loopback_with_unmatched_bindnetaddr() -> None:
    session = create_stopped_cluster(Dialect.V1_1, "s/bindnetaddr: 192.168.0.0/bindnetaddr: 10.0.0.0/")
    for name in NODES:
        assert session.run(name, "systemctl start pacemaker").exit == 0
    session.settle()
    assert "id\t= 127.0.0.1" in session.run("node2", "corosync-cfgtool -s").stdout
    assert [session.world.stacks[name].corosync.members for name in NODES] == [("node1",), ("node2",)]  # type: ignore[union-attr]
    assert "[127.0.0.1] is now up" in session.run("node2", "journalctl -u corosync").stdout


@pytest.mark.parametrize("network", ["192.168.0.0", "192.168.0.202", "192.168.0.77"])
def test_bindnetaddr_accepts_any_address_in_subnet(network: str) -> None:
    session = create_stopped_cluster(Dialect.V1_1, f"s/bindnetaddr: 192.168.0.0/bindnetaddr: {network}/")
    for name in NODES:
        session.run(name, "systemctl start pacemaker")
    session.settle()
    assert session.world.stacks["node2"].corosync.members == ("node1", "node2")  # type: ignore[union-attr]


@pytest.mark.parametrize(
    ("edit", "reason"),
    [
        ("s/192.168.0.202/192.168.0.209/;s/node2/other/", "No valid name found for local host"),
        ("s/192.168.0.201/nosuch.example/", "failed to parse node address 'nosuch.example'"),
        (r"s/crypto_hash: none/crypto_hash: sha256\nkeyfile: \/etc\/hosts/", "are only valid for the Knet transport"),
        (r"s/transport: udp/transport: knet/;s/nodeid: 3232235721//", "explicit nodeid to be specified for address"),
    ],
)
def test_corosync_3_fails_to_start_with_invalid_config(edit: str, reason: str) -> None:
    session = create_stopped_cluster(Dialect.V2_1, edit)
    assert session.run("node2", "systemctl start corosync").exit == 1
    assert reason in session.run("node2", "journalctl -u corosync").stdout


def test_reload_applies_timeouts_and_rejects_startup_settings() -> None:
    session = Session("two-servers", dialect=Dialect.V2_1)
    session.run("node2", f"sed -i 's/token: 1000/token: 5000/' {CONF}")
    assert session.run("node1", "corosync-cfgtool -R").exit == 0
    assert "= 5000" in session.run("node2", "corosync-cmapctl -g totem.token").stdout
    assert session.fork().run("node1", f"sed -i 's/token: 1000/token: 10/' {CONF}; corosync-cfgtool -R").exit == 7
    session.run("node2", f"sed -i 's/transport: udp/transport: udpu/' {CONF}")
    result = session.run("node1", "corosync-cfgtool -R")
    assert (result.exit, "without a restart of Corosync" in result.stderr) == (3, True)


BROKEN = (
    *("token: 10", "token: soon", "crypto_cipher: rot13", "crypto_hash: rot13", "version: 1", "transport: tcp"),
    *("token_warning: x", "crypto_cipher: aes256", "merge: 1", "join: 1", "token: 0", "consensus: 100", "nosuch: 1"),
    *("link_mode: x", "token_warning: 150", "rrp_mode: active", "secauth: maybe", "nodeid: 5"),
)


def validate_conf(text: str) -> tuple[str, int]:
    """Return the error message and exit status for a configuration, or ``("", 0)`` if it is valid."""
    try:
        read_conf(text, Dialect.V2_1)
    except ConfError as error:
        return str(error), error.status
    return "", 0


@pytest.mark.differential
@pytest.mark.parametrize("line", BROKEN)
def test_validation_matches_real_corosync(line: str, tmp_path: Path) -> None:
    """`corosync -t` requires one of the host's addresses in the nodelist."""
    text = format_corosync_conf(Dialect.V2_1, {"node1": "127.0.0.1", "node2": "192.168.0.202"})
    text = text.replace("version: 2\n", f"version: 2\n        {line}\n", 1)
    file = tmp_path / "corosync.conf"
    file.write_text(
        re.sub(r"(?s)logging \{.*?\n\}", "logging {\nto_stderr: yes\nto_syslog: no\n}", text), encoding="utf-8"
    )
    done = subprocess.run(
        [require_program("corosync"), "-t", "-c", str(file)], capture_output=True, text=True, timeout=20, check=False
    )
    theirs = done.stderr.replace(str(file), CONF)
    assert done.returncode in (0, 8), theirs
    output, status = validate_conf(text)
    assert output in theirs
    assert status == done.returncode


@pytest.mark.parametrize(
    ("edit", "status", "stderr", "logged"),
    [
        ("", 0, "", "exiting normally"),
        ("s/corosync_votequorum/other/", 0, "", "exiting normally"),
        ("s/^quorum {/quorum/", 8, "Line is not opening or closing section or key value", ""),
        ("s/token: 1000/token: 1/", 8, "", "exiting with status 8 at main.c:1445."),
        ("s/nodeid: 2/nodeid: 65535/", 0, "", "exiting normally"),
        ("s/nodeid: 2/nodeid: 65536/", 8, "", "exiting with status 8 at main.c:1417."),
        ("s/nodeid: 2/nodeid: 1/; /to_stderr/d", 8, "error   [MAIN  ] Nodeid 1 appears twice", "main.c:1445."),
    ],
)
def test_configuration_check_reports_like_corosync_3(edit: str, status: int, stderr: str, logged: str) -> None:
    session = Session("two-servers", links=2)
    result = session.run("node1", f"sed -i '{edit}' {CONF}; corosync -t")
    assert (result.exit, bool(result.stderr)) == (status, bool(stderr))
    assert stderr in result.stderr
    assert logged in session.run("node1", "tail -n 1 /var/log/cluster/corosync.log").stdout


def restart_with(text: str) -> Session:
    """Return a Corosync 2 cluster that was started with the given totem settings."""
    session = create_stopped_cluster(Dialect.V1_1, "")
    for name in NODES:
        quorum = "quorum {\nprovider: corosync_votequorum\nexpected_votes: 2\n}\n"
        session.write(name, CONF, f"totem {{\nversion: 2\n{text}\n}}\n{quorum}")
        assert session.run(name, "systemctl start corosync").exit == 0
    session.settle()
    return session


@pytest.mark.parametrize(("last", "members"), [("202", ["node1", "node2"]), ("209", ["node1"])])
def test_member_blocks_define_unicast_peers(last: str, members: list[str]) -> None:
    blocks = "".join(f"member {{\nmemberaddr: 192.168.0.{number}\n}}\n" for number in ("201", last))
    session = restart_with(f"transport: udpu\ninterface {{\nbindnetaddr: 192.168.0.0\n{blocks}}}")
    assert list(session.world.stacks["node1"].corosync.members) == members  # type: ignore[union-attr]


def test_clear_node_high_bit_applies_to_derived_node_id() -> None:
    session = restart_with("clear_node_high_bit: yes\ninterface {\nbindnetaddr: 192.168.0.0\nbroadcast: yes\n}")
    assert "Local node ID 1084752073\n" in session.run("node1", "corosync-cfgtool -s").stdout


def test_node_name_must_match_hostname() -> None:
    result = create_stopped_cluster(Dialect.V2_1, "s/name: node2/name: secondary/").run(
        "node2", "systemctl start corosync"
    )
    assert (result.exit, "node name secondary" in result.stderr) == (3, True)


@pytest.mark.slow
@pytest.mark.parametrize("edited", [["node2"], ["node1", "node2"]])
@pytest.mark.parametrize(("transport", "members"), [("knet", ("node2",)), ("udp", ()), ("udpu", ())])
def test_corosync_3_finds_its_entry_by_name(transport: str, members: tuple[str, ...], edited: list[str]) -> None:
    """With a mistyped address, Corosync 3.1.7 runs alone on knet, and never becomes ready on the other transports."""
    session = Session("two-servers")
    for node in NODES:
        session.run(node, "systemctl stop pacemaker corosync")
        session.run(node, f"sed -i 's/transport: udp/transport: {transport}/;s/323223572//' {CONF}")
    for node in edited:
        session.run(node, f"sed -i s/192.168.0.202/192.168.0.220/ {CONF}")
    session.run("node1", "systemctl start pacemaker")
    assert (session.run("node2", "systemctl start pacemaker").exit == 0) == bool(members)
    session.settle()
    corosync = session.world.stacks["node2"].corosync
    assert (corosync.members if corosync else ()) == members
    for lang in ("en", "ja"):
        assert any("192.168.0.220" in str(finding) for finding in session.diagnose(lang=lang))
