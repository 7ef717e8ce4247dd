"""Imports go downhill: a package knows only those below it in the list of docs/design.md."""

from __future__ import annotations

import ast
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest

import hasim

PACKAGE = Path(hasim.__file__).parent
ROOMS = (
    ("cli",),
    ("lab",),
    ("course",),
    ("export", "plotting", "views"),
    ("check",),
    ("intake",),
    ("session",),
    ("explain",),
    ("tools",),
    ("pacemaker",),
    ("linux",),
    ("cib",),
    ("text", "host"),
)
LEVEL = {name: -level for level, names in enumerate(ROOMS) for name in names}
MODULES = sorted(path for path in PACKAGE.rglob("*.py") if path.parent != PACKAGE or path.stem != "__init__")
HEAVY = ("matplotlib", "pandas", "numpy", "ipywidgets", "networkx", "IPython")
ON_THE_HOST = {"cli", "lab", "course/grader"}
"""Who may read and write real files: the command, the lab's launcher, and the process that grades one learner."""
FACADE_IMPORTS = {"intake", "views", "plotting"}
"""`Session` is also the public facade: `from_config`, the graphs and `plot` import these packages on first use."""
MOST_MODULES = 24
"""Modules in one folder; a larger one is divided."""


def room(path: Path) -> str:
    return path.relative_to(PACKAGE).parts[0].removesuffix(".py")


def imported(path: Path) -> set[str]:
    """The packages that a module imports, at its top or inside a function; what only a type checker sees counts too."""
    found = set()
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        names: list[str] = []
        if isinstance(node, ast.Import):
            names = [alias.name for alias in node.names]
        elif isinstance(node, ast.ImportFrom) and node.module == "hasim":
            names = [f"hasim.{alias.name}" for alias in node.names]
        elif isinstance(node, ast.ImportFrom) and node.level == 0:
            names = [node.module or ""]
        elif isinstance(node, ast.ImportFrom):
            pytest.fail(f"{path}: relative import; packages are named in full")
        found |= {name.split(".")[1] for name in names if name.startswith("hasim.")}
    return found & LEVEL.keys()


def test_every_package_is_in_the_list() -> None:
    assert {room(path) for path in MODULES} == LEVEL.keys()


def test_no_folder_is_crowded() -> None:
    counts = Counter(path.parent.relative_to(PACKAGE).as_posix() for path in MODULES if path.stem != "__init__")
    assert {folder: count for folder, count in counts.items() if count > MOST_MODULES} == {}


def test_imports_go_downhill() -> None:
    for path in MODULES:
        names = imported(path) - (FACADE_IMPORTS if path == PACKAGE / "session" / "session.py" else set())
        assert {name for name in names if LEVEL[name] > LEVEL[room(path)]} == set(), path
        if "host" in names:
            assert {room(path), path.relative_to(PACKAGE).with_suffix("").as_posix()} & ON_THE_HOST, path


def loaded_by(statement: str) -> set[str]:
    code = f"import sys\n{statement}\nprint(' '.join(sys.modules))"
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    return set(done.stdout.split())


@pytest.mark.parametrize("statement", ["import hasim", "import hasim.cli", "import hasim.session.session"])
def test_the_core_loads_nothing_heavy(statement: str) -> None:
    assert loaded_by(statement) & set(HEAVY) == set()


def test_a_link_or_the_autosave_needs_no_simulated_world() -> None:
    assert not [name for name in loaded_by("import hasim, hasim.session.journal") if name.startswith("hasim.linux")]


def test_a_lesson_that_begins_loads_nothing_that_it_does_not_show() -> None:
    begin = "from hasim import Session; from hasim.lab import Board; Board(Session('tutorial'), autosave=False)"
    assert loaded_by(begin) & {"pandas", "networkx"} == set()
