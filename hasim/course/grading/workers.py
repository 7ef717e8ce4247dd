"""Replay each untrusted session in a process of its own, with limits on its CPU time and memory.

Starting Python and hasim takes longer than a replay. So a worker loads hasim and the task once, and forks for each
session, which it never replays itself. The fork server of `multiprocessing` is not used directly, because it would
import modules from the current folder, which may be a learner's, and run the caller's script again.
"""

import gc
import json
import multiprocessing
import signal
import subprocess
import sys
from contextlib import suppress
from dataclasses import asdict, replace
from importlib import import_module
from multiprocessing.connection import Connection
from pathlib import Path
from queue import Empty, SimpleQueue
from typing import Any

from hasim.course.activities.revisions import list_graded_ids
from hasim.course.errors import ExerciseError
from hasim.course.grading.assignment import GradingOptions
from hasim.course.grading.autograde import GradeStatus, SessionGrade, grade_session, mark_ungraded, preload_activity
from hasim.course.grading.exercise_file import find_newest_table
from hasim.course.grading.submitted_files import read_exercise_name
from hasim.course.lessons.graded_work import RENAMED_KEY
from hasim.course.lessons.registry import PRACTICE_EXAM
from hasim.course.variants import Table
from hasim.i18n import translate

try:
    import resource
except ModuleNotFoundError:  # Windows has no resource limits; only the timeout applies.
    resource = None  # type: ignore[assignment]

MEMORY_LIMIT_MB = 384
"""The memory limit per session. A real session takes about 50 MB."""
TIMEOUT_FACTOR = 20
"""The wall-clock timeout as a multiple of the CPU time limit, which allows for a busy machine."""
MAX_PRELOADED_TASKS = 24
"""Each takes about 3 MB, which every child inherits and which counts toward its memory limit."""
GC_THRESHOLD = 20_000
"""A replay allocates many objects that stay in use, so frequent garbage collection only costs time."""
WORKER_SCRIPT = (
    "import sys; sys.path.append(sys.argv[1]); from hasim.course.grading.workers import serve; serve(sys.argv[2])"
)
CAN_FORK = "fork" in multiprocessing.get_all_start_methods()


class WorkerPool:
    """The workers for one grading run. Each thread that calls `grade` gets one, and `close` ends them."""

    def __init__(self, options: GradingOptions) -> None:
        self.common_tasks: set[str] = set()
        """The tasks that a worker loads before the first attempt. For a few attempts, that would only add work."""
        self._options = options
        self._idle: SimpleQueue[subprocess.Popen[bytes]] = SimpleQueue()

    def grade(self, text: str) -> SessionGrade:
        """Grade a session file. Failures are reported in the remark."""
        lang = self._options.lang
        try:
            worker = self._take_worker()
        except OSError as error:  # A busy machine may be unable to start a process.
            return create_aborted_grade(translate("grade.error", lang, reason=error.strerror or error))
        assert worker.stdin is not None
        assert worker.stdout is not None
        name = read_exercise_name(text) or ""
        request = [name, name in self.common_tasks, text, self._options.seconds * TIMEOUT_FACTOR]
        try:
            worker.stdin.write(json.dumps(request).encode() + b"\n")
            worker.stdin.flush()
            grade = _parse_grade(worker.stdout.readline())
        except OSError, ValueError:
            _stop_worker(worker)
            return _create_crash_grade(worker.returncode, lang)
        self._idle.put(worker)
        return grade

    def close(self) -> None:
        """End the workers. Call this when no thread is grading."""
        while not self._idle.empty():
            _stop_worker(self._idle.get())

    def _take_worker(self) -> subprocess.Popen[bytes]:
        with suppress(Empty):
            return self._idle.get_nowait()
        root = str(Path(__file__).parents[3])
        # -P keeps the current folder off sys.path.
        command = [sys.executable, "-P", "-c", WORKER_SCRIPT, root, json.dumps(asdict(self._options))]
        return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)


def create_aborted_grade(remark: str) -> SessionGrade:
    """Return the grade of a session whose replay did not finish."""
    return mark_ungraded(SessionGrade(""), remark, GradeStatus.ABORTED)


def _create_crash_grade(status: int | None, lang: str) -> SessionGrade:
    return create_aborted_grade(translate("grade.error", lang, reason=translate("grade.crashed", lang, status=status)))


def _stop_worker(worker: subprocess.Popen[bytes]) -> None:
    """Close a worker's input, upon which it exits, and wait for that."""
    with suppress(OSError):
        worker.communicate()


def _parse_grade(output: bytes) -> SessionGrade:
    """Parse the JSON output of a worker, restoring the tuples and the enum."""
    grade = SessionGrade(**json.loads(output))
    grade = replace(grade, untested_goals=tuple(grade.untested_goals))
    unmet_goals = tuple((number, text) for number, text in grade.unmet_goals)
    actions = tuple(grade.actions)
    advice = tuple(grade.advice)
    grade = replace(grade, purposes=tuple(grade.purposes), sample_actions=tuple(grade.sample_actions))
    return replace(grade, status=GradeStatus(grade.status), unmet_goals=unmet_goals, actions=actions, advice=advice)


def serve(options_json: str) -> None:
    """Answer each line on standard input with a grade as JSON. This is the entry point of a worker."""
    output = sys.stdout.buffer
    gc.set_threshold(GC_THRESHOLD)
    sys.stdout = sys.stderr  # Nothing else may get between the answers.
    options = GradingOptions(**json.loads(options_json))
    own_lessons = options.load_own_lessons()
    files = {
        name: path
        for path, lesson in zip(options.exercise_files, own_lessons, strict=True)
        for name in (*list_graded_ids(lesson), *lesson.get(RENAMED_KEY, ()))
    }
    seen: set[str] = set()
    preloaded_count = 0
    modules: list[str] = []
    for line in sys.stdin.buffer:
        name, is_common, text, timeout = json.loads(line)
        if CAN_FORK:
            for module in modules:  # hasim imports much on first use, and the next child should not have to.
                import_module(module)
            if is_common and name not in seen and preloaded_count < MAX_PRELOADED_TASKS:
                seen.add(name)
                table = find_newest_table(own_lessons, name)
                if table and "ask" not in table:  # A question has no reference clusters.
                    preloaded_count += 1
                    _load_task(name, table, options)
            gc.freeze()  # Otherwise, the garbage collector of each child would copy the shared memory.
        grade, modules = _grade_in_child(text, files.get(name, ""), options, timeout)
        output.write(json.dumps(asdict(grade)).encode() + b"\n")
        output.flush()


def _load_task(name: str, table: Table, options: GradingOptions) -> None:
    """Fill the caches that every attempt at a task needs. This uses only the instructor's definition."""
    with suppress(Exception):  # The replay meets any error again, and reports it.
        preload_activity(name, table, (options.exam or PRACTICE_EXAM) if table.get("exam") else 0)


def _grade_in_child(
    text: str, exercise_file: str, options: GradingOptions, timeout: float
) -> tuple[SessionGrade, list[str]]:
    """Grade a session in a new process. Return the grade, and the modules of hasim that the process has imported."""
    context: Any = multiprocessing.get_context("fork" if CAN_FORK else "spawn")
    receiver, sender = context.Pipe(duplex=False)
    child = context.Process(target=_send_grade, args=(sender, text, exercise_file, options), daemon=True)
    with receiver:
        with sender:
            child.start()
        try:
            if receiver.poll(timeout):
                fields, modules = json.loads(receiver.recv_bytes())
                return SessionGrade(**fields), modules
            return create_aborted_grade(translate("grade.timeout", options.lang, seconds=timeout)), []
        except EOFError, OSError:
            child.join(timeout)
        finally:
            child.kill()
            child.join()
    # SIGXCPU means that the CPU limit was reached. Windows has neither that signal nor the `resource` module.
    if resource and child.exitcode == -signal.SIGXCPU:
        return create_aborted_grade(translate("grade.time-limit", options.lang, count=options.seconds)), []
    return _create_crash_grade(child.exitcode, options.lang), []


def _send_grade(sender: Connection, text: str, exercise_file: str, options: GradingOptions) -> None:
    _set_resource_limits(options.seconds)
    inherited = set(sys.modules)
    try:
        grade = grade_session("", text, exercises=exercise_file, exam=options.exam, lang=options.lang)
    except ExerciseError as error:
        grade = mark_ungraded(SessionGrade(""), f"{exercise_file}: {error}", GradeStatus.EXERCISE_ERROR)
    except MemoryError:
        grade = create_aborted_grade(translate("grade.out-of-memory", options.lang))
    modules = [name for name in sys.modules if name.startswith("hasim.") and name not in inherited]
    sender.send_bytes(json.dumps([asdict(grade), modules]).encode())


def _set_resource_limits(seconds: int) -> None:
    """Limit the CPU time and the memory of this process, and disable core dumps, where the system allows it."""
    if resource is None:
        return
    limits = {
        resource.RLIMIT_CORE: 0,
        resource.RLIMIT_CPU: seconds,
        resource.RLIMIT_AS: MEMORY_LIMIT_MB * 2**20,
    }
    for kind, limit in limits.items():
        with suppress(ValueError, OSError):  # The limit may be unsupported or already lower.
            _, hard_limit = resource.getrlimit(kind)
            resource.setrlimit(kind, (limit, hard_limit))
