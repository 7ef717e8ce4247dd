"""Tests that the resource agent that lesson 21 writes passes the real ``ocf-tester``."""

import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from tests.support import ROOT, require_program


@pytest.fixture
def folder() -> Iterator[Path]:
    """A folder that every user can read, because ocf-tester also runs the agent as nobody."""
    with TemporaryDirectory() as name:
        Path(name).chmod(0o755)
        yield Path(name)


@pytest.mark.differential
@pytest.mark.parametrize("number", range(2), ids=["lesson", "exercise"])
def test_agent_passes_ocf_tester(folder: Path, number: int) -> None:
    tester = require_program("ocf-tester")
    source = (ROOT / "notebooks" / "source" / "21-ocf-agent.md").read_text("utf-8")
    scripts = re.findall(r"(?ms)^```\{write\} .*?/Worker\n(.*?)^```", source)
    scripts += re.findall(r'(?ms)^solution = [^\n]*/Worker", text = """\n(.*?)^"""', source)
    script = scripts[number].replace("=/run/worker.pid", f"={folder}/worker.pid")
    agent = folder / "Worker"
    agent.write_text(script, "utf-8")
    agent.chmod(0o755)
    if not shutil.which("xmllint"):  # Without it, test the actions but not the metadata.
        (folder / "xmllint").write_text("#!/bin/sh\ncat >/dev/null\n", "utf-8")
        (folder / "xmllint").chmod(0o755)
    result = subprocess.run(
        [tester, "-n", "worker", "-o", f"pidfile={folder}/worker.pid", agent],
        env=os.environ | {"PATH": f"{os.environ['PATH']}:{folder}"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.returncode == 0, result.stdout + result.stderr
