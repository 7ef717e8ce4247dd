"""Each session is graded in a process of its own: whatever one does, the others get their grades."""

import json
import sys
from pathlib import Path

import pytest

from hasim.course import get_exercise
from hasim.course.grading import runner
from hasim.course.grading.gradebook import LearnerGrades
from hasim.course.grading.runner import GradingOptions, grade_class
from hasim.course.grading.submissions import find_submissions
from tests.support.exercise_cases import cases

NAME = "failover/bring-back"


def class_of(folder: Path, **texts: str | bytes) -> dict[str, LearnerGrades]:
    for name, text in texts.items():
        (folder / f"{name}.jsonl").write_bytes(text if isinstance(text, bytes) else text.encode())
    found = grade_class(find_submissions([str(folder)]), GradingOptions(1, seconds=8), (), lambda done, of: None)
    return {each.name: each for each in found}


def session(*inputs: object) -> str:
    begun = get_exercise(NAME).setup.create_session("en", NAME).dumps()
    return begun + "".join(json.dumps(each) + "\n" for each in inputs)


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="not applicable: Windows has no CPU time limits")
def test_a_hostile_session_costs_its_own_grade_alone(tmp_path: Path) -> None:
    loop = "for a in $(seq 999); do for b in $(seq 999); do crm_mon -1; done; done"
    double = "x=aaaaaaaaaaaaaaaa; for i in $(seq 18); do x=$x$x; done"
    keep = [{"at": "node1", "run": f"x{number}={number}$x"} for number in range(150)]
    found = class_of(
        tmp_path,
        hanako=session(*cases()[NAME].right),
        endless=session(*[{"at": "node1", "run": loop}] * 40),
        greedy=session({"at": "node1", "run": double}, *keep),
        latin=session().encode() + b'{"at": "node1", "run": "\xff"}\n',
        nested="[" * 100_000 + "\n",
        shape='{"hasim": 1, "scenario": ["tutorial"], "exercise": "failover/bring-back", "nodes": {}}\n[1]\n',
    )
    assert [each.points for each in found["hanako"].grades] == [100]
    assert {name: one.remarks for name, one in found.items()} == {
        "endless": ("endless.jsonl: took more than 8 seconds of processor time",),
        "greedy": found["greedy"].remarks,
        "hanako": (),
        "latin": ("latin.jsonl: cannot be read: not a text in UTF-8",),
        "nested": ("nested.jsonl: no session: line 1 is nested too deeply",),
        "shape": found["shape"].remarks,
    }
    assert found["shape"].remarks
    assert "more work than a session may be" in found["greedy"].remarks[0]


def test_a_process_that_dies_is_a_remark(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runner, "CHILD", "import os; os._exit(9)")
    assert class_of(tmp_path, hanako=session())["hanako"].remarks == ("hanako.jsonl: cannot be judged: status 9",)


def test_a_module_in_the_folder_of_the_class_is_not_run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "json.py").write_text("raise SystemExit('run')")
    assert class_of(tmp_path, hanako=session())["hanako"].remarks == ()


def test_a_session_without_an_exercise_is_nothing_handed_in(tmp_path: Path) -> None:
    found = class_of(tmp_path, hanako='{"hasim": 1, "scenario": "tutorial"}\n')
    assert found["hanako"] == LearnerGrades("hanako", (), ("nothing handed in",))
