"""Tests that the wheel builds, installs outside the source tree, and includes the lessons."""

import csv
import json
import os
import subprocess
import sys
import time
import urllib.error
import urllib.request
import venv
import zipfile
from pathlib import Path

import pytest

from hasim.i18n.catalog import PO_FILES, get_mo_path
from scripts.browser import find_free_port
from tests.support import ROOT

pytestmark = pytest.mark.packaging

SOLVE_EXERCISE = """
import hasim
from hasim.lab import exercise, start_lesson
print(hasim.__file__)
start_lesson("week3")
panel = exercise("week3/move")
panel.session.move("web", "node2", force=True)
assert not panel.check()  # The ban that the move left would prevent a failover.
panel.session.unmove("web")
assert panel.check()
"""
LIST_LESSONS = """
import hasim, sys
from hasim.course.lessons.notebooks import find_lessons_folder
folder = find_lessons_folder()
print(hasim.__file__)
print(*sorted(path.relative_to(folder).as_posix() for path in folder.rglob("*.ipynb")), sep="\\n")
"""


@pytest.fixture(scope="module")
def wheel(tmp_path_factory: pytest.TempPathFactory) -> Path:
    pytest.importorskip("build")
    folder = tmp_path_factory.mktemp("wheel")
    command = [sys.executable, "-m", "build", "--wheel", "--no-isolation", "--outdir", str(folder), str(ROOT)]
    done = subprocess.run(command, capture_output=True, text=True)
    assert 0 == done.returncode, done.stdout + done.stderr
    (built,) = folder.glob("*.whl")
    return built


def install_wheel(wheel: Path, target: Path) -> None:
    options = ["-q", "--no-deps", "--no-compile", "--target", str(target)]
    subprocess.run([sys.executable, "-m", "pip", "install", *options, str(wheel)], check=True)


@pytest.mark.exhaustive
def test_template_is_built_solved_and_graded_from_wheel(wheel: Path, tmp_path: Path) -> None:
    install_wheel(wheel, tmp_path / "site")
    environment = os.environ | {"PYTHONPATH": str(tmp_path / "site"), "HASIM_AUTOSAVE": "class/learner"}

    def run(*arguments: str) -> str:
        done = subprocess.run(arguments, cwd=tmp_path, env=environment, capture_output=True, encoding="utf-8")
        assert done.returncode == 0, done.stderr
        return done.stdout

    hasim = sys.executable, str(tmp_path / "site" / "bin" / "hasim")
    run(*hasim, "new", "week3.md")
    run(*hasim, "build", "week3.md")
    (tmp_path / "class" / "learner").mkdir(parents=True)
    assert run(sys.executable, "-c", SOLVE_EXERCISE).startswith(str(tmp_path))
    (row,) = csv.DictReader(run(*hasim, "grade", "class", "--exercises", "week3.md").splitlines())
    assert row["week3/move"] == "100"


def test_installed_wheel_includes_lessons(wheel: Path, tmp_path: Path) -> None:
    install_wheel(wheel, tmp_path / "site")
    code = f"import sys; sys.path.insert(0, {str(tmp_path / 'site')!r})\n{LIST_LESSONS}"
    asked = subprocess.run([sys.executable, "-c", code], cwd=tmp_path, capture_output=True, text=True, check=True)
    where, *lessons = asked.stdout.splitlines()
    assert where.startswith(str(tmp_path))
    expected = [path.relative_to(ROOT / "notebooks").as_posix() for path in ROOT.glob("notebooks/*/*.ipynb")]
    assert lessons == sorted([*expected, "tour.ipynb", "tour-ja.ipynb"])
    for path in (tmp_path / "site").rglob("*.ipynb"):
        assert b"hasim_preview" not in path.read_bytes()
        assert b"image/png" not in path.read_bytes()


def test_wheel_contains_only_package_files(wheel: Path) -> None:
    names = zipfile.ZipFile(wheel).namelist()
    beside = {name for name in names if ".data/data/share/jupyter/labextensions/hasim/" in name}
    assert {"hasim"} == {name.split("/")[0] for name in names if ".dist-info/" not in name and name not in beside}
    extension = {path.name for path in (ROOT / "hasim" / "lab" / "labextensions").rglob("*") if path.is_file()}
    assert extension == {Path(name).name for name in beside}
    assert "hasim/py.typed" in names
    catalogs = {path.relative_to(ROOT).as_posix() for po in PO_FILES.values() for path in (po, get_mo_path(po))}
    assert catalogs == {name for name in names if name.startswith("hasim/i18n/locale/")}
    sources = {path.name for path in ROOT.glob("notebooks/source/**/*.*")}
    assert sources == {Path(name).name for name in names if name.startswith("hasim/_notebooks/source/")}


def test_wheel_includes_data_files(wheel: Path) -> None:
    paths = [path for path in (ROOT / "hasim" / "data").rglob("*") if path.is_file() and path.suffix != ".pyc"]
    assert {path.relative_to(ROOT).as_posix() for path in paths} <= set(zipfile.ZipFile(wheel).namelist())


def test_wheel_includes_frontend_assets(wheel: Path) -> None:
    names = set(zipfile.ZipFile(wheel).namelist())
    static = ROOT / "hasim" / "lab" / "static"
    assert [] == [each.name for each in static.iterdir() if f"hasim/lab/static/{each.name}" not in names]


def test_fresh_environment_copies_and_serves_lessons(wheel: Path, tmp_path: Path) -> None:
    """Install the wheel with its dependencies and start `hasim lab` outside the source tree."""
    venv.create(tmp_path / "venv")
    binaries = tmp_path / "venv" / "bin"
    install = [pytest.importorskip("uv").find_uv_bin(), "pip", "install", "-q", "--python", binaries / "python", wheel]
    subprocess.run(install, check=True, cwd=tmp_path)
    port, token = find_free_port(), "a-token-for-this-test"
    settings = {"ip": "127.0.0.1", "port": port, "port_retries": 0, "open_browser": False}
    place = tmp_path / "settings"
    place.mkdir()
    config = {"ServerApp": settings, "IdentityProvider": {"token": token}}
    (place / "jupyter_server_config.json").write_text(json.dumps(config), encoding="utf-8")
    clean = {name: value for name, value in os.environ.items() if name not in ("PYTHONPATH", "VIRTUAL_ENV")}
    home = {"HOME": str(tmp_path), "JUPYTER_CONFIG_DIR": str(place), "JUPYTER_RUNTIME_DIR": str(tmp_path / "run")}
    command = [binaries / "hasim", "lab", "11", "--lang", "ja"]
    with (tmp_path / "log").open("w") as log:
        server = subprocess.Popen(command, env=clean | home, cwd=tmp_path, stdout=log, stderr=log)
    try:
        address = f"http://127.0.0.1:{port}/api/contents/ja/22-centos7-walkthrough.ipynb?token={token}"
        served = poll_server(address, server, tmp_path / "log")
    finally:
        server.terminate()
        server.wait(30)
    source = json.loads((ROOT / "notebooks" / "ja" / "22-centos7-walkthrough.ipynb").read_text(encoding="utf-8"))
    assert "".join(source["cells"][0]["source"]) == "".join(served["content"]["cells"][0]["source"])
    assert (tmp_path / "hasim-lessons" / "en" / "22-centos7-walkthrough.ipynb").exists()


def poll_server(address: str, server: subprocess.Popen[bytes], log: Path) -> dict[str, dict[str, list[dict[str, str]]]]:
    """Poll the server and return its first response."""
    for _ in range(600):
        try:
            with urllib.request.urlopen(address, timeout=10) as found:
                return dict(json.load(found))
        except urllib.error.URLError, OSError:
            if server.poll() is not None:
                break
            time.sleep(0.2)
    raise AssertionError(f"no answer: {log.read_text(encoding='utf-8')[-2000:]}")
