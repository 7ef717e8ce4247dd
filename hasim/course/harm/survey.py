"""Record what a cluster does well and which hazards it has, in terms that do not depend on how it is configured."""

import re
import stat
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property, reduce
from itertools import combinations, permutations, product
from typing import Any, Final, NamedTuple

from hasim.core.cib import INFINITY, Cib, Element
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.score import add
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.moves import is_from_move
from hasim.core.properties import find_effective_name, get_property
from hasim.core.resource import Group, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler import schedule
from hasim.core.scheduler.configured_operations import read_op_options
from hasim.core.scheduler.ordering.configured import read_order_kind
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.working_set import WorkingSet
from hasim.course.exercise import Inputs
from hasim.course.goals.constraints import (
    iter_ordered_pairs,
    list_leaf_ids,
    list_member_ids,
    list_resources,
    unpack_with_constraints,
)
from hasim.course.goals.fence_loop import FenceLoop, find_fence_loop
from hasim.course.goals.values import matches_value
from hasim.explain.mistakes.checks import Mistake
from hasim.explain.mistakes.cib_hazards import MAX_MONITOR_TIMEOUT_SECONDS, list_monitors, read_fence_delays
from hasim.explain.mistakes.hazards import find_hazards
from hasim.explain.mistakes.machine_hazards import KEY_FILES, read_apache
from hasim.explain.mistakes.options import check_options
from hasim.i18n import translate
from hasim.replay.sandbox import Sandbox
from hasim.simulator.linux.filesystem import FileType
from hasim.simulator.linux.machine import Machine, SELinuxMode
from hasim.simulator.linux.services import postgres
from hasim.simulator.linux.services.unitfile import list_boot_units
from hasim.simulator.linux.storage import drbd
from hasim.simulator.linux.storage.mount_table import list_mounts
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.agents.pgsql import DEFAULT_PGDATA
from hasim.simulator.stack.corosync.conf import PATH, CorosyncConf
from hasim.simulator.stack.sbd.state import parse_devices, read_sysconfig
from hasim.simulator.stack.settle import is_busy
from hasim.simulator.stack.status import http_client
from hasim.simulator.stack.status.cluster_status import find_running, get_current_cib, read_statuses
from hasim.simulator.stack.status.service_availability import FLOATING_IPV4_AGENTS
from hasim.simulator.stack.world import Simulation, World

RUNTIME_SUFFIXES: Final = (".pid", ".sock", ".lock")
"""The files that a server creates again whenever it starts."""
FREE_PARAMETERS: Final = ("device", "state", "dampen", "multiplier", "host_list", "attempts", "timeout", "name")
"""The parameters that have several spellings, or that are judged by their effect."""
URL_HOST: Final = re.compile(r"^https?://[^/]*")
"""The part of a URL that may change, because a server has several addresses."""
USUAL_INTERVAL_SECONDS: Final = 15
"""Monitor intervals up to this length count as equivalent."""
MAX_FENCE_INTERVAL_SECONDS: Final = 7200
LATENT_PROPERTIES: Final = {
    "no-quorum-policy": "ignore",
    "startup-fencing": False,
    "stonith-action": ["off", "poweroff"],
}
"""The values that may do no harm yet, but would once it has fencing or a third vote."""
EITHER_NODE: Final = "*"
"""The winner of a fence race that a random delay or the priority of the resources decides."""


class Aspect(NamedTuple):
    """Something that can be harmed. Its message is ``harm.<kind>``, with the other fields as placeholders."""

    kind: str
    name: str = ""
    node: str = ""
    other: str = ""

    def describe_briefly(self, lang: str) -> str:
        """Return the sentence that reports harm to the aspect."""
        return translate(f"harm.{self.kind}", lang, name=self.name, node=self.node, other=self.other)


Quality = tuple[Aspect, Any]
"""An aspect and its value. A false value means that the cluster lacks it; an omitted one, that it is not observable."""
_Pairs = set[tuple[str, str]]


class Survey:
    """A summary of one state of a cluster: what works (`qualities`), and what is unsafe, temporary, or restricted."""

    def __init__(self, world: World) -> None:
        self.world = world
        self._machines = [world.machines[name] for name in world.nodes if world.machines[name].on]
        self.powered_off = {name for name in world.nodes if not world.machines[name].on}
        stacks = (world.stacks.get(machine.name) for machine in self._machines)
        self._corosync_states = [stack.corosync for stack in stacks if stack and stack.corosync]

        self._cib = get_current_cib(world)
        self._cluster = None if self._cib is None else unpack_with_constraints(self._cib, world)
        self._resources = list_resources(self._cluster)
        self._groups = [each for each in self._resources if isinstance(each, Group)]
        self._leaves = {each.configured_id: each for each in self._resources if isinstance(each, Primitive)}

    @cached_property
    def services(self) -> dict[str, Primitive]:
        """The primitives by id, except fence devices, which are judged by their effect and so may be replaced."""
        return {name: leaf for name, leaf in sorted(self._leaves.items()) if not leaf.is_fence_device}

    @cached_property
    def cloned(self) -> set[str]:
        """The ids of the services that are part of a clone."""
        return {name for name, leaf in self.services.items() if leaf.in_clone}

    @cached_property
    def qualities(self) -> dict[Aspect, Any]:
        """The value of each aspect that can be observed. Causes come before their likely consequences."""
        found = [*self._read_membership(), *self._read_corosync()]
        if cluster := self._cluster:
            found += [*self._read_resources(), *self._read_fencing(cluster), *self._read_relations(cluster)]
            found += [*self._read_placement(cluster), *self._read_connectivity(cluster)]
        for key, volume in self.world.storage.volumes.items():
            if volume.fstype:
                found.append((Aspect("volume", other=key), (volume.fstype, volume.uuid)))
        for machine in self._machines:
            found += [*_read_machine(machine), *self._read_pages(machine)]
        return dict([*found, *self._read_activity(), *self._read_replication()])

    @cached_property
    def hazards(self) -> list[Mistake]:
        """The unsafe settings."""
        now = int(self.world.now)
        zone = get_timezone(self.world.timezone)
        cluster = schedule(self._cib, now, zone=zone).cluster if self._cib else None
        return find_hazards(cluster, self.world)

    @cached_property
    def invalid_options(self) -> list[Mistake]:
        """The options whose name or value Pacemaker does not understand."""
        return list(check_options(self._cluster)) if self._cluster else []

    @cached_property
    def rebooted(self) -> Survey:
        """The survey after a reboot of all nodes."""
        return Survey(apply_inputs(self.world, list_reboot_inputs(self.world)))

    @cached_property
    def faults(self) -> set[object]:
        """The network faults, each with the number of its link."""
        return {
            (number, fault)
            for number, link in enumerate(self.world.network.links)
            for fault in (*link.unplugged, *link.cuts, *link.unreachable, *link.down)
        }

    @cached_property
    def leftovers(self) -> list[Aspect]:
        """The states that are acceptable only while someone is working on the cluster."""
        cluster = self._cluster
        if cluster is None:
            return []
        running = find_running(self.world)
        found = []
        if cluster.options.maintenance_mode:
            found.append(Aspect("maintenance"))
        for location in cluster.locations:
            if is_from_move(location.id) and location.entries:
                found.append(Aspect("moved", location.id))
        found += [Aspect("unmanaged", name) for name, leaf in self._leaves.items() if not leaf.managed]
        for name, leaf in self.services.items():
            if not leaf.in_clone and len(running.get(name, ())) > 1:
                found.append(Aspect("twice", name))
        return found

    @cached_property
    def exhausted(self) -> set[Aspect]:
        """The primitives and nodes whose fail count has reached the migration threshold."""
        found = set()
        for status in read_statuses(self.world).values():
            for name, leaf in self.services.items():
                for node, count in status.failcounts.get(name, {}).items():
                    if 0 < leaf.migration_threshold <= count:
                        found.add(Aspect("exhausted", name, node))
        return found

    @cached_property
    def restrictions(self) -> set[Aspect]:
        """The settings that some clusters need, but that are harmful if nothing calls for them."""
        cluster = self._cluster
        if cluster is None:
            return set()
        return {
            *self._find_placement_restrictions(cluster),
            *self._find_order_loops(cluster),
            *_find_colocation_loops(cluster),
            *self._find_weak_protections(cluster),
        }

    def _find_placement_restrictions(self, cluster: WorkingSet) -> Iterator[Aspect]:
        """Yield the pins, bans, lacking stickiness, opt-in placement, and unordered groups."""
        for name, leaf in self.services.items():
            for node, score in self._score_nodes(cluster, name).items():
                if score >= INFINITY:
                    yield Aspect("pinned", name, node)
            can_move = not leaf.in_clone or leaf.top.promotable
            if can_move and self._sum_stickiness(name) <= 0:
                yield Aspect("stickiness", name)
        for aspect in self.qualities:
            if aspect.kind == "banned":
                yield aspect._replace(kind="allowed")  # Report a ban as the loss of an allowed node.
        if not cluster.options.symmetric:
            yield Aspect("opt_in")
        for group in self._groups:
            if not group.ordered:
                yield Aspect("unordered", group.configured_id)

    def _find_order_loops(self, cluster: WorkingSet) -> Iterator[Aspect]:
        """Yield the pairs of resources of which each is ordered to start before the other."""
        # The "order" quality means that a group or a mandatory constraint starts `name` before `other`.
        for aspect, is_ordered in self.qualities.items():
            if aspect.kind != "order" or not is_ordered:
                continue
            first = aspect.name
            then = aspect.other
            is_also_reversed = self.qualities[Aspect("order", then, other=first)]
            if is_also_reversed:
                yield aspect._replace(kind="order_loop")
        for order in cluster.cib.constraints.all("rsc_order"):  # An optional order can close a loop, too.
            for (first, first_action), (then, then_action) in iter_ordered_pairs(order):
                is_also_reversed = self.qualities.get(Aspect("order", then, other=first))
                if first_action == then_action == "start" and is_also_reversed:
                    yield Aspect("order_loop", first, other=then)

    def _find_weak_protections(self, cluster: WorkingSet) -> Iterator[Aspect]:
        """Yield the settings that weaken quorum or fencing."""
        values = cluster.options.values
        for name, unsafe_value in LATENT_PROPERTIES.items():
            value = get_property(values, name)
            if not matches_value(value, unsafe_value):
                continue
            setting = f"{find_effective_name(values, name)}={value}"
            if setting == "no-quorum-policy=ignore" and not self.services:
                continue  # Guides for two nodes begin with it, and there is nothing to protect yet.
            yield Aspect("weakened", setting)
        for machine in self._machines:  # Writing SBD_DEVICE with ">" instead of ">>" loses the other settings.
            if set(read_sysconfig(machine.files)) == {"SBD_DEVICE"}:
                yield Aspect("sbd_defaults", node=machine.name)
        if any(state.expected == 2 and not state.conf.two_node for state in self._corosync_states):
            yield Aspect("two_node")

    @cached_property
    def ties(self) -> set[Aspect]:
        """The pairs of primitives of which one cannot run, or must wait, because of the other.

        An ordering gives the kind "waits", a colocation "tied", and an anti-colocation "separated".
        """
        tie_kinds = {"order": "waits", "together": "tied"}
        found = set()
        for aspect, value in self.qualities.items():
            if value and aspect.kind in tie_kinds:
                found.add(aspect._replace(kind=tie_kinds[aspect.kind]))
        if self._cluster is None:
            return found
        for colocation in self._cluster.colocations:
            if colocation.score <= -INFINITY:
                dependents = self._find_colocated(colocation.dependent)
                primaries = self._find_colocated(colocation.primary)
                found |= {Aspect("separated", first, other=second) for first, second in product(dependents, primaries)}
        return found

    @cached_property
    def fence_setup(self) -> list[object]:
        """The configuration that decides whether a node can be fenced. It is empty if fencing is disabled.

        The list is only compared for equality. It leaves out the delays, which decide when a node is fenced.
        """
        cluster = self._cluster
        if not cluster or not cluster.options.fencing_enabled:
            return []
        elements = cluster.cib.configuration.walk()
        setup: list[object] = [dict(element.attributes) for element in elements if element.tag == "fencing-level"]
        for name, leaf in sorted(self._leaves.items()):
            if leaf.is_fence_device:
                parameters = {key: value for key, value in get_parameters(leaf).items() if "delay" not in key}
                banned = [node for node, score in self._score_nodes(cluster, name).items() if score < 0]
                setup.append((leaf.type, parameters, _is_disabled(leaf), banned))
        return [*setup, get_property(cluster.options.values, "stonith-watchdog-timeout")]

    @cached_property
    def quorum_setup(self) -> dict[str, object]:
        """What decides whether a node that returns alone may fence others. It is empty if fencing is disabled."""
        if not self._cluster or not self._cluster.options.fencing_enabled:
            return {}
        options = self._cluster.options
        saved = [machine.find_file(PATH) for machine in self._machines]
        return {
            "no-quorum-policy": options.no_quorum_policy,
            "fencing": (options.fencing_action, options.startup_fencing),
            "corosync": [str(file.content) for file in saved if file],
            "boot": ["pacemaker.service" in list_boot_units(machine.files) for machine in self._machines],
        }

    @cached_property
    def fence_loop(self) -> FenceLoop | None:
        """The loop that a cut link causes. Only a whole cluster with fencing is tested."""
        is_whole = len(list(self._read_membership())) == len(self.world.nodes) and not self.faults
        return find_fence_loop(self.world) if self.quorum_setup and is_whole else None

    def _read_corosync(self) -> Iterator[Quality]:
        """Yield whether the nodes share their keys, and the settings and expected votes of the running Corosyncs."""
        for path in KEY_FILES:
            files = [machine.find_file(path) for machine in self.world.machines.values()]
            keys = {str(file.content) for file in files if file}
            yield Aspect("same_key", path), len(keys) == 1
        if self._corosync_states:
            yield from read_corosync([state.conf for state in self._corosync_states])
            yield Aspect("votes"), min(state.expected for state in self._corosync_states)

    def _read_resources(self) -> Iterator[Quality]:
        """Yield each service's agent, and then its monitors, failure handling, and parameters."""
        for name, leaf in self.services.items():
            yield Aspect("resource", name), tuple(leaf.agent)
        for name, leaf in self.services.items():
            for role, rate in _measure_monitor_rates(leaf).items():
                yield Aspect("monitor", name, other=role), rate
            yield Aspect("threshold", name), leaf.migration_threshold % INFINITY  # INFINITY becomes 0: no threshold.
            yield Aspect("expiry", name), leaf.failure_timeout
            parameters = get_parameters(leaf)
            yield Aspect("synchronous", name), parameters.get("rep_mode") == "sync"  # PostgreSQL's replication.
            yield Aspect("disabled", name), _is_disabled(leaf)
            yield Aspect("notify", name), bool(parse_boolean(leaf.top.meta.get("notify")))
            for key, value in parameters.items():
                if key not in FREE_PARAMETERS:
                    # A server has several addresses, so "http://localhost/status/" is compared as "/status".
                    yield Aspect("parameter", name, other=key), URL_HOST.sub("", value).rstrip("/")

    def _read_fencing(self, cluster: WorkingSet) -> Iterator[Quality]:
        """Yield whether fencing is enabled and, if so, its action, devices, targets, and delays."""
        yield Aspect("fencing"), cluster.options.fencing_enabled
        if not cluster.options.fencing_enabled:
            return
        devices = [leaf for leaf in self._leaves.values() if leaf.is_fence_device]
        actions = {cluster.options.fencing_action}
        for device in devices:
            parameters = get_parameters(device)
            actions |= {parameters.get("pcmk_reboot_action", "reboot"), parameters.get("action", "reboot")}
        yield Aspect("fence_action"), actions == {"reboot"}
        if devices:
            yield from self._read_fence_devices(devices)
        # Every node that a device can fence has an entry, even if its delay is 0.
        delays = read_fence_delays(cluster)
        for node in delays:
            yield Aspect("fence_target", node=node), True
        if len(self.world.nodes) == len(delays) == 2:  # The two nodes can race to fence each other.
            yield Aspect("fence_delay"), self._predict_fence_race(cluster, delays)

    def _read_fence_devices(self, devices: Sequence[Primitive]) -> Iterator[Quality]:
        """Yield whether the fence devices are monitored, enabled, and running."""
        running = find_running(self.world)
        monitored = {device.configured_id: _is_device_monitored(device) for device in devices}
        enabled = [device.configured_id for device in devices if not _is_disabled(device)]
        yield Aspect("fence_monitor"), any(monitored.values())
        yield Aspect("device_enabled"), bool(enabled)
        for name, is_monitored in monitored.items():
            yield Aspect("device_monitor", name), is_monitored
        if all(running.get(name) for name in enabled):
            yield Aspect("devices_running"), True

    def _predict_fence_race(self, cluster: WorkingSet, delays: Mapping[str, tuple[int, int]]) -> str:
        """Return the winner if two nodes fence each other: a node, `EITHER_NODE`, or "" if nothing decides.

        `delays` has the shortest and the longest time for which the fencing of each node is delayed.
        """
        # The node whose fencing is delayed longer survives, but only for certain if the delays cannot overlap.
        loser, winner = sorted(delays, key=lambda node: delays[node])
        _, loser_longest = delays[loser]
        winner_shortest, _ = delays[winner]
        has_priority = any(leaf.priority or leaf.top.priority for leaf in self.services.values())
        priority_delay = parse_duration(get_property(cluster.options.values, "priority-fencing-delay"))
        if not has_priority:
            priority_delay = 0
        if winner_shortest > loser_longest + priority_delay:
            return winner
        is_random = any(shortest < longest for shortest, longest in delays.values())
        return EITHER_NODE if is_random or priority_delay else ""

    def _list_primitive_ids(self, name: str) -> list[str]:
        resources = (each for each in self._resources if each.configured_id == name)
        return [leaf.configured_id for each in resources for leaf in each.leaves()]

    @cached_property
    def _colocated(self) -> dict[str, set[str]]:
        """For each primitive, those that groups and mandatory colocations keep on its node, including itself."""
        colocated = {name: {name} for name in self._leaves}
        if self._cluster is None:
            return colocated
        joined = []  # Each item lists the ids of primitives that must share a node.
        for colocation in self._cluster.colocations:
            if colocation.score >= INFINITY:
                joined.append(list_leaf_ids(colocation.dependent) + list_leaf_ids(colocation.primary))
        joined += [list_leaf_ids(group) for group in self._groups if group.colocated]

        # Colocation is transitive, so merge the sets of the primitives in each item.
        for names in joined:
            merged: set[str] = set()
            for name in names:
                merged.update(colocated.get(name, ()))
            for name in merged:
                colocated[name] = merged
        return colocated

    def _find_colocated(self, resource: Resource) -> set[str]:
        """Return the primitives of a resource, and those that must run on the same node as one of them."""
        return {name for leaf in resource.leaves() for name in self._colocated.get(leaf.configured_id, ())}

    def _sum_stickiness(self, name: str) -> int:
        """Add up the stickiness of a primitive and of those colocated with it."""
        return reduce(add, (self._leaves[each].stickiness for each in self._colocated[name]))

    def _collect_orders(self, cluster: WorkingSet) -> tuple[_Pairs, _Pairs, _Pairs]:
        """Return three sets of pairs (first, then) that groups and mandatory constraints order directly.

        In these sets, `first` starts before `then`, is promoted before `then`, and stops after `then`.
        """
        ordered: _Pairs = set()
        for group in self._groups:
            if group.ordered:
                ordered.update(combinations(list_member_ids(group), 2))
        stopped = set(ordered)
        promoted: _Pairs = set()
        for order in cluster.cib.constraints.all("rsc_order"):
            if read_order_kind(order) != "Mandatory":
                continue
            is_symmetrical = parse_boolean(order.get("symmetrical")) is not False
            for (first, action), (then, _) in iter_ordered_pairs(order):
                before = self._list_primitive_ids(first)
                after = self._list_primitive_ids(then)
                is_stop = action in ("stop", "demote")
                # An order of stops is recorded in reverse, as the order of starts that it mirrors.
                if is_stop:
                    before, after = after, before
                pairs = set(product(before, after))
                # A symmetrical constraint orders both starts and stops. Any other orders only its own action.
                if is_symmetrical or not is_stop:
                    ordered |= pairs
                if action == "promote" or (is_symmetrical and action == "demote"):
                    promoted |= pairs
                if is_symmetrical or is_stop:
                    stopped |= pairs
        return ordered, promoted, stopped

    def _read_relations(self, cluster: WorkingSet) -> Iterator[Quality]:
        """Yield for each pair of services whether they share a node, and how they are ordered, even indirectly."""
        ordered, promoted, stopped = self._collect_orders(cluster)
        # Add the indirect orders (Warshall's algorithm): A before B and B before C give A before C. A promotion order
        # is extended by start orders: A is promoted before B starts, and B starts before C.
        for middle, first, then in product(self.services, repeat=3):
            for pairs, following in (ordered, ordered), (promoted, ordered), (stopped, stopped):
                if (first, middle) in pairs and (middle, then) in following:
                    pairs.add((first, then))
        for first, then in permutations(self.services, 2):
            yield Aspect("together", first, other=then), then in self._colocated[first]
            yield Aspect("promotion_order", first, other=then), (first, then) in promoted
            yield Aspect("order", first, other=then), (first, then) in ordered
            yield Aspect("stop_order", first, other=then), (first, then) in stopped

    def _score_nodes(self, cluster: WorkingSet, name: str) -> dict[str, int]:
        """Add up the lasting location scores of a primitive and of those colocated with it."""
        scores: dict[str, list[int]] = {node.name: [] for node in cluster.nodes}
        for location in cluster.locations:
            names = set(list_leaf_ids(location.resource))
            if not is_from_move(location.id) and names & self._colocated[name]:
                for entry in location.entries:
                    scores[entry.node.name].append(entry.score)
        default_score = 0 if cluster.options.symmetric else -INFINITY  # For a node that no constraint names.
        return {node: reduce(add, values) if values else default_score for node, values in scores.items()}

    def _read_placement(self, cluster: WorkingSet) -> Iterator[Quality]:
        """Yield each service's allowed, banned, and preferred nodes, and whether a rule raises its score."""
        without_attributes = unpack_with_constraints(_remove_node_attributes(cluster.cib), self.world)
        without_rules = unpack_with_constraints(_remove_location_rules(cluster.cib), self.world)
        for name in self.services:
            scores = self._score_nodes(cluster, name)
            # A rule can exclude a node only for the time being, such as while it has no ping attribute.
            fixed_scores = self._score_nodes(without_rules, name)
            banned_by_name = [node for node, score in fixed_scores.items() if score <= -INFINITY]
            allowed = {node: score for node, score in scores.items() if score > -INFINITY}
            for node in allowed:
                yield Aspect("allowed", name, node), True
            for node in banned_by_name:
                if node not in allowed:
                    yield Aspect("banned", name, node), True

            # A score that falls without the node attributes comes from a rule.
            scores_without_attributes = self._score_nodes(without_attributes, name)
            if any(score < scores[node] for node, score in scores_without_attributes.items()):
                yield Aspect("rule", name), True
            yield from self._read_preference(name, allowed)
        if cluster.options.placement_strategy != "default":
            yield Aspect("utilization"), True

    def _read_preference(self, name: str, allowed: Mapping[str, int]) -> Iterator[Quality]:
        """Yield which of the `allowed` nodes a primitive prefers, and whether it would move back there.

        `allowed` has the location score of each node. A primitive that is in a clone, or colocated with one, is
        skipped.
        """
        if len(allowed) < 2 or any(self._leaves[each].in_clone for each in self._colocated[name]):
            return
        best, second_best, *_ = sorted(allowed, key=lambda node: allowed[node], reverse=True)
        lead = allowed[best] - allowed[second_best]
        fails_back = self._sum_stickiness(name) < lead
        yield Aspect("preference", name), best if lead else ""
        # Stickiness that is too weak to prevent a failback counts as none.
        yield Aspect("stickiness", name), 0 if fails_back else self.services[name].stickiness
        yield Aspect("failback", name), fails_back

    def _read_connectivity(self, cluster: WorkingSet) -> Iterator[Quality]:
        """Yield how each service reacts to the loss of the gateway: 1 if its scores only fall, 2 if it would move."""
        pings = [leaf for leaf in self.services.values() if leaf.type == "ping"]
        if not pings:
            return
        wait_seconds = _estimate_ping_detection_seconds(pings)
        sandbox = Sandbox(self.world)
        sandbox.apply({"fault": "host-down", "host": self.world.network.gateway}, {"wait": wait_seconds})
        after = unpack_with_constraints(get_current_cib(sandbox.world) or cluster.cib, sandbox.world)
        for name in self.services:
            total_before = sum(self._score_nodes(cluster, name).values())
            total_after = sum(self._score_nodes(after, name).values())
            loss = total_before - total_after
            if loss > 0:  # A finite loss moves nothing unless it outweighs the stickiness.
                # All nodes have lost the gateway here, so the average is what a single node would lose.
                would_move = loss / len(cluster.nodes) >= self._sum_stickiness(name)
                yield Aspect("connectivity", name), 2 if would_move else 1

    def _read_pages(self, machine: Machine) -> Iterator[Quality]:
        """Read the files that a node would serve, and those on the shared file systems that it has mounted."""
        filesystems = (leaf for leaf in self.services.values() if leaf.type == "Filesystem")
        shared = {get_parameters(leaf).get("directory", "").rstrip("/") for leaf in filesystems}
        # The node of each folder. A shared folder has none, because it may be mounted anywhere.
        folders = {entry.directory: "" for entry in list_mounts(machine) if entry.directory in shared}
        server = read_apache(machine)
        yield Aspect("apache", node=machine.name), bool(server)
        if server:
            root = server.site_root or server.document_root
            if root not in shared:
                folders[root] = machine.name
        for folder, node in folders.items():
            yield from _read_folder(machine, folder, node)

    def _read_membership(self) -> Iterator[Quality]:
        statuses = read_statuses(self.world).values()
        for node in self.world.nodes:
            if {status.nodes.get(node) for status in statuses} == {"online"}:
                yield Aspect("online", node=node), True

    def _read_activity(self) -> Iterator[Quality]:
        """Yield the running services, with the number of instances for a clone, and the addresses that serve a page."""
        running = find_running(self.world)
        for name, leaf in self.services.items():
            if nodes := running.get(name):
                yield Aspect("running", name), len(nodes) if leaf.in_clone else 1
        for leaf in self.services.values():
            address = get_parameters(leaf).get("ip") if leaf.type in FLOATING_IPV4_AGENTS else None
            if address and http_client.request_page(Simulation(self.world), address).seen == http_client.OK:
                yield Aspect("served", address), True

    def _read_replication(self) -> Iterator[Quality]:
        """Yield the DRBD resources that are up to date and connected, and the PostgreSQL resources with a standby."""
        sim = Simulation(self.world)

        def is_in_sync(machine: Machine, name: str) -> bool:
            return bool(drbd.load(machine, name).up_to_date and drbd.list_connected_peers(sim, machine.name, name))

        drbd_names = {name for machine in self._machines for name in drbd.list_resources(machine)}
        for name in sorted(drbd_names):
            if all(is_in_sync(machine, name) for machine in self._machines):
                yield Aspect("replication", name), True
        for (name, leaf), machine in product(self.services.items(), self._machines):
            data = get_parameters(leaf).get("pgdata", DEFAULT_PGDATA)
            if leaf.type == "pgsql" and postgres.list_standbys(sim, machine.name, data):
                yield Aspect("replication", name), True


def _find_colocation_loops(cluster: WorkingSet) -> Iterator[Aspect]:
    """Yield the pairs of resources of which each must follow the other."""
    follows = {(each.dependent.id, each.primary.id) for each in cluster.colocations if each.score >= INFINITY}
    for name, other in follows:
        if (other, name) in follows:
            yield Aspect("colocation_loop", name, other=other)


def _measure_monitor_rates(leaf: Primitive) -> dict[str, float]:
    """Return the checks per second of the most frequent monitor, for the role "Promoted" and for the others ("")."""
    rates = {"": 0.0}
    for interval_ms in list_monitors(leaf):
        options = read_op_options(leaf, "monitor", interval_ms)
        role = "Promoted" if Role.parse(options.get("role")) is Role.PROMOTED else ""
        # All intervals up to the usual one count as equally good.
        rate = 1 / max(interval_ms / 1000, USUAL_INTERVAL_SECONDS)
        rates[role] = max(rates.get(role, 0), rate)
    return rates


def _estimate_ping_detection_seconds(pings: Sequence[Primitive]) -> float:
    """Return how long to wait until the ping resources have noticed that a host is down."""
    # The agent waits for a reply for almost as long as its monitor may take.
    timeout_seconds = 60
    for ping in pings:
        for interval in list_monitors(ping):
            options = read_op_options(ping, "monitor", interval)
            timeout_seconds = max(timeout_seconds, parse_duration(options.get("timeout")) // 1000)
    return 60 + min(timeout_seconds, MAX_MONITOR_TIMEOUT_SECONDS)


def _read_folder(machine: Machine, folder: str, node: str) -> Iterator[Quality]:
    """Yield the content of each readable file in a folder. In a shared one (no `node`), the other entries count too.

    A node's own folder is its document root, whose files are "page" aspects. Those on shared storage are "data".
    """
    prefix = folder.rstrip("/") + "/"
    for path, entry in machine.files.entries.items():
        if not path.startswith(prefix) or path.endswith(RUNTIME_SUFFIXES):
            continue
        is_readable = entry.mode & (stat.S_IRGRP | stat.S_IROTH)
        if entry.kind is FileType.FILE and is_readable:
            yield Aspect("page" if node else "data", path, node), str(entry.content)
        elif not node:
            yield Aspect("data", path), True


def apply_inputs(world: World, inputs: Inputs = ()) -> World:
    """Apply inputs to a copy, ignoring failed commands, and let the cluster finish its work."""
    sandbox = Sandbox(world)
    for data in inputs:
        sandbox.apply(data)
    if is_busy(Simulation(sandbox.world)):
        sandbox.settle()
    return sandbox.world


def list_reboot_inputs(world: World) -> Inputs:
    """List the inputs that power all nodes off and on again."""
    faults = ({"fault": fault, "node": node} for fault in ("power-off", "power-on") for node in world.nodes)
    return (*faults, {"settle": True})


def read_corosync(confs: Sequence[CorosyncConf]) -> Iterator[Quality]:
    """Yield the qualities that the Corosync configurations of one or more nodes have in common."""
    if all(conf.cipher != "none" for conf in confs):
        yield Aspect("encryption"), True
    # A quorum device (`conf.device`) is accepted in place of wait_for_all.
    yield Aspect("wait_for_all"), all(conf.wait_for_all or conf.device for conf in confs)
    if hosts := {conf.device.host for conf in confs if conf.device}:
        yield Aspect("qnetd"), frozenset(hosts)
    yield Aspect("logging"), all(conf.logfile for conf in confs)
    yield Aspect("links"), min(conf.links for conf in confs)


def _remove_node_attributes(cib: Cib) -> Cib:
    nodes = cib.nodes.with_children([node.with_children(()) for node in cib.nodes.children])
    return cib.with_section(nodes).with_section(Element("status"))


def _remove_location_rules(cib: Cib) -> Cib:
    kept = [constraint for constraint in cib.constraints.children if constraint.first("rule") is None]
    return cib.with_section(cib.constraints.with_children(kept))


def _is_disabled(leaf: Primitive) -> bool:
    return leaf.meta.get("target-role", "").lower() == "stopped"


def _is_device_monitored(leaf: Primitive) -> bool:
    is_real = get_parameters(leaf).get("pcmk_monitor_action", "monitor") in ("monitor", "status", "list")
    return is_real and any(interval <= MAX_FENCE_INTERVAL_SECONDS * 1000 for interval in list_monitors(leaf))


def _read_machine(machine: Machine) -> Iterator[Quality]:
    """Yield the qualities of a machine's SELinux mode, SBD disk names, DRBD protocols, and active units."""
    if machine.selinux is SELinuxMode.ENFORCING:
        yield Aspect("selinux", node=machine.name), True
    disks = parse_devices(read_sysconfig(machine.files).get("SBD_DEVICE", ""))
    # A name such as /dev/sdb may refer to another disk after a reboot.
    if disks and not any(disk.startswith("/dev/sd") for disk in disks):
        yield Aspect("disk_name", node=machine.name), True
    for name, resource in drbd.list_resources(machine).items():
        # Protocol C, the default, is DRBD's synchronous replication.
        yield Aspect("synchronous", name), resource.options.get("protocol", "C").upper() == "C"
    enabled = list_boot_units(machine.files)
    for unit in filter(machine.is_active, machine.units):
        yield Aspect("unit", unit, machine.name), unit in enabled  # A unit that is not enabled need not stay active.
