"""Run the real and the simulated `crm_simulate` and normalize their output.

The real program uses the format of 2.1.5 and hasim that of 3.0, so score labels are unified, and alignment, bullets,
and date lines are removed. The result consists of the status before and after, summary, actions, and scores.
"""

import contextlib
import io
import os
import re
from collections.abc import Sequence
from dataclasses import dataclass, fields, replace
from functools import cache
from pathlib import Path

from hasim.cli import main
from tests.support.oracle_cache import HUNG, run_cached_program

_TITLES = {
    "Transition Summary:": "summary",
    "Executing Cluster Transition:": "actions",
    "Revised Cluster Status:": "status",
    "Assignment Scores:": "scores",
    "Current cluster status:": "current",
}

_INACTIVE = re.compile(r"promotion score (on none|\(inactive\)):").search
"""A function that matches the score lines of inactive promotable instances, which differ in 2.1.5 and 3.0."""


@dataclass(frozen=True, slots=True)
class SimulateOutput:
    """The normalized output of ``crm_simulate``, as lines of words."""

    current: tuple[str, ...] = ()
    summary: tuple[str, ...] = ()
    actions: tuple[str, ...] = ()
    status: tuple[str, ...] = ()
    scores: tuple[str, ...] = ()
    exit: int = 0

    def differences(self, other: SimulateOutput) -> dict[str, tuple[tuple[str, ...], tuple[str, ...]]]:
        """Map each part that differs to the lines that appear on only one side.

        If the lines differ only in order, all lines are included.
        """
        differing = {}
        for part in (field.name for field in fields(self)):
            mine, yours = getattr(self, part), getattr(other, part)
            if part == "exit" and mine != yours:
                differing[part] = ((str(mine),), (str(yours),))
            elif mine != yours:
                left = tuple(line for line in mine if line not in yours)
                right = tuple(line for line in yours if line not in mine)
                differing[part] = (left, right) if left or right else (mine, yours)
        return differing


@dataclass(frozen=True, slots=True)
class ProcessResult:
    """The result of a finished program."""

    exit: int
    stdout: str
    stderr: str


def run_real(program: str, arguments: Sequence[str], **environment: str) -> ProcessResult:
    """Run the real `program` with absolute file paths; fail if it takes more than a minute."""
    kept = {name: value for name, value in os.environ.items() if name in ("PATH", "HOME")}
    files = [Path(argument) for argument in (*arguments, *environment.values()) if argument.startswith("/")]
    done = run_cached_program([program, *arguments], files, {**kept, "LC_ALL": "C", "TZ": "UTC", **environment})
    assert done.returncode != HUNG, done.stderr
    return ProcessResult(done.returncode, done.stdout, done.stderr)


def run_simulated(arguments: Sequence[str]) -> ProcessResult:
    """Run hasim's program in this process."""
    out, err = io.StringIO(), io.StringIO()
    with contextlib.redirect_stdout(out), contextlib.redirect_stderr(err):
        status = main(list(arguments))
    return ProcessResult(status, out.getvalue(), err.getvalue())


@cache
def get_real_version(program: str) -> str:
    """Return the version of the real program, such as 2.1.5."""
    match = re.search(r"Pacemaker ([0-9.]+)", run_real(program, ["--version"]).stdout)
    return match.group(1) if match else ""


def parse(report: str, scores: str) -> SimulateOutput:
    """Parse the report printed by ``-S`` and the score lines printed by ``-sQ``."""
    parts: dict[str, list[str]] = {name: [] for name in _TITLES.values()}
    part: list[str] = []
    for line in report.splitlines():
        if line.rstrip() in _TITLES:
            part = parts[_TITLES[line.rstrip()]]
        elif line.strip() and not line.startswith(("Using the original", "Setting effective")):
            part.append(_line(line))
    parts["scores"] = sorted(_score(line) for line in scores.splitlines() if " score" in line and not _INACTIVE(line))
    parts["summary"].sort()
    return SimulateOutput(**{name: tuple(lines) for name, lines in parts.items()})


def _line(line: str) -> str:
    """Normalize whitespace, and label resources in maintenance as unmanaged, as 2.1.5 does."""
    words = " ".join(line.replace("* ", " ", 1).split())
    if words.startswith("Node "):
        return words
    words = re.sub(r"\bmaintenance\b(?=[,)])", "unmanaged", words)
    return words.replace("unmanaged, disabled)", "disabled, unmanaged)")


def _score(line: str) -> str:
    line = " ".join(line.split()).removeprefix("* ")
    return line.replace("_allocate:", "_assign:")


def query_real(program: str, cib: Path) -> SimulateOutput | None:
    """Run the real program on a CIB file; return None if one of its assertions fails."""
    report = run_real(program, ["-x", str(cib), "-S"])
    scores = run_real(program, ["-x", str(cib), "-sQ"])
    if "Triggered fatal assertion" in report.stderr:
        return None
    assert report.exit in (0, 1), report.stderr
    assert "Revised Cluster Status" in report.stdout, report.stderr
    return replace(parse(report.stdout, scores.stdout), exit=report.exit)


def query_simulated(cib: Path) -> SimulateOutput:
    """Run hasim's program on a CIB file."""
    report, scores = (
        run_simulated(["crm_simulate", "-x", str(cib), "-S"]),
        run_simulated(["crm_simulate", "-x", str(cib), "-sQ"]),
    )
    assert report.exit in (0, 1), report.stderr
    return replace(parse(report.stdout, scores.stdout), exit=report.exit)
