"""Record what a cluster does well and which hazards it has, in terms that do not depend on how it is configured."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import cached_property, reduce
from itertools import combinations, permutations, product
from typing import Any, Final, NamedTuple

from hasim.core.cib import INFINITY, Cib, Element
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.score import add
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.moves import is_from_move
from hasim.core.resource import Group, Primitive
from hasim.core.roles import Role
from hasim.core.scheduler import schedule
from hasim.core.scheduler.configured_operations import read_op_options
from hasim.core.scheduler.ordering.configured import read_order_kind
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.working_set import WorkingSet
from hasim.course.exercise import Inputs
from hasim.course.goals.conditions import iter_ordered_pairs, matches_value, unpack_with_constraints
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
from hasim.simulator.stack.corosync.conf import CorosyncConf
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


class Survey:
    """The qualities and the hazards of a world."""

    def __init__(self, world: World) -> None:
        self.world, self._cib = world, get_current_cib(world)
        self._machines = [world.machines[name] for name in world.nodes if world.machines[name].on]
        self.powered_off = {name for name in world.nodes if not world.machines[name].on}
        self._cluster = None if self._cib is None else unpack_with_constraints(self._cib, world)
        tops = self._cluster.resources if self._cluster else []
        self._resources = [each for top in tops for each in top.walk() if not each.removed]
        self._groups = [each for each in self._resources if isinstance(each, Group)]
        self._leaves = {each.configured_id: each for each in self._resources if isinstance(each, Primitive)}
        # Fence devices are judged by their effect, so they may be replaced.
        self.services = {name: leaf for name, leaf in sorted(self._leaves.items()) if not leaf.is_fence_device}
        self.cloned = {name for name, leaf in self.services.items() if leaf.in_clone}
        stacks = (world.stacks.get(machine.name) for machine in self._machines)
        self._members = [stack.corosync for stack in stacks if stack and stack.corosync]

    @cached_property
    def qualities(self) -> dict[Aspect, Any]:
        """What works. Causes come before their likely consequences."""
        found = [*self._read_membership(), *self._read_corosync()]
        if cluster := self._cluster:
            found += [*self._read_resources(), *self._read_fencing(cluster), *self._read_relations(cluster)]
            found += [*self._read_placement(cluster), *self._read_connectivity(cluster)]
        volumes = self.world.storage.volumes.items()
        found += [(Aspect("volume", other=key), (each.fstype, each.uuid)) for key, each in volumes if each.fstype]
        for machine in self._machines:
            found += [*_read_machine(machine), *self._read_pages(machine)]
        return dict([*found, *self._read_activity(), *self._read_replication()])

    @cached_property
    def hazards(self) -> list[Mistake]:
        """The unsafe settings."""
        now, zone = int(self.world.now), get_timezone(self.world.timezone)
        return find_hazards(schedule(self._cib, now, zone=zone).cluster if self._cib else None, self.world)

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
        if (cluster := self._cluster) is None:
            return []
        running = find_running(self.world)
        found = [Aspect("maintenance")] * cluster.options.maintenance_mode
        found += [Aspect("moved", each.id) for each in cluster.locations if is_from_move(each.id) and each.entries]
        found += [Aspect("unmanaged", name) for name, leaf in self._leaves.items() if not leaf.managed]
        singles = (name for name, leaf in self.services.items() if not leaf.in_clone)
        return found + [Aspect("twice", name) for name in singles if len(running.get(name, ())) > 1]

    @cached_property
    def exhausted(self) -> set[Aspect]:
        """The primitives and nodes whose fail count has reached the migration threshold."""
        return {
            Aspect("exhausted", name, node)
            for status in read_statuses(self.world).values()
            for name, leaf in self.services.items()
            for node, count in status.failcounts.get(name, {}).items()
            if 0 < leaf.migration_threshold <= count
        }

    @cached_property
    def restrictions(self) -> set[Aspect]:
        """The settings that some clusters need, but that are harmful if nothing calls for them."""
        if (cluster := self._cluster) is None:
            return set()
        found: set[Aspect] = set()
        for name in self.services:
            scores = self._score_nodes(cluster, name)
            found |= {Aspect("pinned", name, node) for node, score in scores.items() if score >= INFINITY}
        for aspect, is_ordered in self.qualities.items():
            if (
                aspect.kind == "order"
                and is_ordered
                and self.qualities[Aspect("order", aspect.other, other=aspect.name)]
            ):
                found.add(aspect._replace(kind="order_loop"))
        for order in cluster.cib.constraints.all("rsc_order"):  # An optional order can close a loop, too.
            for (first, action), (then, then_action) in iter_ordered_pairs(order):
                if action == then_action == "start" and self.qualities.get(Aspect("order", then, other=first)):
                    found.add(Aspect("order_loop", first, other=then))
        follows = {(each.dependent.id, each.primary.id) for each in cluster.colocations if each.score >= INFINITY}
        found |= {Aspect("colocation_loop", name, other=other) for name, other in follows if (other, name) in follows}
        found |= {aspect._replace(kind="allowed") for aspect in self.qualities if aspect.kind == "banned"}
        for name, leaf in self.services.items():
            can_move = not leaf.in_clone or leaf.top.promotable
            if can_move and reduce(add, (self._leaves[each].stickiness for each in self._companions[name])) <= 0:
                found.add(Aspect("stickiness", name))
        values = cluster.options.values
        unsafe = (name for name, value in LATENT_PROPERTIES.items() if matches_value(values.get(name, ""), value))
        found |= {Aspect("weakened", f"{name}={values[name]}") for name in unsafe}
        if not self.services:  # Guides for two nodes begin with it, and there is nothing to protect yet.
            found.discard(Aspect("weakened", "no-quorum-policy=ignore"))
        for machine in self._machines:  # Writing SBD_DEVICE with ">" instead of ">>" loses the other settings.
            if set(read_sysconfig(machine.files)) == {"SBD_DEVICE"}:
                found.add(Aspect("sbd_defaults", node=machine.name))
        if not cluster.options.symmetric:
            found.add(Aspect("opt_in"))
        if any(member.expected == 2 and not member.conf.two_node for member in self._members):
            found.add(Aspect("two_node"))
        found |= {Aspect("unordered", group.configured_id) for group in self._groups if not group.ordered}
        return found

    @cached_property
    def ties(self) -> set[Aspect]:
        """The pairs of primitives of which one cannot run, or must wait, because of the other."""
        kinds = {"order": "waits", "together": "tied"}
        found = {key._replace(kind=kinds[key.kind]) for key, on in self.qualities.items() if key.kind in kinds and on}
        for item in self._cluster.colocations if self._cluster else ():
            if item.score <= -INFINITY:
                sides = (
                    {name for leaf in side.leaves() for name in self._companions.get(leaf.configured_id, ())}
                    for side in (item.dependent, item.primary)
                )
                found |= {Aspect("separated", first, other=second) for first, second in product(*sides)}
        return found

    @cached_property
    def fence_setup(self) -> list[object]:
        """The configuration that decides whether a node can be fenced. It is empty if fencing is disabled."""
        if not (cluster := self._cluster) or not cluster.options.fencing_enabled:
            return []
        setup: list[object] = [
            dict(each.attributes) for each in cluster.cib.configuration.walk() if each.tag == "fencing-level"
        ]
        for name, leaf in sorted(self._leaves.items()):
            if leaf.is_fence_device:
                parameters = {key: value for key, value in get_parameters(leaf).items() if "delay" not in key}
                banned = [node for node, score in self._score_nodes(cluster, name).items() if score < 0]
                setup.append((leaf.type, parameters, _is_disabled(leaf), banned))
        return [*setup, cluster.options.values.get("stonith-watchdog-timeout")]

    def _read_corosync(self) -> Iterator[Quality]:
        for path in KEY_FILES:
            keys = {str(key.content) for machine in self.world.machines.values() if (key := machine.find_file(path))}
            yield Aspect("same_key", path), len(keys) == 1
        if self._members:
            yield from read_corosync([member.conf for member in self._members])
            yield Aspect("votes"), min(member.expected for member in self._members)

    def _read_resources(self) -> Iterator[Quality]:
        for name, leaf in self.services.items():
            yield Aspect("resource", name), tuple(leaf.agent)
        for name, leaf in self.services.items():
            rates = {"": 0.0}
            for interval in list_monitors(leaf):
                role = "Promoted" * (
                    Role.parse(read_op_options(leaf, "monitor", interval).get("role")) is Role.PROMOTED
                )
                rates[role] = max(rates.get(role, 0), 1 / max(interval / 1000, USUAL_INTERVAL_SECONDS))
            yield from ((Aspect("monitor", name, other=role), rate) for role, rate in rates.items())
            yield Aspect("threshold", name), leaf.migration_threshold % INFINITY
            yield Aspect("expiry", name), leaf.failure_timeout
            yield Aspect("synchronous", name), get_parameters(leaf).get("rep_mode") == "sync"
            yield Aspect("disabled", name), _is_disabled(leaf)
            yield Aspect("notify", name), bool(parse_boolean(leaf.top.meta.get("notify")))
            for key, value in get_parameters(leaf).items():
                if key not in FREE_PARAMETERS:
                    yield Aspect("parameter", name, other=key), URL_HOST.sub("", value).rstrip("/")

    def _read_fencing(self, cluster: WorkingSet) -> Iterator[Quality]:
        yield Aspect("fencing"), cluster.options.fencing_enabled
        if not cluster.options.fencing_enabled:
            return
        devices = [leaf for leaf in self._leaves.values() if leaf.is_fence_device]
        actions = {
            get_parameters(leaf).get(key, "reboot") for leaf in devices for key in ("pcmk_reboot_action", "action")
        }
        yield Aspect("fence_action"), actions | {cluster.options.fencing_action} == {"reboot"}
        if devices:
            running = find_running(self.world)
            watched = {leaf.configured_id: _is_device_monitored(leaf) for leaf in devices}
            yield Aspect("fence_monitor"), any(watched.values())
            yield Aspect("device_enabled"), not all(map(_is_disabled, devices))
            yield from ((Aspect("device_monitor", name), is_watched) for name, is_watched in watched.items())
            if all(running.get(leaf.configured_id) or _is_disabled(leaf) for leaf in devices):
                yield Aspect("devices_running"), True
        delays = read_fence_delays(cluster)
        yield from ((Aspect("fence_target", node=node), True) for node in delays)
        if len(self.world.nodes) == len(delays) == 2:
            (_, (_, longest)), (winner, (shortest, _)) = sorted(delays.items(), key=lambda item: item[1])
            has_priority = any(leaf.priority or leaf.top.priority for leaf in self.services.values())
            priority_delay = parse_duration(cluster.options.values.get("priority-fencing-delay")) * has_priority
            if shortest > longest + priority_delay:
                yield Aspect("fence_delay"), winner
            else:
                is_random = any(low < high for low, high in delays.values())
                yield Aspect("fence_delay"), EITHER_NODE if is_random or priority_delay else ""

    def _list_members(self, name: str) -> list[str]:
        resources = (each for each in self._resources if each.configured_id == name)
        return [leaf.configured_id for each in resources for leaf in each.leaves()]

    @cached_property
    def _companions(self) -> dict[str, set[str]]:
        """For each primitive, those that groups and mandatory colocations keep on its node, including itself."""
        sets = {name: {name} for name in self._leaves}
        colocations = self._cluster.colocations if self._cluster else []
        joined = [[*item.dependent.leaves(), *item.primary.leaves()] for item in colocations if item.score >= INFINITY]
        for leaves in joined + [list(group.leaves()) for group in self._groups if group.colocated]:
            merged = {name for leaf in leaves for name in sets.get(leaf.configured_id, ())}
            sets |= dict.fromkeys(merged, merged)
        return sets

    def _read_relations(self, cluster: WorkingSet) -> Iterator[Quality]:
        members = ([member.configured_id for member in group.children] for group in self._groups if group.ordered)
        ordered = {pair for names in members for pair in combinations(names, 2)}
        stopped, promoted = set(ordered), set[tuple[str, str]]()
        for order in cluster.cib.constraints.all("rsc_order"):
            is_symmetrical = parse_boolean(order.get("symmetrical")) is not False
            for (first, action), (then, _) in (
                iter_ordered_pairs(order) if read_order_kind(order) == "Mandatory" else ()
            ):
                before, after = self._list_members(first), self._list_members(then)
                is_stop = action in ("stop", "demote")
                pairs = set(product(after, before) if is_stop else product(before, after))
                ordered |= pairs if is_symmetrical or not is_stop else set()
                promoted |= pairs if action == "promote" or (is_symmetrical and action == "demote") else set()
                stopped |= pairs if is_symmetrical or is_stop else set()
        for middle, first, then in product(self.services, repeat=3):
            for pairs, following in (ordered, ordered), (promoted, ordered), (stopped, stopped):
                if (first, middle) in pairs and (middle, then) in following:
                    pairs.add((first, then))
        for first, then in permutations(self.services, 2):
            yield Aspect("together", first, other=then), then in self._companions[first]
            yield Aspect("promotion_order", first, other=then), (first, then) in promoted
            yield Aspect("order", first, other=then), (first, then) in ordered
            yield Aspect("stop_order", first, other=then), (first, then) in stopped

    def _score_nodes(self, cluster: WorkingSet, name: str) -> dict[str, int]:
        """Add up the lasting location scores of a primitive and its companions."""
        scores: dict[str, list[int]] = {node.name: [] for node in cluster.nodes}
        for location in cluster.locations:
            names = {leaf.configured_id for leaf in location.resource.leaves()}
            if not is_from_move(location.id) and names & self._companions[name]:
                for entry in location.entries:
                    scores[entry.node.name].append(entry.score)
        unnamed = 0 if cluster.options.symmetric else -INFINITY
        return {node: reduce(add, values) if values else unnamed for node, values in scores.items()}

    def _read_placement(self, cluster: WorkingSet) -> Iterator[Quality]:
        anonymous = unpack_with_constraints(_remove_node_attributes(cluster.cib), self.world)
        without_rules = unpack_with_constraints(_remove_location_rules(cluster.cib), self.world)
        for name, leaf in self.services.items():
            scores, companions = (
                self._score_nodes(cluster, name),
                [self._leaves[each] for each in self._companions[name]],
            )
            # A rule can exclude a node only for the time being, such as while it has no ping attribute.
            named = [node for node, score in self._score_nodes(without_rules, name).items() if score <= -INFINITY]
            allowed = {node: score for node, score in scores.items() if score > -INFINITY}
            yield from ((Aspect("allowed", name, node), True) for node in allowed)
            yield from ((Aspect("banned", name, node), True) for node in named if node not in allowed)
            if any(score < scores[node] for node, score in self._score_nodes(anonymous, name).items()):
                yield Aspect("rule", name), True
            if len(allowed) < 2 or any(each.in_clone for each in companions):
                continue
            best = max(allowed, key=allowed.__getitem__)
            lead = allowed[best] - max(score for node, score in allowed.items() if node != best)
            stickiness = reduce(add, (each.stickiness for each in companions))
            yield Aspect("preference", name), best if lead else ""
            yield Aspect("stickiness", name), leaf.stickiness if stickiness >= lead else 0
            yield Aspect("failback", name), stickiness < lead
        if cluster.options.placement_strategy != "default":
            yield Aspect("utilization"), True

    def _read_connectivity(self, cluster: WorkingSet) -> Iterator[Quality]:
        """Test whether the scores of each resource react to the loss of the gateway."""
        pings = [leaf for leaf in self.services.values() if leaf.type == "ping"]
        if not pings:
            return
        # The agent waits for a reply for almost as long as its monitor may take.
        monitors = [read_op_options(leaf, "monitor", interval) for leaf in pings for interval in list_monitors(leaf)]
        timeout_seconds = max((parse_duration(each.get("timeout")) // 1000 for each in monitors), default=0)
        wait_seconds = 60 + min(max(timeout_seconds, 60), MAX_MONITOR_TIMEOUT_SECONDS)
        sandbox = Sandbox(self.world)
        sandbox.apply({"fault": "host-down", "host": self.world.network.gateway}, {"wait": wait_seconds})
        after = unpack_with_constraints(get_current_cib(sandbox.world) or cluster.cib, sandbox.world)
        for name in self.services:
            loss = sum(self._score_nodes(cluster, name).values()) - sum(self._score_nodes(after, name).values())
            stickiness = reduce(add, (self._leaves[each].stickiness for each in self._companions[name]))
            if loss > 0:  # A finite loss moves nothing unless it outweighs the stickiness.
                yield Aspect("connectivity", name), 1 + (loss / len(cluster.nodes) >= stickiness)

    def _read_pages(self, machine: Machine) -> Iterator[Quality]:
        """Read the files that a node would serve, and those on the shared file systems that it has mounted."""
        filesystems = (leaf for leaf in self.services.values() if leaf.type == "Filesystem")
        shared = {get_parameters(leaf).get("directory", "").rstrip("/") for leaf in filesystems}
        folders = {entry.directory: "" for entry in list_mounts(machine) if entry.directory in shared}
        yield Aspect("apache", node=machine.name), bool(server := read_apache(machine))
        if server and (root := server.site_root or server.document_root) not in shared:
            folders[root] = machine.name
        for (folder, node), (path, entry) in product(folders.items(), machine.files.entries.items()):
            if not path.startswith(folder.rstrip("/") + "/") or path.endswith(RUNTIME_SUFFIXES):
                continue
            if entry.kind is FileType.FILE and entry.mode & 0o044:
                yield Aspect("page" if node else "data", path, node), str(entry.content)
            elif not node:
                yield Aspect("data", path), True

    def _read_membership(self) -> Iterator[Quality]:
        statuses = read_statuses(self.world).values()
        for node in self.world.nodes:
            if {status.nodes.get(node) for status in statuses} == {"online"}:
                yield Aspect("online", node=node), True

    def _read_activity(self) -> Iterator[Quality]:
        running = find_running(self.world)
        for name, leaf in self.services.items():
            if nodes := running.get(name):
                yield Aspect("running", name), len(nodes) if leaf.in_clone else 1
        for leaf in self.services.values():
            address = get_parameters(leaf).get("ip") if leaf.type in FLOATING_IPV4_AGENTS else None
            if address and http_client.request_page(Simulation(self.world), address).seen == http_client.OK:
                yield Aspect("served", address), True

    def _read_replication(self) -> Iterator[Quality]:
        sim = Simulation(self.world)
        for name in sorted({name for machine in self._machines for name in drbd.list_resources(machine)}):
            if all(
                drbd.load(machine, name).up_to_date and drbd.list_connected_peers(sim, machine.name, name)
                for machine in self._machines
            ):
                yield Aspect("replication", name), True
        for (name, leaf), machine in product(self.services.items(), self._machines):
            data = get_parameters(leaf).get("pgdata", DEFAULT_PGDATA)
            if leaf.type == "pgsql" and postgres.list_standbys(sim, machine.name, data):
                yield Aspect("replication", name), True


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
    if machine.selinux is SELinuxMode.ENFORCING:
        yield Aspect("selinux", node=machine.name), True
    disks = parse_devices(read_sysconfig(machine.files).get("SBD_DEVICE", ""))
    if disks and not any(disk.startswith("/dev/sd") for disk in disks):
        yield Aspect("disk_name", node=machine.name), True
    for name, resource in drbd.list_resources(machine).items():
        yield Aspect("synchronous", name), resource.options.get("protocol", "C").upper() == "C"
    enabled = list_boot_units(machine.files)
    for unit in filter(machine.is_active, machine.units):
        yield Aspect("unit", unit, machine.name), unit in enabled  # The others run on demand, on any node.
