"""The state of a resource after a transition, as a value that can be compared between scheduler runs."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from hasim.core.resource import Bundle, Clone, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler import Decision
from hasim.core.scheduler.working_set import WorkingSet


@dataclass(frozen=True, slots=True)
class PredictedResourceRoles:
    """The current and planned roles of a primitive's instances by node.

    `awaited_fencing` lists the nodes that must be fenced before it starts, and `tasks` its planned operations.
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
    """Return the primitives that a resource or instance name refers to, or an empty list if it is unknown."""
    match = cluster.resource(resource)
    matches = [match] if match is not None else [each for top in cluster.resources for each in top.walk()]
    return [leaf for each in matches if each is match or each.configured_id == resource for leaf in each.leaves()]


def _select_highest_roles(placements: Iterable[tuple[str, Role]]) -> dict[str, Role]:
    """Return the highest role on each node, which may host several instances."""
    roles: dict[str, Role] = {}
    for node, role in placements:
        roles[node] = max(role, roles.get(node, role))
    return roles


class TransitionPrediction:
    """The states that result from executing the runnable actions of a transition."""

    def __init__(self, decision: Decision) -> None:
        self.cluster, self._graph = decision.cluster, decision.graph
        self._done: dict[str, dict[tuple[str, str], int]] = {}
        for action in self._graph.list_executable_actions():
            if action.primitive is not None:
                name = action.primitive.long_id or action.primitive.id
                self._done.setdefault(name, {})[action.operation, action.node] = action.id

    def get_state(self, name: str) -> PredictedResourceRoles:
        """Return the state of a primitive by its configured id."""
        leaves = [leaf for leaf in self.cluster.leaves() if leaf.configured_id == name]
        current = _select_highest_roles(
            (node.name, leaf.role) for leaf in leaves if leaf.role > Role.STOPPED for node in leaf.active_on
        )
        planned = _select_highest_roles(placement for leaf in leaves for placement in self._predict_roles(leaf).items())
        actions: dict[tuple[str, str], int] = {}
        for leaf in leaves:
            actions |= self._get_tasks(leaf)
        tasks = tuple(sorted({task for task, _ in actions} - {"monitor", "notify", "cancel"}))
        starts = [number for (task, _), number in actions.items() if task in ("start", "promote")]
        managed, blocked = all(leaf.managed for leaf in leaves), any(leaf.blocked for leaf in leaves)
        current, planned = dict(sorted(current.items())), dict(sorted(planned.items()))
        return PredictedResourceRoles(current, planned, self._find_awaited_fencing(starts), tasks, managed, blocked)

    def get_placement(self) -> dict[str, tuple[str, ...]]:
        """Return the planned nodes of each primitive. Instances of an anonymous clone share one entry."""
        placement: dict[str, tuple[str, ...]] = {}
        for leaf in self.cluster.leaves():
            remaining = [node.name for node in leaf.active_on if ("stop", node.name) not in self._get_tasks(leaf)]
            placement[leaf.name] = tuple(
                sorted({*placement.get(leaf.name, ()), *(self._predict_roles(leaf) or remaining)})
            )
        return placement

    def _get_tasks(self, leaf: Primitive) -> dict[tuple[str, str], int]:
        return self._done.get(leaf.id, {}) | self._done.get(leaf.attribute_name, {})

    def _predict_roles(self, leaf: Primitive) -> dict[str, Role]:
        """Return the planned role of one instance, by node."""
        actions = self._get_tasks(leaf)
        node = leaf.assigned
        if node is None:  # an unmanaged resource stays as it is
            remaining = (
                []
                if leaf.managed
                else [active.name for active in leaf.active_on if ("stop", active.name) not in actions]
            )
            return dict.fromkeys(remaining, leaf.role)
        if leaf.next_role <= Role.STOPPED:
            return {}
        stays = node in leaf.active_on and ("stop", node.name) not in actions
        if not stays and not {("start", node.name), ("migrate_from", node.name)} & actions.keys():
            return {}
        stays_promoted = stays and leaf.role is Role.PROMOTED and ("demote", node.name) not in actions
        is_promotion_blocked = (
            leaf.next_role is Role.PROMOTED and not stays_promoted and ("promote", node.name) not in actions
        )
        return {node.name: Role.UNPROMOTED if is_promotion_blocked else leaf.next_role}

    def _find_awaited_fencing(self, starts: list[int]) -> tuple[str, ...]:
        """Return the nodes that must be fenced before these actions can run."""
        actions = self._graph.actions
        fencings = {
            action.id for action in actions.values() if action.operation == "stonith" and action.downed
        }  # Exclude unfencing.
        if not starts or not fencings:
            return ()
        inputs = {action.id: synapse.inputs for synapse in self._graph.synapses for action in synapse.actions}
        seen, stack = set(starts), list(starts)
        while stack:
            for predecessor in inputs.get(stack.pop(), ()):
                if predecessor not in seen:
                    seen.add(predecessor)
                    stack.append(predecessor)
        return tuple(actions[action_id].node for action_id in sorted(seen & fencings))


def count_expected_instances(cluster: WorkingSet, leaves: Iterable[Resource]) -> tuple[int, int]:
    """Return the configured numbers of instances and of promoted instances."""
    for leaf in leaves:
        clone = leaf.in_clone
        if isinstance(clone, Clone):
            return clone.clone_max, clone.promoted_max if clone.promotable else 0
        if isinstance(leaf.bundle, Bundle) and isinstance(leaf, Primitive) and leaf.replica is not None:
            return len(leaf.bundle.replicas), leaf.bundle.promoted_max if leaf.replica.child is leaf else 0
    return 1, 0
