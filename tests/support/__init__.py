"""Shared test helpers. This module locates external recordings and real programs."""

import os
import shutil
from pathlib import Path

import pytest

from scripts import RECORDINGS as RECORDINGS
from scripts import ROOT as ROOT

DATA = ROOT / "tests" / "data"
SEED = 1
"""The seed of randomized tests, unless overridden by `pytest --hypothesis-seed=N` (see tests/conftest.py)."""
EXHAUSTIVE = False
"""Whether pytest runs with ``--exhaustive``. Tests that loop over many inputs use a sample otherwise."""
SELF_CONTAINED = False
"""Whether the running test belongs to a tier that may depend only on the repository and pip packages."""


def _check_tier(needed: str) -> None:
    if SELF_CONTAINED:
        pytest.fail(f"this test needs {needed}: mark it with one of the tiers in tests/support/tiers.py")


def generate_seeds(count: int, first: int = 0) -> range:
    """Return `count` seeds for generated test cases, starting at `first` and offset by `SEED`."""
    first += (SEED - 1) * 1_000_000
    return range(first, first + count)


def require_shared(*parts: str) -> Path:
    """Return the path of a reference recording, or skip the test if it is missing."""
    _check_tier("/".join(parts))
    path = RECORDINGS.joinpath(*parts)
    if not path.exists():
        pytest.skip(f"reference recordings are absent: {'/'.join(parts) or RECORDINGS.name}")
    return path


def list_recordings(folder: str, pattern: str) -> list[Path]:
    """Return the recorded files that match `pattern`.

    If the folder is missing, skip the running test, or return an empty list during test collection.
    """
    if "PYTEST_CURRENT_TEST" in os.environ:
        require_shared(folder)
    return sorted((RECORDINGS / folder).glob(pattern))


def require_program(name: str) -> str:
    """Return the path of a real program, or skip the test if it is not installed."""
    _check_tier(name)
    path = shutil.which(name)
    if path is None:
        pytest.skip(f"the program {name} is absent")
    return path
