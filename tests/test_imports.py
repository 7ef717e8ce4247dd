"""Tests that heavy libraries are imported lazily. import-linter checks the layers (see pyproject.toml)."""

import subprocess
import sys

import pytest

pytestmark = pytest.mark.slow

HEAVY = ("matplotlib", "pandas", "numpy", "ipywidgets", "networkx", "IPython")


def list_imported_modules(statement: str) -> set[str]:
    code = f"import sys\n{statement}\nprint(' '.join(sys.modules))"
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    return set(done.stdout.split())


@pytest.mark.parametrize("statement", ["import hasim", "import hasim.cli", "import hasim.session"])
def test_core_imports_no_heavy_libraries(statement: str) -> None:
    assert list_imported_modules(statement) & set(HEAVY) == set()


def test_command_line_starts_without_scheduler() -> None:
    assert "hasim.core.scheduler" not in list_imported_modules("import hasim.cli")


def test_autosave_does_not_import_simulator() -> None:
    assert not [
        name
        for name in list_imported_modules("import hasim, hasim.replay.files.autosave_journal")
        if name.startswith("hasim.simulator.linux")
    ]


def test_creating_board_defers_unused_imports() -> None:
    begin = "from hasim import Session; from hasim.lab import Board; Board(Session('tutorial'), autosave=False)"
    deferred = {"hasim.analysis", "hasim.course.lessons.registry", "hasim.simulator.tools.completion"}
    assert list_imported_modules(begin) & {"pandas", "networkx", "jinja2", "rich", *deferred} == set()


def test_first_board_of_a_lesson_defers_feedback_and_projects() -> None:
    imported = list_imported_modules("import hasim.lab.kernel, hasim.lab.magics.predict, hasim.lab.lesson.exercise")
    assert imported & {"hasim.course.questions.feedback", "hasim.lab.lesson.project_panel"} == set()


@pytest.mark.exhaustive
def test_english_plots_need_neither_pandas_nor_japanese_font() -> None:
    """JupyterLite does not download them for a plot."""
    list_imported_modules("""
sys.modules.update(pandas=None, matplotlib_fontja=None)
import warnings, matplotlib
from hasim import Session
from hasim.plotting.accessor import PLOT_KINDS
matplotlib.use("agg")
warnings.filterwarnings("error", "Glyph .* missing")
session = Session("tutorial")
session.kill("httpd")
for figure in (session.plot(), *(session.plot(kind).figure for kind in PLOT_KINDS)):
    figure.canvas.draw()
""")
