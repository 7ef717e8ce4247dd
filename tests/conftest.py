"""Fixtures that tests of every room share."""

from __future__ import annotations

import sqlite3
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings
from hypothesis.internal.conjecture import providers

from tests import support
from tests.support import oracle_cache
from tests.support.cib_strategies import MORE
from tests.support.digest_file import DigestFile

# No time limits: they would judge the machine and what else runs there. No memory of earlier runs on this machine.
# Hypothesis would derandomize on CI, and so generate other cases there than from the seed.
settings.register_profile(
    "hasim", derandomize=False, deadline=None, database=None, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("hasim")

# Hypothesis also draws numbers and texts that it finds in the modules loaded so far. Those depend on what ran before in
# the same process, and change with hasim; without them a seed always draws the same.
providers.HypothesisProvider._local_constants = providers.Constants()  # type: ignore[assignment]


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.getgroup("hasim").addoption("--update-snapshots", action="store_true", help="rewrite tests/data/snapshots")


def pytest_configure(config: pytest.Config) -> None:
    """Our own generators draw from the seed that Hypothesis is given; pyproject.toml gives the usual one."""
    support.SEED = int(config.getoption("--hypothesis-seed"))
    cache = getattr(config, "cache", None)
    if cache is not None and support.SEED == 1 and not MORE:  # other draws are not asked about a second time
        with suppress(OSError, sqlite3.Error):  # where nothing can be written, nothing is remembered
            oracle_cache.memory = oracle_cache.OracleCache(cache.mkdir("real-programs") / "answers.sqlite")


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup() -> None:
    """Which answers of real programs a test uses is known, so that a failure can have them asked for anew."""
    if oracle_cache.memory is not None:
        oracle_cache.memory.begin()


def pytest_runtest_makereport(call: pytest.CallInfo[None]) -> None:
    """See `tests/support/oracle_cache.py`."""
    failed = call.excinfo is not None and not call.excinfo.errisinstance(pytest.skip.Exception)
    if oracle_cache.memory is not None and failed:
        oracle_cache.memory.forget()


@pytest.fixture
def shared() -> Callable[..., Path]:
    """`support.shared`: a recorded file or folder, or a skip."""
    return support.require_shared


@pytest.fixture
def real_program() -> Callable[[str], str]:
    """`support.real_program`: the path of a real program, or a skip."""
    return support.require_program


@pytest.fixture
def snapshot(request: pytest.FixtureRequest) -> DigestFile:
    """The digests of a test named ``test_NAME_snapshot``, in ``tests/data/snapshots/NAME.txt``."""
    name = request.node.name.removeprefix("test_").removesuffix("_snapshot")
    return DigestFile(support.DATA / "snapshots" / f"{name}.txt", request.config.getoption("--update-snapshots"))
