"""Decide from the cluster's state which commands apply, and derive their arguments."""

from collections.abc import Mapping

from hasim.cib import Element
from hasim.cib.duration import parse_duration
from hasim.linux.process import Process
from hasim.pacemaker.fault_targets import build_break_command, build_signal_command
from hasim.pacemaker.primitive_lookup import list_primitives
from hasim.session import Session
from hasim.tools.crmsh.object_kinds import is_promotable

PROMOTION_VERBS = ("promote", "demote")
PRIMITIVE_VERBS = ("break", "failcount-set")


def is_applicable(session: Session, key: str, name: str) -> bool:
    """Return whether the command `key` applies to the resource `name`."""
    if key in PROMOTION_VERBS:
        element = _find_element(session, name)
        return element is not None and is_promotable(element)
    return key not in PRIMITIVE_VERBS or find_primitive(session, name) is not None


def find_primitive(session: Session, name: str) -> Element | None:
    """Return the primitive with this id, or None."""
    cib = session.cib()
    return next((element for element in list_primitives(cib) if element.id == name), None) if cib is not None else None


def _find_element(session: Session, name: str) -> Element | None:
    cib = session.cib()
    return cib.by_id(name) if cib is not None else None


def derive_arguments(session: Session, key: str, chosen: Mapping[str, str]) -> dict[str, str]:
    """Return the arguments that the user does not enter, such as the command line that breaks a resource."""
    element = find_primitive(session, chosen["target"]) if key in PRIMITIVE_VERBS else None
    if key == "break" and element is not None and chosen["node"]:
        return {"line": build_break_command(element, chosen["node"], session.world) or ""}
    if key == "failcount-set" and element is not None:
        return {"operation": get_monitor_key(element)}
    if key == "signal" and chosen["process"]:
        machine = session.world.machines[chosen["target"]]
        process = machine.find_process(int(chosen["process"]))
        return {"line": build_signal_command(process, machine, chosen["signal"]) if process is not None else ""}
    return {}


def get_monitor_key(element: Element) -> str:
    """Return the key of a primitive's first recurring monitor, such as ``monitor_10000``."""
    operations = [operation for group in element.all("operations") for operation in group.all("op")]
    intervals = [
        parse_duration(operation.get("interval") or "0")
        for operation in operations
        if operation.get("name") == "monitor"
    ]
    return f"monitor_{next((interval for interval in intervals if interval), 10_000)}"


def list_processes(session: Session, node: str) -> tuple[tuple[str, str], ...]:
    """Return (label, pid) for each process of a node, excluding worker processes."""
    machine = session.world.machines[node]
    processes = [
        process for process in machine.processes.by_pid.values() if not _is_worker(process, machine.processes.by_pid)
    ]
    return tuple((f"{process.name} ({process.pid})", str(process.pid)) for process in processes) if machine.on else ()


def _is_worker(process: Process, table: Mapping[int, Process]) -> bool:
    parent = table.get(process.parent)
    return parent is not None and parent.name == process.name
