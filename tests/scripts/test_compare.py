"""Tests for the script that compares sessions with real nodes."""

import json
from pathlib import Path
from typing import Any

import pytest

from scripts.real_nodes.__main__ import DIFFERENT, UNPLAYABLE, main
from scripts.real_nodes.cluster_state import read_configuration
from scripts.real_nodes.compare import normalize_error
from scripts.real_nodes.session_generator import generate_session
from scripts.real_nodes.validation import UnplayableSessionError, check_playable, check_slip

HEADER = {"hasim": 1, "scenario": "two-servers"}
SETTLE = {"settle": True}
STATE = {
    "nodes": {"node1": "online", "node2": "online"},
    "resources": {},
    "failcounts": {},
    "quorate": True,
    "constraints": [],
    "failed": [],
    "running": {"vip": [], "httpd": []},
}
SETTLED = SETTLE | {"state": STATE}
COMMAND = {"at": "node1", "run": "echo a"}


def write_session(folder: Path, *lines: dict[str, Any]) -> str:
    path = folder / "case.session.jsonl"
    path.write_text("".join(json.dumps(line) + "\n" for line in (HEADER, *lines)), encoding="utf-8")
    return str(path)


@pytest.mark.parametrize(
    ("line", "status"),
    [
        (COMMAND | {"answer": {"stdout": "a\n", "exit": 0}}, 0),
        (COMMAND | {"answer": {"stdout": "b\n", "exit": 0}}, DIFFERENT),
        (COMMAND | {"answer": {"stdout": "a\n", "exit": 1}}, DIFFERENT),
        (COMMAND | {"answer": {"stdout": "a\n", "stderr": "", "exit": 0}}, 0),
        (COMMAND | {"answer": {"stdout": "a\n", "stderr": "b\n", "exit": 0}}, DIFFERENT),
        (SETTLE | {"state": STATE | {"configuration": []}}, 0),
        (SETTLE | {"state": STATE | {"configuration": ["primitive(id=a)"]}}, DIFFERENT),
        (SETTLE | {"state": STATE | {"quorate": False}}, DIFFERENT),
        (SETTLE, UNPLAYABLE),
        (COMMAND, UNPLAYABLE),
        (SETTLED | {"contains": ["a"]}, UNPLAYABLE),
    ],
)
def test_every_line_is_compared_even_if_final_state_matches(tmp_path: Path, line: dict[str, Any], status: int) -> None:
    assert main(["compare", write_session(tmp_path, line, SETTLED)]) == status


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("Error: a\nhasim: a hint\n", "Error: a"),
        ("Cleaned up a\n... got reply (done)\n", "Cleaned up a"),
        ("not simulated by hasim: a\n", "not simulated by hasim: a"),
        ("bash: line 1: a: Is a directory\n", "a: Is a directory"),
        ("  % Total    % Received\n   Dload\n\r  0   0\r100   6\ncurl: (7) a\n", "curl: (7) a"),
    ],
)
def test_error_message_excludes_notices_and_host_details(text: str, message: str) -> None:
    assert normalize_error(text) == message


def test_configuration_ignores_generated_ids_but_not_member_order() -> None:
    def read(members: str, set_id: str) -> list[str]:
        meta = f'<meta_attributes id="{set_id}"><nvpair id="{set_id}-1" name="a" value="1"/></meta_attributes>'
        group = "".join(f'<primitive id="{name}"/>' for name in members)
        text = (
            f'<configuration><resources><group id="g">{meta}{group}</group></resources><op_defaults/></configuration>'
        )
        return read_configuration(lambda at, _: text if at == "node2" else "", ["node1", "node2"])

    assert (
        read("yx", "one") == read("yx", "two") == ["group(id=g meta_attributes(a=1) primitive(id=y) primitive(id=x))"]
    )


def test_totals_begin_at_slip(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    def answer(command: str, stderr: str, status: int) -> dict[str, Any]:
        return {"at": "node1", "run": command, "answer": {"stdout": "", "stderr": stderr, "exit": status}}

    lines = [
        HEADER | {"slip": {"line": 3}},
        SETTLED,
        answer("true", "", 0),
        answer("echo a >&2", "a\n", 1),
        answer("echo a >&2", "", 0),
        SETTLE | {"state": STATE | {"configuration": ["primitive(id=a)"]}},
    ]
    path = tmp_path / "slip.session.jsonl"
    path.write_text("".join(json.dumps(line) + "\n" for line in lines), encoding="utf-8")
    main(["compare", str(path)])
    assert capsys.readouterr().out.splitlines()[-5:-1] == [
        "1 of 1 states match (100.0%)",
        "0 of 1 configurations match (0.0%)",
        "2 of 3 exit statuses match (66.7%)",
        "1 of 2 error messages match (50.0%)",
    ]


def test_compare_fails_without_recordings(tmp_path: Path) -> None:
    assert main(["compare", str(tmp_path)]) == UNPLAYABLE
    assert main(["compare", str(tmp_path / "missing.session.jsonl")]) == UNPLAYABLE


@pytest.mark.parametrize(
    ("header", "line", "reason"),
    [
        ({"scenario": "own"}, SETTLE, "scenarios"),
        ({"os": "ubuntu"}, SETTLE, "distributions"),
        ({"dialect": "1.1"}, SETTLE, "only Pacemaker 2.1"),
        ({"cib": "<cib/>"}, SETTLE, "cib"),
        ({"nodes": ["a", "b"]}, SETTLE, "nodes must"),
        ({}, {"fault": "broken", "node": "node1"}, "faults"),
        ({}, COMMAND | {"run": "iscsiadm -m session"}, "iSCSI"),
        ({}, {"fault": "unplug", "node": "node1", "link": 1}, "one network"),
        ({}, {"fault": "power-off", "node": "node3"}, "node3"),
        ({}, COMMAND | {"typed": ["y"]}, "terminal"),
        ({}, COMMAND, "no state"),
    ],
)
def test_unplayable_input_is_rejected(header: dict[str, Any], line: dict[str, Any], reason: str) -> None:
    with pytest.raises(UnplayableSessionError, match=reason):
        check_playable(HEADER | header, [line])


@pytest.mark.slow
def test_play_fails_without_writing_recording(tmp_path: Path) -> None:
    session = write_session(tmp_path, {"fault": "broken", "node": "node1"}, SETTLE)
    assert main(["play", str(tmp_path / "out"), "--files", session]) == UNPLAYABLE
    assert list((tmp_path / "out").iterdir()) == []


def test_slip_in_package_installation_is_discarded() -> None:
    check_slip("node1: pcs cluster start")
    with pytest.raises(UnplayableSessionError, match="dnf does nothing"):
        check_slip("node1: dnf install -y httpd")


def test_generated_sessions_are_playable() -> None:
    for seed in range(20):
        header, *inputs = generate_session(seed)
        check_playable(header, inputs)
