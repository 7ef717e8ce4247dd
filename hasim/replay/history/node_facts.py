"""The parts of a CIB that decide the states of its nodes. Most changes of a CIB leave them equal."""

from collections.abc import Collection

from hasim.core.cib import Cib, Element
from hasim.core.cib.tree_search import select_elements
from hasim.core.scheduler.history.result_codes import ExecutionStatus, is_unsurprising
from hasim.core.scheduler.history.status import read_entry
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.util.caching import cache_by_identity, map_cached


@select_elements
def _select_node_influences(element: Element) -> bool:
    """Select the elements that let the operations of a resource decide the state of a node."""
    name = element.get("name")
    if element.tag == "bundle" or element.get("type") == "remote" or name == "remote-node":
        return True
    return element.get("on-fail") == "standby" or (name == "on-fail" and element.get("value") == "standby")


@cache_by_identity(32)
def extract_node_facts(cib: Cib) -> Element:
    """Return a CIB without what cannot affect the states and the attributes of its nodes, so that more are equal."""
    configuration = _reduce_configuration(cib.configuration)
    attributes = {**cib.root.attributes, "num_updates": "0"}
    if configuration is cib.configuration:
        return Element("cib", attributes, cib.root.children)
    states = map(_remove_history, cib.status.all("node_state"))
    return Element("cib", attributes, (configuration, cib.status.with_children(states)))


@cache_by_identity(16)
def _reduce_configuration(configuration: Element) -> Element:
    """Remove the resources and the constraints, unless operations can affect nodes, as with on-fail=standby."""
    if _select_node_influences(configuration):
        return configuration
    cib = Cib(Element("cib", {}, (configuration,)))
    return cib.with_section(Element("resources")).with_section(Element("constraints")).configuration


@cache_by_identity(128)
def _remove_history(state: Element) -> Element:
    return state.with_children(state.all("transient_attributes"))


def remove_routine_histories(root: Element, kept_nodes: Collection[str]) -> Element:
    """Reduce the result of `extract_node_facts` by the histories that cannot affect a node while it is online.

    They are those without a failure, of resources that neither launch nor connect a node. The nodes whose IDs are in
    `kept_nodes` keep all of theirs.
    """
    cib = Cib(root)
    states = []
    for state in cib.status.children:
        lrm_resources = state.find("lrm", "lrm_resources")
        if lrm_resources is not None and state.id not in kept_nodes:
            ordinary = _list_ordinary_primitives(cib.configuration)
            names = map_cached(_name_routine_history, lrm_resources.children)
            kept = [
                history for history, name in zip(lrm_resources.children, names, strict=True) if name not in ordinary
            ]
            lrm = Element("lrm", {}, (lrm_resources.with_children(kept),))
            state = state.with_children([*state.all("transient_attributes"), lrm])
        states.append(state)
    return cib.with_section(cib.status.with_children(states)).root


@cache_by_identity(16)
def _list_ordinary_primitives(configuration: Element) -> frozenset[str]:
    cluster = unpack_cluster(Cib(Element("cib", {}, (configuration,))), now=0)
    ordinary = (leaf for leaf in cluster.leaves() if not (leaf.is_remote_connection or leaf.launched))
    return frozenset(leaf.configured_id for leaf in ordinary)


@cache_by_identity(8000)
def _name_routine_history(history: Element) -> str:
    """Return the ID of a history's primitive, or "" if an operation has failed."""
    entries = map(read_entry, history.all("lrm_rsc_op"))
    is_routine = all(entry.status == ExecutionStatus.PENDING or is_unsurprising(entry) for entry in entries)
    return history.id.partition(":")[0] if is_routine else ""
