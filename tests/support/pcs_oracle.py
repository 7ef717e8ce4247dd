"""Differential testing of pcs: run the real and the simulated program on the same file."""

import json
import re
import shlex
import shutil
import subprocess
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

import pytest

from hasim.core.cib import Cib, Element
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import run_program
from hasim.simulator.tools.common.cib_file import MemoryFiles, NoClusterConnection
from tests.support import require_program
from tests.support.oracle_cache import get_or_compute
from tests.support.reworded_messages import drop_advice

__all__ = ["PcsOutput", "RealPcs", "run_simulated"]

_NOW = 1_700_000_000
COROSYNC = """totem {
    version: 2
    cluster_name: lab
    transport: knet
}

nodelist {
    node {
        ring0_addr: node1
        name: node1
        nodeid: 1
    }
    node {
        ring0_addr: node2
        name: node2
        nodeid: 2
    }
}

quorum {
    provider: corosync_votequorum
    two_node: 1
    wait_for_all: 1
}
"""
"""The contents of the file that is passed as `--corosync_conf corosync.conf`."""


@dataclass(frozen=True, slots=True)
class PcsOutput:
    """The output and exit status of a command, and the resulting CIB and Corosync configuration."""

    out: str
    err: str
    status: int
    configuration: Element
    corosync: str = ""


def _normalize(text: str) -> str:
    """Strip timestamps, help text and advice, which hasim words differently."""
    text = re.split(r"\n?^Usage: pcs", drop_advice(text), maxsplit=1, flags=re.M)[0]
    text = re.sub(r"<last_update time=.*/>", "<last_update/>", text)
    return re.sub(r"Last updated: .*", "Last updated: now", text).replace("/cib.xml", "cib.xml").strip("\n")


def _require_agents() -> None:
    """Skip the test if the resource agents, which pcs queries for metadata, are not installed."""
    if not Path("/usr/lib/ocf/resource.d/heartbeat/IPaddr2").exists():
        pytest.skip("the resource agents are absent")


class RealPcs:
    """A runner for the real pcs. Its process is started on the first cache miss and then reused."""

    def __init__(self, folder: Path) -> None:
        self._program = require_program("pcs")
        # The pacemakerd package provides the daemons that pcs queries for cluster property metadata.
        require_program("pacemakerd")
        _require_agents()
        self.path = folder / "cib.xml"

    @cached_property
    def _process(self) -> subprocess.Popen[str]:
        python = Path(self._program).read_text(encoding="utf-8").split("\n")[0].removeprefix("#!").split()[0]
        script = Path(__file__).with_name("pcs_fork_server.py")
        return subprocess.Popen(
            [python, str(script)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, cwd=self.path.parent
        )

    def begin(self, cib: str) -> None:
        """Reset the working folder to contain only this CIB."""
        for left in self.path.parent.iterdir():
            shutil.rmtree(left) if left.is_dir() else left.unlink()
        self.path.write_text(cib, encoding="utf-8")

    def run(self, line: str) -> PcsOutput:
        """Run a pcs command on the CIB file.

        If `line` starts with a dash, the command runs without ``-f`` and corosync.conf is not reset.
        """
        conf, words = self.path.parent / "corosync.conf", shlex.split(line)
        if words[0] != "-":
            conf.write_text(COROSYNC, encoding="utf-8")
        words = words[1:] if words[0] == "-" else ["-f", str(self.path), *words]
        result = get_or_compute("pcs", words, [self.path.parent], lambda: self._ask(words))
        root = Cib.parse(self.path.read_text(encoding="utf-8"))
        texts = (_normalize(result[stream].replace(str(self.path), "cib.xml")) for stream in ("stdout", "stderr"))
        return PcsOutput(*texts, result["exit"], root.configuration, conf.read_text(encoding="utf-8"))

    def _ask(self, words: list[str]) -> Any:
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        self._process.stdin.write(json.dumps(words) + "\n")
        self._process.stdin.flush()
        return json.loads(self._process.stdout.readline())

    def close(self) -> None:
        """Stop the server process."""
        if "_process" in vars(self):
            assert self._process.stdin is not None
            self._process.stdin.close()
            self._process.wait()


def run_simulated(files: MemoryFiles, line: str) -> PcsOutput:
    """Run a simulated pcs command on the file `/cib.xml`."""
    out: list[str] = []
    err: list[str] = []
    context = ProgramContext(out.append, err.append, files, NoClusterConnection(), lambda: _NOW, cwd="/")
    words = shlex.split(line)
    if words[0] != "-":
        files.write("/corosync.conf", COROSYNC)
    words = words[1:] if words[0] == "-" else ["-f", "/cib.xml", *words]
    status = run_program(context, "pcs", words)
    root = Cib.parse(files.read("/cib.xml"))
    texts = (_normalize("".join(pieces)) for pieces in (out, err))
    return PcsOutput(*texts, status, root.configuration, files.read("/corosync.conf"))
