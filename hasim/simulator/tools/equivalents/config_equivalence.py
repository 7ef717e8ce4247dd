"""Semantic equivalence of configurations that may have been written by different tools.

Different tools write different XML for the same change, so the following are ignored:

* Unreferenced IDs of nvpairs, attribute sets, operations, rules, expressions, resource sets, and fencing levels.
* The distribution of values over plain sets of the same kind, as well as empty sets, empty sections, and comments.
* The order of constraints, nodes, values, and operations. The order of resources and group members is significant.
* Attributes that are set to their default: an order's actions, kind, and symmetry, a colocation's roles, and an
  expression's type.
* A node's `standby` and `maintenance` attributes if they are off.
* `is-managed=true` and `target-role=Started`, unless a resource default differs or the resource is promotable (where
  Started means not promoted).
"""

from collections.abc import Callable, Iterator
from typing import Any

from hasim.core.cib import Cib, Element
from hasim.core.cib.score import format_score, parse_score
from hasim.core.cib.tree_search import search_tree
from hasim.core.cib.value_parsing import is_true, parse_boolean
from hasim.core.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.simulator.tools.crm.language.normalize import normalize_element
from hasim.util.caching import cache_by_identity

SET_TAGS = ("cluster_property_set", "instance_attributes", "meta_attributes", "utilization")
_TAGS_WITH_IGNORED_IDS = frozenset(
    (
        *SET_TAGS,
        *("nvpair", "op", "rule", "expression", "date_expression", "date_spec", "duration", "resource_set"),
        *("rsc_expression", "op_expression", "fencing-level"),
    )
)
_UNORDERED = ("configuration", "constraints", "nodes", "tags", "alerts", "acls", "operations", "fencing-topology")

NormalForm = tuple[Any, ...]


def is_equivalent_config(first: Cib, other: Cib) -> bool:
    """Return whether two configurations are equivalent, ignoring status sections and versions."""
    return first.configuration is other.configuration or normalize_config(first) == normalize_config(other)


def normalize_config(cib: Cib) -> NormalForm:
    """Return a normal form that is equal for equivalent configurations."""
    return _ConfigNormalizer(cib).normalize(normalize_element(cib.configuration))


def is_plain(attributes: Element) -> bool:
    """Return whether a set consists of name/value pairs only, with no rule, reference or score."""
    pairs_only = all(
        child.tag in ("nvpair", "#comment") and child.get("id-ref") is None for child in attributes.children
    )
    return pairs_only and attributes.get("id-ref") is None and attributes.get("score") is None


def is_default_meta_value(cib: Cib, resource: str, name: str, value: str) -> bool:
    """Return whether `value` is the default for a resource's meta-attribute."""
    element = next((descendant for descendant in cib.resources.walk() if descendant.id == resource), None)
    return element is not None and _ConfigNormalizer(cib).is_default(element, name, value)


_list_references = search_tree(lambda element: [element.attributes["id-ref"]] if "id-ref" in element.attributes else [])
_get_known_forms: Callable[[Element], dict[object, NormalForm]] = cache_by_identity(1000)(lambda _: {})


class _ConfigNormalizer:
    """Converts the elements of a configuration to their normal form."""

    def __init__(self, cib: Cib) -> None:
        self.referenced = frozenset(_list_references(cib.configuration))
        self.defaults = _get_plain_values(cib.rsc_defaults, "meta_attributes")
        self.all_plain = all(is_plain(nvset) for nvset in cib.rsc_defaults.all("meta_attributes"))
        self.ancestors = _index_ancestors(cib.resources)
        self._context = self.referenced, frozenset(self.defaults), self.all_plain

    def normalize(self, element: Element) -> NormalForm:
        if element.tag != "primitive" or element.id in self.ancestors:
            return self._build_form(element)
        forms = _get_known_forms(element)  # Most of a large configuration is primitives that a change leaves alone.
        if self._context not in forms:
            forms[self._context] = self._build_form(element)
        return forms[self._context]

    def _build_form(self, element: Element) -> NormalForm:
        attributes = dict(element.attributes)
        if element.tag in _TAGS_WITH_IGNORED_IDS and element.id not in self.referenced:
            attributes.pop("id", None)
        for name, value in _iter_implied_attributes(element):
            if attributes.get(name) == value:
                del attributes[name]
        if "score" in attributes:
            attributes["score"] = format_score(parse_score(attributes["score"]))
        children = [*self._merge_values(element), *(self.normalize(child) for child in self._list_unmerged(element))]
        if element.tag == "configuration":
            children = [child for child in children if child[2]]
        if element.tag in _UNORDERED and len(children) > 1:  # The key of a large section is slow.
            children.sort(key=repr)
        return element.tag, tuple(sorted(attributes.items())), tuple(children)

    def _is_merged(self, child: Element) -> bool:
        return child.tag in SET_TAGS and is_plain(child) and child.id not in self.referenced

    def _list_unmerged(self, element: Element) -> Iterator[Element]:
        """Yield the children that are normalized individually rather than merged."""
        for child in element.children:
            empty = child.tag == "operations" and not child.children and not child.attributes
            if child.tag != "#comment" and not empty and not self._is_merged(child):
                yield child

    def _merge_values(self, element: Element) -> Iterator[NormalForm]:
        """Yield the values of all plain sets, merged by the kind of set."""
        for tag in SET_TAGS:
            values: dict[str, NormalForm] = {}
            for nvset in element.all(tag):
                if not self._is_merged(nvset):
                    continue
                for pair in nvset.all("nvpair"):
                    attributes = {
                        key: text for key, text in pair.attributes.items() if key != "id" or text in self.referenced
                    }
                    values.setdefault(pair.get("name") or "", tuple(sorted(attributes.items())))
            for name in [name for name in values if self._is_redundant(element, tag, name)]:
                del values[name]
            if values:
                yield tag, (), tuple(sorted(values.items()))

    def _is_redundant(self, element: Element, tag: str, name: str) -> bool:
        """Return whether a value in the element's attribute sets is redundant because it equals the default."""
        value = _get_plain_values(element, tag).get(name, "")
        if element.tag == "node" and tag == "instance_attributes" and name in ("standby", "maintenance"):
            return parse_boolean(value) is False
        if tag != "meta_attributes" or element.tag not in RESOURCE_TAGS:
            return False
        return self.is_default(element, name, value)

    def is_default(self, element: Element, name: str, value: str) -> bool:
        """Return whether `value` is the default for a resource's meta-attribute."""
        relatives = [*self.ancestors.get(element.id, ()), *_list_members(element)]
        if not self.all_plain or name in self.defaults or element.get("template") is not None:
            return False
        if any(_has(relative, name) for relative in relatives):
            return False
        if name == "is-managed":
            return is_true(value)
        return name == "target-role" and value == "Started" and not any(map(_is_promotable, (element, *relatives)))


def _index_ancestors(resources: Element) -> dict[str, tuple[Element, ...]]:
    """Map each resource ID to the resource's ancestors."""
    ancestors: dict[str, tuple[Element, ...]] = {}
    for top in resources.children:
        for child in top.all("primitive", "group"):
            ancestors[child.id] = (top,)
            ancestors.update({primitive.id: (child, top) for primitive in child.all("primitive")})
    return ancestors


def _list_members(element: Element) -> list[Element]:
    return [
        descendant
        for descendant in element.walk()
        if descendant.tag in ("primitive", "group") and descendant is not element
    ]


def _has(element: Element, name: str) -> bool:
    return element.get("template") is not None or name in _get_plain_values(element, "meta_attributes")


def _is_promotable(element: Element) -> bool:
    return element.tag == "master" or is_true(_get_plain_values(element, "meta_attributes").get("promotable"))


def _get_plain_values(element: Element, tag: str) -> dict[str, str]:
    values: dict[str, str] = {}
    for nvset in element.all(tag):
        for pair in nvset.all("nvpair"):
            values.setdefault(pair.get("name") or "", pair.get("value") or "")
    return values


def _iter_implied_attributes(element: Element) -> Iterator[tuple[str, str]]:
    """Yield the names and values of an element's default attributes."""
    if element.tag == "rsc_order":
        yield "then-action", element.get("first-action") or "start"
        yield "first-action", "start"
        if element.get("score") is None:
            yield "kind", "Mandatory"
        yield "symmetrical", "true"
    elif element.tag == "rsc_colocation" and element.first("resource_set") is None:
        yield "rsc-role", "Started"
        yield "with-rsc-role", "Started"
