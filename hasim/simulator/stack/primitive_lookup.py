"""Look up primitives and their parameters in a configuration."""

from collections.abc import Iterable, Mapping

from hasim.core.cib import Cib, Element
from hasim.core.cib.ids import ElementIdIndex
from hasim.core.cib.nvset import unpack_nvpairs
from hasim.core.cib.rule import RuleContext
from hasim.core.cib.tree_search import select_elements
from hasim.core.scheduler.transition import PrimitiveReference
from hasim.util.caching import cache_by_identity

_select_primitives = select_elements(lambda element: element.tag == "primitive")
_select_parameter_sets = select_elements(lambda element: element.tag == "instance_attributes")


def list_primitives(cib: Cib) -> list[Element]:
    """Return all configured primitives in document order, with their templates expanded."""
    return list_primitives_in(cib.resources)


def has_stonith_primitive(cib: Cib) -> bool:
    """Return whether a fence device is configured as a resource."""
    return any(primitive.get("class") == "stonith" for primitive in list_primitives(cib))


def list_primitives_in(resources: Element) -> list[Element]:
    """Return the primitives in a ``resources`` section, with their templates expanded."""
    return list(_expand_primitives(resources))


@cache_by_identity(16)
def _expand_primitives(resources: Element) -> list[Element]:
    templates = {template.id: template for template in resources.all("template")}
    return [_apply_template(element, templates) for element in _select_primitives(resources)]


def _apply_template(primitive: Element, templates: dict[str, Element]) -> Element:
    """Return a primitive with the agent and the child elements of its template, if it has one."""
    template = templates.get(primitive.get("template") or "")
    if template is None:
        return primitive
    agent = {name: primitive.get(name) or template.get(name) for name in ("class", "provider", "type")}
    return primitive.with_attributes(agent).with_children((*template.children, *primitive.children))


def read_agent_names(primitive: Element) -> tuple[str, str, str]:
    """Return the class, provider, and type of a primitive's agent. A missing part is an empty string."""
    attributes = primitive.attributes
    return attributes.get("class", ""), attributes.get("provider", ""), attributes.get("type", "")


def find_primitive_reference(cib: Cib, resource: str) -> PrimitiveReference | None:
    """Return the ID and agent of a primitive, given its ID or an instance ID such as ``ping:1``."""
    name = resource.partition(":")[0]
    for element in list_primitives(cib):
        if element.id == name:
            agent_class, provider, type_ = read_agent_names(element)
            return PrimitiveReference(name, agent_class, type_, provider)
    return None


def list_instance_parameters(parameters: Mapping[str, str], instances: Iterable[str]) -> tuple[Mapping[str, str], ...]:
    """Return the parameters of a primitive for its own ID and for each given instance ID."""
    return parameters, *({**parameters, "#id": name} for name in instances)


def read_parameters(primitive: Element, configuration: Element, rules: RuleContext | None = None) -> Mapping[str, str]:
    """Return a primitive's parameters, plus its id as ``#id`` and its agent's ``#type`` and OCF ``#provider``.

    The scheduler's evaluation applies, including ``id-ref`` and inheritance from a group or clone. `rules` selects the
    node and the time. The default, the first node at time 0, suits only questions about the configuration as a whole.
    For a machine, use `read_node_parameters`.
    """
    nested = index_ancestors(configuration)
    ancestors = nested.get(primitive.id.partition(":")[0], ()) if nested else ()
    if not ancestors and (values := _read_own_parameters(primitive)) is not None:
        return values
    return _evaluate_parameters(primitive, ancestors, rules or _build_default_context(configuration))


@cache_by_identity(1000)
def _read_own_parameters(primitive: Element) -> Mapping[str, str] | None:
    """Return the parameters that a primitive has in any configuration, or None if it has a rule or a reference."""
    if any(element.tag == "rule" or "id-ref" in element.attributes for element in primitive.walk()):
        return None
    return _evaluate_parameters(primitive, (), RuleContext(0, ElementIdIndex(primitive)))


def _evaluate_parameters(primitive: Element, ancestors: Iterable[Element], rules: RuleContext) -> Mapping[str, str]:
    values = {"#id": primitive.id, "#type": primitive.get("type") or ""}
    if primitive.get("class") == "ocf":
        values["#provider"] = primitive.get("provider") or ""
    context = rules.for_agent(read_agent_names(primitive), attributes=rules.attributes)
    for holder in (primitive, *ancestors):
        unpack_nvpairs(holder, "instance_attributes", context, into=values)
    return values


@cache_by_identity(16)
def has_parameter_rules(configuration: Element) -> bool:
    """Return whether the parameters of any resource can depend on the node or the time."""
    references = ElementIdIndex(configuration)
    for element in _select_parameter_sets(configuration.first("resources") or Element("resources")):
        nvset = references.resolve(element)
        if nvset is not None and nvset.first("rule") is not None:
            return True
    return False


@cache_by_identity(16)
def index_ancestors(configuration: Element) -> Mapping[str, tuple[Element, ...]]:
    """Map the ID of each nested primitive to the group, clone, or bundle around it, innermost first."""
    ancestors: dict[str, tuple[Element, ...]] = {}
    for top in (configuration.first("resources") or Element("resources")).children:
        if top.tag == "primitive":
            continue
        for primitive in top.all("primitive"):
            ancestors[primitive.id] = (top,)
        for group in top.all("group"):
            for primitive in group.all("primitive"):
                ancestors[primitive.id] = (group, top)
    return ancestors


@cache_by_identity(16)
def _build_default_context(configuration: Element) -> RuleContext:
    """Return a context with the name and the permanent attributes of the first node."""
    context = RuleContext(0, ElementIdIndex(configuration))
    node = configuration.find("nodes", "node")
    if node is None:
        return context
    attributes = {"#uname": node.get("uname") or "", "#id": node.id}
    return context.for_node(unpack_nvpairs(node, "instance_attributes", context, into=attributes))
