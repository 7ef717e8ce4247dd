"""Tests that each session is graded in an isolated subprocess."""

import json
import sys
from pathlib import Path

import pytest

from hasim.course import get_exercise, grade_session
from hasim.course.grading import workers
from hasim.course.grading.assignment import GradingOptions
from hasim.course.grading.gradebook import LearnerGrades, format_gradebook
from hasim.course.grading.runner import grade_class
from hasim.course.grading.submissions import find_submissions
from hasim.course.grading.submitted_files import LearnerSubmission
from hasim.i18n import translate
from tests.support.exercise_cases import list_solution

NAME = "failover/bring-back"
needs_fork = pytest.mark.skipif(not workers.CAN_FORK, reason="not applicable: Windows cannot fork")
LONG_LOOP = {"at": "node1", "run": "for a in $(seq 999); do for b in $(seq 999); do crm_mon -1; done; done"}


def grade_files(folder: Path, seconds: int = 60, /, **texts: str | bytes) -> dict[str, LearnerGrades]:
    for name, text in texts.items():
        (folder / f"{name}.jsonl").write_bytes(text if isinstance(text, bytes) else text.encode())
    options = GradingOptions(seconds=seconds)
    learners = grade_class(find_submissions([str(folder)]).submissions, options, lambda done, of: None)
    return {learner.name: learner for learner in learners}


def dump_session(*inputs: object) -> str:
    header = get_exercise(NAME).setup.create_session("en", NAME).dumps()
    return header + "".join(json.dumps(entry) + "\n" for entry in inputs)


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="not applicable: Windows has no CPU time limits")
def test_hostile_sessions_are_isolated(tmp_path: Path) -> None:
    double = "x=aaaaaaaaaaaaaaaa; for i in $(seq 18); do x=$x$x; done"
    keep = [{"at": "node1", "run": f"x{number}={number}$x"} for number in range(150)]
    learners = grade_files(
        tmp_path,
        hanako=dump_session(*list_solution(NAME)),
        endless=dump_session(*[LONG_LOOP] * 40),
        greedy=dump_session({"at": "node1", "run": double}, *keep),
        latin=dump_session().encode() + b'{"at": "node1", "run": "\x81"}\n',
        nested="[" * 100_000 + "\n",
        shape='{"hasim": 1, "scenario": ["tutorial"], "exercise": "failover/bring-back", "nodes": {}}\n[1]\n',
    )
    assert [grade.points for grade in learners["hanako"].grades] == [100]
    assert {name: learner.remarks for name, learner in learners.items()} == {
        "endless": ("endless.jsonl: cannot be loaded: line 11: the session is too large to simulate beyond this line",),
        "greedy": learners["greedy"].remarks,
        "hanako": (),
        "latin": ("latin.jsonl: cannot be read: not text in a known encoding; save it as UTF-8",),
        "nested": ("nested.jsonl: cannot be loaded: line 1 is nested too deeply",),
        "shape": learners["shape"].remarks,
    }
    assert learners["shape"].remarks
    assert "too large to simulate" in learners["greedy"].remarks[0]


@pytest.mark.exhaustive
@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="not applicable: Windows has no CPU time limits")
def test_replay_is_stopped_at_cpu_limit(tmp_path: Path) -> None:
    learners = grade_files(
        tmp_path, 1, endless=dump_session(*[LONG_LOOP] * 40)
    )  # Its size limit can be reached in 2 s.
    assert learners["endless"].remarks == ("endless.jsonl: used more than 1 second of CPU time",)


def replace_replay(monkeypatch: pytest.MonkeyPatch, expression: str) -> None:
    """Make the process for each session evaluate an expression instead of grading."""
    setup = f"import os, time, hasim.course.grading.workers as w; w.grade_session = lambda *a, **k: {expression}; "
    script = workers.WORKER_SCRIPT.replace("from hasim", setup + "from hasim")
    monkeypatch.setattr(workers, "WORKER_SCRIPT", script)


@needs_fork
@pytest.mark.slow
def test_each_session_has_its_own_limited_process(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    limits = "w.resource.getrlimit(w.resource.RLIMIT_CPU)[0], w.resource.getrlimit(w.resource.RLIMIT_CORE)[0]"
    replace_replay(monkeypatch, f"w.SessionGrade('', actions=(os.getpid(), os.getppid(), {limits}))")
    pool = workers.WorkerPool(GradingOptions(seconds=7))
    pids, parents, seconds, cores = zip(*(pool.grade("").actions for _ in range(3)), strict=True)
    pool.close()
    assert (len(set(pids)), len(set(parents)), set(seconds), set(cores)) == (3, 1, {7}, {0})


@pytest.mark.slow
@pytest.mark.parametrize("victim", ["worker", pytest.param("child", marks=needs_fork)])
def test_subprocess_crash_is_reported(victim: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    if victim == "worker":
        monkeypatch.setattr(workers, "WORKER_SCRIPT", "import os; os._exit(9)")
    else:
        replace_replay(monkeypatch, "os._exit(9)")
    (remark,) = grade_files(tmp_path, hanako=dump_session())["hanako"].remarks
    assert remark.startswith("hanako.jsonl")
    assert translate("grade.crashed", "en", status=9) in remark


@pytest.mark.slow
def test_modules_in_class_folder_are_not_imported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "json.py").write_text("raise SystemExit('run')")
    assert grade_files(tmp_path, hanako=dump_session())["hanako"].remarks == ()


@pytest.mark.slow
def test_preloaded_task_gives_the_grades_of_a_new_process() -> None:
    harmful = {"at": "node1", "run": "crm configure property maintenance-mode=true"}
    texts = [dump_session(*inputs) for inputs in (list_solution(NAME), [*list_solution(NAME), harmful], [])]
    pool = workers.WorkerPool(GradingOptions())
    pool.common_tasks = {NAME}
    grades = [pool.grade(text) for text in texts]
    pool.close()
    assert grades == [grade_session("", text) for text in texts]
    assert [grade.done for grade in grades] == [True, False, False]


def test_session_without_exercise_is_listed(tmp_path: Path) -> None:
    learners = grade_files(tmp_path, hanako='{"hasim": 1, "scenario": "tutorial"}\n')
    assert (learners["hanako"].grades, learners["hanako"].remarks) == ((), ("no saved exercises in hanako.jsonl",))


@needs_fork
@pytest.mark.slow
def test_remaining_sessions_are_skipped_after_repeated_timeouts(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    replace_replay(monkeypatch, "time.sleep(600)")
    monkeypatch.setattr(workers, "TIMEOUT_FACTOR", 0.01)
    (tmp_path / "taro").mkdir()
    for number in range(5):
        (tmp_path / "taro" / f"{number}.jsonl").write_text(dump_session(), encoding="utf-8")
    remarks = grade_files(tmp_path)["taro"].remarks
    assert [remark.split()[1] for remark in remarks] == ["grading"] * 3 + ["not"] * 2


@pytest.mark.exhaustive
@pytest.mark.slow
def test_submitting_every_quiz_answer_scores_zero(tmp_path: Path) -> None:
    quiz = get_exercise("failover/one-more")
    start = quiz.setup.create_session("en", quiz.name)
    (tmp_path / "taro").mkdir()
    (tmp_path / "hanako").mkdir()
    for answer in ("node2", "nowhere"):
        start.replay.header["answer"] = answer
        (tmp_path / "taro" / f"{answer}.jsonl").write_text(start.dumps(), encoding="utf-8")
    learner = grade_files(tmp_path)["taro"]
    assert sorted(grade.points for grade in learner.grades) == [0, 20]
    assert format_gradebook([learner], {quiz.name: 20}).splitlines()[1].startswith("taro,0,0,")


def test_long_learner_name_does_not_inflate_gradebook() -> None:
    learners = grade_class([LearnerSubmission("x" * 60_000)], GradingOptions(), lambda done, of: None)
    assert len(format_gradebook(learners, {NAME: 100})) < 1000
