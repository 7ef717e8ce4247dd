"""Tests for importing the plotting libraries in short steps."""

import asyncio
import sys
from collections.abc import Iterator
from importlib.machinery import SourceFileLoader
from importlib.util import find_spec
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import AsyncMock, Mock

import pytest

from hasim.lab import libraries, preload

SOURCES = {
    "__init__": "from . import first\nimport big.inner.second\ndef later():\n    import big.unused",
    "first": "import sys, big.namespace.last\nif not sys.path:\n    import big.invalid, no_such_module.part",
    "inner/__init__": "",
    "inner/second": "from ..third import *",
    "third": "from big import first",
    "namespace/last": "",
    "invalid": "(",
    "unused": "",
}


@pytest.fixture
def compiled(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[list[str]]:
    """The files of the package ``big`` that have been compiled so far."""
    for name, source in SOURCES.items():
        path = tmp_path / "big" / f"{name}.py"
        path.parent.mkdir(exist_ok=True)
        path.write_text(source, encoding="utf-8")
    names: list[str] = []
    source_to_code = SourceFileLoader.source_to_code

    def record(loader: Any, *args: Any, **options: Any) -> Any:
        if Path(loader.path).is_relative_to(tmp_path):
            names.append(Path(loader.path).relative_to(tmp_path / "big").with_suffix("").as_posix())
        return source_to_code(loader, *args, **options)

    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setattr(SourceFileLoader, "source_to_code", record)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    monkeypatch.setattr(preload, "SLICE_SECONDS", 0)
    monkeypatch.setattr(preload, "PAUSE_SECONDS", 0)
    yield names
    for name in [name for name in sys.modules if name.partition(".")[0] == "big"]:
        del sys.modules[name]


def test_event_loop_runs_while_downloaded_libraries_are_compiled(
    compiled: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(sys.modules, "pyodide_js", SimpleNamespace(loadPackage=AsyncMock()))
    for name in ("pyodide.ffi", "js"):
        monkeypatch.setitem(sys.modules, name, Mock())
    monkeypatch.setattr(libraries, "PLOT_MODULES", ["big"])
    turns = []

    async def watch() -> None:
        task = asyncio.ensure_future(libraries._load_packages(list(libraries.PLOT_LIBRARIES)))
        while not task.done():
            await asyncio.sleep(0)
            turns.append([name for name in compiled if name != "invalid"])
            compiled.clear()

    asyncio.run(watch())
    assert "big.third" in sys.modules
    assert sorted(filter(None, turns)) == [[name] for name in sorted(SOURCES.keys() - {"invalid", "unused"})]


@pytest.mark.usefixtures("compiled")
def test_message_from_page_causes_one_longer_pause(monkeypatch: pytest.MonkeyPatch) -> None:
    sleep = AsyncMock()
    monkeypatch.setattr(asyncio, "sleep", sleep)
    monkeypatch.setattr(preload, "get_parent_message", lambda: {"header": {"msg_id": sleep.call_count > 2}})
    asyncio.run(preload.preload_modules(["big"]))
    assert [call.args[0] for call in sleep.call_args_list if call.args[0]] == [preload.MESSAGE_PAUSE_SECONDS]


def test_failed_download_does_not_raise() -> None:
    asyncio.run(preload.preload_modules(["no_such_module.part"]))


@pytest.mark.slow
def test_preloaded_modules_exist() -> None:
    assert [name for name in libraries.PLOT_MODULES if find_spec(name) is None] == []
