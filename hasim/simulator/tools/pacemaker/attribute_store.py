"""Reading and writing attributes in the CIB, for crm_attribute and similar tools."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from hasim.core.cib import Cib, Element
from hasim.core.cib.edits.elements import expand_increment
from hasim.core.cib.edits.nvpairs import NvpairMatch, add_pair, find_pairs

_SET_TAGS = {"rsc_defaults": "meta_attributes", "op_defaults": "meta_attributes", "crm_config": "cluster_property_set"}
_FIRST_SETS = {"crm_config": "cib-bootstrap-options", "tickets": "status-tickets"}


def find_node_id(cib: Cib, name: str) -> str | None:
    """Return the ID of the node with this name (ignoring case), or None if it is not in the CIB.

    Remote and guest nodes missing from the nodes section are found through their resources, and their ID is their name.
    Cluster nodes that appear only in the status section are not found.
    """
    states = [state for state in cib.status.all("node_state") if state.get("remote_node") in ("true", "1")]
    for element in [*cib.nodes.all("node"), *states]:
        if name.lower() == (element.get("uname") or "").lower():
            return element.id
    return next((element for element in _list_remote_nodes(cib) if element.lower() == name.lower()), None)


def _list_remote_nodes(cib: Cib) -> Iterator[str]:
    for element in cib.resources.walk():
        if element.tag == "primitive" and (element.get("provider"), element.get("type")) == ("pacemaker", "remote"):
            yield element.id
        if element.tag == "nvpair" and element.get("name") == "remote-node":
            yield element.get("value") or ""


@dataclass(frozen=True, slots=True)
class AttributeLocation:
    """An attribute location in the CIB. `scope` is crm_config, nodes, status, rsc_defaults, op_defaults, or tickets."""

    scope: str
    node: str = ""
    """The node ID, used if the scope is nodes or status."""
    utilization: bool = False
    set_id: str = ""
    pair_id: str = ""

    @property
    def set_tag(self) -> str:
        """The XML tag of the attribute sets at this location."""
        return "utilization" if self.utilization else _SET_TAGS.get(self.scope, "instance_attributes")

    def find_pairs(self, cib: Cib, name: str = "") -> list[NvpairMatch]:
        """Return the nvpairs with the given name at this location, or all of them if the name is empty."""
        holder = self._find_owner(cib)
        if holder is None:
            return []
        return find_pairs(holder, self.set_tag, name, set_id=self.set_id, pair_id=self.pair_id)

    def _find_owner(self, cib: Cib) -> Element | None:
        if self.scope == "nodes":
            return next((node for node in cib.nodes.all("node") if node.id == self.node), None)
        if self.scope == "status":
            state = next(
                (node_state for node_state in cib.status.all("node_state") if node_state.id == self.node), None
            )
            return state.first("transient_attributes") if state is not None else None
        if self.scope == "tickets":
            return cib.status.first("tickets")
        return cib.section(self.scope)

    def set_value(self, cib: Cib, name: str, value: str) -> Cib:
        """Return the CIB with a value set; missing sets and sections are created."""
        present = self.find_pairs(cib, name)
        if present:
            pair = present[0].pair
            return cib.edit(pair, pair.with_attributes({"value": expand_increment(pair, "value", value)}))
        cib = self._ensure_owner(cib)
        holder = self._find_owner(cib)
        assert holder is not None
        id = self.pair_id or f"{self.new_set_id}-{re.sub('[:#]', '.', name)}"
        pair = Element("nvpair", {"id": id, "name": name, "value": expand_increment(Element("nvpair"), "value", value)})
        return add_pair(cib, holder, self.set_tag, pair, set_id=self.new_set_id)

    @property
    def new_set_id(self) -> str:
        """The ID of the attribute set to which new values are added."""
        kind = f"{self.scope}-{self.node}" if self.node else f"{self.scope}-options"
        ending = "-utilization" if self.utilization else ""
        return self.set_id or _FIRST_SETS.get(self.scope, kind + ending)

    def _ensure_owner(self, cib: Cib) -> Cib:
        """Return the CIB with the parent element of the attribute sets added if it is missing."""
        if self._find_owner(cib) is None and self.scope == "status":
            attributes = Element("transient_attributes", {"id": self.node})
            state = next(
                (node_state for node_state in cib.status.all("node_state") if node_state.id == self.node), None
            )
            if state is not None:
                return cib.edit(state, state.with_child(attributes))
            return cib.with_section(cib.status.with_child(Element("node_state", {"id": self.node}, (attributes,))))
        if self._find_owner(cib) is None and self.scope == "nodes":
            listed = Element("node", {"type": "remote", "id": self.node, "uname": self.node})
            return cib.with_section(cib.nodes.with_child(listed))
        if self._find_owner(cib) is None and self.scope == "tickets":
            return cib.with_section(cib.status.with_child(Element("tickets")))
        if self.scope not in ("nodes", "status", "tickets") and cib.configuration.first(self.scope) is None:
            return cib.with_section(Element(self.scope))
        return cib


def get_stored_value(place: AttributeLocation, cib: Cib, name: str) -> str | None:
    """Return the first value with this name, or None if there is none."""
    pairs = place.find_pairs(cib, name)
    return pairs[0].value if pairs else None
