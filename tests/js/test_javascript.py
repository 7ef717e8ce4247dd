"""Run the JavaScript unit tests in this folder with Node.js."""

import subprocess
from pathlib import Path

import pytest

from tests.support import require_program


@pytest.mark.browser
def test_javascript_unit_tests_pass() -> None:
    files = sorted(Path(__file__).parent.glob("*.test.js"))
    assert files
    result = subprocess.run([require_program("node"), "--test", *files], capture_output=True, encoding="utf-8")
    assert result.returncode == 0, result.stdout + result.stderr
