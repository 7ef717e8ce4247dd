"""Tests for the library status on CPython. The download itself is tested in test_lite.py."""

import asyncio
import inspect
import json
import re
import sys
from collections.abc import Iterator
from types import SimpleNamespace

import pytest

from hasim.i18n import translate
from hasim.lab import libraries
from hasim.lab.board import Board
from hasim.lab.lesson.recorder import open_shell
from hasim.lab.libraries import FONT_PACKAGE, PLOT_LIBRARIES, get_plot_status, list_required_packages
from hasim.session import Session
from tests.support import ROOT


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_status_names_only_missing_library(monkeypatch: pytest.MonkeyPatch, lang: str) -> None:
    assert get_plot_status(lang) == ""
    monkeypatch.setitem(sys.modules, "networkx", None)
    assert "networkx" in get_plot_status(lang)
    assert "matplotlib" not in get_plot_status(lang)


@pytest.mark.parametrize("cls", [Session, Board])
def test_methods_that_return_library_objects_wait_for_download(cls: type) -> None:
    names = [
        name
        for name, member in inspect.getmembers_static(cls)
        if inspect.isfunction(function := getattr(member, "fget", member))
        and not name.startswith("_")
        and re.search(r"\b(pd|nx)\.|Axes|Figure|Plot", str(function.__annotations__.get("return")))
    ]
    assert names
    assert [name for name in names if not list_required_packages(f"value.{name}()")] == []


@pytest.fixture
def lite(monkeypatch: pytest.MonkeyPatch) -> Iterator[SimpleNamespace]:
    """A kernel in which every download fails, with a list of the requested packages and a function that runs a cell."""
    requested: list[str] = []

    async def load(names: list[str]) -> None:
        requested.extend(names)

    async def run(source: str) -> None:
        await libraries.prepare_cell(source)
        shell.run_cell(source)
        await asyncio.sleep(0)

    for name, value in {"_load_packages": load, "_downloads": {}, "_plot_packages": set(PLOT_LIBRARIES)}.items():
        monkeypatch.setattr(libraries, name, value)
    monkeypatch.setenv("HASIM_LANG", "en")
    with open_shell() as shell:
        yield SimpleNamespace(requested=requested, run=lambda source: asyncio.run(run(source)))


@pytest.mark.parametrize(
    ("lang", "source", "expected"),
    [
        ("en", "session.plot()", {*PLOT_LIBRARIES}),
        ("en", "session.plot.scores()", {*PLOT_LIBRARIES}),
        ("en", "session.scores()", {"pandas"}),
        ("en", "session.plot(lang='ja')", {*PLOT_LIBRARIES, FONT_PACKAGE}),
        ("en", "session.plot(title='配置')", {*PLOT_LIBRARIES, FONT_PACKAGE}),
        ("ja", "session.plot()", {*PLOT_LIBRARIES, FONT_PACKAGE}),
        ("ja", "%%on node1\ncat a.plot", set()),
    ],
)
def test_cell_downloads_only_what_it_needs(
    lite: SimpleNamespace, monkeypatch: pytest.MonkeyPatch, lang: str, source: str, expected: set[str]
) -> None:
    monkeypatch.setenv("HASIM_LANG", lang)
    asyncio.run(libraries.prepare_cell(source))
    assert set(lite.requested) == expected


@pytest.mark.slow
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_failed_download_shows_message_instead_of_traceback(
    lite: SimpleNamespace, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], lang: str
) -> None:
    monkeypatch.setenv("HASIM_LANG", lang)
    for name in ("networkx", "pandas"):
        monkeypatch.setitem(sys.modules, name, None)
    for source, message in [
        ("import networkx", get_plot_status(lang)),
        ("__import__('pan' + 'das')", translate("libraries.run_again", lang, name="pandas")),
        ("__import__('pan' + 'das')", translate("libraries.table_download_failed", lang)),
    ]:
        lite.run(source)
        assert capsys.readouterr().out == f"{message}\n"
    lite.run("import no_such_module")
    assert "Traceback" in capsys.readouterr().out


def test_failed_font_download_shows_message_instead_of_traceback(
    lite: SimpleNamespace, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("HASIM_LANG", "ja")
    monkeypatch.setitem(sys.modules, "matplotlib_fontja", None)
    lite.run("import matplotlib_fontja; session.plot")
    assert capsys.readouterr().out == translate("libraries.download_failed", "ja", names=FONT_PACKAGE) + "\n"


def test_call_from_extension_does_not_wait_for_download(lite: SimpleNamespace) -> None:
    asyncio.run(libraries.prepare_cell(libraries.EXTENSION_CALL_PREFIX + "session.plot"))
    assert lite.requested == []


def test_first_lesson_cell_does_not_wait_for_download() -> None:
    paths = sorted(ROOT.glob("notebooks/*/[0-9]*.ipynb"))
    assert paths
    for path in paths:
        cells = json.loads(path.read_text(encoding="utf-8"))["cells"]
        first = next((cell for cell in cells if cell["cell_type"] == "code"), {"source": []})
        assert not list_required_packages("".join(first["source"])), path
