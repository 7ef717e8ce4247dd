"""An instructor changes a lesson after learners have worked on it. No points vanish unseen."""

import csv
import json
import os
from pathlib import Path

import pytest

from hasim.cli import main
from hasim.course import grade_session, grade_submissions, load_task
from hasim.course.activities.factory import build_task
from hasim.course.lessons.graded_work import SOURCE_KEY

pytestmark = pytest.mark.slow

Capture = pytest.CaptureFixture[str]
TASK = """
```{{task}} {name}
title = "Rest"
text = "Put {{node}} in standby mode."
setup = "tutorial"
points = {points}
values.node = ["node1", "node2"]
goals.node = {{ name = "{{node}}", state = "{state}" }}
solution = "crm node {state} {{node}}"
```
"""
OTHER = TASK.format(name="keep", points=30, state="maintenance")


@pytest.fixture(autouse=True)
def _hand_in_full_marks(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    assert build("park") == 0
    Path("class/ann").mkdir(parents=True)
    for name, table in json.loads(Path("week3.lesson.json").read_text("utf-8"))["activities"].items():
        task = build_task(name, table, seed=3)
        session = task.setup.create_session(name=name)
        for entry in task.list_solution():
            session.apply(entry)
        session.save(f"class/ann/{Path(name).name}.jsonl")


def write(name: str = "", settings: str = "", points: int = 70, more: str = "") -> None:
    task = TASK.format(name=name, points=points, state="standby") if name else ""
    Path("week3.md").write_text(f"```{{lesson}}\n{settings}\n```\n\n# Week 3\n{task}{OTHER}{more}", "utf-8")


def build(name: str = "", settings: str = "", points: int = 70, more: str = "") -> int:
    write(name, settings, points, more)
    return main(["build", "week3.md"])


def grade(capsys: Capture, *options: str) -> tuple[int, dict[str, str], str]:
    """Return the exit status, Ann's row, and the messages."""
    capsys.readouterr()
    status = main(["grade", "class", "--exercises", "week3.md", "--lang", "en", *options])
    out, err = capsys.readouterr()
    return status, next(csv.DictReader(out.removeprefix("\ufeff").splitlines())), err


def hand_in_builtin(name: str) -> None:
    attempt = load_task(name)
    attempt.solve()
    attempt.session.save("class/ann/builtin.jsonl")


@pytest.mark.parametrize("keeps_build", [True, False])
@pytest.mark.parametrize("name", ["rest", ""])
@pytest.mark.exhaustive
def test_work_on_a_vanished_task_leaves_the_total_open(name: str, keeps_build: bool, capsys: Capture) -> None:
    if not keeps_build:
        Path("week3.lesson.json").unlink()
    assert build(name) == 0
    assert ("week3/park is gone" in capsys.readouterr().err) == keeps_build
    status, row, messages = grade(capsys)
    assert (status, row["week3/keep"], row["total"]) == (2, "30", "")
    assert "no longer has week3/park" in messages


def test_renamed_task_keeps_its_work_through_further_changes(capsys: Capture) -> None:
    assert build("rest", 'renamed.park = "rest"') == 0
    assert "is gone" not in capsys.readouterr().err
    assert grade(capsys)[1]["week3/rest"] == "70"
    assert build("nap", 'renamed = { park = "nap", rest = "nap" }', points=50) == 0
    status, row, _ = grade(capsys)
    assert (status, row["week3/nap"], row["total"], row["out of"], row["remarks"]) == (0, "50", "80", "80", "")
    text = Path("class/ann/park.jsonl").read_text("utf-8")
    assert grade_session("ann", text, exercises="week3.md").exercise == "week3/nap"
    Path("week3.lesson.json").unlink()
    assert main(["build", "week3.md"]) == 0
    assert grade(capsys)[1]["total"] == "80"


def test_regrade_follows_a_renamed_task() -> None:
    command = ["grade", "class", "--exercises", "week3.md", "-o", "grades.csv"]
    assert main(command) == 0
    assert build("rest", 'renamed.park = "rest"') == 0
    assert main(command) == 0
    assert "week3/rest" in Path("grades.csv").read_text("utf-8")


def test_withdrawn_task_leaves_the_total_and_the_maximum(capsys: Capture) -> None:
    assert build("", 'withdrawn = ["park"]') == 0
    status, row, _ = grade(capsys)
    assert (status, row["total"], row["out of"]) == (0, "30", "30")
    assert "week3/park was withdrawn" in row["remarks"]


@pytest.mark.exhaustive
def test_task_that_became_a_step_is_no_longer_graded(capsys: Capture) -> None:
    step = 'text = "Rest."\ngoals.node.state = "standby"\nsolution = "crm node standby node1 node2"'
    assert build(more=f"\n```{{task}} park\n{step}\n```\n") == 0
    status, row, _ = grade(capsys)
    assert (status, row["total"], row["out of"]) == (2, "", "30")


@pytest.mark.exhaustive
def test_task_that_was_only_opened_withholds_nothing(capsys: Capture) -> None:
    path = Path("class/ann/park.jsonl")
    path.write_text(path.read_text("utf-8").splitlines()[0] + "\n", "utf-8")
    assert build("rest") == 0
    status, row, _ = grade(capsys)
    assert (status, row["total"]) == (0, "30")


@pytest.mark.parametrize(
    ("settings", "message"),
    [
        ('renamed.park = "rset"', "did you mean 'week3/rest'"),
        ('renamed.rest = "park"', "still has 'rest'"),
        ('withdrawn = "keep"', "still has 'keep'"),
        ('renamed.park = "rest"\nwithdrawn = "park"', "both renamed and withdrawn"),
    ],
)
@pytest.mark.exhaustive
def test_contradictory_statement_fails_the_build(settings: str, message: str, capsys: Capture) -> None:
    assert build("rest", settings) == 65
    assert message in capsys.readouterr().err


@pytest.mark.exhaustive
def test_own_lesson_alone_is_the_assignment(capsys: Capture) -> None:
    hand_in_builtin("failover/bring-back")
    status, row, messages = grade(capsys)
    assert (status, row["total"], row["out of"]) == (0, "100", "100")
    assert "failover/bring-back" in messages
    assert grade(capsys, "--lessons", "1")[1]["total"] == "200"
    with pytest.warns(UserWarning, match="not part of the assignment"):
        assert grade_submissions("class", exercises="week3.md").tasks == ["week3/park", "week3/keep"]


@pytest.mark.exhaustive
def test_reused_task_counts_and_does_not_vanish_unseen(capsys: Capture) -> None:
    hand_in_builtin("failover/bring-back")
    assert build("park", more="\n```{task} failover/bring-back\n```\n") == 0
    assert grade(capsys)[1]["total"] == "200"
    assert build("park") == build("park", points=60) == 0
    assert grade(capsys)[0] == 2
    assert build("park", 'withdrawn = "failover/bring-back"') == 0
    assert grade(capsys)[1]["total"] == "100"


@pytest.mark.exhaustive
def test_source_that_is_not_built_is_named(capsys: Capture) -> None:
    warning = "week3.md is newer than its last build"
    os.utime("week3.lesson.json", (0, 0))  # As in a copy of the folder.
    assert warning not in grade(capsys)[2]
    write("park", points=10)
    _, row, messages = grade(capsys)
    assert row["total"] == "100"
    assert warning in messages
    with pytest.warns(UserWarning, match=warning):
        grade_submissions("class", exercises="week3.lesson.json")
    assert main(["build", "week3.md"]) == 0
    assert warning not in grade(capsys)[2]

    compiled = json.loads(Path("week3.lesson.json").read_text("utf-8"))
    del compiled[SOURCE_KEY]  # An earlier release did not store it.
    Path("week3.lesson.json").write_text(json.dumps(compiled), "utf-8")
    assert warning not in grade(capsys)[2]
    os.utime("week3.lesson.json", (0, 0))
    assert warning in grade(capsys)[2]
