"""Mutable builders for the status section of an immutable CIB."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from hasim.core.cib import Cib, Element, is_number
from hasim.core.failcount import LAST_FAILURE_PREFIX, format_name, is_fatal_failure
from hasim.core.scheduler.history.result_codes import AgentStatus

if TYPE_CHECKING:
    from hasim.core.scheduler.transition import PrimitiveReference
    from hasim.core.simulate.transition import OperationSpec

UP = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}
DOWN = {"in_ccm": "false", "crmd": "offline", "join": "down", "expected": "down"}


class ResourceHistoryBuilder:
    """The history of one resource on one node."""

    def __init__(self, element: Element) -> None:
        self.element = element
        self.entries = list(element.children)

    def get_last_call(self) -> int:
        """Return the highest call id in the history, or 0 if it is empty."""
        calls = [entry.get("call-id", "0") or "0" for entry in self.entries]
        return max((int(call) for call in calls if is_number(call.removeprefix("-"))), default=0)

    def put(self, entry: Element) -> None:
        """Add an entry, or update the one with the same id."""
        for index, present in enumerate(self.entries):
            if present.id == entry.id:
                self.entries[index] = Element("lrm_rsc_op", {**present.attributes, **entry.attributes})
                return
        self.entries.append(entry)

    def build(self) -> Element:
        """Return the ``lrm_resource`` element."""
        return self.element.with_children(self.entries)


@dataclass(slots=True)
class NodeStateBuilder:
    """A builder for one node state. The history is unpacked only when a result is recorded."""

    attributes: dict[str, str]
    children: list[Element]
    histories: list[ResourceHistoryBuilder] | None = None

    def take_down(self) -> None:
        """Mark the node as down and delete its history and transient attributes, as after successful fencing."""
        self.attributes |= DOWN
        self.children = [child for child in self.children if child.tag not in ("lrm", "transient_attributes")]
        self.histories = None

    def resource(self, name: str, primitive: PrimitiveReference) -> ResourceHistoryBuilder:
        """Return the history with the ID `name` or the primitive's ID, creating it if neither exists.

        Duplicate IDs are ignored.
        """
        histories = self._load_histories()
        for wanted in (name, primitive.id):
            matches = [builder for builder in histories if builder.element.id == wanted]
            if len(matches) == 1:
                return matches[0]
        attributes = {"id": primitive.id, "class": primitive.agent_class}
        if primitive.provider:
            attributes["provider"] = primitive.provider
        histories.append(ResourceHistoryBuilder(Element("lrm_resource", {**attributes, "type": primitive.type})))
        return histories[-1]

    def _load_histories(self) -> list[ResourceHistoryBuilder]:
        if self.histories is None:
            lrm = next((child for child in self.children if child.tag == "lrm"), None)
            container = lrm.first("lrm_resources") if lrm else None
            resources = container.all("lrm_resource") if container else []
            self.histories = [ResourceHistoryBuilder(element) for element in resources]
        return self.histories

    def attribute(self, name: str) -> str | None:
        """Return the value of a transient attribute, or None if it is not set."""
        for set_ in self._list_attribute_sets():
            for pair in set_.children:
                if pair.get("name") == name:
                    return pair.get("value")
        return None

    def set_attribute(self, name: str, value: str) -> None:
        """Set a transient attribute; a new one is added at the end of the first set."""
        id = self.attributes["id"]
        index = next((i for i, child in enumerate(self.children) if child.tag == "transient_attributes"), None)
        if index is None:
            self.children.append(Element("transient_attributes", {"id": id}))
            index = len(self.children) - 1
        transient = self.children[index]
        sets = transient.all("instance_attributes") or [Element("instance_attributes", {"id": f"status-{id}"})]
        first_set, *other_sets = sets
        new_pair = Element("nvpair", {"id": f"status-{id}-{name.replace('#', '.')}", "name": name, "value": value})
        positions = {child.get("name"): number for number, child in enumerate(first_set.children)}
        pairs = list(first_set.children)
        if name in positions:
            pairs[positions[name]] = pairs[positions[name]].with_attributes({"value": value})
        else:
            pairs.append(new_pair)
        self.children[index] = transient.with_children((first_set.with_children(pairs), *other_sets))

    def _list_attribute_sets(self) -> list[Element]:
        sections = [child for child in self.children if child.tag == "transient_attributes"]
        return [nvset for section in sections for nvset in section.all("instance_attributes")]

    def count_failure(
        self, spec: OperationSpec, name: str, now: int, *, fatal_starts: bool
    ) -> tuple[tuple[str, str, str], ...]:
        """Increase a fail count as the attribute daemon does. Return the changes as (attribute, value, node id)."""
        is_probe = spec.task == "monitor" and spec.interval_ms == 0
        if spec.rc == AgentStatus.OK or (is_probe and spec.rc == AgentStatus.NOT_RUNNING):
            return ()
        count_name = format_name(name, spec.task, spec.interval_ms)
        time_name = format_name(name, spec.task, spec.interval_ms, prefix=LAST_FAILURE_PREFIX)
        if is_fatal_failure(spec.task, start_failure_is_fatal=fatal_starts):
            value = "INFINITY"
        else:
            value = _increment(self.attribute(count_name))
        written = []
        for attribute, text in ((count_name, value), (time_name, str(now))):
            self.set_attribute(attribute, text)
            written.append((attribute, text, self.attributes["id"]))
        return tuple(written)

    def build(self) -> Element:
        """Return the ``node_state`` element."""
        children = list(self.children)
        if self.histories is not None:
            resources = Element("lrm_resources", {}, tuple(draft.build() for draft in self.histories))
            index = next((i for i, child in enumerate(children) if child.tag == "lrm"), None)
            if index is None:
                children.append(Element("lrm", {"id": self.attributes["id"]}, (resources,)))
            else:
                children[index] = children[index].with_children((resources,))
        return Element("node_state", self.attributes, tuple(children))


def _increment(count: str | None) -> str:
    if count == "INFINITY":
        return count
    return str(int(count) + 1) if count and is_number(count) else "1"


@dataclass
class StatusBuilder:
    """A builder for the status section of a CIB."""

    base: Cib
    nodes: list[NodeStateBuilder] = field(init=False)
    others: list[Element] = field(init=False)

    def __post_init__(self) -> None:
        states = self.base.status.all("node_state")
        self.nodes = [NodeStateBuilder(dict(state.attributes), list(state.children)) for state in states]
        self.others = [child for child in self.base.status.children if child.tag != "node_state"]

    def find(self, name: str, id: str = "") -> NodeStateBuilder | None:
        """Return the state of a node, matched by name or else by ID, or None if there is no match."""
        for draft in self.nodes:
            if draft.attributes.get("uname", "").lower() == name.lower():
                return draft
        return next((draft for draft in self.nodes if id and draft.attributes.get("id") == id), None)

    def node(self, name: str, id: str = "", *, remote: bool = False) -> NodeStateBuilder:
        """Return the state of a node, which is created if it is missing."""
        draft = self.find(name, id)
        if draft is None:
            attributes = {"id": id or name, "uname": name}
            if remote:
                attributes["remote_node"] = "true"
            draft = NodeStateBuilder(attributes, [])
            self.nodes.append(draft)
        draft.attributes.setdefault("uname", name)
        return draft

    def set_ticket(self, name: str, attribute: str, value: str) -> None:
        """Set an attribute of a ticket's state."""
        index = next((i for i, child in enumerate(self.others) if child.tag == "tickets"), None)
        if index is None:
            self.others.append(Element("tickets"))
            index = len(self.others) - 1
        states = list(self.others[index].children)
        place = next((i for i, state in enumerate(states) if state.id == name), None)
        if place is None:
            states.append(Element("ticket_state", {"id": name, attribute: value}))
        else:
            states[place] = states[place].with_attributes({attribute: value})
        self.others[index] = self.others[index].with_children(states)

    def status(self) -> Element:
        """Return the status section with all changes."""
        states = tuple(draft.build() for draft in self.nodes)
        return self.base.status.with_children((*states, *self.others))

    def cib(self) -> Cib:
        """Return the CIB with all changes."""
        return self.base.with_section(self.status())
