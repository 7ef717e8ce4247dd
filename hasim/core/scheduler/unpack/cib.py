"""Unpack a CIB into the working set for one scheduler run.

============ ==========================================================================
options      cluster options
nodes        nodes, with their permanent attributes and capacities
node_state   the online status of cluster nodes
remote_state the online status of remote and guest nodes
resources    primitives, groups, clones, and templates (see also `upgrade`)
bundle       bundles, from the elements that `bundle_config` generates
============ ==========================================================================

The `history` package unpacks the operation histories. The constraints (`location`, `colocation`, `tickets`, and
`health`) are unpacked by `prepare` in `placement.assign_all`.

Corresponds to `pcmk_unpack_scheduler_input` in Pacemaker.
"""

from datetime import UTC, tzinfo

from hasim.core.cib.document import Cib
from hasim.core.cib.ids import ElementIdIndex
from hasim.core.cib.rule import RuleContext
from hasim.core.cib.tree_search import select_elements
from hasim.core.cib.value_parsing import is_true, parse_integer
from hasim.core.constraints import Ticket
from hasim.core.resource import list_leaves
from hasim.core.scheduler.history.status import find_state_node, unpack_histories
from hasim.core.scheduler.unpack.node_state import unpack_node_state
from hasim.core.scheduler.unpack.nodes import unpack_nodes
from hasim.core.scheduler.unpack.options import read_options
from hasim.core.scheduler.unpack.resources import unpack_resources
from hasim.core.scheduler.version_policy import PACEMAKER_3_0, VersionPolicy
from hasim.core.scheduler.working_set import WorkingSet
from hasim.util.execution_budget import charge_work


def unpack_cluster(
    cib: Cib,
    now: int,
    *,
    explain: bool = False,
    policy: VersionPolicy = PACEMAKER_3_0,
    zone: tzinfo = UTC,
) -> WorkingSet:
    """Read the nodes, resources, roles, and failures from a CIB without scheduling anything.

    Parameters
    ----------
    cib : Cib
        The configuration and status.
    now : int
        The current time, in seconds since the Unix epoch.
    explain : bool, default False
        Whether to record the causes of each score.
    policy : VersionPolicy, optional
        How to interpret the CIB where Pacemaker releases differ. Defaults to the behavior of Pacemaker 3.0.
    zone : datetime.tzinfo, default UTC
        The time zone of rule dates that have no offset.

    Returns
    -------
    WorkingSet
        The current state of the cluster.

    Raises
    ------
    CibError
        If the CIB defines too many instances of a resource.
    """
    rules = RuleContext(now, ElementIdIndex(cib.root), zone=zone, needs_node=policy.rules_need_node)
    cluster = WorkingSet(cib, now, read_options(cib, rules), rules, policy, explain)
    cluster.quorate = is_true(cib.root.get("have-quorum"))
    cluster.dc_uuid = cib.root.get("dc-uuid") or ""
    cluster.has_fence_device = cluster.options.have_watchdog
    unpack_nodes(cluster)
    builder = unpack_resources(cluster)
    _unpack_tags(cluster)
    _unpack_tickets(cluster)
    cluster.node_states = cib.status.all("node_state")
    for state in cluster.node_states:
        node = find_state_node(cluster, state)
        if node is None:
            continue
        if node.is_remote:  # A remote node's state is derived from the history of its connection.
            node.remote_was_fenced = (parse_integer(state.get("node_fenced")) or 0) != 0
        else:
            unpack_node_state(cluster, node, state)
    unpack_histories(cluster, builder)
    return cluster


_list_elements = select_elements(lambda _: True)


def charge_cluster(cluster: WorkingSet) -> None:
    """Count one scheduler run as work."""
    charge_run(measure_cluster(cluster))


def charge_run(cluster_size: int) -> None:
    """Count one scheduler run as work, given the result of `measure_cluster`."""
    charge_work(1_000, per_size=60, size=cluster_size)


def measure_cluster(cluster: WorkingSet) -> int:
    """Return the number of resource-node pairs and configuration elements."""
    pairs = len(cluster.nodes) * len(list_leaves(cluster.resources))
    return pairs + len(_list_elements(cluster.cib.configuration))


def _unpack_tags(cluster: WorkingSet) -> None:
    for tag in cluster.cib.section("tags").all("tag"):
        members = (reference.id for reference in tag.all("obj_ref"))
        cluster.tags[tag.id] = list(dict.fromkeys(members))


def _unpack_tickets(cluster: WorkingSet) -> None:
    section = cluster.cib.status.first("tickets")
    if section is None:
        return
    for state in section.all("ticket_state"):
        granted, standby = is_true(state.get("granted")), is_true(state.get("standby"))
        cluster.tickets[state.id] = Ticket(state.id, granted, standby, dict(state.attributes))
