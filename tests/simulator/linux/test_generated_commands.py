"""Compare generated command lines with the real bash.

HASIM_DRAWN sets the number of lines, and `pytest --hypothesis-seed=N` sets the seed.
"""

import os
import re
import subprocess
from pathlib import Path

import pytest

from tests import support
from tests.simulator.linux.command_generator import FILES, CommandLineGenerator
from tests.support import require_program
from tests.support.machines import in_folder, run_shell

COUNT = int(os.environ.get("HASIM_DRAWN", "400"))
NOT_SIMULATED_STATUS = 3
KNOWN_DIFFERENCES = {
    "syntax error in conditional expression": "bash -c ends with status 0 here, and goes on in the next line",
    "syntax error near `(((": "bash takes a subshell with (( in it for arithmetic that spans lines",
    "binary file matches": "grep does not print what has a null byte",
    "division by 0": "which of several faults of an expression comes first",
}
"""Error messages of the real programs that identify known differences, with the reason for each."""


def run_real_bash(line: str, folder: Path) -> tuple[str, str, int]:
    """Run a line in the real bash with the test files, and return its stdout, stderr, and exit status."""
    folder.mkdir()
    for name, text in FILES.items():
        (folder / name).write_text(text, encoding="utf-8")
    environment = {"PATH": os.environ["PATH"], "HOME": "/root", "LC_ALL": "C"}
    done = subprocess.run(
        ["bash", "-c", line],
        executable=require_program("bash"),
        cwd=folder,
        capture_output=True,
        timeout=20,
        env=environment,
        stdin=subprocess.DEVNULL,
        check=False,
    )
    out, err = (text.decode(errors="replace").replace(str(folder), "/root/work") for text in (done.stdout, done.stderr))
    return out, err, done.returncode


@pytest.mark.differential
def test_generated_lines_match_bash(tmp_path: Path) -> None:
    generator, wrong, refused = CommandLineGenerator(support.SEED), [], 0
    for number in range(COUNT):
        line = generator.line()
        ours = run_shell(in_folder(FILES), line)
        if ours.exit == NOT_SIMULATED_STATUS and "not simulated by hasim" in ours.stderr:
            refused += 1
            continue
        out, err, status = run_real_bash(line, tmp_path / str(number))
        if "syntax error near unexpected token" in err and "syntax error" in ours.stderr:
            continue  # The reported token, and whether earlier lines run, can differ.
        if (ours.stdout, ours.exit) != (out, status) and not any(reason in err for reason in KNOWN_DIFFERENCES):
            wrong.append(
                f"{line!r}\n  bash  {out!r} {status} {err!r}\n  hasim {ours.stdout!r} {ours.exit} {ours.stderr!r}"
            )
    assert not wrong, f"{len(wrong)} of {COUNT} differ:\n" + "\n".join(wrong[:10])
    assert refused < COUNT / 20


@pytest.mark.differential
def test_error_messages_match_bash(tmp_path: Path) -> None:
    """Ignore the program name and the line number, which differ in a login shell."""
    for number, line in enumerate(
        ("echo $((1 + ))", "[ a b ]", "[ a b c ]", "printf %d x", "sort none", "echo $((08))")
    ):
        _, err, _ = run_real_bash(line, tmp_path / str(number))
        assert run_shell(in_folder(FILES), line).stderr == re.sub(r"(?m)^bash: line \d+: ", "-bash: ", err)
