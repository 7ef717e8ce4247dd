"""Meta-attributes and instance attributes of resources, after inheritance, defaults and rules.

Corresponds to `get_meta_attributes` and `pe_rsc_params` in Pacemaker.
"""

from collections.abc import Iterator

from hasim.core.cib.nvset import unpack_nvpairs
from hasim.core.cib.rule import RuleContext
from hasim.core.node import Node
from hasim.core.resource import Primitive, Resource


def build_rule_context(resource: Resource, node: Node | None = None) -> RuleContext:
    """Return the rule evaluation context for `resource`. It includes node attributes only if `node` is given."""
    rules = resource.cluster.rules
    if isinstance(resource, Primitive):
        return rules.for_agent(resource.agent, attributes=node.attributes if node is not None else None)
    return rules if node is None else rules.for_node(node.attributes)


def iter_ancestry(resource: Resource) -> Iterator[Resource]:
    """Iterate over a resource and its ancestors, innermost first."""
    ancestor: Resource | None = resource
    while ancestor is not None:
        yield ancestor
        ancestor = ancestor.parent


def read_meta_attributes(resource: Resource) -> dict[str, str]:
    """Return the meta-attributes of a resource.

    In order of precedence, the sources are the element's XML attributes, its meta-attributes, the meta-attributes of
    its ancestors, rsc_defaults, and the parent's effective meta-attributes.
    """
    context = build_rule_context(resource)
    values = dict(resource.element.attributes)
    for ancestor in iter_ancestry(resource):
        if resource.cluster.policy.keeps_inner_values:
            values = unpack_nvpairs(ancestor.element, "meta_attributes", context) | values
        else:
            unpack_nvpairs(ancestor.element, "meta_attributes", context, into=values)
    unpack_nvpairs(resource.cluster.cib.rsc_defaults, "meta_attributes", context, into=values)
    if resource.parent is not None:
        for name, value in resource.parent.meta.items():
            values.setdefault(name, value)
    return values


def get_parameters(resource: Primitive, node: Node | None = None) -> dict[str, str]:
    """Return a resource's instance attributes on `node`. The result is cached and must not be modified."""
    parameters = resource.parameters_on.get(node)
    if parameters is None:
        context = build_rule_context(resource, node)
        parameters = {}
        for ancestor in iter_ancestry(resource):
            unpack_nvpairs(ancestor.element, "instance_attributes", context, into=parameters)
        resource.parameters_on[node] = parameters
    return parameters
