"""A configuration that is being edited.

A draft starts from a CIB, applies edits one by one, and holds the resulting CIB and the messages about the edits.
Objects that are not edited keep their XML unchanged.
"""

from collections.abc import Callable, Iterable

from hasim.core.cib import Cib, Dialect, Element
from hasim.simulator.tools.crm.language import constraint_references
from hasim.simulator.tools.crm.language.diagnostics import DiagnosticList
from hasim.simulator.tools.crm.language.object_index import CibObject, ObjectIndex
from hasim.simulator.tools.crm.language.object_kinds import (
    CONSTRAINT_TAGS,
    RESOURCE_TAGS,
    ObjectKind,
    list_child_resources,
)
from hasim.simulator.tools.crm.language.parser.cursor import ParseContext
from hasim.simulator.tools.crm.language.schema import CibSchema

Key = tuple[bool, str]
"""An object's key as an ``(is_node, id)`` pair."""


def _is_never_running(_: str) -> bool:
    return False


class DraftCib:
    """A CIB that is being edited, with the objects that have changed and the messages about the edits."""

    def __init__(
        self, cib: Cib, *, is_running: Callable[[str], bool] = _is_never_running, dialect: Dialect = Dialect.V2_1
    ) -> None:
        self.base = cib
        self.dialect = dialect
        """The dialect, which selects the crmsh version."""
        self.cib = cib
        self.messages = DiagnosticList()
        self.changed: dict[Key, None] = {}
        """The keys of added or changed objects, in the order in which they were modified."""
        self.removed = False
        """Whether an object was removed."""
        self.is_running = is_running
        self._inventory: tuple[Cib, ObjectIndex] | None = None

    @property
    def schema(self) -> CibSchema:
        """The CIB's schema."""
        return CibSchema(self.cib.root.get("validate-with") or "")

    @property
    def inventory(self) -> ObjectIndex:
        """The current objects."""
        if self._inventory is None or self._inventory[0] is not self.cib:
            self._inventory = (self.cib, ObjectIndex(self.cib.configuration))
        return self._inventory[1]

    @property
    def has_changed(self) -> bool:
        """Whether there is anything to commit."""
        return bool(self.changed) or self.removed

    def make_parse_context(self, *, strict: bool = False) -> ParseContext:
        """Return the context for parsing statements: the current objects and the schema."""
        return ParseContext(
            schema=self.schema,
            messages=self.messages,
            node_names=self.inventory.node_names,
            find=self.find_element,
            tag_of=self._get_tag,
            exists=self.inventory.has_id,
            dialect=self.dialect,
            strict=strict,
        )

    def find_element(self, id_: str) -> Element | None:
        """Return the element of the non-node object with the given ID."""
        item = self.inventory.find_resource(id_)
        return item.element if item is not None else None

    def _get_tag(self, id_: str) -> str:
        item = self.inventory.find_resource(id_)
        return item.kind.tag if item is not None else ""

    def mark_changed(self, item_id: str, *, is_node: bool = False) -> None:
        """Record that an object was added or changed."""
        self.changed[is_node, item_id] = None

    def replace(self, item: CibObject, element: Element) -> None:
        """Replace the element of an object."""
        if element is not item.element:
            self.cib = self.cib.edit(item.element, element)
        self.touch(item)

    def touch(self, item: CibObject) -> None:
        """Mark an object and its containers as changed."""
        self.mark_changed(item.id, is_node=item.is_node)
        if item.parent is not None:
            self.touch(item.parent)

    def list_objects(self, items: Iterable[CibObject]) -> list[CibObject]:
        """Sort objects as crm does: existing objects first, then new objects in creation order."""
        before = {(item.is_node, item.id) for item in ObjectIndex(self.base.configuration).items}
        born = {key: place for place, key in enumerate(self.changed) if key not in before}
        return sorted(items, key=lambda item: born.get((item.is_node, item.id), -1))

    def append(self, kind: ObjectKind, element: Element) -> None:
        """Append an element to the section for its kind, creating the section if necessary."""
        configuration = self.cib.configuration
        if kind.section == "configuration":
            self.cib = self.cib.with_section(configuration.with_child(element))
            return
        section = configuration.first(kind.section) or Element(kind.section)
        self.cib = self.cib.with_section(section.with_child(element))

    def detach(self, item: CibObject) -> None:
        """Remove an object's element and its descendants."""
        self.cib = self.cib.edit(item.element, None)

    def find_constraints(self, resource: str) -> list[CibObject]:
        """Return the constraints that name a resource."""
        return [item for item in self.inventory.items if constraint_references.refers_to(item.element, resource)]

    def can_delete(self, id_: str) -> bool:
        """Return whether an object may be deleted. A running, managed resource may be deleted only if it is a group."""
        item = self.inventory.find_resource(id_)
        if item is None or item.element.tag not in RESOURCE_TAGS:
            return True
        return not self.is_running(id_) or item.element.tag == "group" or not self._is_managed(item.element)

    def _is_managed(self, resource: Element) -> bool:
        config = self.cib.crm_config.first("cluster_property_set")
        if _get_value(config, "maintenance-mode") in ("true", "1"):
            return False
        defaults = self.cib.rsc_defaults.first("meta_attributes")
        for value in (
            _get_value(resource.first("meta_attributes"), "is-managed"),
            _get_value(defaults, "is-managed"),
            _get_value(config, "is-managed-default"),
        ):
            if value:
                return value in ("true", "1")
        return True

    def redirect(self, constraint: CibObject, old: str, new: str) -> None:
        """Replace the resource `old` with `new` in a constraint, and report the change."""
        element = constraint_references.rename_reference(constraint.element, old, new)
        if element is not constraint.element:
            self.replace(constraint, element)
            self.messages.info(f"modified {constraint} from {old} to {new}")

    def find_missing_references(self, item: CibObject) -> list[str]:
        """Return the IDs of nonexistent resources that a constraint refers to."""
        if item.element.tag not in CONSTRAINT_TAGS:
            return []
        return [
            id_
            for id_ in constraint_references.list_referenced_resources(item.element)
            if self.inventory.find_resource(id_) is None
        ]

    def list_members(self, item: CibObject) -> list[str]:
        """Return the IDs of a container's direct members."""
        return [child.id for child in list_child_resources(item.element)]


def _get_value(attributes: Element | None, name: str) -> str | None:
    pairs = attributes.all("nvpair") if attributes is not None else []
    value = next((pair.get("value") for pair in pairs if pair.get("name") == name), None)
    return value.lower() if value else None
