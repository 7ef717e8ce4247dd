"""Tests that the session and lower layers use no host processes, sockets, or files."""

import ast
import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow

PACKAGE = Path(__file__).resolve().parents[3] / "hasim"
HOST_MODULES = {
    *("__main__.py", "host_files.py", "course/grading/runner.py", "course/grading/submissions.py"),
    *("course/lessons/notebooks.py", "course/learner/spaced_repetition.py"),
    *("export/templating.py", "i18n/catalog.py"),
    *("course/grading/entries.py", "course/grading/layouts.py", "course/grading/workers.py"),
    "course/grading/exercise_file.py",  # Runs the file that the instructor names, never a submission.
    "course/grading/submitted_files.py",  # Reads the folder or archive that the instructor names.
    "course/lessons/checkpoints.py",  # Only builds the paths of the package's own recordings.
    "course/lessons/compiled.py",  # Reads compiled lessons, which are data.
    "course/lessons/saved_lessons.py",  # Reads the learner's notebooks, for the launcher and the index.
    *("course/authoring/build.py", "course/authoring/compiler.py"),  # Build the source that the instructor names.
    "data/__init__.py",  # Reads only the package's own data files, which the audit below verifies.
    "course/grading/records.py",
    "util/caching.py",  # It reads one environment variable.
}
"""The modules outside `UPPER_LAYERS` that are allowed to access the host."""
UPPER_LAYERS = {"cli", "lab", "plotting", "views"}
FORBIDDEN_MODULES = frozenset(
    {
        *("_posixsubprocess", "_socket", "_thread", "aiohttp", "asyncio", "concurrent", "ctypes", "fcntl", "ftplib"),
        *("glob", "http", "io", "mmap", "multiprocessing", "os", "pathlib", "pty", "random", "requests", "secrets"),
        *("select", "selectors", "shutil", "signal", "smtplib", "socket", "socketserver", "ssl", "subprocess"),
        *("tarfile", "tempfile", "threading", "time", "urllib", "uuid", "zipfile", "pkgutil"),
    }
)
HARMLESS = (
    *("urllib.parse.", "io.BytesIO", "io.StringIO", "random.Random", "os.PathLike", "os.fspath"),
    *("concurrent.futures.Executor", "concurrent.futures.Future", "concurrent.futures.BrokenExecutor"),
    *("concurrent.futures.as_completed", "pathlib.PurePath", "pathlib.PurePosixPath"),
    *("concurrent.futures.wait", "threading.Lock", "pkgutil.iter_modules", "pkgutil.walk_packages"),
)
"""The allowed members of otherwise forbidden modules.

They only process strings, list modules, or use a seed or executor that the caller provides.
"""
FORBIDDEN_CALLS = frozenset({"open", "exec", "eval", "compile", "__import__", "input", "breakpoint"})


def list_isolated_modules() -> list[Path]:
    """Return every module in the session layer or a lower layer."""
    modules = sorted(PACKAGE.rglob("*.py"))
    inside = [(path, path.relative_to(PACKAGE)) for path in modules]
    return [path for path, name in inside if name.as_posix() not in HOST_MODULES and name.parts[0] not in UPPER_LAYERS]


def find_host_access(path: Path) -> list[str]:
    """Return the imports and calls through which a module could reach the host."""
    violations = []
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.Import):
            violations += [alias.name for alias in node.names if alias.name.split(".")[0] in FORBIDDEN_MODULES]
        elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
            harmless = all(f"{node.module}.{alias.name}".startswith(HARMLESS) for alias in node.names)
            violations += [node.module] if node.module.split(".")[0] in FORBIDDEN_MODULES and not harmless else []
        elif isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id in FORBIDDEN_CALLS:
            violations.append(node.func.id)
    return violations


def test_isolated_modules_have_no_host_access() -> None:
    assert {path: violations for path in list_isolated_modules() if (violations := find_host_access(path))} == {}


SCRIPT = r"""
import sys
from pathlib import Path
import hasim.data
from hasim.i18n.catalog import load_catalog
from hasim.simulator.stack import Simulation, settle
from hasim.replay.scenarios import build_initial_world
from hasim.simulator.linux.programs import registry
from hasim.simulator.tools.runtime.shell_runner import run_line, write_file
from hasim.simulator.linux.time_formats import get_timezone

get_timezone("Asia/Tokyo")
load_catalog("en")
for name in registry.list_programs():
    try:
        registry.lookup(name)
    except ImportError:
        pass
import encodings.idna, encodings.punycode, stringprep, _strptime  # loaded lazily by the interpreter itself

seen = []
ALLOWED_READS = tuple(path for path in (sys.prefix, sys.base_prefix, *sys.path) if path)
DATA_FILES = set(map(str, Path(hasim.data.__file__).parent.rglob("*")))

def watch(event, arguments):
    if event in ("open",):
        path, mode = arguments[0], arguments[1]
        reading = isinstance(path, str) and path.endswith((".py", ".pyc", ".lark")) and (mode or "r").startswith("r")
        if not (reading and path.startswith(ALLOWED_READS)) and not (mode == "r" and path in DATA_FILES):
            seen.append((event, str(path)))
    elif event.split(".")[0] in ("socket", "subprocess", "pty", "shutil", "ctypes", "ftplib", "urllib", "tempfile"):
        seen.append((event, str(arguments)[:200]))
    elif event.startswith("os.") and event not in ("os.listdir", "os.scandir"):
        seen.append((event, str(arguments)[:200]))

sys.addaudithook(watch)
header = {"scenario": "tutorial", "timezone": "Asia/Tokyo", "start": "2020-05-03T09:00:00+09:00"}
sim = Simulation(build_initial_world(header))
LINES = [
    "echo escaped > /tmp/hasim-escaped; cat /tmp/hasim-escaped",
    "python3 -c 'open(\"/tmp/hasim-escaped\", \"w\")'; perl -e 1; curl http://127.0.0.1/; wget -q http://192.168.0.1/",
    "rm -rf /tmp/hasim-escaped ~/nothing; cat /etc/shadow; ls /; find / -maxdepth 1",
    "ssh node2 'touch /tmp/x'; scp /etc/hosts node2:/tmp/; ping -c 1 192.168.0.1",
    "kill -9 $(cat /etc/httpd/run/httpd.pid); systemctl restart httpd; yum -y install pacemaker-all; sleep 3",
    "bash -c 'echo $(id)'; sh < /etc/hosts; eval 'date'; source /etc/hosts; exec ls",
    "crm status; crm_mon -1; crm configure show; cibadmin -Q; crm_simulate -sL; crm_resource -L; corosync-quorumtool",
    "CIB_file=/tmp/real.xml crm_mon -1; crm configure save /tmp/saved; crm_verify -L; crm_attribute -n x -v 1",
    "sed -i s/a/b/ /etc/hosts; sed 'w /tmp/out' /etc/hosts; sort -o /tmp/sorted /etc/hosts; tee /tmp/tee < /etc/hosts",
]
for line in LINES:
    try:
        run_line(sim, "node1", line)
    except ImportError:
        pass
write_file(sim, "node1", "/tmp/hasim-written", "text")
settle(sim)
print(seen)
"""


def test_session_triggers_no_host_audit_events() -> None:
    """Apart from imports, no file, process, or socket is used while a wide range of programs runs."""
    done = subprocess.run([sys.executable, "-X", "utf8", "-c", SCRIPT], capture_output=True, text=True, timeout=300)
    assert (0, "[]\n") == (done.returncode, done.stdout), done.stderr[-2000:]
    assert not Path("/tmp/hasim-escaped").exists()


def test_isolation_checks_detect_violations(tmp_path: Path) -> None:
    """The static check and the audit hook must each detect a deliberate violation."""
    path = tmp_path / "bad.py"
    path.write_text("import os\nfrom subprocess import run\nopen('x')\n")
    assert ["os", "subprocess", "open"] == find_host_access(path)
    start = SCRIPT.index("header = ")
    script = SCRIPT[:start] + "open(sys.argv[1]).close()\nimport socket\nsocket.socket().close()\nprint(len(seen))\n"
    done = subprocess.run(
        [sys.executable, "-c", script, str(path.rename(tmp_path / "data"))], capture_output=True, text=True, timeout=120
    )
    assert int(done.stdout) >= 2
