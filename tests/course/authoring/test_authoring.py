"""Tests for an instructor's own lessons: Board actions, the lines and causes of errors, and student copies."""

import json
from pathlib import Path

import pytest

from hasim.cli import main
from hasim.course import ExerciseError
from hasim.course.activities.revisions import compute_revision
from hasim.course.grading.exercise_file import load_exercise_file
from hasim.course.lessons.compiled import read_lesson
from hasim.course.lessons.demos import build_demo
from hasim.course.lessons.registry import isolate_registry, register_activities
from hasim.lab import exercise, incident
from hasim.lab.lesson.incident import IncidentPanel

LESSON = '''\
```{lesson}
setup.configure = """
property stonith-enabled=false
primitive app ocf:heartbeat:Dummy op monitor interval=20s
"""
```
```{fault} kill
resource = "app"
```
```{task} again
text = "Kill app."
goals.fail_count = { resource = "app", count = 2, on = "node1" }
solution = { kill = "app" }
```
```{task} move
title = "Move"
text = "Move db."
setup.nodes = ["a", "b"]
setup.configure = """
property stonith-enabled=no
primitive db ocf:heartbeat:Dummy \\\\
    op monitor interval=10s
location home db 50: a
"""
setup.inputs = [
    "uptime",
    { kill = "db" },
    { settle = true },
]
goals.runs = { resource = "db", on = "b" }
solution = [
    { cleanup = "db" },
    "crm node standby a",
    { online = "b" },
]
```
```{task} outage
title = "Outage"
text = "The website is down."
history = [
    { kill = "{server}" },
    "crm_resource --ban --resource {group} --node {peer}",
]
trigger = { standby = "{home}" }
solution = [{ unmove = "{group}" }, { online = "{home}" }]
```
'''


@pytest.fixture(autouse=True)
def _work_in_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def build(text: str, *options: str) -> int:
    Path("mine.md").write_text(text, encoding="utf-8")
    return main(["build", "mine.md", *options])


def test_demo_runs_board_action_with_its_tool() -> None:
    scenes = [
        {"note": "Look."},
        {"note": "Kill.", "inputs": {"kill": "httpd"}},
        {"note": "Go.", "inputs": {"standby": "node1"}},
    ]
    rows = build_demo({"setup": "tutorial", "scenes": scenes}, "en", "pcs")[1]
    assert [row["run"].split()[0] for row in rows if "run" in row][1:] == ["pcs"]


@pytest.mark.slow
@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize(
    ("old", "new", "line", "cause"),
    [
        ("location home", "locaton home", 23, "locaton"),
        ("home db 50", "home dbb 50", 23, "dbb"),
        ("Dummy \\", "Dumy \\", 21, "not installed"),
        ("monitor interval=10s", "moniter interval=10s", 22, "'monitor'"),
        ("db ocf:heartbeat:Dummy", "db ocf:heartbeat:IPaddr2", 21, "ip parameter"),
        ("stonith-enabled=no", "stonith-enable=no", 20, "Did you mean stonith-enabled?"),
        ("primitive app", "primitve app", 4, "primitve"),
        ("property stonith-enabled=no", "", 19, "stonith-enabled"),
        ("property stonith-enabled=false\n", "\n", 7, "stonith-enabled"),
        ('{ kill = "db" }', '{ kil = "db" }', 27, "'kill'"),
        ('{ kill = "db" }', '{ kill = "bd" }', 27, "bd"),
        ('{ kill = "db" }', '{ fault = "kill" }', 27, "{ kill ="),
        ('"uptime"', '"uptme"', 26, "not found"),
        ("node standby a", "node park a", 33, "park"),
        ('online = "b"', 'online = "c"', 34, "unknown node 'c'"),
        ("--node {peer}", "--node {pear}", 42, "'peer'"),
        ("--ban", "--bann", 42, "--bann"),
        ('resource = "app"\n', 'resource = "ap"\n', 8, "app"),
    ],
)
def test_error_has_its_line_and_cause(
    old: str, new: str, line: int, cause: str, capsys: pytest.CaptureFixture[str]
) -> None:
    text = LESSON if line > 36 else LESSON.partition("```{task} outage")[0]  # An incident is slow to verify.
    assert build(text.replace(old, new, 1)) == 65
    error = capsys.readouterr().err
    assert cause in error.partition(f"hasim: mine.md:{line}: ")[2], error


@pytest.mark.exhaustive
@pytest.mark.slow
def test_student_copy_has_no_solutions_and_the_same_revisions() -> None:
    assert build(LESSON, "--student", ".") == 64
    assert build(LESSON, "--student", "out") == 0
    names = sorted(path.name for path in Path("out").iterdir())
    assert names == ["mine.crm.checkpoints.jsonl", "mine.ipynb", "mine.lesson.json"]
    assert not any("standby a" in Path("out", name).read_text(encoding="utf-8") for name in names)
    assert build(LESSON, "--student", "out", "--check") == 0
    own, copy = (read_lesson(Path(folder), "mine").activities for folder in (".", "out"))
    assert "unmove" not in json.dumps(copy)
    assert list(map(compute_revision, own.values())) == list(map(compute_revision, copy.values()))
    with pytest.raises(ExerciseError, match="student copy"):
        load_exercise_file("out/mine.ipynb")
    for tables in (own, copy):
        with isolate_registry():
            register_activities(tables)
            panel = exercise("mine/move", lang="en")
            assert ("Show me" in json.dumps(panel.card.content)) == (tables is own)
            if tables is own:
                panel.show_solution()
                assert panel.session.running()["db"] == ["b"]
                panel.leave_trial()
            panel.session.standby("a")
            assert panel.check()
            assert ("Grading also checks" in json.dumps(panel.card.content)) == (tables is copy)
            check_hints(incident("mine/outage", seed=0, lang="en"), has_solution=tables is own)


def check_hints(panel: IncidentPanel, *, has_solution: bool) -> None:
    """The incident has no hints of its own, so only the second click can show its solution."""
    panel.show_hint()
    assert "crm_mon -1rf" in json.dumps(panel.card.content)
    assert not panel.was_helped
    panel.show_hint()
    assert panel.was_helped == ("crm node online" in json.dumps(panel.card.content)) == has_solution
    panel.session.unmove(panel.exercise.values["group"])
    panel.session.online(panel.exercise.values["home"])
    assert panel.check()
    assert ("The fix" in panel.get_debrief()) == has_solution
    panel.replay_history()
    panel.replay_next_step()
    assert panel.session.history
