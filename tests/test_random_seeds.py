"""Randomized tests use fixed seeds, so that they never fail by chance."""

from __future__ import annotations

import sys
from importlib.util import module_from_spec, spec_from_file_location
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.support.cib_strategies import make_settings


def drawn() -> list[tuple[int, str]]:
    """Draw a few hundred numbers and strings."""
    found: list[tuple[int, str]] = []

    @make_settings(500)
    @given(st.integers(), st.text())
    def collect(number: int, text: str) -> None:
        found.append((number, text))

    collect()
    return found


def test_examples_do_not_depend_on_loaded_modules(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    before = drawn()
    path = tmp_path / "loaded_meanwhile.py"
    path.write_text(
        "\n".join(f"number_{each} = {each}\ntext_{each} = 'text {each}'" for each in range(9000, 9100)),
        encoding="utf-8",
    )
    spec = spec_from_file_location(path.stem, path)
    assert spec is not None
    monkeypatch.setitem(sys.modules, path.stem, module_from_spec(spec))
    assert before == drawn()
