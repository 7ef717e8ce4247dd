"""Measure the size of a new environment and the startup times of JupyterLab and the Board.

python benchmarks/startup.py [FOLDER]

The pinned packages of the Binder image and this project are installed into a virtual environment in FOLDER (by default,
a temporary directory). Two times are then measured, each in a new process: until JupyterLab responds, and until the
first lesson's Board has its first frame. Each is measured twice, before and after bytecode has been cached. The time
that Binder needs to pull the image and start the container is not included.
"""

import os
import secrets
import socket
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
import venv
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
FIRST_FRAME_SCRIPT = """\
import time
start = time.perf_counter()
from hasim import Session
from hasim.lab import Board
board = Board(Session("bare"), autosave=False)
assert board.view.cluster_widget.view_data["frames"]
print(time.perf_counter() - start)
"""


def main() -> None:
    """Run all measurements and print one line for each."""
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(sys.argv[1]) if len(sys.argv) > 1 else Path(temporary)
        start = time.perf_counter()
        python = install(folder / "environment")
        print(f"installation: {time.perf_counter() - start:.0f} s")
        files = [path for path in (folder / "environment").rglob("*") if path.is_file() and not path.is_symlink()]
        print(f"environment size: {sum(path.stat().st_size for path in files) / 1e6:.0f} MB, {len(files)} files")
        for when in ("cold", "warm"):
            print(f"JupyterLab startup ({when}): {time_lab_startup(python, folder):.1f} s")
            print(f"first frame in a new process ({when}): {time_first_frame(python):.1f} s")


def install(environment: Path) -> str:
    """Create the environment and return the path of its Python interpreter."""
    venv.create(environment, with_pip=True, clear=True)
    python = str(environment / ("Scripts" if sys.platform == "win32" else "bin") / "python")
    pip = [python, "-m", "pip", "install", "-q", "--no-compile"]
    subprocess.run([*pip, "-r", str(ROOT / "binder" / "requirements.txt")], check=True)
    subprocess.run([*pip, "--no-deps", "--no-build-isolation", str(ROOT)], check=True)
    return python


def time_first_frame(python: str) -> float:
    """Return the number of seconds from the start of a Python process to the Board's first frame."""
    start = time.perf_counter()
    subprocess.run([python, "-c", FIRST_FRAME_SCRIPT], check=True, stdout=subprocess.DEVNULL, cwd=ROOT.anchor)
    return time.perf_counter() - start


def time_lab_startup(python: str, folder: Path) -> float:
    """Return the number of seconds from the start of JupyterLab to its first response."""
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        port = listener.getsockname()[1]
    token = secrets.token_hex(16)
    options = [f"--port={port}", "--ServerApp.port_retries=0", f"--IdentityProvider.token={token}", "--allow-root"]
    options += ["--no-browser", "--ip=127.0.0.1", f"--ServerApp.root_dir={folder}"]
    environment = os.environ | {"JUPYTER_RUNTIME_DIR": str(folder / "run"), "JUPYTER_CONFIG_DIR": str(folder / "none")}
    quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    start = time.perf_counter()
    with subprocess.Popen([python, "-m", "jupyterlab", *options], env=environment, **quiet) as server:  # type: ignore[call-overload]
        try:
            while server.poll() is None:
                try:
                    urllib.request.urlopen(f"http://127.0.0.1:{port}/lab?token={token}", timeout=5).read()
                    return time.perf_counter() - start
                except urllib.error.URLError, OSError:
                    time.sleep(0.1)
        finally:
            server.terminate()
    raise RuntimeError("JupyterLab did not start")


if __name__ == "__main__":
    main()
