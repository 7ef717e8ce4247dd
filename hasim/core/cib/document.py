"""The CIB as an immutable document."""

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property

from hasim.core.cib.element import Element
from hasim.core.cib.errors import CibError
from hasim.core.cib.value_parsing import is_number
from hasim.core.cib.xml import parse_xml, write_xml

SECTIONS = ("crm_config", "nodes", "resources", "constraints")
_NO_CONFIGURATION, _NO_STATUS = Element("configuration"), Element("status")


@dataclass(frozen=True)
class Cib:
    """An immutable Cluster Information Base. Modified copies share all unchanged elements.

    Parameters
    ----------
    root : Element
        The ``cib`` element.

    Examples
    --------
    >>> cib = Cib.empty().with_section(Element("resources", {}, (Element("primitive", {"id": "app"}),)))
    >>> Cib.parse(cib.text()).by_id("app").tag
    'primitive'
    """

    root: Element

    @classmethod
    def parse(cls, text: str | bytes) -> Cib:
        """Parse XML text. Raise CibError if it is malformed or not a CIB."""
        root = parse_xml(text)
        if root.tag != "cib":
            raise CibError(f"not a CIB: the root element is <{root.tag}>, expected <cib>")
        return cls(root)

    @classmethod
    def empty(cls, feature_set: str = "3.16.2", validate_with: str = "pacemaker-3.9") -> Cib:
        """Create the initial CIB of a new cluster."""
        configuration = Element("configuration", {}, tuple(Element(tag) for tag in SECTIONS))
        attributes = {"crm_feature_set": feature_set, "validate-with": validate_with}
        versions = {"epoch": "0", "num_updates": "0", "admin_epoch": "0"}
        return cls(Element("cib", {**attributes, **versions}, (configuration, Element("status"))))

    @property
    def configuration(self) -> Element:
        """The ``configuration`` element."""
        return self.root.first("configuration") or _NO_CONFIGURATION

    @property
    def status(self) -> Element:
        """The status section, written by the cluster: node states, operation histories, transient attributes."""
        return self.root.first("status") or _NO_STATUS

    def section(self, name: str) -> Element:
        """Return a configuration section or ``status``; an empty element if it is absent."""
        if name == "status":
            return self.status
        return self.configuration.first(name) or Element(name)

    @cached_property
    def crm_config(self) -> Element:
        """Cluster properties."""
        return self.section("crm_config")

    @cached_property
    def nodes(self) -> Element:
        """The known nodes and their permanent attributes."""
        return self.section("nodes")

    @cached_property
    def resources(self) -> Element:
        """Primitives, groups, clones, bundles and templates."""
        return self.section("resources")

    @cached_property
    def constraints(self) -> Element:
        """Location, colocation, order and ticket constraints."""
        return self.section("constraints")

    @cached_property
    def rsc_defaults(self) -> Element:
        """Default meta-attributes of resources."""
        return self.section("rsc_defaults")

    @cached_property
    def op_defaults(self) -> Element:
        """Default options of operations."""
        return self.section("op_defaults")

    @property
    def version(self) -> tuple[int, int, int]:
        """The tuple (admin_epoch, epoch, num_updates), which is greater for a newer document."""
        get = self.root.attributes.get
        return (
            _parse_count(get("admin_epoch", "")),
            _parse_count(get("epoch", "")),
            _parse_count(get("num_updates", "")),
        )

    @cached_property
    def feature_set(self) -> tuple[int, ...]:
        """The CRM feature set as a tuple such as (3, 16, 2), or an empty tuple if it is missing or invalid."""
        parts = (self.root.get("crm_feature_set") or "").split(".")
        return tuple(int(part) for part in parts) if all(is_number(part) for part in parts) else ()

    def by_id(self, id: str) -> Element | None:
        """Return the first configuration element with this id, or None."""
        return self._configured_ids.get(id)

    @cached_property
    def _configured_ids(self) -> dict[str, Element]:
        index: dict[str, Element] = {}
        for element in self.configuration.walk():
            index.setdefault(element.id, element)
        index.pop("", None)
        return index

    def with_root_attributes(self, changes: Mapping[str, str | None]) -> Cib:
        """Return a copy with root attributes set, or removed if their value is None."""
        return Cib(self.root.with_attributes(changes))

    def with_section(self, element: Element) -> Cib:
        """Return a copy in which `element` replaces the section with the same tag, or is appended."""
        if element.tag in ("status", "configuration"):
            return Cib(put_child(self.root, element))
        return Cib(put_child(self.root, put_child(self.configuration, element)))

    def edit(self, old: Element, new: Element | None) -> Cib:
        """Return a copy with `old` replaced by `new`, or removed if `new` is None.

        `old` is matched by identity. Raise KeyError if it is not in this document.
        """
        if new is None and old is self.root:
            raise KeyError("the root cannot be removed")
        root = _replace_descendant(self.root, old, new)
        if root is None:
            raise KeyError(f"no such element in this document: <{old.tag} id={old.id!r}>")
        return Cib(root)

    def text(self) -> str:
        """Serialize the document as XML."""
        return write_xml(self.root)

    def __repr__(self) -> str:
        primitives = sum(element.tag == "primitive" for element in self.resources.walk())
        counts = (
            f"nodes={len(self.nodes.children)}, primitives={primitives}, constraints={len(self.constraints.children)}"
        )
        return f"<Cib epoch={self.root.get('epoch')}, {counts}>"


def _parse_count(text: str) -> int:
    return int(text) if is_number(text) else 0


def put_child(parent: Element, child: Element) -> Element:
    """Return a copy in which `child` replaces the first child with the same tag, or is appended."""
    for index, present in enumerate(parent.children):
        if present.tag == child.tag:
            return parent.with_children((*parent.children[:index], child, *parent.children[index + 1 :]))
    return parent.with_child(child)


def _replace_descendant(element: Element, old: Element, new: Element | None) -> Element | None:
    """Return a copy with `old` replaced, or None if it is not a descendant."""
    if element is old:
        return new
    for index, child in enumerate(element.children):
        if child is old:
            replacement = () if new is None else (new,)
        else:
            changed = _replace_descendant(child, old, new)
            if changed is None:
                continue
            replacement = (changed,)
        return element.with_children((*element.children[:index], *replacement, *element.children[index + 1 :]))
    return None
