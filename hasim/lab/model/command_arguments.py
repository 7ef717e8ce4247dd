"""How the verbs depend on the session's state: which of them apply, and the arguments that follow from it."""

from collections.abc import Mapping

from hasim.cib import Element
from hasim.cib.duration import parse_duration
from hasim.linux.process import Process
from hasim.pacemaker.fault_targets import build_break_command, build_signal_command
from hasim.pacemaker.primitives import list_primitives
from hasim.session import Session
from hasim.tools.crmsh.object_kinds import is_promotable

PROMOTION_VERBS = ("promote", "demote")
PRIMITIVE_VERBS = ("break", "failcount-set")


def is_applicable(session: Session, key: str, name: str) -> bool:
    """Whether the verb applies to that resource; most verbs always do."""
    if key in PROMOTION_VERBS:
        found = _find_element(session, name)
        return found is not None and is_promotable(found)
    return key not in PRIMITIVE_VERBS or find_primitive(session, name) is not None


def find_primitive(session: Session, name: str) -> Element | None:
    """The primitive of that name, None for an unknown one."""
    cib = session.cib()
    return next((each for each in list_primitives(cib) if each.id == name), None) if cib is not None else None


def _find_element(session: Session, name: str) -> Element | None:
    cib = session.cib()
    return cib.by_id(name) if cib is not None else None


def derive_arguments(session: Session, key: str, chosen: Mapping[str, str]) -> dict[str, str]:
    """The arguments that follow from the state: the command line that breaks something, or the operation that fails."""
    found = find_primitive(session, chosen["target"]) if key in PRIMITIVE_VERBS else None
    if key == "break" and found is not None and chosen["node"]:
        return {"line": build_break_command(found, chosen["node"], session.world) or ""}
    if key == "failcount-set" and found is not None:
        return {"operation": get_monitor_key(found)}
    if key == "signal" and chosen["process"]:
        machine = session.world.machines[chosen["target"]]
        process = machine.find_process(int(chosen["process"]))
        return {"line": build_signal_command(process, machine, chosen["signal"]) if process is not None else ""}
    return {}


def get_monitor_key(element: Element) -> str:
    """The primitive's first recurring monitor as its fail count names it: ``monitor_10000``."""
    operations = [each for group in element.all("operations") for each in group.all("op")]
    spans = [parse_duration(each.get("interval") or "0") for each in operations if each.get("name") == "monitor"]
    return f"monitor_{next((span for span in spans if span), 10_000)}"


def list_processes(session: Session, node: str) -> tuple[tuple[str, str], ...]:
    """The processes of a node as (name and pid, pid), without the worker processes that a program has started."""
    machine = session.world.machines[node]
    found = [each for each in machine.processes.by_pid.values() if not _is_worker(each, machine.processes.by_pid)]
    return tuple((f"{each.name} ({each.pid})", str(each.pid)) for each in found) if machine.on else ()


def _is_worker(process: Process, table: Mapping[int, Process]) -> bool:
    parent = table.get(process.parent)
    return parent is not None and parent.name == process.name
