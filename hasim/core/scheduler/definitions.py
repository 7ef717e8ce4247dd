"""What is known about a primitive from its configuration alone, kept from one scheduler run to the next.

Most runs follow a change of the status or of one resource, so nearly all primitives are defined as before. A
definition with a rule or a reference can depend on anything, and is read again in every run.
"""

import dataclasses
from collections.abc import Callable
from functools import wraps
from typing import Any, Final, NamedTuple

from hasim.core.cib.element import Element
from hasim.core.cib.schema.enumerations import has_legacy_schema
from hasim.core.cib.tree_search import select_elements
from hasim.core.resource import Clone, Primitive, Resource
from hasim.core.scheduler.version_policy import VersionPolicy
from hasim.core.scheduler.working_set import WorkingSet
from hasim.util.caching import cache_by_identity

MAX_DEFINITIONS: Final = 2000
"""The number of remembered primitives and instances at which all are forgotten."""
MAX_SETTINGS: Final = 4
"""The number of different cluster options and defaults for which definitions are remembered."""

_OWN_FIELDS: Final = ("cluster", "id", "element", "parent", "instance", "removed")
"""The fields that each run sets by itself."""

_select_variable = select_elements(
    lambda element: element.tag == "rule" or "id-ref" in element.attributes or "template" in element.attributes
)


class _Definition(NamedTuple):
    """A primitive's element, the resource around it, and the fields that reading it has set."""

    element: Element
    place: object
    fields: dict[str, Any]


type _Definitions = dict[tuple[int, int | None], _Definition]
"""Definitions by the `id` of their element and their instance number."""
_get_known: Callable[[VersionPolicy], list[tuple[object, _Definitions]]] = cache_by_identity(4)(lambda _: [])


class KnownDefinitions:
    """The primitives that earlier runs have read with the same cluster options and defaults as `cluster` has."""

    def __init__(self, cluster: WorkingSet) -> None:
        cib = cluster.cib
        self._definitions: _Definitions | None = None
        if _select_variable(cib.rsc_defaults) or _select_variable(cib.op_defaults):
            return
        defaults = cib.rsc_defaults, cib.op_defaults, has_legacy_schema(cib)
        settings = cluster.options, cluster.unfencing_used, defaults
        known = _get_known(cluster.policy)
        self._definitions = next((definitions for other, definitions in known if other == settings), None)
        if self._definitions is None:
            self._definitions = {}
            known[:] = [(settings, self._definitions), *known[: MAX_SETTINGS - 1]]

    def find_fields(self, element: Element, parent: Resource | None, instance: int | None) -> dict[str, Any] | None:
        """Return the fields that the definition of a primitive sets, or None if it must be read."""
        known = self._definitions.get((id(element), instance)) if self._definitions else None
        return known.fields if known is not None and known.place == _describe_place(parent) else None

    def add(self, primitive: Primitive) -> None:
        """Remember a primitive that has just been read, unless its definition can change by itself."""
        if self._definitions is None or primitive.removed:
            return
        if _select_variable((primitive.bundle or primitive.top).element):
            return
        if len(self._definitions) >= MAX_DEFINITIONS:
            self._definitions.clear()
        primitive.derived = {}
        fields = _list_changed_fields(primitive)
        fields["meta"] = dict(primitive.meta)  # A run may change only this one in place.
        place = _describe_place(primitive.parent)
        self._definitions[id(primitive.element), primitive.instance] = _Definition(primitive.element, place, fields)


def _list_changed_fields(primitive: Primitive) -> dict[str, Any]:
    """Return the fields of a primitive that differ from their defaults."""
    blank = Primitive(**{name: getattr(primitive, name) for name in _OWN_FIELDS})
    values = {each.name: getattr(primitive, each.name) for each in dataclasses.fields(primitive)}
    return {name: value for name, value in values.items() if value != getattr(blank, name)}


def _describe_place(parent: Resource | None) -> object:
    """Return everything that a primitive inherits from. The size of a clone can depend on the number of nodes."""
    if parent is None:
        return None
    top = parent.top
    return (parent.bundle or top).element, top.clone_max if isinstance(top, Clone) else None


def cache_by_definition[Value](function: Callable[[Primitive], Value]) -> Callable[[Primitive], Value]:
    """Memoize a function that depends only on a primitive's definition. The result is shared between runs."""
    name = function.__qualname__

    @wraps(function)
    def recall(resource: Primitive) -> Value:
        if resource.derived is None:
            return function(resource)
        if name not in resource.derived:
            resource.derived[name] = function(resource)
        value: Value = resource.derived[name]
        return value

    return recall
