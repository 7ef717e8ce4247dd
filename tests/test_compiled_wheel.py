"""The compiled wheel builds as documented and schedules like the pure Python one."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import ROOT, require_program

DECIDE = """
import sys
from pathlib import Path
from hasim.cib import Cib
from hasim.core.scheduler import decide, schedule
print(Path(decide.__file__).suffix)
for path in sorted(Path(sys.argv[1]).glob("*.xml")):
    decision = schedule(Cib.parse(path.read_bytes()), 1_700_000_000, explain=True)
    print(path.name, decision.scores, decision.summary, decision.graph)
"""


def decisions(package: Path) -> tuple[str, list[str]]:
    """Return the file type of the scheduler in a folder, and its result for each CIB of the corpus."""
    command = [sys.executable, "-c", DECIDE, str(ROOT / "tests" / "corpus")]
    environment = os.environ | {"PYTHONPATH": str(package), "PYTHONHASHSEED": "0"}
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=True, cwd=package)
    kind, *decided = done.stdout.splitlines()
    return kind, decided


@pytest.mark.packaging
def test_compiled_scheduler_matches_pure_python(tmp_path: Path) -> None:
    require_program("gcc")
    pytest.importorskip("build")
    pytest.importorskip("uv")
    command = [sys.executable, "-m", "build", "--wheel", "--installer=uv", "--outdir", str(tmp_path), str(ROOT)]
    settings = {"HATCH_BUILD_HOOKS_ENABLE": "true", "UV_CONSTRAINT": str(ROOT / "tests" / "constraints.txt")}
    settings |= {"MYPYC_OPT_LEVEL": "0", "CFLAGS": "-g0"}  # The same C code compiles much faster.
    done = subprocess.run(command, env=os.environ | settings, capture_output=True, text=True)
    assert 0 == done.returncode, done.stdout[-5000:] + done.stderr[-5000:]
    (wheel,) = tmp_path.glob("*.whl")
    assert not wheel.name.endswith("-any.whl")
    site = tmp_path / "site"
    subprocess.run(
        [sys.executable, "-m", "pip", "install", "-q", "--no-deps", "--no-compile", "--target", site, wheel], check=True
    )
    pure, expected = decisions(ROOT)
    compiled, found = decisions(site)
    assert (".py", True) == (pure, compiled in (".so", ".pyd"))
    assert len(expected) >= 40
    assert expected == found
