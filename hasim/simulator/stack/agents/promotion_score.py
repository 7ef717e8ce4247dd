"""The node attribute in which an agent publishes its promotion score, as ``crm_attribute --promotion`` does."""

from hasim.core.cib import Element
from hasim.simulator.stack.agents import AgentCall
from hasim.simulator.stack.daemons import attributes
from hasim.simulator.stack.remote.router_node import find_router_node
from hasim.util.caching import cache_by_identity


def set_promotion_score(call: AgentCall, score: str | None) -> None:
    """Set the promotion score of the calling instance, or delete it if `score` is None."""
    attributes.update(call.sim, call.node, _find_target(call), f"master-{call.request.resource}", score)


def has_imported_score(call: AgentCall) -> bool:
    """Return whether this is a recurring monitor and the promotion score still matches the imported status.

    The real agent's monitor left this score unchanged, so the simulated monitor must not replace it.
    """
    recorded = call.sim.imported_status.promotion.get(call.request.resource, {}).get(call.node)
    if recorded is None or not call.request.interval:
        return False
    router, name = find_router_node(call.sim, call.node), f"master-{call.request.resource}"
    return bool(router) and attributes.get_value(call.sim, router, _find_target(call), name) in (None, recorded)


def _find_target(call: AgentCall) -> str:
    """Return the node that stores the attribute. With ``container-attribute-target=host``, this is a guest's host."""
    host = call.sim.network.carriers.get(call.node)
    router = find_router_node(call.sim, call.node) if host else ""
    cib = call.sim.stacks[router].cib if router else None
    if host and cib is not None and call.request.primitive_id in _find_host_targeted(cib.resources):
        return host
    return call.node


@cache_by_identity(16)
def _find_host_targeted(resources: Element) -> frozenset[str]:
    """Return the ids of the resources that have or inherit ``container-attribute-target=host``."""
    return frozenset(
        inner.id
        for resource in resources.walk()
        for block in resource.all("meta_attributes")
        for pair in block.all("nvpair")
        if pair.get("name") == "container-attribute-target" and (pair.get("value") or "").lower() == "host"
        for inner in resource.walk()
    )
