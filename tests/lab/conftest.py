"""Fixtures for Board tests and browser tests. Each worker shares one JupyterLab server and one Voila server."""

import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from hasim.lab import Board
from hasim.session import Session
from scripts import browser
from tests.lab.lab_page import LabPage
from tests.support.lesson_runner import LessonRunner

collect_ignore = ["test_hub.py"] if sys.platform == "win32" else []
"""JupyterHub does not run on Windows."""
_chromium = ExitStack()


@pytest.fixture(scope="session")
def start() -> Session:
    """A shared tutorial session. Tests must fork it instead of modifying it."""
    return Session("tutorial")


@pytest.fixture
def board(start: Session) -> Board:
    """An undisplayed Board for a fork of the tutorial session."""
    return Board(start.fork(""))


@pytest.fixture(scope="session")
def lessons(run_folder: Path) -> LessonRunner:
    """A runner that executes each lesson on first use."""
    return LessonRunner(run_folder / "lessons")


@pytest.fixture(scope="session")
def jupyter(tmp_path_factory: pytest.TempPathFactory) -> Iterator[browser.NotebookServer]:
    """A server for JupyterLab and Notebook 7."""
    place = tmp_path_factory.mktemp("jupyter")
    (place / "work").mkdir()
    with browser.serve_lab(place / "work", place / "settings") as server:
        yield server


@pytest.fixture(scope="session")
def voila(tmp_path_factory: pytest.TempPathFactory) -> Iterator[browser.NotebookServer]:
    """A Voila server."""
    pytest.importorskip("voila")
    place = tmp_path_factory.mktemp("voila")
    (place / "work").mkdir()
    with browser.serve_voila(place / "work", place / "settings") as server:
        yield server


@pytest.fixture(scope="session")
def profile(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """The Chromium profile directory, which holds the browser cache."""
    pytest.importorskip("playwright")
    if browser.find_chromium() is None:
        pytest.skip("Chromium is absent")
    with _chromium:
        yield tmp_path_factory.mktemp("chromium")


@cache
def _launch_chromium(profile: Path) -> Any:
    _chromium.callback(_launch_chromium.cache_clear)
    return _chromium.enter_context(browser.open_page(profile)).context


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown(nextitem: pytest.Item | None) -> Iterator[None]:
    """Close Chromium unless the next test uses it, because Playwright's event loop would break other tests."""
    try:
        return (yield)
    finally:
        if nextitem is None or not nextitem.get_closest_marker("browser"):
            _chromium.close()


@contextmanager
def _open_page(profile: Path) -> Iterator[Any]:
    context = _launch_chromium(profile)
    opened = context.new_page()
    opened.emulate_media(reduced_motion="reduce")
    yield opened
    for each in context.pages[1:]:
        each.close()
    context.clear_permissions()


@contextmanager
def _open_lab_page(request: pytest.FixtureRequest, page: Any, name: str) -> Iterator[LabPage]:
    servers: dict[str, browser.NotebookServer] = {}
    made = LabPage(page, lambda kind: servers.setdefault(kind, request.getfixturevalue(kind)), name)
    browser.collect_errors(page, made.errors)
    yield made
    errors = list(made.errors)
    if "voila" in servers:
        page.goto("about:blank")  # Voila shuts down the kernel when its page is unloaded.
    page.close()
    if "jupyter" in servers:
        browser.shut_down_kernels(servers["jupyter"])
    assert errors == []


@pytest.fixture
def page(profile: Path) -> Iterator[Any]:
    """A new page in this worker's Chromium, with reduced motion enabled. It requires the `browser` marker."""
    with _open_page(profile) as opened:
        errors: list[str] = []
        browser.collect_errors(opened, errors)
        yield opened
        unexpected = list(errors)
    assert unexpected == []


@pytest.fixture
def lab_page(request: pytest.FixtureRequest, profile: Path) -> Iterator[LabPage]:
    """A page that opens notebooks. Its kernels are shut down afterwards, and JavaScript errors fail the test."""
    with _open_page(profile) as opened, _open_lab_page(request, opened, request.node.originalname) as made:
        yield made


@pytest.fixture(scope="class")
def shared_lab_page(request: pytest.FixtureRequest, profile: Path) -> Iterator[LabPage]:
    """A `lab_page` that the tests of a class share, so that they can use one notebook and kernel."""
    with _open_page(profile) as opened, _open_lab_page(request, opened, request.node.name) as made:
        yield made
