"""Tests for parsing and validating corosync.conf."""

import pytest

from hasim.core.cib import Dialect
from hasim.replay.scenarios.config_files import format_corosync_conf
from hasim.simulator.stack.corosync.conf import ConfError, derive_node_id, read_conf
from tests.support import require_shared

NODES = {"node1": "192.168.0.201", "node2": "192.168.0.202"}


@pytest.mark.conformance
@pytest.mark.unpublished
def test_generated_config_matches_recording() -> None:
    recorded = require_shared("real-cluster", "config", "node1-corosync.conf").read_text(encoding="utf-8")
    # The recorded nodes had no system log. The scenarios enable it so that journalctl shows Corosync's messages.
    recorded = recorded.replace("to_syslog: no", "to_syslog: yes")
    assert format_corosync_conf(Dialect.V2_1, NODES) == recorded.replace("        expected_votes: 2\n", "")


def test_defaults_depend_on_dialect() -> None:
    text = "totem {\n version: 2\n}\n"
    assert read_conf(text, Dialect.V1_1).token == 1000
    assert read_conf(text, Dialect.V2_1).token == 3000
    assert read_conf(text, Dialect.V2_1).consensus == 3600
    assert read_conf(text, Dialect.V1_1).transport == "udp"
    assert read_conf(text, Dialect.V2_1).transport == "knet"


def test_third_node_increases_token_timeout() -> None:
    """Each node beyond the second adds token_coefficient (650 ms)."""
    nodes = {f"n{i}": f"192.168.0.{i}" for i in range(1, 4)}
    conf = read_conf(format_corosync_conf(Dialect.V2_1, nodes), Dialect.V2_1)
    assert (conf.token, conf.consensus) == (1650, 1980)


def test_two_node_implies_wait_for_all_unless_disabled() -> None:
    text = format_corosync_conf(Dialect.V2_1, NODES)
    assert read_conf(text, Dialect.V2_1).wait_for_all
    assert not read_conf(text.replace("two_node: 1", "two_node: 1\n wait_for_all: 0"), Dialect.V2_1).wait_for_all


def test_expected_votes_overrides_nodelist() -> None:
    text = format_corosync_conf(Dialect.V2_1, NODES)
    assert read_conf(text.replace("two_node: 1", "expected_votes: 5"), Dialect.V2_1).votes == 5
    assert read_conf(text, Dialect.V2_1).votes == 2


@pytest.mark.parametrize(
    "text",
    [
        "totem {\n version: 2\n",
        "totem {\n version: 2\n}\n}\n",
        "totem {\n version 2\n}\n",
        "totem {\n version: 1\n}\n",
        "quorum {\n}\n",
        "totem {\n version: 2\n token: soon\n}\n",
        "totem {\n version: 2\n crypto_cipher: rot13\n}\n",
        "totem {\n version: 2\n}\nquorum {\n provider: magic\n}\n",
    ],
)
def test_invalid_config_raises(text: str) -> None:
    with pytest.raises(ConfError):
        read_conf(text, Dialect.V2_1)


def test_node_id_is_derived_from_address() -> None:
    assert [derive_node_id(address) for address in NODES.values()] == [3232235721, 3232235722]
