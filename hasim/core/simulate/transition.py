"""Simulated execution of a transition: every action returns the expected result unless a failure is injected.

This is what ``crm_simulate -S`` does. No time passes. The results are written to the status section as the executor
and controller would write them, so the resulting CIB shows the outcome.
"""

import re
from collections.abc import Container, Sequence
from dataclasses import dataclass, field

from hasim.core.cib import Cib, Element
from hasim.core.cib.score import INFINITY
from hasim.core.scheduler.actions.action import split_key
from hasim.core.scheduler.history.digest import compute_parameter_digest
from hasim.core.scheduler.transition import GraphAction, PrimitiveReference, Synapse, Transition
from hasim.core.simulate.status_builder import ResourceHistoryBuilder, StatusBuilder

FAKE_UUID = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"
_UNRECORDED_TASKS = frozenset({"delete"})
_CLUSTER_CLASSES = frozenset({"ocf", "stonith", "service", "systemd", "lsb"})


@dataclass(frozen=True, slots=True)
class OperationSpec:
    """An operation result to inject, in the form ``RESOURCE_TASK_INTERVAL@NODE=RC``."""

    resource: str
    task: str
    interval_ms: int
    node: str
    rc: int

    @classmethod
    def parse(cls, text: str) -> OperationSpec | None:
        """Parse a specification. Return None if it is invalid."""
        key, at, rest = text.partition("@")
        node, equals, rc = rest.partition("=")
        resource, task, interval = split_key(key)
        number = re.match(r"\s*[+-]?\d+", rc)  # Trailing text is ignored.
        if not (at and equals and task and node) or number is None:
            return None
        return cls(resource, task, interval, node, int(number.group()))


@dataclass(frozen=True, slots=True)
class SimulatedAction:
    """An executed action. `resource` is the display name, or "" for pseudo-actions and cluster actions."""

    action: GraphAction
    resource: str = ""
    failed: OperationSpec | None = None
    notes: tuple[tuple[str, str, str], ...] = ()
    """The failure attributes that were written, as (attribute, value, node id)."""


@dataclass(frozen=True, slots=True)
class SimulatedTransition:
    """The resulting CIB and the executed actions, in order.

    `complete` is false if the remaining actions wait for each other. Actions skipped after a failure are not counted.
    """

    cib: Cib
    steps: tuple[SimulatedAction, ...]
    complete: bool


def simulate_transition(
    cib: Cib,
    transition: Transition,
    *,
    known: Container[str],
    failures: Sequence[OperationSpec] = (),
    now: int,
    fatal_starts: bool = True,
    feature_set: str = "",
) -> SimulatedTransition:
    """Simulate `transition` on `cib`.

    `known` contains the IDs and history names of all resources, which determine the name under which an instance is
    recorded. `now` is the Unix time of every result.
    """
    simulator = _TransitionSimulator(StatusBuilder(cib), known, failures, now, fatal_starts, feature_set)
    complete = simulator.run_all(transition)
    return SimulatedTransition(simulator.draft.cib(), tuple(simulator.steps), complete)


@dataclass(slots=True)
class _TransitionSimulator:
    draft: StatusBuilder
    known: Container[str]
    failures: Sequence[OperationSpec]
    now: int
    fatal_starts: bool
    feature_set: str
    steps: list[SimulatedAction] = field(default_factory=list)
    aborted: bool = False

    def run_all(self, transition: Transition) -> bool:
        """Fire synapses until none is ready, and return whether the transition is complete."""
        waiting = [(synapse, set(synapse.inputs)) for synapse in transition.synapses]
        failed: set[int] = set()
        confirmed: set[int] = set()
        fired = True
        while fired:
            fired = False
            for entry in list(waiting):
                synapse, inputs = entry
                if not self._is_ready(synapse, inputs, confirmed, failed):
                    continue
                waiting.remove(entry)
                fired = True
                for action in synapse.actions:
                    outcome = confirmed if self._execute(action) else failed
                    outcome.add(action.id)
        return self.aborted or not waiting

    def _is_ready(self, synapse: Synapse, inputs: set[int], confirmed: set[int], failed: set[int]) -> bool:
        """Return whether a synapse can fire. After a failure, only pseudo-actions and those of top priority do."""
        if self.aborted and synapse.priority < INFINITY and any(a.kind != "pseudo_event" for a in synapse.actions):
            return False
        if synapse.priority >= INFINITY:
            return inputs <= confirmed | failed
        return inputs <= confirmed

    def _execute(self, action: GraphAction) -> bool:
        """Execute any action, and return whether it succeeded."""
        if action.kind in ("pseudo_event", "crm_event"):
            if action.operation == "stonith" and action.kind == "crm_event":
                self._fence(action)
            self.steps.append(SimulatedAction(action))
            return True
        return self._run_operation(action)

    def _fence(self, action: GraphAction) -> None:
        if action.attributes.get("CRM_meta_stonith_action") != "on":
            self.draft.node(action.node, action.node_id).take_down()

    def get_printed_name(self, primitive: PrimitiveReference) -> str:
        """Return the name that ``crm_simulate`` prints for a resource."""
        if primitive.id in self.known:
            return primitive.id
        return primitive.long_id or primitive.id

    def _run_operation(self, action: GraphAction) -> bool:
        """Record the result of a resource operation. An injected failure aborts the transition and returns False."""
        primitive = action.primitive
        if primitive is None or not action.node:
            self.steps.append(SimulatedAction(action))
            return True
        name = self.get_printed_name(primitive)
        if action.operation in _UNRECORDED_TASKS or primitive.agent_class not in _CLUSTER_CLASSES:
            self.steps.append(SimulatedAction(action, name))
            return True
        node = self.draft.node(action.node, action.node_id, remote=bool(action.router_node))
        history = node.resource(name, primitive)
        failure = self._find_failure(action, name, primitive.id)
        if failure is None:
            record_result(history, action, name, action.target_rc, self.now, self.feature_set)
            self.steps.append(SimulatedAction(action, name))
            return True
        self.aborted = True
        notes = node.count_failure(failure, name, self.now, fatal_starts=self.fatal_starts)
        record_result(history, action, name, failure.rc, self.now, self.feature_set)
        self.steps.append(SimulatedAction(action, name, failure, notes))
        return False

    def _find_failure(self, action: GraphAction, *names: str) -> OperationSpec | None:
        """Return the injected failure for an action, which may refer to the resource by any of `names`."""
        for spec in self.failures:
            same_operation = (spec.task, spec.interval_ms) == (action.operation, action.interval_ms)
            if same_operation and spec.resource in names and spec.node.lower() == action.node.lower():
                return spec
        return None


def record_result(
    history: ResourceHistoryBuilder,
    action: GraphAction,
    name: str,
    rc: int,
    now: int,
    feature_set: str,
    exit_reason: str = "User-injected result",
    *,
    with_digest: bool = True,
) -> None:
    """Write an operation's result to a resource's history, as a controller does.

    `exit_reason` is recorded only for an unexpected result. If `with_digest` is false, an overwritten entry keeps its
    old digest.
    """
    entry_ids = _list_entry_ids(action, name, rc)
    call_id = history.get_last_call() + 1
    if action.operation == "notify":
        rc = 0
    values = _build_result(action, name, rc, call_id, now, feature_set)
    if rc != action.target_rc:
        values["exit-reason"] = exit_reason
    if with_digest:
        values["op-digest"] = compute_parameter_digest(action.attributes, recurring=action.interval_ms > 0)
    for id in entry_ids:
        history.put(Element("lrm_rsc_op", {"id": id, **values}))


def _list_entry_ids(action: GraphAction, name: str, rc: int) -> tuple[str, ...]:
    """Return the IDs of the history entries that a result overwrites.

    The history is not a log. It keeps the last one-time operation, the last failure, and the last result of each
    recurring operation, migration step, and notification.
    """
    if action.operation == "notify":
        meta = action.attributes
        key = f"{name}_{meta.get('CRM_meta_notify_type', '')}_notify_{meta.get('CRM_meta_notify_operation', '')}_0"
        return (key,)
    if action.operation in ("migrate_to", "migrate_from"):
        return (f"{name}_{action.operation}_0",)
    if rc != action.target_rc:
        failure = f"{name}_last_failure_0"
        return (f"{name}_last_0", failure) if not action.interval_ms else (failure,)
    if action.interval_ms:
        return (f"{name}_{action.operation}_{action.interval_ms}",)
    return (f"{name}_last_0",)


def _build_result(action: GraphAction, name: str, rc: int, call: int, now: int, feature_set: str) -> dict[str, str]:
    """Return the attributes of an ``lrm_rsc_op`` element. A reload is recorded as a start with the new parameters."""
    task = "start" if action.operation == "reload-agent" else action.operation
    interval = action.interval_ms
    if task == "notify":
        key = _list_entry_ids(action, name, 0)[0]
    else:
        key = f"{name}_{task}_{interval}"
    # The format is ACTION:TRANSITION:EXPECTED_RC:CONTROLLER.
    transition_key = f"{call}:-1:{action.target_rc}:{FAKE_UUID}"
    values = {
        "operation_key": key,
        "operation": task,
        "crm-debug-origin": "crm_simulate",
        "crm_feature_set": feature_set,
        "transition-key": transition_key,
        "transition-magic": f"0:{rc};{transition_key}",
        "exit-reason": "",
        "on_node": action.node,
        "call-id": str(call),
        "rc-code": str(rc),
        "op-status": "0",
        "interval": str(interval),
        "last-rc-change": str(now),
        "exec-time": "0",
        "queue-time": "0",
    }
    if task in ("migrate_to", "migrate_from"):
        values["migrate_source"] = action.attributes.get("CRM_meta_migrate_source", "")
        values["migrate_target"] = action.attributes.get("CRM_meta_migrate_target", "")
    if not feature_set:
        del values["crm_feature_set"]
    return values
