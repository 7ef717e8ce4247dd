"""Run hasim's low-level tools on files in memory and normalize their output."""

import re
import shlex
import socket
import time
from functools import lru_cache
from pathlib import PurePath, PurePosixPath

from hasim.core.cib import CibError, parse_xml
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import run_program
from hasim.simulator.tools.common.cib_file import CibFile, MemoryFiles
from tests.simulator.tools.pacemaker.tool_differences import ToolOutcome
from tests.simulator.tools.pacemaker.tool_sequences import cib
from tests.support.reworded_messages import drop_advice

FILES = {"cib.xml": cib()}
HOME = PurePosixPath("/root")
PATH = "/usr/sbin:/usr/bin:/sbin:/bin"
ENVIRONMENT = {"TZ": "UTC", "LC_ALL": "C.UTF-8", "USER": "root", "HOME": "/root", "HOSTNAME": socket.gethostname()}


def normalize_output(text: str) -> str:
    """Strip timestamps, advice, XML validator messages, and the assertion messages of the real programs."""
    text = drop_advice(text)
    text = re.sub(r"(?m)^( *\d+ [< ].*|.*validity error.*| *\d+ |\(log_assertion_as\).*)\n", "", text)
    text = re.sub(r'(Last updated: |last_update time="|last-granted=["\']).*?(?=["\'\n])', r"\1", text)
    return re.sub(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(Z| \+00:00)", "DATE", text)


@lru_cache(maxsize=16)  # Most commands leave the CIB unchanged.
def document(text: str) -> object:
    try:
        return parse_xml(normalize_output(text))
    except CibError:
        return text


class SimulatedTools:
    """A runner for the simulated tools that uses in-memory files.

    With the default `folder`, the time and hostname are fixed.
    """

    def __init__(self, folder: PurePath = HOME) -> None:
        self.clock = (lambda: 1_790_000_000.0) if folder is HOME else time.time
        self.environment = ENVIRONMENT | {"HOSTNAME": "localhost"} if folder is HOME else ENVIRONMENT
        self.folder = folder
        self.files = MemoryFiles({f"{folder}/{name}": text for name, text in FILES.items()})
        self.access = CibFile(FILES["cib.xml"])

    def run(self, line: str) -> ToolOutcome:
        name, *arguments = shlex.split(line)
        out: list[str] = []
        err: list[str] = []
        context = ProgramContext(
            *(out.append, err.append, self.files, self.access, self.clock),
            environment={**self.environment, "CIB_shadow_dir": str(self.folder)},
            cwd=str(self.folder),
        )
        status = run_program(context, name, arguments)
        return ToolOutcome(
            status, normalize_output("".join(out)), normalize_output("".join(err)), document(self.access.text)
        )
