"""A mutable CIB for random changes, with accessors and id allocation."""

import random
import xml.etree.ElementTree as ET
from collections.abc import Sequence

__all__ = ["COLLECTIVES", "NOW", "RESOURCES", "MutableCib"]

NOW = 1_700_000_000
COLLECTIVES = ("group", "clone", "master", "bundle")
RESOURCES = ("primitive", *COLLECTIVES)
_SECTIONS = ("crm_config", "nodes", "resources", "constraints")
_AFTER = (
    *("nodes", "resources", "constraints", "fencing-topology", "rsc_defaults", "op_defaults", "acls", "tags", "alerts"),
)


class MutableCib:
    """A mutable CIB document and a random number generator."""

    def __init__(self, text: str, seed: int) -> None:
        self.root = ET.fromstring(text)
        self.random = random.Random(seed)
        self._counter = 0

    def text(self) -> str:
        """Return the document as XML text."""
        return ET.tostring(self.root, encoding="unicode") + "\n"

    # Random choices

    def one[Value](self, *values: Value) -> Value:
        """Choose one of the values."""
        return self.random.choice(values)

    def some[Value](self, values: Sequence[Value], most: int = 3) -> list[Value]:
        """Choose up to `most` distinct values."""
        return self.random.sample(list(values), min(len(values), self.random.randint(1, most)))

    def likely(self, chance: float) -> bool:
        """Return True with probability `chance`."""
        return self.random.random() < chance

    # Accessors

    @property
    def configuration(self) -> ET.Element:
        """The configuration section."""
        return self.part(self.root, "configuration")

    @property
    def status(self) -> ET.Element:
        """The status section."""
        return self.part(self.root, "status")

    def part(self, parent: ET.Element, tag: str) -> ET.Element:
        """Return the child with this tag, creating it if necessary."""
        match = parent.find(tag)
        return ET.SubElement(parent, tag) if match is None else match

    def section(self, tag: str) -> ET.Element:
        """Return a configuration section, creating it in schema order if necessary."""
        match = self.configuration.find(tag)
        if match is None:
            match = ET.SubElement(self.configuration, tag)
        return match

    def resources(self, *tags: str) -> list[ET.Element]:
        """Return the resources with the given tags at any depth, or all resources if no tag is given."""
        return [element for element in self.section("resources").iter() if element.tag in (tags or RESOURCES)]

    def parent(self, element: ET.Element) -> ET.Element:
        """Return the parent of an element."""
        return next(candidate for candidate in self.root.iter() if element in list(candidate))

    def nodes(self) -> list[ET.Element]:
        """Return the nodes of the configuration."""
        return list(self.section("nodes").findall("node"))

    def names(self) -> list[str]:
        """Return the names of the nodes."""
        return [node.get("uname", "") for node in self.nodes()] or ["nosuch"]

    def states(self) -> list[ET.Element]:
        """Return the ``node_state`` elements in the status section."""
        return list(self.status.findall("node_state"))

    def histories(self) -> list[ET.Element]:
        """Return the operation history of each resource on each node."""
        return list(self.status.iter("lrm_resource"))

    def operations(self) -> list[ET.Element]:
        """Return the entries of all operation histories."""
        return list(self.status.iter("lrm_rsc_op"))

    def ids(self, *tags: str) -> list[str]:
        """Return the IDs of all resources with the given tags."""
        return [element.get("id", "") for element in self.resources(*tags)]

    def new_id(self, stem: str = "x") -> str:
        """Return an unused id."""
        taken = {element.get("id") for element in self.root.iter()}
        while True:
            self._counter += 1
            if (candidate := f"{stem}-{self._counter}") not in taken:
                return candidate

    # Mutators

    def add(self, parent: ET.Element, tag: str, **attributes: str) -> ET.Element:
        """Append and return a child, generating an ID if needed. Underscores in attribute names become hyphens."""
        values = {name.rstrip("_").replace("_", "-"): value for name, value in attributes.items()}
        if "id" not in values:
            values = {"id": self.new_id(tag.replace("_", "-")), **values}
        return ET.SubElement(parent, tag, values)

    def set_pair(self, owner: ET.Element, tag: str, name: str, value: str) -> None:
        """Set a name/value pair in the owner's first set with the given tag, creating the set if necessary."""
        match = owner.find(tag)
        if match is None or match.get("id-ref"):
            match = ET.Element(tag, {"id": self.new_id(f"{owner.get('id') or owner.tag}-{tag}")})
            owner.insert(0, match)
        for pair in match.findall("nvpair"):
            if pair.get("name") == name:
                pair.set("value", value)
                return
        self.add(match, "nvpair", name=name, value=value)
