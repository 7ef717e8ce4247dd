"""Tests for the hint that follows the refusal of a misspelled agent."""

import pytest

from hasim import Session
from hasim.i18n.notices import translate_notices


@pytest.mark.parametrize(
    ("command", "agent"),
    [
        ("pcs resource create store ocf:haertbeat:mysql", "ocf:heartbeat:mysql"),
        ("pcs resource create web ofc:heartbeat:apache", "ocf:heartbeat:apache"),
        ("pcs resource create web apahce", "ocf:heartbeat:apache"),
        ("pcs resource create uplink ocf:heartbeat:ping", "ocf:pacemaker:ping"),
        ("pcs resource describe ocf:heartbeat:Dumy", "ocf:heartbeat:Dummy"),
        ("pcs stonith create switch fence_acp", "fence_apc"),
        ("crm configure primitive vip ocf:heartbeat:ipaddr2", "ocf:heartbeat:IPaddr2"),
        ("crm configure primitive web sytemd:httpd", "systemd:httpd"),
        ("crm configure primitive switch fence_apc", "stonith:fence_apc"),
        ("crm ra info IPadr2", "ocf:heartbeat:IPaddr2"),
    ],
)
def test_refusal_names_nearest_agent(command: str, agent: str) -> None:
    result = Session("two-servers").run("node1", command)
    assert result.exit == 1
    assert f"\nhasim: did you mean {agent}?\n" in result.stderr
    assert f"\nhasim: 正しくは {agent} ではありませんか？\n" in translate_notices(result.stderr, "ja")


@pytest.mark.parametrize("command", ["pcs resource create", "crm configure primitive"])
def test_unrelated_name_gets_no_hint(command: str) -> None:
    result = Session("two-servers").run("node1", f"{command} worker ocf:local:Worker")
    assert (result.exit, "hasim:" in result.stderr) == (1, False)
