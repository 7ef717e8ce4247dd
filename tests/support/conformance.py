"""Run hasim against Pacemaker's scheduler regression suite, with six checks per case."""

import json
import os
import re
import xml.etree.ElementTree as ET
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path

from tests.support import RECORDINGS
from tests.support.scheduler_oracle import run_simulated

SUITE = Path(os.environ.get("HASIM_CTS", RECORDINGS / "pacemaker-cts"))
BASELINE_PATH = Path(__file__).parents[1] / "data" / "conformance.json"
OPTIONAL_PATH = BASELINE_PATH.with_name("conformance_optional.json")
"""The rest of the suite, which passes every check too, but is downloaded only with ``--all``."""
TIERS = ("transition", "actions", "status", "summary", "scores", "graph")
UNSUPPORTED_STATUS = 3


@dataclass(slots=True)
class CaseVerdict:
    """The result of one regression case. `right` holds the checks that passed.

    If the input is unsupported, `refused` is true and no checks are run.
    """

    refused: bool = False
    right: set[str] = field(default_factory=set)


def list_cases() -> list[str]:
    """List the names of the available cases."""
    return sorted(path.stem for path in (SUITE / "xml").glob("*.xml"))


def load_baseline() -> dict[str, list[str]]:
    """Map each tier to the cases that must keep passing, including the optional ones."""
    required: dict[str, list[str]] = json.loads(BASELINE_PATH.read_text(encoding="utf-8"))
    optional: list[str] = json.loads(OPTIONAL_PATH.read_text(encoding="utf-8"))
    return {tier: names + optional for tier, names in required.items()}


def evaluate_case(name: str, workdir: Path) -> CaseVerdict:
    """Run a case as Pacemaker's suite does, and compare the result with the expected output."""
    arguments = json.loads((SUITE / "args.json").read_text(encoding="utf-8")) if (SUITE / "args.json").exists() else {}
    given = ["crm_simulate", "-x", str(SUITE / "xml" / f"{name}.xml"), *arguments.get(name, [])]
    report = run_simulated([*given, "-S"])
    if report.exit == UNSUPPORTED_STATUS:
        return CaseVerdict(refused=True)
    graph = workdir / "graph.xml"
    scores = run_simulated([*given, "-sSQ", "-G", str(graph)])
    if report.exit or scores.exit:
        return CaseVerdict()
    expected = _without_validation((SUITE / "summary" / f"{name}.summary").read_text(encoding="utf-8"))
    want, got = _sections(expected), _sections(report.stdout)
    checks = {
        "transition": sorted(want["Transition Summary:"]) == sorted(got["Transition Summary:"]),
        "actions": sorted(want["Executing Cluster Transition:"]) == sorted(got["Executing Cluster Transition:"]),
        "status": want["Revised Cluster Status:"] == got["Revised Cluster Status:"],
        "summary": _words(expected) == _words(report.stdout),
        "scores": _lines(scores.stdout) == _lines((SUITE / "scores" / f"{name}.scores").read_text(encoding="utf-8")),
        "graph": _graph(graph.read_text(encoding="utf-8"))
        == _graph((SUITE / "exp" / f"{name}.exp").read_text(encoding="utf-8")),
    }
    return CaseVerdict(right={tier for tier, right in checks.items() if right})


def _without_validation(text: str) -> str:
    return text.partition("\n")[2] if text.startswith("Schema validation") else text


def _sections(text: str) -> dict[str, list[str]]:
    sections: dict[str, list[str]] = defaultdict(list)
    title = ""
    for line in text.splitlines():
        if line and not line.startswith(" ") and line.rstrip().endswith(":"):
            title = line.rstrip()
        elif line.strip():
            sections[title].append(" ".join(line.split()))
    return sections


def _words(text: str) -> list[list[str]]:
    return [line.split() for line in text.strip().splitlines()]


def _lines(text: str) -> list[str]:
    return sorted(line for line in text.splitlines() if line.strip())


def _graph(text: str) -> dict[str, list[str]]:
    """Map each action in a transition graph to its sorted inputs."""
    rows: dict[str, list[str]] = {}
    for synapse in ET.fromstring(text).iter("synapse"):
        inputs = sorted(_key(element) for trigger in synapse.iter("trigger") for element in trigger)
        for element in synapse.findall("action_set/*"):
            rows[_key(element)] = inputs
    return rows


def _key(element: ET.Element) -> str:
    shown = (element.tag, element.get("operation_key") or element.get("operation"), element.get("on_node"))
    return re.sub(r"\s+", " ", " ".join(str(part) for part in shown))
