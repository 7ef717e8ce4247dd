"""What a decision means for a resource, as a plain value, so that two decisions can be compared."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from hasim.pacemaker.scheduler import Decision
from hasim.pacemaker.scheduler.cluster import WorkingSet
from hasim.pacemaker.scheduler.resource import Bundle, Clone, Primitive, Resource
from hasim.pacemaker.scheduler.roles import Role


@dataclass(frozen=True, slots=True)
class PredictedState:
    """Where a primitive is, and where it will be: roles by node, for all its instances together.

    `waiting` are the nodes that must be fenced before it starts, `busy` the tasks planned for it. `managed` says
    whether the cluster controls it, `blocked` that the cluster has given up on it.
    """

    current: Mapping[str, Role]
    planned: Mapping[str, Role]
    awaited_fencing: tuple[str, ...] = ()
    tasks: tuple[str, ...] = ()
    managed: bool = True
    blocked: bool = False

    @property
    def promoted(self) -> bool:
        """Whether an instance will be promoted."""
        return Role.PROMOTED in self.planned.values()


def resolve_primitives(cluster: WorkingSet, resource: str) -> list[Primitive]:
    """The primitives that a name means: one primitive, its instances, or the members of a group, clone or bundle.

    The name of an instance (``ping:0``) means only that one. The result is [] for an unknown name.
    """
    found = cluster.resource(resource)
    if found is None:
        return [leaf for leaf in cluster.leaves() if leaf.configured_id == resource]
    return list(found.leaves())


def _select_highest_roles(places: Iterable[tuple[str, Role]]) -> dict[str, Role]:
    """The highest role on each node, as several instances may be on one node."""
    found: dict[str, Role] = {}
    for node, role in places:
        found[node] = max(role, found.get(node, role))
    return found


class TransitionPrediction:
    """The actions of a decision that can be executed, and the resulting states of resources."""

    def __init__(self, decision: Decision) -> None:
        self.cluster, self._graph = decision.cluster, decision.graph
        self._done: dict[str, dict[tuple[str, str], int]] = {}
        for each in self._graph.carried_out():
            if each.primitive is not None:
                name = each.primitive.long_id or each.primitive.id
                self._done.setdefault(name, {})[each.operation, each.node] = each.id

    def get_state(self, name: str) -> PredictedState:
        """The state of the primitive with this configured id."""
        leaves = [leaf for leaf in self.cluster.leaves() if leaf.configured_id == name]
        now = _select_highest_roles(
            (node.name, leaf.role) for leaf in leaves if leaf.role > Role.STOPPED for node in leaf.active_on
        )
        coming = _select_highest_roles(each for leaf in leaves for each in self._predict_roles(leaf).items())
        done: dict[tuple[str, str], int] = {}
        for leaf in leaves:
            done |= self._get_tasks(leaf)
        busy = tuple(sorted({task for task, _ in done} - {"monitor", "notify", "cancel"}))
        starts = [number for (task, _), number in done.items() if task in ("start", "promote")]
        managed, blocked = all(leaf.managed for leaf in leaves), any(leaf.blocked for leaf in leaves)
        return PredictedState(now, coming, self._find_awaited_fencing(starts), busy, managed, blocked)

    def get_placement(self) -> dict[str, tuple[str, ...]]:
        """The nodes on which each primitive will be, by name; instances of an anonymous clone share their name."""
        found: dict[str, tuple[str, ...]] = {}
        for leaf in self.cluster.leaves():
            stays = [each.name for each in leaf.active_on if ("stop", each.name) not in self._get_tasks(leaf)]
            found[leaf.name] = tuple(sorted({*found.get(leaf.name, ()), *(self._predict_roles(leaf) or stays)}))
        return found

    def _get_tasks(self, leaf: Primitive) -> dict[tuple[str, str], int]:
        return self._done.get(leaf.id, {}) | self._done.get(leaf.attribute_name, {})

    def _predict_roles(self, leaf: Primitive) -> dict[str, Role]:
        """The node and role that one instance will have after all actions that can be executed."""
        done = self._get_tasks(leaf)
        node = leaf.assigned
        if node is None:  # an unmanaged resource stays as it is
            left = [] if leaf.managed else [each.name for each in leaf.active_on if ("stop", each.name) not in done]
            return dict.fromkeys(left, leaf.role)
        if leaf.next_role <= Role.STOPPED:
            return {}
        stays = node in leaf.active_on and ("stop", node.name) not in done
        if not stays and not {("start", node.name), ("migrate_from", node.name)} & done.keys():
            return {}
        kept = stays and leaf.role is Role.PROMOTED and ("demote", node.name) not in done
        missed = leaf.next_role is Role.PROMOTED and not kept and ("promote", node.name) not in done
        return {node.name: Role.UNPROMOTED if missed else leaf.next_role}

    def _find_awaited_fencing(self, starts: list[int]) -> tuple[str, ...]:
        """The nodes that must be fenced before these actions."""
        actions = self._graph.actions
        off = {each.id for each in actions.values() if each.operation == "stonith" and each.downed}  # not unfencing
        if not starts or not off:
            return ()
        inputs = {action.id: synapse.inputs for synapse in self._graph.synapses for action in synapse.actions}
        seen, stack = set(starts), list(starts)
        while stack:
            for before in inputs.get(stack.pop(), ()):
                if before not in seen:
                    seen.add(before)
                    stack.append(before)
        return tuple(actions[each].node for each in sorted(seen & off))


def count_expected_instances(cluster: WorkingSet, leaves: Iterable[Resource]) -> tuple[int, int]:
    """How many instances there should be, and how many of them promoted."""
    for leaf in leaves:
        clone = leaf.in_clone
        if isinstance(clone, Clone):
            return clone.clone_max, clone.promoted_max if clone.promotable else 0
        if isinstance(leaf.bundle, Bundle) and isinstance(leaf, Primitive) and leaf.replica is not None:
            return len(leaf.bundle.replicas), leaf.bundle.promoted_max if leaf.replica.child is leaf else 0
    return 1, 0
