"""Predict one scheduler transition for a CIB, assuming as ``crm_simulate -S`` does that all actions succeed."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from hasim.core.cib import Cib
from hasim.core.cib.timestamp import read_timestamp
from hasim.core.roles import Role
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.summary import TransitionSummary
from hasim.core.scheduler.summary_text import format_summary
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.simulate.injection import Injections, inject
from hasim.explain.scheduling.what_if import CibEdit, WhatIfScheduler, apply_decision
from hasim.replay.scenarios.sbd import infer_sbd_setup
from hasim.simulator.stack.agents.node_attributes import find_published_attribute
from hasim.simulator.stack.daemons.status_edits import put_attribute

MAX_TRANSITIONS = 8
"""The maximum number of transitions that a cluster may need to settle, for probes, starts and promotions."""
ASSUMED_PROMOTION_SCORE = "5"

RolesByResource = Mapping[str, Mapping[str, str]]
"""A mapping from each primitive to its role on each node."""


@dataclass(frozen=True, slots=True)
class SchedulerForecast:
    """The predicted result of one transition.

    Attributes
    ----------
    before, after : mapping
        For each primitive, its role by node, such as ``{"vip": {"node1": "Started"}}``.
    summary : TransitionSummary
        The scheduled actions; `actions` has them as text.
    cib : hasim.core.cib.Cib
        The CIB after the transition.
    """

    before: RolesByResource
    summary: TransitionSummary
    after: RolesByResource
    cib: Cib

    @property
    def actions(self) -> tuple[str, ...]:
        """The lines of the transition summary of ``crm_simulate``."""
        return tuple(" ".join(line.split()) for line in format_summary(self.summary))

    @property
    def stopped(self) -> tuple[str, ...]:
        """The primitives that were running and would run nowhere."""
        return tuple(name for name, roles in self.before.items() if roles and not self.after.get(name))

    @property
    def moved(self) -> tuple[str, ...]:
        """The primitives whose nodes or roles would change."""
        return tuple(name for name in self.before if self.before[name] != self.after.get(name, {}))


def list_nodes(cib: Cib) -> tuple[str, ...]:
    """List all node names in the scheduler's order."""
    return tuple(node.name for node in unpack_cluster(cib, read_timestamp(cib)).nodes)


def has_status(cib: Cib) -> bool:
    """Return whether a CIB records node states."""
    return bool(cib.status.all("node_state"))


def simulate_startup(cib: Cib, now: int | None = None) -> Cib:
    """Add the status that results from starting all nodes and their resources at `now` (epoch seconds).

    Running agents are assumed to publish the attributes of a healthy node and equal promotion scores.
    """
    now = read_timestamp(cib) if now is None else now
    names = tuple(
        node.get("uname") or "" for node in cib.nodes.all("node") if node.get("type") not in ("remote", "ping")
    )
    watchdog = "true" if infer_sbd_setup(cib) is not None else ""  # The cluster sets have-watchdog at run time.
    cib = inject(unpack_cluster(cib, now), Injections(quorum="1", watchdog=watchdog, node_up=names)).cib
    return simulate_until_idle(cib, now, assume_attributes=True).cib


def simulate_until_idle(
    cib: Cib, now: int, *, assume_attributes: bool = False, limit: int = MAX_TRANSITIONS
) -> WorkingSet:
    """Simulate up to `limit` transitions, until nothing changes, and return the unpacked result."""
    for _ in range(limit):
        updated = _simulate_transition(cib, now)[0]
        if assume_attributes:
            updated = _add_agent_attributes(updated, now)
        if updated == cib:
            break
        cib = updated
    return unpack_cluster(cib, now)


def _add_agent_attributes(cib: Cib, now: int) -> Cib:
    """Add the transient attributes that the active resources publish, unless a node already has them."""
    status = cib.status
    for leaf in unpack_cluster(cib, now).leaves():
        for node in leaf.active_on:
            values = {}
            name = leaf.id if leaf.unique else leaf.configured_id
            if attribute := find_published_attribute(leaf.type, name, get_parameters(leaf, node)):
                values[attribute.name] = attribute.healthy
            if leaf.in_clone is not None and leaf.in_clone.promotable:
                values[f"master-{name}"] = ASSUMED_PROMOTION_SCORE
            for key, value in values.items():
                if key not in node.attributes:
                    status = put_attribute(status, node.id, key, value)
    return cib if status is cib.status else cib.with_section(status)


def _simulate_transition(cib: Cib, now: int, *edits: CibEdit) -> tuple[Cib, TransitionSummary]:
    """Schedule the edited CIB and assume that all actions succeed; return the resulting CIB and the summary."""
    decision = WhatIfScheduler(cib, now, sanitized=True).schedule(*edits)
    return apply_decision(decision, now), decision.summary


def forecast_transition(cib: Cib, *, dead: tuple[str, ...] = (), down: tuple[str, ...] = ()) -> SchedulerForecast:
    """Predict the transition after nodes fail (`dead`) or shut down cleanly (`down`)."""
    now = read_timestamp(cib)
    before = unpack_cluster(cib, now)

    def remove_nodes(cib: Cib) -> Cib:
        remotes = [name for name in (*dead, *down) if (node := before.node(name)) is not None and node.is_remote]
        failures = tuple(text for name in remotes if name in dead for text in _iter_remote_failures(before, name))
        for name in (name for name in remotes if name in down):
            cib = cib.with_section(put_attribute(cib.status, name, "shutdown", str(now)))
        fail, leave = (tuple(name for name in names if name not in remotes) for names in (dead, down))
        return inject(unpack_cluster(cib, now), Injections(node_fail=fail, node_down=leave, operations=failures)).cib

    updated, summary = _simulate_transition(cib, now, *([remove_nodes] if dead or down else []))
    return SchedulerForecast(read_roles(before), summary, read_roles(unpack_cluster(updated, now)), updated)


def _iter_remote_failures(cluster: WorkingSet, name: str) -> Iterator[str]:
    """Yield the operation results through which the cluster detects the loss of a remote or guest node.

    A guest node fails together with its resource. A remote node is fenced after its connection monitor fails. If
    fencing is disabled, every cluster node instead fails to reconnect to it.
    """
    node = cluster.node(name)
    connection = node.connection if node is not None else None
    host = connection.current_node if connection is not None else None
    if connection is None or host is None:
        return
    if connection.launcher is not None:
        yield f"{connection.launcher.id}_monitor_10000@{host.name}=7"
    elif cluster.options.fencing_enabled:
        yield f"{connection.id}_monitor_10000@{host.name}=1"
    else:
        for member in cluster.nodes:
            if member.online and not member.is_remote:
                yield f"{connection.id}_start_0@{member.name}=1"
                yield f"{connection.id}_stop_0@{member.name}=0"


def read_roles(cluster: WorkingSet) -> RolesByResource:
    """Return the role of each primitive by node."""
    roles: dict[str, dict[str, str]] = {}
    for leaf in cluster.leaves():
        if leaf.removed and not leaf.active_on:
            continue
        by_node = roles.setdefault(leaf.configured_id, {})
        if leaf.role > Role.STOPPED:
            by_node |= {node.name: leaf.role.text for node in leaf.active_on}
    return roles
