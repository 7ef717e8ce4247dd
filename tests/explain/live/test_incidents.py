"""Replay typical incidents and check the placement, the explanations, and the remedies.

Each incident consists of a configuration (``.crm``, ``.xml``, or a ``.pcs`` script) and an ``.expect`` file. The
comment in the ``.expect`` file gives the source of the expected values. The remaining lines are steps (see
`IncidentReplay.run_step`), in which ``|`` separates alternatives.
"""

import re
from contextlib import suppress
from functools import cached_property
from pathlib import Path

import pytest

from hasim import Session
from tests.support import DATA
from tests.support.scheduler_oracle import run_simulated


def get_headline(explanation: object) -> str:
    """Return the beginning of an explanation, which must name the cause."""
    return str(explanation).strip().partition("\n")[0][:300]


def check_output(output: str, expected: str) -> None:
    """Check that the output contains `expected`. A leading ``!`` negates the check."""
    assert (" ".join(expected.lstrip("!").split()) in " ".join(output.split())) != expected.startswith("!"), output


class IncidentReplay:
    """An interpreter of the steps in an ``.expect`` file."""

    def __init__(self, path: Path) -> None:
        (self.source,) = set(path.parent.glob(f"{path.stem}.*")) - {path}
        self.configuration = self.source.read_text(encoding="utf-8")
        self.operations: list[tuple[str, str]] = []
        self.quiet = False

    @cached_property
    def session(self) -> Session:
        session = Session.from_config(self.configuration.encode())
        session.settle()
        return session

    def run_crm_mon(self) -> str:
        node = next(node for node in self.session.nodes if self.session.view(node))
        return self.session.run(node, "crm_mon -1rA").stdout

    def run_command(self, node: str, command: str) -> None:
        start = len(self.session.records())
        result = self.session.run(node, command)
        assert result.exit == 0, result.stderr
        self.session.settle()
        details = [record.details for record in self.session.records()[start:] if record.kind == "operation"]
        self.operations = [(event["resource"], event["operation"]) for event in details]
        assert not (self.quiet and {"start", "stop"} & {operation for _, operation in self.operations})

    def explain(self, resource: str, from_file: bool) -> str:
        if from_file:
            return get_headline(run_simulated(["why", str(self.source), resource]).stdout)
        answers = []
        for name in (resource, *(f"{resource}:{number}" for number in range(3))):
            with suppress(KeyError):
                answers.append(get_headline(self.session.why(name)))
        return "\n".join(answers)

    def run_step(self, line: str) -> None:
        head, _, argument = line.partition(": ")
        match head.split():
            case ["nodes", *nodes]:
                session = Session("two-servers", nodes=nodes)
                session.write(nodes[0], "/root/script", self.configuration)
                session.run(nodes[0], "bash /root/script; pcs property set stonith-enabled=false")
                self.configuration = session.run(nodes[0], "cibadmin -Q").stdout
            case ["do", node]:
                self.run_command(node, argument)
            case ["fault", kind, node, *host]:
                self.session.fault(kind, node=node, **({"host": host[0]} if host else {}))
                self.session.settle()
            case ["off", *nodes]:
                for node in nodes:
                    self.session.fault("power-off", node=node)
                self.session.settle()
            case ["wait", seconds]:
                self.session.wait(float(seconds))
                self.session.settle()
            case ["quiet"]:
                self.quiet = True
            case _:
                self.check(line)

    def check(self, line: str) -> None:
        head, _, argument = line.partition(": ")
        choices = [choice.strip() for choice in argument.split("|")]
        match head.split():
            case ["runs", resource]:
                assert sorted(self.session.running().get(resource) or ["-"]) in [sorted(c.split()) for c in choices]
            case ["role", _, node]:
                assert re.search(rf"{argument.capitalize()}[^\[\n]*\[[^\]]*\b{re.escape(node)}\b", self.run_crm_mon())
            case ["why" | "whynot" | "filewhy" | "filewhynot" as verb, resource]:
                text = self.explain(resource, verb.startswith("file"))
                assert text
                assert any(choice in text for choice in choices) != verb.endswith("not"), text
            case ["remedy" | "noremedy" as verb, *target]:
                offers = [str(offer) for offer in self.session.remedies(*target)]
                text = "; ".join(offers[:2] if verb == "remedy" else offers)
                assert any(choice in text for choice in choices) == (verb == "remedy"), text
            case ["mon", *_]:
                check_output(self.run_crm_mon(), line.removeprefix("mon "))
            case ["file", *options]:
                output = run_simulated(["crm_simulate", "-x", str(self.source), *options, "-S"]).stdout
                check_output(output[output.index("Transition Summary") :], argument)
            case ["order", first, first_operation, "<", then, then_operation]:
                assert self.operations.index((first, first_operation)) < self.operations.index((then, then_operation))
            case _:
                pytest.fail(f"unknown step: {line}")


@pytest.mark.slow
@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("path", sorted((DATA / "incidents").glob("*.expect")), ids=lambda path: path.stem)
def test_incident_matches_expectations(path: Path) -> None:
    incident = IncidentReplay(path)
    for line in path.read_text(encoding="utf-8").splitlines():
        if line and not line.startswith("#"):
            print(line)  # Show the failing step in the test report.
            incident.run_step(line)
