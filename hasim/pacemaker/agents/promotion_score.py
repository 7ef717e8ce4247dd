"""The node attribute in which an agent publishes its promotion score, as ``crm_attribute --promotion`` does."""

from __future__ import annotations

from hasim.pacemaker.agents import AgentCall
from hasim.pacemaker.daemons import attributes
from hasim.pacemaker.remote.router_node import find_router_node


def set_promotion_score(call: AgentCall, score: str | None) -> None:
    """Set the promotion score of the calling instance, or delete it if `score` is None."""
    attributes.update(call.stage, call.node, _find_target(call), f"master-{call.request.resource}", score)


def has_imported_score(call: AgentCall) -> bool:
    """Return whether a recurring monitor finds the score, or lack of one, that the imported status records.

    The real agent's monitor left this score in place, so the simulated one must not replace it.
    """
    recorded = call.stage.imported_status.promotion.get(call.request.resource, {}).get(call.node)
    if recorded is None or not call.request.interval:
        return False
    router, name = find_router_node(call.stage, call.node), f"master-{call.request.resource}"
    return bool(router) and attributes.get_value(call.stage, router, _find_target(call), name) in (None, recorded)


def _find_target(call: AgentCall) -> str:
    """Return the node that holds the attribute: with ``container-attribute-target=host``, the host of a guest."""
    if call.request.meta.get("CRM_meta_container_attribute_target", "").lower() == "host":
        return call.stage.network.carriers.get(call.node, call.node)
    return call.node
