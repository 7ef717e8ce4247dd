"""Differential testing of crm: run the real and the simulated program on the same file and compare."""

import difflib
import json
import os
import re
import subprocess
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import cache, cached_property
from pathlib import Path, PurePath

from hasim.core.cib import Cib, Unsupported
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.cib_file import CibFile, MemoryFiles
from hasim.simulator.tools.crm.main import crm
from tests.support import require_program
from tests.support.oracle_cache import get_or_compute

SERVER = Path(__file__).with_name("crm_fork_server.py")


@dataclass(frozen=True, slots=True)
class CrmOutput:
    """The output and exit status of a crm run."""

    exit: int
    stdout: str
    stderr: str


def make_environment(folder: PurePath) -> dict[str, str]:
    """Return an environment that confines the real and simulated tools to `folder`."""
    return {"CIB_shadow_dir": str(folder), "COROSYNC_MAIN_CONFIG_FILE": str(folder / "corosync.conf")}


class RealCrm:
    """A runner for the real crm. Its process is started on the first cache miss and then reused."""

    def __init__(self) -> None:
        self._program = require_program("crm")

    @cached_property
    def _process(self) -> subprocess.Popen[str]:
        first = Path(self._program).read_text(encoding="utf-8").split("\n", 1)[0]
        return subprocess.Popen(
            [first.removeprefix("#!").split()[0], str(SERVER)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            env={"PATH": os.environ["PATH"], "HOME": os.environ.get("HOME", "/root"), "LC_ALL": "C", "TZ": "UTC"},
        )

    def run(self, arguments: tuple[str, ...], stdin: str, folder: Path) -> CrmOutput:
        """Run crm with `folder` as its home directory and ``folder/cib.xml`` as its CIB."""
        beside = [path for path in map(Path, arguments) if path.is_absolute() and path.is_relative_to(folder.parent)]
        question = [arguments, stdin, str(folder)]
        places = [folder, *beside]
        status, *texts = get_or_compute("crm", question, places, lambda: self._ask(arguments, stdin, folder))
        # The resolver's message for an unknown host depends on whether a name server is reachable.
        offline, online = "Temporary failure in name resolution", "Name or service not known"
        return CrmOutput(status, *(text.replace(offline, online) for text in texts))

    def _ask(self, arguments: tuple[str, ...], stdin: str, folder: Path) -> list[int | str]:
        request = {
            "arguments": arguments,
            "stdin": stdin,
            "cwd": str(folder),
            "environment": {"CIB_file": str(folder / "cib.xml"), "HOME": str(folder), **make_environment(folder)},
        }
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        self._process.stdin.write(json.dumps(request) + "\n")
        self._process.stdin.flush()
        answer: list[int | str] = json.loads(self._process.stdout.readline())
        return answer


@cache
def get_real_crm() -> RealCrm:
    """Return the shared instance for this test run."""
    return RealCrm()


class SimulatedCrm:
    """A runner for the simulated crm, which uses an in-memory CIB and the same working directory as the real crm."""

    def __init__(self, text: str, folder: PurePath) -> None:
        self.cluster = CibFile(text)
        self.files = MemoryFiles()
        self.folder = folder

    def run(self, arguments: tuple[str, ...], stdin: str) -> CrmOutput:
        out: list[str] = []
        err: list[str] = []
        context = ProgramContext(
            out=out.append,
            err=err.append,
            files=self.files,
            cluster=self.cluster,
            clock=lambda: 0.0,
            stdin=stdin,
            cwd=str(self.folder),
            environment=make_environment(self.folder),
        )
        try:
            status = crm(context, list(arguments))
        except Unsupported as refusal:
            status = 3
            err.append(f"hasim: {refusal}\n")
        return CrmOutput(status, "".join(out), "".join(err))


@dataclass(frozen=True)
class CrmCall:
    """The arguments and standard input of a crm run."""

    arguments: tuple[str, ...]
    stdin: str = ""


_ADDRESS = re.compile("0x7[0-9a-f]{11}")
"""A pattern for memory addresses. The real crm identifies comments by address, which differs between runs."""


def _normalize(output: CrmOutput) -> CrmOutput:
    """Mask memory addresses and sort the error lines, which the real crm prints in arbitrary order."""
    return CrmOutput(
        output.exit, _ADDRESS.sub("0x7f0000000450", output.stdout), "\n".join(sorted(output.stderr.split("\n")))
    )


def has_crashed(output: CrmOutput) -> bool:
    """Return whether the real crm crashed."""
    return "Traceback (most recent call last)" in output.stderr


_CRASH_SITES = (
    "in head_id_format",  # A property or defaults set that only references another set
    "in quote_wrap",  # A recipient or date without a value
    "in _is_complex",  # An alert with attribute sets in an unexpected order
    "in _attr_set_str",  # A podman or rkt bundle
    "in match_rule_expression",  # A value that crm's value pattern does not match
    "in _match_simple_exp",
    "in cli_format",  # Operations with an empty statement
    "in cli_path",
)
"""The functions in which the real crm is known to crash."""


def find_crash_site(output: CrmOutput) -> str:
    """Return the known crash site that appears in the output, or "" if there is none."""
    return next((site for site in reversed(_CRASH_SITES) if site in output.stderr), "")


@dataclass(frozen=True)
class CrmComparison:
    """The real and simulated results of one call, including the resulting CIB file."""

    call: CrmCall
    theirs: CrmOutput
    ours: CrmOutput
    their_cib: Cib
    our_cib: Cib

    @property
    def crashed(self) -> bool:
        """Whether the real crm crashed, leaving nothing to compare."""
        return has_crashed(self.theirs)

    @property
    def is_identical(self) -> bool:
        """Whether output, exit status and file are identical."""
        if _normalize(self.theirs) != _normalize(self.ours):
            return False
        theirs, ours = self.their_cib, self.our_cib
        return theirs.configuration == ours.configuration and theirs.status == ours.status

    def __str__(self) -> str:
        lines = [f"crm {' '.join(self.call.arguments)}"]
        typed = self.call.stdin.splitlines()
        lines += [f"  | {line}" for line in (typed if len(typed) < 20 else [f"{len(typed)} lines"])]
        if self.theirs.exit != self.ours.exit:
            lines.append(f"exit status: real {self.theirs.exit}, ours {self.ours.exit}")
        theirs, ours = _normalize(self.theirs), _normalize(self.ours)
        for label, real, simulated_text in (
            ("stdout", theirs.stdout, ours.stdout),
            ("stderr", theirs.stderr, ours.stderr),
            ("cib", self.their_cib.text(), self.our_cib.text()),
        ):
            if label != "cib" or self.their_cib.configuration != self.our_cib.configuration:
                pieces = real.split("\n"), simulated_text.split("\n")
                lines += difflib.unified_diff(*pieces, f"real {label}", f"our {label}", n=0, lineterm="")
        return "\n".join(lines)


def compare_calls(cib: str, calls: Iterable[CrmCall], folder: Path) -> Iterator[CrmComparison]:
    """Run the calls in order through both programs, on a CIB file in `folder`.

    After each call hasim continues from the real program's file, so that a difference is reported only once.
    """
    path = folder / "cib.xml"
    path.write_text(cib, encoding="utf-8")
    simulated = SimulatedCrm(cib, folder)
    for call in calls:
        theirs = get_real_crm().run(call.arguments, call.stdin, folder)
        ours = simulated.run(call.arguments, call.stdin)
        text = path.read_text(encoding="utf-8")
        comparison = CrmComparison(call, theirs, ours, Cib.parse(text), Cib.parse(simulated.cluster.text))
        if not comparison.is_identical:
            simulated.cluster = CibFile(text)
        yield comparison
