"""Read the resource instances and node attributes recorded in the status section of a CIB."""

import re
from dataclasses import dataclass

from hasim.core.cib import Cib, Element
from hasim.core.cib.status import HistoryEntry
from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.history.parameter_changes import merge_operation_parameters
from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.core.scheduler.history.sorting import PENDING
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.working_set import ResourceHistory, WorkingSet
from hasim.simulator.stack.agents.ocf import NOT_RUNNING, OK, PROMOTED
from hasim.simulator.stack.daemons.daemon_state import OperationRequest

DAEMON_ATTRIBUTES = ("#feature-set",)
"""Transient attributes that the daemons of the simulated cluster set themselves."""
_NUMBERED_SCORE = re.compile(r"master-(?P<resource>.+):\d+")


def unpack_recorded_status(cib: Cib, now: int) -> WorkingSet | None:
    """Unpack a CIB, treating pending starts and promotions as successful. Return None if no node was online."""
    if not cib.status.children:
        return None
    status = cib.status.with_children(map(_complete_pending, cib.status.children))
    cluster = unpack_cluster(cib.with_section(status), now)
    return cluster if any(node.online for node in cluster.nodes) else None


def _complete_pending(element: Element) -> Element:
    """Record success for the pending starts and promotions in a ``node_state``, as the scheduler assumes."""
    # Descend to the lrm_resource elements, each of which holds the operation history of one resource.
    if element.tag in ("node_state", "lrm", "lrm_resources"):
        return element.with_children(map(_complete_pending, element.children))
    if element.tag != "lrm_resource":
        return element
    call_ids = [entry.get("call-id") or "" for entry in element.children]
    last_call = max((int(text) for text in call_ids if text.isdecimal()), default=0)
    # The highest call ID makes the result the newest one.
    success = {"op-status": "0", "rc-code": "0", "call-id": str(last_call + 1)}
    entries = []
    for entry in element.children:
        if entry.get("op-status") == str(PENDING) and entry.get("operation") in ("start", "promote"):
            # The transition magic has the form "OP_STATUS:RC_CODE;TRANSITION_KEY".
            entry = entry.with_attributes({**success, "transition-magic": f"0:0;{entry.get('transition-key')}"})
        entries.append(entry)
    return element.with_children(entries)


def is_shutting_down(cluster: WorkingSet) -> bool:
    """Return whether all online cluster nodes are shutting down, a state that is not restored."""
    return all(node.shutting_down for node in cluster.nodes if node.online and not node.is_remote)


def get_executor_name(resource: Primitive) -> str:
    """Return the name of a primitive in executor requests. All instances of an anonymous clone have the same name."""
    return resource.id if resource.unique else resource.configured_id


def is_promotable_instance(resource: Primitive) -> bool:
    """Return whether a primitive is part of a promotable clone."""
    return resource.top.promotable or (resource.parent is not None and resource.parent.promotable)


def list_recorded_instances(cluster: WorkingSet) -> list[RecordedInstance]:
    """Return one instance for each operation history."""
    return [RecordedInstance(item, item.resource) for item in cluster.histories if item.resource is not None]


def find_agentless_resources(instances: list[RecordedInstance]) -> set[str]:
    """Return the resources whose agent was missing on every recorded node. The simulated servers have all agents."""
    agentless = {instance.resource.configured_id for instance in instances}
    for instance in instances:
        had_agent = all(operation.status != ExecutionStatus.NOT_INSTALLED for operation in instance.operations)
        if had_agent:
            agentless.discard(instance.resource.configured_id)
    return agentless


def read_transient_attributes(cluster: WorkingSet, node: Node) -> dict[str, str]:
    """Return the transient attributes with which a node resumes.

    Old releases numbered the promotion scores of anonymous clones (``master-db:1``). The restored histories have no
    instance numbers, so the score that applied on the node is stored without one.
    """
    values = {name: value for name, value in node.transient.items() if name not in DAEMON_ATTRIBUTES}
    if is_shutting_down(cluster):  # A shutdown of the whole cluster is not restored.
        values.pop("shutdown", None)

    numbered = [match for match in map(_NUMBERED_SCORE.fullmatch, node.attributes) if match]
    if not numbered:
        return values
    anonymous = {leaf.configured_id for leaf in cluster.leaves() if not leaf.unique}
    history_ids = _read_history_ids(cluster, node)
    for match in numbered:
        attribute = match.string
        resource = match["resource"]
        if resource not in anonymous:
            continue
        values.pop(attribute, None)
        if history_ids.get(resource) == attribute.removeprefix("master-"):  # The score of this node's instance.
            values[f"master-{resource}"] = node.attributes[attribute]
        elif resource not in history_ids:  # The node has no instance, so any score will do.
            values.setdefault(f"master-{resource}", node.attributes[attribute])
    return values


def _read_history_ids(cluster: WorkingSet, node: Node) -> dict[str, str]:
    """Return the ID under which a node recorded each resource. Of several instances, an active one counts."""
    instances = [instance for instance in list_recorded_instances(cluster) if instance.node is node]
    return {item.name: item.history.element.id for item in sorted(instances, key=lambda item: item.is_active)}


@dataclass(frozen=True, slots=True)
class RecordedInstance:
    """A resource with its operation history on one node."""

    history: ResourceHistory
    resource: Primitive

    @property
    def node(self) -> Node:
        return self.history.node

    @property
    def name(self) -> str:
        """The name used in executor requests."""
        return get_executor_name(self.resource)

    @property
    def operations(self) -> list[HistoryEntry]:
        """The completed operations, oldest first. Pending ones are omitted because no result will arrive."""
        return [operation for operation in self.history.sorted_operations if operation.status != PENDING]

    @property
    def is_active(self) -> bool:
        """Whether the history shows the resource as running."""
        if not self.history.sorted_operations or self.node not in self.resource.active_on:
            return False
        last = self.history.sorted_operations[-1]
        if last.operation == "monitor":
            return last.rc != NOT_RUNNING
        if last.operation == "start":
            return last.status == 0 and last.rc == OK  # Status 0 means that the agent ran to completion.
        return True

    @property
    def is_connection(self) -> bool:
        """Whether the resource is the connection to a remote or guest node."""
        return self.resource.is_remote_connection

    @property
    def is_promoted(self) -> bool:
        return self.is_active and self.resource.role is Role.PROMOTED

    @property
    def failures(self) -> list[HistoryEntry]:
        """The failed operations, excluding probes that found the resource active or stopped."""
        failures = []
        for entry in self.operations:
            # Status 0 means that the agent ran to completion. An unknown expected code is -1, and counts as 0 (OK).
            has_failed = entry.status != 0 or entry.rc != max(entry.expected_rc, 0)
            is_probe = entry.operation == "monitor" and not entry.interval_ms
            if has_failed and not (is_probe and entry.rc in (OK, NOT_RUNNING, PROMOTED)):
                failures.append(entry)
        return failures

    def build_request(self, operation: str, interval: int = 0, key: str = "", call: int = 0) -> OperationRequest:
        """Build the executor request that the cluster would send for an operation.

        `interval` is in milliseconds, `key` is the transition key, and `call` is the call ID.
        """
        resource = self.resource
        values = merge_operation_parameters(resource, self.node, operation, interval)
        # The request keeps the meta-attributes apart from the agent's own parameters.
        meta = {name: text for name, text in values.items() if name.startswith("CRM_meta_")}
        for name, text in resource.meta.items():
            if name.startswith(("remote-", "globally-unique")):
                meta["CRM_meta_" + name.replace("-", "_")] = text
        parameters = {name: text for name, text in values.items() if name not in meta}
        # A recurring monitor of a promoted instance must report that role.
        expected_exit_code = PROMOTED if self.is_promoted and interval else OK
        return OperationRequest(
            resource=self.name,
            agent_class=resource.agent_class,
            provider=resource.provider,
            type=resource.type,
            operation=operation,
            interval=interval,
            timeout=int(meta.get("CRM_meta_timeout", "0")),
            key=key,
            target=expected_exit_code,
            parameters=parameters,
            meta=meta,
            call=call,
        )
