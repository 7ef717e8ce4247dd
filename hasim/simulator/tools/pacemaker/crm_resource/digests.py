"""``crm_resource --digests``, which shows the hashes that the cluster uses to detect parameter changes."""

from __future__ import annotations

from hasim.core.cib import Element, HistoryEntry
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.nvset import unpack_nvpairs
from hasim.core.scheduler.configured_operations import find_operation, read_op_options
from hasim.core.scheduler.history.digest import compute_parameter_digest
from hasim.core.scheduler.history.parameter_changes import DEFAULT_TIMEOUT_MS
from hasim.core.scheduler.history.sorting import compare_age
from hasim.core.scheduler.history.status import read_entry
from hasim.core.scheduler.model import Node, Primitive
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.simulator.tools.common.exit_codes import ToolError
from hasim.simulator.tools.common.hash_order import sort_in_hash_order
from hasim.simulator.tools.pacemaker.crm_resource.invocation import USAGE, Invocation, parse_overrides

_EFFECTIVE = ("monitor", "start", "promote", "migrate_from")
_PRIVATE = ("passwd", "password", "user")
_UNIMPLEMENTED = 3
_MASKED = ("id", "crm_feature_set", "op-digest", "on_node", "on_node_uuid", "pcmk_external_ip")


def show_digests(run: Invocation) -> int:
    """Print the digests of all, non-private, and non-reloadable parameters (``--digests``)."""
    resource, node = run.require_resource(), run.get_node()
    if node is None:
        raise ToolError("crm_resource: Must supply a node name with -N", USAGE)
    given = parse_overrides(run)
    if not isinstance(resource, Primitive):
        raise ToolError("crm_resource: Error performing operation: Unimplemented", _UNIMPLEMENTED)
    operation = _find_recorded_operation(run, resource, node)
    task, interval = (operation.operation, operation.interval_ms) if operation is not None else ("start", 0)
    everything = _collect_parameters(resource, node, task, interval, given)
    digests = [("all", "all", everything), ("nonprivate", "non-private", _filter_public(everything, operation))]
    if operation is not None and "op-restart-digest" in operation.other:
        digests.append(("nonreloadable", "non-reloadable", _filter_nonreloadable(everything, operation)))
    elements = []
    for kind, words, values in digests:
        digest = compute_parameter_digest(values, recurring=interval > 0)
        run.out(f"{digest} ({words} parameters)")
        elements.append(Element("digest", {"type": kind, "hash": digest}, (Element("parameters", values),)))
    attributes = {"resource": resource.id, "node": node.name, "task": task, "interval": f"{interval}ms"}
    run.parsed.content.append(Element("digests", attributes, tuple(elements)))
    return 0


def _find_recorded_operation(run: Invocation, resource: Primitive, node: Node) -> HistoryEntry | None:
    """Find the recorded operation to compare digests with.

    A start is preferred, then an operation with a restart digest, then the newest operation. Nothing is found for an
    anonymous clone instance, because its history is stored under a different name.
    """
    histories = (
        element for state in run.cib.status.all("node_state") if state.id == node.id for element in state.walk()
    )
    history = next(
        (history for history in histories if history.tag == "lrm_resource" and history.id == resource.id), None
    )
    if history is None:
        return None
    best: HistoryEntry | None = None
    for entry in history.all("lrm_rsc_op"):
        operation = read_entry(entry)
        if best is None or _is_better(operation, best):
            best = operation
    return best


def _is_better(operation: HistoryEntry, best: HistoryEntry) -> bool:
    if _get_effective_task(best) != _get_effective_task(operation):
        return _get_effective_task(operation)
    reloads = ["op-restart-digest" in candidate.other for candidate in (best, operation)]
    if reloads[0] and not reloads[1]:
        return False
    return compare_age(operation, best, same_node=True) > 0


def _get_effective_task(operation: HistoryEntry) -> bool:
    return operation.interval_ms == 0 and operation.operation in _EFFECTIVE


def _collect_parameters(
    resource: Primitive, node: Node, task: str, interval: int, given: dict[str, str]
) -> dict[str, str]:
    """Merge operation, resource, and command-line parameters, in increasing precedence.

    The parameters of a recurring operation include its timeout.
    """
    values = dict(given)
    resource_parameters = get_parameters(resource, node)
    more: dict[str, str] = {}
    element = find_operation(resource, task, interval)
    if element is not None:
        context = resource.cluster.rules.for_agent(resource.agent, (task, interval), node.attributes)
        unpack_nvpairs(element, "instance_attributes", context, into=more)
    for table in (resource_parameters, more):
        for name, value in sort_in_hash_order(table.items(), lambda pair: pair[0]):
            values.setdefault(name, value)
    configured = parse_duration(read_op_options(resource, task, interval).get("timeout"))
    timeout = values.get("CRM_meta_timeout", str(configured if configured > 0 else DEFAULT_TIMEOUT_MS))
    kept = {name: text for name, text in values.items() if not name.startswith("CRM_meta_") and name not in _MASKED}
    return kept | ({"CRM_meta_timeout": timeout} if interval > 0 else {})


def _filter_public(values: dict[str, str], operation: HistoryEntry | None) -> dict[str, str]:
    """Remove private parameters, using the history entry's list if available and the parameter names otherwise."""
    private = _PRIVATE if operation is None else tuple((operation.other.get("op-secure-params") or "").split())
    return {name: text for name, text in values.items() if name not in (*private, "CRM_meta_timeout")}


def _filter_nonreloadable(values: dict[str, str], operation: HistoryEntry) -> dict[str, str]:
    """Return the parameters whose change requires a restart."""
    listed = operation.other.get("op-force-restart")
    return values if listed is None else {name: text for name, text in values.items() if name in listed.split()}
