"""Grades what a class has handed in, each session in a process of its own.

Sessions are replayed on the teacher's machine, although they come from others: one may never end, or fill the memory. A
process with limits then only affects its own grade.
"""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from collections.abc import Callable, Collection, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from hasim.course.grading.autograde import SessionGrade, grade_session
from hasim.course.grading.gradebook import LearnerGrades
from hasim.course.grading.submissions import LearnerSubmission, read_exercise_name
from hasim.host_files import read_text
from hasim.i18n import translate

try:
    import resource
except ModuleNotFoundError:  # Windows has no such limits, only the timeout
    resource = None  # type: ignore[assignment]

CPU_SECONDS = 10
"""The limit of processor time for a session. A long one of a learner takes one or two seconds, with judging."""
MEMORY_LIMIT_MB = 384
"""The limit of memory for a session. A learner's takes about 50."""
TIMEOUT_FACTOR = 20 if resource else 2
"""The timeout for a session, as a multiple of its processor time: other programs use the processors, too."""
MAX_WORKERS = 8
CHILD = (
    "import sys; sys.path.append(sys.argv.pop(1)); from hasim.course.grading.runner import main; main(*sys.argv[1:])"
)


@dataclass(frozen=True, slots=True)
class GradingOptions:
    """How a class is graded: the exam's number, the language of the remarks, the seconds that a session may take."""

    exam: int
    lang: str = "en"
    seconds: int = CPU_SECONDS


def grade_class(
    class_: Sequence[LearnerSubmission],
    rules: GradingOptions,
    tasks: Collection[str],
    progress: Callable[[int, int], None],
) -> list[LearnerGrades]:
    """The grades of everybody for these tasks, or for all tasks if none are given. Other sessions are skipped.

    `progress` is called after each session with (sessions graded, all sessions).
    """
    work = [(one, path) for one in class_ for path in one.files if _should_grade(read_exercise_name(path), tasks)]
    grades: dict[str, list[SessionGrade]] = {one.learner: [] for one in class_}
    remarks = {one.learner: list(one.remarks) for one in class_}
    with ThreadPoolExecutor(min(_count_cpus(), MAX_WORKERS)) as pool:
        results = pool.map(lambda each: _grade_in_subprocess(each[1], rules), work)
        for number, ((one, path), result) in enumerate(zip(work, results, strict=True), 1):
            grades[one.learner].append(replace(result, learner=one.learner))
            if result.remark:
                remarks[one.learner].append(f"{path.name}: {result.remark}")
            progress(number, len(work))
    nothing = [translate("grade.nothing", rules.lang)]
    return [
        LearnerGrades(name, tuple(found), tuple(remarks[name] or ([] if found else nothing)))
        for name, found in grades.items()
    ]


def _should_grade(exercise: str | None, tasks: Collection[str]) -> bool:
    """Whether to replay a session: one of the wanted tasks, or a damaged one, which gets a remark."""
    return exercise is None or (exercise in tasks if tasks else exercise != "")


def _count_cpus() -> int:
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


def _grade_in_subprocess(path: Path, rules: GradingOptions) -> SessionGrade:
    """The grade of the session in a file, from a separate process. If that process fails, a remark says why."""
    # -P: do not import modules from the current folder.
    root = str(Path(__file__).parents[3])
    command = [sys.executable, "-P", "-c", CHILD, root, str(path), json.dumps(asdict(rules))]
    slow = SessionGrade("", remark=translate("grade.slow", rules.lang, count=rules.seconds))
    try:
        done = subprocess.run(
            command, stdin=subprocess.DEVNULL, capture_output=True, timeout=rules.seconds * TIMEOUT_FACTOR, check=False
        )
    except subprocess.TimeoutExpired:
        return slow
    if resource and done.returncode == -signal.SIGXCPU:
        return slow
    try:
        return SessionGrade(**json.loads(done.stdout))
    except ValueError:
        last = done.stderr.decode(errors="replace").strip().rpartition("\n")[2]
        return SessionGrade("", remark=translate("grade.fault", rules.lang, reason=last or f"status {done.returncode}"))


def main(path: str, rules: str) -> None:
    """Run in the process for one session: print its grade as JSON."""
    how = GradingOptions(**json.loads(rules))
    _set_resource_limits(how.seconds)
    try:
        found = grade_session("", read_text(path, cut=True), exam=how.exam, lang=how.lang)
    except OSError as error:
        found = SessionGrade("", remark=translate("grade.unreadable", how.lang, reason=error.strerror or error))
    except MemoryError:
        found = SessionGrade("", remark=translate("grade.large", how.lang, megabytes=MEMORY_LIMIT_MB))
    print(json.dumps(asdict(found)))


def _set_resource_limits(seconds: int) -> None:
    if resource is None:
        return
    limits = {
        resource.RLIMIT_CORE: 0,
        resource.RLIMIT_CPU: seconds,
        resource.RLIMIT_AS: MEMORY_LIMIT_MB * 2**20,
    }
    for what, most in limits.items():
        with suppress(ValueError, OSError):  # a system may not know the limit, or have a lower one already
            resource.setrlimit(what, (most, resource.getrlimit(what)[1]))
