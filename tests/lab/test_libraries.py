"""Tests for the library status on CPython. The download itself is tested in test_lite.py."""

import asyncio
import inspect
import json
import re
import sys

import pytest

from hasim.lab import libraries
from hasim.lab.board import Board
from hasim.lab.libraries import LIBRARY_USE, get_plot_status
from hasim.session import Session
from tests.support import ROOT


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_status_names_only_missing_library(monkeypatch: pytest.MonkeyPatch, lang: str) -> None:
    assert get_plot_status(lang) == ""
    monkeypatch.setitem(sys.modules, "networkx", None)
    assert "networkx" in get_plot_status(lang)
    assert "pandas" not in get_plot_status(lang)


@pytest.mark.parametrize("cls", [Session, Board])
def test_methods_that_return_library_objects_wait_for_download(cls: type) -> None:
    names = [
        name
        for name, member in inspect.getmembers(cls)
        if inspect.isfunction(function := getattr(member, "fget", member))
        and not name.startswith("_")
        and re.search(r"\b(pd|nx)\.|Axes|Figure|Plot", str(function.__annotations__.get("return")))
    ]
    assert names
    assert [name for name in names if not LIBRARY_USE.search(f"value.{name}()")] == []


def test_call_from_extension_does_not_wait_for_download(monkeypatch: pytest.MonkeyPatch) -> None:
    script = (ROOT / "frontend" / "src" / "extension" / "connection.ts").read_text(encoding="utf-8")
    call = script.partition("function formatCall")[2].split("`")[1]
    downloads: list[str] = []
    monkeypatch.setattr(libraries, "_start_download", lambda: asyncio.sleep(0, downloads.append("started")))
    asyncio.run(libraries.prepare_cell(call + "session.plot"))
    assert downloads == []
    asyncio.run(libraries.prepare_cell("session.plot"))
    assert downloads == ["started"]


def test_first_lesson_cell_does_not_wait_for_download() -> None:
    paths = sorted(ROOT.glob("notebooks/*/[0-9]*.ipynb"))
    assert paths
    for path in paths:
        cells = json.loads(path.read_text(encoding="utf-8"))["cells"]
        first = next((cell for cell in cells if cell["cell_type"] == "code"), {"source": []})
        assert not LIBRARY_USE.search("".join(first["source"])), path
