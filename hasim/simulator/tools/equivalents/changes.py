"""The types of configuration change, each of which corresponds to a command.

Each change can be applied to a CIB, so that the effect of its commands is known in advance.
"""

from dataclasses import dataclass
from enum import Enum

from hasim.core.cib import Cib, Element
from hasim.core.cib.edits.nvpairs import delete_pair, find_pairs, set_pair


class AttributeKind(Enum):
    """The kind of an attribute, as (CIB section, tag of its attribute sets)."""

    PROPERTY = ("crm_config", "cluster_property_set")
    RSC_DEFAULT = ("rsc_defaults", "meta_attributes")
    OP_DEFAULT = ("op_defaults", "meta_attributes")
    NODE_ATTRIBUTE = ("nodes", "instance_attributes")
    NODE_UTILIZATION = ("nodes", "utilization")
    PARAMETER = ("resources", "instance_attributes")
    META = ("resources", "meta_attributes")
    UTILIZATION = ("resources", "utilization")

    @property
    def section(self) -> str:
        """The name of the configuration section."""
        return self.value[0]

    @property
    def set_tag(self) -> str:
        """The XML tag of the attribute sets."""
        return self.value[1]


@dataclass(frozen=True, slots=True)
class AttributeChange:
    """A change that sets an attribute, or deletes it if `new` is None.

    `owner` is the ID of the node or resource, or "" for properties and defaults. `set_id` is the ID of the set that
    holds the value. For a new value, it is the ID of the first set of that kind, or "" if there is none.
    """

    kind: AttributeKind
    owner: str
    name: str
    old: str | None
    new: str | None
    set_id: str = ""

    def apply(self, cib: Cib) -> Cib:
        """Return the CIB after this change."""
        holder = find_value_owner(cib, self.kind, self.owner)
        if holder is None:
            cib = cib.with_section(Element(self.kind.section))
            holder = cib.section(self.kind.section)
        if self.new is None:
            pairs = find_pairs(holder, self.kind.set_tag, self.name)
            return delete_pair(cib, pairs[0]) if pairs else cib
        set_id = self.set_id or f"{self.owner or self.kind.section}-{self.kind.set_tag}"
        return set_pair(cib, holder, self.kind.set_tag, self.name, self.new, set_id=set_id)[0]


def find_value_owner(cib: Cib, kind: AttributeKind, owner: str) -> Element | None:
    """Return the element that contains the attribute sets of this kind, or None if it does not exist."""
    if kind.section == "nodes":
        return next((node for node in cib.nodes.all("node") if node.id == owner), None)
    if owner:
        return next((descendant for descendant in cib.resources.walk() if descendant.id == owner), None)
    return cib.configuration.first(kind.section)


@dataclass(frozen=True, slots=True)
class OperationChange:
    """A change that adds (`old` is None), updates, or deletes (`new` is None) a resource operation."""

    resource: str
    old: Element | None
    new: Element | None

    def apply(self, cib: Cib) -> Cib:
        """Return the CIB after this change."""
        resource = find_value_owner(cib, AttributeKind.META, self.resource)
        assert resource is not None
        if self.old is not None:
            return cib.edit(next(descendant for descendant in resource.walk() if descendant is self.old), self.new)
        assert self.new is not None
        operations = resource.first("operations")
        if operations is None:
            return cib.edit(resource, resource.with_child(Element("operations", {}, (self.new,))))
        return cib.edit(operations, operations.with_child(self.new))


@dataclass(frozen=True, slots=True)
class ObjectCreation:
    """A change that appends an object to a section."""

    section: str
    element: Element

    def apply(self, cib: Cib) -> Cib:
        """Return the CIB after this change."""
        return cib.with_section(cib.section(self.section).with_child(self.element))


@dataclass(frozen=True, slots=True)
class ObjectDeletion:
    """A change that deletes an object from a section."""

    section: str
    element: Element

    def apply(self, cib: Cib) -> Cib:
        """Return the CIB after this change."""
        key = self.element.tag, self.element.id
        present = next(each for each in cib.section(self.section).walk() if (each.tag, each.id) == key)
        return cib.edit(present, None)


@dataclass(frozen=True, slots=True)
class ConstraintClearing:
    """A change that deletes all move and ban constraints of a resource."""

    resource: str
    elements: tuple[Element, ...]

    def apply(self, cib: Cib) -> Cib:
        """Return the CIB after this change."""
        for element in self.elements:
            cib = ObjectDeletion("constraints", element).apply(cib)
        return cib


@dataclass(frozen=True, slots=True)
class ObjectReplacement:
    """A change that replaces an object with a new version of the same ID. Used if no smaller change applies."""

    section: str
    old: Element
    new: Element

    def apply(self, cib: Cib) -> Cib:
        """Return the CIB after this change."""
        section = cib.section(self.section)
        present = next(
            descendant
            for descendant in section.walk()
            if descendant.tag == self.old.tag and descendant.id == self.old.id
        )
        return cib.edit(present, self.new)


@dataclass(frozen=True, slots=True)
class ContainerCreation:
    """A change that moves existing resources into a new group or clone at the end of the resources section."""

    element: Element

    def apply(self, cib: Cib) -> Cib:
        """Return the CIB after this change."""
        inside = {child.id for child in self.element.children}
        kept = [descendant for descendant in cib.resources.children if descendant.id not in inside]
        return cib.with_section(cib.resources.with_children([*kept, self.element]))


@dataclass(frozen=True, slots=True)
class ContainerRemoval:
    """A change that removes a group or clone. Its members take its place or, with `at_end`, move to the end."""

    element: Element
    at_end: bool = False

    def apply(self, cib: Cib) -> Cib:
        """Return the CIB after this change."""
        members = self.element.all("primitive", "group")
        children: list[Element] = []
        for descendant in cib.resources.children:
            if descendant.id != self.element.id:
                children.append(descendant)
            elif not self.at_end:
                children += members
        return cib.with_section(cib.resources.with_children([*children, *(members if self.at_end else ())]))


@dataclass(frozen=True, slots=True)
class SectionReplacement:
    """A change that replaces a whole section, or deletes it if `new` is None. Used if no smaller change applies."""

    name: str
    new: Element | None

    def apply(self, cib: Cib) -> Cib:
        """Return the CIB after this change."""
        if self.new is not None:
            return cib.with_section(self.new)
        return cib.with_section(Element(self.name))


Change = (
    AttributeChange
    | OperationChange
    | ObjectCreation
    | ObjectDeletion
    | ConstraintClearing
    | ObjectReplacement
    | ContainerCreation
    | ContainerRemoval
    | SectionReplacement
)
