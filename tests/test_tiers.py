"""Tier selection, and skips that must not go unnoticed."""

import os
import re
import subprocess
import sys
from pathlib import Path

from tests.support import ROOT

SAMPLE = """
import pytest
from tests.support import require_program

def test_plain(): pass

def test_unmarked(): require_program("no-such-program")

@pytest.mark.differential
@pytest.mark.slow
def test_missing(): require_program("no-such-program")

@pytest.mark.conformance
@pytest.mark.parametrize("case", [])
def test_empty(case): pass

@pytest.mark.slow
def test_inapplicable(): pytest.skip("not applicable: example")
"""


def run_sample(folder: Path, *options: str) -> tuple[dict[str, str], str]:
    """Return the outcome of each test and the whole output."""
    (folder / "test_sample.py").write_text(SAMPLE)
    env = os.environ | {"PYTHONPATH": str(ROOT), "PYTEST_ADDOPTS": "", "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest", "-v", "-p", "tests.support.tiers", *options]
    output = subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True).stdout
    return dict(re.findall(r"(?m)^test_sample.py::test_(\w+)\S* ([A-Z]+)", output)), output


def test_the_default_tier_may_not_use_require_programs(tmp_path: Path) -> None:
    assert run_sample(tmp_path)[0] == {"plain": "PASSED", "unmarked": "FAILED"}


def test_a_parallel_run_names_the_tiers_that_it_left_out(tmp_path: Path) -> None:
    output = run_sample(tmp_path, "-p", "xdist.plugin", "-n", "1", "--tier", "differential")[1]
    assert re.findall(r"(?m)^(\w+)  ", output.partition("tiers not run")[2]) == ["conformance", "default", "slow"]
    assert "1 skipped" in output


def test_strict_skips_fail_unless_the_test_is_not_applicable(tmp_path: Path) -> None:
    outcomes = run_sample(tmp_path, "--tier", "all", "--strict-skips")[0]
    assert [outcomes[name] for name in ("missing", "empty", "inapplicable")] == ["FAILED", "ERROR", "SKIPPED"]
