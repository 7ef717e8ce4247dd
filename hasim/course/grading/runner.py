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

from hasim.course.grading.autograde import Grade, grade
from hasim.course.grading.gradebook import Learner
from hasim.course.grading.submissions import Submission, exercise_of
from hasim.host_files import read_text
from hasim.i18n import say

try:
    import resource
except ModuleNotFoundError:  # Windows has no such limits, only the timeout
    resource = None  # type: ignore[assignment]

SECONDS = 10
"""The limit of processor time for a session. A long one of a learner takes one or two seconds, with judging."""
MEGABYTES = 384
"""The limit of memory for a session. A learner's takes about 50."""
PATIENCE = 20 if resource else 2
"""The timeout for a session, as a multiple of its processor time: other programs use the processors, too."""
MOST_AT_ONCE = 8
CHILD = (
    "import sys; sys.path.append(sys.argv.pop(1)); from hasim.course.grading.runner import main; main(*sys.argv[1:])"
)


@dataclass(frozen=True, slots=True)
class Rules:
    """How a class is graded: the exam's number, the language of the remarks, the seconds that a session may take."""

    exam: int
    lang: str = "en"
    seconds: int = SECONDS


def graded(
    class_: Sequence[Submission], rules: Rules, tasks: Collection[str], progress: Callable[[int, int], None]
) -> list[Learner]:
    """The grades of everybody for these tasks, or for all tasks if none are given. Other sessions are skipped.

    `progress` is called after each session with (sessions graded, all sessions).
    """
    work = [(one, path) for one in class_ for path in one.files if _wanted(exercise_of(path), tasks)]
    grades: dict[str, list[Grade]] = {one.learner: [] for one in class_}
    remarks = {one.learner: list(one.remarks) for one in class_}
    with ThreadPoolExecutor(min(_processors(), MOST_AT_ONCE)) as pool:
        results = pool.map(lambda each: _apart(each[1], rules), work)
        for number, ((one, path), result) in enumerate(zip(work, results, strict=True), 1):
            grades[one.learner].append(replace(result, learner=one.learner))
            if result.remark:
                remarks[one.learner].append(f"{path.name}: {result.remark}")
            progress(number, len(work))
    nothing = [say("grade.nothing", rules.lang)]
    return [
        Learner(name, tuple(found), tuple(remarks[name] or ([] if found else nothing)))
        for name, found in grades.items()
    ]


def _wanted(exercise: str | None, tasks: Collection[str]) -> bool:
    """Whether to replay a session: one of the wanted tasks, or a damaged one, which gets a remark."""
    return exercise is None or (exercise in tasks if tasks else exercise != "")


def _processors() -> int:
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


def _apart(path: Path, rules: Rules) -> Grade:
    """The grade of the session in a file, from a separate process. If that process fails, a remark says why."""
    # -P: do not import modules from the current folder.
    root = str(Path(__file__).parents[2])
    command = [sys.executable, "-P", "-c", CHILD, root, str(path), json.dumps(asdict(rules))]
    slow = Grade("", remark=say("grade.slow", rules.lang, seconds=rules.seconds))
    try:
        done = subprocess.run(
            command, stdin=subprocess.DEVNULL, capture_output=True, timeout=rules.seconds * PATIENCE, check=False
        )
    except subprocess.TimeoutExpired:
        return slow
    if resource and done.returncode == -signal.SIGXCPU:
        return slow
    try:
        return Grade(**json.loads(done.stdout))
    except ValueError:
        last = done.stderr.decode(errors="replace").strip().rpartition("\n")[2]
        return Grade("", remark=say("grade.fault", rules.lang, reason=last or f"status {done.returncode}"))


def main(path: str, rules: str) -> None:
    """Run in the process for one session: print its grade as JSON."""
    how = Rules(**json.loads(rules))
    _limit(how.seconds)
    try:
        found = grade("", read_text(path, cut=True), exam=how.exam, lang=how.lang)
    except OSError as error:
        found = Grade("", remark=say("grade.unreadable", how.lang, reason=error.strerror or error))
    except MemoryError:
        found = Grade("", remark=say("grade.large", how.lang, megabytes=MEGABYTES))
    print(json.dumps(asdict(found)))


def _limit(seconds: int) -> None:
    if resource is None:
        return
    limits = {
        resource.RLIMIT_CORE: 0,
        resource.RLIMIT_CPU: seconds,
        resource.RLIMIT_AS: MEGABYTES * 2**20,
    }
    for what, most in limits.items():
        with suppress(ValueError, OSError):  # a system may not know the limit, or have a lower one already
            resource.setrlimit(what, (most, resource.getrlimit(what)[1]))
