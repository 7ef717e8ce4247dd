"""Heavy libraries are imported on first use. import-linter checks the layers (see pyproject.toml)."""

import subprocess
import sys

import pytest

HEAVY = ("matplotlib", "pandas", "numpy", "ipywidgets", "networkx", "IPython")


def loaded_by(statement: str) -> set[str]:
    code = f"import sys\n{statement}\nprint(' '.join(sys.modules))"
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    return set(done.stdout.split())


@pytest.mark.parametrize("statement", ["import hasim", "import hasim.cli", "import hasim.session"])
def test_the_core_loads_nothing_heavy(statement: str) -> None:
    assert loaded_by(statement) & set(HEAVY) == set()


def test_a_link_or_the_autosave_needs_no_simulated_world() -> None:
    assert not [
        name for name in loaded_by("import hasim, hasim.replay.autosave_journal") if name.startswith("hasim.linux")
    ]


def test_a_lesson_that_begins_loads_nothing_that_it_does_not_show() -> None:
    begin = "from hasim import Session; from hasim.lab import Board; Board(Session('tutorial'), autosave=False)"
    deferred = {"hasim.analysis", "hasim.course.registry", "hasim.tools.completion"}
    assert loaded_by(begin) & {"pandas", "networkx", "jinja2", "rich", *deferred} == set()
