"""Propose repairs: adapt the changes that the causes suggest to the machines, and add those that no CIB shows.

These are candidates. `hasim.explain.advice.try_repairs` runs each on a copy before it is offered.
"""

import re
from collections.abc import Collection, Hashable, Iterable, Sequence
from dataclasses import replace
from itertools import chain, product

from hasim.core.cib import Cib
from hasim.core.roles import Role
from hasim.explain import categories
from hasim.explain.advice.propose_installations import suggest_power_switch
from hasim.explain.advice.try_cleanups import CleanupTester, convert_cleanup, retest_failure
from hasim.explain.cause import (
    format_names,
)
from hasim.explain.causes.resource import list_single_remedies
from hasim.explain.cluster_copy import list_leaves, restore_cluster, run_scheduler
from hasim.explain.explanation import Explanation
from hasim.explain.remedies import Remedy, RemedyChange, changes
from hasim.explain.remedies.candidates import CandidateGenerator
from hasim.explain.scheduling.reason_text import TIMED_OUT
from hasim.explain.scheduling.transition_prediction import (
    is_active_on,
    strip_instance,
)
from hasim.explain.scheduling.what_if import keep_cib
from hasim.replay.history.episodes import list_fencings
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.network.reachability import can_ping, resolve
from hasim.simulator.stack.status.cluster_status import read_fail_counts
from hasim.simulator.stack.status.records import OperationRecord
from hasim.simulator.stack.status.viewpoint import Viewpoint, find_viewpoint
from hasim.simulator.stack.world import Simulation, World

_CORRECTIONS = frozenset({"cleanup.all", "colocate", "repair.order", "timeout"})
"""The steps that show that a remedy corrects the configuration behind a failure."""
_PLACEHOLDER = re.compile(r"[=:]PLUG\b")


class RepairProposer:
    """Proposes the repairs for one world."""

    def __init__(self, world: World, viewpoint: Viewpoint | None, cleanups: CleanupTester, lang: str) -> None:
        self._world = world
        self._viewpoint = viewpoint
        self._cleanups = cleanups
        self._lang = lang

    def propose(self, explanation: Explanation) -> list[Remedy]:
        """Return the candidates for an explained problem, in the order in which they are tried."""
        candidates = self.prepare_candidates([*self._suggest_monitoring(explanation), *explanation.remedies])
        if "no-fence-device" in explanation.cause_keys:
            candidates += self._suggest_disabling_fencing()
        return candidates

    def propose_further(self, explanation: Explanation, others: Sequence[Explanation], cib: Cib) -> list[Remedy]:
        """Return further remedies to try for an outage, taken from the causes of all explanations."""
        causes = [cause for item in (explanation, *others) for cause in item.causes]
        remedies = self.prepare_candidates(list_single_remedies(causes, cib, self._lang))
        return [remedy for remedy in remedies if _is_promising(remedy, explanation)]

    def propose_early_expiry(self) -> list[Remedy]:
        """Return the cleanups of the failures that may have expired, which Pacemaker 1.1 notices only at a recheck."""
        failed = dict.fromkeys(name for name, _ in read_fail_counts(self._world))
        expiring = [name for name in failed if any(leaf.failure_timeout for leaf in list_leaves(self._world, name))]
        return [Remedy((changes.clean_up_everywhere(name),), lang=self._lang) for name in expiring]

    def propose_reconnecting(self, nodes: Sequence[str], view: Viewpoint) -> RemedyChange:
        fields = {"node": format_names(nodes, self._lang), "hosts": format_names(view.members, self._lang)}
        return changes.advise("reconnect", fields | _name_network_repair(self._world, nodes, view.members), keep_cib)

    def prepare_candidates(self, remedies: Iterable[Remedy]) -> list[Remedy]:
        """Decide between a cleanup and a repair, and join the steps that several nodes need alike.

        Remedies are merged if they have the same manual repair, the same single step on different nodes, or equal
        steps.
        """
        prepared: dict[Hashable, Remedy] = {}  # The key is whatever the merged remedies have in common.
        for remedy in remedies:
            converted = chain.from_iterable(map(self._adapt_to_machines, remedy.changes))
            steps = tuple(dict.fromkeys(converted))
            if not steps:
                continue
            # A repair without a command line (`crm`) has to be done by hand.
            manual_repairs = [step for step in steps if not step.crm and step.category in changes.CLEANUPS]
            step_key = self._identify_shared_step(steps[0])
            if manual_repairs:
                # One step names all nodes that need the repair, and replaces the cleanups.
                repair_key = _identify_repair(manual_repairs[0])
                repair = self._join_repairs(manual_repairs, prepared.get(repair_key))
                others = [step for step in steps if step.category not in changes.CLEANUPS]
                prepared[repair_key] = replace(remedy, changes=(repair, *others))
            elif len(steps) == 1 and step_key:
                # One remedy collects the step of each node.
                prepared[step_key] = replace(remedy, changes=_append_step(prepared.get(step_key), steps[0]))
            else:
                prepared.setdefault(steps, replace(remedy, changes=steps))
        candidates = sorted(prepared.values(), key=_rank_candidate)
        return [_join_cleanups(remedy, candidates) for remedy in candidates]

    def _join_repairs(self, repairs: Sequence[RemedyChange], known: Remedy | None) -> RemedyChange:
        """Return the first manual repair, worded for all nodes that need it, including those of a known remedy."""
        first = repairs[0]
        nodes = {step.fields["node"] for step in repairs if _identify_repair(step) == _identify_repair(first)}
        # The field "nodes" is for display ("node1 and node2"), and "all" is for further merging ("node1 node2").
        if known:
            nodes.update(known.changes[0].fields["all"].split())
        names = sorted(nodes)
        return replace(first, fields={**first.fields, "all": " ".join(names), "nodes": format_names(names, self._lang)})

    def _identify_shared_step(self, step: RemedyChange) -> str:
        """Return a key that is equal for the steps that several nodes take in one remedy, or "" for other steps."""
        helps_node_join = step.category == "join"  # For example, by starting pcsd.
        has_command = bool(step.crm)
        erases_configuration = step.key == "join.packaged"
        if helps_node_join and has_command and not erases_configuration:
            return step.key
        if self._viewpoint is None and step.key in ("start-node", "power-on"):  # No node runs the cluster.
            return "start"
        if step.key == "cleanup":  # After a cleanup on only one node, there may be nowhere to fail over to.
            return f"cleanup {step.fields['resource']}"
        return ""

    def _adapt_to_machines(self, change: RemedyChange) -> tuple[RemedyChange, ...]:
        """Return the steps that replace a change, which was derived from the CIB, given the state of the machines."""
        # A recorded failure needs a cleanup or a repair, depending on whether it recurs.
        retest = self._cleanups.retest(change)
        if retest:
            return convert_cleanup(change, retest)
        if change.key == "start-node" and change.node in self._world.nodes:
            if not self._world.machines[change.node].on:
                return (changes.power_on(change.node),)
            pacemakerd = self._world.stacks[change.node].launcher
            if pacemakerd is not None and not pacemakerd.stopping:
                return ()  # Pacemaker has already been started.
        if change.key == "reconnect":
            # Reconnecting does not help if a host does not exist, or if the firewall blocks it.
            unknown = self._list_unknown_hosts(change.fields["hosts"])
            if unknown:
                return (replace(change, key="reconnect.unknown", fields={"hosts": " ".join(unknown)}),)
            if self._is_firewalled(change.fields["node"], change.fields["hosts"]):
                return (replace(change, key="reconnect.firewall"),)
            repair = _name_network_repair(self._world, [change.fields["node"]], change.fields["hosts"].split())
            return (replace(change, fields={**change.fields, **repair}),)
        if change.key == "fence-device" and self._viewpoint:
            return suggest_power_switch(self._world, self._viewpoint.cib, self._viewpoint.node)
        if _PLACEHOLDER.search(change.crm):  # The user has to fill in a value.
            return (change.without_commands(),)
        return (change,)

    def _list_unknown_hosts(self, names: str) -> list[str]:
        """Return those of the hosts that do not exist, as opposed to being unreachable."""
        sim = Simulation(self._world)
        network = self._world.network
        known = {*network.hosts, *network.addresses.values()}
        return [name for name in names.split() if resolve(sim, self._world.nodes[0], name) not in known]

    def _is_firewalled(self, node: str, names: str) -> bool:
        """Return whether a node could ping more of these hosts without its firewall."""
        sim = Simulation(self._world)
        opened = Simulation(self._world)
        opened.machines[node] = replace(sim.machines[node], chains={})
        addresses = filter(None, (resolve(sim, node, name) for name in names.split()))
        return any(can_ping(opened, node, address) and not can_ping(sim, node, address) for address in addresses)

    def _suggest_monitoring(self, explanation: Explanation) -> list[Remedy]:
        """Return the changes that let the cluster detect a fault that it has missed, and therefore recover from it."""
        leaves = list_leaves(self._world, explanation.primitive)
        if self._viewpoint is None or not leaves:
            return []
        cib = self._viewpoint.cib
        found = []
        if explanation.cause_keys & categories.UNMONITORED:
            # A promoted instance needs a monitor for its own role.
            promoted = [leaf for leaf in leaves if leaf.role is Role.PROMOTED]
            is_promoted = any(is_active_on(promoted, node) for node in explanation.nodes)
            found.append(changes.add_monitor(cib, explanation.primitive, promoted=is_promoted))
        # A ping resource detects that a node has lost the clients' network while Corosync still has a link.
        if any(statement.key == "hidden_cause.network" for statement in explanation.statements):
            found.append(changes.add_ping(self._world.network.gateway, [leaves[0].top.id]))
        return [Remedy((change,), lang=self._lang) for change in changes.adapt_changes(found, cib)]

    def _suggest_disabling_fencing(self) -> list[Remedy]:
        """Return the remedy that lets a test cluster without shared data run without a fence device, if it applies."""
        decision = run_scheduler(self._world)
        if decision is None:
            return []
        suggestions = CandidateGenerator(decision.cluster).suggest_disabling_fencing()
        return [Remedy((replace(change, key="property.lab"),), risk="data", lang=self._lang) for change in suggestions]


def propose_stop_timeout(world: World, records: Sequence[EventRecord], names: Collection[str]) -> RemedyChange | None:
    """Return a longer timeout for a stop that got its node fenced, if `names` has that node or the resource."""
    stops = (item for item in records if isinstance(item, OperationRecord) and item.operation == "stop")
    last_stops = {(strip_instance(item.resource), item.node): item for item in stops}
    fencings = {fencing.node: fencing for fencing in list_fencings(records)}

    for (resource, node), stop in last_stops.items():
        has_caused_fencing = stop.status == TIMED_OUT and node in fencings and fencings[node].time > stop.time
        if has_caused_fencing and (resource in names or node in names):
            return _find_longer_timeout(restore_cluster(world), resource, node)
    return None


def _find_longer_timeout(world: World, resource: str, node: str) -> RemedyChange | None:
    """Return the longer timeout with which a primitive stops on a node, or None if that is not the repair."""
    viewpoint = find_viewpoint(world)
    if viewpoint is None:
        return None
    retest = retest_failure(world, viewpoint, resource, node, must_stop=True)
    if retest and retest.repairs and retest.repairs[0].category == "timeout":
        return retest.repairs[0]
    return None


def _name_network_repair(world: World, nodes: Sequence[str], peers: Sequence[str]) -> dict[str, str]:
    """Return the fields that name the method, and any menu item, that reconnects nodes to other nodes or hosts."""
    network = world.network
    for node in (*nodes, *peers):
        if node in network.unplugged:
            return {"call": f'fault("plug", node="{node}")'}
    for node, host in product(nodes, peers):
        if frozenset((node, host)) in network.cuts:
            if len(world.nodes) == 2:  # The diagram of a pair has no menu for the whole network.
                return {"call": "heal()", "label": "panel.faults.heal", "clicked": "remedy.physical.link"}
            return {"call": "heal()", "label": "menu.heal_all", "clicked": "remedy.physical.network"}
        if host in network.down:
            return {"call": f'fault("host-up", host="{host}")'}
        if (node, host) in network.unreachable:
            return {"call": f'fault("reachable", node="{node}", host="{host}")'}
    return {}


def _rank_candidate(remedy: Remedy) -> int:
    """Return a sort key that puts the correction of what caused a failure first, and mere cleanups second."""
    keys = {change.key for change in remedy.changes}
    if keys & _CORRECTIONS:
        return 0
    return 1 if keys == {"cleanup"} else 2


def _join_cleanups(remedy: Remedy, candidates: Sequence[Remedy]) -> Remedy:
    """Replace the cleanups of a resource on several nodes with one, unless it needs a repair on another node."""
    first, *others = remedy.changes
    if not others or any((step.key, step.target) != ("cleanup", first.target) for step in remedy.changes):
        return remedy
    if any(each.is_manual and each.changes[0].target == first.target for each in candidates):
        return remedy
    return replace(remedy, changes=(changes.clean_up_everywhere(first.fields["resource"]),))


def _append_step(known: Remedy | None, step: RemedyChange) -> tuple[RemedyChange, ...]:
    """Return the steps of a known remedy followed by another one, without repeating a step or a command."""
    if known is None:
        return (step,)
    # The new step replaces one with the same fields, but is dropped if its node already runs the same command.
    earlier = tuple(item for item in known.changes if item.fields != step.fields)
    if step.crm and any(item.node == step.node and item.crm == step.crm for item in earlier):
        return earlier
    return (*earlier, step)


def _identify_repair(change: RemedyChange) -> tuple[str, str, str]:
    """Return a key that is equal for the same manual repair on different nodes."""
    return change.key, change.fields["resource"], change.fields["text"]


def _is_promising(remedy: Remedy, explanation: Explanation) -> bool:
    """Return whether a further change is worth trying: it undoes a request or a failure, or moves what runs."""
    is_new = all(remedy.changes != known.changes for known in explanation.remedies)
    is_own = any(remedy.changes[0] in cause.remedies for cause in explanation.causes)
    is_undoing = remedy.changes[0].category in ("cleanup", "start", "online", "manage")
    moves_healthy_resource = is_own and not explanation.is_problem
    return is_new and not remedy.is_manual and (is_undoing or moves_healthy_resource)
