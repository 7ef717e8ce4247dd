"""Predicts what the scheduler would do, for example if a node fails.

No time passes and no machine is simulated. The scheduler makes one decision for the recorded status, and all its
actions are assumed to succeed, as in ``crm_simulate -S``.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from hasim.cib import Cib
from hasim.cib.timestamp import read_timestamp
from hasim.pacemaker.daemons.status_edits import put_attribute
from hasim.pacemaker.scheduler.cluster import WorkingSet
from hasim.pacemaker.scheduler.decide import decide
from hasim.pacemaker.scheduler.roles import Role
from hasim.pacemaker.scheduler.summary import TransitionSummary
from hasim.pacemaker.scheduler.summary_text import summary_lines
from hasim.pacemaker.scheduler.unpack.cib import unpack_cluster
from hasim.pacemaker.simulate.injection import Injections, inject
from hasim.pacemaker.simulate.transition import simulate_transition

MAX_STARTUP_TRANSITIONS = 5
"""The maximum number of transitions in which a starting cluster settles: probes, starts, promotions."""

RolesByResource = Mapping[str, Mapping[str, str]]
"""The roles of each primitive by node."""


@dataclass(frozen=True, slots=True)
class SchedulerForecast:
    """The state before, the decision's summary, and the state after; `cib` is the CIB after it, for questions."""

    before: RolesByResource
    summary: TransitionSummary
    after: RolesByResource
    cib: Cib

    @property
    def actions(self) -> tuple[str, ...]:
        """What would be done, as ``crm_simulate`` words it."""
        return tuple(" ".join(line.split()) for line in summary_lines(self.summary))

    @property
    def stopped(self) -> tuple[str, ...]:
        """The primitives that were running and would not run anywhere."""
        return tuple(name for name, roles in self.before.items() if roles and not self.after.get(name))

    @property
    def moved(self) -> tuple[str, ...]:
        """The primitives whose nodes or roles would change."""
        return tuple(name for name in self.before if self.before[name] != self.after.get(name, {}))


def list_nodes(cib: Cib) -> tuple[str, ...]:
    """All nodes that the scheduler knows, in its order."""
    return tuple(node.name for node in unpack_cluster(cib, read_timestamp(cib)).nodes)


def has_status(cib: Cib) -> bool:
    """Whether a CIB has the states of its nodes."""
    return bool(cib.status.all("node_state"))


def simulate_startup(cib: Cib) -> Cib:
    """Return a CIB without status as it would be with all nodes up, after the cluster has started its resources."""
    now = read_timestamp(cib)
    names = tuple(one.get("uname") or "" for one in cib.nodes.all("node") if one.get("type") not in ("remote", "ping"))
    cib = inject(unpack_cluster(cib, now), Injections(quorum="1", node_up=names)).cib
    for _ in range(MAX_STARTUP_TRANSITIONS):
        played = _simulate_transition(cib, now)[0]
        if played == cib:
            break
        cib = played
    return cib


def _simulate_transition(cib: Cib, now: int) -> tuple[Cib, TransitionSummary]:
    """Make one decision and assume that its actions succeed; return the resulting CIB and the summary."""
    decision = decide(unpack_cluster(cib, now), sanitized=True)
    known = {name for leaf in decision.cluster.leaves() for name in (leaf.id, leaf.history_name) if name is not None}
    feature_set = cib.root.get("crm_feature_set") or ""
    played = simulate_transition(cib, decision.graph, known=known, now=now, feature_set=feature_set)
    return played.cib, decision.summary


def forecast_transition(cib: Cib, *, dead: tuple[str, ...] = (), down: tuple[str, ...] = ()) -> SchedulerForecast:
    """Predict what happens if nodes fail (``dead``, so that they must be fenced) or leave in an orderly way (``down``).

    Raises Unsupported for features that the scheduler does not support, and
    hasim.pacemaker.simulate.injection.UnknownNodeError for an unknown node.
    """
    now = read_timestamp(cib)
    before = unpack_cluster(cib, now)
    if dead or down:
        served = [name for name in (*dead, *down) if (found := before.node(name)) is not None and found.is_remote]
        told = tuple(text for name in served if name in dead for text in _iter_remote_failures(before, name))
        for name in (name for name in served if name in down):
            cib = cib.with_section(put_attribute(cib.status, name, "shutdown", str(now)))
        fail, leave = (tuple(name for name in names if name not in served) for names in (dead, down))
        cib = inject(unpack_cluster(cib, now), Injections(node_fail=fail, node_down=leave, operations=told)).cib
    played, summary = _simulate_transition(cib, now)
    return SchedulerForecast(read_roles(before), summary, read_roles(unpack_cluster(played, now)), played)


def _iter_remote_failures(cluster: WorkingSet, name: str) -> Iterator[str]:
    """What the cluster sees of the loss of a remote or guest node, as results of operations.

    A guest node dies with the resource that runs it. A remote node is fenced after a monitor of its connection has
    failed; where there is no fencing, the connection is tried in vain from every cluster node.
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
        for each in cluster.nodes:
            if each.online and not each.is_remote:
                yield f"{connection.id}_start_0@{each.name}=1"
                yield f"{connection.id}_stop_0@{each.name}=0"


def read_roles(cluster: WorkingSet) -> RolesByResource:
    """The nodes and roles of each active primitive."""
    found: dict[str, dict[str, str]] = {}
    for leaf in cluster.leaves():
        if leaf.removed and not leaf.active_on:
            continue
        here = found.setdefault(leaf.configured_id, {})
        if leaf.role > Role.STOPPED:
            here |= {node.name: leaf.role.text for node in leaf.active_on}
    return found
