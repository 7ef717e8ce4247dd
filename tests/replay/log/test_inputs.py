"""Tests for parsing and writing session files."""

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.core.errors import SessionError
from hasim.replay.log.inputs import (
    FaultAction,
    RunAction,
    SettleAction,
    WaitAction,
    WriteAction,
    format_session_file,
    parse_input,
    parse_session_file,
)

NODES = ("node1", "node2")


@pytest.mark.parametrize(
    ("data", "action"),
    [
        ({"at": "node1", "run": "crm_mon -1"}, RunAction("node1", "crm_mon -1")),
        ({"at": "node2", "write": "/etc/motd", "text": "x"}, WriteAction("node2", "/etc/motd", "x")),
        ({"wait": 1.5}, WaitAction(1.5)),
        ({"settle": True}, SettleAction()),
        ({"fault": "power-off", "node": "node1"}, FaultAction("power-off", {"node": "node1"})),
        ({"fault": "cut", "between": ["node1", "node2"]}, FaultAction("cut", {"between": ["node1", "node2"]})),
        (
            {"fault": "unreachable", "node": "node1", "host": "192.168.0.1"},
            FaultAction("unreachable", {"node": "node1", "host": "192.168.0.1"}),
        ),
        ({"fault": "host-down", "host": "192.168.0.1"}, FaultAction("host-down", {"host": "192.168.0.1"})),
    ],
)
def test_input_round_trip(data: dict[str, Any], action: object) -> None:
    remarked = {**data, "note": "why"}
    given_input = parse_input(remarked, NODES)
    assert action == given_input.action
    assert remarked == given_input.to_json()


@pytest.mark.parametrize(
    ("data", "reason"),
    [
        ([], "an input must be an object"),
        ({}, "one of the keys"),
        ({"settle": False}, "one of the keys"),
        ({"at": "node9", "run": "x"}, "not one of the nodes node1, node2"),
        ({"at": "node1", "run": 5}, "must be a string"),
        ({"at": "node1", "write": "/x"}, "must be a string"),
        ({"wait": -1}, "expected a number of seconds"),
        ({"wait": True}, "expected a number of seconds"),
        ({"wait": float("nan")}, "expected a number of seconds"),
        ({"fault": "fire", "node": "node1"}, "unknown fault 'fire'; choose from: power-off"),
        ({"fault": "cut", "between": ["node1"]}, "two of the nodes"),
        ({"fault": "cut", "between": [{}, {}]}, "two of the nodes"),
        ({"fault": ["cut"]}, "unknown fault"),
    ],
)
def test_invalid_input_raises(data: Any, reason: str) -> None:
    with pytest.raises(SessionError, match=reason):
        parse_input(data, NODES)


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        ("", "not a session file"),
        ("{}", "not a session file"),
        ("[1]", "not a session file"),
        ('{"hasim": 2}', "format 2"),
        ('{"hasim": 1}\n{', "line 2 is not JSON"),
        ('{"hasim": 1}\n' + "[" * 100_000, "line 2"),
    ],
)
def test_invalid_file_raises(text: str, reason: str) -> None:
    with pytest.raises(SessionError, match=reason):
        parse_session_file(text)


@pytest.mark.slow
@given(st.lists(st.builds(lambda node, line: {"at": node, "run": line}, st.sampled_from(NODES), st.text())))
def test_file_round_trip(rows: list[dict[str, str]]) -> None:
    head = {"hasim": 1, "scenario": "bare", "lang": "ja"}
    read_head, read_rows = parse_session_file(format_session_file(head, (parse_input(row, NODES) for row in rows)))
    assert head == read_head
    assert rows == [row for _, row in read_rows]
