"""The state of a resource after a transition, as a value that can be compared between scheduler runs."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from hasim.core.resource import Bundle, Clone, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler import Decision
from hasim.core.scheduler.working_set import WorkingSet

Placement = dict[tuple[str, bool], Sequence[str]]
"""The nodes on which each primitive runs, under ``(name, False)``, and is promoted, under ``(name, True)``."""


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

    @property
    def new_nodes(self) -> list[str]:
        """The nodes on which the primitive will run, but does not run yet."""
        return [node for node in self.planned if node not in self.current]

    @property
    def old_nodes(self) -> list[str]:
        """The nodes on which the primitive runs, but will no longer run."""
        return [node for node in self.current if node not in self.planned]


def strip_instance(name: str) -> str:
    """Return a resource's name without its clone instance number, such as ``ping`` for ``ping:0``."""
    return name.partition(":")[0]


def select_instances(cluster: WorkingSet, configured_id: str) -> list[Primitive]:
    """Return the primitives with a configured id. Only a cloned primitive has several."""
    return [leaf for leaf in cluster.leaves() if leaf.configured_id == configured_id]


def is_active_on(leaves: Iterable[Primitive], node: str) -> bool:
    """Return whether the cluster reports one of the primitives as active on a node."""
    return any(host.name == node for leaf in leaves for host in leaf.active_on)


def select_configured(cluster: WorkingSet, configured_id: str) -> list[Resource]:
    """Return the resources of any kind with a configured id, such as the instances of a cloned group."""
    return [item for top in cluster.resources for item in top.walk() if item.configured_id == configured_id]


def resolve_primitives(cluster: WorkingSet, resource: str) -> list[Primitive]:
    """Return the primitives that a resource or instance name refers to, or an empty list if it is unknown."""
    match = cluster.resource(resource)
    if match is not None:
        return list(match.leaves())
    instances = select_configured(cluster, resource)
    return [leaf for instance in instances for leaf in instance.leaves()]


def _select_highest_roles(placements: Iterable[tuple[str, Role]]) -> dict[str, Role]:
    """Return the highest role on each node, which may host several instances, sorted by node name."""
    roles: dict[str, Role] = {}
    for node, role in placements:
        roles[node] = max(role, roles.get(node, role))
    return dict(sorted(roles.items()))


class TransitionPrediction:
    """The states that result from executing the runnable actions of a transition."""

    def __init__(self, decision: Decision) -> None:
        self.cluster = decision.cluster
        self._graph = decision.graph
        # For each primitive, the ids of its executable actions by (operation, node).
        self._action_ids: dict[str, dict[tuple[str, str], int]] = {}
        for action in self._graph.list_executable_actions():
            if action.primitive is not None:
                # A clone instance may have its full id, such as ping:0, in long_id.
                name = action.primitive.long_id or action.primitive.id
                self._action_ids.setdefault(name, {})[action.operation, action.node] = action.id

    def get_state(self, name: str) -> PredictedResourceRoles:
        """Return the state of a primitive by its configured id."""
        leaves = select_instances(self.cluster, name)
        current: list[tuple[str, Role]] = []
        planned: list[tuple[str, Role]] = []
        actions: dict[tuple[str, str], int] = {}  # The action ids by (operation, node).
        for leaf in leaves:
            if leaf.role > Role.STOPPED:
                current += [(node.name, leaf.role) for node in leaf.active_on]
            planned += self._predict_roles(leaf).items()
            actions |= self._get_action_ids(leaf)
        tasks = {task for task, _ in actions} - {"monitor", "notify", "cancel"}  # These change no role.
        starts = [action_id for (task, _), action_id in actions.items() if task in ("start", "promote")]
        return PredictedResourceRoles(
            current=_select_highest_roles(current),
            planned=_select_highest_roles(planned),
            awaited_fencing=self._find_awaited_fencing(starts),
            tasks=tuple(sorted(tasks)),
            managed=all(leaf.managed for leaf in leaves),
            blocked=any(leaf.blocked for leaf in leaves),
        )

    def get_placement(self) -> Placement:
        """Return the planned nodes of each primitive. Instances of an anonymous clone share their entries."""
        placement: Placement = {}
        for leaf in self.cluster.leaves():
            roles = self._predict_roles(leaf)
            running = roles or self._list_remaining_nodes(leaf)
            promoted = [node for node in roles if roles[node] is Role.PROMOTED]
            for key, nodes in (((leaf.name, False), running), ((leaf.name, True), promoted)):
                placement[key] = sorted({*placement.get(key, ()), *nodes})
        return placement

    def _list_remaining_nodes(self, leaf: Primitive) -> list[str]:
        """Return the nodes on which an instance is active and is not going to be stopped."""
        actions = self._get_action_ids(leaf)
        return [node.name for node in leaf.active_on if ("stop", node.name) not in actions]

    def _get_action_ids(self, leaf: Primitive) -> dict[tuple[str, str], int]:
        """Return the ids of an instance's executable actions, by operation and node."""
        return self._action_ids.get(leaf.id, {}) | self._action_ids.get(leaf.attribute_name, {})

    def _predict_roles(self, leaf: Primitive) -> dict[str, Role]:
        """Return the planned role of one instance, by node.

        The scheduler's assignment counts only as far as the actions that realize it can run.
        """
        node = leaf.assigned
        if node is None:
            if leaf.managed:
                return {}
            return dict.fromkeys(self._list_remaining_nodes(leaf), leaf.role)  # An unmanaged resource stays as it is.
        if leaf.next_role <= Role.STOPPED:
            return {}
        tasks = {task for task, name in self._get_action_ids(leaf) if name == node.name}
        stays = node in leaf.active_on and "stop" not in tasks
        arrives = "start" in tasks or "migrate_from" in tasks
        if not stays and not arrives:
            return {}
        stays_promoted = stays and leaf.role is Role.PROMOTED and "demote" not in tasks
        if leaf.next_role is Role.PROMOTED and not stays_promoted and "promote" not in tasks:
            return {node.name: Role.UNPROMOTED}  # The promotion is blocked.
        return {node.name: leaf.next_role}

    def _find_awaited_fencing(self, starts: list[int]) -> tuple[str, ...]:
        """Return the nodes that must be fenced before these actions can run."""
        actions = self._graph.actions
        # Unfencing is a stonith operation too, but takes no node down.
        fencings = {action.id for action in actions.values() if action.operation == "stonith" and action.downed}
        if not starts or not fencings:
            return ()
        # Collect all actions that the starts wait for, directly or indirectly.
        inputs = {action.id: synapse.inputs for synapse in self._graph.synapses for action in synapse.actions}
        seen = set(starts)
        stack = list(starts)
        while stack:
            for predecessor in inputs.get(stack.pop(), ()):
                if predecessor not in seen:
                    seen.add(predecessor)
                    stack.append(predecessor)
        return tuple(actions[action_id].node for action_id in sorted(seen & fencings))


def count_expected_instances(cluster: WorkingSet, leaves: Iterable[Resource]) -> tuple[int, int]:
    """Return the configured numbers of instances and of promoted instances.

    The first resource that is in a clone or bundle decides. Any other resource has one instance, which is not promoted.
    """
    for leaf in leaves:
        clone = leaf.in_clone
        if isinstance(clone, Clone):
            promoted = clone.promoted_max if clone.promotable else 0
            return clone.clone_max, promoted
        if isinstance(leaf.bundle, Bundle) and isinstance(leaf, Primitive) and leaf.replica is not None:
            # Of a replica's parts, only the resource inside the container can be promoted.
            promoted = leaf.bundle.promoted_max if leaf.replica.child is leaf else 0
            return len(leaf.bundle.replicas), promoted
    return 1, 0
