"""Build the JupyterLite site: the lessons in a browser, with no server but one that hands out files.

    python binder/lite/build.py OUT [--work FOLDER]

OUT becomes a folder for any web server. It takes Python 3.11 or newer, npm, and what pip and npm fetch: the builder
(`requirements.txt` beside this file, with hashes), the interpreter (npm's `pyodide`, whose version the builder names)
and pure wheels: those that the interpreter's own list names, and those of hasim in the versions of the Binder image.

The site serves everything that the live view needs. After the first cell, the browser downloads matplotlib, networkx
and pandas from Pyodide's distribution and verifies them against the hashes in its lock file.

FOLDER (a temporary one by default) keeps what was fetched for the next time.
"""

from __future__ import annotations

import argparse
import hashlib
import json
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import tomllib
import venv
from collections.abc import Iterable
from pathlib import Path
from typing import Any
from zipfile import ZipFile

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
KERNEL = ("micropip", "packaging", "ipython", "traitlets", "typing-extensions")
"""Of the interpreter's list, what the kernel needs."""
LIBRARIES = ("matplotlib", "networkx", "numpy", "pandas", "pillow")
"""Requirements that the browser downloads from Pyodide's distribution."""
FONT_PACKAGE = "matplotlib-fontja"
"""Not in Pyodide's distribution, so the site serves it."""
NOT_BUNDLED = ("babel", "jupyter-server", "jupyterlab", FONT_PACKAGE, *LIBRARIES)
"""Requirements that are not loaded when the kernel starts."""
CONSTRAINTS = HERE / "constraints.txt"
WIDGETS = {"anywidget": ["ipywidgets", "psygnal", "typing-extensions"],
           "ipywidgets": ["comm", "jupyterlab-widgets", "traitlets", "ipython"]}  # fmt: skip
"""What pure wheels of the Binder image need in turn, as far as the browser's kernel has not got it."""
LOCK = "pyodide-lock.json"
KERNEL_WHEELS = "share/jupyter/labextensions/@jupyterlite/pyodide-kernel-extension/static/pypi"
"""Where the builder keeps the kernel itself."""
PRESENT = ["hasim", "micropip", "piplite", "ipykernel", "comm", "pyodide-kernel", "jedi", "ipython"]
"""What the kernel would otherwise fetch one after the other; `start.mjs` has it already, or knows how to do without."""
FETCHED = (".packed", ".zip", ".whl", ".asm.mjs")
"""How the names of the large files end that the interpreter needs."""
FILMS = {"en": "failover.svg", "ja": "failover-ja.svg"}
"""What there is to see meanwhile."""
VERSIONS = "from jupyterlite_pyodide_kernel.constants import *; print(PYODIDE_VERSION, PYODIDE_CDN_URL)"

Packages = dict[str, dict[str, Any]]


def main(argv: list[str] | None = None) -> int:
    """Build the site that the arguments ask for; CalledProcessError where a step fails."""
    parser = argparse.ArgumentParser(description="Build the JupyterLite site.")
    parser.add_argument("out", type=Path, help="the folder of the site; it is made anew")
    parser.add_argument("--work", type=Path, help="a folder to keep what is fetched in")
    options = parser.parse_args(argv)
    if shutil.which("npm") is None:
        parser.error("npm is needed: it brings the Python interpreter for the browser")
    with tempfile.TemporaryDirectory() as temporary:
        work = (options.work or Path(temporary)).resolve()
        work.mkdir(parents=True, exist_ok=True)
        build(options.out.resolve(), work)
    print(options.out)
    return 0


def build(out: Path, work: Path) -> None:
    """Build the site in `out`, with `work` for what is fetched on the way."""
    python = builder(work / "builder")
    version, site = output(python, "-c", VERSIONS).split()
    lite = work / "lite"
    shutil.rmtree(lite, ignore_errors=True)
    distribution = lite / "static" / "pyodide"
    shutil.copytree(interpreter(work, version), distribution)
    check_constraints(json.loads((distribution / LOCK).read_text(encoding="utf-8"))["packages"])
    distribute(distribution, work / "wheels", site)
    kernel = [each for each in (work / "builder" / KERNEL_WHEELS).glob("*.whl") if "widgets" not in each.name]
    run("node", str(HERE / "compact.mjs"), str(distribution), *map(str, sorted(kernel)))
    shutil.copy(HERE / "start.mjs", distribution)
    contents = lessons(lite / "contents")
    (lite / "jupyter-lite.json").write_text(json.dumps(settings()), encoding="utf-8")
    shutil.rmtree(out, ignore_errors=True)
    command = ["-m", "jupyterlite_core", "build", "--lite-dir", str(lite), "--contents", str(contents)]
    own = f"--LiteBuildConfig.federated_extensions={next((work / 'wheels').glob('hasim-*.whl'))}"
    run(python, *command, "--output-dir", str(out), "--apps", "lab", "--no-sourcemaps", own, cwd=lite)
    finish(out)


def finish(out: Path) -> None:
    """Have the page start the interpreter with `start.mjs`, and show `loading_screen.js` while it does."""
    patch_file(out / "jupyter-lite.json", "/pyodide/pyodide.mjs", "/pyodide/start.mjs")
    fetched = [path for path in (out / "static" / "pyodide").iterdir() if path.name.endswith(FETCHED)]
    files = [[path.relative_to(out).as_posix(), path.stat().st_size] for path in sorted(fetched)]
    shutil.copy(HERE / "loading_screen.js", out)
    patch_file(out / "loading_screen.js", "FILES = []", f"FILES = {json.dumps(files)}")
    for lang, film in FILMS.items():
        shutil.copy(ROOT / "docs" / "images" / film, out / f"failover-{lang}.svg")
    head = '<title>hasim</title>\n    <script src="../loading_screen.js"></script>'
    patch_file(out / "lab" / "index.html", "<title>JupyterLite</title>", head)


def patch_file(path: Path, old: str, new: str) -> None:
    """Replace `old` in a file; raise ValueError unless it occurs exactly once."""
    text = path.read_text(encoding="utf-8")
    if (count := text.count(old)) != 1:
        raise ValueError(f"expected one occurrence of {old!r} in {path}, found {count}")
    path.write_text(text.replace(old, new), encoding="utf-8")


def find_remote_packages(known: Packages) -> list[str]:
    """Return the libraries and those of their dependencies that the kernel does not already have."""
    return sorted(closure(LIBRARIES, known) - closure([*KERNEL, *requirements()], known))


def check_constraints(known: Packages) -> None:
    """Raise ValueError unless ``constraints.txt`` pins the libraries to the versions in Pyodide's lock file."""
    expected = {name: known[name]["version"] for name in find_remote_packages(known)}
    if pinned(CONSTRAINTS.read_text(encoding="utf-8")) != expected:
        pins = "\n".join(f"{name}=={version}" for name, version in expected.items())
        raise ValueError(f"{CONSTRAINTS} does not match Pyodide's lock file; it should contain:\n{pins}")


def settings() -> dict[str, Any]:
    """The page's settings: hasim is loaded with the kernel, and packages come from the lock file only."""
    kernel = {"disablePyPIFallback": True, "loadPyodideOptions": {"packages": PRESENT}}
    plugins = {"@jupyterlite/pyodide-kernel-extension:kernel": kernel}
    data = {"appName": "hasim", "exposeAppInBrowser": True, "hasimAutorun": True, "litePluginSettings": plugins}
    return {"jupyter-lite-schema-version": 0, "jupyter-config-data": data}


def builder(folder: Path) -> str:
    """The Python of a virtual environment that has what builds the site."""
    python = folder / ("Scripts" if sys.platform == "win32" else "bin") / "python"
    wanted = (HERE / "requirements.txt").read_text(encoding="utf-8")
    done = folder / "installed.txt"
    if not done.exists() or done.read_text(encoding="utf-8") != wanted:
        venv.create(folder, with_pip=True, clear=True)
        options = ["-q", "--no-compile", "--no-deps", "--require-hashes"]
        run(str(python), "-m", "pip", "install", *options, "-r", str(HERE / "requirements.txt"))
        done.write_text(wanted, encoding="utf-8")
    return str(python)


def interpreter(work: Path, version: str) -> Path:
    """Npm's package with Python for the browser, unpacked."""
    folder = work / f"pyodide-{version}"
    if not folder.exists():
        run("npm", "pack", "--silent", f"pyodide@{version}", cwd=work)
        with tarfile.open(work / f"pyodide-{version}.tgz") as packed:
            packed.extractall(work / "unpacking", filter="data")
        (work / "unpacking" / "package").rename(folder)
    return folder


def lessons(folder: Path) -> Path:
    """The lessons in both languages, without what was kept beside them."""
    for source in sorted((ROOT / "notebooks").glob("*/*.ipynb")):
        target = folder / source.relative_to(ROOT / "notebooks")
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(source, target)
    return folder


def distribute(folder: Path, wheels: Path, site: str) -> None:
    """Add the bundled wheels to `folder`, and point the libraries in its lock file to Pyodide's URL, `site`."""
    listed: dict[str, Any] = json.loads((folder / LOCK).read_text(encoding="utf-8"))
    known: Packages = listed["packages"]
    needed = requirements()
    local, remote = closure([*KERNEL, *needed], known), find_remote_packages(known)
    packages: Packages = {name: fetched(known[name], wheels, folder) for name in sorted(local)}
    packages |= {name: known[name] | {"file_name": f"{site}/{known[name]['file_name']}"} for name in remote}
    pins = pinned((ROOT / "binder" / "requirements.txt").read_text(encoding="utf-8"))
    for name in sorted(closure_of_widgets(needed) - packages.keys()):
        wheel = download(wheels, name, pins[name])
        packages[name] = described(wheel, WIDGETS.get(name, []), folder)
    packages["hasim"] = described(own_wheel(wheels), sorted(needed), folder)
    # In a subdirectory, the font is neither merged into the standard library nor prefetched.
    (folder / "fonts").mkdir()
    font = described(download(wheels, FONT_PACKAGE, pins[FONT_PACKAGE]), [], folder / "fonts")
    packages[FONT_PACKAGE] = font | {"file_name": f"fonts/{font['file_name']}"}
    for package in packages.values():
        package["depends"] = [name for each in package["depends"] if (name := plain(each)) in packages]
    listed["packages"] = packages
    (folder / LOCK).write_text(json.dumps(listed), encoding="utf-8")


def requirements() -> list[str]:
    """What hasim needs at run time, as far as the site brings it."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    names = [re.match(r"[\w-]+", line)[0].lower() for line in project["dependencies"]]  # type: ignore[index]
    return [name for name in names if name not in NOT_BUNDLED]


def closure(names: Iterable[str], known: Packages) -> set[str]:
    """Return the packages and their transitive dependencies, as far as the lock file lists them."""
    wanted, found = list(names), set()
    while wanted:
        name = wanted.pop()
        key = plain(name)
        if key not in found and key in known:
            found.add(key)
            wanted += known[key]["depends"]
    return found


def plain(name: str) -> str:
    """A package's name as the list has it."""
    return re.sub(r"[-_.]+", "-", name).lower()


def closure_of_widgets(needed: Iterable[str]) -> set[str]:
    """Hasim's requirements and what they need, as `WIDGETS` says."""
    found, wanted = set(), list(needed)
    while wanted:
        name = wanted.pop()
        if name not in found:
            found.add(name)
            wanted += WIDGETS.get(name, [])
    return found


def fetched(package: dict[str, Any], wheels: Path, folder: Path) -> dict[str, Any]:
    """A package of the interpreter's list, with its wheel from the package index.

    Pyodide may have built its wheel anew; then the one of the index, with a hash of its own, takes its place.
    """
    wheel = download(wheels, package["name"], package["version"])
    shutil.copyfile(wheel, folder / wheel.name)
    return package | {"file_name": wheel.name, "sha256": digest(wheel)}


def described(wheel: Path, depends: Iterable[str], folder: Path) -> dict[str, Any]:
    """An entry of the list for a pure wheel, which is put into the folder."""
    shutil.copyfile(wheel, folder / wheel.name)
    name, version = wheel.name.split("-")[:2]
    with ZipFile(wheel) as packed:
        tops = {
            each.split("/")[0] for each in packed.namelist() if each.count("/") == 1 and each.endswith("/__init__.py")
        }
    return {
        "name": plain(name),
        "version": version,
        "file_name": wheel.name,
        "install_dir": "site",
        "sha256": digest(wheel),
        "package_type": "package",
        "imports": sorted(each for each in tops if "/" not in each),
        "depends": list(depends),
        "unvendored_tests": False,
    }


def pinned(text: str) -> dict[str, str]:
    """The versions in a file of pins."""
    return dict(re.findall(r"^([\w-]+)==(\S+)", text, re.MULTILINE))


def download(wheels: Path, name: str, version: str) -> Path:
    """A pure wheel from the package index, unless it is there already."""
    wheels.mkdir(exist_ok=True)
    start = f"{re.sub(r'[-_.]+', '_', name)}-{version}-".lower()
    if not any(each.name.lower().startswith(start) for each in wheels.iterdir()):
        pure = ["--only-binary=:all:", "--python-version=3.14", "--platform=any", "--implementation=py", "--abi=none"]
        run(sys.executable, "-m", "pip", "download", "-q", "--no-deps", *pure, "-d", str(wheels), f"{name}=={version}")
    return next(each for each in sorted(wheels.iterdir()) if each.name.lower().startswith(start))


def own_wheel(wheels: Path) -> Path:
    """Hasim itself, from this folder."""
    for old in wheels.glob("hasim-*.whl"):
        old.unlink()
    run(sys.executable, "-m", "pip", "wheel", "-q", "--no-deps", "-w", str(wheels), str(ROOT))
    return next(wheels.glob("hasim-*.whl"))


def digest(path: Path) -> str:
    """The hash of a file."""
    return hashlib.sha256(path.read_bytes()).hexdigest()


def run(*command: str, cwd: Path | None = None) -> None:
    """Run a step; CalledProcessError where it fails."""
    subprocess.run(command, check=True, cwd=cwd)


def output(*command: str) -> str:
    """What a step prints."""
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


if __name__ == "__main__":
    sys.exit(main())
