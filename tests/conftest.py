"""Shared pytest fixtures."""

import os
import sqlite3
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

import matplotlib
import pytest
from filelock import FileLock
from hypothesis import HealthCheck, settings
from hypothesis.internal.conjecture import providers

from tests import support
from tests.support import oracle_cache
from tests.support.cib_strategies import EXAMPLES_OVERRIDE
from tests.support.snapshots import Snapshots

# pytest's `pythonpath` setting does not reach kernels and subprocesses, which would import an installed copy of hasim.
os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, [str(support.ROOT), os.environ.get("PYTHONPATH")]))

# On a desktop, pyplot would create a window for each figure. Unlike MPLBACKEND, this does not affect kernels.
matplotlib.use("agg")

# Disable deadlines, which depend on machine load, and the example database, which depends on earlier runs. Also disable
# derandomization, which would make Hypothesis ignore the seed on CI.
settings.register_profile(
    "hasim", derandomize=False, deadline=None, database=None, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("hasim")

# Hypothesis also draws constants from the imported modules, which vary with test order and source changes. Disable this
# so that a seed always generates the same examples.
providers.HypothesisProvider._local_constants = providers.Constants()  # type: ignore[assignment]


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.getgroup("hasim").addoption("--update-snapshots", action="store_true", help="rewrite tests/data/snapshots")


def pytest_configure(config: pytest.Config) -> None:
    """Seed the test data generators with the Hypothesis seed, whose default is set in pyproject.toml."""
    support.SEED = int(config.getoption("--hypothesis-seed"))
    cache = getattr(config, "cache", None)
    if (
        cache is not None and support.SEED == 1 and not EXAMPLES_OVERRIDE
    ):  # Cases from other seeds are unlikely to recur.
        with suppress(OSError, sqlite3.Error):  # Run without a cache if the directory is not writable.
            oracle_cache.memory = oracle_cache.OracleCache(cache.mkdir("real-programs") / "answers.sqlite")


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup() -> None:
    """Track the cached program outputs that a test uses, so that they can be invalidated if it fails."""
    if oracle_cache.memory is not None:
        oracle_cache.memory.begin()


def pytest_runtest_makereport(call: pytest.CallInfo[None]) -> None:
    """Invalidate the cached program outputs that a failed test used."""
    failed = call.excinfo is not None and not call.excinfo.errisinstance(pytest.skip.Exception)
    if oracle_cache.memory is not None and failed:
        oracle_cache.memory.forget()


@pytest.fixture(autouse=True)
def reset_notebook_record() -> None:
    """Start each test without the attempts, answers, and activities of earlier tests."""
    if module := sys.modules.get("hasim.lab.record"):
        module.RECORD.reset()
    if module := sys.modules.get("hasim.course.lessons.registry"):
        module._registered.clear()


@pytest.fixture(autouse=True)
def reset_edition() -> Iterator[None]:
    """Keep the edition of a lesson from reaching later tests, or the wider fixtures that are set up before them."""
    yield
    if module := sys.modules.get("hasim.course.lessons.notebooks"):
        module.OPEN_NOTEBOOK.edition = None


@pytest.fixture
def shared() -> Callable[..., Path]:
    """A function that returns the path of reference data, or skips the test if it is missing."""
    return support.require_shared


@pytest.fixture
def real_program() -> Callable[[str], str]:
    """A function that returns the path of a real program, or skips the test if it is not installed."""
    return support.require_program


@pytest.fixture
def snapshots(request: pytest.FixtureRequest) -> Snapshots:
    """The transcripts in ``tests/data/snapshots``."""
    return Snapshots(request.config.getoption("--update-snapshots"))


@pytest.fixture(scope="session")
def run_folder(tmp_path_factory: pytest.TempPathFactory, worker_id: str) -> Path:
    """A temporary folder that all workers of this test run share."""
    base = tmp_path_factory.getbasetemp()
    return base if worker_id == "master" else base.parent


@pytest.fixture(scope="session")
def built_site(run_folder: Path) -> Path:
    """The documentation with lesson 5 and the JupyterLite site, built once for all workers."""
    support.require_program("npm")
    pytest.importorskip("sphinx")
    target, complete = run_folder / "site", run_folder / "site.complete"
    with FileLock(run_folder / "site.lock"):
        if not target.exists():
            command = [sys.executable, support.ROOT / "docs" / "build.py", target, "--live", "--lessons", "05"]
            subprocess.run(command, check=True)
            complete.touch()
    assert complete.exists(), "the site could not be built"
    return target
