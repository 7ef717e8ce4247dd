"""A player for guides: text files with the commands of a tutorial and their expected results.

::

    # title: TEXT        what the guide builds
    # source: TEXT       the publisher and title of the tutorial that it follows
    head: KEY=VALUE ...  the arguments of Session; nodes and addresses are comma-separated
    ash$ COMMAND         must succeed on node ash; "ash,elm$" runs on both, and "all$" on every node
    ash?$ COMMAND        must fail, but not because the command is missing or not simulated
    > TEXT               continues the command above
    = TEXT               must be in the last command's output on each node, ignoring differences in white space
    ! TEXT               must not be in it
    wait                 the cluster must settle
    runs ID [NODE ...]   the cluster must settle, with the resource running on exactly these nodes
    fault KIND NODE      calls Session.fault
    # TEXT               a comment
"""

import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from hasim import Session
from tests.support import DATA

GUIDES = DATA / "guides"
_COMMAND = re.compile(r"([\w.,-]+)(\??)\$ (.+)", re.DOTALL)
_UNAVAILABLE = ("command not found", "not simulated")
_UNSUPPORTED_STATUS = 3


class GuideError(AssertionError):
    """Raised when a step of a guide does not have the expected result."""


@dataclass(frozen=True)
class Guide:
    """A parsed guide. Each step is a (line number, text) pair, and the text includes any continuation lines."""

    title: str
    source: str
    arguments: dict[str, Any]
    steps: tuple[tuple[int, str], ...]


def parse_guide(text: str) -> Guide:
    """Parse the text of a guide."""
    steps: list[tuple[int, str]] = []
    for number, line in enumerate(text.splitlines(), 1):
        if line.startswith(">"):
            steps[-1] = steps[-1][0], f"{steps[-1][1]}\n{line[2:]}"
        elif line.strip() and not line.startswith("#"):
            steps.append((number, line))
    head = dict(word.split("=", 1) for word in steps[0][1].removeprefix("head:").split())
    arguments = {key: value.split(",") if key in ("nodes", "addresses") else value for key, value in head.items()}
    comments = dict(re.findall(r"^# (title|source): (.+)$", text, re.MULTILINE))
    return Guide(comments.get("title", ""), comments.get("source", ""), arguments, tuple(steps[1:]))


def read_guide(path: Path) -> Guide:
    """Read a guide from a file."""
    return parse_guide(path.read_text(encoding="utf-8"))


def list_inputs(guide: Guide) -> list[dict[str, Any]]:
    """Return the session inputs of a guide, without its checks."""
    inputs: list[dict[str, Any]] = []
    for _, step in guide.steps:
        if command := _COMMAND.fullmatch(step):
            nodes = guide.arguments.get("nodes", ["node1", "node2"]) if command[1] == "all" else command[1].split(",")
            inputs += [{"at": node, "run": command[3]} for node in nodes]
        elif step.startswith("fault "):
            inputs.append(dict(zip(("fault", "node"), step.split()[1:], strict=True)))
        elif step.startswith(("wait", "runs ")):
            inputs.append({"settle": True})
    return inputs


def play_guide(guide: Guide) -> Session:
    """Play a guide in a new session and return the session. Raises GuideError at the first deviation."""
    session = Session(**guide.arguments)
    outputs: list[str] = []
    for number, step in guide.steps:
        if command := _COMMAND.fullmatch(step):
            nodes = session.nodes if command[1] == "all" else command[1].split(",")
            outputs, problem = _run_command(session, list(nodes), command[3], must_fail=bool(command[2]))
        else:
            problem = _check_step(session, step, outputs)
        if problem:
            raise GuideError(f"line {number}: {step}\n{problem}")
    return session


def _normalize(text: str) -> str:
    return " ".join(text.split())


def _run_command(session: Session, nodes: list[str], command: str, *, must_fail: bool) -> tuple[list[str], str]:
    """Run a command on the nodes, and return the outputs and a description of the first problem ("" if none)."""
    outputs = []
    for node in nodes:
        result = session.run(node, command)
        outputs.append(f"{result.stdout}\n{result.stderr}")
        is_unavailable = result.exit == _UNSUPPORTED_STATUS or any(text in result.stderr for text in _UNAVAILABLE)
        if is_unavailable or (result.exit != 0) != must_fail:
            return outputs, f"exit status {result.exit} on {node}:\n{outputs[-1]}"
    return outputs, ""


def _check_step(session: Session, step: str, outputs: list[str]) -> str:
    """Run a non-command step and return a description of the problem, or "" if there is none."""
    match step.split():
        case ["=" | "!" as sign, *words] if words and outputs:
            wrong = (output for output in outputs if (" ".join(words) in _normalize(output)) != (sign == "="))
            return next((f"the output was:\n{output}" for output in wrong), "")
        case ["fault", kind, node]:
            session.fault(kind, node=node)
            return ""
        case ["wait"]:
            return "" if session.settle() else "the cluster does not settle"
        case ["runs", resource, *nodes]:
            if not session.settle():
                return "the cluster does not settle"
            found = session.running().get(resource)
            return "" if found is not None and sorted(found) == sorted(nodes) else f"it runs on {found}"
    return "invalid step"
