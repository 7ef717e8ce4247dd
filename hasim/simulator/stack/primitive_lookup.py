"""Look up primitives and their parameters in a configuration."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from hasim.core.cib import Cib, Element
from hasim.core.cib.score import parse_score
from hasim.core.scheduler.transition import PrimitiveReference


def list_primitives(cib: Cib) -> list[Element]:
    """Return all configured primitives in document order, with their templates expanded."""
    return list_primitives_in(cib.resources)


def list_primitives_in(resources: Element) -> list[Element]:
    """Return the primitives in a ``resources`` section, with their templates expanded."""
    templates = {template.id: template for template in resources.all("template")}
    result = []
    for element in resources.walk():
        if element.tag == "primitive":
            result.append(_apply_template(element, templates))
    return result


def _apply_template(primitive: Element, templates: dict[str, Element]) -> Element:
    """Return a primitive with the agent and the child elements of its template, if it has one."""
    template = templates.get(primitive.get("template") or "")
    if template is None:
        return primitive
    agent = {name: primitive.get(name) or template.get(name) for name in ("class", "provider", "type")}
    return primitive.with_attributes(agent).with_children((*template.children, *primitive.children))


def read_agent_names(primitive: Element) -> tuple[str, str, str]:
    """Return the class, provider, and type of a primitive's agent. A missing part is an empty string."""
    return primitive.get("class") or "", primitive.get("provider") or "", primitive.get("type") or ""


def find_primitive_reference(cib: Cib, resource: str) -> PrimitiveReference | None:
    """Return the ID and agent of a primitive, given its ID or an instance ID such as ``ping:1``."""
    name = resource.partition(":")[0]
    for element in list_primitives(cib):
        if element.id == name:
            agent_class, provider, type_ = read_agent_names(element)
            return PrimitiveReference(name, agent_class, type_, provider)
    return None


def list_instance_parameters(primitive: Element, instances: Iterable[str]) -> tuple[Mapping[str, str], ...]:
    """Return the parameters of a primitive for its own ID and for each given instance ID."""
    parameters = read_parameters(primitive)
    return parameters, *({**parameters, "#id": name} for name in instances)


def read_parameters(primitive: Element) -> Mapping[str, str]:
    """Return a primitive's parameters, plus its id as ``#id`` and its agent's ``#type`` and OCF ``#provider``.

    As in the scheduler, the set with the highest score wins, and then the later one, so a primitive overrides its
    template. Rules and ``id-ref`` are not evaluated.
    """
    values = {"#id": primitive.id, "#type": primitive.get("type") or ""}
    if primitive.get("class") == "ocf":
        values["#provider"] = primitive.get("provider") or ""
    nvsets = sorted(primitive.all("instance_attributes"), key=lambda nvset: parse_score(nvset.get("score")))
    for nvset in reversed(nvsets):
        for pair in nvset.all("nvpair"):
            values.setdefault(pair.get("name") or "", pair.get("value") or "")
    return values
