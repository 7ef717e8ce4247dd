"""Build the JupyterLite site, which runs the lessons in a browser from static files.

    python binder/lite/build.py OUT [--work FOLDER]

Needs Python 3.14 or newer and npm. The script downloads JupyterLite (pinned in ``requirements.txt``), the Pyodide
version that JupyterLite names, and wheels in the versions of Pyodide's lock file or else of the Binder image.

The site serves everything that the live view needs. The browser downloads matplotlib and networkx after the first
cell, and pandas when a cell needs it, from Pyodide's distribution. It verifies them against the lock file's hashes.

FOLDER caches the downloads. It defaults to a temporary directory.
"""

import argparse
import hashlib
import json
import re
import runpy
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
"""The packages in Pyodide's lock file that the kernel needs."""
LIBRARIES = ("matplotlib", "networkx", "numpy", "pandas", "pillow")
"""The libraries that the browser downloads from Pyodide's distribution."""
FONT_PACKAGE = "matplotlib-fontja"
"""The Japanese font package, which the site serves because Pyodide's distribution lacks it."""
AUTHORING_PACKAGES = ("jsonschema", "mdit-py-plugins", "nbformat")
"""Requirements that only ``hasim build`` and ``hasim new`` use."""
NOT_BUNDLED = ("babel", "jupyter-server", "jupyterlab", "openpyxl", FONT_PACKAGE, *AUTHORING_PACKAGES, *LIBRARIES)
"""Requirements that are not loaded when the kernel starts."""
OPTIONAL_EXTENSIONS = ("markupsafe",)
"""Packages without a pure-Python wheel whose C extension is optional. ``compact.mjs`` removes the extension."""
CONSTRAINTS = HERE / "constraints.txt"
UNLISTED = {
    "anywidget": ["ipywidgets", "psygnal", "typing-extensions"],
    "ipywidgets": ["comm", "jupyterlab-widgets", "traitlets", "ipython"],
    "markdown-it-py": ["mdurl"],
}
"""Maps each wheel that is missing from Pyodide's lock file to its dependencies."""
LOCK = "pyodide-lock.json"
KERNEL_WHEELS = "share/jupyter/labextensions/@jupyterlite/pyodide-kernel-extension/static/pypi"
"""The directory in the build environment that contains the wheels shipped with the kernel."""
PRELOADED = ["hasim", "micropip", "piplite", "ipykernel", "comm", "pyodide-kernel", "jedi", "ipython"]
"""Packages that the kernel must not fetch, because ``start.mjs`` has loaded or replaced them."""
PREFETCHED_SUFFIXES = (".packed", ".zip", ".whl", ".asm.mjs")
"""The suffixes of the large files that the loading screen prefetches."""
PRINT_VERSIONS = "from jupyterlite_pyodide_kernel.constants import *; print(PYODIDE_VERSION, PYODIDE_CDN_URL)"

Packages = dict[str, dict[str, Any]]


def main(argv: list[str] | None = None) -> int:
    """Build the site. Raise CalledProcessError if a step fails."""
    parser = argparse.ArgumentParser(description="Build the JupyterLite site.")
    parser.add_argument("out", type=Path, help="the output directory, which is replaced")
    parser.add_argument("--work", type=Path, help="a directory for cached downloads")
    options = parser.parse_args(argv)
    if shutil.which("npm") is None:
        parser.error("npm is required to download Pyodide")
    with tempfile.TemporaryDirectory() as temporary:
        work = (options.work or Path(temporary)).resolve()
        work.mkdir(parents=True, exist_ok=True)
        build(options.out.resolve(), work)
    print(options.out)
    return 0


def build(out: Path, work: Path) -> None:
    """Build the site in `out`, and cache downloads in `work`."""
    python = create_build_environment(work / "builder")
    version, cdn_url = read_output(python, "-c", PRINT_VERSIONS).split()
    lite = work / "lite"
    shutil.rmtree(lite, ignore_errors=True)
    distribution = lite / "static" / "pyodide"
    shutil.copytree(download_pyodide(work, version), distribution)
    check_constraints(json.loads((distribution / LOCK).read_text(encoding="utf-8"))["packages"])
    add_packages(distribution, work / "wheels", cdn_url)
    kernel_wheels = [wheel for wheel in (work / "builder" / KERNEL_WHEELS).glob("*.whl") if "widgets" not in wheel.name]
    run("node", str(HERE / "compact.mjs"), str(distribution), *map(str, sorted(kernel_wheels)))
    shutil.copy(HERE / "start.mjs", distribution)
    contents = copy_lessons(lite / "contents")
    (lite / "jupyter-lite.json").write_text(json.dumps(build_settings()), encoding="utf-8")
    shutil.rmtree(out, ignore_errors=True)
    command = ["-m", "jupyterlite_core", "build", "--lite-dir", str(lite), "--contents", str(contents)]
    extension = f"--LiteBuildConfig.federated_extensions={next((work / 'wheels').glob('hasim-*.whl'))}"
    run(python, *command, "--output-dir", str(out), "--apps", "lab", "--no-sourcemaps", extension, cwd=lite)
    patch_site(out)


def patch_site(out: Path) -> None:
    """Patch the page to start Pyodide with ``start.mjs`` and to show ``loading_screen.js`` while it loads."""
    patch_file(out / "jupyter-lite.json", "/pyodide/pyodide.mjs", "/pyodide/start.mjs")
    large_files = [path for path in (out / "static" / "pyodide").iterdir() if path.name.endswith(PREFETCHED_SUFFIXES)]
    files = [[path.relative_to(out).as_posix(), path.stat().st_size] for path in sorted(large_files)]
    shutil.copy(HERE / "loading_screen.js", out)
    patch_file(out / "loading_screen.js", "FILES = []", f"FILES = {json.dumps(files)}")
    for animation in (ROOT / "docs" / "images").glob("failover-*.webp"):
        shutil.copy(animation, out)
    head = '<title>hasim</title>\n    <script src="../loading_screen.js"></script>'
    patch_file(out / "lab" / "index.html", "<title>JupyterLite</title>", head)


def patch_file(path: Path, old: str, new: str) -> None:
    """Replace `old` with `new` in a file. Raise ValueError unless `old` occurs exactly once."""
    text = path.read_text(encoding="utf-8")
    if (count := text.count(old)) != 1:
        raise ValueError(f"expected one occurrence of {old!r} in {path}, found {count}")
    path.write_text(text.replace(old, new), encoding="utf-8")


def find_remote_packages(known: Packages) -> list[str]:
    """Return the libraries and their dependencies, excluding the packages that the kernel already has."""
    return sorted(resolve_dependencies(LIBRARIES, known) - resolve_dependencies([*KERNEL, *read_requirements()], known))


def check_constraints(known: Packages) -> None:
    """Raise ValueError unless ``constraints.txt`` pins the libraries to the versions in Pyodide's lock file."""
    expected = {name: known[name]["version"] for name in find_remote_packages(known)}
    if parse_pins(CONSTRAINTS.read_text(encoding="utf-8")) != expected:
        pins = "\n".join(f"{name}=={version}" for name, version in expected.items())
        raise ValueError(f"{CONSTRAINTS} does not match Pyodide's lock file; it should contain:\n{pins}")


def build_settings() -> dict[str, Any]:
    """Return the JupyterLite settings that load hasim with the kernel and install packages only from the lock file."""
    kernel = {"disablePyPIFallback": True, "loadPyodideOptions": {"packages": PRELOADED}}
    plugins = {"@jupyterlite/pyodide-kernel-extension:kernel": kernel}
    options = {"hasimAutorun": True, "hasimLite": True}
    data = {"appName": "hasim", "exposeAppInBrowser": True, "litePluginSettings": plugins, **options}
    overrides = ROOT / "hasim" / "cli" / "settings" / "labconfig" / "default_setting_overrides.json"
    data["settingsOverrides"] = json.loads(overrides.read_text(encoding="utf-8"))
    return {"jupyter-lite-schema-version": 0, "jupyter-config-data": data}


def create_build_environment(folder: Path) -> str:
    """Create the build environment if necessary and return its Python executable."""
    python = folder / ("Scripts" if sys.platform == "win32" else "bin") / "python"
    requirements = (HERE / "requirements.txt").read_text(encoding="utf-8")
    stamp = folder / "installed.txt"
    if not stamp.exists() or stamp.read_text(encoding="utf-8") != requirements:
        venv.create(folder, with_pip=True, clear=True)
        options = ["-q", "--no-compile", "--no-deps", "--require-hashes"]
        run(str(python), "-m", "pip", "install", *options, "-r", str(HERE / "requirements.txt"))
        stamp.write_text(requirements, encoding="utf-8")
    return str(python)


def download_pyodide(work: Path, version: str) -> Path:
    """Download and unpack Pyodide's npm package."""
    folder = work / f"pyodide-{version}"
    if not folder.exists():
        run("npm", "pack", "--silent", f"pyodide@{version}", cwd=work)
        staging = work / "unpacking"
        staging.mkdir(exist_ok=True)
        # The package has no subdirectories. Avoid extractall(), whose safety filters are missing from Debian 12's
        # Python.
        with tarfile.open(work / f"pyodide-{version}.tgz") as archive:
            for member in filter(tarfile.TarInfo.isfile, archive):
                (staging / Path(member.name).name).write_bytes(archive.extractfile(member).read())
        staging.rename(folder)
    return folder


def copy_lessons(folder: Path) -> Path:
    """Copy the lesson notebooks to `folder`, without their previews."""
    remove_previews = runpy.run_path(str(ROOT / "hasim" / "course" / "lessons" / "previews.py"))["remove_previews"]
    for source in sorted((ROOT / "notebooks").glob("*/*.ipynb")):
        target = folder / source.relative_to(ROOT / "notebooks")
        target.parent.mkdir(parents=True, exist_ok=True)
        notebook = remove_previews(json.loads(source.read_bytes()))
        target.write_text(json.dumps(notebook, ensure_ascii=False), encoding="utf-8")
    return folder


def add_packages(folder: Path, wheels: Path, site: str) -> None:
    """Add the bundled wheels to `folder`, and update its lock file to load the libraries from the URL `site`."""
    lock: dict[str, Any] = json.loads((folder / LOCK).read_text(encoding="utf-8"))
    known: Packages = lock["packages"]
    needed = read_requirements()
    local, remote = resolve_dependencies([*KERNEL, *needed], known), find_remote_packages(known)
    unlisted = sorted(resolve_unlisted_dependencies(needed) - {*local, *remote})
    pins = parse_pins((ROOT / "binder" / "requirements.txt").read_text(encoding="utf-8"))
    versions = {name: known[name]["version"] for name in local}
    versions |= {name: pins[name] for name in (*unlisted, FONT_PACKAGE)}
    files = download(wheels, versions)
    packages: Packages = {name: add_listed_package(known[name], files[name], folder) for name in sorted(local)}
    packages |= {name: known[name] | {"file_name": f"{site}/{known[name]['file_name']}"} for name in remote}
    for name in unlisted:
        packages[name] = add_wheel(files[name], UNLISTED.get(name, []), folder)
    packages["hasim"] = add_wheel(build_own_wheel(wheels), sorted(needed), folder)
    # Keep the font in a subdirectory so that it is neither merged into the standard library nor prefetched.
    (folder / "fonts").mkdir()
    font = add_wheel(files[FONT_PACKAGE], [], folder / "fonts")
    packages[FONT_PACKAGE] = font | {"file_name": f"fonts/{font['file_name']}"}
    for package in packages.values():
        package["depends"] = [
            name for dependency in package["depends"] if (name := normalize_name(dependency)) in packages
        ]
    lock["packages"] = packages
    (folder / LOCK).write_text(json.dumps(lock), encoding="utf-8")


def read_requirements() -> list[str]:
    """Return the runtime requirements of hasim that the site bundles."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    names = [re.match(r"[\w-]+", line)[0].lower() for line in project["dependencies"]]  # type: ignore[index]
    return [name for name in names if name not in NOT_BUNDLED]


def resolve_dependencies(names: Iterable[str], known: Packages) -> set[str]:
    """Return the given packages and their transitive dependencies, omitting any that are not in the lock file."""
    pending, visited = list(names), set()
    while pending:
        name = pending.pop()
        key = normalize_name(name)
        if key not in visited and key in known:
            visited.add(key)
            pending += known[key]["depends"]
    return visited


def normalize_name(name: str) -> str:
    """Normalize a package name."""
    return re.sub(r"[-_.]+", "-", name).lower()


def resolve_unlisted_dependencies(needed: Iterable[str]) -> set[str]:
    """Return the packages and their transitive dependencies according to `UNLISTED`."""
    visited, pending = set(), list(needed)
    while pending:
        name = pending.pop()
        if name not in visited:
            visited.add(name)
            pending += UNLISTED.get(name, [])
    return visited


def add_listed_package(package: dict[str, Any], wheel: Path, folder: Path) -> dict[str, Any]:
    """Copy the wheel of a package in the lock file to `folder`, and return its entry with an updated hash."""
    shutil.copyfile(wheel, folder / wheel.name)
    return package | {"file_name": wheel.name, "sha256": compute_sha256(wheel)}


def add_wheel(wheel: Path, depends: Iterable[str], folder: Path) -> dict[str, Any]:
    """Copy a pure-Python wheel to `folder` and return its lock file entry."""
    shutil.copyfile(wheel, folder / wheel.name)
    name, version = wheel.name.split("-")[:2]
    with ZipFile(wheel) as archive:
        modules = {
            path.split("/")[0] for path in archive.namelist() if path.count("/") == 1 and path.endswith("/__init__.py")
        }
    return {
        "name": normalize_name(name),
        "version": version,
        "file_name": wheel.name,
        "install_dir": "site",
        "sha256": compute_sha256(wheel),
        "package_type": "package",
        "imports": sorted(path for path in modules if "/" not in path),
        "depends": list(depends),
        "unvendored_tests": False,
    }


def parse_pins(text: str) -> dict[str, str]:
    """Parse a file of pinned requirements."""
    return dict(re.findall(r"^([\w-]+)==(\S+)", text, re.MULTILINE))


def download(wheels: Path, versions: dict[str, str]) -> dict[str, Path]:
    """Return the wheel of each package, downloading those that are not cached. `versions` maps names to versions."""
    wheels.mkdir(exist_ok=True)
    missing: dict[str, list[str]] = {}
    for name, version in versions.items():
        if not find_wheels(wheels, name, version):
            platform = "manylinux_2_28_x86_64" if normalize_name(name) in OPTIONAL_EXTENSIONS else "any"
            missing.setdefault(platform, []).append(f"{name}=={version}")
    for platform, requirements in missing.items():
        options = ["-q", "--no-deps", "--only-binary=:all:", "--python-version=3.14", f"--platform={platform}"]
        run(sys.executable, "-m", "pip", "download", *options, "-d", str(wheels), *requirements)
    return {name: find_wheels(wheels, name, version)[0] for name, version in versions.items()}


def find_wheels(wheels: Path, name: str, version: str) -> list[Path]:
    """Return the cached wheels of one version of a package."""
    prefix = f"{re.sub(r'[-_.]+', '_', name)}-{version}-".lower()
    return sorted(path for path in wheels.iterdir() if path.name.lower().startswith(prefix))


def build_own_wheel(wheels: Path) -> Path:
    """Build the hasim wheel."""
    for old in wheels.glob("hasim-*.whl"):
        old.unlink()
    run(sys.executable, "-m", "pip", "wheel", "-q", "--no-deps", "-w", str(wheels), str(ROOT))
    return next(wheels.glob("hasim-*.whl"))


def compute_sha256(path: Path) -> str:
    """Return the SHA-256 hash of a file."""
    return hashlib.sha256(path.read_bytes()).hexdigest()


def run(*command: str, cwd: Path | None = None) -> None:
    """Run a command and raise CalledProcessError if it fails."""
    subprocess.run(command, check=True, cwd=cwd)


def read_output(*command: str) -> str:
    """Run a command and return its standard output."""
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


if __name__ == "__main__":
    sys.exit(main())
