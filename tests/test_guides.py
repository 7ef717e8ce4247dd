"""The clusters of public guides can be built with the commands that those guides give.

Each file in ``data/guides`` has the commands of one of them: ``node1# COMMAND`` is typed on a node (``all#`` on each),
``= TEXT`` has to be in the answer, ``! TEXT`` must not be, a failure is announced by ``? TEXT``. ``< FILE`` writes the
indented lines below it to a file on all nodes; ``wait`` lets the cluster settle, ``fault KIND NODE`` breaks something.
"""

from __future__ import annotations

import re
from pathlib import Path
from textwrap import dedent

import pytest

from hasim import Session
from hasim.session.verbs import read_resources
from tests.support import ROOT

GUIDES = sorted((ROOT / "tests" / "data" / "guides").glob("*.txt"))


class GuideRunner:
    """Runs a guide line by line and reports unexpected results."""

    def __init__(self, path: Path) -> None:
        text = path.read_text(encoding="utf-8")
        head = re.search(r"^head: (\S+)(?: (.*))?$", text, re.MULTILINE)
        assert head is not None
        self.session = Session(head[1], nodes=(head[2] or "node1 node2").split())
        self.lines = text.splitlines()
        self.typed = self.answer = ""
        self.failed = False

    def play(self) -> None:
        number = 0
        while number < len(self.lines):
            line = self.lines[number]
            number += 1
            if line.startswith("< "):
                inner = number
                while inner < len(self.lines) and (self.lines[inner].startswith("    ") or not self.lines[inner]):
                    inner += 1
                self.write(line[2:], dedent("\n".join(self.lines[number:inner])).strip("\n") + "\n")
                number = inner
            elif line and not line.startswith(("#", "head:")):
                self.step(line)
        self.check_success()

    def write(self, path: str, text: str) -> None:
        for node in self.session.nodes:
            self.session.write(node, path, text)

    def step(self, line: str) -> None:
        kind, _, rest = line.partition(" ")
        if kind.endswith("#"):
            self.type(kind[:-1], rest)
        elif kind == "=":
            assert rest in self.answer, f"{self.typed}: {self.answer}"
        elif kind == "!":
            assert rest not in self.answer, f"{self.typed}: {self.answer}"
        elif kind == "?":
            assert self.failed, self.typed
            assert rest in self.answer, f"{self.typed}: {self.answer}"
            self.failed = False
        elif kind == "wait":
            self.session.settle()
        else:
            fault, node = rest.split()
            self.session.fault(fault, node=node)

    def type(self, node: str, command: str) -> None:
        self.check_success()
        self.typed, self.answer = f"{node}# {command}", ""
        for each in self.session.nodes if node == "all" else [node]:
            result = self.session.run(each, command)
            self.answer += result.stdout + result.stderr
            self.failed = self.failed or result.exit != 0

    def check_success(self) -> None:
        assert not self.failed, f"{self.typed}: {self.answer}"


@pytest.mark.parametrize("path", GUIDES, ids=lambda path: path.stem)
def test_a_guide_can_be_followed(path: Path) -> None:
    GuideRunner(path).play()


@pytest.mark.parametrize("path", [path for path in GUIDES if "nfs" in path.stem], ids=lambda path: path.stem)
def test_kill_stops_storage_resources(path: Path) -> None:
    reader = GuideRunner(path)
    reader.play()
    resources = read_resources(reader.session.world)
    running = [name for name, nodes in reader.session.running().items() if nodes]
    names = [name for name in running if not next(resources[name].leaves()).is_fence_device]
    assert len(names) >= 5
    for name in names:
        trial = reader.session.fork()
        trial.kill(name, settle=False)
        assert trial.running()[name] == [], name
