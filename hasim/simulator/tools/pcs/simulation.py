"""Simulate the cluster's response to a configuration by running crm_simulate on this node."""

from dataclasses import dataclass, replace

from hasim.core.cib import Cib, Element, parse_xml
from hasim.simulator.linux.programs.registry import run_program
from hasim.simulator.tools.common.cib_file import MemoryFiles
from hasim.simulator.tools.pcs.invocation import Invocation

_REPORTED_OPERATIONS = ("start", "stop", "promote", "demote", "migrate_from", "migrate_to")


@dataclass(frozen=True, slots=True)
class SimulatedOperation:
    """An operation that the simulated cluster executes.

    `name` identifies the resource instance, and `resource` identifies the primitive.
    """

    resource: str
    name: str
    kind: str
    node: str


@dataclass(frozen=True, slots=True)
class SimulationResult:
    """The result of a simulation: crm_simulate's output, the operations, and the CIB with the status afterwards."""

    text: str
    operations: tuple[SimulatedOperation, ...]
    after: Cib


def simulate_transition(run: Invocation, cib: Cib) -> SimulationResult:
    """Simulate the transition that this CIB would cause."""
    pieces: list[str] = []
    files = MemoryFiles({"/in.xml": cib.text()})
    context = replace(run.context.capture_output()[0], files=files, cwd="/", out=pieces.append, err=pieces.append)
    run_program(context, "crm_simulate", ["-x", "/in.xml", "-S", "-O", "/out.xml", "-G", "/graph.xml"])
    graph, after = parse_xml(files.read("/graph.xml")), Cib.parse(files.read("/out.xml"))
    return SimulationResult("".join(pieces), _parse_operations(graph), after)


def _parse_operations(graph: Element) -> tuple[SimulatedOperation, ...]:
    """Return the operations in a transition graph that change where or in which role a resource runs."""
    operations: list[tuple[int, SimulatedOperation]] = []
    for element in graph.walk():
        kind = (element.get("operation") or "").lower()
        if element.tag == "rsc_op" and kind in _REPORTED_OPERATIONS:
            number, node = int(element.get("id") or 0), element.get("on_node") or ""
            inside = [(part.id, part.get("long-id") or part.id) for part in element.all("primitive")]
            operations += [(number, SimulatedOperation(id, name, kind, node)) for id, name in inside]
    return tuple(operation for _, operation in sorted(operations, key=lambda pair: pair[0]))
