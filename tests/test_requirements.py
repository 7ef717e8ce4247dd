"""Tests that every imported distribution is declared as a direct dependency."""

import ast
import re
import sys
import tomllib
from collections.abc import Iterator
from functools import cache
from importlib.metadata import packages_distributions
from pathlib import Path

import pytest

from tests.support import ROOT

pytestmark = pytest.mark.packaging

REAL_PROGRAM_PACKAGES = {"crmsh", "pcs"}
"""Packages imported by the scripts that run under a real program's interpreter."""
NAME = re.compile(r"[\w.-]+")


def normalize_name(name: str) -> str:
    """Return the normalized name of a distribution."""
    return re.sub(r"[-_.]+", "-", name).lower()


def list_declared(*extras: str) -> set[str]:
    """Return the distributions that pyproject.toml requires at run time and for the given extras."""
    project = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    wanted = [*project["dependencies"]]
    for extra in extras:
        wanted += project["optional-dependencies"][extra]
    return {normalize_name(found[0]) for requirement in wanted if (found := NAME.match(requirement))}


def iter_imports(path: Path) -> Iterator[str]:
    """Yield the top-level module names that a file imports, including imports through ``importorskip``."""
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.Import):
            yield from (alias.name.partition(".")[0] for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.level == 0 and node.module:
            yield node.module.partition(".")[0]
        elif isinstance(node, ast.Call) and getattr(node.func, "attr", "") == "importorskip":
            yield ast.literal_eval(node.args[0]).partition(".")[0]


def is_project_module(name: str, importer: Path) -> bool:
    """Return whether a module is in the project root or in the same folder as the importing script."""
    return (ROOT / name).is_dir() or importer.with_name(f"{name}.py").exists()


@cache
def map_distributions() -> dict[str, set[str]]:
    """Map each import name to the installed distributions that provide it."""
    return {name: {normalize_name(each) for each in found} for name, found in packages_distributions().items()}


def find_undeclared(folder: str, *extras: str) -> list[str]:
    """Return a ``FILE: NAME`` entry for each third-party import that is not declared as a dependency."""
    available = list_declared(*extras)
    return [
        f"{path.relative_to(ROOT).as_posix()}: {name}"
        for path in sorted((ROOT / folder).rglob("*.py"))
        for name in sorted(set(iter_imports(path)) - sys.stdlib_module_names - REAL_PROGRAM_PACKAGES)
        if not is_project_module(name, path) and not map_distributions().get(name, {normalize_name(name)}) & available
    ]


def test_package_imports_are_declared() -> None:
    assert "distributed" in list_declared("dask")
    # This is the only import of an optional dependency.
    assert find_undeclared("hasim") == ["hasim/cli/process_pool.py: distributed"]


@pytest.mark.parametrize("folder", ["tests", "benchmarks", "docs", "binder", "scripts"])
def test_development_imports_are_declared(folder: str) -> None:
    assert [] == find_undeclared(folder, "dask", "docs", "hub", "test", "lint", "dev")
