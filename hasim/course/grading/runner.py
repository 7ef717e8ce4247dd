"""Grade a class's submissions, one subprocess per session.

Submitted sessions are untrusted. CPU and memory limits keep a runaway session from affecting other grades.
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
except ModuleNotFoundError:  # Windows has no resource limits; only the timeout applies.
    resource = None  # type: ignore[assignment]

CPU_SECONDS = 10
"""The CPU time limit per session. A long real session takes one or two seconds."""
MEMORY_LIMIT_MB = 384
"""The memory limit per session. A real session takes about 50 MB."""
TIMEOUT_FACTOR = 20 if resource else 2
"""The wall-clock timeout as a multiple of the CPU time limit, to allow for a busy machine."""
MAX_WORKERS = 8
CHILD = (
    "import sys; sys.path.append(sys.argv.pop(1)); from hasim.course.grading.runner import main; main(*sys.argv[1:])"
)


@dataclass(frozen=True, slots=True)
class GradingOptions:
    """The exam number, the language of remarks, and the CPU time limit per session."""

    exam: int
    lang: str = "en"
    seconds: int = CPU_SECONDS


def grade_class(
    submissions: Sequence[LearnerSubmission],
    options: GradingOptions,
    tasks: Collection[str],
    progress: Callable[[int, int], None],
) -> list[LearnerGrades]:
    """Grade the given exercises (all if `tasks` is empty), calling ``progress(done, total)`` after each session."""
    jobs = [
        (submission, path)
        for submission in submissions
        for path in submission.files
        if _should_grade(read_exercise_name(path), tasks)
    ]
    grades: dict[str, list[SessionGrade]] = {submission.learner: [] for submission in submissions}
    remarks = {submission.learner: list(submission.remarks) for submission in submissions}
    with ThreadPoolExecutor(min(_count_cpus(), MAX_WORKERS)) as pool:
        results = pool.map(lambda job: _grade_in_subprocess(job[1], options), jobs)
        for number, ((submission, path), result) in enumerate(zip(jobs, results, strict=True), 1):
            grades[submission.learner].append(replace(result, learner=submission.learner))
            if result.remark:
                remarks[submission.learner].append(f"{path.name}: {result.remark}")
            progress(number, len(jobs))
    nothing = [translate("grade.nothing", options.lang)]
    return [
        LearnerGrades(name, tuple(results_of_learner), tuple(remarks[name] or ([] if results_of_learner else nothing)))
        for name, results_of_learner in grades.items()
    ]


def _should_grade(exercise: str | None, tasks: Collection[str]) -> bool:
    """Return whether a session is of a requested exercise, or is corrupt and needs a remark."""
    return exercise is None or (exercise in tasks if tasks else exercise != "")


def _count_cpus() -> int:
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


def _grade_in_subprocess(path: Path, options: GradingOptions) -> SessionGrade:
    """Grade a session file in a subprocess. Failures are reported in the remark."""
    # -P: do not import modules from the current folder.
    root = str(Path(__file__).parents[3])
    command = [sys.executable, "-P", "-c", CHILD, root, str(path), json.dumps(asdict(options))]
    timed_out = SessionGrade("", remark=translate("grade.slow", options.lang, count=options.seconds))
    try:
        process = subprocess.run(
            command,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=options.seconds * TIMEOUT_FACTOR,
            check=False,
        )
    except subprocess.TimeoutExpired:
        return timed_out
    if resource and process.returncode == -signal.SIGXCPU:
        return timed_out
    try:
        return SessionGrade(**json.loads(process.stdout))
    except ValueError:
        last_line = process.stderr.decode(errors="replace").strip().rpartition("\n")[2]
        return SessionGrade(
            "", remark=translate("grade.fault", options.lang, reason=last_line or f"status {process.returncode}")
        )


def main(path: str, options_json: str) -> None:
    """Print the grade of one session as JSON. This is the subprocess entry point."""
    options = GradingOptions(**json.loads(options_json))
    _set_resource_limits(options.seconds)
    try:
        grade = grade_session("", read_text(path, cut=True), exam=options.exam, lang=options.lang)
    except OSError as error:
        grade = SessionGrade("", remark=translate("grade.unreadable", options.lang, reason=error.strerror or error))
    except MemoryError:
        grade = SessionGrade("", remark=translate("grade.large", options.lang, megabytes=MEMORY_LIMIT_MB))
    print(json.dumps(asdict(grade)))


def _set_resource_limits(seconds: int) -> None:
    if resource is None:
        return
    limits = {
        resource.RLIMIT_CORE: 0,
        resource.RLIMIT_CPU: seconds,
        resource.RLIMIT_AS: MEMORY_LIMIT_MB * 2**20,
    }
    for kind, limit in limits.items():
        with suppress(ValueError, OSError):  # The limit may be unsupported or already lower.
            resource.setrlimit(kind, (limit, resource.getrlimit(kind)[1]))
