"""Tests for replaying lessons and tasks on real nodes, and for the recordings of those replays."""

import json
from pathlib import Path

import pytest

from docs.generators.real_lessons import count_repeats, describe_edition, index_recordings, render_slips
from hasim.course.lessons.compiled import get_lesson
from scripts.real_nodes import course
from scripts.real_nodes.__main__ import UNPLAYABLE, main
from scripts.real_nodes.compare import find_differences, read_recording
from scripts.real_nodes.validation import check_playable, needs_kernel
from tests.scripts.test_compare import STATE

RECORDINGS = [path for folder in (course.FOLDER, course.SLIP_FOLDER) for path in sorted(folder.glob("*.session.jsonl"))]
SECTION: course.Lines = [
    {"hasim": 1, "scenario": "two-servers", "course": "example"},
    {"at": "node1", "run": "echo a", "cell": "first"},
    {"settle": True, "cell": "first"},
    {"settle": True, "cell": "second"},
]


def copy_recording(folder: Path, last_state: dict[str, object] = STATE, status: int = 0) -> dict[str, course.Lines]:
    """Write a recording of `SECTION`, convert it to test data, and return the index of that data."""
    results = [{}, {"answer": {"stdout": "other\n", "exit": status}}, {"state": STATE}, {"state": last_state}]
    path, data = folder / "example.session.jsonl", folder / "data"
    text = "".join(json.dumps(line | result) + "\n" for line, result in zip(SECTION, results, strict=True))
    path.write_text(text, encoding="utf-8")
    data.mkdir()
    main(["copy", str(path), str(data)])
    return index_recordings(data)


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("path", RECORDINGS, ids=lambda path: path.name)
def test_course_differs_from_real_nodes_only_where_reported(path: Path) -> None:
    lines = enumerate(read_recording(path), 1)
    reported = [(number, field) for number, line in lines for field in line.get("differs", ())]
    assert [(number, field) for number, field, _, _ in find_differences(path)] == reported


@pytest.mark.slow
@pytest.mark.parametrize(("delay", "winner"), [("", "node2"), ("pcmk_delay_base=node1:15s", "node1")])
def test_only_undelayed_fence_race_follows_recording(tmp_path: Path, delay: str, winner: str) -> None:
    device = f'primitive switch stonith:fence_apc params ip=192.168.0.250 pcmk_host_map="node1:1;node2:2" {delay}'
    won_by_node2 = {"quorate": False, "others": {"node2": {"quorate": True}}}
    lines = [
        SECTION[0] | {"configure": device},
        {"fault": "cut", "between": ["node1", "node2"]},
        {"settle": True, "state": won_by_node2},
    ]
    path = tmp_path / "race.session.jsonl"
    path.write_text("".join(json.dumps(line) + "\n" for line in lines), encoding="utf-8")
    simulated = {field: value for _, field, _, value in find_differences(path)}
    assert simulated["others"]["node2"]["quorate"] == (winner == "node2")


@pytest.mark.parametrize("tools", course.EDITIONS)
def test_core_solutions_do_not_use_other_tool(tools: str) -> None:
    other = "pcs" if tools == "crm" else "crm"
    for name in course.list_solutions(tools).values():
        commands = [line.get("run", "") for line in course.read_task(name) if line.get("cell") == "solution"]
        assert other not in " ".join(commands).split(), name


def test_matching_recording_verifies_lesson(tmp_path: Path) -> None:
    assert describe_edition([SECTION], copy_recording(tmp_path)) == "Verified: 2 of 2 states."


@pytest.mark.parametrize(("number", "change"), [(0, {"scenario": "tutorial"}), (1, {"run": "echo b"})])
def test_changed_lesson_is_unverified(tmp_path: Path, number: int, change: dict[str, str]) -> None:
    changed = [line | change if index == number else line for index, line in enumerate(SECTION)]
    recordings = copy_recording(tmp_path)
    assert describe_edition([changed], recordings).startswith("Unverified. The lesson has no recording")
    assert describe_edition([SECTION, changed], recordings).startswith("Partly verified: 2 of 2 states. Section 2 has")


def test_different_state_is_reported(tmp_path: Path) -> None:
    text = describe_edition([SECTION], copy_recording(tmp_path, STATE | {"quorate": False}))
    assert text == "Partly verified: 1 of 2 states. The lesson differs at `second`."


def test_different_exit_status_is_reported(tmp_path: Path) -> None:
    assert describe_edition([SECTION], copy_recording(tmp_path, status=1)).endswith("differs at `first`.")


def test_totals_and_differences_are_listed(tmp_path: Path) -> None:
    copy_recording(tmp_path, status=1)
    rows = list(render_slips(tmp_path / "data"))
    assert "| 0 of 1 | 2 of 2 | 0 of 0 | 0 of 1 | 0 of 0 |" in rows
    assert rows[-1] == "| `example` | `exit` | Not explained |"


def test_repeated_states_are_counted_from_slip() -> None:
    states = [{"state": name} for name in "aabba"]
    assert count_repeats([{}, *states]) == (2, 5)
    assert count_repeats([{"slip": {"line": 5}}, *states]) == (1, 2)


def test_unplayable_section_is_explained() -> None:
    section = [SECTION[0], {"at": "node1", "run": "iscsiadm -m session"}, SECTION[2]]
    assert describe_edition([section], {}).endswith("cannot be run: real nodes have no iSCSI target.")


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ({"at": "node1", "run": "modprobe softdog"}, True),
        ({"at": "node1", "run": "mkfs.xfs /dev/sdb1"}, True),
        ({"fault": "disk-lost", "node": "node1"}, True),
        ({"fault": "unplug", "node": "node1"}, False),
    ],
)
def test_disks_and_modules_need_virtual_machines(line: dict[str, str], expected: bool) -> None:
    assert needs_kernel([*SECTION[1:], line]) == expected


def test_lesson_is_found_by_number_or_name() -> None:
    assert [course.find_lessons(name) for name in ("1", "01", "failover", "01-failover")] == [[get_lesson(1)]] * 4


@pytest.mark.parametrize("option", ["--lessons", "--tasks", "--incidents"])
def test_unknown_name_is_rejected(tmp_path: Path, option: str) -> None:
    assert main(["play", str(tmp_path), option, "missing"]) == UNPLAYABLE


def test_task_solution_with_drill_is_playable() -> None:
    header, *inputs = course.add_drill(course.read_task("moving/preview"))
    check_playable(header, inputs)
    assert list(dict.fromkeys(line["cell"] for line in inputs))[-2:] == ["solution", "drill"]


@pytest.mark.parametrize("tools", course.EDITIONS)
def test_incident_is_playable(tools: str) -> None:
    header, *inputs = course.read_incident("no-failover", tools)
    check_playable(header, inputs)
    cells = list(dict.fromkeys(line["cell"] for line in inputs))
    assert cells == ["setup", "symptom", "evidence", "solution", "switchover"]
    assert {line["cell"] for line in inputs if line.get("run", "").startswith(f"{tools} ")} == {"evidence", "solution"}


@pytest.mark.parametrize(
    ("stderr", "fields"),
    [
        ("Dec 28 10:00:00 app[7]: error 1\n", []),
        ("Dec 28 10:00:00 app[7]: error 2\n", ["stderr", "evidence"]),
        ("", ["stderr", "evidence"]),
    ],
)
def test_evidence_is_compared_without_dates_and_pids(tmp_path: Path, stderr: str, fields: list[str]) -> None:
    command = {"at": "node1", "run": "echo 'Mar 10 01:02:03 app[1234]: error 1' >&2", "match": "error"}
    answer = {"stdout": "unrelated\n", "stderr": stderr, "exit": 0}
    lines = [SECTION[0], command | {"answer": answer}, SECTION[2] | {"state": STATE}]
    path = tmp_path / "evidence.session.jsonl"
    path.write_text("".join(json.dumps(line) + "\n" for line in lines), encoding="utf-8")
    main(["copy", str(path), str(tmp_path)])
    assert [field for _, field, _, _ in find_differences(path)] == fields
