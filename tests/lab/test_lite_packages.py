"""Tests for the packages that the JupyterLite site bundles or downloads from Pyodide's distribution."""

import json
import tomllib
from importlib.util import module_from_spec, spec_from_file_location
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import pytest
from packaging.requirements import Requirement

from hasim.lab import libraries
from tests.support import ROOT

SITE = "https://packages.example/full"
NEEDS = {"matplotlib": ["numpy", "packaging", "pillow"], "pandas": ["numpy", "six"], "micropip": ["packaging"]}
BINARY = {"numpy", "matplotlib", "pandas", "pillow"}


def load_build_script() -> Any:
    spec = spec_from_file_location("build", ROOT / "binder" / "lite" / "build.py")
    assert spec is not None
    assert spec.loader is not None
    module = module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def create_lock(build: Any) -> dict[str, Any]:
    """Return the packages of a mock lock file, including one that is not needed."""
    names = {*build.KERNEL, *build.LIBRARIES, *NEEDS, "pillow", "six", "scipy"}
    tags = {name: "cp314-cp314-wasm32" if name in BINARY else "py3-none-any" for name in names}
    return {
        name: {"name": name, "version": "1", "file_name": f"{name}-1-{tags[name]}.whl", "sha256": f"of {name}",
               "depends": NEEDS.get(name, [])}
        for name in names
    }  # fmt: skip


@pytest.fixture
def build(monkeypatch: pytest.MonkeyPatch) -> Any:
    """The build script module, patched with a mock index that has a pure-Python wheel for every package."""
    module = load_build_script()

    def create_wheel(wheels: Path, name: str, version: str) -> Path:
        wheels.mkdir(exist_ok=True)
        path = wheels / f"{name.replace('-', '_')}-{version}-py3-none-any.whl"
        ZipFile(path, "w").close()
        return path

    def download(wheels: Path, versions: dict[str, str]) -> dict[str, Path]:
        return {name: create_wheel(wheels, name, version) for name, version in versions.items()}

    monkeypatch.setattr(module, "download", download)
    monkeypatch.setattr(module, "build_own_wheel", lambda wheels: create_wheel(wheels, "hasim", "1"))
    return module


def test_libraries_come_from_pyodide_distribution(build: Any, tmp_path: Path) -> None:
    known = create_lock(build)
    (tmp_path / build.LOCK).write_text(json.dumps({"packages": known}), encoding="utf-8")
    build.add_packages(tmp_path, tmp_path / "wheels", SITE)
    packages = json.loads((tmp_path / build.LOCK).read_text(encoding="utf-8"))["packages"]
    remote = {name: entry for name, entry in packages.items() if "://" in entry["file_name"]}
    assert set(remote) == {*BINARY, "networkx", "six"}
    for name, entry in remote.items():
        assert (entry["file_name"], entry["sha256"]) == (f"{SITE}/{known[name]['file_name']}", f"of {name}")
    for name in packages.keys() - remote.keys():
        wheel = tmp_path / packages[name]["file_name"]
        assert packages[name]["sha256"] == build.compute_sha256(wheel)
    assert {name for entry in packages.values() for name in entry["depends"]} <= packages.keys()
    assert build.resolve_dependencies(["hasim"], packages).isdisjoint({*remote, libraries.FONT_PACKAGE})
    assert {*libraries.LIBRARIES, libraries.FONT_PACKAGE} <= packages.keys()
    assert "scipy" not in packages


def test_constraints_must_match_lock_file(build: Any, tmp_path: Path) -> None:
    known = create_lock(build)
    build.CONSTRAINTS = tmp_path / "constraints.txt"
    build.CONSTRAINTS.write_text("".join(f"{name}==1\n" for name in (*BINARY, "networkx", "six")), encoding="utf-8")
    build.check_constraints(known)
    known["pillow"]["version"] = "2"
    with pytest.raises(ValueError, match="pillow==2"):
        build.check_constraints(known)


def test_requirements_allow_pyodide_versions(build: Any) -> None:
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    specifiers = {requirement.name: requirement.specifier for requirement in map(Requirement, project["dependencies"])}
    pins = build.parse_pins(build.CONSTRAINTS.read_text(encoding="utf-8"))
    for name in build.LIBRARIES:
        assert pins[name] in specifiers[name], name


@pytest.mark.parametrize("text", ["other", "old old"])
def test_patch_must_match_exactly_once(build: Any, tmp_path: Path, text: str) -> None:
    path = tmp_path / "index.html"
    path.write_text(text, encoding="utf-8")
    with pytest.raises(ValueError, match="expected one occurrence"):
        build.patch_file(path, "old", "new")
    assert path.read_text(encoding="utf-8") == text
