"""Finds a resource's primitive in a configuration, and its parameters."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from hasim.cib import Cib, Element
from hasim.pacemaker.scheduler.transition import PrimitiveReference


def list_primitives(cib: Cib) -> list[Element]:
    """All primitives of the configuration in document order, completed by their templates."""
    return list_primitives_in(cib.resources)


def list_primitives_in(resources: Element) -> list[Element]:
    """The same of a section with resources."""
    templates = {one.id: one for one in resources.all("template")}
    found = []
    for element in resources.walk():
        if element.tag == "primitive":
            found.append(_apply_template(element, templates))
    return found


def _apply_template(primitive: Element, templates: dict[str, Element]) -> Element:
    template = templates.get(primitive.get("template") or "")
    if template is None:
        return primitive
    kept = {name: primitive.get(name) or template.get(name) for name in ("class", "provider", "type")}
    return primitive.with_attributes(kept).with_children((*template.children, *primitive.children))


def find_primitive_reference(cib: Cib, resource: str) -> PrimitiveReference | None:
    """The id and the agent of a primitive, found by its id or by that of an instance such as ``ping:1``."""
    name = resource.partition(":")[0]
    for one in list_primitives(cib):
        if one.id == name:
            return PrimitiveReference(name, one.get("class") or "", one.get("type") or "", one.get("provider") or "")
    return None


def list_instance_parameters(primitive: Element, instances: Iterable[str]) -> tuple[Mapping[str, str], ...]:
    """Return the parameters of a primitive under its own id and under each of these instance ids."""
    parameters = read_parameters(primitive)
    return parameters, *({**parameters, "#id": name} for name in instances)


def read_parameters(primitive: Element) -> Mapping[str, str]:
    """A primitive's parameters, plus its id as ``#id`` and its agent's type as ``#type``."""
    found = {"#id": primitive.id, "#type": primitive.get("type") or ""}
    for group in primitive.all("instance_attributes"):
        for pair in group.all("nvpair"):
            found.setdefault(pair.get("name") or "", pair.get("value") or "")
    return found
