"""Inject hypothetical events into a CIB, as ``crm_simulate`` does for what-if analysis."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.core.cib import Cib, Element
from hasim.core.resource import Primitive
from hasim.core.scheduler.transition import GraphAction, PrimitiveReference
from hasim.core.simulate.status_builder import DOWN, UP, StatusBuilder
from hasim.core.simulate.transition import OperationSpec, record_result

if TYPE_CHECKING:
    from hasim.core.scheduler.working_set import WorkingSet

BOOTSTRAP = "cib-bootstrap-options"


@dataclass(frozen=True, slots=True)
class Injections:
    """The events to inject, as entered by the user."""

    quorum: str = ""
    watchdog: str = ""
    node_up: Sequence[str] = ()
    node_down: Sequence[str] = ()
    node_fail: Sequence[str] = ()
    ticket_grant: Sequence[str] = ()
    ticket_revoke: Sequence[str] = ()
    ticket_standby: Sequence[str] = ()
    ticket_activate: Sequence[str] = ()
    operations: Sequence[str] = ()

    def __bool__(self) -> bool:
        return any(getattr(self, name) for name in self.__slots__)


_TEXTS = {
    "quorum": "Setting quorum: {0.name}",
    "watchdog": "Setting watchdog: {0.name}",
    "Online": "Bringing node {0.name} online",
    "Offline": "Taking node {0.name} offline",
    "Failing": "Failing node {0.name}",
    "Granting": "Granting ticket {0.name}",
    "Revoking": "Revoking ticket {0.name}",
    "Standby": "Making ticket {0.name} standby",
    "Activating": "Activating ticket {0.name}",
    "operation": "Injecting {0.name} into the configuration",
    "attribute": "Injecting attribute {0.name}={0.value} into /node_state '{0.node}'",
}


@dataclass(frozen=True, slots=True)
class InjectedChange:
    """A change that was injected into the CIB.

    `kind` is quorum, watchdog, node, ticket, operation, or attribute. `name` identifies the changed object, and `word`
    is the verb that ``crm_simulate`` prints for a node or ticket. `value` and `node` (an ID) apply only to attributes.
    """

    kind: str
    name: str
    word: str = ""
    value: str = ""
    node: str = ""

    @property
    def text(self) -> str:
        """The message that ``crm_simulate`` prints for the change."""
        return _TEXTS[self.word or self.kind].format(self)


@dataclass(frozen=True, slots=True)
class InjectionOutcome:
    """The modified CIB, the changes, and the messages for events that could not be injected."""

    cib: Cib
    changes: tuple[InjectedChange, ...]
    problems: tuple[str, ...] = ()

    @property
    def items(self) -> tuple[str, ...]:
        """The messages that ``crm_simulate`` prints for the changes."""
        return tuple(change.text for change in self.changes)


class UnknownNodeError(Exception):
    """Raised when a node is not in the CIB."""


def inject(cluster: WorkingSet, injections: Injections) -> InjectionOutcome:
    """Write `injections` into the cluster's CIB, in the same order as ``crm_simulate``.

    Raises UnknownNodeError if a node-down, node-fail, or operation injection refers to an unknown node.
    """
    injector = _Injector(cluster)
    injector.inject_nodes_and_quorum(injections)
    injector.inject_tickets(injections)
    for text in injections.operations:
        injector.inject_operation(text)
    return InjectionOutcome(injector.build(), tuple(injector.changes), tuple(injector.problems))


class _Injector:
    def __init__(self, cluster: WorkingSet) -> None:
        self.cluster = cluster
        self.cib = cluster.cib
        self.draft = StatusBuilder(self.cib)
        self.changes: list[InjectedChange] = []
        self.problems: list[str] = []

    def build(self) -> Cib:
        """Return the CIB with all changes."""
        return self.cib.with_section(self.draft.status())

    def inject_nodes_and_quorum(self, injections: Injections) -> None:
        """Set quorum, watchdog and the states of nodes."""
        if injections.quorum:
            self.changes.append(InjectedChange("quorum", injections.quorum))
            self.cib = self.cib.with_root_attributes({"have-quorum": injections.quorum})
        if injections.watchdog:
            self.changes.append(InjectedChange("watchdog", injections.watchdog))
            self.cib = _set_property(self.cib, "have-watchdog", injections.watchdog)
        for name in injections.node_up:
            self.changes.append(InjectedChange("node", name, "Online"))
            self._make_node(name)
            self._set_state(name, UP)
        for name in injections.node_down:
            self.changes.append(InjectedChange("node", name, "Offline"))
            self._set_state(name, DOWN)
            self.draft.node(name).take_down()
        for name in injections.node_fail:
            self.changes.append(InjectedChange("node", name, "Failing"))
            self._set_state(name, {**UP, "in_ccm": "false"})

    def _set_state(self, name: str, state: dict[str, str]) -> None:
        node = self.cluster.node(name)
        if node is None and self.draft.find(name) is None:
            raise UnknownNodeError(name)
        self.draft.node(name, node.id if node else "").attributes |= {**state, "crm-debug-origin": "crm_simulate"}

    def _make_node(self, name: str) -> None:
        """Add a node to the configuration and the status section, unless it is already known."""
        if self.cluster.node(name) is None:
            entry = Element("node", {"id": name, "uname": name})
            self.cib = self.cib.with_section(self.cib.nodes.with_child(entry))
            self.draft.node(name, name)

    def inject_tickets(self, injections: Injections) -> None:
        """Set the states of tickets."""
        for name in injections.ticket_grant:
            self._set_ticket("Granting", name, "granted", "true")
        for name in injections.ticket_revoke:
            self._set_ticket("Revoking", name, "granted", "false")
        for name in injections.ticket_standby:
            self._set_ticket("Standby", name, "standby", "true")
        for name in injections.ticket_activate:
            self._set_ticket("Activating", name, "standby", "false")

    def _set_ticket(self, word: str, name: str, attribute: str, value: str) -> None:
        self.changes.append(InjectedChange("ticket", name, word))
        self.draft.set_ticket(name, attribute, value)

    def inject_operation(self, text: str) -> None:
        """Write the result of an operation, given as ``RESOURCE_TASK_INTERVAL@NODE=RC``."""
        self.changes.append(InjectedChange("operation", text))
        spec = OperationSpec.parse(text)
        if spec is None:
            fields = _count_fields(text)
            incomplete = f"Invalid operation spec: {text}.  Only found {fields} fields"
            self.problems.append(incomplete if fields < _FIELD_COUNT else "Invalid resource name: (null)")
            return
        resource = self.cluster.resource(spec.resource)
        if not isinstance(resource, Primitive):
            self.problems.append(f"Invalid resource name: {spec.resource}")
            return
        node = self.cluster.node(spec.node)
        if node is None and self.draft.find(spec.node) is None:
            raise UnknownNodeError(spec.node)
        state = self.draft.node(spec.node, node.id if node else "")
        fatal = self.cluster.options.start_failure_is_fatal
        for attribute, value, id in state.count_failure(spec, spec.resource, self.cluster.now, fatal_starts=fatal):
            self.changes.append(InjectedChange("attribute", attribute, value=value, node=id))
        reference = PrimitiveReference(spec.resource, resource.agent_class, resource.type, resource.provider)
        meta = {"CRM_meta_interval": str(spec.interval_ms)} if spec.interval_ms else {}
        action = GraphAction(0, "rsc_op", spec.task, text.partition("@")[0], node=spec.node, attributes=meta)
        feature_set = ".".join(str(part) for part in self.cib.feature_set)
        history = state.resource(spec.resource, reference)
        reason = "Simulated action result"
        record_result(history, action, spec.resource, spec.rc, self.cluster.now, feature_set, reason, with_digest=False)


_FIELD_COUNT = 3


def _count_fields(text: str) -> int:
    """Return how many fields (key, node, and exit status) of an operation specification can be parsed."""
    key, _, rest = text.partition("@")
    node, _, rc = rest.partition("=")
    if not key or not node:
        return 1 if key else 0
    return 3 if re.match(r"\s*[+-]?\d", rc) else 2


def _set_property(cib: Cib, name: str, value: str) -> Cib:
    """Return the CIB with a cluster option set."""
    sets = cib.crm_config.all("cluster_property_set")
    target_set = next((nvset for nvset in sets if nvset.id == BOOTSTRAP), sets[0] if sets else None)
    if target_set is None:
        pair = Element("nvpair", {"id": f"{BOOTSTRAP}-{name}", "name": name, "value": value})
        added = Element("cluster_property_set", {"id": BOOTSTRAP}, (pair,))
        return cib.with_section(cib.crm_config.with_child(added))
    for pair in target_set.children:
        if pair.get("name") == name:
            return cib.edit(pair, pair.with_attributes({"value": value}))
    pair = Element("nvpair", {"id": f"{target_set.id}-{name}", "name": name, "value": value})
    return cib.edit(target_set, target_set.with_child(pair))
